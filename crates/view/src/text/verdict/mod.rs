//! The verdict: the outcome of a run, the steps that lead to it, and notes.

mod custom;
mod expiry;
mod faults;
mod headline;
mod holder;
mod notes;
mod outcome;

use std::{fmt, ptr};

use locksim_analysis::Run;
use locksim_analysis::explanation::{Episodes, Explanation, StepContent, StepKind, Tone};
use locksim_model::{Duration, Setup};
use serde::{Deserialize, Serialize};

use self::custom::CustomPart;
use super::library::renewer_name;
use super::names::{nowrap_duration, nowrap_units, sentence_case};
use super::phrases::threshold_below;
use super::precision::format_exact;
use super::services::{ServiceText, service_text};

/// A short explanation of the outcome of a run.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Verdict {
    /// The outcome, as a headline.
    pub title: String,
    /// The steps that lead to the outcome, in the order of time. At most eight.
    pub steps: Vec<VerdictStep>,
    /// Settings that matter, harmless faults, other violations, downtime and assumptions, each as a few sentences.
    pub notes: Vec<String>,
    /// The faults and settings that caused the outcome, written as they would be in a URL.
    pub causes: Vec<String>,
    /// The tone of the title, or `None` if it is neutral, as for an unknown outcome.
    pub tone: Option<Tone>,
    /// Whether the run loses an update only because its reads carry no fencing token.
    pub has_fencing_gap: bool,
}

/// One step of the explanation of a run.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct VerdictStep {
    /// A few sentences.
    pub text: String,
    /// The index in the trace of the event that the step describes.
    pub event: usize,
}

/// The note on a run that loses an update despite fencing.
const FENCING_GAP_NOTE: &str = "No update would be lost if reads carried the token too.";

impl Verdict {
    /// The placeholder for the title of a verdict that is still being computed.
    pub const PENDING_TITLE: &str = "Simulating this run …";

    /// Returns the placeholder for a verdict that is still being computed.
    pub fn pending() -> Verdict {
        Verdict {
            title: Verdict::PENDING_TITLE.into(),
            steps: Vec::new(),
            notes: Vec::new(),
            causes: Vec::new(),
            tone: None,
            has_fencing_gap: false,
        }
    }

    /// Returns whether this is the [placeholder](Verdict::pending).
    pub fn is_pending(&self) -> bool {
        self.title == Verdict::PENDING_TITLE
    }

    /// Removes the steps and the notes. The remedy for the gap in fencing stays, because without
    /// it, the headline would say that fencing does not work.
    pub(crate) fn remove_explanation(&mut self) {
        self.steps.clear();
        self.notes.clear();
        if self.has_fencing_gap {
            self.notes.push(FENCING_GAP_NOTE.into());
        }
    }

    /// Returns the steps and the notes as one paragraph.
    pub fn reason(&self) -> String {
        let steps = self.steps.iter().map(|step| &step.text);
        steps.chain(&self.notes).map(String::as_str).collect::<Vec<&str>>().join(" ")
    }

    /// Returns the numbered steps and then the notes, one per line.
    pub fn lines(&self) -> impl Iterator<Item = String> {
        let steps = (1..).zip(&self.steps).map(|(number, step)| format!("{number}. {}", step.text));
        steps.chain(self.notes.iter().cloned())
    }
}

/// Formats the verdict as plain text: the title with its tone, the numbered steps and the notes, one per
/// line.
impl fmt::Display for Verdict {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.tone {
            Some(tone) => writeln!(out, "{} [{}]", self.title, tone.name())?,
            None => writeln!(out, "{}", self.title)?,
        }
        self.lines().try_for_each(|line| writeln!(out, "  {line}"))
    }
}

/// Puts the explanation of a run into words.
pub fn verdict(run: &Run, explanation: &Explanation) -> Verdict {
    write_verdict(run, explanation, Some(custom::word))
}

/// Returns the [`verdict`] on a built-in scenario. A program that calls only this function does not
/// contain the words for the user's own faults.
pub(crate) fn built_in_verdict(run: &Run, explanation: &Explanation) -> Verdict {
    write_verdict(run, explanation, None)
}

fn write_verdict(
    run: &Run,
    explanation: &Explanation,
    word_custom: Option<CustomWording>,
) -> Verdict {
    let Explanation { diagnosis, tone, episodes, notes, has_fencing_gap, .. } = explanation;
    let setup = run.setup();
    let writer = VerdictWriter {
        run,
        setup,
        episodes,
        service: service_text(setup.service.kind()),
        renewer: renewer_name(run.params()),
        word_custom,
    };

    let steps = episodes.numbered_steps().into_iter().map(|step| VerdictStep {
        text: nowrap_units(&writer.numbered_step(&step.content)),
        event: step.event,
    });
    let notes = notes.iter().map(|note| writer.note(note));
    let causes = diagnosis.causes().into_iter().map(|cause| cause.to_query_text(&run.resolved));
    Verdict {
        title: writer.title(explanation),
        steps: steps.collect(),
        notes: notes.map(|note| nowrap_units(&note)).collect(),
        causes: causes.collect(),
        tone: *tone,
        has_fencing_gap: *has_fencing_gap,
    }
}

