//! The failure map: for each place in client A's code, the outcome of every pause at that place.
//!
//! A [`Strip`] divides the durations of a fault into [`Band`]s of equal outcome, whose boundaries
//! are found to the millisecond. Jitter, several waiters that race for the lock, a release that
//! deletes another holder's key, or work that just outlasts a long lease can make outcomes alternate
//! faster than the map samples them.
//! Each [stop](Band::stops) is therefore simulated as well, so that it always has the outcome of
//! its band.
//!
//! Bisection compares the order of a run's grants and writes, because a short and a long pause can
//! be safe while one between them is not. With jitter, any pause also gives every later message another
//! delay, so a map without a loss is completed by the fault search, which tries every start time.

mod probe;
mod site;
mod statement;

use locksim_model::engine::World;
use locksim_model::search::{Bounds, FaultKinds, Search, SearchSpace};
use locksim_model::{ClientId, Duration, Fault, FaultKind, Setup, StorageGuarantee, Time, Trace};
use locksim_params::ranges;
pub use probe::DataOutcome;
pub(crate) use probe::Probe;
pub use site::FaultSite;
pub use statement::Statement;

use crate::boundary::{Bisection, PRECISION};
use crate::sort::CompactSort as _;

/// The possible ends of the duration axis, in seconds. They are far apart so that a longer lease
/// usually moves the bands rather than the scale, and each has round thirds and sixtieths.
const AXIS_ENDS: [u64; 9] = [3, 15, 60, 180, 900, 3_600, 10_800, 43_200, 172_800];

/// The number of equal steps between the selectable durations of the axis.
const AXIS_STEPS: u64 = 60;

/// The budget of the search that completes a map with jitter.
const SEARCH_BUDGET: u64 = 1_000_000;

/// The outcomes of all runs in which client A pauses once, or its write is delayed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FailureMap {
    /// The setup to which each fault is added. It has no faults of its own.
    pub base: Setup,
    /// The longest duration to draw. No outcome changes between it and `max_duration`.
    pub axis_end: Duration,
    /// The longest duration that was simulated, which is at least the search's.
    pub max_duration: Duration,
    /// One strip per site, in the order of [`FaultSite::all`].
    pub strips: Vec<Strip>,
}

/// The outcomes of a fault at one site. If the fault can start at several moments of a statement,
/// each duration has the worst of their outcomes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Strip {
    /// Where the fault occurs.
    pub site: FaultSite,
    /// The bands in order of duration. The first starts at zero, and the last has no end.
    pub bands: Vec<Band>,
}

/// A range of durations with the same outcome.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Band {
    /// The shortest duration in the band.
    pub from: Duration,
    /// The outcome from there up to the next band.
    pub outcome: DataOutcome,
    /// The faults that a user can select, in order of duration. There is at least one, however
    /// narrow the band is.
    pub stops: Vec<Fault>,
}

impl FailureMap {
    /// Computes the map of `setup`, ignoring its faults. The workload must be a single update.
    pub fn of(setup: &Setup) -> FailureMap {
        let mut mapper = Mapper::new(setup);
        while mapper.advance(u64::MAX) {}
        mapper.map()
    }

    /// Returns the strip of `site`, or `None` if client A's code has no such site.
    pub fn strip(&self, site: FaultSite) -> Option<&Strip> {
        self.strips.iter().find(|strip| strip.site == site)
    }
}

impl Strip {
    /// Returns the index of the band that contains `duration`.
    pub fn band_index(&self, duration: Duration) -> usize {
        self.bands.partition_point(|band| band.from <= duration).saturating_sub(1)
    }

    /// Iterates over the selectable faults, in order of duration.
    pub fn stops(&self) -> impl DoubleEndedIterator<Item = &Fault> {
        self.bands.iter().flat_map(|band| &band.stops)
    }
}

/// The outcomes of one fault, as its duration varies.
struct Sweep {
    site: FaultSite,
    fault: Fault,
    bisection: Bisection<Probe>,
}

impl Sweep {
    fn outcome_at(&self, duration: Duration) -> DataOutcome {
        let samples = self.bisection.samples();
        let index = samples.partition_point(|sample| sample.duration <= duration).saturating_sub(1);
        samples.get(index).map_or(DataOutcome::Unknown, |sample| sample.result.outcome)
    }

    /// Iterates over zero and each duration at which the outcome changes.
    fn changes(&self) -> impl Iterator<Item = Duration> {
        let samples = self.bisection.samples();
        let bands = samples.chunk_by(|one, next| one.result.outcome == next.result.outcome);
        bands.filter_map(|band| Some(band.first()?.duration))
    }
}

