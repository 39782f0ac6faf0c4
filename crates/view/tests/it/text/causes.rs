//! Tests that steps, headlines and the log state the causes that the model has recorded.

use locksim_analysis::explanation::{Ending, StepKind, Tone};
use locksim_analysis::{Run, explain};
use locksim_model::{Outcome, StorageCheckKind};
use locksim_test_support::{any_setups, query_string, resolve_query, sample, sweep};
use locksim_view::text::{log_text, run_summary, verdict};

use crate::support::menus::menu_runs;
use crate::support::{assert_explains, assert_phrases, verdict_of};

#[track_caller]
fn assert_logs(query: &str, phrases: &[&str], wrong: &[&str]) {
    let run = Run::of(&resolve_query(query));
    assert_phrases(&(run_summary(&run) + &log_text(&run)), phrases, wrong);
}

#[test]
fn leader_survives_a_delayed_write_by_renewing() {
    assert_explains(
        "service=consul&workload=leader&scenario=delay&lease=15&pause=8.5",
        &["does not stop A’s library from renewing"],
        &["outlasts"],
    );
}

#[test]
fn job_that_has_sent_its_email_owes_nothing_to_the_lease() {
    assert_explains(
        "service=zookeeper&workload=cron&scenario=outage&lease=30&pause=29.5",
        &["does not need ZooKeeper to send the email"],
        &["outlasts"],
    );
}

#[test]
fn nobody_waits_for_the_lock_of_a_crashed_job() {
    assert_explains(
        "service=kubernetes&workload=cron&scenario=crash&lease=15",
        &["B skips job 1", "crashes before it has sent the email"],
        &["wait", "expires"],
    );
}

#[test]
fn job_that_is_shut_down_never_sends_its_email() {
    assert_explains(
        "library=shedlock&scenario=stop",
        &["Job 1’s email is never sent", "shut down before"],
        &["does not run", "wait"],
    );
}

#[test]
fn job_during_an_outage_is_skipped_by_every_client() {
    assert_explains(
        "service=redis&workload=cron&scenario=outage&pause=65",
        &["Job 2’s email", "A skips job 2", "B skips job 2", "cannot reach"],
        &["expires"],
    );
}

#[test]
fn write_after_a_reacquisition_has_the_lock() {
    assert_explains(
        "service=kubernetes&scenario=revoke&lease=15&work=5",
        &["acquires it again", "2.18 s"],
        &["without the lock"],
    );
}

#[test]
fn outage_stops_the_release_but_not_the_write() {
    assert_explains(
        "service=redis&scenario=outage",
        &["Storage is still up", "A’s release fails"],
        &[],
    );
}

#[test]
fn wait_after_an_outage_is_split_between_the_hung_request_and_the_next_poll() {
    assert_explains(
        "service=kubernetes&scenario=outage&lease=15&pause=36.5",
        &["hangs until its timeout, 4.6 s after the API server is back", "polls again 3 s later"],
        &["polls only"],
    );
}

#[test]
fn late_write_spares_only_a_waiter_that_gave_up() {
    assert_explains(
        "library=node-redlock&scenario=overrun",
        &[
            "Client B gives up, and A writes without the lock.",
            "would be lost if B had kept trying",
        ],
        &[],
    );
}

#[test]
fn crashed_server_restarts_before_it_is_locked_again() {
    assert_explains(
        "service=redlock&scenario=failover",
        &["restarts empty", "servers 3, 4 and 5"],
        &[],
    );
}

#[test]
fn loss_that_fencing_allows_names_the_check_that_prevents_it() {
    assert_explains(
        "scenario=revoke",
        &["the file is unchanged since B read it"],
        &["checks nothing"],
    );
}

#[test]
fn kubernetes_lease_is_taken_over_by_a_waiter() {
    assert_explains(
        "service=kubernetes&lease=15&pause=30",
        &["No server expires a Lease", "B sees it unchanged for 15 s"],
        &["cannot tell"],
    );
}

