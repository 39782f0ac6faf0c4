//! Checks a lock against the user's requirements and proposes settings.
//!
//! Settings *meet* the requirements if they pass each [`Requirement`] with worst-case timing. They
//! *have a safety margin* if they still pass when the work, pause, skew and outage last 50% longer.
//! The checker page, `locksim check`, the symptoms page and the next-step button all take their
//! numbers from this module.
//!
//! ```
//! use locksim_check::adviser::{Verdict, advise};
//! use locksim_check::query::CheckQuery;
//!
//! let (query, _) = CheckQuery::parse("library=redis-py&lease=30&work=40&protects=work");
//! let proposed = advise(&query).proposed.expect("the requirements do not conflict");
//! assert_eq!(proposed.print(), "library=redis-py&lease=70&work=40&protects=work");
//! assert_eq!(advise(&proposed).verdict(), Verdict::Keep);
//! ```

mod conflict;
mod evidence;
mod propose;
mod remedies;
mod requirement;
mod rounding;
mod sizing;

pub use conflict::{Conflict, Relaxation};
pub use evidence::{Evidence, Risk};
use locksim_model::limits::{has_too_many_renewals, pause_tolerance};
use locksim_model::{Duration, StorageCheckKind};
use locksim_params::{KEYS, Params, Resolved, keyword_enum, schema};
use locksim_view::Resource;
use propose::{has_margin, propose};
use requirement::RequiredValues;
pub use requirement::{Finding, Requirement, loses_lock_when_refused};

use crate::query::{CheckQuery, Setting, relevant_settings};

keyword_enum! {
    /// The checker's conclusion, ordered by increasing severity.
    Verdict {
        /// The current settings need no change.
        Keep = "keep",
        /// The checker proposes different settings.
        Change = "change",
        /// No settings meet all requirements.
        Conflict = "conflict",
    }
}

/// The result of checking a lock.
#[derive(Clone, PartialEq, Debug)]
pub struct Advice {
    /// The query that was checked.
    pub query: CheckQuery,
    /// The query with the proposed settings, or `None` if the requirements conflict.
    pub proposed: Option<CheckQuery>,
    /// The conflicting requirements, if there is no proposal.
    pub conflict: Option<Conflict>,
    /// The main reason for the verdict.
    pub reason: Reason,
    /// One assessment for each requirement that applies to this lock.
    pub assessments: Vec<Assessment>,
    /// Whether the proposed settings have the full 50% safety margin.
    pub has_margin: bool,
    /// A run that demonstrates `reason`.
    pub evidence: Evidence,
    /// The `evidence` run, repeated with the proposed settings. `None` if no change is proposed or
    /// that run cannot be expressed as a URL.
    pub proposed_run: Option<Resolved>,
    /// Whether a storage check protects the resource. `None` if the lock only prevents duplicate
    /// work.
    pub protection: Option<ProtectionAssessment>,
    /// The risks that remain with the proposed settings, each with a run that demonstrates it.
    pub risks: Vec<(Risk, Evidence)>,
}

/// The most important finding about the current settings.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reason {
    /// The settings fail this requirement.
    Unmet(Requirement),
    /// All requirements are met, but no storage check protects the resource.
    Unprotected,
    /// All requirements are met, but other settings would give this requirement a larger safety
    /// margin.
    LowMargin(Requirement),
    /// All requirements are met, and no better settings were found.
    AllMet,
}

/// The results of checking the current and the proposed settings against one requirement.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Assessment {
    /// The requirement being assessed.
    pub requirement: Requirement,
    /// The result for the current settings.
    pub current: Finding,
    /// The result for the proposed settings, or `None` if the requirements conflict.
    pub proposed: Option<Finding>,
}

/// The results of checking whether a single fault can corrupt the resource that the lock protects.
/// Each result includes an example run.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ProtectionAssessment {
    /// The result for the current settings.
    pub current: Finding,
    /// The result for the proposed settings, or `None` if the requirements conflict.
    pub proposed: Option<Finding>,
}

