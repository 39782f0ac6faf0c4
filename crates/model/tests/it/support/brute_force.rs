//! A brute-force reference implementation of the search. It enumerates every fault schedule, which
//! is a list of faults with their times, and simulates each schedule from the beginning. It neither
//! shares state between runs nor prunes any.

use locksim_model::engine::World;
use locksim_model::event::{AbortReason, Observer};
use locksim_model::fault::SearchExtent;
use locksim_model::search::{Bounds, FaultKinds, SearchSpace};
use locksim_model::{
    Anchor, ClientId, Duration, Event, EventKind, Extent, Fault, FaultKind, FaultList, Outcome,
    Property, Service, Setup, Start, Time,
};
use locksim_params::{Params, Resolved, ranges};

/// The size of a schedule: the total duration of its faults, and their start times.
pub type ScheduleSize = (Duration, Vec<Time>);

/// The results of running all enumerated schedules.
#[derive(Debug, Default)]
pub struct Enumeration {
    /// The start time of each schedule's last fault.
    last_starts: Vec<Time>,
    /// For each property, the size of the smallest schedule that violates it, if any.
    best: [Option<ScheduleSize>; Property::SEARCHABLE.len()],
}

impl Enumeration {
    /// Returns the size of the smallest schedule that violates `property`, if any.
    pub fn best(&self, property: Property) -> Option<&ScheduleSize> {
        self.best[property as usize].as_ref()
    }

    /// Returns the number of schedules.
    pub fn schedules(&self) -> u64 {
        self.last_starts.len() as u64
    }

    /// Returns the number of schedules whose faults all start by `time`.
    pub fn started_by(&self, time: Time) -> u64 {
        self.last_starts.iter().filter(|at| **at <= time).count() as u64
    }
}

/// Returns the size of the first `added` faults of a run, or `None` if one of them never starts.
pub fn schedule_size(setup: Setup, added: usize) -> Option<ScheduleSize> {
    let mut record = RunRecord::default();
    let mut world = World::new(&setup);
    while record.fault_starts.len() < setup.faults.len() && world.step(&mut record).is_continue() {}
    let mut starts: Vec<Time> = record
        .fault_starts
        .iter()
        .filter(|(fault_index, _)| *fault_index < added)
        .map(|(_, at)| *at)
        .collect();
    starts.sort();
    let faults = setup.faults.iter().take(added);
    let duration = faults.fold(Duration::ZERO, |sum, fault| sum + fault_size(fault));
    (starts.len() == added).then_some((duration, starts))
}

/// Runs every schedule that adds exactly `faults` faults of the given kinds to `base`.
pub fn enumerate_schedules(base: Resolved, kinds: FaultKinds, faults: usize) -> Enumeration {
    let mut enumerator = Enumerator { base, kinds, results: Enumeration::default() };
    enumerator.explore(&[], Time::ZERO, faults);
    enumerator.results
}

/// A fault that was added to a schedule. It is open until its end time is chosen, and has its
/// maximum duration until then.
#[derive(Clone, Copy)]
struct AddedFault {
    fault: Fault,
    is_open: bool,
    /// The fault's original duration and its chosen end time, once it is closed.
    closed: Option<(Extent, Time)>,
}

struct Enumerator {
    base: Resolved,
    kinds: FaultKinds,
    results: Enumeration,
}

/// The parts of a run that the enumerator needs.
#[derive(Default)]
struct RunRecord {
    /// The distinct times of the run's steps.
    times: Vec<Time>,
    fault_starts: Vec<(usize, Time)>,
    writes: Vec<(ClientId, Time)>,
    /// When clients sent a write that was not their first.
    retries: Vec<(ClientId, Time)>,
    senders: Vec<ClientId>,

    /// When each client finished or terminated.
    terminations: Vec<(ClientId, Time)>,
}

impl Observer for RunRecord {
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
            self.terminations.push((client, event.at));
        }
        match (event.kind, event.client()) {
            (EventKind::Releasing, Some(client)) => {
                self.terminations.retain(|(id, _)| *id != client)
            }
            (EventKind::WriteSent { .. }, Some(client)) if self.senders.contains(&client) => {
                self.retries.push((client, event.at))
            }
            (EventKind::WriteSent { .. }, Some(client)) => self.senders.push(client),
            _ => {}
        }
    }

    fn on_fault_start(&mut self, fault_index: usize, at: Time) {
        self.fault_starts.push((fault_index, at));
    }
}

impl Enumerator {
    fn setup(&self, added: &[AddedFault]) -> Setup {
        let base_faults = self.base.setup().faults;
        let faults = added.iter().map(|added| added.fault).chain(base_faults.iter().copied());
        let faults = FaultList::of(faults).expect("fault list should have room");
        let run = Params { faults, ..*self.base.params() }.try_resolve();
        *run.expect("schedule should be valid").setup()
    }

    fn record(&self, added: &[AddedFault]) -> RunRecord {
        let mut record = RunRecord::default();
        let mut world = World::new(&self.setup(added));
        while world.step(&mut record).is_continue() {
            if record.times.last() != Some(&world.now()) {
                record.times.push(world.now());
            }
        }
        record
    }

