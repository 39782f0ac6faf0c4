//! Draws the clients' speech bubbles, which appear only during playback.

use crate::diagram::geometry::{Point, Rect, Size};
use locksim_analysis::run::ClientAttempt;
use locksim_model::event::AbortReason;
use locksim_model::{ClientId, Duration, Time};

use super::lanes::Lane;
use super::{DiagramBuilder, Layer, Layout, PlacementRequest, Priority};
use crate::diagram::collision::ObstacleKind;
use crate::diagram::metrics::text_width;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;
use crate::text::labels::BubbleKind;

/// A speech bubble that is waiting to be placed.
struct SpeechBubble {
    client: ClientId,
    /// The start time of the client's latest attempt.
    attempt_start: Time,
    kind: BubbleKind,
    /// Whether the client says something dangerously wrong, such as claiming a lock that it has
    /// lost.
    is_wrong: bool,
    /// Whether to omit the bubble if it does not fit next to the client's bar.
    is_minor: bool,
}

impl DiagramBuilder<'_> {
    pub fn draw_speech_bubbles(&mut self) {
        let Some(now) = self.now() else { return };
        if self.options.layout == Layout::Sidebar || self.run.workload().is_scheduled() {
            return;
        }
        let victims =
            self.run.last_lost_update().map(|loss| loss.overwritten.clone()).unwrap_or_default();
        for client in self.visible_attempts() {
            // Once a client retries, only its latest attempt gets a bubble.
            let supersedes = |later: &ClientAttempt| {
                later.id == client.id
                    && later.started_at > client.started_at
                    && self.has_reached(later.started_at)
            };
            if self.run.later_attempts.iter().any(supersedes) {
                continue;
            }
            // Bubbles about writes refer to a file, so omit them for other resources.
            let applies = |it: &SpeechBubble| {
                self.options.protects.is_none()
                    || !matches!(it.kind, BubbleKind::WriteAccepted | BubbleKind::WriteRejected)
            };
            if let Some(speech) = self.choose_bubble(client, now).filter(applies) {
                let priority = if victims.contains(&client.id) {
                    Priority::Conflict
                } else {
                    Priority::Detail
                };
                let place = move |builder: &mut DiagramBuilder| builder.place_bubble(&speech);
                self.request_placement(priority, PlacementRequest::Overlay(Box::new(place)));
            }
        }
    }

    fn choose_bubble(&self, client: &ClientAttempt, now: Time) -> Option<SpeechBubble> {
        let run = self.run;
        let bubble = |kind| SpeechBubble {
            client: client.id,
            attempt_start: client.started_at,
            kind,
            is_wrong: false,
            is_minor: false,
        };
        if run.is_client_view {
            let (_, is_accepted) = run
                .last_write_reply()
                .filter(|&(at, _)| client.write_reply_at == Some(at) && self.has_reached(at))?;
            return Some(bubble(if is_accepted {
                BubbleKind::WriteAccepted
            } else {
                BubbleKind::WriteRejected
            }));
        }
        let is_stuck = run.trace.outcome.waiting.contains(&client.id) && self.has_reached(run.end);
        let Some(acquired) = client.acquired_at.filter(|&acquired| self.has_reached(acquired))
        else {
            if self.options.playhead.is_some_and(|playhead| playhead.is_intro) {
                return Some(bubble(match client.id {
                    ClientId::A if run.is_recurring() => BubbleKind::WantsToLead,
                    ClientId::A => BubbleKind::WantsToWrite,
                    _ => BubbleKind::AlsoWantsLock,
                }));
            }
            let aborted = client.aborted.filter(|&(at, _)| self.has_reached(at));
            return match aborted {
                Some((_, reason)) if reason.was_waiting() => Some(bubble(BubbleKind::StopsWaiting)),
                Some(_) => None,
                None => is_stuck.then(|| bubble(BubbleKind::StillWaiting)),
            };
        };
        let hangs = client.hangs.iter().any(|hang| hang.contains(now));
        if hangs || client.crashed_at.or(client.shut_down_at).is_some_and(|at| self.has_reached(at))
        {
            return None;
        }
        if client.is_paused(now) {
            return Some(bubble(BubbleKind::Paused));
        }
        if let Some((_, reason)) = client.aborted.filter(|&(at, _)| self.has_reached(at)) {
            return Some(bubble(match reason {
                AbortReason::SteppedDown => BubbleKind::StepsDown,
                AbortReason::AttemptsExhausted => BubbleKind::StopsWaiting,
                AbortReason::StorageTimeout => BubbleKind::WriteUnacknowledged,
                AbortReason::LeaseCheckFailed
                | AbortReason::LockLost
                | AbortReason::SessionSuspended
                | AbortReason::SessionEnded => BubbleKind::Aborts,
            }));
        }
        let rejected =
            run.rejected_writes.iter().find(|rejected| rejected.write.client == client.id);
        if rejected.is_some_and(|rejected| !rejected.is_late && self.has_reached(rejected.at)) {
            return Some(bubble(BubbleKind::RejectedWhileHolding));
        }
        let overlap =
            run.lease_overlap.as_ref().filter(|overlap| self.has_reached(overlap.span.from));
        if overlap.is_some_and(|overlap| overlap.clients.contains(&client.id)) {
            return Some(SpeechBubble { is_wrong: true, ..bubble(BubbleKind::HoldsLock) });
        }
        // Neither a rejected write nor a lost write ends up in the file, but the client finds out
        // only about a rejection.
        let has_reply = client.write_reply_at.is_some_and(|at| self.has_reached(at));
        if has_reply
            && rejected.is_some_and(|rejected| Some(rejected.write.sent_at) == client.write_sent_at)
        {
            return Some(bubble(BubbleKind::WriteRejected));
        }
        let is_victim =
            run.last_lost_update().is_some_and(|loss| loss.overwritten.contains(&client.id));
        if self.is_unaware_of_loss(client) && !(has_reply && is_victim) {
            let kind = if client.ignores_loss() {
                BubbleKind::WritesAnyway
            } else {
                BubbleKind::UnawareOfLoss
            };
            return Some(SpeechBubble { is_wrong: true, ..bubble(kind) });
        }
        if run.is_recurring() {
            return None;
        }
        let is_accepted = run
            .accepted_writes
            .iter()
            .any(|accepted| accepted.write.client == client.id && self.has_reached(accepted.at));
        if is_accepted {
            let stopped =
                |client: &ClientAttempt| client.crashed_at.is_some() || client.aborted.is_some();
            let is_spared = run.first_attempts.len() == 2
                && (run.first_late_rejection().is_some() || run.first_attempts.iter().any(stopped));
            return (is_victim || is_spared).then(|| SpeechBubble {
                is_minor: !is_victim,
                ..bubble(BubbleKind::WriteAccepted)
            });
        }
        (acquired <= now && now < client.hold_ended_at).then(|| bubble(BubbleKind::HoldsLock))
    }

    /// Returns whether to show, at the current playback position, that a client has lost the lock
    /// without noticing.
    fn is_unaware_of_loss(&self, client: &ClientAttempt) -> bool {
        let Some(lost) = client.lock_lost_at.filter(|&lost| self.has_reached(lost)) else {
            return false;
        };
        let matters = client.write_sent_at.is_none_or(|sent| sent > lost)
            || client.hold_ended_at.since(lost) > Duration::from_millis(300);
        let resumes = client.pauses.iter().map(|pause| pause.to).filter(|&to| to > lost);
        let resumed_at = resumes.min().unwrap_or(client.hold_ended_at).min(client.hold_ended_at);
        matters && self.has_reached(resumed_at)
    }

    /// Places a bubble next to the client's bar or, failing that, above the end of the bar.
    fn place_bubble(&mut self, speech: &SpeechBubble) {
        let lane = self.lanes.client(speech.client);
        let client = self.run.attempt_at(speech.client, speech.attempt_start);
        let color = if speech.is_wrong { ColorRole::Danger } else { ColorRole::Muted };
        let size = self.font_size - 1;
        let height = (lane.height - 2.0).min(26.0);
        let width_of = |text: &str| text_width(text, size, true) + 14.0;
        let stuck = self.run.trace.outcome.waiting.contains(&speech.client);
        if client.acquired_at.is_none() && stuck && self.has_reached(self.run.end) {
            let width = width_of(labels::bubble_text(speech.kind)[0]);
            let area = Rect::new(
                self.right - width,
                lane.middle() - height / 2.0,
                self.right,
                lane.middle() + height / 2.0,
            );
            if self.space.is_free(area, ObstacleKind::Line) {
                self.space.reserve(area, ObstacleKind::Solid);
                self.draw_bubble(area, labels::bubble_text(speech.kind)[0], ColorRole::Danger);
            }
            return;
        }
        let end = if client.acquired_at.is_none() {
            client.aborted.map_or(self.left, |(at, _)| self.visible_x(at))
        } else {
            self.visible_x(client.hold_ended_at) + if client.aborted.is_some() { 4.0 } else { 0.0 }
        };
        for text in labels::bubble_text(speech.kind) {
            let (left, top) = (end + 10.0, lane.middle() - height / 2.0);
            let area = Rect::new(left, top, left + width_of(text), top + height);
            // The area ahead of the playhead is still empty, so the bubble may cover it.
            let is_ahead = end > self.playhead_x() - 2.0;
            if area.right <= self.right + 1.0
                && (is_ahead || self.space.is_free(area, ObstacleKind::Line))
            {
                self.space.reserve(
                    Rect::new(left - 6.0, top, area.right, area.bottom),
                    ObstacleKind::Solid,
                );
                self.draw_bubble(area, text, color);
                let tip = Point::new(end + 4.0, lane.middle());
                let [upper, lower] =
                    [Point::new(left + 1.2, tip.y - 5.0), Point::new(left + 1.2, tip.y + 5.0)];
                self.polygon(Layer::Top, [upper, tip, lower], Style::fill(ColorRole::Background));
                return self.path(Layer::Top, &[upper, tip, lower], Stroke::new(color, 1.5));
            }
        }
        if !speech.is_minor {
            self.place_bubble_above(lane, speech, end, color);
        }
    }

    fn place_bubble_above(
        &mut self,
        lane: Lane,
        speech: &SpeechBubble,
        end: f64,
        color: ColorRole,
    ) {
        let height = (self.lanes.sizes.gap - 6.0).min(f64::from(self.font_size) * 4.0 / 3.0);
        let top = lane.top - height - 6.0;
        let tip = (end - 3.0).max(self.left + 12.0).min(self.right - 12.0);
        for text in labels::bubble_text(speech.kind) {
            let width = text_width(text, self.font_size - 1, true) + 14.0;
            let max_left = self.right - width;
            for left in [end - width / 2.0, end - 16.0, end - width + 6.0] {
                let left = left.max(self.left).min(max_left);
                let area = Rect::new(left, top, left + width, top + height);
                let covers_tip = tip - 5.0 >= left && tip + 5.0 <= left + width;
                if !covers_tip || !self.space.is_free(area, ObstacleKind::Line) {
                    continue;
                }
                self.space.reserve(
                    Rect::new(left, top, area.right, area.bottom + 5.0),
                    ObstacleKind::Solid,
                );
                self.draw_bubble(area, text, color);
                let y = top + height;
                let corners = [
                    Point::new(tip - 5.0, y - 1.0),
                    Point::new(tip, y + 5.0),
                    Point::new(tip + 5.0, y - 1.0),
                ];
                self.polygon(Layer::Top, corners, Style::fill(ColorRole::Background));
                return self.path(Layer::Top, &corners, Stroke::new(color, 1.5));
            }
        }
    }

    fn draw_bubble(
        &mut self,
        Rect { left, top, right, bottom }: Rect,
        text: &str,
        color: ColorRole,
    ) {
        let style = Style::fill(ColorRole::Background).with_stroke(color, 1.5);
        self.round_rect(
            Layer::Top,
            Point::new(left, top),
            Size::new(right - left, bottom - top),
            6.0,
            style,
        );
        let middle = Point::new((left + right) / 2.0, (top + bottom) / 2.0);
        self.centered_text(Layer::Top, middle, text, self.font_size - 1, ColorRole::Foreground);
    }
}
