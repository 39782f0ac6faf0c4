//! Collects what matters about a run but is not part of the chain that explains its headline.

use locksim_model::activity::Blocker;
use locksim_model::causes::ObservedFault;
use locksim_model::engine::{StepBudget, World};
use locksim_model::event::{AbortReason, LockEndReason, Period};
use locksim_model::protocol::{Protocol, RenewMode};
use locksim_model::{
    ClientId, Duration, EventKind, Extent, Fault, FaultKind, Interval, Outcome, OutcomeClass,
    Property, RunEndReason, Start, StorageCheckKind, Trace,
};
use locksim_params::library::LibraryId;
use locksim_params::{Key, RenewalChoice, Resolved, Scenario, schema};

use super::{DowntimeNote, Note, RetryOutcome, StepdownEffect};
use crate::assumption::{Assumption, hides_server};
use crate::diagnosis::{Cause, DiagnosedViolation, is_violated, rerun_without};
use crate::explanation::chain::ChainBuilder;
use crate::explanation::downtime::{MIN_REPORTED_DELAY, ends_with_election, is_significant};
use crate::explanation::ending::{unguarded_write, unread_writes};
use crate::explanation::episode::Episodes;
use crate::explanation::harmless::HarmlessFault;
use crate::explanation::headline::Headline;
use crate::explanation::step::{Ending, Protection, StepKind, WorkStopReason};
use crate::run::{AcceptedWrite, ClientAttempt, NEVER, Run};

/// Returns all notes on a run, in the order in which they are shown. Some of them repeat the chain or each other.
pub(in crate::explanation) fn collect(
    builder: &ChainBuilder,
    episodes: &Episodes,
    headline: &Headline,
    harmless: Vec<HarmlessFault>,
) -> Vec<Note> {
    let run = builder.run;
    let mut notes = Notes { run, builder, episodes, list: Vec::new() };

    notes.add_unchecked_requests();
    if let Some(denial) = run.trace.causes.ignored_denials.first() {
        notes.list.push(Note::IgnoredDenial(denial.client));
    }
    notes.add_findings();

    notes.add_storage_results(headline);
    notes.list.extend(repeated_update(run));
    if run.trace.outcome.lost_updates > 0 && fenced_reads_protect(&run.resolved, builder.budget) {
        notes.list.push(Note::FencingGap);
    }
    notes.add_lock_behavior();

    notes.add_downtime();
    if !harmless.is_empty() {
        notes.list.push(Note::HarmlessFaults(harmless));
    }

    if builder.diagnosis.class == OutcomeClass::Safe && run.setup().profile().is_pooled() {
        notes.list.push(Note::LuckyPool);
    }
    if run.trace.outcome.ending == RunEndReason::Truncated {
        notes.list.push(Note::Truncated);
    }

    let assumptions = Assumption::of_run(run, builder.budget);
    // A real server would start a second copy of the jobs that the run misses.
    if assumptions.contains(&Assumption::OneCopyPerServer) {
        notes.list.retain(|note| {
            !matches!(
                note,
                Note::MissedJobs(_) | Note::Violation { property: Property::MissedJob, .. }
            )
        });
    }
    notes.list.extend(assumptions.into_iter().map(Note::Assumption));
    notes.list
}

struct Notes<'a> {
    run: &'a Run,
    builder: &'a ChainBuilder<'a>,
    episodes: &'a Episodes,
    list: Vec<Note>,
}

