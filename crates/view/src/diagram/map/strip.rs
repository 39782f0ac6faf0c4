//! The geometry of a strip. Positions are fractions of its width, from 0 to 1.

use std::ops::Range;

use locksim_analysis::failure_map::{DataOutcome, FailureMap, FaultSite, Strip};
use locksim_model::{Duration, Fault};

use crate::diagram::metrics::text_width;
use crate::text::format_duration;
use crate::text::map::{BoundaryLabel, outcome_name};

/// The font size of the labels within a strip, in pixels.
pub const LABEL_FONT_SIZE: i32 = 12;

/// The horizontal space that a label needs in addition to its text, in pixels.
const LABEL_PADDING: f64 = 8.0;

/// The space that the marker takes on each side of its position, in pixels.
const MARKER_RADIUS: f64 = 6.0;

/// The minimum width of a band, which is 3 px on the narrowest phone.
const MIN_BAND_WIDTH: f64 = 1.0 / 90.0;

/// The part of a strip in which a band is drawn.
#[derive(Clone, PartialEq, Debug)]
pub struct Segment {
    /// The left edge.
    pub left: f64,
    /// The right edge.
    pub right: f64,
    /// The band's outcome.
    pub outcome: DataOutcome,
}

/// A label within a strip.
#[derive(Clone, PartialEq, Debug)]
pub struct StripLabel {
    /// The label's text.
    pub text: String,
    /// The left edge of the space that the label is centered in.
    pub left: f64,
    /// The right edge of that space.
    pub right: f64,
    /// The outcome of the band behind the label.
    pub background: DataOutcome,
}

/// A strip on its duration axis. The axis is linear, except that a band too narrow to see is
/// widened at the expense of its neighbors.
#[derive(Clone, PartialEq, Debug)]
pub struct StripLayout {
    /// The strip that is laid out.
    pub strip: Strip,
    /// One segment for each band, from left to right and without gaps.
    pub segments: Vec<Segment>,
    /// The duration at the right edge.
    pub axis_end: Duration,
}

impl StripLayout {
    /// Lays out the strip of `site`, or returns `None` if the map has none.
    pub fn of(map: &FailureMap, site: FaultSite) -> Option<StripLayout> {
        let (strip, axis_end) = (map.strip(site)?, map.axis_end);
        let min_width = MIN_BAND_WIDTH.min(1.0 / strip.bands.len() as f64);
        let mut edges: Vec<f64> = strip.bands.iter().map(|it| ratio(it.from, axis_end)).collect();
        for index in 1..edges.len() {
            edges[index] = edges[index].max(edges[index - 1] + min_width);
        }
        edges.push(1.0);
        for index in (1..edges.len() - 1).rev() {
            edges[index] = edges[index].min(edges[index + 1] - min_width);
        }
        let bands = strip.bands.iter().zip(edges.array_windows());
        let segments =
            bands.map(|(band, &[left, right])| Segment { left, right, outcome: band.outcome });
        Some(StripLayout { strip: strip.clone(), segments: segments.collect(), axis_end })
    }

    /// Returns the position of `duration`, which lies within the segment of its band.
    pub fn position(&self, duration: Duration) -> f64 {
        let Segment { left, right, .. } = self.segments[self.strip.band_index(duration)];
        let inset = (right - left).min(MIN_BAND_WIDTH) / 2.0;
        ratio(duration, self.axis_end).max(left + inset).min(right - inset)
    }

    /// Returns the stop nearest to `position` among those of the band that is drawn there.
    pub fn stop_at(&self, position: f64) -> Option<Fault> {
        let index = self.segments.partition_point(|it| it.left <= position).saturating_sub(1);
        let distance = |stop: &Fault| (ratio(stop.duration(), self.axis_end) - position).abs();
        let stops = self.strip.bands[index].stops.iter().copied();
        stops.min_by(|one, other| distance(one).total_cmp(&distance(other)))
    }

