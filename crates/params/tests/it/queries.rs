//! Parsing never fails on arbitrary input, and printed queries round-trip.

use locksim_model::{Duration, ServiceKind, Trace};
use locksim_params::library::LibraryId;
use locksim_params::{
    Controls, KEYS, Keyword, MAX_QUERY_LEN, Notice, Params, Query, Quiz, QuizSubject, Scenario,
    SearchRequest, ThemeChoice, ValueKind, ViewOptions, control_names,
};
use locksim_test_support::{custom_setups, seeded, update_setups};
use proptest::prelude::*;

/// Asserts the invariants that hold for any input: the notices are few and short, and printing and
/// parsing the query again gives the same result.
fn check_invariants(text: &str) -> Result<(), TestCaseError> {
    let (query, notices) = Query::parse(text);
    prop_assert!(notices.len() <= 12, "{} notices", notices.len());
    for notice in &notices {
        let message = notice.to_string();
        prop_assert!(message.ends_with('.') && message.chars().count() < 400, "{}", message);
    }
    let printed = query.print();
    // An author's texts are the only values that are percent-encoded.
    let is_text = |pair: &&str| pair.starts_with("names=") || pair.starts_with("heading=");
    let mut others = printed.split('&').filter(|pair| !is_text(pair));
    prop_assert!(others.all(needs_no_escaping), "{}", printed);
    let (reparsed, notices) = Query::parse(&printed);
    prop_assert_eq!(notices, Vec::new(), "{}", &printed);
    prop_assert_eq!(reparsed.run(), query.run(), "{}", &printed);
    prop_assert_eq!(reparsed.view, query.view, "{}", &printed);
    prop_assert_eq!(reparsed.print(), printed, "printing is idempotent");
    Ok(())
}

/// Returns whether `text` can appear in a query without percent-encoding. RFC 3986 allows the
/// unreserved characters and some delimiters.
fn needs_no_escaping(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._~=&:,;".contains(&byte))
}

fn names() -> impl Strategy<Value = String> {
    let known: Vec<String> = KEYS.iter().map(|key| key.name.to_string()).collect();
    prop_oneof![
        8 => proptest::sample::select(known),
        1 => Just("fencing".to_string()),
        2 => Just("compare".to_string()),
        1 => "[a-z]{0,8}",
        1 => Just("%73eed".to_string()),
    ]
}

fn keywords() -> impl Strategy<Value = String> {
    let keywords = KEYS.iter().map(|key| key.kind.print(key.default_value()));
    let others = ["on", "off", "true", "0", "zookeeper", "redis", "redlock", "clock-jump", "any"];
    let keywords: Vec<String> = keywords.chain(others.map(String::from)).collect();
    proptest::sample::select(keywords)
}

fn values() -> impl Strategy<Value = String> {
    prop_oneof![
        4 => keywords(),
        2 => any::<u32>().prop_map(|number| number.to_string()),
        2 => (0_u32..400, 0_u32..10_000_000).prop_map(|(whole, part)| format!("{whole}.{part:07}")),
        1 => any::<f64>().prop_map(|number| number.to_string()),
        1 => "[0-9.eE+-]{0,30}",
        1 => "(%[0-9a-fA-F]{0,2}|[+;<>\"']){0,6}",
        1 => ".{0,60}",
        2 => fault_texts(),
        2 => differences(),
        1 => controls().prop_map(Controls::print),
        1 => "(stored|holder|none)(~[0-9.]{0,5})?",
    ]
}

/// Generates plausible values for the URL parameter `compare`.
fn differences() -> impl Strategy<Value = String> {
    let entry = prop_oneof![
        4 => (names(), keywords()).prop_map(|(name, value)| [name, value].join(":")),
        1 => fault_texts().prop_map(|faults| ["faults:", &faults].concat()),
        1 => "[a-z:;]{0,8}",
    ];
    proptest::collection::vec(entry, 0..8).prop_map(|entries| entries.join(";"))
}