impl Notes<'_> {
    /// Adds the first release and the first renewal of a lock that belongs to another client.
    fn add_unchecked_requests(&mut self) {
        let deletion = self.run.tenures.iter().find_map(|tenure| match tenure.end_reason {
            Some(LockEndReason::Deleted { by }) => {
                Some(Note::DeletedOtherKey { by, holder: tenure.client })
            }
            _ => None,
        });
        self.list.extend(deletion.into_iter().chain(unchecked_renewal(self.run)));
    }

    /// Adds the causes and details of what the headline reports, and then the other violations.
    fn add_findings(&mut self) {
        let builder = self.builder;
        let decisive = builder.diagnosis.decisive_violation();
        if let Some(violation) = decisive {
            self.add_causes(violation);
            self.add_details(violation);
        }

        for violation in
            builder.diagnosis.violations.iter().filter(|other| Some(*other) != decisive)
        {
            self.add_violation(violation);
        }
    }

    /// Adds behavior of the lock or its library that the user may not expect.
    fn add_lock_behavior(&mut self) {
        let run = self.run;
        let reacquired = run.tenures.iter().find(|tenure| run.is_reacquired_by_renewal(tenure));
        if let Some(tenure) = reacquired {
            self.list.push(Note::Reacquired(tenure.client));
        }
        if let Some(job) = job_missed_in_lock_delay(run) {
            self.list.push(Note::MissedInLockDelay(job));
        }
        if let Some(index) = self.episodes.worst.tenure {
            let holder = self.builder.holder(index);
            let misses_next = run.has_several_faults() && run.trace.outcome.missed > 0;
            if holder.is_reused() && !misses_next {
                self.list.push(Note::ReusesLock(holder.client));
            }
        }

        let is_latch =
            run.params().library == Some(LibraryId::Curator) && run.workload().is_leader();
        let overrides_abort =
            is_latch && !run.params().abort_on_lease_loss && run.has_aborting_holder();
        if overrides_abort {
            self.list.push(Note::LatchRule);
        }
    }

    fn add_causes(&mut self, violation: &DiagnosedViolation) {
        let run = self.run;
        let conditions = violation
            .conditions
            .iter()
            .filter(|condition| is_notable(run, violation.property, condition));
        let causes: Vec<Cause> = violation.causes.iter().chain(conditions).copied().collect();
        self.list.push(Note::Settings(self.needed_settings(&causes)));
        // Missed jobs have a note of their own for this.
        let is_failure = self.builder.diagnosis.class.is_violation()
            && violation.property != Property::MissedJob;
        if is_failure && !self.builder.faults.is_empty() {
            self.list.extend(self.without_faults(violation.property));
        }
    }

    /// Returns the note that `property` is violated without the faults too, if it is.
    fn without_faults(&self, property: Property) -> Option<Note> {
        let run = self.run;
        let violation = |setting: Option<Cause>| {
            let faults = run.setup().faults.iter().copied().map(Cause::Fault);
            let setup =
                rerun_without(&run.resolved, &run.trace, &Vec::from_iter(faults.chain(setting)));
            let outcome = Outcome::with_budget(&setup, self.builder.budget);
            if !is_violated(property, &outcome) {
                return None;
            }
            Some(outcome)
        };
        let outcome = violation(None)?;

        let is_prolonged = run.setup().clients[ClientId::A].work > run.params().work;
        let needs_long_work =
            is_prolonged && violation(Some(Cause::Setting(&schema::CLIENT_A))).is_none();
        if !needs_long_work {
            return Some(Note::WithoutFaults(property));
        }
        let waiter =
            if property == Property::Stuck { outcome.dropped.first().copied() } else { None };
        Some(Note::LongWorkAlone { property, waiter })
    }

    /// Returns the settings among `causes` that do more than move the run under its faults.
    fn needed_settings(&self, causes: &[Cause]) -> Vec<&'static Key> {
        let setting = |cause: &Cause| match *cause {
            Cause::Setting(key) if key == &schema::WORK && self.is_work_incidental() => None,
            Cause::Setting(key) if self.builder.is_needed(*cause, &self.episodes.worst) => {
                Some(key)
            }
            _ => None,
        };
        causes.iter().filter_map(setting).collect()
    }

    /// Returns whether the work matters only because several faults with fixed starts would hit other
    /// moments of less. It is then within the lease, and violates nothing by itself.
    fn is_work_incidental(&self) -> bool {
        let run = self.run;
        let needs_fault = |violation: &DiagnosedViolation| {
            violation.causes.iter().chain(&violation.conditions).any(Cause::is_fault)
        };
        run.has_several_faults()
            && run.chosen_faults().all(|chosen| matches!(chosen.fault.start, Start::At(_)))
            && self.builder.diagnosis.violations.iter().all(needs_fault)
            && run.params().work < run.setup().granted_lease()
    }

    /// Adds what the chain leaves out about the violation that it explains.
    fn add_details(&mut self, violation: &DiagnosedViolation) {
        let run = self.run;
        let outcome = &run.trace.outcome;
        match violation.property {
            Property::LostUpdate => self.add_other_overwrites(),
            Property::MissedJob
                if !violation.causes.iter().chain(&violation.conditions).any(Cause::is_fault) =>
            {
                self.list.push(Note::RecurringMisses)
            }
            Property::MissedJob if outcome.missed > 1 => {
                self.list.push(Note::MissedJobs(outcome.missed))
            }
            Property::Stepdown if !outcome.is_unsafe() => {
                self.list.push(Note::Stepdown(stepdown_effect(run, self.builder.budget)))
            }
            Property::Stuck => self.list.extend(self.lack_of_clients()),
            _ => {}
        }
    }

    /// Says who overwrites each further client, and who restores a line that is not lost in the end.
    fn add_other_overwrites(&mut self) {
        let run = self.run;
        let lost = run.lost_writes(NEVER);
        for client in run.overwritten_clients() {
            let replaces = |accepted: &&AcceptedWrite| {
                unread_writes(run, accepted).iter().any(|unread| unread.write.client == client)
            };
            let Some(loss) = run.accepted_writes.iter().find(replaces) else { continue };
            let mut later = run.accepted_writes.iter().filter(|later| later.event > loss.event);
            let restorer = later
                .find(|later| later.authors.contains(&client) && !lost.contains(&client))
                .map(|later| later.write.client);
            self.list.push(Note::Overwrite { writer: loss.write.client, victim: client, restorer });
        }
    }

    fn add_violation(&mut self, violation: &DiagnosedViolation) {
        let run = self.run;
        let property = violation.property;
        let mut headline = Headline::of_violation(run, violation, self.episodes);
        let mut until = None;
        if property == Property::WorkOverlap {
            if run.has_several_faults() && run.work_overlaps.len() > 1 {
                headline = Headline::of_overlaps(run);
            } else {
                until = self.end_of_overlap();
            }
        }
        // The note names the causes of this violation, which do not explain another client's late write.
        if let Headline::GivesUp { late_writer, .. } = &mut headline {
            *late_writer = None;
        }
        let settings = self.needed_settings(&violation.causes);
        let faults =
            self.untold_faults(|fault| violation.causes.contains(&Cause::Fault(fault.fault)));
        self.list.push(Note::Violation { property, headline, faults, settings, until });

        if property == Property::LateWrite {
            self.list.extend(spared_waiter(run, self.builder.budget));
        }
        if [Property::Stuck, Property::MissedJob].contains(&property) {
            self.list.extend(self.deadlock());
        }
    }

    /// Returns the faults of a built-in scenario that satisfy `matters`, and that no step or note names.
    /// Each fault of a custom run is in an episode, or else harmless.
    fn untold_faults(&self, matters: impl Fn(&ObservedFault) -> bool) -> Vec<Fault> {
        if self.run.params().scenario == Scenario::Custom {
            return Vec::new();
        }
        let is_noted = |fault: &Fault| {
            let names = |note: &Note| matches!(note, Note::Violation { faults, .. } if faults.contains(fault));
            hides_server(fault) || self.list.iter().any(names)
        };
        let untold = self.builder.faults.iter().filter(|fault| {
            matters(fault) && !self.episodes.worst.names(fault) && !is_noted(&fault.fault)
        });
        untold.map(|observed| observed.fault).collect()
    }

    /// Returns the former holder that ends the longest overlap by stopping, and what stops it.
    fn end_of_overlap(&self) -> Option<(ClientId, WorkStopReason)> {
        let ([first, _], step) = self.builder.work_overlap()?;
        let StepKind::Ending(client, Ending::KeepsWorking { until, .. }) = step?.kind else {
            return None;
        };
        // A further fault can stop either client sooner.
        let is_cut_short = self.run.longest_work_overlap()?.span.to < first.hold_ended_at;
        if is_cut_short && self.run.has_several_faults() {
            return None;
        }
        Some((client, until?))
    }

    /// Returns the note that every client has stepped down for good or exited, if that is so.
    fn lack_of_clients(&self) -> Option<Note> {
        let run = self.run;
        let mut remaining = (run.setup().client_ids().map(|id| run.attempt_at(id, NEVER)))
            .filter(|attempt| attempt.exited_at().is_none())
            .peekable();
        if remaining.peek().is_none() {
            let is_news = run.is_recurring() && self.run.has_several_faults();
            return if is_news { Some(Note::NoClients) } else { None };
        }

        let has_stepped_down = |attempt: &ClientAttempt| {
            matches!(attempt.aborted, Some((_, AbortReason::SteppedDown)))
        };
        if remaining.all(has_stepped_down) { Some(Note::NoCandidates) } else { None }
    }

    /// Returns why no client will ever make progress, if that is so.
    fn deadlock(&self) -> Option<Note> {
        if let Some(note) = self.lack_of_clients() {
            return Some(note);
        }
        let last = self.builder.holder(self.run.tenures.len().checked_sub(1)?);
        if let Some(StepKind::LockStuck(client, why)) = last.fate().lock.map(|step| step.kind) {
            return Some(Note::LockStuck(client, why));
        }
        if self.run.setup().profile().is_pooled() && last.tenure.span.to == NEVER {
            return Some(Note::LockStuck(last.client, Protection::Pool));
        }
        None
    }

    /// Adds what storage did about a failure of the lock, and what the client did next.
    fn add_storage_results(&mut self, headline: &Headline) {
        let run = self.run;
        let outcome = &run.trace.outcome;
        if outcome.lost_updates + outcome.duplicates > 0 {
            return;
        }

        if let Some(rejected) = run.rejected_writes.first() {
            self.list.push(Note::Rejection(*rejected));
        } else if self.builder.diagnosis.class == OutcomeClass::Protected {
            self.list.push(Note::Protected);
        }
        if let Some(note) = self.luck() {
            self.list.push(note);
        }

        if !matches!(headline, Headline::DataSafe(_)) {
            return;
        }
        let failed = self.episodes.worst.steps.iter().find_map(|step| match step.kind {
            StepKind::Ending(client, Ending::Rejection(..) | Ending::Abort { .. }) => Some(client),
            _ => None,
        });
        if let Some(client) = failed {
            self.list.push(Note::Retry(client, retry_outcome(run, client)));
        }
    }

    /// Returns how timing has saved a run without a lost update or a duplicate, if it has.
    fn luck(&self) -> Option<Note> {
        let run = self.run;
        let outcome = &run.trace.outcome;
        if outcome.work_overlap.is_zero()
            && let Some(write) = unguarded_write(run)
        {
            let client = write.write.client;
            return Some(if run.holds_on_old_primary(run.attempt_at(client, write.at), write.at) {
                Note::OldPrimaryWrite(client)
            } else {
                Note::UnguardedWrite(client)
            });
        }

        let is_unchecked = run.setup().clients.iter().all(|client| !client.checks_lease);
        let updates = if run.is_recurring() { None } else { run.longest_update_overlap() };
        let overlaps = !(outcome.lease_overlap + outcome.work_overlap).is_zero()
            || (is_unchecked && updates.is_some());
        // If two clients hold the lock, a check without a guarantee rejects a write only by chance.
        let is_saved_by_check = outcome.rejected > 0 && outcome.class() != OutcomeClass::AtRisk;
        if overlaps && !outcome.is_protected && !is_saved_by_check {
            return Some(Note::LuckyTiming(updates));
        }

        self.endless_hang()
    }

    /// Returns the note that no update is lost only because a hung client never resumes.
    fn endless_hang(&self) -> Option<Note> {
        let run = self.run;
        if run.trace.outcome.class().is_violation() {
            return None;
        }
        let is_endless =
            |fault: &Fault| fault.kind == FaultKind::Hang && fault.extent == Extent::Forever;
        let hang = self.builder.faults.iter().find(|observed| is_endless(&observed.fault))?;

        let extent = Extent::For(run.trace.end.since(hang.span.from));
        let faults = run.setup().faults.filter_map(|_, fault| {
            Some(if fault == hang.fault { Fault { extent, ..fault } } else { fault })
        });
        let resumed = Outcome::with_budget(&run.setup().with_faults(faults), self.builder.budget);
        if resumed.lost_updates == 0 {
            return None;
        }
        hang.fault.target.client().map(Note::NeverResumes)
    }

    fn add_downtime(&mut self) {
        let Some(downtime) = self.builder.downtime else { return };
        // A leader that only stalls is still the leader. Other clients' waits are in the steps.
        let is_relevant = self.run.workload().is_leader()
            && !self.run.trace.outcome.is_unsafe()
            && ends_with_election(self.run, downtime.span)
            && downtime.span.duration() >= MIN_REPORTED_DELAY;
        if !is_relevant && self.run.has_several_faults() {
            return;
        }

        let takes_much = |fault: ObservedFault| {
            let activities = (self.run.setup().client_ids())
                .flat_map(|client| self.run.trace.causes.activities_in(client, downtime.span));
            let mut own = activities.filter(|activity| activity.fault == Some(fault.id));
            own.any(|activity| activity.span.duration() > downtime.span.duration() / 4)
        };
        // The note names the faults of a built-in scenario, or says "partly" if something else has.
        let is_scripted = !downtime.causes.is_empty() && self.is_caused_by_scenario(downtime.span);
        let is_responsible = |fault: &ObservedFault| is_scripted || takes_much(*fault);
        let faults = self.untold_faults(is_responsible);
        let is_partial = if is_scripted {
            self.builder.faults.len() > faults.len()
        } else {
            self.episodes.worst.faults().any(takes_much)
        };

        // Beside a violation of safety, it does not matter what makes a failover slow.
        let is_unsafe = self.run.trace.outcome.is_unsafe();
        self.list.push(Note::Downtime(DowntimeNote {
            tenure: downtime.last_tenure,
            is_without_leader: self.run.workload().is_leader(),
            late_candidate: downtime.late_candidate,
            duration: Some(downtime.span.duration()),
            faults,
            causes: if is_unsafe { Vec::new() } else { downtime.causes.clone() },
            is_partial,
        }));
    }

    /// Returns whether the run is a built-in scenario, without whose faults `downtime` would not begin.
    fn is_caused_by_scenario(&self, downtime: Interval) -> bool {
        let run = self.run;
        if run.params().scenario == Scenario::Custom || self.builder.faults.is_empty() {
            return false;
        }
        let faults = Vec::from_iter(run.setup().faults.iter().copied().map(Cause::Fault));
        let setup = rerun_without(&run.resolved, &run.trace, &faults);
        let rerun = Run::from_trace(&run.resolved, Trace::with_budget(&setup, self.builder.budget));
        let onset = downtime.from + downtime.duration().min(MIN_REPORTED_DELAY);
        rerun.idle_intervals.iter().all(|idle| idle.to <= downtime.from || onset <= idle.from)
    }
}

