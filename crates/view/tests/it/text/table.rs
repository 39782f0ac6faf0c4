//! Tests of the table that shows the outcome for each service and scenario.

use locksim_analysis::table::{best_storage_check, column_params, rows};
use locksim_model::OutcomeClass::Protected;
use locksim_model::{ServiceKind, StorageCheckKind};
use locksim_params::Params;
use locksim_test_support::run;
use locksim_view::text::outcome_label;

#[test]
fn table_matches_expected_outcomes_with_default_durations() {
    for (service, row) in [
        (ServiceKind::Kubernetes, "safe lost lost safe lost safe lost safe safe"),
        (ServiceKind::Postgres, "safe safe safe safe safe safe safe safe lost"),
        (ServiceKind::ShedLock, "safe lost lost lost lost safe lost lost lost"),
        (ServiceKind::Consul, "safe lost lost safe lost safe lost safe safe"),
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
        assert!(classes(best_storage_check(&lock)).all(|class| class >= Protected), "{service:?}");
    }
}
