//! Maps simulation time to x coordinates, shortens long idle stretches with axis breaks, and
//! magnifies the moment of a failover.

use locksim_analysis::Run;
use locksim_analysis::run::{Interval, NEVER};
use locksim_analysis::sort::CompactSort as _;
use locksim_model::{Duration, Time};

use super::geometry::Within as _;

/// The width of an axis break, in pixels.
const BREAK_WIDTH: f64 = 14.0;
/// The width of the axis section between a break and the next event, in pixels.
const WIDTH_AFTER_BREAK: f64 = 14.0;
/// A gap between events gets an axis break only if it is more than this many times as long as it
/// would be with the break.
const MIN_BREAK_RATIO: f64 = 1.6;
/// An axis has at most one break for this many pixels of its width.
const WIDTH_PER_BREAK: f64 = 90.0;
/// Breaks are hard to read, so each must enlarge the rest of the run by at least this fraction.
const MIN_GAIN_PER_BREAK: f64 = 0.25;
/// The axis never covers an unused lease that lasts more than this many times as long as its run.
const MAX_LEASE_RATIO: f64 = 2.5;
/// The longest time from a grant to a failover that is magnified. A gap this short never has a
/// break.
const MAX_MAGNIFIED_DURATION: Duration = Duration::from_millis(300);

/// A horizontal time axis that spans from the start of a run to shortly after its end.
#[derive(Clone, PartialEq, Debug)]
pub struct TimeAxis {
    segments: Vec<Segment>,
    width: f64,
    /// Pixels per second, outside axis breaks and the magnified interval.
    scale: f64,
}

/// A linear section of the axis. Times are in seconds, and positions are in pixels.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Segment {
    from: f64,
    to: f64,
    left: f64,
    right: f64,
    kind: SegmentKind,
}

/// The scale of a [`Segment`]. Only a regular segment changes its width with the scale of the axis.
#[derive(Clone, Copy, PartialEq, Debug)]
enum SegmentKind {
    Regular,
    Break,
    Magnified,
}

impl Segment {
    fn interval(&self) -> Interval {
        Interval { from: from_seconds(self.from), to: from_seconds(self.to) }
    }
}

fn from_seconds(at: f64) -> Time {
    Time::from_micros((at * 1e6).round() as u64)
}

fn seconds(at: Time) -> f64 {
    at.as_micros() as f64 / 1e6
}

impl TimeAxis {
    /// Creates an axis for one or more runs, scaled so that even the shortest tenure is visible.
    ///
    /// The axis also covers the end of the first lease, unless the run would be too small then.
    pub fn new(runs: &[&Run], width: f64) -> TimeAxis {
        let end = runs.iter().map(|run| seconds(displayed_end(run))).fold(0.0, f64::max);
        let leases = runs.iter().filter_map(|run| run.unused_lease());
        // No speech bubble follows the end of a lease, so the lease may extend into the space that
        // is reserved for labels on the right.
        let lease = leases.map(|(_, until)| seconds(until) * 0.9).fold(end, f64::max);
        let scale = usable_width(width) / lease;
        let axis = if scale >= min_scale(runs, width) && lease <= end * MAX_LEASE_RATIO {
            TimeAxis::with_breaks(&[], scale, width)
        } else {
            TimeAxis::fit_to_width(runs, &displayed_end, width)
        };
        match runs.iter().find_map(|run| run.grant_to_failover()) {
            Some(span) => axis.magnifying(span),
            None => axis,
        }
    }

    /// Creates an axis without breaks for a run that ends at `end`.
    pub fn linear(end: Time, width: f64) -> TimeAxis {
        TimeAxis::with_breaks(&[], usable_width(width) / seconds(end), width)
    }

    /// Creates an axis that covers `run` up to `end`, with breaks where it needs them.
    pub fn up_to(run: &Run, end: Time, width: f64) -> TimeAxis {
        TimeAxis::fit_to_width(&[run], &|_| end, width)
    }

