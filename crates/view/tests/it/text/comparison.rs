//! Tests of finding and describing the first difference between two runs.

use locksim_analysis::Run;
use locksim_analysis::comparison::{Difference, first_difference};
use locksim_model::ServiceKind;
use locksim_params::{Params, Query};
use locksim_test_support::{custom_setups, seeded, update_setups};
use locksim_view::text::comparison::describe_divergence;
use locksim_view::text::{elapsed_rounded, step_log};
use proptest::prelude::*;

fn any_setup() -> impl Strategy<Value = Params> {
    prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)]
}

proptest! {
    // Some runs are long, so this uses fewer cases than the default.
    #![proptest_config(seeded(48))]

    #[test]
    fn run_does_not_differ_from_itself(run in any_setup()) {
        let mut query = Query { params: run, ..Query::default() };
        query.set_comparison(run);
        prop_assert_eq!(query.view.compare, None);
        prop_assert_eq!(first_difference(&Run::of(&run.resolve()), &Run::of(&run.resolve())), None);
    }

    #[test]
    fn first_difference_is_symmetric(
        run in any_setup(),
        other in any_setup(),
    ) {
        let [this, that] = [run, other].map(|params| Run::of(&params.resolve()));
        let found = first_difference(&this, &that);
        let reversed = first_difference(&that, &this);
        prop_assert_eq!(found.map(|found| found.at), reversed.map(|found| found.at));
        let Some(Difference { at, steps }) = found else {
            return Ok(());
        };
        prop_assert!(steps.iter().any(Option::is_some));
        for (trace, step) in [&this, &that].into_iter().zip(steps) {
            let lines = step_log(trace);
            let step = lines.iter().find(|line| Some(line.number) == step);
            prop_assert!(step.is_none_or(|step| step.at >= at));
        }
    }
}

/// The number and text of a step in the log.
type Step = Option<(u32, String)>;

/// Finds the first difference between the two runs that `input` compares. Returns its time in
/// seconds, and the step that each run takes there.
fn difference(input: &str) -> Option<(String, [Step; 2])> {
    let (query, notices) = Query::parse(input);
    assert_eq!(notices, [], "{input}");
    let traces = [query.run(), query.compared().unwrap_or(query.run())].map(Run::of);
    let found = first_difference(&traces[0], &traces[1])?;
    let step = |index: usize| {
        let lines = step_log(&traces[index]);
        let line = lines.into_iter().find(|line| Some(line.number) == found.steps[index])?;
        Some((line.number, line.text))
    };
    Some((elapsed_rounded(found.at).to_string(), [step(0), step(1)]))
}

#[test]
fn finds_time_and_steps_of_first_difference() {
    for (query, at, this, that) in [
        (
            "compare=storage:fencing",
            "8.6",
            (22, "Storage accepts A’s write"),
            (22, "Storage rejects A’s write"),
        ),
        ("compare=lease:6", "5", (9, "A’s lease expires"), (9, "A’s lease expires")),
        ("compare=pause:3", "3.33", (9, "A’s lease expires"), (9, "Client A resumes")),
        (
            "compare=service:redis",
            "0.27",
            (6, "Client B joins the queue"),
            (6, "B’s request is denied"),
        ),
        (
            "compare=service:redlock",
            "0.27",
            (6, "Client B joins the queue"),
            (7, "Client B locks 0 of 5 servers"),
        ),
        (
            "compare=service:zookeeper",
            "5.5",
            (10, "etcd, which checks for expired leases"),
            (10, "ZooKeeper only expires sessions on a tick"),
        ),
        (
            "compare=service:chubby",
            "5.02",
            (10, "etcd, which checks for expired leases"),
            (10, "Client A’s lease expires, so Chubby"),
        ),
        (
            "service=redis&compare=service:redlock",
            "4.948",
            (8, "A’s lease expires"),
            (9, "A’s lease expires"),
        ),
        (
            "compare=scenario:normal",
            "0.33",
            (7, "Client A pauses for 8 s"),
            (7, "Client A sends its write"),
        ),
        (
            "compare=latency:30",
            "0.02",
            (2, "etcd grants the lock to A"),
            (2, "etcd grants the lock to A"),
        ),
        (
            "service=redlock&scenario=clock-jump&compare=clock:slew",
            "0.05",
            (6, "The clock on redis 3 jumps"),
            (6, "The clock on redis 3 gradually gains"),
        ),
        (
            "scenario=failover&compare=service:redis",
            "0.04",
            (4, "etcd loses its leader"),
            (4, "The Redis primary fails"),
        ),
    ] {
        let (when, steps) = difference(query).unwrap_or_else(|| panic!("{query}"));
        assert_eq!(when, at, "{query} {steps:?}");
        for (step, (number, text)) in steps.into_iter().zip([this, that]) {
            let (found, actual) = step.unwrap_or_else(|| panic!("{query}"));
            assert_eq!(found, number, "{query}: {actual}");
            assert!(actual.starts_with(text), "{query}: {actual}");
        }
    }
}

#[test]
fn runs_that_differ_only_in_wording_do_not_diverge() {
    for query in [
        "",
        // No write is late, so none is rejected.
        "pause=3&compare=storage:fencing",
        // Only the service names differ.
        "scenario=normal&compare=service:zookeeper",
        "service=redis&compare=token:incr",
        "scenario=normal&compare=lease:60",
    ] {
        assert_eq!(difference(query), None, "{query}");
    }
}

#[test]
fn crash_or_extra_client_makes_runs_diverge() {
    let (at, [this, that]) =
        difference("scenario=crash&compare=scenario:pause").expect("the runs should differ");
    assert_eq!(at, "0.33");
    assert!(this.is_some() && that.is_some());
    let (_, steps) =
        difference("scenario=normal&compare=clients:3").expect("the runs should differ");
    assert!(
        steps[1].as_ref().is_some_and(|(_, text)| text.starts_with("Client C requests")),
        "{steps:?}"
    );
}

#[test]
fn divergence_description_includes_both_steps() {
    let describe = |input: &str| {
        let (query, _) = Query::parse(input);
        let traces = [query.run(), query.compared().unwrap_or(query.run())].map(Run::of);
        let runs = traces.each_ref();
        let difference = first_difference(runs[0], runs[1])?;
        Some(describe_divergence(difference, runs).replace('\u{a0}', " "))
    };
    assert_eq!(describe(""), None);
    let description = describe("compare=storage:fencing").expect("the runs should differ");
    assert!(
        description.starts_with("The runs diverge at 8.6 s. Above: Storage accepts A’s write"),
        "{description}"
    );
    assert!(description.contains(" Below: Storage rejects A’s write"), "{description}");
}
