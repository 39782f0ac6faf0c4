//! The findings that no requirement measures. Each has a scenario, and is reported only if a run of
//! that scenario shows the failure.

use locksim_analysis::Run;
use locksim_model::event::LockEndReason;
use locksim_model::protocol::{ReleaseMode, RenewMode};
use locksim_model::{
    Anchor, ClientId, Duration, EventKind, Extent, Fault, FaultKind, JobTrigger, OutageMode,
    Outcome, Property, ReleaseTiming, Route, Setup, Start, StorageCheckKind, Target, Time, Trace,
    WorkloadKind,
};
use locksim_params::library::syntax::Unmodeled;
use locksim_params::{Key, Params, Resolved, Scenario, StartTimes, ranges, schema};
use locksim_view::text::library::child_process_caveat;

use super::advice::rate_limiting_hold;
use super::coverage::skip_reason;
use super::evidence::Evidence;
use super::finding::Finding;
use super::requirement::{RequiredValues, Requirement};
use super::rounding::SECOND;
use super::tuning::{covered_hold, lease_to_hold_ratio};
use crate::finding_id::{FindingId, Severity};
use crate::query::{CheckQuery, is_configurable};

const A: ClientId = ClientId::A;
const B: ClientId = ClientId::B;

/// The violations that show that two clients had the lock, or worked as if they had it.
pub const SHARED_LOCK: &[Property] = &[
    Property::LostUpdate,
    Property::Duplicate,
    Property::WorkOverlap,
    Property::LeaseOverlap,
    Property::LateWrite,
];

/// Returns the risks of the lock in `query`.
pub fn risks(query: &CheckQuery, required: RequiredValues) -> Vec<Finding> {
    let base = required.base_run(&query.run()).edit(|params| {
        params.storage = StorageCheckKind::Unchecked;
        params.recheck &= !query.lacks(&schema::RECHECK);
    });
    let lock = Scenarios { query, required, base };
    let runs = [
        (FindingId::StaleCandidate, lock.stale_candidate()),
        (FindingId::HoldEqualsPeriod, lock.jittery_job()),
        (FindingId::JobCanRepeat, lock.repeated_job()),
        (FindingId::ClientClocks, lock.fast_clock()),
        (FindingId::UncheckedRelease, lock.foreign_release()),
        (FindingId::UncheckedRenewal, lock.foreign_renewal()),
        (FindingId::ReleaseBeforeCommit, lock.late_commit()),
        (FindingId::WaiterGivesUp, lock.impatient_waiter()),
        (FindingId::SkippedJobs, lock.long_job()),
        (FindingId::LockLostInFailover, lock.state_loss()),
        (FindingId::WorkAfterLockLoss, lock.partition()),
        (FindingId::StepDownOnDisconnect, lock.refused_requests()),
        (FindingId::HungHolder, lock.hang()),
    ];

    let finding = |id, evidence| {
        let finding = Finding::new(id, evidence);
        if may_be_handled(id, query) {
            Finding { severity: Severity::Note, ..finding }
        } else {
            finding
        }
    };
    let mut findings = Vec::new();
    for (id, run) in runs {
        if let Some(run) = run {
            findings.push(finding(id, Some(Evidence::WithUrl(run))));
        }
    }

    let has_orphan = child_process_caveat(&query.lock).is_some()
        && !query.unmodeled.contains(Unmodeled::Watchdog);
    if has_orphan {
        findings.push(finding(FindingId::OrphanedChildProcess, None));
    }
    findings
}

/// Returns whether a risk depends on code that we cannot see, or on what the user intends.
fn may_be_handled(id: FindingId, query: &CheckQuery) -> bool {
    match id {
        FindingId::StaleCandidate => query.lacks(&schema::RECHECK),
        FindingId::ClientClocks => query.lacks(&schema::DB_TIME),
        // Many jobs poll for work, and can safely run again.
        FindingId::JobCanRepeat => query.is_protected() != Some(false) && query.symptom.is_none(),
        // Every user of the service shares this risk, but it defeats a required outage tolerance.
        FindingId::LockLostInFailover => {
            query.requirements.outage.is_none() || query.is_protected() == Some(true)
        }
        _ => false,
    }
}

