//! Sentences that readers did not understand, and their kind.

use locksim_model::{ServiceKind, WorkloadKind};
use locksim_params::schema::{LEASE, RENEW, WORK};
use locksim_params::{KEYS, Key, Keyword, Params, Query, Resolved, Value, ValueKind};
use locksim_test_support::{millis, run_query};
use locksim_view::text::settings::describe_setting;
use locksim_view::text::{format_approx, format_duration, format_exact, log_text, run_summary};

use crate::support::{Analyze as _, said};

fn told(link: &str) -> String {
    run_summary(&run_query(link).analyzed()).replace('\u{a0}', " ")
}

#[test]
fn only_a_length_of_the_holder_is_said_to_be_on_a_lease() {
    assert!(told("").contains("A freezes for 8 s on a lease of 5 s."));
    assert!(told("scenario=failover").contains("the lock server fails. The lease is 5 s."));
    assert!(told("scenario=outage").contains("etcd is down for 8 s. The lease is 5 s."));
    assert!(told("service=redis&lease=none").contains("for 8 s. The lock never expires."));
}

#[test]
fn the_sentence_says_which_lease_the_service_has_granted() {
    assert!(told("service=consul&lease=2").contains("a lease of 2 s (Consul makes it 10 s)."));
}

#[test]
fn a_length_has_one_form_in_sentences_steps_and_fields_and_a_field_reads_it() {
    for (length, words) in [
        (8_500, "8.5 s"),
        (90_000, "90 s"),
        (300_000, "5 min"),
        (600_000, "10 min"),
        (5_400_000, "1 h 30 min"),
    ] {
        let (length, kind) = (millis(length), &LEASE.kind);
        let field = kind.display_text(Value::Duration(length));
        let forms = [
            format_exact(length),
            format_duration(length),
            format_approx(length),
            field.clone() + kind.unit_suffix(Value::Duration(length)),
        ];
        assert_eq!(forms.map(|it| it.replace('\u{a0}', " ")), [words; 4]);
        assert_eq!(kind.parse_user_input(&field), Ok(Value::Duration(length)));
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
fn each_changed_option_is_a_sentence_of_its_own() {
    let query = Query::parse("renew=on&work=2").0;
    assert_eq!(
        [&RENEW, &WORK].map(|key| describe_setting(key, query.run())),
        ["Holders renew their lease", "The work takes 2 s"]
    );
    for key in KEYS.iter().filter(|key| key.has_control()) {
        let ValueKind::Choice(words) = key.kind else { continue };
        let others =
            words.iter().map(|word| Value::Keyword(word)).filter(|it| *it != key.default_value());
        let mut said: Vec<String> = Vec::new();
        for value in others {
            let statement = describe_setting(key, &run_with(key, value));
            assert!(!said.contains(&statement), "{}: {statement}", key.name);
            said.push(statement);
        }
    }
}

#[test]
fn a_verdict_without_news_still_says_what_happened() {
    assert!(
        said(&run_query("workload=leader&scenario=normal"))
            .starts_with("A stays the leader. Nothing stopped its work")
    );
}

#[test]
fn the_columns_of_the_steps_are_straight_with_any_name() {
    for service in ServiceKind::KEYWORDS {
        let run = run_query(&format!("service={service}")).analyzed();
        let (text, steps) = (log_text(&run), locksim_view::text::step_log(&run));
        let starts: Vec<usize> =
            text.lines().zip(&steps).map(|(line, it)| line.len() - it.text.len()).collect();
        assert!(starts.iter().all(|start| *start == starts[0]), "{text}");
    }
}
