//! The file, or the emails of a scheduled job, at one instant.

use locksim_model::event::{LockValue, Period, Token, Version};
use locksim_model::{ClientId, Time};

use crate::Run;
use crate::run::{AcceptedWrite, DecidingState, RejectedWrite, ScheduledJob};

/// What a write carries for storage to check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stamp {
    /// A fencing token.
    Token(Token),
    /// The version that its sender has read.
    Version(Version),
    /// The random value of its sender's lock.
    LockValue(LockValue),
}

/// A number of writes for each client. A leader writes many times, so its line stands for several.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct WriteCounts([usize; ClientId::MAX]);

impl WriteCounts {
    /// Returns the number for `client`.
    pub fn of(self, client: ClientId) -> usize {
        self.0[client.index()]
    }

    pub(super) fn add(&mut self, client: ClientId) {
        self.0[client.index()] += 1;
    }

    /// Counts the writes on which `version` of the file builds, including the one that made it.
    pub(super) fn in_version(run: &Run, mut version: Version) -> WriteCounts {
        let mut counts = WriteCounts::default();
        for accepted in run.accepted_writes.iter().rev() {
            if accepted.version == version {
                counts.add(accepted.write.client);
                version = accepted.write.base_version;
            }
        }
        counts
    }
}

/// One occurrence of a scheduled job that is due.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JobState {
    /// Its number.
    pub period: Period,
    /// The sender of each of its emails that has arrived so far, in order.
    pub senders: Vec<ClientId>,
}

/// The state of storage. A line is named by its writer, and lines are in alphabetical order.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StorageState {
    /// The lines of the file.
    pub lines: Vec<ClientId>,
    /// The lines that the file has had, and no longer has.
    pub lost_lines: Vec<ClientId>,
    /// The writes that the file contains.
    pub writes: WriteCounts,
    /// All accepted writes, including those that the file no longer contains.
    pub accepted: WriteCounts,
    /// The occurrences of a scheduled job that have been due, in order.
    pub jobs: Vec<JobState>,
    /// The highest token or the version, if storage compares writes with one.
    pub memory: Option<DecidingState>,
    /// The latest rejected write, unless its sender has succeeded or another job has been due since.
    pub rejection: Option<RejectedWrite>,
}

impl StorageState {
    pub(super) fn of(run: &Run, at: Time) -> StorageState {
        let accepted =
            &run.accepted_writes[..run.accepted_writes.partition_point(|write| write.at <= at)];
        // An email changes no file.
        let updates = if run.workload().is_scheduled() { &[] } else { accepted };
        let latest = updates.last();
        let mut counts = WriteCounts::default();
        for update in updates {
            counts.add(update.write.client);
        }

        let due = &run.jobs[..run.jobs.partition_point(|job| job.due <= at)];
        let is_outdated = |rejected: &RejectedWrite| {
            let is_retry = |retry: &AcceptedWrite| {
                retry.write.client == rejected.write.client && retry.event > rejected.event
            };
            accepted.iter().any(is_retry) || due.last().is_some_and(|job| rejected.at < job.due)
        };
        let memory = run.storage_states().into_iter().find(|state| state.span.contains(at));
        StorageState {
            lines: latest.map(|latest| latest.authors.clone()).unwrap_or_default(),
            lost_lines: run.lost_writes(at),
            writes: latest
                .map(|latest| WriteCounts::in_version(run, latest.version))
                .unwrap_or_default(),
            accepted: counts,
            jobs: jobs(due, accepted),
            memory: memory.map(|memory| memory.state),
            rejection: (run.rejected_writes.iter().copied())
                .rfind(|rejected| rejected.at <= at)
                .filter(|rejected| !is_outdated(rejected)),
        }
    }
}

fn jobs(due: &[ScheduledJob], emails: &[AcceptedWrite]) -> Vec<JobState> {
    let state = |job: &ScheduledJob| JobState { period: job.period, senders: Vec::new() };
    let mut jobs: Vec<JobState> = due.iter().map(state).collect();
    for AcceptedWrite { write, .. } in emails {
        if let Ok(index) = jobs.binary_search_by_key(&write.period, |job| Some(job.period)) {
            jobs[index].senders.push(write.client);
        }
    }
    jobs
}