/// A resumable computation of a [`FailureMap`], which can take seconds if the runs are long.
pub struct Mapper {
    base: Setup,
    search_bound: Duration,
    sweeps: Vec<Sweep>,
    /// The search for a loss that the sweeps have missed, until it has ended or is no longer needed.
    search: Option<Search>,
}

impl Mapper {
    /// Prepares the map of `setup`, ignoring its faults. The workload must be a single update.
    pub fn new(setup: &Setup) -> Mapper {
        let base = Trace::of(&setup.with_faults([]));
        let space = SearchSpace::new(base.setup, Bounds::default());
        let search_bound = space.with_horizon(*ranges::FAULT.end()).max_duration();
        // A pool draws a connection for each request, so a history can recur for as long as the
        // clients are active, which is a tiny part of the axis. Bisection alone would step over that.
        let active = base.end.since(Time::ZERO).min(search_bound);
        let steps = if setup.profile().is_pooled() { AXIS_STEPS } else { 0 };
        let sweeps = FaultSite::all(setup).flat_map(|site| {
            let sweep = move |fault| {
                let mut bisection = Bisection::new(search_bound);
                bisection
                    .include((1..steps).map(|step| (active * step / steps).round_up(PRECISION)));
                if !setup.jitter.is_zero() {
                    bisection.include(durations_up_to_steps(&base.setup, fault, search_bound));
                }
                Sweep { site, fault, bisection }
            };
            site.candidates(&base).into_iter().map(sweep)
        });
        let may_lose_by_chance =
            !setup.jitter.is_zero() && setup.guarantee() != StorageGuarantee::Always;
        let search = may_lose_by_chance.then(|| search_for_loss(base.setup));
        Mapper { base: base.setup, search_bound, sweeps: sweeps.collect(), search }
    }

    /// Simulates whole runs until they have taken `steps` steps. Returns whether work remains.
    pub fn advance(&mut self, steps: u64) -> bool {
        let mut taken = 0;
        loop {
            for Sweep { fault, bisection, .. } in &mut self.sweeps {
                let with = |duration| self.base.with_faults([fault.with_amount(duration)]);
                while bisection.step(|duration| Probe::of(with(duration), &mut taken)) {
                    if taken >= steps {
                        return true;
                    }
                }
            }
            if !self.include_stops() {
                return self.advance_search(steps - taken);
            }
        }
    }

    /// Continues the search unless the map has a loss, and adds a sweep for the fault that it finds.
    /// Returns whether work remains.
    fn advance_search(&mut self, steps: u64) -> bool {
        let mut samples = self.sweeps.iter().flat_map(|sweep| sweep.bisection.samples());
        if samples.any(|sample| sample.result.outcome == DataOutcome::Lost) {
            return false;
        }
        if self.search.as_mut().is_some_and(|search| search.advance(steps)) {
            return true;
        }

        let found = self.search.take().and_then(|search| search.result().counterexample);
        let Some(&[fault]) = found.as_ref().map(|found| &found.faults[..]) else { return false };
        let Some(site) = FaultSite::of(&Trace::of(&self.base.with_faults([fault]))) else {
            return false;
        };
        let mut bisection = Bisection::new(self.search_bound);
        let rounded_down = Duration::from_millis(fault.duration().as_millis());
        bisection.include([rounded_down, fault.duration().round_up(PRECISION)]);
        self.sweeps.push(Sweep { site, fault: fault.with_amount(Duration::ZERO), bisection });
        true
    }

    /// Returns the number of runs that have been simulated.
    pub fn run_count(&self) -> u64 {
        self.sweeps.iter().map(|sweep| sweep.bisection.samples().len() as u64).sum()
    }

    /// Schedules a run for the end of the axis and for every stop. Returns whether any of those
    /// runs is new.
    fn include_stops(&mut self) -> bool {
        let map = self.map();
        let mut has_new = false;
        let mut include = |sweep: &mut Sweep, duration| {
            let samples = sweep.bisection.samples();
            if samples.binary_search_by_key(&duration, |sample| sample.duration).is_err() {
                sweep.bisection.include([duration]);
                has_new = true;
            }
        };

        for sweep in &mut self.sweeps {
            include(sweep, map.axis_end);
        }
        for stop in map.strips.iter().flat_map(Strip::stops) {
            for sweep in &mut self.sweeps {
                if sweep.fault.with_amount(stop.duration()) == *stop {
                    include(sweep, stop.duration());
                }
            }
        }
        has_new
    }

