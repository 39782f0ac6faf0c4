//! Marks the instantaneous events on a client's lane.

use locksim_analysis::run::{ClientAttempt, ClockChange, DelayedMessage, Interval, NEVER};
use locksim_model::event::{AbortReason, MessageTopic};
use locksim_model::{ClientId, Route, Time};

use crate::diagram::collision::LabelAnchor;
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, circle, first_label, informative_label, longest_label, rect, solid,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::icons;
use crate::diagram::timeline::label::{Label, SMALL_FONT_SIZE};
use crate::diagram::timeline::lanes::Lane;
use crate::text::labels;
use crate::text::labels::LabelVariants;

/// The width of the mark at which a client aborts, in pixels.
pub const ABORT_WIDTH: f64 = 4.0;

pub fn client_events(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Drawing {
    let mut drawing = Drawing::default();
    for message in &client.delayed_messages {
        drawing += message_fault(frame, lane, client.id, message);
    }
    drawing += missed_renewal(frame, lane, client);
    for change in &client.clock_changes {
        drawing += clock_change(frame, lane, client.id, change);
    }
    // Jobs and leaders check often, so only a check immediately before a pause is marked.
    for &at in &client.lease_checks {
        if !frame.run.is_recurring() || client.is_paused(at) {
            drawing += lease_check(frame, lane, client, at);
        }
    }
    drawing + exit(frame, lane, client) + restart(frame, lane, client)
}

/// Marks a dropped message with a cross and a delayed one with a ring, on the edge of the lane that faces the other party.
fn message_fault(frame: &Frame, lane: Lane, client: ClientId, delayed: &DelayedMessage) -> Drawing {
    let (y, rows) = match delayed.route {
        Route::ToService(_) | Route::FromService(_) => (lane.top, [lane.above(), lane.below()]),
        Route::ToStorage | Route::FromStorage => (lane.bottom(), [lane.below(), lane.above()]),
    };
    let center = Point::new(frame.icon_x(delayed.at, 5.0), y);
    let icon = match delayed.delay {
        Some(_) => icons::ring(center, 4.0),
        None => icons::cross(center, 4.5, Stroke::new(ColorRole::Foreground, 2.5)),
    };
    let texts = labels::delayed_message(client, delayed, frame.run.setup());
    icon.since(frame, delayed.at)
        + solid(Rect { bottom: y + 1.0, ..Rect::around(center, 6.0, 6.0) })
        + icon_label(frame, texts, center.x, rows, delayed.at)
}

/// Marks a missed renewal with a cross on the lane's top edge.
fn missed_renewal(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let due = frame.run.missed_renewal(client)?;
    let (x, y) = (frame.icon_x(due, 7.0), lane.top);
    let icon = icons::cross(Point::new(x, y), 5.5, Stroke::new(ColorRole::Background, 6.0))
        + icons::loss(Point::new(x, y));
    let missed = Label::floating(
        frame,
        labels::missed_renewal(),
        LabelAnchor::Start(x),
        lane.above(),
        ColorRole::Danger,
    )
    .since(due)
    .max_offset(24.0)
    .sized(13);
    Some(
        icon.since(frame, due)
            + solid(Rect::new(x - 7.0, y - 6.0, x + 7.0, y + 4.0))
            + first_label(Priority::Fault, missed.either_side(x - 11.0, x + 11.0)),
    )
}

fn clock_change(frame: &Frame, lane: Lane, client: ClientId, change: &ClockChange) -> Drawing {
    let center = Point::new(frame.icon_x(change.at, 7.0), lane.top);
    let texts = labels::clock_change(client, change);
    icons::clock(center).since(frame, change.at)
        + solid(Rect::around(center, 8.0, 8.0))
        + icon_label(frame, texts, center.x, [lane.above(), lane.below()], change.at)
}

/// Labels the icon of a fault at `x`, on either side of it and at either of two heights.
fn icon_label(frame: &Frame, texts: LabelVariants, x: f64, rows: [f64; 2], since: Time) -> Drawing {
    let name = Label::floating(frame, texts, LabelAnchor::Start(x), rows[0], ColorRole::Foreground)
        .since(since)
        .max_offset(80.0)
        .sized(frame.row_font_size());
    let mut places = name.either_side(x - 12.0, x + 12.0);
    places.extend(name.at_y(rows[1]).either_side(x - 12.0, x + 12.0));
    longest_label(Priority::Fault, &places)
}

/// Draws a check mark where a client checks its lease and finds it valid.
fn lease_check(frame: &Frame, lane: Lane, client: &ClientAttempt, at: Time) -> Drawing {
    let center = Point::new(frame.icon_x(at, 7.0), lane.top);
    let anchor = LabelAnchor::Beside(center.x - 12.0, center.x + 12.0);
    let valid = Label::floating(
        frame,
        labels::check_passed(client.id, frame.run.setup()),
        anchor,
        lane.above(),
        ColorRole::Foreground,
    );
    // Below the lock, the label must not extend to where the lease has expired.
    let expiry = client.tenure.map(|index| frame.run.tenures[index].lease_expired_at);
    let lost = client.lock_lost_at.and(expiry).filter(|&lost| lost > at).unwrap_or(NEVER);
    let valid = valid.since(at).max_offset(28.0).sized(frame.row_font_size());
    let places = vec![valid.clone().between(frame.left, frame.x(lost)), valid.at_y(lane.below())];
    icons::check_mark(center).since(frame, at)
        + solid(Rect::around(center, 8.0, 8.0))
        + informative_label(Priority::Fault, places)
}

/// Draws a cross where a client crashes or shuts down, and a gray bar until it restarts.
fn exit(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let at = client.crashed_at.or(client.shut_down_at)?;
    let color = ColorRole::Foreground;
    let center = Point::new(frame.x(at) + 9.0, lane.middle());
    let anchor = LabelAnchor::Start(center.x + 13.0);
    let beside =
        Label::floating(frame, labels::client_exit(frame.run, client), anchor, center.y, color)
            .since(at)
            .max_offset(30.0);
    let above = beside.clone().at_y(lane.above()).sized(13);
    let cross = icons::cross(center, 7.0, Stroke::new(color, 3.5));
    let obstacle = solid(Rect::around(center, 8.0, 8.0));
    let Some(restart) = frame.run.restart_after(client) else {
        let plate = rect(
            Layer::Message,
            Rect::around(center, 9.0, 10.0),
            Style::fill(ColorRole::Background),
        );
        return Some(
            (plate + cross).since(frame, at)
                + obstacle
                + first_label(Priority::Fault, vec![beside, above]),
        );
    };

    let style =
        Style::fill(ColorRole::Surface).with_dashed_stroke(ColorRole::Muted, 1.0, (3.0, 3.0));
    let down = frame.visible_area(lane.inset(1.0), Interval { from: at, to: restart });
    // The new process needs the rest of the lane.
    let inside = beside.between(center.x, frame.x(restart) - 2.0).on(ColorRole::Surface);
    let below = above.clone().at_y(lane.below());
    Some(
        (rect(Layer::Background, down, style) + cross).since(frame, at)
            + obstacle
            + first_label(Priority::Fault, vec![inside, above, below]),
    )
}

/// Marks the start of a client's new process on the upper edge of its lane.
fn restart(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let at = client.restarted_at?;
    let center = Point::new(frame.icon_x(at, 7.0), lane.top);
    let texts = labels::client_restart(client.id);
    Some(
        icons::restart(center).since(frame, at)
            + solid(Rect::around(center, 8.0, 8.0))
            + icon_label(frame, texts, center.x, [lane.above(), lane.below()], at),
    )
}

/// Draws a ring where a client fails to acquire the lock and skips the job.
pub fn skip(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let at = client.skipped_at?;
    let center = Point::new(frame.x(at).max(frame.left + 4.0), lane.middle());
    let style = Style::fill(ColorRole::Background)
        .with_stroke(ColorRole::Client(client.id, Shade::Outline), 2.0);
    let mut drawing = circle(Layer::Marker, center, 4.0, style).since(frame, at)
        + solid(Rect::around(center, 5.0, 5.0));
    if frame.run.is_featured(at) {
        drawing += skip_label(frame, lane, client, at, center);
    }
    Some(drawing)
}

/// Labels the ring at `center`, where a client skips the job.
fn skip_label(
    frame: &Frame,
    lane: Lane,
    client: &ClientAttempt,
    at: Time,
    center: Point,
) -> Drawing {
    let is_denied = frame.run.failed_messages(client, MessageTopic::Request).next().is_none();
    let holder = match frame.run.tenure_at(at) {
        Some(tenure) if is_denied && tenure.client != client.id => Some(tenure.client),
        _ => None,
    };

    let anchor = LabelAnchor::Start(center.x + 9.0);
    let name =
        Label::floating(frame, labels::skipped_job(holder), anchor, center.y, ColorRole::Muted);
    let beside = name.since(at).max_offset(4.0).regular();
    let below = beside
        .clone()
        .at_y(lane.bottom() + 1.0)
        .anchored(LabelAnchor::Start(center.x - 4.0))
        .sized(SMALL_FONT_SIZE);

    let mut places = vec![beside.between(center.x, frame.idle_until_x(client, at) - 4.0)];
    if client.started_at == Time::ZERO {
        places.push(Label { texts: labels::skipped_job(None), ..below });
    }
    first_label(Priority::Optional, places)
}

pub fn abort(
    frame: &Frame,
    lane: Lane,
    client: &ClientAttempt,
    at: Time,
    reason: AbortReason,
) -> Drawing {
    let x = frame.x(at) - 1.0;
    let color = ColorRole::Foreground;
    let mark =
        rect(Layer::Marker, lane.inset(-4.0).between(x, x + ABORT_WIDTH), Style::fill(color));
    // During playback, a speech bubble says the same as the label.
    if frame.now().is_some() {
        return mark;
    }

    let texts = labels::abort(frame.run, client, reason);
    let area = lane.between(x + 3.0, frame.idle_until_x(client, at) + 2.0);
    let name = Label::in_bar(frame, texts, area, color).max_offset(3.0).on(ColorRole::Background);
    let small = name.clone().sized(SMALL_FONT_SIZE).regular();
    let below = small.clone().at_y(lane.below()).between(frame.left, frame.right).max_offset(48.0);
    mark + first_label(Priority::Detail, vec![name, small, below])
}
