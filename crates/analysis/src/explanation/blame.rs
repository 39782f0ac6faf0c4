//! What a run shows of the causes of a harm.

use locksim_model::{
    Budget, ClientId, Ended, EventKind, Fault, Outcome, Property, Protocol, RenewMode, Setup,
    Target, Trace,
};
use locksim_params::{Key, schema};

use crate::diagnosis::{Cause, does_harm, without};
use crate::run::{DelayedMessage, Run, Turn};

/// Some causes, in the order in which they are told.
#[derive(Clone, PartialEq, Debug)]
pub struct Blame {
    /// Those that have struck in this run.
    pub struck: Vec<Culprit>,
    /// Faults that strike only once the others are gone, and would then do the same harm.
    pub masked: Vec<Fault>,
}

/// A cause, with what it did in this run.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Culprit {
    /// A fault, and what the run shows at its target.
    Fault(Fault, Effect),
    /// A client released the lock without looking whose it was.
    CarelessRelease {
        /// The client that released it.
        by: ClientId,
        /// The holder at that time.
        holder: ClientId,
        /// The client that got it next, if any did.
        next: Option<ClientId>,
    },
    /// A client renewed a key that was not its own any more.
    CarelessRenewal(CarelessRenewal),
    /// Any other setting that does not have its default value.
    Setting(&'static Key),
}

/// What a run shows at the target of a fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Effect {
    /// Whether its client had a lock that was taken away.
    pub was_revoked: bool,
    /// The first client whose lock the service forgot.
    pub forgotten: Option<ClientId>,
    /// The message that it held up or lost.
    pub message: Option<DelayedMessage>,
}

/// How a client renewed a key that was not its own any more.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CarelessRenewal {
    /// It gave the key of another client more time.
    Foreign {
        /// The client that renewed it.
        by: ClientId,
        /// The owner of the key.
        holder: ClientId,
    },
    /// This client set its key again after it had expired.
    Revived(ClientId),
}

impl Blame {
    pub(super) fn of(run: &Run, harm: Property, causes: &[Cause], budget: &Budget) -> Blame {
        let is_masked = |fault: Fault| {
            let rest = without(&run.resolved, &[Cause::Fault(fault)]);
            causes.len() > 1 && Trace::within(*rest.setup(), budget).events == run.trace.events
        };
        let mut blame = Blame { struck: Vec::new(), masked: Vec::new() };
        for &cause in causes.iter().rev() {
            match cause {
                Cause::Fault(fault) if is_masked(fault) => blame.masked.push(fault),
                Cause::Fault(fault) => {
                    blame.struck.push(of_fault(run, decisive_part(run, harm, fault, budget)))
                }
                Cause::Setting(key) => blame.struck.push(of_setting(run, key)),
            }
        }
        // Faults that all mask each other are equally to blame.
        if blame.struck.is_empty() {
            blame.struck.extend(blame.masked.drain(..).map(|fault| of_fault(run, fault)));
        }
        blame
    }
}

/// The fault, or a part of it that would have done the same harm.
fn decisive_part(run: &Run, harm: Property, fault: Fault, budget: &Budget) -> Fault {
    let is_enough = |milder: &Fault| {
        let faults =
            run.setup().faults.filter_map(|_, it| Some(if it == fault { *milder } else { it }));
        does_harm(harm, &Outcome::within(Setup { faults, ..*run.setup() }, budget))
    };
    fault.milder().filter(is_enough).unwrap_or(fault)
}

fn of_fault(run: &Run, fault: Fault) -> Culprit {
    let ended = |why| run.turns.iter().filter(move |turn| turn.why == Some(why));
    let own = run.tries().filter(|it| Some(it.id) == fault.target.client());
    let is_hit = |it: &&DelayedMessage| {
        matches!(fault.target, Target::Message(_, route) if route == it.route)
            && it.by == fault.extent.length()
    };
    let effect = Effect {
        was_revoked: ended(Ended::Revoked).any(|it| Some(it.client) == fault.target.client()),
        forgotten: ended(Ended::Forgotten).next().map(|turn| turn.client),
        message: own.flat_map(|it| &it.delays).find(is_hit).copied(),
    };
    Culprit::Fault(fault, effect)
}

fn of_setting(run: &Run, key: &'static Key) -> Culprit {
    let release = |(place, turn): (usize, &Turn)| {
        let Ended::Deleted { by } = turn.why? else { return None };
        let next = run.turns.get(place + 1).map(|next| next.client);
        Some(Culprit::CarelessRelease { by, holder: turn.client, next })
    };
    let seen = match key.name {
        schema::name::RELEASE => run.turns.iter().enumerate().find_map(release),
        schema::name::EXTEND => careless_renewal(run).map(Culprit::CarelessRenewal),
        _ => None,
    };
    seen.unwrap_or(Culprit::Setting(key))
}

/// How a client renewed a key that was not its own any more, if one did.
pub fn careless_renewal(run: &Run) -> Option<CarelessRenewal> {
    run.trace.events.iter().find_map(|event| match event.kind {
        EventKind::Prolonged { client, by } => {
            Some(CarelessRenewal::Foreign { by, holder: client })
        }
        EventKind::Granted { client, .. } => {
            let attempt = run.client_at(client, event.at);
            let is_revived =
                attempt.lost.is_some_and(|lost| lost < event.at) && event.at < attempt.done;
            let protocol = run.setup().profile().protocol;
            (is_revived && matches!(protocol, Protocol::Keys(it) if it.extend == RenewMode::Naive))
                .then_some(CarelessRenewal::Revived(client))
        }
        _ => None,
    })
}
