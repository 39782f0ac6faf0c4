//! Explains why a client that polls did not get the lock.

use super::{StepWriter, in_all};
use crate::sim::{ClientId, Event, EventKind, Judge, Observer as _, Trace};

/// Why a try came to nothing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Why {
    /// Nobody answered.
    Unheard,
    /// Somebody else has the lock.
    Taken,
    /// The client has the lock itself, from a try whose answer was lost.
    OwnKey,
    /// It got the lock, but too late to rely on it.
    TooLate,
    /// It did not win a majority of the servers.
    Minority { won: u8, answered: u8 },
}

/// The tries of a client that came to nothing for the same reason. They are told at the first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Refusals {
    /// The place in the trace of the first.
    event: usize,
    client: ClientId,
    why: Why,
    times: usize,
}

impl Refusals {
    /// All refusals of a run.
    pub fn of(trace: &Trace) -> Vec<Refusals> {
        let (servers, majority) = (trace.setup.servers(), trace.setup.profile().majority());
        let mut judge = Judge::default();
        let mut found: Vec<Refusals> = Vec::new();
        for (event, happened) in trace.events.iter().enumerate() {
            judge.observe(*happened);
            let (EventKind::Refused { won, answered, .. }, Some(client)) =
                (happened.kind, happened.client())
            else {
                continue;
            };
            let why = match (won, answered) {
                (won, _) if won >= majority => Why::TooLate,
                (_, 0) => Why::Unheard,
                _ if servers > 1 => Why::Minority { won, answered },
                _ if judge.holds(client) && !trace.setup.profile().is_timed_by_waiters() => {
                    Why::OwnKey
                }
                _ => Why::Taken,
            };
            // How many servers were won differs from try to try, and is told of the first.
            let is_same = |other: &&mut Refusals| {
                let alike = std::mem::discriminant(&other.why) == std::mem::discriminant(&why);
                other.client == client && alike
            };
            match found.iter_mut().find(is_same) {
                Some(same) => same.times += 1,
                None => found.push(Refusals { event, client, why, times: 1 }),
            }
        }
        found
    }
}

impl StepWriter<'_> {
    /// Whether a client does not hear that it is given the lock at an event, and finds a key of its
    /// own when it asks again.
    pub(super) fn is_unaware(&self, index: usize, me: ClientId) -> bool {
        let own = |refusals: &&Refusals| (refusals.client, refusals.why) == (me, Why::OwnKey);
        let granted =
            |event: &Event| matches!(event.kind, EventKind::Granted { client, .. } if client == me);
        self.refusals.iter().find(own).is_some_and(|refusals| {
            self.trace.events[..refusals.event].iter().rposition(granted) == Some(index)
        })
    }

    /// Why a try came to nothing, and how often that happens; none, if it was told before.
    pub(super) fn tell_refusal(&self, event: usize) -> Option<String> {
        let refusals = self.refusals.iter().find(|refusals| refusals.event == event)?;
        let Refusals { client: me, why, times, .. } = *refusals;
        let (service, servers) = (self.service(), self.setup.servers());
        let what = match why {
            Why::Unheard if servers > 1 => format!("{me} hears nothing from any server."),
            Why::Unheard => format!("{me} hears nothing from {service}."),
            Why::Taken => format!("{me} does not get the lock: it is taken."),
            Why::OwnKey => format!(
                "{me} does not get the lock: it has it already. {service} gave it the lock before, but \
                 the answer was lost."
            ),
            Why::TooLate => format!(
                "{me} had got the lock when it asked, but hears of it only after its lease. {me} gives it back."
            ),
            Why::Minority { won, answered } if answered < servers => format!(
                "{answered} of {servers} servers answer {me}, and it gets {won} of them. That is no \
                 majority, so {me} gives them back."
            ),
            Why::Minority { won, .. } => {
                format!(
                    "{me} gets {won} of {servers} servers. That is no majority, so {me} gives them back."
                )
            }
        };
        Some(what + &in_all(times))
    }
}
