//! The verdict names the causes of how a run ends, over random runs.

use crate::support::{custom_setups, linked, setups};
use lock_simulator::show::words;
use lock_simulator::sim::{Cause, Headline, Outcome, ServiceKind, Setup, Trace};
use proptest::prelude::*;

fn any_setups() -> impl Strategy<Value = Setup> {
    prop_oneof![setups(), custom_setups(ServiceKind::ALL), custom_setups(ServiceKind::ALL)]
}

fn headline_without(setup: &Setup, causes: &[Cause]) -> Headline {
    Outcome::of(setup.without(causes)).headline()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, ..ProptestConfig::default() })]

    #[test]
    fn no_run_is_safe_in_which_somebody_alive_never_gets_the_lock_or_nobody_writes(
        setup in any_setups(),
    ) {
        let outcome = Outcome::of(setup);
        let got = |client| outcome.waits.iter().any(|(who, _)| *who == client);
        let trace = Trace::of(setup);
        let died = |client| trace.events.iter().any(|event| {
            event.client() == Some(client) && event.kind == lock_simulator::sim::EventKind::Crashed
        });
        let left_out = setup.clients().any(|client| !got(client) && !died(client));
        if left_out || outcome.accepted == 0 {
            prop_assert!(outcome.headline() <= Headline::Stuck, "{:?}", outcome);
        }
    }

    #[test]
    fn without_its_causes_a_run_ends_better_and_with_any_of_them_it_does_not(
        setup in any_setups(),
    ) {
        let trace = Trace::of(setup);
        let headline = trace.outcome.headline();
        let causes = words::verdict(&trace).causes;
        if headline >= Headline::Protected {
            prop_assert_eq!(causes, &[]);
            return Ok(());
        }
        let setup = trace.without_idle_faults();
        let better = headline_without(&setup, &setup.suspects()) > headline;
        prop_assert_eq!(causes.is_empty(), !better);
        if better {
            prop_assert!(headline_without(&setup, &causes) > headline, "{:?}", causes);
        }
        for stays in 0..causes.len() {
            let mut fewer = causes.clone();
            fewer.remove(stays);
            prop_assert!(headline_without(&setup, &fewer) <= headline, "{:?} stays", causes[stays]);
        }
        // If there are several causes, it does not help to remove only one thing.
        if causes.len() > 1 {
            for suspect in setup.suspects() {
                prop_assert!(headline_without(&setup, &[suspect]) <= headline, "{:?}", suspect);
            }
        }
    }
}

#[test]
fn two_faults_that_are_each_enough_are_both_named() {
    let trace =
        linked("service=redis&scenario=custom&faults=pause:A:work:8,delay:A-storage:write:8");
    assert_eq!(words::verdict(&trace).causes.len(), 2);
}

#[test]
fn without_all_suspects_every_usual_run_is_safe() {
    for &service in ServiceKind::ALL {
        let trace = linked(&format!("service={}&work=20&latency=300&clients=4", service.word()));
        assert_eq!(headline_without(&trace.setup, &trace.setup.suspects()), Headline::Safe);
    }
}
