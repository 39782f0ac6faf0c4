//! The types that make up a [`Run`](super::Run).

use locksim_model::causes::{EndingFault, LockEndCause, SentWrite};
use locksim_model::event::{
    AbortReason, Attempt, LockEndReason, MessageTopic, Period, RejectReason, Token, Version, Write,
};
use locksim_model::fault::{ClockDirection, Ppm};
use locksim_model::{
    ClientId, Duration, Event, Generation, Interval, ProcessId, Route, ServerId, Time,
};

use super::NEVER;

/// One attempt by a client to acquire the lock and do its work, including the faults that affect
/// it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClientAttempt {
    /// The client that makes the attempt.
    pub id: ClientId,
    /// The number of the attempt.
    pub number: Attempt,
    /// Which of the client's processes makes the attempt.
    pub generation: Generation,
    /// When the process started, if this is its first attempt and it replaces an earlier process.
    pub restarted_at: Option<Time>,
    /// When the attempt started. Zero for a client's first attempt.
    pub started_at: Time,
    /// When the client first requested the lock.
    pub requested_at: Option<Time>,
    /// When the client learned that it had acquired the lock.
    pub acquired_at: Option<Time>,
    /// When the client received the stored data and started its work.
    pub read_at: Option<Time>,
    /// When the client renewed its lease while holding the lock.
    pub renewals: Vec<Time>,
    /// When the client checked its lease before a write and found it valid.
    pub lease_checks: Vec<Time>,
    /// When the client's local lease deadline passed.
    pub lease_expired_at: Option<Time>,
    /// When the client learned that it had lost the lock.
    pub loss_detected_at: Option<Time>,
    /// The intervals during which the client was paused.
    pub pauses: Vec<Interval>,
    /// The intervals during which the client's work hung.
    pub hangs: Vec<Interval>,
    /// The job period, if this is an attempt to run a scheduled job.
    pub period: Option<Period>,
    /// When the client skipped the scheduled job because it could not acquire the lock.
    pub skipped_at: Option<Time>,
    /// When the client was shut down.
    pub shut_down_at: Option<Time>,
    /// When the client released the lock, or decided to keep it until the minimum hold time had
    /// passed.
    pub released_at: Option<Time>,
    /// When the release failed, if the client's library then kept the lock alive.
    pub leaked_at: Option<Time>,
    /// The partitions between the client and the lock service or an individual server.
    pub partitions: Vec<Partition>,
    /// The messages to or from the client that were delayed or lost.
    pub delayed_messages: Vec<DelayedMessage>,
    /// The changes to the client's clock.
    pub clock_changes: Vec<ClockChange>,
    /// When the client sent its write.
    pub write_sent_at: Option<Time>,
    /// When the client received the reply to its write.
    pub write_reply_at: Option<Time>,
    /// When the client crashed.
    pub crashed_at: Option<Time>,
    /// When and why the client aborted its work.
    pub aborted: Option<(Time, AbortReason)>,
    /// The index of this attempt's tenure in [`Run::tenures`](super::Run::tenures).
    pub tenure: Option<usize>,
    /// When the client stopped acting as the holder, or `NEVER`.
    pub hold_ended_at: Time,
    /// When the client finished, or `NEVER`.
    pub finished_at: Time,
    /// When the client became a stale holder: it had lost the lock but still acted as the holder.
    pub lock_lost_at: Option<Time>,
}

/// A network partition between a client and the lock service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Partition {
    /// The interval from the start of the partition until it heals.
    pub span: Interval,
    /// The unreachable server, or `None` if all servers are unreachable.
    pub server: Option<ServerId>,
}

/// A change to a client's clock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClockChange {
    /// When the clock was changed.
    pub at: Time,
    /// Whether the clock moved forward or backward.
    pub direction: ClockDirection,
    /// The size of the change.
    pub by: Duration,
}

/// A message to or from a client that was delayed or lost.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DelayedMessage {
    /// The index of the trace event.
    pub event: usize,
    /// When the message was sent.
    pub at: Time,
    /// The route that the message takes.
    pub route: Route,
    /// The topic of the message.
    pub topic: MessageTopic,
    /// The extra delay, or `None` if the message was lost.
    pub delay: Option<Duration>,
}

