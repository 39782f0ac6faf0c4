//! Shortens the times in the counterexample of a search, which acts a microsecond before or after an event.

use locksim_model::search::SearchResult;
use locksim_model::{Duration, Fault, Outcome, Property, Setup, Start, Time};

/// The precisions to try, in microseconds, starting with the coarsest.
const STEPS: [u64; 6] = [1_000_000, 100_000, 10_000, 1_000, 100, 10];

/// Returns `result` with the shortest decimals that keep the outcome of its counterexample, in which
/// `property` occurs. The faults of `base`, from which the search has started, stay as they are.
pub fn with_short_times(
    mut result: SearchResult,
    base: &Setup,
    property: Property,
) -> SearchResult {
    let Some(setup) = &mut result.counterexample else { return result };
    let class = Outcome::of(setup).class();
    let is_same = |candidate: &Setup| {
        let outcome = Outcome::of(candidate);
        outcome.class() == class && property.occurred_in(&outcome)
    };

    for index in 0..setup.faults.len().saturating_sub(base.faults.len()) {
        for roundings in [rounded_starts, rounded_amounts] {
            let with = |rounded| {
                let replace = |other, fault| Some(if other == index { rounded } else { fault });
                setup.with_faults(setup.faults.filter_map(replace))
            };
            let shorter = roundings(setup.faults[index]).into_iter().map(with).find(is_same);
            *setup = shorter.unwrap_or(*setup);
        }
    }
    result
}

fn rounded_starts(fault: Fault) -> Vec<Fault> {
    let starts: Vec<Start> = match fault.start {
        Start::At(at) => {
            roundings(at.since(Time::ZERO)).map(|time| Start::At(Time::ZERO + time)).collect()
        }
        Start::After { client, anchor, offset } => {
            roundings(offset).map(|offset| Start::After { client, anchor, offset }).collect()
        }
    };
    starts.into_iter().map(|start| fault.with_start(start)).collect()
}

fn rounded_amounts(fault: Fault) -> Vec<Fault> {
    let amounts = fault.extent.amount().into_iter().flat_map(roundings);
    amounts.map(|amount| fault.with_amount(amount)).collect()
}

/// Returns the neighbors of `exact` at each precision, with the nearer one first.
fn roundings(exact: Duration) -> impl Iterator<Item = Duration> {
    let micros = exact.as_micros();
    let neighbors = move |step| {
        let below = micros / step * step;
        let above = micros.next_multiple_of(step);
        if micros - below <= above - micros { [below, above] } else { [above, below] }
    };
    STEPS.into_iter().flat_map(neighbors).map(Duration::from_micros)
}

#[cfg(test)]
mod tests {
    use locksim_model::search::{Bounds, Search};
    use locksim_params::{Query, faults};

    use super::*;

    #[test]
    fn counterexample_gets_short_decimals_and_keeps_its_violation() {
        for query in ["", "storage=fencing", "service=redis&work=3", "service=zookeeper&work=6"] {
            let bounds = Bounds::default();
            let space = Query::parse(query).0.run().search_space(bounds);
            let base = *space.base();
            let mut search = Search::from_space(space);
            while search.advance(u64::MAX) {}

            let result = with_short_times(search.result(), &base, bounds.property);
            let found = result.counterexample.expect("one fault suffices");
            assert!(bounds.property.occurred_in(&Outcome::of(&found)), "{query}");
            let printed = faults::print(&found.faults);
            let mut decimals = printed.split([':', ',']).filter_map(|it| it.split_once('.'));
            assert!(decimals.all(|(_, digits)| digits.len() <= 2), "{query}: {printed}");
        }
    }
}
