//! Where nobody worked, the verdict says for how long, and why that long.

use locksim_analysis::explain;
use locksim_analysis::explanation::DowntimeCause;
use locksim_model::{Duration, StepBudget, WhatIf, WorkloadKind};
use locksim_test_support::{query_string, run, run_query, sample, sweep, workload_setups};

use crate::support::{Analyze as _, said};

#[test]
fn the_verdict_names_each_rule_that_kept_the_next_client_waiting() {
    let cut = "service=postgres&workload=leader&scenario=custom&faults=partition:A-service:2";
    for (link, verdict) in [
        (
            cut,
            "No leader for 2 h 11 min. A was cut off from PostgreSQL. A gave up, though it was healthy. Only TCP keepalive noticed the silent host, after 2 h 11 min.",
        ),
        (
            &format!("{cut}&keepalive=60"),
            "No leader for 47 s. A was cut off from PostgreSQL. A gave up, though it was healthy. Only TCP keepalive noticed the silent host, after 60 s.",
        ),
        (
            "library=client-go&scenario=stop",
            "No leader for 17.4 s. A was shut down, and B took over. A did not release the lock, so its lease of 15 s had to run out. A waiter asks only every 2 s to 4.4 s. Nothing is lost.",
        ),
        (
            "service=consul&workload=leader&lease=15&scenario=custom&faults=crash:A:5",
            "No leader for 40 s. A crashed, and B took over. Consul ends a session only after twice its TTL of 15 s. The lock-delay held the lock back for 15 s. Nothing is lost.",
        ),
        (
            "library=shedlock&every=1m&work=1&lease=10m&hold=2m&scenario=normal",
            "No other job starts for 2 min. The minimum hold was 2 min. One job was missed. Jobs are missed again and again.",
        ),
        (
            "service=redis&retry=8000&scenario=crash",
            "Nothing is lost. B had to wait for 9 s. A’s lease of 5 s had to run out. A waiter asks only every 8 s to 10 s.",
        ),
        (
            "hold=10&scenario=normal",
            "Nothing is lost. Both are saved. A and B took turns. Nobody worked for 9.5 s. The lock has a minimum hold of 10 s.",
        ),
        (
            "workload=leader&scenario=custom&faults=crash:A:2,outage:service:3:60",
            "No leader for 67.1 s. A crashed and etcd was down for 60 s. Then B took over. A’s lease of 5 s had to run out. Nothing is lost.",
        ),
    ] {
        assert_eq!(said(&run_query(link)), verdict, "{link}");
    }
}

#[test]
fn the_words_about_a_gap_have_the_faults_and_the_successor_of_that_gap() {
    for (link, words) in [
        (
            "leader&faults=hang:A:2:30,stop:A:50",
            "No work for 30 s. A’s work hung for 30 s. Then A went on.",
        ),
        (
            "leader&service=postgres&clients=3&faults=stop:A:3,crash:B:60",
            "B crashed. Then C took over.",
        ),
        ("leader&retry-work=on&faults=pause:A:3:20,crash:B:60", "B crashed. Then A took over."),
        ("leader&faults=stop:A:2,hang:B:20:30", "No work for 30 s."),
        (
            "leader&service=kubernetes&lease=15&retry-work=on&faults=partition:A-service:3:40,stop:B:100",
            "B was shut down. B did not release",
        ),
        (
            "cron&service=shedlock&lease=300&work=70&faults=crash:A:5",
            "for 5 min. A crashed. The work took 70 s. A’s lock",
        ),
        (
            "leader&service=postgres&work=20&faults=pause:A:1:0.5,crash:A:5",
            "A crashed, and B took over.",
        ),
        ("leader&service=consul&lease=10&faults=revoke:A:5", "taken from A, and B took over."),
        ("cron&service=redis&lease=100&work=20&faults=revoke:A:5", "sent the e-mail without it."),
        ("cron&work=90", "One job was missed. Jobs are missed again and again."),
        (
            "update&service=redis&lease=10m&faults=leak:A:0",
            "A’s release failed. A’s lease of 10 min had to run out.",
        ),
    ] {
        let said = said(&run_query(&format!("scenario=custom&workload={link}")));
        assert!(said.contains(words), "{link}: {said}");
    }
}

#[test]
fn a_rule_that_cost_nothing_is_not_named() {
    let holdups = |link| explain(&run_query(link).analyzed()).downtime.expect("B waits").causes;
    assert!(!holdups("library=client-go&scenario=crash").contains(&DowntimeCause::NoRelease));
    assert_eq!(holdups("service=consul&workload=leader&lease=15&scenario=stop"), []);
    assert_eq!(holdups("service=postgres&workload=leader&scenario=crash"), []);
}

#[test]
fn giving_up_is_called_the_price_of_safety_only_where_holding_on_is_not_safe() {
    let with =
        |rest| said(&run_query(&format!("workload=leader&lease=15&deadline=2&pause=30&{rest}")));
    assert!(with("scenario=partition").contains("price of safety"));
    assert!(with("scenario=outage").contains("Holding on would have been safe this time"));
}

#[test]
fn every_verdict_on_leaders_gives_the_time_in_which_nobody_worked() {
    for trace in sample(workload_setups())
        .filter(|it| it.workload == WorkloadKind::Leader)
        .take(sweep::input_count(500))
        .map(run)
    {
        let (said, link) = (said(&trace), query_string(trace.params()));
        let has_gap = trace
            .analyzed()
            .idle_intervals
            .iter()
            .any(|it| it.to < trace.end && it.duration() > Duration::ZERO);
        let words = [
            "No leader for ",
            "No work for ",
            "Nobody led for ",
            "No leader works any more",
            "cut short",
        ];
        assert!(!has_gap || words.iter().any(|it| said.contains(it)), "{link}: {said}");
        if said.contains("price of safety") {
            let holding_on = WhatIf::NoEarlyAbort.build_world(trace.setup).map(|it| {
                it.outcome_at(trace.end + Duration::from_secs(600), &StepBudget::unlimited())
            });
            assert!(
                holding_on.is_some_and(|it| it.is_unsafe()) && !trace.outcome.is_unsafe(),
                "{link}"
            );
        }
    }
}
