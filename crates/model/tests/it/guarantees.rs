//! Lock guarantees, checked on random runs: mutual exclusion, local leases that the service honors,
//! and increasing fencing tokens.

use locksim_model::event::{AbortReason, LockEndReason, Token};
use locksim_model::protocol::{ReleaseMode, RenewMode};
use locksim_model::trace::{Span, SpanKind};
use locksim_model::{
    ClientId, Duration, Event, EventKind, Extent, Fault, FaultKind, ServiceKind, Target, Time,
    Trace,
};
use locksim_params::{ClockAdjustment, Params, ServiceOption, ranges};
use locksim_test_support::{
    Coverage, check_with_hits, custom_setups, find_overlap, has_event, resolve_query, run_query,
    services_with_tokens, spans_of, update_setups,
};
use proptest::prelude::*;

fn any_setups() -> impl Strategy<Value = Params> {
    prop_oneof![update_setups(), custom_setups(ServiceKind::ALL), custom_setups(ServiceKind::ALL)]
}

/// Returns whether a client can release or renew a lock that another client now holds.
fn has_naive_clients(params: &Params) -> bool {
    let is_naive = params.release == ReleaseMode::Naive || params.extend == RenewMode::Blind;
    params.resolve().setup().profile().is_pooled()
        || params.service == ServiceKind::Redis && is_naive
        || params.has_option(ServiceOption::Release) && params.release == ReleaseMode::Naive
}

/// Returns whether the service can grant the lock while another client's local lease is still
/// valid. That can happen if a clock is adjusted, a server loses the lock key, or a client deletes
/// or renews another client's lock key. Quorum-based services use monotonic clocks, so only slewing
/// can shorten their leases.
fn service_can_fail(params: &Params) -> bool {
    let is_naive = has_naive_clients(params);
    let is_jump =
        |fault: &Fault| fault.kind == FaultKind::ClockJump && fault.target.server().is_some();
    let loses_state =
        |kind| matches!(kind, FaultKind::Restart | FaultKind::SplitBrain | FaultKind::Failover);
    let slewed = params.clock == ClockAdjustment::Slew
        && params.resolve().setup().faults.iter().any(is_jump);
    let has_state_loss = params
        .resolve()
        .setup()
        .faults
        .iter()
        .any(|fault| loses_state(fault.kind) || is_jump(fault));
    let adjusts_client_clock = params
        .resolve()
        .setup()
        .faults
        .iter()
        .any(|it| matches!((it.target, it.extent), (Target::Client(_), Extent::By(_))));
    let trusts_clients = params.resolve().setup().profile().uses_client_clocks()
        || params.resolve().setup().profile().is_timed_by_waiters()
            && params.clock == ClockAdjustment::Slew;
    slewed
        || is_naive
        || !services_with_tokens().contains(&params.service) && has_state_loss
        || trusts_clients && adjusts_client_clock
}

/// Returns whether slewed clocks are the only way for the service to fail.
fn only_slews(params: &Params) -> bool {
    let is_naive = has_naive_clients(params);
    let loses_state = |kind: FaultKind| {
        let is_replaced = matches!(kind, FaultKind::Failover | FaultKind::SplitBrain);
        is_replaced || matches!(kind, FaultKind::Restart)
    };
    params.clock == ClockAdjustment::Slew
        && !is_naive
        && !params.resolve().setup().faults.iter().any(|fault| loses_state(fault.kind))
}

/// Returns `params` with every permanent partition or split brain healing after 20 s.
fn with_healing_partitions(params: Params) -> Params {
    let healed = |fault: Fault| match (fault.kind, fault.extent) {
        (FaultKind::Partition | FaultKind::SplitBrain, Extent::Forever) => {
            Fault { extent: Extent::For(locksim_test_support::seconds(20)), ..fault }
        }
        _ => fault,
    };
    Params { faults: params.faults.filter_map(|_, fault| Some(healed(fault))), ..params }
}

/// Returns whether at least two clients have a span of this kind, so that they could overlap.
fn is_contended(trace: &Trace, kind: SpanKind) -> bool {
    spans_of(trace, kind).windows(2).any(|pair| pair[0].client != pair[1].client)
}

/// Returns the parts of the local leases that the service has to honor. A session that depends on
/// its node's health check ends when that check fails, whatever is left of its lease.
fn guaranteed_leases(trace: &Trace) -> Vec<Span> {
    let ownerships = spans_of(trace, SpanKind::Ownership);
    let node_failures = node_failures(trace);
    let guaranteed_part = |lease: Span| {
        let grant = ownerships
            .iter()
            .rfind(|ownership| ownership.client == lease.client && ownership.from <= lease.from);
        match grant.filter(|grant| node_failures.contains(&(grant.client, grant.to))) {
            None => Some(lease),
            Some(grant) if grant.to <= lease.from => None,
            Some(grant) => Some(Span { to: lease.to.min(grant.to), ..lease }),
        }
    };
    spans_of(trace, SpanKind::LocalLease).into_iter().filter_map(guaranteed_part).collect()
}

