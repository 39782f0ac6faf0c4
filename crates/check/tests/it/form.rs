//! The link and the form of the check, and the field that takes a message.

use locksim_check::query::{CheckQuery, RequirementKey};
use locksim_check::text::Report;
use locksim_check::text::form::{CheckForm, FormField, MissingInput};
use locksim_check::text::lookup::look_up;
use locksim_check::text::symptoms::{Likelihood, symptom_info};
use locksim_params::library::{LibrarySpec, SymptomId};
use locksim_params::{KEYS, Key, Keyword, Query};
use locksim_test_support::sweep;

use crate::support::{advice, checks, query};

fn inputs(query: &CheckQuery) -> Vec<FormField> {
    let CheckForm { lock, advanced, protection, requirements } = CheckForm::of(query);
    [lock, advanced, protection, requirements].concat()
}

#[test]
fn a_link_has_no_scenario_and_names_each_mistake_by_its_key() {
    for link in ["scenario=crash", "pause=3", "faults=crash:A:1", "ask=lease"] {
        assert!(CheckQuery::parse(link).1[0].to_string().starts_with("There is no key"), "{link}");
    }
    assert!(
        CheckQuery::parse("library=redisson&service=etcd").1[0]
            .message()
            .contains("redis with library=redisson")
    );
    for (wrong, key, allowed) in [
        ("pause=soon", "pause", "0 to 48h"),
        ("protects=money", "protects", "data, effect or work"),
        ("lease=0", "lease", "0.5 to 48h"),
        ("storage=fencing", "storage", "no fencing token"),
    ] {
        let (read, notices) = CheckQuery::parse(&format!("library=redisson&work=25&{wrong}"));
        assert_eq!(
            (read, notices.len(), notices[0].key()),
            (query("library=redisson&work=25"), 1, Some(key))
        );
        assert!(
            notices[0].message().contains(allowed) && CheckForm::of(&read).find(key).is_some(),
            "{wrong}"
        );
    }
}

#[test]
fn every_setting_that_makes_a_difference_has_a_field() {
    for check in checks().take(sweep::input_count(200)) {
        let (usual, own) =
            (query(check.print().split('&').next().expect("a lock")), Query::from(check.lock));
        let is_set = |key: &&&Key| {
            (key.get)(&own) != (key.get)(&usual.lock.into())
                && (key.is_relevant)(check.run().params())
        };
        // A storage plays no part if the lock guards only work.
        let mut keys = KEYS.iter().filter(is_set).filter(|key| key.name != "storage");
        assert!(
            keys.all(|key| CheckForm::of(&check).find(key.name).is_some()),
            "{}",
            check.print()
        );
    }
}

#[test]
fn every_field_takes_its_own_value_and_its_choices_and_explains_nonsense() {
    for check in checks().take(sweep::input_count(100)) {
        for input in inputs(&check) {
            let (value, choices) = (input.value(&check), input.choices(&check));
            let said = format!("{} of {}", input.key(), check.print());
            assert_eq!(
                input.apply_input(&value, &check).map(|it| input.value(&it)),
                Ok(value.clone()),
                "{said}"
            );
            for choice in &choices {
                assert_eq!(
                    input.apply_input(&choice.value, &check).map(|it| input.value(&it)).as_ref(),
                    Ok(&choice.value),
                    "{said}"
                );
            }
            match choices.is_empty() {
                true => assert!(
                    input
                        .apply_input("x", &check)
                        .is_err_and(|it| it.contains("“x”") && it.contains(" to ")),
                    "{said}"
                ),
                false => assert!(choices.iter().any(|it| it.value == value), "{said}"),
            }
        }
    }
}

#[test]
fn another_library_keeps_what_the_reader_said_about_their_own_system() {
    let before = query(
        "library=shedlock&lease=2h&every=5m&storage=idempotent&latency=50&work=40&pause=9&skew=2&outage=3&wait=1h&protects=effect",
    );
    let after = FormField::Lock.apply_input("laravel", &before).expect("it is a library");
    assert_eq!(
        after.print(),
        "library=laravel&storage=idempotent&every=300&latency=50&work=40&pause=9&skew=2&outage=3&wait=1h&protects=effect"
    );
    let job = FormField::Lock.apply_input("redis-py", &before).expect("it is a library");
    assert_eq!((job.lock.workload, job.lock.every), (before.lock.workload, before.lock.every));
}

