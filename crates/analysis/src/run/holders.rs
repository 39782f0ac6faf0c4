//! What a holder of the lock is busy with, and why it goes on when the lock is gone.

use locksim_model::{Duration, Ended, Event, EventKind, Period};

use super::Run;
use super::parts::ClientAttempt;

/// What a client mostly does while it has the lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Pursuit {
    /// The job of this period.
    Job(Period),
    /// One update after another.
    Leading,
    /// It works, and cannot reach the lock service.
    CutOff,
    /// It waits for the answer to its write.
    AwaitingAnswer,
    /// It works, for this long if that is worth a word.
    Working(Option<Duration>),
}

/// Why a client goes on without the lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mistake {
    /// It talks to an old primary, which says that it has the lock.
    OldServer,
    /// A pool has lent its connection to another client.
    SharedConnection,
    /// It knows, and does not stop.
    Knowingly,
    /// Its lease is good, but the service has forgotten it.
    Forgotten,
    /// Nothing has told it.
    Unaware,
}

impl Run {
    /// What a client mostly does while it has the lock.
    pub fn pursuit(&self, client: &ClientAttempt) -> Pursuit {
        let usual = (self.setup().latency * 5).max(Duration::from_millis(300));
        let is_slow =
            client.sent.zip(client.answered).is_some_and(|(sent, at)| at.since(sent) > usual);
        let is_long = |work: &Duration| *work > Duration::from_secs(1) && client.freezes.is_empty();
        match client.period {
            Some(period) => Pursuit::Job(period),
            None if self.repeats() => Pursuit::Leading,
            None if client.cut_off().is_some_and(|cut| Some(cut.span.to) > client.got) => {
                Pursuit::CutOff
            }
            None if is_slow => Pursuit::AwaitingAnswer,
            None => Pursuit::Working(client.work().filter(is_long)),
        }
    }

    /// Why a client that has lost the lock goes on.
    pub fn mistake(&self, client: &ClientAttempt) -> Mistake {
        let mut events = self.trace.events.iter();
        if events.any(|event| event.kind.left_behind() == Some(client.id)) {
            Mistake::OldServer
        } else if self.end_of_turn(client) == Some(Ended::Shared) {
            Mistake::SharedConnection
        } else if client.ignores_loss() {
            Mistake::Knowingly
        } else if self.is_forgotten(client) {
            Mistake::Forgotten
        } else {
            Mistake::Unaware
        }
    }

    fn end_of_turn(&self, client: &ClientAttempt) -> Option<Ended> {
        self.turns[client.turn?].why
    }

    /// Whether a client's lease overlaps another one, and nothing but the service is to blame.
    fn is_forgotten(&self, client: &ClientAttempt) -> bool {
        let overlaps =
            self.lease_overlap.as_ref().is_some_and(|it| it.clients.contains(&client.id));
        let renews_blindly = |event: &Event| matches!(event.kind, EventKind::Prolonged { by, .. } if by == client.id);
        let has_other_cause = match self.end_of_turn(client) {
            Some(Ended::Revoked) => true,
            Some(Ended::Expired) => self.setup().profile().goes_by_client_clocks(),
            _ => false,
        };
        overlaps && !has_other_cause && !self.trace.events.iter().any(renews_blindly)
    }
}