/// Returns each holder that loses its lock because its node fails a health check, with the time.
fn node_failures(trace: &Trace) -> Vec<(ClientId, Time)> {
    let failure = |event: &Event| match event.kind {
        EventKind::LockEnded { client, reason: LockEndReason::NodeFailed } => {
            Some((client, event.at))
        }
        _ => None,
    };
    trace.events.iter().filter_map(failure).collect()
}

/// A run in which Consul ends the holder's session halfway through its local lease.
const FAILED_NODE: &str = "service=consul&scenario=partition";

#[test]
fn node_fails_its_health_check_only_after_a_partition_as_long_as_its_timeout() {
    let setups = prop_oneof![
        9 => custom_setups(&[ServiceKind::Consul]),
        1 => Just(*resolve_query(FAILED_NODE).params()),
    ];
    check_with_hits(setups, 200, 5, |params| {
        let trace = Trace::of(params.resolve().setup());
        let timeout = trace.setup.profile().node_timeout();
        let failures = node_failures(&trace);
        for &(client, at) in &failures {
            let is_cause = |span: &Span| {
                span.client == client
                    && matches!(span.kind, SpanKind::Partition(_))
                    && timeout.is_some_and(|timeout| span.from + timeout <= at && at <= span.to)
            };
            prop_assert!(trace.spans().iter().any(is_cause), "{} at {}", client, at);
        }
        Ok(Coverage::hit_if(!failures.is_empty()))
    });
}

#[test]
fn local_leases_never_overlap_unless_service_can_fail() {
    check_with_hits(any_setups(), 200, 100, |params| {
        let trace = Trace::of(params.resolve().setup());
        let overlap = find_overlap(&spans_of(&trace, SpanKind::LocalLease));
        prop_assert_eq!(trace.outcome.lease_overlap.is_zero(), overlap.is_none());
        if service_can_fail(&params) {
            return Ok(Coverage::Vacuous);
        }
        prop_assert_eq!(find_overlap(&guaranteed_leases(&trace)), None);
        Ok(Coverage::hit_if(is_contended(&trace, SpanKind::LocalLease)))
    });
}

#[test]
fn slewed_clock_shortens_lease_by_at_most_its_gain() {
    // Random faults rarely let a lease expire during a slew, so half of the runs get two that do.
    let faults =
        resolve_query("scenario=custom&faults=jump:service:0:60,pause:A:work:30").params().faults;
    let slewing = custom_setups(ServiceKind::ALL).prop_map(move |params| Params {
        faults,
        clock: ClockAdjustment::Slew,
        slew: *ranges::SLEW.end(),
        ..params
    });
    check_with_hits(prop_oneof![any_setups(), slewing], 1_000, 20, |params| {
        if !only_slews(&params) {
            return Ok(Coverage::Vacuous);
        }
        let trace = Trace::of(params.resolve().setup());
        // Each grant or renewal may add to the overlap as much as the clock gains during one
        // lease, plus 1 ms for the clock's resolution.
        let renewals = trace.events.iter().filter(|event| {
            matches!(event.kind, EventKind::Acquired { .. } | EventKind::Renewed { .. })
        });
        let per_lease = params.slew.gain(trace.setup.granted_lease()) + Duration::from_millis(1);
        let max_overlap = per_lease * renewals.count() as u64;
        prop_assert!(trace.outcome.lease_overlap <= max_overlap, "{}", trace.outcome.lease_overlap);
        Ok(Coverage::hit_if(!trace.outcome.lease_overlap.is_zero()))
    });
}

#[test]
fn service_never_grants_lock_to_two_clients_at_same_time() {
    check_with_hits(any_setups(), 200, 150, |params| {
        let trace = Trace::of(params.resolve().setup());
        prop_assert_eq!(find_overlap(&spans_of(&trace, SpanKind::Ownership)), None);
        Ok(Coverage::hit_if(is_contended(&trace, SpanKind::Ownership)))
    });
}