#[test]
fn partitioned_connection_lasts_until_tcp_keepalive() {
    assert_explains(
        "service=postgres&scenario=partition",
        &["only through TCP keepalive"],
        &["stays open"],
    );
}

#[test]
fn log_and_summary_give_an_advisory_lock_no_lease() {
    assert_logs(
        "service=postgres&scenario=check-pause",
        &["checks its lock", "checks its lock"],
        &[" lease"],
    );
}

#[test]
fn consul_keeps_the_lock_for_twice_the_lease() {
    assert_explains(
        "service=consul&scenario=partition&lease=30&pause=35.9",
        &["[safe]", "keeps the lock for twice the lease"],
        &["revoked"],
    );
}

#[test]
fn polling_interval_is_that_of_the_library() {
    assert_explains(
        "library=redis-py&lease=10&retry=8000&scenario=crash",
        &["polls only every 8 s."],
        &[],
    );
}

#[test]
fn headline_of_a_narrow_escape_says_luck() {
    assert_explains("pause=4.7", &["Nothing is lost, but only by luck. [luck]"], &[]);
}

#[test]
fn short_pause_only_postpones_the_renewal() {
    assert_explains(
        "pause=3&work=3",
        &["Nothing is lost. [safe]", "renews it after it resumes"],
        &["cannot renew"],
    );
}

#[test]
fn hung_holder_is_harmless_only_while_it_hangs() {
    assert_explains(
        "service=redis&scenario=hang",
        &["[luck]", "only because A never resumes"],
        &[],
    );
}

#[test]
fn partitioned_leader_is_right_to_step_down() {
    assert_explains(
        "service=redis&workload=leader&scenario=partition&lease=10&pause=26.5",
        &["[safe]", "right to step down"],
        &["healthy", "still holds"],
    );
}

#[test]
fn log_shows_lost_renewals() {
    assert_logs(
        "scenario=partition",
        &["is partitioned", "1.667 s", "A’s renewal is lost", "until 5.667 s", "lease expires"],
        &[],
    );
}

#[test]
fn log_shows_a_lost_release() {
    assert_logs(
        "service=kubernetes&scenario=outage&lease=15&pause=14",
        &["A’s release is lost"],
        &["releases the lock"],
    );
}

#[test]
fn log_shows_a_missed_job() {
    assert_logs("workload=cron&scenario=crash", &["crashes", "Job 1 is missed"], &[]);
}

#[test]
fn log_gives_consul_no_queue() {
    assert_logs("service=consul&lease=15&scenario=normal", &["B finds the lock taken"], &["queue"]);
}

#[test]
fn late_reply_does_not_stop_renewals() {
    assert_explains(
        "workload=leader&scenario=custom&faults=delay:service-A:1:3",
        &["is delayed"],
        &["cannot renew"],
    );
}

#[test]
fn unrelated_partition_does_not_justify_a_stepdown() {
    assert_explains(
        "workload=leader&service=kubernetes&lease=15&scenario=custom&faults=partition:A-service:1:2,outage:service:30:14",
        &["[failure]"],
        &["partition"],
    );
}

#[test]
fn key_that_a_renewal_recreates_is_luck() {
    assert_explains(
        "service=redis&scenario=failover&renew=on&extend=naive&work=3&starts=0,2.5",
        &["[luck]"],
        &[],
    );
}

#[test]
fn restart_delay_does_not_protect_a_lock_without_a_lease() {
    assert_explains(
        "service=postgres&scenario=outage&outage-mode=forget&restart=delayed",
        &["[luck]"],
        &["whole lease"],
    );
}

#[test]
fn split_brain_of_another_client_is_a_failover() {
    assert_explains("scenario=custom&faults=crash:A:0.3,split:B:1:1", &["after the failover"], &[]);
}

