//! Tests of the wording and formatting of summaries, settings, verdicts and the step log.

use locksim_model::{ServiceKind, WorkloadKind};
use locksim_params::schema::{LEASE, RENEW, WORK};
use locksim_params::{KEYS, Key, Keyword, Params, Query, Resolved, Value, ValueKind};
use locksim_test_support::{millis, run_query};
use locksim_view::text::settings::describe_setting;
use locksim_view::text::{format_approx, format_duration, format_exact, log_text, run_summary};

use crate::support::{Analyze as _, verdict_text};

fn summary(query: &str) -> String {
    run_summary(&run_query(query).analyzed()).replace('\u{a0}', " ")
}

#[test]
fn summary_states_scenario_then_lease() {
    assert!(summary("").contains("A pauses for 8 s. The lease is 5 s."));
    assert!(summary("scenario=failover").contains("the lock server fails. The lease is 5 s."));
    assert!(summary("scenario=outage").contains("the service is down for 8 s. The lease is 5 s."));
    assert!(summary("service=redis&lease=none").contains("for 8 s. The lock never expires."));
}

#[test]
fn summary_reports_granted_lease() {
    assert!(
        summary("service=consul&lease=2")
            .contains("The lease is 2 s (Consul rejects this TTL, so the run uses 10 s).")
    );
}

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
fn verdict_describes_run_even_without_faults() {
    assert!(
        verdict_text(&run_query("workload=leader&scenario=normal"))
            .starts_with("Client A remains leader. A’s library renews")
    );
}

#[test]
fn log_columns_align_for_every_service() {
    for service in ServiceKind::KEYWORDS {
        let run = run_query(&format!("service={service}")).analyzed();
        let (text, steps) = (log_text(&run), locksim_view::text::step_log(&run));
        let starts: Vec<usize> =
            text.lines().zip(&steps).map(|(line, it)| line.len() - it.text.len()).collect();
        assert!(starts.iter().all(|start| *start == starts[0]), "{text}");
    }
}

#[test]
fn pause_of_another_client_is_not_why_the_lease_expired() {
    let query = "library=laravel&every=1h&once=on&work=70m&lease=65m&scenario=custom&faults=pause:B:3599:360";
    assert!(!verdict_text(&run_query(query)).contains("paused client"));
}
