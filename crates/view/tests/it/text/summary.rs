//! The summary sentence mentions every setting that affects a run.

use locksim_analysis::Run;
use locksim_analysis::diagnosis::{Cause, diagnose, without_causes};
use locksim_model::{ServiceKind, WorkloadKind};
use locksim_params::library::LibraryId;
use locksim_params::presets::{ChoiceTracker, UserChoice};
use locksim_params::{KEYS, Key, Params, Query, Scenario, schema};
use locksim_test_support::{any_setups, query_string, run, run_query, sample, sweep};
use locksim_view::course::LessonPosition;
use locksim_view::text::run_summary;
use proptest::prelude::*;

use crate::support::Analyze as _;

/// Values that a reader can set.
static TYPED: [(&Key, &str); 8] = [
    (&schema::LEASE, "none"),
    (&schema::LEASE, "15"),
    (&schema::LEASE, "7"),
    (&schema::PAUSE, "30"),
    (&schema::PAUSE, "8"),
    (&schema::EVERY, "90"),
    (&schema::STORAGE, "conditional"),
    (&schema::DEADLINE, "2"),
];

fn said(params: Params) -> String {
    run_summary(&Run::of(&params.resolve())).replace('\u{a0}', " ")
}

/// Whether the sentence would be another one if a key had its default.
fn is_seen(params: Params, key: &Key) -> bool {
    let mut usual = Query::from(params);
    (key.set)(&mut usual, key.default_value());
    said(params) != said(usual.params)
}

#[test]
fn after_any_choices_the_link_has_no_setting_that_the_reader_neither_typed_nor_sees() {
    let steps = prop::collection::vec((0..4_usize, any::<prop::sample::Index>()), 1..8);
    let stops = LessonPosition::all().map(|it| it.step().query().params);
    let starts: Vec<Params> =
        stops.chain(LibraryId::ALL.iter().map(|it| it.default_params())).collect();
    for (mut params, steps) in
        sample((prop::sample::select(starts), steps)).take(sweep::input_count(1_500))
    {
        let mut picker = ChoiceTracker::default();
        let mut typed: Vec<&Key> = Vec::new();
        for (kind, which) in steps {
            params = match kind {
                0 => picker.apply(&params, UserChoice::Service(*which.get(ServiceKind::ALL))),
                1 => picker.apply(&params, UserChoice::Workload(*which.get(WorkloadKind::ALL))),
                2 => picker.apply(
                    &params,
                    UserChoice::Scenario(*which.get(Scenario::for_workload(params.workload))),
                ),
                _ => {
                    let (key, word) = *which.get(&TYPED);
                    typed.push(key);
                    picker.apply(
                        &params,
                        UserChoice::Value(key, key.kind.parse(word).expect("a value")),
                    )
                }
            };
            let printed = query_string(&params);
            for name in printed.split('&').filter_map(|pair| Some(pair.split_once('=')?.0)) {
                let key = KEYS.iter().find(|key| key.name == name).expect("a key");
                assert!(typed.contains(key) || is_seen(params, key), "{name} in {printed}");
            }
        }
    }
}

#[test]
fn the_sentence_names_what_a_verdict_blames() {
    for (link, words) in [
        (
            "service=postgres&scenario=normal&pool=transaction",
            "PgBouncer pools connections by transaction.",
        ),
        ("service=redlock&scenario=clock-jump", "A reaches only three of five servers."),
        ("scenario=custom&faults=delay:A-storage:write:8", "With etcd, A’s write is 8 s late."),
        ("scenario=custom&faults=crash:B:1,hang:A:0.3:2", "B crashes and A’s work hangs for 2 s."),
        ("workload=cron&scenario=normal&starts=0,3", "B at 3 s"),
    ] {
        let said = said(Query::parse(link).0.params);
        assert!(said.contains(words), "{said}");
    }
}

#[test]
fn without_any_cause_that_a_verdict_names_the_sentence_is_another_one() {
    let mut causes = 0;
    for run in sample(any_setups())
        .take(sweep::input_count(1_500))
        .map(|params| Run::of(&params.resolve()))
    {
        let (params, custom) = (*run.params(), *run.resolved.to_custom().params());
        for finding in diagnose(&run.resolved, &run.trace).findings {
            for cause in finding.causes.into_iter().chain(finding.conditions) {
                let is_named = match cause {
                    Cause::Setting(key)
                        if (key.is_relevant)(&params) && params.get(key) == custom.get(key) =>
                    {
                        is_seen(params, key)
                    }
                    // The scenario has brought it.
                    _ if params.scenario != Scenario::Custom => {
                        is_seen(params, &schema::SCENARIO)
                            || params.scenario == Scenario::Pause
                                && said(params).contains("A freezes")
                    }
                    _ => said(params) != said(*without_causes(&run.resolved, &[cause]).params()),
                };
                assert!(
                    is_named,
                    "{} in {}: {}",
                    cause.to_query_text(&run.resolved),
                    query_string(&params),
                    said(params)
                );
                causes += 1;
            }
        }
    }
    assert!(causes > sweep::min_hits(500), "{causes}");
}

#[test]
fn the_sentence_shows_each_setting_that_a_scenario_changes() {
    for params in sample(any_setups())
        .filter(|it| it.scenario != Scenario::Custom)
        .take(sweep::input_count(1_000))
    {
        let (given, custom) =
            (Query::from(params), Query::from(*params.resolve().to_custom().params()));
        let sentence = run_summary(&run(params).analyzed());
        let changed = KEYS.iter().filter(|key| (key.get)(&given) != (key.get)(&custom));
        for key in changed.filter(|key| (key.is_relevant)(&custom.params)) {
            let words = match key.kind.print((key.get)(&custom)).as_str() {
                _ if ["scenario", "faults"].contains(&key.name) => continue,
                "same" => continue,
                "checks" => "looks at its lease",
                "works" | "renews" => "A works for",
                "work" => "Renewals stop at the write.",
                _ if key.name == "starts" => "B’s timer is late",
                _ if key.name == "lag" => "The replica is",
                other => panic!("no words for {}={other}", key.name),
            };
            assert!(sentence.contains(words), "{}: {sentence}", query_string(&params));
        }
    }
    let jump = run_summary(&run_query("service=redlock&scenario=clock-jump").analyzed());
    assert!(jump.ends_with("A reaches only three of five servers."), "{jump}");
}
