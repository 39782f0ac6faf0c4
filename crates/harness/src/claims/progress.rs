//! Claims about a job that runs twice, a holder that hangs, and an outage.

use locksim_model::{ClientId, ServiceKind};

use super::{Claim, ClaimRun, any_release, format_range};

const DUPLICATE_RUN_CLAIM: &str =
    "A short job runs twice in one period if the second timer is 2 s late.";
const HUNG_HOLDER_CLAIM: &str =
    "A holder whose work hangs for 8 s keeps a lease of 2 s, since it still renews.";

pub const CLAIMS: &[Claim] = &[
    Claim {
        service: ServiceKind::Etcd,
        statement: DUPLICATE_RUN_CLAIM,
        queries: &["workload=cron&scenario=late&pause=2&lease=30&latency=5"; 3],
        applies_to: any_release,
        evaluate: check_duplicate_run,
    },
    Claim {
        service: ServiceKind::Redis,
        statement: DUPLICATE_RUN_CLAIM,
        queries: &["service=redis&workload=cron&scenario=late&pause=2&lease=30&latency=5"; 3],
        applies_to: any_release,
        evaluate: check_duplicate_run,
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: HUNG_HOLDER_CLAIM,
        queries: &["lease=2&renew=on&scenario=custom&faults=hang:A:work:8&latency=5"; 3],
        applies_to: any_release,
        evaluate: |tried| check_held_until(tried, 8.5),
    },
    Claim {
        service: ServiceKind::Redis,
        statement: HUNG_HOLDER_CLAIM,
        queries: &["service=redis&lease=2&renew=on&scenario=custom&faults=hang:A:work:8&latency=5";
            3],
        applies_to: any_release,
        evaluate: |tried| check_held_until(tried, 8.5),
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "A lease of 6 s outlasts an outage of 8 s in which the cluster has no quorum.",
        queries: &[
            "lease=6&work=15&starts=0,14&scenario=custom&faults=outage:service:1:8&latency=5",
        ],
        applies_to: any_release,
        evaluate: |tried| check_held_until(tried, 15.0),
    },
    Claim {
        service: ServiceKind::Redis,
        statement: "A lease of 4 s ends during an outage of 6 s in which no client is answered.",
        queries: &["service=redis&lease=4&renew=on&work=10&starts=0,9&scenario=custom&faults=outage:service:1:6&latency=5";
            3],
        applies_to: any_release,
        evaluate: |tried| check_held_until(tried, 4.0),
    },
];

fn check_duplicate_run(tried: &[ClaimRun]) -> (String, bool) {
    let twice = tried.iter().filter(|run| run.trace().outcome.duplicates == 1).count();
    (format!("Both clients did the job in {twice} of {} runs.", tried.len()), twice == tried.len())
}

/// Whether A's lock ended within half a second after `expected` seconds.
fn check_held_until(tried: &[ClaimRun], expected: f64) -> (String, bool) {
    let ends: Vec<f64> =
        tried.iter().filter_map(|run| Some(run.hold_interval(ClientId::A)?.1)).collect();
    let agreed =
        ends.len() == tried.len() && ends.iter().all(|end| (0.0..0.5).contains(&(end - expected)));
    (format!("A had the lock until {}.", format_range(&ends)), agreed)
}
