//! Where a fault has to be tried, and where it would act as at a neighbouring place.

use super::{Branch, InjectionPoint, is_server};
use crate::explore::search::injected::{InjectedFault, is_same_place};
use crate::sim::{FaultKind, Node, Route, limits};

/// Whether a fault is to begin at a place.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Beginning {
    /// It can begin, and makes a run of its own.
    Possible,
    /// It cannot.
    Impossible,
    /// It would have the same effect if it began at the place before.
    SameAsPrevious,
    /// It would have the same effect if it began at the next place.
    SameAsNext,
}

impl Beginning {
    fn later_unless(matters: bool) -> Beginning {
        if matters { Beginning::Possible } else { Beginning::SameAsNext }
    }

    fn earlier_unless(matters: bool) -> Beginning {
        if matters { Beginning::Possible } else { Beginning::SameAsPrevious }
    }
}

impl Branch {
    /// Whether a fault of this kind is to begin here.
    pub fn beginning(&self, kind: FaultKind, here: InjectionPoint) -> Beginning {
        let at = match here {
            InjectionPoint::Step(at) => at,
            InjectionPoint::Write { .. } => self.world.now(),
        };
        let goes_on = |begun: &InjectedFault| is_same_place(begun.kind, kind) && begun.goes_on(at);
        if at > limits::LATEST
            || self.world.is_closing()
            || self.faults.iter().flatten().any(goes_on)
        {
            return Beginning::Impossible;
        }
        match here {
            InjectionPoint::Step(_) => match self.beginning_before_a_step(kind) {
                Beginning::SameAsPrevious | Beginning::SameAsNext if self.repeats => {
                    Beginning::Possible
                }
                beginning => beginning,
            },
            InjectionPoint::Write { client: writer, is_first } => match kind {
                FaultKind::Pause { client, .. } | FaultKind::Crash { client }
                    if client == writer && is_first =>
                {
                    Beginning::Possible
                }
                FaultKind::Delay { client, route: Route::ToStorage, .. } if client == writer => {
                    Beginning::Possible
                }
                FaultKind::Pause { .. }
                | FaultKind::Outage { .. }
                | FaultKind::Crash { .. }
                | FaultKind::Stop { .. }
                | FaultKind::Revoke { .. }
                | FaultKind::Delay { .. }
                | FaultKind::Partition { .. }
                | FaultKind::Jump { .. }
                | FaultKind::SetClock { .. }
                | FaultKind::ServerCrash { .. }
                | FaultKind::Failover
                | FaultKind::Hang { .. }
                | FaultKind::Split { .. } => Beginning::Impossible,
            },
        }
    }

    fn beginning_before_a_step(&self, kind: FaultKind) -> Beginning {
        match kind {
            FaultKind::Pause { client, .. } | FaultKind::Crash { client }
                if self.world.is_done(client) =>
            {
                Beginning::Impossible
            }
            // A pause has no effect until something happens to the client, unless the client is
            // working.
            FaultKind::Pause { client, .. } => {
                let concerned = self.world.may_concern(|node| node == Node::Client(client));
                Beginning::later_unless(concerned || self.world.is_working(client))
            }
            FaultKind::Crash { .. } | FaultKind::Partition { .. } if self.watches_connections => {
                Beginning::Possible
            }
            // If nothing reaches the client, its time of death makes no difference.
            FaultKind::Crash { client } => {
                Beginning::earlier_unless(self.since.clients.contains(client))
            }
            // If nothing is sent, the time of the cut makes no difference.
            FaultKind::Partition { client, length: Some(_), .. } => {
                let is_end = |node| is_server(node) || node == Node::Client(client);
                Beginning::later_unless(self.world.may_concern(is_end))
            }
            FaultKind::Partition { client, length: None, .. } => {
                let since = self.since;
                Beginning::earlier_unless(since.service || since.clients.contains(client))
            }
            // The time of a clock jump makes no difference until a server looks at the clock, or a
            // write arrives that may be late because of the jump.
            FaultKind::Jump { .. } if self.world.steps_clocks() => {
                Beginning::earlier_unless(self.since.service || self.since.storage)
            }
            FaultKind::Delay { client, route, .. } => {
                let sends = |sender: Node| self.world.may_concern(|node| node == sender);
                // As long as no message is sent, it makes no difference when the loss begins.
                match route {
                    Route::ToStorage => Beginning::Impossible,
                    Route::FromStorage => Beginning::later_unless(sends(Node::Storage)),
                    Route::ToService(_) => Beginning::later_unless(sends(Node::Client(client))),
                    Route::FromService(_) => {
                        Beginning::later_unless(self.world.may_concern(is_server))
                    }
                }
            }
            // A client that is done does not look at its clock any more.
            FaultKind::SetClock { client, .. } if self.world.is_done(client) => {
                Beginning::Impossible
            }
            FaultKind::Jump { .. }
            | FaultKind::SetClock { .. }
            | FaultKind::ServerCrash { .. }
            | FaultKind::Failover
            | FaultKind::Hang { .. }
            | FaultKind::Split { .. }
            | FaultKind::Outage { .. }
            | FaultKind::Stop { .. }
            | FaultKind::Revoke { .. } => Beginning::Possible,
        }
    }
}
