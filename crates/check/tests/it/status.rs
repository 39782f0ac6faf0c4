//! Tests that one status for each requirement decides the findings and the exit code.

use locksim_check::adviser::{
    Evaluation, FindingId, LockStatus, Requirement, RequirementStatusKind, Severity,
};
use locksim_check::query::{CheckQuery, RequirementKey};
use locksim_check::reader::read;
use locksim_check::scan::{CheckedLock, ScanResult, ScanStatus};
use locksim_model::limits::with_skew;
use locksim_model::{Duration, Outcome};
use locksim_params::Keyword as _;
use locksim_test_support::sweep;

use crate::support::{Dice, assessment, checks, configs, scan, with_line_above};

/// Returns the findings with which a user may accept `requirement`, as docs/check.md lists them.
fn own_findings(requirement: Requirement) -> &'static [FindingId] {
    use FindingId::*;
    match requirement {
        Requirement::LibraryRules => &[InvalidSettings],
        Requirement::Work => {
            &[LeaseShorterThanWork, RenewalTooSlow, SharedConnection, WaitConsumesLease]
        }
        Requirement::Attempts => &[AcquireTimeoutTooShort],
        Requirement::Period => &[HoldLongerThanPeriod],
        Requirement::Skew => &[SkewNotTolerated],
        Requirement::Pause => &[PauseNotTolerated],
        Requirement::Outage => &[OutageNotTolerated],
        Requirement::FailoverTime => &[FailoverTooSlow, LockNeverExpires],
        Requirement::Partition => &[SplitBrain],
    }
}

/// Returns up to three errors to allow, as a pair, or an empty string.
fn random_allow(dice: &mut Dice) -> String {
    let errors: Vec<FindingId> = Requirement::ALL
        .iter()
        .flat_map(|requirement| own_findings(*requirement))
        .copied()
        .collect();
    let ids: Vec<&str> = (0..dice.below(4)).map(|_| dice.pick(&errors).keyword()).collect();
    if ids.is_empty() { String::new() } else { format!("allow={}", ids.join(",")) }
}

/// Returns what is wrong with the result for `lock`, which must meet `stated` if the scan passes. The
/// measurements and not the statuses say what is met.
fn contradictions(lock: &CheckedLock, stated: &CheckQuery, passes: bool) -> Vec<String> {
    let current = &lock.assessment.current;
    let mut wrong = Vec::new();
    for &requirement in Requirement::ALL {
        let own = own_findings(requirement);
        let status = current.status(requirement).map(|status| status.kind());
        let has_finding = current.problems().any(|finding| {
            finding.requirement == Some(requirement) && finding.id.severity() == Severity::Error
        });
        if has_finding != (status == Some(RequirementStatusKind::Missed)) {
            wrong.push(format!("{requirement:?} is {status:?}, and has a finding: {has_finding}"));
        }

        let Some(key) = requirement.key().filter(|key| stated.requirements.get(*key).is_some())
        else {
            continue;
        };
        let is_met = current.measurement(requirement).and_then(|measured| measured.is_met);
        let is_allowed = own.iter().any(|id| stated.allowed.contains(*id));
        let is_reported = own.iter().any(|id| current.finding(*id).is_some());
        if current.query.requirements.get(key) != stated.requirements.get(key) {
            wrong.push(format!("{requirement:?} was dropped"));
        } else if is_met == Some(false) && !is_allowed && !is_reported {
            wrong.push(format!("{requirement:?} is missed without a finding of its own"));
        } else if passes && !(is_met == Some(true) || is_met == Some(false) && is_allowed) {
            wrong.push(format!("{requirement:?} passes, although it is {status:?}"));
        }
    }

    let meets_any = current.stated_statuses().any(|(_, status)| status.is_met());
    let partition = current.status(Requirement::Partition).map(|status| status.kind());
    let may_split = matches!(
        partition,
        Some(RequirementStatusKind::Missed | RequirementStatusKind::NotChecked)
    );
    if passes && meets_any && may_split {
        wrong.push(format!("a leader passes, although split brain is {partition:?}"));
    }
    wrong
}

