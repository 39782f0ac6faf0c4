//! Tests that the checker's page and the command that it offers for CI give the same answer.

use locksim_check::adviser::{Evaluation, FindingId, LockStatus, Severity, WarningPolicy};
use locksim_check::input::{Input, ValueSource};
use locksim_check::reader::Document;
use locksim_check::scan::{ScanStatus, read_pasted};
use locksim_check::text::CiStep;
use locksim_check::text::excerpt::describe_mistakes;
use locksim_check::text::form::{CheckForm, FormField};
use locksim_params::schema;
use locksim_test_support::sweep;

use crate::support::{Dice, configs, scan, with_line_above};

/// The state of the page, which changes as it does in the browser.
struct Page {
    text: String,
    document: Document,
    input: Input,
}

type Answer = (LockStatus, Vec<(FindingId, Severity)>);

fn answer(evaluation: &Evaluation) -> Answer {
    let findings = evaluation.findings.iter().map(|finding| (finding.id, finding.severity));
    (evaluation.lock_status(WarningPolicy::Allow), findings.collect())
}

impl Page {
    /// Opens the page with `query`, and pastes `text`.
    fn open(query: &str, text: &str) -> Page {
        let input = Input::of_url(None, query).0;
        let mut page = Page { text: String::new(), document: Document::default(), input };
        page.paste(text);
        page
    }

    fn paste(&mut self, text: &str) {
        self.text = text.into();
        self.document = read_pasted(text).expect("the text is short");
        self.choose(0);
    }

    fn choose(&mut self, index: usize) {
        self.input = self.input.with_found(self.document.locks[index].clone());
    }

    fn enter(&mut self, key: &str, value: &str) {
        let field = CheckForm::of(&self.input.query).find(key).expect(key);
        let query = field.apply_input(value, &self.input.query).expect(value);
        self.input = self.input.clone().edited(query, field.setting_key());
    }

    fn evaluation(&self) -> Evaluation {
        Evaluation::with_provenance(&self.input.query, self.input.provenance())
    }

    fn ci_step(&self) -> CiStep {
        CiStep::of(&self.input, &self.document)
    }

    fn mistakes(&self) -> Vec<String> {
        describe_mistakes(&self.input, &self.document)
    }

    /// Edits a random field, confirms the guesses, or reloads the URL as Back and Forward do. Returns
    /// what it did.
    fn edit_at_random(&mut self, dice: &mut Dice) -> String {
        match dice.below(12) {
            0 => {
                self.input = self.input.clone().confirmed(self.evaluation().unconfirmed());
                return "confirm".into();
            }
            1 => {
                self.input = Input::of_url(self.input.found.clone(), &self.input.query.print()).0;
                return "reload".into();
            }
            _ => {}
        }

        let query = self.input.query;
        let CheckForm { lock, advanced, protection, requirements } = CheckForm::of(&query);
        let group =
            dice.pick(&[&lock, &lock, &advanced, &protection, &requirements, &requirements]);
        let field = dice.pick(group);
        let value = match &field.choices(&query)[..] {
            [] => dice.pick(&["", "0", "2s", "3", "12s", "40s", "2m"]).to_string(),
            choices => dice.pick(choices).value,
        };
        // The page shows an error instead of a report for a value that the field rejects.
        if let Ok(edited) = field.apply_input(&value, &query) {
            self.input = self.input.clone().edited(edited, field.setting_key());
            assert_keeps_value(field, &field.value(&edited), &self.input);
        }
        format!("{}={value}", field.key())
    }

    /// Follows the page's instructions for CI, and returns the answer for the page's lock.
    fn answer_in_ci(&self) -> Option<Answer> {
        let line = self.input.found.as_ref().expect("a lock is chosen").line;
        let (text, pairs, line) = match self.ci_step() {
            CiStep::Command(command) => {
                let words: Vec<&str> = command.split(' ').collect();
                assert_eq!(words[..3], ["locksim", "check", "FILE"]);
                (self.text.clone(), words[3..].join("&"), line)
            }
            CiStep::Comment { line: above, comment } => {
                (with_line_above(&self.text, above, &comment), String::new(), line + 1)
            }
            CiStep::EditCode(_) => return None,
        };
        scan(&[&text], &pairs, |result| {
            let mut locks = result.locks.iter();
            let lock = locks
                .find(|lock| lock.input.found.as_ref().is_some_and(|found| found.line == line))?;
            if result.summary().is_some_and(|summary| summary.contains(" of 1 ")) {
                assert_eq!(
                    result.status() == ScanStatus::Passed,
                    lock.status == LockStatus::Passed
                );
                assert_eq!(
                    result.status() == ScanStatus::Failed,
                    lock.status == LockStatus::Failed
                );
            }
            Some((lock.status, answer(&lock.assessment.current).1))
        })
    }