    /// Returns this axis with room for the messages within `span`, if it has too little.
    fn magnifying(self, span: Interval) -> TimeAxis {
        let width = (self.width * 0.18).min(150.0);
        let has_room = self.x(span.to) - self.x(span.from) > width / 2.0;
        let is_short =
            (Duration::from_millis(1)..=MAX_MAGNIFIED_DURATION).contains(&span.duration());
        if has_room || !is_short || span.to >= self.end() {
            return self;
        }

        let from = seconds(span.from);
        let to = seconds(span.to);
        let mut fixed = self.fixed_segments();
        let index = fixed.partition_point(|segment| segment.from < from);
        fixed.insert(
            index,
            Segment { from, to, left: 0.0, right: width, kind: SegmentKind::Magnified },
        );
        let regular_width = usable_width(self.width) - BREAK_WIDTH * self.breaks().count() as f64;
        let scale = self.scale * (1.0 - width / regular_width).max(0.25);
        TimeAxis::with_fixed_segments(fixed, scale, self.width)
    }

    /// Creates an axis that covers each run up to its end, with as few breaks as possible.
    fn fit_to_width(runs: &[&Run], end_of: &dyn Fn(&Run) -> Time, width: f64) -> TimeAxis {
        let end = runs.iter().map(|run| seconds(end_of(run))).fold(0.0, f64::max);
        let available = usable_width(width);
        let needed = min_scale(runs, width);
        if available / end >= needed {
            return TimeAxis::with_breaks(&[], available / end, width);
        }

        let tenure_scale = min_scale_for_tenures(runs, width);
        let gaps = gaps_between_events(runs, end_of);
        let mut breaks = Vec::new();
        let mut scale = available / end;
        let mut compressed = end / 1.5;
        while compressed > 0.2 && scale < needed {
            let is_long = |&&(from, to): &&(f64, f64)| to - from > compressed * MIN_BREAK_RATIO;
            let long: Vec<(f64, f64)> = gaps.iter().filter(is_long).copied().collect();
            if long.len() as f64 > width / WIDTH_PER_BREAK {
                break;
            }
            if !long.is_empty() {
                let omitted: f64 = long.iter().map(|(from, to)| to - from - compressed).sum();
                let new_scale = (available - BREAK_WIDTH * long.len() as f64) / (end - omitted);
                let shows_tenures = scale >= tenure_scale;
                let has_spare_width = long.len() == 1 || shows_tenures;
                if compressed * new_scale < min_compressed_width(runs, has_spare_width) {
                    break;
                }
                // Put the break late in the gap, so that a bar's label fits before it.
                let after = (compressed / 2.0).min(WIDTH_AFTER_BREAK / new_scale);
                breaks =
                    long.iter().map(|(from, to)| (from + compressed - after, to - after)).collect();
                scale = new_scale;
            }
            compressed *= 0.88;
        }

        if scale < available / end * (1.0 + MIN_GAIN_PER_BREAK * breaks.len() as f64) {
            return TimeAxis::with_breaks(&[], available / end, width);
        }
        TimeAxis::with_breaks(&breaks, scale, width)
    }

    fn with_breaks(breaks: &[(f64, f64)], scale: f64, width: f64) -> TimeAxis {
        let segment = |&(from, to): &(f64, f64)| Segment {
            from,
            to,
            left: 0.0,
            right: BREAK_WIDTH,
            kind: SegmentKind::Break,
        };
        TimeAxis::with_fixed_segments(breaks.iter().map(segment).collect(), scale, width)
    }

    /// Creates an axis in which `fixed` keep their widths, with regular segments between them.
    fn with_fixed_segments(fixed: Vec<Segment>, scale: f64, width: f64) -> TimeAxis {
        let mut segments = Vec::new();
        let mut at = 0.0;
        let mut left = 0.0;
        for segment in fixed {
            let right = left + (segment.from - at) * scale;
            if segment.from > at {
                segments.push(Segment {
                    from: at,
                    to: segment.from,
                    left,
                    right,
                    kind: SegmentKind::Regular,
                });
            }
            let fixed_right = right + segment.right - segment.left;
            segments.push(Segment { left: right, right: fixed_right, ..segment });
            at = segment.to;
            left = fixed_right;
        }

        let to = at + (width - left).max(1.0) / scale;
        segments.push(Segment { from: at, to, left, right: width, kind: SegmentKind::Regular });
        TimeAxis { segments, width, scale }
    }

    fn segments_of(&self, kind: SegmentKind) -> impl Iterator<Item = &Segment> {
        self.segments.iter().filter(move |segment| segment.kind == kind)
    }