/// Checks the lock in `query` against its requirements and proposes settings. A missing work
/// duration counts as zero; see [`CheckQuery::is_work_missing`].
pub fn advise(query: &CheckQuery) -> Advice {
    let (run, required, protected) =
        (&query.run(), RequiredValues::of(query), with_storage_check(query));
    let proposed =
        propose(&protected.run(), required).map(|it| with_settings_from(protected, it.params()));
    let changed = proposed.filter(|it| it != query);
    let assess = |&requirement: &Requirement| {
        let finding = required.measure(requirement, run);
        Assessment {
            requirement,
            current: finding,
            proposed: changed
                .map(|it| required.measure(requirement, &it.run()))
                .or(proposed.map(|_| finding)),
        }
    };
    let assessments: Vec<Assessment> =
        Requirement::ALL.iter().filter(|it| it.applies_to(run.setup())).map(assess).collect();
    let reason = primary_reason(query, &assessments, changed.is_some());
    let protection = (query.protected_resource() != Resource::Work).then(|| {
        let current = evidence::measure_protection(query);
        ProtectionAssessment {
            current,
            proposed: changed
                .as_ref()
                .map(evidence::measure_protection)
                .or(proposed.map(|_| current)),
        }
    });
    let evidence = match (reason, protection) {
        (Reason::Unmet(requirement), _) => evidence::worst_case_run(requirement, run, required),
        (Reason::LowMargin(requirement), _) => {
            let padded = required.with_margin();
            evidence::worst_case_run(padded.first_unmet(run).unwrap_or(requirement), run, padded)
        }
        (Reason::Unprotected, Some(protection)) => protection
            .current
            .witness()
            .map_or(Evidence::WithoutUrl(protection.current.limit.witness), Evidence::WithUrl),
        (Reason::Unprotected | Reason::AllMet, _) => {
            evidence::worst_case_run(Requirement::Pause, run, required)
        }
    };
    let proposed_run = changed
        .zip(evidence.resolved())
        .map(|(it, evidence)| evidence::replay_with_settings(evidence, &it));
    Advice {
        query: *query,
        conflict: proposed.is_none().then(|| Conflict::of(query, &protected)),
        has_margin: proposed.is_some_and(|it| has_margin(&it.run(), required)),
        risks: proposed.map(|it| evidence::residual_risks(&it.run(), required)).unwrap_or_default(),
        proposed,
        reason,
        assessments,
        evidence,
        proposed_run,
        protection,
    }
}

/// Adds the 50% safety margin to `duration` and rounds the result up, for example to derive a
/// timeout from a work duration.
pub fn round_up_with_margin(duration: Duration) -> Duration {
    rounding::round_up(requirement::with_margin(duration))
}

/// Returns `run` with the lock settings that the checker proposes for it. The storage check is left
/// unchanged.
pub fn with_proposed_settings(run: &Resolved) -> Option<Resolved> {
    let query = CheckQuery::of_run(run);
    // If the requirements conflict, accept a slower failover so that the lock still tolerates the
    // run's faults.
    let lock = propose(&query.run(), RequiredValues::of(&query))
        .or_else(|| Some(conflict::relax_failover_time(&query)?.lock))?;
    let settings = changed_settings(query.run().params(), lock.params());
    Some(run.edit(|params| {
        settings.iter().for_each(|setting| params.set(setting.key, setting.value(lock.params())));
    }))
}

/// Returns `query` with a storage check that protects its resource, or unchanged if it is already
/// protected or no check helps.
fn with_storage_check(query: &CheckQuery) -> CheckQuery {
    let with = |storage, fence_reads| CheckQuery {
        lock: Params { storage, fence_reads, ..query.lock },
        ..*query
    };
    let current = query.lock;
    let candidates = match query.protected_resource() {
        Resource::Effect => {
            [Some(with(StorageCheckKind::IdempotencyKey, current.fence_reads)), None]
        }
        // A lock without a lease lives in a database, so the write can share its transaction.
        Resource::Data | Resource::Work if !query.run().setup().profile().has_lease() => {
            [Some(with(StorageCheckKind::Transaction, current.fence_reads)), None]
        }
        Resource::Data | Resource::Work => [
            (current.storage == StorageCheckKind::Fencing)
                .then(|| with(StorageCheckKind::Fencing, true)),
            Some(with(StorageCheckKind::Conditional, current.fence_reads)),
        ],
    };
    [*query]
        .into_iter()
        .chain(candidates.into_iter().flatten())
        .find(CheckQuery::is_protected)
        .unwrap_or(*query)
}

/// Returns `query` with the lock settings of `run`. The storage check and the work duration are
/// left unchanged.
fn with_settings_from(query: CheckQuery, run: &Params) -> CheckQuery {
    let Params { storage, work, .. } = query.lock;
    CheckQuery { lock: Params { storage, work, ..*run }, ..query }
}

