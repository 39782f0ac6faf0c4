//! Text that describes the result of a fault search and what the search covered.

use locksim_model::fault::{SearchExtent, TargetKind};
use locksim_model::search::{
    Bounds, FaultKinds, SearchAnswer, SearchObstacle, SearchResult, SearchSpace,
};
use locksim_model::{Anchor, Duration, Extent, Fault, FaultKind, Setup, Start, Time};
use locksim_params::Resolved;

use super::faults::{fault_clause, fault_names};
use super::names::{
    format_instant, format_thousands, property_clause, service_name, storage_check_predicate,
};
use super::phrases::spell_number;
use super::precision::format_exact;

/// A textual summary of a search result.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SearchSummary {
    /// The settings that the search ran with: the service, storage check, lease and so on.
    pub settings: String,
    /// Whether the search found a violation.
    pub answer: SearchAnswer,
    /// A sentence that explains the answer. It lists the faults that cause the violation, gives the
    /// number of runs explored, or says why nothing was searched.
    pub description: String,
    /// A description of what the search covered. Empty unless the answer is `No` or `Incomplete`.
    pub bounds: String,
    /// The run that violates the property, if one was found and a URL can express it.
    pub counterexample: Option<Resolved>,
}

impl SearchSummary {
    /// Summarizes the result of a search that started from `run`.
    pub fn new(run: &Resolved, bounds: Bounds, result: &SearchResult) -> SearchSummary {
        let space = run.search_space(bounds);
        let base = space.base();
        let answer = result.answer();
        let violation = property_clause(bounds.property);
        let added: Vec<String> =
            added_faults(base, result).map(|fault| describe_fault(fault, base)).collect();
        let description = match answer {
            SearchAnswer::Yes if !added.is_empty() => {
                format!("{}. As a result, {violation}.", added.join("; "))
            }
            SearchAnswer::Yes if omits_scenario_faults(run) => {
                format!("{violation} with no added faults, even without the scenario’s own faults.")
            }
            SearchAnswer::Yes => format!("{violation} in this run already, with no added faults."),
            SearchAnswer::No if result.requested_faults == 0 && omits_scenario_faults(run) => {
                format!(
                    "the search checked only this run without the scenario’s faults, and found no case in which {violation}."
                )
            }
            SearchAnswer::No if result.requested_faults == 0 => {
                format!("the search checked only this run, and found no case in which {violation}.")
            }
            SearchAnswer::No => {
                format!(
                    "the search explored {} and found none in which {violation}.",
                    format_run_count(result.runs)
                )
            }
            SearchAnswer::Incomplete => {
                format!(
                    "the search could not explore every run, so it is still possible that {violation}."
                )
            }
            SearchAnswer::NothingAdded => {
                let reason = space.obstacle().map(describe_obstacle);
                let reason = reason.unwrap_or("none of the selected faults can occur in this run");
                format!("nothing was searched because {reason}.")
            }
        };
        SearchSummary {
            settings: describe_settings(run, base),
            answer,
            description,
            // The bounds only matter when a search ran and found nothing.
            bounds: match answer {
                SearchAnswer::No | SearchAnswer::Incomplete => describe_bounds(run, bounds),
                SearchAnswer::Yes | SearchAnswer::NothingAdded => String::new(),
            },
            counterexample: result.counterexample.and_then(|setup| run.reproduce(&setup)),
        }
    }
}

/// Formats a number of runs: "1 run", "12,345 runs".
pub fn format_run_count(number: u64) -> String {
    match number {
        1 => "1 run".into(),
        number => format!("{} runs", format_thousands(number)),
    }
}

/// Returns the faults that the search added to `base` to produce the counterexample.
fn added_faults<'a>(
    base: &Setup,
    result: &'a SearchResult,
) -> impl Iterator<Item = &'a Fault> + use<'a> {
    let faults = result.counterexample.iter().flat_map(|setup| setup.faults.iter());
    let base_count = base.faults.len();
    let total = faults.clone().count();
    faults.take(total.saturating_sub(base_count))
}

