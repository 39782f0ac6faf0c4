//! Events grouped by client.

use locksim_analysis::Run;
use locksim_model::ServiceKind;
use locksim_params::Keyword;
use locksim_test_support::{A, at, linked};

#[test]
fn a_job_hears_of_a_refusal_at_once_and_of_a_hang_only_at_its_timeout() {
    for service in ServiceKind::WORDS {
        let skipped = |kind| {
            let link = format!(
                "service={service}&workload=cron&latency=5&scenario=custom&faults={kind}:service:0:30"
            );
            Run::of(&linked(&link).resolved).client(A).skipped.expect("A skips the first job")
        };
        assert!(skipped("refuse") == at(10) && skipped("outage") >= at(50), "{service}");
    }
}
