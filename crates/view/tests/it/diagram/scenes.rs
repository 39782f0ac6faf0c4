//! However the page comes by a scene, it is the same one.

use locksim_params::Query;
use locksim_test_support::{any_setups, query_string, sample, sweep};
use locksim_view::course::LessonPosition;
use locksim_view::diagram::{PendingScene, Placement, Scene, SceneSpec};

const LONG: &str =
    "workload=leader&scenario=outage&pause=48h&clients=5&service=kubernetes&retry-work=on";

fn assert_same(one: &Scene, other: &Scene, link: &str) {
    let traces =
        |it: &Scene| (it.run.trace.clone(), it.compared.as_ref().map(|it| it.trace.clone()));
    assert!(traces(one) == traces(other), "{link}");
    assert_eq!(one.verdict, other.verdict, "{link}");
}

#[test]
fn a_run_in_slices_with_the_verdict_of_a_worker_is_the_run_in_one_go() {
    let others =
        [LONG, "compare=service:redis", "scenario=check-pause&client-view=on"].map(String::from);
    for link in
        sample(any_setups()).take(sweep::input_count(300)).map(|it| query_string(&it)).chain(others)
    {
        let query = Query::parse(&link).0;
        let (runs, whole) = (SceneSpec::of(&query), Scene::of(&query, Placement::Page));
        let mut draft = PendingScene::new(runs);
        while draft.advance(7) {}
        let asked = SceneSpec::of(&Query::parse(&runs.query_string()).0);
        let sliced =
            draft.finish(Placement::Page, |_| Some(asked.verdict())).expect("it has a verdict");
        assert_same(&sliced, &whole, &link);
        if let Some(quick) = Scene::try_quick(runs, Placement::Page) {
            assert_same(&quick, &whole, &link);
        }
    }
}

#[test]
fn the_runs_of_the_lesson_are_quick_and_one_of_two_days_is_not() {
    let is_quick =
        |query: Query| Scene::try_quick(SceneSpec::of(&query.resolve()), Placement::Page).is_some();
    assert!(LessonPosition::all().all(|it| is_quick(*it.step().query())));
    assert!(!is_quick(*Query::parse(LONG).0));
}
