//! What the numbers in a report rely on. Only this module states a `Condition`, and each once.

use locksim_params::library::{ALIGNED_TIMERS, Condition};
use locksim_params::{DEPLOYMENT_KEYS, Key, schema};
use locksim_view::text::join_with_and;
use locksim_view::text::limits::describe_deployment;
use serde::{Deserialize, Serialize};

use super::answer::{is_prominent, requirement_name};
use super::changes::setting_name;
use super::form::format_setting_for_prose;
use crate::adviser::{Assessment, Evaluation, FindingId, Requirement, UncheckedReason};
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
        let read = input.given().keys().filter(|key| !input.stated.contains(key));
        let is_fact = |key: &&Key| {
            DEPLOYMENT_KEYS.contains(key) || [&schema::TICK, &schema::MAX_SESSION].contains(key)
        };
        let file =
            read.filter(|key| !is_fact(key)).find_map(|key| input.reading(key)?.file.as_ref());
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
                current.problems().any(|finding| finding.requirement == Some(requirement))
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
        answer.extend(deployment(current));
        answer.extend(state(current, prominent_conditions(current, &is_in_answer)));
        let fix = state(fixed, prominent_conditions(fixed, &is_in_fix));
        let table = [current, fixed].map(|lock| state(lock, all_conditions(lock))).concat();
        Conditions { answer, fix, table }
    }
}

/// Says for which deployment the limits of the answer hold, unless the report asks about that anyway.
fn deployment(evaluation: &Evaluation) -> Option<String> {
    let is_asked = evaluation.unconfirmed().contains(&schema::STANDBY)
        || evaluation.finding(FindingId::LocalCache).is_some()
        || evaluation.skipped.iter().any(|entry| entry.1 == UncheckedReason::UnknownCache);
    if is_asked {
        return None;
    }
    let mut shown =
        evaluation.measurements.iter().filter(|entry| is_prominent(evaluation, entry.0));
    shown.find_map(|(requirement, measured)| {
        describe_deployment(&measured.base, requirement.limit_kind()?)
    })
}

/// Returns the conditions that a report states outside its table, for the limits that are shown there.
fn prominent_conditions(
    evaluation: &Evaluation,
    is_shown: &dyn Fn(Requirement) -> bool,
) -> Vec<&'static Condition> {
    let mut conditions = Vec::new();
    for &limit in Requirement::ALL.iter().filter(|limit| is_shown(**limit)) {
        let is_worth_a_line =
            |condition: &&Condition| evaluation.is_stated(limit) || !condition.needs_requirement;
        conditions.extend(evaluation.conditions(limit).into_iter().filter(is_worth_a_line));
    }
    if evaluation.runs_lost_by_crash().is_some() && !evaluation.is_stated(Requirement::Skew) {
        conditions.push(&ALIGNED_TIMERS);
    }
    conditions
}

fn all_conditions(evaluation: &Evaluation) -> Vec<&'static Condition> {
    Requirement::ALL.iter().flat_map(|limit| evaluation.conditions(*limit)).collect()
}

/// Words those of `conditions` that have not been `stated`, and adds them.
fn new_sentences(
    evaluation: &Evaluation,
    conditions: Vec<&'static Condition>,
    stated: &mut Vec<&'static Condition>,
) -> Vec<String> {
    let mut sentences = Vec::new();
    for condition in conditions {
        let relies_on_it = |limit: &Requirement| evaluation.conditions(*limit).contains(&condition);
        let limits: Vec<Requirement> =
            Requirement::ALL.iter().copied().filter(relies_on_it).collect();
        let subject = match limits[..] {
            [only] => format!("For {}, this", requirement_name(only)),
            _ => "This".into(),
        };
        if !stated.contains(&condition) {
            stated.push(condition);
            sentences.push(format!("{subject} assumes that {}.", condition.clause));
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
            "no listener stops the work".into()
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
