//! The title of a verdict.

use std::ops::RangeInclusive;

use locksim_analysis::assumption::Assumption;
use locksim_analysis::explanation::{
    Explanation, Headline, IntervalSummary, LeaderCondition, Note, StepKind, StepdownEffect, Tone,
};
use locksim_analysis::run::Overlap;
use locksim_model::event::Period;
use locksim_model::{ClientId, Duration, WorkloadKind};

use super::VerdictWriter;
use crate::text::capitalize;
use crate::text::names::join_clients;
use crate::text::phrases::{
    format_approx, format_times, join_possessives, never_acquires_clause, overlap_bound,
    spell_count, spell_number,
};

impl VerdictWriter<'_> {
    /// Returns the headline of a run, in words that also convey its tone.
    pub(super) fn title(&self, explanation: &Explanation) -> String {
        use Headline::*;
        let keeps_lock = |kind: &StepKind| matches!(kind, StepKind::LockKept(..)) && kind.is_luck();
        let stepdown = explanation.notes.iter().find_map(|note| match note {
            Note::Stepdown(effect) if self.run.has_several_faults() => Some(*effect),
            _ => None,
        });
        let suffix = match (explanation.tone, &explanation.headline) {
            (
                Some(Tone::Luck),
                NothingLost | SavedByLockDelay | DataSafe(_) | JobsDone | LeaderRemains(_),
            ) => ", but only by luck",
            // The gaps alone would be no failure.
            (Some(Tone::Failure), NoLeader(_)) => match stepdown {
                Some(StepdownEffect::Unnecessary) => {
                    ", and a leader steps down while it holds the lock"
                }
                Some(StepdownEffect::TooLate) => ", and a leader steps down too late",
                None if self.run.trace.outcome.late_accepted > 0 => ", and a write arrives late",
                Some(StepdownEffect::PreservedSafety) | None => "",
            },
            (Some(Tone::Luck), headline)
                if !matches!(headline, LateWrite(_) | LateEmails(_))
                    && explanation.episodes.iter().any(|chain| chain.has(keeps_lock)) =>
            {
                ", and the lock survives only by luck"
            }
            (Some(Tone::Luck), _) if self.run.workload().is_scheduled() => {
                ", and only luck prevents a duplicate"
            }
            (Some(Tone::Luck), _) => ", and only luck prevents a lost write",
            // A timer that fires after the lock-delay could still run the job.
            (Some(Tone::Safe), LateWrite(_) | LateEmails(_))
                if self.run.has_several_faults()
                    && !self.setup.profile().lock_delay().is_zero() =>
            {
                ", but during the lock-delay"
            }
            (Some(Tone::Safe), NothingLost)
                if explanation.notes.iter().any(|note| matches!(note, Note::RepeatedUpdate(_))) =>
            {
                ", but an update is repeated"
            }
            (Some(Tone::Safe), LateWrite(_) | LateEmails(_)) => {
                ", but nobody else could have run the job"
            }
            (Some(Tone::Safe), NoLeader(_) | NoLeaderLeft | LateCandidate(..) | NoProgress(_)) => {
                ", but nothing is lost"
            }
            (None, Unknown) | (Some(Tone::Safe | Tone::Failure), _) => "",
            (None, _) if explanation.notes.iter().any(is_stretched_timeout) => {
                ", but a real client would time out"
            }
            (None, _) => ", but a real client may fare worse",
        };
        let headline = match (&explanation.headline, explanation.tone) {
            // The suffix already says what becomes of the other writes.
            (UpdatesMissing { missing, .. }, Some(Tone::Luck) | None) => {
                &UpdatesMissing { missing: missing.clone(), safe: Vec::new() }
            }
            (SavedByLockDelay, Some(Tone::Luck)) => &NothingLost,
            (Stepdown { clients, .. }, _) if stepdown == Some(StepdownEffect::TooLate) => {
                return [&clients_do(clients, "step"), " down too late", suffix, "."].concat();
            }
            // "While healthy" would read as a reproach.
            (Stepdown { clients, condition: LeaderCondition::Healthy }, tone)
                if tone != Some(Tone::Failure) =>
            {
                return [&clients_do(clients, "step"), " down in time", suffix, "."].concat();
            }
            (headline, _) => headline,
        };
        [&self.headline(headline), suffix, "."].concat()
    }

    /// Returns what fails to happen to the emails of `jobs`.
    pub(super) fn missing_step(&self, jobs: RangeInclusive<Period>) -> &'static str {
        let mut runs = self
            .run
            .attempts()
            .filter(|attempt| attempt.period.is_some_and(|job| jobs.contains(&job)));
        if runs.any(|attempt| attempt.write_sent_at.is_some()) { "delivered" } else { "sent" }
    }

    fn missed_jobs(&self, first: Period, last: Period, gap: Duration) -> String {
        let count = last.number() - first.number() + 1;
        let time = format_approx(gap);
        // Without a later email, the count would only say where the simulation stops.
        if self.run.accepted_writes.iter().any(|email| email.write.period > Some(last)) {
            format!(
                "{} emails are never {}, so none arrives for {time}",
                capitalize(&spell_count(count)),
                self.missing_step(first..=last)
            )
        } else {
            format!("No email arrives for at least {time}")
        }
    }

    fn duplicates(&self, count: usize) -> String {
        // The duplicates go on if the last job of the simulation has one.
        let last = self.run.jobs.iter().rfind(|job| job.deliveries > 0);
        let bound = if last.is_some_and(|job| job.deliveries > 1) { "at least " } else { "" };
        capitalize(&format!("{bound}{} emails are sent more than once", spell_number(count)))
    }

    fn single_overlap(&self, overlap: &Overlap) -> String {
        let has_same_clients = overlap.first_clients == overlap.clients;
        let subject = match (self.run.workload().is_scheduled(), has_same_clients) {
            (true, true) => format!("{} jobs", join_possessives(&overlap.clients)),
            (false, true) => format!("Leaders {}", join_clients(&overlap.clients)),
            (true, false) => "Two or more jobs".into(),
            (false, false) => "Two or more leaders".into(),
        };
        let bound = overlap_bound(overlap, self.setup, self.run.trace.end);
        format!("{subject} overlap for {bound}{}", format_approx(overlap.span.duration()))
    }

    /// Returns a headline without its final period.
    pub(super) fn headline(&self, headline: &Headline) -> String {
        let workload = self.run.workload();
        match headline {
            Headline::MutualOverwrites(clients) => {
                format!("Leaders {} overwrite each other", join_clients(clients))
            }
            Headline::LostUpdate(clients) => format!("{} lost", writes_are(clients)),
            Headline::Overwritten(clients) => {
                format!(
                    "{} overwritten, and only a later write repairs the file",
                    writes_are(clients)
                )
            }
            Headline::Duplicate(count) => format!("The email is sent {}", format_times(*count)),
            Headline::Duplicates(count) => self.duplicates(*count),
            Headline::WorkOverlaps(overlaps) => {
                let subject = if workload.is_scheduled() { "Jobs" } else { "Leaders" };
                let bound = self
                    .run
                    .work_overlaps
                    .last()
                    .map_or("", |last| overlap_bound(last, self.setup, self.run.trace.end));
                format!("{subject} overlap {}", describe_intervals(*overlaps, bound))
            }
            Headline::WorkOverlap(overlap) => self.single_overlap(overlap),
            Headline::LeaseOverlap(clients) if self.run.stale_holder().is_some() => {
                format!("{} that they hold the lock", clients_do(clients, "both believe"))
            }
            Headline::LeaseOverlap(clients) => {
                format!("{} the lock at the same time", clients_do(clients, "hold"))
            }
            Headline::LateWrite(clients) if workload.is_scheduled() => {
                format!(
                    "{} {} without the lock",
                    join_possessives(clients),
                    if clients.len() > 1 { "emails arrive" } else { "email arrives" }
                )
            }
            Headline::LateEmails(count) => {
                format!("{} emails arrive without the lock", capitalize(&spell_number(*count)))
            }
            Headline::LateWrite(clients) => format!("{} late", clients_do(clients, "write")),
            Headline::SavedByLockDelay => "Nothing is lost, thanks to the lock-delay".into(),
            Headline::Stuck(clients) => match workload {
                WorkloadKind::Cron => "The job never runs again".into(),
                WorkloadKind::Leader => "No leader can make progress".into(),
                WorkloadKind::Update if clients.is_empty() => "Nothing is written".into(),
                WorkloadKind::Update => never_acquires_clause(self.run, clients),
            },
            Headline::JobsBlocked(time) => {
                format!("No other job starts for {}", format_approx(*time))
            }
            Headline::GivesUp { waiters, .. } if self.run.accepted_writes.is_empty() => {
                format!("{} up waiting, and no update happens", clients_do(waiters, "give"))
            }
            Headline::GivesUp { waiters, late_writer: None } => {
                format!("{} up waiting for the lock", clients_do(waiters, "give"))
            }
            Headline::GivesUp { waiters, late_writer: Some(writer) } => {
                format!("{} up, and {writer} writes without the lock", clients_do(waiters, "give"))
            }
            Headline::JobMissed(job) => {
                format!("Job {job}’s email is never {}", self.missing_step(*job..=*job))
            }
            Headline::JobsMissed(first, last, gap) => self.missed_jobs(*first, *last, *gap),
            Headline::ManyJobsMissed(count) => {
                format!("{} emails never arrive", capitalize(&spell_count(*count)))
            }
            Headline::Stepdown { clients, condition } => {
                let when = match condition {
                    LeaderCondition::Healthy => "while healthy",
                    LeaderCondition::Partitioned => "because of a partition",
                    LeaderCondition::Impaired => "before losing the lock",
                };
                format!("{} down {when}", clients_do(clients, "step"))
            }
            Headline::NoLeader(gaps) => format!("No leader {}", describe_intervals(*gaps, "")),
            Headline::NoLeaderLeft => "No candidate is left to lead".into(),
            Headline::LateCandidate(client, time) => {
                format!("Client {client} waits for {} without a leader", format_approx(*time))
            }
            Headline::NoProgress(gaps) => format!("No progress {}", describe_intervals(*gaps, "")),
            Headline::LeaderChanges(client) => format!("Client {client} takes over"),
            Headline::LeaderRemains(client) => format!("Client {client} remains leader"),
            Headline::JobsDone => "Each email arrives once".into(),
            Headline::DataSafe(clients) => format!("{} safe", writes_are(clients)),
            Headline::UpdatesMissing { missing, safe } => {
                let verb =
                    if missing.len() > 1 { "updates never happen" } else { "update never happens" };
                let rest = match safe.len() {
                    0 => String::new(),
                    1 => format!(", and {} is safe", join_possessives(safe)),
                    _ => ", and the others are safe".into(),
                };
                format!("{} {verb}{rest}", join_possessives(missing))
            }
            Headline::NothingLost => "Nothing is lost".into(),
            Headline::Unknown => "The outcome is unknown".into(),
        }
    }
}

/// Returns "for 5 s" or "twice, for 11 s in all", with `bound` before the duration.
fn describe_intervals(IntervalSummary { count, total }: IntervalSummary, bound: &str) -> String {
    let total = [bound, &format_approx(total)].concat();
    match count {
        1 => format!("for {total}"),
        _ => format!("{}, for {total} in all", format_times(count)),
    }
}

/// Returns "Client A writes" or "Clients A and B write", given the plural of a regular verb.
pub(super) fn clients_do(clients: &[ClientId], verb: &str) -> String {
    match clients {
        [client] => format!("Client {client} {verb}s"),
        _ => format!("Clients {} {verb}", join_clients(clients)),
    }
}

/// Returns "A’s write is" or "A’s and B’s writes are", for the start of a sentence.
fn writes_are(clients: &[ClientId]) -> String {
    match clients.len() {
        0 | 1 => format!("{} write is", join_possessives(clients)),
        2 => format!("{} writes are", join_possessives(clients)),
        count => format!("Writes from {} clients are", spell_number(count)),
    }
}

fn is_stretched_timeout(note: &Note) -> bool {
    matches!(note, Note::Assumption(Assumption::StretchedTimeout(_)))
}
