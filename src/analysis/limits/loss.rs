//! Whether one fault can lose data. For a scheduled job, the loss is an e-mail that is sent twice.

use super::holder::Strike;
use super::{A, B, MICROSECOND, aligned, first, with_fault, with_shared_connection};
use crate::link::{Params, Starts, ranges};
use crate::sim::{
    Anchor, Duration, EventKind, Extent, Fault, FaultKind, Guarantee, Outcome, Route, ServerId,
    Start, Target, Time, Trace, WorkloadKind,
};

/// Whether one fault can lose data.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Loss {
    /// This run loses data without any fault.
    WithoutFault(Params),
    /// This run loses data, with a freeze that is no longer than the reader's.
    ByOwnFreeze(Params),
    /// This run loses data, with a longer freeze or another fault.
    ByFault(Params),
    /// The storage's check rules it out.
    RuledOut,
    /// The usual ways do not lose data here, but no check rules it out.
    NotFound,
}

impl Loss {
    /// Whether it takes no more than what the reader expects to happen.
    pub fn is_expected(&self) -> bool {
        matches!(self, Loss::WithoutFault(_) | Loss::ByOwnFreeze(_))
    }

    /// The run that loses data.
    pub fn witness(&self) -> Option<Params> {
        match *self {
            Loss::WithoutFault(run) | Loss::ByOwnFreeze(run) | Loss::ByFault(run) => Some(run),
            Loss::RuledOut | Loss::NotFound => None,
        }
    }
}

/// Whether a run has the loss.
pub fn is_in(outcome: &Outcome) -> bool {
    outcome.lost_updates + outcome.duplicates > 0
}

/// Tries the known ways to lose data. The search tries all, but takes seconds for long work.
pub fn find(lock: Params, starts: Starts, worst: Strike, freeze: Duration) -> Loss {
    if lock.setup().guarantee() == Guarantee::Always {
        return Loss::RuledOut;
    }
    let loses = |run: &Params| is_in(&Outcome::of(run.setup()));
    // The timers of a scheduled job are a part of its setup.
    let is_scheduled = lock.workload.is_scheduled();
    if is_scheduled && loses(&Params { starts, ..lock }) {
        return Loss::WithoutFault(Params { starts, ..lock });
    }
    if lock.profile().is_pooled() && loses(&with_shared_connection(lock)) {
        return Loss::WithoutFault(with_shared_connection(lock));
    }
    if loses(&lock) {
        return Loss::WithoutFault(lock);
    }
    let after = |anchor| Start::After { client: A, anchor, offset: Duration::ZERO };
    // No check of the client's own can stop it there.
    let lease = lock.profile().finite_lease();
    let at_write = Strike {
        run: aligned(lock, lease + lock.latency + MICROSECOND),
        start: after(Anchor::Write),
    };
    let gap = until_next_read(at_write).min(*ranges::PAUSE.end());
    let own = [worst.frozen_for(freeze), at_write.frozen_for(freeze.min(gap))];
    if is_scheduled {
        // A timer that fires after the release finds the lock free, however long the lease is.
        let frozen = Strike { run: Params { starts, ..lock }, ..at_write };
        let late = |length| with_fault(frozen.run, Fault::pause(B, length));
        let own = [frozen.frozen_for(freeze), late(freeze)].into_iter().find(loses);
        let longer = || with_prompt_waiter(lock).filter(loses).map(Loss::ByFault);
        return own.map(Loss::ByOwnFreeze).or_else(longer).unwrap_or(Loss::NotFound);
    }
    if let Some(run) =
        own.into_iter().chain(own.into_iter().filter_map(with_prompt_waiter)).find(loses)
    {
        return Loss::ByOwnFreeze(run);
    }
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
    freezes
        .into_iter()
        .chain(outages)
        .chain([with_fault(lock, late)])
        .find(loses)
        .map_or(Loss::NotFound, Loss::ByFault)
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
