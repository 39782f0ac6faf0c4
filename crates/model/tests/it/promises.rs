//! What clients may rely on, over random runs: no two have the lock at once, the service keeps its
//! promises, and tokens rise.

use locksim_model::{
    AbortReason, Duration, EventKind, Extent, Fault, FaultKind, ReleaseMode, RenewMode,
    ServiceKind, SpanKind, Target, Token, Trace,
};
use locksim_params::{ClockAdjustment, Params, ServiceOption};
use locksim_test_support::{
    custom_setups, find_overlap, services_with_tokens, spans_of, update_setups,
};
use proptest::prelude::*;

fn any_setups() -> impl Strategy<Value = Params> {
    prop_oneof![update_setups(), custom_setups(ServiceKind::ALL), custom_setups(ServiceKind::ALL)]
}

/// Whether clients change a key that may be somebody else's by now.
fn is_careless(params: &Params) -> bool {
    let is_careless = params.release == ReleaseMode::Naive || params.extend == RenewMode::Blind;
    params.resolve().setup().profile().is_pooled()
        || params.service == ServiceKind::Redis && is_careless
        || params.has_option(ServiceOption::Release) && params.release == ReleaseMode::Naive
}

/// Whether the service itself can give a lock away that somebody may still rely on: a clock is set,
/// a server forgets a key, or a client deletes or renews the key of another. Where a quorum keeps
/// the sessions and monotonic clocks measure them, only slewing can shorten a lease.
fn service_can_fail(params: &Params) -> bool {
    let careless = is_careless(params);
    let is_jump =
        |fault: &Fault| fault.kind == FaultKind::ClockJump && fault.target.server().is_some();
    let forgets =
        |kind| matches!(kind, FaultKind::Restart | FaultKind::SplitBrain | FaultKind::Failover);
    let slewed = params.clock == ClockAdjustment::Slew
        && params.resolve().setup().faults.iter().any(is_jump);
    let forgetful =
        params.resolve().setup().faults.iter().any(|fault| forgets(fault.kind) || is_jump(fault));
    let is_set = params
        .resolve()
        .setup()
        .faults
        .iter()
        .any(|it| matches!((it.target, it.extent), (Target::Client(_), Extent::By(_))));
    let trusts_clients = params.resolve().setup().profile().uses_client_clocks()
        || params.resolve().setup().profile().is_timed_by_waiters()
            && params.clock == ClockAdjustment::Slew;
    slewed
        || careless
        || !services_with_tokens().contains(&params.service) && forgetful
        || trusts_clients && is_set
}

/// Whether the only clock faults are slewed, and nothing else can make the service fail.
fn only_slews(params: &Params) -> bool {
    let careless = is_careless(params);
    let forgets = |kind: FaultKind| {
        let is_replaced = matches!(kind, FaultKind::Failover | FaultKind::SplitBrain);
        is_replaced || matches!(kind, FaultKind::Restart)
    };
    params.clock == ClockAdjustment::Slew
        && !careless
        && !params.resolve().setup().faults.iter().any(|fault| forgets(fault.kind))
}

