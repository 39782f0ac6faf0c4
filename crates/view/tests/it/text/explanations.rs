//! Tests that an explanation names the right mechanism, and leaves out no cause or violation.

use locksim_analysis::diagnosis::Cause;
use locksim_analysis::explanation::{Ending, StepKind};
use locksim_analysis::{Run, explain};
use locksim_model::{FaultKind, Property, StorageCheckKind};
use locksim_params::schema::name;
use locksim_test_support::{any_setups, query_string, resolve_query, sample, sweep};
use locksim_view::text::settings::describe_setting;
use locksim_view::text::{run_summary, verdict};

use crate::support::{assert_explains, verdict_of};

#[test]
fn etcd_survives_clock_jump_by_its_monotonic_clock() {
    assert_explains("scenario=clock-jump", &["wall clock", "monotonic clock"], &[]);
}

#[test]
fn etcd_survives_failover_because_a_majority_stored_the_lock() {
    assert_explains("scenario=failover", &["loses its leader", "majority", "stored the lock"], &[]);
}

#[test]
fn redlock_clock_jump_expires_the_key_that_the_next_client_needs() {
    assert_explains(
        "service=redlock&scenario=clock-jump",
        &[
            "A can reach only three",
            "redis 3",
            "key expires there",
            "majority (servers 3, 4 and 5)",
        ],
        &[],
    );
}

#[test]
fn redlock_pause_expires_all_keys_and_quorum_is_irrelevant() {
    assert_explains("service=redlock", &["expires on all five servers"], &["majority", "three"]);
}

#[test]
fn advisory_lock_survives_pause_because_it_has_no_lease() {
    assert_explains("service=postgres", &["has no lease", "connection stays open"], &[]);
}

#[test]
fn check_is_told_before_the_pause_and_the_expiry() {
    assert_explains(
        "scenario=check-pause",
        &["finds its lease valid", "between that check and its write", "lease expires"],
        &[],
    );
}

#[test]
fn pause_shorter_than_lease_expires_it_together_with_the_work() {
    assert_explains(
        "service=redis&pause=4.5",
        &["4.5 s", "pause plus 0.58 s of work", "5 s lease"],
        &[],
    );
}

#[test]
fn pause_and_work_add_up_to_more_than_the_lease() {
    assert_explains(
        "service=redis&pause=4.7",
        &["pauses for 4.7 s", "plus 0.58 s of work and messages outlasts the 5 s lease"],
        &[],
    );
}

#[test]
fn expired_lease_that_is_not_yet_revoked_is_told_as_such() {
    assert_explains(
        "pause=4.7",
        &["lease expires, but etcd", "A writes before the lock is revoked"],
        &[],
    );
}

#[test]
fn lease_that_expires_during_an_outage_delays_nobody() {
    assert_explains(
        "service=redis&scenario=outage&pause=60",
        &["lease expires during the outage", "Once Redis is back"],
        &["blocked", "stays held"],
    );
}

#[test]
fn waiter_that_gives_up_stays_in_the_queue() {
    assert_explains(
        "scenario=outage",
        &["stops waiting", "has reset every lease, so B’s entry survives", "the lock goes to"],
        &[],
    );
}

#[test]
fn lock_delay_that_outlasts_the_pause_is_not_luck() {
    assert_explains(
        "service=chubby&lock-delay=10",
        &["thanks to the lock-delay", "10 s lock-delay still keeps other clients out"],
        &["luck"],
    );
}

#[test]
fn fencing_is_named_when_it_rejects_the_writes_of_a_former_leader() {
    assert_explains(
        "service=kubernetes&workload=leader&lease=15&pause=30&storage=fencing",
        &["Nothing is lost", "rejects A’s token 33"],
        &["luck", "this time"],
    );
}

#[test]
fn shedlock_failover_is_that_of_its_database() {
    assert_explains(
        "service=shedlock&scenario=failover",
        &["The database fails over"],
        &["ShedLock"],
    );
}

#[test]
fn duplicate_after_late_timer_is_blamed_on_the_skew() {
    let query = "library=shedlock&scenario=late&pause=2m";
    assert_explains(query, &["B’s timer fires 2 min after A’s"], &["every"]);
    assert_eq!(verdict_of(&Run::of(&resolve_query(query))).causes, ["scenario=late"]);
}

