//! The sentences about faults that are not the main one of an episode: complications, restarts, the
//! episodes that have no step of their own, and harmless faults.

use locksim_analysis::explanation::{
    FaultRole, HarmlessFault, HarmlessReason, NewProcess, ProcessStart, Shift,
};
use locksim_model::causes::ObservedFault;
use locksim_model::{
    ClientId, Duration, Fault, FaultKind, OutcomeClass, RenewalPolicy, Route, RunEndReason, Start,
    Target, Time, WorkloadKind,
};

use super::{VerdictWriter, sentence};
use crate::text::faults::{fault_noun, route_name};
use crate::text::names::format_instant;
use crate::text::phrases::{format_duration, join_clauses, spell_number};

impl VerdictWriter<'_> {
    /// Says that a further fault occurs, and what it does to its episode.
    pub(super) fn complication(&self, fault: &ObservedFault, role: Option<FaultRole>) -> String {
        let own = |holder, request| match fault.fault.target {
            Target::Client(client) | Target::Connection(client, _) if client == holder => {
                format!("its {request}")
            }
            _ => format!("{holder}’s {request}"),
        };
        let effect = match role {
            None | Some(FaultRole::SurroundsHandover) => String::new(),
            Some(FaultRole::BlocksRenewal(holder)) => {
                let has_lease = self.setup.profile().has_lease();
                let request = if has_lease { "renewal" } else { "check of the lock" };
                format!(", which holds up {}", own(holder, request))
            }
            // What leads to the release may not have been told yet.
            Some(FaultRole::BlocksRelease(holder)) => {
                format!(", which will hold up {}", own(holder, "release"))
            }
            Some(FaultRole::HidesCrash(holder)) => {
                format!(", which will hide that {} closes", own(holder, "connection"))
            }
            Some(FaultRole::EndsRelease) => ", so it stops trying to release the lock".into(),
            Some(FaultRole::CancelsRestart) => " during its shutdown, so it never restarts".into(),
            Some(FaultRole::HandsLockOn) => ". Its new process inherits the lock".into(),
            Some(FaultRole::Prevents(class)) => {
                format!(", without which {}", self.outcome_clauses(class)[0])
            }
            Some(FaultRole::Enables(class)) => {
                format!(", without which {}", self.outcome_clauses(class)[1])
            }
            Some(FaultRole::HoldsUpTimer) => ", which holds up the timer of its job".into(),
            Some(FaultRole::ChangesOutcome) => {
                ", without which the run would end differently".into()
            }
            Some(FaultRole::ResetsTimer) => ", so it has to time the whole lease anew".into(),
            Some(FaultRole::CostsServer(holder)) => {
                format!(", which costs {holder} one server of its majority")
            }
            Some(FaultRole::ProlongsLock) => ", which postpones the expiry of the lease".into(),
            Some(FaultRole::EndsLock(holder)) => {
                format!(", which will end {}", own(holder, "lock"))
            }
            Some(FaultRole::EndsJob) => ", so it never sends its email".into(),
            Some(FaultRole::DelaysHandover) => ", which delays the handover of the lock".into(),
            Some(FaultRole::BlocksWaiter(waiter)) => {
                format!(", which will hold up {}", own(waiter, "request for the lock"))
            }
            Some(FaultRole::MissesJob(job)) => format!(", so it cannot start job {job} in time"),
            Some(FaultRole::StallsHolder) if self.is_repeat(fault) => String::new(),
            Some(FaultRole::StallsHolder) => " while it holds the lock".into(),
            Some(FaultRole::StallsLeader) => ", which holds up the work".into(),
            Some(FaultRole::DropsStaleCopy) => ", so it never writes its stale copy".into(),
            Some(FaultRole::EndsWait) => " before it has acquired the lock".into(),
        };
        self.further_fault(fault) + &effect
    }

    /// Returns whether a step has named an earlier fault of the same kind and target.
    fn is_repeat(&self, fault: &ObservedFault) -> bool {
        self.episodes.faults().any(|other| {
            other.event < fault.event && other.fault.has_same_kind_and_target(&fault.fault)
        })
    }

    /// Describes a fault so that it cannot be taken for one that a step has named.
    fn further_fault(&self, fault: &ObservedFault) -> String {
        let has_own_ending = fault.fault.restarts_client() || !self.in_all(fault).is_empty();
        let again = if self.is_repeat(fault) && !has_own_ending { " again" } else { "" };
        self.observed_fault(fault) + again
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
    pub(super) fn restart(&self, client: ClientId, process: NewProcess) -> String {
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
    pub(super) fn remaining_faults(&self, faults: &[ObservedFault]) -> String {
        let clauses: Vec<String> = faults.iter().map(|fault| self.observed_fault(fault)).collect();
        format!("more attempts go wrong, because {}", join_clauses(&clauses))
    }

    /// Returns the note that lists the harmless faults, each with its reason.
    pub(super) fn harmless_faults(&self, faults: &[HarmlessFault]) -> String {
        let mut text = match faults.len() {
            1 => "one fault is harmless".into(),
            count => format!("{} faults are harmless", spell_number(count)),
        };
        if self.run.trace.outcome.ending == RunEndReason::Truncated {
            text += " as far as the run goes";
        } else if faults.iter().any(|fault| matches!(fault, HarmlessFault::Shifts(..))) {
            text += if faults.len() == 1 { " in itself" } else { " in themselves" };
        }
        text += ".";

        // Faults with the same reason share a sentence.
        let mut groups: Vec<(Vec<String>, String)> = Vec::new();
        for fault in faults {
            let (subject, reason) = self.harmless_fault(fault);
            match groups.iter_mut().find(|(_, other)| *other == reason) {
                Some((subjects, _)) if matches!(fault, HarmlessFault::Survived(..)) => {
                    subjects.push(subject)
                }
                _ => groups.push((vec![subject], reason)),
            }
        }
        for (subjects, reason) in groups {
            text += " ";
            text += &sentence(&(join_faults(&subjects) + &reason));
        }
        text
    }

    /// Returns the two halves of the sentence about a harmless fault: the fault, and the reason.
    fn harmless_fault(&self, fault: &HarmlessFault) -> (String, String) {
        match *fault {
            HarmlessFault::Survived(observed, reason) => {
                (self.further_fault(&observed), format!(", but {}", self.reason(&observed, reason)))
            }
            HarmlessFault::Shifts(observed, reason, shift) => {
                let (subject, reason) =
                    self.harmless_fault(&HarmlessFault::Survived(observed, reason));
                let effect = match shift {
                    Shift::Outcome => {
                        "affects the outcome, because it changes what the clients are doing when the other faults hit"
                    }
                    Shift::Duration => {
                        "shifts later events, which changes the time in the headline"
                    }
                };
                (subject, format!("{reason}. It still {effect}"))
            }
            HarmlessFault::Inactive(fault, exited) => {
                let at = if let Start::At(at) = fault.start { at } else { Time::ZERO };
                let reason = match (exited, fault.target) {
                    _ if fault.extent.amount() == Some(Duration::ZERO) => String::new(),
                    (Some(client), _) if self.run.attempt_at(client, at).exited_at().is_none() => {
                        format!(", because {client} has already finished")
                    }
                    (None, _) if at > self.run.trace.end => ", because the run ends sooner".into(),
                    (Some(client), _) => format!(", because {client} is not running then"),
                    (None, Target::Message(..)) => ", because no such message follows".into(),
                    (None, _) => String::new(),
                };
                (self.fault_name(&fault), format!(" never takes effect{reason}"))
            }
        }
    }

    /// Returns a noun phrase for a fault, such as "A’s pause at 3 s".
    fn fault_name(&self, fault: &Fault) -> String {
        let noun = event_noun(fault.kind);
        let name = match fault.target {
            Target::Message(client, Route::ToStorage) => {
                format!("the {noun} of {client}’s {}", self.write_noun())
            }
            Target::Message(client, route) => {
                format!("the {noun} of {}", route_name(client, route, self.setup))
            }
            Target::Client(client) | Target::Connection(client, _) => format!("{client}’s {noun}"),
            Target::Server(_) | Target::Service => format!("the {noun}"),
        };
        match fault.start {
            // A rounded time could be that of another fault.
            Start::At(at) => format!("{name} at {}", format_instant(at)),
            Start::After { .. } => name,
        }
    }

    fn reason(&self, observed: &ObservedFault, reason: HarmlessReason) -> String {
        let write = self.write_noun();
        match reason {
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
                format!("{holder} still holds the lock when the {write} arrives")
            }
            HarmlessReason::WriteInTime(holder) => {
                format!("{holder} does not need {} for its {write}", self.service.backend)
            }
            HarmlessReason::AlreadyWritten(holder) => {
                format!("{holder}’s {write} has already arrived")
            }
            HarmlessReason::LeaseSuspended => "no lease expires while it is down".into(),
            HarmlessReason::Masked(holder, kind) => {
                format!("the {} already keeps {holder} from renewing", fault_noun(kind))
            }
            HarmlessReason::DelaysRelease(holder) => {
                format!("{holder}’s release still gets through afterward")
            }
            HarmlessReason::RestartsLease(holder) => {
                format!("{holder}’s lease is timed anew afterward")
            }
            HarmlessReason::NoTraffic => "that blocks no message".into(),
            HarmlessReason::DelaysWaiter(waiter) => {
                format!("{waiter} is only waiting for the lock then")
            }
            HarmlessReason::NotHolder(client) => format!("{client} does not hold the lock then"),
            HarmlessReason::OldProcess(client) => {
                format!("the lock belongs to an earlier process of {client}")
            }
            HarmlessReason::AlreadyStopped(holder) => {
                format!("{holder} has already stopped working")
            }
            HarmlessReason::NoHolder => "no holder is affected".into(),
            HarmlessReason::NoBlockedRenewal(holder) => match self.setup.clients[holder].renewal {
                RenewalPolicy::Never
                    if self.setup.profile().expires()
                        && observed.fault.kind != FaultKind::Restart
                        && !observed.fault.kind.is_clock_change() =>
                {
                    format!("{holder} does not renew its lease anyway")
                }
                _ => format!("that is not why {holder} loses the lock"),
            },
            HarmlessReason::LockUnchanged(holder) => {
                format!("that does not cost {holder} the lock")
            }
        }
    }
}

/// Returns the noun for the start of a fault, where [`fault_noun`] is that for its duration.
fn event_noun(kind: FaultKind) -> &'static str {
    match kind {
        FaultKind::Crash => "crash",
        FaultKind::Shutdown => "shutdown",
        FaultKind::MessageLoss => "loss",
        FaultKind::ClockJump | FaultKind::ClockRollback => "clock change",
        FaultKind::SplitBrain => "stay on the old primary",
        FaultKind::Revoke => "revocation",
        FaultKind::ReleaseFailure => "failing release",
        kind => fault_noun(kind),
    }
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
    join_clauses(&merged.collect::<Vec<String>>())
}