    /// Explores every way to extend the schedule `added` by `remaining` faults. Faults start and
    /// end no earlier than `from`.
    fn explore(&mut self, added: &[AddedFault], from: Time, remaining: usize) {
        if remaining == 0 && added.iter().all(|added| !added.is_open) {
            self.evaluate(added);
            return;
        }
        let record = self.record(added);
        let max_duration = self.search_space().max_duration();
        // Try ending each open fault at every later step of the run.
        for (fault_index, entry) in added.iter().enumerate().filter(|(_, entry)| entry.is_open) {
            let Some((_, start)) =
                record.fault_starts.iter().find(|(index, _)| *index == fault_index)
            else {
                // The fault never starts, so this is effectively a schedule with one fewer fault.
                continue;
            };
            let start = match entry.fault.target.writer() {
                Some(client) => {
                    // The write of a later job can overtake the delayed one.
                    let arrived = record
                        .writes
                        .iter()
                        .find(|(writer, at)| *writer == client && *at >= *start + max_duration);
                    match arrived {
                        Some((_, at)) => *at - max_duration,
                        None => continue,
                    }
                }
                None => *start,
            };
            let ends = record.times.iter().filter(|at| **at >= from && **at > start);
            // The fault can also outlast the run.
            let last = Some(start + max_duration).filter(|last| *last >= from);
            for end in ends.copied().filter(|at| *at < start + max_duration).chain(last) {
                let mut added = added.to_vec();
                added[fault_index] = close_fault(*entry, start, end);
                self.explore(&added, end, remaining);
            }
        }
        if remaining == 0 {
            return;
        }
        for fault in self.faults(max_duration) {
            let clashes =
                |added: &AddedFault| added.is_open && added.fault.with_start(fault.start) == fault;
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
            // Faults cannot affect a client that has terminated.
            let has_terminated = |at: Time| {
                record.terminations.iter().any(|&(client, end)| end < at && stopped == Some(client))
            };
            let is_retry = |at| writer.is_some_and(|client| record.retries.contains(&(client, at)));
            let starts = starts
                .filter(|(_, at)| (!only_at_write || is_retry(*at)) && !has_terminated(*at))
                .chain(at_write);
            for (start, at) in starts.collect::<Vec<_>>() {
                let fault = fault.with_start(start);
                let is_open = fault.has_variable_duration();
                let mut added = added.to_vec();
                added.push(AddedFault { fault, is_open, closed: None });
                self.explore(&added, at, remaining - 1);
            }
        }
    }

    /// Returns whether every fault starts at a step of the run. A fault that is triggered by a
    /// write can change the run, so that the step at which a later fault should start never
    /// happens.
    fn starts_at_steps(&self, added: &[AddedFault]) -> bool {
        added.iter().enumerate().all(|(fault_index, entry)| match entry.fault.start {
            Start::At(at) => {
                let mut others = added.to_vec();
                others.remove(fault_index);
                self.record(&others).times.contains(&at)
            }
            Start::After { .. } => true,
        })
    }

    /// Returns whether every fault ends at a step of the run. Adding a fault can change the run, so
    /// that the step at which an earlier fault should end never happens.
    fn ends_at_steps(&self, added: &[AddedFault]) -> bool {
        let mut ends = added.iter().filter_map(|entry| entry.closed).map(|(_, end)| end);
        ends.all(|end| {
            // The end of a fault is itself a step, so first reopen the faults that end at or after
            // `end`. This does not change the earlier steps.
            let reopened = added.iter().map(|entry| match entry.closed {
                Some((extent, fault_end)) if fault_end >= end => {
                    AddedFault { fault: Fault { extent, ..entry.fault }, ..*entry }
                }
                _ => *entry,
            });
            self.record(&reopened.collect::<Vec<AddedFault>>()).times.contains(&end)
        })
    }

    fn evaluate(&mut self, added: &[AddedFault]) {
        if added.len() > 1 && !(self.starts_at_steps(added) && self.ends_at_steps(added)) {
            return;
        }
        let setup = self.setup(added);
        // If a fault never starts, this is effectively a schedule with one fewer fault.
        let Some(size) = schedule_size(setup, added.len()) else {
            return;
        };
        self.results.last_starts.push(size.1.last().copied().unwrap_or_default());
        let outcome = Outcome::of(&setup);
        for property in
            Property::SEARCHABLE.iter().copied().filter(|property| property.occurred_in(&outcome))
        {
            let best = &mut self.results.best[property as usize];
            if best.as_ref().is_none_or(|best| size < *best) {
                *best = Some(size.clone());
            }
        }
    }

    fn search_space(&self) -> SearchSpace {
        self.base.search_space(Bounds::default())
    }

    /// Returns every fault that can be injected. Unlike the search, this function includes a fault
    /// for every clock that can be adjusted.
    fn faults(&self, max_duration: Duration) -> Vec<Fault> {
        let (setup, space) = (self.base.setup(), self.search_space());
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
                    // Otherwise it is a refusing outage, which has to end at a step.
                    FaultKind::StateLossOutage => !setup.profile().persists_locks(),
                    _ => true,
                };
                let search_extents =
                    kind.rules().search_extents.iter().filter(|_| is_within_bounds);
                let extents = search_extents.flat_map(|search_extent| match search_extent {
                    SearchExtent::AnyDuration => vec![Extent::For(max_duration)],
                    other => space.extents(*other),
                });
                faults.extend(extents.map(|extent| Fault::new(kind, target, extent)));
            }
        }
        faults
    }
}

fn close_fault(added: AddedFault, start: Time, end: Time) -> AddedFault {
    AddedFault {
        fault: added.fault.with_amount(end.since(start)),
        is_open: false,
        closed: Some((added.fault.extent, end)),
    }
}

/// Returns a fault's contribution to the size of a schedule.
pub fn fault_size(fault: &Fault) -> Duration {
    if fault.extent == Extent::Forever {
        *ranges::FAULT.end()
    } else {
        fault.extent.amount().unwrap_or_default()
    }
}
