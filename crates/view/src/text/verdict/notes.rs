//! The notes of a verdict.

use locksim_analysis::assumption::Assumption;
use locksim_analysis::explanation::{
    DowntimeCause, DowntimeNote, LockEnd, Note, RetryOutcome, StepdownEffect,
};
use locksim_analysis::run::RejectedWrite;
use locksim_model::{ClientId, Fault, Property, Time, WorkloadKind};
use locksim_params::schema::name;
use locksim_params::{ClientABehavior, Key, Scenario};

use super::headline::clients_do;
use super::{FENCING_GAP_NOTE, VerdictWriter, sentence};
use crate::text::assumption::describe_assumption;
use crate::text::faults::{fault_clause, fault_noun};
use crate::text::names::{property_clause, storage_check_predicate};
use crate::text::phrases::{
    describe_rejection, format_approx, format_duration, join_clauses, spell_count, spell_number,
};
use crate::text::settings::describe_setting;

impl VerdictWriter<'_> {
    pub(super) fn note(&self, note: &Note) -> String {
        let is_job = self.run.workload().is_scheduled();
        let write = self.write_noun();
        sentence(&match note {
            Note::Settings(keys) => {
                let heading = if keys.len() == 1 { "a setting matters" } else { "settings matter" };
                format!("{heading} here: {}", self.settings(keys))
            }
            Note::HarmlessFaults(faults) => self.harmless_faults(faults),
            Note::Violation { headline, faults, settings, until, .. } => {
                let mut causes = self.fault_clauses(faults);
                causes.extend(settings.iter().map(|key| self.setting(key)));
                let reason = match (causes.as_slice(), *until) {
                    ([], None) => String::new(),
                    ([], Some((client, reason))) => {
                        format!(", because {client} stops only when {}", self.stop_reason(reason))
                    }
                    _ => format!(", because {}", join_clauses(&causes)),
                };
                self.headline(headline) + &reason
            }
            Note::WithoutFaults(Property::Stuck) => "even without a fault, some work is never done".into(),
            Note::WithoutFaults(property) => format!("even without a fault, {}", property_clause(*property)),
            Note::LongWorkAlone { property, waiter } => self.long_work_alone(*property, *waiter),
            Note::LockStuck(holder, protection) => self.lock_stuck(*holder, *protection),
            Note::Overwrite { writer, victim, restorer: None } => {
                format!("{writer} also overwrites a write from {victim}")
            }
            Note::Overwrite { writer, victim, restorer: Some(restorer) } => {
                format!("{writer} also overwrites {victim}’s line, but {restorer}’s copy restores it")
            }
            Note::Rejection(rejected) => self.rejection_note(rejected),
            Note::DeletedOtherKey { by, holder } => self.lock_end(*holder, LockEnd::DeletedBy(*by)),
            Note::RenewedOtherKey { by, holder } => {
                format!("{by} renews {holder}’s key as its own")
            }
            Note::RecreatedKey(client) => format!("{client}’s renewal recreates its expired key"),
            Note::Reacquired(client) => format!(
                "{client}’s {} acquires the lock again, without telling {client} that it had lost the lock",
                self.renewer
            ),
            Note::IgnoredDenial(client) => format!(
                "{client}’s renewal is denied, but that does not stop {client}: its library keeps retrying, and reports no loss before the lease would have expired"
            ),
            Note::Retry(client, outcome) => retry_clause(*client, *outcome),
            Note::FencingGap => return FENCING_GAP_NOTE.into(),
            Note::Protected => format!(
                "storage {}, which protects the data at any timing",
                storage_check_predicate(self.setup.check.kind())
            ),
            Note::LuckyTiming(Some(overlap)) => format!(
                "{} at the same time for {}, but happen not to overwrite each other",
                clients_do(&overlap.clients, "work"),
                format_approx(overlap.span.duration())
            ),
            Note::LuckyTiming(None) if is_job => "this time, no email arrives twice".into(),
            Note::LuckyTiming(None) => "this time, no writes collide".into(),
            Note::UnguardedWrite(client) => format!(
                "{client}’s {write} arrives late, when {client} can no longer rely on the lock, but happens to collide with no other"
            ),
            Note::OldPrimaryWrite(client) => format!(
                "after the failover, {client} holds the lock only on the old primary, but its {write} happens to collide with no other"
            ),
            Note::SparedWaiter { waiter, victim } => {
                format!("{victim}’s write would be lost if {waiter} had kept trying")
            }
            Note::NeverResumes(client) => format!(
                "that holds only because {client} never resumes. If it did, it would write its stale copy"
            ),
            Note::LuckyPool => {
                "this is luck: it depends on which connections the pool picks. Try another seed"
                    .into()
            }
            Note::RecurringMisses => self.recurring_misses(),
            Note::MissedJobs(count) => format!("in total, {} jobs are missed", spell_count(*count)),
            Note::MissedInLockDelay(job) => format!("job {job} is missed although the lock has ended, because the lock-delay is {}", format_duration(self.setup.profile().lock_delay())),
            Note::LatchRule => "with Curator, a leader steps down as soon as it is disconnected, even with abort=off".into(),
            // The rerun in which no leader steps down shows neither which one was needed, nor a rival.
            Note::Stepdown(StepdownEffect::PreservedSafety) if self.run.has_several_faults() => {
                "a leader that never stepped down would go on working without the lock. Stepping down trades availability for safety".into()
            }
            Note::Stepdown(effect) => stepdown_clause(*effect).into(),
            Note::NoCandidates => {
                "a leader that steps down does not campaign again, so no candidate is left".into()
            }
            Note::NoClients => "no client is running any more, so nobody can take over".into(),
            Note::Downtime(downtime) => self.downtime(downtime),
            Note::Assumption(assumption @ Assumption::NoRestart) if self.run.params().scenario == Scenario::Custom => {
                describe_assumption(*assumption) + " In a list of faults, that is the kind “forget”"
            }
            Note::Assumption(assumption) => return describe_assumption(*assumption),
            Note::RepeatedUpdate(client) => format!(
                "storage accepts {client}’s update again, because the new process does not know of the old one’s write. A lock does not prevent that"
            ),
            Note::ReusesLock(holder) => reuse_clause(*holder, self.run.workload()),
            Note::Truncated => format!(
                "the run is truncated after {}",
                format_duration(self.run.trace.end.since(Time::ZERO))
            ),
        })
    }

    fn long_work_alone(&self, property: Property, waiter: Option<ClientId>) -> String {
        let work = format_duration(self.setup.clients[ClientId::A].work);
        let fault = match self.setup.faults[..] {
            [only] => format!("the {}", fault_noun(only.kind)),
            _ => "a fault".into(),
        };
        match waiter {
            Some(waiter) => {
                format!("A’s {work} of work outlast {waiter}’s attempts, even without {fault}")
            }
            None => format!(
                "with A’s {work} of work, {}, even without {fault}",
                property_clause(property)
            ),
        }
    }

    fn recurring_misses(&self) -> String {
        let period = self.setup.workload.period().unwrap_or_default();
        let reason = if self.setup.max_work_duration() > period {
            "the work"
        } else if self.setup.workload.min_hold() > period {
            "the minimum hold"
        } else {
            return "jobs keep being missed, even without a fault".into();
        };
        format!(
            "{reason} is longer than the period of {}, so jobs keep being missed",
            format_duration(period)
        )
    }

    fn rejection_note(&self, rejected: &RejectedWrite) -> String {
        let result = if self.run.workload().is_scheduled() {
            "no email arrives twice"
        } else {
            "nothing is lost"
        };
        format!("{result}. {}", describe_rejection(&rejected.write, rejected.reason, self.setup))
    }

    fn settings(&self, keys: &[&Key]) -> String {
        join_clauses(&keys.iter().map(|key| self.setting(key)).collect::<Vec<String>>())
    }

    fn fault_clauses(&self, faults: &[Fault]) -> Vec<String> {
        faults.iter().map(|fault| fault_clause(fault, self.setup)).collect()
    }

    fn setting(&self, key: &Key) -> String {
        let run = self.run.resolved.to_custom();
        let setup = self.setup;
        match key.name {
            name::CLIENT_A if run.params().client_a == ClientABehavior::ChecksLease => {
                "A checks its lease".into()
            }
            name::CLIENT_A => {
                format!("A’s work takes {}", format_duration(setup.clients[ClientId::A].work))
            }
            name::STARTS if setup.workload.kind().is_scheduled() => {
                format!(
                    "the scheduler skew is {}",
                    format_duration(setup.last_start().since(setup.first_start()))
                )
            }
            name::LEASE if !setup.profile().expires() => "the lock never expires".into(),
            name::LEASE => format!("the lease is {}", format_duration(setup.granted_lease())),
            _ => lowercase_first_word(&describe_setting(key, &run)),
        }
    }

    fn downtime(&self, downtime: &DowntimeNote) -> String {
        let DowntimeNote { duration, ref faults, ref causes, is_partial, .. } = *downtime;
        let setup = self.setup;
        let profile = setup.profile();
        let describe = |cause: &DowntimeCause| match cause {
            DowntimeCause::Expiry => format!(
                "waiters are blocked until {}",
                (self.service.mechanisms.expiry)(setup.granted_lease())
            ),
            DowntimeCause::MinimumHold => {
                format!("the minimum hold is {}", format_duration(setup.workload.min_hold()))
            }
            DowntimeCause::Keepalive => format!(
                "{} takes {} to detect the unresponsive host",
                self.service.connection().idle_check,
                format_duration(profile.keepalive())
            ),
            DowntimeCause::LockDelay => {
                format!("the lock-delay is {}", format_duration(profile.lock_delay()))
            }
            DowntimeCause::Polling => format!("waiters poll only {}", self.polling_interval()),
            DowntimeCause::NoNotification => {
                "a waiter that hears of no release sleeps until the lease would have expired".into()
            }
        };
        let mut reasons = self.fault_clauses(faults);
        reasons.extend(causes.iter().map(describe));
        let reasons = join_clauses(&reasons);

        let subject = match downtime.late_candidate {
            Some(client) => &format!("{client} waits without a leader"),
            None if downtime.is_without_leader => "there is no leader",
            None => "no work is done",
        };
        let partly = if is_partial { "partly " } else { "" };
        match duration.map(format_approx) {
            None => format!("the wait is longer because {reasons}"),
            Some(duration) if reasons.is_empty() => format!("{subject} for {duration}"),
            Some(duration) => format!("{subject} for {duration}, {partly}because {reasons}"),
        }
    }
}

