//! Tests of the table that shows the outcome for each service and scenario.

use locksim_analysis::assumption::Assumption;
use locksim_analysis::table::{
    TableCheck, best_storage_check, cells, column_params, rows, run_for_cell,
};
use locksim_model::OutcomeClass::Protected;
use locksim_model::{Outcome, OutcomeClass, ServiceKind, StorageCheckKind};
use locksim_params::{Params, Scenario};
use locksim_test_support::run;
use locksim_view::text::outcome_label;
use locksim_view::text::table::column_check;

#[test]
fn table_matches_expected_outcomes_with_default_durations() {
    for (service, row) in [
        (ServiceKind::Kubernetes, "safe lost lost safe lost safe lost safe safe"),
        (ServiceKind::Postgres, "safe safe safe safe safe safe safe safe lost"),
        (ServiceKind::ShedLock, "safe lost lost lost lost safe lost lost lost"),
        (ServiceKind::Consul, "safe lost lost safe lost safe lost safe stuck"),
    ] {
        let lock = column_params(&Params::default(), service);
        let classes = |storage| {
            rows(lock.workload)
                .map(move |scenario| run(Params { scenario, storage, ..lock }).outcome.class())
        };
        assert_eq!(
            classes(StorageCheckKind::Unchecked).map(outcome_label).collect::<Vec<_>>().join(" "),
            row,
            "{service:?}"
        );
        // No check in storage helps a waiter that gives up.
        let mut protected = classes(best_storage_check(&lock)).zip(row.split(' '));
        assert!(
            protected.all(|(class, label)| class >= Protected || label == "stuck"),
            "{service:?}"
        );
    }
}

#[test]
fn service_without_tokens_says_so_and_stays_unprotected() {
    let params = Params::default();
    for check in [TableCheck::Fencing, TableCheck::FencedReads] {
        let cell = |service| *run_for_cell(&params, service, Scenario::Pause, check).params();
        assert_eq!(column_check(&params, ServiceKind::Redlock, check).as_deref(), Some("no token"));
        assert_eq!(cell(ServiceKind::Redlock).storage, StorageCheckKind::Unchecked);
        assert_eq!(column_check(&params, ServiceKind::Etcd, check).as_deref(), Some("token"));
        assert_eq!(cell(ServiceKind::Etcd).fence_reads, check == TableCheck::FencedReads);
    }
}

#[test]
fn every_footnote_is_used_and_its_assumption_decides_its_cells() {
    let mut used = Vec::new();
    for (service, scenario) in cells() {
        let cell = run_for_cell(&Params::default(), service, scenario, TableCheck::Unchecked);
        let Some(assumption) = Assumption::of_scenario(&cell) else { continue };
        let without = assumption.removed_from(&cell).expect("a scenario has an alternative");
        let loses = |setup| Outcome::of(setup).class() == OutcomeClass::Corrupted;
        assert!(
            loses(cell.setup()) && !loses(&without),
            "{service:?}, {scenario:?}: {assumption:?}"
        );
        if !used.contains(&assumption) {
            used.push(assumption);
        }
    }
    assert_eq!(used.len(), 5, "{used:?}");
}
