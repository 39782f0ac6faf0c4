//! Snapshots of whole runs, each reviewed by hand. After a change, accept the new snapshots with
//! `cargo insta review` or `INSTA_UPDATE=always cargo test goldens`.

use std::fmt::Write as _;

use locksim_model::{ServiceKind, StorageCheckKind};
use locksim_params::{Keyword, Params, Scenario, SequencerCheck};
use locksim_test_support::{
    SimulatedRun, run, run_query, seconds, services_with_lock_values, services_with_tokens,
};
use locksim_view::diagram::Scene;
use locksim_view::text::{actor_name, log_text};
use serde_json::{Value, json};

use crate::support::Analyze as _;

/// Formats a run for review: the verdict, the alt text, the log, and every event with its details.
fn as_text(trace: &SimulatedRun) -> String {
    let mut text =
        format!("{}: {}\n", trace.outcome.class().keyword(), crate::support::verdict_text(trace));
    text += &format!("{}\n\n", json!(trace.outcome));
    text += &Scene::new(trace.resolved).alt_text();
    text += &format!("\n\n{}\n", log_text(&trace.analyzed()));
    for event in &trace.events {
        let actor = actor_name(event.actor, &trace.setup);
        let (name, details) = match json!(event.kind) {
            Value::Object(map) => {
                map.into_iter().next().map(|(name, details)| (name, details.to_string()))
            }
            name => name.as_str().map(|name| (name.to_string(), String::new())),
        }
        .unwrap_or_default();
        let line = format!("{:>9} µs  {actor:<9}  {name} {details}", event.at.as_micros());
        writeln!(text, "{}", line.trim_end()).expect("writing to a String cannot fail");
    }
    text
}

fn assert_golden(params: Params) {
    let (service, scenario) = (params.service.keyword(), params.scenario.keyword());
    let name = format!("{service} {scenario} {}", params.storage.keyword()).replace(' ', "-");
    assert_golden_named(&name, params);
}

fn assert_golden_named(name: &str, params: Params) {
    let mut settings = insta::Settings::clone_current();
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings.bind(|| insta::assert_snapshot!(name, as_text(&run(params))));
}

#[test]
fn pause_without_storage_check_matches_snapshots() {
    for &service in ServiceKind::ALL {
        assert_golden(Params { service, ..Params::default() });
    }
}

#[test]
fn pause_with_fencing_matches_snapshots() {
    for &service in services_with_tokens() {
        assert_golden(Params { service, storage: StorageCheckKind::Fencing, ..Params::default() });
    }
}

#[test]
fn clock_jump_and_failover_match_snapshots_for_redis_and_redlock() {
    for &service in services_with_lock_values() {
        for scenario in [Scenario::ClockJump, Scenario::Failover] {
            assert_golden(Params { service, scenario, ..Params::default() });
        }
    }
}

#[test]
fn failover_matches_snapshots_for_services_with_tokens() {
    for &service in services_with_tokens() {
        assert_golden(Params { service, scenario: Scenario::Failover, ..Params::default() });
    }
}

#[test]
fn partition_matches_snapshots() {
    for &service in ServiceKind::ALL {
        assert_golden(Params { service, scenario: Scenario::Partition, ..Params::default() });
    }
}

#[test]
fn lock_delay_outlasting_pause_matches_snapshots() {
    let (service, lock_delay) = (ServiceKind::Chubby, Some(seconds(10)));
    let params = Params { service, lock_delay, ..Params::default() };
    assert_golden_named("chubby-pause-any-lockdelay-10", params);
    let (storage, sequencer) = (StorageCheckKind::Fencing, SequencerCheck::Checked);
    let params = Params { storage, sequencer, ..params };
    assert_golden_named("chubby-pause-fencing-lockdelay-10-checked", params);
}

#[test]
fn scheduled_jobs_and_leaders_match_snapshots() {
    for (name, query) in [
        ("job-redis-late", "service=redis&workload=cron&scenario=late&lease=30&pause=2"),
        ("job-redis-crash", "service=redis&workload=cron&scenario=crash&lease=90"),
        ("job-etcd-idempotent", "workload=cron&scenario=late&pause=2&storage=idempotent"),
        ("job-shedlock-hold", "library=shedlock&scenario=late&pause=2&hold=30"),
        ("job-postgres-hang", "service=postgres&workload=cron&scenario=hang"),
        ("leader-kubernetes-outage", "library=client-go&scenario=outage&pause=14&work=4"),
        ("leader-kubernetes-stop", "library=client-go&scenario=stop&work=4"),
        ("leader-etcd-pause-fencing", "workload=leader&work=2&storage=fencing"),
        ("leader-zookeeper-revoke", "service=zookeeper&workload=leader&scenario=revoke&work=2"),
        ("leader-consul-crash", "service=consul&workload=leader&scenario=crash&lease=10&work=4"),
    ] {
        assert_golden_named(name, *run_query(query).params());
    }
}
