//! The entries, and the code that the page prints from their programs.

use locksim_model::Outcome;
use locksim_params::library::{Library, LibraryId};
use locksim_params::{KEYS, Params};
use locksim_view::text::library::printed;

use super::query;

fn with(library: &Library, keys: &[&str]) -> Params {
    query(&format!("library={}&{}", library.id.word(), keys.join("&"))).params.settled()
}

#[test]
fn each_entry_is_in_its_place_and_names_only_keys_of_links() {
    for &id in LibraryId::ALL {
        let library = id.entry();
        assert_eq!((library.id, with(library, &[library.defaults])), (id, id.params().settled()));
        for field in library.fields {
            assert!(KEYS.iter().any(|key| key.name == field.key), "{}", field.name);
        }
        for rule in library.rules {
            assert!(library.fields.iter().any(|field| field.key == rule.key), "{}", rule.key);
        }
    }
}

#[test]
fn each_usage_prints_its_own_code_with_all_values_and_nothing_of_the_harness() {
    let mut all = Vec::new();
    for library in Library::all() {
        for usage in library.program().into_iter().flat_map(|program| program.usages) {
            let params = with(library, &[usage.link]);
            let snippet = params.snippet().expect(usage.title);
            assert_eq!(snippet.usage.link, usage.link);
            assert!(params.broken_rule().is_none(), "{}", usage.link);
            for unwanted in ["__", "arness", "LOCK_", "region"] {
                assert!(!snippet.code.contains(unwanted), "{}", snippet.code);
            }
            let section = format!("===== {}: {}\n{}", library.name, usage.name, snippet.code);
            all.extend((all.last() != Some(&section)).then_some(section));
        }
    }
    insta::assert_snapshot!("snippets", all.join("\n\n"));
}

#[test]
fn other_numbers_get_the_same_code() {
    for (link, line) in [
        ("library=client-go&interval=1.5", "RetryPeriod:   1500 * time.Millisecond,"),
        ("library=node-redlock&lease=30&retry=500&nodes=5", "retryCount: 10, retryDelay: 500"),
        ("library=curator&lease=70&maxsession=70", "maxSessionTimeout=70000"),
        ("library=patroni&lease=56&deadline=23", "retry_timeout: 23"),
        ("library=redis-py&workload=cron&lease=60", "acquire(blocking=False)"),
        ("library=redisson&workload=cron", "lock.tryLock()"),
        ("library=redis-py&lease=30&renew=on", "thread_local=False"),
    ] {
        let printed = printed(&query(link).params).expect(link);
        assert!(printed.is_code && printed.text.contains(line), "{link}: {}", printed.text);
    }
}

#[test]
fn a_combination_that_was_not_run_gets_its_settings_by_name() {
    for (link, line) in [
        ("library=laravel&once=on", "onOneServer(): yes"),
        ("library=laravel&hold=20", "Also: A holder keeps the lock for at least 20 s."),
        ("library=redisson&interval=1", "Also: Renewals are 1 s apart."),
        ("library=redisson&workload=leader", "lockWatchdogTimeout: 30000 ms"),
        ("library=redis-py", "timeout: none"),
        ("library=redsync&latency=300", "WithTries: 32"),
        ("library=redisson&renew=work", "lock(): without a lease time"),
        ("library=laravel&release=safe", "Also: A release frees only one’s own lock."),
        ("library=redsync&nodes=3", "Redis servers: 3"),
        ("library=redsync&tries=endless", "WithTries: endless"),
        ("library=etcd&lease=2.5", "WithTTL: 2.5 s"),
        ("library=etcd&workload=leader&recheck=off", "Campaign: alone"),
        ("library=shedlock&renew=on", "usingDbTime: no"),
    ] {
        let printed = printed(&query(link).params).expect(link);
        let text = printed.text.replace('\u{a0}', " ");
        assert!(!printed.is_code && text.lines().any(|it| it == line), "{link}: {text}");
        assert!(printed.origin.starts_with("We did not run"), "{link}");
    }
}

#[test]
fn each_remedy_of_an_entry_makes_its_problem_smaller() {
    for library in Library::all() {
        for remedy in library.remedies {
            let [before, after] = [&[remedy.problem][..], &[remedy.problem, remedy.change]]
                .map(|keys| Outcome::of(library.id.with(&keys.join("&")).setup()));
            let does_more = after.idle < before.idle || after.accepted > before.accepted;
            let is_busier = after.class() == before.class() && does_more;
            assert!(after.class() > before.class() || is_busier, "{}: {after:?}", remedy.name);
        }
    }
}
