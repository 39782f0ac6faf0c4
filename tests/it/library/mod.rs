//! Settings and advice in the words of a library.

mod clients;
mod programs;

use lock_simulator::analysis::limits::Report;
use lock_simulator::library::{Library, LibraryId};
use lock_simulator::link::{Params, Query, swapped};
use lock_simulator::sim::OutcomeClass;
use lock_simulator::text::library::{printed, why_refused};

use crate::support::{linked, millis, run, seconds};

fn query(link: &str) -> Query {
    let (query, notices) = Query::parse(link);
    assert_eq!(notices, [], "{link}");
    query
}

fn report(query: &Query) -> Report {
    Report::of(&query.params.settled())
}

/// What the page prints for the settings that fit.
fn code(report: &Report) -> Option<String> {
    Some(printed(&report.settings()?)?.text)
}

fn advised(link: &str) -> Params {
    report(&query(link)).offer().expect(link).applied(query(link).params)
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
        assert_eq!(why_refused(&advised(link)), None, "{link}");
    }
}

#[test]
fn the_advice_for_every_library_fits_and_is_final() {
    for library in Library::all() {
        let own = query(&format!("library={}&work=20&pause=20", library.id.word()));
        let first = report(&own);
        let params =
            first.advice.unwrap_or_else(|| panic!("{}", library.id.word())).applied(own.params);
        let second = report(&Query { params, ..own });
        assert!(second.is_met_by(&second.own), "{}", library.id.word());
        assert_eq!((second.offer(), code(&second)), (None, printed(&params).map(|it| it.text)));
    }
}

#[test]
fn the_settings_for_problems_on_call_mend_their_runs() {
    for (link, line) in [
        ("library=client-go&scenario=outage&pause=60", "renewDeadline = 120 * time.Second"),
        (
            "library=client-go&scenario=outage&pause=60&down=refuse",
            "renewDeadline = 61 * time.Second",
        ),
        (
            "library=shedlock&scenario=late&pause=3m&every=24h&lease=2h",
            "\"PT2H\", lockAtLeastFor = \"PT3M1S\"",
        ),
        ("library=redis-py&lease=30&work=40", "timeout=49,"),
        ("library=redisson&pause=31&work=60", "setLockWatchdogTimeout(49000);"),
    ] {
        let found = code(&report(&query(link))).expect(link);
        assert!(found.contains(line), "{found}");
        assert!(linked(link).outcome.class() < OutcomeClass::Protected, "{link}");
        assert_eq!(run(advised(link)).outcome.class(), OutcomeClass::Safe, "{link}");
    }
    assert_eq!(advised("library=laravel&work=70&every=10m").lease, seconds(120));
}

#[test]
fn a_leader_with_the_advised_settings_rides_out_its_outage_whenever_that_begins() {
    let params = advised("library=client-go&scenario=outage&pause=60");
    for seed in 0..1_000 {
        let outage =
            query(&format!("scenario=custom&faults=outage:service:{}ms:60", 1_000 + seed * 7))
                .params;
        let params = Params {
            seed,
            scenario: outage.scenario,
            faults: outage.faults,
            work: seconds(5),
            ..params
        };
        assert_eq!(run(params).outcome.class(), OutcomeClass::Safe, "{seed}");
    }
}

#[test]
fn settings_that_work_are_not_shortened_without_a_reason() {
    for link in [
        "library=redisson",
        "library=redisson&scenario=outage&pause=60",
        "library=redis-py&scenario=outage&pause=60",
        "library=client-go&scenario=outage&pause=1",
        "library=client-go&lease=167&deadline=107&interval=26&pause=100",
        "service=consul&lease=15&work=40&pause=20",
        "library=laravel&starts=0,5",
        "service=redis&workload=cron&scenario=late&pause=70",
    ] {
        assert_eq!(report(&query(link)).offer(), None, "{link}");
    }
    assert_eq!(advised("library=shedlock").lease, seconds(600));
    let margin = code(&report(&query("library=redis-py&lease=60&work=40")));
    assert!(margin.is_some_and(|it| it.contains("timeout=60")));
    let longer = advised("library=client-go&lease=120&deadline=107&interval=26&pause=100");
    assert_eq!(longer.deadline, Some(seconds(107)));
}

