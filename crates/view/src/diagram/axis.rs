//! Turns a moment into a place in the picture. Long stretches in which nothing happens are cut out.

use locksim_analysis::Run;
use locksim_analysis::run::NEVER;
use locksim_model::Time;

/// The width of a tear, in pixels. This is a place where time is cut out.
const BREAK_WIDTH: f64 = 14.0;
/// How much of a shortened stretch stands after its tear, in pixels.
const WIDTH_AFTER_BREAK: f64 = 14.0;
/// How much longer than its shortened length a stretch must be to be torn.
const MIN_BREAK_RATIO: f64 = 1.6;

/// Time from left to right, from the beginning of a run to a little after its end.
#[derive(Clone, PartialEq, Debug)]
pub struct TimeAxis {
    segments: Vec<Segment>,
    width: f64,
    /// How many pixels a second takes where time is not torn.
    scale: f64,
}

/// A part of the axis. Times are in seconds, places in pixels.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Segment {
    from: f64,
    to: f64,
    left: f64,
    right: f64,
    is_break: bool,
}

fn seconds(at: Time) -> f64 {
    at.as_micros() as f64 / 1e6
}

impl TimeAxis {
    /// An axis for one run or several, on which the shortest turn with the lock can still be seen. It
    /// reaches the end of the first lease too, unless that would take a tear.
    pub fn new(runs: &[&Run], width: f64) -> TimeAxis {
        let end = runs.iter().map(|run| seconds(run.end)).fold(0.0, f64::max);
        let leases = runs.iter().filter_map(|run| run.unused_lease());
        // The room for a last speech bubble is not needed after a lease.
        let lease = leases.map(|(_, until)| seconds(until) * 0.9).fold(end, f64::max);
        let scale = usable_width(width) / lease;
        match scale >= min_scale(runs, width) {
            true => TimeAxis::with_breaks(&[], scale, width),
            false => TimeAxis::fit_to_width(runs, end, width),
        }
    }

    /// An axis up to `end` seconds, with as few tears as it takes.
    fn fit_to_width(runs: &[&Run], end: f64, width: f64) -> TimeAxis {
        let (room, needed) = (usable_width(width), min_scale(runs, width));
        if room / end >= needed {
            return TimeAxis::with_breaks(&[], room / end, width);
        }
        let for_turns = min_scale_for_tenures(runs, width);
        let mut moments: Vec<Time> = runs.iter().flat_map(|run| visible_event_times(run)).collect();
        moments.sort_unstable();
        moments.dedup();
        let moments: Vec<f64> = moments.into_iter().map(seconds).collect();
        let gaps: Vec<(f64, f64)> = moments.windows(2).map(|pair| (pair[0], pair[1])).collect();
        let (mut tears, mut scale) = (Vec::new(), room / end);
        let mut length = end / 1.5;
        while length > 0.2 && scale < needed {
            let is_long = |&&(from, to): &&(f64, f64)| to - from > length * MIN_BREAK_RATIO;
            let long: Vec<(f64, f64)> = gaps.iter().filter(is_long).copied().collect();
            if !long.is_empty() {
                let torn: f64 = long.iter().map(|(from, to)| to - from - length).sum();
                let wider = (room - BREAK_WIDTH * long.len() as f64) / (end - torn);
                let shows_turns = scale >= for_turns;
                if length * wider < min_compressed_width(runs, long.len() == 1 || shows_turns) {
                    break;
                }
                // A tear comes late in its stretch, so that the words of a bar have room before it.
                let after = (length / 2.0).min(WIDTH_AFTER_BREAK / wider);
                tears = long.iter().map(|(from, to)| (from + length - after, to - after)).collect();
                scale = wider;
            }
            length *= 0.88;
        }
        TimeAxis::with_breaks(&tears, scale, width)
    }

    fn with_breaks(tears: &[(f64, f64)], scale: f64, width: f64) -> TimeAxis {
        let (mut segments, mut at, mut left) = (Vec::new(), 0.0, 0.0);
        for &(from, to) in tears {
            let right = left + (from - at) * scale;
            segments.push(Segment { from: at, to: from, left, right, is_break: false });
            segments.push(Segment {
                from,
                to,
                left: right,
                right: right + BREAK_WIDTH,
                is_break: true,
            });
            (at, left) = (to, right + BREAK_WIDTH);
        }
        let to = at + (width - left).max(1.0) / scale;
        segments.push(Segment { from: at, to, left, right: width, is_break: false });
        TimeAxis { segments, width, scale }
    }

    /// The same axis with a smaller scale, on which more time has room.
    pub fn zoomed_out(&self, by: f64) -> TimeAxis {
        let tears: Vec<(f64, f64)> = self
            .segments
            .iter()
            .filter(|piece| piece.is_break)
            .map(|piece| (piece.from, piece.to))
            .collect();
        TimeAxis::with_breaks(&tears, self.scale / by, self.width)
    }

    /// The axis of the next frame, if a pointer drags something to its right edge or beyond. The
    /// further, the faster it grows. `x` is in pixels from its beginning.
    pub fn extended_for_drag(&self, x: f64) -> Option<TimeAxis> {
        let past = x - self.width + 6.0;
        (past > 0.0).then(|| self.zoomed_out(1.0 + (0.004 + past / 5_000.0).min(0.012)))
    }

    /// Its width, in pixels.
    pub fn width(&self) -> f64 {
        self.width
    }

    /// How many pixels a second takes where time is not torn.
    pub fn scale(&self) -> f64 {
        self.scale
    }

    /// The last moment that has a place.
    pub fn end(&self) -> Time {
        self.time(self.width)
    }

