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
