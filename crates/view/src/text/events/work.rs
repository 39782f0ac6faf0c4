//! Describes the work that a client does while it holds the lock.

use locksim_analysis::annotation::{ReadRole, WorkAnnotation};
use locksim_model::event::{AbortReason, SkipReason};
use locksim_model::{ClientId, RenewalPolicy, StorageCheckKind, WorkloadKind};
use locksim_params::library::LibraryId;

use super::{Narrator, token_suffix};
use crate::text::phrases::describe_lines;

impl Narrator<'_> {
    pub(super) fn log_work(&self, me: ClientId, annotation: &WorkAnnotation) -> String {
        match *annotation {
            WorkAnnotation::Read { value: stored, .. } => {
                let fence = match self.setup.check.kind() {
                    StorageCheckKind::Fencing if self.setup.check.fences_reads() => {
                        " Storage records its token."
                    }
                    StorageCheckKind::LockValue => " Storage records its lock value.",
                    StorageCheckKind::Unchecked
                    | StorageCheckKind::Fencing
                    | StorageCheckKind::Conditional
                    | StorageCheckKind::IdempotencyKey
                    | StorageCheckKind::Transaction => "",
                };
                if self.setup.workload.kind().is_scheduled() {
                    return format!("Client {me} starts the job.{fence}");
                }
                let content =
                    stored.map_or("is empty".into(), |writer| format!("ends with {writer}’s line"));
                format!("Client {me} reads the file, which {content}, and starts working.{fence}")
            }
            WorkAnnotation::WriteSent { .. } if self.setup.workload.kind().is_scheduled() => {
                format!("Client {me} finishes the job and sends the email.")
            }
            WorkAnnotation::WriteSent { token, .. } => {
                let blocking = if self.setup.clients[me].renewal == RenewalPolicy::UntilWrite {
                    " It stops its periodic renewals."
                } else {
                    ""
                };
                format!("Client {me} sends its write{}.{blocking}", token_suffix(token))
            }
            WorkAnnotation::WriteReplyReceived { accepted } => {
                let result = match (self.setup.workload.kind(), accepted) {
                    (WorkloadKind::Update, true) if self.setup.workload.min_hold().is_zero() => {
                        "write was accepted, so it sends its release"
                    }
                    (WorkloadKind::Update | WorkloadKind::Leader, true) => "write was accepted",
                    (WorkloadKind::Update, false) => "write was rejected, so it stops",
                    (WorkloadKind::Leader, false) => "write was rejected",
                    (WorkloadKind::Cron, true) => "email was delivered",
                    (WorkloadKind::Cron, false) => "email was dropped",
                };
                format!("Client {me} learns that its {result}.")
            }
            WorkAnnotation::Aborted { reason, has_lease, has_lock } => match reason {
                AbortReason::LeaseCheckFailed | AbortReason::LockLost if has_lease => {
                    format!(
                        "Client {me} assumes it has lost the lock and aborts its work without writing."
                    )
                }
                AbortReason::LeaseCheckFailed => {
                    format!(
                        "Client {me} checks its lease just before writing. It has expired, so {me} aborts its work."
                    )
                }
                AbortReason::LockLost => {
                    format!(
                        "Client {me} notices that its lease has expired and aborts its work without writing."
                    )
                }
                AbortReason::SteppedDown if has_lock && has_lease => {
                    format!("Client {me} steps down even though it still holds the lock.")
                }
                AbortReason::SteppedDown => format!("Client {me} steps down."),
                AbortReason::AttemptsExhausted | AbortReason::RequestFailed => {
                    format!("Client {me} stops waiting, and its library reports the failure.")
                }
                AbortReason::SessionSuspended => {
                    format!("Client {me} aborts its work as a precaution, without writing.")
                }
                AbortReason::SessionEnded => {
                    format!(
                        "{me}’s library reports that the session is lost, so {me} stops waiting."
                    )
                }
                AbortReason::StorageTimeout => {
                    format!(
                        "Client {me} gets no reply and stops without knowing whether its write was accepted."
                    )
                }
            },
            WorkAnnotation::Retrying if self.setup.workload.kind().is_leader() => {
                format!("Client {me} campaigns again.")
            }
            WorkAnnotation::Retrying => format!("Client {me} retries."),
            WorkAnnotation::JobSkipped { period, reason, was_too_late } => {
                let cause = match reason {
                    SkipReason::LockDenied if was_too_late => {
                        "it learned of the grant too late to use the lock"
                    }
                    SkipReason::LockDenied => "it cannot acquire the lock",
                    SkipReason::ServiceUnavailable => "it cannot reach the lock service",
                    SkipReason::Busy => self.busy_clause(),
                    SkipReason::LockLeaked => "its library still considers the lock held",
                    SkipReason::FixedDelay => "its fixed delay has not elapsed",
                };
                format!("Client {me} skips job {period} because {cause}.")
            }
        }
    }

    fn busy_clause(&self) -> &'static str {
        if self.params.library == Some(LibraryId::Laravel) {
            "it is still busy (once the lock has expired, a real server starts a second copy)"
        } else {
            "it is still busy"
        }
    }

    pub(super) fn caption_work(&self, me: ClientId, annotation: &WorkAnnotation) -> Option<String> {
        Some(match *annotation {
            WorkAnnotation::Read { ref role, .. } => match role.as_ref()? {
                ReadRole::Fences(token) => {
                    format!("Client {me} reads the file, and storage records its token ({token}).")
                }
                ReadRole::StaleOnArrival => {
                    format!("Client {me} receives a copy of the file that predates that write.")
                }
                ReadRole::Stale(parts) if parts.is_empty() => {
                    format!("Client {me} reads the empty file.")
                }
                ReadRole::Stale(parts) => {
                    format!("Client {me} reads the file, which contains {}.", describe_lines(parts))
                }
            },
            WorkAnnotation::WriteSent { is_slow: true, .. } => {
                format!("Client {me} sends its write, which is delayed in transit.")
            }
            WorkAnnotation::WriteSent { .. } | WorkAnnotation::WriteReplyReceived { .. } => {
                return None;
            }
            WorkAnnotation::Aborted { reason, has_lease, has_lock } => match reason {
                AbortReason::LeaseCheckFailed | AbortReason::LockLost if has_lease => {
                    format!("Client {me} assumes it has lost the lock and aborts its work.")
                }
                AbortReason::LeaseCheckFailed => {
                    format!("Client {me} checks its lease, finds it expired, and aborts its work.")
                }
                AbortReason::LockLost => {
                    format!("Client {me} sees that its lease has expired and aborts its work.")
                }
                AbortReason::SteppedDown if has_lock && has_lease => {
                    format!(
                        "Client {me} still holds the lock but cannot confirm it, so it steps down."
                    )
                }
                AbortReason::SteppedDown if has_lock => {
                    format!("Client {me} steps down because its lease has expired.")
                }
                AbortReason::SteppedDown => {
                    format!("Client {me} has lost the lock and steps down.")
                }
                AbortReason::SessionSuspended => {
                    format!(
                        "Client {me} loses contact with {} and aborts its work.",
                        self.service_text.name
                    )
                }
                AbortReason::SessionEnded => {
                    format!("Client {me} loses its session and stops waiting.")
                }
                AbortReason::AttemptsExhausted | AbortReason::RequestFailed => {
                    format!("Client {me} gives up waiting for the lock.")
                }
                AbortReason::StorageTimeout => {
                    format!("Client {me} gets no reply from storage and stops.")
                }
            },
            WorkAnnotation::Retrying => self.log_work(me, annotation),
            WorkAnnotation::JobSkipped { period, reason, was_too_late } => {
                let cause = match reason {
                    SkipReason::LockDenied if was_too_late => "learns of the grant too late",
                    SkipReason::LockDenied => "cannot acquire the lock",
                    SkipReason::ServiceUnavailable => "cannot reach the lock service",
                    SkipReason::Busy => "is still busy",
                    SkipReason::LockLeaked => "never released the previous lock",
                    SkipReason::FixedDelay => "is waiting for its fixed delay",
                };
                format!("Client {me} {cause}, so it skips job {period}.")
            }
        })
    }
}