#[test]
fn key_per_job_is_not_luck() {
    assert_explains(
        "service=redis&workload=cron&once=on&starts=0,6",
        &["[safe]", "own key"],
        &["luck"],
    );
}

#[test]
fn expiry_is_blamed_on_the_fault_that_stops_the_last_renewal() {
    assert_explains(
        "scenario=custom&work=20&faults=pause:A:1:3,partition:A-service:3.9:2.5",
        &["when the partition begins"],
        &["does not renew"],
    );
}

#[test]
fn library_that_has_given_up_is_not_said_to_renew_late() {
    assert_explains(
        "service=kubernetes&workload=leader&scenario=custom&faults=outage:service:work:3,hang:A:work",
        &["is down"],
        &["too late"],
    );
}

#[test]
fn holder_of_an_earlier_job_is_introduced_as_such() {
    assert_explains(
        "service=zookeeper&workload=cron&every=5&scenario=custom&faults=delay:A-storage:work:8",
        &["Job 2", "starts job 1", "skips job 2"],
        &[],
    );
}

#[test]
fn outdated_replica_outweighs_a_tiny_clock_jump() {
    assert_explains(
        "service=redis&scenario=custom&renew=on&work=20&lag=3000&faults=failover:service:6,jump:redis1:6.1:0.001,pause:A:5.5:4",
        &["missed A’s renewals"],
        &["wall clock"],
    );
}

#[test]
fn delayed_email_is_not_said_to_be_sent_without_the_lock() {
    assert_explains(
        "service=redis&workload=cron&scenario=delay",
        &["A’s email arrives without the lock"],
        &["sends an email without"],
    );
}

#[test]
fn renewal_after_a_reconnect_is_what_keeps_the_lock() {
    assert_explains(
        "library=curator&scenario=delay&lease=30&pause=29.8",
        &["from renewing"],
        &["outlasts"],
    );
}

#[test]
fn leader_survives_an_outage_only_within_its_deadline() {
    assert_explains(
        "library=client-go&scenario=outage&pause=6",
        &["within its 10 s deadline"],
        &[],
    );
}

#[test]
fn log_shows_the_first_renewal_after_an_outage() {
    assert_logs(
        "library=client-go&scenario=outage&pause=6",
        &["is lost", "available again", "A renews"],
        &[],
    );
}

#[test]
fn leaders_that_restore_their_writes_are_not_said_to_lose_them() {
    assert_explains(
        "workload=leader&scenario=check-pause",
        &["Leaders A and B overwrite each other"],
        &["are lost"],
    );
}

#[test]
fn release_that_arrives_after_the_expiry_is_not_said_to_be_lost() {
    assert_explains(
        "service=redis&workload=cron&scenario=outage",
        &["release fails despite retries", "before the next job"],
        &["never"],
    );
}

#[test]
fn session_that_outlasts_its_lease_in_an_outage_says_why() {
    assert_explains("service=chubby&scenario=outage", &["expires no lease while it is down"], &[]);
}

#[test]
fn log_does_not_fold_a_job_into_one_that_was_revoked() {
    assert_logs(
        "service=redis&workload=cron&scenario=revoke",
        &["is revoked"],
        &["same way as job 1"],
    );
}

#[test]
fn log_shows_a_delayed_write() {
    assert_logs("scenario=delay", &["A’s write is held up"], &[]);
}

#[test]
fn release_that_is_never_retried_leaves_the_lock_for_the_next_job() {
    assert_explains(
        "service=kubernetes&workload=cron&scenario=outage&lease=15",
        &["reuses it for its next job"],
        &["retrying"],
    );
}

#[test]
fn blocked_release_waits_for_its_next_retry() {
    assert_explains(
        "service=postgres&scenario=outage&pause=57.6",
        &["first retry after PostgreSQL is back"],
        &[],
    );
}

