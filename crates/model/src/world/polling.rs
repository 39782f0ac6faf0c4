//! Leaves out hours of futile tries, so that a lease of a day takes few steps.

use super::World;
use crate::context::AFTERMATH;
use crate::event::{EventKind, Observer};
use crate::event_queue::{Scheduled, Timer};
use crate::node::{ClientId, Node};
use crate::time::{Duration, Time};

/// How long tries are simulated at each end of a stretch that is left out.
const MARGIN: Duration = Duration::from_secs(30);

impl World {
    /// Lets a client ask for the lock, or moves its try to shortly before anything can change.
    pub(super) fn poll(&mut self, id: ClientId, observer: &mut dyn Observer) {
        let futile = self.futile_until(id);
        self.with_client(id, observer, |client, context| match futile {
            Some(until) => {
                context.emit(Node::Client(id), EventKind::KeepsAsking { until });
                context.set_timer(id, until, Timer::Ask);
            }
            None => client.wake_for(Timer::Ask, context),
        });
    }

    /// Whether a waiter can find a key over before the others do.
    fn has_skewed_clocks(&self) -> bool {
        self.profile().goes_by_client_clocks() && self.clients.iter().any(|it| it.has_set_clock())
    }

    fn futile_until(&self, id: ClientId) -> Option<Time> {
        let polls = |id: ClientId| self.clients[id.index()].polls();
        let since = self.setup().clients[id].start.max(self.faults.last.unwrap_or_default());
        if self.now < since + MARGIN
            || !polls(id)
            || self.has_skewed_clocks()
            || polls(self.service.holder()?)
        {
            return None;
        }
        let change = self.event_queue.time_of(|what| match *what {
            Scheduled::ClientTimer(client, _) => !polls(client),
            Scheduled::Arrives(envelope) => ![envelope.from, envelope.to]
                .into_iter()
                .any(|end| matches!(end, Node::Client(it) if polls(it))),
            Scheduled::FaultBegins(_)
            | Scheduled::FaultEnds(..)
            | Scheduled::LeaseCheck(..)
            | Scheduled::LockDelayCheck
            | Scheduled::PeriodBegins(_) => true,
        })?;
        (change > self.now + AFTERMATH).then(|| change - MARGIN)
    }
}
