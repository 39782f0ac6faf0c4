//! What to do if no settings meet all needs.

use locksim_model::Duration;
use locksim_params::{Params, Resolved, ranges};

use super::demand::{Demand, Need};
use super::propose::{least_wait, propose, within_wait};
use super::round::{round_down, round_up};
use crate::query::{CheckQuery, Length};

/// Needs that no settings meet together.
#[derive(Clone, PartialEq, Debug)]
pub struct Conflict {
    /// The need that asks for more.
    pub need: Need,
    /// The need that leaves no room for it. `None`: no settings meet `need` at all.
    pub against: Option<Need>,
    /// The same check with milder needs that settings can meet: first with more room, then with less to
    /// survive.
    pub ways_out: Vec<WayOut>,
}

/// Milder needs, and the settings for them.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct WayOut {
    /// The check with those needs, and with the settings as they are now.
    pub query: CheckQuery,
    /// The settings that this check proposes.
    pub lock: Resolved,
}

impl WayOut {
    fn of(query: CheckQuery) -> Option<WayOut> {
        Some(WayOut { query, lock: propose(&query.run(), Demand::of(&query))? })
    }
}

impl Conflict {
    /// `guarded` is the same check with the storage that the advice would propose.
    pub(super) fn of(query: &CheckQuery, guarded: &CheckQuery) -> Conflict {
        let mut conflict = Conflict::among_all(guarded);
        for way in &mut conflict.ways_out {
            way.query.lock = Params { every: way.query.lock.every, ..query.lock };
        }
        conflict
    }

    fn among_all(query: &CheckQuery) -> Conflict {
        let conflict = Conflict::between_two(query);
        if !conflict.ways_out.is_empty() {
            return conflict;
        }
        // Then the wait is in the way, and something else is too.
        let needs = query.needs.with(Length::Wait, Some(*ranges::FAULT.end()));
        let other = Conflict::between_two(&CheckQuery { needs, ..*query });
        Conflict {
            ways_out: other.ways_out.iter().filter_map(|it| with_longer_wait(&it.query)).collect(),
            ..other
        }
    }

    fn between_two(query: &CheckQuery) -> Conflict {
        let (lock, demand) = (query.run(), Demand::of(query));
        let closest = closest(lock, demand);
        let patient = with_longer_wait(query).map(|it| (Need::Wait, it));
        let roomy = patient.or_else(|| Some((Need::Period, with_longer_period(query)?)));
        let modest = closest.and_then(|it| with_less_to_survive(*query, &it));
        let need = match roomy {
            Some((Need::Period, _)) if demand.skew < demand.freeze => Need::Freeze,
            Some((Need::Period, _)) => Need::Skew,
            _ => closest.and_then(|it| demand.first_unmet(&it)).unwrap_or(Need::Wait),
        };
        Conflict {
            need,
            against: roomy.map(|(against, _)| against).filter(|it| *it != need),
            ways_out: roomy.map(|(_, it)| it).into_iter().chain(modest).collect(),
        }
    }
}

/// The settings within the wait whose worst need comes closest to being met.
fn closest(lock: Resolved, demand: Demand) -> Option<Resolved> {
    let shortfall = |it: &Resolved| {
        let pairs = demand.lengths().into_iter().zip(demand.reached_by(it, demand).lengths());
        let percent = |(wanted, got): (Duration, Duration)| {
            100 - (got.as_millis() * 100).checked_div(wanted.as_millis()).unwrap_or(100)
        };
        pairs.map(percent).max()
    };
    within_wait(lock, demand, false)
        .min_by_key(shortfall)
        .or_else(|| within_wait(lock, demand, true).next())
}

pub(super) fn with_longer_wait(query: &CheckQuery) -> Option<WayOut> {
    let wait = least_wait(&query.run(), Demand::of(query))?;
    let wait = Some(round_up(wait)).filter(|it| ranges::FAULT.contains(it))?;
    WayOut::of(CheckQuery { needs: query.needs.with(Length::Wait, Some(wait)), ..*query })
}

fn with_longer_period(query: &CheckQuery) -> Option<WayOut> {
    let Demand { skew, freeze, .. } = Demand::of(query);
    let every = round_up((skew + freeze) * 2).min(*ranges::EVERY.end());
    let is_longer = query.lock.workload.is_scheduled() && every > query.lock.every;
    is_longer.then(|| WayOut::of(CheckQuery { lock: Params { every, ..query.lock }, ..*query }))?
}

/// Lowers each need that some settings do not meet to what they achieve.
fn with_less_to_survive(mut query: CheckQuery, lock: &Resolved) -> Option<WayOut> {
    let work = query.needs.work;
    for _ in Length::ALL {
        let demand = Demand::of(&query);
        let Some(need) = demand.first_unmet(lock) else { break };
        let limit = demand.measure(need, lock).limit.duration.unwrap_or_default();
        // Work and skew leave room for the freeze, as far as they can.
        let shared = if matches!(need, Need::Work | Need::Skew) {
            demand.freeze.min(limit / 2)
        } else {
            Duration::ZERO
        };
        let length = need.length().filter(|it| *it != Length::Wait)?;
        query.needs = query.needs.with(length, Some(round_down(limit.saturating_sub(shared))));
    }
    // No work is no way out.
    WayOut::of(query)
        .filter(|_| query.needs.work == work || query.needs.work != Some(Duration::ZERO))
}