/// Describes a fault and when it starts: "at 0.25 s, B crashes".
fn describe_fault(fault: &Fault, setup: &Setup) -> String {
    let clause = fault_clause(fault, setup);
    match fault.start {
        // A delayed write starts when the write is sent, regardless of `fault.start`.
        _ if fault.target.writer().is_some() => clause,
        Start::At(at) => format!("at {}, {clause}", format_instant(at)),
        Start::After { client, anchor, offset } => {
            let event = match anchor {
                Anchor::Acquired => "acquires the lock",
                Anchor::Read => "decides to read",
                Anchor::Work => "starts its work",
                Anchor::WorkDone => "finishes its work",
                Anchor::Checked => "checks its lease",
                Anchor::Write => "decides to write",
                Anchor::Release => "decides to release the lock",
            };
            let delay = if offset.is_zero() {
                "immediately".into()
            } else {
                format!("exactly {}", format_exact(offset))
            };
            format!("{delay} after {client} {event}, {clause}")
        }
    }
}

/// Briefly lists the settings that a search result applies to.
fn describe_settings(run: &Resolved, base: &Setup) -> String {
    let lease = match base.granted_lease().finite() {
        Some(lease) => format!("{} lease", format_exact(lease)),
        None => "no expiry".into(),
    };
    let clients = base.clients.count();
    let faults = match base.faults.len() {
        0 => String::new(),
        1 => ", 1 configured fault".into(),
        count => format!(", {count} configured faults"),
    };
    format!(
        "{}, storage {}, {}, {} of work, {clients} clients{faults}",
        service_name(base.service.kind()),
        storage_check_predicate(base.check.kind()),
        lease,
        format_exact(run.params().work),
    )
}

/// Returns whether the run's scenario has faults that a search leaves out.
fn omits_scenario_faults(run: &Resolved) -> bool {
    run.search_base().faults != run.setup().faults
}

/// Describes in full what a search covers: which faults it adds, when, and for how long.
pub fn describe_bounds(run: &Resolved, bounds: Bounds) -> String {
    let space = run.search_space(bounds);
    let run = if omits_scenario_faults(run) {
        "the run without the scenario’s faults"
    } else {
        "the run"
    };
    if let Some(reason) = space.obstacle().map(describe_obstacle) {
        return format!("No faults are added to {run} because {reason}.");
    }

    let Bounds { max_faults, kinds, .. } = space.bounds();
    let number = match max_faults {
        0 => "",
        1 => "one fault is",
        2 => "two faults are",
        3 => "three faults are",
        _ => "four faults are",
    };
    let mut sentences = Vec::new();
    if max_faults == 0 {
        sentences.push(format!("No faults are added to {run}."));
    } else {
        let names: Vec<String> = kinds.iter().map(|kind| fault_names(kind).noun.into()).collect();
        sentences.push(format!("At most {number} added to {run}: {}.", join_with_or(&names)));
        if let Some(start_times) = describe_start_times(kinds, space.horizon()) {
            sentences.push(start_times);
        }
        sentences.extend(kinds.iter().filter_map(|kind| describe_extents(&space, kind)));
    }
    if max_faults > 1 {
        sentences.push("Runs that reach the same state are explored and counted only once.".into());
    }
    let base = space.base();
    if base.is_random() {
        sentences.push(format!("Random choices use seed {}; no other seeds are tried.", base.seed));
    }
    sentences.join(" ")
}

/// Describes the durations or clock offsets that the search tries for a fault kind.
fn describe_extents(space: &SearchSpace, kind: FaultKind) -> Option<String> {
    let prefix = fault_names(kind).extent_prefix?;
    let rules = kind.rules();
    let max = format_exact(space.max_duration());
    let alternatives = |durations: &[Duration]| {
        let durations: Vec<String> = durations.iter().copied().map(format_exact).collect();
        join_with_or(&durations)
    };
    let never = if rules.search_extents.contains(&SearchExtent::Fixed(Extent::Forever)) {
        ", or never"
    } else {
        ""
    };

    Some(match rules.search_extents.first()? {
        SearchExtent::AnyDuration if rules.targets == [TargetKind::Message] => {
            format!("{prefix} at any later step, up to {max} late; no other message is delayed.")
        }
        SearchExtent::AnyDuration => {
            format!("{prefix} at any later step, within {max}{never}.")
        }
        SearchExtent::Downtimes => format!("{prefix} for {}.", alternatives(&space.downtimes())),
        SearchExtent::ClockJumps => format!("{prefix} by {}.", alternatives(&space.clock_jumps())),
        SearchExtent::Fixed(_) => format!("{prefix} until the run ends."),
    })
}

