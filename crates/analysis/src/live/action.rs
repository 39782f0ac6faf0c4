//! What the reader can do to each machine, and how that changes the run.

use locksim_model::{
    ClientId, Duration, Extent, Fault, FaultKind, FaultList, OutageMode, Route, ServerId, Setup,
    Start, Target, Time,
};
use locksim_params::{Resolved, ranges};

use super::open_run::{FaultState, OpenRun, effect, ended_at, next_short_time};
use crate::Run;

/// A machine that the reader can select.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Machine {
    /// A client.
    Client(ClientId),
    /// The lock service as a whole.
    Service,
    /// One server of a multi-server lock.
    Server(ServerId),
}

/// Something that the reader does to a machine at the playhead.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    /// Starts this fault. If it has a duration, it lasts until its opposite instead.
    Start(Fault),
    /// Ends the faults that have the kind and target of this one.
    End(Fault),
}

/// The reason that a run cannot take an action.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ActionError {
    /// It has [`FaultList::MAX`] faults already.
    TooManyFaults,
    /// The playhead is past [`ranges::MAX_FAULT_START`].
    TooLate,
}

impl Machine {
    /// Returns the faults that the reader can start on this machine.
    fn faults(self, setup: &Setup) -> Vec<Fault> {
        let profile = setup.profile();
        let open = Extent::For(Duration::ZERO);
        let jump =
            |target| Fault::new(FaultKind::ClockJump, target, Extent::By(profile.beyond_lease()));
        let partition = |client, server| {
            Fault::new(FaultKind::Partition, Target::Connection(client, server), Extent::Forever)
        };
        let of_server = |server| {
            let target = Target::Server(server);
            [Fault::new(FaultKind::Restart, target, Extent::Forever), jump(target)]
        };

        let mut faults = Vec::new();
        match self {
            Machine::Client(id) => {
                let write = Target::Message(id, Route::ToStorage);
                faults.extend([
                    Fault::pause(id, Duration::ZERO),
                    Fault::crash(id),
                    partition(id, None),
                    Fault::new(FaultKind::Delay, write, open),
                ]);
                if profile.uses_client_clocks() {
                    faults.push(jump(Target::Client(id)));
                }
            }
            Machine::Service => {
                let failover = Fault::new(FaultKind::Failover, Target::Service, Extent::Instant);
                faults.extend([Fault::outage(Duration::ZERO), failover]);
                if profile.servers == 1 {
                    faults.extend(of_server(ServerId::FIRST));
                }
            }
            Machine::Server(server) => {
                faults.extend(of_server(server));
                faults.extend(setup.client_ids().map(|client| partition(client, Some(server))));
            }
        }
        faults.retain(|fault| setup.supports_fault(fault));
        faults
    }
}

/// Returns the actions on `machine` at `now`. Where a fault is in progress, its opposite takes its place.
/// The delay of a write that has yet to be sent has neither, and nor has a fault of a process that is gone.
pub fn actions(machine: Machine, run: &Run, now: Time) -> Vec<Action> {
    let faults = &run.setup().faults;
    let is_down = match machine {
        Machine::Client(id) => run.attempt_at(id, now).exited_at().is_some_and(|at| at <= now),
        Machine::Service | Machine::Server(_) => false,
    };
    let action = |offered: Fault| {
        let mut alike = faults.iter().filter(|fault| is_alike(fault, &offered));
        if let Some(fault) = alike.clone().rfind(|fault| is_in_progress(fault, run, now)) {
            return Some(Action::End(*fault));
        }
        let awaits_write = |fault: &Fault| {
            fault.kind == FaultKind::Delay
                && has_begun(fault, run, now)
                && effect(run, fault).is_none_or(|effect| effect.span.from > now)
        };
        let needs_process = [FaultKind::Pause, FaultKind::Delay].contains(&offered.kind);
        if alike.any(awaits_write) || (needs_process && is_down) {
            None
        } else {
            Some(Action::Start(offered))
        }
    };
    machine.faults(run.setup()).into_iter().filter_map(action).collect()
}

/// Returns the opposite of the latest fault that is in progress at `now`.
pub fn latest_opposite(run: &Run, now: Time) -> Option<Action> {
    let latest = run.setup().faults.iter().rfind(|fault| is_in_progress(fault, run, now));
    latest.map(|fault| Action::End(*fault))
}

