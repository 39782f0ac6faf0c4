//! The instants at which the clock of a live run changes its pace, and their timing.

use locksim_analysis::Run;
use locksim_analysis::live::TICK;
use locksim_analysis::sort::CompactSort as _;
use locksim_model::activity::Activity;
use locksim_model::{ClientId, EventKind, Interval, Time};

use crate::diagram::clock::reading_ms;
use crate::diagram::story::{FLIGHT_MS, Keyframe, KeyframeKind};
use crate::text::live;

/// An instant at which the clock changes its pace.
#[derive(Clone, PartialEq, Debug)]
pub struct Cue {
    pub at: Time,
    /// The index of the event, which tells apart cues that share an instant.
    pub event: Option<usize>,
    /// The caption from here on, or `None` to keep the previous one.
    pub caption: Option<String>,
    /// The playback time at which the clock arrives here, in milliseconds.
    pub ms: f64,
}

impl Cue {
    pub fn new(at: Time, caption: Option<String>) -> Cue {
        Cue { at, event: None, caption, ms: 0.0 }
    }
}

/// Returns the cues strictly within `span` in order of time, given the keyframes of `run`.
pub fn cues_within(run: &Run, keyframes: &[Keyframe], span: Interval) -> Vec<Cue> {
    let mut cues = Vec::new();
    for keyframe in keyframes {
        let is_expiry = keyframe.kind == KeyframeKind::LeaseExpiry;
        let at = if is_expiry { keyframe.to } else { keyframe.at };
        if at <= span.from || keyframe.to >= span.to {
            continue;
        }
        let paused = if is_expiry { paused_holder(run, keyframe.at) } else { None };
        let Some(holder) = paused else {
            cues.push(Cue {
                event: keyframe.event,
                ..Cue::new(at, Some(keyframe.caption.clone()))
            });
            continue;
        };
        // Another caption says enough for the time that the lease drains.
        if cues.is_empty() {
            let halfway = span.from + at.since(span.from) / 2;
            cues.push(Cue::new(halfway, Some(live::draining_caption(holder, run.setup()))));
        }
        cues.push(Cue::new(at, Some(live::expiry_caption(run.setup()))));
    }

    // A story has a caption only for a read that turns out to be stale.
    if !run.is_recurring() {
        for (index, event) in run.trace.events.iter().enumerate() {
            let caption = match event.kind {
                EventKind::Read { .. } => event.client().map(live::read_caption),
                EventKind::WriteSent { .. } if cues.iter().all(|cue| cue.event != Some(index)) => {
                    None
                }
                _ => continue,
            };
            cues.retain(|cue| cue.event != Some(index));
            cues.push(Cue { event: Some(index), ..Cue::new(event.at, caption) });
        }
    }

    cues.retain(|cue| span.from < cue.at && cue.at < span.to);
    cues.compact_sort_by_key(|cue| (cue.at, cue.event));
    cues
}

/// Returns the client whose lease expires at `at`, if it is paused.
fn paused_holder(run: &Run, at: Time) -> Option<ClientId> {
    let holder = run.tenure_at(at - TICK)?.client;
    let is_paused = run.trace.causes.activity_before(holder, at)?.activity == Activity::Paused;
    if is_paused && run.setup().profile().expires() { Some(holder) } else { None }
}

/// Sets the playback time of each cue from `start_ms` on, and returns that of the last. A caption stays
/// for its reading time and `extra_ms`. A cue without one is the flight of a write, which counts toward
/// the time of the caption that stays.
pub fn schedule(cues: &mut [Cue], start_ms: f64, extra_ms: f64) -> f64 {
    let mut landed_ms = start_ms;
    let mut read_ms = start_ms;
    for cue in cues {
        if let Some(caption) = &cue.caption {
            cue.ms = f64::max(landed_ms, read_ms);
            landed_ms = cue.ms;
            read_ms = cue.ms + reading_ms(caption) + extra_ms;
        } else {
            cue.ms = f64::max(landed_ms, read_ms - FLIGHT_MS);
            landed_ms = cue.ms + FLIGHT_MS;
        }
    }
    landed_ms
}
