//! Expansion of scenarios into custom faults.

use locksim_model::{Duration, ServiceKind, Trace};
use locksim_params::{Params, Scenario};

#[test]
fn a_scenario_and_the_custom_run_that_it_becomes_are_the_same_run() {
    for &service in ServiceKind::ALL {
        for &scenario in Scenario::ALL {
            for pause in [0, 3, 8] {
                let pause = Duration::from_secs(pause);
                let params = Params { service, scenario, pause, ..Params::default() };
                let given = params.checked().expect("a possible run");
                let custom = given.as_custom().checked().expect("a possible run");
                let (one, other) = (Trace::of(given.setup()), Trace::of(custom.setup()));
                assert_eq!(one.events, other.events, "{service:?} {scenario:?} {pause}");
                assert_eq!(one.outcome, other.outcome, "{service:?} {scenario:?} {pause}");
            }
        }
    }
}
