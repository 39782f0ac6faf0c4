//! Draws the client lanes: what each client does, and what it believes.

use locksim_analysis::run::{ClientAttempt, HolderActivity, Interval, NEVER};
use locksim_model::Time;

use super::client_events::{ABORT_WIDTH, abort, client_events, skip};
use crate::diagram::collision::{LabelAnchor, ObstacleKind};
use crate::diagram::geometry::{Point, Rect, Within as _};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, dotted_line, first_label, horizontal, label, line, obstacle, rect,
    round_rect, vertical,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::{Icon, Label};
use crate::diagram::timeline::lanes::Lane;
use crate::diagram::timeline::options::Layout;
use crate::text::labels;
use crate::text::labels::BubbleKind;

pub fn clients(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    let mut aborts = Vec::new();
    for client in frame.visible_attempts() {
        let lane = frame.lanes.client(client.id);
        drawing += wait(frame, lane, client);
        drawing += hold(frame, lane, client);
        for span in client.pauses.iter().filter(|span| frame.has_reached(span.from)) {
            let to = span.to.min(client.crashed_at.unwrap_or(NEVER));
            drawing += pause(frame, lane, client, Interval { to, ..*span });
        }
        drawing += hangs(frame, lane, client)
            + skip(frame, lane, client)
            + activity(frame, lane, client)
            + belief(frame, lane, client)
            + partitions(frame, lane, client)
            + client_events(frame, lane, client);
        if let Some((at, reason)) = client.aborted.filter(|&(at, _)| frame.has_reached(at)) {
            // A standby can abort thousands of times, so each position gets only one mark.
            let position = (client.id, (frame.x(at) / ABORT_WIDTH) as i32);
            if !aborts.contains(&position) {
                aborts.push(position);
                drawing += abort(frame, lane, at, reason);
            }
        }
    }
    drawing
}

/// Draws a dotted line while a client waits for the lock.
fn wait(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let requested = client.requested_at.filter(|&at| frame.has_reached(at))?;
    let aborted_at = client.aborted.map(|(at, _)| at);
    let end =
        [client.acquired_at, client.crashed_at, client.shut_down_at, client.skipped_at, aborted_at]
            .into_iter()
            .flatten()
            .min()
            .unwrap_or(NEVER);
    let (from, to) = (frame.x(requested), frame.x(end));
    if to - from <= 12.0 {
        return None;
    }
    let color = ColorRole::Client(client.id, Shade::Outline);
    let dots = dotted_line(from + 2.0, frame.visible_x(end) - 2.0, lane.middle(), color);
    // Only a magnified axis shows the round trip of a request, which is not worth a label.
    if end.since(requested) <= frame.run.setup().max_latency() * 2 {
        return Some(dots);
    }
    let is_stuck = end == NEVER && frame.run.trace.outcome.waiting.contains(&client.id);
    let (priority, waiting) = if is_stuck {
        let texts = labels::blocked_client(
            client.first_full_partition().is_some(),
            frame.run.setup().service.kind(),
        );
        let bubble = text_width(
            labels::bubble_text(BubbleKind::StillWaiting)[0],
            frame.font_size() - 1,
            true,
        ) + 24.0;
        (
            Priority::Fault,
            Label::in_bar(frame, texts, lane.between(from, to - bubble), ColorRole::Foreground),
        )
    } else {
        let texts = labels::waiting_client(
            (frame.has_reached(end) && end != NEVER).then(|| end.since(requested)),
        );
        (
            Priority::Optional,
            Label::in_bar(frame, texts, lane.between(from, to), ColorRole::Muted).regular(),
        )
    };
    Some(
        dots + label(
            priority,
            waiting.anchored(LabelAnchor::Start(from + 16.0)).on(ColorRole::Background),
        ),
    )
}

/// Draws a solid bar while a client holds the lock. The bar continues as a dashed red outline
/// while the client wrongly believes that it still holds the lock.
fn hold(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let acquired = client.acquired_at.filter(|&at| frame.has_reached(at))?;
    let (from, done) = (frame.x(acquired), frame.visible_x(client.hold_ended_at));
    let lost = frame.visible_x(client.lock_lost_at.unwrap_or(client.hold_ended_at));
    let held = lane.between(from, lost.max(from + 3.0));
    let stale = (done - lost > 0.5).then(|| {
        let style = Style::fill(ColorRole::Client(client.id, Shade::Faint));
        let style = style.with_dashed_stroke(ColorRole::Danger, 2.0, (5.0, 4.0));
        rect(Layer::Bar, lane.inset(1.0).between(lost, done), style)
    });
    Some(round_rect(Layer::Bar, held, 3.0, Style::holder(client.id)) + stale)
}