    fn assert_agrees(&self, status: LockStatus) {
        let shown = answer(&self.evaluation());
        assert_eq!((shown.0, self.answer_in_ci()), (status, Some(shown)), "{:?}", self.ci_step());
    }
}

fn assert_keeps_value(field: FormField, value: &str, input: &Input) {
    assert_eq!(field.value(&input.query), value, "{} of {}", field.key(), input.query.print());
}

#[test]
fn command_gives_the_status_and_findings_of_the_page_after_any_edits() {
    let has_one_lock = |text: &&str| {
        let document = read_pasted(text).expect("the text is short");
        document.locks.len() == 1 && document.others.is_empty()
    };
    let mut texts: Vec<&str> = configs().map(|config| config.text).filter(has_one_lock).collect();
    texts.extend([BLOCKING_JOB; 8]);
    let comments = ["", "", "pause=1s", "wait=2m allow=low-margin", "outage=2s protects=data"];

    let mut failures = Vec::new();
    let mut statuses = Vec::new();
    for mut dice in Dice::series().take(sweep::input_count(3_000)) {
        let mut page = Page::open(dice.pick(&["", "", "work=20&skew=2"]), dice.pick(&texts));
        let lock = &page.document.locks[0];
        let pairs = dice.pick(&comments);
        if !pairs.is_empty() {
            let comment = format!("{} locksim: {pairs}", lock.comment_sign());
            page.paste(&with_line_above(&page.text, lock.first_line(), &comment));
        }
        let edits: Vec<String> =
            (0..dice.below(7)).map(|_| page.edit_at_random(&mut dice)).collect();

        let shown = answer(&page.evaluation());
        statuses.push(shown.0);
        if !page.mistakes().is_empty() || page.answer_in_ci() != Some(shown) {
            failures.push(format!(
                "{edits:?} {:?} {:?}\n{}",
                page.ci_step(),
                page.mistakes(),
                page.text
            ));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));

    for status in
        [LockStatus::Passed, LockStatus::Failed, LockStatus::Incomplete, LockStatus::Unconfirmed]
    {
        assert!(statuses.contains(&status), "no page is {status:?}");
    }
}