#[test]
fn client_owns_lock_throughout_local_lease_unless_service_can_fail() {
    let unowned_lease = |trace: &Trace| {
        let ownerships = spans_of(trace, SpanKind::Ownership);
        guaranteed_leases(trace).into_iter().find(|lease| {
            !ownerships.iter().any(|ownership| {
                ownership.client == lease.client
                    && ownership.from <= lease.from
                    && lease.to <= ownership.to
            })
        })
    };
    assert_eq!(unowned_lease(&run_query(FAILED_NODE)), None);
    check_with_hits(any_setups(), 200, 100, |params| {
        if service_can_fail(&params) {
            return Ok(Coverage::Vacuous);
        }
        let trace = Trace::of(params.resolve().setup());
        prop_assert_eq!(unowned_lease(&trace), None, "{:?}", spans_of(&trace, SpanKind::Ownership));
        Ok(Coverage::hit_if(!guaranteed_leases(&trace).is_empty()))
    });
}

#[test]
fn tokens_increase_with_each_grant_unless_redis_loses_counter() {
    check_with_hits(any_setups(), 200, 80, |params| {
        let trace = Trace::of(params.resolve().setup());
        let granted: Vec<Token> = trace
            .events
            .iter()
            .filter_map(|event| match event.kind {
                EventKind::Granted { token, .. } => token,
                _ => None,
            })
            .collect();
        let loses_state = |kind| {
            let is_replaced = matches!(kind, FaultKind::Failover | FaultKind::SplitBrain);
            is_replaced || matches!(kind, FaultKind::Restart | FaultKind::StateLossOutage)
        };
        let loses_state = params.service == ServiceKind::Redis
            && trace.setup.faults.iter().any(|fault| loses_state(fault.kind));
        if !loses_state {
            let increase = granted.is_sorted_by(|earlier, later| earlier < later);
            prop_assert!(increase, "{granted:?} {}", params.resolve().print());
        }
        if !trace.setup.profile().has_tokens {
            prop_assert!(granted.is_empty());
        } else if params.service == ServiceKind::Chubby || params.service == ServiceKind::Redis {
            prop_assert!(granted.first().is_none_or(|first| *first == Token::FIRST));
        }
        Ok(Coverage::hit_if(!loses_state && granted.len() > 1))
    });
}

#[test]
fn every_waiter_acquires_or_aborts_after_partitions_heal() {
    let missed_notification = "scenario=custom&lease=2&work=4.104&clients=3&recheck=off\
        &faults=split:C:8.527:4.25,pause:C:0.75:1.833332";
    assert_eq!(run_query(missed_notification).outcome.waiting, []);
    let setups = custom_setups(services_with_tokens()).prop_map(with_healing_partitions);
    check_with_hits(setups, 400, 30, |params| {
        let trace = Trace::of(params.resolve().setup());
        prop_assert_eq!(&trace.outcome.waiting, &[]);
        prop_assert_eq!(&trace.outcome.unfinished, &[]);
        let is_partition = |kind| matches!(kind, EventKind::Partitioned { .. });
        Ok(Coverage::hit_if(has_event(&trace, is_partition)))
    });
}

#[test]
fn every_client_acquires_lock_if_redis_recovers() {
    let setups = custom_setups(&[ServiceKind::Redis]).prop_map(with_healing_partitions);
    check_with_hits(setups, 200, 90, |params| {
        let is_permanent =
            |fault: &Fault| (fault.kind, fault.extent) == (FaultKind::Restart, Extent::Forever);
        let setup = *params.resolve().setup();
        if setup.faults.iter().any(is_permanent) {
            return Ok(Coverage::Vacuous);
        }
        let trace = Trace::of(&setup);
        prop_assert_eq!(&trace.outcome.waiting, &[]);
        prop_assert_eq!(&trace.outcome.unfinished, &[]);
        Ok(Coverage::hit_if(!setup.faults.is_empty()))
    });
}

#[test]
fn waiter_reports_session_ended_only_after_losing_session() {
    check_with_hits(custom_setups(services_with_tokens()), 1_000, 15, |params| {
        let trace = Trace::of(params.resolve().setup());
        let report = EventKind::Aborted { reason: AbortReason::SessionEnded };
        for (index, event) in trace.events.iter().enumerate() {
            if event.kind != report {
                continue;
            }
            let me = event.client();
            let lost = trace.events[..index].iter().any(|event| match event.kind {
                EventKind::WaiterRemoved { client, .. } | EventKind::LockEnded { client, .. } => {
                    Some(client) == me
                }
                // The client may also assume that its session is lost when it cannot reach the
                // service.
                EventKind::Partitioned { .. }
                | EventKind::MessageDelayed { .. }
                | EventKind::Paused { .. } => event.client() == me,
                EventKind::LeaderLost => true,
                _ => false,
            });
            prop_assert!(lost, "{:?}", event);
        }
        Ok(Coverage::hit_if(has_event(&trace, |kind| kind == report)))
    });
}
