//! Comparing a run with another one: how links say it, and which other runs are offered.

use locksim_model::{
    ClientId, Duration, Event, EventKind, FaultList, ServiceKind, StorageCheckKind, Trace,
};
use locksim_params::{
    AnalysisRequest, ComparisonTarget, Controls, KEYS, Key, MAX_PRINTED_LEN, Notice, Params, Query,
    Quiz, QuizSubject, Scenario, StartTimes, Value, ValueKind, ViewOptions, alternative_service,
    control_names, ranges, schema,
};
use locksim_test_support::{custom_setups, update_setups};
use proptest::prelude::*;

/// A query with another run to compare with, unless both runs are the same.
fn beside(run: &Params, other: &Params) -> Query {
    let mut query = Query { params: *run, ..Query::default() };
    query.set_comparison(*other);
    query
}

fn any_setup() -> impl Strategy<Value = Params> {
    prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)]
}

/// The events of a run. If no lease of its service depends on a wall clock, it leaves out how such
/// clocks are set.
fn happenings(query: &Query) -> Vec<Event> {
    let setup = *query.params.resolve().setup();
    let mut events = Trace::of(setup).events;
    let is_set = |kind| {
        matches!(kind, EventKind::ServerClockJumped { .. } | EventKind::ServerClockSlewed { .. })
    };
    if !setup.profile().has_lock_values {
        events.retain(|event| !is_set(event.kind));
    }
    events
}

/// The notices about a link, and the link as it is printed again.
fn read(link: &str) -> (Vec<String>, String) {
    let (query, notices) = Query::parse(link);
    (notices.iter().map(Notice::to_string).collect(), query.print())
}

proptest! {
    #[test]
    fn every_pair_of_runs_has_a_link(run in any_setup(), other in any_setup()) {
        let query = beside(&run, &other);
        let link = query.print();
        prop_assert!(link.len() <= MAX_PRINTED_LEN, "{}", link);
        let (again, notices) = Query::parse(&link);
        prop_assert_eq!(notices, Vec::new(), "{}", &link);
        prop_assert_eq!(*again, query, "{}", &link);
        prop_assert_eq!(again.print(), link);
    }
}

proptest! {
    // Some runs are long, so there are fewer cases.
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn a_link_keeps_every_difference_that_matters(run in any_setup(), other in any_setup()) {
        let query = beside(&run, &other);
        let found = query.compared_query().unwrap_or(query);
        let wanted = Query { params: other, ..Query::default() };
        prop_assert_eq!(happenings(&found), happenings(&wanted), "{}", query.print());
    }

    #[test]
    fn an_offer_is_another_run_and_two_that_are_swapped_twice_are_the_same(
        run in any_setup(),
        before in any_setup(),
    ) {
        let query = Query { params: run, ..Query::default() };
        let service = ComparisonTarget::Service(alternative_service(run.service));
        for against in [ComparisonTarget::StorageCheck, service, ComparisonTarget::Previous] {
            let offered = against.apply(&query, Some(before));
            // The run before the last change may be the same one.
            if offered.compared_query().is_none() {
                continue;
            }
            prop_assert_eq!(*offered.params.resolve().params(), run, "{:?}", against);
            let swapped = locksim_params::swap_runs(&offered).expect("there are two");
            prop_assert_eq!(*swapped.params.resolve().setup(), *offered.compared_query().expect("there are two").params.resolve().setup());
            let back = locksim_params::swap_runs(&swapped).expect("there are two");
            prop_assert_eq!(happenings(&back), happenings(&offered), "{:?}", against);
        }
    }
}

#[test]
fn a_link_says_in_what_another_run_differs() {
    for link in [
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
        assert_eq!(read(link), (Vec::new(), link.into()));
    }
}

#[test]
fn values_that_make_no_difference_are_left_out() {
    for (link, left) in [
        ("compare=", ""),
        ("compare=service:etcd", ""),
        ("compare=storage:any;lease:5;pause:9", "compare=pause:9"),
        ("lease=6&compare=lease:6", "lease=6"),
        // etcd has no ticks.
        ("compare=tick:3", ""),
        ("compare=lease:6&lease=7", "lease=7&compare=lease:6"),
    ] {
        assert_eq!(read(link), (Vec::new(), left.into()), "{link}");
    }
}

