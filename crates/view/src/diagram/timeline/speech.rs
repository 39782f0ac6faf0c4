//! Draws what the clients say.

use locksim_analysis::run::ClientAttempt;
use locksim_model::{AbortReason, ClientId, Duration, Time};

use super::lanes::Lane;
use super::{DiagramBuilder, Layer, Layout, PlacementRequest, Priority};
use crate::diagram::collision::{ObstacleKind, Rect};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;
use crate::text::labels::BubbleKind;

/// A speech bubble.
pub struct SpeechBubble {
    client: ClientId,
    /// When that client began, for the last time.
    attempt_start: Time,
    thought: BubbleKind,
    /// Whether it is a dangerous thing to believe.
    is_wrong: bool,
    /// Whether it is left out if there is no room beside the client's bar.
    is_minor: bool,
}

impl DiagramBuilder<'_> {
    pub fn draw_speech(&mut self) {
        if self.options.layout == Layout::Sidebar || self.run.workload().is_scheduled() {
            return;
        }
        let losers =
            self.run.last_lost_update().map(|loss| loss.overwritten.clone()).unwrap_or_default();
        for client in self.visible_attempts() {
            // A client that has begun again says something else by now.
            let is_past = |later: &ClientAttempt| {
                later.id == client.id
                    && later.started_at > client.started_at
                    && self.has_reached(later.started_at)
            };
            if self.run.later_attempts.iter().any(is_past) {
                continue;
            }
            // These thoughts are about a file.
            let fits = |it: &SpeechBubble| {
                self.options.protects.is_none()
                    || !matches!(it.thought, BubbleKind::WriteAccepted | BubbleKind::WriteRejected)
            };
            if let Some(speech) = self.choose_bubble(client).filter(fits) {
                let priority =
                    if losers.contains(&client.id) { Priority::Conflict } else { Priority::Detail };
                self.request_placement(priority, PlacementRequest::Speech(speech));
            }
        }
    }

    fn choose_bubble(&self, client: &ClientAttempt) -> Option<SpeechBubble> {
        let run = self.run;
        let says = |thought| SpeechBubble {
            client: client.id,
            attempt_start: client.started_at,
            thought,
            is_wrong: false,
            is_minor: false,
        };
        if run.is_client_view {
            let (_, is_saved) = run
                .last_write_reply()
                .filter(|&(at, _)| client.write_reply_at == Some(at) && self.has_reached(at))?;
            return Some(says(if is_saved {
                BubbleKind::WriteAccepted
            } else {
                BubbleKind::WriteRejected
            }));
        }
        let now = self.now();
        let is_stuck = run.trace.outcome.waiting.contains(&client.id) && self.has_reached(run.end);
        let Some(got) = client.acquired_at.filter(|&got| self.has_reached(got)) else {
            if self.options.playhead.is_some_and(|moment| moment.is_intro) {
                return Some(says(match client.id {
                    ClientId::A if run.is_recurring() => BubbleKind::WantsToLead,
                    ClientId::A => BubbleKind::WantsToWrite,
                    _ => BubbleKind::AlsoWantsLock,
                }));
            }
            let gave_up = client.aborted.filter(|&(at, _)| self.has_reached(at));
            return match gave_up {
                Some((_, why)) if why.was_waiting() => Some(says(BubbleKind::GivesUp)),
                Some(_) => None,
                None => is_stuck.then(|| says(BubbleKind::StillWaiting)),
            };
        };
        let hangs = client.hangs.iter().any(|hang| hang.contains(now.unwrap_or(run.end)));
        if hangs || client.crashed_at.or(client.shut_down_at).is_some_and(|at| self.has_reached(at))
        {
            return None;
        }
        if now.is_some_and(|now| client.is_paused(now)) {
            return Some(says(BubbleKind::Paused));
        }
        if let Some((_, why)) = client.aborted.filter(|&(at, _)| self.has_reached(at)) {
            return Some(says(match why {
                AbortReason::SteppedDown | AbortReason::AttemptsExhausted => BubbleKind::GivesUp,
                AbortReason::StorageTimeout => BubbleKind::WriteUnacknowledged,
                AbortReason::LeaseCheckFailed
                | AbortReason::LockLost
                | AbortReason::SessionSuspended
                | AbortReason::SessionEnded => BubbleKind::Aborts,
            }));
        }
        let refused = run.rejected_writes.iter().find(|refused| refused.write.client == client.id);
        if refused.is_some_and(|refused| !refused.is_late && self.has_reached(refused.at)) {
            return Some(says(BubbleKind::RejectedWhileHolding));
        }
        let overlap =
            run.lease_overlap.as_ref().filter(|overlap| self.has_reached(overlap.span.from));
        if overlap.is_some_and(|overlap| overlap.clients.contains(&client.id)) {
            return Some(SpeechBubble { is_wrong: true, ..says(BubbleKind::HoldsLock) });
        }
        // These two end with the same file. Only the client that is refused knows it.
        let has_answer = client.write_reply_at.is_some_and(|at| self.has_reached(at));
        if has_answer
            && refused.is_some_and(|refused| Some(refused.write.sent_at) == client.write_sent_at)
        {
            return Some(says(BubbleKind::WriteRejected));
        }
        let is_victim =
            run.last_lost_update().is_some_and(|loss| loss.overwritten.contains(&client.id));
        if self.is_unaware_of_loss(client) && !(has_answer && is_victim) {
            let thought = if client.ignores_loss() {
                BubbleKind::WritesAnyway
            } else {
                BubbleKind::UnawareOfLoss
            };
            return Some(SpeechBubble { is_wrong: true, ..says(thought) });
        }
        if run.is_recurring() {
            return None;
        }
        let saved = run
            .accepted_writes
            .iter()
            .any(|saved| saved.write.client == client.id && self.has_reached(saved.at));
        if saved {
            let stopped =
                |client: &ClientAttempt| client.crashed_at.is_some() || client.aborted.is_some();
            let is_spared = run.first_attempts.len() == 2
                && (run.first_late_rejection().is_some() || run.first_attempts.iter().any(stopped));
            return (is_victim || is_spared)
                .then(|| SpeechBubble { is_minor: !is_victim, ..says(BubbleKind::WriteAccepted) });
        }
        now.is_some_and(|now| got <= now && now < client.hold_ended_at)
            .then(|| says(BubbleKind::HoldsLock))
    }

    /// Whether a client shows by now that it does not know of the loss of its lock.
    fn is_unaware_of_loss(&self, client: &ClientAttempt) -> bool {
        let Some(lost) = client.lock_lost_at.filter(|&lost| self.has_reached(lost)) else {
            return false;
        };
        let matters = client.write_sent_at.is_none_or(|sent| sent > lost)
            || client.hold_ended_at.since(lost) > Duration::from_millis(300);
        let woke = client.pauses.iter().map(|freeze| freeze.to).filter(|&to| to > lost);
        let awake = woke.min().unwrap_or(client.hold_ended_at).min(client.hold_ended_at);
        matters && (self.now().is_none() || self.has_reached(awake))
    }

    /// A bubble beside the client's bar, or above its end.
    pub fn place_bubble(&mut self, speech: &SpeechBubble) {
        let lane = self.lanes.client(speech.client);
        let client = self.run.attempt_at(speech.client, speech.attempt_start);
        let ink = if speech.is_wrong { ColorRole::Danger } else { ColorRole::Muted };
        let size = self.font_size - 1;
        let height = (lane.height - 2.0).min(26.0);
        let length = |words: &str| text_width(words, size, true) + 14.0;
        let stuck = self.run.trace.outcome.waiting.contains(&speech.client);
        if client.acquired_at.is_none() && stuck && self.has_reached(self.run.end) {
            let length = length(labels::bubble_text(speech.thought)[0]);
            let area = (
                self.right - length,
                lane.middle() - height / 2.0,
                self.right,
                lane.middle() + height / 2.0,
            );
            if self.space.is_free(area, ObstacleKind::Line) {
                self.space.reserve(area, ObstacleKind::Solid);
                self.draw_bubble(area, labels::bubble_text(speech.thought)[0], ColorRole::Danger);
            }
            return;
        }
        let end = if client.acquired_at.is_none() {
            client.aborted.map_or(self.left, |(at, _)| self.visible_x(at))
        } else {
            self.visible_x(client.hold_ended_at) + if client.aborted.is_some() { 4.0 } else { 0.0 }
        };
        for words in labels::bubble_text(speech.thought) {
            let (left, top) = (end + 10.0, lane.middle() - height / 2.0);
            let area = (left, top, left + length(words), top + height);
            // What is still to come may be covered: it is not there yet.
            let is_ahead = self.now().is_some() && end > self.playhead_x() - 2.0;
            if area.2 <= self.right + 1.0
                && (is_ahead || self.space.is_free(area, ObstacleKind::Line))
            {
                self.space.reserve((left - 6.0, top, area.2, area.3), ObstacleKind::Solid);
                self.draw_bubble(area, words, ink);
                let tip = (end + 4.0, lane.middle());
                let [upper, lower] = [(left + 1.2, tip.1 - 5.0), (left + 1.2, tip.1 + 5.0)];
                self.polygon(Layer::Top, [upper, tip, lower], Style::fill(ColorRole::Background));
                return self.path(Layer::Top, &[upper, tip, lower], Stroke::new(ink, 1.5));
            }
        }
        if !speech.is_minor {
            self.place_bubble_above(lane, speech, end, ink);
        }
    }

    fn place_bubble_above(&mut self, lane: Lane, speech: &SpeechBubble, end: f64, ink: ColorRole) {
        let height = (self.lanes.sizes.gap - 6.0).min(f64::from(self.font_size) * 4.0 / 3.0);
        let top = lane.top - height - 6.0;
        let tip = (end - 3.0).max(self.left + 12.0).min(self.right - 12.0);
        for words in labels::bubble_text(speech.thought) {
            let length = text_width(words, self.font_size - 1, true) + 14.0;
            let most = self.right - length;
            for left in [end - length / 2.0, end - 16.0, end - length + 6.0] {
                let left = left.max(self.left).min(most);
                let area = (left, top, left + length, top + height);
                let covers_tip = tip - 5.0 >= left && tip + 5.0 <= left + length;
                if !covers_tip || !self.space.is_free(area, ObstacleKind::Line) {
                    continue;
                }
                self.space.reserve((left, top, area.2, area.3 + 5.0), ObstacleKind::Solid);
                self.draw_bubble(area, words, ink);
                let y = top + height;
                let corners = [(tip - 5.0, y - 1.0), (tip, y + 5.0), (tip + 5.0, y - 1.0)];
                self.polygon(Layer::Top, corners, Style::fill(ColorRole::Background));
                return self.path(Layer::Top, &corners, Stroke::new(ink, 1.5));
            }
        }
    }

    fn draw_bubble(&mut self, (left, top, right, bottom): Rect, words: &str, ink: ColorRole) {
        let look = Style::fill(ColorRole::Background).with_stroke(ink, 1.5);
        self.round_rect(Layer::Top, (left, top), (right - left, bottom - top), 6.0, look);
        let middle = ((left + right) / 2.0, (top + bottom) / 2.0);
        self.centered_text(Layer::Top, middle, words, self.font_size - 1, ColorRole::Foreground);
    }
}