/// Generates plausible fault lists.
fn fault_texts() -> impl Strategy<Value = String> {
    let part = |options: &'static [&'static str]| proptest::sample::select(options);
    let kind = part(&["pause", "crash", "delay", "partition", "jump", "failover", "", "drift"]);
    let target = part(&[
        "A",
        "B",
        "E",
        "F",
        "service",
        "redis1",
        "redis7",
        "redis8",
        "A-service",
        "A-redis3",
        "C-storage",
        "-",
        "",
    ]);
    let start = part(&["0", "0.5", "work~0.25", "acquired", "write~", "checked~x", "~", "1e9"]);
    let duration = part(&["", ":8", ":0.25", ":601", ":-1", ":1:2", ":"]);
    let fault = (kind, target, start, duration)
        .prop_map(|(kind, target, start, duration)| format!("{kind}:{target}:{start}{duration}"));
    proptest::collection::vec(fault, 0..20).prop_map(|faults| faults.join(","))
}

fn controls() -> impl Strategy<Value = Controls> {
    let names: Vec<&str> = control_names().collect();
    let entry = (proptest::sample::select(names), any::<bool>());
    proptest::collection::vec(entry, 0..8).prop_map(|entries| {
        entries.into_iter().fold(Controls::NONE, |controls, (name, locked)| {
            controls.with(name, locked).unwrap_or(controls)
        })
    })
}

fn quizzes() -> impl Strategy<Value = Quiz> {
    let at = (0_u64..3_600_000).prop_map(Duration::from_millis);
    (proptest::sample::select(QuizSubject::ALL), proptest::option::of(at))
        .prop_map(|(subject, at)| Quiz { subject, at })
}

fn search_requests() -> impl Strategy<Value = SearchRequest> {
    "search(:[a-z0-9.~:_-]{0,100})?"
        .prop_map(|text| SearchRequest::parse(&text).expect("request is valid"))
}

/// Generates plausible query strings.
fn query_strings() -> impl Strategy<Value = String> {
    let pair = (names(), prop_oneof![9 => Just("="), 1 => Just(""), 1 => Just("==")], values());
    let pair = pair.prop_map(|(name, equals, value)| name + equals + &value);
    let join = |pairs: Vec<String>| pairs.join("&");
    (prop_oneof![Just(""), Just("?")], proptest::collection::vec(pair, 0..30))
        .prop_map(move |(prefix, pairs)| prefix.to_string() + &join(pairs))
}

proptest! {
    #![proptest_config(seeded(256))]

    #[test]
    fn plausible_query_round_trips(
        url in query_strings(),
    ) {
        check_invariants(&url)?;
    }

    #[test]
    fn parses_arbitrary_text(text in ".{0,2000}") {
        check_invariants(&text)?;
    }

    #[test]
    fn parses_arbitrary_bytes(bytes in proptest::collection::vec(any::<u8>(), 0..3_000)) {
        check_invariants(&String::from_utf8_lossy(&bytes))?;
    }

    #[test]
    #[ignore = "slow: run by `cargo xtask test --only slow`"]
    fn parses_fragment_repeated_to_max_length(piece in ".{1,12}", url in query_strings()) {
        for piece in [piece, url + "&"] {
            if !piece.is_empty() {
                check_invariants(&piece.repeat(MAX_QUERY_LEN / piece.len()))?;
            }
        }
    }

    #[test]
    fn params_and_view_options_round_trip(
        given in prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)],
        switch in any::<bool>(),
        theme in proptest::sample::select(ThemeChoice::ALL),
        time in (0_u64..3_600_000).prop_map(Duration::from_millis),
        controls in controls(),
        quiz in proptest::option::of(quizzes()),
        search in proptest::option::of(search_requests()),
    ) {
        let (present, impossible, exercise) = (quiz.is_some(), search.is_some(), (time.as_micros() % 100) as u8);
        let library = LibraryId::ALL.iter().copied().find(|it| switch && it.spec().service == given.service);
        let view = ViewOptions { theme, time, controls, explanation: switch, state: switch, quiz, search, compare: None, map: present, client_view: switch, present, exercise, impossible, ..Query::default().view };
        let given = Params { library, ..given };
        let query = Query { params: given, view };
        let (reparsed, notices) = Query::parse(&query.print());
        prop_assert_eq!(notices, Vec::new());
        prop_assert_eq!(*reparsed.run().params(), given);
        prop_assert_eq!(reparsed.view, query.view);
        check_invariants(&query.print())?;
    }
}

