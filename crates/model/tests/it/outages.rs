//! The three forms of an outage.

use locksim_model::limits::{Limits, NoLimit, OutageLimit};
use locksim_model::{
    Duration, Ended, EventKind, Extent, Fault, FaultKind, OutageForm, OutcomeClass, ServerId,
    Service, ServiceKind, Setup, Start, Target, Trace,
};
use locksim_params::Keyword;
use locksim_test_support::{A, B, acquired, at, ended, has, linked, seconds};

fn is_forgotten(kind: EventKind) -> bool {
    kind == EventKind::Ended { client: A, why: Ended::Forgotten }
}

/// Both were seen with client-go on a real API server.
#[test]
fn a_deadline_of_61_seconds_survives_a_minute_of_refusals_but_not_35_seconds_of_hanging() {
    let lock = "library=client-go&lease=66&deadline=61";
    let stepdowns = |outage| linked(&format!("{lock}&scenario=outage&{outage}")).outcome.stepdowns;
    assert_eq!(["down=refuse&pause=60", "pause=35", "pause=30"].map(stepdowns), [0, 1, 0]);
    let limits = Limits::of(&linked(lock).setup);
    let OutageLimit { form, limit: worst } = limits.worst_outage();
    assert_eq!(form, OutageForm::Hang);
    assert!(worst.duration.is_ok_and(|it| (seconds(30)..seconds(31)).contains(&it)), "{worst:?}");
    assert!(limits.outage(OutageForm::Refuse).duration.is_ok_and(|it| it >= seconds(59)));
}

#[test]
fn a_key_without_expiry_survives_any_outage_but_a_restart() {
    let lock = "library=redis-py&work=7";
    let trace = linked(&format!("{lock}&scenario=outage&down=forget&pause=1"));
    assert!(acquired(&trace, B).0 < at(2_000) && ended(&trace, A, Ended::Forgotten) < at(400));
    let limits = Limits::of(&trace.setup);
    assert_eq!(limits.outage(OutageForm::Hang).duration, Err(NoLimit::Unbounded));
}

#[test]
fn a_restart_costs_the_lock_exactly_where_the_limits_say_so() {
    for service in ServiceKind::WORDS {
        let trace = linked(&format!(
            "service={service}&lease=15&work=3&scenario=outage&down=forget&pause=1"
        ));
        let OutageLimit { form, limit } = Limits::of(&trace.setup).worst_outage();
        let forgets = ["redis", "redlock", "postgres"].contains(service);
        assert_eq!(
            (has(&trace, is_forgotten), form == OutageForm::Forget),
            (forgets, forgets),
            "{service}"
        );
        assert_eq!(has(&Trace::of(limit.witness), is_forgotten), forgets, "{service}");
        assert_eq!(trace.outcome.class() == OutcomeClass::Safe, !forgets, "{service}");
    }
}

#[test]
fn a_leader_on_consul_sits_out_a_hang_and_gives_up_three_seconds_into_a_refusal() {
    let with = |form| {
        linked(&format!(
            "service=consul&workload=leader&lease=15&scenario=outage&pause=20&down={form}"
        ))
    };
    assert_eq!(["hang", "refuse"].map(|form| with(form).outcome.stepdowns), [0, 1]);
}

#[test]
fn the_restart_delay_extends_a_shorter_restart_but_not_a_longer_one() {
    let server = Target::Server(ServerId::FIRST);
    let restart = |downtime| {
        Fault::new(FaultKind::Restart, server, Extent::For(downtime)).starting(Start::At(at(100)))
    };
    let events = |restart_delay, downtime| {
        let lock = Setup::new(Service::new(ServiceKind::Redis, seconds(5)));
        Trace::of(Setup { restart_delay, ..lock }.with_faults([restart(downtime)])).events
    };
    let undelayed = |downtime| events(Duration::ZERO, downtime);
    assert_ne!(undelayed(seconds(1)), undelayed(seconds(6)));
    assert_eq!(events(seconds(6), seconds(1)), undelayed(seconds(6)));
    assert_eq!(events(seconds(6), seconds(8)), undelayed(seconds(8)));
}