/// An interval during which a client holds the lock, according to the service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Tenure {
    /// The lock holder.
    pub client: ClientId,
    /// Which of the client's processes the lock was granted to.
    pub generation: Generation,
    /// The last process that has continued the tenure after a restart, because it has the same
    /// identity.
    pub inherited_by: Option<Generation>,
    /// The fencing token issued with the grant.
    pub token: Option<Token>,
    /// The index of the trace event that started the tenure.
    pub event: usize,
    /// The interval from the grant until the lock ends on the service.
    pub span: Interval,
    /// When the lease expired, which the service may notice only later. Equals the end of `span` if
    /// the tenure ended for another reason.
    pub lease_expired_at: Time,
    /// Why the tenure ended, or `None` if it never did.
    pub end_reason: Option<LockEndReason>,
    /// The event that ended the tenure and what led to it, or `None` if it never ended.
    pub end: Option<LockEndCause>,
    /// The number of servers that stored the client's lock key when the lock was granted, for a
    /// multi-server lock.
    pub server_count: usize,
}

impl Tenure {
    /// Returns whether `process` has held the lock in this tenure, by a grant or by inheriting it.
    pub fn belongs_to(&self, process: ProcessId) -> bool {
        let last = self.inherited_by.unwrap_or(self.generation);
        process.client == self.client && (self.generation..=last).contains(&process.generation)
    }

    /// Returns how a fault ended the tenure, unless it was released or its whole lease passed.
    pub fn ending_fault(&self) -> Option<EndingFault> {
        self.end?.fault
    }
}

/// A lock key on one server of a multi-server lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ServerKey {
    /// The server that stores the key.
    pub server: ServerId,
    /// The client that set the key.
    pub client: ClientId,
    /// The lifetime of the key.
    pub span: Interval,
}

/// A fault of the lock service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ServiceFault {
    /// The client that stays connected to the old primary, if the fault is a split brain.
    pub stranded_client: Option<ClientId>,
    /// Whether the server loses a key as the fault begins.
    pub removes_key: bool,
    /// The index of the trace event with which the fault begins.
    pub event: usize,
    /// The kind of fault.
    pub kind: ServiceFaultKind,
    /// The affected server.
    pub server: ServerId,
    /// The interval during which the fault is active. Empty for an instantaneous fault.
    pub span: Interval,
}

impl ServiceFault {
    /// Returns whether the fault affects the whole service, whichever server reports it.
    pub fn affects_all_servers(&self) -> bool {
        self.is_unavailability() || self.kind == ServiceFaultKind::Revoked
    }

    /// Returns whether the fault is an outage or an election, during which no request is served.
    pub fn is_unavailability(&self) -> bool {
        matches!(self.kind, ServiceFaultKind::Leaderless | ServiceFaultKind::Outage)
    }
}

/// The kinds of lock service fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServiceFaultKind {
    /// The service had no leader.
    Leaderless,
    /// A replica was promoted to primary.
    ReplicaPromoted,
    /// A server's clock jumped forward.
    ClockJumped,
    /// A server's clock ran fast at the given rate.
    ClockSlewed(Ppm),
    /// A server restarted and lost its lock keys.
    Restarted,
    /// The service was unavailable.
    Outage,
    /// The lock was revoked from its holder.
    Revoked,
}

/// A write that storage accepted. Storage holds one file, to which each client appends a line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AcceptedWrite {
    /// The index of the trace event.
    pub event: usize,
    /// When the write arrived.
    pub at: Time,
    /// The write as it arrived.
    pub write: Write,
    /// Its way to storage.
    pub sent: SentWrite,
    /// The version that the write created.
    pub version: Version,
    /// Whether the sender had lost the lock when the write arrived.
    pub is_late: bool,
    /// Whether the sender held the lock then, according to the service.
    pub has_lock: bool,
    /// Whether the sender's local lease deadline was still ahead then.
    pub has_lease: bool,
    /// The clients whose data is in the file after this write: the sender, and every client whose
    /// data the sender had read.
    pub authors: Vec<ClientId>,
    /// The clients whose data this write erased.
    pub overwritten: Vec<ClientId>,
    /// Whether the write is an email that had already been delivered.
    pub is_duplicate: bool,
}

/// A write that storage rejected.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RejectedWrite {
    /// The index of the trace event.
    pub event: usize,
    /// When the write arrived.
    pub at: Time,
    /// The write as it arrived.
    pub write: Write,
    /// Its way to storage.
    pub sent: SentWrite,
    /// Whether the sender had lost the lock when the write arrived. If not, storage rejected a
    /// legitimate holder.
    pub is_late: bool,
    /// Why the storage check failed.
    pub reason: RejectReason,
}

