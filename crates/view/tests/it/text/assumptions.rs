//! Tests that a run names what it assumes, and only that.

use locksim_analysis::Run;
use locksim_model::causes::Causes;
use locksim_params::Query;
use locksim_test_support::{parse_query, seconds};
use locksim_view::diagram::Question;
use locksim_view::text::{client_view_verdict, log_text, run_summary};

use crate::support::menus::menu_runs;
use crate::support::{assert_phrases, verdict_of};

#[test]
fn patroni_runs_with_the_ttl_that_it_announces() {
    let run = Run::of(Query::parse("library=patroni&lease=10&scenario=crash").0.run());
    assert_eq!(run.setup().granted_lease(), seconds(20));
    assert_phrases(&run_summary(&run), &["Patroni raises it to 20 s"], &[]);
    assert_phrases(
        &format!("{}{}", verdict_of(&run), log_text(&run)),
        &["20 s lease expires"],
        &["10 s lease"],
    );
}

#[test]
fn client_view_has_no_cause_assumption_or_tone() {
    for run in menu_runs() {
        let view = run.client_view();
        let verdict = client_view_verdict(&view);
        assert_eq!((&view.trace.causes, verdict.tone), (&Causes::default(), None));
        assert_phrases(
            &format!("{}{verdict}{}", run_summary(&view), log_text(&view)),
            &[],
            &["This assumes", "renewal", "is missed", "release is"],
        );
    }
}

#[test]
fn question_about_the_holder_has_no_causes() {
    let query = parse_query("service=redis&scenario=clock-jump&quiz=holder");
    let run = Question::new(&Run::of(query.run()), query.view.quiz.expect("the query has a quiz"))
        .redacted_run;
    assert_eq!(run.trace.causes, Causes::default());
    assert!(run.tenures.iter().all(|tenure| tenure.end.is_none()));
}
