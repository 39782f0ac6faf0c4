//! Tests of how a setting is described, and how its value is formatted and entered.

use locksim_model::{ServiceKind, WorkloadKind};
use locksim_params::schema::{LEASE, RENEW, WORK};
use locksim_params::{KEYS, Key, Params, Query, Resolved, Value, ValueKind};
use locksim_test_support::millis;
use locksim_view::text::settings::describe_setting;
use locksim_view::text::{format_approx, format_duration, format_exact, renewal_description};

#[test]
fn duration_format_is_consistent_and_parses_back() {
    for (duration, expected) in [
        (8_500, "8.5 s"),
        (90_000, "90 s"),
        (300_000, "5 min"),
        (600_000, "10 min"),
        (5_400_000, "1 h 30 min"),
    ] {
        let (duration, kind) = (millis(duration), &LEASE.kind);
        let field = kind.display_text(Value::Duration(duration));
        let forms = [
            format_exact(duration),
            format_duration(duration),
            format_approx(duration),
            field.clone() + kind.unit_suffix(Value::Duration(duration)),
        ];
        assert_eq!(forms.map(|it| it.replace('\u{a0}', " ")), [expected; 4]);
        assert_eq!(kind.parse_user_input(&field), Ok(Value::Duration(duration)));
    }
}

#[test]
fn comma_is_decimal_separator_unless_ambiguous() {
    let parse = |text| WORK.kind.parse_user_input(text).map(|value| WORK.kind.print(value));
    assert_eq!(["2,5", "0,250"].map(parse), [Ok("2.5".into()), Ok("0.25".into())]);
    assert_eq!(parse("12,000"), Err("“12,000” is ambiguous. Enter 12 or 12000.".into()));
}

#[test]
fn field_accepts_local_spellings_that_a_url_does_not() {
    let parse = |text| WORK.kind.parse_user_input(text).map(|value| WORK.kind.print(value));
    for (typed, seconds) in [
        ("2,5 s", "2.5"),
        ("2,50s", "2.5"),
        ("1 min 2,5 s", "62.5"),
        ("１２", "12"),
        ("２．５ｓ", "2.5"),
        ("2。5", "2.5"),
        ("2，5", "2.5"),
        ("2、5", "2.5"),
        ("\u{662}\u{66b}\u{665}", "2.5"),
        ("१२", "12"),
    ] {
        assert_eq!(parse(typed), Ok(seconds.into()), "{typed}");
        assert_eq!(WORK.kind.parse(typed), None, "{typed}");
    }
}

#[test]
fn comma_before_three_digits_is_refused_in_any_spelling() {
    let error = |text| WORK.kind.parse_user_input(text).expect_err(text);
    assert_eq!(error("1,500 ms"), "“1,500 ms” is ambiguous. Enter 1.5 ms or 1500 ms.");
    assert_eq!(error("１０，０００"), "“１０，０００” is ambiguous. Enter 10 or 10000.");
    assert!(error("1,000,000").contains("is not valid"));
    assert!(error("1,000.5").contains("is not valid"));
}

#[test]
fn comma_in_a_list_separates_its_values() {
    let kind = &locksim_params::schema::STARTS.kind;
    let parse = |text| kind.parse_user_input(text).map(|value| kind.print(value));
    assert_eq!(["1,300", "１，３００"].map(parse), [Ok("1,300".into()), Ok("1,300".into())]);
}

/// Returns a run whose service and workload allow `key` to have `value`.
fn run_with(key: &Key, value: Value) -> Resolved {
    let bases = ServiceKind::ALL.iter().flat_map(|&service| {
        WorkloadKind::ALL.iter().map(move |&workload| Params {
            service,
            workload,
            ..Params::default()
        })
    });
    let mut runs = bases.map(|base| base.resolve().edit(|params| params.set(key, value)));
    let found = runs.find(|run| run.params().get(key) == value);
    found.unwrap_or_else(|| panic!("no run allows {}={value:?}", key.name))
}

#[test]
fn each_option_value_has_distinct_description() {
    let query = Query::parse("renew=on&work=2").0;
    assert_eq!(
        [&RENEW, &WORK].map(|key| describe_setting(key, query.run())),
        ["Holders renew their lease", "The work takes 2 s"]
    );
    for key in KEYS.iter().filter(|key| key.has_control()) {
        let ValueKind::Choice(keywords) = key.kind else { continue };
        let others = keywords
            .iter()
            .map(|keyword| Value::Keyword(keyword))
            .filter(|it| *it != key.default_value());
        let mut statements: Vec<String> = Vec::new();
        for value in others {
            let statement = describe_setting(key, &run_with(key, value));
            assert!(!statements.contains(&statement), "{}: {statement}", key.name);
            statements.push(statement);
        }
    }
}

#[test]
fn delay_scenario_says_why_renewals_stop_at_the_write() {
    let description = renewal_description(Query::parse("scenario=delay").0.run());
    assert!(description.contains("would keep the lock"), "{description}");
}
