//! Draws the time axis and the playhead.

use crate::diagram::geometry::{Point, Rect};
use locksim_model::Time;
use locksim_params::MINUTES_THRESHOLD;

use super::lanes::Lane;
use super::replication::magnified_band;
use super::{DiagramBuilder, Layer};
use crate::diagram::collision::ObstacleKind;
use crate::diagram::metrics::text_width;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Shape, Stroke, Style};
use crate::text::{format_exact, format_instant};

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

impl DiagramBuilder<'_> {
    /// Draws each axis break as a jagged gap in the lanes whose bars cross it.
    pub fn draw_axis_breaks(&mut self) {
        for (left, right) in self.axis.breaks().collect::<Vec<_>>() {
            let (left, right) = (self.left + left, self.left + right);
            // Skip an empty storage lane, which needs its space for read labels.
            let is_empty = !self.run.is_recurring()
                && self.run.accepted_writes.first().is_none_or(|it| self.x(it.at) > right);
            let storage = self.lanes.storage;
            for lane in self.lanes.all().into_iter().filter(|lane| !is_empty || *lane != storage) {
                let area = Rect::new(left - 1.0, lane.top - 2.0, right + 1.0, lane.bottom() + 2.0);
                self.space.reserve(area, ObstacleKind::Line);
                if self.is_covered(lane, (left + right) / 2.0) {
                    self.draw_axis_break(area);
                }
            }
        }
    }

    /// Returns whether a bar or background covers a lane at `x`.
    fn is_covered(&self, lane: Lane, x: f64) -> bool {
        let crosses = |shape: &Shape| {
            let Shape::Polygon { corners, .. } = shape else { return false };
            let reaches = |beyond: &dyn Fn(&Point) -> bool| corners.iter().any(beyond);
            reaches(&|it| it.x < x)
                && reaches(&|it| it.x > x)
                && reaches(&|it| it.y < lane.bottom())
                && reaches(&|it| it.y > lane.top)
        };
        self.layers[Layer::Background as usize..Layer::AxisBreak as usize]
            .iter()
            .flatten()
            .any(crosses)
    }

    fn draw_axis_break(&mut self, Rect { left, top, right, bottom }: Rect) {
        let teeth = ((bottom - top) / 8.0).round();
        let edge = |x: f64| {
            let tooth = move |tooth: u32| {
                let side = if tooth.is_multiple_of(2) { -2.0 } else { 2.0 };
                Point::new(x + side, top + (bottom - top) * f64::from(tooth) / teeth)
            };
            (0..=teeth as u32).map(tooth).collect::<Vec<Point>>()
        };
        let edges = [edge(left + 4.0), edge(right - 4.0)];
        let outline = edges[0].iter().chain(edges[1].iter().rev()).copied();
        self.polygon(Layer::AxisBreak, outline, Style::fill(ColorRole::Background));
        for edge in &edges {
            self.path(Layer::AxisBreak, edge, Stroke::new(ColorRole::Muted, 1.0));
        }
    }

    pub fn draw_axis(&mut self) {
        if let Some(span) = self.axis.magnified() {
            self.merge(magnified_band(span, &self.lanes, self.viewport()));
        }
        if self.lanes.sizes.axis == 0.0 {
            return;
        }
        let y = self.lanes.axis_y;
        let mut from = self.left;
        let breaks: Vec<(f64, f64)> =
            self.axis.breaks().map(|(l, r)| (self.left + l, self.left + r)).collect();
        for &(left, right) in &breaks {
            self.line(
                Layer::Text,
                Point::new(from, y),
                Point::new(left, y),
                Stroke::new(ColorRole::Hairline, 1.0),
            );
            for x in [left, right] {
                self.line(
                    Layer::Text,
                    Point::new(x - 2.5, y + 4.0),
                    Point::new(x + 2.5, y - 4.0),
                    Stroke::new(ColorRole::Muted, 1.5),
                );
            }
            from = right;
        }
        self.line(
            Layer::Text,
            Point::new(from, y),
            Point::new(self.right, y),
            Stroke::new(ColorRole::Hairline, 1.0),
        );
        self.draw_ticks(y, &breaks);
    }

    fn draw_ticks(&mut self, y: f64, breaks: &[(f64, f64)]) {
        let is_wide = |&&step: &&u64| {
            let min_spacing = match self.axis.width() < 400.0 {
                true if step < 1_000_000 => 44.0,
                true => 30.0,
                false => 62.0,
            };
            step as f64 / 1e6 * self.axis.scale() >= min_spacing
        };
        let step = *TICK_INTERVALS.iter().find(is_wide).unwrap_or(&(1_000 * HOUR));
        let ticks = self.axis.unbroken_ranges().flat_map(|(from, to)| {
            let first = from.as_micros().div_ceil(step);
            (first..=to.as_micros() / step).map(move |index| Time::from_micros(index * step))
        });
        let ticks: Vec<Time> = ticks.collect();
        for &at in &ticks {
            self.line(
                Layer::Text,
                Point::new(self.x(at), y),
                Point::new(self.x(at), y + 4.0),
                Stroke::new(ColorRole::Hairline, 1.0),
            );
        }
        // The first and last labels include the unit and take priority over the labels between
        // them.

        let ends = [ticks.first(), ticks.last()].into_iter().flatten().map(|&at| (at, " s"));
        // In a long run, every label includes units, and whole minutes take priority.
        let is_long = self.axis.end() >= Time::ZERO + MINUTES_THRESHOLD;
        let minutes = ticks.iter().filter(|at| is_long && at.as_micros().is_multiple_of(MINUTE));
        for (at, unit) in
            minutes.map(|&at| (at, "")).chain(ends).chain(ticks.iter().map(|&at| (at, "")))
        {
            let label =
                if is_long { self.long_run_tick_label(at) } else { Some(format!("{at}{unit}")) };
            let Some(label) = label else { continue };
            let (x, width) = (self.x(at), text_width(&label, FONT_SIZE, false));
            let left = (x - width / 2.0).min(self.right - width).max(self.left);
            let right = left + width;
            let area = Rect::new(left, y + 8.0, right, y + 18.0);
            let overlaps = !self.space.is_free(area.inflated(5.0), ObstacleKind::Solid);
            let is_on_break = |&(from, to): &(f64, f64)| {
                left < to + 3.0 && right > from - 3.0 && x >= from - 4.0 && x <= to + 4.0
            };
            if !overlaps && !breaks.iter().any(is_on_break) {
                self.space.reserve(area, ObstacleKind::Solid);
                self.text(
                    Layer::Text,
                    Point::new(left, y + 13.0),
                    &label,
                    FONT_SIZE,
                    false,
                    ColorRole::Muted,
                );
            }
        }
    }

    /// Returns the label for a tick in a long run.
    ///
    /// A tick between whole minutes is labeled relative to the previous minute, as in `+20 s`,
    /// unless an axis break separates the two.
    fn long_run_tick_label(&self, at: Time) -> Option<String> {
        let minute = Time::from_micros(at.as_micros() / MINUTE * MINUTE);
        if at == minute || at < Time::ZERO + MINUTES_THRESHOLD {
            return Some(format_instant(at));
        }
        match self.axis.unbroken_ranges().any(|(from, to)| from <= minute && at <= to) {
            true => Some(["+", &format_exact(at.since(minute))].concat()),
            false => (at.as_micros() < HOUR).then(|| format_instant(at)),
        }
    }

    /// Draws a vertical line at the current time during playback.
    pub fn draw_playhead(&mut self) {
        let Some(now) = self.now() else {
            return;
        };
        let x = self.x(now);
        for lane in self.lanes.all() {
            let (top, bottom) = (Point::new(x, lane.top - 2.0), Point::new(x, lane.bottom() + 2.0));
            self.line(Layer::Marker, top, bottom, Stroke::new(ColorRole::Muted, 1.5));
        }
        if self.lanes.sizes.axis > 0.0 {
            let y = self.lanes.axis_y;
            let corners =
                [Point::new(x, y), Point::new(x - 5.0, y + 8.0), Point::new(x + 5.0, y + 8.0)];
            self.polygon(Layer::Top, corners, Style::fill(ColorRole::Foreground));
        }
        self.draw_message();
    }

    /// Draws the message in flight, if any.
    fn draw_message(&mut self) {
        let playhead = self.options.playhead;
        let Some((message, progress)) = playhead.and_then(|playhead| playhead.message.as_ref())
        else {
            return;
        };
        let client = self.lanes.client(message.client);
        let (from, to) = if message.is_grant {
            (self.lanes.lock.bottom(), client.top)
        } else {
            (client.bottom(), self.lanes.storage.top)
        };
        let radius =
            if self.lanes.sizes.token_radius > 0.0 { self.lanes.sizes.token_radius } else { 6.0 }
                + 3.0;
        let x = self.playhead_x().max(self.left + radius);
        let y = from + (to - from) * progress;
        self.draw_moving_token(
            message.client,
            Point::new(x, from),
            Point::new(x, y),
            radius,
            &message.label,
        );
    }
}