fn runs() -> impl Iterator<Item = Run> {
    sample(any_setups())
        .take(sweep::input_count(5_000))
        .map(|params| Run::of(&params.resolve()))
        .chain(menu_runs())
}

#[test]
fn run_that_only_timing_saves_says_so_in_its_headline() {
    const REUSED_TOKEN: &str = "service=redis&scenario=custom&storage=fencing&fence-reads=on&renew=work&check=on&abort=on&work=6.47&clients=4&latency=106&seed=3348260854&faults=split:C:checked~1.25,pause:B:checked~1.912:7&token=incr&extend=naive&lag=27672";
    let mut lucky = 0;
    for run in runs().chain([Run::of(&locksim_test_support::resolve_query(REUSED_TOKEN))]) {
        let (verdict, setup, query) = (verdict_of(&run), run.setup(), query_string(run.params()));
        let is_luck = verdict.tone == Some(Tone::Luck);
        assert_eq!(verdict.title.contains("luck"), is_luck, "{query}\n{verdict}");
        lucky += usize::from(is_luck);
        if verdict.tone == Some(Tone::Safe) {
            let outcome = &run.trace.outcome;
            let has_safeguard = run.is_safe_at_any_timing()
                || !run.lock_delays.is_empty()
                || !setup.restart_delay.is_zero();
            assert!(
                has_safeguard || run.accepted_writes.iter().all(|write| write.has_lock),
                "{query}\n{verdict}"
            );
            assert!(has_safeguard || !outcome.is_unsafe(), "{query}\n{verdict}");
            assert!(!verdict.reason().contains("luck"), "{query}\n{verdict}");
        }
    }
    assert!(lucky > sweep::min_hits(100), "only {lucky} runs are saved by luck");
}

#[test]
fn log_shows_the_renewals_that_a_step_says_have_failed() {
    let mut hits = 0;
    for run in runs() {
        let (verdict, log) = (verdict_of(&run), log_text(&run));
        let claims = [
            "cannot renew",
            "no renewal from",
            "No renewal from",
            "renewals do not reach",
            "failed renewal",
            "does not renew in time",
        ];
        if verdict.steps.iter().any(|step| claims.iter().any(|claim| step.text.contains(claim))) {
            let holder =
                run.tenures[explain(&run).chain.tenure.expect("the step is about a holder")].client;
            assert!(
                log.contains(&format!("{holder}’s renewal ")),
                "{}\n{verdict}{log}",
                query_string(run.params())
            );
            hits += 1;
        }
    }
    assert!(hits > sweep::min_hits(200), "only {hits} runs have failed renewals");
}

#[test]
fn storage_check_that_a_step_misses_would_have_helped() {
    let mut hits = 0;
    for run in runs().filter(|run| run.params().storage == StorageCheckKind::Unchecked) {
        let explanation = explain(&run);
        let text = verdict(&run, &explanation).to_string();
        let checked = |storage| run.resolved.edit(|params| params.storage = storage);
        let helps = |storage| {
            let outcome = Outcome::of(checked(storage).setup());
            outcome.lost_updates + outcome.duplicates == 0
        };
        for step in &explanation.chain.steps {
            let is_right = match step.kind {
                StepKind::Ending(_, Ending::Overwrite { .. })
                    if text.contains("checks nothing") =>
                {
                    helps(StorageCheckKind::Fencing) && helps(StorageCheckKind::Conditional)
                }
                StepKind::Ending(_, Ending::Overwrite { .. }) => {
                    text.contains("the file is unchanged") && helps(StorageCheckKind::Conditional)
                }
                StepKind::Ending(_, Ending::Duplicate(_)) => {
                    text.contains("idempotency key") && helps(StorageCheckKind::IdempotencyKey)
                }
                _ => continue,
            };
            assert!(is_right, "{}\n{text}", query_string(run.params()));
            hits += 1;
        }
    }
    assert!(hits > sweep::min_hits(200), "only {hits} steps blame storage");
}
