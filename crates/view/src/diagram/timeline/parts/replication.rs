//! Draws the moment that decides a failover: whether the lock reaches another server in time.

use locksim_analysis::run::{Failover, FailoverEffect};

use crate::diagram::collision::ObstacleKind;
use crate::diagram::geometry::Point;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::Stroke;
use crate::diagram::timeline::drawing::{Drawing, Layer, Priority, arrow, label, line, obstacle};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::icons;
use crate::diagram::timeline::label::Label;
use crate::diagram::timeline::lanes::Lane;
use crate::text::labels;

/// Draws the message that copies the holder's lock from the old server to the new one, in the gap
/// between their rows. A copy that is still on its way at the failure ends in a cross.
pub fn replication(frame: &Frame, failover: &Failover) -> Option<Drawing> {
    let ((client, effect), lag) = failover.holder.zip(failover.replication_lag)?;
    let span = frame.run.grant_to_failover()?;
    let [old, new] = frame.lanes.failover_rows();
    let gap = Lane { top: old.bottom(), height: new.top - old.bottom() };
    let stroke = Stroke::of_client(client, 2.0);
    let from = Point::new(frame.x(span.from) + 6.0, gap.top);
    let (message, end, known_at, color) = if effect == FailoverEffect::NotReplicated {
        let end = Point::new((frame.x(span.to) - 9.0).max(from.x), gap.middle());
        let message =
            line(Layer::Marker, &[from, Point::new(from.x, end.y), end], stroke.dashed(5.0, 3.0))
                + icons::cross(end, 4.0, Stroke::new(ColorRole::Danger, 2.5));
        (message, end, span.to, ColorRole::Danger)
    } else {
        let end = Point::new(frame.x(span.from + lag) + 6.0, gap.bottom());
        (arrow(from, end, stroke), end, span.from + lag, ColorRole::Foreground)
    };
    let fate = Label::in_bar(
        frame,
        labels::replication(failover),
        gap.between(end.x + 2.0, frame.right),
        color,
    );
    Some(
        message.since(frame, known_at)
            + obstacle(gap.between(from.x - 4.0, end.x + 4.0), ObstacleKind::Line)
            + label(Priority::Fault, fate.sized(12).regular().since(known_at)),
    )
}
