//! Tracks whether work gets done: scheduled jobs, downtime, and overlapping work.

use locksim_model::activity::Activity;
use locksim_model::engine::OutcomeTracker;
use locksim_model::event::{Observer as _, Period, SkipReason};
use locksim_model::{
    ClientId, Event, EventKind, JobTrigger, OutcomeClass, RunEndReason, Time, Trace,
};

use super::types::{ClientAttempt, Overlap};
use super::{Interval, NEVER, Run, events, sorted_unique};
use crate::repetition::RepetitionIndex;
use crate::sort::CompactSort as _;

/// The number of distinct job periods that the diagram shows from the start of a run. It also shows
/// the last two.
const FEATURED_INITIAL_PERIODS: usize = 3;

/// One occurrence of a scheduled job, and its result.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ScheduledJob {
    /// The number of the job period.
    pub period: Period,
    /// When the job was due.
    pub due: Time,
    /// The number of times that the job's email was delivered.
    pub deliveries: usize,
    /// Whether the job was definitely missed, as opposed to still pending when the run ended.
    pub is_missed: bool,
    /// Whether the diagram shows this job period in detail. Periods that only repeat an earlier
    /// period are usually left out.
    pub is_featured: bool,
    /// Whether this job period has the same kinds of event as an earlier period.
    pub is_repeat: bool,
}

/// Returns each occurrence of the scheduled job in chronological order.
pub fn scheduled_jobs(
    trace: &Trace,
    repetitions: &RepetitionIndex,
    overlaps: &[Overlap],
) -> Vec<ScheduledJob> {
    let mut jobs = Vec::new();
    for (index, event) in trace.events.iter().enumerate() {
        if let EventKind::PeriodBegan { period } = event.kind {
            let is_repeat = repetitions.is_repeat(index);
            let is_featured = is_notable(jobs.len(), is_repeat);
            jobs.push(ScheduledJob {
                period,
                due: event.at,
                deliveries: 0,
                is_missed: false,
                is_featured,
                is_repeat,
            });
        } else if let EventKind::WriteAccepted { write, .. } = event.kind
            && let Some(period) = write.period
            && let Some(job) = jobs.get_mut(period.number() as usize - 1)
        {
            job.deliveries += 1;
        }
    }

    mark_missed_jobs(&mut jobs, trace);
    limit_featured_jobs(&mut jobs);
    if let Some(overlap) = longest_overlap(overlaps)
        && trace.outcome.class() == OutcomeClass::Concurrent
    {
        feature_overlapping_jobs(&mut jobs, trace, overlap);
    }
    if let Some(last) = jobs.last_mut() {
        last.is_featured = true;
    }
    jobs
}

/// Marks the jobs that were definitely missed. If the simulation stopped early, the last jobs may
/// still be pending, so they do not count as missed.
fn mark_missed_jobs(jobs: &mut [ScheduledJob], trace: &Trace) {
    let is_expected = |period| {
        let postponed = EventKind::JobSkipped { period, reason: SkipReason::FixedDelay };
        trace.setup.workload.trigger() != Some(JobTrigger::FixedDelay)
            || trace.events.iter().all(|event| event.kind != postponed)
    };
    let undelivered = jobs.iter_mut().filter(|job| job.deliveries == 0 && is_expected(job.period));
    for job in undelivered.take(trace.outcome.missed as usize) {
        job.is_missed = true;
    }
}

/// Returns whether the job at `index` is one of the first two, or differs from the earlier ones.
pub(super) fn is_notable(index: usize, is_repeat: bool) -> bool {
    index < 2 || !is_repeat
}

/// Limits the featured jobs to the first [`FEATURED_INITIAL_PERIODS`] and the last two.
fn limit_featured_jobs(jobs: &mut [ScheduledJob]) {
    let featured = jobs.iter().filter(|job| job.is_featured).count();
    let middle = jobs
        .iter_mut()
        .filter(|job| job.is_featured)
        .take(featured.saturating_sub(2))
        .skip(FEATURED_INITIAL_PERIODS);
    for job in middle {
        job.is_featured = false;
    }
}

/// Features only the periods that show the two overlapping jobs, from when the first job starts
/// until the second job sends its email.
fn feature_overlapping_jobs(jobs: &mut [ScheduledJob], trace: &Trace, overlap: &Overlap) {
    let is_later_email = |event: &&Event| {
        event.at > overlap.span.to && matches!(event.kind, EventKind::WriteAccepted { .. })
    };
    let email_at = trace.events.iter().find(is_later_email).map(|event| event.at);
    let featured_times =
        [Some(trace.setup.first_start()), Some(overlap.span.from), Some(overlap.span.to), email_at];

    let period = trace.setup.workload.period().unwrap_or_default();
    for job in jobs {
        job.is_featured =
            featured_times.iter().flatten().any(|at| (job.due..job.due + period).contains(at));
    }
}