#[test]
fn minimum_hold_ends_early_by_the_clock_of_the_next_client() {
    assert_explains(
        "library=shedlock&hold=2m&starts=0,5&scenario=custom&faults=jump:B:0:3m",
        &["B’s clock is set ahead", "by B’s clock, that hold is already over"],
        &["releases"],
    );
}

#[test]
fn summary_does_not_describe_a_release_that_clients_never_make() {
    let query = "library=client-go&scenario=outage&pause=60";
    assert_explains(query, &["Client A does not release the lock"], &[]);
    let summary = |query: &str| run_summary(&Run::of(&resolve_query(query)));
    assert!(!summary(query).contains("do not own"), "{}", summary(query));
    assert!(summary(&format!("{query}&shutdown=release")).contains("do not own"));
}

#[test]
fn write_just_before_a_late_revocation_is_luck() {
    assert_explains(
        "pause=4.88",
        &["lease expires, but", "By luck, A writes before"],
        &["release"],
    );
}

#[test]
fn waiter_counts_the_lease_from_when_it_sees_the_last_renewal() {
    assert_explains(
        "service=kubernetes&workload=leader&scenario=outage&lease=15&pause=14",
        &[
            "sees the last renewal only after the outage, and counts 15 s from then",
            "At its next poll",
        ],
        &["The wait is longer"],
    );
}

#[test]
fn series_of_missed_jobs_is_blamed_on_the_holder_and_not_on_the_lock_delay() {
    assert_explains(
        "service=consul&workload=cron&scenario=crash&lease=24h&every=10m",
        &["because A still holds the lock"],
        &["lock-delay"],
    );
}

#[test]
fn revoked_holder_is_not_said_to_hold_the_lock() {
    assert_explains(
        "workload=cron&scenario=revoke",
        &["A still holds the lock when B’s timer fires", "is revoked"],
        &[],
    );
}

#[test]
fn lock_without_expiry_survives_a_clock_jump_because_it_never_expires() {
    assert_explains(
        "service=redis&lease=none&scenario=clock-jump",
        &["never expires"],
        &["by its wall clock"],
    );
}

#[test]
fn wait_includes_the_attempts_in_which_the_waiter_gave_up() {
    assert_explains("library=redsync&scenario=crash&retry-work=on", &["waiting 7.8 s"], &[]);
}

#[test]
fn early_release_is_a_step() {
    assert_explains(
        "unlock=early&pause=2",
        &["1. Client A releases the lock before its write"],
        &["keeps the lock"],
    );
}

#[test]
fn minimum_hold_beyond_the_lease_is_not_a_missing_release() {
    assert_explains(
        "service=redis&scenario=normal&hold=10",
        &["minimum hold of 10 s"],
        &["does not release"],
    );
}

#[test]
fn lost_message_is_not_attached_to_a_later_tenure() {
    assert_explains(
        "service=redlock&workload=cron&scenario=custom&faults=lose:A-service:7",
        &["no holder is affected"],
        &["job 3"],
    );
}

#[test]
fn lease_that_outlasts_the_pause_but_not_the_work_needs_a_renewal() {
    assert_explains("pause=4.5", &["outlasts the pause, and A renews it after it resumes"], &[]);
}

#[test]
fn pause_within_the_lease_is_not_credited_to_the_grace_period() {
    assert_explains("service=consul&lease=15&pause=14", &["15 s lease outlasts"], &["twice"]);
}

#[test]
fn client_that_learns_of_its_lock_too_late_is_not_said_to_work() {
    assert_explains(
        "service=chubby&scenario=overrun&renew=off&check=on&abort=on&jitter=5000&seed=2510891550",
        &["does not learn in time"],
        &["works for"],
    );
}

#[test]
fn lease_that_expires_without_a_fault_is_explained() {
    assert_explains(
        "service=redis&scenario=custom&lease=1.25&check=on&jitter=250&client-a=renews",
        &["1. The lease expires by B’s clock"],
        &[],
    );
}

#[test]
fn fault_just_after_the_expiry_is_not_its_cause() {
    assert_explains(
        "service=chubby&scenario=failover&storage=conditional&work=24.368&latency=5000",
        &["lease expires"],
        &["loses its master"],
    );
}