    fn fixed_segments(&self) -> Vec<Segment> {
        self.segments
            .iter()
            .filter(|segment| segment.kind != SegmentKind::Regular)
            .copied()
            .collect()
    }

    /// Returns this axis with its scale divided by `factor`, so that it covers more time.
    pub fn zoomed_out(&self, factor: f64) -> TimeAxis {
        TimeAxis::with_fixed_segments(self.fixed_segments(), self.scale / factor, self.width)
    }

    /// Returns a zoomed-out axis for the next frame while the user drags a handle past the right
    /// edge, and `None` otherwise.
    ///
    /// `x` is the pointer position, in pixels from the axis origin. The farther the pointer is past
    /// the edge, the faster the axis zooms out.
    pub fn extended_for_drag(&self, x: f64) -> Option<TimeAxis> {
        let overshoot = x - self.width + 6.0;
        if overshoot > 0.0 {
            let growth = (0.004 + overshoot / 5_000.0).min(0.012);
            return Some(self.zoomed_out(1.0 + growth));
        }
        None
    }

    /// Returns the width in pixels.
    pub fn width(&self) -> f64 {
        self.width
    }

    /// Returns the number of pixels per second, outside axis breaks and the magnified interval.
    pub fn scale(&self) -> f64 {
        self.scale
    }

    /// Returns the time at the right end of the axis.
    pub fn end(&self) -> Time {
        self.time(self.width)
    }

    /// Returns the position of a time, in pixels from the axis origin.
    pub fn x(&self, at: Time) -> f64 {
        if at == NEVER {
            return self.width;
        }
        let at = seconds(at);
        self.segments.iter().find(|segment| at <= segment.to).map_or(self.width, |segment| {
            let fraction = (at - segment.from) / (segment.to - segment.from);
            segment.left + fraction * (segment.right - segment.left)
        })
    }

    /// Returns the time at position `x`. This is the inverse of [`TimeAxis::x`].
    pub fn time(&self, x: f64) -> Time {
        let x = x.within(0.0, self.width);
        let at = self.segments.iter().find(|segment| x <= segment.right).map_or(0.0, |segment| {
            let fraction = (x - segment.left) / (segment.right - segment.left);
            segment.from + fraction * (segment.to - segment.from)
        });
        from_seconds(at)
    }

    /// Returns the left and right edges of each axis break, in pixels.
    pub(crate) fn breaks(&self) -> impl Iterator<Item = (f64, f64)> {
        self.segments_of(SegmentKind::Break).map(|segment| (segment.left, segment.right))
    }

    /// Returns the interval that has a larger scale than the rest of the axis, if any.
    pub fn magnified(&self) -> Option<Interval> {
        self.segments_of(SegmentKind::Magnified).next().map(Segment::interval)
    }

    /// Returns the intervals that have the regular scale, rounded to microseconds.
    pub fn unbroken_ranges(&self) -> impl Iterator<Item = (Time, Time)> {
        let intervals = self.segments_of(SegmentKind::Regular).map(Segment::interval);
        intervals.map(|Interval { from, to }| (from, to))
    }
}

/// Returns the time up to which the axis must show a run. Job periods that only repeat the first
/// are left out.
fn displayed_end(run: &Run) -> Time {
    run.representative_period_end().unwrap_or(run.end)
}

/// Returns how many pixels of `width` the run may use. The rest is reserved for labels on the
/// right.
fn usable_width(width: f64) -> f64 {
    width - (width * 0.12).max((width * 0.18).min(106.0))
}

fn has_scheduled_jobs(runs: &[&Run]) -> bool {
    runs.iter().any(|run| !run.jobs.is_empty())
}

/// Returns the minimum scale, in pixels per second, at which the shortest tenure is visible.
fn min_scale_for_tenures(runs: &[&Run], width: f64) -> f64 {
    let clients = runs.iter().flat_map(|run| run.attempts().zip(std::iter::repeat(run.end)));
    let durations = clients.filter_map(|(client, end)| {
        client
            .acquired_at
            .map(|acquired| seconds(client.hold_ended_at.min(end)) - seconds(acquired))
    });
    let shortest = durations.fold(9.0, f64::min).max(0.4);
    // The bar of a scheduled job must be wide enough for the job's name.
    if has_scheduled_jobs(runs) {
        return width * 0.07 / shortest;
    }
    (if width < 500.0 { 10.0 } else { 14.0 }) / shortest
}

