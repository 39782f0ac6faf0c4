//! The title of a verdict.

use locksim_analysis::explanation::{Headline, NearMissReason};
use locksim_model::{ClientId, WorkloadKind};

use super::VerdictWriter;
use crate::text::names::join_clients;
use crate::text::phrases::{
    format_approx, format_duration, format_times, join_possessives, never_acquires_clause,
    spell_number,
};

impl VerdictWriter<'_> {
    /// Returns a headline without its final period.
    pub(super) fn headline(&self, headline: &Headline) -> String {
        let workload = self.run.workload();
        match headline {
            Headline::LostUpdate(clients) => format!("{} lost", writes_are(clients)),
            Headline::Duplicate(count) => format!("The email is sent {}", format_times(*count)),
            Headline::WorkOverlap(overlap) => {
                let subject = if workload.is_scheduled() {
                    format!("{} jobs", join_possessives(&overlap.clients))
                } else {
                    format!("Leaders {}", join_clients(&overlap.clients))
                };
                format!("{subject} overlap for {}", format_approx(overlap.span.duration()))
            }
            Headline::LeaseOverlap(clients) if self.run.stale_holder().is_some() => {
                format!("{} that they hold the lock", clients_do(clients, "both believe"))
            }
            Headline::LeaseOverlap(clients) => {
                format!("{} the lock at the same time", clients_do(clients, "hold"))
            }
            Headline::LateWrite(clients) if workload.is_scheduled() => {
                format!("{} an email without the lock", clients_do(clients, "send"))
            }
            Headline::LateWrite(clients) => format!("{} late", clients_do(clients, "write")),
            Headline::NearMiss(NearMissReason::LockDelay) => {
                "Nothing is lost, thanks to the lock-delay".into()
            }
            Headline::NearMiss(_) => "Nothing is lost, but only by luck".into(),
            Headline::Stuck(clients) => match workload {
                WorkloadKind::Cron => "The job never runs again".into(),
                WorkloadKind::Leader => "No leader can make progress".into(),
                WorkloadKind::Update if clients.is_empty() => "Nothing is written".into(),
                WorkloadKind::Update => never_acquires_clause(self.run, clients),
            },
            Headline::JobsBlocked(time) => {
                format!("No other job starts for {}", format_approx(*time))
            }
            Headline::JobsMissed(time) => {
                format!("The job does not run for {}", format_duration(*time))
            }
            Headline::Stepdown { clients, were_healthy } => {
                let when = if *were_healthy { "while healthy" } else { "before losing the lock" };
                format!("{} down {when}", clients_do(clients, "step"))
            }
            Headline::NoLeader(time) => format!("No leader for {}", format_approx(*time)),
            Headline::NoProgress(time) => format!("No progress for {}", format_approx(*time)),
            Headline::LeaderChanges(client) => format!("Client {client} takes over"),
            Headline::LeaderRemains(client) => format!("Client {client} remains leader"),
            Headline::JobsDone => "Each email arrives once".into(),
            Headline::DataSafe(clients) => format!("{} safe", writes_are(clients)),
            Headline::NothingLost => "Nothing is lost".into(),
            Headline::Unknown => "The outcome is unknown".into(),
        }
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
pub(super) fn writes_are(clients: &[ClientId]) -> String {
    match clients.len() {
        0 | 1 => format!("{} write is", join_possessives(clients)),
        2 => format!("{} writes are", join_possessives(clients)),
        count => format!("Writes from {} clients are", spell_number(count)),
    }
}
