//! Holds a lock against the needs of its owner, and proposes settings.
//!
//! Settings *meet* the needs if they pass each [`Need`] at the worst moment. They *have a margin* if they
//! also meet 1.5 times the work, freeze, skew and outage. The page of the check, `locksim check`, the page of
//! symptoms and the button below a run all get their numbers here.
//!
//! ```
//! use locksim_check::adviser::{Verdict, advise};
//! use locksim_check::query::CheckQuery;
//!
//! let (query, _) = CheckQuery::parse("library=redis-py&lease=30&work=40&guards=work");
//! let proposed = advise(&query).proposed.expect("the needs do not conflict");
//! assert_eq!(proposed.print(), "library=redis-py&lease=70&work=40&guards=work");
//! assert_eq!(advise(&proposed).verdict(), Verdict::Keep);
//! ```

mod conflict;
mod demand;
mod evidence;
mod propose;
mod remedies;
mod round;
mod sizing;

pub use conflict::{Conflict, WayOut};
use demand::Demand;
pub use demand::{Finding, Need, gives_up_when_refused};
pub use evidence::{Evidence, Risk};
use locksim_model::limits::{has_too_many_renewals, pause_tolerance};
use locksim_model::{Duration, Policy};
use locksim_params::{KEYS, Params, Resolved, keyword_enum, schema};
use locksim_view::Resource;
use propose::{has_margin, propose};

use crate::query::{CheckQuery, Setting, settings};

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
    pub needs: Vec<Assessment>,
    /// Whether the proposed settings have the whole margin.
    pub has_margin: bool,
    /// A run that shows the reason.
    pub trial: Evidence,
    /// The same events with the proposed settings, if those are others and the trial has a URL.
    pub retrial: Option<Resolved>,
    /// Whether a check protects what the lock guards. `None` if that is only work.
    pub guard: Option<Guard>,
    /// What can still go wrong with the proposed settings, each with a run that shows it.
    pub risks: Vec<(Risk, Evidence)>,
}

/// The most important thing to say about the present settings.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reason {
    /// They do not meet a need.
    Fails(Need),
    /// They meet all, but no check at the storage protects what they guard.
    Unguarded,
    /// They meet all, but this one could have more margin.
    Tight(Need),
    /// Nothing is better.
    Holds,
}

/// One need, with the present and the proposed settings.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Assessment {
    /// Which need it is.
    pub need: Need,
    /// With the present settings.
    pub now: Finding,
    /// With the proposed ones.
    pub proposed: Option<Finding>,
}

/// Whether one fault can harm what the lock guards. The run of each finding has such a fault.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Guard {
    /// With the present settings.
    pub now: Finding,
    /// With the proposed ones.
    pub proposed: Option<Finding>,
}

/// Checks a lock. Missing work counts as none: see [`CheckQuery::lacks_work`].
pub fn advise(query: &CheckQuery) -> Advice {
    let (now, demand, guarded) = (&query.run(), Demand::of(query), with_check(query));
    let proposed = propose(&guarded.run(), demand).map(|it| with_run(guarded, it.params()));
    let changed = proposed.filter(|it| it != query);
    let row = |&need: &Need| {
        let finding = demand.measure(need, now);
        Assessment {
            need,
            now: finding,
            proposed: changed
                .map(|it| demand.measure(need, &it.run()))
                .or(proposed.map(|_| finding)),
        }
    };
    let needs: Vec<Assessment> =
        Need::ALL.iter().filter(|it| it.applies_to(now.setup())).map(row).collect();
    let reason = reason(query, &needs, changed.is_some());
    let guard = (query.guards() != Resource::Work).then(|| {
        let now = evidence::guard(query);
        Guard { now, proposed: changed.as_ref().map(evidence::guard).or(proposed.map(|_| now)) }
    });
    let trial = match (reason, guard) {
        (Reason::Fails(need), _) => evidence::trial(need, now, demand),
        (Reason::Tight(need), _) => {
            let more = demand.with_margin();
            evidence::trial(more.first_unmet(now).unwrap_or(need), now, more)
        }
        (Reason::Unguarded, Some(guard)) => guard
            .now
            .witness()
            .map_or(Evidence::Unlinked(guard.now.limit.witness), Evidence::Linked),
        (Reason::Unguarded | Reason::Holds, _) => evidence::trial(Need::Freeze, now, demand),
    };
    let retrial = changed.zip(trial.linked()).map(|(it, trial)| evidence::replayed(trial, &it));
    Advice {
        query: *query,
        conflict: proposed.is_none().then(|| Conflict::of(query, &guarded)),
        has_margin: proposed.is_some_and(|it| has_margin(&it.run(), demand)),
        risks: proposed.map(|it| evidence::risks(&it.run(), demand)).unwrap_or_default(),
        proposed,
        reason,
        needs,
        trial,
        retrial,
        guard,
    }
}

/// A round length with a margin, such as a time limit for some work.
pub fn ample(length: Duration) -> Duration {
    round::round_up(demand::with_margin(length))
}

/// The run with the settings that the check proposes for it. Its storage stays as it is.
pub fn settings_for(run: &Resolved) -> Option<Resolved> {
    let query = CheckQuery::of_run(run);
    // If the needs conflict, a longer wait is the way out that still survives what happens in the run.
    let lock = propose(&query.run(), Demand::of(&query))
        .or_else(|| Some(conflict::with_longer_wait(&query)?.lock))?;
    let settings = changes(query.run().params(), lock.params());
    Some(run.edit(|params| {
        settings.iter().for_each(|setting| params.set(setting.key, setting.value(lock.params())));
    }))
}

