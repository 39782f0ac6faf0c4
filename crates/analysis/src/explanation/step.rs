//! The steps of a causal chain. Each type answers one question about the client whose lock decides
//! the run: what happened to it, why its lock ended or survived, what its rival did, and how it
//! ended.

use std::mem::discriminant;

use locksim_model::activity::Blocker;
use locksim_model::causes::ObservedFault;
use locksim_model::event::DisconnectionCause;
use locksim_model::event::{Period, SkipReason, Token};
use locksim_model::{ClientId, Duration, FaultKind, OutcomeClass, ServerId, Time};

use crate::run::RejectedWrite;

/// One link of a causal chain.
#[derive(Clone, PartialEq, Debug)]
pub struct Step {
    /// The index in the trace of the event that the step describes.
    pub event: usize,
    /// What happened, and by which mechanism.
    pub kind: StepKind,
}

/// The question that a step answers, the client that it is about, and the answer.
#[derive(Clone, PartialEq, Debug)]
pub enum StepKind {
    /// A fault that is not tied to a holder.
    Fault(ObservedFault),
    /// A further fault of an episode, and what it does, unless that is obvious.
    Complication(ObservedFault, Option<FaultRole>),
    /// What happened to the holder.
    Disruption(ClientId, LockHazard),
    /// Why the holder's lock ended.
    LockEnd(ClientId, LockEnd),
    /// Why the holder kept its lock.
    LockKept(ClientId, Protection),
    /// Why the holder keeps its lock forever, although it does no work.
    LockStuck(ClientId, Protection),
    /// What a client that competes for the lock did.
    Rival(ClientId, Rival),
    /// How a client's work ended, and what storage did with it.
    Ending(ClientId, Ending),
    /// Nobody sends the email of this job.
    JobMissed(Period),
    /// A new process replaces that of a holder.
    Restart(ClientId, NewProcess),
}

/// The process that replaces a holder's after a crash or a shutdown.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NewProcess {
    /// The kind of fault that has ended its predecessor.
    pub exit: FaultKind,
    /// The time for which the client was down.
    pub downtime: Duration,
    /// What it does first.
    pub start: ProcessStart,
    /// Whether its predecessor is killed while its shutdown still waits for a write.
    pub kills_writer: bool,
    /// Whether the step leaves out what a new process lacks, for lack of room.
    pub is_brief: bool,
}

/// What a new process does first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProcessStart {
    /// It requests the lock, which its predecessor still holds.
    WaitsForOldLock,
    /// It has the identity of its predecessor, and continues that tenure.
    InheritsLock,
    /// It requests the lock, which its predecessor no longer holds.
    RequestsLock,
    /// It does not request the lock, because no job is due or its update is confirmed.
    Idles,
}

/// When the service acts on a node that has failed its health check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NodeFailureTiming {
    /// As soon as the check times out.
    AtTimeout,
    /// Later, because the service is unavailable until then.
    AfterOutage,
}