/// Returns whether omitting a condition would mislead the user. Every violation also depends on the
/// lease, for example.
fn is_notable(run: &Run, property: Property, condition: &Cause) -> bool {
    match *condition {
        Cause::Fault(_) => false,
        Cause::Setting(key) if key == &schema::RENEW => matches!(
            run.resolved.to_custom().params().renew,
            RenewalChoice::Off | RenewalChoice::DuringWork
        ),
        // Shorter work would prevent a liveness violation only by finishing before the fault starts.
        Cause::Setting(key) if key == &schema::WORK => !property.is_liveness(),
        Cause::Setting(key) => [&schema::LATENCY, &schema::DEADLINE, &schema::HOLD].contains(&key),
    }
}

/// Returns whether `run` has tokens only on writes, and would lose no update with tokens on reads.
fn fenced_reads_protect(run: &Resolved, budget: &StepBudget) -> bool {
    let params = run.params();
    if params.storage != StorageCheckKind::Fencing || params.fence_reads {
        return false;
    }
    let fenced = run.edit(|params| params.fence_reads = true);
    let outcome = Outcome::with_budget(fenced.setup(), budget);
    outcome.lost_updates == 0 && outcome.class() != OutcomeClass::Incomplete
}

/// Returns the note on a late write that is harmless only because a waiter has given up.
fn spared_waiter(run: &Run, budget: &StepBudget) -> Option<Note> {
    let waiter = *run.trace.outcome.dropped.first()?;
    let late = run.accepted_writes.iter().find(|write| write.is_late)?;

    let patient = run.resolved.edit(|params| {
        params.tries = None;
        params.max_wait = None;
    });
    let outcome = Outcome::with_budget(patient.setup(), budget);
    if outcome.lost_updates == 0 || run.setup().clients.count() != 2 {
        return None;
    }

    let victim = if outcome.overwritten > 0 { waiter } else { late.write.client };
    Some(Note::SparedWaiter { waiter, victim })
}