#[test]
fn bad_entries_are_named_and_the_others_stand() {
    let (said, left) = read("lease=7&compare=lease:1e9;colour:red;storage:fencing;t:5;nonsense");
    assert_eq!(left, "lease=7&compare=storage:fencing");
    assert_eq!(
        said,
        [
            "In compare: lease=1e9 is not possible: it takes none, or 0.5 to 48h, in seconds or with ms, s, m or h. 7 is used.",
            "In compare: There is no key colour. It is left out.",
            "In compare: There is no key t. It is left out.",
            "In compare: There is no key nonsense. It is left out.",
        ]
    );
    let (said, left) = read("compare=scenario:custom;faults:pause:A:1:8,melt:A:1,crash:C:2");
    assert_eq!(left, "compare=scenario:custom;faults:pause:A:1:8");
    assert_eq!(said.len(), 2, "{said:?}");
    assert!(said[0].starts_with("In compare: Entry 2 of faults, melt:A:1, is not possible"));
    assert!(said[1].starts_with("In compare: crash:C:2 in faults needs a client"));
    let (said, left) = read("compare=lease:6&compare=lease:7;lease:8");
    assert_eq!(left, "compare=lease:8");
    assert_eq!(
        said,
        [
            "compare is given more than once. The last one counts.",
            "In compare: lease is given more than once. The last one counts.",
        ]
    );
}

#[test]
fn another_run_that_is_not_possible_is_corrected_as_any_run_is() {
    let (said, left) = read("compare=service:redlock;storage:fencing");
    assert_eq!(left, "compare=service:redlock");
    assert_eq!(
        said,
        ["In compare: storage=fencing is not possible with service=redlock, which hands out no \
          fencing token. The storage accepts every write."]
    );
    let (said, left) = read("storage=fencing&compare=service:redis");
    assert_eq!(left, "storage=fencing&compare=service:redis;storage:any");
    assert_eq!(said.len(), 1, "{said:?}");
    // A mistake in this run is named only once.
    let (said, left) = read("service=redlock&storage=fencing&compare=service:etcd");
    assert_eq!(left, "service=redlock&compare=service:etcd");
    assert_eq!(said.len(), 1, "{said:?}");
}

#[test]
fn the_first_mistakes_in_a_comparison_are_named_and_the_rest_is_counted() {
    let (said, left) = read(&["compare=", &"x:1;".repeat(100), "lease:6"].concat());
    assert_eq!(left, "compare=lease:6");
    assert_eq!(said.len(), 9, "{said:?}");
}

