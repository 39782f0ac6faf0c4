//! The causes in a trace: which fault did what, what each client did or waited for, and what became
//! of leases, messages and writes.
//!
//! An `event` is always an index into [`Trace::events`](crate::Trace::events).
//!
//! Look up here why a client waited, what delayed a holder and which fault ended a lock, because
//! timestamps would blame faults that merely happened at the same time. Timestamps serve only to
//! measure an effect, to find a tenure and to explain why a client kept its lock. Where several
//! faults contribute, rerun the simulation and prefer one that the rerun shows to matter.

use std::ops::Index;

use crate::activity::{Activity, Blocker};
use crate::fact::{AbandonReason, Lease, MessageFate, MessageHeader, MessageTopic};
use crate::fault::{Fault, FaultKind, OutageMode};
use crate::node::{Attempt, ClientId, ProcessId, ServerId};
use crate::time::{Duration, Interval, Time};

/// Why the events of a run happened. Each list is in chronological order.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Causes {
    /// The faults that took effect.
    pub faults: Vec<ObservedFault>,
    /// When each fault started, in order of time. This includes those without an effect, such as a
    /// pause of zero.
    pub fault_starts: Vec<Time>,
    /// The messages that faults have lost, refused or delayed.
    pub failed_messages: Vec<FailedMessages>,
    /// The lease periods of holders and waiters.
    pub leases: Vec<LeasePeriod>,
    /// Each change of the time at which a lease is due to expire.
    pub deadlines: Vec<LeaseDeadline>,
    /// One entry for each lock that ended.
    pub lock_ends: Vec<LockEndCause>,
    /// One entry for each write that was sent.
    pub writes: Vec<SentWrite>,
    /// One entry for each read whose reply was used.
    pub reads: Vec<ServedRead>,
    /// The renewals that a library has stopped retrying.
    pub abandoned_renewals: Vec<AbandonedRenewal>,
    /// The first denied renewal of each attempt whose library retries it.
    pub ignored_denials: Vec<IgnoredDenial>,
    /// The first retry of each release that has one.
    pub release_retries: Vec<ReleaseRetry>,
    /// The last denied request of each attempt that has one.
    pub denials: Vec<Denial>,
    /// What each client does, indexed by client. The spans have no gaps, and the last never ends.
    pub activities: [Vec<ActivitySpan>; ClientId::MAX],
}

impl Causes {
    /// Iterates over the faults that took effect, with one for all that share an effect.
    pub fn effects(&self) -> impl Iterator<Item = &ObservedFault> + Clone {
        let faults = self.faults.iter().enumerate();
        faults.filter(|(index, observed)| observed.id.0 == *index).map(|(_, observed)| observed)
    }

    /// Returns the total delay of the faults that share the effect `id`, which is on one message.
    pub fn total_delay(&self, id: FaultId) -> Duration {
        let delays = self.faults.iter().filter(|observed| observed.id == id);
        delays.fold(Duration::ZERO, |sum, observed| sum + observed.fault.duration())
    }

    /// Returns the write that is sent in `event`, or that storage accepts or rejects in it.
    pub fn write_at(&self, event: usize) -> Option<&SentWrite> {
        let sent = &self.writes[..self.writes.partition_point(|write| write.event <= event)];
        sent.iter().rfind(|write| write.event == event || write.arrival == Some(event))
    }

    /// Iterates over the activities of `client` during `span`, each cut to that span.
    pub fn activities_in(
        &self,
        client: ClientId,
        span: Interval,
    ) -> impl DoubleEndedIterator<Item = ActivitySpan> + Clone {
        let all = &self.activities[client.index()];
        let begun = &all[..all.partition_point(|own| own.span.from < span.to)];
        let overlapping = &begun[begun.partition_point(|own| own.span.to <= span.from)..];
        let cut = move |own: &ActivitySpan| {
            let span =
                Interval { from: own.span.from.max(span.from), to: own.span.to.min(span.to) };
            ActivitySpan { span, ..*own }
        };
        overlapping.iter().map(cut).filter(|own| own.span.from < own.span.to)
    }

    /// Returns what `client` does just before `at`.
    pub fn activity_before(&self, client: ClientId, at: Time) -> Option<ActivitySpan> {
        self.activities_in(client, Interval { from: Time::ZERO, to: at }).next_back()
    }

