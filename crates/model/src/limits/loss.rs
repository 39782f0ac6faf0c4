//! Determines whether a single fault can cause a lost update or, for a scheduled job, a duplicate
//! side effect.

use super::tolerance::{Disruption, Injection};
use super::worst_case::{
    A, B, MICROSECOND, align_to_tick, baseline, events, first_event_time, with_shared_connection,
};
use crate::event::EventKind;
use crate::fault::{Anchor, Extent, Fault, FaultKind, Route, Start, Target};
use crate::node::ServerId;
use crate::outcome::{Outcome, StorageGuarantee};
use crate::outcome_tracker::OutcomeTracker;
use crate::setup::Setup;
use crate::time::{Duration, Time};
use crate::workload::{ReleasePolicy, ReleaseTiming, Workload};
use crate::world::World;

/// Whether a single fault can cause a lost update or make a scheduled job run twice.
#[derive(Clone, Copy, PartialEq, Debug)]
// There is only one value per lock, so its size does not matter.
#[expect(clippy::large_enum_variant)]
pub enum DataLoss {
    /// Data loss is possible. The value is an example run that loses data with at most one fault.
    Found(Setup),
    /// The storage check rules out data loss.
    RuledOut,
    /// None of the known failure scenarios loses data, but no storage check rules it out.
    NotFound,
}

impl DataLoss {
    /// Tries the known data loss scenarios on the lock in `setup`, ignoring `setup.faults`. A
    /// [`Search`](crate::search::Search) is exhaustive, but takes seconds if the work is long.
    pub fn of(setup: &Setup) -> DataLoss {
        if setup.guarantee() == StorageGuarantee::Always {
            return DataLoss::RuledOut;
        }
        find_witness(setup).map_or(DataLoss::NotFound, DataLoss::Found)
    }

    /// Returns the run that loses data, if one was found.
    pub fn witness(&self) -> Option<Setup> {
        match *self {
            DataLoss::Found(run) => Some(run),
            DataLoss::RuledOut | DataLoss::NotFound => None,
        }
    }
}

/// Stops at the first loss, because a leader with a long lease would keep writing for hours.
fn loses_data(run: &Setup) -> bool {
    let mut world = World::new(run);
    let mut tracker = OutcomeTracker::default();
    let has_loss = |outcome: &Outcome| outcome.lost_updates + outcome.duplicates > 0;
    while !has_loss(tracker.partial_outcome()) && world.step(&mut tracker).is_continue() {}
    has_loss(tracker.partial_outcome())
}

fn find_witness(setup: &Setup) -> Option<Setup> {
    let lock = baseline(setup);
    let profile = setup.profile();

    // For a scheduled job, the clients' start times are part of the configuration under test.
    let is_scheduled = lock.workload.kind().is_scheduled();
    let without_fault = [
        is_scheduled.then(|| setup.with_faults([])),
        profile.is_pooled().then(|| with_shared_connection(&lock)),
        Some(lock),
    ];
    if let Some(run) = without_fault.into_iter().flatten().find(loses_data) {
        return Some(run);
    }

    if is_scheduled {
        // A timer that fires after the release finds the lock free, however long the lease is.
        return with_request_just_after_release(lock).filter(loses_data);
    }
    find_witness_with_fault(lock, profile.lease().unwrap_or_default())
}

/// Returns the first run of `lock` that loses data to a pause, an outage or a delayed write.
fn find_witness_with_fault(lock: Setup, lease: Duration) -> Option<Setup> {
    // No client-side check can stop a write after this point.
    let at_write = Injection {
        run: align_to_tick(lock, lease + lock.latency + MICROSECOND),
        disruption: Disruption::Pause,
        start: Start::at_anchor(A, Anchor::Write),
    };
    let gap = pause_until_next_read(&at_write);
    let pauses = [gap, gap + Duration::from_secs(1)].map(|pause| at_write.to_setup(pause));

    let restart = lock.with_restart_delay(Fault::new(
        FaultKind::Restart,
        Target::Server(ServerId::FIRST),
        Extent::For(Duration::from_millis(100)),
    ));
    let failover = Fault::new(FaultKind::Failover, Target::Service, Extent::Instant);
    // The next client has to send its request while the first one is still working.
    let eager = lock.with_start(B, Time::ZERO + lock.latency * 2);
    let outages = [failover, restart]
        .map(|fault| fault.with_start(Start::at_anchor(A, Anchor::Acquired)))
        .into_iter()
        .filter(|fault| lock.supports_fault(fault))
        .flat_map(|fault| [lock, eager].map(|run| run.with_faults([fault])));

    let delay = Extent::For(lock.clients[B].work + Duration::from_secs(1));
    let delayed_write = Fault::new(FaultKind::Delay, Target::Message(A, Route::ToStorage), delay)
        .with_start(Start::at_anchor(A, Anchor::Write));

    pauses.into_iter().chain(outages).chain([lock.with_faults([delayed_write])]).find(loses_data)
}

/// Returns the run in which B's request arrives just after the first holder's lock has ended.
fn with_request_just_after_release(run: Setup) -> Option<Setup> {
    let end = first_event_time(run, |kind| matches!(kind, EventKind::LockEnded { .. }))?;
    Some(run.with_start(B, end - run.latency + MICROSECOND))
}

/// Returns how long A must pause for its write to arrive just after the next holder's read. With
/// that timing, the update is lost even if storage checks fencing tokens on writes.
fn pause_until_next_read(injection: &Injection) -> Duration {
    let lock = &injection.run;
    let mut run = injection.to_setup(
        lock.profile().lease().unwrap_or_default()
            + lock.handover_delay()
            + Duration::from_secs(180),
    );

    // Only the first read counts, so a leader need not keep writing.
    if let Workload::Leader { retries } = run.workload {
        let release =
            ReleasePolicy { timing: ReleaseTiming::AfterWriteConfirmed, min_hold: Duration::ZERO };
        run.workload = Workload::Update { release, retries };
    }

    let mut events = events(&run);
    let mut next = |client, is: fn(EventKind) -> bool| {
        let event = events.find(|event| event.client() == Some(client) && is(event.kind))?;
        Some(event.at)
    };
    let paused = next(A, |kind| matches!(kind, EventKind::Paused { .. }));
    let read = next(B, |kind| matches!(kind, EventKind::Read { .. }));

    let pause = paused.zip(read).map(|(paused, read)| read.since(paused)).unwrap_or_default();
    pause.saturating_sub(lock.latency) + Duration::from_millis(1)
}