/// Counts how the scans of a sweep end, and collects their contradictions.
#[derive(Default)]
struct Tally {
    failures: Vec<String>,
    statuses: Vec<ScanStatus>,
    accepted_count: usize,
}

impl Tally {
    /// Adds a scan, each of whose files has one lock that must meet the requirements in `stated`, in
    /// the same order. A file whose lock was joined with that of another adds to its requirements.
    fn add(&mut self, result: &ScanResult, stated: &[CheckQuery], input: &str) {
        let passes = result.status() == ScanStatus::Passed;
        self.statuses.push(result.status());
        for (index, stated) in stated.iter().enumerate() {
            let is_own =
                |lock: &&CheckedLock| lock.file.is_none_or(|file| file.name == index.to_string());
            let Some(lock) = result.locks.iter().find(is_own) else {
                let is_checked = |pair: String| {
                    result
                        .locks
                        .iter()
                        .any(|lock| lock.input.query.requirements.pairs().any(|own| own == pair))
                };
                if passes && !stated.requirements.pairs().all(is_checked) {
                    self.failures.push(format!("a requirement was dropped: {input}"));
                }
                continue;
            };
            let wrong = contradictions(lock, stated, passes);
            self.failures.extend(wrong.iter().map(|text| format!("{text}: {input}")));
            let statuses = lock.assessment.current.stated_statuses();
            self.accepted_count += statuses
                .filter(|(_, status)| status.kind() == RequirementStatusKind::Accepted)
                .count();
        }
    }

    fn assert_consistent(&self) {
        assert!(self.failures.is_empty(), "{}", self.failures.join("\n\n"));
        for status in [ScanStatus::Passed, ScanStatus::Failed, ScanStatus::Incomplete] {
            assert!(self.statuses.contains(&status), "no scan is {status:?}");
        }
        assert!(self.accepted_count > 0, "no requirement is accepted");
    }
}

#[test]
fn query_passes_only_if_each_requirement_is_met_or_accepted_and_each_miss_has_a_finding() {
    let mut tally = Tally::default();
    for (mut query, mut dice) in checks().zip(Dice::series()).take(sweep::input_count(19 * 40)) {
        // A requirement that does not apply never passes, so most queries have none.
        if dice.below(8) > 0 {
            query.requirements = query.applicable(query.requirements);
        }
        let pairs = [query.print(), random_allow(&mut dice)].join("&");
        scan(&[], &pairs, |result| tally.add(result, &[CheckQuery::parse(&pairs).0], &pairs));
    }
    tally.assert_consistent();
}

#[test]
fn files_pass_only_if_each_requirement_is_met_or_accepted_and_each_miss_has_a_finding() {
    let has_one_lock = |text: &&str| {
        read(text).is_ok_and(|document| document.locks.len() == 1 && document.others.is_empty())
    };
    let texts: Vec<&str> = configs().map(|config| config.text).filter(has_one_lock).collect();

    let mut tally = Tally::default();
    for mut dice in Dice::series().take(sweep::input_count(1_000)) {
        let mut files = Vec::new();
        let mut stated = Vec::new();
        for _ in 0..=dice.below(2) {
            let text = dice.pick(&texts);
            let lock = read(text).expect("the text is short").locks.remove(0);
            let mut pairs = vec![random_allow(&mut dice)];
            for key in RequirementKey::ALL {
                if lock.query().is_applicable(*key) && dice.below(3) == 0 {
                    pairs.push(format!(
                        "{}={}",
                        key.keyword(),
                        dice.pick(&["1", "4s", "45s", "20m"])
                    ));
                }
            }
            stated.push(CheckQuery::parse(&pairs.join("&")).0);

            let sign = lock.comment_sign();
            let marker = dice.pick(&["locksim:", "locksim:", "Locksim:", "locksim :", "LOCKSIM:"]);
            let comment = format!(
                "{sign} {marker} {}",
                pairs.join(dice.pick(&[" ", &format!("\n{sign}   ")]))
            );
            files.push(with_line_above(text, lock.first_line(), &comment));
        }

        let texts: Vec<&str> = files.iter().map(String::as_str).collect();
        scan(&texts, "", |result| tally.add(result, &stated, &files.join("\n>>>\n")));
    }
    tally.assert_consistent();
}