#[test]
fn accepts_64_kib_and_rejects_one_more_byte() {
    for piece in [
        "a",
        "&",
        "=",
        "%",
        "+",
        "?",
        "a&",
        "seed=1&",
        "lease=x&",
        "fencing=on&",
        "faults=pause:A:1:1&",
        "faults=:&",
        "compare=lease:1&",
        "compare=;:;",
        "pause:A:1:1,",
        "%00",
        "ä",
        "\u{0}",
    ] {
        let text = piece.repeat(MAX_QUERY_LEN / piece.len());
        check_invariants(&text).expect(piece);
        assert!(!Query::parse(&text).1.contains(&Notice::TooLong), "{piece}");
        let longer = "a".repeat(MAX_QUERY_LEN + 1 - text.len()) + &text;
        assert_eq!(Query::parse(&longer).1, [Notice::TooLong], "{piece}");
        check_invariants(&longer).expect(piece);
    }
}

#[test]
fn reports_first_errors_and_counts_the_rest() {
    let (query, notices) = Query::parse(&("pause=3&".to_string() + &"x=1&".repeat(100)));
    assert_eq!(query.print(), "pause=3");
    assert_eq!(notices.len(), 9);
    let last = notices.last().map(Notice::to_string);
    assert_eq!(last.as_deref(), Some("The URL has 92 more problems."));
}

#[test]
fn every_parameter_is_documented_and_its_default_round_trips() {
    for key in KEYS {
        let default = key.default_value();
        assert_eq!(key.kind.parse(&key.kind.print(default)), Some(default), "{}", key.name);
        assert!(!key.kind.describe_allowed().is_empty(), "{}", key.name);
        assert!(key.help.ends_with('.'), "{}", key.name);
        assert!(needs_no_escaping(key.name), "{}", key.name);
    }
}

/// Returns the notices for a Redlock query with this fault list.
fn fault_notices(faults: &str) -> Vec<String> {
    let url = format!("service=redlock&scenario=custom&faults={faults}");
    Query::parse(&url).1.iter().map(Notice::to_string).collect()
}

#[test]
fn every_choice_and_switch_value_round_trips() {
    for key in KEYS {
        let keywords: Vec<&str> = match &key.kind {
            ValueKind::Choice(keywords) => keywords.to_vec(),
            ValueKind::Switch => vec!["on", "off"],
            _ => continue,
        };
        for service in ServiceKind::KEYWORDS {
            for keyword in &keywords {
                let url = match key.name {
                    "service" => format!("service={keyword}"),
                    name => format!("service={service}&{name}={keyword}"),
                };
                check_invariants(&url).expect(&url);
                let value = key.kind.parse(keyword).expect(&url);
                assert_eq!(key.kind.print(value), *keyword, "{url}");
            }
        }
    }
}

#[test]
fn canonical_query_prints_unchanged() {
    for url in [
        "scenario=custom&faults=pause:A:work~0.5:9,partition:A-service:2:7",
        "service=redlock&scenario=custom&faults=jump:redis2:1.5:10,crash:redis3:4:2",
        "scenario=custom&faults=delay:A-storage:write:8,failover:service:acquired",
        "storage=fencing&fence-reads=on",
        "storage=conditional",
        "service=redis&storage=value",
        "recheck=off",
        "service=chubby&lock-delay=60",
        "service=chubby&storage=fencing&sequencer=checked",
        "service=redis&storage=fencing&token=incr",
        "service=redis&release=naive&extend=naive",
        "service=redis&scenario=clock-jump&clock=slew",
        "service=redlock&scenario=failover&restart=delayed",
        "scenario=partition",
    ] {
        let (query, notices) = Query::parse(url);
        assert_eq!(notices, [], "{url}");
        assert_eq!(query.print(), url);
    }
}

