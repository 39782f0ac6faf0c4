//! Comparisons of two runs: their URL format, and the comparison targets that the UI offers.

use locksim_model::{
    ClientId, Duration, Event, EventKind, FaultList, ServiceKind, StorageCheckKind, Trace,
};
use locksim_params::{
    ComparisonTarget, Controls, KEYS, Key, MAX_PRINTED_LEN, Notice, Params, Query, Quiz,
    QuizSubject, Scenario, SearchRequest, StartTimes, Value, ValueKind, ViewOptions,
    alternative_service, control_names, ranges, schema,
};
use locksim_test_support::{custom_setups, seeded, update_setups};
use proptest::prelude::*;

/// Returns a query that compares `run` with `other`, or has no second run if they are equal.
fn comparison(run: &Params, other: &Params) -> Query {
    let mut query = Query { params: *run, ..Query::default() };
    query.set_comparison(*other);
    query
}

fn any_setup() -> impl Strategy<Value = Params> {
    prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)]
}

/// Returns the events of a run. Adjustments of a server's clock are left out if the service's
/// leases do not depend on a wall clock.
fn relevant_events(query: &Query) -> Vec<Event> {
    let setup = *query.params.resolve().setup();
    let mut events = Trace::of(&setup).events;
    let is_clock_adjustment = |kind| {
        matches!(kind, EventKind::ServerClockJumped { .. } | EventKind::ServerClockSlewed { .. })
    };
    if !setup.profile().has_lock_values {
        events.retain(|event| !is_clock_adjustment(event.kind));
    }
    events
}

/// Returns the notices for a query string, and the query printed again.
fn round_trip(url: &str) -> (Vec<String>, String) {
    let (query, notices) = Query::parse(url);
    (notices.iter().map(Notice::to_string).collect(), query.print())
}

proptest! {
    #![proptest_config(seeded(256))]

    #[test]
    fn every_pair_of_runs_round_trips(run in any_setup(), other in any_setup()) {
        let query = comparison(&run, &other);
        let url = query.print();
        prop_assert!(url.len() <= MAX_PRINTED_LEN, "{}", url);
        let (reparsed, notices) = Query::parse(&url);
        prop_assert_eq!(notices, Vec::new(), "{}", &url);
        prop_assert_eq!(*reparsed, query, "{}", &url);
        prop_assert_eq!(reparsed.print(), url);
    }
}

proptest! {
    // Use fewer cases because some runs are slow to simulate.
    #![proptest_config(seeded(48))]

    #[test]
    fn comparison_preserves_relevant_differences(run in any_setup(), other in any_setup()) {
        let query = comparison(&run, &other);
        let actual = query.compared_query().unwrap_or(query);
        let expected = Query { params: other, ..Query::default() };
        prop_assert_eq!(relevant_events(&actual), relevant_events(&expected), "{}", query.print());
    }

    #[test]
    #[ignore = "slow: run by `cargo xtask test --only slow`"]
    fn comparing_keeps_first_run_and_swapping_twice_restores_it(
        run in any_setup(),
        before in any_setup(),
    ) {
        let query = Query { params: run, ..Query::default() };
        let service = ComparisonTarget::Service(alternative_service(run.service));
        for target in [ComparisonTarget::StorageCheck, service, ComparisonTarget::Previous] {
            let compared = target.apply(&query, Some(before));
            // The previous run may equal the current one.
            if compared.compared_query().is_none() {
                continue;
            }
            prop_assert_eq!(*compared.params.resolve().params(), run, "{:?}", target);
            let swapped = locksim_params::swap_runs(&compared).expect("query has two runs");
            prop_assert_eq!(*swapped.params.resolve().setup(), *compared.compared_query().expect("query has two runs").params.resolve().setup());
            let back = locksim_params::swap_runs(&swapped).expect("query has two runs");
            prop_assert_eq!(relevant_events(&back), relevant_events(&compared), "{:?}", target);
        }
    }
}