/// What a further fault does to an episode.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FaultRole {
    /// It makes a renewal of this holder fail.
    BlocksRenewal(ClientId),
    /// It keeps the release of this holder from the service.
    BlocksRelease(ClientId),
    /// It keeps the service from noticing that the connection of this holder closes.
    HidesCrash(ClientId),
    /// It would hold up messages of the holder, if an earlier fault of this kind did not.
    Overlaps(FaultKind),
    /// It pauses a holder whose shutdown then has to wait.
    DefersShutdown,
    /// It ends a process that is still trying to release its lock.
    EndsRelease,
    /// It ends a process for good that was shutting down in order to restart.
    CancelsRestart,
    /// It replaces a holder by a process that inherits the lock.
    HandsLockOn,
    /// It replaces a process that has been timing the lease of another.
    ResetsTimer,
    /// It takes one server from the majority of this holder.
    CostsServer(ClientId),
    /// The lease of a lock that nobody renews is timed anew after it.
    ProlongsLock,
    /// It postpones the end of a session whose node fails.
    ProlongsSession,
    /// It ends the lock of this holder.
    EndsLock(ClientId),
    /// It ends a process that has lost the lock, before that has finished its job.
    EndsJob,
    /// It keeps the next holder waiting.
    DelaysHandover,
    /// It makes the service unavailable during the handover, which would take as long without it.
    SurroundsHandover,
    /// It would let the lease of this holder expire, if a partition did not.
    AlsoExpiresLease(ClientId),
    /// It keeps this waiter from the lock.
    BlocksWaiter(ClientId),
    /// It keeps its client from running this job.
    MissesJob(Period),
    /// The run has this more severe outcome without it.
    Prevents(OutcomeClass),
    /// The run has this outcome, and a milder one without it.
    Enables(OutcomeClass),
    /// It pauses a client whose job is due.
    HoldsUpTimer,
    /// The run has another outcome without it, although no record shows why.
    ChangesOutcome,
    /// It stops a holder before its lock ends.
    StallsHolder,
    /// It holds up this holder, which would otherwise have been done before a fault of this kind, or
    /// else before its lock ends.
    DelaysWork(ClientId, Option<FaultKind>),
    /// It stops a holder until its lease has expired, although another fault ends the lock sooner.
    OutlastsLease,
    /// It stops a leader that keeps its lock.
    StallsLeader,
    /// It ends a process that has lost the lock, and would have written its stale copy.
    DropsStaleCopy,
    /// It ends a process that has not acquired the lock yet.
    EndsWait,
}

/// Something that endangers a holder's lock.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum LockHazard {
    /// An injected fault.
    Fault {
        /// The fault.
        fault: ObservedFault,
        /// How far the holder had got when the fault began.
        progress: Progress,
        /// Whether the fault keeps the holder from renewing its lease.
        stops_renewals: bool,
        /// What was left of the lease, if no other step says why so short a fault outlasts it.
        lease_left: Option<Duration>,
        /// The duration of the holder's work, if only such long work lets an outage affect the lease.
        long_work: Option<Duration>,
        /// Whether the fault is a partition that blocks the holder's write, which is in the lock's
        /// transaction.
        blocks_write: bool,
    },
    /// Nothing does, and the holder starts this job.
    None(Period),
    /// The holder's work takes this long.
    LongWork(Duration),
    /// The holder reaches only as many servers as a majority needs.
    BareMajority,
    /// A promoted replica has missed the release, and restores the lock.
    RestoredLock,
}

/// The last thing that a holder did.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Progress {
    /// It requested the lock.
    Requested,
    /// It learned that it holds the lock.
    Acquired,
    /// It read the file, or started its job.
    Working,
    /// It started its work, as an earlier step has said.
    Started,
    /// It checked its lease and found it valid.
    Checked,
    /// It sent its write.
    Wrote,
    /// It crashed or was shut down, and left its lock behind.
    Exited,
}

/// The mechanism that ended a lock.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum LockEnd {
    /// The whole lease passed without a renewal.
    Expired {
        /// Why the holder neither renewed nor released the lock.
        cause: ExpiryCause,
        /// Who ends the lock, and when.
        timer: ExpiryTimer,
    },
    /// The lease expired for this reason, as in an earlier step.
    ExpiredAgain(ExpiryCause),
    /// The server's clock was set forward, so the lease expired early.
    ServerClock,
    /// The lease had expired according to this client's clock, but not according to the holder's.
    RivalClock(ClientId),
    /// The minimum hold was over according to this client's clock.
    HoldOverByClock(ClientId),
    /// A fault of one server removed a key that the holder needed for its majority.
    KeyLost(ObservedFault),
    /// The grant had not reached the replica that took over.
    NotReplicated,
    /// The latest renewals had not reached the replica that took over.
    CopyExpired,
    /// The lock did not survive a restart of the service.
    NotPersisted,
    /// An outage resets the connection to which the lock is tied.
    ConnectionReset,
    /// The lock was revoked, by this fault.
    Revoked(ObservedFault),
    /// The connection that held the lock was closed.
    ConnectionClosed,
    /// TCP keepalive timed out on the connection that held the lock.
    KeepaliveTimeout,
    /// The holder's host failed the health check on which its session depends.
    NodeFailed(NodeFailureTiming),
    /// A pool handed the connection that held the lock to another client.
    ConnectionReused,
    /// This client released the lock without checking its owner.
    DeletedBy(ClientId),
    /// The holder finished its work, and released the lock after this time.
    Released(Duration),
    /// The holder of a finished job could release the lock only after a fault of this kind.
    ReleasedLate(FaultKind),
    /// The holder released the lock before its write was committed.
    ReleasedEarly,
    /// The holder released the lock when it was shut down, after waiting for a fault of this kind, if any.
    ReleasedAtShutdown(Option<FaultKind>),
}

