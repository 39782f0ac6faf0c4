//! Skips long stretches of polling that cannot succeed, so that even a one-day lease takes few
//! steps to simulate.

use super::World;
use crate::context::MIN_RECOVERY_WINDOW;
use crate::event::{EventKind, Observer};
use crate::event_queue::{ScheduledEvent, Timer};
use crate::node::{ClientId, Node};
use crate::time::{Duration, Time};

/// How much polling is still simulated before and after a skipped interval.
const SKIP_MARGIN: Duration = Duration::from_secs(30);

impl World {
    /// Lets a client request the lock. If the lock cannot become free for a long time, postpones
    /// the request until shortly before it can.
    pub(super) fn poll(&mut self, id: ClientId, observer: &mut dyn Observer) {
        let skip_until = self.skip_polling_until(id);
        self.with_client(id, observer, |client, context| match skip_until {
            Some(until) => {
                context.emit(Node::Client(id), EventKind::PollingSkipped { until });
                context.set_timer(id, until, Timer::Acquire);
            }
            None => client.on_timer(Timer::Acquire, context),
        });
    }

    /// Returns whether clock skew lets one waiter see the lock expire before the others do.
    fn has_skewed_clocks(&self) -> bool {
        self.profile().uses_client_clocks()
            && self.clients.iter().any(|client| client.was_clock_adjusted())
    }

    /// Returns the time before which all of a client's polling is simulated.
    pub(super) fn earliest_polling_skip(&self, id: ClientId) -> Time {
        self.setup().clients[id].start.max(self.faults.last_activity.unwrap_or_default())
            + SKIP_MARGIN
    }

    fn skip_polling_until(&self, id: ClientId) -> Option<Time> {
        let polls = |id: ClientId| self.clients[id.index()].is_polling();
        if self.now < self.earliest_polling_skip(id)
            || !polls(id)
            || self.has_skewed_clocks()
            || self.service.holder().is_none()
            || self.current_holder().is_some_and(polls)
        {
            return None;
        }

        let next_change = self.event_queue.first_time_of(|event| match *event {
            ScheduledEvent::ClientTimer(client, _) => !polls(client),
            ScheduledEvent::MessageArrives(envelope) => ![envelope.from, envelope.to]
                .into_iter()
                .any(|end| matches!(end, Node::Client(client) if polls(client))),
            ScheduledEvent::FaultBegins(_)
            | ScheduledEvent::FaultEnds(..)
            | ScheduledEvent::MinDurationEnds
            | ScheduledEvent::Reconnects(_)
            | ScheduledEvent::LeaseCheck(..)
            | ScheduledEvent::LockDelayCheck => true,
            // A job that becomes due can only join those that wait.
            ScheduledEvent::PeriodBegins(_) => false,
        })?;
        if next_change <= self.now + MIN_RECOVERY_WINDOW {
            return None;
        }
        Some(next_change - SKIP_MARGIN)
    }
}
