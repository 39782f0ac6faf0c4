//! Sentences about what a client does with the lock.

use locksim_analysis::annotation::{ReadRole, WorkAnnotation};
use locksim_model::{
    AbortReason, ClientId, RenewalPolicy, SkipReason, StorageCheckKind, WorkloadKind,
};

use super::{Narrator, token_suffix};
use crate::text::names::quoted_value;
use crate::text::phrases::describe_lines;

impl Narrator<'_> {
    pub(super) fn log_work(&self, me: ClientId, moment: &WorkAnnotation) -> String {
        match *moment {
            WorkAnnotation::Read { value: stored, .. } => {
                let left = match self.setup.check.kind() {
                    StorageCheckKind::Fencing if self.setup.check.fences_reads() => {
                        ", leaves its token there,"
                    }
                    StorageCheckKind::LockValue => ", leaves its lock value there,",
                    StorageCheckKind::Unchecked
                    | StorageCheckKind::Fencing
                    | StorageCheckKind::Conditional
                    | StorageCheckKind::IdempotencyKey
                    | StorageCheckKind::Transaction => "",
                };
                format!(
                    "{me} reads {} from the storage{left} and begins its work.",
                    quoted_value(stored)
                )
            }
            WorkAnnotation::WriteSent { .. } if self.setup.workload.kind().is_scheduled() => {
                format!("{me} has done the job, and sends the e-mail.")
            }
            WorkAnnotation::WriteSent { token, .. } => {
                let blocks = match self.setup.clients[me].renewal == RenewalPolicy::UntilWrite {
                    true => " It blocks until the answer comes, so its renewals stop.",
                    false => "",
                };
                format!("{me} sends its write{}.{blocks}", token_suffix(token))
            }
            WorkAnnotation::WriteReplyReceived { accepted } => {
                let result = match (self.setup.workload.kind(), accepted) {
                    (WorkloadKind::Update, true) if self.setup.workload.min_hold().is_zero() => {
                        "data is saved, and gives the lock back"
                    }
                    (WorkloadKind::Update | WorkloadKind::Leader, true) => "data is saved",
                    (WorkloadKind::Update, false) => "write was refused, and stops",
                    (WorkloadKind::Leader, false) => "write was refused",
                    (WorkloadKind::Cron, true) => "e-mail has arrived",
                    (WorkloadKind::Cron, false) => "e-mail was dropped",
                };
                format!("{me} hears that its {result}.")
            }
            WorkAnnotation::Aborted { reason, has_lease, has_lock } => match reason {
                AbortReason::LeaseCheckFailed | AbortReason::LockLost if has_lease => {
                    format!("{me} takes its lock for lost, and stops without writing.")
                }
                AbortReason::LeaseCheckFailed => {
                    format!(
                        "{me} looks at its lease just before it writes. It is over, so {me} stops."
                    )
                }
                AbortReason::LockLost => {
                    format!("{me} notices that its lease is over, and stops without writing.")
                }
                AbortReason::SteppedDown if has_lock => {
                    format!("{me} stops leading, though the lock is still its own.")
                }
                AbortReason::SteppedDown => format!("{me} stops leading."),
                AbortReason::AttemptsExhausted => {
                    format!("{me} has no tries left. Its library reports an error.")
                }
                AbortReason::SessionSuspended => {
                    format!("{me} takes no chance, and stops without writing.")
                }
                AbortReason::SessionEnded => {
                    format!("{me}’s library reports its session as lost. {me} stops waiting.")
                }
                AbortReason::StorageTimeout => {
                    format!(
                        "{me} gets no answer. It cannot tell whether its data is saved, and stops."
                    )
                }
            },
            WorkAnnotation::Retrying => format!("{me} begins again."),
            WorkAnnotation::JobSkipped { period, reason, was_too_late } => {
                let why = match reason {
                    SkipReason::LockDenied if was_too_late => {
                        "it hears of its lock too late to rely on it"
                    }
                    SkipReason::LockDenied => "it does not get the lock",
                    SkipReason::ServiceUnavailable => "it cannot reach the lock service",
                    SkipReason::Busy => "it is still busy",
                    SkipReason::LockLeaked => "its library still counts the lock as taken",
                };
                format!("{me} skips job {period}: {why}.")
            }
        }
    }

    pub(super) fn caption_work(&self, me: ClientId, moment: &WorkAnnotation) -> Option<String> {
        Some(match *moment {
            WorkAnnotation::Read { ref role, .. } => match role.as_ref()? {
                ReadRole::Fences(token) => {
                    format!("{me} reads the file. The storage remembers its token, {token}.")
                }
                ReadRole::StaleOnArrival => {
                    format!("{me} gets its copy of the file, which was read before that save.")
                }
                ReadRole::Stale(parts) if parts.is_empty() => {
                    format!("{me} reads the file. It is empty.")
                }
                ReadRole::Stale(parts) => {
                    format!("{me} reads the file. It has {}.", describe_lines(parts))
                }
            },
            WorkAnnotation::WriteSent { is_slow: true, .. } => {
                format!("{me} sends its data. It gets stuck on the way.")
            }
            WorkAnnotation::WriteSent { .. } | WorkAnnotation::WriteReplyReceived { .. } => {
                return None;
            }
            WorkAnnotation::Aborted { reason, has_lease, has_lock } => match reason {
                AbortReason::LeaseCheckFailed | AbortReason::LockLost if has_lease => {
                    format!("{me} takes its lock for lost, and stops.")
                }
                AbortReason::LeaseCheckFailed => {
                    format!("{me} looks at its lease. It is over, so {me} stops.")
                }
                AbortReason::LockLost => format!("{me} sees that its lease is over, and stops."),
                AbortReason::SteppedDown if has_lock => {
                    format!(
                        "{me} cannot be sure of its lock, and gives up. The lock is still its own."
                    )
                }
                AbortReason::SteppedDown => format!("{me} has lost the lock, and stops leading."),
                AbortReason::SessionSuspended => {
                    format!("{me} has lost touch with {}, and stops.", self.service_text.name)
                }
                AbortReason::SessionEnded => {
                    format!("{me} has lost its place in the queue, and gives up.")
                }
                AbortReason::AttemptsExhausted => format!("{me} has no tries left, and gives up."),
                AbortReason::StorageTimeout => {
                    format!("{me} gets no answer from the storage, and stops.")
                }
            },
            WorkAnnotation::Retrying => self.log_work(me, moment),
            WorkAnnotation::JobSkipped { period, reason, was_too_late } => {
                let why = match reason {
                    SkipReason::LockDenied if was_too_late => "hears of its lock too late",
                    SkipReason::LockDenied => "does not get the lock",
                    SkipReason::ServiceUnavailable => "cannot reach the lock service",
                    SkipReason::Busy => "is still busy",
                    SkipReason::LockLeaked => "never got rid of the old lock",
                };
                format!("{me} {why}, and skips job {period}.")
            }
        })
    }
}
