//! Checks a lock against the user's requirements and proposes settings.
//!
//! Settings *meet* the requirements if they pass each [`Requirement`] with worst-case timing. They
//! *have a safety margin* if they still pass when the work, pause, skew and outage last 50% longer.
//! A value that the user has not stated is never assumed: its limit is reported as a fact, or the
//! adviser asks for it. The checker page, `locksim check`, the symptoms page and the next-step
//! button all take their numbers from this module.
//!
//! ```
//! use locksim_check::adviser::{FindingId, Verdict, advise};
//! use locksim_check::query::CheckQuery;
//!
//! let advice = advise(&CheckQuery::parse("library=redis-py&lease=30&work=40").0);
//! assert_eq!(advice.current.findings[0].id, FindingId::LeaseShorterThanWork);
//! let proposed = advice.proposed.expect("the requirements do not conflict").query;
//! assert_eq!(proposed.print(), "library=redis-py&lease=60&work=40");
//! assert_eq!(advise(&proposed).verdict(), Verdict::Keep);
//! ```

mod conflict;
mod diagnosis;
mod evidence;
mod finding;
mod likelihood;
mod propose;
mod remedies;
mod requirement;
mod risks;
mod rounding;
mod sizing;
mod strategy;
mod tradeoff;

pub use conflict::{BestValue, Conflict, Relaxation};
pub use diagnosis::{Diagnosis, Question};
pub use evidence::Evidence;
pub use finding::{Finding, FindingId, Severity};
pub use likelihood::{Likelihood, likelihoods};
use locksim_model::{Duration, OutageMode, StorageCheckKind};
use locksim_params::{Params, Resolved, keyword_enum};
use locksim_view::Resource;
use propose::propose;
use requirement::RequiredValues;
pub use requirement::{Measurement, Requirement};
pub use strategy::{drift_tolerance, step_down_timeout};
pub use tradeoff::{LeaseTradeoff, lease_tradeoffs};

use crate::query::{CheckQuery, Setting, changed_settings};

keyword_enum! {
    /// What the user should do with the settings. Whether that is urgent depends on the findings.
    Verdict {
        /// The current settings need no change.
        Keep = "keep",
        /// The checker proposes different settings.
        Change = "change",
        /// No settings meet all requirements.
        Conflict = "conflict",
        /// The answer depends on a value that is unknown.
        Incomplete = "incomplete",
    }
}

/// The result of checking a lock.
#[derive(Clone, PartialEq, Debug)]
pub struct Advice {
    /// The diagnosis of the current settings.
    pub current: Diagnosis,
    /// The diagnosis of the proposed settings, or `None` if no change is proposed.
    pub proposed: Option<Diagnosis>,
    /// The conflicting requirements, if no settings meet them all.
    pub conflict: Option<Conflict>,
}

/// A run that shows a finding.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Example {
    /// The finding.
    pub finding: Finding,
    /// The run with the current settings.
    pub current: Resolved,
    /// The same run with the proposed settings, if they remove the finding.
    pub proposed: Option<Resolved>,
}

/// Checks the lock in `query` against its requirements and proposes settings.
pub fn advise(query: &CheckQuery) -> Advice {
    let current = Diagnosis::of(query);
    if !current.questions.is_empty() {
        return Advice { current, proposed: None, conflict: None };
    }
    let protected = with_storage_check(query);
    let proposed = propose(&protected.run(), RequiredValues::of(query))
        .map(|it| with_settings_from(protected, it.params()));
    Advice {
        current,
        conflict: proposed.is_none().then(|| Conflict::of(query)),
        proposed: proposed.filter(|it| it != query).as_ref().map(Diagnosis::of),
    }
}

/// Adds the 50% safety margin to `duration` and rounds the result up, for example to derive a
/// timeout from a work duration.
pub fn round_up_with_margin(duration: Duration) -> Duration {
    rounding::round_up(requirement::with_margin(duration))
}

/// Returns `run` with the lock settings that the checker proposes for the requirements of
/// [`CheckQuery::of_run`]. The storage check is left unchanged.
pub fn with_proposed_settings(run: &Resolved) -> Option<Resolved> {
    let query = CheckQuery::of_run(run);
    // Unlike a stated outage, the run's outage has a known form.
    let is_refused = run
        .setup()
        .faults
        .iter()
        .any(|it| OutageMode::from_kind(it.kind).is_some_and(|it| it != OutageMode::Hang));
    let required = RequiredValues::of(&query);
    let required = if is_refused {
        required
    } else {
        RequiredValues { outage_modes: &[OutageMode::Hang], ..required }
    };
    // If the requirements conflict, accept a slower failover so that the lock still tolerates the
    // run's faults.
    let lock = propose(&query.run(), required)
        .or_else(|| Some(conflict::relax_failover_time(&query)?.lock))?;
    let settings = changed_settings(query.run().params(), lock.params());
    Some(run.edit(|params| {
        settings.iter().for_each(|setting| params.set(setting.key, setting.value(lock.params())));
    }))
}

