//! Finds the repeats of a run, so that the log and the story tell them once.

use std::collections::BTreeMap;
use std::mem::discriminant;

use locksim_model::{ClientId, Event, EventKind, Observer as _, OutcomeTracker, Trace};

/// How many of the periods told last a new one is compared with. Long work makes them alternate.
const COMPARED_PERIODS: usize = 3;

/// Events that repeat earlier ones.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Repetition {
    /// Some periods of a scheduled job. They are counted from 1.
    Jobs {
        /// The first of them.
        first: usize,
        /// The last of them, which may be the first.
        last: usize,
        /// The earlier period that all of them are like, if that is one.
        same_as: Option<usize>,
    },
    /// Updates of a leader that end like the one before.
    Updates {
        /// The leader that makes them.
        client: ClientId,
        /// How many there are.
        count: usize,
    },
}

/// Which events of a run are repeats.
pub struct RepetitionIndex {
    is_repeat: Vec<bool>,
    repetitions: BTreeMap<usize, Repetition>,
}

impl RepetitionIndex {
    /// Folds the periods of a scheduled job, or the updates of a leader.
    pub fn of(trace: &Trace) -> RepetitionIndex {
        let mut folds = RepetitionIndex {
            is_repeat: vec![false; trace.events.len()],
            repetitions: BTreeMap::new(),
        };
        let workload = trace.setup.workload.kind();
        if workload.is_scheduled() {
            folds.find_repeated_periods(&trace.events);
        } else if workload.is_leader() {
            trace.setup.client_ids().for_each(|id| folds.find_repeated_updates(&trace.events, id));
        }
        folds
    }

    /// Whether an event needs no words of its own.
    pub fn is_repeat(&self, event: usize) -> bool {
        self.is_repeat[event]
    }

    /// The repeats that begin with an event.
    pub fn repetition_starting_at(&self, event: usize) -> Option<Repetition> {
        self.repetitions.get(&event).copied()
    }

    fn find_repeated_periods(&mut self, events: &[Event]) {
        let begins = |event: &Event| matches!(event.kind, EventKind::PeriodBegan { .. });
        let mut start = events.iter().position(begins).unwrap_or_default();
        let mut told: Vec<(usize, Vec<_>)> = Vec::new();
        // Its first event, its first period, and the period that all of them are like.
        let mut fold: Option<(usize, usize, Option<usize>)> = None;
        for (number, period) in (1..).zip(events[start..].chunk_by(|_, next| !begins(next))) {
            let mut kinds = Vec::new();
            for kind in period.iter().map(|event| (event.actor, discriminant(&event.kind))) {
                if !kinds.contains(&kind) {
                    kinds.push(kind);
                }
            }
            let like = told.iter().rev().take(COMPARED_PERIODS).find(|(_, other)| {
                other.len() == kinds.len() && other.iter().all(|kind| kinds.contains(kind))
            });
            if let Some(&(like, _)) = like {
                let (event, first, model) = fold.get_or_insert((start, number, Some(like)));
                *model = model.filter(|model| *model == like);
                self.repetitions.insert(
                    *event,
                    Repetition::Jobs { first: *first, last: number, same_as: *model },
                );
                self.is_repeat[start..start + period.len()].fill(true);
            } else {
                fold = None;
                told.push((number, kinds));
            }
            start += period.len();
        }
    }

    fn find_repeated_updates(&mut self, events: &[Event], me: ClientId) {
        let mut judge = OutcomeTracker::default();
        let (mut update, mut before, mut fold) = (Vec::new(), None, None);
        for (index, event) in events.iter().enumerate() {
            match event.kind {
                EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. }
                    if write.client == me =>
                {
                    update.push(index);
                    let result = (
                        discriminant(&event.kind),
                        judge.is_late(me),
                        write.base_version < judge.version(),
                    );
                    if before.replace(result) == Some(result) {
                        let (first, count) = fold.get_or_insert((update[0], 0));
                        *count += 1;
                        self.repetitions
                            .insert(*first, Repetition::Updates { client: me, count: *count });
                        update.iter().for_each(|&event| self.is_repeat[event] = true);
                    } else {
                        fold = None;
                    }
                    update.clear();
                }
                _ if event.client() != Some(me) => {}
                EventKind::Read { .. }
                | EventKind::LeaseChecked { valid: true }
                | EventKind::WriteSent { .. } => update.push(index),
                EventKind::WriteReplyReceived { .. } => self.is_repeat[index] = fold.is_some(),
                EventKind::Acquired { .. }
                | EventKind::Paused { .. }
                | EventKind::Hung
                | EventKind::MessageDelayed { .. } => (before, fold) = (None, None),
                _ => {}
            }
            judge.observe(*event);
        }
    }
}