    /// Returns when the lease of `owner` on `server` is due to expire, as things stand at `at`.
    pub fn deadline_at(&self, owner: ProcessId, server: ServerId, at: Time) -> Option<Time> {
        let known = self.deadlines.partition_point(|deadline| deadline.set_at <= at);
        (self.deadlines[..known].iter())
            .rfind(|deadline| (deadline.owner, deadline.server) == (owner, server))
            .map(|deadline| deadline.until)
    }

    /// Returns the last lease period of any process of `client` that has begun by `at`.
    pub fn period_at(&self, client: ClientId, at: Time) -> Option<&LeasePeriod> {
        self.leases.iter().rfind(|period| period.lease.client == client && period.lease.from <= at)
    }
}

/// A time in which a client does one thing for one reason.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ActivitySpan {
    /// The time. It is never empty.
    pub span: Interval,
    /// What the client does.
    pub activity: Activity,
    /// The fault that blocks the wait, stops the client, or holds up its request to storage.
    pub fault: Option<FaultId>,
}

/// A request for the lock that the service denies or puts in its queue.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Denial {
    /// The waiter.
    pub client: ClientId,
    /// Its attempt.
    pub attempt: Attempt,
    /// What the request meets at the server. It [denies requests](Blocker::denies_requests).
    pub blocker: Blocker,
    /// When the server decides.
    pub at: Time,
    /// The event that follows the server's decision, or the number of events if none does.
    pub next_event: usize,
}

/// An index into [`Causes::faults`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FaultId(pub(crate) usize);

impl Index<FaultId> for Causes {
    type Output = ObservedFault;

    fn index(&self, id: FaultId) -> &ObservedFault {
        &self.faults[id.0]
    }
}

/// A fault that took effect. Faults that share an effect, such as two overlapping pauses, differ only
/// in `fault`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ObservedFault {
    /// The first of the faults that share this effect.
    pub id: FaultId,
    /// The fault, as it is in the setup.
    pub fault: Fault,
    /// The event with which the effect begins.
    pub event: usize,
    /// The number of events from `event` on that the fault causes immediately.
    pub event_count: usize,
    /// The event with which the effect ends, if there is one.
    pub end_event: Option<usize>,
    /// The time for which it is in effect.
    pub span: Interval,
    /// The topic of the message, if the fault targets a single one.
    pub topic: Option<MessageTopic>,
}

impl ObservedFault {
    /// Returns whether this is a crash of a process during its `pause`.
    pub fn cuts_short(&self, pause: &ObservedFault) -> bool {
        (self.fault.kind, pause.fault.kind) == (FaultKind::Crash, FaultKind::Pause)
            && self.fault.target == pause.fault.target
            && pause.event < self.event
            && pause.span.contains(self.span.from)
    }

    /// Returns whether this is a partition or an outage.
    pub fn blocks_messages(&self) -> bool {
        self.fault.kind == FaultKind::Partition || self.is_outage()
    }

    /// Returns whether the fault is in effect at some time from `from` to `to`, both inclusive.
    pub fn overlaps(&self, from: Time, to: Time) -> bool {
        self.span.from <= to && (from < self.span.to || from <= self.span.from)
    }

    /// Returns whether the fault makes the whole service unavailable.
    pub fn is_outage(&self) -> bool {
        OutageMode::from_kind(self.fault.kind).is_some()
    }
}

/// A streak of messages that have the same header and fail in the same way because of one fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FailedMessages {
    /// The header. Its route names a server only if the fault affects one of several.
    pub header: MessageHeader,
    /// What becomes of the messages.
    pub fate: MessageFate,
    /// The responsible fault.
    pub fault: FaultId,
    /// The event that follows the first failure, or the number of events if none does.
    pub next_event: usize,
    /// The time of the first failure.
    pub first: Time,
    /// The time of the last failure.
    pub last: Time,
    /// Whether a later message fails too. The copies that go to several servers count as one.
    pub is_repeated: bool,
    /// The servers that a message has failed for, as one bit for each.
    pub(crate) servers: u8,
}

