//! Tests that the summary sentence mentions every setting that affects a run, and that the alt
//! text stays short.

use locksim_analysis::Run;
use locksim_analysis::assumption::Assumption;
use locksim_analysis::diagnosis::{Cause, diagnose, without_causes};
use locksim_model::{ServiceKind, WorkloadKind};
use locksim_params::library::LibraryId;
use locksim_params::presets::{ChoiceTracker, UserChoice};
use locksim_params::{KEYS, Key, Params, Query, Scenario, schema};
use locksim_test_support::{
    any_setups, query_string, resolve_query, run, run_query, sample, sweep,
};
use locksim_view::diagram::Scene;
use locksim_view::text::run_summary;
use proptest::prelude::*;

use crate::support::Analyze as _;

use crate::support::lesson_queries;

/// Values that a user can enter.
static USER_VALUES: [(&Key, &str); 8] = [
    (&schema::LEASE, "none"),
    (&schema::LEASE, "15"),
    (&schema::LEASE, "7"),
    (&schema::PAUSE, "30"),
    (&schema::PAUSE, "8"),
    (&schema::EVERY, "90"),
    (&schema::STORAGE, "conditional"),
    (&schema::DEADLINE, "2"),
];

fn summary(params: Params) -> String {
    run_summary(&Run::of(&params.resolve())).replace('\u{a0}', " ")
}

/// Returns whether the summary would change if `key` had its default value.
fn is_in_summary(params: Params, key: &Key) -> bool {
    let mut with_default = Query::from(params);
    (key.set)(&mut with_default, key.default_value());
    summary(params) != summary(with_default.params)
}

#[test]
fn summary_mentions_every_changed_setting_that_user_did_not_enter() {
    let steps = prop::collection::vec((0..4_usize, any::<prop::sample::Index>()), 1..8);
    let lesson_steps = lesson_queries().map(|query| query.params);
    let starts: Vec<Params> =
        lesson_steps.chain(LibraryId::ALL.iter().map(|it| it.default_params())).collect();
    for (mut params, steps) in
        sample((prop::sample::select(starts), steps)).take(sweep::input_count(1_500))
    {
        let mut tracker = ChoiceTracker::default();
        let mut entered: Vec<&Key> = Vec::new();
        for (kind, which) in steps {
            params = match kind {
                0 => tracker.apply(&params, UserChoice::Service(*which.get(ServiceKind::ALL))),
                1 => tracker.apply(&params, UserChoice::Workload(*which.get(WorkloadKind::ALL))),
                2 => tracker.apply(
                    &params,
                    UserChoice::Scenario(*which.get(&Scenario::for_workload(params.workload))),
                ),
                _ => {
                    let (key, input) = *which.get(&USER_VALUES);
                    entered.push(key);
                    tracker.apply(
                        &params,
                        UserChoice::Value(
                            key,
                            key.kind.parse(input).expect("the value should be valid"),
                        ),
                    )
                }
            };
            let printed = query_string(&params);
            for name in printed.split('&').filter_map(|pair| Some(pair.split_once('=')?.0)) {
                let key = KEYS.iter().find(|key| key.name == name).expect("the key should exist");
                assert!(entered.contains(key) || is_in_summary(params, key), "{name} in {printed}");
            }
        }
    }
}

