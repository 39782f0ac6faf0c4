//! The table of services and scenarios.

use locksim_analysis::table::{best_storage_check, column_params, rows};
use locksim_model::OutcomeClass::Protected;
use locksim_model::{ServiceKind, StorageCheckKind};
use locksim_params::Params;
use locksim_test_support::run;
use locksim_view::text::class_name;

#[test]
fn with_its_usual_lengths_each_service_ends_each_scenario_as_its_row_says() {
    for (service, row) in [
        (ServiceKind::Kubernetes, "fine lost lost fine lost fine lost fine fine"),
        (ServiceKind::Postgres, "fine fine fine fine fine fine fine fine lost"),
        (ServiceKind::ShedLock, "fine lost lost lost lost fine lost lost lost"),
        (ServiceKind::Consul, "fine lost lost fine lost fine lost fine fine"),
    ] {
        let lock = column_params(&Params::default(), service);
        let classes = |storage| {
            rows(lock.workload)
                .map(move |scenario| run(Params { scenario, storage, ..lock }).outcome.class())
        };
        assert_eq!(
            classes(StorageCheckKind::Unchecked).map(class_name).collect::<Vec<_>>().join(" "),
            row,
            "{service:?}"
        );
        assert!(classes(best_storage_check(&lock)).all(|class| class >= Protected), "{service:?}");
    }
}
