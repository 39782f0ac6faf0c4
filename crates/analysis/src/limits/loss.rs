//! Whether one fault can lose data. For a scheduled job, the loss is an e-mail that is sent twice.

use locksim_model::{
    Anchor, Duration, EventKind, Extent, Fault, FaultKind, Guarantee, Outcome, Route, ServerId,
    Start, Target, Time, Trace, WorkloadKind,
};
use locksim_params::{Params, Starts, ranges};

use super::holder::Strike;
use super::{
    A, B, MICROSECOND, aligned, first, has_too_many_renewals, with_fault, with_shared_connection,
};

/// Whether one fault can lose data.
#[derive(Clone, Copy, PartialEq, Debug)]
// There is only one for each lock.
#[expect(clippy::large_enum_variant)]
pub enum Loss {
    /// This run loses data, with one fault at the most.
    Found(Params),
    /// The storage's check rules it out.
    RuledOut,
    /// The usual ways do not lose data here, but no check rules it out.
    NotFound,
}

impl Loss {
    /// Tries the known ways to lose data. The search tries all, but takes seconds for long work.
    pub fn of(lock: Params, starts: Starts) -> Loss {
        if lock.setup().guarantee() == Guarantee::Always {
            return Loss::RuledOut;
        }
        let found = (!has_too_many_renewals(&lock)).then(|| find(lock, starts));
        found.flatten().map_or(Loss::NotFound, Loss::Found)
    }

    /// The run that loses data.
    pub fn witness(&self) -> Option<Params> {
        match *self {
            Loss::Found(run) => Some(run),
            Loss::RuledOut | Loss::NotFound => None,
        }
    }
}

fn loses(run: &Params) -> bool {
    let outcome = Outcome::of(run.setup());
    outcome.lost_updates + outcome.duplicates > 0
}

fn find(lock: Params, starts: Starts) -> Option<Params> {
    // The timers of a scheduled job are a part of its setup.
    let is_scheduled = lock.workload.is_scheduled();
    let without_fault = [
        is_scheduled.then_some(Params { starts, ..lock }),
        lock.profile().is_pooled().then(|| with_shared_connection(lock)),
        Some(lock),
    ];
    if let Some(run) = without_fault.into_iter().flatten().find(loses) {
        return Some(run);
    }
    if is_scheduled {
        // A timer that fires after the release finds the lock free, however long the lease is.
        return with_prompt_waiter(lock).filter(loses);
    }
    let after = |anchor| Start::After { client: A, anchor, offset: Duration::ZERO };
    // No check of the client's own can stop it there.
    let lease = lock.profile().finite_lease();
    let at_write = Strike {
        run: aligned(lock, lease + lock.latency + MICROSECOND),
        start: after(Anchor::Write),
    };
    let gap = until_next_read(at_write).min(*ranges::PAUSE.end());
    let freezes = [gap, gap + Duration::from_secs(1)].map(|length| at_write.frozen_for(length));
    let restart = Fault::new(
        FaultKind::Restart,
        Target::Server(ServerId::FIRST),
        Extent::For(Duration::from_millis(100)),
    );
    let failover = Fault::new(FaultKind::Failover, Target::Service, Extent::Instant);
    // The next client has to ask while the first one still works.
    let eager = Params { starts: lock.starts.with(B, lock.latency * 2), ..lock };
    let outages = [failover, restart].map(|fault| fault.starting(after(Anchor::Acquired)));
    let outages = outages
        .into_iter()
        .filter(|fault| lock.has_place_for(fault))
        .flat_map(|fault| [lock, eager].map(|run| with_fault(run, fault)));
    let by = Extent::For((lock.work + Duration::from_secs(1)).min(*ranges::FAULT.end()));
    let late = Fault::new(FaultKind::Delay, Target::Message(A, Route::ToStorage), by)
        .starting(after(Anchor::Write));
    freezes.into_iter().chain(outages).chain([with_fault(lock, late)]).find(loses)
}

/// The same run, but B asks at the very moment at which the first lock ends.
fn with_prompt_waiter(run: Params) -> Option<Params> {
    let end = first(run, |kind| matches!(kind, EventKind::Ended { .. }))?.since(Time::ZERO);
    let start = end.saturating_sub(run.latency) + MICROSECOND;
    ranges::START.contains(&start).then(|| Params { starts: run.starts.with(B, start), ..run })
}

/// The freeze after which the write arrives just after the next holder's read. Then a fencing token
/// on writes alone does not help either.
fn until_next_read(strike: Strike) -> Duration {
    // Only the first read counts, so a leader need not write on.
    let run = strike.frozen_for(
        strike.run.profile().finite_lease()
            + strike.run.setup().handover()
            + Duration::from_secs(180),
    );
    let renew = run.renewal();
    let trace = Trace::of(Params { workload: WorkloadKind::Update, renew, ..run }.setup());
    let first = |client, is: fn(EventKind) -> bool| {
        trace.events.iter().find(|it| it.client() == Some(client) && is(it.kind)).map(|it| it.at)
    };
    let froze = first(A, |kind| matches!(kind, EventKind::Paused { .. }));
    let read = first(B, |kind| matches!(kind, EventKind::Read { .. }));
    let length = froze.zip(read).map(|(froze, read)| read.since(froze)).unwrap_or_default();
    length.saturating_sub(strike.run.latency) + Duration::from_millis(1)
}
