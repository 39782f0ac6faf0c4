//! All schedules of faults, tried one by one: each is a list of faults that is run from the
//! beginning. Nothing is shared, and nothing is skipped.

use locksim_model::search::{Bounds, FaultKinds, SearchSpace};
use locksim_model::{
    AbortReason, Anchor, ClientId, Duration, Event, EventKind, Extent, Fault, FaultKind, FaultList,
    Observer, Outcome, Property, SearchExtent, Service, Setup, Start, Time, World,
};
use locksim_params::{Params, Resolved, ranges};

/// The size of a schedule: the sum of the lengths of its faults, and when each begins.
pub type Size = (Duration, Vec<Time>);

/// The results of all schedules that were tried.
#[derive(Debug, Default)]
pub struct Tried {
    /// For each schedule when its last fault begins.
    begun: Vec<Time>,
    /// For each kind of harm the size of the smallest schedule that does it, if there is one.
    best: [Option<Size>; Property::SEARCHABLE.len()],
}

impl Tried {
    /// The size of the smallest schedule that does this harm, if there is one.
    pub fn best(&self, bad: Property) -> Option<&Size> {
        self.best[bad as usize].as_ref()
    }

    /// How many schedules there are.
    pub fn schedules(&self) -> u64 {
        self.begun.len() as u64
    }

    /// How many schedules have all their faults begin by this time.
    pub fn begun_by(&self, time: Time) -> u64 {
        self.begun.iter().filter(|at| **at <= time).count() as u64
    }
}

/// The size of the first `added` faults of a run, or `None` if one of them does not begin.
pub fn size(setup: Setup, added: usize) -> Option<Size> {
    let mut record = Record::default();
    let mut world = World::new(setup);
    while world.step(&mut record) {}
    let mut begun: Vec<Time> =
        record.begun.iter().filter(|(number, _)| *number < added).map(|(_, at)| *at).collect();
    begun.sort();
    let faults = setup.faults.iter().take(added);
    let length = faults.fold(Duration::ZERO, |sum, fault| sum + extent(fault));
    (begun.len() == added).then_some((length, begun))
}

/// Tries all schedules that add exactly this many faults of these kinds to the base.
pub fn try_all(base: Resolved, kinds: FaultKinds, faults: usize) -> Tried {
    let mut all = All { base, kinds, tried: Tried::default() };
    all.go_on(&[], Time::ZERO, faults);
    all.tried
}

/// A fault that may still be without an end, in which case it lasts as long as it can.
#[derive(Clone, Copy)]
struct Added {
    fault: Fault,
    is_open: bool,
    /// The fault before an end was chosen for it, and that end.
    closed: Option<(Extent, Time)>,
}

struct All {
    base: Resolved,
    kinds: FaultKinds,
    tried: Tried,
}

/// What the tests need to know of a run.
#[derive(Default)]
struct Record {
    /// When something happened.
    times: Vec<Time>,
    begun: Vec<(usize, Time)>,
    writes: Vec<(ClientId, Time)>,
    /// When clients sent a write that was not their first.
    retries: Vec<(ClientId, Time)>,
    senders: Vec<ClientId>,

    /// When each client was done or dead.
    over: Vec<(ClientId, Time)>,
}

impl Observer for Record {
    fn observe(&mut self, event: Event) {
        if let EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. } =
            event.kind
        {
            self.writes.push((write.client, event.at));
        }
        if let (
            EventKind::Finished
            | EventKind::Aborted { reason: AbortReason::SessionEnded }
            | EventKind::ShutDown { releases: false }
            | EventKind::Crashed,
            Some(client),
        ) = (event.kind, event.client())
        {
            self.over.push((client, event.at));
        }
        match (event.kind, event.client()) {
            (EventKind::Releasing, Some(client)) => self.over.retain(|(over, _)| *over != client),
            (EventKind::WriteSent { .. }, Some(client)) if self.senders.contains(&client) => {
                self.retries.push((client, event.at))
            }
            (EventKind::WriteSent { .. }, Some(client)) => self.senders.push(client),
            _ => {}
        }
    }

    fn on_fault_start(&mut self, number: usize, at: Time) {
        self.begun.push((number, at));
    }
}

impl All {
    fn setup(&self, added: &[Added]) -> Setup {
        let own = self.base.setup().faults;
        let faults = added.iter().map(|added| added.fault).chain(own.iter().copied());
        let faults = FaultList::of(faults).expect("there is room");
        let run = Params { faults, ..*self.base.params() }.try_resolve();
        *run.expect("the schedule is possible").setup()
    }

    fn record(&self, added: &[Added]) -> Record {
        let mut record = Record::default();
        let mut world = World::new(self.setup(added));
        while world.step(&mut record) {
            if record.times.last() != Some(&world.now()) {
                record.times.push(world.now());
            }
        }
        record
    }

