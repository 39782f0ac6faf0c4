//! Tests the checker's URL query, its form, and the message lookup.

use locksim_check::adviser::Likelihood;
use locksim_check::input::{Input, ValueSource};
use locksim_check::query::{CheckQuery, keys_in};
use locksim_check::reader::read;
use locksim_check::symptoms::SymptomCause;
use locksim_check::text::Report;
use locksim_check::text::form::{CheckForm, FormField};
use locksim_check::text::lookup::look_up;
use locksim_model::StorageCheckKind;
use locksim_params::library::LibrarySpec;
use locksim_params::schema;
use locksim_params::{KEYS, Key, Notice, Params, Query, ValueKind};
use locksim_test_support::sweep;

use crate::support::{assessment, checks, query};

fn inputs(query: &CheckQuery) -> Vec<FormField> {
    let CheckForm { lock, advanced, protection, requirements } = CheckForm::of(query);
    [vec![FormField::Lock], lock, advanced, protection, requirements].concat()
}

#[test]
fn page_keeps_exactly_the_keys_that_the_parser_knows() {
    let own = "protects store symptom allow unmodeled longest-gap skew outage wait acquire";
    let names = KEYS.iter().map(|key| key.name);
    for name in names.chain(own.split(' ')).chain(["ref"]) {
        let pair = format!("{name}=1");
        let notices = CheckQuery::parse(&pair).1;
        let is_known = !notices.iter().any(|notice| matches!(notice, Notice::UnknownKey { .. }));
        assert_eq!(
            CheckQuery::keys().has_content_key(&pair),
            is_known && name != "theme",
            "{name}"
        );
    }
    assert!(CheckQuery::parse("outtage=5").1[0].to_string().contains("Did you mean outage?"));
}

#[test]
fn similar_key_is_foreign_if_its_value_does_not_fit() {
    let keys = CheckQuery::keys();
    assert_eq!(keys.drop_foreign("story=42&wail=x&leese=unknown&stor=s3"), "leese=unknown&stor=s3");
}

#[test]
fn library_field_accepts_local_spellings_of_numbers() {
    let query = CheckQuery::parse("library=client-go").0;
    let lease = CheckForm::of(&query).find("lease").expect("the form has a lease");
    let enter = |text| lease.apply_input(text, &query).map(|query| query.print());
    for (typed, ascii) in [("２０", "20"), ("20,0 s", "20"), ("0。5m", "30")] {
        assert_eq!(enter(typed), Ok(enter(ascii).expect("a valid lease")), "{typed}");
    }
}

#[test]
fn each_kind_of_field_says_that_a_comma_is_ambiguous() {
    let query = CheckQuery::parse("library=shedlock&every=60").0;
    for key in ["lease", "every", "work"] {
        let field = CheckForm::of(&query).find(key).expect(key);
        let error = field.apply_input("1,500", &query).expect_err(key);
        assert!(error.contains("“1,500” is ambiguous. Enter 1.5 or 1500."), "{error}");
    }
}

#[test]
fn query_rejects_scenario_parameters_and_invalid_values() {
    for text in ["scenario=crash", "seed=3", "faults=crash:A:1", "ask=search"] {
        assert!(CheckQuery::parse(text).1[0].to_string().starts_with("Unknown key"), "{text}");
    }
    assert!(
        CheckQuery::parse("library=redisson&service=etcd").1[0]
            .message()
            .contains("redis with library=redisson")
    );
    for (invalid, key, allowed) in [
        ("pause=soon", "pause", "0 to 48h"),
        ("protects=money", "protects", "data, effect or work"),
        ("lease=0", "lease", "0.5 to 48h"),
        ("storage=fencing", "storage", "no fencing token"),
    ] {
        let (parsed, notices) = CheckQuery::parse(&format!("library=redisson&work=25&{invalid}"));
        assert_eq!(
            (parsed, notices.len(), notices[0].key()),
            (query("library=redisson&work=25"), 1, Some(key))
        );
        assert!(
            notices[0].message().contains(allowed) && CheckForm::of(&parsed).find(key).is_some(),
            "{invalid}"
        );
    }
}

#[test]
fn form_has_field_for_every_relevant_setting() {
    let pooled = query("service=postgres&storage=transaction&pool=transaction");
    for check in checks().take(sweep::input_count(200)).chain([pooled]) {
        let (defaults, current) = (
            query(check.print().split('&').next().expect("query should start with the lock")),
            Query::from(check.lock),
        );
        let is_set = |key: &&&Key| {
            (key.get)(&current) != (key.get)(&defaults.lock.into())
                && (key.is_relevant)(check.run().params())
        };
        // The storage check is irrelevant if the lock only prevents duplicate work.
        let mut keys = KEYS.iter().filter(is_set).filter(|key| key.name != "storage");
        assert!(
            keys.all(|key| CheckForm::of(&check).find(key.name).is_some()),
            "{}",
            check.print()
        );
    }
}

