//! Marks the instantaneous events on a client's lane.

use locksim_analysis::run::{ClientAttempt, ClockChange, DelayedMessage};
use locksim_model::event::AbortReason;
use locksim_model::{ClientId, Route, Time};

use crate::diagram::collision::LabelAnchor;
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, circle, first_label, label, rect, solid,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::icons;
use crate::diagram::timeline::label::Label;
use crate::diagram::timeline::lanes::Lane;
use crate::diagram::timeline::options::Layout;
use crate::text::labels;
use crate::text::labels::LabelVariants;

/// The width of the mark at which a client aborts, in pixels.
pub const ABORT_WIDTH: f64 = 4.0;

pub fn client_events(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Drawing {
    let mut drawing = Drawing::default();
    for message in &client.delayed_messages {
        drawing += message_fault(frame, lane, client.id, message);
    }
    drawing += failed_renewal(frame, lane, client);
    for change in &client.clock_changes {
        drawing += clock_change(frame, lane, client.id, change);
    }
    // Jobs and leaders check often, so only a check immediately before a pause is marked.
    for &at in &client.lease_checks {
        if !frame.run.is_recurring() || client.is_paused(at) {
            drawing += lease_check(frame, lane, client.id, at);
        }
    }
    drawing + exit(frame, lane, client)
}

/// Marks a dropped message with a cross and a delayed one with a ring, on the edge of the lane that faces the other party.
fn message_fault(frame: &Frame, lane: Lane, client: ClientId, delayed: &DelayedMessage) -> Drawing {
    let (y, label_offset) = match delayed.route {
        Route::ToService(_) | Route::FromService(_) => (lane.top, -11.0),
        Route::ToStorage | Route::FromStorage => (lane.bottom(), 11.0),
    };
    let center = Point::new(frame.icon_x(delayed.at, 5.0), y);
    let icon = match delayed.delay {
        Some(_) => icons::ring(center, 4.0),
        None => icons::cross(center, 4.5, Stroke::new(ColorRole::Foreground, 2.5)),
    };
    let texts = labels::delayed_message(client, delayed, frame.run.setup());
    icon.since(frame, delayed.at)
        + solid(Rect { bottom: y + 1.0, ..Rect::around(center, 6.0, 6.0) })
        + icon_label(frame, texts, center.offset(9.0, label_offset), delayed.at)
}

/// Marks a failed renewal with a cross on the lane's top edge. Its label goes above the lane
/// or, if another label is in the way, inside the client's bar.
fn failed_renewal(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let (due, cause) = frame.run.failed_renewal(client)?;
    let (x, y) = (frame.icon_x(due, 7.0), lane.top);
    let icon = icons::cross(Point::new(x, y), 5.5, Stroke::new(ColorRole::Background, 6.0))
        + icons::cross(Point::new(x, y), 4.5, Stroke::new(ColorRole::Danger, 2.5));
    let at = |anchor, y, color| {
        Label::floating(frame, labels::failed_renewal(cause), anchor, y, color)
            .max_offset(12.0)
            .sized(13)
    };
    let above = |anchor| at(anchor, y - 10.0, ColorRole::Danger).since(due);
    let right = frame.x(client.lock_lost_at.unwrap_or(client.hold_ended_at)) - 3.0;
    let inside =
        at(LabelAnchor::Start(x - 4.0), lane.middle(), ColorRole::Client(client.id, Shade::Text))
            .between(frame.left, right)
            .transparent();
    Some(
        icon.since(frame, due)
            + solid(Rect::new(x - 7.0, y - 6.0, x + 7.0, y + 5.0))
            + first_label(
                Priority::Detail,
                vec![
                    above(LabelAnchor::Start(x + 11.0)),
                    above(LabelAnchor::Beside(x - 11.0, x + 11.0)),
                    inside,
                ],
            ),
    )
}

fn clock_change(frame: &Frame, lane: Lane, client: ClientId, change: &ClockChange) -> Drawing {
    let center = Point::new(frame.icon_x(change.at, 7.0), lane.top);
    let icon = if frame.options.layout == Layout::Sidebar {
        icons::ring(center, 4.0)
    } else {
        icons::clock(center)
    };
    icon.since(frame, change.at)
        + solid(Rect::around(center, 8.0, 8.0))
        + icon_label(
            frame,
            labels::clock_change(client, change),
            center.offset(12.0, -11.0),
            change.at,
        )
}

/// Labels an icon with text that begins near `start`. The sidebar has no room for that.
fn icon_label(frame: &Frame, texts: LabelVariants, start: Point, since: Time) -> Option<Drawing> {
    let name =
        Label::floating(frame, texts, LabelAnchor::Start(start.x), start.y, ColorRole::Foreground);
    (frame.options.layout != Layout::Sidebar)
        .then(|| label(Priority::Detail, name.since(since).max_offset(60.0).sized(13).regular()))
}

/// Draws a check mark where a client checks its lease and finds it valid.
fn lease_check(frame: &Frame, lane: Lane, client: ClientId, at: Time) -> Drawing {
    let center = Point::new(frame.icon_x(at, 7.0), lane.top);
    let anchor = LabelAnchor::Beside(center.x - 12.0, center.x + 12.0);
    let valid = Label::floating(
        frame,
        labels::check_passed(client),
        anchor,
        center.y - 10.0,
        ColorRole::Foreground,
    );
    icons::check_mark(center).since(frame, at)
        + solid(Rect::around(center, 8.0, 8.0))
        + label(Priority::Fault, valid.since(at).max_offset(12.0).sized(13))
}

/// Draws a cross where a client crashes or shuts down.
fn exit(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let (at, color) = (client.crashed_at.or(client.shut_down_at)?, ColorRole::Foreground);
    let center = Point::new(frame.x(at) + 12.0, lane.middle());
    let anchor = LabelAnchor::Start(center.x + 13.0);
    let name = Label::floating(frame, labels::client_exit(client), anchor, center.y, color);
    Some(
        icons::cross(center, 7.0, Stroke::new(color, 3.5)).since(frame, at)
            + solid(Rect::around(center, 8.0, 8.0))
            + label(Priority::Fault, name.since(at).max_offset(30.0).transparent()),
    )
}

/// Draws a ring where a client fails to acquire the lock and skips the job.
pub fn skip(frame: &Frame, lane: Lane, client: &ClientAttempt) -> Option<Drawing> {
    let at = client.skipped_at?;
    let center = Point::new(frame.x(at).max(frame.left + 4.0), lane.middle());
    let style = Style::fill(ColorRole::Background)
        .with_stroke(ColorRole::Client(client.id, Shade::Outline), 2.0);
    let name = frame.run.is_featured(at).then(|| {
        let anchor = LabelAnchor::Start(center.x + 9.0);
        let name =
            Label::floating(frame, labels::skipped_job(), anchor, center.y, ColorRole::Muted);
        label(Priority::Optional, name.since(at).max_offset(4.0).regular())
    });
    Some(
        circle(Layer::Marker, center, 4.0, style).since(frame, at)
            + solid(Rect::around(center, 5.0, 5.0))
            + name,
    )
}

pub fn abort(frame: &Frame, lane: Lane, at: Time, reason: AbortReason) -> Drawing {
    let (x, color) = (frame.x(at) - 1.0, ColorRole::Foreground);
    // During playback, a speech bubble says the same.
    let name = frame.now().is_none().then(|| {
        let name = Label::in_bar(
            frame,
            labels::abort(reason),
            lane.between(x + 3.0, frame.right + 5.0),
            color,
        );
        label(Priority::Detail, name.max_offset(3.0).on(ColorRole::Background))
    });
    rect(Layer::Marker, lane.inset(-4.0).between(x, x + ABORT_WIDTH), Style::fill(color)) + name
}