fn reuse_clause(holder: ClientId, workload: WorkloadKind) -> String {
    match workload {
        WorkloadKind::Leader => format!("{holder} later leads again, because it has kept the lock"),
        WorkloadKind::Cron => {
            format!(
                "the lock is not released, so it stays with {holder}, which reuses it for its next job"
            )
        }
        WorkloadKind::Update => {
            format!(
                "the lock is not released, so it stays with {holder}, which reuses it when it retries"
            )
        }
    }
}

fn stepdown_clause(effect: StepdownEffect) -> &'static str {
    match effect {
        StepdownEffect::Unnecessary => {
            "continuing would have been safe this time, but a leader cannot know that"
        }
        StepdownEffect::TooLate => {
            "the leader steps down only after its lease has expired, too late to be safe if another client had taken over"
        }
        StepdownEffect::PreservedSafety => {
            "continuing would have been unsafe, so the leader is right to step down. That trades availability for safety"
        }
    }
}

fn retry_clause(client: ClientId, outcome: RetryOutcome) -> String {
    match outcome {
        RetryOutcome::NotRetried => format!("{client} must retry"),
        RetryOutcome::InDoubt => format!("{client} must check whether its write succeeded"),
        RetryOutcome::Succeeded => format!("{client} retries and succeeds"),
        RetryOutcome::Failed(attempts) => {
            format!("{client} fails to write in {} attempts", spell_number(attempts))
        }
    }
}

/// Turns the start of a sentence into the start of a clause. A name such as "ZooKeeper", which has
/// a second capital, keeps its spelling.
fn lowercase_first_word(sentence: &str) -> String {
    let (word, rest) = sentence.split_once(' ').unwrap_or((sentence, ""));
    let is_name = word.chars().skip(1).any(|letter| letter.is_ascii_uppercase());
    format!("{} {rest}", if is_name { word.into() } else { word.to_ascii_lowercase() })
}
