//! What the numbers in a report rely on. Only this module states an `Assumption`, and each once.

use locksim_analysis::assumption::Assumption;
use locksim_params::{Key, schema};
use locksim_view::text::assumption::assumed_clause;
use locksim_view::text::join_with_and;
use serde::{Deserialize, Serialize};

use super::answer::{is_prominent, requirement_name};
use super::changes::setting_name;
use super::form::format_setting_for_prose;
use crate::adviser::{Assessment, Evaluation, Requirement};
use crate::input::Input;
use crate::query::Setting;
use crate::reader::Reading;

/// The conditions of a report as sentences, each under the first part that relies on it.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Conditions {
    /// The conditions of the limits, the results and the findings.
    pub answer: Vec<String>,
    /// The conditions that the fix adds.
    pub fix: Vec<String>,
    /// The conditions of the limits that only the table has.
    pub table: Vec<String>,
}

impl Conditions {
    /// Returns what one of the sentences assumes, without the limit that it names.
    pub fn clause(sentence: &str) -> &str {
        sentence.split_once(" assumes that ").map_or(sentence, |(_, clause)| clause)
    }

    /// Names the other files from which `input` has a setting or a provider, if there are any.
    pub(super) fn add_inherited(&mut self, input: &Input) {
        let mut read = input.given().keys().filter(|key| !input.stated.contains(key));
        let file = read.find_map(|key| input.reading(key)?.file.as_ref());
        self.answer.extend(
            file.map(|file| {
                format!("This assumes that the defaults in {file} apply to this lock.")
            }),
        );
        let readings = input.found.iter().flat_map(|lock| &lock.readings);
        self.answer.extend(readings.filter(|reading| reading.key.is_none()).filter_map(
            |provider| {
                let Reading { name, file, line, .. } = provider;
                Some(format!(
                    "This assumes that {name} in {}:{line} applies to this lock.",
                    file.as_ref()?
                ))
            },
        ));
    }

    pub(super) fn of(assessment: &Assessment, has_gain: bool) -> Conditions {
        let current = &assessment.current;
        let fixed = assessment.after_fix();

        let is_in_answer = |requirement| {
            if requirement == Requirement::Partition {
                current.assumptions(requirement).contains(&Assumption::OwnLeaseTimer)
                    || current.problems().any(|finding| finding.requirement == Some(requirement))
            } else {
                is_prominent(current, requirement)
            }
        };
        let [before, after] = [current, fixed]
            .map(|lock| Some(lock.measurement(Requirement::Outage)?.limit.duration));
        let is_in_fix = |requirement| {
            is_in_answer(requirement)
                || (requirement == Requirement::Outage && (has_gain || after < before))
        };

        let mut stated = Vec::new();
        let mut state = |evaluation, conditions| new_sentences(evaluation, conditions, &mut stated);
        let mut answer = Vec::from_iter(assumed_settings(current));
        answer.extend(state(current, prominent_conditions(current, &is_in_answer)));
        let fix = state(fixed, prominent_conditions(fixed, &is_in_fix));
        let table = [current, fixed].map(|lock| state(lock, all_conditions(lock))).concat();
        Conditions { answer, fix, table }
    }
}

/// Returns the conditions that a report states outside its table, for the limits that are shown there.
fn prominent_conditions(
    evaluation: &Evaluation,
    is_shown: &dyn Fn(Requirement) -> bool,
) -> Vec<Assumption> {
    let mut conditions = Vec::new();
    for &limit in Requirement::ALL.iter().filter(|limit| is_shown(**limit)) {
        let is_worth_a_line = |assumption: &Assumption| match assumption {
            Assumption::Condition(own) => evaluation.is_stated(limit) || !own.needs_requirement(),
            _ => true,
        };
        conditions.extend(evaluation.assumptions(limit).into_iter().filter(is_worth_a_line));
    }
    if evaluation.runs_lost_by_crash().is_some() && !evaluation.is_stated(Requirement::Skew) {
        conditions.push(Assumption::AlignedTimers);
        conditions.extend(evaluation.assumptions(Requirement::Skew));
    }
    conditions
}

fn all_conditions(evaluation: &Evaluation) -> Vec<Assumption> {
    Requirement::ALL.iter().flat_map(|limit| evaluation.assumptions(*limit)).collect()
}

/// Words those of `conditions` that have not been `stated`, and adds them.
fn new_sentences(
    evaluation: &Evaluation,
    conditions: Vec<Assumption>,
    stated: &mut Vec<Assumption>,
) -> Vec<String> {
    let mut sentences = Vec::new();
    for condition in conditions {
        let relies_on_it =
            |limit: &Requirement| evaluation.assumptions(*limit).contains(&condition);
        let limits: Vec<Requirement> =
            Requirement::ALL.iter().copied().filter(relies_on_it).collect();
        let subject = match limits[..] {
            [only] => format!("For {}, this", requirement_name(only)),
            _ => "This".into(),
        };
        if !stated.contains(&condition) {
            stated.push(condition);
            sentences.push(format!("{subject} assumes that {}.", assumed_clause(condition)));
        }
    }
    sentences
}

/// Names the assumed settings on which the answer depends, if there are any.
fn assumed_settings(evaluation: &Evaluation) -> Option<String> {
    let lock = &evaluation.query.lock;
    let matters = |key: &&Key| {
        let mut shown = evaluation
            .measurements
            .iter()
            .map(|entry| entry.0)
            .filter(|requirement| is_prominent(evaluation, *requirement));
        shown.any(|requirement| evaluation.assumed_settings(requirement).any(|other| other == *key))
    };
    let describe = |key| {
        let setting = Setting::of(key, lock);
        let value = format_setting_for_prose(&setting, lock);
        if key == &schema::ABORT {
            format!("the work stops on {value}")
        } else {
            format!("{} is the default ({value})", setting_name(&setting))
        }
    };

    let keys: Vec<&Key> = evaluation.query.assumed.keys().filter(matters).collect();
    if keys.is_empty() {
        return None;
    }

    let clauses: Vec<String> = keys.iter().copied().map(describe).collect();
    let names: Vec<String> = keys.iter().map(|key| format!("{}=…", key.name)).collect();
    let names = join_with_and(&names);
    let open = if evaluation.has_open_requirement() {
        format!(" Until you state {names}, a missed requirement counts as not checked.")
    } else {
        format!(" If not, state {names} yourself.")
    };
    Some(format!("This assumes that {}.{open}", join_with_and(&clauses)))
}
