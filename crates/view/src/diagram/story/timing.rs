//! How long each turning point takes.

use locksim_analysis::Run;
use locksim_model::{ClientId, Time};

use super::{Importance, Keyframe, KeyframeKind, Story};
use crate::diagram::axis::TimeAxis;
use crate::text::uneventful_tenures_caption;

/// The shortest and the longest story, in milliseconds.
const MIN_DURATION_MS: f64 = 8_000.0;
const MAX_DURATION_MS: f64 = 14_000.0;
/// If a story is longer than this, in milliseconds, minor points are left out.
const PRUNE_THRESHOLD_MS: f64 = 16_500.0;
/// The width of the axis by which distances are measured, in pixels.
const AXIS_WIDTH: f64 = 1_000.0;

/// Gives each turning point its time. If the story gets too long, minor points are merged or left
/// out.
pub fn schedule(run: &Run, mut keyframes: Vec<Keyframe>) -> Story {
    let axis = TimeAxis::new(&[run], AXIS_WIDTH);
    let mut length = assign_times(&mut keyframes, &axis);
    if length > PRUNE_THRESHOLD_MS {
        merge_tenures(&mut keyframes);
        length = assign_times(&mut keyframes, &axis);
        for weight in [Importance::Minor, Importance::Normal] {
            while length > PRUNE_THRESHOLD_MS {
                let is_minor = |beat: &Keyframe| {
                    beat.importance == weight && beat.kind != KeyframeKind::Tenure
                };
                let Some(minor) = keyframes.iter().position(is_minor) else {
                    break;
                };
                keyframes.remove(minor);
                length = assign_times(&mut keyframes, &axis);
            }
        }
    }
    scale_to_fit(&mut keyframes, length);
    let duration_ms = keyframes
        .last()
        .map_or(0.0, |beat| beat.start_ms + beat.advance_ms + beat.flight_ms + beat.dwell_ms);
    Story { keyframes, duration_ms }
}

/// Sets when each turning point begins, and how long it takes: time runs to it, its message flies,
/// and its caption can be read. Returns the length of the story in milliseconds.
fn assign_times(beats: &mut [Keyframe], axis: &TimeAxis) -> f64 {
    let (mut start, mut at) = (0.0, Time::ZERO);
    for beat in beats {
        let route = (axis.x(beat.from) - axis.x(at)).max(0.0) / AXIS_WIDTH;
        let least = if beat.kind == KeyframeKind::LeaseExpiry { 300.0 } else { 160.0 };
        beat.advance_from = at;
        beat.start_ms = start;
        beat.advance_ms = if route > 0.0 { least + 900.0 * (route * 2.2).min(1.0) } else { 0.0 };
        beat.flight_ms = match (&beat.message, beat.is_loss_or_rejection()) {
            (None, _) => 0.0,
            (Some(_), true) => 950.0,
            (Some(_), false) => 500.0,
        };
        let letters = beat.caption.chars().count() as f64;
        beat.dwell_ms = 350.0 + 13.0 * letters + if beat.is_highlighted { 600.0 } else { 0.0 };
        start += beat.advance_ms + beat.flight_ms + beat.dwell_ms;
        at = at.max(beat.to);
    }
    start
}

/// A client that gets the lock and saves its data, with nothing between, is one turning point; and
/// so are several such clients in a row.
fn merge_tenures(beats: &mut Vec<Keyframe>) {
    let mut merged: Vec<(Keyframe, Vec<ClientId>)> = Vec::new();
    for (index, beat) in std::mem::take(beats).into_iter().enumerate() {
        let client = beat.client;
        let follows = merged.last().is_some_and(|(last, _)| {
            index > 2 && last.kind == KeyframeKind::Grant && last.client == client
        });
        let is_plain = beat.kind == KeyframeKind::Write && beat.importance != Importance::Major;
        if let (true, true, Some(client)) = (follows, is_plain, client)
            && let Some((grant, _)) = merged.pop()
        {
            let caption = uneventful_tenures_caption(&[client], grant.follows_lock_loss);
            let turn = Keyframe { kind: KeyframeKind::Tenure, caption, ..beat };
            match merged.last_mut() {
                Some((last, turns)) if last.kind == KeyframeKind::Tenure => {
                    turns.push(client);
                    let caption = uneventful_tenures_caption(turns, false);
                    *last = Keyframe { message: None, caption, ..turn };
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
fn scale_to_fit(beats: &mut [Keyframe], length: f64) {
    let goal = length.clamp(MIN_DURATION_MS, MAX_DURATION_MS);
    let missing = |beats: &[Keyframe], index: usize, scale: f64| {
        let next = beats.get(index + 1).map_or(0.0, |next| next.advance_ms);
        (beats[index].min_caption_ms - scale * (beats[index].dwell_ms + next)).max(0.0)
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
        beat.start_ms = start;
        beat.advance_ms *= scale;
        beat.flight_ms *= scale;
        beat.dwell_ms = beat.dwell_ms * scale + longer;
        start += beat.advance_ms + beat.flight_ms + beat.dwell_ms;
    }
}
