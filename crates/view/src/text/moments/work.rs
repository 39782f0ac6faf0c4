//! Sentences about what a client does with the lock.

use locksim_analysis::moment::{ReadRole, WorkMoment};
use locksim_model::{ClientId, GaveUp, Policy, RenewalPolicy, Skip, WorkloadKind};

use super::{Narrator, with_token};
use crate::text::names::quoted;
use crate::text::phrases::lines;

impl Narrator<'_> {
    pub(super) fn log_work(&self, me: ClientId, moment: &WorkMoment) -> String {
        match *moment {
            WorkMoment::Read { value: stored, .. } => {
                let left = match self.setup.check.policy() {
                    Policy::Fencing if self.setup.check.fences_reads() => {
                        ", leaves its token there,"
                    }
                    Policy::Value => ", leaves its lock value there,",
                    Policy::Any
                    | Policy::Fencing
                    | Policy::Conditional
                    | Policy::Idempotent
                    | Policy::Transaction => "",
                };
                format!("{me} reads {} from the storage{left} and begins its work.", quoted(stored))
            }
            WorkMoment::Sent { .. } if self.setup.workload.kind().is_scheduled() => {
                format!("{me} has done the job, and sends the e-mail.")
            }
            WorkMoment::Sent { token, .. } => {
                let blocks = match self.setup.clients[me].renewal == RenewalPolicy::UntilWrite {
                    true => " It blocks until the answer comes, so its renewals stop.",
                    false => "",
                };
                format!("{me} sends its write{}.{blocks}", with_token(token))
            }
            WorkMoment::Answered { accepted } => {
                let result = match (self.setup.workload.kind(), accepted) {
                    (WorkloadKind::Update, true) if self.setup.workload.hold().is_zero() => {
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
            WorkMoment::GaveUp { why, has_lease, has_lock } => match why {
                GaveUp::LeaseOver | GaveUp::Obeyed if has_lease => {
                    format!("{me} takes its lock for lost, and stops without writing.")
                }
                GaveUp::LeaseOver => {
                    format!(
                        "{me} looks at its lease just before it writes. It is over, so {me} stops."
                    )
                }
                GaveUp::Obeyed => {
                    format!("{me} notices that its lease is over, and stops without writing.")
                }
                GaveUp::Resigned if has_lock => {
                    format!("{me} stops leading, though the lock is still its own.")
                }
                GaveUp::Resigned => format!("{me} stops leading."),
                GaveUp::OutOfTries => {
                    format!("{me} has no tries left. Its library reports an error.")
                }
                GaveUp::InDoubt => format!("{me} takes no chance, and stops without writing."),
                GaveUp::SessionEnded => {
                    format!("{me}’s library reports its session as lost. {me} stops waiting.")
                }
                GaveUp::Unanswered => {
                    format!(
                        "{me} gets no answer. It cannot tell whether its data is saved, and stops."
                    )
                }
            },
            WorkMoment::StartedOver => format!("{me} begins again."),
            WorkMoment::Skipped { period, why, was_too_late } => {
                let why = match why {
                    Skip::Refused if was_too_late => "it hears of its lock too late to rely on it",
                    Skip::Refused => "it does not get the lock",
                    Skip::Unanswered => "it cannot reach the lock service",
                    Skip::Busy => "it is still busy",
                    Skip::Leaked => "its library still counts the lock as taken",
                };
                format!("{me} skips job {period}: {why}.")
            }
        }
    }

    pub(super) fn caption_work(&self, me: ClientId, moment: &WorkMoment) -> Option<String> {
        Some(match *moment {
            WorkMoment::Read { ref role, .. } => match role.as_ref()? {
                ReadRole::Fences(token) => {
                    format!("{me} reads the file. The storage remembers its token, {token}.")
                }
                ReadRole::Overtaken => {
                    format!("{me} gets its copy of the file, which was read before that save.")
                }
                ReadRole::Stale(parts) if parts.is_empty() => {
                    format!("{me} reads the file. It is empty.")
                }
                ReadRole::Stale(parts) => format!("{me} reads the file. It has {}.", lines(parts)),
            },
            WorkMoment::Sent { is_slow: true, .. } => {
                format!("{me} sends its data. It gets stuck on the way.")
            }
            WorkMoment::Sent { .. } | WorkMoment::Answered { .. } => return None,
            WorkMoment::GaveUp { why, has_lease, has_lock } => match why {
                GaveUp::LeaseOver | GaveUp::Obeyed if has_lease => {
                    format!("{me} takes its lock for lost, and stops.")
                }
                GaveUp::LeaseOver => format!("{me} looks at its lease. It is over, so {me} stops."),
                GaveUp::Obeyed => format!("{me} sees that its lease is over, and stops."),
                GaveUp::Resigned if has_lock => {
                    format!(
                        "{me} cannot be sure of its lock, and gives up. The lock is still its own."
                    )
                }
                GaveUp::Resigned => format!("{me} has lost the lock, and stops leading."),
                GaveUp::InDoubt => {
                    format!("{me} has lost touch with {}, and stops.", self.words.name)
                }
                GaveUp::SessionEnded => {
                    format!("{me} has lost its place in the queue, and gives up.")
                }
                GaveUp::OutOfTries => format!("{me} has no tries left, and gives up."),
                GaveUp::Unanswered => format!("{me} gets no answer from the storage, and stops."),
            },
            WorkMoment::StartedOver => self.log_work(me, moment),
            WorkMoment::Skipped { period, why, was_too_late } => {
                let why = match why {
                    Skip::Refused if was_too_late => "hears of its lock too late",
                    Skip::Refused => "does not get the lock",
                    Skip::Unanswered => "cannot reach the lock service",
                    Skip::Busy => "is still busy",
                    Skip::Leaked => "never got rid of the old lock",
                };
                format!("{me} {why}, and skips job {period}.")
            }
        })
    }
}
