//! The story of a scheduled job or of a leader. It tells each repeat once.

use super::captions::{CaptionWriter, great, usual};
use super::{Beat, BeatKind};
use crate::show::words::Folds;
use crate::sim::{Event, EventKind, Skip};

/// After so many turning points, only the first harm is still told.
const MOST_BEATS: usize = 16;

impl CaptionWriter<'_> {
    pub fn without_repeats(&self) -> Vec<Beat> {
        let (run, folds) = (self.run, Folds::of(&self.run.trace));
        let harm =
            run.saved.iter().find(|it| it.is_duplicate || !it.lost.is_empty()).map(|it| it.event);
        let mut beats: Vec<Beat> = Vec::new();
        for (index, event) in run.trace.events.iter().enumerate() {
            let is_harm = Some(index) == harm;
            let beat = match event.kind {
                _ if beats.len() >= MOST_BEATS && !is_harm => None,
                EventKind::PeriodBegan { .. } => {
                    folds.note(index).map(|note| great(BeatKind::Client, event.at, note))
                }
                _ if folds.is_repeat(index) && !is_harm => None,
                _ => self.of_workload(index, event).or_else(|| self.beat(index, event)),
            };
            beats.extend(beat.filter(|beat| beats.iter().all(|told| told.caption != beat.caption)));
        }
        beats
    }

    fn of_workload(&self, index: usize, event: &Event) -> Option<Beat> {
        let (run, at) = (self.run, event.at);
        if let (EventKind::Skipped { period, why }, Some(id)) = (event.kind, event.client()) {
            let why = match why {
                Skip::Refused => "does not get the lock",
                Skip::Unanswered => "gets no answer",
                Skip::Busy => "is still busy",
            };
            return Some(usual(
                BeatKind::Client,
                at,
                format!("{id} {why}, and skips job {period}."),
            ));
        }
        let saved = &run.saved[run.saved.binary_search_by_key(&index, |it| it.event).ok()?];
        let id = saved.write.client;
        let beat = match saved.write.period {
            Some(_) if saved.is_duplicate => Beat {
                is_key: true,
                ..great(BeatKind::Loss, at, format!("{id} sends the same e-mail again."))
            },
            Some(period) => {
                great(BeatKind::Client, at, format!("{id} sends the e-mail of job {period}."))
            }
            None if saved.late || !saved.lost.is_empty() => return None,
            None => usual(BeatKind::Client, at, format!("{id} writes one update after another.")),
        };
        Some(self.arrives(beat, &saved.write, run.is_slow(&saved.write, at)))
    }
}
