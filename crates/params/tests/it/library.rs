//! Library defaults and settings in a query.

use locksim_model::Outcome;
use locksim_params::library::{LibraryId, LibrarySpec};
use locksim_params::{KEYS, Keyword, Params, Query, swap_runs};
use locksim_test_support::parse_query;

#[test]
fn a_library_sets_defaults_that_other_keys_override_wherever_they_stand() {
    for library in LibrarySpec::all() {
        let link = format!("library={}", library.id.keyword());
        assert_eq!(
            (parse_query(&link).params, parse_query(&link).print()),
            (library.id.default_params(), link)
        );
    }
    assert_eq!(parse_query("lease=5&library=redisson").print(), "library=redisson&lease=5");
    assert_eq!(parse_query("library=redisson&service=etcd").print(), "lease=30&renew=on");
}

#[test]
fn every_field_reads_what_it_prints_and_explains_nonsense() {
    for library in LibrarySpec::all() {
        let params = library.id.default_params();
        for field in library.fields.iter().filter(|it| it.applies(&params)) {
            let again = field.apply_input(&field.print(&params), &params).expect(field.name);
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
                let error = field.apply_input(nonsense, &params).expect_err(nonsense);
                assert!(error.starts_with(field.name) && error.contains(nonsense), "{error}");
            }
        }
    }
    let shedlock = LibraryId::ShedLock.spec();
    for text in ["PT1H30M", "\"PT90M\"", "90m", "1h30m", "P0DT90M", "1.5 h", "5_400_000"] {
        let params =
            shedlock.fields[0].apply_input(text, &shedlock.id.default_params()).expect(text);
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
    let both =
        parse_query("library=curator&workload=leader&scenario=failover&compare=service:etcd");
    let swap = |it: &Query| parse_query(&swap_runs(it).expect("there are two runs").print());
    assert!(both.print().ends_with("compare=service:etcd"), "{}", both.print());
    assert_eq!(swap(&swap(&both)).run().setup(), both.run().setup());
}

fn with(library: &LibrarySpec, keys: &[&str]) -> Params {
    *parse_query(&format!("library={}&{}", library.id.keyword(), keys.join("&"))).run().params()
}

#[test]
fn each_entry_is_in_its_place_and_names_only_keys_of_links() {
    for &id in LibraryId::ALL {
        let library = id.spec();
        assert_eq!((library.id, with(library, &[])), (id, *id.default_params().resolve().params()));
        for field in library.fields {
            assert!(KEYS.contains(&field.key), "{}", field.name);
        }
    }
}

#[test]
fn each_usage_prints_its_own_code_with_all_values_and_nothing_of_the_harness() {
    let mut all = Vec::new();
    for library in LibrarySpec::all() {
        for usage in library.example_client().into_iter().flat_map(|program| program.variants) {
            let params = with(library, &[usage.query]);
            let snippet = params.snippet().expect(usage.title);
            assert_eq!(snippet.variant.query, usage.query);
            assert!(params.rule_violation().is_none(), "{}", usage.query);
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
    for library in LibrarySpec::all() {
        for remedy in library.remedies {
            let change = remedy.change_query();
            let [before, after] = [&[remedy.problem_query][..], &[remedy.problem_query, &change]]
                .map(|keys| {
                    Outcome::of(*library.id.params_with(&keys.join("&")).resolve().setup())
                });
            let does_more = after.downtime < before.downtime || after.accepted > before.accepted;
            let is_busier = after.class() == before.class() && does_more;
            assert!(after.class() > before.class() || is_busier, "{}: {after:?}", remedy.name);
        }
    }
}
