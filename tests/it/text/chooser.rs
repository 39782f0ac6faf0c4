//! The chooser's advice. `tests/snippets` runs its code.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use lock_simulator::link::{Params, Query};
use lock_simulator::sim::{Duration, Outcome, OutcomeClass};
use lock_simulator::text::chooser::{
    Advice, Have, Stake, Store, Syntax, System, choose, highlight,
};

fn all(millis: u64) -> impl Iterator<Item = (System, Advice)> {
    let pairs = Stake::ALL.iter().flat_map(|&harm| Have::ALL.iter().map(move |&have| (harm, have)));
    pairs
        .flat_map(|(harm, have)| {
            Store::ALL.iter().map(move |&target| System { harm, have, target })
        })
        .map(move |system| (system, choose(system, Duration::from_millis(millis))))
}

fn advice(have: Have, target: Store, micros: u64) -> Advice {
    choose(System { harm: Stake::Data, have, target }, Duration::from_micros(micros))
}

#[test]
fn a_reader_who_guards_payments_is_led_to_an_idempotency_key() {
    assert!(Stake::Data.says().contains("payments") && !Stake::Time.says().contains("money"));
    for (system, advice) in all(5000).filter(|(system, _)| system.harm == Stake::Data) {
        assert!(advice.note.contains("idempotency key"), "{system:?}");
    }
}

#[test]
fn every_answer_is_in_one_language_and_is_run_by_the_snippet_tests() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/text/chooser/snippets");
    let tested = include_str!("../../snippets/answers.txt").lines().map(|line| {
        let files = line.split(' ').map(Path::new);
        assert_eq!(files.clone().map(Path::extension).collect::<BTreeSet<_>>().len(), 1, "{line}");
        let texts = files.map(|file| fs::read_to_string(folder.join(file)).expect("it exists"));
        let code = texts.collect::<Vec<_>>().join("\n");
        code.replace("LEASE_SECONDS", "19").replace("LEASE_MILLIS", "19000")
    });
    let shown: BTreeSet<_> =
        all(19_000).map(|(_, advice)| advice.code).filter(|code| !code.is_empty()).collect();
    assert_eq!(shown, tested.collect());
}

#[test]
fn code_and_picture_of_every_lock_have_the_readers_lease() {
    for (system, advice) in all(19_000).filter(|(_, advice)| !advice.code.is_empty()) {
        let in_code = advice.code.contains("19").then_some(Duration::from_secs(19));
        assert_eq!(advice.run.map(|run| run.lease), in_code, "{system:?}");
    }
}

#[test]
fn the_lease_is_rounded_up_to_the_unit_of_the_library() {
    for (have, target, call) in [
        (Have::Etcd, Store::Sql, "WithTTL(8)"),
        (Have::Redis, Store::Sql, "px=7201)"),
        (Have::ZooKeeper, Store::Sql, "sessionTimeoutMs(7201)"),
        (Have::ZooKeeper, Store::Dynamo, "timeout=8)"),
    ] {
        assert!(advice(have, target, 7_200_001).code.contains(call), "{call}");
    }
}

#[test]
fn the_note_warns_if_the_server_grants_another_lease() {
    let note = |have, micros| advice(have, Store::Sql, micros).note.replace('\u{a0}', " ");
    assert!(note(Have::ZooKeeper, 60_000_000).contains("to 40 s. Set maxSessionTimeout=60000"));
    assert!(note(Have::ZooKeeper, 500_000).contains("raises your lease to 4 s"));
    assert!(note(Have::Etcd, 500_000).contains("raises your lease to 2 s"));
    assert!(!note(Have::ZooKeeper, 40_000_000).contains("lease"));
}

#[test]
fn the_picture_shows_only_a_lock_service_that_the_advice_names() {
    for (system, advice) in all(5000) {
        let shown = advice.run.and_then(|run| Have::of(run.service));
        let named = Have::ALL.iter().copied().find(|have| advice.says.contains(have.says()));
        assert_eq!(shown, named, "{system:?}");
    }
}

#[test]
fn the_example_run_loses_no_data_and_repeats_a_job_exactly_where_no_check_is_recommended() {
    for (system, advice) in [500, 5000, 7300, 120_000].into_iter().flat_map(all) {
        let Some(run) = advice.run else { continue };
        let class = Outcome::of(run.checked().expect("it can be run").setup()).class();
        assert_ne!(class, OutcomeClass::Corrupted, "{run:?}");
        assert_eq!(class == OutcomeClass::Duplicated, system.harm == Stake::Time, "{run:?}");
    }
}

#[test]
fn the_question_about_the_lease_keeps_the_readers_lease_work_and_pause() {
    let reader = Query::parse("service=redis&lease=7.5&work=40&pause=12").0.params;
    let expected = Query::parse("storage=fencing&mark=on&lease=7.5&work=40&pause=12&ask=lease").0;
    assert_eq!(choose(System::default(), reader.lease).lease_question(&reader), Some(expected));
    let overrun = Query::parse("scenario=overrun&pause=300").0.params;
    let asked = choose(System::default(), overrun.lease).lease_question(&overrun);
    assert_eq!(asked.map(|it| it.params.work), Some(overrun.pause));
}

#[test]
fn keywords_and_comment_marks_count_only_outside_names_strings_and_comments() {
    let spans = highlight("if s3_if(\"#\", `if\n`, \"\"\"a\"b\"\"\", \"\", 19) // \"é\né # if");
    let of = |syntax| -> Vec<_> {
        spans.iter().filter(|span| span.0 == Some(syntax)).map(|span| &span.1).collect()
    };
    assert_eq!(of(Syntax::Keyword), ["if"]);
    assert_eq!(of(Syntax::Literal), ["\"#\"", "`if\n`", "\"\"\"a\"b\"\"\"", "\"\"", "19"]);
    assert_eq!(of(Syntax::Comment), ["// \"é", "# if"]);
}

#[test]
fn highlighting_keeps_the_text_and_closes_every_string() {
    for (system, advice) in all(5000).filter(|(_, advice)| !advice.code.is_empty()) {
        let (syntax, text): (Vec<_>, String) = highlight(&advice.code).into_iter().unzip();
        assert_eq!((text, syntax.last()), (advice.code, Some(&None)), "{system:?}");
    }
}

#[test]
fn somebody_who_runs_only_postgresql_is_sent_to_no_other_lock_service() {
    for (system, advice) in
        all(5000).filter(|(it, _)| it.have == Have::Postgres && it.target == Store::Sql)
    {
        assert!(
            advice.says.contains("PostgreSQL") && advice.code.contains("advisory_xact_lock"),
            "{system:?}"
        );
    }
}

#[test]
fn the_timeout_in_code_for_postgresql_outlasts_the_work() {
    let params = crate::support::linked("service=postgres&work=40").params;
    assert!(
        lock_simulator::text::chooser::timeout(Have::Postgres, &params)
            > params.work + params.pause
    );
}

#[test]
fn code_that_does_not_renew_warns_of_work_that_outlasts_its_lease() {
    let warns = |have, work| {
        let reader = Params { work: Duration::from_secs(work), ..Params::default() };
        choose(System { have, ..System::default() }, Duration::from_secs(30))
            .warning(&reader)
            .is_some()
    };
    assert!(warns(Have::Redis, 40) && !warns(Have::Redis, 20) && !warns(Have::Etcd, 40));
}
