//! Computes the playback timing of keyframes.

use locksim_analysis::Run;
use locksim_model::{ClientId, Time};

use super::{Importance, Keyframe, KeyframeKind, OUTRO_MS, Story};
use crate::diagram::axis::TimeAxis;
use crate::text::{VerdictStep, uneventful_tenures_caption};

/// The number of keyframes above which tenures are merged, and all but major keyframes may be dropped.
const LONG_STORY: usize = 12;
/// The number of keyframes above which major ones are dropped too, if their kind repeats.
const VERY_LONG_STORY: usize = 20;
/// The number by which each fault after the first raises [`LONG_STORY`].
const KEYFRAMES_PER_FAULT: usize = 4;
/// The width of the reference axis used to measure distances between keyframes, in pixels.
const AXIS_WIDTH: f64 = 1_000.0;

/// Schedules keyframes for playback, after merging or dropping those that are too many.
pub fn schedule(run: &Run, mut keyframes: Vec<Keyframe>, steps: &[VerdictStep]) -> Story {
    let later_faults = run.chosen_faults().skip(1).count();
    let long_story = (LONG_STORY + KEYFRAMES_PER_FAULT * later_faults).min(VERY_LONG_STORY);
    if keyframes.len() > long_story {
        merge_tenures(&mut keyframes);
    }
    // With a single fault, what is left after dropping keyframes still shows its steps.
    let is_pinned = |keyframe: &Keyframe| {
        run.chosen_faults().any(|fault| keyframe.event == Some(fault.event))
            || (later_faults > 0 && steps.iter().any(|step| keyframe.event == Some(step.event)))
    };
    while let Some(index) = least_important(&keyframes, long_story, &is_pinned) {
        keyframes.remove(index);
    }
    for step in steps {
        if let Some(keyframe) = keyframe_of_step(&mut keyframes, step, run) {
            keyframe.needs_look = true;
        }
    }
    let duration_ms = assign_times(&mut keyframes, &TimeAxis::new(&[run], AXIS_WIDTH));
    Story { keyframes, duration_ms }
}

/// Returns the keyframe that shows a step. The two may name different events of one incident, such
/// as a clock jump and the expiry that it causes, or a grant and its arrival.
fn keyframe_of_step<'a>(
    keyframes: &'a mut [Keyframe],
    step: &VerdictStep,
    run: &Run,
) -> Option<&'a mut Keyframe> {
    let at = run.trace.events.get(step.event)?.at;
    let shows_step = |keyframe: &&mut Keyframe| {
        keyframe.event == Some(step.event) || (keyframe.from..=keyframe.to).contains(&at)
    };
    let distance = |keyframe: &&mut Keyframe| {
        keyframe.event.map_or(usize::MAX, |event| event.abs_diff(step.event))
    };
    keyframes.iter_mut().filter(shows_step).min_by_key(distance)
}

/// Returns the keyframe to drop, if there are more than `long_story`.
fn least_important(
    keyframes: &[Keyframe],
    long_story: usize,
    is_pinned: &dyn Fn(&Keyframe) -> bool,
) -> Option<usize> {
    if keyframes.len() <= long_story {
        return None;
    }
    let droppable = [Importance::Minor, Importance::Normal].into_iter().find_map(|importance| {
        keyframes.iter().position(|keyframe| {
            keyframe.importance == importance
                && keyframe.kind != KeyframeKind::Tenure
                && !is_pinned(keyframe)
        })
    });
    if droppable.is_some() || keyframes.len() <= VERY_LONG_STORY {
        return droppable;
    }
    // The third keyframe of any kind, unless it is the last of all.
    let repeats = (0..keyframes.len() - 1).filter(|&index| {
        keyframes[..index].iter().filter(|other| other.kind == keyframes[index].kind).count() >= 2
    });
    repeats.min_by_key(|&index| is_pinned(&keyframes[index]))
}

/// Times the movement of each keyframe, so that it ends when the previous caption has had its time.
/// Returns the total duration. All times are whole milliseconds, so that sums are exact.
fn assign_times(keyframes: &mut [Keyframe], axis: &TimeAxis) -> f64 {
    let mut at = Time::ZERO;
    let mut settled_ms = 0.0;
    let mut read_ms = 0.0;
    for keyframe in keyframes {
        let distance = (axis.x(keyframe.from) - axis.x(at)).max(0.0) / AXIS_WIDTH;
        let min_ms = if keyframe.kind == KeyframeKind::LeaseExpiry { 300.0 } else { 160.0 };
        keyframe.advance_from = at;
        keyframe.advance_ms =
            if distance > 0.0 { min_ms + (900.0 * (distance * 2.2).min(1.0)).floor() } else { 0.0 };
        keyframe.flight_ms = match (&keyframe.message, keyframe.is_loss_or_rejection()) {
            (None, _) => 0.0,
            (Some(_), true) => 950.0,
            (Some(_), false) => 500.0,
        };
        keyframe.start_ms = f64::max(settled_ms, read_ms - keyframe.lead_ms());

        settled_ms = keyframe.still_ms() + 1.0;
        read_ms = keyframe.caption_ms() + keyframe.shortest_stay_ms();
        at = at.max(keyframe.to);
    }
    f64::max(settled_ms + OUTRO_MS, read_ms)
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
        if follows_grant
            && is_routine_write
            && let Some(client) = client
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
