//! What the headline, each step and each note talk about, and the one rule against repeats.

use locksim_model::activity::Blocker;
use locksim_model::event::Period;
use locksim_model::{ClientId, Property};
use locksim_params::schema::{self, Key};

use super::chain::Chain;
use super::downtime::DowntimeCause;
use super::episode::Episodes;
use super::headline::{Headline, IntervalSummary};
use super::notes::Note;
use super::step::{
    Ending, ExpiryCause, ExpiryTimer, LockEnd, LockHazard, NearMissReason, Protection, Rival,
    RivalAction, SkipCause, Step, StepKind, Takeover, TakeoverDelay, WorkStopReason, WriterState,
};
use crate::assumption::Assumption;
use crate::sort::CompactSort as _;

/// Something that an explanation states at most once.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum Topic {
    /// A setting.
    Setting(&'static Key),
    /// The mechanism by which a lease expires.
    Expiry(ExpiryCause),
    /// That this job is missed.
    MissedJob(Period),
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

/// Removes from `episodes` and `notes` whatever is `stated`, or what an earlier step or note states.
pub(super) fn remove_repeats(
    mut stated: Vec<Topic>,
    episodes: &mut Episodes,
    notes: &mut Vec<Note>,
) {
    let steps_down = |kind: &StepKind| matches!(kind, StepKind::Ending(_, Ending::Abort { .. }));
    if episodes.others.iter().any(|chain| chain.has(steps_down)) {
        stated.push(Topic::Violation(Property::Stepdown));
    }

    let writes_late =
        |kind: &StepKind| matches!(kind, StepKind::Ending(_, Ending::HarmlessWrite(..)));
    if episodes.others.iter().any(|chain| chain.has(writes_late)) {
        stated.push(Topic::Violation(Property::LateWrite));
    }

    let mut chains: Vec<&mut Chain> = episodes.others.iter_mut().collect();
    chains.push(&mut episodes.worst);
    chains.compact_sort_by_key(|chain| chain.first_event());
    for chain in chains {
        for step in &mut chain.steps {
            let topics = step.topics(chain.tenure);
            step.remove(&stated, chain.tenure);
            stated.extend(topics);
        }
    }

    notes.retain_mut(|note| {
        let is_news = note.remove(&stated);
        if is_news {
            stated.extend(note.topics());
        }
        is_news
    });
}

fn settings(keys: &[&'static Key]) -> Vec<Topic> {
    keys.iter().map(|key| Topic::Setting(key)).collect()
}

impl Note {
    /// Removes the parts that are `stated`, and returns whether the note says anything else.
    fn remove(&mut self, stated: &[Topic]) -> bool {
        let is_repeat = self.subject().is_some_and(|subject| stated.contains(&subject));
        match self {
            Note::Settings(keys) => {
                keys.retain(|key| !stated.contains(&Topic::Setting(key)));
                !keys.is_empty()
            }
            Note::Violation { faults, settings: keys, .. } => {
                keys.retain(|key| !stated.contains(&Topic::Setting(key)));
                !is_repeat || !faults.is_empty() || !keys.is_empty()
            }
            Note::Downtime(downtime) => {
                let count = downtime.causes.len();
                let tenure = downtime.tenure;
                downtime.causes.retain(|cause| !stated.contains(&Topic::Delay(tenure, *cause)));
                downtime.is_partial |= downtime.causes.len() < count;
                if is_repeat {
                    downtime.duration = None;
                }

                // Waiting for a client that is merely paused is not worth reporting.
                !downtime.causes.is_empty() || (downtime.is_without_leader && !is_repeat)
            }
            _ => !is_repeat,
        }
    }

    /// Returns the topic that makes the note unnecessary if it is already stated.
    fn subject(&self) -> Option<Topic> {
        Some(match self {
            Note::Violation { headline: Headline::JobMissed(job), .. } => Topic::MissedJob(*job),
            Note::Violation { property, .. } => Topic::Violation(*property),

            Note::Overwrite { victim, .. } => Topic::LostWrite(*victim),
            Note::DeletedOtherKey { .. } => Topic::Setting(&schema::RELEASE),
            Note::RenewedOtherKey { .. } | Note::RecreatedKey(_) => Topic::Setting(&schema::EXTEND),
            Note::MissedInLockDelay(_) => Topic::Setting(&schema::LOCK_DELAY),
            Note::ReusesLock(_) => Topic::Reuse,
            Note::Reacquired(_) => Topic::Reacquisition,
            Note::Rejection(_) => Topic::Rejection,
            Note::MissedJobs(count) => Topic::MissedJobs(*count),
            Note::LuckyTiming(_)
            | Note::UnguardedWrite(_)
            | Note::OldPrimaryWrite(_)
            | Note::NeverResumes(_) => Topic::Luck,
            Note::Downtime(downtime) => Topic::Downtime(downtime.tenure),
            Note::Assumption(assumption) => Topic::Assumption(*assumption),
            Note::Settings(_)
            | Note::HarmlessFaults(_)
            | Note::RepeatedUpdate(_)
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
            | Note::NoClients
            | Note::Truncated => return None,
        })
    }

    /// Returns all that the note states.
    fn topics(&self) -> Vec<Topic> {
        let mut topics: Vec<Topic> = match self {
            Note::Settings(keys) => settings(keys),
            Note::Violation { headline, settings: keys, .. } => {
                [headline.topics(None), settings(keys)].concat()
            }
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
            Headline::NoLeader(IntervalSummary { count: 1, .. })
            | Headline::LateCandidate(..)
            | Headline::NoProgress(_) => vec![Topic::Downtime(before_downtime)],
            Headline::GivesUp { late_writer: Some(_), .. } => {
                vec![Topic::Violation(Property::LateWrite)]
            }
            Headline::JobsMissed(first, last, _) => {
                vec![Topic::MissedJobs(last.number() - first.number() + 1)]
            }
            Headline::ManyJobsMissed(count) => vec![Topic::MissedJobs(*count)],
            Headline::WorkOverlap(_) | Headline::WorkOverlaps(_) => {
                vec![Topic::Violation(Property::LeaseOverlap)]
            }
            _ => Vec::new(),
        }
    }
}

impl Step {
    /// Removes the details that are `stated`. Its chain follows the tenure with the index `tenure`.
    fn remove(&mut self, stated: &[Topic], tenure: Option<usize>) {
        match &mut self.kind {
            StepKind::Rival(
                _,
                Rival::Takeover(Takeover { leaderless, .. }) | Rival::LeadsAgain { leaderless },
            ) if stated.contains(&Topic::Downtime(tenure)) => *leaderless = None,
            StepKind::LockEnd(_, end) => {
                if let Some(topic @ Topic::Expiry(cause)) = end.expiry_topic()
                    && stated.contains(&topic)
                {
                    *end = LockEnd::ExpiredAgain(cause);
                }
            }
            _ => {}
        }
    }

    /// Returns what the step states. Its chain follows the tenure with the index `tenure`.
    fn topics(&self, tenure: Option<usize>) -> Vec<Topic> {
        let delay = |cause| Topic::Delay(tenure, cause);
        let mut topics = match &self.kind {
            StepKind::Fault(_) | StepKind::Complication(..) | StepKind::Restart(..) => Vec::new(),
            StepKind::JobMissed(job) => vec![Topic::MissedJob(*job)],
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
    /// Returns the topic of an expiry, unless an outage or a failover makes that one of a kind.
    fn expiry_topic(&self) -> Option<Topic> {
        match *self {
            LockEnd::Expired {
                cause,
                timer: ExpiryTimer { restarted_by: None, is_in_outage: false, .. },
            } => Some(Topic::Expiry(cause)),
            _ => None,
        }
    }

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
                topics.extend([Topic::Setting(&LEASE), delay(DowntimeCause::Expiry)]);
                topics.extend(self.expiry_topic());
                topics
            }
            LockEnd::CopyExpired | LockEnd::RivalClock(_) | LockEnd::ServerClock => {
                vec![delay(DowntimeCause::Expiry)]
            }
            LockEnd::KeepaliveTimeout => vec![delay(DowntimeCause::Keepalive)],
            LockEnd::NodeFailed(_) => settings(&[&schema::NODE_CHECK]),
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
            topics.push(Topic::Setting(&schema::STARTS));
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
            } => (Some(Topic::Setting(&schema::DEADLINE)), None),
            Ending::Abort { .. }
            | Ending::Duplicate(_)
            | Ending::Completes(_)
            | Ending::ArrivesInTime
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
