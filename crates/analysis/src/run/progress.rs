//! Whether the work got done: the periods of a scheduled job, and the times when nobody worked.

use locksim_model::{
    Ending, Event, EventKind, Judge, Observer as _, OutcomeClass, Period, Time, Trace,
};

use super::parts::{Interval, Overlap};
use super::{NEVER, Run, union};
use crate::folds::Folds;

/// How many periods a picture makes room for, besides the last ones that differ.
const FIRST_PERIODS: usize = 3;

/// One period of a scheduled job.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ScheduledJob {
    /// The number of the period.
    pub period: Period,
    /// When it was due.
    pub due: Time,
    /// How often its e-mail was accepted.
    pub sent: usize,
    /// Whether it is certain that nobody did it.
    pub is_missed: bool,
    /// Whether the picture makes room for it. The others repeat what it shows.
    pub is_featured: bool,
}

/// The periods of a run, in order.
pub fn jobs(trace: &Trace, overlaps: &[Overlap]) -> Vec<ScheduledJob> {
    let (folds, mut jobs) = (Folds::of(trace), Vec::new());
    for (index, event) in trace.events.iter().enumerate() {
        if let EventKind::PeriodBegan { period } = event.kind {
            let is_featured = jobs.len() < 2 || !folds.is_repeat(index);
            jobs.push(ScheduledJob {
                period,
                due: event.at,
                sent: 0,
                is_missed: false,
                is_featured,
            });
        } else if let EventKind::WriteAccepted { write, .. } = event.kind
            && let Some(job) = write.period.and_then(|it| jobs.get_mut(it.number() as usize - 1))
        {
            job.sent += 1;
        }
    }
    // In a run that is cut short, the last periods are still open.
    jobs.iter_mut()
        .filter(|job| job.sent == 0)
        .take(trace.outcome.missed as usize)
        .for_each(|job| job.is_missed = true);
    let featured = jobs.iter().filter(|job| job.is_featured).count();
    let middle = jobs
        .iter_mut()
        .filter(|job| job.is_featured)
        .take(featured.saturating_sub(2))
        .skip(FIRST_PERIODS);
    middle.for_each(|job| job.is_featured = false);
    if let Some(overlap) =
        longest(overlaps).filter(|_| trace.outcome.class() == OutcomeClass::Concurrent)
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
pub fn idle(trace: &Trace) -> Vec<Interval> {
    let (mut judge, mut idle) = (Judge::default(), Vec::new());
    for event in &trace.events {
        let before =
            judge.idle_since().filter(|from| *from > trace.setup.first_start() && *from < event.at);
        judge.observe(*event);
        if let (Some(from), None) = (before, judge.idle_since()) {
            idle.push(Interval { from, to: event.at });
        }
    }
    let to = if trace.outcome.ending == Ending::Deadlock { NEVER } else { trace.end };
    idle.extend(judge.idle_since().map(|from| Interval { from, to }));
    idle
}

/// The times in which several jobs or leaders were at work.
pub fn work_overlaps(trace: &Trace) -> Vec<Overlap> {
    let (mut judge, mut overlaps) = (Judge::default(), Vec::<Overlap>::new());
    let ends = trace.events.iter().skip(1).map(|next| next.at).chain([trace.end]);
    for (event, to) in
        trace.events.iter().zip(ends).filter(|_| !trace.outcome.work_overlap.is_zero())
    {
        judge.observe(*event);
        if judge.workers().count() < 2 || to == event.at {
            continue;
        }
        match overlaps.last_mut().filter(|last| last.span.to == event.at) {
            Some(last) => {
                last.span.to = to;
                last.clients = union(judge.workers().chain(last.clients.iter().copied()));
            }
            None => overlaps.push(Overlap {
                span: Interval { from: event.at, to },
                clients: judge.workers().collect(),
            }),
        }
    }
    overlaps
}

fn longest(overlaps: &[Overlap]) -> Option<&Overlap> {
    let longest = overlaps.iter().map(|it| it.span.length()).max()?;
    overlaps.iter().find(|it| it.span.length() * 10 >= longest * 9)
}

impl Run {
    /// The longest time in which several clients were at work; of nearly equal ones, the first.
    pub fn longest_work_overlap(&self) -> Option<&Overlap> {
        longest(&self.work_overlaps)
    }

    /// The longest time without work.
    pub fn longest_idle(&self) -> Option<Interval> {
        self.idle.iter().copied().max_by_key(Interval::length)
    }

    /// The most periods in a row without a job.
    pub fn longest_miss(&self) -> &[ScheduledJob] {
        self.jobs.rsplit(|job| !job.is_missed).max_by_key(|jobs| jobs.len()).unwrap_or_default()
    }

    /// Whether the picture makes room for a moment.
    pub fn is_featured(&self, at: Time) -> bool {
        self.jobs[..self.jobs.partition_point(|job| job.due <= at)]
            .last()
            .is_none_or(|job| job.is_featured)
    }
}
