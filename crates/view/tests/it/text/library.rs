//! Tests of the client code and the caveats that are shown for a library.

use locksim_test_support::{parse_query, run_query};
use locksim_view::text::library::{child_process_caveat, library_config, validation_error};
use locksim_view::text::limits::caveats;

use crate::support::{assert_phrases, verdict_text};

#[test]
fn snippet_substitutes_custom_values() {
    for (query, line) in [
        ("library=client-go&interval=1.5", "RetryPeriod:   1500 * time.Millisecond,"),
        ("library=node-redlock&lease=30&retry=500&nodes=5", "retryCount: 10, retryDelay: 500"),
        ("library=curator&lease=70&max-session=70", "maxSessionTimeout=70000"),
        ("library=patroni&lease=56&deadline=23", "retry_timeout: 23"),
        ("library=redis-py&workload=cron&lease=60&max-wait=0", "acquire(blocking=False)"),
        ("library=redisson&workload=cron&max-wait=0", "lock.tryLock()"),
        ("library=redis-py&lease=30&renew=on&abort=on", "thread_local=False"),
    ] {
        let printed = library_config(parse_query(query).run()).expect(query);
        assert!(printed.is_code && printed.text.contains(line), "{query}: {}", printed.text);
    }
}

#[test]
fn untested_combination_lists_settings_by_name() {
    for (query, line) in [
        ("library=laravel&once=on", "onOneServer(): yes"),
        ("library=laravel&hold=20", "Also: Holders keep the lock for at least 20 s."),
        ("library=redisson&interval=1", "Also: The renewal interval is 1 s."),
        ("library=redisson&workload=leader", "lockWatchdogTimeout: 30000 ms"),
        ("library=redis-py", "timeout: none"),
        ("library=redsync&latency=300", "WithTries: 32"),
        ("library=redisson&renew=work", "lock(): without a lease time"),
        ("library=laravel&release=safe", "Also: Clients release the lock only if they own it."),
        ("library=redsync&nodes=3", "Redis servers: 3"),
        ("library=redsync&tries=unlimited", "WithTries: unlimited"),
        ("library=etcd&lease=2.5", "WithTTL: 2.5 s"),
        ("library=etcd&workload=leader&recheck=off", "Campaign: alone"),
        ("library=shedlock&renew=on", "usingDbTime: no"),
    ] {
        let printed = library_config(parse_query(query).run()).expect(query);
        let text = printed.text.replace('\u{a0}', " ");
        assert!(!printed.is_code && text.lines().any(|it| it == line), "{query}: {text}");
        assert!(printed.provenance.starts_with("We have not tested"), "{query}");
    }
}

#[test]
fn caveats_mention_replication_if_storage_uses_transactions() {
    let query = "service=shedlock&storage=transaction&lag=5000";
    assert!(
        caveats(parse_query(query).run().setup())
            .any(|it| it.contains("assumes synchronous replication"))
    );
}

#[test]
fn shedlock_renewal_requires_the_minimum_lease_of_its_keep_alive_provider() {
    let query = "service=shedlock&workload=leader&scenario=hang&lease=10";
    let error = validation_error(parse_query(query).run()).expect("the lease is too short");
    assert_phrases(&error, &["KeepAliveLockProvider’s minimum (30 s)"], &[]);
}

fn verdict_with_faults(settings: &str, faults: &str) -> String {
    verdict_text(&run_query(&format!("{settings}&scenario=custom&faults={faults}")))
}

#[test]
fn crash_or_pause_of_supervising_tool_warns_about_child_process() {
    for tool in ["service=consul&workload=leader&lease=15", "library=patroni"] {
        let caveat = child_process_caveat(&parse_query(tool).params).expect(tool);
        for fault in ["crash:A:9", "pause:A:9:60"] {
            assert_phrases(&verdict_with_faults(tool, fault), &[caveat], &[]);
        }
        assert!(!verdict_with_faults(tool, "partition:A-service:9:60").contains(caveat), "{tool}");
    }
}

#[test]
fn limits_and_article_share_warning_about_consul_lock() {
    let consul = parse_query("service=consul");
    let caveat = child_process_caveat(&consul.params).expect("Consul should have a caveat");
    assert!(caveats(consul.run().setup()).any(|other| other == caveat));
    assert_phrases(include_str!("../../../src/course/chapters/leaders.html"), &[caveat], &[]);
}