    /// Returns the stop that a key selects when the slider is at `current`, or `None` if the key
    /// has no effect. The arrow keys move by one stop, and the page keys by one band.
    pub fn stop_after_key(&self, key: &str, current: Duration) -> Option<Fault> {
        let (strip, band) = (&self.strip, self.strip.band_index(current));
        let (first, last) = (strip.stops().next(), strip.stops().next_back());
        // A duration beyond the axis must not shrink when the user asks for a longer one.
        let longest = last.filter(|it| it.duration() >= current);
        let stop = match key {
            "ArrowRight" | "ArrowUp" => {
                strip.stops().find(|it| it.duration() > current).or(longest)
            }
            "ArrowLeft" | "ArrowDown" => {
                strip.stops().rfind(|it| it.duration() < current).or(first)
            }
            "PageUp" => strip.bands.get(band + 1).and_then(|it| it.stops.first()).or(longest),
            "PageDown" => strip.bands[..band].last().and_then(|it| it.stops.last()).or(first),
            "Home" => first,
            "End" => last,
            _ => None,
        };
        stop.copied()
    }

    /// Returns the labels that fit into a strip of `width` pixels without covering each other or
    /// the `marker`, which is the duration of the selected fault.
    ///
    /// A boundary is named right beside it, and an outcome wherever its band has room left.
    pub fn labels(&self, width: f64, marker: Option<Duration>) -> Vec<StripLabel> {
        let marker = marker.map(|duration| self.position(duration));
        let radius = MARKER_RADIUS / width;
        let mut space = FreeSpace::new(&self.segments, width);
        space.reserve(marker.map(|at| at - radius..at + radius));
        for (index, band) in self.strip.bands.iter().enumerate().skip(1) {
            if let Some(label) = band.crossing.map(BoundaryLabel::of) {
                space.place_beside(index, &label, radius * 2.0);
            }
        }
        for (index, segment) in self.segments.iter().enumerate() {
            if segment.outcome != DataOutcome::Safe {
                space.place_within(index, outcome_name(segment.outcome));
            }
        }
        space.labels
    }
}

/// The parts of a strip that no label covers yet.
struct FreeSpace<'a> {
    segments: &'a [Segment],
    width: f64,
    taken: Vec<Range<f64>>,
    labels: Vec<StripLabel>,
}

impl FreeSpace<'_> {
    fn new(segments: &[Segment], width: f64) -> FreeSpace<'_> {
        FreeSpace { segments, width, taken: Vec::new(), labels: Vec::new() }
    }

    fn reserve(&mut self, range: Option<Range<f64>>) {
        self.taken.extend(range);
    }

    fn size_of(&self, text: &str) -> f64 {
        (text_width(text, LABEL_FONT_SIZE, false) + LABEL_PADDING) / self.width
    }

    /// Names the left edge of segment `index`, from within that segment or else from the previous
    /// one. The label is at most `slack` away from the edge. Returns whether it fits.
    fn place_beside(&mut self, index: usize, label: &BoundaryLabel, slack: f64) -> bool {
        let (edge, size) = (self.segments[index].left, self.size_of(&label.before));
        [0.0, slack / 2.0, slack].into_iter().any(|gap| {
            self.try_place(index, &label.after, edge + gap)
                || self.try_place(index - 1, &label.before, edge - gap - size)
        })
    }

    /// Places a label in segment `index`: at its right end, or else to the left of an obstacle.
    fn place_within(&mut self, index: usize, text: &str) -> bool {
        let size = self.size_of(text);
        let ends: Vec<f64> = self.taken.iter().map(|it| it.start).collect();
        let mut ends = [self.segments[index].right].into_iter().chain(ends);
        ends.any(|end| self.try_place(index, text, end - size))
    }

    fn try_place(&mut self, index: usize, text: &str, left: f64) -> bool {
        /// Absorbs the rounding error of a label that touches an edge.
        const EPSILON: f64 = 1e-9;
        let (segment, right) = (&self.segments[index], left + self.size_of(text));
        let (from, to) = (left + EPSILON, right - EPSILON);
        let fits = segment.left <= from
            && to <= segment.right
            && self.taken.iter().all(|it| it.end <= from || to <= it.start);
        if fits {
            self.taken.push(left..right);
            self.labels.push(StripLabel {
                text: text.into(),
                left,
                right,
                background: segment.outcome,
            });
        }
        fits
    }
}

/// Returns the labels of the duration axis, which are evenly spaced from its start to its end.
pub fn axis_ticks(axis_end: Duration) -> [String; 4] {
    [0, 1, 2, 3].map(|third| format_duration(axis_end * third / 3))
}

fn ratio(duration: Duration, axis_end: Duration) -> f64 {
    duration.as_micros() as f64 / axis_end.as_micros() as f64
}