    /// How far from its beginning a moment stands, in pixels.
    pub fn x(&self, at: Time) -> f64 {
        if at == NEVER {
            return self.width;
        }
        let at = seconds(at);
        self.segments.iter().find(|piece| at <= piece.to).map_or(self.width, |piece| {
            let part = (at - piece.from) / (piece.to - piece.from);
            piece.left + part * (piece.right - piece.left)
        })
    }

    /// The moment that stands at a place.
    pub fn time(&self, x: f64) -> Time {
        let x = x.clamp(0.0, self.width);
        let at = self.segments.iter().find(|piece| x <= piece.right).map_or(0.0, |piece| {
            let part = (x - piece.left) / (piece.right - piece.left);
            piece.from + part * (piece.to - piece.from)
        });
        Time::from_micros((at * 1e6).round() as u64)
    }

    /// Where time is torn: the left and the right edge of each place, in pixels.
    pub(crate) fn breaks(&self) -> impl Iterator<Item = (f64, f64)> {
        self.segments.iter().filter(|piece| piece.is_break).map(|piece| (piece.left, piece.right))
    }

    /// The stretches between the tears, as whole microseconds.
    pub fn unbroken_ranges(&self) -> impl Iterator<Item = (Time, Time)> {
        let time = |at: f64| Time::from_micros((at * 1e6).round() as u64);
        let whole = self.segments.iter().filter(|piece| !piece.is_break);
        whole.map(move |piece| (time(piece.from), time(piece.to)))
    }
}

/// How much of a width is left for a run, in pixels. The rest is for what is said at its end.
fn usable_width(width: f64) -> f64 {
    width - (width * 0.12).max((width * 0.18).min(106.0))
}

fn has_scheduled_jobs(runs: &[&Run]) -> bool {
    runs.iter().any(|run| !run.jobs.is_empty())
}

/// How many pixels a second needs for the shortest turn with the lock to be seen.
fn min_scale_for_tenures(runs: &[&Run], width: f64) -> f64 {
    let clients = runs.iter().flat_map(|run| run.attempts().zip(std::iter::repeat(run.end)));
    let lengths = clients.filter_map(|(client, end)| {
        client.acquired_at.map(|got| seconds(client.hold_ended_at.min(end)) - seconds(got))
    });
    let shortest = lengths.fold(9.0, f64::min).max(0.4);
    // A scheduled job has a name in its bar.
    if has_scheduled_jobs(runs) {
        return width * 0.07 / shortest;
    }
    (if width < 500.0 { 10.0 } else { 14.0 }) / shortest
}

/// How many pixels a second needs for all details of some runs.
fn min_scale(runs: &[&Run], width: f64) -> f64 {
    let needed = min_scale_for_tenures(runs, width);
    // The order of a read and a write can decide the run, so their arrows must stand apart.
    let race = runs.iter().filter_map(|run| run.closest_race()).min();
    let apart = |race| (width * 0.06).max(32.0) / seconds(Time::ZERO + race).max(0.2);
    race.map_or(needed, |race| apart(race).max(needed))
}

/// The least width of a shortened stretch, in pixels. The things at its ends have to stay apart, and
/// its words need room, if that can be spared. Between two periods of a job there are no words.
fn min_compressed_width(runs: &[&Run], can_spare_room: bool) -> f64 {
    match (has_scheduled_jobs(runs), can_spare_room) {
        (true, _) => 28.0,
        (false, true) => 96.0,
        (false, false) => 46.0,
    }
}

/// Every moment at which something can be seen.
fn visible_event_times(run: &Run) -> Vec<Time> {
    let mut moments = vec![Time::ZERO, run.end];
    for turn in &run.tenures {
        moments.extend([turn.span.from, turn.lease_expired_at, turn.span.to]);
    }
    for client in run.attempts() {
        let gave_up = client.aborted.map(|(at, _)| at);
        let single = [
            client.requested_at,
            client.acquired_at,
            client.write_sent_at,
            client.write_reply_at,
            client.crashed_at,
            client.shut_down_at,
            gave_up,
        ];
        moments.extend(single.into_iter().flatten());
        let spans = client
            .pauses
            .iter()
            .chain(&client.hangs)
            .copied()
            .chain(client.partitions.iter().map(|cut| cut.span));
        moments.extend(spans.flat_map(|span| [span.from, span.to]));
    }
    moments.extend(run.featured_arrivals().iter().map(|arrival| arrival.at));
    moments.extend(run.jobs.iter().map(|job| job.due));
    moments.extend(run.service_faults.iter().flat_map(|upset| [upset.span.from, upset.span.to]));
    moments.extend(run.lock_delays.iter().flat_map(|span| [span.from, span.to]));
    moments.retain(|&at| at == run.end || at < run.end && run.is_featured(at));
    moments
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
    fn every_place_leads_back_to_its_moment() {
        for query in ["", "pause=300&lease=120", "service=redlock&scenario=clock-jump"] {
            let (_, axis) = axis(query, 900.0);
            for x in 0..=900 {
                let back = axis.x(axis.time(f64::from(x)));
                assert!((back - f64::from(x)).abs() < 0.1, "{query}: {x} came back as {back}");
            }
        }
    }

    #[test]
    fn a_run_of_minutes_still_shows_a_turn_of_half_a_second() {
        let (run, axis) = axis("pause=300", 900.0);
        assert!(axis.breaks().count() > 0);
        let turn = run.first_attempt(locksim_model::ClientId::B);
        let width = axis.x(turn.hold_ended_at) - axis.x(turn.acquired_at.expect("B gets the lock"));
        assert!(width > 10.0, "{width} px");
    }
}
