//! Draws the lock lane, which shows the holder from the lock service's point of view.

use locksim_analysis::run::{Interval, Tenure};
use locksim_model::{Duration, Time};

use crate::diagram::collision::LabelAnchor;
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, first_label, horizontal, label, line, polygon, rect, round_rect,
    solid, vertical,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::Label;
use crate::diagram::timeline::lanes::Lane;
use crate::diagram::timeline::options::Layout;
use crate::text::labels;

/// The style of a lock server that is unavailable.
pub const SERVER_DOWN_STYLE: Style =
    Style { fill: Some(ColorRole::Hairline), stroke: None, transparency: 0 };

/// Draws the tenures of a service that has one lane.
pub fn single_server(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    for (_, tenure) in frame.visible_tenures() {
        drawing += tenure_bar(frame, frame.lanes.lock, tenure, false);
    }
    drawing + frame.run.unused_lease().map(|(tenure, until)| unused_lease(frame, tenure, until))
}

pub fn lock_delays(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    for &span in frame.run.lock_delays.iter().filter(|span| frame.has_reached(span.from)) {
        let lane = frame.lanes.lock_row_at(frame.run, span.from);
        let style = Style::fill(ColorRole::Surface).with_stroke(ColorRole::Muted, 1.5);
        let (texts, area) = (labels::lock_delay(span.duration()), frame.area(lane, span));
        drawing += rect(Layer::Bar, frame.visible_area(lane.inset(1.0), span), style)
            + label(Priority::Fault, Label::in_bar(frame, texts, area, ColorRole::Foreground));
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
    let acquired = client.acquired_at.filter(|_| client.tenure == Some(index))?;
    let is_crowded = run.first_attempts.len() > 3;
    let is_lost = run.delayed_grant(client, index).is_some_and(|grant| grant.delay.is_none());
    if is_crowded || is_lost || acquired.since(tenure.span.from) > Duration::from_secs(2) {
        return None;
    }
    // A leader replies only once the rest of its cluster has the lock.
    let replier = match run.failover() {
        Some(failover) if failover.is_election => lanes.lock,
        Some(_) | None => lanes.lock_row_at(run, tenure.span.from),
    };
    let from = Point::new(frame.x(tenure.span.from).max(frame.left + 1.0) + 1.0, replier.bottom());
    let to = Point::new((frame.x(acquired) + 1.0).max(from.x), lanes.client(client.id).top);
    Some(
        line(Layer::Message, &[from, to], Stroke::of_client(client.id, 2.0)).since(frame, acquired),
    )
}

/// Draws a tenure as a bar. The bar has its full height until the lease expires, and continues
/// as a thin bar until the service detects the expiry.
///
/// `follows_failover` means that this is the first grant after a failover has lost the lock.
pub fn tenure_bar(frame: &Frame, lane: Lane, tenure: &Tenure, follows_failover: bool) -> Drawing {
    if !frame.has_reached(tenure.span.from) {
        return Drawing::default();
    }
    let (left, style) = (frame.x(tenure.span.from), Style::holder(tenure.client));
    let (expiry, end) = (frame.visible_x(tenure.lease_expired_at), frame.visible_x(tenure.span.to));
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
        drawing += notch(Point::new(frame.x(at), lane.top - 1.0)).since(frame, at);
    }
    drawing
        + expiry_label(frame, lane, tenure)
        + tenure_label(frame, lane, tenure, &renewals, follows_failover)
}

/// Marks a renewal with a notch in the top edge of a bar.
fn notch(at: Point) -> Drawing {
    let corners = [at.offset(-5.0, 0.0), at.offset(5.0, 0.0), at.offset(0.0, 6.0)];
    polygon(Layer::Marker, &corners, Style::fill(ColorRole::Background))
        + solid(Rect::new(at.x - 3.0, at.y, at.x + 3.0, at.y + 3.0))
}

fn expiry_label(frame: &Frame, lane: Lane, tenure: &Tenure) -> Option<Drawing> {
    let (expiry, end) = (frame.x(tenure.lease_expired_at), frame.x(tenure.span.to));
    let has_room_below = lane == frame.lanes.lock && frame.options.layout != Layout::Sidebar;
    (end - expiry > 3.0 && has_room_below).then(|| {
        let (anchor, y) =
            (LabelAnchor::Beside(end - 4.0, expiry), lane.bottom() + frame.lanes.sizes.gap / 2.0);
        let expired = Label::floating(frame, labels::expiry_lag(), anchor, y, ColorRole::Muted)
            .since(tenure.lease_expired_at)
            .between(frame.left, end);
        label(Priority::Optional, expired.max_offset(32.0).sized(13).regular())
    })
}

fn tenure_label(
    frame: &Frame,
    lane: Lane,
    tenure: &Tenure,
    renewals: &[Time],
    follows_failover: bool,
) -> Drawing {
    let bar = frame.area(lane, Interval { to: tenure.lease_expired_at, ..tenure.span });
    let texts = labels::tenure(frame.run, tenure, renewals.len());
    let texts = if follows_failover { labels::grant_after_failover(texts) } else { texts };
    let mut holder =
        Label::in_bar(frame, texts, bar, ColorRole::Client(tenure.client, Shade::Text));
    if lane.height < 20.0 {
        holder = holder.sized(frame.row_font_size());
    }
    if frame.x(tenure.span.to) - bar.left < 40.0 {
        holder = holder
            .anchored(LabelAnchor::Middle(bar.center().x))
            .between(bar.left, bar.right)
            .margin(0.0);
    }
    // An obstacle such as an outage can push the label along the bar. Past the last renewal, the
    // label must not mention renewals, because it would suggest that one happened there.
    let max_offset = renewals.last().map_or(f64::INFINITY, |&at| (frame.x(at) - bar.left).max(8.0));
    let anywhere = Label { texts: labels::tenure(frame.run, tenure, 0), ..holder };
    first_label(Priority::Lock, vec![holder.max_offset(max_offset), anywhere])
}

/// Draws the unused part of the first lease as a dashed line from its holder's bar to the lease
/// deadline. The line runs above the lane, so that it passes over the bars of later holders
/// instead of appearing to extend them.
pub fn unused_lease(frame: &Frame, tenure: &Tenure, until: Time) -> Drawing {
    let lane = frame.lanes.lock;
    let (from, to) = (frame.x(tenure.span.to), frame.x(until));
    let (y, has_deadline) = ((lane.top - 4.5).max(1.0), to < frame.right);
    let color = ColorRole::Client(tenure.client, Shade::Outline);
    let within = frame.run.tenures.iter().filter(|later| later.span.from < until);
    let free_x = within.map(|later| frame.x(later.span.to)).fold(from, f64::max);
    let stroke = Stroke::new(color, 1.5);
    let lines = vertical(Layer::Background, from - 1.0, lane.top + 2.0, y, stroke)
        + horizontal(Layer::Background, from - 1.0, to, y, stroke.dashed(5.0, 3.0))
        + has_deadline.then(|| vertical(Layer::Background, to, y, lane.bottom(), stroke));
    let texts = labels::unused_lease(tenure.client, has_deadline);
    let unused = Label::in_bar(frame, texts, lane.between(free_x - 3.0, to + 3.0), color)
        .anchored(LabelAnchor::Start(to))
        .sized(frame.font_size() - 1);
    lines.since(frame, tenure.span.to)
        + label(Priority::Routine, unused.regular().since(tenure.span.to))
}
