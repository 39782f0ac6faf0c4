//! The sentences about faults that are not the main one of an episode: complications and harmless faults.

use locksim_analysis::explanation::{FaultRole, HarmlessFault, HarmlessReason};
use locksim_model::causes::ObservedFault;
use locksim_model::{Duration, Fault, Route, RunEndReason, Start, Target, Time};

use super::custom::CustomPart;
use super::{VerdictWriter, sentence};
use crate::text::faults::{event_noun, route_name};
use crate::text::names::format_instant;
use crate::text::phrases::spell_number;

impl VerdictWriter<'_> {
    /// Says that a further fault occurs, and what it does to its episode.
    pub(super) fn complication(&self, fault: &ObservedFault, role: Option<FaultRole>) -> String {
        let effect = match role {
            None => String::new(),
            Some(FaultRole::StallsLeader) => ", which holds up the work".into(),
            Some(FaultRole::DropsStaleCopy) => ", so it never writes its stale copy".into(),
            Some(FaultRole::EndsJob) => ", so it never sends its email".into(),
            Some(FaultRole::EndsWait) => " before it has acquired the lock".into(),
            Some(role) => self.custom(CustomPart::Role(fault, role)),
        };
        self.further_fault(fault) + &effect
    }

    /// Returns whether a step has named an earlier fault of the same kind and target.
    pub(super) fn is_repeat(&self, fault: &ObservedFault) -> bool {
        self.episodes.faults().any(|other| {
            other.event < fault.event && other.fault.has_same_kind_and_target(&fault.fault)
        })
    }

    /// Returns whether `fault` is a crash during a pause that a step has named.
    pub(super) fn ends_told_pause(&self, fault: &ObservedFault) -> bool {
        self.episodes.faults().any(|pause| fault.cuts_short(&pause))
    }

    /// Describes a fault so that it cannot be taken for one that a step has named.
    fn further_fault(&self, fault: &ObservedFault) -> String {
        // Faults of different sizes cannot be confused.
        let has_size = fault.fault.extent.amount().is_some();
        let is_same = |other: ObservedFault| {
            other.event < fault.event
                && other.fault.has_same_kind_and_target(&fault.fault)
                && (!has_size || other.fault.extent == fault.fault.extent)
        };
        let has_own_ending = fault.fault.restarts_client()
            || self.run.is_cut_short(fault)
            || !self.in_all(fault).is_empty();
        let recurs = !has_own_ending && self.episodes.faults().any(is_same);
        let start = if self.run.is_deferred(fault) {
            "once it resumes, "
        } else if self.ends_told_pause(fault) {
            "still paused, "
        } else {
            ""
        };
        format!("{start}{}{}", self.observed_fault(fault), if recurs { " again" } else { "" })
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
            let subject = match subjects.as_slice() {
                [only] => only.clone(),
                several => self.custom(CustomPart::Together(several)),
            };
            text += " ";
            text += &sentence(&(subject + &reason));
        }
        text
    }

    /// Returns the two halves of the sentence about a harmless fault: the fault, and the reason.
    fn harmless_fault(&self, fault: &HarmlessFault) -> (String, String) {
        match *fault {
            HarmlessFault::Survived(observed, reason) => {
                let fault =
                    self.custom(CustomPart::Occasion(&observed)) + &self.further_fault(&observed);
                (fault, format!(", but {}", self.reason(&observed, reason)))
            }
            HarmlessFault::Shifts(observed, reason, shift) => {
                let (subject, reason) =
                    self.harmless_fault(&HarmlessFault::Survived(observed, reason));
                (subject, reason + &self.custom(CustomPart::Shift(shift)))
            }
            HarmlessFault::Inactive(fault, exited) => {
                let at = if let Start::At(at) = fault.start { at } else { Time::ZERO };
                let reason = match (exited, fault.target) {
                    _ if fault.extent.amount() == Some(Duration::ZERO) => String::new(),
                    (Some(client), _) if self.run.attempt_at(client, at).exited_at().is_none() => {
                        format!(", because {client} has already finished")
                    }
                    (None, _) if at > self.run.trace.end => ", because the run ends sooner".into(),
                    // A delay would wait for the message of a new process.
                    (_, Target::Message(..)) => ", because no such message follows".into(),
                    (Some(client), _) => format!(", because {client} is not running then"),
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
        match reason {
            HarmlessReason::NoHolder => "no holder is affected".into(),
            HarmlessReason::NotHolder(client) => format!("{client} does not hold the lock then"),
            _ => self.custom(CustomPart::Reason(observed, reason)),
        }
    }
}
