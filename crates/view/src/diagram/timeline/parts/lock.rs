//! Draws the lock lane, which shows the holder from the lock service's point of view.

use locksim_analysis::run::{Interval, Tenure};
use locksim_model::activity::{Activity, Blocker};
use locksim_model::event::LockEndReason;
use locksim_model::{Duration, Time};

use super::lane_names::service_lane_name;
use crate::diagram::collision::LabelAnchor;
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, first_label, horizontal, label, line, polygon, rect, round_rect,
    vertical,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::{Label, SMALL_FONT_SIZE};
use crate::diagram::timeline::lanes::Lane;
use crate::text::labels;

/// Draws the tenures of a service that has one lane.
pub fn single_server(frame: &Frame) -> Drawing {
    let mut drawing = service_lane_name(frame, frame.lanes.lock);
    for (_, tenure) in frame.visible_tenures() {
        drawing += tenure_bar(frame, frame.lanes.lock, tenure);
    }
    // A quiz about the holder hides whether the tenure has ended.
    let unused = frame.run.unused_lease().filter(|(tenure, _)| tenure.end.is_some());
    drawing + unused.map(|(tenure, until)| unused_lease(frame, tenure, until))
}

pub fn lock_delays(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    for &span in frame.run.lock_delays.iter().filter(|span| frame.has_reached(span.from)) {
        let lane = frame.lanes.holder_at(span.from);
        let style = Style::fill(ColorRole::Surface).with_stroke(ColorRole::Muted, 1.5);
        let texts = labels::lock_delay(span.duration());
        let area = frame.area(lane, span);
        let inside = Label::in_bar(frame, texts, area, ColorRole::Foreground);
        let below = inside
            .tight()
            .at_y(lane.below())
            .between(area.left, frame.right)
            .max_offset(24.0)
            .on(ColorRole::Background);
        drawing += rect(Layer::Bar, frame.visible_area(lane.inset(1.0), span), style)
            + first_label(Priority::Fault, vec![inside.clone(), inside.tight(), below]);
    }
    drawing
}

/// Draws a line from each tenure to the point where its client receives the grant.
pub fn grants(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    for (index, tenure) in frame.visible_tenures() {
        drawing += grant(frame, index, tenure);
    }
    drawing
}

fn grant(frame: &Frame, index: usize, tenure: &Tenure) -> Option<Drawing> {
    let Frame { run, lanes, .. } = frame;
    let client = run.attempt_for_tenure(index);
    if client.tenure != Some(index) {
        return None;
    }
    let acquired = client.acquired_at?;
    let is_crowded = run.first_attempts.len() > 3;
    let is_lost = run.delayed_grant(client, index).is_some_and(|grant| grant.delay.is_none());
    if is_crowded || is_lost || acquired.since(tenure.span.from) > Duration::from_secs(2) {
        return None;
    }

    // A leader replies only once the rest of its cluster has the lock.
    let replier = match run.failover() {
        Some(failover) if failover.is_election => lanes.lock,
        Some(_) | None => lanes.holder_at(tenure.span.from),
    };
    let from = Point::new(frame.x(tenure.span.from).max(frame.left + 1.0) + 1.0, replier.bottom());
    let to = Point::new((frame.x(acquired) + 1.0).max(from.x), lanes.client(client.id).top);
    Some(
        line(Layer::Message, &[from, to], Stroke::of_client(client.id, 2.0)).since(frame, acquired),
    )
}