/// Returns the intervals in which no client works, excluding the wait for the first grant.
pub fn idle_intervals(trace: &Trace) -> Vec<Interval> {
    let mut tracker = OutcomeTracker::default();
    let mut idle = Vec::new();
    for event in &trace.events {
        let before = tracker
            .downtime_since()
            .filter(|from| *from > trace.setup.first_start() && *from < event.at);
        tracker.observe(*event);
        if let (Some(from), None) = (before, tracker.downtime_since()) {
            idle.push(Interval { from, to: event.at });
        }
    }

    if let Some(from) = tracker.downtime_since() {
        let to = if trace.outcome.ending == RunEndReason::Deadlock { NEVER } else { trace.end };
        idle.push(Interval { from, to });
    }
    idle
}

/// Returns the intervals in which several jobs or leaders work at the same time.
pub fn work_overlaps(trace: &Trace) -> Vec<Overlap> {
    if trace.outcome.work_overlap.is_zero() {
        return Vec::new();
    }
    overlaps_among(trace, &|_, _| true)
}

/// Returns the intervals in which several clients work at the same time, counting a client only
/// while `counts` is true for it.
fn overlaps_among(trace: &Trace, counts: &dyn Fn(ClientId, Time) -> bool) -> Vec<Overlap> {
    let mut tracker = OutcomeTracker::default();
    let mut overlaps: Vec<Overlap> = Vec::new();
    let ends = trace.events.iter().skip(1).map(|next| next.at).chain([trace.end]);
    for (event, to) in trace.events.iter().zip(ends) {
        tracker.observe(*event);
        let working = || tracker.working_clients().filter(|&id| counts(id, event.at));
        if working().count() < 2 || to == event.at {
            continue;
        }
        match overlaps.last_mut().filter(|last| last.span.to == event.at) {
            Some(last) => {
                last.span.to = to;
                last.clients = sorted_unique(working().chain(last.clients.iter().copied()));
            }
            None => overlaps.push(Overlap {
                span: Interval { from: event.at, to },
                clients: working().collect(),
                first_clients: working().collect(),
            }),
        }
    }
    overlaps
}

fn longest_overlap(overlaps: &[Overlap]) -> Option<&Overlap> {
    let longest = overlaps.iter().map(|overlap| overlap.span.duration()).max()?;
    overlaps.iter().find(|overlap| overlap.span.duration() * 10 >= longest * 9)
}

impl Run {
    /// Features every job period in which one of several faults begins, because it may have an episode.
    pub(super) fn feature_faulty_jobs(&mut self) {
        if !self.has_several_faults() {
            return;
        }
        for fault in self.trace.causes.effects() {
            let begun = self.jobs.partition_point(|job| job.due <= fault.span.from);
            if let Some(job) = self.jobs[..begun].last_mut() {
                job.is_featured = true;
            }
        }
    }

    /// Returns the longest interval in which several clients work at the same time. If an earlier
    /// overlap is at least 90% as long, returns the earliest such overlap instead.
    pub fn longest_work_overlap(&self) -> Option<&Overlap> {
        longest_overlap(&self.work_overlaps)
    }

    /// Returns the longest interval in which several clients work at the same time, whether on a
    /// job, as leaders, or on an update that one of them then aborts.
    pub fn longest_concurrent_work(&self) -> Option<Overlap> {
        self.longest_work_overlap().cloned().or_else(|| self.longest_update_overlap())
    }

    /// Returns the longest interval in which several clients work on their single update at the
    /// same time. A client works from its read until it sends its write or aborts.
    pub(crate) fn longest_update_overlap(&self) -> Option<Overlap> {
        let is_working = |id, at| {
            let attempt = self.attempt_at(id, at);
            attempt.read_at.is_some_and(|read| read <= at)
                && attempt.write_sent_at.is_none_or(|sent| at < sent)
        };
        longest_overlap(&overlaps_among(&self.trace, &is_working)).cloned()
    }

    /// Returns the longest interval in which no client works.
    pub fn longest_idle_interval(&self) -> Option<Interval> {
        self.idle_intervals.iter().copied().max_by_key(Interval::duration)
    }