#[test]
fn compare_parameter_round_trips() {
    for url in [
        "compare=storage:fencing",
        "compare=service:redis;storage:value",
        "storage=fencing&compare=storage:any",
        "service=redlock&scenario=clock-jump&compare=service:etcd",
        "t=5&theme=dark&compare=lease:6;renew:on",
        "compare=scenario:custom;faults:pause:A:1:8,crash:B:2",
        "scenario=custom&faults=pause:A:1:8&compare=faults:",
        "compare=clients:3;starts:0,1",
        "starts=0,1&compare=starts:",
    ] {
        assert_eq!(round_trip(url), (Vec::new(), url.into()));
    }
}

#[test]
fn equal_and_irrelevant_values_are_omitted() {
    for (url, printed) in [
        ("compare=", ""),
        ("compare=service:etcd", ""),
        ("compare=storage:any;lease:5;pause:9", "compare=pause:9"),
        ("lease=6&compare=lease:6", "lease=6"),
        // `tick` does not apply to etcd.
        ("compare=tick:3", ""),
        ("compare=lease:6&lease=7", "lease=7&compare=lease:6"),
    ] {
        assert_eq!(round_trip(url), (Vec::new(), printed.into()), "{url}");
    }
}

#[test]
fn invalid_entries_are_reported_and_valid_entries_kept() {
    let (messages, printed) =
        round_trip("lease=7&compare=lease:1e9;color:red;storage:fencing;t:5;nonsense");
    assert_eq!(printed, "lease=7&compare=storage:fencing");
    assert_eq!(
        messages,
        [
            "In compare: Invalid value for lease: 1e9. Expected none, or 0.5 to 48h (in seconds, or with the unit ms, s, m or h). Using 7.",
            "In compare: Unknown key: color. Ignoring it.",
            "In compare: Unknown key: t. Ignoring it.",
            "In compare: Unknown key: nonsense. Ignoring it.",
        ]
    );
    let (messages, printed) =
        round_trip("compare=scenario:custom;faults:pause:A:1:8,melt:A:1,crash:C:2");
    assert_eq!(printed, "compare=scenario:custom;faults:pause:A:1:8");
    assert_eq!(messages.len(), 2, "{messages:?}");
    assert!(messages[0].starts_with("In compare: Invalid entry 2 in faults: melt:A:1."));
    assert!(messages[1].starts_with("In compare: The fault crash:C:2 targets a client"));
    let (messages, printed) = round_trip("compare=lease:6&compare=lease:7;lease:8");
    assert_eq!(printed, "compare=lease:8");
    assert_eq!(
        messages,
        [
            "Duplicate key: compare. Using the last value.",
            "In compare: Duplicate key: lease. Using the last value.",
        ]
    );
}

#[test]
fn second_run_is_validated_like_first() {
    let (messages, printed) = round_trip("compare=service:redlock;storage:fencing");
    assert_eq!(printed, "compare=service:redlock");
    assert_eq!(
        messages,
        ["In compare: Cannot use storage=fencing with service=redlock, which issues no fencing \
          tokens. Storage accepts every write."]
    );
    let (messages, printed) = round_trip("storage=fencing&compare=service:redis");
    assert_eq!(printed, "storage=fencing&compare=service:redis;storage:any");
    assert_eq!(messages.len(), 1, "{messages:?}");
    // An error in the first run is not reported again for the second.
    let (messages, printed) = round_trip("service=redlock&storage=fencing&compare=service:etcd");
    assert_eq!(printed, "service=redlock&compare=service:etcd");
    assert_eq!(messages.len(), 1, "{messages:?}");
}

#[test]
fn reports_first_errors_in_comparison_and_counts_the_rest() {
    let (messages, printed) = round_trip(&["compare=", &"x:1;".repeat(100), "lease:6"].concat());
    assert_eq!(printed, "compare=lease:6");
    assert_eq!(messages.len(), 9, "{messages:?}");
}