/// The value of a key that takes the most letters. If that one is taken, the next longest.
fn long_value(key: &Key, taken: Option<Value>) -> Value {
    let step = if taken.is_some() { 2 } else { 1 };
    let below = |length: &Duration| length.saturating_sub(Duration::from_micros(step));
    match &key.kind {
        ValueKind::Choice(words) => {
            let taken = taken.unwrap_or(key.default_value());
            let free = words.iter().filter(|word| Value::Keyword(word) != taken);
            Value::Keyword(free.max_by_key(|word| word.len()).expect("there are several words"))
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
        ValueKind::Starts => {
            let start = below(ranges::START.end());
            let clients = ClientId::first(ClientId::MAX);
            Value::Starts(
                clients.fold(StartTimes::default(), |all, client| all.with(client, start)),
            )
        }
        ValueKind::Faults => {
            // No other fault takes more letters.
            let most = below(ranges::FAULT.end());
            let fault = format!("delay:A-storage:acquired~{most}:{most}");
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
        ValueKind::Analysis => {
            let text = ["search:", &"a".repeat(AnalysisRequest::MAX_LEN - 7)].concat();
            key.kind.parse(&text).expect("the question is not too long")
        }
    }
}

/// The longest printed link that compares a run with one on this service and storage.
fn longest(service: ServiceKind, storage: StorageCheckKind) -> String {
    let query = longest_query(service, storage);
    Query { view: ViewOptions { controls: Controls::default(), ..query.view }, ..query }.print()
}

fn longest_query(service: ServiceKind, storage: StorageCheckKind) -> Query {
    let (mut this, mut that) = (Query::default(), Query::default());
    for key in KEYS {
        let value = long_value(key, None);
        (key.set)(&mut this, value);
        if key.affects_run() {
            (key.set)(&mut that, long_value(key, Some(value)));
        }
    }
    // The page never prints an exercise together with a second run.
    (this.view.exercise, this.view.impossible) = (0, false);
    this.params.service = ServiceKind::Redlock;
    this.params.scenario = Scenario::Failover;
    that.params = Params { service, storage, scenario: Scenario::Custom, ..that.params };
    this.set_comparison(that.params);
    this
}

#[test]
fn no_link_is_longer_than_2_400_characters() {
    let mut lengths = Vec::new();
    for &service in ServiceKind::ALL {
        for &storage in StorageCheckKind::ALL {
            let link = longest(service, storage);
            let (again, notices) = Query::parse(&link);
            assert_eq!(notices, [], "{link}");
            assert_eq!(again.print(), link);
            lengths.push(link.len());
        }
    }
    let longest = lengths.into_iter().max().expect("there are services");
    println!("the longest: {longest}");
    assert!((MAX_PRINTED_LEN..=2_400).contains(&longest), "{longest}");
}

#[test]
fn the_list_of_controls_of_a_figure_adds_no_more_than_650_characters() {
    let query = longest_query(ServiceKind::Redlock, StorageCheckKind::Unchecked);
    let link = query.print();
    assert_eq!(Query::parse(&link).0.print(), link);
    let list = query.view.controls.print().len();
    assert!((300..=650).contains(&list), "{list}");
}

#[test]
fn a_long_list_of_faults_is_shortened_only_where_it_must() {
    assert!(longest(ServiceKind::Redlock, StorageCheckKind::Unchecked).contains("de:A-st:ac~"));
    let link = "scenario=custom&faults=pause:A:acquired~1:8&compare=faults:delay:B-storage:write:8";
    assert_eq!(read(link), (Vec::new(), link.into()));
}

#[test]
fn a_control_changes_this_run_only_where_the_two_differ_already() {
    for (link, key, value, changed) in [
        // The other one follows.
        (
            "compare=storage:fencing",
            &schema::SERVICE,
            "zookeeper",
            "service=zookeeper&compare=storage:fencing",
        ),
        ("compare=storage:fencing", &schema::LEASE, "7", "lease=7&compare=storage:fencing"),
        // It stays.
        ("compare=lease:6", &schema::LEASE, "7", "lease=7&compare=lease:6"),
        (
            "compare=storage:fencing",
            &schema::STORAGE,
            "conditional",
            "storage=conditional&compare=storage:fencing",
        ),
        // No difference is left, and so no comparison.
        ("compare=storage:fencing", &schema::STORAGE, "fencing", "storage=fencing"),
        ("compare=storage:fencing", &schema::SERVICE, "redlock", "service=redlock"),
        // How it is shown is the same for both.
        ("compare=storage:fencing", &schema::THEME, "dark", "theme=dark&compare=storage:fencing"),
        ("compare=storage:fencing", &schema::TIME, "3", "t=3&compare=storage:fencing"),
        ("", &schema::LEASE, "7", "lease=7"),
    ] {
        let mut query = *Query::parse(link).0;
        query.set(key, key.kind.parse(value).expect("the value is possible"));
        assert_eq!(query.print(), changed, "{link} {}={value}", key.name);
    }
}

#[test]
fn a_change_by_hand_changes_the_other_run_too_where_both_were_the_same() {
    let mut query = *Query::parse("compare=storage:fencing;lease:6").0;
    let (changed, _) = Query::parse("scenario=custom&lease=7&faults=pause:A:work~0.3:9");
    query.set_params(changed.params);
    assert_eq!(
        query.print(),
        "scenario=custom&lease=7&faults=pause:A:work~0.3:9&compare=storage:fencing;lease:6"
    );
}

#[test]
fn a_comparison_comes_back_when_the_other_run_is_possible_again() {
    let mut query = *Query::parse("compare=storage:fencing").0;
    let service = |query: &mut Query, word| query.set(&schema::SERVICE, Value::Keyword(word));
    service(&mut query, "redlock");
    service(&mut query, "chubby");
    assert_eq!(query.print(), "service=chubby&compare=storage:fencing");
}

#[test]
fn a_lease_that_an_answer_names_is_set_in_both_runs() {
    let mut query = *Query::parse("compare=storage:fencing&ask=lease").0;
    let lease = Duration::from_secs(6);
    query.set_params(Params { lease, ..*query.params.resolve().params() });
    assert_eq!(query.print(), "lease=6&ask=lease&compare=storage:fencing");
}