/// Describes when faults can start. Returns `None` if the only kind is a delayed write, which
/// always starts when the write is sent.
fn describe_start_times(kinds: FaultKinds, horizon: Duration) -> Option<String> {
    if kinds == FaultKinds::NONE.with(FaultKind::Delay, true) {
        return None;
    }

    let subject = if kinds.contains(FaultKind::Delay) {
        "A write is delayed from the moment it is sent. Any other fault"
    } else {
        "A fault"
    };
    let at_write = if kinds.contains(FaultKind::Pause) || kinds.contains(FaultKind::Crash) {
        ", or just before a client’s first write"
    } else {
        ""
    };
    let latest = format_instant(Time::ZERO + horizon);
    Some(format!("{subject} can start at any step in the first {latest}{at_write}."))
}

/// Joins alternatives: "1", "1 or 2", "1, 2 or 3".
fn join_with_or(names: &[String]) -> String {
    match names {
        [leading @ .., last] if !leading.is_empty() => format!("{} or {last}", leading.join(", ")),
        _ => names.concat(),
    }
}

fn describe_obstacle(obstacle: SearchObstacle) -> &'static str {
    match obstacle {
        SearchObstacle::FaultListFull => "the run already has the maximum number of faults",
        SearchObstacle::NoApplicableKind => "no selected fault type applies to this service",
    }
}

/// Returns the label for a search answer. The CLI also uses it, in lowercase, as a JSON value.
pub fn answer_label(answer: SearchAnswer) -> &'static str {
    match answer {
        SearchAnswer::Yes => "Yes",
        SearchAnswer::No => "No",
        SearchAnswer::Incomplete => "Incomplete",
        SearchAnswer::NothingAdded => "Nothing is added",
    }
}

/// Summarizes the bounds of a search in one line. See [`describe_bounds`] for the full version.
pub fn summarize_bounds(space: &SearchSpace) -> String {
    let Bounds { max_faults, kinds, property } = space.bounds();
    let count = |count: usize, noun: &str| {
        format!("{} {noun}{}", spell_number(count), if count == 1 { "" } else { "s" })
    };
    format!(
        "Injects up to {} ({}) at any step to see if {}.",
        count(max_faults.into(), "fault"),
        count(kinds.iter().count(), "type"),
        property_clause(property)
    )
}

#[cfg(test)]
mod tests {
    use locksim_model::search::Search;
    use locksim_model::{Outcome, OutcomeClass, ServiceKind};
    use locksim_params::search::parse_bounds;
    use locksim_params::{Params, Query, faults};

    use super::*;

    fn summarize(query: &str, bounds: &str) -> SearchSummary {
        let run = *Query::parse(query).0.run();
        let bounds = parse_bounds(bounds).expect("bounds should parse");
        SearchSummary::new(&run, bounds, &Search::from_space(run.search_space(bounds)).finish())
    }

    #[test]
    fn violation_lists_faults_and_has_counterexample() {
        let summary = summarize("renew=off", "overwritten:1:delay");
        assert!(
            summary.description.starts_with("A’s write is delayed by 5"),
            "{}",
            summary.description
        );
        assert!(
            summary.description.ends_with("a late write overwrites newer data."),
            "{}",
            summary.description
        );
        let counterexample = summary.counterexample.expect("search should find a violation");
        assert!(
            counterexample.print().contains("faults=delay:A-storage:write:"),
            "{}",
            counterexample.print()
        );
        assert_eq!(Outcome::of(counterexample.setup()).class(), OutcomeClass::Corrupted);
    }

    #[test]
    fn overlap_counterexample_reproduces_without_data_loss() {
        let settings = "scenario=normal&storage=fencing";
        let counterexample = summarize(settings, "overlap:1")
            .counterexample
            .expect("a pause should outlast the lease");
        let query = Query::parse(&counterexample.print()).0;
        assert_eq!(query.run().setup(), counterexample.setup());
        assert_eq!(Outcome::of(counterexample.setup()).class(), OutcomeClass::AtRisk);
    }

