//! Draws the faults of the lock service.

use locksim_analysis::run::{ServiceFault, ServiceFaultKind};

use super::lock::SERVER_DOWN_STYLE;
use crate::diagram::collision::{LabelAnchor, ObstacleKind, PlacedLabel};
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style, Text};
use crate::diagram::timeline::drawing::{
    Candidate, Drawing, Layer, Priority, corridor, label, line, rect, request, solid, text,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::icons;
use crate::diagram::timeline::label::Label;
use crate::text::labels;

/// The width of the icon before the label of a service fault, in pixels.
const FAULT_ICON_WIDTH: f64 = 20.0;

pub fn service_faults(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    // The rows of a failover already say what happens.
    for fault in frame.run.service_faults.iter().filter(|_| frame.run.failover().is_none()) {
        let is_unavailable =
            matches!(fault.kind, ServiceFaultKind::Leaderless | ServiceFaultKind::Outage);
        drawing += (Drawing::from(is_unavailable.then(|| outage(frame, fault)))
            + callout(frame, *fault))
        .deferred(Priority::Fault);
    }
    drawing
}

fn outage(frame: &Frame, fault: &ServiceFault) -> Drawing {
    let (lane, area) = (frame.lanes.lock, frame.area(frame.lanes.lock, fault.span));
    let down = Label::in_bar(frame, labels::outage(frame.run, fault), area, ColorRole::Foreground);
    rect(Layer::Marker, frame.visible_area(lane.inset(4.0), fault.span), SERVER_DOWN_STYLE)
        + label(Priority::Immediate, down.sized(13).regular())
        + solid(area)
}

/// Draws a fault's icon and label: in the row of its server if they fit, or else below the lock lane.
fn callout(frame: &Frame, fault: ServiceFault) -> Drawing {
    let Frame { run, lanes, .. } = frame;
    let (lane, at, size) = (lanes.lock, fault.span.from, frame.font_size());
    let (x, y) = (frame.icon_x(at, 7.0), (lane.bottom() + lanes.clients[0].top) / 2.0 - 2.0);
    let affects_all = matches!(fault.kind, ServiceFaultKind::Outage | ServiceFaultKind::Revoked);
    let row = lanes.majority.filter(|_| !affects_all).map(|_| lanes.server(run, fault.server));
    let icon_x = if row.is_some() { (x + 9.0).min(frame.right - 7.0) } else { x };
    let is_visible = frame.has_reached(at);
    let icon = move |center| {
        solid(Rect::around(center, 8.0, 8.0))
            + is_visible.then(|| icons::service_fault(fault.kind, center))
    };
    let lone_icon = |center| {
        request(
            Priority::Immediate,
            vec![icon(center).if_free(Rect::around(center, 8.0, 8.0), ObstacleKind::Solid)],
        )
    };
    let stem = move |end| {
        row.is_none().then(|| {
            let points = [Point::new(x, lane.top - 3.0), Point::new(x, lane.bottom()), end];
            corridor(points[0], points[1])
                + is_visible
                    .then(|| line(Layer::Marker, &points, Stroke::new(ColorRole::Foreground, 2.0)))
        })
    };
    let draw = move |placed: &PlacedLabel| {
        let center = Point::new(placed.x + 7.0, y);
        let area = Rect::new(placed.x - 2.0, y - 8.0, placed.x + placed.width + 2.0, y + 8.0);
        let content = Text::new(
            &placed.text,
            Point::new(placed.x + FAULT_ICON_WIDTH, y),
            size,
            ColorRole::Foreground,
        );
        icon(center)
            + stem(center)
            + is_visible.then(|| {
                rect(Layer::Message, area, Style::fill(ColorRole::Background))
                    + text(Layer::Text, Text { is_bold: true, ..content })
            })
    };
    let name = |x, y| {
        Label::floating(
            frame,
            labels::service_fault(run, &fault),
            LabelAnchor::Start(x),
            y,
            ColorRole::Foreground,
        )
        .since(at)
    };
    let mut candidates = Vec::new();
    if let Some(row) = row.filter(|_| fault.span.to == at) {
        let next_key = run.keys.iter().find(|key| key.server == fault.server && key.span.to > at);
        let right = next_key.map_or(frame.right, |key| frame.x(key.span.from));
        candidates.push(Candidate::Label(
            name(icon_x + 11.0, row.middle())
                .max_offset(0.0)
                .between(frame.left, right)
                .sized(frame.row_font_size())
                .regular(),
        ));
    }
    let mut near = name(icon_x - 7.0, y).max_offset(40.0);
    near.constraints.icon_width = FAULT_ICON_WIDTH;
    let mut offer = |label| candidates.push(Candidate::Callout(label, Box::new(draw)));
    if let Some(next) = run.tenures.iter().find(|tenure| tenure.span.from > at) {
        let grant_x = frame.x(next.span.from);
        offer(near.clone().between((icon_x - 11.0).max(frame.left), grant_x - 3.0));
        if row.is_some() {
            offer(near.clone().between(grant_x + 16.0, frame.right).max_offset(260.0));
        }
    }
    offer(near);
    candidates.extend(
        stem(Point::new(x, y)).map(|stem| Candidate::Fallback(lone_icon(Point::new(x, y)) + stem)),
    );
    request(Priority::Immediate, candidates)
        + row.map(|row| lone_icon(Point::new(icon_x, row.middle())))
}
