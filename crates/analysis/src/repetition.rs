//! Detects repeated events so that the step log and the animation describe them only once.

use std::mem::{Discriminant, discriminant};
use std::ops::Range;

use locksim_model::causes::FaultId;
use locksim_model::engine::OutcomeTracker;
use locksim_model::event::{AbortReason, Node, Observer as _};
use locksim_model::{ClientId, Event, EventKind, Trace};

/// The number of earlier, distinct job periods that each job period is compared with. Comparing
/// with only the previous period is not enough, because long jobs produce alternating patterns.
const COMPARED_PERIODS: usize = 3;

/// With jitter or drifting timers, no two job periods need be alike. After this many have been
/// described, a period is described only if it has a new kind of event or a new number of accepted
/// writes.
const IRREGULAR_PERIODS: usize = 5;

/// A sequence of events that repeats earlier events.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Repetition {
    /// Consecutive job periods that repeat the events of earlier periods. Periods are numbered from
    /// 1.
    Jobs {
        /// The first repeated period.
        first: usize,
        /// The last repeated period, which may equal `first`.
        last: usize,
        /// The earlier job period that all of these periods repeat, or `None` if they repeat
        /// different periods.
        same_as: Option<usize>,
    },
    /// Consecutive updates by a leader, each with the same result as an earlier update.
    Updates {
        /// The leader.
        client: ClientId,
        /// The number of repeated updates.
        count: usize,
        /// Whether their results vary. Otherwise, all have that of the update before them.
        varies: bool,
        /// How many of them overwrite data that the leader has not read.
        overwrites: usize,
    },
    /// Consecutive campaigns by a standby that end without the lock, as the previous one did.
    Campaigns {
        /// The standby.
        client: ClientId,
        /// The number of repeated campaigns.
        count: usize,
    },
    /// Consecutive tenures of leaders that repeat the events of earlier tenures.
    Tenures {
        /// The number of repeated tenures.
        count: usize,
    },
}

/// The kinds of event in a job period or a tenure, regardless of their order and number.
struct EventKinds(Vec<EventClass>);

/// What makes two events alike.
#[derive(PartialEq)]
struct EventClass {
    actor: Node,
    kind: Discriminant<EventKind>,
    /// The fault that takes effect with the event, or restarts its client. Each does so once, so it is
    /// never a repetition.
    fault: Option<FaultId>,
}

impl EventKinds {
    /// Returns the kinds of the `events` of `trace` that begin at the index `start`.
    fn of(trace: &Trace, start: usize, events: &[Event]) -> EventKinds {
        let mut kinds = Vec::new();
        for (index, event) in (start..).zip(events) {
            let is_restart = event.kind == EventKind::Restarted;
            let mut faults = trace.causes.faults.iter();
            let fault = faults
                .find(|fault| fault.event == index || is_restart && fault.end_event == Some(index));
            let fault = fault.map(|fault| fault.id);
            let kind = EventClass { actor: event.actor, kind: discriminant(&event.kind), fault };
            if !kinds.contains(&kind) {
                kinds.push(kind);
            }
        }
        EventKinds(kinds)
    }
}

impl PartialEq for EventKinds {
    fn eq(&self, other: &EventKinds) -> bool {
        self.0.len() == other.0.len() && other.0.iter().all(|kind| self.0.contains(kind))
    }
}

/// A [`Repetition::Updates`] in progress.
struct UpdateStreak {
    /// The trace index at which the repetition starts.
    first_event: usize,
    count: usize,
    varies: bool,
    overwrites: usize,
}

/// An index of the repeated events in a trace.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct RepetitionIndex {
    is_repeat: Vec<bool>,
    /// The repetition that starts at each event.
    repetitions: Vec<Option<Repetition>>,
}

impl RepetitionIndex {
    /// Finds the job periods, or the updates, campaigns and tenures of leaders, that repeat earlier
    /// events in `trace`.
    pub fn of(trace: &Trace) -> RepetitionIndex {
        let mut index = RepetitionIndex {
            is_repeat: vec![false; trace.events.len()],
            repetitions: vec![None; trace.events.len()],
        };
        let workload = trace.setup.workload.kind();
        if workload.is_scheduled() {
            index.find_repeated_periods(trace);
        } else if workload.is_leader() {
            for id in trace.setup.client_ids() {
                index.find_repeated_updates(trace, id);
                index.find_repeated_campaigns(&trace.events, id);
            }
            index.find_repeated_tenures(trace);
        }
        index
    }

    /// Returns whether an event is part of a repetition and needs no separate description.
    pub fn is_repeat(&self, event: usize) -> bool {
        self.is_repeat[event]
    }

    /// Returns the repetition that starts at an event, if any.
    pub fn repetition_starting_at(&self, event: usize) -> Option<Repetition> {
        self.repetitions.get(event).copied().flatten()
    }

    /// Makes these events need their own description.
    pub fn unfold(&mut self, events: Range<usize>) {
        self.is_repeat[events.clone()].fill(false);
        self.repetitions[events].fill(None);
    }