/// Returns `run` with waiters that never give up, unless they run a job, which would then repeat.
fn with_patient_waiters(run: Params) -> Params {
    if run.workload.is_scheduled() { run } else { Params { tries: None, max_wait: None, ..run } }
}

/// Returns `run` if it shows one of these violations.
fn if_violates(run: Params, violations: &[Property]) -> Option<Resolved> {
    let run = run.resolve();
    let outcome = Outcome::of(run.setup());
    let is_violated = violations.iter().any(|violation| violation.occurred_in(&outcome));
    if is_violated { Some(run) } else { None }
}

/// Returns `run` if it has such an event.
fn if_emits(run: Params, is_match: fn(EventKind) -> bool) -> Option<Resolved> {
    let run = run.resolve();
    let has_event = Trace::of(run.setup()).events.iter().any(|event| is_match(event.kind));
    if has_event { Some(run) } else { None }
}

/// Returns a partition of client A from the service, which begins during its work.
pub(super) fn holder_partition(duration: Duration) -> Fault {
    Fault::new(FaultKind::Partition, Target::Connection(A, None), Extent::For(duration))
        .with_start(Start::at_anchor(A, Anchor::Work))
}

struct Scenarios<'a> {
    query: &'a CheckQuery,
    required: RequiredValues,
    /// The fault-free run, without a storage check that would hide the failures.
    base: Resolved,
}

