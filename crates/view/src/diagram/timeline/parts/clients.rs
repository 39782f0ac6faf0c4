//! Draws the client lanes: what each client does, and what it believes.

use locksim_analysis::run::{ClientAttempt, HolderActivity, Interval, NEVER, StaleHolderReason};
use locksim_model::Time;
use locksim_model::activity::{Activity, Blocker};

use super::client_events::{ABORT_WIDTH, abort, client_events, skip};
use crate::diagram::collision::LabelAnchor;
use crate::diagram::geometry::{Point, Rect, Within as _};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, bar_label, dotted_line, first_label, label, line, rect, round_rect,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::{Label, SMALL_FONT_SIZE};
use crate::diagram::timeline::lanes::Lane;
use crate::text::labels;
use crate::text::labels::BubbleKind;
use crate::text::library::renewer_name;

pub fn clients(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    let mut aborts = Vec::new();
    for client in frame.visible_attempts() {
        let lane = frame.lanes.client(client.id);
        drawing += late_timer(frame, lane, client);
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
            + client_events(frame, lane, client);
        if let Some((at, reason)) = client.aborted.filter(|&(at, _)| frame.has_reached(at)) {
            // A standby can abort thousands of times, so each position gets only one mark.
            let position = (client.id, (frame.x(at) / ABORT_WIDTH) as i32);
            if !aborts.contains(&position) {
                aborts.push(position);
                drawing += abort(frame, lane, client, at, reason);
            }
        }
    }
    drawing
}

/// Says by how much a client's timer fires after the first one, if that lets it run the job.
fn late_timer(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let runs_job = client.period.is_some() && client.acquired_at.is_some();
    if !runs_job || client.started_at != Time::ZERO {
        return None;
    }

    let setup = frame.run.setup();
    let skew = Interval { from: setup.first_start(), to: setup.clients[client.id].start };
    let texts = labels::late_timer(skew.duration());
    let area = frame.area(lane, skew);
    let late = Label::in_bar(frame, texts, area, ColorRole::Foreground)
        .anchored(LabelAnchor::End(area.right))
        .since(skew.to);
    Some(bar_label(Priority::Fault, late.regular()))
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
    let from = frame.x(requested);
    let to = frame.x(end);
    if to - from <= 12.0 {
        return None;
    }

    let color = ColorRole::Client(client.id, Shade::Outline);
    let dots = dotted_line(from + 2.0, frame.visible_x(end) - 2.0, lane.middle(), color);
    // Only a magnified axis shows the round trips of a request, which are not worth a label.
    if end.since(requested) <= frame.run.setup().max_latency() * 4 {
        return Some(dots);
    }
    let is_blocked = end == NEVER
        && frame.is_decided(end)
        && frame.run.trace.outcome.waiting.contains(&client.id);
    if is_blocked {
        return Some(dots + blocked(frame, lane.between(from, to)));
    }

    let has_ended = frame.has_reached(end) && end != NEVER;
    let duration = if has_ended { Some(end.since(requested)) } else { None };
    let mut texts = labels::waiting_client(duration);
    if has_ended && waits_for_old_lock(frame, client, Interval { from: requested, to: end }) {
        texts.insert(0, labels::waiting_for_old_lock());
    }
    let waiting = Label::in_bar(frame, texts, lane.between(from, to), ColorRole::Muted)
        .anchored(LabelAnchor::Start(from + 16.0));
    Some(dots + label(Priority::Optional, waiting.regular().on_plate(ColorRole::Background)))
}

/// Returns whether the only holder that blocks a new process during `wait` is its own predecessor.
fn waits_for_old_lock(frame: &Frame, client: &ClientAttempt, wait: Interval) -> bool {
    let activities = frame.run.trace.causes.activities_in(client.id, wait);
    let mut holders = activities.filter_map(|own| match own.activity {
        Activity::Waiting(Blocker::Holder(holder)) => Some(holder),
        _ => None,
    });
    client.restarted_at.is_some()
        && holders.next() == Some(client.id)
        && holders.all(|holder| holder == client.id)
}

/// Labels a wait that never ends. The label is far to the right, where no write crosses the lane.
fn blocked(frame: &Frame, mut area: Rect) -> Drawing {
    let anchor = LabelAnchor::Middle(area.right - area.width() / 4.0);
    if frame.now().is_some() {
        let bubble = labels::bubble_text(BubbleKind::StillWaiting)[0];
        area.right -= text_width(bubble, frame.font_size() - 1, true) + 24.0;
    }
    let blocked = Label::in_bar(frame, labels::blocked_client(), area, ColorRole::Foreground);
    label(Priority::Fault, blocked.anchored(anchor).on_plate(ColorRole::Background))
}