    /// Returns the intervals between two times in which a leader works. Unlike an idle interval, one of
    /// them goes on while no candidate is running, and when a leader resumes that is
    /// [deposed](Self::is_deposed).
    pub(crate) fn gaps_in_work(&self) -> Vec<Interval> {
        let mut tracker = OutcomeTracker::default();
        let mut gaps: Vec<Interval> = Vec::new();
        let mut stopped_at = None;
        let mut elected_at = None;
        let mut deposed = [false; ClientId::MAX];
        for event in &self.trace.events {
            tracker.observe(*event);
            let is_election = matches!(event.kind, EventKind::Acquired { .. });
            if let Some(client) = event.client()
                && (is_election || matches!(event.kind, EventKind::Resumed | EventKind::HangEnded))
            {
                deposed[client.index()] = !is_election && self.is_deposed(client, event.at);
            }

            if is_election {
                elected_at = Some(event.at);
            }
            if tracker.working_clients().any(|client| !deposed[client.index()]) {
                let gap = stopped_at.take().map(|from| Interval { from, to: event.at });
                gaps.extend(gap.filter(|gap| gap.from < gap.to));
            } else if elected_at.is_some() && stopped_at.is_none() {
                // A leader that steps down in the instant in which it resumes has done no work.
                let last = gaps.pop_if(|last| last.to == event.at && elected_at != Some(event.at));
                stopped_at = Some(last.map_or(event.at, |last| last.from));
            }
        }
        gaps
    }

    /// Returns whether a leader has lost its lock by `at`, or has an expired lease that it never renews.
    fn is_deposed(&self, client: ClientId, at: Time) -> bool {
        let renews = self.attempt_at(client, at).renewals.last().is_some_and(|last| at <= *last);
        !self.holds_lock(client, at) || (!renews && self.is_local_lease_expired(client, at))
    }

    /// Returns the [gaps](Self::gaps_in_work), and the times in which a leader waits for a delayed write.
    pub(crate) fn gaps_in_progress(&self) -> Vec<Interval> {
        let delays = self.trace.causes.activities.iter().flatten().filter(|own| {
            own.activity == Activity::Writing && own.fault.is_some() && own.span.to != NEVER
        });
        let mut gaps = self.gaps_in_work();
        gaps.extend(delays.map(|own| own.span));
        gaps.compact_sort_by_key(|gap| gap.from);
        gaps.dedup_by(|later, earlier| {
            let is_joined = later.from <= earlier.to;
            if is_joined {
                earlier.to = earlier.to.max(later.to);
            }
            is_joined
        });
        gaps
    }

    /// Returns whether every leader has stopped for good when the run ends.
    pub(crate) fn ends_without_leader(&self) -> bool {
        let leads = |attempt: &ClientAttempt| {
            attempt.acquired_at.is_some() && attempt.hold_ended_at == NEVER
        };
        self.workload().is_leader() && !self.attempts().any(leads)
    }

    /// Returns whether some client acquires the lock for the job of `period`.
    pub(crate) fn is_job_started(&self, period: Period) -> bool {
        self.attempts()
            .any(|attempt| attempt.period == Some(period) && attempt.acquired_at.is_some())
    }

    /// Returns the longest sequence of scheduled jobs that were missed in a row.
    pub fn longest_missed_streak(&self) -> &[ScheduledJob] {
        self.jobs.rsplit(|job| !job.is_missed).max_by_key(|jobs| jobs.len()).unwrap_or_default()
    }

    /// Returns the time of the last relevant event of the first job period, if that period tells
    /// the whole story: it is finished well before the next job is due, and every later period
    /// repeats it.
    pub fn representative_period_end(&self) -> Option<Time> {
        let [first, later @ ..] = self.jobs.as_slice() else { return None };
        let next_due = later.first()?.due;
        let repeats_first =
            |job: &ScheduledJob| job.is_repeat && job.deliveries == first.deliveries;
        if first.is_missed || !later.iter().all(repeats_first) {
            return None;
        }
        let has_faults =
            !self.service_faults.is_empty() || self.attempts().any(ClientAttempt::has_faults);
        if has_faults {
            return None;
        }
        let is_held_when_next_due = self
            .tenures
            .iter()
            .any(|tenure| tenure.span.from < next_due && tenure.span.to >= next_due);
        if is_held_when_next_due {
            return None;
        }

        let period = self.trace.events.iter().take_while(|event| event.at < next_due);
        let last = period.filter(|event| events::extends_timeline(&event.kind)).last()?;
        let end = last.at.max(events::MIN_DISPLAY_END);
        let ends_early = end + end.since(Time::ZERO) / 2 < next_due;
        if ends_early { Some(end) } else { None }
    }

    /// Returns whether the diagram shows the job period that contains `at` in detail. Always
    /// returns true if the workload is not a scheduled job.
    pub fn is_featured(&self, at: Time) -> bool {
        self.jobs[..self.jobs.partition_point(|job| job.due <= at)]
            .last()
            .is_none_or(|job| job.is_featured)
    }
}