/// A lease period and its nominal end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LeasePeriod {
    /// The owner and the start of the period.
    pub lease: Lease,
    /// When the granted lease has passed by a correct clock. The service may end the lock later.
    pub until: Time,
    /// The last fault after which this period was timed anew, by the service or by the waiter that
    /// took over.
    pub restarted_by: Option<FaultId>,
}

/// When a lease is due to expire. Unlike the end of a [`LeasePeriod`], it moves when a new leader
/// restarts the lease, and when a clock change or a promotion shortens the life of a key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LeaseDeadline {
    /// The owner of the lease.
    pub owner: ProcessId,
    /// The server that stores it.
    pub server: ServerId,
    /// When the deadline is set.
    pub set_at: Time,
    /// The deadline. A session or a record may be removed only later.
    pub until: Time,
}

/// Why a lock ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LockEndCause {
    /// The event in which it ends.
    pub event: usize,
    /// The last period that a client began on the deciding server, if the lock has a lease.
    pub period: Option<LeasePeriod>,
    /// The client by whose clock the lock had expired, if the server does not decide that.
    pub claimant: Option<ClientId>,
    /// What the holder does when `period` has passed, or when the lock ends if that is sooner.
    pub holder_activity: Activity,
    /// The outage during which the lock ended, or which kept `claimant` from ending it when it could.
    pub outage: Option<FaultId>,
    /// The fault that ended the lock, unless it was released or its whole lease passed.
    pub fault: Option<EndingFault>,
}

/// How a fault ends a lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EndingFault {
    /// It removes the lock as it starts.
    Removal(FaultId),
    /// It promotes a replica whose copy of the lock lacks the latest renewals.
    OutdatedReplica(FaultId),
    /// It has adjusted a clock, by which the lock ends before its lease has passed.
    Clock(FaultId),
    /// It keeps the connection silent until TCP keepalive times out.
    Keepalive(FaultId),
    /// It keeps the holder's host unreachable until the host's health check fails.
    NodeCheck(FaultId),
}

impl EndingFault {
    /// Returns the fault.
    pub fn id(self) -> FaultId {
        let (EndingFault::Removal(id)
        | EndingFault::OutdatedReplica(id)
        | EndingFault::Clock(id)
        | EndingFault::Keepalive(id)
        | EndingFault::NodeCheck(id)) = self;
        id
    }
}

/// The way of a write from its client to storage.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SentWrite {
    /// The event in which it is sent, which names the client and its attempt.
    pub event: usize,
    /// The event in which storage accepts or rejects it, if it ever does.
    pub arrival: Option<usize>,
    /// The fault that delays or drops it.
    pub fault: Option<FaultId>,
    /// The total delay that faults add.
    pub delay: Duration,
    /// The partition that blocks it, because it uses the lock's connection.
    pub blocked_by: Option<FaultId>,
    /// Whether it arrives during a lock-delay.
    pub arrives_in_lock_delay: bool,
}

impl SentWrite {
    /// The shortest delay that makes a write [slow](Self::is_slow).
    pub const NOTICEABLE_DELAY: Duration = Duration::from_millis(300);

    /// Returns whether the write arrives, but noticeably late because of a fault.
    pub fn is_slow(&self) -> bool {
        self.arrival.is_some() && self.delay >= SentWrite::NOTICEABLE_DELAY
    }
}

/// A read whose reply the client used.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ServedRead {
    /// The event in which the client handles the reply.
    pub event: usize,
    /// When storage served the read.
    pub served_at: Time,
}

/// A renewal that a holder's library has stopped retrying.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AbandonedRenewal {
    /// The holder.
    pub client: ClientId,
    /// The holder's attempt.
    pub attempt: Attempt,
    /// Why the library stops.
    pub reason: AbandonReason,
}

/// A release that its client sends again, because it has had no reply.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ReleaseRetry {
    /// The client.
    pub client: ClientId,
    /// Its attempt.
    pub attempt: Attempt,
    /// When it retries.
    pub at: Time,
}

/// A renewal that the service has denied, and that the holder's library retries without telling the
/// application.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct IgnoredDenial {
    /// The former holder.
    pub client: ClientId,
    /// Its attempt.
    pub attempt: Attempt,
    /// When the library receives the denial.
    pub at: Time,
    /// The event that follows, or the number of events if none does.
    pub next_event: usize,
}
