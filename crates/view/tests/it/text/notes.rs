//! Tests that a verdict has few notes, repeats nothing, and keeps those that matter.

use locksim_analysis::assumption::Assumption;
use locksim_analysis::explanation::{Note, Tone};
use locksim_analysis::{Run, explain};
use locksim_model::engine::StepBudget;
use locksim_params::Query;
use locksim_test_support::{any_setups, resolve_query, sample, sweep};
use locksim_view::text::assumption::describe_assumption;
use locksim_view::text::{log_text, verdict};

use crate::support::menus::menu_runs;
use crate::support::{assert_phrases, lesson_queries, verdict_of};

fn random_runs() -> impl Iterator<Item = Run> {
    sample(any_setups()).take(sweep::input_count(5_000)).map(|params| Run::of(&params.resolve()))
}

/// Returns whether a note is a cause, a further violation, the truncation or an assumption.
fn is_exempt(note: &Note) -> bool {
    use Note::*;
    let is_cause = matches!(
        note,
        Settings(_)
            | HarmlessFaults(_)
            | WithoutFaults(_)
            | LongWorkAlone { .. }
            | DeletedOtherKey { .. }
            | RenewedOtherKey { .. }
            | RecreatedKey(_)
            | RecurringMisses
            | LockStuck(..)
            | NoCandidates
            | NoClients
    );
    is_cause || matches!(note, Violation { .. } | Truncated | Assumption(_))
}

/// Returns the words with which a step states an assumption, if one can.
fn words_in_step(assumption: Assumption) -> Option<&'static str> {
    Some(match assumption {
        Assumption::NoRenewal => "othing renews",
        Assumption::IgnoresExpiry => "ignores the expiry",
        Assumption::BareMajority => "can reach only",
        Assumption::LaggingReplica => "has no record",
        Assumption::OwnRetryLoop => "own code",
        _ => return None,
    })
}

#[test]
fn run_has_at_most_two_optional_notes_and_keeps_its_assumptions() {
    let mut assumptions = 0;
    let late_retry = "service=shedlock&scenario=outage&fence-reads=on&renew=on&abort=on&retry-work=on&clients=5&seed=3321082321&retry=1684.458";
    let long_work = "service=redis&scenario=partition&renew=off&clients=4&seed=2574520302&token=incr&release=naive";
    let listed = [late_retry, long_work].map(|query| Run::of(&resolve_query(query)));
    for run in random_runs().chain(menu_runs()).chain(listed) {
        let explanation = explain(&run);
        let verdict = verdict(&run, &explanation);
        let (text, params) = (verdict.reason().replace('\u{a0}', " "), run.params());
        let optional = explanation.notes.iter().filter(|note| !is_exempt(note));
        assert!(optional.count() <= 2, "{params:?}\n{verdict}");
        for (index, note) in verdict.notes.iter().enumerate() {
            assert!(!verdict.notes[..index].contains(note), "{params:?}\n{verdict}");
        }
        for assumption in Assumption::of_run(&run, &StepBudget::unlimited()) {
            let in_note = text.contains(&describe_assumption(assumption).replace('\u{a0}', " "));
            let in_step = words_in_step(assumption).is_some_and(|words| text.contains(words));
            assert!(in_note || in_step, "{params:?}: {assumption:?}\n{verdict}");
            assumptions += 1;
        }
    }
    assert!(assumptions > sweep::min_hits(500), "{assumptions}");
}

#[test]
fn lucky_tone_keeps_its_reason_whatever_is_dropped() {
    let mut hits = 0;
    for run in random_runs() {
        let verdict = verdict_of(&run);
        if verdict.tone == Some(Tone::Luck) {
            let reasons = ["luck", "his time", "happen", "never resumes"];
            let has_reason = reasons.iter().any(|words| verdict.reason().contains(words));
            assert!(has_reason, "{:?}\n{verdict}", run.params());
            hits += 1;
        }
    }
    assert!(hits > sweep::min_hits(50), "{hits}");
}

#[test]
fn overwriting_leaders_have_two_notes_and_a_log_that_reports_each_loss() {
    let query = "service=shedlock&workload=leader&scenario=clock-jump&lease=5";
    let run = Run::of(Query::parse(query).0.run());
    let notes = verdict_of(&run).notes;
    let findings = notes.iter().filter(|note| !note.starts_with("This assumes"));
    assert!(findings.count() <= 2, "{}", verdict_of(&run));
    assert_phrases(&log_text(&run), &["more updates, and in each, another write is lost"], &[]);
}

#[test]
fn no_run_of_the_lesson_rests_on_an_unrealistic_assumption() {
    for query in lesson_queries() {
        let assumptions = Assumption::of_run(&Run::of(query.run()), &StepBudget::unlimited());
        assert!(
            !assumptions.iter().any(|assumption| assumption.is_unrealistic()),
            "{}",
            query.print()
        );
    }
}
