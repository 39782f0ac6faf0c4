//! Tests that steps, headlines and the log state the causes that the model has recorded, and leave
//! out no cause or violation.

use locksim_analysis::diagnosis::{Cause, shifts_faults};
use locksim_analysis::explanation::{Chain, Ending, StepContent, StepKind, Tone};
use locksim_analysis::{Run, explain};
use locksim_model::engine::StepBudget;
use locksim_model::{FaultKind, Outcome, OutcomeClass, Property, ServiceKind, StorageCheckKind};
use locksim_params::Keyword;
use locksim_params::schema::name;
use locksim_test_support::{any_setups, pooled_run, query_string, run_query, sample, sweep};
use locksim_view::text::settings::describe_setting;
use locksim_view::text::{log_text, verdict};

use crate::support::menus::menu_runs;
use crate::support::{verdict_of, verdict_text};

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
        let episodes = explain(&run).episodes;
        for (step, text) in episodes.numbered_steps().iter().zip(&verdict.steps) {
            if !claims.iter().any(|claim| text.text.contains(claim)) {
                continue;
            }
            let StepContent::Parts(Chain { tenure: Some(tenure), .. }, _) = step.content else {
                panic!("the step should be about a holder: {verdict}");
            };
            let holder = run.tenures[*tenure].client;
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
        for step in &explanation.episodes.worst.steps {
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

/// Returns the phrases of which a text must have one if it names a fault of this `kind`.
pub fn phrases_for_fault(kind: FaultKind) -> &'static [&'static str] {
    match kind {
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
        FaultKind::DroppingOutage => &["goes silent"],
        FaultKind::RefusingOutage => &["refuses requests"],
        FaultKind::Hang => &["hangs"],
        FaultKind::Shutdown => &["shut down"],
        FaultKind::Revoke => &["is revoked"],
        FaultKind::ReleaseFailure => &["release fails", "releases fail"],
    }
}

/// Returns the phrases of which a verdict must have one if it names `cause`.
fn phrases_for(cause: Cause, run: &Run) -> Vec<String> {
    let phrases: &[&str] = match cause {
        Cause::Fault(fault) => phrases_for_fault(fault.kind),
        Cause::Setting(key) => match key.name {
            name::WORK | name::CLIENT_A => {
                &["works for", "work for", "takes", "of work", "checks its lease"]
            }
            name::LEASE => {
                &["s lease", "min lease", "h lease", "the lease", "never expires", "unchanged for"]
            }
            name::RENEW => {
                &["othing renews", "stops renewing", "keeps renewing", "holds the lock for as long"]
            }
            name::POOL => &["pooled connection"],
            name::RELEASE => &["without checking its owner"],
            name::EXTEND => &["as its own", "recreates its"],
            name::UNLOCK => &["before its write is committed"],
            name::HOLD => &["minimum hold"],
            name::LOCK_DELAY => &["lock-delay"],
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
        Property::Duplicate => &["The email is sent", "sent more than once"],
        Property::WorkOverlap => &["overlap for", "overlap twice", " times, for "],
        Property::LeaseOverlap => &["lock at the same time", "that they hold", "still believes"],
        Property::LateWrite => &[" late", "without the lock"],
        Property::Stuck => &[
            " up waiting",
            " up, and",
            "never acquire",
            "never regain",
            "wait for the lock forever",
            "never use",
            "never runs",
            "No leader can make progress",
            "Nothing is written",
        ],
        Property::MissedJob => &[
            "No email arrives for",
            "emails are never",
            "emails never arrive",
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
    let regressions = [
        // The first email is saved by luck, and only a later one is late.
        "service=kubernetes&workload=cron&scenario=outage&lease=2.5&pause=3&outage-mode=refuse&renew=work\
         &work=2.25&every=1&schedule=fixed-delay&hold=2.264&unlock=early&shutdown=release&jitter=277.718\
         &seed=1306601114&worst-backoff=on&release=naive",
        // The leases overlap in every period, and the note counts the overlaps of the jobs.
        "service=shedlock&workload=cron&scenario=custom&lease=2&every=2.5&unlock=early&seed=2038296122\
         &faults=split:B:5.534,back:B:acquired~1.5:11.98&once=on&clock=slew&slew=57203",
        // B's timer is late, but its step is about the lock-delay.
        "service=chubby&workload=cron&scenario=delay&lease=0.713&pause=0.75&renew=work&retry-work=on\
         &work=0.25&every=2.737707&schedule=fixed-rate&hold=3&interval=1.918766&unlock=early&latency=250\
         &lock-delay=1&worst-backoff=on&sequencer=checked",
        // A step names the lock-delay without its value.
        "service=chubby&workload=cron&scenario=partition&storage=idempotent&lease=0.5&pause=2.434\
         &renew=work&check=on&abort=on&work=0.153&every=2&schedule=fixed-rate&hold=1.75&deadline=0.35\
         &unlock=early&client-a=checks&lock-delay=2.619645&worst-backoff=on",
        // The period causes only missed jobs, which a real Laravel server would run.
        "library=laravel&scenario=partition&lease=1.75&pause=0.623&work=2&every=1.5&hold=2.25\
         &unlock=early&latency=250&seed=4097938122&tries=33&max-wait=1.627&worst-backoff=on",
        // Work that is shorter than the lease is a cause without the faults too.
        "library=curator&scenario=custom&lease=0.75&renew=off&abort=on&retry-work=on&work=0.75&tick=2.35\
         &faults=forget:service:acquired~0.902869:4.8146,jump:redis1:acquired~1:11.25&max-session=0.989203",
        // A fault that starts after the read moves with the work.
        "service=postgres&scenario=custom&storage=conditional&retry-work=on&work=300\
         &faults=split:A:read~0.645893,failover:service:4.015",
    ];
    let regressions = regressions.map(|query| *locksim_test_support::resolve_query(query).params());
    let mut causes = 0;
    for params in sample(any_setups()).take(sweep::input_count(5_000)).chain(regressions) {
        let run = Run::of(&params.resolve());
        let explanation = explain(&run);
        let text = verdict(&run, &explanation).to_string().replace('\u{a0}', " ");
        let (diagnosis, query) = (&explanation.diagnosis, query_string(&params));
        for finding in &diagnosis.violations {
            // A real server would start a second copy of a job that the run misses, and the verdict
            // says so in place of that violation and of the settings that cause it.
            let is_replaced = finding.property == Property::MissedJob
                && diagnosis.decisive_violation() != Some(finding)
                && text.contains("Laravel starts another");
            for &cause in finding.causes.iter().filter(|cause| cause.is_fault() || !is_replaced) {
                let is_named = phrases_for(cause, &run).iter().any(|phrase| text.contains(phrase));
                let is_accounted_for = match cause {
                    Cause::Fault(fault) => {
                        run.trace.causes.faults.iter().all(|observed| observed.fault != fault)
                            && text.contains("never takes effect")
                    }
                    // Without such a setting, a fault with a fixed start merely hits something else.
                    Cause::Setting(_) => {
                        let faults: Vec<_> = explanation.episodes.worst.faults().collect();
                        shifts_faults(&run, &[cause], &faults, &StepBudget::unlimited())
                    }
                };
                assert!(is_named || is_accounted_for, "{query}\n{cause:?}\n{text}");
            }

            // Where two leases overlap and nothing worse happens, a late write adds nothing.
            let reports = |property| {
                phrases_for_violation(property).iter().any(|phrase| text.contains(phrase))
            };
            // Work that overlaps stands for the leases that do.
            let is_reported = reports(finding.property)
                || (finding.property == Property::LeaseOverlap && reports(Property::WorkOverlap));
            let is_implied =
                finding.property == Property::LateWrite && !diagnosis.class.is_violation();
            assert!(is_reported || is_implied || is_replaced, "{query}\n{finding:?}\n{text}");
        }
        causes += diagnosis.causes().len();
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
        let overwrite = explanation.episodes.worst.steps.iter().find_map(|step| match step.kind {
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
fn verdict_names_connection_pool() {
    for class in [OutcomeClass::Corrupted, OutcomeClass::Stuck] {
        assert!(verdict_text(&pooled_run(class)).contains("pooled connection"), "{class:?}");
    }
}

#[test]
fn verdict_explains_failed_release() {
    for service in ServiceKind::KEYWORDS {
        for workload in ["update", "cron"] {
            let query = format!(
                "service={service}&workload={workload}&renew=on&scenario=custom&faults=leak:A:0"
            );
            let verdict = verdict_text(&run_query(&query));
            let renewer = match *service {
                "redis" | "redlock" => "own code",
                "shedlock" => "KeepAliveLockProvider",
                _ => "library",
            };
            let steps = format!("A’s release fails. A’s {renewer} holds the lock");
            assert!(verdict.contains(&steps), "{query}: {verdict}");
        }
    }
}