#[test]
fn comment_gives_the_answer_of_the_page_for_one_of_several_locks() {
    let has_several =
        |text: &&str| read_pasted(text).is_ok_and(|document| document.locks.len() > 1);
    let mut texts: Vec<&str> = configs().map(|config| config.text).filter(has_several).collect();
    texts.push(TWO_JOBS);

    let mut failures = Vec::new();
    let mut comment_count = 0;
    for mut dice in Dice::series().take(sweep::input_count(600)) {
        let mut page = Page::open("", dice.pick(&texts));
        page.choose(dice.below(page.document.locks.len()));
        let edits: Vec<String> =
            (0..dice.below(4)).map(|_| page.edit_at_random(&mut dice)).collect();

        let step = page.ci_step();
        comment_count += usize::from(matches!(step, CiStep::Comment { .. }));
        let is_right = match &step {
            CiStep::EditCode(names) => !names.is_empty() && page.input.contradicts_text(),
            _ => page.answer_in_ci() == Some(answer(&page.evaluation())),
        };
        if !is_right {
            failures.push(format!("{edits:?} {step:?}\n{}", page.text));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
    assert!(comment_count >= sweep::min_hits(150), "only {comment_count} comments");
}

const FLAGS: &str = "- --leader-elect-lease-duration=15s\n- --leader-elect-renew-deadline=10s\n- --leader-elect-retry-period=2s";

const TWO_JOBS: &str = r#"class Jobs {
    @Scheduled(cron = "0 0 * * * *")
    @SchedulerLock(name = "report", lockAtMostFor = "20m")
    void report() {}

    @Scheduled(cron = "0 * * * * *")
    @SchedulerLock(name = "poll", lockAtMostFor = "30s")
    void poll() {}
}"#;

const BLOCKING_JOB: &str = r#"@Scheduled(cron = "0 0 * * * *")
void bill() {
    RLock lock = redisson.getLock("billing");
    lock.lock();
    try { send(); } finally { lock.unlock(); }
}"#;

const WATCHDOG: &str = "RLock lock = redisson.getLock(name);\nlock.lock();";

#[test]
fn command_carries_a_setting_that_the_text_leaves_at_its_default() {
    let mut leader = Page::open("", FLAGS);
    leader.enter("outage", "3");
    leader.enter("shutdown", "true");
    leader.assert_agrees(LockStatus::Failed);
    assert!(leader.evaluation().finding(FindingId::SplitBrain).is_some());

    let mut job = Page::open(
        "work=40",
        "@Scheduled(cron = \"0 0 * * * *\")\n@SchedulerLock(lockAtMostFor = \"30s\")",
    );
    job.assert_agrees(LockStatus::Failed);
    job.enter("renew", "yes");
    job.enter("storage", "idempotent");
    job.assert_agrees(LockStatus::Passed);
    assert_eq!(
        job.ci_step(),
        CiStep::Command("locksim check FILE storage=idempotent renew=on work=40".into())
    );
}

#[test]
fn command_overrides_the_text_only_where_the_form_differs_and_both_warn_of_that() {
    let mut page = Page::open("work=45", "r.lock('a', timeout=5)");
    page.enter("lease", "70");
    assert_eq!(page.ci_step(), CiStep::Command("locksim check FILE lease=70 work=45".into()));
    assert!(page.evaluation().finding(FindingId::StatedValueDiffers).is_some());
    page.assert_agrees(LockStatus::Passed);

    page.enter("lease", "5");
    assert_eq!(page.ci_step(), CiStep::Command("locksim check FILE work=45".into()));
    assert_eq!(page.input.source(&schema::LEASE), ValueSource::Read);
}

#[test]
fn one_of_several_locks_gets_a_comment_unless_that_would_contradict_its_code() {
    let mut page = Page::open("", TWO_JOBS);
    page.enter("work", "10m");
    assert_eq!(page.ci_step(), CiStep::Comment { line: 2, comment: "// locksim: work=10m".into() });
    page.assert_agrees(LockStatus::Passed);

    page.enter("lease", "PT30M");
    assert_eq!(page.ci_step(), CiStep::EditCode(vec!["lockAtMostFor".into()]));
}

#[test]
fn page_asks_for_the_same_confirmation_as_the_command() {
    let mut page = Page::open("work=10m&pause=5", WATCHDOG);
    page.assert_agrees(LockStatus::Unconfirmed);

    page.input = page.input.clone().confirmed(page.evaluation().unconfirmed());
    page.assert_agrees(LockStatus::Passed);
}

#[test]
fn switching_the_renewal_off_and_on_confirms_no_guess() {
    let mut page = Page::open("work=10m&pause=5", WATCHDOG);
    page.enter("renew", "with a lease time");
    page.enter("renew", "without a lease time");
    page.assert_agrees(LockStatus::Unconfirmed);
}

#[test]
fn requirement_of_a_comment_can_be_cleared_in_the_form() {
    let mut page = Page::open("", "# locksim: work=45s\nr.lock('a', timeout=30)");
    page.enter("work", "");
    assert_eq!(page.ci_step(), CiStep::Command("locksim check FILE work=unstated".into()));
    page.assert_agrees(LockStatus::Passed);
}

#[test]
fn mistake_in_a_comment_stays_through_edits_of_other_fields() {
    for comment in ["work=soon", "lease=abc", "lease=60", "wrok=5s"] {
        let mut page = Page::open("", &format!("# locksim: {comment}\nr.lock('a', timeout=30)"));
        page.enter("wait", "2m");
        assert_eq!((page.mistakes().len(), page.answer_in_ci()), (1, None), "{comment}");
    }
}

#[test]
fn requirements_that_cannot_apply_to_the_next_lock_are_dropped() {
    let job = "library=shedlock&lease=10m&every=1h&work=5m&skew=2&outage=3";
    let pasted = Page::open(job, FLAGS).input.query;
    let selected = FormField::Lock.apply_input("patroni", &Input::of_url(None, job).0.query);
    for query in [pasted, selected.expect("the library is known")] {
        assert_eq!(query.requirements.pairs().collect::<Vec<String>>(), ["outage=3"]);
    }
}

#[test]
fn schedule_in_the_text_applies_only_while_the_lock_is_used_for_a_job() {
    let mut page = Page::open("work=20", BLOCKING_JOB);
    page.assert_agrees(LockStatus::Failed);
    page.enter("workload", "update");
    page.assert_agrees(LockStatus::Passed);

    page.enter("workload", "cron");
    assert_eq!(page.ci_step(), CiStep::Command("locksim check FILE work=20".into()));
}

#[test]
fn comment_for_one_of_several_locks_keeps_what_its_old_comment_states() {
    let mut page =
        Page::open("", &with_line_above(TWO_JOBS, 2, "// locksim: work=1m wait=3h pause=1"));
    page.enter("work", "10m");
    page.enter("pause", "");
    let comment = "// locksim: wait=3h work=10m".into();
    assert_eq!(page.ci_step(), CiStep::Comment { line: 3, comment });
}

#[test]
fn requirements_of_a_comment_go_with_their_text() {
    let mut page = Page::open("", "# locksim: work=45s\nr.lock('a', timeout=30)");
    page.enter("pause", "2");
    page.input = page.input.without_text();
    page.paste(WATCHDOG);
    assert_eq!(page.input.overrides(), "pause=2");
}