/// Returns `query` with a storage check that protects its resource, or unchanged if it needs none
/// or no check helps.
fn with_storage_check(query: &CheckQuery) -> CheckQuery {
    let with = |storage, fence_reads| CheckQuery {
        lock: Params { storage, fence_reads, ..query.lock },
        ..*query
    };
    let current = query.lock;
    let candidates = match query.requirements.protects {
        None | Some(Resource::Work) => return *query,
        Some(Resource::Effect) => {
            [Some(with(StorageCheckKind::IdempotencyKey, current.fence_reads)), None]
        }
        // If the data is in the lock's own database, the write can share its transaction.
        Some(Resource::Data) if query.shares_database() => {
            [Some(with(StorageCheckKind::Transaction, current.fence_reads)), None]
        }
        Some(Resource::Data) => [
            (current.storage == StorageCheckKind::Fencing)
                .then(|| with(StorageCheckKind::Fencing, true)),
            Some(with(StorageCheckKind::Conditional, current.fence_reads)),
        ],
    };
    let mut all = [*query].into_iter().chain(candidates.into_iter().flatten());
    all.find(|it| it.is_protected() == Some(true)).unwrap_or(*query)
}

/// Returns `query` with the lock settings of `run`. The storage check, the work duration and all
/// unknown settings are left unchanged.
fn with_settings_from(query: CheckQuery, run: &Params) -> CheckQuery {
    let Params { storage, work, .. } = query.lock;
    let mut lock = Params { storage, work, ..*run };
    query.unknown.keys().for_each(|key| lock.set(key, query.lock.get(key)));
    CheckQuery { lock, ..query }
}

impl Advice {
    /// Returns what the user should do with the settings.
    pub fn verdict(&self) -> Verdict {
        match (&self.proposed, &self.conflict) {
            _ if !self.current.questions.is_empty() => Verdict::Incomplete,
            (_, Some(_)) => Verdict::Conflict,
            (Some(_), None) => Verdict::Change,
            (None, None) => Verdict::Keep,
        }
    }

    /// Returns the diagnosis of the settings to use, whether proposed or current. Returns `None` if
    /// the requirements conflict or a value is missing.
    pub fn recommended(&self) -> Option<&Diagnosis> {
        self.proposed.as_ref().or((self.verdict() == Verdict::Keep).then_some(&self.current))
    }

    /// Removes the findings that the user accepts, and the proposal too if none remain.
    pub fn allow(&mut self, ids: &[FindingId]) {
        for diagnosis in [&mut self.current].into_iter().chain(&mut self.proposed) {
            diagnosis.findings.retain(|it| !ids.contains(&it.id));
        }
        if !ids.is_empty() && self.current.findings.is_empty() {
            (self.proposed, self.conflict) = (None, None);
        }
    }

    /// Returns the settings to change, starting with the storage check.
    pub fn changes(&self) -> Vec<Setting> {
        let changes = |it: &Diagnosis| changed_settings(&self.current.query.lock, &it.query.lock);
        self.proposed.as_ref().map(changes).unwrap_or_default()
    }

    /// Returns the findings that the proposal removes, starting with the worst.
    pub fn fixed_findings(&self) -> impl Iterator<Item = &Finding> {
        self.current.findings.iter().filter(|it| {
            self.proposed.as_ref().is_some_and(|proposed| proposed.finding(it.id).is_none())
        })
    }

    /// Returns the run that best shows the advice: that of the worst finding that the proposal
    /// removes, or else that of the worst finding.
    pub fn example(&self) -> Option<Example> {
        let is_fixed = |it: &Finding| self.fixed_findings().any(|fixed| fixed.id == it.id);
        let with_run = self
            .current
            .findings
            .iter()
            .filter_map(|it| Some((*it, *it.evidence.as_ref()?.resolved()?)));
        let (finding, current) = with_run.min_by_key(|(it, _)| !is_fixed(it))?;
        Some(Example {
            finding,
            current,
            proposed: self.replay(&current).filter(|_| is_fixed(&finding)),
        })
    }

    /// Replays `run` with the proposed settings. Returns `None` if no change is proposed.
    pub fn replay(&self, run: &Resolved) -> Option<Resolved> {
        self.proposed.as_ref().map(|it| evidence::replay_with_settings(run, &it.query))
    }
}