/// The same, with a check at the storage that protects what the lock guards.
fn with_check(query: &CheckQuery) -> CheckQuery {
    let with = |storage, fence_reads| CheckQuery {
        lock: Params { storage, fence_reads, ..query.lock },
        ..*query
    };
    let own = query.lock;
    let candidates = match query.guards() {
        Resource::Effect => [Some(with(Policy::Idempotent, own.fence_reads)), None],
        // A lock without a lease is a part of its database.
        Resource::Data | Resource::Work if !query.run().setup().profile().has_lease() => {
            [Some(with(Policy::Transaction, own.fence_reads)), None]
        }
        Resource::Data | Resource::Work => [
            (own.storage == Policy::Fencing).then(|| with(Policy::Fencing, true)),
            Some(with(Policy::Conditional, own.fence_reads)),
        ],
    };
    [*query]
        .into_iter()
        .chain(candidates.into_iter().flatten())
        .find(CheckQuery::is_guarded)
        .unwrap_or(*query)
}

/// The check with the settings of a run.
fn with_run(query: CheckQuery, run: &Params) -> CheckQuery {
    let Params { storage, work, .. } = query.lock;
    CheckQuery { lock: Params { storage, work, ..*run }, ..query }
}

fn reason(query: &CheckQuery, needs: &[Assessment], is_changed: bool) -> Reason {
    // What the owner has said comes before our guesses, and before a fault that is not even needed.
    let is_minor = |row: &&Assessment| {
        let is_guess = row.need.length().is_some_and(|it| query.needs.get(it).is_none());
        match row.need {
            Need::Skew => is_guess,
            Need::Freeze | Need::Outage => is_guess || row.now.limit.duration.is_err(),
            Need::Rules | Need::Work | Need::Tries | Need::Period | Need::Wait | Need::Cut => false,
        }
    };
    let failing = needs.iter().filter(|it| !it.now.is_met).min_by_key(is_minor);
    match failing {
        Some(row) => Reason::Fails(row.need),
        None if !query.is_guarded() => Reason::Unguarded,
        None if is_changed => {
            Demand::of(query).tightest(&query.run()).map_or(Reason::Holds, Reason::Tight)
        }
        None => Reason::Holds,
    }
}

/// The settings in which two locks differ, under the names of the second one.
pub fn changes(from: &Params, to: &Params) -> Vec<Setting> {
    let settings = settings(to);
    let of_lock = KEYS.iter().copied().filter(|key| settings.iter().any(|it| it.key == *key));
    let keys = [&schema::STORAGE, &schema::MARK].into_iter().chain(of_lock);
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
        self.proposed.map(|it| changes(&self.query.lock, &it.lock)).unwrap_or_default()
    }

    /// The lock with the remedies that cost nothing, and the settings that those change. The proposal has them
    /// already, unless its lock is kept.
    pub fn free_remedies(&self) -> (Resolved, Vec<Setting>) {
        let lock = self.proposed.unwrap_or(self.query).run();
        let safest = remedies::with_free_remedies(&lock);
        (safest, changes(lock.params(), safest.params()))
    }

    /// The events of a run, with the proposed settings. `None` if the needs conflict.
    pub fn replay(&self, run: &Resolved) -> Option<Resolved> {
        self.proposed.map(|it| evidence::replayed(run, &it))
    }

    /// The row of a need, if that counts for this lock.
    pub fn row(&self, need: Need) -> Option<&Assessment> {
        self.needs.iter().find(|it| it.need == need)
    }
}

/// What one lease achieves.
#[derive(Clone, Copy, PartialEq, Debug, serde::Serialize, serde::Deserialize)]
pub struct Tradeoff {
    /// The lease, in milliseconds.
    pub lease: u64,
    /// The longest freeze that does not cost the lock, in milliseconds.
    pub freeze: u64,
    /// The longest wait after a crash, in milliseconds.
    pub wait: u64,
}

/// The limits with other leases, up to twice that of the lock. A deadline keeps its share of the lease.
pub fn tradeoffs(query: &CheckQuery) -> Vec<Tradeoff> {
    const POINTS: u64 = 8;
    let (lock, demand) = (query.run(), Demand::of(query));
    let Some(own) = lock.setup().granted_lease().finite() else { return Vec::new() };
    let with = |point| {
        let scaled = |length: Duration| length * 2 * point / POINTS;
        let lock = lock.edit(|it| it.deadline = lock.setup().renewal_deadline().map(scaled));
        sizing::with_lease(&lock, scaled(own).max(Duration::from_secs(1)))
    };
    let point = |lock: Resolved| {
        Some(Tradeoff {
            lease: lock.setup().granted_lease().as_millis(),
            freeze: pause_tolerance(demand.run(&lock).setup())
                .duration
                .unwrap_or_default()
                .as_millis(),
            wait: demand.measure(Need::Wait, &lock).limit.duration.ok()?.as_millis(),
        })
    };
    (1..=POINTS)
        .map(with)
        .filter(|it| !has_too_many_renewals(it.setup()))
        .filter_map(point)
        .collect()
}
