//! The result of a search in words.

use locksim_model::search::{
    Bounds, FaultKinds, SearchAnswer, SearchObstacle, SearchResult, SearchSpace,
};
use locksim_model::{
    Anchor, Duration, Extent, Fault, FaultKind, SearchExtent, Setup, Start, TargetKind, Time,
};
use locksim_params::Resolved;

use super::facts::property_clause;
use super::faults::{Tense, fault_clause, fault_names};
use super::names::{format_exact, format_instant, format_thousands, policy_name, service_name};
use super::phrases::spell_number;

/// What came of a search.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SearchSummary {
    /// The runs that were searched: the service, what the storage checks, and the lengths that
    /// matter most.
    pub settings: String,
    /// The answer.
    pub answer: SearchAnswer,
    /// What goes wrong and how, or how many runs there are in which it does not, or why nothing was
    /// searched.
    pub description: String,
    /// The bounds of the search, if no run goes wrong; empty with any other answer.
    pub bounds: String,
    /// The run that violates the property, if one was found and a URL can express it.
    pub counterexample: Option<Resolved>,
}

impl SearchSummary {
    /// What came of a search in the runs of a link.
    pub fn new(run: &Resolved, bounds: Bounds, result: &SearchResult) -> SearchSummary {
        let space = run.search_space(bounds);
        let base = space.base();
        let answer = result.answer();
        let bad = property_clause(bounds.property);
        let added: Vec<String> =
            added_faults(base, result).map(|fault| describe_fault(fault, base)).collect();
        let description = match answer {
            SearchAnswer::Yes if !added.is_empty() => format!("{}. Then {bad}.", added.join("; ")),
            SearchAnswer::Yes if omits_scenario_faults(run) => {
                format!("without another fault, even without those of its scenario, {bad}.")
            }
            SearchAnswer::Yes => format!("as it is, without another fault, {bad}."),
            SearchAnswer::No if result.requested_faults == 0 && omits_scenario_faults(run) => {
                format!(
                    "we tried only the run without the faults of its scenario, and that is not one in which {bad}."
                )
            }
            SearchAnswer::No if result.requested_faults == 0 => {
                format!("we tried only the run as it is, and that is not one in which {bad}.")
            }
            SearchAnswer::No => {
                format!(
                    "we tried {}, and found none in which {bad}.",
                    format_run_count(result.runs)
                )
            }
            SearchAnswer::Incomplete => {
                format!("the search could not try every run. It may still happen that {bad}.")
            }
            SearchAnswer::NothingAdded => {
                let why = space.obstacle().map(describe_obstacle);
                let why = why.unwrap_or("no fault that is chosen can come in this run");
                format!("nothing was searched: {why}.")
            }
        };
        SearchSummary {
            settings: describe_settings(run, base),
            answer,
            description,
            // If something was found, the bounds do not matter.
            bounds: match answer {
                SearchAnswer::No | SearchAnswer::Incomplete => describe_bounds(run, bounds),
                SearchAnswer::Yes | SearchAnswer::NothingAdded => String::new(),
            },
            counterexample: result.counterexample.and_then(|setup| run.reproduce(&setup)),
        }
    }
}

/// A number of runs.
pub fn format_run_count(number: u64) -> String {
    match number {
        1 => "1 run".into(),
        number => format!("{} runs", format_thousands(number)),
    }
}

/// The faults that the search has added to the run that goes wrong.
fn added_faults<'a>(
    base: &Setup,
    result: &'a SearchResult,
) -> impl Iterator<Item = &'a Fault> + use<'a> {
    let faults = result.counterexample.iter().flat_map(|setup| setup.faults.iter());
    let own = base.faults.len();
    let all = faults.clone().count();
    faults.take(all.saturating_sub(own))
}