/// Returns a job that a lock-delay adds to a streak of missed jobs, unless one more makes no difference.
fn job_missed_in_lock_delay(run: &Run) -> Option<Period> {
    let every = run.setup().workload.period()?;
    let streak = run.longest_missed_streak();
    let is_withheld = |attempt: &&ClientAttempt| {
        run.denial(attempt).is_some_and(|denial| denial.blocker == Blocker::LockDelay)
    };
    let is_missed = |period: &Period| streak.iter().any(|job| job.period == *period);
    let job =
        run.attempts().filter(is_withheld).filter_map(|attempt| attempt.period).find(is_missed)?;

    if !is_significant(every, every * streak.len() as u64) {
        return None;
    }
    Some(job)
}

fn retry_outcome(run: &Run, client: ClientId) -> RetryOutcome {
    let aborted = run.first_attempt(client).aborted.map(|(_, reason)| reason);
    match run.attempts().filter(|attempt| attempt.id == client).count() {
        1 if aborted == Some(AbortReason::StorageTimeout) => RetryOutcome::InDoubt,
        1 => RetryOutcome::NotRetried,
        _ if run.has_written(client) => RetryOutcome::Succeeded,
        attempts => RetryOutcome::Failed(attempts),
    }
}

/// Returns the first renewal of a lock key that the renewing client no longer owned.
fn unchecked_renewal(run: &Run) -> Option<Note> {
    let protocol = run.setup().profile().protocol;
    let recreates =
        matches!(protocol, Protocol::Keys(rules) if rules.renew_mode == RenewMode::Naive);
    run.trace.events.iter().find_map(|event| match event.kind {
        EventKind::RenewedByOther { client, by } => {
            Some(Note::RenewedOtherKey { by, holder: client })
        }
        EventKind::Granted { client, .. } if recreates => {
            let attempt = run.attempt_at(client, event.at);
            let lost_at = attempt.lock_lost_at?;
            let is_stale_holder = lost_at < event.at && event.at < attempt.hold_ended_at;
            if !is_stale_holder {
                return None;
            }
            Some(Note::RecreatedKey(client))
        }
        _ => None,
    })
}