/// Returns the value of `key` that is longest when printed. If that value is `taken`, returns the
/// next longest.
fn long_value(key: &Key, taken: Option<Value>) -> Value {
    let step = if taken.is_some() { 2 } else { 1 };
    let below = |duration: &Duration| duration.saturating_sub(Duration::from_micros(step));
    match &key.kind {
        ValueKind::Choice(keywords) => {
            let taken = taken.unwrap_or(key.default_value());
            let free = keywords.iter().filter(|keyword| Value::Keyword(keyword) != taken);
            Value::Keyword(
                free.max_by_key(|keyword| keyword.len()).expect("choice has several keywords"),
            )
        }
        ValueKind::Switch => {
            Value::Switch(taken.unwrap_or(key.default_value()) == Value::Switch(false))
        }
        ValueKind::Seconds(range) | ValueKind::SecondsOr(range, _) | ValueKind::Millis(range) => {
            Value::Duration(below(range.end()))
        }
        ValueKind::Integer(range) | ValueKind::IntegerOr(range, _) => {
            Value::Number(range.end() - step as u32)
        }
        ValueKind::FaultStart => {
            let start = format!("acquired~{}", below(ranges::FAULT.end()));
            key.kind.parse(&start).expect("the start is in range")
        }
        ValueKind::Starts => {
            let start = below(ranges::START.end());
            let clients = ClientId::first(ClientId::MAX);
            Value::Starts(
                clients.fold(StartTimes::default(), |all, client| all.with(client, start)),
            )
        }
        ValueKind::Faults => {
            // This is the fault with the longest text.
            let max = below(ranges::FAULT.end());
            let fault = format!("delay:A-storage:acquired~{max}:{max}");
            let faults = vec![fault; FaultList::MAX].join(",");
            key.kind.parse(&faults).expect("the faults are in range")
        }
        ValueKind::Controls => {
            let locked = control_names().fold(Controls::NONE, |controls, name| {
                let locked = controls.with(name, true).or(controls.with(name, false));
                locked.unwrap_or(controls)
            });
            Value::Controls(locked)
        }
        ValueKind::Quiz => {
            let at = Some(Duration::from_micros(3_599_999_999));
            Value::Quiz(Some(Quiz { subject: QuizSubject::Stored, at }))
        }
        // An author's own text is never abbreviated.
        ValueKind::Names | ValueKind::Heading => key.default_value(),
        ValueKind::Search => {
            let text = ["search:", &"a".repeat(SearchRequest::MAX_LEN - 7)].concat();
            key.kind.parse(&text).expect("request fits MAX_LEN")
        }
    }
}

/// Returns the longest query string whose second run uses this service and storage check.
fn longest_url(service: ServiceKind, storage: StorageCheckKind) -> String {
    let query = longest_query(service, storage);
    Query { view: ViewOptions { controls: Controls::default(), ..query.view }, ..query }.print()
}

fn longest_query(service: ServiceKind, storage: StorageCheckKind) -> Query {
    let (mut first, mut second) = (Query::default(), Query::default());
    for key in KEYS {
        let value = long_value(key, None);
        (key.set)(&mut first, value);
        if key.affects_run() {
            (key.set)(&mut second, long_value(key, Some(value)));
        }
    }
    // The page never prints an exercise together with a second run.
    (first.view.exercise, first.view.impossible) = (0, false);
    first.params.service = ServiceKind::Redlock;
    first.params.scenario = Scenario::Failover;
    second.params = Params { service, storage, scenario: Scenario::Custom, ..second.params };
    first.set_comparison(second.params);
    first
}

