//! The chain for missed jobs: who was to send the first email, what happened to that client, and why
//! nobody else sent it.

use locksim_model::EventKind;
use locksim_model::activity::Blocker;
use locksim_model::event::{MessageTopic, Period, SkipReason};

use super::{Chain, ChainBuilder, fault_step};
use crate::explanation::holder::{Fate, Holder};
use crate::explanation::rival;
use crate::explanation::step::{
    Ending, LockHazard, Missed, Progress, Rival, SkipCause, Step, StepKind,
};
use crate::run::{ScheduledJob, Tenure};

impl Chain {
    /// Says first who runs the job, if the chain would otherwise begin with another client.
    pub(super) fn with_job_start(mut self, holder: &Holder) -> Chain {
        let Some(start) = holder.job_start() else {
            return self;
        };
        let begins_with_rival = self.steps.first().is_some_and(|first| {
            matches!(first.kind, StepKind::Rival(..)) && start.event < first.event
        });
        if begins_with_rival && self.steps.len() == Chain::MAX_STEPS {
            self.steps
                .retain(|step| !matches!(step.kind, StepKind::Ending(_, Ending::Completes(None))));
        }
        let mut chain = if begins_with_rival { self.with_first_step(start) } else { self };

        if let Some(StepKind::Rival(_, Rival::Skips { period, is_first, .. })) =
            chain.steps.first_mut().map(|first| &mut first.kind)
            && Some(*period) == holder.attempt.period
        {
            *is_first = true;
            chain.mark_job_started();
        }
        chain
    }

    /// Inserts the start of a job, if there is room.
    fn with_first_step(mut self, start: Step) -> Chain {
        let has_room = self.steps.len() < Chain::MAX_STEPS;
        if has_room && self.steps.iter().all(|step| start.event < step.event) {
            self.mark_job_started();
            self.steps.insert(0, start);
        }
        self
    }

    /// Keeps later steps from saying again that the holder starts its job.
    fn mark_job_started(&mut self) {
        for step in &mut self.steps {
            if let StepKind::Disruption(
                _,
                LockHazard::Fault { progress: progress @ Progress::Working, .. },
            ) = &mut step.kind
            {
                *progress = Progress::Started;
            }
        }
    }
}

