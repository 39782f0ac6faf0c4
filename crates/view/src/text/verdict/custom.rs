//! The words that only the faults of a custom run lead to. They load with the code that explains those.

use locksim_analysis::explanation::{
    FaultRole, HarmlessReason, NewProcess, ProcessStart, Protection, Shift,
};
use locksim_model::causes::ObservedFault;
use locksim_model::{ClientId, FaultKind, OutcomeClass, Target, WorkloadKind};

use super::VerdictWriter;
use crate::text::faults::{event_noun, fault_noun};
use crate::text::phrases::{format_duration, join_clauses};

/// A part of an explanation that no built-in scenario has.
#[derive(Clone, Copy)]
pub(super) enum CustomPart<'a> {
    /// What a further fault does to its episode.
    Role(&'a ObservedFault, FaultRole),
    /// The restart of a client.
    Restart(ClientId, NewProcess),
    /// The faults of the episodes for which no step is left.
    Rest(&'a [ObservedFault]),
    /// The start of the sentence about a harmless fault, which names the job whose email it delays.
    Occasion(&'a ObservedFault),
    /// Why a fault is harmless.
    Reason(&'a ObservedFault, HarmlessReason),
    /// The clauses about several harmless faults that share a reason.
    Together(&'a [String]),
    /// What a harmless fault still changes.
    Shift(Shift),
}

/// Puts `part` into words.
pub(super) fn word(writer: &VerdictWriter, part: CustomPart) -> String {
    match part {
        CustomPart::Role(fault, role) => writer.role(fault, role),
        CustomPart::Restart(client, process) => writer.restart(client, process),
        CustomPart::Rest(faults) => writer.remaining_faults(faults),
        CustomPart::Occasion(fault) => match writer.run.job_due_at(fault.event) {
            Some(job) if fault.fault.target.writer().is_some() => format!("in job {job}, "),
            _ => String::new(),
        },
        CustomPart::Reason(fault, reason) => writer.custom_reason(fault, reason),
        CustomPart::Together(clauses) => join_faults(clauses),
        CustomPart::Shift(Shift::Outcome) => {
            ". It still affects the outcome, because it changes what the clients are doing when the other faults hit".into()
        }
        CustomPart::Shift(Shift::Targets) => {
            ". It still changes what the clients are doing when the other faults hit".into()
        }
        CustomPart::Shift(Shift::Takeover) => {
            ". It still changes who takes over or when, and with that the time in the headline".into()
        }
        CustomPart::Shift(Shift::Duration) => {
            ". It still shifts later events, which changes the time in the headline".into()
        }
    }
}

impl VerdictWriter<'_> {
    fn role(&self, fault: &ObservedFault, role: FaultRole) -> String {
        let own = |holder, request| match fault.fault.target {
            Target::Client(client) | Target::Connection(client, _) if client == holder => {
                format!("its {request}")
            }
            _ => format!("{holder}’s {request}"),
        };
        match role {
            FaultRole::SurroundsHandover => String::new(),
            // A built-in scenario can have these too, so `complication` words them.
            FaultRole::StallsLeader
            | FaultRole::DropsStaleCopy
            | FaultRole::EndsJob
            | FaultRole::EndsWait => String::new(),
            FaultRole::BlocksRenewal(holder) => {
                let has_lease = self.setup.profile().has_lease();
                let request = if has_lease { "renewal" } else { "check of the lock" };
                format!(", which holds up {}", own(holder, request))
            }
            // What leads to the release may not have been told yet.
            FaultRole::BlocksRelease(holder) => {
                format!(", which will hold up {}", own(holder, "release"))
            }
            FaultRole::HidesCrash(holder) => {
                format!(", which will hide that {} closes", own(holder, "connection"))
            }
            FaultRole::Overlaps(kind) => {
                format!(
                    ", although {} would block the same messages anyway",
                    other_fault(fault, kind)
                )
            }
            FaultRole::DefersShutdown => ", which puts off its shutdown".into(),
            FaultRole::EndsRelease => ", so it stops trying to release the lock".into(),
            FaultRole::CancelsRestart => " during its shutdown, so it never restarts".into(),
            FaultRole::HandsLockOn => ". Its new process inherits the lock".into(),
            FaultRole::Prevents(class) => {
                format!(", without which {}", self.outcome_clauses(class)[0])
            }
            FaultRole::Enables(class) => {
                format!(", without which {}", self.outcome_clauses(class)[1])
            }
            FaultRole::HoldsUpTimer => ", which holds up the timer of its job".into(),
            FaultRole::ChangesOutcome => ", without which the run would end differently".into(),
            FaultRole::ResetsTimer => ", so it has to time the whole lease anew".into(),
            FaultRole::CostsServer(holder) => {
                format!(", which costs {holder} one server of its majority")
            }
            FaultRole::ProlongsLock => ", which postpones the expiry of the lease".into(),
            FaultRole::ProlongsSession => ", which postpones the end of the session".into(),
            FaultRole::EndsLock(_) if fault.fault.kind.is_clock_change() => {
                ", which brings the expiry of the lease forward".into()
            }
            FaultRole::EndsLock(holder) => {
                format!(", which will end {}", own(holder, "lock"))
            }
            FaultRole::DelaysHandover => ", which delays the handover of the lock".into(),
            FaultRole::AlsoExpiresLease(holder) => {
                format!(", which alone would let {holder}’s lease expire")
            }
            FaultRole::BlocksWaiter(waiter) => {
                format!(", which will hold up {}", own(waiter, "request for the lock"))
            }
            FaultRole::MissesJob(job) => format!(", so it cannot start job {job} in time"),
            FaultRole::StallsHolder if self.is_repeat(fault) || self.run.is_cut_short(fault) => {
                String::new()
            }
            FaultRole::StallsHolder => " while it holds the lock".into(),
            FaultRole::DelaysWork(holder, next) => {
                let end = next.map_or("its lock ends".into(), |next| other_fault(fault, next));
                format!(", so {holder} is not done before {end}")
            }
            FaultRole::OutlastsLease => ", which is enough for its lease to expire".into(),
        }
    }

    /// Returns the clauses which say that a run would have an outcome, and that it would not.
    fn outcome_clauses(&self, class: OutcomeClass) -> [&'static str; 2] {
        match class {
            OutcomeClass::Corrupted => ["a write would be lost", "no write would be lost"],
            OutcomeClass::Duplicated => {
                ["an email would be sent twice", "no email would be sent twice"]
            }
            OutcomeClass::Concurrent => [
                "two clients would work at the same time",
                "no two clients would work at the same time",
            ],
            OutcomeClass::Interrupted if self.run.workload().is_scheduled() => {
                ["a job would be missed", "no job would be missed"]
            }
            OutcomeClass::Interrupted => [
                "a leader would step down while it holds the lock",
                "no leader would step down while it holds the lock",
            ],
            _ => ["the run would end worse", "the run would end better"],
        }
    }

    /// Says that `client` restarts, and what its new process does.
    fn restart(&self, client: ClientId, process: NewProcess) -> String {
        let downtime = format_duration(process.downtime);
        let restarts =
            format!("{client} restarts {downtime} after its {}", event_noun(process.exit));
        let restarts = if process.kills_writer {
            format!(
                "{restarts}, which kills the old process while that still waits for its {}",
                self.write_noun()
            )
        } else {
            restarts
        };
        let workload = self.run.workload();
        let resumes = match (process.start, workload) {
            (ProcessStart::InheritsLock, _) => {
                return format!(
                    "{restarts} with the same identity, so its new process inherits the lock"
                );
            }
            (ProcessStart::WaitsForOldLock, _) if process.is_brief => {
                let subject = if process.kills_writer { ". The new process" } else { ", and" };
                return format!("{restarts}{subject} waits for its own old lock");
            }
            _ if process.is_brief && process.kills_writer => return restarts,
            (ProcessStart::RequestsLock, WorkloadKind::Update) if process.is_brief => {
                return format!(
                    "{client} will restart {downtime} later, and start its update again"
                );
            }
            _ if process.is_brief => return format!("{client} will restart {downtime} later"),
            (_, WorkloadKind::Cron) => "does not resume the job",
            (ProcessStart::Idles, _) => "has nothing left to do",
            (_, WorkloadKind::Update) => "has no copy of the file, so it starts the update again",
            (_, WorkloadKind::Leader) => "is only a candidate",
        };
        let waits = if process.start == ProcessStart::WaitsForOldLock {
            ". It has to wait for its own old lock, like any other client"
        } else {
            ""
        };
        format!("{restarts}. Its new process {resumes}{waits}")
    }

    /// Sums up the episodes for which no step is left.
    fn remaining_faults(&self, faults: &[ObservedFault]) -> String {
        let clauses: Vec<String> = faults.iter().map(|fault| self.observed_fault(fault)).collect();
        format!("more attempts go wrong, because {}", join_clauses(&clauses))
    }

    fn custom_reason(&self, observed: &ObservedFault, reason: HarmlessReason) -> String {
        let write = self.write_noun();
        match reason {
            // A built-in scenario can have these too, so `reason` words them.
            HarmlessReason::NoHolder | HarmlessReason::NotHolder(_) => String::new(),
            HarmlessReason::Protected(holder, Protection::SmallClockError)
                if let Some(rival) = observed.fault.target.client()
                    && rival != holder =>
            {
                format!(
                    "{rival} never asks for the lock when that would end {holder}’s lease early"
                )
            }
            HarmlessReason::Protected(holder, protection) => self.protection(holder, protection),
            HarmlessReason::WithinLease => {
                format!(
                    "the {} lease outlasts the {}",
                    self.lease(),
                    fault_noun(observed.fault.kind)
                )
            }
            HarmlessReason::RenewsDuringDelay(holder) => {
                format!(
                    "{holder} renews its lease, and still holds the lock when the {write} arrives"
                )
            }
            HarmlessReason::WriteInTime(holder) if !observed.blocks_messages() => {
                format!("the {write} still arrives before {holder}’s lock ends")
            }
            HarmlessReason::WriteInTime(holder) => {
                format!("{holder} does not need {} for its {write}", self.service.backend)
            }
            HarmlessReason::AlreadyWritten(holder) => {
                format!("{holder}’s {write} has already arrived")
            }
            HarmlessReason::LeaseSuspended => "no lease expires while it is down".into(),
            HarmlessReason::Masked(holder, kind) => {
                format!("{} keeps {holder} from renewing anyway", other_fault(observed, kind))
            }
            HarmlessReason::SameTraffic(kind) => {
                format!("{} blocks the same messages", other_fault(observed, kind))
            }
            HarmlessReason::DelaysRelease(holder) => {
                format!("{holder}’s release still gets through afterward")
            }
            HarmlessReason::RestartsLease(holder) => {
                format!("{holder}’s lease restarts afterward")
            }
            HarmlessReason::OthersRunJob => "another client runs the next job".into(),
            HarmlessReason::NoTraffic => "that blocks no message".into(),
            HarmlessReason::DelaysWaiter(waiter) => {
                format!("{waiter} is only waiting for the lock then")
            }
            HarmlessReason::OldProcess(client) => {
                format!("the lock belongs to an earlier process of {client}")
            }
            HarmlessReason::AlreadyStopped(holder) => {
                format!("{holder} has already stopped working")
            }
            HarmlessReason::SingleServer => "the lock needs only a majority of the servers".into(),
            HarmlessReason::NeverRenews(holder) => {
                format!("{holder} does not renew its lease anyway")
            }
            HarmlessReason::AlreadySent(holder) => format!("{holder} has already sent its {write}"),
            HarmlessReason::GracePeriod => {
                self.service.mechanisms.late_expiry.unwrap_or_default().into()
            }
            HarmlessReason::NoBlockedRenewal(holder) => {
                format!("that is not why {holder} loses the lock")
            }
            HarmlessReason::LockUnchanged(holder) => {
                format!("that does not cost {holder} the lock")
            }
        }
    }
}

/// Returns a noun phrase for a fault of `kind` that cannot be taken for `observed`.
fn other_fault(observed: &ObservedFault, kind: FaultKind) -> String {
    let other = if kind == observed.fault.kind { "other " } else { "" };
    format!("the {other}{}", event_noun(kind))
}

/// Joins clauses about faults. One that differs from the last only in its amount is shortened, as in
/// "A pauses for 2 s and then for 3 s".
fn join_faults(clauses: &[String]) -> String {
    let stem = |clause: &str| clause.rfind(" for ").max(clause.rfind(" by "));
    let same_stem = |one: &String, other: &String| {
        one != other
            && stem(one)
                .is_some_and(|end| other.get(..=end) == one.get(..=end) && stem(other) == Some(end))
    };
    let merged = clauses.chunk_by(same_stem).map(|group| {
        let amounts = group[1..].iter().map(|later| &later[stem(later).unwrap_or(0)..]);
        amounts.fold(group[0].clone(), |text, amount| text + " and then" + amount)
    });
    match merged.collect::<Vec<String>>().as_slice() {
        pair @ [first, _] if first.contains(" and ") => pair.join(", and "),
        clauses => join_clauses(clauses).replace(" again twice", " twice more"),
    }
}