    /// Returns the map. It is complete once [`Mapper::advance`] has returned false.
    pub fn map(&self) -> FailureMap {
        let last_change = self.sweeps.iter().flat_map(Sweep::changes).max().unwrap_or_default();
        // Half of the search's bound is the time that another client needs to take over and write.
        let needed = (last_change + last_change / 8).max(self.search_bound / 2);
        let mut ends = AXIS_ENDS.into_iter().map(Duration::from_secs);
        let axis_end = ends.find(|end| *end >= needed).unwrap_or(*ranges::FAULT.end());
        FailureMap {
            base: self.base,
            axis_end,
            max_duration: axis_end.max(self.search_bound),
            strips: FaultSite::all(&self.base).map(|site| self.strip(site, axis_end)).collect(),
        }
    }

    /// Returns the fault of this duration that has the worst outcome at `site`. Among equals, it is
    /// the first of the site's candidates.
    fn worst(&self, site: FaultSite, duration: Duration) -> Option<(Fault, DataOutcome)> {
        let sweeps = self.sweeps.iter().rev().filter(|sweep| sweep.site == site);
        let runs =
            sweeps.map(|sweep| (sweep.fault.with_amount(duration), sweep.outcome_at(duration)));
        runs.max_by_key(|(_, outcome)| *outcome)
    }

    fn strip(&self, site: FaultSite, axis_end: Duration) -> Strip {
        let sweeps = self.sweeps.iter().filter(|sweep| sweep.site == site);
        let mut changes: Vec<Duration> = sweeps.flat_map(Sweep::changes).collect();
        changes.compact_sort();
        let mut starts: Vec<(Duration, DataOutcome)> = changes
            .into_iter()
            .filter_map(|from| Some((from, self.worst(site, from)?.1)))
            .collect();
        starts.dedup_by_key(|(_, outcome)| *outcome);

        let ends = starts.iter().skip(1).map(|(from, _)| *from).chain([axis_end + PRECISION]);
        let band = |(&(from, outcome), end): (&(Duration, DataOutcome), Duration)| {
            let durations = stop_durations(from, end, axis_end / AXIS_STEPS);
            let stops =
                durations.into_iter().filter_map(|duration| Some(self.worst(site, duration)?.0));
            Band { from, outcome, stops: stops.collect() }
        };
        Strip { site, bands: starts.iter().zip(ends).map(band).collect() }
    }
}

/// Prepares a search for one pause of client A, or one delay of its write, that loses an update.
fn search_for_loss(base: Setup) -> Search {
    let kinds = FaultKinds::of(&[FaultKind::Pause, FaultKind::Delay]);
    let space = SearchSpace::new(base, Bounds { kinds, ..Bounds::default() });
    Search::from_space(space.only_client(ClientId::A).with_horizon(*ranges::FAULT.end()))
        .with_budget(SEARCH_BUDGET)
}

/// Returns the durations with which `fault` ends at each of the first steps after its start.
/// With jitter, each of those gives every later message another delay, and so can be a run apart.
fn durations_up_to_steps(base: &Setup, fault: Fault, longest: Duration) -> Vec<Duration> {
    let with = |duration| base.with_faults([fault.with_amount(duration)]);
    let Some(start) =
        Trace::of(&with(PRECISION)).causes.faults.first().map(|observed| observed.span.from)
    else {
        return Vec::new();
    };

    let mut world = World::new(&with(longest));
    let steps = std::iter::from_fn(|| {
        let at = world.next_event_time()?;
        if world.step(&mut ()).is_break() {
            return None;
        }
        Some(at.since(start).round_up(PRECISION))
    });
    let within = steps.filter(|duration| !duration.is_zero() && *duration < longest);
    within.take(AXIS_STEPS as usize).collect()
}

/// Returns the multiples of `step` in `from..end`, or else the roundest duration in that range.
fn stop_durations(from: Duration, end: Duration, step: Duration) -> Vec<Duration> {
    let multiples =
        std::iter::successors(Some(from.round_up(step)), |multiple| Some(*multiple + step));
    let multiples: Vec<Duration> = multiples.take_while(|multiple| *multiple < end).collect();
    if !multiples.is_empty() {
        return multiples;
    }

    let mut rounded =
        [1_000, 100, 10].into_iter().map(|millis| from.round_up(Duration::from_millis(millis)));
    vec![rounded.find(|duration| *duration < end).unwrap_or(from)]
}
