//! Whether one fault can lose data. For a scheduled job, the loss is a side effect that happens twice.

use super::tolerance::{Disruption, Injection};
use super::worst_case::{
    A, B, MICROSECOND, aligned, first_event, has_too_many_renewals, lock_of, with_shared_connection,
};
use crate::event::EventKind;
use crate::fault::{Anchor, Extent, Fault, FaultKind, Route, Start, Target};
use crate::node::ServerId;
use crate::outcome::{Guarantee, Outcome};
use crate::setup::Setup;
use crate::time::{Duration, Time};
use crate::trace::Trace;
use crate::workload::{Release, Unlock, Workload};

/// Whether one fault can lose an update, or make a scheduled job run twice.
#[derive(Clone, Copy, PartialEq, Debug)]
// There is only one for each lock.
#[expect(clippy::large_enum_variant)]
pub enum DataLoss {
    /// This run loses data, with one fault at most.
    Found(Setup),
    /// The storage's check rules a loss out.
    RuledOut,
    /// The known ways to lose data fail here, but no check rules a loss out.
    NotFound,
}

impl DataLoss {
    /// Tries the known ways to lose data with the lock in `setup`, whose own faults are ignored. A
    /// [`Search`](crate::search::Search) tries all ways, but takes seconds if the work is long.
    pub fn of(setup: &Setup) -> DataLoss {
        if setup.guarantee() == Guarantee::Always {
            return DataLoss::RuledOut;
        }
        let found = (!has_too_many_renewals(setup)).then(|| find(setup));
        found.flatten().map_or(DataLoss::NotFound, DataLoss::Found)
    }

    /// Returns the run that loses data, if one was found.
    pub fn witness(&self) -> Option<Setup> {
        match *self {
            DataLoss::Found(run) => Some(run),
            DataLoss::RuledOut | DataLoss::NotFound => None,
        }
    }
}

fn loses(run: &Setup) -> bool {
    let outcome = Outcome::of(*run);
    outcome.lost_updates + outcome.duplicates > 0
}

fn find(setup: &Setup) -> Option<Setup> {
    let (lock, profile) = (lock_of(setup), setup.profile());
    // The timers of a scheduled job are a part of its lock.
    let is_scheduled = lock.workload.kind().is_scheduled();
    let without_fault = [
        is_scheduled.then(|| setup.with_faults([])),
        profile.is_pooled().then(|| with_shared_connection(&lock)),
        Some(lock),
    ];
    if let Some(run) = without_fault.into_iter().flatten().find(loses) {
        return Some(run);
    }
    if is_scheduled {
        // A timer that fires after the release finds the lock free, however long the lease is.
        return with_prompt_waiter(lock).filter(loses);
    }
    // No check by the client itself can stop a write after this point.
    let at_write = Injection {
        run: aligned(lock, profile.finite_lease() + lock.latency + MICROSECOND),
        disruption: Disruption::Pause,
        start: Start::on(A, Anchor::Write),
    };
    let gap = until_next_read(&at_write);
    let pauses = [gap, gap + Duration::from_secs(1)].map(|pause| at_write.lasting(pause));
    let restart = lock.with_restart_delay(Fault::new(
        FaultKind::Restart,
        Target::Server(ServerId::FIRST),
        Extent::For(Duration::from_millis(100)),
    ));
    let failover = Fault::new(FaultKind::Failover, Target::Service, Extent::Instant);
    // The next client has to send its request while the first one is still working.
    let eager = lock.with_start(B, Time::ZERO + lock.latency * 2);
    let outages = [failover, restart]
        .map(|fault| fault.starting(Start::on(A, Anchor::Acquired)))
        .into_iter()
        .filter(|fault| lock.can_have(fault))
        .flat_map(|fault| [lock, eager].map(|run| run.with_faults([fault])));
    let delay = Extent::For(lock.clients[B].work + Duration::from_secs(1));
    let delayed_write = Fault::new(FaultKind::Delay, Target::Message(A, Route::ToStorage), delay)
        .starting(Start::on(A, Anchor::Write));
    pauses.into_iter().chain(outages).chain([lock.with_faults([delayed_write])]).find(loses)
}

/// Returns the run in which B's request arrives just after the first tenure has ended.
fn with_prompt_waiter(run: Setup) -> Option<Setup> {
    let end = first_event(run, |kind| matches!(kind, EventKind::Ended { .. }))?;
    Some(run.with_start(B, end - run.latency + MICROSECOND))
}

/// Returns the pause after which the write arrives just after the next holder's read. Then a fencing
/// token on writes alone does not help either.
fn until_next_read(injection: &Injection) -> Duration {
    let lock = &injection.run;
    let mut run = injection
        .lasting(lock.profile().finite_lease() + lock.handover() + Duration::from_secs(180));
    // Only the first read counts, so a leader need not keep writing.
    if let Workload::Leader { retries } = run.workload {
        let release = Release { unlock: Unlock::Confirmed, hold: Duration::ZERO };
        run.workload = Workload::Update { release, retries };
    }
    let trace = Trace::of(run);
    let first = |client, is: fn(EventKind) -> bool| {
        trace.events.iter().find(|it| it.client() == Some(client) && is(it.kind)).map(|it| it.at)
    };
    let paused = first(A, |kind| matches!(kind, EventKind::Paused { .. }));
    let read = first(B, |kind| matches!(kind, EventKind::Read { .. }));
    let pause = paused.zip(read).map(|(paused, read)| read.since(paused)).unwrap_or_default();
    pause.saturating_sub(lock.latency) + Duration::from_millis(1)
}
