//! Tests of how `Run` groups events by client.

use locksim_analysis::Run;
use locksim_model::ServiceKind;
use locksim_params::Keyword;
use locksim_test_support::{A, at_millis, run_query};

#[test]
fn job_is_skipped_immediately_if_refused_but_after_timeout_if_service_hangs() {
    for service in ServiceKind::KEYWORDS {
        let skipped = |kind| {
            let query = format!(
                "service={service}&workload=cron&latency=5&scenario=custom&faults={kind}:service:0:30"
            );
            Run::of(&run_query(&query).resolved)
                .first_attempt(A)
                .skipped_at
                .expect("client A should skip the first job")
        };
        assert!(
            skipped("refuse") == at_millis(10) && skipped("outage") >= at_millis(50),
            "{service}"
        );
    }
}