/// What times a lease that expires.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ExpiryTimer {
    /// The client that sees the lease pass and takes over, if no server expires it.
    pub waiter: Option<ClientId>,
    /// The kind of fault after which the lease is timed anew.
    pub restarted_by: Option<FaultKind>,
    /// Whether the lease expires during an outage, when nobody could acquire the lock anyway.
    pub is_in_outage: bool,
    /// Whether the lock has several servers, and expires on all of them.
    pub on_all_servers: bool,
    /// Why the lock ends sooner or later than one lease after its holder has stopped, if that matters.
    pub timing: Option<ExpiryTiming>,
}

/// When a lock expires whose holder has stopped.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExpiryTiming {
    /// Part of the lease had passed by then, so the lock ends after this time.
    Remainder(Duration),
    /// The service checks for expired leases only from time to time.
    NoticedLate,
    /// The holder has stored the time of expiry by its own clock, which adds this time.
    ClockAhead(Duration),
}

/// The reason why a holder neither renewed nor released its lock in time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExpiryCause {
    /// A fault of this kind silenced the holder for at least a whole lease.
    Silenced(FaultKind),
    /// A fault that is shorter than the lease outlasted what was left of it.
    Remainder(FaultKind, Duration),
    /// Nothing renews the lease, and the work outlasts it.
    NotRenewed,
    /// A fault that is shorter than the lease outlasts it together with the work.
    FaultPlusWork {
        /// The kind of fault.
        kind: FaultKind,
        /// The time from the grant until the write arrives, apart from the fault.
        rest: Duration,
        /// Whether the holder could have renewed the lease in time, but nothing does.
        could_renew: bool,
    },
    /// The lease counts from before a late grant, and nothing renews it.
    LateGrant {
        /// The kind of fault that delays the grant.
        kind: FaultKind,
        /// What is left of the lease when the holder learns of the grant.
        left: Duration,
    },
    /// The holder has stopped renewing, and its write is still in flight.
    WriteInFlight,
    /// A renewal fails because of a fault of this kind, and no other follows in time.
    NoRetry(FaultKind),
    /// An outage is over in time for a renewal, but the holder still has no working connection.
    StillDisconnected(DisconnectionCause),
    /// The holder's library has given up on the lock, and no longer renews it.
    GivenUp,
    /// The holder's library no longer renews the lock, because it has expired by a clock that was set ahead.
    OwnClock,
    /// The holder's library has replaced its session, and the lock belongs to the old one.
    ReplacedSession,
    /// No renewal fails, but the next one comes too late.
    SlowRenewal,
    /// The holder has crashed.
    Dead,
    /// The holder has stopped without trying to release the lock.
    NotReleased,
    /// The holder's leader election has ended, and its library is not set to release the lock then.
    NoReleaseOnCancel,
    /// The holder has exited before the grant arrived, so it had no lock to release.
    ExitBeforeGrant,
    /// A fault keeps the holder's release from the service.
    ReleaseLost(ReleaseRetries),
    /// The holder is done, but too late for its release to arrive.
    SlowRelease,
    /// The holder is done, and its minimum hold is longer than the lease.
    MinimumHold,
    /// The holder never learned of the grant in time, and other clients want the lock.
    Unused,
    /// The holder never learned of the grant in time, but no other client is waiting.
    Unwanted,
    /// The holder's lease expires while it waits, so the lock is granted and lost at the same moment.
    SpentInQueue,
}

