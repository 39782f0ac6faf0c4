//! What a client does, believes and has in its copy at one instant.

use locksim_model::activity::Activity;
use locksim_model::event::{
    AbortReason, LockEndReason, MessageTopic, Period, SkipReason, Version, Write,
};
use locksim_model::{
    ClientId, Duration, Event, EventKind, Generation, Route, ServerId, StorageCheckKind, Time,
};

use super::{ClockOffset, Stamp, WriteCounts};
use crate::Run;

/// The state of a client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClientState {
    /// The client.
    pub id: ClientId,
    /// Which of its processes runs, or has run last.
    pub generation: Generation,
    /// What it does.
    pub activity: Activity,
    /// For how long it has had that activity.
    pub activity_duration: Duration,
    /// How its process has ended, if it was stopped.
    pub exit: Option<Exit>,
    /// What it believes about the lock, from acquiring it until giving it up.
    pub belief: Option<Belief>,
    /// Why the service has ended its tenure, unless it has tried again since.
    pub lock_end: Option<LockEndReason>,
    /// Its copy of the file, once its current attempt has read.
    pub copy: Option<FileCopy>,
    /// The occurrence of a scheduled job that its process has begun last.
    pub job: Option<Period>,
    /// What its write carries, if storage checks that.
    pub stamp: Option<Stamp>,
    /// What has become of its latest update or job.
    pub result: Option<UpdateResult>,
    /// The servers from which it is partitioned, where `None` stands for all.
    pub partitions: Vec<Option<ServerId>>,
    /// A message to or from the lock service that has not arrived as usual.
    pub lock_message: Option<HeldMessage>,
    /// A message to or from storage that has not arrived as usual.
    pub storage_message: Option<HeldMessage>,
    /// The adjustments of its clock.
    pub clock: ClockOffset,
}

/// How a client's process was stopped.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Exit {
    /// It has crashed.
    Crash,
    /// It has been shut down gracefully.
    Shutdown,
}

/// What a client that has acquired the lock believes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Belief {
    /// It believes that it holds the lock, and the service agrees.
    Holds,
    /// It believes that it holds the lock, but the service does not.
    WronglyHolds,
    /// Its library has told it that the lock is lost.
    HasLost,
}

/// A client's copy of the file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FileCopy {
    /// The lines that it has read and its own, in alphabetical order.
    pub lines: Vec<ClientId>,
    /// The version that it has read.
    pub version: Version,
    /// The writes that it has read, and the one that it makes.
    pub writes: WriteCounts,
    /// Whether the file has changed between the read and the arrival of this copy, or until now.
    pub is_stale: bool,
}

/// What has become of a client's update. The client may not know it yet.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum UpdateResult {
    /// It has sent its write, on which storage has not decided.
    Sent,
    /// Storage has accepted its write.
    Accepted {
        /// Whether it held the lock then, according to the service.
        had_lock: bool,
        /// The lines that the write has erased.
        overwritten: Vec<ClientId>,
        /// Whether it is an email that had already arrived.
        is_duplicate: bool,
    },
    /// Storage has rejected its write.
    Rejected,
    /// It has given up before a write of it has arrived, or has stepped down as leader.
    Aborted(AbortReason),
    /// It has skipped its job for this reason.
    Skipped(SkipReason),
}

/// A message that a fault delays or has dropped.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct HeldMessage {
    /// Its direction.
    pub route: Route,
    /// Its topic.
    pub topic: MessageTopic,
    /// Whether it never arrives.
    pub is_dropped: bool,
}

impl ClientState {
    pub(super) fn of(
        id: ClientId,
        run: &Run,
        past: &[Event],
        at: Time,
        holder: Option<ClientId>,
    ) -> ClientState {
        let current =
            run.trace.causes.activities[id.index()].iter().rfind(|own| own.span.from <= at);
        let mut state = ClientState {
            id,
            generation: Generation::FIRST,
            activity: current.map_or(Activity::Idle, |current| current.activity),
            activity_duration: current
                .map_or(Duration::ZERO, |current| at.since(current.span.from)),
            exit: None,
            belief: None,
            lock_end: None,
            copy: None,
            job: None,
            stamp: None,
            result: None,
            partitions: Vec::new(),
            lock_message: None,
            storage_message: None,
            clock: ClockOffset::default(),
        };
        for (index, event) in past.iter().enumerate() {
            if event.client() == Some(id) {
                state.apply_own(run, index);
                state.apply_fault(event, at);
            } else {
                state.apply_remote(run, index);
            }
        }
        if state.belief == Some(Belief::Holds) && holder != Some(id) {
            state.belief = Some(Belief::WronglyHolds);
        }
        // Counting at each of a leader's many reads would take quadratic time.
        if let Some(copy) = &mut state.copy {
            copy.writes = WriteCounts::in_version(run, copy.version);
            copy.writes.add(id);
        }
        state
    }

