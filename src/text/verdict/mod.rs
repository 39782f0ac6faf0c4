//! The explanation of a run in words.

mod causes;
mod harmless;
mod harms;

use super::phrases::{number, owners, seconds};
use crate::analysis::Run;
use crate::analysis::explanation::{Account, Case, Evidence, Explanation, Stranded};
use crate::sim::{ClientId, Duration, Ending, Property, Time};
use causes::clauses;

/// The end of a run in a few sentences.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Verdict {
    /// What became of the data.
    pub title: String,
    /// Why. It names every cause.
    pub reason: String,
    /// The causes as a link writes them.
    pub causes: Vec<String>,
    /// Whether real harm was done: lost data, a duplicate, or work that did not get done.
    pub is_bad: bool,
}

/// Words the explanation of a run.
pub fn verdict(run: &Run, explanation: &Explanation) -> Verdict {
    let Explanation { diagnosis, main, others } = explanation;
    let (Finale { title, mut reason }, worst) = match main {
        Account::Harm { case, conditions } => {
            let also =
                conditions.as_ref().map(|it| format!(" Also, {}.", clauses(it, &run.params)));
            let reason = harms::reason(run, case) + &also.unwrap_or_default() + harms::price(case);
            (Finale { title: harms::title(run, case) + ".", reason }, Some(&case.finding))
        }
        Account::Unknown => (Finale::new("The end is not known.", "Nothing is lost so far."), None),
        Account::Harmless(harmless) => (harmless::finale(run, *harmless), None),
    };
    for other @ Case { finding, blame, .. } in others {
        let title = harms::title(run, other);
        if worst.is_none_or(|worst| worst.causes != finding.causes) {
            reason += &format!(" {title}: {}.", clauses(blame, &run.params));
            let stays_in_pool = matches!(
                other.evidence,
                Evidence::Stuck(Some(Stranded::InPool))
                    | Evidence::Missed { stays_in_pool: true, .. }
            );
            if stays_in_pool && run.workload().is_scheduled() {
                reason += &harms::stranded(Stranded::InPool);
            }
        } else if finding.harm != Property::LateWrite || diagnosis.class.is_harmful() {
            reason += &format!(" {title}.");
        }
    }
    if run.trace.outcome.ending == Ending::CutShort {
        reason +=
            &format!(" The run is cut short after {}.", seconds(run.trace.end.since(Time::ZERO)));
    }
    let causes = diagnosis.causes().iter().map(|cause| cause.print(&run.params)).collect();
    Verdict { title, reason, causes, is_bad: diagnosis.class.is_harmful() }
}

/// The answer to the question how long A's fault may last, if this length is the first that loses
/// data. It takes the place of a verdict.
pub fn shortest_loss(length: Duration, verdict: &Verdict) -> Verdict {
    Verdict {
        title: format!("Less than {}.", seconds(length.round_up(Duration::from_millis(100)))),
        reason: "That holds for a freeze at this moment. At another moment, a shorter one can be enough.".into(),
        ..verdict.clone()
    }
}

/// The main part of a verdict.
struct Finale {
    title: String,
    reason: String,
}

impl Finale {
    fn new(title: impl Into<String>, reason: impl Into<String>) -> Finale {
        Finale { title: title.into(), reason: reason.into() }
    }
}

/// "A’s data", at the beginning of a sentence.
fn data_of(clients: &[ClientId]) -> String {
    match clients.len() {
        0..=2 => format!("{} data", owners(clients)),
        many => format!("The data of {} clients", number(many)),
    }
}