#[test]
fn every_field_accepts_valid_input_and_explains_invalid_input() {
    for check in checks().take(sweep::input_count(100)) {
        for input in inputs(&check) {
            let (value, choices) = (input.value(&check), input.choices(&check));
            let context = format!("{} of {}", input.key(), check.print());
            assert_eq!(
                input.apply_input(&value, &check).map(|it| input.value(&it)),
                Ok(value.clone()),
                "{context}"
            );
            for choice in &choices {
                assert_eq!(
                    input.apply_input(&choice.value, &check).map(|it| input.value(&it)).as_ref(),
                    Ok(&choice.value),
                    "{context}"
                );
            }
            match choices.is_empty() {
                true => assert!(
                    input
                        .apply_input("x", &check)
                        .is_err_and(|it| it.contains("“x”") && it.contains(" to ")),
                    "{context}"
                ),
                false => assert!(choices.iter().any(|it| it.value == value), "{context}"),
            }
        }
    }
}

#[test]
fn switching_library_keeps_requirements_and_system_settings() {
    let before = query(
        "library=shedlock&lease=2h&every=5m&storage=idempotent&latency=50&work=40&pause=9&skew=2&outage=3&wait=1h&protects=effect",
    );
    let after = FormField::Lock.apply_input("laravel", &before).expect("library should be known");
    assert_eq!(
        after.print(),
        "library=laravel&storage=idempotent&every=300&latency=50&work=40&pause=9&skew=2&outage=3&wait=1h&protects=effect"
    );
    let job = FormField::Lock.apply_input("redis-py", &before).expect("library should be known");
    assert_eq!((job.lock.workload, job.lock.every), (before.lock.workload, before.lock.every));
}

#[test]
fn setting_without_default_is_unknown_until_it_is_entered() {
    let job =
        FormField::Lock.apply_input("shedlock", &query("work=3")).expect("library should be known");
    assert_eq!(job.print(), "library=shedlock&lease=unknown&every=unknown&work=3");
    let lease = CheckForm::of(&job).find("lease").expect("the form should have a lease");
    let entered = lease.apply_input("PT2M", &job).expect("the duration should be valid");
    assert_eq!(entered.print(), "library=shedlock&lease=120&every=unknown&work=3");
    assert_eq!(lease.apply_input("", &entered), Ok(job));
}

fn lookup_queries(text: &str) -> (String, Vec<String>) {
    let found = look_up(text).expect(text);
    (found.message, found.matches.iter().map(|it| it.apply_to(&query("work=3")).print()).collect())
}

#[test]
fn known_message_in_log_line_matches_library_and_symptom() {
    for library in LibrarySpec::all() {
        for message in library.guide().messages {
            let line =
                format!("2026-01-02T03:04:05Z ERROR [main] {} by node id: 4711", message.text);
            let found = look_up(&line).expect("line should be long enough to look up");
            let check = found.matches[0].apply_to(&query("work=3&pause=2"));
            assert!(found.is_certain && check.requirements.pause.is_some(), "{line}");
            assert_eq!(
                check.requirements.work.is_none(),
                check.lock.workload.is_leader(),
                "{line}"
            );
            assert_eq!(
                (check.lock.library, check.symptom),
                (Some(library.id), Some(message.symptom))
            );
        }
    }
    assert_eq!(
        lookup_queries("error: leader election lost").1,
        [
            "library=client-go&lease=assumed&interval=assumed&deadline=assumed&symptom=leader-election-lost"
        ]
    );
}

#[test]
fn lookup_matches_names_and_flags_fuzzy_or_unknown_input() {
    for (text, expected, first) in [
        ("Larav", "Choose", Some("library=laravel")),
        ("controller-runtime", "Choose", Some("library=client-go")),
        ("we use Sidekiq", "We do not model Sidekiq", Some("service=redis")),
        ("SQS VisibilityTimeout=30", "We do not model SQS", Some("service=etcd")),
        ("invoices were sent twice", "only share some words", Some("library=shedlock")),
        ("xyzzy", "no lock, message or tool", Some("service=etcd")),
    ] {
        let (message, queries) = lookup_queries(text);
        assert!(
            message.contains(expected)
                && queries.first().and_then(|it| it.split('&').next()) == first,
            "{text}: {message} {queries:?}"
        );
    }
}