/// Draws a solid bar while a client holds the lock. The bar continues as a dashed red outline
/// while the client wrongly believes that it still holds the lock.
fn hold(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let acquired = client.acquired_at.filter(|&at| frame.has_reached(at))?;
    let from = frame.x(acquired);
    let lost = frame.visible_x(client.lock_lost_at.unwrap_or(client.hold_ended_at));
    let held = lane.between(from, lost.max(from + 3.0));
    let mut drawing = round_rect(Layer::Bar, held, 3.0, Style::holder(client.id));

    let done = frame.visible_x(client.hold_ended_at);
    if done - lost > 0.5 {
        let style = Style::fill(ColorRole::Client(client.id, Shade::Faint));
        let style = style.with_dashed_stroke(ColorRole::Danger, 2.0, (5.0, 4.0));
        drawing += rect(Layer::Bar, lane.inset(1.0).between(lost, done), style);
    }
    Some(drawing)
}

fn pause(frame: &Frame, lane: Lane, client: &ClientAttempt, pause: Interval) -> Drawing {
    let from = frame.x(pause.from);
    let to = frame.visible_x(pause.to);
    // A paused client's bar is tinted while it holds the lock, and faint otherwise.
    let held_until = if client.acquired_at.is_some() {
        client.lock_lost_at.unwrap_or(client.hold_ended_at)
    } else {
        Time::ZERO
    };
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

    let to = frame.bound_x(Some(pause.to));
    let duration = if frame.is_decided(pause.to) { Some(pause.duration()) } else { None };
    let texts = labels::paused_client(duration);
    // Leave space for a second label, which says what the client believes.
    let lost = frame.bound_x(client.lock_lost_at).min(to);
    let end = if lost - from > 100.0 && to - lost > 110.0 { lost } else { to };
    let paused = Label::in_bar(frame, texts, lane.between(from, end), ColorRole::Foreground)
        .anchored(LabelAnchor::Start(from + 12.0))
        .on_plate(color(Shade::Faint));
    let tight = paused.tight().transparent();
    bar + first_label(Priority::Fault, vec![paused.with_snowflake(client.id), tight])
}

fn hatching(area: Rect, color: ColorRole) -> Drawing {
    let mut drawing = Drawing::default();
    let slant = area.height() * 0.5;
    let mut x = area.left + 3.0;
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
    let renewer = renewer_name(frame.run.params());

    let mut drawing = Drawing::default();
    for hang in &client.hangs {
        let renews = client.renewals.iter().any(|at| hang.contains(*at));
        let texts = labels::hung_client(if renews { Some(renewer) } else { None });
        drawing += hollow_bar(Interval { to: hang.to.min(client.hold_ended_at), ..*hang }, texts);
    }
    if let Some(from) = client.leaked_at
        && let Some(tenure) = client.tenure
    {
        let exit = client.crashed_at.or(client.shut_down_at);
        let to =
            frame.run.tenures[tenure].span.to.min(exit.unwrap_or(client.finished_at)).max(from);
        drawing += hollow_bar(Interval { from, to }, labels::leaked_lock(renewer));
    }
    drawing
}

/// Labels what a client does while it holds the lock.
fn activity(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let acquired = client.acquired_at?;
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
    let from = match client.write_sent_at {
        Some(sent) if activity == HolderActivity::AwaitingReply => frame.x(active_from.max(sent)),
        _ => frame.x(active_from),
    };
    let to = frame.x(active_until);
    let texts = labels::holder_activity(activity);
    let color = ColorRole::Client(client.id, Shade::Text);
    Some(bar_label(Priority::Routine, Label::in_bar(frame, texts, lane.between(from, to), color)))
}

/// Labels what a client believes after it has lost the lock.
fn belief(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let lost = client.lock_lost_at?;
    if !client.hangs.is_empty() {
        return None;
    }

    let reason = match frame.run.stale_holder_reason(client) {
        StaleHolderReason::IgnoresLoss if !frame.is_decided(client.hold_ended_at) => {
            StaleHolderReason::Unaware
        }
        reason => reason,
    };
    let texts = labels::stale_holder(reason);
    let end = if frame.may_reserve(client.hold_ended_at) { client.hold_ended_at } else { NEVER };
    let from = frame.x(lost);
    let to = frame.x(end);

    let large = Label::in_bar(frame, texts, lane.between(from + 3.0, to), ColorRole::Danger);
    let fill = ColorRole::Client(client.id, Shade::Faint);
    let is_hatched = client.pauses.iter().any(|pause| pause.to > lost);
    let large = if is_hatched { large.on_plate(fill) } else { large.on(fill) };
    // The label's plate is wider than its text, and must not cover the label of the pause.
    let margin = if is_hatched { 4.0 } else { 0.0 };
    let small =
        large.clone().sized(SMALL_FONT_SIZE).margin(margin).between(from + 4.0, to - 5.0).regular();
    let fact = Label { texts: labels::lock_lost(), ..small };
    // During playback, a speech bubble needs the space above the bar.
    let has_room_above = frame.now().is_none() && to - from > 5.0;
    if !has_room_above {
        return Some(first_label(Priority::Detail, vec![large, small, fact]));
    }

    // Between two lanes, the label has to say whose belief it is.
    let texts = labels::stale_holder_with_subject(client.id, reason);
    let above = Label { texts, ..small }
        .at_y(lane.above())
        .between(from + 6.0, frame.next_attempt_x(client))
        .max_offset(20.0)
        .margin(10.0)
        .on(ColorRole::Background);
    Some(first_label(Priority::Detail, vec![large, small, above, fact]))
}