/// Returns the phrases of which a verdict must have one if it names `cause`.
fn phrases_for(cause: Cause, run: &Run) -> Vec<String> {
    let phrases: &[&str] = match cause {
        Cause::Fault(fault) => match fault.kind {
            FaultKind::Pause => &["pauses"],
            FaultKind::Crash => &["crashes"],
            FaultKind::Delay => &["is delayed by", "network delays"],
            FaultKind::MessageLoss => &["never arrives", "network drops"],
            FaultKind::Partition => &["is partitioned", "can reach only"],
            FaultKind::ClockJump => &["jumps ahead", "set ahead", "ppm fast"],
            FaultKind::ClockRollback => &["set back"],
            FaultKind::Restart => &["crashes", "restarts", "goes down"],
            FaultKind::Failover | FaultKind::SplitBrain => {
                &["fails over", "loses its leader", "loses its master"]
            }
            FaultKind::Outage | FaultKind::StateLossOutage => &["is down", "is unresponsive"],
            FaultKind::RefusingOutage => &["refuses requests"],
            FaultKind::Hang => &["hangs"],
            FaultKind::Shutdown => &["shut down"],
            FaultKind::Revoke => &["is revoked"],
            FaultKind::ReleaseFailure => &["release fails", "releases fail"],
        },
        Cause::Setting(key) => match key.name {
            name::WORK | name::CLIENT_A => {
                &["works for", "work for", "takes", "of work", "checks its lease"]
            }
            name::LEASE => {
                &["s lease", "min lease", "h lease", "the lease", "never expires", "unchanged for"]
            }
            name::RENEW => &["othing renews", "stops renewing", "keeps renewing", "library holds"],
            name::POOL => &["pooled connection"],
            name::RELEASE => &["without checking its owner"],
            name::EXTEND => &["as its own", "recreates its"],
            name::UNLOCK => &["before its write is committed"],
            name::HOLD => &["minimum hold"],
            name::STARTS => &["timer fires", "skew"],
            name::DEADLINE => &["deadline"],
            name::TRIES | name::MAX_WAIT => &["stops asking"],
            _ => &[],
        },
    };
    let setting = match cause {
        Cause::Setting(key) => {
            Some(describe_setting(key, &run.resolved.to_custom())[1..].to_string())
        }
        Cause::Fault(_) => None,
    };
    phrases.iter().map(|phrase| phrase.to_string()).chain(setting).collect()
}

/// Returns the phrases of which a verdict must have one if it reports a violation of `property`.
fn phrases_for_violation(property: Property) -> &'static [&'static str] {
    match property {
        Property::LostUpdate => &["is lost.", "are lost.", "overwrite each other."],
        Property::Duplicate => &["The email is sent"],
        Property::WorkOverlap => &["overlap for"],
        Property::LeaseOverlap => {
            &["lock at the same time", "that they hold", "still believes", "overlap for"]
        }
        Property::LateWrite => &[" late", "without the lock"],
        Property::Stuck => &[
            " up waiting",
            " up, and",
            "never acquire",
            "never regain",
            "never use",
            "never runs",
            "No leader can make progress",
            "Nothing is written",
        ],
        Property::MissedJob => &[
            "No email arrives for",
            "does not run for",
            "No other job starts",
            "email is never sent",
            "email is never delivered",
        ],
        Property::Stepdown => &["step down", "steps down"],
        _ => &[],
    }
}

#[test]
fn every_cause_and_violation_is_in_a_step_or_a_note() {
    let mut causes = 0;
    for params in sample(any_setups()).take(sweep::input_count(5_000)) {
        let run = Run::of(&params.resolve());
        let explanation = explain(&run);
        let text = verdict(&run, &explanation).to_string().replace('\u{a0}', " ");
        let (diagnosis, query) = (&explanation.diagnosis, query_string(&params));
        for cause in diagnosis.causes() {
            let is_named = phrases_for(cause, &run).iter().any(|phrase| text.contains(phrase));
            assert!(is_named, "{query}\n{cause:?}\n{text}");
            causes += 1;
        }
        for finding in &diagnosis.findings {
            // Where two leases overlap and nothing worse happens, a late write adds nothing.
            let is_reported =
                phrases_for_violation(finding.property).iter().any(|phrase| text.contains(phrase));
            let is_implied =
                finding.property == Property::LateWrite && !diagnosis.class.is_violation();
            assert!(is_reported || is_implied, "{query}\n{finding:?}\n{text}");
        }
    }
    assert!(causes > sweep::min_hits(1_200), "only {causes} causes");
}

