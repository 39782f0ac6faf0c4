//! Draws the moment that decides a failover: whether the lock reaches another server in time.

use locksim_analysis::Run;
use locksim_analysis::run::{Failover, FailoverEffect, Interval};

use super::drawing::{Drawing, Viewport};
use super::lanes::{Lane, Lanes};
use super::placement::Label;
use super::{Layer, Priority};
use crate::diagram::collision::ObstacleKind;
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Shape, Stroke, Style, Text};
use crate::text::labels;

const FONT_SIZE: i32 = 12;

/// Draws the message that copies the holder's lock from the old server to the new one, in the gap
/// between their rows. A copy that is still on its way at the failure ends in a cross.
pub fn replication(run: &Run, failover: &Failover, lanes: &Lanes, view: Viewport) -> Drawing {
    let mut drawing = Drawing::default();
    let (Some((client, effect)), Some(lag), Some(span)) =
        (failover.holder, failover.replication_lag, run.grant_to_failover())
    else {
        return drawing;
    };
    let [old, new] = lanes.failover_rows();
    let gap = Lane { top: old.bottom(), height: new.top - old.bottom() };
    let stroke = Stroke::new(ColorRole::Client(client, Shade::Outline), 2.0);
    let from = Point::new(view.x(span.from) + 6.0, gap.top);
    let (end, known_at, color) = if effect == FailoverEffect::NotReplicated {
        let end = Point::new((view.x(span.to) - 9.0).max(from.x), gap.middle());
        if view.has_reached(span.to) {
            let stroke = Stroke { dashes: Some((5.0, 3.0)), ..stroke };
            let points = vec![from, Point::new(from.x, end.y), end];
            drawing.add(Layer::Marker, [Shape::Line { points, stroke }]);
            drawing.add(Layer::Top, Shape::cross(end, 4.0, Stroke::new(ColorRole::Danger, 2.5)));
        }
        (end, span.to, ColorRole::Danger)
    } else {
        let end = Point::new(view.x(span.from + lag) + 6.0, gap.bottom());
        if view.has_reached(span.from + lag) {
            drawing.add(Layer::Marker, Shape::arrow(from, end, stroke));
        }
        (end, span.from + lag, ColorRole::Foreground)
    };
    drawing.obstacles.push((gap.between(from.x - 4.0, end.x + 4.0), ObstacleKind::Line));
    let candidates = labels::replication(failover);
    let label = Label::in_bar(candidates, gap.between(end.x + 2.0, view.right), FONT_SIZE, color);
    drawing.labels.push((Priority::Fault, label.regular().since(known_at)));
    drawing
}

/// Shades the interval that the axis magnifies, and says how short it is. The obstacle is the area
/// of that text, which the labels of ticks must avoid.
pub fn magnified_band(span: Interval, lanes: &Lanes, view: Viewport) -> Drawing {
    let mut drawing = Drawing::default();
    let band = Rect::new(view.x(span.from), 0.0, view.x(span.to), lanes.axis_y);
    drawing.add(Layer::Backdrop, [Shape::rect(band, Style::fill(ColorRole::Surface))]);
    if lanes.sizes.axis > 0.0 {
        let bracket = [(band.left, -4.0), (band.left, 0.0), (band.right, 0.0), (band.right, -4.0)];
        let points = bracket.map(|(x, dy)| Point::new(x, band.bottom + dy)).into();
        let stroke = Stroke::new(ColorRole::Foreground, 1.5);
        drawing.add(Layer::Top, [Shape::Line { points, stroke }]);
        let mut candidates = labels::magnified(span.duration()).into_iter();
        if let Some(text) =
            candidates.find(|text| text_width(text, FONT_SIZE, false) < band.width())
        {
            let at = Point::new(band.center().x, band.bottom + 13.0);
            let text =
                Text { is_centered: true, ..Text::new(text, at, FONT_SIZE, ColorRole::Foreground) };
            drawing.obstacles.push((text.bounds(), ObstacleKind::Solid));
            drawing.add(Layer::Text, [Shape::Text(text)]);
        }
    }
    drawing
}