#[test]
fn only_a_leader_needs_no_work_and_a_job_waits_two_periods() {
    assert!(
        query("library=redisson").is_work_missing() && !query("library=patroni").is_work_missing()
    );
    assert_eq!(
        query("library=laravel&every=5m").required_value(RequirementKey::FailoverTime),
        Some(locksim_test_support::seconds(600))
    );
}

fn found(text: &str) -> (String, Vec<String>) {
    let found = look_up(text).expect(text);
    (found.message, found.matches.iter().map(|it| it.apply_to(&query("work=3")).print()).collect())
}

#[test]
fn each_known_message_in_a_line_of_a_log_leads_to_its_library_and_its_symptom() {
    for library in LibrarySpec::all() {
        for message in library.messages {
            let line =
                format!("2026-01-02T03:04:05Z ERROR [main] {} by node id: 4711", message.text);
            let found = look_up(&line).expect("it is long enough");
            let check = found.matches[0].apply_to(&query("work=3"));
            assert!(found.is_certain && check.requirements.work.is_some(), "{line}");
            assert_eq!(
                (check.lock.library, check.symptom),
                (Some(library.id), Some(message.symptom))
            );
        }
    }
    assert_eq!(
        found("error: leader election lost").1,
        ["library=client-go&work=3&protects=work&symptom=leader-election-lost"]
    );
}

#[test]
fn a_name_finds_its_library_and_a_weak_match_and_a_missing_tool_say_so() {
    for (text, says, first) in [
        ("Larav", "Choose", Some("library=laravel")),
        ("controller-runtime", "Choose", Some("library=client-go")),
        ("we use Sidekiq", "We do not have Sidekiq", Some("service=redis")),
        ("invoices were sent twice", "only share some words", Some("library=shedlock")),
        ("Hazelcast", "neither this message nor this tool", None),
    ] {
        let (said, links) = found(text);
        assert!(
            said.contains(says) && links.first().and_then(|it| it.split('&').next()) == first,
            "{text}: {said} {links:?}"
        );
    }
}

#[test]
fn the_numbers_of_the_reader_tell_the_causes_of_a_message_apart() {
    let fitting = |numbers: &str| {
        let answer = Report::of(&advice(&format!(
            "library=redisson&symptom=lock-not-owned&work=60&{numbers}"
        )));
        let causes = symptom_info(SymptomId::LockNotOwned).causes.iter().zip(answer.causes);
        causes
            .filter(|(_, it)| *it == Likelihood::Likely)
            .filter_map(|(it, _)| Some(it.requirement?.keyword()))
            .collect::<Vec<_>>()
    };
    assert_eq!(fitting("renew=off&lease=10"), ["work"]);
    assert_eq!(fitting("pause=40"), ["pause"]);
    assert_eq!(fitting("outage=40"), ["outage"]);
}

#[test]
fn a_symptom_begins_with_its_commonest_cause_and_is_not_answered_without_its_length() {
    let lease_time = found("attempt to unlock lock, not locked by current thread").1;
    assert_eq!(lease_time, ["library=redisson&renew=off&work=3&symptom=lock-not-owned"]);
    let described = found("My Laravel task has not run since the deployment").1;
    assert_eq!(described[0], "library=laravel&work=3&protects=work&symptom=job-stopped");
    let missing = |link| MissingInput::of(&query(link)).map(|it| it.key);
    assert_eq!(missing("library=patroni&symptom=primary-demoted"), Some(RequirementKey::Outage));
    assert_eq!(
        (missing("library=patroni"), missing("library=patroni&outage=0&symptom=primary-demoted")),
        (None, None)
    );
}

#[test]
fn old_spelling_parses_like_current_spelling() {
    let (query, notices) = CheckQuery::parse("library=shedlock&dbtime=on&freeze=9&guards=work");
    assert_eq!(notices, []);
    assert_eq!(query.print(), "library=shedlock&db-time=on&pause=9&protects=work");
}