    /// Tries every way to continue a schedule in which nothing more begins or ends before `from`.
    fn go_on(&mut self, added: &[Added], from: Time, left: usize) {
        if left == 0 && added.iter().all(|added| !added.is_open) {
            self.judge(added);
            return;
        }
        let record = self.record(added);
        let longest = self.scope().max_duration();
        // The first fault without an end ends at every later time of the run.
        for (number, one) in added.iter().enumerate().filter(|(_, one)| one.is_open) {
            let Some((_, begun)) = record.begun.iter().find(|(index, _)| *index == number) else {
                // It never begins, so this is a schedule with one fault fewer.
                continue;
            };
            let begun = match one.fault.target.writer() {
                Some(client) => {
                    let arrived =
                        record.writes.iter().find(|(writer, at)| *writer == client && at > begun);
                    match arrived {
                        Some((_, at)) => *at - longest,
                        None => continue,
                    }
                }
                None => *begun,
            };
            let ends = record.times.iter().filter(|at| **at >= from && **at > begun);
            // It can also outlast the run.
            let last = Some(begun + longest).filter(|last| *last >= from);
            for end in ends.copied().filter(|at| *at < begun + longest).chain(last) {
                let mut added = added.to_vec();
                added[number] = closed(*one, begun, end);
                self.go_on(&added, end, left);
            }
        }
        if left == 0 {
            return;
        }
        for fault in self.faults(longest) {
            let clashes =
                |added: &Added| added.is_open && added.fault.with_start(fault.start) == fault;
            if added.iter().any(clashes) {
                continue;
            }
            let times =
                record.times.iter().filter(|at| **at >= from && **at <= ranges::MAX_FAULT_START);
            let starts = times.map(|at| (Start::At(*at), *at));
            let stopped = fault
                .target
                .client()
                .filter(|_| matches!(fault.kind, FaultKind::Pause | FaultKind::Crash));
            let writer = fault.target.writer();
            let at_write =
                stopped.or(writer).map(|client| (Start::at_anchor(client, Anchor::Write), from));
            let only_at_write = writer.is_some();
            // Nothing happens to a client that is done.
            let is_over = |at: Time| {
                record.over.iter().any(|&(client, over)| over < at && stopped == Some(client))
            };
            let is_retry = |at| writer.is_some_and(|client| record.retries.contains(&(client, at)));
            let starts = starts
                .filter(|(_, at)| (!only_at_write || is_retry(*at)) && !is_over(*at))
                .chain(at_write);
            for (start, at) in starts.collect::<Vec<_>>() {
                let fault = fault.with_start(start);
                let is_open = fault.has_variable_duration();
                let mut added = added.to_vec();
                added.push(Added { fault, is_open, closed: None });
                self.go_on(&added, at, left - 1);
            }
        }
    }

    /// Whether all faults begin at steps of the run. A fault that begins with a write can come
    /// before another one, and remove the step at which the other was to begin.
    fn begins_at_steps(&self, added: &[Added]) -> bool {
        added.iter().enumerate().all(|(number, one)| match one.fault.start {
            Start::At(at) => {
                let mut others = added.to_vec();
                others.remove(number);
                self.record(&others).times.contains(&at)
            }
            Start::After { .. } => true,
        })
    }

    /// Whether all faults end at steps of the run. A fault that begins later can remove the step at
    /// which another one was to end.
    fn ends_at_steps(&self, added: &[Added]) -> bool {
        let mut ends = added.iter().filter_map(|one| one.closed).map(|(_, end)| end);
        ends.all(|end| {
            // The steps up to there are the same if nothing ends there, and no end is among them.
            let lasting = added.iter().map(|one| match one.closed {
                Some((extent, its_end)) if its_end >= end => {
                    Added { fault: Fault { extent, ..one.fault }, ..*one }
                }
                _ => *one,
            });
            self.record(&lasting.collect::<Vec<Added>>()).times.contains(&end)
        })
    }

    fn judge(&mut self, added: &[Added]) {
        if added.len() > 1 && !(self.begins_at_steps(added) && self.ends_at_steps(added)) {
            return;
        }
        let setup = self.setup(added);
        // If a fault does not begin, this is a schedule with one fault fewer.
        let Some(size) = size(setup, added.len()) else {
            return;
        };
        self.tried.begun.push(size.1.last().copied().unwrap_or_default());
        let outcome = Outcome::of(setup);
        for bad in Property::SEARCHABLE.iter().copied().filter(|bad| bad.occurred_in(&outcome)) {
            let best = &mut self.tried.best[bad as usize];
            if best.as_ref().is_none_or(|best| size < *best) {
                *best = Some(size.clone());
            }
        }
    }

    fn scope(&self) -> SearchSpace {
        self.base.search_space(Bounds::default())
    }

    /// All that can begin. It leaves out no clock that can be set, even if the search does.
    fn faults(&self, longest: Duration) -> Vec<Fault> {
        let (setup, scope) = (self.base.setup(), self.scope());
        let by_wall_clock =
            setup.profile().has_lock_values || matches!(setup.service, Service::ShedLock(_));
        let has_clocks = by_wall_clock || setup.slew.is_some();
        let by_clients =
            matches!(setup.service, Service::ShedLock(_)) && !self.base.params().db_time;
        let mut faults = Vec::new();
        for kind in self.kinds.iter() {
            for target in setup.targets(kind) {
                let is_within_bounds = match kind {
                    FaultKind::Delay => target.writer().is_some(),
                    FaultKind::ClockJump => has_clocks && target.client().is_some() == by_clients,
                    FaultKind::ClockRollback => has_clocks,
                    _ => true,
                };
                let trials = kind.rules().search_extents.iter().filter(|_| is_within_bounds);
                let extents = trials.flat_map(|trial| match trial {
                    SearchExtent::AnyDuration => vec![Extent::For(longest)],
                    other => scope.extents(*other),
                });
                faults.extend(extents.map(|extent| Fault::new(kind, target, extent)));
            }
        }
        faults
    }
}

fn closed(added: Added, begun: Time, end: Time) -> Added {
    Added {
        fault: added.fault.with_amount(end.since(begun)),
        is_open: false,
        closed: Some((added.fault.extent, end)),
    }
}

/// How long a fault is, as far as that makes one run smaller than another.
pub fn extent(fault: &Fault) -> Duration {
    if fault.extent == Extent::Forever {
        *ranges::FAULT.end()
    } else {
        fault.extent.amount().unwrap_or_default()
    }
}