/// What becomes of the retries of a release that has failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReleaseRetries {
    /// The holder sends none.
    None,
    /// None is needed, because the driver queues the release until it has reconnected.
    Queued,
    /// They fail too.
    Failed,
    /// The first reaches the service only after the lock has ended.
    TooLate,
    /// None could get through, because a fault of this kind lasts until the lock has ended.
    Futile(FaultKind),
}

/// The mechanism by which a holder keeps its lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Protection {
    /// The lease outlasts a fault.
    LongerLease {
        /// The kind of fault.
        kind: FaultKind,
        /// Whether the holder has to renew the lease after the fault, and does.
        renews: bool,
    },
    /// A fault of this kind stalls the work, but not the renewals.
    RenewalDuring(FaultKind),
    /// Nothing happens to a leader, and the run ends before its first renewal.
    Undisturbed,
    /// The holder is done within one lease.
    DoneInTime {
        /// Whether it has renewed the lease anyway.
        has_renewed: bool,
    },
    /// The holder renews its lease.
    Renewal,
    /// The lease has expired by the holder's clock, but the service has not revoked it.
    NotRevoked {
        /// Why the service keeps the lock.
        reason: Leeway,
        /// Whether its only write arrives in that time.
        covers_write: bool,
        /// Whether the holder renews the lease in that time.
        renews: bool,
    },
    /// No lease expires while the service has no leader.
    NoExpiryWithoutLeader,
    /// The lease is not timed by the server's wall clock.
    OtherClock,
    /// The clock that times the lease is not off by enough to expire it.
    SmallClockError,
    /// The clock is the holder's own, and only that of a contender can end the lease.
    OwnClock,
    /// The clock is that of this client, which does not request the lock during the tenure.
    IdleContender(ClientId),
    /// The clock is that of a contender, and is set back.
    SlowContender,
    /// The lease is timed by the service, so a client's clock does not matter.
    ServiceClock,
    /// A majority of servers had stored the lock before it was granted.
    Consensus,
    /// The lock had reached the replica before the failover.
    Replicated,
    /// The holder still has its key on a majority of servers.
    Majority,
    /// The lock has no lease, and its connection stays open.
    Connection,
    /// The lock has no lease, and TCP keepalive takes longer than the partition.
    Keepalive,
    /// The release has failed, and the holder's library keeps the lock.
    Leaked,
    /// A pooled connection holds the lock.
    Pool,
    /// The lock was acquired without an expiry.
    NoExpiry,
    /// The lock was acquired without an expiry, and a fault keeps its release from the service.
    ReleaseLost(ReleaseRetries),
    /// The holder is done, but has a minimum hold time.
    MinimumHold,
}

/// The reason why a service keeps a lock whose lease has expired by its holder's clock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Leeway {
    /// It always waits for a fixed time beyond the lease.
    GracePeriod,
    /// Nobody has checked the lease since it expired.
    LateCheck,
    /// The service began to time the lease later than the holder did.
    LaterStart,
    /// The service times the lease anew after a fault of this kind.
    Restart(FaultKind),
}