/// Returns the note on the first update that a restart makes storage accept again.
fn repeated_update(run: &Run) -> Option<Note> {
    if run.is_recurring() {
        return None;
    }
    let senders = || run.accepted_writes.iter().map(|accepted| accepted.write.sender());
    let repeated = senders()
        .find(|first| senders().any(|other| other.client == first.client && other != *first))?;
    Some(Note::RepeatedUpdate(repeated.client))
}

fn stepdown_effect(run: &Run, budget: &StepBudget) -> StepdownEffect {
    // Libraries check their timers about once a second, so allow some slack.
    let is_late = run.early_stepdowns().any(|leader| {
        let at = leader.hold_ended_at;
        // A leader does no harm while it is paused.
        let resumed_at = leader.pauses.iter().map(|pause| pause.to).filter(|to| *to <= at).max();
        let due = run.local_deadline(leader.id, at).map(|end| end.max(resumed_at.unwrap_or(end)));
        due.is_some_and(|due| at.since(due) > Duration::from_secs(2))
    });
    let setup = *run.setup();
    let until =
        run.trace.end + setup.profile().lease().unwrap_or_default() + setup.handover_delay();

    if is_late && !run.trace.outcome.is_protected {
        StepdownEffect::TooLate
    } else if World::without_early_abort(&setup).outcome_at(until, budget).is_unsafe() {
        StepdownEffect::PreservedSafety
    } else {
        StepdownEffect::Unnecessary
    }
}