/// Draws a tenure as a bar. The bar has its full height until the lease expires, and continues
/// as a thin bar until the service detects the expiry.
pub fn tenure_bar(frame: &Frame, lane: Lane, tenure: &Tenure) -> Drawing {
    if !frame.has_reached(tenure.span.from) {
        return Drawing::default();
    }

    let left = frame.x(tenure.span.from);
    let end = frame.visible_x(tenure.span.to);
    // Until the service has removed the lock, its holder may still resume and keep it.
    let expiry = if frame.is_decided(tenure.span.to) {
        frame.visible_x(tenure.lease_expired_at)
    } else {
        end
    };
    let style = Style::holder(tenure.client);
    let mut drawing =
        round_rect(Layer::Bar, lane.between(left, expiry.max(left + 3.0)), 3.0, style);
    if end - expiry > 3.0 {
        let tail = Rect::new(expiry - 2.0, lane.middle() - 4.0, end, lane.middle() + 4.0);
        drawing += rect(Layer::Bar, tail, style);
    }

    let own = frame.run.attempts().filter(|client| client.id == tenure.client);
    let until = tenure.lease_expired_at.min(frame.axis.end());
    let renewals: Vec<Time> = own
        .flat_map(|client| &client.renewals)
        .copied()
        .filter(|&at| tenure.span.from < at && at < until)
        .collect();
    for &at in frame.thin_out(&renewals, 12.0, |at| (**at, **at)) {
        if frame.x(at) > left + 5.0 {
            drawing +=
                notch(Point::new(frame.x(at), lane.top - 1.0), lane.height / 5.5).since(frame, at);
        }
    }
    if frame.is_decided(tenure.span.to) {
        return drawing + tenure_label(frame, lane, tenure, &renewals);
    }

    // The label must tell neither how the tenure ends nor how often it is renewed until then.
    let span = frame.known_span(tenure.span);
    let open = Tenure { span, lease_expired_at: span.to, end: None, end_reason: None, ..*tenure };
    drawing + tenure_label(frame, lane, &open, &[])
}

/// Marks a renewal with a notch in the top edge of a bar.
fn notch(at: Point, depth: f64) -> Drawing {
    let corners = [at.offset(-5.0, 0.0), at.offset(5.0, 0.0), at.offset(0.0, depth)];
    polygon(Layer::Marker, &corners, Style::fill(ColorRole::Background))
}

/// Says below the lock's lane why each tenure ends. Of the releases, only the first is worth a label.
pub fn tenure_ends(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    for (index, tenure) in frame.visible_tenures() {
        let end = frame.x(tenure.span.to);
        let is_release = tenure.end_reason == Some(LockEndReason::Released);
        if (is_release && index > 0) || end >= frame.right {
            continue;
        }
        let Some(texts) = labels::tenure_end(frame.run, tenure) else { continue };
        drawing += free_until_poll(frame, index);
        let y = frame.lanes.holder_at(tenure.span.to).below();
        let before =
            Label::floating(frame, texts, LabelAnchor::End(end - 4.0), y, ColorRole::Muted)
                .since(tenure.span.to)
                .sized(frame.row_font_size())
                .regular()
                .max_offset(36.0)
                .margin(5.0);
        // Below the next holder's bar, the label would seem to be about that.
        let after = before
            .clone()
            .anchored(LabelAnchor::Start(end + 6.0))
            .between(end, next_grant_x(frame, tenure));
        // The label of an expiry that the service notices late is below the thin part of the bar.
        let expiry = frame.x(tenure.lease_expired_at);
        let left = if end - expiry > 12.0 { expiry - 60.0 } else { frame.left };
        let before = before.between(left.max(frame.x(tenure.span.from) + 6.0), end);
        drawing += first_label(
            if is_release { Priority::Routine } else { Priority::Detail },
            vec![before, after],
        );
    }
    drawing
}

/// Explains why a released lock stays free although a client is waiting for it.
fn free_until_poll(frame: &Frame, index: usize) -> Option<Drawing> {
    let run = frame.run;
    if !run.setup().profile().is_timed_by_waiters() {
        return None;
    }
    let [tenure, next, ..] = &run.tenures[index..] else { return None };
    let span = Interval { from: tenure.span.to, to: next.span.from };
    let mut waits = (run.trace.causes.activities_in(next.client, span))
        .filter(|wait| wait.activity != Activity::Waiting(Blocker::MessageInFlight))
        .map(|wait| wait.activity == Activity::Waiting(Blocker::NextPoll));
    let only_polls = waits.next()? && waits.all(|is_poll| is_poll);
    if !only_polls {
        return None;
    }

    let area = frame.area(frame.lanes.holder_at(span.to), span);
    let free = Label::in_bar(frame, labels::free_until_poll(next.client), area, ColorRole::Muted);
    Some(label(Priority::Routine, free.regular().tight().since(span.to)))
}