/// What a client that competes for the lock does.
#[derive(Clone, PartialEq, Debug)]
pub enum Rival {
    /// It waits until the holder releases the lock, and reads what the holder wrote.
    AwaitsRelease {
        /// The holder.
        holder: ClientId,
        /// Whether its own code keeps asking for the lock, because its library never waits.
        has_own_retry_loop: bool,
    },
    /// It acquires the lock in any other way.
    Takeover(Takeover),
    /// It is the leader that has stepped down, and finds that it still holds the lock.
    LeadsAgain {
        /// The time without a leader that it ends, unless the headline states that.
        leaderless: Option<Duration>,
    },
    /// It skips a scheduled job.
    Skips {
        /// The job that it skips.
        period: Period,
        /// Why it cannot run the job.
        reason: SkipReason,
        /// What keeps it from the lock, if its request is denied.
        blocker: Option<SkipCause>,
        /// The consequence.
        missed: Missed,
        /// Whether the chain begins here, so that no earlier step says who runs the job.
        is_first: bool,
    },
    /// It has no attempts or time left to acquire the lock, after waiting this long.
    StopsPolling(Option<Blocker>, Duration),
    /// It stops waiting because one of its requests has failed.
    StopsAtError,
    /// It stops waiting because its session has ended.
    LosesSession {
        /// Whether its library only assumes that, so its entry stays in the queue.
        is_assumed: bool,
    },
    /// It is granted the lock after it has stopped waiting.
    UnusedGrant {
        /// Whether its session has survived because the service has restarted every lease.
        is_restarted: bool,
    },
    /// It requests the lock, and never acquires it.
    WaitsForever,
}

/// What keeps a client from running a job.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SkipCause {
    /// The service denies its request for this reason.
    Denied(Blocker),

    /// The client is still retrying its release, which a fault keeps from the service.
    OwnRelease,
    /// The client never acquired the lock for its previous job, and is still withdrawing that request,
    /// because a fault keeps it from the service.
    OwnWithdrawal,
}

/// The jobs that nobody runs because a client skips them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Missed {
    /// None, or the skip is not their only reason.
    None,
    /// This job.
    One,
    /// Several jobs in a row, for which the same holder blocks the lock.
    Streak,
    /// All remaining jobs.
    Forever,
}

/// The details of how the next client acquires the lock.
#[derive(Clone, PartialEq, Debug)]
pub struct Takeover {
    /// The previous holder.
    pub predecessor: ClientId,
    /// What the client had to wait for after the previous lock had ended.
    pub delay: Option<TakeoverDelay>,
    /// The time from its request until it acquired the lock, if that is all that the fault cost.
    pub wait: Option<Duration>,
    /// The time without a leader that it ends, unless the headline states that.
    pub leaderless: Option<Duration>,
    /// Whether its own code has kept asking for the lock, because its library never waits.
    pub has_own_retry_loop: bool,
    /// The servers on which it set its key, if it did not get all servers of a multi-server lock.
    pub servers: Vec<ServerId>,
    /// Its fencing token and its predecessor's, if storage compares them.
    pub tokens: Option<TokenPair>,
    /// Whether its predecessor still had a valid local lease.
    pub overlaps: bool,
    /// What it does with the lock.
    pub action: RivalAction,
}

impl Takeover {
    /// Returns a takeover from `predecessor` about which there is nothing more to say.
    pub(super) fn plain(predecessor: ClientId) -> Takeover {
        Takeover {
            predecessor,
            delay: None,
            wait: None,
            leaderless: None,
            has_own_retry_loop: false,
            servers: Vec::new(),
            tokens: None,
            overlaps: false,
            action: RivalAction::Nothing,
        }
    }
}

/// The fencing tokens of two successive holders, or of two successive writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TokenPair {
    /// The token of the first.
    pub earlier: Token,
    /// The token of the second.
    pub later: Token,
}

/// Something that keeps a waiter from acquiring a lock that its holder no longer has.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TakeoverDelay {
    /// The service withholds the lock after its holder has failed.
    LockDelay,
    /// The service is unavailable.
    Outage {
        /// For how long its last request still hangs afterward, if that is noticeable.
        hung_request: Option<Duration>,
        /// How much later it sends the request that succeeds, if that is noticeable.
        next_poll: Option<Duration>,
    },
    /// The service is unavailable, so the holder's release cannot reach it.
    BlockedRelease,
    /// The holder is partitioned, so its release cannot reach the service.
    PartitionedRelease,
    /// The service elects a new leader for this long, and the holder's release has to wait for that.
    Election(Duration),
    /// The release is blocked for longer than the lease, which does not expire during the outage.
    SuspendedLease,
    /// The waiter's library first asks the old leader for its state, for this long.
    PredecessorCheck(Duration),
    /// No client wants the lock until this one restarts.
    NoCandidate,
    /// A pause or a partition of the client itself, of this kind, outlasts the previous lock.
    OwnFault(FaultKind),
    /// The waiter notices only when it next polls.
    Polling,
    /// The waiter sleeps until the lease that it last saw would expire, because no message about a
    /// release reaches it.
    NoNotification,
}