#[test]
fn removing_any_cause_changes_summary() {
    let mut causes = 0;
    // The page has no control for `using`, which is a cause here.
    let regression = resolve_query(
        "library=node-redlock&workload=leader&scenario=custom&interval=0.867&using=off&nodes=7\
         &faults=hang:A:10.75:18.464,drop:service:0.75:5.75&silence-timeout=0.298975&tries=unlimited",
    );
    let random =
        sample(any_setups()).take(sweep::input_count(1_500)).map(|params| params.resolve());
    for run in random.chain([regression]).map(|run| Run::of(&run)) {
        let (params, custom) = (*run.params(), *run.resolved.to_custom().params());
        for finding in diagnose(&run.resolved, &run.trace).violations {
            for cause in finding.causes.into_iter().chain(finding.conditions) {
                let is_named = match cause {
                    // A job that waits by default has no other value to go back to.
                    Cause::Setting(key)
                        if *key == schema::MAX_WAIT && params.max_wait.is_none() =>
                    {
                        summary(params).contains("A job waits")
                    }
                    Cause::Setting(key)
                        if (key.is_relevant)(&params) && params.get(key) == custom.get(key) =>
                    {
                        is_in_summary(params, key)
                    }
                    // The cause comes from the scenario.
                    _ if params.scenario != Scenario::Custom => {
                        is_in_summary(params, &schema::SCENARIO)
                            || params.scenario == Scenario::Pause
                                && summary(params).contains("A pauses")
                    }
                    _ => {
                        summary(params)
                            != summary(*without_causes(&run.resolved, &[cause]).params())
                    }
                };
                assert!(
                    is_named,
                    "{} in {}: {}",
                    cause.to_query_text(&run.resolved),
                    query_string(&params),
                    summary(params)
                );
                causes += 1;
            }
        }
    }
    assert!(causes > sweep::min_hits(500), "{causes}");
}

#[test]
fn summary_mentions_settings_that_have_no_control() {
    for (query, key) in [
        ("service=consul&node-check=off", &schema::NODE_CHECK),
        ("library=node-redlock&renew=on&using=retried", &schema::USING),
    ] {
        assert!(is_in_summary(*resolve_query(query).params(), key), "{query}");
    }
}

#[test]
fn summary_shows_settings_implied_by_scenario() {
    for params in sample(any_setups())
        .filter(|it| it.scenario != Scenario::Custom)
        .take(sweep::input_count(1_000))
    {
        let (given, custom) =
            (Query::from(params), Query::from(*params.resolve().to_custom().params()));
        let sentence = run_summary(&run(params).analyzed());
        let changed = KEYS.iter().filter(|key| (key.get)(&given) != (key.get)(&custom));
        for key in changed.filter(|key| (key.is_relevant)(&custom.params)) {
            let expected = match key.kind.print((key.get)(&custom)).as_str() {
                _ if ["scenario", "faults"].contains(&key.name) => continue,
                "same" => continue,
                "checks" if !params.resolve().setup().profile().has_lease() => "checks its lock",
                "checks" => "checks its lease",
                "works" | "renews" if params.scenario == Scenario::Overrun => "A works for",
                "works" | "renews" => "A works throughout",
                // The verdict names this assumption if it takes effect.
                "work"
                    if Assumption::of_scenario(&params.resolve())
                        == Some(Assumption::RenewsUntilWrite) =>
                {
                    continue;
                }
                _ if key.name == "starts" && params.scenario != Scenario::SchedulerSkew => {
                    "Clients request the lock"
                }
                _ if key.name == "starts" => "B’s timer is delayed",
                _ if key.name == "lag" => "The replica lags by",
                other => panic!("no expected text for {}={other}", key.name),
            };
            assert!(sentence.contains(expected), "{}: {sentence}", query_string(&params));
        }
    }
}

#[test]
fn summary_reports_work_and_pause_separately_with_non_breaking_spaces() {
    let run =
        Run::of(&run_query("scenario=custom&client-a=works&pause=20&faults=pause:A:1:8").resolved);
    assert!(run_summary(&run).contains("A works for 20\u{a0}s and pauses for 8\u{a0}s"));
}

#[test]
fn alt_text_length_is_bounded() {
    let long = "service=redlock&nodes=3&clients=5&retry=50&lease=0.5&latency=100&jitter=200";
    let alt_text = Scene::new(run_query(long).resolved).alt_text();
    assert!(alt_text.len() < 5_000, "{} bytes", alt_text.len());
}
