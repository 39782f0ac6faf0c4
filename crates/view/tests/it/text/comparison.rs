//! The first difference between two runs.

use locksim_analysis::Run;
use locksim_analysis::comparison::{Difference, first_difference};
use locksim_model::ServiceKind;
use locksim_params::{Params, Query};
use locksim_test_support::{custom_setups, update_setups};
use locksim_view::text::comparison::describe_divergence;
use locksim_view::text::{elapsed_rounded, step_log};
use proptest::prelude::*;

fn any_setup() -> impl Strategy<Value = Params> {
    prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)]
}

proptest! {
    // Some runs are long, so there are fewer cases.
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn a_run_differs_from_itself_in_nothing(run in any_setup()) {
        let mut query = Query { params: run, ..Query::default() };
        query.set_comparison(run);
        prop_assert_eq!(query.view.compare, None);
        prop_assert_eq!(first_difference(&Run::of(&run.resolve()), &Run::of(&run.resolve())), None);
    }

    #[test]
    fn the_first_difference_is_the_same_in_either_order_of_the_runs(
        run in any_setup(),
        other in any_setup(),
    ) {
        let [this, that] = [run, other].map(|params| Run::of(&params.resolve()));
        let found = first_difference(&this, &that);
        let turned = first_difference(&that, &this);
        prop_assert_eq!(found.map(|found| found.at), turned.map(|found| found.at));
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

/// A step of the log.
type Step = Option<(u32, String)>;

/// The first difference between the run of a link and the one beside it: its time in seconds, and
/// the step of each run.
fn difference(link: &str) -> Option<(String, [Step; 2])> {
    let (query, notices) = Query::parse(link);
    assert_eq!(notices, [], "{link}");
    let traces = [query.run(), query.compared().unwrap_or(query.run())].map(Run::of);
    let found = first_difference(&traces[0], &traces[1])?;
    let step = |place: usize| {
        let lines = step_log(&traces[place]);
        let line = lines.into_iter().find(|line| Some(line.number) == found.steps[place])?;
        Some((line.number, line.text))
    };
    Some((elapsed_rounded(found.at).to_string(), [step(0), step(1)]))
}

#[test]
fn runs_differ_first_where_their_stories_part() {
    for (link, at, this, that) in [
        (
            "compare=storage:fencing",
            "8.6",
            (21, "The storage saves A’s data"),
            (21, "The storage refuses A’s write"),
        ),
        ("compare=lease:6", "5", (8, "A’s lease is over"), (8, "A’s lease is over")),
        ("compare=pause:3", "3.33", (8, "A’s lease is over"), (8, "A wakes up")),
        ("compare=service:redis", "0.27", (6, "B has to wait"), (6, "B does not get the lock")),
        ("compare=service:redlock", "0.27", (6, "B has to wait"), (7, "B gets 0 of 5 servers")),
        (
            "compare=service:zookeeper",
            "5.5",
            (9, "etcd looks every half second"),
            (9, "ZooKeeper ends sessions at its ticks only"),
        ),
        (
            "compare=service:chubby",
            "5.02",
            (9, "etcd looks every half second"),
            (9, "A’s lease is over, and Chubby"),
        ),
        (
            "service=redis&compare=service:redlock",
            "4.948",
            (8, "A’s lease is over"),
            (9, "A’s lease is over"),
        ),
        ("compare=scenario:normal", "0.33", (7, "A freezes for 8 s"), (7, "A sends its write")),
        (
            "compare=latency:30",
            "0.02",
            (2, "etcd gives the lock to A"),
            (2, "etcd gives the lock to A"),
        ),
        (
            "service=redlock&scenario=clock-jump&compare=clock:slew",
            "0.05",
            (6, "The clock of redis 3 jumps"),
            (6, "The clock of redis 3 is set ahead"),
        ),
        (
            "scenario=failover&compare=service:redis",
            "0.04",
            (4, "etcd loses its leader"),
            (4, "The Redis server fails"),
        ),
    ] {
        let (when, steps) = difference(link).unwrap_or_else(|| panic!("{link}"));
        assert_eq!(when, at, "{link} {steps:?}");
        for (step, (number, text)) in steps.into_iter().zip([this, that]) {
            let (found, said) = step.unwrap_or_else(|| panic!("{link}"));
            assert_eq!(found, number, "{link}: {said}");
            assert!(said.starts_with(text), "{link}: {said}");
        }
    }
}

#[test]
fn runs_that_only_differ_in_words_take_the_same_course() {
    for link in [
        "",
        // No write is late, so nothing is refused.
        "pause=3&compare=storage:fencing",
        // Only the names of the services are not the same.
        "scenario=normal&compare=service:zookeeper",
        "service=redis&compare=token:incr",
        "scenario=normal&compare=lease:60",
    ] {
        assert_eq!(difference(link), None, "{link}");
    }
}

#[test]
fn a_crash_and_one_more_client_are_differences() {
    let (at, [this, that]) = difference("scenario=crash&compare=scenario:pause").expect("A stops");
    assert_eq!(at, "0.33");
    assert!(this.is_some() && that.is_some());
    let (_, steps) = difference("scenario=normal&compare=clients:3").expect("C asks as well");
    assert!(steps[1].as_ref().is_some_and(|(_, text)| text.starts_with("C asks")), "{steps:?}");
}

#[test]
fn the_first_difference_is_told_with_both_steps() {
    let tell = |link: &str| {
        let (query, _) = Query::parse(link);
        let traces = [query.run(), query.compared().unwrap_or(query.run())].map(Run::of);
        let told = traces.each_ref();
        let difference = first_difference(told[0], told[1])?;
        Some(describe_divergence(difference, told).replace('\u{a0}', " "))
    };
    assert_eq!(tell(""), None);
    let told = tell("compare=storage:fencing").expect("they differ");
    assert!(told.starts_with("They part at 8.6 s. Above: The storage saves A’s data"), "{told}");
    assert!(told.contains(" Below: The storage refuses A’s write"), "{told}");
}