#[test]
fn user_values_identify_likely_cause() {
    let likely_causes = |numbers: &str| {
        let report = Report::of(&assessment(&format!(
            "library=redisson&symptom=lock-not-owned&work=60&{numbers}"
        )));
        let likely = report.causes.iter().filter(|entry| entry.likelihood == Likelihood::Likely);
        likely.map(|entry| entry.cause).collect::<Vec<_>>()
    };
    assert_eq!(likely_causes("renew=off&lease=10"), [SymptomCause::LongWork]);
    assert_eq!(likely_causes("pause=40"), [SymptomCause::Pause]);
    assert_eq!(likely_causes("outage=40"), [SymptomCause::Outage]);
}

#[test]
fn message_selects_lock_but_leaves_its_settings_unknown() {
    let lease_time = lookup_queries("attempt to unlock lock, not locked by current thread").1;
    assert_eq!(
        lease_time,
        ["library=redisson&lease=unknown&renew=unknown&work=3&symptom=lock-not-owned"]
    );
    let described = lookup_queries("My Laravel task has not run since the deployment").1;
    assert_eq!(
        described[0],
        "library=laravel&lease=unknown&every=unknown&work=3&symptom=job-stopped"
    );
}

#[test]
fn store_that_cannot_hold_the_resource_is_rejected() {
    let notices = CheckQuery::parse("library=etcd&store=row&protects=effect").1;
    assert!(notices[0].message().contains("sql or http with protects=effect"), "{notices:?}");
}

#[test]
fn lease_time_from_text_applies_only_while_renewal_is_off() {
    let text = "RLock lock = redisson.getLock(name);\nlock.lock(10, TimeUnit.SECONDS);";
    let input = Input::new(read(text).expect("a short text").locks.pop(), "").0;
    let with_renewal_of = |input: Input, lock: &str| {
        let renew = CheckQuery::parse(lock).0.lock.get(&schema::RENEW);
        let query = input.query.with_value(&schema::RENEW, renew);
        input.edited(query, Some(&schema::RENEW))
    };
    let renewing = with_renewal_of(input.clone(), "library=redisson");
    assert_eq!(renewing.source(&schema::LEASE), ValueSource::Unknown);
    assert_eq!(with_renewal_of(renewing, "library=redisson&renew=off").query, input.query);
}

#[test]
fn code_is_not_matched_against_messages_by_single_words() {
    let found = look_up("job.run(); if (twice) { instances.scheduled(); }").expect("a result");
    assert!(found.matches.iter().all(|found| found.symptom.is_none()));
}

#[test]
fn every_key_changes_the_run_or_is_rejected() {
    let mut ignored = Vec::new();
    let transaction = CheckQuery::parse("service=postgres&storage=transaction&work=40").0;
    for lock in checks().take(sweep::input_count(200).max(19)).chain([transaction]) {
        for key in KEYS.iter().filter(|key| {
            keys_in(key.name).contains(key)
                // No run shows a deployment. `check_cases.txt` has a case for each of its keys.
                && !locksim_params::DEPLOYMENT_KEYS.contains(key)
                && !["service", "storage", "fence-reads", "manager"].contains(&key.name)
        }) {
            let values = match key.kind {
                ValueKind::Choice(keywords) => keywords,
                ValueKind::Switch => &["off", "on"],
                ValueKind::Millis(_) => &["60", "700"],
                _ => &["3", "4", "50"],
            };
            let inputs = values.iter().map(|value| {
                Input::new(
                    None,
                    &Input::merge_pairs(&lock.print(), &format!("{}={value}", key.name)),
                )
            });
            let accepted: Vec<_> = inputs
                .filter(|(input, notices)| {
                    notices.is_empty() && input.query.lock.adjusted() == input.query.lock
                })
                // The run has no storage check unless the lock protects data. That a check makes a
                // setting harmless, as a transaction does with a pool, is itself an answer.
                .map(|(Input { query, .. }, _)| {
                    let unchecked = Params { storage: StorageCheckKind::Unchecked, ..query.lock };
                    let pool = unchecked.resolve().setup().profile().is_pooled();
                    (*query.run().setup(), query.lock.resolve().setup().check, pool)
                })
                .collect();
            if accepted.len() == values.len() && accepted.iter().all(|run| *run == accepted[0]) {
                ignored.push(format!("{} in {}", key.name, lock.print()));
            }
        }
    }
    assert_eq!(ignored, [""; 0]);
}
