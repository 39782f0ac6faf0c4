//! Sentences for events that mean something else in a scheduled job, or to a leader.

use super::StepWriter;
use crate::sim::{Event, EventKind, Refusal, WorkloadKind};

impl StepWriter<'_> {
    /// `None`: the event is told as in a run with one update.
    pub(super) fn tell_workload(&self, event: &Event) -> Option<String> {
        match self.setup.workload.kind() {
            WorkloadKind::Update => None,
            WorkloadKind::Cron => self.tell_job(event),
            WorkloadKind::Leader => {
                let EventKind::WriteAnswered { accepted } = event.kind else { return None };
                let result = if accepted { "data is saved" } else { "write was refused" };
                Some(format!("{} hears that its {result}.", event.client()?))
            }
        }
    }

    fn tell_job(&self, event: &Event) -> Option<String> {
        Some(match event.kind {
            EventKind::PeriodBegan { period } => format!("Job {period} is due."),
            EventKind::WriteSent { .. } => {
                format!("{} has done the job, and sends the e-mail.", event.client()?)
            }
            EventKind::WriteAnswered { accepted } => {
                let result = if accepted { "has arrived" } else { "was dropped" };
                format!("{} hears that its e-mail {result}.", event.client()?)
            }
            EventKind::WriteAccepted { write, .. } => {
                let again = if self.judge.is_done(write.period?) {
                    " It has got that e-mail before."
                } else {
                    ""
                };
                format!(
                    "The receiver takes {}’s e-mail of job {}.{again}",
                    write.client, write.period?
                )
            }
            EventKind::WriteRejected { write, why } => {
                let why = if why == Refusal::Duplicate {
                    "it has seen its key before"
                } else {
                    "its token is too old"
                };
                format!(
                    "The receiver drops {}’s e-mail of job {}: {why}.",
                    write.client, write.period?
                )
            }
            _ => return None,
        })
    }
}