/// A fault of a list, and when it begins.
fn describe_fault(fault: &Fault, setup: &Setup) -> String {
    let what = fault_clause(fault, setup, Tense::Present);
    match fault.start {
        // A late write begins when it is sent, whatever its start says.
        _ if fault.target.writer().is_some() => what,
        Start::At(at) => format!("{} into the run {what}", format_instant(at)),
        Start::After { client, anchor, offset } => {
            let point = match anchor {
                Anchor::Acquired => "has got the lock",
                Anchor::Work => "has begun its work",
                Anchor::Checked => "has looked at its lease",
                Anchor::Write => "has decided to write",
            };
            let later = match offset.is_zero() {
                true => String::new(),
                false => format!("{} ", format_exact(offset)),
            };
            format!("{later}after {client} {point}, and before anything else, {what}")
        }
    }
}

/// The settings that an answer is about, in a few words.
fn describe_settings(run: &Resolved, base: &Setup) -> String {
    let (service, storage, clients) =
        (base.service.kind(), base.check.kind(), base.clients.count());
    let faults = match base.faults.len() {
        0 => String::new(),
        1 => ", with the fault that is set".into(),
        count => format!(", with the {count} faults that are set"),
    };
    format!(
        "{}, the storage checks {}, {}, work of {}, {clients} clients{faults}",
        service_name(service),
        policy_name(storage),
        base.granted_lease()
            .finite()
            .map_or("no expiry".into(), |it| format!("a lease of {}", format_exact(it))),
        format_exact(run.params().work),
    )
}

/// Returns whether the run's scenario has faults that a search leaves out.
fn omits_scenario_faults(run: &Resolved) -> bool {
    run.search_base().faults != run.setup().faults
}

/// How far a search goes, in a few sentences.
pub fn describe_bounds(run: &Resolved, bounds: Bounds) -> String {
    let space = run.search_space(bounds);
    let run = match omits_scenario_faults(run) {
        true => "the run without the faults of its scenario",
        false => "the run",
    };
    if let Some(why) = space.obstacle().map(describe_obstacle) {
        return format!("No fault is added to {run}: {why}.");
    }
    let Bounds { max_faults: most, kinds, .. } = space.bounds();
    let number = match most {
        0 => "",
        1 => "one fault is",
        2 => "two faults are",
        3 => "three faults are",
        _ => "four faults are",
    };
    let mut sentences = Vec::new();
    if most == 0 {
        sentences.push(format!("No fault is added to {run}."));
    } else {
        let names: Vec<String> = kinds.iter().map(|kind| fault_names(kind).noun.into()).collect();
        sentences.push(format!("At most {number} added to {run}: {}.", join_with_or(&names)));
        sentences.extend(describe_start_times(kinds, space.horizon()));
        sentences.extend(kinds.iter().filter_map(|kind| describe_extents(&space, kind)));
    }
    if most > 1 {
        sentences.push(
            "If two runs come to the same state, only one of them is followed and counted.".into(),
        );
    }
    let base = space.base();
    if base.is_random() {
        sentences.push(format!(
            "What depends on chance is as with seed {}, and no other is tried.",
            base.seed
        ));
    }
    sentences.join(" ")
}

/// How long faults of a kind last, or how far they go.
fn describe_extents(space: &SearchSpace, kind: FaultKind) -> Option<String> {
    let (what, rules, longest) =
        (fault_names(kind).extent_prefix?, kind.rules(), format_exact(space.max_duration()));
    let either = |lengths: &[Duration]| {
        let lengths: Vec<String> = lengths.iter().copied().map(format_exact).collect();
        join_with_or(&lengths)
    };
    let never = if rules.search_extents.contains(&SearchExtent::Fixed(Extent::Forever)) {
        ", or never"
    } else {
        ""
    };
    Some(match rules.search_extents.first()? {
        SearchExtent::AnyDuration if rules.targets == [TargetKind::Message] => {
            format!("{what} at any later step, at most {longest} late; no other message is late.")
        }
        SearchExtent::AnyDuration => {
            format!("{what} at any later step, after {longest} at the latest{never}.")
        }
        SearchExtent::Downtimes => format!("{what} for {}.", either(&space.downtimes())),
        SearchExtent::ClockJumps => format!("{what} by {}.", either(&space.clock_jumps())),
        SearchExtent::Fixed(_) => format!("{what} until the run ends."),
    })
}

