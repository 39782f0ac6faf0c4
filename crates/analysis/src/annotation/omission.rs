//! What fails to happen in a run, and therefore has no event.

use locksim_model::activity::Blocker;
use locksim_model::causes::{Denial, FailedMessages};
use locksim_model::event::{LockEndReason, MessageTopic, Period};
use locksim_model::fact::MessageFate;
use locksim_model::{ClientId, Duration, EventKind, Interval, Route, RunEndReason, Time};

use crate::run::Run;
use crate::sort::CompactSort as _;

/// The number of streaks of missed jobs that the log reports, apart from the longest.
const MAX_MISSED_STREAKS: usize = 2;

/// The shortest time that the log reports for which a ready lock waits for a client.
const MIN_REPORTED_WAIT: Duration = Duration::from_millis(500);

/// Something that fails to happen, and its place in the log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Omission {
    /// The index of the event that follows it, or the number of events if none does.
    pub next_event: usize,
    /// When it becomes apparent.
    pub at: Time,
    /// What fails to happen.
    pub kind: OmissionKind,
}

/// The kinds of [`Omission`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OmissionKind {
    /// Renewals or releases fail, a write is delayed, or a message arrives only after a partition.
    Messages(FailedMessages),
    /// This client's library does not report that its renewal was denied.
    LossReport(ClientId),
    /// The service denies the request for a job, and something else happens before the client hears that.
    Grant(Denial),
    /// The lock is ready for a waiter, whose last request hangs until this time.
    HungRequest(ClientId, Time),
    /// The lock is ready for a waiter, which does not ask before this time.
    NextPoll(ClientId, Time),
    /// No email arrives for some jobs in a row.
    Jobs {
        /// The first missed job.
        first: Period,
        /// The last missed job, which may equal `first`, or `None` if the job never runs again.
        last: Option<Period>,
    },
}

/// Returns the failed renewals, failed releases, slow takeovers and missed jobs of a run, in order. A fault is reported
/// once for each client and topic.
pub fn omissions(run: &Run) -> Vec<Omission> {
    let mut all = failed_messages(run);
    all.extend(run.trace.causes.ignored_denials.iter().map(|denial| Omission {
        next_event: denial.next_event,
        at: denial.at,
        kind: OmissionKind::LossReport(denial.client),
    }));
    all.extend(slow_takeovers(run));
    if run.workload().is_scheduled()
        && let Some(&denial) =
            run.trace.causes.denials.iter().find(|denial| run.is_overtaken(denial))
    {
        all.push(Omission {
            next_event: denial.next_event,
            at: denial.at,
            kind: OmissionKind::Grant(denial),
        });
    }
    all.extend(missed_jobs(run));

    all.compact_sort_by_key(|omission| (omission.next_event, omission.at));
    all
}

/// Returns the streaks of failed messages that the log reports.
fn failed_messages(run: &Run) -> Vec<Omission> {
    let mut streaks: Vec<FailedMessages> = Vec::new();
    let key = |streak: &FailedMessages| {
        (
            streak.fault,
            streak.header.client,
            streak.header.topic,
            streak.fate == MessageFate::Retransmitted,
        )
    };
    for streak in &run.trace.causes.failed_messages {
        if streaks.iter().all(|other| key(other) != key(streak)) && is_news(run, streak) {
            streaks.push(*streak);
        }
    }

    let omission = |streak: FailedMessages| Omission {
        next_event: streak.next_event,
        at: streak.first,
        kind: OmissionKind::Messages(streak),
    };
    streaks.into_iter().map(omission).collect()
}

/// Returns the first [`MAX_MISSED_STREAKS`] streaks of missed jobs, or one for each chosen fault, and the
/// longest.
fn missed_jobs(run: &Run) -> impl Iterator<Item = Omission> {
    let longest = run.longest_missed_streak();
    let streaks = run.jobs.split(|job| !job.is_missed).filter(|jobs| !jobs.is_empty());
    let limit = MAX_MISSED_STREAKS.max(run.chosen_faults().count());
    let reported =
        streaks.enumerate().filter(move |(index, jobs)| *index < limit || *jobs == longest);

    reported.map(|(_, jobs)| {
        let first = jobs[0].period;
        let last = jobs[jobs.len() - 1].period;
        let events = &run.trace.events;
        let next = run
            .next_event(0, |event| event.kind == EventKind::PeriodBegan { period: first.next() });
        let at = next.map_or(run.trace.end, |next| events[next].at);
        let resumes = run.trace.outcome.ending != RunEndReason::Deadlock
            || run.accepted_writes.iter().any(|email| email.write.period > Some(last));
        Omission {
            next_event: next.unwrap_or(events.len()),
            at,
            kind: OmissionKind::Jobs { first, last: if resumes { Some(last) } else { None } },
        }
    })
}

/// Returns the longest hung request and the longest sleep that delay a takeover of a ready lock.
fn slow_takeovers(run: &Run) -> impl Iterator<Item = Omission> {
    // The spans at the end of each successful wait, in which nothing but the waiter itself is slow.
    let takeovers = || {
        run.attempts().filter(|attempt| attempt.period.is_none()).flat_map(|attempt| {
            let whole = Interval {
                from: attempt.started_at,
                to: attempt.acquired_at.unwrap_or(attempt.started_at),
            };
            let waits = run
                .waits(attempt.id, whole)
                .rev()
                .take_while(|(blocker, _)| blocker.is_lock_ready());
            waits.map(|(blocker, wait)| (attempt.id, blocker, wait.span))
        })
    };
    [Blocker::HungRequest, Blocker::NextPoll].into_iter().filter_map(move |wanted| {
        // A queue grants the lock without being asked, and the log reports that.
        let slow = takeovers().filter(|(client, blocker, span)| {
            *blocker == wanted
                && span.duration() >= MIN_REPORTED_WAIT
                && !run.holds_lock(*client, span.from)
        });
        let (client, _, span) = slow.max_by_key(|(.., span)| span.duration())?;
        let kind = if wanted == Blocker::HungRequest {
            OmissionKind::HungRequest
        } else {
            OmissionKind::NextPoll
        };
        let next_event = run.trace.events.partition_point(|event| event.at <= span.from);
        Some(Omission { next_event, at: span.from, kind: kind(client, span.to) })
    })
}

/// Returns whether a streak bears on a lock, and says more than the event of its fault does.
fn is_news(run: &Run, streak: &FailedMessages) -> bool {
    let header = streak.header;
    // Unlike any other delayed message, a write has no event for its delay.
    if (header.route, streak.fate) == (Route::ToStorage, MessageFate::Delayed)
        || streak.fate == MessageFate::Retransmitted
    {
        return true;
    }
    let is_announced =
        run.trace.causes[streak.fault].topic == Some(header.topic) && !streak.is_repeated;
    let tenure = || {
        let mut attempts = run.attempts();
        run.tenures.get(
            attempts
                .find(|attempt| (attempt.id, attempt.number) == (header.client, header.attempt))?
                .tenure?,
        )
    };
    !is_announced
        && match (header.topic, header.route) {
            (MessageTopic::Renewal, _) => true,
            (MessageTopic::Release, Route::ToService(server)) => tenure().is_some_and(|tenure| {
                let is_expired = tenure.end_reason == Some(LockEndReason::Expired)
                    && streak.first < tenure.span.to;
                tenure.span.from <= streak.last && (server.is_none() || is_expired)
            }),
            _ => false,
        }
}
