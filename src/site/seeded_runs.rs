//! Runs with random jitter, and checksums of their step logs. A browser test compares them with the
//! logs on the page, to verify that native and WebAssembly builds produce the same runs.

use locksim_analysis::Run;
use locksim_model::{Duration, ServiceKind, WorkloadKind};
use locksim_params::library::LibraryId;
use locksim_params::{Params, Query, Resolved, Scenario};
use locksim_view::text::{format_instant, nowrap_duration, step_log};
use serde_json::json;
use sha2::{Digest as _, Sha256};

/// Runs with many clients, the largest seed, or durations that are not whole milliseconds.
const EXTREME_QUERIES: [&str; 3] = [
    "service=redlock&lease=2&work=1&clients=5&jitter=30&seed=7",
    "service=redis&scenario=delay&clients=4&latency=3.5&jitter=60.25&seed=4294967295",
    "service=zookeeper&scenario=overrun&clients=3&jitter=400&seed=1",
];

/// Returns a JSON array with the query of each run, its number of steps, and their checksum.
pub fn json() -> String {
    let entries = runs().map(|run| {
        let lines = step_log(&Run::of(&run));
        let steps: Vec<String> = lines
            .iter()
            .map(|line| format!("{}{}", nowrap_duration(&format_instant(line.at)), line.text))
            .collect();
        let sha256 = hex::encode(Sha256::digest(steps.join("\n")));
        format!("  {}", json!({ "link": run.print(), "steps": steps.len(), "sha256": sha256 }))
    });
    format!("[\n{}\n]\n", entries.collect::<Vec<_>>().join(",\n"))
}

/// Returns runs for each workload that cover all of its scenarios and all services, then one
/// for each library, and the [`EXTREME_QUERIES`].
fn runs() -> impl Iterator<Item = Resolved> {
    let services = WorkloadKind::ALL.iter().flat_map(|&workload| {
        let scenarios = Scenario::for_workload(workload);
        let count = scenarios.len().max(ServiceKind::ALL.len());
        let pairs = ServiceKind::ALL.iter().cycle().zip(scenarios.into_iter().cycle());
        pairs.take(count).map(move |(&service, scenario)| Params {
            service,
            workload,
            scenario,
            ..Params::default()
        })
    });
    let libraries = LibraryId::ALL.iter().map(|library| library.default_params());
    let jitter = Duration::from_millis(30);
    let seeded = services.chain(libraries).zip(1..);
    seeded
        .map(move |(params, seed)| Params { jitter, seed, ..params }.resolve())
        .chain(EXTREME_QUERIES.map(|query| *Query::parse(query).0.run()))
}