fn pause(frame: &Frame, lane: Lane, client: &ClientAttempt, pause: Interval) -> Drawing {
    let (from, to) = (frame.x(pause.from), frame.visible_x(pause.to));
    // A paused client's bar is tinted while it holds the lock, and faint otherwise.
    let held_until = client
        .acquired_at
        .map_or(Time::ZERO, |_| client.lock_lost_at.unwrap_or(client.hold_ended_at));
    let change = frame.visible_x(held_until.min(pause.to)).within(from, to);
    let color = |shade| ColorRole::Client(client.id, shade);
    let bar =
        rect(Layer::Bar, lane.inset(1.0).between(from, change), Style::fill(color(Shade::Paused)))
            + rect(
                Layer::Bar,
                lane.inset(2.0).between(change, to),
                Style::fill(color(Shade::Faint)),
            )
            + hatching(lane.between(from, to), color(Shade::Hatch));

    let to = frame.x(pause.to);
    let texts = labels::paused_client(pause.duration());
    // Leave space for a second label, which says what the client believes.
    let lost = client.lock_lost_at.map_or(to, |lost| frame.x(lost).min(to));
    let end = if lost - from > 100.0 && to - lost > 66.0 { lost } else { to };
    let paused = Label::in_bar(frame, texts, lane.between(from, end), ColorRole::Foreground)
        .anchored(LabelAnchor::Start(from + 12.0))
        .on(color(Shade::Faint));
    bar + label(Priority::Fault, paused.with_icon(Icon::Snowflake(client.id)))
}

fn hatching(area: Rect, color: ColorRole) -> Drawing {
    let mut drawing = Drawing::default();
    let (mut x, slant) = (area.left + 3.0, area.height() * 0.5);
    while x + slant < area.right - 1.0 {
        let ends = [Point::new(x, area.bottom - 2.0), Point::new(x + slant, area.top + 2.0)];
        drawing += line(Layer::Bar, &ends, Stroke::new(color, 1.2));
        x += 11.0;
    }
    drawing
}

/// Draws a hollow bar while a client hangs, or while its library still holds the lock after the
/// work is done.
fn hangs(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Drawing {
    let hollow_bar = |span, texts| {
        let style = Style::fill(ColorRole::Client(client.id, Shade::Faint));
        let state = Label::in_bar(frame, texts, frame.area(lane, span), ColorRole::Foreground);
        rect(Layer::Bar, frame.visible_area(lane.inset(2.0), span), style)
            + label(Priority::Fault, state)
    };
    let mut drawing = Drawing::default();
    for hang in &client.hangs {
        let texts = labels::hung_client(client.renewals.iter().any(|at| hang.contains(*at)));
        drawing += hollow_bar(Interval { to: hang.to.min(client.hold_ended_at), ..*hang }, texts);
    }
    if let Some((from, tenure)) = client.leaked_at.zip(client.tenure) {
        let to = frame.run.tenures[tenure].span.to.min(client.finished_at).max(from);
        drawing += hollow_bar(Interval { from, to }, labels::leaked_lock());
    }
    drawing
}

/// Labels what a client does while it holds the lock.
fn activity(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let (acquired, service) = (client.acquired_at?, frame.run.setup().service.kind());
    let resumes = client.pauses.iter().filter(|pause| pause.from >= acquired).map(|pause| pause.to);
    let active_from = resumes.max().unwrap_or(acquired).max(acquired);
    let active_until = client.lock_lost_at.unwrap_or(client.hold_ended_at);
    let active_until =
        client.hangs.first().map_or(active_until, |hang| active_until.min(hang.from));
    if active_from >= active_until {
        return None;
    }
    let activity = frame.run.holder_activity(client);
    // The label covers only the time for which it is true.
    let span = match (activity, client.first_full_partition(), client.write_sent_at) {
        (HolderActivity::Partitioned, Some(partition), _) => partition.span,
        (HolderActivity::AwaitingReply, _, Some(from)) => Interval { from, to: NEVER },
        _ => Interval { from: Time::ZERO, to: NEVER },
    };
    let (from, to) = (frame.x(active_from.max(span.from)), frame.x(active_until.min(span.to)));
    let texts = labels::holder_activity(activity, service);
    let color = ColorRole::Client(client.id, Shade::Text);
    Some(label(Priority::Routine, Label::in_bar(frame, texts, lane.between(from, to), color)))
}

/// Labels what a client believes after it has lost the lock.
fn belief(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let lost = client.lock_lost_at.filter(|_| client.hangs.is_empty())?;
    let texts = labels::stale_holder(frame.run.stale_holder_reason(client));
    let (from, to) = (frame.x(lost), frame.x(client.hold_ended_at));
    let large = Label::in_bar(frame, texts, lane.between(from + 3.0, to), ColorRole::Danger)
        .on(ColorRole::Client(client.id, Shade::Faint));
    let small = large.clone().sized(12).margin(0.0).between(from + 4.0, to - 5.0).regular();
    Some(first_label(Priority::Detail, vec![large, small]))
}

/// Draws a heavy line above a client while it is partitioned from the lock service.
fn partitions(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Drawing {
    let mut drawing = Drawing::default();
    let is_flat = frame.options.layout == Layout::Sidebar;
    let y = lane.top + if is_flat { 1.0 } else { -5.0 };
    for partition in client.partitions.iter().filter(|partition| partition.server.is_none()) {
        let (from, end) = (frame.x(partition.span.from), frame.x(partition.span.to));
        let (to, stroke) =
            (frame.visible_x(partition.span.to), Stroke::new(ColorRole::Foreground, 3.0));
        let cap = |x| (!is_flat).then(|| vertical(Layer::Marker, x, y - 4.0, y + 4.0, stroke));
        let lines = horizontal(Layer::Marker, from, to, y, stroke)
            + cap(from)
            + cap(to).filter(|_| partition.span.to != NEVER && to >= end - 1.0);
        drawing += lines.since(frame, partition.span.from)
            + obstacle(Rect::new(from, y - 2.0, end, y + 2.0), ObstacleKind::Line);
    }
    drawing
}