/// What the next holder does with the lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RivalAction {
    /// Nothing that decides the run.
    Nothing,
    /// It reads before its predecessor's write arrives.
    Reads,
    /// It writes, without having read a write of its predecessor.
    Writes,
    /// It reads its predecessor's write, and adds its own.
    Follows,
    /// It runs a job whose email its predecessor also sends.
    RepeatsJob {
        /// The job.
        period: Period,
        /// How much later its timer fired.
        skew: Option<Duration>,
    },
    /// It runs a job whose email its predecessor does not send.
    RunsJob(Period),
}

/// How a client's work ends.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Ending {
    /// Its write replaces one that it has not read.
    Overwrite {
        /// Why the client writes.
        writer: WriterState,
        /// The sender of the replaced write, which may be the client itself.
        victim: ClientId,
        /// Whether the replaced write comes from a process that has since exited.
        is_posthumous: bool,
        /// The tokens of the two writes, if storage checks them.
        tokens: Option<TokenPair>,
        /// Whether the run loses no write once fencing is switched on.
        fencing_helps: bool,
    },
    /// Storage rejects its write, or the receiver drops its email.
    Rejection(WriterState, RejectedWrite),
    /// The receiver accepts its email, which was already sent.
    Duplicate(WriterState),
    /// It writes without the lock, but that does no damage.
    HarmlessWrite(WriterState, NearMissReason),
    /// It writes under a valid lock, even if a fault of this kind then keeps it from releasing.
    Completes(Option<FaultKind>),
    /// Its only write arrives before its lock ends, whatever else goes wrong.
    ArrivesInTime,
    /// A retry of its failed renewal succeeds before it would have stopped.
    Recovers,
    /// Its library acquires the lost lock again at this time, before any other client has.
    Reacquires(Time),
    /// It keeps working beside the next holder.
    KeepsWorking {
        /// Whether it was paused when it lost the lock.
        was_paused: bool,
        /// What stops it, or `None` if it finishes or never stops by itself.
        until: Option<WorkStopReason>,
    },
    /// It aborts its work, or steps down.
    Abort {
        /// What stops it.
        reason: WorkStopReason,
        /// Whether it still holds the lock, according to both the service and its own clock.
        has_lock: bool,
        /// Whether it has read the file for a write that it now never sends, after losing the lock.
        drops_update: bool,
    },
}

/// The situation of a client when its write arrives.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WriterState {
    /// It holds the lock, or has no way to know that it does not.
    Unaware,
    /// It is the later of two holders, and this earlier one has written since its read.
    Successor(ClientId),
    /// It lost the lock while it was paused.
    Resumed,
    /// Its lease has expired by its own clock, which it does not check.
    IgnoresExpiry,
    /// The write was delayed in flight.
    Delayed,
}

/// The reason why a write without the lock causes no lost update or duplicate.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NearMissReason {
    /// It arrives during the lock-delay.
    LockDelay,
    /// It arrives while a server is down, and before anyone else has acquired the lock.
    ServerDown,
    /// It replaces only the same update, which another process of its client has made.
    SameUpdate,
    /// It arrives when no other client wants the lock.
    NoContender,
    /// It arrives when no other client wants the lock, and none could acquire it either.
    NoSuccessor,
    /// It arrives within its lease, which a server that has lost the lock waits out.
    RestartDelay {
        /// Whether the writer then releases its other keys, which frees the lock sooner.
        releases_keys: bool,
    },
    /// The lock records that the job has run, even after its lease.
    RecordedJob,
    /// This client happens to have skipped the job already.
    AlreadySkipped(ClientId),
    /// It happens to arrive before this next holder reads.
    BeforeRead(ClientId),
    /// It replaces only the repeat of an update that it has read.
    ReplacesRepeat,
    /// No other client happens to write in between, or to send the same email.
    NoConflict,
    /// This client has read the file without the write, but stops before it writes its stale copy.
    ReaderStops(ClientId),
}

