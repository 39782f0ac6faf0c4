//! Draws the time axis, with its breaks and its magnified interval.

use locksim_analysis::run::Interval;
use locksim_model::Time;
use locksim_params::MINUTES_THRESHOLD;

use crate::diagram::collision::ObstacleKind;
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Align, Shape, Stroke, Style, Text};
use crate::diagram::timeline::drawing::{
    Drawing, Element, Layer, Priority, horizontal, line, obstacle, polygon, rect, request, shape,
    solid, text, vertical,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::lanes::Lane;
use crate::text::{format_exact, format_instant, labels};

const MINUTE: u64 = 60_000_000;
const HOUR: u64 = 60 * MINUTE;

/// The possible intervals between ticks, in microseconds.
const TICK_INTERVALS: [u64; 22] = [
    10_000,
    20_000,
    50_000,
    100_000,
    200_000,
    500_000,
    1_000_000,
    2_000_000,
    5_000_000,
    10_000_000,
    20_000_000,
    MINUTE,
    2 * MINUTE,
    5 * MINUTE,
    10 * MINUTE,
    30 * MINUTE,
    HOUR,
    2 * HOUR,
    6 * HOUR,
    12 * HOUR,
    24 * HOUR,
    96 * HOUR,
];

/// The font size of tick labels.
const FONT_SIZE: i32 = 12;

/// Draws each axis break as a jagged gap in the lanes where the bars of `lanes` cross it.
pub fn axis_breaks(frame: &Frame, lanes: &Drawing) -> Drawing {
    let mut drawing = Drawing::default();
    for (left, right) in frame.axis.breaks() {
        let left = frame.left + left;
        let right = frame.left + right;

        // Skip an empty storage lane, which needs its space for read labels.
        let is_empty = !frame.run.is_recurring()
            && frame.run.accepted_writes.first().is_none_or(|write| frame.x(write.at) > right);
        let storage = frame.storage.data;
        for lane in frame.lanes.all().into_iter().filter(|lane| !is_empty || *lane != storage) {
            let area = Rect::new(left - 1.0, lane.top - 2.0, right + 1.0, lane.bottom() + 2.0);
            if is_covered(lanes, lane, (left + right) / 2.0) {
                drawing += obstacle(area, ObstacleKind::Line) + jagged_gap(area);
            } else if frame.now().is_some() {
                // During playback, a bar may still grow across the break.
                drawing += obstacle(area, ObstacleKind::Line);
            }
        }
    }
    drawing
}

/// Returns whether a bar or background of `drawing` covers a lane at `x`.
fn is_covered(drawing: &Drawing, lane: Lane, x: f64) -> bool {
    drawing.elements.iter().any(|element| {
        let Element::Shape(
            Layer::Background | Layer::Bar | Layer::Marker,
            Shape::Polygon { corners, .. },
        ) = element
        else {
            return false;
        };
        let reaches = |beyond: &dyn Fn(&Point) -> bool| corners.iter().any(beyond);
        reaches(&|corner| corner.x < x)
            && reaches(&|corner| corner.x > x)
            && reaches(&|corner| corner.y < lane.bottom())
            && reaches(&|corner| corner.y > lane.top)
    })
}

fn jagged_gap(Rect { left, top, right, bottom }: Rect) -> Drawing {
    let teeth = ((bottom - top) / 8.0).round();
    let edge = |x: f64| {
        let tooth = move |tooth: u32| {
            let side = if tooth.is_multiple_of(2) { -2.0 } else { 2.0 };
            Point::new(x + side, top + (bottom - top) * f64::from(tooth) / teeth)
        };
        (0..=teeth as u32).map(tooth).collect::<Vec<Point>>()
    };
    let edges = [edge(left + 4.0), edge(right - 4.0)];
    let outline: Vec<Point> = edges[0].iter().chain(edges[1].iter().rev()).copied().collect();
    let stroke = Stroke::new(ColorRole::Muted, 1.0);
    polygon(Layer::AxisBreak, &outline, Style::fill(ColorRole::Background))
        + line(Layer::AxisBreak, &edges[0], stroke)
        + line(Layer::AxisBreak, &edges[1], stroke)
}

pub fn time_axis(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::from(frame.axis.magnified().map(|span| magnified_band(frame, span)));
    if frame.lanes.sizes.axis == 0.0 {
        return drawing;
    }

    let y = frame.lanes.axis_y;
    let stroke = Stroke::new(ColorRole::Hairline, 1.0);
    let slash = |x: f64| {
        let ends = [Point::new(x - 2.5, y + 4.0), Point::new(x + 2.5, y - 4.0)];
        line(Layer::Text, &ends, Stroke::new(ColorRole::Muted, 1.5))
    };

    let mut from = frame.left;
    let breaks: Vec<(f64, f64)> =
        (frame.axis.breaks().map(|(l, r)| (frame.left + l, frame.left + r)))
            .filter(|&(_, right)| right <= known_x(frame))
            .collect();
    for &(left, right) in &breaks {
        drawing += horizontal(Layer::Text, from, left, y, stroke) + slash(left) + slash(right);
        from = right;
    }
    drawing + horizontal(Layer::Text, from, frame.right, y, stroke) + ticks(frame, y, &breaks)
}

/// Shades the interval that the axis magnifies, and says how short it is.
fn magnified_band(frame: &Frame, span: Interval) -> Drawing {
    let lanes = frame.lanes;
    let band = Rect::new(frame.x(span.from), 0.0, frame.x(span.to), lanes.axis_y);
    let mut drawing = rect(Layer::Backdrop, band, Style::fill(ColorRole::Surface));
    if lanes.sizes.axis > 0.0 {
        let bracket = [(band.left, -4.0), (band.left, 0.0), (band.right, 0.0), (band.right, -4.0)];
        let points = bracket.map(|(x, dy)| Point::new(x, band.bottom + dy));
        let stroke = Stroke::new(ColorRole::Foreground, 1.5);
        drawing += line(Layer::Top, &points, stroke);
        let mut texts = labels::magnified(span.duration()).into_iter();
        if let Some(text) = texts.find(|text| text_width(text, FONT_SIZE, false) < band.width()) {
            let at = Point::new(band.center().x, band.bottom + 13.0);
            let text = Text {
                align: Align::Center,
                ..Text::new(text, at, FONT_SIZE, ColorRole::Foreground)
            };

            drawing += solid(text.bounds()) + shape(Layer::Text, Shape::Text(text));
        }
    }
    drawing
}

/// Returns the times of the ticks, at the shortest interval that leaves enough space between them.
fn tick_times(frame: &Frame) -> Vec<Time> {
    let is_narrow = frame.axis.width() < 400.0;
    let has_room = |&&step: &&u64| {
        let min_spacing = if !is_narrow {
            62.0
        } else if step < 1_000_000 {
            44.0
        } else {
            30.0
        };
        step as f64 / 1e6 * frame.axis.scale() >= min_spacing
    };
    let step = *TICK_INTERVALS.iter().find(has_room).unwrap_or(&(1_000 * HOUR));

    let ticks = frame.axis.unbroken_ranges().flat_map(|(from, to)| {
        let first = from.as_micros().div_ceil(step);
        (first..=to.as_micros() / step).map(move |index| Time::from_micros(index * step))
    });
    ticks.filter(|&at| frame.x(at) <= known_x(frame)).collect()
}

/// Returns the x coordinate up to which the axis has ticks and breaks. In a live run, the place of a break
/// would tell when the next thing happens.
fn known_x(frame: &Frame) -> f64 {
    let is_revealing = frame.axis.breaks().next().is_some() && !frame.is_decided(Time::NEVER);
    if is_revealing { frame.playhead_x() } else { f64::INFINITY }
}

fn ticks(frame: &Frame, y: f64, breaks: &[(f64, f64)]) -> Drawing {
    let mut drawing = Drawing::default();
    let ticks = tick_times(frame);
    for &at in &ticks {
        drawing +=
            vertical(Layer::Text, frame.x(at), y, y + 4.0, Stroke::new(ColorRole::Hairline, 1.0));
    }

    // The first and last labels include the unit and take priority over the labels between
    // them.
    let ends = [ticks.first(), ticks.last()].into_iter().flatten().map(|&at| (at, " s"));
    // In a long run, every label includes units, and whole minutes take priority.
    let is_long = frame.axis.end() >= Time::ZERO + MINUTES_THRESHOLD;
    let minutes = ticks.iter().filter(|at| is_long && at.as_micros().is_multiple_of(MINUTE));
    for (at, unit) in
        minutes.map(|&at| (at, "")).chain(ends).chain(ticks.iter().map(|&at| (at, "")))
    {
        let label =
            if is_long { long_run_tick_label(frame, at) } else { Some(format!("{at}{unit}")) };
        let Some(label) = label else { continue };

        let x = frame.x(at);
        let width = text_width(&label, FONT_SIZE, false);
        let left = (x - width / 2.0).min(frame.right - width).max(frame.left);
        let right = left + width;
        let area = Rect::new(left, y + 8.0, right, y + 18.0);
        let is_on_break = |&(from, to): &(f64, f64)| {
            left < to + 3.0 && right > from - 3.0 && x >= from - 4.0 && x <= to + 4.0
        };
        if !breaks.iter().any(is_on_break) {
            let time = Text::new(label, Point::new(left, y + 13.0), FONT_SIZE, ColorRole::Muted);
            let time = solid(area) + text(Layer::Text, time.aligned(Align::toward(x, left, width)));
            drawing += request(
                Priority::Optional,
                vec![time.if_free(area.inflated(5.0), ObstacleKind::Solid)],
            );
        }
    }
    drawing
}

/// Returns the label for a tick in a long run.
///
/// A tick between whole minutes is labeled relative to the previous minute, as in `+20 s`,
/// unless an axis break separates the two.
fn long_run_tick_label(frame: &Frame, at: Time) -> Option<String> {
    let minute = Time::from_micros(at.as_micros() / MINUTE * MINUTE);
    if at == minute || at < Time::ZERO + MINUTES_THRESHOLD {
        return Some(format_instant(at));
    }

    let is_unbroken = frame.axis.unbroken_ranges().any(|(from, to)| from <= minute && at <= to);
    if is_unbroken {
        Some(["+", &format_exact(at.since(minute))].concat())
    } else if at.as_micros() < HOUR {
        Some(format_instant(at))
    } else {
        None
    }
}
