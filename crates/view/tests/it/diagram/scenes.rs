//! However the page comes by a scene, it is the same one.

use locksim_params::Query;
use locksim_test_support::{any_setups, link, sample, sweep};
use locksim_view::course::Position;
use locksim_view::diagram::{Draft, Place, Runs, Scene};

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
fn the_runs_of_the_lesson_are_quick_and_one_of_two_days_is_not() {
    let is_quick = |query: Query| Scene::quick(Runs::of(&query.resolve()), Place::Page).is_some();
    assert!(Position::all().all(|it| is_quick(*it.stop().query())));
    assert!(!is_quick(*Query::parse(LONG).0));
}