#[test]
fn lost_write_says_who_overwrote_whom_and_why_storage_accepted_it() {
    let mut losses = 0;
    for params in sample(any_setups()).take(sweep::input_count(5_000)) {
        let run = Run::of(&params.resolve());
        if run.trace.outcome.lost_updates == 0 {
            continue;
        }
        let explanation = explain(&run);
        let text = verdict(&run, &explanation).to_string();
        let overwrite = explanation.chain.steps.iter().find_map(|step| match step.kind {
            StepKind::Ending(writer, Ending::Overwrite { victim, .. }) => Some((writer, victim)),
            _ => None,
        });
        let (writer, victim) = overwrite.unwrap_or_else(|| panic!("{text}"));
        let whom = if writer == victim { "its own".into() } else { format!("{victim}’s") };
        let why: &[&str] = match run.setup().check.kind() {
            StorageCheckKind::Fencing => &["has not seen", "tokens are equal"],
            _ => &["storage checks nothing", "does not check that the file is unchanged"],
        };
        assert!(
            ["over", "overwrites"].iter().any(|verb| text.contains(&format!("{verb} {whom} ")))
                && why.iter().any(|reason| text.contains(reason)),
            "{}\n{text}",
            query_string(&params)
        );
        losses += 1;
    }
    assert!(losses > sweep::min_hits(250), "only {losses} lost updates");
}

#[test]
fn library_that_overrides_abort_says_so() {
    let partition = "work=100&abort=off&scenario=custom&faults=partition:A-service:1:90";
    assert_explains(&format!("library=etcd&{partition}"), &["even with abort=off"], &[]);
    assert_explains(&format!("library=redisson&{partition}"), &[], &["abort="]);
    assert_explains("library=etcd&scenario=normal&abort=off", &[], &["abort="]);
    assert_explains("library=curator&workload=leader&abort=on", &[], &["abort="]);
}

#[test]
fn clock_jump_of_a_cron_job_says_that_its_timer_is_not_shifted() {
    let jump = "library=shedlock&scenario=custom&faults=jump:B:0:3m";
    assert_explains(jump, &["also shifts the cron timer", "Scheduler skew"], &[]);
    assert_explains(&format!("{jump}&schedule=fixed-delay"), &[], &["cron timer"]);
}

#[test]
fn summary_states_only_the_lag_that_a_failover_really_has() {
    let summary = run_summary(&Run::of(&resolve_query("service=redis&scenario=failover&lag=0")));
    assert_eq!(summary.matches("The replica lags by").count(), 1, "{summary}");
    assert!(summary.contains("the least with which it misses A’s lock"), "{summary}");
}

#[test]
fn denied_renewal_that_the_library_retries_is_named() {
    assert_explains(
        "library=node-redlock&scenario=custom&renew=on&work=5.36&renew-threshold=2.5&latency=5&faults=revoke:B:work~2.85&starts=2.48,0.38&retry=300&tries=18",
        &["B’s write is lost", "B’s renewal is denied, but that does not stop B"],
        &["aborts"],
    );
}

#[test]
fn write_during_the_last_retry_of_a_renewal_names_that_worst_case() {
    assert_explains(
        "library=node-redlock&scenario=custom&renew=on&work=5.3&renew-threshold=2.5&tries=100&faults=partition:A-service:1",
        &["write is lost", "when its last renewal times out, 0.5 s after the expiry"],
        &[],
    );
}

#[test]
fn late_grant_says_how_much_of_the_lease_is_left() {
    assert_explains(
        "library=shedlock&scenario=custom&lease=3&work=3.01&every=2.47&hold=3&latency=5&faults=partition:A-service:2.461:0.32,pause:A:5.79:2.02&starts=2.46,3.06",
        &["jobs overlap", "The partition holds up A’s grant", "The remaining 2.67 s"],
        &[],
    );
}

#[test]
fn shutdown_during_the_request_explains_the_lock_that_is_left_behind() {
    assert_explains(
        "library=redis-py&workload=cron&scenario=custom&lease=3&work=3.19&every=4.05&latency=5&faults=stop:A:0.651&starts=0.65,2.49",
        &["Job 1’s email is never sent", "has exited before the grant arrived"],
        &[],
    );
    assert_explains(
        "library=client-go&scenario=custom&faults=stop:A:0.05",
        &["has exited before the grant arrived"],
        &["Leader A"],
    );
}
