//! Events grouped by client.

use locksim_analysis::Run;
use locksim_model::ServiceKind;
use locksim_params::Keyword;
use locksim_test_support::{A, at_millis, run_query};

#[test]
fn a_job_hears_of_a_refusal_at_once_and_of_a_hang_only_at_its_timeout() {
    for service in ServiceKind::KEYWORDS {
        let skipped = |kind| {
            let link = format!(
                "service={service}&workload=cron&latency=5&scenario=custom&faults={kind}:service:0:30"
            );
            Run::of(&run_query(&link).resolved)
                .first_attempt(A)
                .skipped_at
                .expect("A skips the first job")
        };
        assert!(
            skipped("refuse") == at_millis(10) && skipped("outage") >= at_millis(50),
            "{service}"
        );
    }
}
