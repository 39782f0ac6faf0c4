//! What the headline, each step and each note talk about, and the one rule against repeats.

use locksim_model::activity::Blocker;
use locksim_model::{ClientId, Property};
use locksim_params::schema::{self, Key};

use super::chain::Chain;
use super::downtime::DowntimeCause;
use super::headline::Headline;
use super::notes::Note;
use super::step::{
    Ending, ExpiryCause, LockEnd, LockHazard, NearMissReason, Protection, Rival, RivalAction,
    SkipCause, Step, StepKind, Takeover, TakeoverDelay, WorkStopReason, WriterState,
};
use crate::assumption::{Assumption, hides_server};
use crate::diagnosis::Cause;

/// Something that an explanation states at most once.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum Topic {
    /// A fault or a setting.
    Cause(Cause),
    /// What any one fault does to the run.
    FaultEffect,
    /// An assumption.
    Assumption(Assumption),
    /// That a property is violated.
    Violation(Property),
    /// Who overwrites this client's write.
    LostWrite(ClientId),
    /// That storage rejects a write.
    Rejection,
    /// That only timing saves the run.
    Luck,
    /// That a library acquires a lost lock again.
    Reacquisition,
    /// That a holder uses the same tenure in its next attempt.
    Reuse,
    /// That this many jobs are missed.
    MissedJobs(u32),
    /// The duration of the downtime after the tenure with this index.
    Downtime(Option<usize>),
    /// One reason for the downtime after the tenure with this index.
    Delay(Option<usize>, DowntimeCause),
}

/// Removes from `chain` and `notes` whatever is `stated`, or what an earlier step or note states.
pub(super) fn remove_repeats(mut stated: Vec<Topic>, chain: &mut Chain, notes: &mut Vec<Note>) {
    for step in &mut chain.steps {
        if let StepKind::Rival(
            _,
            Rival::Takeover(Takeover { leaderless, .. }) | Rival::LeadsAgain { leaderless },
        ) = &mut step.kind
            && leaderless.is_some()
            && stated.contains(&Topic::Downtime(chain.tenure))
        {
            *leaderless = None;
        }
        stated.extend(step.topics(chain.tenure));
    }

    notes.retain_mut(|note| {
        let is_news = note.remove(&stated);
        if is_news {
            stated.extend(note.topics());
        }
        is_news
    });
}

/// Removes the causes that are `stated`. Two faults can be equal, and one mention then stands for
/// only one of them.
fn remove_stated(causes: &mut Vec<Cause>, stated: &[Topic]) {
    for topic in stated {
        if let Some(index) = causes.iter().position(|cause| *topic == Topic::Cause(*cause)) {
            causes.remove(index);
        }
    }
    if stated.contains(&Topic::Assumption(Assumption::BareMajority)) {
        causes.retain(|cause| !matches!(cause, Cause::Fault(fault) if hides_server(fault)));
    }
}