fn primary_reason(query: &CheckQuery, assessments: &[Assessment], is_changed: bool) -> Reason {
    // Prefer to report a requirement that the user entered over one that uses our default estimate.
    // A pause or outage is also reported last if the lock fails even without it.
    let is_minor = |assessment: &&Assessment| {
        let is_default =
            assessment.requirement.key().is_some_and(|it| query.requirements.get(it).is_none());
        match assessment.requirement {
            Requirement::Skew => is_default,
            Requirement::Pause | Requirement::Outage => {
                is_default || assessment.current.limit.duration.is_err()
            }
            Requirement::LibraryRules
            | Requirement::Work
            | Requirement::Attempts
            | Requirement::Period
            | Requirement::FailoverTime
            | Requirement::Partition => false,
        }
    };
    let failing = assessments.iter().filter(|it| !it.current.is_met).min_by_key(is_minor);
    match failing {
        Some(assessment) => Reason::Unmet(assessment.requirement),
        None if !query.is_protected() => Reason::Unprotected,
        None if is_changed => RequiredValues::of(query)
            .first_without_margin(&query.run())
            .map_or(Reason::AllMet, Reason::LowMargin),
        None => Reason::AllMet,
    }
}

/// Returns the settings that differ between two locks. Each setting has the name that the library
/// uses for it in `to`.
pub fn changed_settings(from: &Params, to: &Params) -> Vec<Setting> {
    let settings = relevant_settings(to);
    let lock_keys = KEYS.iter().copied().filter(|key| settings.iter().any(|it| it.key == *key));
    let keys = [&schema::STORAGE, &schema::FENCE_READS].into_iter().chain(lock_keys);
    let differs = |it: &Setting| it.value(from) != it.value(to);
    keys.map(|key| Setting::of(key, to)).filter(differs).collect()
}

impl Advice {
    /// Returns whether to keep the settings, change them, or relax the requirements.
    pub fn verdict(&self) -> Verdict {
        match self.proposed {
            None => Verdict::Conflict,
            Some(proposed) if proposed == self.query => Verdict::Keep,
            Some(_) => Verdict::Change,
        }
    }

    /// Returns the settings to change, starting with the storage check.
    pub fn changes(&self) -> Vec<Setting> {
        self.proposed.map(|it| changed_settings(&self.query.lock, &it.lock)).unwrap_or_default()
    }

    /// Applies every fix that has no downside, such as using the database's clock. Returns the
    /// resulting lock and the settings that changed. If the proposal changes the lock settings, it
    /// already includes these fixes.
    pub fn free_remedies(&self) -> (Resolved, Vec<Setting>) {
        let lock = self.proposed.unwrap_or(self.query).run();
        let safest = remedies::with_free_remedies(&lock);
        (safest, changed_settings(lock.params(), safest.params()))
    }

    /// Replays `run` with the proposed settings. Returns `None` if the requirements conflict.
    pub fn replay(&self, run: &Resolved) -> Option<Resolved> {
        self.proposed.map(|it| evidence::replay_with_settings(run, &it))
    }

    /// Returns the assessment of `requirement`, or `None` if it does not apply to this lock.
    pub fn assessment(&self, requirement: Requirement) -> Option<&Assessment> {
        self.assessments.iter().find(|it| it.requirement == requirement)
    }
}

/// The pause tolerance and failover time that result from one lease duration.
#[derive(Clone, Copy, PartialEq, Debug, serde::Serialize, serde::Deserialize)]
pub struct LeaseTradeoff {
    /// The lease duration, in milliseconds.
    pub lease_ms: u64,
    /// The longest pause that the holder survives without losing the lock, in milliseconds.
    pub pause_tolerance_ms: u64,
    /// The worst-case failover time after a crash, in milliseconds.
    pub failover_time_ms: u64,
}

/// Returns the pause tolerance and failover time for a range of leases, up to twice the current
/// lease. The renewal deadline, if any, is scaled in proportion to the lease.
pub fn lease_tradeoffs(query: &CheckQuery) -> Vec<LeaseTradeoff> {
    const POINT_COUNT: u64 = 8;
    let (lock, required) = (query.run(), RequiredValues::of(query));
    let Some(current) = lock.setup().granted_lease().finite() else { return Vec::new() };
    let with = |point| {
        let scaled = |duration: Duration| duration * 2 * point / POINT_COUNT;
        let lock = lock.edit(|it| it.deadline = lock.setup().renewal_deadline().map(scaled));
        sizing::with_lease(&lock, scaled(current).max(Duration::from_secs(1)))
    };
    let point = |lock: Resolved| {
        Some(LeaseTradeoff {
            lease_ms: lock.setup().granted_lease().as_millis(),
            pause_tolerance_ms: pause_tolerance(required.base_run(&lock).setup())
                .duration
                .unwrap_or_default()
                .as_millis(),
            failover_time_ms: required
                .measure(Requirement::FailoverTime, &lock)
                .limit
                .duration
                .ok()?
                .as_millis(),
        })
    };
    (1..=POINT_COUNT)
        .map(with)
        .filter(|it| !has_too_many_renewals(it.setup()))
        .filter_map(point)
        .collect()
}