    /// Applies a step of the client's own code.
    fn apply_own(&mut self, run: &Run, index: usize) {
        let kind = run.trace.events[index].kind;
        let check = run.setup().check.kind();
        match kind {
            EventKind::Acquired { token, value, .. } => {
                self.belief = Some(Belief::Holds);
                self.result = None;
                self.stamp = match run.setup().check.checked_token(token) {
                    Some(token) => Some(Stamp::Token(token)),
                    None if check == StorageCheckKind::LockValue => value.map(Stamp::LockValue),
                    None => None,
                };
            }
            EventKind::Read { version, .. } => {
                self.copy = Some(self.edited_copy(run, version, index));
                self.result = None;
                if check == StorageCheckKind::Conditional {
                    self.stamp = Some(Stamp::Version(version));
                }
            }
            EventKind::WriteSent { .. } => {
                self.result = Some(UpdateResult::Sent);
                let fault = run.trace.causes.write_at(index).and_then(|write| write.fault);
                self.storage_message = fault.map(|_| DELAYED_WRITE);
            }
            EventKind::Aborted { reason } => {
                let is_open = matches!(
                    self.result,
                    None | Some(UpdateResult::Sent | UpdateResult::Aborted(_))
                );
                // A leader is never done, so that it stops matters more than its last write.
                if is_open || run.workload().is_leader() {
                    self.result = Some(UpdateResult::Aborted(reason));
                }
            }
            EventKind::Restarted => {
                self.generation = run.trace.events[index].generation;
                self.exit = None;
                self.lock_end = None;
                self.copy = None;
                self.job = None;
                self.stamp = None;
                self.result = None;
                self.lock_message = None;
                // A delayed write of the previous process is still on its way.
                self.storage_message.take_if(|message| *message != DELAYED_WRITE);
            }
            EventKind::JobDue { period } => {
                self.job = Some(period);
                self.stamp = None;
                self.result = None;
                self.lock_end = None;
            }
            // A client that is still busy skips a job that it has not begun.
            EventKind::JobSkipped { period, reason } if self.job == Some(period) => {
                self.result = Some(UpdateResult::Skipped(reason))
            }
            EventKind::Retrying => {
                self.copy = None;
                self.stamp = None;
                self.lock_end = None;
            }
            _ => {}
        }

        if kind.ends_belief() {
            let is_told = matches!(kind, EventKind::LossDetected { .. });
            self.belief =
                if is_told && self.belief.is_some() { Some(Belief::HasLost) } else { None };
        }
    }

    fn edited_copy(&self, run: &Run, version: Version, event: usize) -> FileCopy {
        let earlier = &run.accepted_writes
            [..run.accepted_writes.partition_point(|accepted| accepted.event < event)];
        let has_line = |line: &ClientId| *line == self.id || run.authors_of(version).contains(line);
        FileCopy {
            lines: run.setup().client_ids().filter(has_line).collect(),
            version,
            writes: WriteCounts::default(),
            is_stale: earlier.last().is_some_and(|accepted| accepted.version > version),
        }
    }

    /// Applies the start or the end of one of the client's faults.
    fn apply_fault(&mut self, event: &Event, now: Time) {
        match event.kind {
            EventKind::Crashed => self.exit = Some(Exit::Crash),
            EventKind::ShutDown { .. } => self.exit = Some(Exit::Shutdown),
            EventKind::ClientClockChanged { direction, by, .. } => self.clock.adjust(direction, by),
            EventKind::Partitioned { server, .. } => self.partitions.push(server),
            EventKind::PartitionHealed { server } => self.partitions.retain(|open| *open != server),
            EventKind::MessageDelayed { route, topic, by }
                if by.is_none_or(|delay| now < event.at + delay) =>
            {
                let message = Some(HeldMessage { route, topic, is_dropped: by.is_none() });
                match route {
                    Route::ToStorage | Route::FromStorage => self.storage_message = message,
                    Route::ToService(_) | Route::FromService(_) => self.lock_message = message,
                }
            }
            // A dropped message matters until another one gets through.
            EventKind::Acquired { .. } | EventKind::Renewed { .. } | EventKind::Finished => {
                self.lock_message.take_if(|message| message.is_dropped);
            }
            EventKind::Read { .. } | EventKind::Retrying => {
                self.storage_message.take_if(|message| message.is_dropped);
            }
            _ => {}
        }
    }

    /// Applies what the lock service or storage does.
    fn apply_remote(&mut self, run: &Run, index: usize) {
        let event = run.trace.events[index];
        let is_own = |client| client == self.id && event.generation == self.generation;
        // A delayed email can arrive during a later job.
        let is_current = |write: Write| is_own(write.client) && write.period == self.job;
        let has_stepped_down =
            run.workload().is_leader() && matches!(self.result, Some(UpdateResult::Aborted(_)));
        let decides_result = |write: Write| is_current(write) && !has_stepped_down;
        match event.kind {
            EventKind::Granted { client, .. } | EventKind::StaleLockRestored { client }
                if is_own(client) =>
            {
                self.lock_end = None
            }
            EventKind::LockEnded { client, reason } if is_own(client) => {
                self.lock_end = Some(reason)
            }
            EventKind::WriteBlocked { client, .. } if client == self.id => {
                self.storage_message = Some(DELAYED_WRITE)
            }
            EventKind::WriteRejected { write, .. } if decides_result(write) => {
                self.result = Some(UpdateResult::Rejected);
                self.storage_message = None;
            }
            EventKind::WriteAccepted { write, .. } if decides_result(write) => {
                let writes = &run.accepted_writes;
                let accepted =
                    writes.get(writes.partition_point(|accepted| accepted.event < index));
                self.storage_message = None;
                self.result = accepted.map(|accepted| UpdateResult::Accepted {
                    had_lock: accepted.has_lock,
                    overwritten: accepted.overwritten.clone(),
                    is_duplicate: accepted.is_duplicate,
                });
            }
            EventKind::WriteRejected { write, .. } if write.client == self.id => {
                self.storage_message = None
            }
            EventKind::WriteAccepted { write, .. } => {
                if write.client == self.id {
                    self.storage_message = None;
                }
                if let (Some(copy), None | Some(UpdateResult::Sent)) =
                    (&mut self.copy, &self.result)
                {
                    copy.is_stale = true;
                }
            }
            _ => {}
        }
    }
}

const DELAYED_WRITE: HeldMessage =
    HeldMessage { route: Route::ToStorage, topic: MessageTopic::Write, is_dropped: false };
