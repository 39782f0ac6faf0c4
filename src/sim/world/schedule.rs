//! The periods of a scheduled job. A run has at least two, and its last one is free of faults.

use super::World;
use crate::sim::client::Occupation;
use crate::sim::event::{EventKind, Observer};
use crate::sim::event_queue::{Scheduled, Timer};
use crate::sim::node::{Node, Period};
use crate::sim::outcome::Ending;
use crate::sim::time::Time;

/// A run with more periods is cut short. A job that runs every minute has 2,880 in 48 hours.
const MOST_PERIODS: u32 = 3_000;

/// How far the periods have come.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Schedule {
    /// The last period that has begun.
    period: Option<Period>,
    /// When it began, if no fault had any effect left by then.
    calm_since: Option<Time>,
    /// Whether no more periods begin.
    is_closed: bool,
}

impl Schedule {
    pub fn is_overfull(&self) -> bool {
        self.period.is_some_and(|period| period.number() > MOST_PERIODS)
    }
}

impl World {
    /// Whether it is decided that no more periods begin. A fault in the link would have put that
    /// off, so a search cannot add one any more.
    pub fn is_closing(&self) -> bool {
        self.schedule.is_closed
    }

    pub(super) fn begin_period(&mut self, period: Period, observer: &mut dyn Observer) {
        let is_calm = !self.has_pending_fault();
        if is_calm && period.number() > 2 && self.schedule.calm_since > self.faults.last {
            self.schedule.is_closed = true;
            return;
        }
        let is_clear =
            self.service.is_free() && self.all_are(&[Occupation::Idle, Occupation::Over]);
        self.schedule.period = Some(period);
        self.schedule.calm_since =
            (is_calm && (is_clear || self.has_outlasted_faults())).then_some(self.now);
        self.with(observer, |_, context| {
            let (setup, now) = (context.setup, context.now);
            context.emit(Node::Storage, EventKind::PeriodBegan { period });
            for client in setup.clients() {
                let due = now + setup.params().start_of(client).since(setup.first_start());
                context.set_timer(client, due, Timer::Due(period));
                context.faults.extend_horizon(due);
            }
            context
                .event_queue
                .schedule(now + setup.params().every, Scheduled::PeriodBegins(period.next()));
        });
    }

    /// Whether every timer of every period has fired.
    pub(super) fn is_schedule_done(&self) -> bool {
        let is_due = |what: &Scheduled| matches!(what, Scheduled::ClientTimer(_, Timer::Due(_)));
        self.schedule.is_closed
            && self.event_queue.time_of(is_due).is_none()
            && !self.has_pending_fault()
    }

    /// The first period whose job somebody may still do.
    pub(super) fn open_period(&self, ending: Ending) -> Option<Period> {
        let last = self.schedule.period?;
        match ending {
            Ending::Complete | Ending::Deadlock => Some(last.next()),
            Ending::CutShort => {
                self.clients.iter().filter(|it| !it.is_over()).map(|it| it.period()).min().flatten()
            }
        }
    }
}
