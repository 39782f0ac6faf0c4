//! Computes the playback timing of keyframes.

use locksim_analysis::Run;
use locksim_model::{ClientId, Time};

use super::{Importance, Keyframe, KeyframeKind, Story};
use crate::diagram::axis::TimeAxis;
use crate::diagram::geometry::Within as _;
use crate::text::uneventful_tenures_caption;

/// The minimum duration of an animation, in milliseconds.
const MIN_DURATION_MS: f64 = 8_000.0;
/// The maximum duration of an animation, in milliseconds.
const MAX_DURATION_MS: f64 = 14_000.0;
/// Keyframes are merged or dropped if the animation would take longer than this many milliseconds
/// at normal speed.
const PRUNE_THRESHOLD_MS: f64 = 16_500.0;
/// The factor by which an animation can be sped up before major keyframes are dropped too.
const MAX_SPEEDUP: f64 = 3.0;
/// The width of the reference axis used to measure distances between keyframes, in pixels.
const AXIS_WIDTH: f64 = 1_000.0;

/// Schedules keyframes for playback. If the animation is too long, less important keyframes are
/// merged or dropped.
pub fn schedule(run: &Run, mut keyframes: Vec<Keyframe>) -> Story {
    let axis = TimeAxis::new(&[run], AXIS_WIDTH);
    let mut total_ms = assign_times(&mut keyframes, &axis);
    if total_ms > PRUNE_THRESHOLD_MS {
        merge_tenures(&mut keyframes);
        total_ms = assign_times(&mut keyframes, &axis);
        while let Some(index) = least_important(&keyframes, total_ms) {
            keyframes.remove(index);
            total_ms = assign_times(&mut keyframes, &axis);
        }
    }
    scale_to_fit(&mut keyframes, total_ms);
    let duration_ms = keyframes.last().map_or(0.0, |keyframe| {
        keyframe.start_ms + keyframe.advance_ms + keyframe.flight_ms + keyframe.dwell_ms
    });
    Story { keyframes, duration_ms }
}

/// Returns the keyframe to drop from an animation of `total_ms`, if it is too long.
fn least_important(keyframes: &[Keyframe], total_ms: f64) -> Option<usize> {
    if total_ms <= PRUNE_THRESHOLD_MS {
        return None;
    }
    let droppable = [Importance::Minor, Importance::Normal].into_iter().find_map(|importance| {
        keyframes.iter().position(|keyframe| {
            keyframe.importance == importance && keyframe.kind != KeyframeKind::Tenure
        })
    });
    if droppable.is_some() || total_ms <= MAX_DURATION_MS * MAX_SPEEDUP {
        return droppable;
    }
    // The captions would only flash, so drop the third keyframe of any kind, unless it is last.
    (0..keyframes.len().saturating_sub(1)).find(|&index| {
        keyframes[..index].iter().filter(|other| other.kind == keyframes[index].kind).count() >= 2
    })
}

/// Sets when each keyframe starts and how long each of its phases takes. Returns the total duration
/// in milliseconds.
fn assign_times(keyframes: &mut [Keyframe], axis: &TimeAxis) -> f64 {
    let (mut start, mut at) = (0.0, Time::ZERO);
    for keyframe in keyframes {
        let distance = (axis.x(keyframe.from) - axis.x(at)).max(0.0) / AXIS_WIDTH;
        let min_ms = if keyframe.kind == KeyframeKind::LeaseExpiry { 300.0 } else { 160.0 };
        keyframe.advance_from = at;
        keyframe.start_ms = start;
        keyframe.advance_ms =
            if distance > 0.0 { min_ms + 900.0 * (distance * 2.2).min(1.0) } else { 0.0 };
        keyframe.flight_ms = match (&keyframe.message, keyframe.is_loss_or_rejection()) {
            (None, _) => 0.0,
            (Some(_), true) => 950.0,
            (Some(_), false) => 500.0,
        };
        let characters = keyframe.caption.chars().count() as f64;
        keyframe.dwell_ms =
            350.0 + 13.0 * characters + if keyframe.is_highlighted { 600.0 } else { 0.0 };
        start += keyframe.advance_ms + keyframe.flight_ms + keyframe.dwell_ms;
        at = at.max(keyframe.to);
    }
    start
}

/// Shortens the animation by merging keyframes.
///
/// When a client acquires the lock and then writes, the two keyframes become a single `Tenure`
/// keyframe. Consecutive `Tenure` keyframes are then merged too.
fn merge_tenures(keyframes: &mut Vec<Keyframe>) {
    let mut merged: Vec<(Keyframe, Vec<ClientId>)> = Vec::new();
    for (index, keyframe) in std::mem::take(keyframes).into_iter().enumerate() {
        let client = keyframe.client;
        let follows_grant = merged.last().is_some_and(|(last, _)| {
            index > 2 && last.kind == KeyframeKind::Grant && last.client == client
        });
        let is_routine_write =
            keyframe.kind == KeyframeKind::Write && keyframe.importance != Importance::Major;
        if let (true, true, Some(client)) = (follows_grant, is_routine_write, client)
            && let Some((grant, _)) = merged.pop()
        {
            let caption = uneventful_tenures_caption(&[client], grant.follows_lock_loss);
            let tenure = Keyframe { kind: KeyframeKind::Tenure, caption, ..keyframe };
            match merged.last_mut() {
                Some((last, clients)) if last.kind == KeyframeKind::Tenure => {
                    clients.push(client);
                    let caption = uneventful_tenures_caption(clients, false);
                    *last = Keyframe { message: None, caption, ..tenure };
                }
                _ => merged.push((tenure, vec![client])),
            }
        } else {
            merged.push((keyframe, Vec::new()));
        }
    }
    *keyframes = merged.into_iter().map(|(keyframe, _)| keyframe).collect();
}

/// Speeds up or slows down the animation so that it lasts between `MIN_DURATION_MS` and
/// `MAX_DURATION_MS`.
///
/// Each caption stays visible for at least its `min_caption_ms`. This includes the time that the
/// playhead takes to move to the next keyframe.
fn scale_to_fit(keyframes: &mut [Keyframe], total_ms: f64) {
    let target_ms = total_ms.within(MIN_DURATION_MS, MAX_DURATION_MS);
    let shortfall = |keyframes: &[Keyframe], index: usize, scale: f64| {
        let next = keyframes.get(index + 1).map_or(0.0, |next| next.advance_ms);
        (keyframes[index].min_caption_ms - scale * (keyframes[index].dwell_ms + next)).max(0.0)
    };
    let mut scale = target_ms / total_ms;
    // The extra time that some captions need is taken from the other keyframes.
    for _ in 0..6 {
        let extra_ms: f64 =
            (0..keyframes.len()).map(|index| shortfall(keyframes, index, scale)).sum();
        scale = ((target_ms - extra_ms) / total_ms).max(0.2);
    }
    let extra_ms: Vec<f64> =
        (0..keyframes.len()).map(|index| shortfall(keyframes, index, scale)).collect();
    let mut start = 0.0;
    for (keyframe, extra_ms) in keyframes.iter_mut().zip(extra_ms) {
        keyframe.start_ms = start;
        keyframe.advance_ms *= scale;
        keyframe.flight_ms *= scale;
        keyframe.dwell_ms = keyframe.dwell_ms * scale + extra_ms;
        start += keyframe.advance_ms + keyframe.flight_ms + keyframe.dwell_ms;
    }
}
