//! Draws the clients' speech bubbles, which appear only during playback.

use locksim_analysis::run::ClientAttempt;
use locksim_model::event::AbortReason;
use locksim_model::{ClientId, Duration, Time};

use crate::diagram::collision::ObstacleKind;
use crate::diagram::geometry::{Point, Rect, Within as _};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style, Text};
use crate::diagram::timeline::drawing::{
    Candidate, Drawing, Layer, Priority, line, polygon, request, round_rect, solid, text,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::lanes::Lane;
use crate::diagram::timeline::options::Layout;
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

pub fn speech_bubbles(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    if !frame.options.has_speech_bubbles {
        return drawing;
    }
    let Some(now) = frame.now() else { return drawing };
    if frame.options.layout == Layout::Sidebar || frame.run.workload().is_scheduled() {
        return drawing;
    }

    let victims = frame.run.lost_writes(Time::NEVER);
    for client in frame.visible_attempts() {
        // Once a client retries, only its latest attempt gets a bubble.
        let supersedes = |later: &ClientAttempt| {
            later.id == client.id
                && later.started_at > client.started_at
                && frame.has_reached(later.started_at)
        };
        if frame.run.later_attempts.iter().any(supersedes) {
            continue;
        }
        // Bubbles about writes refer to a file, so omit them for other resources.
        let applies = |speech: &SpeechBubble| {
            frame.options.protects.is_none()
                || !matches!(speech.kind, BubbleKind::WriteAccepted | BubbleKind::WriteRejected)
        };
        if let Some(speech) = choose_bubble(frame, client, now).filter(applies) {
            let priority =
                if victims.contains(&client.id) { Priority::Conflict } else { Priority::Detail };
            drawing += request(priority, bubble_candidates(frame, &speech));
        }
    }
    drawing
}

fn choose_bubble(frame: &Frame, client: &ClientAttempt, now: Time) -> Option<SpeechBubble> {
    let run = frame.run;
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
            .filter(|&(at, _)| client.write_reply_at == Some(at) && frame.has_reached(at))?;
        return Some(bubble(if is_accepted {
            BubbleKind::WriteAccepted
        } else {
            BubbleKind::WriteRejected
        }));
    }

    let is_stuck = run.trace.outcome.waiting.contains(&client.id) && frame.has_reached(run.end);
    let Some(acquired) = client.acquired_at.filter(|&acquired| frame.has_reached(acquired)) else {
        if frame.options.playhead.is_some_and(|playhead| playhead.is_intro) {
            return Some(bubble(match client.id {
                ClientId::A if run.is_recurring() => BubbleKind::WantsToLead,
                ClientId::A => BubbleKind::WantsToWrite,
                _ => BubbleKind::AlsoWantsLock,
            }));
        }
        let aborted = client.aborted.filter(|&(at, _)| frame.has_reached(at));
        return match aborted {
            Some((_, reason)) if reason.was_waiting() => Some(bubble(BubbleKind::StopsWaiting)),
            None if is_stuck => Some(bubble(BubbleKind::StillWaiting)),
            Some(_) | None => None,
        };
    };

    let hangs = client.hangs.iter().any(|hang| hang.contains(now));
    if hangs || client.crashed_at.or(client.shut_down_at).is_some_and(|at| frame.has_reached(at)) {
        return None;
    }
    if client.is_paused(now) {
        return Some(bubble(BubbleKind::Paused));
    }
    if let Some((_, reason)) = client.aborted.filter(|&(at, _)| frame.has_reached(at)) {
        return Some(bubble(match reason {
            AbortReason::SteppedDown => BubbleKind::StepsDown,
            AbortReason::AttemptsExhausted | AbortReason::RequestFailed => BubbleKind::StopsWaiting,
            AbortReason::StorageTimeout => BubbleKind::WriteUnacknowledged,
            AbortReason::LeaseCheckFailed
            | AbortReason::LockLost
            | AbortReason::SessionSuspended
            | AbortReason::SessionEnded => BubbleKind::Aborts,
        }));
    }

    // A client claims the lock only until it releases it.
    let is_holding = acquired <= now && now < client.hold_ended_at;
    let rejected = run.rejected_writes.iter().find(|rejected| rejected.write.client == client.id);
    if is_holding
        && rejected.is_some_and(|rejected| !rejected.is_late && frame.has_reached(rejected.at))
    {
        return Some(bubble(BubbleKind::RejectedWhileHolding));
    }
    let overlap = run.lease_overlap.as_ref().filter(|overlap| frame.has_reached(overlap.span.from));
    if is_holding && overlap.is_some_and(|overlap| overlap.clients.contains(&client.id)) {
        return Some(SpeechBubble { is_wrong: true, ..bubble(BubbleKind::HoldsLock) });
    }
    // Neither a rejected write nor a lost write ends up in the file, but the client finds out
    // only about a rejection.
    let has_reply = client.write_reply_at.is_some_and(|at| frame.has_reached(at));
    if has_reply
        && rejected.is_some_and(|rejected| Some(rejected.write.sent_at) == client.write_sent_at)
    {
        return Some(bubble(BubbleKind::WriteRejected));
    }
    let is_victim = run.lost_writes(Time::NEVER).contains(&client.id);
    if is_holding && is_unaware_of_loss(frame, client) {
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
    let is_accepted = run.accepted_writes.iter().any(|accepted| {
        accepted.write.sender() == client.process() && frame.has_reached(accepted.at)
    });
    if is_accepted {
        let stopped =
            |client: &ClientAttempt| client.crashed_at.is_some() || client.aborted.is_some();
        let is_spared = run.first_attempts.len() == 2
            && (run.first_late_rejection().is_some() || run.first_attempts.iter().any(stopped));
        if is_victim || is_spared {
            return Some(SpeechBubble {
                is_minor: !is_victim,
                ..bubble(BubbleKind::WriteAccepted)
            });
        }
    } else if is_holding {
        return Some(bubble(BubbleKind::HoldsLock));
    }
    None
}

/// Returns whether to show, at the current playback position, that a client has lost the lock
/// without noticing.
fn is_unaware_of_loss(frame: &Frame, client: &ClientAttempt) -> bool {
    let Some(lost) = client.lock_lost_at.filter(|&lost| frame.has_reached(lost)) else {
        return false;
    };
    client.write_sent_at.is_none_or(|sent| sent > lost)
        || client.hold_ended_at.since(lost) > Duration::from_millis(300)
}

/// Returns a bubble next to the client's bar and, failing that, above the end of the bar.
fn bubble_candidates(frame: &Frame, speech: &SpeechBubble) -> Vec<Candidate> {
    let lane = frame.lanes.client(speech.client);
    let client = frame.run.attempt_at(speech.client, speech.attempt_start);
    let color = if speech.is_wrong { ColorRole::Danger } else { ColorRole::Muted };
    let row = lane.inset((lane.height - 26.0).max(2.0) / 2.0);
    let texts = labels::bubble_text(speech.kind);
    let width_of = |text: &str| text_width(text, frame.font_size() - 1, true) + 14.0;
    let stuck = frame.run.trace.outcome.waiting.contains(&speech.client);
    if client.acquired_at.is_none() && stuck && frame.has_reached(frame.run.end) {
        let area = row.between(frame.right - width_of(texts[0]), frame.right);
        let drawing = solid(area) + bubble_box(frame, area, texts[0], ColorRole::Danger);
        return vec![drawing.if_free(area, ObstacleKind::Line)];
    }

    let end = if client.acquired_at.is_none() {
        client.aborted.map_or(frame.left, |(at, _)| frame.visible_x(at))
    } else {
        frame.visible_x(client.hold_ended_at) + if client.aborted.is_some() { 4.0 } else { 0.0 }
    };
    let tail = |corners: [Point; 3]| {
        polygon(Layer::Top, &corners, Style::fill(ColorRole::Background))
            + line(Layer::Top, &corners, Stroke::new(color, 1.5))
    };
    let mut candidates = Vec::new();
    for text in texts {
        let area = row.between(end + 10.0, end + 10.0 + width_of(text));
        if area.right > frame.right + 1.0 {
            continue;
        }
        let tip = Point::new(end + 4.0, lane.middle());
        let drawing = solid(Rect { left: tip.x, ..area })
            + bubble_box(frame, area, text, color)
            + tail([tip.offset(7.2, -5.0), tip, tip.offset(7.2, 5.0)]);
        // The area ahead of the playhead is still empty, so the bubble may cover it.
        if end > frame.playhead_x() - 2.0 {
            return vec![Candidate::Fallback(drawing)];
        }
        candidates.push(drawing.if_free(area, ObstacleKind::Line));
    }
    if speech.is_minor {
        return candidates;
    }

    let height = (frame.lanes.sizes.gap - 6.0).min(f64::from(frame.font_size()) * 4.0 / 3.0);
    let row = Lane { top: lane.top - height - 6.0, height };
    let tip =
        Point::new((end - 3.0).within(frame.left + 12.0, frame.right - 12.0), row.bottom() + 5.0);
    for text in texts {
        let width = width_of(text);
        for left in [end - width / 2.0, end - 16.0, end - width + 6.0] {
            let left = left.within(frame.left, frame.right - width);
            let area = row.between(left, left + width);
            if tip.x - 5.0 >= left && tip.x + 5.0 <= area.right {
                let drawing = solid(Rect { bottom: tip.y, ..area })
                    + bubble_box(frame, area, text, color)
                    + tail([tip.offset(-5.0, -6.0), tip, tip.offset(5.0, -6.0)]);
                candidates.push(drawing.if_free(area, ObstacleKind::Line));
            }
        }
    }
    candidates
}

fn bubble_box(frame: &Frame, area: Rect, content: &str, color: ColorRole) -> Drawing {
    let style = Style::fill(ColorRole::Background).with_stroke(color, 1.5);
    let content =
        Text::centered(content, area.center(), frame.font_size() - 1, ColorRole::Foreground);
    round_rect(Layer::Top, area, 6.0, style) + text(Layer::Top, content)
}
