//! Outages in which the service hangs, refuses requests or loses its state.

use locksim_model::event::LockEndReason;
use locksim_model::limits::{LimitValue, Limits, OutageLimit};
use locksim_model::{
    Duration, EventKind, Extent, Fault, FaultKind, OutageMode, OutcomeClass, ServerId, Service,
    ServiceKind, Setup, Start, Target, Trace,
};
use locksim_params::Keyword;
use locksim_test_support::{
    A, B, at_millis, first_acquisition, has_event, lock_end_time, millis, run_query, seconds,
};

fn is_state_lost(kind: EventKind) -> bool {
    kind == EventKind::LockEnded { client: A, reason: LockEndReason::StateLost }
}

/// Both results were observed with client-go against a real API server.
#[test]
fn deadline_of_61_s_survives_60_s_of_refused_requests_but_not_35_s_of_silence() {
    let lock = "library=client-go&lease=66&deadline=61&request-timeout=half&silence-timeout=0";
    let stepdowns =
        |outage| run_query(&format!("{lock}&scenario=outage&{outage}")).outcome.stepdowns;
    assert_eq!(
        ["outage-mode=refuse&pause=60", "outage-mode=drop&pause=35", "outage-mode=drop&pause=30"]
            .map(stepdowns),
        [0, 1, 0]
    );
    let limits = Limits::of(&run_query(lock).setup);
    let OutageLimit { mode, limit: worst } = limits.worst_outage();
    assert_eq!(mode, OutageMode::Drop);
    assert!(
        worst.duration.finite().is_some_and(|it| (seconds(30)..seconds(31)).contains(&it)),
        "{worst:?}"
    );
    assert!(
        limits.outage(OutageMode::Refuse).duration.finite().is_some_and(|it| it >= seconds(59))
    );
}

#[test]
fn redis_key_without_expiry_survives_any_outage_except_restart() {
    let lock = "library=redis-py&work=7";
    let trace = run_query(&format!("{lock}&scenario=outage&outage-mode=forget&pause=1"));
    assert!(
        first_acquisition(&trace, B).0 < at_millis(2_000)
            && lock_end_time(&trace, A, LockEndReason::StateLost) < at_millis(400)
    );
    let limits = Limits::of(&trace.setup);
    assert_eq!(limits.outage(OutageMode::Hang).duration, LimitValue::Unbounded);
}

#[test]
fn restart_loses_lock_exactly_when_limits_predict_it() {
    for service in ServiceKind::KEYWORDS {
        let trace = run_query(&format!(
            "service={service}&lease=15&work=3&scenario=outage&outage-mode=forget&pause=1"
        ));
        let OutageLimit { mode, limit } = Limits::of(&trace.setup).worst_outage();
        let loses_state = ["redis", "redlock", "postgres"].contains(service);
        assert_eq!(
            (has_event(&trace, is_state_lost), mode == OutageMode::LoseState),
            (loses_state, loses_state),
            "{service}"
        );
        assert_eq!(has_event(&Trace::of(&limit.witness), is_state_lost), loses_state, "{service}");
        // A Consul waiter gives up at the first error.
        let is_safe = !loses_state && *service != "consul";
        assert_eq!(trace.outcome.class() == OutcomeClass::Safe, is_safe, "{service}");
    }
}

#[test]
fn consul_leader_survives_hang_but_steps_down_on_refused_requests() {
    let with_mode = |mode| {
        run_query(&format!(
            "service=consul&workload=leader&lease=15&scenario=outage&pause=20&outage-mode={mode}"
        ))
    };
    assert_eq!(["hang", "refuse"].map(|mode| with_mode(mode).outcome.stepdowns), [0, 1]);
}

#[test]
fn restart_delay_extends_only_shorter_restarts() {
    let server = Target::Server(ServerId::FIRST);
    let restart = |downtime| {
        Fault::new(FaultKind::Restart, server, Extent::For(downtime))
            .with_start(Start::At(at_millis(100)))
    };
    let events = |restart_delay, downtime| {
        let lock = Setup::new(Service::new(ServiceKind::Redis, seconds(5)));
        Trace::of(&Setup { restart_delay, ..lock }.with_faults([restart(downtime)])).events
    };
    let undelayed = |downtime| events(Duration::ZERO, downtime);
    assert_ne!(undelayed(seconds(1)), undelayed(seconds(6)));
    assert_eq!(events(seconds(6), seconds(1)), undelayed(seconds(6)));
    assert_eq!(events(seconds(6), seconds(8)), undelayed(seconds(8)));
}

#[test]
fn advisory_lock_survives_hanging_requests_but_no_refusal() {
    let limits = Limits::of(&run_query("service=postgres&work=60").setup);
    assert_eq!(limits.outage(OutageMode::Hang).duration, LimitValue::Unbounded);
    assert_eq!(limits.outage(OutageMode::Refuse).duration, LimitValue::Finite(seconds(0)));

    let trace = run_query("service=postgres&work=5&scenario=outage&outage-mode=refuse&pause=0.1");
    assert_eq!(trace.outcome.lost_updates, 1);
}

#[test]
fn consul_holder_tolerates_refusals_while_it_retries_both_its_watch_and_its_renewal() {
    let tolerance = |watch_retry| {
        let lock = run_query(&format!("service=consul&lease=15&work=60&watch-retry={watch_retry}"));
        Limits::of(&lock.setup).outage(OutageMode::Refuse).duration.finite().expect("it is finite")
    };
    assert_eq!([0, 3].map(tolerance), [seconds(0), millis(3_040)]);
    // Half of the TTL is left when a renewal is due.
    assert!((seconds(7)..seconds(8)).contains(&tolerance(60)), "{}", tolerance(60));
}

#[test]
fn consul_leader_steps_down_in_an_election_unless_it_retries_its_watch_for_longer() {
    let stepdowns = |watch_retry| {
        let leader = "service=consul&workload=leader&lease=30&scenario=failover";
        run_query(&format!("{leader}&watch-retry={watch_retry}")).outcome.stepdowns
    };
    assert_eq!([0, 3, 12].map(stepdowns), [1, 1, 0]);
}

#[test]
fn consul_holder_keeps_renewing_after_its_watch_has_failed() {
    let trace =
        run_query("service=consul&lease=15&work=60&scenario=outage&outage-mode=refuse&pause=2");
    assert!(trace.events.iter().any(|event| matches!(event.kind, EventKind::LossDetected { .. })));
    assert!(lock_end_time(&trace, A, LockEndReason::Released) > at_millis(60_000));
}

#[test]
fn cleanup_that_hangs_does_not_delete_the_key_of_the_next_attempt() {
    let run = run_query(
        "service=redis&workload=leader&scenario=custom&lease=24&interval=1&request-timeout=0.5\
         &request-retries=0&renew-retry=prompt&faults=outage:service:0.02:0.723296",
    );
    assert_eq!(run.outcome.work_overlap, Duration::ZERO);
}