/// When faults begin, in words. A late write begins when it is sent.
fn describe_start_times(kinds: FaultKinds, horizon: Duration) -> Option<String> {
    let delay = kinds.contains(FaultKind::Delay);
    let each =
        if delay { "A write is delayed when it is sent. Any other fault" } else { "A fault" };
    let at_write = match kinds.contains(FaultKind::Pause) || kinds.contains(FaultKind::Crash) {
        true => ". It can also strike a client just before its first write",
        false => "",
    };
    let latest = format_instant(Time::ZERO + horizon);
    (kinds != FaultKinds::NONE.with(FaultKind::Delay, true))
        .then(|| format!("{each} begins at any step of the first {latest}{at_write}."))
}

/// Several things to choose from: "1", "1 or 2", "1, 2 or 3".
fn join_with_or(names: &[String]) -> String {
    match names {
        [most @ .., last] if !most.is_empty() => format!("{} or {last}", most.join(", ")),
        _ => names.concat(),
    }
}

fn describe_obstacle(obstacle: SearchObstacle) -> &'static str {
    match obstacle {
        SearchObstacle::FaultListFull => "the run has as many faults as it can have",
        SearchObstacle::NoApplicableKind => "no kind of fault is chosen that this service can have",
    }
}

/// The answer in a word, or a few.
pub fn answer_label(answer: SearchAnswer) -> &'static str {
    match answer {
        SearchAnswer::Yes => "Yes",
        SearchAnswer::No => "No",
        SearchAnswer::Incomplete => "Incomplete",
        SearchAnswer::NothingAdded => "Nothing is added",
    }
}

/// How far a search goes, in one line. [`describe_bounds`] has all of it.
pub fn summarize_bounds(space: &SearchSpace) -> String {
    let Bounds { max_faults, kinds, property } = space.bounds();
    let count = |count: usize, noun: &str| {
        format!("{} {noun}{}", spell_number(count), if count == 1 { "" } else { "s" })
    };
    format!(
        "It tries at most {}, of {}, at any step, until {}.",
        count(max_faults.into(), "fault"),
        count(kinds.iter().count(), "kind"),
        property_clause(property)
    )
}

#[cfg(test)]
mod tests {
    use locksim_model::search::Search;
    use locksim_model::{Outcome, OutcomeClass, ServiceKind};
    use locksim_params::{AnalysisOptions, Params, Query, faults};

    use super::*;

    fn summarize(link: &str, bounds: &str) -> SearchSummary {
        let run = *Query::parse(link).0.run();
        let bounds = Bounds::parse(bounds).expect("these are bounds");
        SearchSummary::new(&run, bounds, &Search::from_space(run.search_space(bounds)).finish())
    }

    #[test]
    fn a_run_that_goes_wrong_is_told_with_its_faults_and_can_be_opened() {
        let told = summarize("renew=off", "overwritten:1:delay");
        assert!(told.description.starts_with("A’s write is 5"), "{}", told.description);
        assert!(
            told.description.ends_with("a late write replaces newer data."),
            "{}",
            told.description
        );
        let bad = told.counterexample.expect("it goes wrong");
        assert!(bad.print().contains("faults=delay:A-storage:write:"), "{}", bad.print());
        assert_eq!(Outcome::of(*bad.setup()).class(), OutcomeClass::Corrupted);
    }

    #[test]
    fn what_was_looked_for_may_be_no_worse_than_a_risk() {
        let link = "scenario=normal&storage=fencing";
        let bad =
            summarize(link, "overlap:1").counterexample.expect("a pause is longer than a lease");
        let query = Query::parse(&bad.print()).0;
        assert_eq!(query.run().setup(), bad.setup());
        assert_eq!(Outcome::of(*bad.setup()).class(), OutcomeClass::AtRisk);
    }