    fn find_repeated_periods(&mut self, trace: &Trace) {
        let events = &trace.events;
        let is_write = |event: &&Event| matches!(event.kind, EventKind::WriteAccepted { .. });
        let mut write_counts = Vec::new();
        let starts_period = |event: &Event| matches!(event.kind, EventKind::PeriodBegan { .. });
        let mut start = events.iter().position(starts_period).unwrap_or_default();
        let mut distinct: Vec<(usize, EventKinds)> = Vec::new();
        // The repetition in progress, as (index of its first event, its first job period, the
        // earlier job period that it repeats).
        let mut current: Option<(usize, usize, Option<usize>)> = None;
        for (number, period) in (1..).zip(events[start..].chunk_by(|_, next| !starts_period(next)))
        {
            let kinds = EventKinds::of(trace, start, period);
            let is_same = |(_, other): &&(usize, EventKinds)| *other == kinds;
            let recent = distinct.iter().rev().take(COMPARED_PERIODS).find(is_same);
            // A cycle can have any length, so no kind of period is described more than twice.
            let matched = recent.or_else(|| distinct.iter().filter(is_same).nth(1));
            let matched = matched.map(|(number, _)| *number);
            let writes = period.iter().filter(is_write).count();
            let is_described = |kind| distinct.iter().any(|(_, other)| other.0.contains(kind));
            let is_variation = distinct.len() >= IRREGULAR_PERIODS
                && write_counts.contains(&writes)
                && kinds.0.iter().all(is_described);
            if matched.is_some() || is_variation {
                let (event, first, same_as) = current.get_or_insert((start, number, matched));
                *same_as = same_as.filter(|same_as| Some(*same_as) == matched);
                self.repetitions[*event] =
                    Some(Repetition::Jobs { first: *first, last: number, same_as: *same_as });
                self.is_repeat[start..start + period.len()].fill(true);
            } else {
                current = None;
                distinct.push((number, kinds));
                write_counts.push(writes);
            }
            start += period.len();
        }
    }

    /// Marks each tenure whose kind has been described twice. That replaces the repetitions within it.
    fn find_repeated_tenures(&mut self, trace: &Trace) {
        let events = &trace.events;
        let mut described = Vec::new();
        // The repetition in progress, as (index of its first event, number of tenures).
        let mut current = None;
        let mut start = 0;
        for tenure in events.chunk_by(|_, next| !matches!(next.kind, EventKind::Granted { .. })) {
            let kinds = EventKinds::of(trace, start, tenure);
            if described.iter().filter(|other| **other == kinds).count() < 2 {
                current = None;
                described.push(kinds);
            } else {
                let (first, count) = current.get_or_insert((start, 0));
                *count += 1;
                let range = start..start + tenure.len();
                self.repetitions[range.clone()].fill(None);
                self.repetitions[*first] = Some(Repetition::Tenures { count: *count });
                self.is_repeat[range].fill(true);
            }
            start += tenure.len();
        }
    }

    fn find_repeated_campaigns(&mut self, events: &[Event], me: ClientId) {
        let own: Vec<usize> =
            (0..events.len()).filter(|&index| events[index].client() == Some(me)).collect();
        let is_routine = |&index: &usize| {
            matches!(
                events[index].kind,
                EventKind::LockRequested
                    | EventKind::AcquireFailed { .. }
                    | EventKind::Aborted { reason: AbortReason::AttemptsExhausted }
                    | EventKind::Retrying
            )
        };
        let has_failed = |campaign: &&[usize]| {
            let last = campaign.last().map(|&index| events[index].kind);
            campaign.iter().all(is_routine) && last == Some(EventKind::Retrying)
        };

        let campaigns: Vec<&[usize]> =
            own.split_inclusive(|&index| events[index].kind == EventKind::Retrying).collect();
        for failures in campaigns.split(|campaign| !has_failed(campaign)) {
            let Some(repeats @ [[first, ..], ..]) = failures.get(1..) else { continue };
            self.repetitions[*first] =
                Some(Repetition::Campaigns { client: me, count: repeats.len() });
            for event in repeats.concat() {
                self.is_repeat[event] = true;
            }
        }
    }

    /// Marks each update whose result is that of the previous one, or has been described twice, as
    /// when two leaders keep rejecting each other's writes.
    fn find_repeated_updates(&mut self, trace: &Trace, me: ClientId) {
        let mut tracker = OutcomeTracker::default();
        let mut update = Vec::new();
        let mut previous = None;
        let mut current = None;
        let mut described = Vec::new();
        for (index, event) in trace.events.iter().enumerate() {
            match event.kind {
                EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. }
                    if write.client == me =>
                {
                    update.push(index);
                    let is_stale = write.base_version < tracker.version();
                    let result = (
                        discriminant(&event.kind),
                        tracker.is_late(write.sender()),
                        tracker.holder() == Some(write.sender()),
                        is_stale,
                    );
                    let is_same = previous.replace(result) == Some(result);
                    let is_known = described.iter().filter(|other| **other == result).count() >= 2;
                    let is_delayed =
                        trace.causes.write_at(index).is_some_and(|sent| sent.fault.is_some());
                    if (is_same || is_known) && !is_delayed {
                        let streak = current.get_or_insert(UpdateStreak {
                            first_event: update[0],
                            count: 0,
                            varies: false,
                            overwrites: 0,
                        });
                        streak.count += 1;
                        streak.varies |= !is_same;
                        if is_stale && matches!(event.kind, EventKind::WriteAccepted { .. }) {
                            streak.overwrites += 1;
                        }

                        self.repetitions[streak.first_event] = Some(Repetition::Updates {
                            client: me,
                            count: streak.count,
                            varies: streak.varies,
                            overwrites: streak.overwrites,
                        });
                        for &repeated in &update {
                            self.is_repeat[repeated] = true;
                        }
                    } else {
                        current = None;
                        described.push(result);
                    }
                    update.clear();
                }
                _ if event.client() != Some(me) => {}
                EventKind::Read { .. }
                | EventKind::LeaseChecked { valid: true }
                | EventKind::WriteSent { .. } => update.push(index),
                EventKind::WriteReplyReceived { .. } => self.is_repeat[index] = current.is_some(),
                EventKind::Acquired { .. }
                | EventKind::Paused { .. }
                | EventKind::Hung
                | EventKind::MessageDelayed { .. } => {
                    previous = None;
                    current = None;
                    described.clear();
                }
                _ => {}
            }
            tracker.observe(*event);
        }
    }
}