#[test]
fn allowing_the_cause_of_a_lost_lock_does_not_accept_a_stated_fault() {
    for (pairs, error) in [
        (
            "library=redis-py&lease=30&work=40&pause=10&allow=lease-shorter-than-work",
            FindingId::PauseNotTolerated,
        ),
        (
            "library=redis-py&lease=30&work=40&outage=10&allow=lease-shorter-than-work",
            FindingId::OutageNotTolerated,
        ),
        (
            "service=etcd&workload=leader&lease=5&interval=8&pause=1&allow=renewal-too-slow",
            FindingId::PauseNotTolerated,
        ),
        (
            "service=postgres&pool=transaction&work=1&wait=60&allow=shared-connection",
            FindingId::LockNeverExpires,
        ),
    ] {
        scan(&[], pairs, |result| {
            assert_eq!(result.status(), ScanStatus::Failed, "{pairs}");
            assert!(result.locks[0].assessment.current.finding(error).is_some(), "{pairs}");
        });
    }
}

#[test]
fn lock_without_a_limit_or_a_requirement_neither_passes_nor_fails_a_scan() {
    let files = ["r.lock('a', timeout=30)", "r.lock('b', timeout=settings.TTL)"];
    scan(&files, "", |result| {
        let statuses: Vec<LockStatus> = result.locks.iter().map(|lock| lock.status).collect();
        assert_eq!(statuses, [LockStatus::Passed, LockStatus::NotChecked]);
        assert_eq!(result.status(), ScanStatus::Passed);
    });
    assert_eq!(scan(&files[1..], "", |result| result.status()), ScanStatus::Incomplete);
}

#[test]
fn waiter_is_an_error_exactly_if_a_run_without_faults_repeats_the_job() {
    let mut error_count = 0;
    for mut dice in Dice::series().take(sweep::input_count(1_000)) {
        let pairs = format!(
            "{}&workload=cron&every=1h&lease={}&renew={}&work={}&max-wait={}&hold={}&once={}",
            dice.pick(&["library=redisson", "library=redis-py", "service=redis"]),
            dice.pick(&[9, 30, 100]),
            dice.pick(&["on", "off"]),
            dice.pick(&[1, 20, 50, 200]),
            dice.pick(&[0, 4, 40, 60, 300]),
            dice.pick(&[0, 0, 15, 80]),
            dice.pick(&["off", "off", "off", "on"]),
        );
        let current = Evaluation::of(&CheckQuery::parse(&pairs).0);
        let run = current.query.run();
        let together = with_skew(run.setup(), Duration::ZERO);
        let repeats = Outcome::of(&together.with_work(run.params().work)).duplicates > 0;

        let finding = current.finding(FindingId::WaiterRepeatsJob);
        assert_eq!(finding.is_some_and(|finding| finding.is_error()), repeats, "{pairs}");
        assert_eq!(finding.is_some_and(|finding| finding.evidence.is_some()), repeats, "{pairs}");
        error_count += usize::from(repeats);
    }
    assert!(error_count >= sweep::min_hits(200), "only {error_count} jobs repeat");
}

#[test]
fn waiter_is_no_error_if_a_second_run_is_harmless_or_the_timers_are_unrelated() {
    let job = "library=redisson&workload=cron&every=24h&renew=off&lease=100&max-wait=60&work=20";
    let has_error = |extra: &str| {
        assessment(&format!("{job}&{extra}")).current.finding(FindingId::WaiterRepeatsJob).is_some()
    };
    assert!(has_error("") && has_error("protects=data") && has_error("allow=job-can-repeat"));
    for extra in
        ["protects=work", "storage=idempotent", "once=on", "hold=90", "schedule=fixed-delay"]
    {
        assert!(!has_error(extra), "{extra}");
    }

    let advised = assessment(job).advice[0].query;
    assert!(!assessment(&advised.print()).current.has_errors(), "{}", advised.print());
}
