//! How long each turning point takes.

use locksim_analysis::Run;
use locksim_model::{ClientId, Time};

use super::{Beat, BeatKind, Story, Weight};
use crate::diagram::axis::TimeAxis;
use crate::text::plain_turns;

/// The shortest and the longest story, in milliseconds.
const SHORTEST: f64 = 8_000.0;
const LONGEST: f64 = 14_000.0;
/// If a story is longer than this, in milliseconds, minor points are left out.
const STRETCHED: f64 = 16_500.0;
/// The width of the axis by which distances are measured, in pixels.
const WIDTH: f64 = 1_000.0;

/// Gives each turning point its time. If the story gets too long, minor points are merged or left
/// out.
pub fn tell(run: &Run, mut beats: Vec<Beat>) -> Story {
    let axis = TimeAxis::new(&[run], WIDTH);
    let mut length = lay_out(&mut beats, &axis);
    if length > STRETCHED {
        merge_turns(&mut beats);
        length = lay_out(&mut beats, &axis);
        for weight in [Weight::Minor, Weight::Usual] {
            while length > STRETCHED {
                let is_minor = |beat: &Beat| beat.weight == weight && beat.kind != BeatKind::Turn;
                let Some(minor) = beats.iter().position(is_minor) else {
                    break;
                };
                beats.remove(minor);
                length = lay_out(&mut beats, &axis);
            }
        }
    }
    fit(&mut beats, length);
    let length =
        beats.last().map_or(0.0, |beat| beat.start + beat.travel + beat.flight + beat.pause);
    Story { beats, length }
}

/// Sets when each turning point begins, and how long it takes: time runs to it, its message flies,
/// and its caption can be read. Returns the length of the story in milliseconds.
fn lay_out(beats: &mut [Beat], axis: &TimeAxis) -> f64 {
    let (mut start, mut at) = (0.0, Time::ZERO);
    for beat in beats {
        let route = (axis.x(beat.from) - axis.x(at)).max(0.0) / WIDTH;
        let least = if beat.kind == BeatKind::End { 300.0 } else { 160.0 };
        beat.since = at;
        beat.start = start;
        beat.travel = if route > 0.0 { least + 900.0 * (route * 2.2).min(1.0) } else { 0.0 };
        beat.flight = match (&beat.message, beat.is_hit()) {
            (None, _) => 0.0,
            (Some(_), true) => 950.0,
            (Some(_), false) => 500.0,
        };
        let letters = beat.caption.chars().count() as f64;
        beat.pause = 350.0 + 13.0 * letters + if beat.is_key { 600.0 } else { 0.0 };
        start += beat.travel + beat.flight + beat.pause;
        at = at.max(beat.to);
    }
    start
}

/// A client that gets the lock and saves its data, with nothing between, is one turning point; and
/// so are several such clients in a row.
fn merge_turns(beats: &mut Vec<Beat>) {
    let mut merged: Vec<(Beat, Vec<ClientId>)> = Vec::new();
    for (index, beat) in std::mem::take(beats).into_iter().enumerate() {
        let client = beat.client;
        let follows = merged.last().is_some_and(|(last, _)| {
            index > 2 && last.kind == BeatKind::Grant && last.client == client
        });
        let is_plain = beat.kind == BeatKind::Write && beat.weight != Weight::Great;
        if let (true, true, Some(client)) = (follows, is_plain, client)
            && let Some((grant, _)) = merged.pop()
        {
            let caption = plain_turns(&[client], grant.is_consequence);
            let turn = Beat { kind: BeatKind::Turn, caption, ..beat };
            match merged.last_mut() {
                Some((last, turns)) if last.kind == BeatKind::Turn => {
                    turns.push(client);
                    let caption = plain_turns(turns, false);
                    *last = Beat { message: None, caption, ..turn };
                }
                _ => merged.push((turn, vec![client])),
            }
        } else {
            merged.push((beat, Vec::new()));
        }
    }
    *beats = merged.into_iter().map(|(beat, _)| beat).collect();
}

/// Stretches or shrinks the story to a length that one likes to watch. Each caption stays until
/// time has run to the next one. Some have to stay for a least time, whatever the scale.
fn fit(beats: &mut [Beat], length: f64) {
    let goal = length.clamp(SHORTEST, LONGEST);
    let missing = |beats: &[Beat], index: usize, scale: f64| {
        let next = beats.get(index + 1).map_or(0.0, |next| next.travel);
        (beats[index].least - scale * (beats[index].pause + next)).max(0.0)
    };
    let mut scale = goal / length;
    // The time that some captions need in addition is taken from the others.
    for _ in 0..6 {
        let longer: f64 = (0..beats.len()).map(|index| missing(beats, index, scale)).sum();
        scale = ((goal - longer) / length).max(0.2);
    }
    let longer: Vec<f64> = (0..beats.len()).map(|index| missing(beats, index, scale)).collect();
    let mut start = 0.0;
    for (beat, longer) in beats.iter_mut().zip(longer) {
        beat.start = start;
        beat.travel *= scale;
        beat.flight *= scale;
        beat.pause = beat.pause * scale + longer;
        start += beat.travel + beat.flight + beat.pause;
    }
}
