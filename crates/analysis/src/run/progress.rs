//! Whether the work got done: the periods of a scheduled job, and the times when nobody worked.

use locksim_model::{
    Event, EventKind, Observer as _, OutcomeClass, OutcomeTracker, Period, RunEndReason, Time,
    Trace,
};

use super::types::{Interval, Overlap};
use super::{NEVER, Run, sorted_unique};
use crate::repetition::RepetitionIndex;

/// How many periods a picture makes room for, besides the last ones that differ.
const FEATURED_LEADING_PERIODS: usize = 3;

/// One period of a scheduled job.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ScheduledJob {
    /// The number of the period.
    pub period: Period,
    /// When it was due.
    pub due: Time,
    /// How often its e-mail was accepted.
    pub deliveries: usize,
    /// Whether it is certain that nobody did it.
    pub is_missed: bool,
    /// Whether the picture makes room for it. The others repeat what it shows.
    pub is_featured: bool,
}

/// The periods of a run, in order.
pub fn scheduled_jobs(trace: &Trace, overlaps: &[Overlap]) -> Vec<ScheduledJob> {
    let (folds, mut jobs) = (RepetitionIndex::of(trace), Vec::new());
    for (index, event) in trace.events.iter().enumerate() {
        if let EventKind::PeriodBegan { period } = event.kind {
            let is_featured = jobs.len() < 2 || !folds.is_repeat(index);
            jobs.push(ScheduledJob {
                period,
                due: event.at,
                deliveries: 0,
                is_missed: false,
                is_featured,
            });
        } else if let EventKind::WriteAccepted { write, .. } = event.kind
            && let Some(job) = write.period.and_then(|it| jobs.get_mut(it.number() as usize - 1))
        {
            job.deliveries += 1;
        }
    }
    // In a run that is cut short, the last periods are still open.
    jobs.iter_mut()
        .filter(|job| job.deliveries == 0)
        .take(trace.outcome.missed as usize)
        .for_each(|job| job.is_missed = true);
    let featured = jobs.iter().filter(|job| job.is_featured).count();
    let middle = jobs
        .iter_mut()
        .filter(|job| job.is_featured)
        .take(featured.saturating_sub(2))
        .skip(FEATURED_LEADING_PERIODS);
    middle.for_each(|job| job.is_featured = false);
    if let Some(overlap) =
        longest_overlap(overlaps).filter(|_| trace.outcome.class() == OutcomeClass::Concurrent)
    {
        // Two long jobs make the story: from the start of the first to the e-mail of the second.
        let is_later_mail = |it: &&Event| {
            it.at > overlap.span.to && matches!(it.kind, EventKind::WriteAccepted { .. })
        };
        let mail = trace.events.iter().find(is_later_mail).map(|it| it.at);
        let moments =
            [Some(trace.setup.first_start()), Some(overlap.span.from), Some(overlap.span.to), mail];
        let every = trace.setup.workload.period().unwrap_or_default();
        for job in &mut jobs {
            job.is_featured =
                moments.iter().flatten().any(|at| (job.due..job.due + every).contains(at));
        }
    }
    if let Some(last) = jobs.last_mut() {
        last.is_featured = true;
    }
    jobs
}

/// The times without work. The wait for the very first grant is left out.
pub fn idle_intervals(trace: &Trace) -> Vec<Interval> {
    let (mut judge, mut idle) = (OutcomeTracker::default(), Vec::new());
    for event in &trace.events {
        let before = judge
            .downtime_since()
            .filter(|from| *from > trace.setup.first_start() && *from < event.at);
        judge.observe(*event);
        if let (Some(from), None) = (before, judge.downtime_since()) {
            idle.push(Interval { from, to: event.at });
        }
    }
    let to = if trace.outcome.ending == RunEndReason::Deadlock { NEVER } else { trace.end };
    idle.extend(judge.downtime_since().map(|from| Interval { from, to }));
    idle
}

/// The times in which several jobs or leaders were at work.
pub fn work_overlaps(trace: &Trace) -> Vec<Overlap> {
    let (mut judge, mut overlaps) = (OutcomeTracker::default(), Vec::<Overlap>::new());
    let ends = trace.events.iter().skip(1).map(|next| next.at).chain([trace.end]);
    for (event, to) in
        trace.events.iter().zip(ends).filter(|_| !trace.outcome.work_overlap.is_zero())
    {
        judge.observe(*event);
        if judge.working_clients().count() < 2 || to == event.at {
            continue;
        }
        match overlaps.last_mut().filter(|last| last.span.to == event.at) {
            Some(last) => {
                last.span.to = to;
                last.clients =
                    sorted_unique(judge.working_clients().chain(last.clients.iter().copied()));
            }
            None => overlaps.push(Overlap {
                span: Interval { from: event.at, to },
                clients: judge.working_clients().collect(),
            }),
        }
    }
    overlaps
}

fn longest_overlap(overlaps: &[Overlap]) -> Option<&Overlap> {
    let longest = overlaps.iter().map(|it| it.span.duration()).max()?;
    overlaps.iter().find(|it| it.span.duration() * 10 >= longest * 9)
}

impl Run {
    /// The longest time in which several clients were at work; of nearly equal ones, the first.
    pub fn longest_work_overlap(&self) -> Option<&Overlap> {
        longest_overlap(&self.work_overlaps)
    }

    /// The longest time without work.
    pub fn longest_idle_interval(&self) -> Option<Interval> {
        self.idle_intervals.iter().copied().max_by_key(Interval::duration)
    }

    /// The most periods in a row without a job.
    pub fn longest_missed_streak(&self) -> &[ScheduledJob] {
        self.jobs.rsplit(|job| !job.is_missed).max_by_key(|jobs| jobs.len()).unwrap_or_default()
    }

    /// Whether the picture makes room for a moment.
    pub fn is_featured(&self, at: Time) -> bool {
        self.jobs[..self.jobs.partition_point(|job| job.due <= at)]
            .last()
            .is_none_or(|job| job.is_featured)
    }
}
