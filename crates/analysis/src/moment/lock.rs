//! What a client knows of its lock.

use locksim_model::{AbortPolicy, ClientId, Event, EventKind, LockValue, Time, Token};

use super::history::{History, Rebuff};

/// A client asks for the lock, or learns something about it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockMoment {
    /// It asks for the first time in this attempt.
    Asked,
    /// A try comes to nothing.
    Refused {
        /// The reason for this refusal.
        why: Rebuff,
        /// How many of its tries fail for that reason, in the whole run.
        times: usize,
    },
    /// It hears that it has the lock.
    Acquired {
        /// The token that came with the lock.
        token: Option<Token>,
        /// The random value under which it holds the lock, if the service has such values.
        value: Option<LockValue>,
        /// Until when it may rely on the lock, by its own clock.
        until: Time,
        /// Whether the service has taken the lock back already.
        is_gone: bool,
        /// Whether this news was held up or lost at first.
        is_overdue: bool,
    },
    /// Its program hears that it has the lock. Behind the veil, the lease is left to its library.
    Told {
        /// The token that came with the lock.
        token: Option<Token>,
    },
    /// It hears that its lease is renewed.
    Renewed(Renewed),
    /// Its lease is over, by its own clock.
    LeaseOver(Awareness),
    /// Its library learns that the lock is lost.
    LearnedLoss {
        /// Whether the client asks its library about that.
        heeded: bool,
        /// Whether the library concludes that from a timeout.
        assumed: bool,
    },
    /// Its library has lost touch with the service.
    InDoubt {
        /// How often that happens from here on, including this time.
        times: usize,
    },
    /// Its library is in touch again.
    BackInTouch,
    /// It looks at its lease before it writes, and finds it good.
    Checked {
        /// Whether that is true. It is not if the client's clock is wrong.
        is_clock_right: bool,
        /// Whether it will have lost the lock when it writes.
        is_lost_before_write: bool,
    },
    /// It is done, and keeps the lock for its minimum hold.
    Lingers {
        /// The end of the hold.
        until: Time,
    },
    /// It releases the lock before its write is confirmed.
    ReleasedEarly,
    /// It goes on asking in vain, and the model skips these tries.
    KeepsAsking {
        /// When its tries are simulated again.
        until: Time,
    },
}

/// A renewal, and those that follow it in the same attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Renewed {
    /// The new end of the lease, by the client's clock.
    pub until: Time,
    /// Whether the service has taken the lock back already.
    pub is_gone: bool,
    /// Whether it is the first that adds much to a lease. etcd also renews right after the grant.
    pub is_first: bool,
    /// How many renewals follow.
    pub more: usize,
    /// The end of the lease after the last of them.
    pub last: Time,
    /// Whether the lease runs out between two of them.
    pub has_gaps: bool,
}

/// Whether a client can know that its lease is over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Awareness {
    /// It watches the clock, is in doubt anyway, or is dead.
    NoSurprise,
    /// It is frozen.
    Frozen,
    /// It does not look at the clock.
    Unaware,
}

impl LockMoment {
    pub(super) fn of(history: &History, index: usize, me: ClientId) -> Option<LockMoment> {
        let Event { at, kind, .. } = history.events()[index];
        let (run, judge, setup) = (history.run, &history.judge, history.setup());
        let client = || run.client_at(me, at);
        Some(match kind {
            EventKind::Asked => LockMoment::Asked,
            EventKind::Refused { .. } => {
                let refusals = history.refusals_from(index)?;
                LockMoment::Refused { why: refusals.why, times: refusals.times }
            }
            EventKind::Acquired { token, value, until } => LockMoment::Acquired {
                token,
                value: value.filter(|_| setup.profile().has_values),
                until,
                is_gone: !judge.holds(me),
                is_overdue: client().turn.is_some_and(|it| run.stray_grant(client(), it).is_some()),
            },
            EventKind::Extended { until } => {
                LockMoment::Renewed(renewed(history, index, me, until))
            }
            EventKind::PromiseOver => {
                let known = history.known(me);
                LockMoment::LeaseOver(match setup.abort_policy(me) {
                    _ if known.dead || known.in_doubt => Awareness::NoSurprise,
                    _ if known.paused => Awareness::Frozen,
                    AbortPolicy::OnLocalExpiry => Awareness::NoSurprise,
                    _ => Awareness::Unaware,
                })
            }
            EventKind::LearnedLoss { heeded, assumed } => {
                LockMoment::LearnedLoss { heeded, assumed }
            }
            EventKind::InDoubt => LockMoment::InDoubt {
                times: 1 + history.times(index, me, |it| *it == EventKind::InDoubt, usize::MAX),
            },
            EventKind::BackInTouch => LockMoment::BackInTouch,
            EventKind::Checked { good: true } => LockMoment::Checked {
                is_clock_right: judge.may_rely(me),
                is_lost_before_write: client()
                    .lost
                    .zip(client().sent)
                    .is_some_and(|(lost, sent)| sent > lost),
            },
            EventKind::Lingers { until } => LockMoment::Lingers { until },
            EventKind::Releasing
                if setup.workload.releases_early()
                    && matches!(
                        history.events()[..index].last()?.kind,
                        EventKind::WriteSent { .. }
                    ) =>
            {
                LockMoment::ReleasedEarly
            }
            EventKind::KeepsAsking { until } => LockMoment::KeepsAsking { until },
            _ => return None,
        })
    }
}

fn renewed(history: &History, index: usize, me: ClientId, until: Time) -> Renewed {
    let at = history.events()[index].at;
    let is_first = history.run.client_at(me, at).renewals.first() == Some(&at);
    let is_gone = !history.judge.holds(me);
    let mut renewed = Renewed { until, is_gone, is_first, more: 0, last: until, has_gaps: false };
    let mut has_lapsed = false;
    let own = history.events()[index + 1..].iter().filter(|event| event.client() == Some(me));
    for event in own.take_while(|event| !event.kind.begins_attempt()) {
        match event.kind {
            EventKind::Extended { until } => {
                renewed.more += 1;
                renewed.last = until;
                renewed.has_gaps |= has_lapsed;
            }
            EventKind::PromiseOver => has_lapsed = true,
            _ => {}
        }
    }
    renewed
}
