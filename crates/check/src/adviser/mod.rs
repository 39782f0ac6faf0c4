//! Holds a lock against the needs of its owner, and proposes settings.
//!
//! Settings *meet* the needs if they pass each [`Requirement`] at the worst moment. They *have a margin* if they
//! also meet 1.5 times the work, freeze, skew and outage. The page of the check, `locksim check`, the page of
//! symptoms and the button below a run all get their numbers here.
//!
//! ```
//! use locksim_check::adviser::{Verdict, advise};
//! use locksim_check::query::CheckQuery;
//!
//! let (query, _) = CheckQuery::parse("library=redis-py&lease=30&work=40&protects=work");
//! let proposed = advise(&query).proposed.expect("the needs do not conflict");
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
    /// What to do, the mildest first.
    Verdict {
        /// The settings can stay.
        Keep = "keep",
        /// Other settings are better.
        Change = "change",
        /// No settings meet all needs.
        Conflict = "conflict",
    }
}

/// The answer of the check.
#[derive(Clone, PartialEq, Debug)]
pub struct Advice {
    /// What was asked.
    pub query: CheckQuery,
    /// The same with the settings to use. `None` if the needs conflict.
    pub proposed: Option<CheckQuery>,
    /// Why there are no such settings.
    pub conflict: Option<Conflict>,
    /// What the answer is about.
    pub reason: Reason,
    /// Each need that counts for this lock.
    pub assessments: Vec<Assessment>,
    /// Whether the proposed settings have the whole margin.
    pub has_margin: bool,
    /// A run that shows the reason.
    pub evidence: Evidence,
    /// The same events with the proposed settings, if those are others and the trial has a URL.
    pub proposed_run: Option<Resolved>,
    /// Whether a check protects what the lock guards. `None` if that is only work.
    pub protection: Option<ProtectionAssessment>,
    /// What can still go wrong with the proposed settings, each with a run that shows it.
    pub risks: Vec<(Risk, Evidence)>,
}

/// The most important thing to say about the present settings.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reason {
    /// They do not meet a need.
    Unmet(Requirement),
    /// They meet all, but no check at the storage protects what they guard.
    Unprotected,
    /// They meet all, but this one could have more margin.
    LowMargin(Requirement),
    /// Nothing is better.
    AllMet,
}

/// One need, with the present and the proposed settings.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Assessment {
    /// Which need it is.
    pub requirement: Requirement,
    /// With the present settings.
    pub current: Finding,
    /// With the proposed ones.
    pub proposed: Option<Finding>,
}

/// Whether one fault can harm what the lock guards. The run of each finding has such a fault.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ProtectionAssessment {
    /// With the present settings.
    pub current: Finding,
    /// With the proposed ones.
    pub proposed: Option<Finding>,
}

/// Checks a lock. Missing work counts as none: see [`CheckQuery::is_work_missing`].
pub fn advise(query: &CheckQuery) -> Advice {
    let (now, demand, guarded) =
        (&query.run(), RequiredValues::of(query), with_storage_check(query));
    let proposed =
        propose(&guarded.run(), demand).map(|it| with_settings_from(guarded, it.params()));
    let changed = proposed.filter(|it| it != query);
    let row = |&requirement: &Requirement| {
        let finding = demand.measure(requirement, now);
        Assessment {
            requirement,
            current: finding,
            proposed: changed
                .map(|it| demand.measure(requirement, &it.run()))
                .or(proposed.map(|_| finding)),
        }
    };
    let assessments: Vec<Assessment> =
        Requirement::ALL.iter().filter(|it| it.applies_to(now.setup())).map(row).collect();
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
    let trial = match (reason, protection) {
        (Reason::Unmet(need), _) => evidence::worst_case_run(need, now, demand),
        (Reason::LowMargin(need), _) => {
            let more = demand.with_margin();
            evidence::worst_case_run(more.first_unmet(now).unwrap_or(need), now, more)
        }
        (Reason::Unprotected, Some(guard)) => guard
            .current
            .witness()
            .map_or(Evidence::WithoutUrl(guard.current.limit.witness), Evidence::WithUrl),
        (Reason::Unprotected | Reason::AllMet, _) => {
            evidence::worst_case_run(Requirement::Pause, now, demand)
        }
    };
    let proposed_run =
        changed.zip(trial.resolved()).map(|(it, trial)| evidence::replay_with_settings(trial, &it));
    Advice {
        query: *query,
        conflict: proposed.is_none().then(|| Conflict::of(query, &guarded)),
        has_margin: proposed.is_some_and(|it| has_margin(&it.run(), demand)),
        risks: proposed.map(|it| evidence::residual_risks(&it.run(), demand)).unwrap_or_default(),
        proposed,
        reason,
        assessments,
        evidence: trial,
        proposed_run,
        protection,
    }
}

/// A round length with a margin, such as a time limit for some work.
pub fn round_up_with_margin(length: Duration) -> Duration {
    rounding::round_up(requirement::with_margin(length))
}

/// The run with the settings that the check proposes for it. Its storage stays as it is.
pub fn with_proposed_settings(run: &Resolved) -> Option<Resolved> {
    let query = CheckQuery::of_run(run);
    // If the needs conflict, a longer wait is the way out that still survives what happens in the run.
    let lock = propose(&query.run(), RequiredValues::of(&query))
        .or_else(|| Some(conflict::relax_failover_time(&query)?.lock))?;
    let settings = changed_settings(query.run().params(), lock.params());
    Some(run.edit(|params| {
        settings.iter().for_each(|setting| params.set(setting.key, setting.value(lock.params())));
    }))
}