#[test]
fn invalid_faults_are_reported_by_position_and_valid_faults_kept() {
    let url = "scenario=custom&faults=pause:A:1:2,pause:Q:1:2,crash:B:3,melt:A:1,failover:A:1";
    let (query, notices) = Query::parse(url);
    assert_eq!(query.print(), "scenario=custom&faults=pause:A:1:2,crash:B:3");
    let messages: Vec<String> = notices.iter().map(Notice::to_string).collect();
    assert_eq!(messages.len(), 3, "{messages:?}");
    for (message, expected) in
        messages.iter().zip(["2 in faults: pause:Q", "4 in faults: melt", "5 in faults"])
    {
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn faults_beyond_sixteen_are_reported_and_dropped() {
    let sixteen = vec!["crash:A:1"; 16].join(",");
    assert_eq!(fault_notices(&sixteen), Vec::<String>::new());
    let more = vec!["crash:A:1"; 18].join(",");
    let messages = fault_notices(&more);
    assert_eq!(messages, ["A run can have at most 16 faults. Ignoring the rest."]);
    let (query, _) = Query::parse(&format!("scenario=custom&faults={more}"));
    assert_eq!(query.params.faults.len(), 16);
}

#[test]
fn faults_with_missing_target_are_reported_and_dropped() {
    for (url, remaining) in [
        ("scenario=custom&faults=pause:C:1:2,pause:A:1:2", "faults=pause:A:1:2"),
        ("scenario=custom&faults=crash:redis1:1:2,crash:B:2", "faults=crash:B:2"),
        ("service=redis&scenario=custom&faults=jump:redis2:1:2,crash:B:2", "faults=crash:B:2"),
        ("service=redlock&scenario=custom&faults=failover:service:1,crash:B:2", "faults=crash:B:2"),
        (
            "service=redlock&nodes=3&scenario=custom&faults=partition:A-redis4:1,crash:B:2",
            "faults=crash:B:2",
        ),
    ] {
        let (query, notices) = Query::parse(url);
        assert_eq!(notices.len(), 1, "{url}: {notices:?}");
        let message = notices[0].to_string();
        let is_impossible = url.contains("faults=crash:redis1") || url.contains("faults=failover");
        let reason = if is_impossible {
            "is not possible with service="
        } else {
            "targets a client or server that is not in this run"
        };
        assert!(message.contains(reason), "{message}");
        assert!(query.print().contains(&["&", remaining].concat()), "{url}: {}", query.print());
        Trace::of(query.run().setup());
    }
}

#[test]
fn error_for_a_fault_quotes_it_and_says_what_is_allowed() {
    for (entry, expected) in [
        ("pause:A:49h:1", "Expected a start of at most 48 h."),
        ("pause:A:work~49h:1", "Expected a start of at most 48 h."),
        ("crash:A:1:49h", "Expected a duration of at most 48 h."),
        ("jump:A:1:11d", "Expected a clock change of at most 240 h."),
        ("pause:A:1", "Expected a duration after the start, as in pause:A:work~0.25:8."),
        ("back:A:1", "Expected an amount after the start, as in back:A:1:6."),
        ("leak:A:1:2", "Expected no duration, as in leak:A:0."),
        ("crash:service:read:0.5", "with service=etcd. It requires one of redis, redlock."),
        ("cr:C:1", "targets a client or server that is not in this run."),
    ] {
        let (_, notices) = Query::parse(&format!("scenario=custom&faults=crash:B:9,{entry}"));
        let [notice] = &notices[..] else { panic!("{entry}: {notices:?}") };
        let message = notice.message().replace('\u{a0}', " ");
        assert!(message.contains(entry) && message.ends_with(expected), "{message}");
    }
}

#[test]
fn notices_for_invalid_faults_are_capped() {
    for piece in
        [",", ":", "pause:A:1:1,", "x,", "~", "partition:A-:1,", "ä,", "pause:A:work~~1:1,"]
    {
        let start = "scenario=custom&faults=";
        let text = start.to_string() + &piece.repeat((MAX_QUERY_LEN - start.len()) / piece.len());
        check_invariants(&text).expect(piece);
        let (query, notices) = Query::parse(&text);
        assert_eq!(query.params.scenario, Scenario::Custom);
        assert!(notices.len() <= 9, "{piece}: {} notices", notices.len());
        Trace::of(query.run().setup());
    }
}

#[test]
fn docs_mention_every_fault_kind() {
    let (url_docs, cli_docs) = (
        include_str!("../../../../docs/links.md"),
        include_str!("../../../../docs/command-line.md"),
    );
    for kind in locksim_model::FaultKind::ALL {
        let (keyword, _) =
            locksim_params::faults::example(*kind).split_once(':').expect("example has a target");
        assert!(url_docs.contains(&format!("`{keyword}:")), "docs/links.md lacks {keyword}");
        assert!(cli_docs.contains(kind.keyword()), "docs/command-line.md lacks {}", kind.keyword());
    }
}

#[test]
fn field_accepts_units_in_words() {
    let kind = &locksim_params::schema::LEASE.kind;
    for (typed, short) in [
        ("90 seconds", "90"),
        ("1 second", "1"),
        ("90 secs", "90"),
        ("2 mins", "2m"),
        ("1 hour 30 minutes", "90m"),
        ("1500 milliseconds", "1.5"),
        ("1,5 days", "36h"),
    ] {
        assert_eq!(kind.parse_user_input(typed).ok(), kind.parse(short), "{typed}");
    }
}