    #[test]
    fn negative_result_reports_run_count_and_bounds() {
        let summary = summarize("storage=fencing", "overwritten:1:crash");
        assert_eq!((summary.answer, summary.counterexample), (SearchAnswer::No, None));
        assert!(summary.description.starts_with("the search explored "), "{}", summary.description);
        assert!(summary.bounds.contains("crash"), "{}", summary.bounds);
        assert!(
            summary.settings.starts_with("etcd, storage checks fencing tokens"),
            "{}",
            summary.settings
        );
    }

    #[test]
    fn reports_violation_without_added_faults() {
        let summary = summarize("service=redis&scenario=overrun", "overwritten:1:pause");
        assert!(
            summary.description.ends_with("in this run already, with no added faults."),
            "{}",
            summary.description
        );
    }

    #[test]
    fn reports_violation_without_scenario_faults() {
        let summary = summarize("scenario=pause&lease=2&work=4&renew=off", "late:1:pause");
        assert!(
            summary.description.contains("with no added faults, even without"),
            "{}",
            summary.description
        );
    }

    #[test]
    fn empty_search_space_is_not_reported_as_safe() {
        let list = (0..16).map(|_| "pause:B:0:0.1").collect::<Vec<_>>().join(",");
        let full = format!("scenario=custom&faults={list}");
        for (query, bounds, reason) in [
            ("", "late:1:none", "no selected fault type applies to this service"),
            ("", "late:1:jump", "no selected fault type applies to this service"),
            (&full, "late:2", "the run already has the maximum number of faults"),
            (
                "scenario=custom&faults=crash:A:0,crash:B:0",
                "late:1:delay",
                "none of the selected faults can occur in this run",
            ),
        ] {
            let summary = summarize(query, bounds);
            assert_eq!(summary.answer, SearchAnswer::NothingAdded, "{query}");
            assert_eq!(summary.description, format!("nothing was searched because {reason}."));
            assert_eq!((summary.bounds, summary.counterexample), (String::new(), None));
        }
    }

    #[test]
    fn zero_fault_search_checks_only_base_run() {
        for (query, expected) in [
            ("scenario=normal", "the search checked only this run, and"),
            ("scenario=pause", "the search checked only this run without the scenario’s faults"),
        ] {
            let summary = summarize(query, "late:0");
            assert_eq!(summary.answer, SearchAnswer::No, "{query}");
            assert!(summary.description.starts_with(expected), "{}", summary.description);
            assert!(
                summary.bounds.starts_with("No faults are added to the run"),
                "{}",
                summary.bounds
            );
        }
    }

    #[test]
    fn describes_each_fault_kind() {
        let params = Params { service: ServiceKind::Redlock, ..Params::default() };
        let setup = *params.try_resolve().expect("params should be valid").setup();
        let list = "pause:A:write:2,crash:B:0.25,partition:A-service:1:3,partition:B-redis2:1,jump:redis3:2:6,\
                    crash:redis1:2:0.1,delay:A-storage:write:4,failover:service:1,back:A:1:6,\
                    split:A:1:10";
        let descriptions: Vec<String> =
            faults::parse(list).0.iter().map(|fault| describe_fault(fault, &setup)).collect();
        let expected = [
            "immediately after A decides to write, A pauses for 2 s",
            "at 0.25 s, B crashes",
            "at 1 s, A is partitioned from Redis for 3 s",
            "at 1 s, B is partitioned from redis 2 permanently",
            "at 2 s, the clock on redis 3 jumps ahead by 6 s",
            "at 2 s, redis 1 loses its keys and restarts after 0.1 s",
            "A’s write is delayed by 4 s",
            "at 1 s, Redis fails over",
            "at 1 s, A’s clock is set back by 6 s",
            "at 1 s, Redis fails over while A stays on the old primary for 10 s",
        ];
        assert_eq!(descriptions, expected);
    }

    #[test]
    fn run_count_has_thousands_separators() {
        assert_eq!(format_run_count(1), "1 run");
        assert_eq!(format_run_count(999), "999 runs");
        assert_eq!(format_run_count(12_345), "12,345 runs");
        assert_eq!(format_run_count(1_000_000), "1,000,000 runs");
    }
}
