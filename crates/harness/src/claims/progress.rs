//! Claims about duplicate job runs, hung holders and outages.

use locksim_model::{ClientId, ServiceKind};

use super::{Claim, ClaimRun, any_version, format_range};

const DUPLICATE_RUN_CLAIM: &str =
    "A short job runs twice in one period if the second client’s scheduler fires 2 s late.";
const HUNG_HOLDER_CLAIM: &str =
    "A holder whose work hangs for 8 s keeps its 2 s lease because it continues to renew.";

pub const CLAIMS: &[Claim] = &[
    Claim {
        service: ServiceKind::Etcd,
        statement: DUPLICATE_RUN_CLAIM,
        queries: &["workload=cron&scenario=late&pause=2&lease=30&latency=5"; 3],
        applies_to: any_version,
        evaluate: check_duplicate_run,
    },
    Claim {
        service: ServiceKind::Redis,
        statement: DUPLICATE_RUN_CLAIM,
        queries: &["service=redis&workload=cron&scenario=late&pause=2&lease=30&latency=5"; 3],
        applies_to: any_version,
        evaluate: check_duplicate_run,
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: HUNG_HOLDER_CLAIM,
        queries: &["lease=2&renew=on&scenario=custom&faults=hang:A:work:8&latency=5"; 3],
        applies_to: any_version,
        evaluate: |runs| check_held_until(runs, 8.5),
    },
    Claim {
        service: ServiceKind::Redis,
        statement: HUNG_HOLDER_CLAIM,
        queries: &["service=redis&lease=2&renew=on&scenario=custom&faults=hang:A:work:8&latency=5";
            3],
        applies_to: any_version,
        evaluate: |runs| check_held_until(runs, 8.5),
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "A 6 s lease survives an 8 s outage during which the cluster has no quorum.",
        queries: &[
            "lease=6&work=15&starts=0,14&scenario=custom&faults=outage:service:1:8&latency=5",
        ],
        applies_to: any_version,
        evaluate: |runs| check_held_until(runs, 15.0),
    },
    Claim {
        service: ServiceKind::Redis,
        statement: "A 4 s lease expires during a 6 s outage in which no client gets a reply.",
        queries: &["service=redis&lease=4&renew=on&work=10&starts=0,9&scenario=custom&faults=outage:service:1:6&latency=5";
            3],
        applies_to: any_version,
        evaluate: |runs| check_held_until(runs, 4.0),
    },
];

fn check_duplicate_run(runs: &[ClaimRun]) -> (String, bool) {
    let duplicated = runs.iter().filter(|run| run.trace().outcome.duplicates == 1).count();
    (
        format!("Both clients ran the job in {duplicated} of {} runs.", runs.len()),
        duplicated == runs.len(),
    )
}

/// Checks that client A held the lock until `expected` seconds into the run, or up to half a second
/// longer.
fn check_held_until(runs: &[ClaimRun], expected: f64) -> (String, bool) {
    let ends: Vec<f64> =
        runs.iter().filter_map(|run| Some(run.hold_interval(ClientId::A)?.1)).collect();
    let confirmed =
        ends.len() == runs.len() && ends.iter().all(|end| (0.0..0.5).contains(&(end - expected)));
    (format!("Client A held the lock until {}.", format_range(&ends)), confirmed)
}