/// The same, with a check at the storage that protects what the lock guards.
fn with_storage_check(query: &CheckQuery) -> CheckQuery {
    let with = |storage, fence_reads| CheckQuery {
        lock: Params { storage, fence_reads, ..query.lock },
        ..*query
    };
    let own = query.lock;
    let candidates = match query.protected_resource() {
        Resource::Effect => [Some(with(StorageCheckKind::IdempotencyKey, own.fence_reads)), None],
        // A lock without a lease is a part of its database.
        Resource::Data | Resource::Work if !query.run().setup().profile().has_lease() => {
            [Some(with(StorageCheckKind::Transaction, own.fence_reads)), None]
        }
        Resource::Data | Resource::Work => [
            (own.storage == StorageCheckKind::Fencing)
                .then(|| with(StorageCheckKind::Fencing, true)),
            Some(with(StorageCheckKind::Conditional, own.fence_reads)),
        ],
    };
    [*query]
        .into_iter()
        .chain(candidates.into_iter().flatten())
        .find(CheckQuery::is_protected)
        .unwrap_or(*query)
}

/// The check with the settings of a run.
fn with_settings_from(query: CheckQuery, run: &Params) -> CheckQuery {
    let Params { storage, work, .. } = query.lock;
    CheckQuery { lock: Params { storage, work, ..*run }, ..query }
}

fn primary_reason(query: &CheckQuery, needs: &[Assessment], is_changed: bool) -> Reason {
    // What the owner has said comes before our guesses, and before a fault that is not even needed.
    let is_minor = |row: &&Assessment| {
        let is_guess = row.requirement.key().is_some_and(|it| query.requirements.get(it).is_none());
        match row.requirement {
            Requirement::Skew => is_guess,
            Requirement::Pause | Requirement::Outage => {
                is_guess || row.current.limit.duration.is_err()
            }
            Requirement::LibraryRules
            | Requirement::Work
            | Requirement::Attempts
            | Requirement::Period
            | Requirement::FailoverTime
            | Requirement::Partition => false,
        }
    };
    let failing = needs.iter().filter(|it| !it.current.is_met).min_by_key(is_minor);
    match failing {
        Some(row) => Reason::Unmet(row.requirement),
        None if !query.is_protected() => Reason::Unprotected,
        None if is_changed => RequiredValues::of(query)
            .first_without_margin(&query.run())
            .map_or(Reason::AllMet, Reason::LowMargin),
        None => Reason::AllMet,
    }
}

/// The settings in which two locks differ, under the names of the second one.
pub fn changed_settings(from: &Params, to: &Params) -> Vec<Setting> {
    let settings = relevant_settings(to);
    let of_lock = KEYS.iter().copied().filter(|key| settings.iter().any(|it| it.key == *key));
    let keys = [&schema::STORAGE, &schema::FENCE_READS].into_iter().chain(of_lock);
    let differs = |it: &Setting| it.value(from) != it.value(to);
    keys.map(|key| Setting::of(key, to)).filter(differs).collect()
}

impl Advice {
    /// What to do.
    pub fn verdict(&self) -> Verdict {
        match self.proposed {
            None => Verdict::Conflict,
            Some(proposed) if proposed == self.query => Verdict::Keep,
            Some(_) => Verdict::Change,
        }
    }

    /// The settings to change. The check at the storage comes first.
    pub fn changes(&self) -> Vec<Setting> {
        self.proposed.map(|it| changed_settings(&self.query.lock, &it.lock)).unwrap_or_default()
    }

    /// The lock with the remedies that cost nothing, and the settings that those change. The proposal has them
    /// already, unless its lock is kept.
    pub fn free_remedies(&self) -> (Resolved, Vec<Setting>) {
        let lock = self.proposed.unwrap_or(self.query).run();
        let safest = remedies::with_free_remedies(&lock);
        (safest, changed_settings(lock.params(), safest.params()))
    }

    /// The events of a run, with the proposed settings. `None` if the needs conflict.
    pub fn replay(&self, run: &Resolved) -> Option<Resolved> {
        self.proposed.map(|it| evidence::replay_with_settings(run, &it))
    }

    /// The row of a need, if that counts for this lock.
    pub fn assessment(&self, need: Requirement) -> Option<&Assessment> {
        self.assessments.iter().find(|it| it.requirement == need)
    }
}

/// What one lease achieves.
#[derive(Clone, Copy, PartialEq, Debug, serde::Serialize, serde::Deserialize)]
pub struct LeaseTradeoff {
    /// The lease, in milliseconds.
    pub lease_ms: u64,
    /// The longest freeze that does not cost the lock, in milliseconds.
    pub pause_tolerance_ms: u64,
    /// The longest wait after a crash, in milliseconds.
    pub failover_time_ms: u64,
}

/// The limits with other leases, up to twice that of the lock. A deadline keeps its share of the lease.
pub fn lease_tradeoffs(query: &CheckQuery) -> Vec<LeaseTradeoff> {
    const POINT_COUNT: u64 = 8;
    let (lock, demand) = (query.run(), RequiredValues::of(query));
    let Some(own) = lock.setup().granted_lease().finite() else { return Vec::new() };
    let with = |point| {
        let scaled = |length: Duration| length * 2 * point / POINT_COUNT;
        let lock = lock.edit(|it| it.deadline = lock.setup().renewal_deadline().map(scaled));
        sizing::with_lease(&lock, scaled(own).max(Duration::from_secs(1)))
    };
    let point = |lock: Resolved| {
        Some(LeaseTradeoff {
            lease_ms: lock.setup().granted_lease().as_millis(),
            pause_tolerance_ms: pause_tolerance(demand.base_run(&lock).setup())
                .duration
                .unwrap_or_default()
                .as_millis(),
            failover_time_ms: demand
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