/// The same run, but a client that would never reach the primary again does after 20 s.
fn with_healing_cuts(params: Params) -> Params {
    let healed = |fault: Fault| match (fault.kind, fault.extent) {
        (FaultKind::Partition | FaultKind::SplitBrain, Extent::Forever) => {
            Fault { extent: Extent::For(locksim_test_support::seconds(20)), ..fault }
        }
        _ => fault,
    };
    Params { faults: params.faults.filter_map(|_, fault| Some(healed(fault))), ..params }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, ..ProptestConfig::default() })]

    #[test]
    fn unless_the_service_can_fail_no_two_clients_may_rely_on_the_lock_at_once(
        params in any_setups(),
    ) {
        let trace = Trace::of(*params.resolve().setup());
        let promises = find_overlap(&spans_of(&trace, SpanKind::LocalLease));
        prop_assert_eq!(trace.outcome.lease_overlap.is_zero(), promises.is_none());
        if !service_can_fail(&params) {
            prop_assert_eq!(promises, None);
        }
    }

    #[test]
    fn a_slewed_clock_shortens_a_lease_by_no_more_than_it_gains(params in any_setups()) {
        let trace = Trace::of(*params.resolve().setup());
        if only_slews(&params) {
            // For each lease that is granted or renewed: what the clock gains meanwhile, and 1 ms
            // for its resolution.
            let renewals = trace.events.iter().filter(|event| {
                matches!(event.kind, EventKind::Acquired { .. } | EventKind::Renewed { .. })
            });
            let each = params.slew.gain(params.resolve().setup().granted_lease()) + Duration::from_millis(1);
            let most = each * renewals.count() as u64;
            prop_assert!(trace.outcome.lease_overlap <= most, "{}", trace.outcome.lease_overlap);
        }
    }

    #[test]
    fn the_service_never_gives_the_lock_to_two_clients_at_once(params in any_setups()) {
        let trace = Trace::of(*params.resolve().setup());
        prop_assert_eq!(find_overlap(&spans_of(&trace, SpanKind::Ownership)), None);
    }

    #[test]
    fn unless_the_service_can_fail_a_promise_is_kept_by_it(params in any_setups()) {
        if service_can_fail(&params) {
            return Ok(());
        }
        let trace = Trace::of(*params.resolve().setup());
        let truths = spans_of(&trace, SpanKind::Ownership);
        for promise in spans_of(&trace, SpanKind::LocalLease) {
            let kept = truths.iter().any(|truth| {
                truth.client == promise.client
                    && truth.from <= promise.from
                    && promise.to <= truth.to
            });
            prop_assert!(kept, "{:?} is not within any of {:?}", promise, truths);
        }
    }

    #[test]
    fn tokens_rise_from_grant_to_grant_unless_redis_forgets_its_counter(params in any_setups()) {
        let trace = Trace::of(*params.resolve().setup());
        let granted: Vec<Token> = trace
            .events
            .iter()
            .filter_map(|event| match event.kind {
                EventKind::Granted { token, .. } => token,
                _ => None,
            })
            .collect();
                let forgets = |kind| {
            let is_replaced = matches!(kind, FaultKind::Failover | FaultKind::SplitBrain);
            is_replaced || matches!(kind, FaultKind::Restart)
        };
        let forgets = params.service == ServiceKind::Redis
            && params.faults.iter().any(|fault| forgets(fault.kind));
        if !forgets {
            prop_assert!(granted.is_sorted_by(|earlier, later| earlier < later), "{:?}", granted);
        }
        if !params.resolve().setup().profile().has_tokens {
            prop_assert!(granted.is_empty());
        } else if params.service == ServiceKind::Chubby || params.service == ServiceKind::Redis {
            prop_assert!(granted.first().is_none_or(|first| *first == Token::FIRST));
        }
    }

    #[test]
    fn once_cuts_are_over_every_waiter_gets_the_lock_or_hears_why_not(
        params in custom_setups(services_with_tokens()).prop_map(with_healing_cuts),
    ) {
        let trace = Trace::of(*params.resolve().setup());
        prop_assert_eq!(&trace.outcome.waiting, &[]);
        prop_assert_eq!(&trace.outcome.unfinished, &[]);
    }

    #[test]
    fn if_redis_comes_back_every_client_gets_the_key(
        params in custom_setups(&[ServiceKind::Redis]).prop_map(with_healing_cuts),
    ) {
        let for_ever = |fault: &Fault| (fault.kind, fault.extent) == (FaultKind::Restart, Extent::Forever);
        if !params.resolve().setup().faults.iter().any(for_ever) {
            let trace = Trace::of(*params.resolve().setup());
            prop_assert_eq!(&trace.outcome.waiting, &[]);
            prop_assert_eq!(&trace.outcome.unfinished, &[]);
        }
    }

    #[test]
    fn a_client_that_gave_up_waiting_had_lost_its_session(params in custom_setups(services_with_tokens())) {
        let trace = Trace::of(*params.resolve().setup());
        for (index, event) in trace.events.iter().enumerate() {
            let reason = AbortReason::SessionEnded;
            if event.kind != (EventKind::Aborted { reason }) {
                continue;
            }
            let me = event.client();
            let lost = trace.events[..index].iter().any(|event| match event.kind {
                EventKind::WaiterRemoved { client, .. } | EventKind::LockEnded { client, .. } => {
                    Some(client) == me
                }
                // Or it could not reach the service, and took the session for lost by itself.
                EventKind::Partitioned { .. } | EventKind::MessageDelayed { .. } | EventKind::Paused { .. } => {
                    event.client() == me
                }
                EventKind::LeaderLost => true,
                _ => false,
            });
            prop_assert!(lost, "{:?}", event);
        }
    }
}
