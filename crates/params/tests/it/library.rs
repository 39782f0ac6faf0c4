//! Library defaults and settings in a query.

use locksim_model::Outcome;
use locksim_params::library::{Library, LibraryId};
use locksim_params::{KEYS, Keyword, Params, Query, swapped};
use locksim_test_support::query;

#[test]
fn a_library_sets_defaults_that_other_keys_override_wherever_they_stand() {
    for library in Library::all() {
        let link = format!("library={}", library.id.word());
        assert_eq!((query(&link).params, query(&link).print()), (library.id.params(), link));
    }
    assert_eq!(query("lease=5&library=redisson").print(), "library=redisson&lease=5");
    assert_eq!(query("library=redisson&service=etcd").print(), "lease=30&renew=on");
}

#[test]
fn every_field_reads_what_it_prints_and_explains_nonsense() {
    for library in Library::all() {
        let params = library.id.params();
        for field in library.fields.iter().filter(|it| it.applies(&params)) {
            let again = field.enter(&field.print(&params), &params).expect(field.name);
            assert_eq!(
                again.resolve().setup().profile(),
                params.resolve().setup().profile(),
                "{}",
                field.name
            );
            assert_eq!(field.print(&again), field.print(&params));
            for nonsense in
                ["", "x", "-1", "PT", "PT5", "P1M", "1h30", "ptä", "30,000", "99999999999999999999"]
            {
                let error = field.enter(nonsense, &params).expect_err(nonsense);
                assert!(error.starts_with(field.name) && error.contains(nonsense), "{error}");
            }
        }
    }
    let shedlock = LibraryId::ShedLock.spec();
    for text in ["PT1H30M", "\"PT90M\"", "90m", "1h30m", "P0DT90M", "1.5 h", "5_400_000"] {
        let params = shedlock.fields[0].enter(text, &shedlock.id.params()).expect(text);
        assert_eq!(shedlock.fields[0].print(&params), "PT1H30M");
    }
}

#[test]
fn an_impossible_lease_falls_back_to_that_of_the_library() {
    let (query, notices) = Query::parse("library=client-go&lease=none");
    assert_eq!(query.print(), "library=client-go");
    assert!(notices[0].to_string().ends_with("15 is used."), "{notices:?}");
}

#[test]
fn a_comparison_keeps_the_library_of_each_run_when_it_is_swapped() {
    let both = query("library=curator&workload=leader&scenario=failover&compare=service:etcd");
    let swap = |it: &Query| query(&swapped(it).expect("there are two runs").print());
    assert!(both.print().ends_with("compare=service:etcd"), "{}", both.print());
    assert_eq!(swap(&swap(&both)).run().setup(), both.run().setup());
}

fn with(library: &Library, keys: &[&str]) -> Params {
    *query(&format!("library={}&{}", library.id.word(), keys.join("&"))).run().params()
}

#[test]
fn each_entry_is_in_its_place_and_names_only_keys_of_links() {
    for &id in LibraryId::ALL {
        let library = id.spec();
        assert_eq!((library.id, with(library, &[])), (id, *id.params().resolve().params()));
        for field in library.fields {
            assert!(KEYS.contains(&field.key), "{}", field.name);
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
fn each_remedy_of_an_entry_makes_its_problem_smaller() {
    for library in Library::all() {
        for remedy in library.remedies {
            let change = remedy.change_query();
            let [before, after] = [&[remedy.problem][..], &[remedy.problem, &change]]
                .map(|keys| Outcome::of(*library.id.with(&keys.join("&")).resolve().setup()));
            let does_more = after.idle < before.idle || after.accepted > before.accepted;
            let is_busier = after.class() == before.class() && does_more;
            assert!(after.class() > before.class() || is_busier, "{}: {after:?}", remedy.name);
        }
    }
}