/// A write that reached storage, whether it was accepted or rejected.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WriteArrival {
    /// When the write arrived.
    pub at: Time,
    /// The write as it arrived.
    pub write: Write,
    /// Its way to storage.
    pub sent: SentWrite,
    /// Whether the write was rejected, caused a lost update, or was a duplicate.
    pub is_decisive: bool,
    /// Whether storage rejected the write.
    pub is_rejected: bool,
    /// Whether a fault has delayed the write noticeably.
    pub is_slow: bool,
}

/// An interval during which several clients held the lock or worked at the same time.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Overlap {
    /// The interval of the overlap.
    pub span: Interval,
    /// The clients that take part at some time, in alphabetical order.
    pub clients: Vec<ClientId>,
    /// Those of them with which the overlap begins.
    pub first_clients: Vec<ClientId>,
}

impl ClientAttempt {
    /// Returns the process that makes the attempt.
    pub fn process(&self) -> ProcessId {
        ProcessId { client: self.id, generation: self.generation }
    }

    /// Returns whether the client performs `event` during this attempt.
    pub fn includes(&self, event: &Event) -> bool {
        (event.client(), event.attempt) == (Some(self.id), Some(self.number))
    }

    /// Returns when the client crashed or was shut down during this attempt.
    pub fn exited_at(&self) -> Option<Time> {
        self.shut_down_at.or(self.crashed_at)
    }

    /// Returns whether the client's work hangs until the run ends.
    pub(crate) fn hangs_forever(&self) -> bool {
        self.hangs.last().is_some_and(|hang| hang.to == NEVER)
    }

    /// Returns whether any fault affected this attempt.
    pub fn has_faults(&self) -> bool {
        let interval_faults = self.pauses.len() + self.hangs.len() + self.partitions.len();
        interval_faults + self.delayed_messages.len() + self.clock_changes.len() > 0
            || self
                .crashed_at
                .or(self.shut_down_at)
                .or(self.restarted_at)
                .or(self.leaked_at)
                .is_some()
    }

    /// Returns whether the client is paused at `at`.
    pub fn is_paused(&self, at: Time) -> bool {
        self.pauses.iter().any(|pause| pause.contains(at))
    }

    /// Returns the time from the read until the write was sent, including any pauses.
    pub fn work_duration(&self) -> Option<Duration> {
        Some(self.write_sent_at?.since(self.read_at?))
    }

    /// Returns the first partition that separates the client from all lock servers.
    pub fn first_full_partition(&self) -> Option<&Partition> {
        self.partitions.iter().find(|partition| partition.server.is_none())
    }

    /// Returns whether the client carried on after losing the lock, either by sending a write or by
    /// acting as the holder for more than 100 ms.
    pub(crate) fn continues_without_lock(&self) -> bool {
        self.lock_lost_at.is_some_and(|lost| {
            self.write_sent_at.is_some_and(|sent| sent > lost)
                || self.hold_ended_at.since(lost) > Duration::from_millis(100)
        })
    }

    /// Returns whether the client keeps working after it learns that it has lost the lock.
    pub fn ignores_loss(&self) -> bool {
        self.loss_detected_at.is_some_and(|at| at + Duration::from_millis(50) < self.hold_ended_at)
    }

    /// Sets `tenure`, `hold_ended_at` and `lock_lost_at` from the run's tenures.
    pub(crate) fn resolve_tenure(&mut self, tenures: &[Tenure]) {
        let Some(acquired_at) = self.acquired_at else {
            return;
        };
        let started = tenures.partition_point(|tenure| tenure.span.from <= acquired_at);
        self.tenure =
            tenures[..started].iter().rposition(|tenure| tenure.belongs_to(self.process()));

        let aborted_at = self.aborted.map(|(at, _)| at);
        let ends = [self.crashed_at, aborted_at, self.shut_down_at, self.released_at];
        self.hold_ended_at = ends.into_iter().flatten().min().unwrap_or(NEVER);

        let tenure_end = self.tenure.map_or(NEVER, |index| tenures[index].span.to);
        self.lock_lost_at =
            if tenure_end < self.hold_ended_at { Some(tenure_end.max(acquired_at)) } else { None };
    }
}

/// A client that loses the lock because of a service fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DisplacedHolder {
    /// The former holder.
    pub client: ClientId,
    /// The number of servers that still store the client's lock key, for a multi-server lock.
    pub servers_left: usize,
}
