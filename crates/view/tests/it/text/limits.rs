//! Tests of the table of limits and its caveats.

use locksim_model::limits::Limits;
use locksim_test_support::run_query;
use locksim_view::text::limits::{caveats, limit_rows};

/// Returns the four answers in the limits table for `query`.
fn answers(query: &str) -> [String; 4] {
    let setup = run_query(query).setup;
    limit_rows(&Limits::of(&setup), &setup).map(|row| row.answer.replace('\u{a0}', " "))
}

#[test]
fn pause_tolerance_assumes_pause_just_before_renewal() {
    assert_eq!(
        answers("work=40&pause=12&lease=10"),
        ["6.6 s", "6.5 s, for any outage type", "10.6 s", "Yes"]
    );
    assert_eq!(answers("service=redis&work=40&lease=30&renew=on")[0], "20 s");
}

#[test]
fn data_loss_is_ruled_out_only_if_storage_check_prevents_it() {
    for query in [
        "storage=fencing&work=40&pause=12&lease=10",
        "scenario=crash",
        "service=redis&token=incr&storage=fencing&fence-reads=on",
    ] {
        assert_eq!(answers(query)[3], "Yes", "{query}");
    }
    assert_eq!(answers("service=redlock&storage=value")[3], "No");
}

#[test]
fn leader_trades_failover_time_for_outage_tolerance() {
    assert_eq!(
        answers("workload=leader&lease=15&deadline=10")[1..3],
        ["9.5 s, for any outage type", "15.6 s"]
    );
    assert_eq!(
        answers("workload=leader&lease=30&deadline=20")[1..3],
        ["19.5 s, for any outage type", "30.6 s"]
    );
}

#[test]
fn lock_without_expiry_tolerates_any_pause_but_no_crash() {
    assert_eq!(
        answers("service=redis&lease=none")[..3],
        ["unlimited", "none if the service restarts, and unlimited otherwise", "unbounded"]
    );
}

#[test]
fn pause_tolerance_covers_renewals_during_minimum_hold() {
    assert_eq!(
        answers("workload=cron&work=1&lease=10&hold=30")[0],
        answers("workload=cron&work=31&lease=10")[0]
    );
}

#[test]
fn caveats_mention_jitter_for_kubernetes() {
    let lock =
        run_query("workload=leader&scenario=custom&lease=15&work=2&service=kubernetes").setup;
    assert!(caveats(&lock).any(|it| it.contains("candidates add jitter")));
}

#[test]
fn outage_tolerance_without_expiry_mentions_restart() {
    assert_eq!(
        answers("library=redis-py&work=7&scenario=outage&outage-mode=forget&pause=1")[1],
        "none if the service restarts, and unlimited otherwise"
    );
}
