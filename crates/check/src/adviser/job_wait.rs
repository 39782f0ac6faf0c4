//! Finds out whether an instance of a cron job waits for the lock, and then repeats the run.
//!
//! The timers fire together and there is no fault. The wait is compared with the time for which the
//! lock is held, and not simulated, because it may be longer than any that the model supports.
//!
//! There is no finding if the lock only `protects=work`, if storage is `idempotent`, or if the
//! waiter gives up before the minimum hold has ended. It is a warning if the wait is unknown, if
//! only runs that are shorter than the stated `work` are repeated, or if the text does not show
//! that the lock is released.

use locksim_model::limits::with_skew;
use locksim_model::{Duration, Outcome, StorageCheckKind};
use locksim_params::library::syntax::Unmodeled;
use locksim_params::{Params, ranges, schema};
use locksim_view::Resource;

use super::coverage::skip_reason;
use super::evidence::Evidence;
use super::finding::Finding;
use super::requirement::Requirement;
use super::rounding::SECOND;
use crate::finding_id::{FindingId, Severity};
use crate::input::Provenance;
use crate::query::{CheckQuery, RequirementKey};

/// How long an instance of a cron job waits for a lock that another instance holds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum JobWait {
    /// It gives up after this time.
    Limited(Duration),
    /// It waits until it acquires the lock.
    Unlimited,
    /// It has a time limit whose value is not known.
    Unknown,
}

impl JobWait {
    /// Returns the wait of the job in `query`, or `None` if it is no cron job or makes one attempt.
    pub fn of(query: &CheckQuery, provenance: Provenance) -> Option<JobWait> {
        if !query.is_applicable(RequirementKey::Skew) {
            return None;
        }
        if query.lacks(&schema::MAX_WAIT) {
            return Some(provenance.long_wait().map_or(JobWait::Unknown, JobWait::Limited));
        }

        if query.unmodeled_features().contains(Unmodeled::BlockingJob)
            && query.lock.max_wait.is_none()
        {
            return Some(JobWait::Unlimited);
        }
        if query.lock.has_unmodeled_job_wait() {
            return query.lock.max_wait.filter(|wait| !wait.is_zero()).map(JobWait::Limited);
        }

        let job = Params { storage: StorageCheckKind::Unchecked, ..query.lock }.resolve();
        let has_own_backoff =
            query.lacks(&schema::RETRY) || query.unmodeled.contains(Unmodeled::Backoff);
        match job.setup().longest_wait() {
            _ if query.lacks(&schema::TRIES) => Some(JobWait::Unknown),
            Duration::ZERO => None,
            Duration::FOREVER => Some(JobWait::Unlimited),
            _ if has_own_backoff && query.lock.max_wait.is_none() => Some(JobWait::Unknown),
            wait => Some(JobWait::Limited(wait)),
        }
    }
}

/// Returns the finding for a job whose waiter repeats the run, if it does and that matters.
pub(super) fn repetition(query: &CheckQuery, provenance: Provenance) -> Option<Finding> {
    let is_harmless = query.requirements.protects == Some(Resource::Work)
        || query.lock.storage == StorageCheckKind::IdempotencyKey;
    // Readers share the lock, so none of them waits.
    if is_harmless || query.lock.once || query.unmodeled.contains(Unmodeled::ReadLock) {
        return None;
    }

    let id = FindingId::WaiterRepeatsJob;
    let uncertain = Finding { severity: Severity::Warning, ..Finding::new(id, None) };
    let wait = match JobWait::of(query, provenance)? {
        JobWait::Limited(wait) => wait,
        JobWait::Unlimited => Duration::FOREVER,
        JobWait::Unknown => return Some(uncertain),
    };

    // Without a stated duration, a run may be as short as any wait.
    let work = query.requirements.work.unwrap_or_default();
    let outlasts_run = wait >= work && wait > query.lock.hold;
    let outlasts_lease = fixed_lease(query).is_some_and(|lease| wait > lease);
    let may_keep_lock = query.unmodeled.contains(Unmodeled::NoRelease);

    let is_certain = outlasts_lease || (outlasts_run && !may_keep_lock);
    if is_certain && !query.assumed.contains(&schema::TRIES) {
        Some(Finding::new(id, witness(query, wait)))
    } else if outlasts_lease || wait > query.lock.hold {
        // The stated work is that of the longest run, and a shorter one is repeated.
        Some(uncertain)
    } else {
        None
    }
}

/// Returns the lease if it is known and is not renewed.
fn fixed_lease(query: &CheckQuery) -> Option<Duration> {
    let lock = query.run();
    if query.lacks(&schema::LEASE) || query.lacks(&schema::RENEW) || lock.setup().has_renewals() {
        return None;
    }
    lock.setup().profile().lease()
}

/// Returns a run in which the waiter repeats the job, if the model can express one.
fn witness(query: &CheckQuery, wait: Duration) -> Option<Evidence> {
    if skip_reason(query, Requirement::Work).is_some() || query.lacks(&schema::EVERY) {
        return None;
    }

    let wait = wait.min(*ranges::MAX_WAIT.end());
    let short = (wait.min(query.lock.every) / 2).min(SECOND * 5);
    let mut base = query.run().to_custom();
    if !base.setup().jobs_wait() {
        base = base.edit(|params| params.max_wait = Some(wait));
    }
    let durations = query.requirements.work.into_iter().chain([short]);
    let mut runs = durations.map(|work| with_skew(base.setup(), Duration::ZERO).with_work(work));
    runs.find(|run| Outcome::of(run).duplicates > 0).map(|run| Evidence::of(&base, run))
}
