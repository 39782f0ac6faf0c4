//! Links the causes of a violation to their effects in the trace.

use locksim_model::engine::StepBudget;
use locksim_model::event::LockEndReason;
use locksim_model::protocol::{Protocol, RenewMode};
use locksim_model::{ClientId, EventKind, Fault, Outcome, Property, Setup, Target, Trace};
use locksim_params::{Key, schema};

use crate::diagnosis::{Cause, is_violated, rerun_without};
use crate::run::{DelayedMessage, Run, Tenure};

/// The causes of a violation, split by whether they took effect. Each list is in the order in which
/// the verdict reports it.
#[derive(Clone, PartialEq, Debug)]
pub struct Attribution {
    /// The causes that took effect in this run.
    pub observed: Vec<ObservedCause>,
    /// The faults that had no effect in this run, but would cause the same violation if the other
    /// causes were removed.
    pub masked: Vec<Fault>,
}

/// A cause and its effect in this run.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum ObservedCause {
    /// A fault and its effect on its target.
    Fault(Fault, FaultEffect),
    /// A client released the lock without checking that it was the owner.
    UncheckedRelease {
        /// The releasing client.
        by: ClientId,
        /// The holder at that time.
        holder: ClientId,
        /// The next client to acquire the lock, if any.
        next: Option<ClientId>,
    },
    /// A client renewed a lock key that it no longer owned.
    UncheckedRenewal(UncheckedRenewal),
    /// Any other setting with a non-default value.
    Setting(&'static Key),
}

/// The observed effect of a fault on its target.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FaultEffect {
    /// Whether the target client's lock was revoked.
    pub was_revoked: bool,
    /// The first client that lost its lock because the service lost its state.
    pub forgotten_holder: Option<ClientId>,
    /// The message that the fault delayed or dropped.
    pub message: Option<DelayedMessage>,
}

/// The way in which a client renewed a lock key that it no longer owned.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum UncheckedRenewal {
    /// The client extended the lease on another client's lock key.
    RenewedOtherKey {
        /// The renewing client.
        by: ClientId,
        /// The client that owns the lock key.
        holder: ClientId,
    },
    /// The given client recreated its lock key after the key had expired.
    RecreatedKey(ClientId),
}

impl Attribution {
    pub(super) fn of(
        run: &Run,
        property: Property,
        causes: &[Cause],
        budget: &StepBudget,
    ) -> Attribution {
        let is_masked = |fault: Fault| {
            let without_fault = rerun_without(&run.resolved, &run.trace, &[Cause::Fault(fault)]);
            causes.len() > 1
                && Trace::with_budget(&without_fault, budget).events == run.trace.events
        };
        let mut attribution = Attribution { observed: Vec::new(), masked: Vec::new() };
        for &cause in causes.iter().rev() {
            match cause {
                Cause::Fault(fault) if is_masked(fault) => attribution.masked.push(fault),
                Cause::Fault(fault) => attribution
                    .observed
                    .push(attribute_fault(run, minimal_fault(run, property, fault, budget))),
                Cause::Setting(key) => attribution.observed.push(attribute_setting(run, key)),
            }
        }
        // If every fault is masked by another, report them all as causes.
        if attribution.observed.is_empty() {
            attribution
                .observed
                .extend(attribution.masked.drain(..).map(|fault| attribute_fault(run, fault)));
        }
        attribution
    }
}

/// Returns a milder version of `fault` if that is enough to cause the same violation, and otherwise
/// `fault` itself. For example, a split brain may be reduced to a plain failover.
fn minimal_fault(run: &Run, property: Property, fault: Fault, budget: &StepBudget) -> Fault {
    let is_sufficient = |milder: &Fault| {
        let faults =
            run.setup().faults.filter_map(|_, it| Some(if it == fault { *milder } else { it }));
        is_violated(property, &Outcome::with_budget(&Setup { faults, ..*run.setup() }, budget))
    };
    fault.implied_fault().filter(is_sufficient).unwrap_or(fault)
}

fn attribute_fault(run: &Run, fault: Fault) -> ObservedCause {
    let ended = |reason| run.tenures.iter().filter(move |tenure| tenure.end_reason == Some(reason));
    let attempts = run.attempts().filter(|it| Some(it.id) == fault.target.client());
    let is_affected = |it: &&DelayedMessage| {
        matches!(fault.target, Target::Message(_, route) if route == it.route)
            && it.delay == fault.extent.duration()
    };
    let effect = FaultEffect {
        was_revoked: ended(LockEndReason::Revoked)
            .any(|it| Some(it.client) == fault.target.client()),
        forgotten_holder: ended(LockEndReason::StateLost).next().map(|tenure| tenure.client),
        message: attempts.flat_map(|it| &it.delayed_messages).find(is_affected).copied(),
    };
    ObservedCause::Fault(fault, effect)
}

fn attribute_setting(run: &Run, key: &'static Key) -> ObservedCause {
    let release = |(index, tenure): (usize, &Tenure)| {
        let LockEndReason::Deleted { by } = tenure.end_reason? else { return None };
        let next = run.tenures.get(index + 1).map(|next| next.client);
        Some(ObservedCause::UncheckedRelease { by, holder: tenure.client, next })
    };
    let observed = match key.name {
        schema::name::RELEASE => run.tenures.iter().enumerate().find_map(release),
        schema::name::EXTEND => find_unchecked_renewal(run).map(ObservedCause::UncheckedRenewal),
        _ => None,
    };
    observed.unwrap_or(ObservedCause::Setting(key))
}

/// Returns the first renewal of a lock key that the renewing client no longer owned.
pub fn find_unchecked_renewal(run: &Run) -> Option<UncheckedRenewal> {
    run.trace.events.iter().find_map(|event| match event.kind {
        EventKind::RenewedByOther { client, by } => {
            Some(UncheckedRenewal::RenewedOtherKey { by, holder: client })
        }
        EventKind::Granted { client, .. } => {
            let attempt = run.attempt_at(client, event.at);
            let is_recreated = attempt.lock_lost_at.is_some_and(|lost| lost < event.at)
                && event.at < attempt.hold_ended_at;
            let protocol = run.setup().profile().protocol;
            (is_recreated
                && matches!(protocol, Protocol::Keys(it) if it.renew_mode == RenewMode::Naive))
            .then_some(UncheckedRenewal::RecreatedKey(client))
        }
        _ => None,
    })
}