/// Returns the finished `run` as a custom one, with a further fault of `machine` for the reader to edit.
///
/// # Errors
///
/// Fails if a link cannot describe that run.
pub fn with_new_fault(run: &Resolved, machine: Machine, at: Time) -> Result<Resolved, ActionError> {
    if at > ranges::MAX_FAULT_START {
        return Err(ActionError::TooLate);
    }
    let setup = run.setup();
    let amount = setup.profile().beyond_lease().min(*ranges::FAULT.end());
    let first = machine.faults(setup).into_iter().take(1);
    let added = first.map(|fault| fault.with_amount(amount).with_start(Start::At(at)));
    let faults = FaultList::of(setup.faults.iter().copied().chain(added));
    let faults = faults.ok_or(ActionError::TooManyFaults)?;
    Ok(run.to_custom().edit(|params| params.faults = faults))
}

/// Returns whether one opposite ends both faults.
fn is_alike(fault: &Fault, other: &Fault) -> bool {
    let is_outage = |fault: &Fault| OutageMode::from_kind(fault.kind).is_some();
    fault.target == other.target
        && (fault.kind == other.kind
            || (fault.kind.ends_process() && other.kind.ends_process())
            || (is_outage(fault) && is_outage(other)))
}

fn has_begun(fault: &Fault, run: &Run, now: Time) -> bool {
    match fault.start {
        Start::At(start) => start <= now,
        Start::After { .. } => effect(run, fault).is_some_and(|effect| effect.span.from <= now),
    }
}

/// Returns whether `fault` is in effect at `now`, and the reader can end it.
fn is_in_progress(fault: &Fault, run: &Run, now: Time) -> bool {
    let has_opposite = match fault.kind {
        FaultKind::Delay => fault.target.writer().is_some(),
        FaultKind::SplitBrain => false,
        kind => kind.rules().extents.iter().any(|extent| extent.duration().is_some()),
    };
    has_opposite
        && has_begun(fault, run, now)
        && effect(run, fault).is_some_and(|effect| effect.span.from <= now && now < effect.span.to)
}

impl Action {
    /// Returns the fault that this action starts or ends.
    pub fn fault(self) -> Fault {
        let (Action::Start(fault) | Action::End(fault)) = self;
        fault
    }

    /// Returns the custom run that follows from this action at a playhead, and has the same past.
    /// Faults that have not begun are dropped. If `run` is a stand-in, `before` is its open run.
    ///
    /// # Errors
    ///
    /// Fails if a link cannot describe that run.
    pub fn apply(
        self,
        run: &Run,
        before: Option<&OpenRun>,
        now: Time,
    ) -> Result<OpenRun, ActionError> {
        let at = next_short_time(run, now);
        if at > ranges::MAX_FAULT_START {
            return Err(ActionError::TooLate);
        }

        let mut faults = Vec::new();
        let mut states = Vec::new();
        for (index, fault) in run.setup().faults.iter().enumerate() {
            if !has_begun(fault, run, now) {
                continue;
            }
            let state = before.and_then(|before| before.states.get(index));
            let (extent, state) = match state.copied().unwrap_or(FaultState::Fixed) {
                FaultState::Ended { at, extent, was_open } if at > now => {
                    (extent, if was_open { FaultState::Open } else { FaultState::Fixed })
                }
                state => (fault.extent, state),
            };
            if self.ends(fault) && is_in_progress(fault, run, now) {
                faults.push(ended_at(*fault, run, at));
                states.push(FaultState::Ended { at, extent, was_open: state == FaultState::Open });
            } else {
                faults.push(Fault { extent, ..*fault });
                states.push(state);
            }
        }
        if let Action::Start(fault) = self {
            let needs_end = fault.extent.duration().is_some();
            faults.push(fault.with_start(Start::At(at)));
            states.push(if needs_end { FaultState::Open } else { FaultState::Fixed });
        }

        let faults = FaultList::of(faults).ok_or(ActionError::TooManyFaults)?;
        let custom = run.resolved.to_custom().edit(|params| params.faults = faults);
        Ok(OpenRun::of_custom(&custom, states, at))
    }

    /// Returns whether this action ends `fault`. A pause ends with its process.
    fn ends(self, fault: &Fault) -> bool {
        match self {
            Action::End(ended) => is_alike(&ended, fault),
            Action::Start(started) => {
                started.kind.ends_process()
                    && (fault.kind, fault.target) == (FaultKind::Pause, started.target)
            }
        }
    }
}