#[test]
fn the_shortest_lease_is_never_longer_than_one_that_fits() {
    let link = "service=kubernetes&workload=leader&scenario=outage&down=refuse&lease=70&pause=30&deadline=45";
    assert_eq!(report(&query(link)).lease.length, Ok(seconds(70)));
}

#[test]
fn limits_that_would_take_millions_of_renewals_are_not_known() {
    for link in [
        "service=kubernetes&lease=48h&interval=0.1&workload=leader",
        "workload=leader&lease=48h&deadline=48h&scenario=outage&pause=48h",
        "service=redlock&lease=48h&work=48h&renew=on&interval=0.1",
    ] {
        assert_eq!(report(&query(link)).summary().0, "The limits are not known.");
    }
}

#[test]
fn a_freeze_during_a_renewal_must_end_before_the_deadline_of_client_go() {
    let limit = report(&query("library=client-go")).own.freeze.length.expect("there is one");
    assert!((seconds(9)..seconds(10)).contains(&limit), "{limit}");
    for link in [
        "pause=12",
        "pause=12&lease=60",
        "deadline=20",
        "lease=167&deadline=107&interval=26&pause=140",
    ] {
        let params = advised(&format!("library=client-go&{link}"));
        assert!(params.deadline > Some(params.pause), "{link}");
    }
}

#[test]
fn settings_are_not_said_to_fit_if_the_second_email_stays() {
    let fits = |link| report(&query(link)).code_caption().contains("fit what you entered");
    assert!(fits("library=shedlock") && fits("library=laravel&storage=idempotent"));
    for link in [
        "library=laravel",
        "library=shedlock&every=5",
        "library=shedlock&every=60&pause=90",
        "library=shedlock&scenario=late&pause=90&every=60",
    ] {
        assert!(!fits(link), "{link}");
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
    assert!(report(&query(link)).summary().1.contains("assumes synchronous replication"));
}

#[test]
fn the_advised_lease_of_a_job_covers_the_readers_minimum_hold() {
    for link in [
        "service=redis&workload=cron&hold=30&scenario=late&pause=20",
        "library=redis-py&workload=cron&hold=30&pause=3&lease=5",
        "library=laravel&hold=120&every=1h&scenario=late&pause=90&lease=60",
    ] {
        let params = advised(link);
        assert_eq!((params.lease, run(params).outcome.duplicates), (params.hold, 0), "{link}");
        assert!(!report(&query(link)).summary().1.contains("No lease prevents"), "{link}");
    }
}

#[test]
fn a_comparison_keeps_the_library_of_each_run_when_it_is_swapped() {
    let both = query("library=curator&workload=leader&scenario=failover&compare=service:etcd");
    let swap = |it: &Query| query(&swapped(it).expect("there are two runs").print());
    assert!(both.print().ends_with("compare=service:etcd"), "{}", both.print());
    assert_eq!(swap(&swap(&both)).setup(), both.setup());
}

#[test]
fn the_settings_that_fit_let_a_leader_that_is_cut_off_stop_before_the_next_one_leads() {
    for link in [
        "shutdown=release",
        "shutdown=release&lease=66&deadline=61",
        "shutdown=release&lease=22&deadline=20&interval=1",
        "shutdown=release&lease=137&deadline=107&interval=26",
        "deadline=14&interval=5",
    ] {
        let link = format!("library=client-go&{link}");
        let settings = report(&query(&link)).settings().expect(&link);
        let after_renewal = settings.interval.unwrap_or_default() + millis(200);
        let faults =
            query(&format!("scenario=custom&faults=cut:A-service:{after_renewal}")).params.faults;
        for seed in 0..30 {
            let overlap = run(Params { faults, seed, ..settings }).outcome.work_overlap;
            assert!(overlap.is_zero(), "{link}");
        }
    }
}

#[test]
fn the_settings_that_fit_have_enough_tries_and_a_server_that_grants_the_session() {
    for link in ["library=node-redlock&work=3", "library=redsync&work=7&clients=4"] {
        let settings = report(&query(link)).settings().expect(link);
        assert_eq!(run(settings).outcome.class(), OutcomeClass::Safe, "{link}");
    }
    let found = code(&report(&query("library=curator&pause=70"))).expect("a lease fits");
    assert!(found.contains("maxSessionTimeout=") && !found.contains("=40000"), "{found}");
}
