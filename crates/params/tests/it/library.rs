//! Library defaults and settings in a query.

use locksim_model::{Backoff, ClientSetup, Outcome, Setup};
use locksim_params::library::{LibraryId, LibrarySpec};
use locksim_params::{KEYS, Keyword, Params, Query, ServiceOption, swap_runs};
use locksim_test_support::{any_setups, parse_query, sample, sweep};

#[test]
fn url_parameters_override_library_defaults_in_any_order() {
    for library in LibrarySpec::all() {
        let url = format!("library={}", library.id.keyword());
        assert_eq!(
            (parse_query(&url).params, parse_query(&url).print()),
            (library.id.default_params(), url)
        );
    }
    assert_eq!(parse_query("lease=5&library=redisson").print(), "library=redisson&lease=5");
    assert_eq!(parse_query("library=redisson&service=etcd").print(), "lease=30&renew=on");
}

#[test]
fn every_field_round_trips_and_reports_invalid_input() {
    for library in LibrarySpec::all() {
        let params = library.id.default_params();
        for field in library.fields.iter().filter(|it| it.applies(&params)) {
            let reparsed = field.apply_input(&field.print(&params), &params).expect(field.name);
            assert_eq!(
                reparsed.resolve().setup().profile(),
                params.resolve().setup().profile(),
                "{}",
                field.name
            );
            assert_eq!(field.print(&reparsed), field.print(&params));
            for invalid in
                ["", "x", "-1", "PT", "PT5", "P1M", "1h30", "ptä", "30,000", "99999999999999999999"]
            {
                let error = field.apply_input(invalid, &params).expect_err(invalid);
                assert!(error.starts_with(field.name) && error.contains(invalid), "{error}");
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
fn invalid_lease_falls_back_to_library_default() {
    let (query, notices) = Query::parse("library=client-go&lease=none");
    assert_eq!(query.print(), "library=client-go");
    assert!(notices[0].to_string().ends_with("Using 15."), "{notices:?}");
}

#[test]
fn swapping_runs_preserves_each_library() {
    let both =
        parse_query("library=curator&workload=leader&scenario=failover&compare=service:etcd");
    let swap = |it: &Query| parse_query(&swap_runs(it).expect("query has two runs").print());
    assert!(both.print().ends_with("compare=service:etcd"), "{}", both.print());
    assert_eq!(swap(&swap(&both)).run().setup(), both.run().setup());
}

fn library_params(library: &LibrarySpec, keys: &[&str]) -> Params {
    *parse_query(&format!("library={}&{}", library.id.keyword(), keys.join("&"))).run().params()
}

#[test]
fn each_spec_matches_its_id_and_uses_only_known_url_parameters() {
    for &id in LibraryId::ALL {
        let library = id.spec();
        assert_eq!(
            (library.id, library_params(library, &[])),
            (id, *id.default_params().resolve().params())
        );
        for field in library.fields {
            assert!(KEYS.contains(&field.key), "{}", field.name);
        }
    }
}

#[test]
fn each_variant_renders_snippet_without_placeholders_or_harness_code() {
    let mut all = Vec::new();
    for library in LibrarySpec::all() {
        for variant in library.example_client().into_iter().flat_map(|example| example.variants) {
            let params = library_params(library, &[variant.query]);
            let snippet = params.snippet().expect(variant.title);
            assert_eq!(snippet.variant.query, variant.query);
            assert!(params.rule_violation().is_none(), "{}", variant.query);
            for unwanted in ["__", "arness", "LOCK_", "region"] {
                assert!(!snippet.code.contains(unwanted), "{}", snippet.code);
            }
            let section = format!("===== {}: {}\n{}", library.name, variant.name, snippet.code);
            all.extend((all.last() != Some(&section)).then_some(section));
        }
    }
    insta::assert_snapshot!("snippets", all.join("\n\n"));
}

#[test]
fn each_remedy_improves_outcome() {
    for library in LibrarySpec::all() {
        for remedy in library.guide().remedies {
            let change = remedy.change_query();
            let [before, after] = [&[remedy.problem_query][..], &[remedy.problem_query, &change]]
                .map(|keys| Outcome::of(library.id.params_with(&keys.join("&")).resolve().setup()));
            let makes_more_progress =
                after.downtime < before.downtime || after.accepted > before.accepted;
            let is_more_available = after.class() == before.class() && makes_more_progress;
            assert!(
                after.class() > before.class() || is_more_available,
                "{}: {after:?}",
                remedy.name
            );
        }
    }
}

/// A library may also decide when a client aborts, which the verdict then mentions.
#[test]
fn library_keeps_every_stated_value_of_a_run() {
    for (library, params) in LibraryId::ALL
        .iter()
        .map(|id| id.spec())
        .cycle()
        .zip(sample(any_setups()))
        .take(sweep::input_count(20_000))
    {
        let run =
            Params { library: Some(library.id), service: library.service, ..params }.resolve();
        // Patroni replaces invalid values, and the summary says so.
        let adjusted = run.params().adjusted().resolve();
        let (own, stated) = (*run.setup(), adjusted.setup_without_library());
        let Setup { client_rules, connection, renewal_abort, .. } = own;
        // The library’s connection decides whether there is a backoff to choose the worst case of.
        let has_worst_backoff =
            params.worst_backoff && run.params().has_option(ServiceOption::WorstBackoff);
        let backoff = if has_worst_backoff { Backoff::Longest } else { Backoff::Seeded };
        let releases_at_shutdown = match params.shutdown {
            locksim_params::ShutdownMode::Auto => library.releases_at_shutdown,
            _ => stated.releases_at_shutdown,
        };
        let expected = Setup {
            client_rules,
            connection,
            renewal_abort,
            backoff,
            releases_at_shutdown,
            ..stated
        }
        .map_clients(|id, client| ClientSetup { abort: own.clients[id].abort, ..client });
        assert_eq!(own, expected, "{}", run.print());
    }
}