#[test]
fn url_never_exceeds_2_500_characters() {
    let mut lengths = Vec::new();
    for &service in ServiceKind::ALL {
        for &storage in StorageCheckKind::ALL {
            let url = longest_url(service, storage);
            let (reparsed, notices) = Query::parse(&url);
            assert_eq!(notices, [], "{url}");
            assert_eq!(reparsed.print(), url);
            lengths.push(url.len());
        }
    }
    let longest = lengths.into_iter().max().expect("at least one service exists");
    println!("longest URL: {longest}");
    assert!((MAX_PRINTED_LEN - 100..=2_500).contains(&longest), "{longest}");
}

#[test]
fn controls_add_at_most_750_characters() {
    let query = longest_query(ServiceKind::Redlock, StorageCheckKind::Unchecked);
    let url = query.print();
    assert_eq!(Query::parse(&url).0.print(), url);
    let list = query.view.controls.print().len();
    assert!((300..=750).contains(&list), "{list}");
}

#[test]
fn faults_are_abbreviated_only_in_long_urls() {
    assert!(longest_url(ServiceKind::Redlock, StorageCheckKind::Unchecked).contains("de:A-st:ac~"));
    let url = "scenario=custom&faults=pause:A:acquired~1:8&compare=faults:delay:B-storage:write:8";
    assert_eq!(round_trip(url), (Vec::new(), url.into()));
}

#[test]
fn set_updates_both_runs_unless_value_already_differs() {
    for (url, key, value, changed) in [
        // The second run has the same value, so it follows the change.
        (
            "compare=storage:fencing",
            &schema::SERVICE,
            "zookeeper",
            "service=zookeeper&compare=storage:fencing",
        ),
        ("compare=storage:fencing", &schema::LEASE, "7", "lease=7&compare=storage:fencing"),
        // The second run has a different value, so it keeps it.
        ("compare=lease:6", &schema::LEASE, "7", "lease=7&compare=lease:6"),
        (
            "compare=storage:fencing",
            &schema::STORAGE,
            "conditional",
            "storage=conditional&compare=storage:fencing",
        ),
        // No difference remains, so the comparison is dropped.
        ("compare=storage:fencing", &schema::STORAGE, "fencing", "storage=fencing"),
        ("compare=storage:fencing", &schema::SERVICE, "redlock", "service=redlock"),
        // Display options apply to both runs.
        ("compare=storage:fencing", &schema::THEME, "dark", "theme=dark&compare=storage:fencing"),
        ("compare=storage:fencing", &schema::TIME, "3", "t=3&compare=storage:fencing"),
        ("", &schema::LEASE, "7", "lease=7"),
    ] {
        let mut query = *Query::parse(url).0;
        query.set(key, key.kind.parse(value).expect("value is valid"));
        assert_eq!(query.print(), changed, "{url} {}={value}", key.name);
    }
}

#[test]
fn set_params_updates_shared_values_in_both_runs() {
    let mut query = *Query::parse("compare=storage:fencing;lease:6").0;
    let (changed, _) = Query::parse("scenario=custom&lease=7&faults=pause:A:work~0.3:9");
    query.set_params(changed.params);
    assert_eq!(
        query.print(),
        "scenario=custom&lease=7&faults=pause:A:work~0.3:9&compare=storage:fencing;lease:6"
    );
}

#[test]
fn comparison_is_restored_when_second_run_becomes_valid() {
    let mut query = *Query::parse("compare=storage:fencing").0;
    let service = |query: &mut Query, keyword| query.set(&schema::SERVICE, Value::Keyword(keyword));
    service(&mut query, "redlock");
    service(&mut query, "chubby");
    assert_eq!(query.print(), "service=chubby&compare=storage:fencing");
}

#[test]
fn recommended_lease_is_set_in_both_runs() {
    let mut query = *Query::parse("compare=storage:fencing&ask=search").0;
    let lease = Duration::from_secs(6);
    query.set_params(Params { lease, ..*query.params.resolve().params() });
    assert_eq!(query.print(), "lease=6&ask=search&compare=storage:fencing");
}
