//! Tests that an explanation says what a client waits for, and what a holder is doing meanwhile.

use locksim_analysis::Run;
use locksim_params::Query;
use locksim_test_support::resolve_query;
use locksim_view::text::library::validation_error;
use locksim_view::text::log_text;

use crate::support::{assert_explains, assert_phrases, verdict_of};

#[test]
fn lease_expires_during_the_outage_and_the_waiter_follows_once_it_is_over() {
    assert_explains(
        "service=redis&scenario=outage",
        &["the 5 s lease expires during the outage", "Once Redis is back, B acquires the lock"],
        &["delays nobody", "After waiting"],
    );
}

#[test]
fn release_that_is_sent_once_is_not_said_to_be_retried() {
    assert_explains(
        "service=kubernetes&scenario=outage&lease=15&pause=6.2",
        &["A does not retry its failed release"],
        &["retries", "no retry"],
    );
}

#[test]
fn request_that_hangs_beyond_the_outage_precedes_the_next_poll() {
    assert_explains(
        "service=kubernetes&scenario=outage&lease=30&pause=61.6",
        &["B’s last request hangs until its timeout", "polls again 6.8 s later"],
        &["next retry"],
    );
}

#[test]
fn waiter_that_gives_up_keeps_its_entry_because_the_new_leader_resets_leases() {
    assert_explains(
        "service=etcd&scenario=outage",
        &["Client B gives up waiting", "new leader has reset every lease, so B’s entry survives"],
        &["never uses", "still in the queue"],
    );
}

#[test]
fn waiter_that_gives_up_is_told_apart_from_a_deadlock() {
    assert_explains(
        "library=node-redlock&scenario=overrun",
        &["Client B gives up, and A writes without the lock.", "4. Client A ignores the expiry"],
        &["never acquires"],
    );
    assert_explains("library=redis-py&scenario=crash", &["B never acquires"], &["gives up"]);
}

#[test]
fn lease_is_kept_at_a_shutdown_because_of_release_on_cancel() {
    assert_explains(
        "service=kubernetes&scenario=stop",
        &["ReleaseOnCancel is off by default"],
        &[],
    );
}

#[test]
fn shedlock_row_stays_locked_while_the_waiters_own_code_retries() {
    assert_explains(
        "service=shedlock&scenario=crash",
        &["the row stays locked", "B, whose own code keeps trying"],
        &["waits"],
    );
}

#[test]
fn shedlock_renews_only_through_its_keep_alive_provider() {
    let query = "service=shedlock&workload=leader&scenario=hang&lease=10";
    assert_explains(query, &["A’s KeepAliveLockProvider keeps renewing"], &["retries"]);
    let error = validation_error(Query::parse(query).0.run()).expect("the lease is too short");
    assert_phrases(&error, &["KeepAliveLockProvider’s minimum (30 s)"], &[]);
}

#[test]
fn skip_stands_where_the_server_has_denied_the_request() {
    assert_explains(
        "service=etcd&workload=cron&scenario=stop&lease=2",
        &["B skips job 1 because A still holds the lock", "A is shut down"],
        &[],
    );
    let log =
        log_text(&Run::of(&resolve_query("service=etcd&workload=cron&scenario=stop&lease=2")));
    assert_phrases(&log, &["B’s request arrives while A holds the lock", "A shuts down"], &[]);
}

#[test]
fn late_expiry_says_when_the_lease_runs_out_and_when_the_service_notices() {
    assert_explains(
        "service=zookeeper&workload=leader&scenario=crash&lease=2",
        &["4 s lease expires. That is at 5.4 s", "notices at 6 s"],
        &["The wait is longer"],
    );
}

#[test]
fn failover_that_is_shorter_than_the_lease_says_why() {
    assert_explains(
        "service=etcd&workload=leader&scenario=crash&lease=19",
        &["No leader for 17.5 s", "the lease runs from A’s last contact"],
        &[],
    );
}

#[test]
fn crashed_client_has_no_update() {
    assert_explains(
        "service=redis&scenario=crash",
        &["A’s update never happens, and B’s is safe. [safe]"],
        &["Nothing is lost"],
    );
}

#[test]
fn missed_jobs_are_counted_as_emails() {
    assert_explains("library=laravel&scenario=crash", &["1,440 emails are never sent"], &[]);
}

#[test]
fn jobs_are_missed_because_the_work_is_longer_than_the_period() {
    assert_explains(
        "service=consul&workload=cron&scenario=overrun&lease=30&pause=88",
        &["The work is longer than the period of 60 s"],
        &["even without a fault"],
    );
}

#[test]
fn patroni_has_no_queue() {
    let log = log_text(&Run::of(&resolve_query("library=patroni&scenario=crash")));
    assert_phrases(&log, &["B finds the lock taken"], &["queue"]);
}

#[test]
fn stated_work_loses_a_write_in_a_partition_as_it_does_without_one() {
    for scenario in ["partition", "normal"] {
        assert_explains(
            &format!("library=redis-py&lease=30&work=100&renew=off&scenario={scenario}"),
            &["is lost. [failure]", "works for 100 s", "Nothing renews the lock"],
            &[],
        );
    }
    assert_explains(
        "library=redis-py&lease=30&work=100&renew=off&scenario=partition",
        &["Even without a fault, data is lost."],
        &[],
    );
}