impl Scenarios<'_> {
    fn params(&self) -> Params {
        *self.base.params()
    }

    fn setup(&self) -> &Setup {
        self.base.setup()
    }

    fn lease(&self) -> Option<Duration> {
        self.setup().profile().lease()
    }

    fn scenario(&self, scenario: Scenario, pause: Duration) -> Params {
        Params { scenario, pause: pause.min(*ranges::PAUSE.end()), ..self.params() }
    }

    /// Returns whether the user can change the setting `key`.
    fn can_change(&self, key: &Key) -> bool {
        is_configurable(self.base.params(), key)
    }

    /// Returns a single update with one fault, in which B waits for as long as it takes.
    fn update_with(&self, fault: Fault) -> Params {
        let params = self.params();
        Params {
            workload: WorkloadKind::Update,
            renew: params.renewal(),
            work: self.lease().map_or(SECOND, |lease| lease / 2),
            starts: StartTimes::default(),
            hold: Duration::ZERO,
            tries: None,
            max_wait: None,
            faults: [fault].into(),
            ..params
        }
    }

    /// B's session expires while it waits. When A is done, both B and C believe that they are next.
    fn stale_candidate(&self) -> Option<Resolved> {
        if self.params().recheck || !self.can_change(&schema::RECHECK) {
            return None;
        }

        let lease = self.lease()?;
        let at = |offset| Start::At(Time::ZERO + offset);
        let partition =
            Fault::new(FaultKind::Partition, Target::Connection(B, None), Extent::For(lease * 2));
        let shutdown = Fault { kind: FaultKind::Shutdown, ..Fault::crash(A) };
        let faults = [partition.with_start(at(SECOND)), shutdown.with_start(at(lease * 3))].into();
        let work = if self.params().workload.is_leader() { self.params().work } else { lease * 4 };
        if_violates(Params { clients: 3, faults, work, ..self.params() }, SHARED_LOCK)
    }

    fn jittery_job(&self) -> Option<Resolved> {
        const SEED_COUNT: u32 = 16;
        let params = self.params();
        // A longer period is checked as the longest that is modeled, and leaves room.
        let is_close = params.hold + SECOND / 10 > params.every
            && params.every < *ranges::EVERY.end()
            && Requirement::Period.applies_to(self.setup())
            && skip_reason(self.query, Requirement::Period).is_none()
            && !self.required.measure(Requirement::Period, &self.base).fails();
        if !is_close {
            return None;
        }

        let run = Params {
            work: SECOND / 10,
            jitter: SECOND / 50,
            starts: params.starts.with(B, Duration::ZERO),
            ..params
        };
        (0..SEED_COUNT).find_map(|seed| if_violates(Params { seed, ..run }, &[Property::MissedJob]))
    }

    fn repeated_job(&self) -> Option<Resolved> {
        let period = self.setup().workload.period()?;
        if skip_reason(self.query, Requirement::Period).is_some() {
            return None;
        }

        let params = self.params();
        // A renewal can end the minimum hold, if the run lasts until then.
        let is_cut_short =
            lease_to_hold_ratio(&self.base) > 1 && covered_hold(&self.base) < params.hold;
        let hold = if is_cut_short { covered_hold(&self.base) } else { params.hold };
        let work =
            if is_cut_short { self.setup().renewal_interval() + SECOND } else { SECOND / 10 };

        let is_exposed = match params.schedule {
            // A job that waits has a finding of its own.
            JobTrigger::Cron => {
                params.hold.is_zero()
                    && self.required.late_start().is_none()
                    && !self.setup().jobs_wait_forever()
            }
            JobTrigger::FixedRate | JobTrigger::FixedDelay => hold < rate_limiting_hold(period),
        };
        let is_idempotent = self.query.lock.storage == StorageCheckKind::IdempotencyKey;
        if !is_exposed || is_idempotent {
            return None;
        }

        let late = match params.schedule {
            JobTrigger::Cron => (SECOND * 2).min(period / 2),
            JobTrigger::FixedRate | JobTrigger::FixedDelay => (hold + period) / 2,
        };
        let run = Params { work, starts: params.starts.with(B, late), ..params };
        if_violates(run, &[Property::Duplicate])
    }

    fn fast_clock(&self) -> Option<Resolved> {
        let is_sql = !self.query.unmodeled.contains(Unmodeled::Provider);
        let uses_client_clocks = is_sql && !self.params().db_time;
        if !uses_client_clocks || !self.can_change(&schema::DB_TIME) {
            return None;
        }

        let jump = Fault::new(FaultKind::ClockJump, Target::Client(B), Extent::By(self.lease()?));
        if_violates(self.update_with(jump.with_start(Start::At(Time::ZERO))), SHARED_LOCK)
    }

    fn foreign_release(&self) -> Option<Resolved> {
        if self.params().release == ReleaseMode::Safe || !self.can_change(&schema::RELEASE) {
            return None;
        }

        let run = self.paused_until_takeover(Anchor::Release)?;
        if_emits(run, |kind| {
            matches!(kind, EventKind::LockEnded { reason: LockEndReason::Deleted { .. }, .. })
        })
    }

    fn foreign_renewal(&self) -> Option<Resolved> {
        let is_unsafe = self.params().extend != RenewMode::Safe && self.setup().has_renewals();
        if !is_unsafe || !self.can_change(&schema::EXTEND) {
            return None;
        }

        // A key can be recreated only after the next holder has released it.
        let run = match self.params().extend {
            RenewMode::Naive => self.update_with(
                Fault::pause(A, self.lease()? * 3).with_start(Start::at_anchor(A, Anchor::Work)),
            ),
            RenewMode::Blind | RenewMode::Safe => self.paused_until_takeover(Anchor::Work)?,
        };
        if_violates(run, SHARED_LOCK)
    }

    /// Returns the run in which A pauses at `anchor`, and resumes just after B has taken over.
    fn paused_until_takeover(&self, anchor: Anchor) -> Option<Params> {
        let with = |duration| {
            self.update_with(Fault::pause(A, duration).with_start(Start::at_anchor(A, anchor)))
        };
        let events = Trace::of(with(self.lease()? * 3).resolve().setup()).events;
        let paused = events.iter().find(|event| matches!(event.kind, EventKind::Paused { .. }))?;
        let takeover = events.iter().find(|event| {
            event.at > paused.at && matches!(event.kind, EventKind::Acquired { .. })
        })?;
        Some(with(takeover.at.since(paused.at).round_up(SECOND / 100)))
    }

    fn late_commit(&self) -> Option<Resolved> {
        let is_safe = self.params().unlock == ReleaseTiming::AfterWriteConfirmed;
        if is_safe || !self.can_change(&schema::UNLOCK) {
            return None;
        }

        let delay = Fault::new(
            FaultKind::Delay,
            Target::Message(A, Route::ToStorage),
            Extent::For(self.lease().unwrap_or(SECOND * 2)),
        );
        if_violates(
            self.update_with(delay.with_start(Start::at_anchor(A, Anchor::Write))),
            SHARED_LOCK,
        )
    }

    fn impatient_waiter(&self) -> Option<Resolved> {
        let params = self.params();
        // A client that makes a single attempt is meant to give up.
        let waits = params.tries != Some(1) && params.max_wait != Some(Duration::ZERO);
        let is_known =
            self.required.work.is_some() && !self.required.waived.contains(Requirement::Attempts);
        let is_open = self.required.acquire_time.is_none() && !params.workload.repeats();
        let is_exposed = waits && is_known && is_open && self.setup().profile().has_bounded_wait();
        if !is_exposed {
            return None;
        }

        let gives_up = !Outcome::of(self.setup()).dropped.is_empty();
        if gives_up { Some(self.base) } else { None }
    }

    fn long_job(&self) -> Option<Resolved> {
        if self.required.work? < self.setup().workload.period()? {
            return None;
        }
        if_violates(self.params(), &[Property::MissedJob])
    }

    fn outage(&self, outage_mode: OutageMode, duration: Duration) -> Params {
        let work = self.params().work.max(SECOND * 3);
        Params { outage_mode, work, ..self.scenario(Scenario::Outage, duration) }
    }

    fn state_loss(&self) -> Option<Resolved> {
        if self.setup().profile().persists_locks() {
            return None;
        }

        let run = with_patient_waiters(self.outage(OutageMode::LoseState, SECOND));
        // A job may make only one attempt, and a waiter may sleep until the lease would have expired.
        let late = Params { starts: run.starts.with(B, run.pause * 2), ..run };
        if_violates(run, SHARED_LOCK).or_else(|| if_violates(late, SHARED_LOCK))
    }

    fn partition(&self) -> Option<Resolved> {
        let profile = self.setup().profile();
        let needs_contact = self.setup().has_renewals() || !profile.has_lease();
        // For a leader, this is a requirement.
        if !needs_contact || self.params().workload.is_leader() {
            return None;
        }

        let expiry = if profile.has_lease() { self.lease()? } else { profile.keepalive() };
        let faults = [holder_partition(expiry.min(*ranges::FAULT.end() / 2) * 2)].into();
        let run = with_patient_waiters(Params { faults, ..self.params() }).resolve();
        let has_concurrent_work = Run::of(&run).longest_concurrent_work().is_some();
        if has_concurrent_work { Some(run) } else { None }
    }

    /// The outage is too short for the lease or the renewal deadline to be the cause.
    fn refused_requests(&self) -> Option<Resolved> {
        if !self.params().workload.is_leader() || self.required.outage.is_some() {
            return None;
        }

        let patience = self.setup().renewal_deadline().unwrap_or(self.setup().granted_lease());
        let outage = |mode| self.outage(mode, (patience / 4).min(SECOND * 5));
        let refused = if_violates(outage(OutageMode::Refuse), &[Property::Stepdown])?;
        if if_violates(outage(OutageMode::Hang), &[Property::Stepdown]).is_some() {
            return None;
        }
        Some(refused)
    }

    fn hang(&self) -> Option<Resolved> {
        let is_exposed = self.setup().has_renewals() || !self.setup().profile().expires();
        if !is_exposed {
            return None;
        }

        let run = with_patient_waiters(self.scenario(Scenario::Hang, SECOND));
        if_violates(run, &[Property::Stuck, Property::MissedJob])
    }
}
