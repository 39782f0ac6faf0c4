//! Marks the instants at which a lock server's clock changes, it restarts, or the lock is revoked.

use locksim_analysis::run::ServiceFault;

use crate::diagram::collision::LabelAnchor;
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::Stroke;
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, corridor, line, longest_label, solid,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::icons;
use crate::diagram::timeline::label::Label;
use crate::diagram::timeline::lanes::ServerLanes;
use crate::text::labels;

pub fn service_faults(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    // The lanes of a failover and the band of an outage already say what happens.
    if !matches!(frame.lanes.servers, ServerLanes::Failover { .. }) {
        for fault in frame
            .run
            .service_faults
            .iter()
            .filter(|fault| !fault.is_unavailability() || frame.lanes.outage.is_none())
        {
            drawing += callout(frame, fault);
        }
    }
    drawing
}

/// Draws a line through the lane of the affected servers, which ends at a labeled icon below it.
fn callout(frame: &Frame, fault: &ServiceFault) -> Drawing {
    let lane = match frame.lanes.server(fault.server) {
        Some(row) if !fault.affects_all_servers() => row,
        _ => frame.lanes.lock,
    };
    let at = fault.span.from;
    let color = ColorRole::Foreground;

    let center = Point::new(frame.icon_x(at, 1.0).min(frame.right - 7.0), lane.below());
    let top = Point::new(center.x, lane.top - 2.0);
    let icon = line(Layer::Marker, &[top, center], Stroke::new(color, 2.0))
        + icons::service_fault(fault.kind, center);
    let name = Label::floating(
        frame,
        labels::service_fault(
            frame.run,
            &ServiceFault { span: frame.known_span(fault.span), ..*fault },
        ),
        LabelAnchor::Start(center.x),
        center.y,
        color,
    )
    .since(at)
    .sized(frame.row_font_size())
    .max_offset(24.0);
    icon.since(frame, at)
        + corridor(top.offset(0.0, 7.0), center)
        + solid(Rect::around(center, 8.0, 8.0))
        + longest_label(Priority::Fault, &name.either_side(center.x - 13.0, center.x + 13.0))
}