#[test]
fn partitioned_holder_writes_only_after_its_stated_work() {
    let run = Run::of(&resolve_query("library=redisson&work=1h&scenario=partition&pause=10"));
    assert_phrases(&log_text(&run), &["1 h", "A sends its write"], &[]);
    assert_eq!(run.first_attempts[0].work_duration(), Some(run.params().work));
    assert_phrases(&verdict_of(&run).to_string(), &["[safe]"], &[]);
}

#[test]
fn log_shows_the_hung_request_and_the_poll_after_an_outage() {
    let run = Run::of(&resolve_query("service=kubernetes&scenario=outage&lease=30&pause=61.6"));
    let phrases = ["is available again", "its last request hangs until", "does not ask before"];
    assert_phrases(&log_text(&run), &phrases, &[]);
}

#[test]
fn renewal_is_not_credited_if_the_first_lease_is_long_enough() {
    for query in
        ["lease=7&pause=6.3", "service=redis&renew=on&scenario=outage&lease=21&pause=9.8&work=14.7"]
    {
        assert_explains(query, &["lease outlasts both"], &["renew"]);
    }
}

#[test]
fn holder_that_aborts_is_not_left_out_when_the_waiter_gives_up() {
    for query in [
        "library=etcd&lease=13&pause=14.4&work=21.6",
        "library=node-redlock&lease=8&pause=9.3&work=14&renew=on",
    ] {
        assert_explains(&format!("scenario=outage&{query}"), &["no update happens", "aborts"], &[]);
    }
}

#[test]
fn lease_that_a_renewal_after_the_outage_could_save_is_lost_because_the_library_gave_up() {
    assert_explains(
        "service=kubernetes&scenario=outage&lease=25&pause=39.3&work=58.9",
        &["A’s library has given up on the lock"],
        &[],
    );
}

#[test]
fn leader_whose_session_survives_an_outage_leads_again() {
    assert_explains(
        "library=curator&workload=leader&scenario=outage&lease=7&pause=8",
        &["steps down", "leads again after 5.7 s without a leader"],
        &["There is no leader"],
    );
}

#[test]
fn time_until_the_next_request_counts_from_the_end_of_the_outage() {
    assert_explains(
        "library=redsync&workload=leader&scenario=outage&lease=5&pause=5.5",
        &["asks again 1.1 s after Redis is back"],
        &[],
    );
}

#[test]
fn release_of_a_partitioned_holder_is_a_step() {
    assert_explains(
        "service=postgres&workload=cron&scenario=partition",
        &["gets through after the partition"],
        &["keepalive"],
    );
    assert_explains(
        "library=curator&scenario=partition&lease=6&pause=5.7",
        &["aborts", "release gets through only after the partition heals"],
        &[],
    );
}

#[test]
fn leader_without_a_lease_survives_an_outage_within_its_deadline() {
    assert_explains(
        "service=postgres&workload=leader&scenario=outage&pause=7.8",
        &["within its 10 s deadline"],
        &[],
    );
}

#[test]
fn wait_is_not_blamed_on_what_does_not_lengthen_it() {
    assert_explains("service=redis&scenario=custom&faults=delay:A-service:0:20", &[], &["poll"]);
    assert_explains("service=postgres&scenario=outage&pause=20&hold=10", &[], &["is longer"]);
}

#[test]
fn log_reports_no_late_poll_of_a_waiter_that_loses_the_race() {
    let query = "library=client-go&scenario=revoke&clients=3&work=12";
    assert_phrases(
        &log_text(&Run::of(&resolve_query(query))),
        &[],
        &["B could acquire the lock now"],
    );
}

#[test]
fn emails_are_not_counted_if_the_job_never_recovers() {
    assert_explains(
        "service=redis&workload=cron&scenario=normal&work=12&abort=on",
        &["for at least 2 min"],
        &["emails"],
    );
}

#[test]
fn missing_update_has_its_cause() {
    assert_explains(
        "library=redis-py&scenario=custom&faults=outage:service:write:4,lose:B-storage:write&lease=2",
        &["B’s update never happens", "B’s write never arrives"],
        &[],
    );
}

#[test]
fn late_write_in_the_headline_is_a_step() {
    assert_explains(
        "library=node-redlock&scenario=outage&pause=70&work=12",
        &["A writes without the lock.", "4. Client A"],
        &["arrives late"],
    );
}

#[test]
fn release_on_cancel_is_not_blamed_if_no_release_could_get_through() {
    assert_explains(
        "library=client-go&scenario=outage&lease=12&pause=30.9",
        &["A does not release the lock"],
        &["ReleaseOnCancel"],
    );
}

#[test]
fn lease_that_the_service_keeps_expires_only_by_its_holders_clock() {
    let log = log_text(&Run::of(&resolve_query("service=consul&lease=10&pause=15")));
    assert_phrases(&log, &["A’s lease expires by its own clock"], &[]);
}

#[test]
fn luck_replaces_the_claim_that_the_other_update_is_safe() {
    assert_explains(
        "service=redis&scenario=hang",
        &["A’s update never happens, and only luck prevents a lost write."],
        &[],
    );
}