/// Returns the minimum scale, in pixels per second, at which every detail of the runs is visible.
fn min_scale(runs: &[&Run], width: f64) -> f64 {
    let needed = min_scale_for_tenures(runs, width);
    // The order of a read and a write can decide the outcome, so their arrows must not overlap.
    let race = runs.iter().filter_map(|run| run.closest_race()).min();
    let race_scale = |race| (width * 0.06).max(32.0) / seconds(Time::ZERO + race).max(0.2);
    race.map_or(needed, |race| race_scale(race).max(needed))
}

/// Returns the minimum width of a gap that has an axis break, in pixels.
///
/// The gap must be wide enough to separate the events on either side and, if space allows, to fit a
/// label. The gaps between scheduled jobs have no label.
fn min_compressed_width(runs: &[&Run], has_spare_width: bool) -> f64 {
    match (has_scheduled_jobs(runs), has_spare_width) {
        (true, _) => 28.0,
        (false, true) => 96.0,
        (false, false) => 46.0,
    }
}

/// Returns the start and end of each gap between the visible events of the runs, in seconds.
fn gaps_between_events(runs: &[&Run], end_of: &dyn Fn(&Run) -> Time) -> Vec<(f64, f64)> {
    let mut times: Vec<Time> =
        runs.iter().flat_map(|run| visible_event_times(run, end_of(run))).collect();
    times.compact_sort();
    times.dedup();
    let times: Vec<f64> = times.into_iter().map(seconds).collect();
    times.windows(2).map(|pair| (pair[0], pair[1])).collect()
}

/// Returns the times of all events that appear in a diagram that ends at `end`.
fn visible_event_times(run: &Run, end: Time) -> Vec<Time> {
    let mut times = vec![Time::ZERO, end];
    for tenure in &run.tenures {
        times.extend([tenure.span.from, tenure.lease_expired_at, tenure.span.to]);
    }
    for client in run.attempts() {
        let aborted_at = client.aborted.map(|(at, _)| at);
        let instants = [
            client.requested_at,
            client.acquired_at,
            client.write_sent_at,
            client.write_reply_at,
            client.crashed_at,
            client.shut_down_at,
            client.restarted_at,
            aborted_at,
        ];
        times.extend(instants.into_iter().flatten());
        let spans = client
            .pauses
            .iter()
            .chain(&client.hangs)
            .copied()
            .chain(client.partitions.iter().map(|partition| partition.span));
        times.extend(spans.flat_map(|span| [span.from, span.to]));
    }
    times.extend(run.featured_arrivals().iter().map(|arrival| arrival.at));
    times.extend(run.jobs.iter().map(|job| job.due));
    times.extend(run.service_faults.iter().flat_map(|fault| [fault.span.from, fault.span.to]));
    times.extend(run.lock_delays.iter().flat_map(|span| [span.from, span.to]));
    times.retain(|&at| at == end || at < end && run.is_featured(at));
    times
}

#[cfg(test)]
mod tests {
    use locksim_params::Query;

    use super::*;

    fn axis(query: &str, width: f64) -> (Run, TimeAxis) {
        let run = Run::of(Query::parse(query).0.run());
        let axis = TimeAxis::new(&[&run], width);
        (run, axis)
    }

    #[test]
    fn converting_position_to_time_and_back_preserves_it() {
        for query in ["", "pause=300&lease=120", "service=redlock&scenario=clock-jump"] {
            let (_, axis) = axis(query, 900.0);
            for x in 0..=900 {
                let actual = axis.x(axis.time(f64::from(x)));
                assert!(
                    (actual - f64::from(x)).abs() < 0.1,
                    "{query}: {x} round-tripped to {actual}"
                );
            }
        }
    }

    #[test]
    fn half_second_tenure_stays_visible_in_long_run() {
        let (run, axis) = axis("pause=300", 900.0);
        assert!(axis.breaks().count() > 0);
        let attempt = run.first_attempt(locksim_model::ClientId::B);
        let width = axis.x(attempt.hold_ended_at)
            - axis.x(attempt.acquired_at.expect("B acquires the lock"));
        assert!(width > 10.0, "{width} px");
    }
}