    #[test]
    fn a_search_that_finds_nothing_says_in_how_many_runs_and_within_which_bounds() {
        let told = summarize("storage=fencing", "overwritten:1:crash");
        assert_eq!((told.answer, told.counterexample), (SearchAnswer::No, None));
        assert!(told.description.starts_with("we tried "), "{}", told.description);
        assert!(told.bounds.contains("crash"), "{}", told.bounds);
        assert!(
            told.settings.starts_with("etcd, the storage checks fencing tokens"),
            "{}",
            told.settings
        );
    }

    #[test]
    fn what_goes_wrong_without_another_fault_is_said_so() {
        let told = summarize("service=redis&scenario=overrun", "overwritten:1:pause");
        assert!(
            told.description.starts_with("as it is, without another fault"),
            "{}",
            told.description
        );
    }

    #[test]
    fn what_goes_wrong_without_the_faults_of_a_scenario_is_not_called_the_run_as_it_is() {
        let told = summarize("scenario=pause&lease=2&work=4&renew=off", "late:1:pause");
        assert!(
            told.description.starts_with("without another fault, even without"),
            "{}",
            told.description
        );
    }

    #[test]
    fn a_search_without_anything_to_add_is_not_told_as_if_nothing_could_go_wrong() {
        let list = (0..16).map(|_| "pause:B:0:0.1").collect::<Vec<_>>().join(",");
        let full = format!("scenario=custom&faults={list}");
        for (link, bounds, why) in [
            ("", "late:1:none", "no kind of fault is chosen that this service can have"),
            ("", "late:1:jump", "no kind of fault is chosen that this service can have"),
            (&full, "late:2", "the run has as many faults as it can have"),
            (
                "scenario=custom&faults=crash:A:0,crash:B:0",
                "late:1:delay",
                "no fault that is chosen can come in this run",
            ),
        ] {
            let told = summarize(link, bounds);
            assert_eq!(told.answer, SearchAnswer::NothingAdded, "{link}");
            assert_eq!(told.description, format!("nothing was searched: {why}."));
            assert_eq!((told.bounds, told.counterexample), (String::new(), None));
        }
    }

    #[test]
    fn without_another_fault_the_run_as_it_is_was_tried() {
        for (link, words) in [
            ("scenario=normal", "we tried only the run as it is"),
            ("scenario=pause", "we tried only the run without the faults of its scenario"),
        ] {
            let told = summarize(link, "late:0");
            assert_eq!(told.answer, SearchAnswer::No, "{link}");
            assert!(told.description.starts_with(words), "{}", told.description);
            assert!(told.bounds.starts_with("No fault is added to the run"), "{}", told.bounds);
        }
    }

    #[test]
    fn every_kind_of_fault_can_be_told() {
        let params = Params { service: ServiceKind::Redlock, ..Params::default() };
        let given = *params.try_resolve().expect("a possible run").setup();
        let list = "pause:A:write:2,crash:B:0.25,partition:A-service:1:3,partition:B-redis2:1,jump:redis3:2:6,\
                    crash:redis1:2:0.1,delay:A-storage:write:4,failover:service:1,back:A:1:6,\
                    split:A:1:10";
        let told: Vec<String> =
            faults::parse(list).0.iter().map(|fault| describe_fault(fault, &given)).collect();
        let wanted = [
            "after A has decided to write, and before anything else, A freezes for 2 s",
            "0.25 s into the run B crashes",
            "1 s into the run A is cut off from Redlock for 3 s",
            "1 s into the run B is cut off from redis 2 for good",
            "2 s into the run the clock of redis 3 jumps ahead by 6 s",
            "2 s into the run redis 1 forgets its keys, and is back after 0.1 s",
            "A’s write is 4 s late",
            "1 s into the run Redlock fails over",
            "1 s into the run A’s clock is set back by 6 s",
            "1 s into the run Redlock fails over while A stays with the old server for 10 s",
        ];
        assert_eq!(told, wanted);
    }

    #[test]
    fn large_numbers_have_commas() {
        assert_eq!(format_run_count(1), "1 run");
        assert_eq!(format_run_count(999), "999 runs");
        assert_eq!(format_run_count(12_345), "12,345 runs");
        assert_eq!(format_run_count(1_000_000), "1,000,000 runs");
    }
}