fn settings(keys: &[&'static Key]) -> Vec<Topic> {
    keys.iter().map(|key| Topic::Cause(Cause::Setting(key))).collect()
}

impl Note {
    /// Removes the parts that are `stated`, and returns whether the note says anything else.
    fn remove(&mut self, stated: &[Topic]) -> bool {
        let is_repeat = self.subject().is_some_and(|subject| stated.contains(&subject));
        match self {
            Note::Causes(causes) | Note::MaskedFaults(causes) => {
                remove_stated(causes, stated);
                !causes.is_empty()
            }
            Note::Violation { causes, .. } => {
                remove_stated(causes, stated);
                !is_repeat || !causes.is_empty()
            }
            Note::Downtime(downtime) => {
                let count = downtime.faults.len() + downtime.causes.len();
                let has_mechanism = !downtime.causes.is_empty();
                remove_stated(&mut downtime.faults, stated);
                let tenure = downtime.tenure;
                downtime.causes.retain(|cause| !stated.contains(&Topic::Delay(tenure, *cause)));
                downtime.is_partial = downtime.faults.len() + downtime.causes.len() < count;
                if is_repeat {
                    downtime.duration = None;
                }

                // Waiting for a client that is merely paused is not worth reporting.
                !downtime.causes.is_empty()
                    || (!downtime.faults.is_empty() && (has_mechanism || is_repeat))
                    || (downtime.is_without_leader && !is_repeat)
            }
            Note::MissesHolders(observed) => {
                !is_repeat && !stated.contains(&Topic::Cause(Cause::Fault(observed.fault)))
            }
            _ => !is_repeat,
        }
    }

    /// Returns the topic that makes the note unnecessary if it is already stated.
    fn subject(&self) -> Option<Topic> {
        let setting = |key| Topic::Cause(Cause::Setting(key));
        Some(match self {
            Note::Violation { property, .. } => Topic::Violation(*property),

            Note::Overwrite { victim, .. } => Topic::LostWrite(*victim),
            Note::DeletedOtherKey { .. } => setting(&schema::RELEASE),
            Note::RenewedOtherKey { .. } | Note::RecreatedKey(_) => setting(&schema::EXTEND),
            Note::MissedInLockDelay(_) => setting(&schema::LOCK_DELAY),
            Note::ReusesLock(_) => Topic::Reuse,
            Note::Reacquired(_) => Topic::Reacquisition,
            Note::Rejection(_) => Topic::Rejection,
            Note::MissedJobs(count) => Topic::MissedJobs(*count),
            Note::LuckyTiming(_)
            | Note::UnguardedWrite(_)
            | Note::OldPrimaryWrite(_)
            | Note::NeverResumes(_) => Topic::Luck,
            Note::MissesHolders(_) => Topic::FaultEffect,
            Note::Downtime(downtime) => Topic::Downtime(downtime.tenure),
            Note::Assumption(assumption) => Topic::Assumption(*assumption),
            Note::Causes(_)
            | Note::MaskedFaults(_)
            | Note::SparedWaiter { .. }
            | Note::WithoutFaults(_)
            | Note::LongWorkAlone { .. }
            | Note::LockStuck(..)
            | Note::IgnoredDenial(_)
            | Note::Retry(..)
            | Note::FencingGap
            | Note::Protected
            | Note::LuckyPool
            | Note::RecurringMisses
            | Note::LatchRule
            | Note::Stepdown(_)
            | Note::NoCandidates
            | Note::LeaderChanges(_)
            | Note::Truncated => return None,
        })
    }

    /// Returns all that the note states.
    fn topics(&self) -> Vec<Topic> {
        let of_causes = |causes: &[Cause]| causes.iter().copied().map(Topic::Cause).collect();
        let mut topics: Vec<Topic> = match self {
            Note::Causes(causes) | Note::MaskedFaults(causes) => of_causes(causes),
            Note::Violation { headline, causes, .. } => {
                [headline.topics(None), of_causes(causes)].concat()
            }
            Note::Downtime(downtime) => of_causes(&downtime.faults),
            Note::SparedWaiter { .. } => vec![Topic::Luck],
            _ => Vec::new(),
        };
        topics.extend(self.subject());
        topics
    }
}

impl Headline {
    /// Returns what the headline states. The longest downtime follows the tenure `before_downtime`.
    pub(super) fn topics(&self, before_downtime: Option<usize>) -> Vec<Topic> {
        match self {
            Headline::NoLeader(_) | Headline::LateCandidate(..) | Headline::NoProgress(_) => {
                vec![Topic::Downtime(before_downtime)]
            }
            Headline::GivesUp { late_writer: Some(_), .. } => {
                vec![Topic::Violation(Property::LateWrite)]
            }
            Headline::JobsMissed(first, last) => {
                vec![Topic::MissedJobs(last.number() - first.number() + 1)]
            }
            Headline::WorkOverlap(_) => vec![Topic::Violation(Property::LeaseOverlap)],
            _ => Vec::new(),
        }
    }
}

impl Step {
    /// Returns what the step states. Its chain follows the tenure with the index `tenure`.
    fn topics(&self, tenure: Option<usize>) -> Vec<Topic> {
        let delay = |cause| Topic::Delay(tenure, cause);
        let mut topics = match &self.kind {
            StepKind::Fault(_) => Vec::new(),
            StepKind::Disruption(_, disruption) => disruption.topics(),
            StepKind::LockEnd(_, end) => end.topics(&delay),
            StepKind::LockKept(_, Protection::MinimumHold) => {
                [settings(&[&schema::HOLD]), vec![delay(DowntimeCause::MinimumHold)]].concat()
            }
            StepKind::LockKept(_, Protection::NotRevoked { .. }) => {
                vec![delay(DowntimeCause::Expiry)]
            }
            StepKind::LockStuck(_, Protection::Pool) => settings(&[&schema::POOL]),
            StepKind::LockStuck(_, Protection::NoExpiry | Protection::ReleaseLost(_)) => {
                settings(&[&schema::LEASE])
            }
            StepKind::LockStuck(_, Protection::Renewal | Protection::Leaked) => {
                settings(&[&schema::RENEW])
            }
            StepKind::LockKept(..) | StepKind::LockStuck(..) => Vec::new(),
            StepKind::Rival(_, Rival::StopsPolling(..)) => {
                settings(&[&schema::TRIES, &schema::MAX_WAIT])
            }
            StepKind::Rival(_, Rival::Takeover(takeover)) => takeover.topics(tenure),
            StepKind::Rival(_, Rival::AwaitsRelease { has_own_retry_loop: true, .. }) => {
                vec![Topic::Assumption(Assumption::OwnRetryLoop)]
            }
            StepKind::Rival(
                _,
                Rival::Skips { blocker: Some(SkipCause::Denied(Blocker::LockDelay)), .. },
            ) => settings(&[&schema::LOCK_DELAY]),
            StepKind::Rival(_, Rival::LeadsAgain { leaderless: Some(_) }) => {
                vec![Topic::Downtime(tenure), Topic::Reuse]
            }
            StepKind::Rival(_, Rival::LeadsAgain { leaderless: None }) => vec![Topic::Reuse],
            StepKind::Rival(..) => Vec::new(),
            StepKind::Ending(_, ending) => ending.topics(&delay),
        };

        if let Some(fault) = self.fault() {
            topics.extend([Topic::Cause(Cause::Fault(fault)), Topic::FaultEffect]);
        }
        if self.kind.is_luck() {
            topics.push(Topic::Luck);
        }
        topics
    }
}

impl LockHazard {
    fn topics(&self) -> Vec<Topic> {
        match self {
            LockHazard::Fault { fault, stops_renewals: true, .. }
                if fault.fault.target.writer().is_some() =>
            {
                settings(&[&schema::RENEW])
            }
            LockHazard::LongWork(_) | LockHazard::Fault { long_work: Some(_), .. } => {
                settings(&[&schema::WORK, &schema::CLIENT_A])
            }
            LockHazard::BareMajority => vec![Topic::Assumption(Assumption::BareMajority)],
            LockHazard::Fault { .. } | LockHazard::None(_) | LockHazard::RestoredLock => Vec::new(),
        }
    }
}

impl LockEnd {
    fn topics(&self, delay: &dyn Fn(DowntimeCause) -> Topic) -> Vec<Topic> {
        use schema::{HOLD, LEASE, POOL, RELEASE, RENEW, UNLOCK, WORK};
        match *self {
            LockEnd::Expired { cause, .. } => {
                let mut topics = match cause {
                    ExpiryCause::FaultPlusWork { could_renew: true, .. }
                    | ExpiryCause::LateGrant { .. } => settings(&[&RENEW, &WORK]),
                    ExpiryCause::FaultPlusWork { .. } => settings(&[&WORK]),
                    ExpiryCause::NotRenewed => {
                        [settings(&[&RENEW]), vec![Topic::Assumption(Assumption::NoRenewal)]]
                            .concat()
                    }
                    ExpiryCause::WriteInFlight => settings(&[&RENEW]),
                    ExpiryCause::MinimumHold => {
                        [settings(&[&HOLD]), vec![delay(DowntimeCause::MinimumHold)]].concat()
                    }
                    _ => Vec::new(),
                };
                topics.extend([Topic::Cause(Cause::Setting(&LEASE)), delay(DowntimeCause::Expiry)]);
                topics
            }
            LockEnd::KeepaliveTimeout => vec![delay(DowntimeCause::Keepalive)],
            LockEnd::NodeFailed => settings(&[&schema::NODE_CHECK]),
            LockEnd::NotReplicated => vec![Topic::Assumption(Assumption::LaggingReplica)],
            LockEnd::ConnectionReused => settings(&[&POOL]),
            LockEnd::DeletedBy(_) => settings(&[&RELEASE]),
            LockEnd::ReleasedEarly => settings(&[&UNLOCK]),
            LockEnd::HoldOverByClock(_) => settings(&[&HOLD]),
            _ => Vec::new(),
        }
    }
}

impl Takeover {
    fn topics(&self, tenure: Option<usize>) -> Vec<Topic> {
        let delay = match self.delay {
            Some(TakeoverDelay::LockDelay) => Some(DowntimeCause::LockDelay),
            Some(TakeoverDelay::Polling | TakeoverDelay::Outage { .. }) => {
                Some(DowntimeCause::Polling)
            }
            Some(TakeoverDelay::NoNotification) => Some(DowntimeCause::NoNotification),
            _ => None,
        };

        let mut topics = Vec::new();
        if let Some(cause) = delay {
            topics.push(Topic::Delay(tenure, cause));
        }
        if self.wait.is_some() || self.leaderless.is_some() {
            topics.push(Topic::Downtime(tenure));
        }
        if self.has_own_retry_loop {
            topics.push(Topic::Assumption(Assumption::OwnRetryLoop));
        }
        if self.overlaps {
            topics.push(Topic::Violation(Property::LeaseOverlap));
        }
        if matches!(self.action, RivalAction::RepeatsJob { skew: Some(_), .. }) {
            topics.push(Topic::Cause(Cause::Setting(&schema::STARTS)));
        }
        topics
    }
}

impl Ending {
    fn topics(&self, delay: &dyn Fn(DowntimeCause) -> Topic) -> Vec<Topic> {
        let (topic, writer) = match *self {
            Ending::Overwrite { writer, victim, .. } => {
                (Some(Topic::LostWrite(victim)), Some(writer))
            }
            Ending::Rejection(writer, _) => (Some(Topic::Rejection), Some(writer)),
            Ending::HarmlessWrite(writer, NearMissReason::LockDelay) => {
                (Some(delay(DowntimeCause::LockDelay)), Some(writer))
            }
            Ending::HarmlessWrite(writer, _) => (None, Some(writer)),
            Ending::Reacquires(_) => (Some(Topic::Reacquisition), None),
            Ending::Abort {
                reason: WorkStopReason::RenewalDeadline | WorkStopReason::HungRenewal,
                ..
            } => (Some(Topic::Cause(Cause::Setting(&schema::DEADLINE))), None),
            Ending::Abort { .. }
            | Ending::Duplicate(_)
            | Ending::Completes(_)
            | Ending::Recovers
            | Ending::KeepsWorking { .. } => (None, None),
        };

        let mut topics = Vec::new();
        if let Some(topic) = topic {
            topics.push(topic);
        }
        if writer == Some(WriterState::IgnoresExpiry) {
            topics.push(Topic::Assumption(Assumption::IgnoresExpiry));
        }
        topics
    }
}