/// Returns the x coordinate of the grant that follows a tenure, or of the end of the axis.
fn next_grant_x(frame: &Frame, tenure: &Tenure) -> f64 {
    let tenures = &frame.run.tenures;
    let next = tenures.get(tenures.partition_point(|other| other.event <= tenure.event));
    frame.bound_x(next.map(|next| next.span.from))
}

fn tenure_label(frame: &Frame, lane: Lane, tenure: &Tenure, renewals: &[Time]) -> Drawing {
    let bar = frame.area(lane, Interval { to: tenure.lease_expired_at, ..tenure.span });
    let texts = labels::tenure(frame.run, tenure, renewals.len());
    let holder = Label::in_bar(frame, texts, bar, ColorRole::Client(tenure.client, Shade::Text));
    // An obstacle such as a handle can push the label along the bar. Past the last renewal, the
    // label must not mention renewals, because it would suggest that one happened there.
    let max_offset = renewals.last().map_or(f64::INFINITY, |&at| (frame.x(at) - bar.left).max(8.0));
    let anywhere = Label { texts: labels::tenure(frame.run, tenure, 0), ..holder };
    let tight = anywhere.tight();
    let mut places = vec![holder.max_offset(max_offset), anywhere, tight];

    // A bar that is too narrow even for its letter has it on its right, if nothing else is there.
    if tenure.end_reason == Some(LockEndReason::Released) {
        let free = lane.between(bar.right - 3.0, next_grant_x(frame, tenure));
        let color = ColorRole::Client(tenure.client, Shade::Outline);
        let beside = Label::in_bar(frame, vec![tenure.client.to_string()], free, color);
        places.push(beside.max_offset(4.0));
    }
    first_label(Priority::Lock, places)
}

/// Draws the unused part of the first lease as a dashed line from its holder's bar to the lease
/// deadline. The line runs above the lane, so that it passes over the bars of later holders
/// instead of appearing to extend them.
pub fn unused_lease(frame: &Frame, tenure: &Tenure, until: Time) -> Drawing {
    let lane = frame.lanes.holder_at(until);
    let from = frame.x(tenure.span.to);
    let to = frame.x(until);
    let y = (lane.top - 4.5).max(1.0);
    let color = ColorRole::Client(tenure.client, Shade::Outline);
    let stroke = Stroke::new(color, 1.5);
    let mut lines = vertical(Layer::Background, from - 1.0, lane.top + 2.0, y, stroke)
        + horizontal(Layer::Background, from - 1.0, to, y, stroke.dashed(5.0, 3.0));
    let has_deadline = to < frame.right;
    if has_deadline {
        lines += vertical(Layer::Background, to, y, lane.bottom(), stroke);
    }

    let within = frame.run.tenures.iter().filter(|later| later.span.from < until);
    let free_x = within.map(|later| frame.x(later.span.to)).fold(from, f64::max);
    let texts = labels::unused_lease(tenure.client, has_deadline);
    let unused = Label::in_bar(frame, texts, lane.between(free_x - 3.0, to + 3.0), color)
        .anchored(LabelAnchor::Start(to))
        .sized(frame.font_size() - 1);
    let inside = unused.regular().since(tenure.span.to);
    let below = inside
        .clone()
        .at_y(lane.below())
        .sized(SMALL_FONT_SIZE)
        .between(free_x, to)
        .margin(10.0)
        .on(ColorRole::Background);
    // The rows of a multi-server lock are never empty.
    let unused = if frame.lanes.majority().is_some() { below } else { inside };
    lines.since(frame, tenure.span.to) + label(Priority::Routine, unused)
}