/// The way in which a holder comes to stop its work.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WorkStopReason {
    /// Its lease has expired by its own clock.
    LocalExpiry,
    /// Its library, which checks the lease only when it tries to renew, finds it expired.
    ExpiryAtRenewal,
    /// No renewal has succeeded within its renewal deadline.
    RenewalDeadline,
    /// Its renewal deadline passes while a request still hangs, although the outage is over.
    HungRenewal,
    /// It resumes when its renewal deadline has already passed.
    ResumesPastDeadline,
    /// Its time is up while it still has no working connection, although the outage is over.
    StillDisconnected(DisconnectionCause),
    /// Its library has not heard from the service, and assumes that the lock is lost.
    Timeout,
    /// The service answers its watch of the lock with errors.
    Errors,
    /// The service tells it, without being asked, that the lock is lost.
    Notified,
    /// The reply to one of its requests shows that the lock is lost.
    Reply,
    /// Its library reports that it is disconnected.
    Disconnected,
    /// Storage does not reply to its write.
    NoReply,
}

impl NearMissReason {
    /// Returns whether only timing, and no mechanism, makes the write harmless.
    pub fn is_luck(self) -> bool {
        match self {
            NearMissReason::LockDelay
            | NearMissReason::RestartDelay { .. }
            | NearMissReason::RecordedJob => false,
            NearMissReason::ServerDown
            | NearMissReason::NoContender
            | NearMissReason::NoSuccessor
            | NearMissReason::SameUpdate
            | NearMissReason::AlreadySkipped(_)
            | NearMissReason::BeforeRead(_)
            | NearMissReason::ReplacesRepeat
            | NearMissReason::ReaderStops(_)
            | NearMissReason::NoConflict => true,
        }
    }
}

impl StepKind {
    /// Returns whether the step turns out well only because of its timing.
    pub fn is_luck(&self) -> bool {
        match *self {
            StepKind::LockKept(_, Protection::NotRevoked { reason, .. }) => {
                reason != Leeway::GracePeriod
            }
            StepKind::Ending(_, Ending::HarmlessWrite(_, reason)) => reason.is_luck(),
            StepKind::Ending(_, Ending::Reacquires(_)) => true,
            _ => false,
        }
    }
}

impl Step {
    /// Returns the injected fault that the step names.
    pub fn fault(&self) -> Option<ObservedFault> {
        match self.kind {
            StepKind::Fault(observed)
            | StepKind::Complication(observed, _)
            | StepKind::Disruption(_, LockHazard::Fault { fault: observed, .. })
            | StepKind::LockEnd(_, LockEnd::KeyLost(observed) | LockEnd::Revoked(observed)) => {
                Some(observed)
            }
            _ => None,
        }
    }

    /// Returns whether the step names a fault that only keeps another client from its episode's lock.
    pub(super) fn is_borrowed(&self) -> bool {
        use FaultRole::{BlocksWaiter, DelaysHandover, MissesJob, ResetsTimer, SurroundsHandover};
        matches!(
            self.kind,
            StepKind::Complication(
                _,
                Some(
                    BlocksWaiter(_)
                        | DelaysHandover
                        | MissesJob(_)
                        | ResetsTimer
                        | SurroundsHandover
                )
            )
        )
    }

    /// Returns whether `other` answers the same question about the same event, or introduces the fault
    /// that is all this step says.
    pub(super) fn is_about_same(&self, other: &Step) -> bool {
        let is_plain_fault = matches!(self.kind, StepKind::Fault(_)) && other.fault().is_some();
        self.event == other.event
            && (is_plain_fault || discriminant(&self.kind) == discriminant(&other.kind))
    }
}
