//! The table of limits and its caveats.

use locksim_model::limits::Limits;
use locksim_test_support::run_query;
use locksim_view::text::limits::{caveats, limit_rows};

/// The limits of a link, in words.
fn answers(link: &str) -> [String; 4] {
    let setup = run_query(link).setup;
    limit_rows(&Limits::of(&setup), &setup).map(|row| row.answer.replace('\u{a0}', " "))
}

#[test]
fn a_freeze_can_begin_just_before_a_renewal() {
    assert_eq!(
        answers("work=40&pause=12&lease=10"),
        ["6.6 s", "6.5 s, of any form", "10.6 s", "Yes"]
    );
    assert_eq!(answers("service=redis&work=40&lease=30&renew=on")[0], "20 s");
}

#[test]
fn only_a_check_that_rules_a_loss_out_gets_a_no() {
    for link in [
        "storage=fencing&work=40&pause=12&lease=10",
        "scenario=crash",
        "service=redis&token=incr&storage=fencing&fence-reads=on",
    ] {
        assert_eq!(answers(link)[3], "Yes", "{link}");
    }
    assert_eq!(answers("service=redlock&storage=value")[3], "No");
}

#[test]
fn a_leader_survives_a_longer_outage_at_the_price_of_a_slower_takeover() {
    assert_eq!(
        answers("workload=leader&lease=15&deadline=10")[1..3],
        ["9.5 s, of any form", "15.6 s"]
    );
    assert_eq!(
        answers("workload=leader&lease=30&deadline=20")[1..3],
        ["19.5 s, of any form", "30.6 s"]
    );
}

#[test]
fn a_lock_without_expiry_survives_any_freeze_and_no_crash() {
    assert_eq!(
        answers("service=redis&lease=none")[..3],
        ["any", "none, if the service restarts", "endless"]
    );
}

#[test]
fn the_limit_for_a_freeze_covers_the_renewals_of_a_minimum_hold() {
    assert_eq!(
        answers("workload=cron&work=1&lease=10&hold=30")[0],
        answers("workload=cron&work=31&lease=10")[0]
    );
}

#[test]
fn the_failover_time_on_kubernetes_has_a_caveat_about_jitter() {
    let lock =
        run_query("workload=leader&scenario=custom&lease=15&work=2&service=kubernetes").setup;
    assert!(caveats(&lock).any(|it| it.contains("leaves out the waiter’s jitter")));
}

#[test]
fn the_outage_limit_of_a_key_without_expiry_mentions_a_restart() {
    assert_eq!(
        answers("library=redis-py&work=7&scenario=outage&outage-mode=forget&pause=1")[1],
        "none, if the service restarts"
    );
}