impl ChainBuilder<'_> {
    pub(super) fn missed_jobs(&self) -> Option<Chain> {
        let run = self.run;
        let streak = run.longest_missed_streak();
        let first = streak.first()?.period;
        let skip = self.typical_skip(streak);
        let runners = run.attempts().filter(|attempt| attempt.period == Some(first));
        let Some(index) = runners.filter_map(|attempt| attempt.tenure).min() else {
            return self.unstarted_job(first, skip?);
        };

        let holder = self.holder(index);
        let Fate { disruption, lock } = holder.fate();
        let ending = self.ending(holder.attempt);
        // The lock matters if its end stops the job, or if it keeps later jobs from starting.
        let stops_job = ending
            .as_ref()
            .is_some_and(|ending| holder.tenure.end.is_some_and(|end| end.event < ending.event));
        let blocks_next = streak.get(1).is_some_and(|next| !run.is_job_started(next.period));
        let lock = if stops_job || blocks_next { lock } else { None };
        let halt = if ending.is_none() && lock.is_none() { holder.halt() } else { None };

        Some(
            Chain::new([halt.or(disruption), lock, skip, ending], Some(index))
                .with_job_start(&holder),
        )
    }

    /// Returns the chain for a missed job that no client starts. Its faults are complications.
    pub fn unstarted_job_chain(&self, job: &ScheduledJob) -> Option<Chain> {
        let run = self.run;
        if run.is_job_started(job.period) {
            return None;
        }

        // A client that is down skips nothing.
        let event =
            run.next_event(0, |event| event.kind == EventKind::PeriodBegan { period: job.period })?;
        let skip = rival::skip(run, event, Missed::One, |period| period == job.period);
        let missed = skip.unwrap_or(Step { event, kind: StepKind::JobMissed(job.period) });
        Some(Chain::new([Some(missed)], None))
    }

    /// Returns the skip that stands for a whole streak of missed jobs.
    fn typical_skip(&self, streak: &[ScheduledJob]) -> Option<Step> {
        let run = self.run;
        let periods = streak.first()?.period..=streak.last()?.period;

        let blocks_all = |tenure: &&Tenure| {
            let later = if tenure.span.from > streak[0].due { &streak[1..] } else { streak };
            later.iter().all(|job| tenure.span.contains(job.due))
        };
        let blocker = run.tenures.iter().find(blocks_all);
        let missed = match (blocker, streak) {
            (None, _) => Missed::None,
            (Some(_), [_]) => Missed::One,
            (Some(_), _) => Missed::Streak,
        };

        // The last job that is due and over while the lock is held shows the whole series.
        let period = run.setup().workload.period().unwrap_or_default();
        let last = streak
            .iter()
            .rfind(|job| blocker.is_some_and(|tenure| job.due + period <= tenure.span.to));
        let step =
            rival::skip(run, 0, missed, |period| last.is_some_and(|job| job.period == period))
                .or_else(|| rival::skip(run, 0, missed, |period| periods.contains(&period)))?;

        // The client that has started the first of two jobs skips only the second.
        let client = run.trace.events[step.event].client();
        let skips = run.trace.events.iter().filter(|event| {
            event.client() == client
                && matches!(event.kind, EventKind::JobSkipped { period, .. } if periods.contains(&period))
        });
        match step.kind {
            StepKind::Rival(_, Rival::Skips { period, missed: Missed::Streak, .. })
                if skips.count() == 1 && run.has_chosen_faults() =>
            {
                rival::skip(run, 0, Missed::One, |other| other == period)
            }
            _ => Some(step),
        }
    }

    /// Explains a job for which no client acquires the lock.
    fn unstarted_job(&self, job: Period, skip: Step) -> Option<Chain> {
        let run = self.run;
        let failed = |topic| run.failed_messages(run.attempt_of(skip.event), topic).next();
        let (request, job) = match skip.kind {
            StepKind::Rival(
                _,
                Rival::Skips { reason: SkipReason::ServiceUnavailable, period, .. },
            ) => (failed(MessageTopic::Request), period),
            StepKind::Rival(
                _,
                Rival::Skips {
                    blocker: Some(SkipCause::OwnRelease | SkipCause::OwnWithdrawal),
                    period,
                    ..
                },
            ) => (failed(MessageTopic::Release), period),
            _ => (None, job),
        };
        if let Some(request) = request {
            let is_skip = |event: &usize| matches!(run.trace.events[*event].kind, EventKind::JobSkipped { period, .. } if period == job);
            let skips: Vec<usize> =
                (0..run.trace.events.len()).filter(is_skip).take(Chain::MAX_STEPS - 1).collect();
            let missed =
                |event| if skips.last() == Some(event) { Missed::One } else { Missed::None };
            let skips = skips.iter().map(|event| rival::skip_at(run, *event, missed(event)));
            return Some(Chain::new(
                skips.chain([Some(fault_step(&run.trace.causes[request.fault]))]),
                None,
            ));
        }

        self.blocked_job(skip)
    }

    /// Explains a skip by the earlier tenure that blocks the client, or else by the client's own wait.
    fn blocked_job(&self, skip: Step) -> Option<Chain> {
        let run = self.run;
        let is_denied = matches!(
            skip.kind,
            StepKind::Rival(_, Rival::Skips { blocker: Some(SkipCause::Denied(_)), .. })
        );
        let denial = if is_denied { run.denial(run.attempt_of(skip.event)) } else { None };
        let last = run.tenures.iter().rposition(|tenure| {
            tenure.event < denial.map_or(skip.event, |denial| denial.next_event)
        });
        // A client that is still busy with its previous job has not asked.
        let is_blocked = |index: &usize| match denial {
            Some(denial) => denial.blocker != Blocker::SplitVote,
            None => run.tenures[*index].end.is_none_or(|end| skip.event < end.event),
        };
        let Some(index) = last.filter(is_blocked) else {
            return self.waiter(skip, None);
        };

        let holder = self.holder(index);
        let Fate { disruption, lock } = holder.fate();
        let mut chain = Chain::new([disruption, lock, Some(skip)], Some(index));
        // The holder runs an earlier job than the one that is missed.
        if let Some(start) = holder.job_start() {
            chain = chain.with_first_step(start);
        }
        Some(chain)
    }
}
