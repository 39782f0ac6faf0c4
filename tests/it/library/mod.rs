//! Settings and advice in the words of a library.

mod clients;
mod programs;

use locksim_analysis::limits::Limits;
use locksim_check::adviser::settings_for;
use locksim_params::library::{Library, LibraryId};
use locksim_params::{Query, swapped};
use locksim_view::text::library::why_refused;
use locksim_view::text::limits::caveats;

use crate::check::proposed;
use crate::support::seconds;

fn query(link: &str) -> Query {
    let (query, notices) = Query::parse(link);
    assert_eq!(notices, [], "{link}");
    query
}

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
            assert_eq!(again.setup().profile(), params.setup().profile(), "{}", field.name);
            assert_eq!(field.print(&again), field.print(&params));
            for nonsense in
                ["", "x", "-1", "PT", "PT5", "P1M", "1h30", "ptä", "30,000", "99999999999999999999"]
            {
                let error = field.enter(nonsense, &params).expect_err(nonsense);
                assert!(error.starts_with(field.name) && error.contains(nonsense), "{error}");
            }
        }
    }
    let shedlock = LibraryId::ShedLock.entry();
    for text in ["PT1H30M", "\"PT90M\"", "90m", "1h30m", "P0DT90M", "1.5 h", "5_400_000"] {
        let params = shedlock.fields[0].enter(text, &shedlock.id.params()).expect(text);
        assert_eq!(shedlock.fields[0].print(&params), "PT1H30M");
    }
}

#[test]
fn settings_that_a_library_refuses_stay_and_get_its_rule_and_the_advice_keeps_that_rule() {
    for (link, rule) in [
        ("library=client-go&deadline=15", "below LeaseDuration, 15 s"),
        ("service=kubernetes&workload=leader&deadline=9", "below LeaseDuration, 5 s"),
        ("library=client-go&interval=9", "1.2 times RetryPeriod"),
        ("library=shedlock&hold=20m", "not be above lockAtMostFor"),
        ("library=shedlock&lease=20&renew=on", "must be at least 30 s"),
        ("library=patroni&lease=25", "at least loop_wait + 2 × retry_timeout, 30 s"),
    ] {
        assert_eq!(query(link).print(), link);
        assert!(
            why_refused(&query(link).params.settled()).is_some_and(|it| it.contains(rule)),
            "{link}"
        );
        assert_eq!(why_refused(&proposed(&format!("{link}&work=1"))), None, "{link}");
    }
}

#[test]
fn a_freeze_during_a_renewal_must_end_before_the_deadline_of_client_go() {
    let limit = Limits::of(&query("library=client-go").params).freeze.length.expect("there is one");
    assert!((seconds(9)..seconds(10)).contains(&limit), "{limit}");
    for link in [
        "pause=12",
        "pause=12&lease=60",
        "deadline=20",
        "lease=167&deadline=107&interval=26&pause=140",
    ] {
        let params = settings_for(&query(&format!("library=client-go&{link}")).params).expect(link);
        assert!(params.deadline > Some(params.pause), "{link}");
    }
}

#[test]
fn an_impossible_lease_falls_back_to_that_of_the_library() {
    let (query, notices) = Query::parse("library=client-go&lease=none");
    assert_eq!(query.print(), "library=client-go");
    assert!(notices[0].to_string().ends_with("15 is used."), "{notices:?}");
}

#[test]
fn a_transaction_rules_out_a_loss_only_with_synchronous_replication() {
    let link = "service=shedlock&storage=transaction&lag=5000";
    assert!(caveats(&query(link).params).any(|it| it.contains("assumes synchronous replication")));
}

#[test]
fn a_comparison_keeps_the_library_of_each_run_when_it_is_swapped() {
    let both = query("library=curator&workload=leader&scenario=failover&compare=service:etcd");
    let swap = |it: &Query| query(&swapped(it).expect("there are two runs").print());
    assert!(both.print().ends_with("compare=service:etcd"), "{}", both.print());
    assert_eq!(swap(&swap(&both)).setup(), both.setup());
}
