//! However the page comes by a scene, it is the same one.

use locksim_analysis::{Run, explain, explain_within, next_step};
use locksim_check::next_step::NextStep;
use locksim_model::Budget;
use locksim_params::Query;
use locksim_view::course::Position;
use locksim_view::diagram::{Action, Draft, FollowUp, Place, Runs, Scene};

use crate::support::{any_setups, link, sample, sweep};

const LONG: &str =
    "workload=leader&scenario=outage&pause=48h&clients=5&service=kubernetes&again=on";

fn assert_same(one: &Scene, other: &Scene, link: &str) {
    let traces = |it: &Scene| (it.run.trace.clone(), it.other.as_ref().map(|it| it.trace.clone()));
    assert!(traces(one) == traces(other), "{link}");
    assert_eq!(one.verdict, other.verdict, "{link}");
}

#[test]
fn a_run_in_slices_with_the_verdict_of_a_worker_is_the_run_in_one_go() {
    let others = [LONG, "compare=service:redis", "scenario=check-pause&veil=on"].map(String::from);
    for link in sample(any_setups()).take(sweep::inputs(300)).map(|it| link(&it)).chain(others) {
        let query = Query::parse(&link).0;
        let (runs, whole) = (Runs::of(&query), Scene::of(&query, Place::Page));
        let mut draft = Draft::new(runs);
        while draft.advance(7) {}
        let asked = Runs::of(&Query::parse(&runs.link()).0);
        let sliced =
            draft.finish(Place::Page, |_| Some(asked.verdict())).expect("it has a verdict");
        assert_same(&sliced, &whole, &link);
        if let Some(quick) = Scene::quick(runs, Place::Page) {
            assert_same(&quick, &whole, &link);
        }
    }
}

#[test]
fn a_budget_gives_the_whole_explanation_or_none() {
    let mut lacking = 0;
    for run in sample(any_setups()).take(sweep::inputs(1_000)).map(Run::of) {
        let whole = explain(&run);
        for steps in [1, 30, 300, 3_000] {
            let within = explain_within(&run, &Budget::of(steps));
            lacking += usize::from(within.is_none());
            assert!(within.is_none_or(|it| it == whole), "{steps} {}", link(&run.params));
        }
    }
    assert!(lacking > sweep::hits(1_000), "{lacking}");
}

#[test]
fn the_runs_of_the_lesson_are_quick_and_one_of_two_days_is_not() {
    let is_quick = |query: Query| Scene::quick(Runs::of(&query), Place::Page).is_some();
    assert!(Position::all().all(|it| is_quick(it.stop().query())));
    assert!(!is_quick(Query::parse(LONG).0));
}

#[test]
fn a_follow_up_from_a_worker_leads_to_the_run_that_was_tried() {
    for run in sample(any_setups()).take(sweep::inputs(300)).map(Run::of) {
        let sent = FollowUp::of(&Run::of(Query::parse(&link(&run.params)).0.params));
        let json = serde_json::to_string(&sent).expect("it can be written");
        assert_eq!(serde_json::from_str::<FollowUp>(&json).expect("it can be read"), sent);
        if let (NextStep::Remedy(_, _, tried), Action::Show(shown)) = (next_step(&run), sent.action)
        {
            let shown = Run::of(Query::parse(&shown).0.params);
            assert!(shown.trace.events == Run::of(tried).trace.events, "{}", link(&run.params));
        }
    }
}
