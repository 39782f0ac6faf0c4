//! What a run shows of the causes of a harm.

use locksim_model::{
    ClientId, EventKind, Fault, LockEndReason, Outcome, Property, Protocol, RenewMode, Setup,
    StepBudget, Target, Trace,
};
use locksim_params::{Key, schema};

use crate::diagnosis::{Cause, is_violated, without_causes};
use crate::run::{DelayedMessage, Run, Tenure};

/// Some causes, in the order in which they are told.
#[derive(Clone, PartialEq, Debug)]
pub struct Attribution {
    /// Those that have struck in this run.
    pub observed: Vec<ObservedCause>,
    /// Faults that strike only once the others are gone, and would then do the same harm.
    pub masked: Vec<Fault>,
}

/// A cause, with what it did in this run.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum ObservedCause {
    /// A fault, and what the run shows at its target.
    Fault(Fault, FaultEffect),
    /// A client released the lock without looking whose it was.
    UncheckedRelease {
        /// The client that released it.
        by: ClientId,
        /// The holder at that time.
        holder: ClientId,
        /// The client that got it next, if any did.
        next: Option<ClientId>,
    },
    /// A client renewed a key that was not its own any more.
    UncheckedRenewal(UncheckedRenewal),
    /// Any other setting that does not have its default value.
    Setting(&'static Key),
}

/// What a run shows at the target of a fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FaultEffect {
    /// Whether its client had a lock that was taken away.
    pub was_revoked: bool,
    /// The first client whose lock the service forgot.
    pub forgotten_holder: Option<ClientId>,
    /// The message that it held up or lost.
    pub message: Option<DelayedMessage>,
}

/// How a client renewed a key that was not its own any more.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum UncheckedRenewal {
    /// It gave the key of another client more time.
    RenewedOtherKey {
        /// The client that renewed it.
        by: ClientId,
        /// The owner of the key.
        holder: ClientId,
    },
    /// This client set its key again after it had expired.
    RecreatedKey(ClientId),
}

impl Attribution {
    pub(super) fn of(
        run: &Run,
        harm: Property,
        causes: &[Cause],
        budget: &StepBudget,
    ) -> Attribution {
        let is_masked = |fault: Fault| {
            let rest = without_causes(&run.resolved, &[Cause::Fault(fault)]);
            causes.len() > 1 && Trace::with_budget(*rest.setup(), budget).events == run.trace.events
        };
        let mut blame = Attribution { observed: Vec::new(), masked: Vec::new() };
        for &cause in causes.iter().rev() {
            match cause {
                Cause::Fault(fault) if is_masked(fault) => blame.masked.push(fault),
                Cause::Fault(fault) => blame
                    .observed
                    .push(attribute_fault(run, minimal_fault(run, harm, fault, budget))),
                Cause::Setting(key) => blame.observed.push(attribute_setting(run, key)),
            }
        }
        // Faults that all mask each other are equally to blame.
        if blame.observed.is_empty() {
            blame.observed.extend(blame.masked.drain(..).map(|fault| attribute_fault(run, fault)));
        }
        blame
    }
}

/// The fault, or a part of it that would have done the same harm.
fn minimal_fault(run: &Run, harm: Property, fault: Fault, budget: &StepBudget) -> Fault {
    let is_enough = |milder: &Fault| {
        let faults =
            run.setup().faults.filter_map(|_, it| Some(if it == fault { *milder } else { it }));
        is_violated(harm, &Outcome::with_budget(Setup { faults, ..*run.setup() }, budget))
    };
    fault.implied_fault().filter(is_enough).unwrap_or(fault)
}

fn attribute_fault(run: &Run, fault: Fault) -> ObservedCause {
    let ended = |why| run.tenures.iter().filter(move |turn| turn.end_reason == Some(why));
    let own = run.attempts().filter(|it| Some(it.id) == fault.target.client());
    let is_hit = |it: &&DelayedMessage| {
        matches!(fault.target, Target::Message(_, route) if route == it.route)
            && it.delay == fault.extent.duration()
    };
    let effect = FaultEffect {
        was_revoked: ended(LockEndReason::Revoked)
            .any(|it| Some(it.client) == fault.target.client()),
        forgotten_holder: ended(LockEndReason::StateLost).next().map(|turn| turn.client),
        message: own.flat_map(|it| &it.delayed_messages).find(is_hit).copied(),
    };
    ObservedCause::Fault(fault, effect)
}

fn attribute_setting(run: &Run, key: &'static Key) -> ObservedCause {
    let release = |(place, turn): (usize, &Tenure)| {
        let LockEndReason::Deleted { by } = turn.end_reason? else { return None };
        let next = run.tenures.get(place + 1).map(|next| next.client);
        Some(ObservedCause::UncheckedRelease { by, holder: turn.client, next })
    };
    let seen = match key.name {
        schema::name::RELEASE => run.tenures.iter().enumerate().find_map(release),
        schema::name::EXTEND => find_unchecked_renewal(run).map(ObservedCause::UncheckedRenewal),
        _ => None,
    };
    seen.unwrap_or(ObservedCause::Setting(key))
}

/// How a client renewed a key that was not its own any more, if one did.
pub fn find_unchecked_renewal(run: &Run) -> Option<UncheckedRenewal> {
    run.trace.events.iter().find_map(|event| match event.kind {
        EventKind::RenewedByOther { client, by } => {
            Some(UncheckedRenewal::RenewedOtherKey { by, holder: client })
        }
        EventKind::Granted { client, .. } => {
            let attempt = run.attempt_at(client, event.at);
            let is_revived = attempt.lock_lost_at.is_some_and(|lost| lost < event.at)
                && event.at < attempt.hold_ended_at;
            let protocol = run.setup().profile().protocol;
            (is_revived
                && matches!(protocol, Protocol::Keys(it) if it.renew_mode == RenewMode::Naive))
            .then_some(UncheckedRenewal::RecreatedKey(client))
        }
        _ => None,
    })
}