/// Returns the verdict for the client view, which shows only what client A knows.
pub fn client_view_verdict(run: &Run) -> Verdict {
    let has_stopped = run.attempts().any(|attempt| {
        attempt.aborted.is_some() || attempt.crashed_at.or(attempt.shut_down_at).is_some()
    });
    let title = match run.last_write_reply() {
        Some((_, true)) if !has_stopped => "To A, everything looks fine.",
        Some((_, false)) => "A’s write is rejected.",
        Some((_, true)) | None => "This is all A knows.",
    };
    Verdict {
        title: title.into(),
        steps: Vec::new(),
        notes: vec!["Client A sees only its own actions and the replies it receives.".into()],
        causes: Vec::new(),
        tone: None,
        has_fencing_gap: false,
    }
}

/// Returns a verdict that says how long client A can safely pause. `duration` is the shortest pause
/// that loses data.
pub fn loss_threshold_verdict(duration: Duration, verdict: &Verdict) -> Verdict {
    let note = "This applies to a pause that starts at this point. At a different time, a shorter \
                pause may be enough to lose data.";
    Verdict {
        title: format!("Less than {}.", nowrap_duration(&format_exact(threshold_below(duration)))),
        steps: Vec::new(),
        notes: vec![note.into()],
        has_fencing_gap: false,
        ..verdict.clone()
    }
}

type CustomWording = fn(&VerdictWriter, CustomPart) -> String;

/// The context in which the parts of a verdict are worded.
struct VerdictWriter<'a> {
    run: &'a Run,
    setup: &'a Setup,
    episodes: &'a Episodes,
    service: &'static ServiceText,
    /// What renews a lease, as in "A’s *library*".
    renewer: &'static str,
    /// What words the parts of a custom run, unless the run is known to have none.
    word_custom: Option<CustomWording>,
}

impl VerdictWriter<'_> {
    fn custom(&self, part: CustomPart) -> String {
        self.word_custom.map_or_default(|word| word(self, part))
    }

    /// Returns what a client sends to storage.
    fn write_noun(&self) -> &'static str {
        if self.run.workload().is_scheduled() { "email" } else { "write" }
    }

    /// Returns the words that mark a step as lucky, unless a safeguard makes luck unnecessary.
    fn by_luck(&self) -> &'static str {
        if self.run.is_safe_at_any_timing() { "" } else { "by luck, " }
    }

    fn numbered_step(&self, content: &StepContent) -> String {
        let (chain, parts) = match content {
            StepContent::Parts(chain, parts) => (chain, parts),
            StepContent::Rest(faults) => return sentence(&self.custom(CustomPart::Rest(faults))),
        };
        let sentences = parts.iter().enumerate().map(|(index, part)| {
            let link = match (&part.kind, parts[..index].last().map(|last| &last.kind)) {
                (StepKind::Complication(fault, _), _)
                    if self.run.is_deferred(fault) || self.ends_told_pause(fault) =>
                {
                    ""
                }
                // A lock survives for a whole span of time, which the next fault may fall into.
                (StepKind::Complication(..), Some(StepKind::LockKept(..))) => "meanwhile, ",
                (StepKind::Complication(..), Some(_)) => "then ",
                _ => "",
            };
            sentence(&format!("{link}{}", self.part(&part.kind)))
        });
        let text = sentences.collect::<Vec<String>>().join(" ");

        // The episodes of different jobs would otherwise read as one story.
        let begins_episode =
            !self.episodes.others.is_empty() && ptr::eq(parts[0], chain.parts()[0]);
        let job = chain.tenure.and_then(|index| self.run.attempt_for_tenure(index).period);
        // A fault such as a clock change can begin several jobs before it has an effect.
        let current = self.run.job_due_at(parts[0].event);
        match job {
            Some(job) if begins_episode && parts[0].fault().is_some() && current == Some(job) => {
                format!("Job {job}: {text}")
            }
            _ => text,
        }
    }

    fn part(&self, kind: &StepKind) -> String {
        match *kind {
            StepKind::Fault(fault) => self.observed_fault(&fault),
            StepKind::Complication(fault, role) => self.complication(&fault, role),
            StepKind::Restart(client, process) => self.custom(CustomPart::Restart(client, process)),
            StepKind::JobMissed(job) => format!(
                "nobody retries job {job}, so its email is never {}",
                self.missing_step(job..=job)
            ),
            StepKind::Disruption(holder, disruption) => self.disruption(holder, disruption),
            StepKind::LockEnd(holder, end) => self.lock_end(holder, end),
            StepKind::LockKept(holder, protection) => self.lock_kept(holder, protection),
            StepKind::LockStuck(holder, protection) => self.lock_stuck(holder, protection),
            StepKind::Rival(client, ref rival) => self.rival(client, rival),
            StepKind::Ending(client, ending) => self.ending(client, ending),
        }
    }
}

/// Turns a clause into a sentence.
fn sentence(clause: &str) -> String {
    sentence_case(clause.trim_end_matches('.')) + "."
}
