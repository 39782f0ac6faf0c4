//! Checks specific claims about how the lock services behave. The model relies on these claims, and
//! each one is verified on real servers.

mod progress;

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use locksim_conformance::ClaimResult;
use locksim_model::{ClientId, Event, EventKind, ServiceKind, SpanKind, Time, Trace};
use locksim_params::{Keyword, Query, Resolved};
use tokio::time::sleep;

use crate::compare::compare;
use crate::run::{self, ObservedRun, ServersHandle};
use crate::sandbox::Sandbox;
use crate::servers::{ServerSpec, Servers};

/// The delay between starting one run of a claim and starting the next.
const START_STAGGER: Duration = Duration::from_millis(370);

/// A claim about a service, and the runs that verify it.
struct Claim {
    service: ServiceKind,
    statement: &'static str,
    /// The simulator query strings to run on real servers. Each run must also match the model.
    queries: &'static [&'static str],
    /// Returns whether the claim applies to the given version of the service.
    applies_to: fn(&str) -> bool,
    /// Returns a sentence that describes the measurements, and whether they confirm the claim.
    evaluate: fn(&[ClaimRun]) -> (String, bool),
}

/// One real run of a claim's query.
struct ClaimRun {
    observed: ObservedRun,
}

impl ClaimRun {
    fn trace(&self) -> &Trace {
        &self.observed.trace
    }

    /// Returns the time, in seconds, at which the client first learned that it held the lock.
    fn acquired_at(&self, client: ClientId) -> Option<f64> {
        let acquired = self.trace().events.iter().find(|event| {
            event.client() == Some(client) && matches!(event.kind, EventKind::Acquired { .. })
        });
        acquired.map(|event| seconds(event.at))
    }

    /// Returns the times, in seconds, at which the service first granted the lock to the client and
    /// at which the client stopped holding it.
    fn hold_interval(&self, client: ClientId) -> Option<(f64, f64)> {
        let spans = self.trace().spans();
        let span =
            spans.iter().find(|span| (span.kind, span.client) == (SpanKind::Ownership, client));
        span.map(|span| (seconds(span.from), seconds(span.to)))
    }

    /// Returns how many seconds after client A's last local lease deadline the service expired A's
    /// lock.
    fn expiry_delay(&self) -> Option<f64> {
        let until = self.trace().events.iter().rev().find_map(|event| match event.kind {
            EventKind::Acquired { until, .. } | EventKind::Renewed { until }
                if event.client() == Some(ClientId::A) =>
            {
                Some(seconds(until))
            }
            _ => None,
        })?;
        Some(self.hold_interval(ClientId::A)?.1 - until)
    }
}

fn seconds(at: Time) -> f64 {
    at.as_micros() as f64 / 1e6
}

/// Formats the shortest and longest of `durations` (in seconds), as in “1.20 to 1.45 s”.
fn format_range(durations: &[f64]) -> String {
    if durations.is_empty() {
        return "never".into();
    }
    let min = durations.iter().copied().fold(f64::INFINITY, f64::min);
    let max = durations.iter().copied().fold(f64::NEG_INFINITY, f64::max);
    if durations.len() == 1 { format!("{min:.2} s") } else { format!("{min:.2} to {max:.2} s") }
}

/// Describes the granted leases, and checks that they equal `expected_millis`.
fn check_granted_leases(runs: &[ClaimRun], expected_millis: &[u64]) -> (String, bool) {
    let granted: Vec<Duration> = runs.iter().filter_map(|run| run.observed.granted_lease).collect();
    let list: Vec<String> =
        granted.iter().map(|lease| format!("{} s", lease.as_secs_f64())).collect();
    let expected = expected_millis.iter().map(|&millis| Duration::from_millis(millis));
    (format!("Granted: {}.", list.join(", ")), expected.eq(granted.iter().copied()))
}

/// Describes when client B acquired the lock in each run. Also checks that A and B had valid local
/// leases at the same time in exactly those runs for which `expected` is true.
fn check_lease_overlap(runs: &[ClaimRun], expected: &[bool]) -> (String, bool) {
    let overlaps = |run: &ClaimRun| !run.trace().outcome.lease_overlap.is_zero();
    let times = runs.iter().map(|run| match run.acquired_at(ClientId::B) {
        Some(at) if overlaps(run) => format!("at {at:.2} s (while A held it)"),
        Some(at) => format!("at {at:.2} s (after A finished)"),
        None => "never".into(),
    });
    let times: Vec<String> = times.collect();
    let confirmed = runs.iter().map(overlaps).eq(expected.iter().copied());
    (format!("Client B acquired the lock {}.", times.join(", ")), confirmed)
}

const CLAIMS: &[Claim] = &[
    Claim {
        service: ServiceKind::Etcd,
        statement: "A requested lease of 1 s is granted as 2 s, and a requested lease of 2.4 s \
                    as 3 s.",
        queries: &[
            "scenario=normal&lease=1&work=0.1&latency=5",
            "scenario=normal&lease=2.4&work=0.1&latency=5",
        ],
        applies_to: any_version,
        evaluate: |runs| check_granted_leases(runs, &[2_000, 3_000]),
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "A lease expires at the first scan after its TTL has elapsed, which can be up \
                    to half a second later.",
        queries: &["scenario=crash&lease=2&work=0.6&latency=5"; 6],
        applies_to: any_version,
        evaluate: |runs| {
            let delays: Vec<f64> = runs.iter().filter_map(ClaimRun::expiry_delay).collect();
            let confirmed =
                delays.len() == runs.len() && delays.iter().all(|&s| (0.0..0.6).contains(&s));
            (
                format!("The key was deleted {} after its TTL elapsed.", format_range(&delays)),
                confirmed,
            )
        },
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "Waiters acquire the lock in revision order. Revisions are assigned when \
                    clients join the queue, so they are consecutive even though the lock is \
                    released in between.",
        queries: &["scenario=normal&clients=5&work=1.5&lease=20&latency=5"],
        applies_to: any_version,
        evaluate: check_consecutive_tokens,
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "A new leader resets every lease to its full TTL plus one election timeout.",
        queries: &["scenario=custom&lease=3&latency=5&faults=crash:A:work~0.25,failover:service:2"],
        applies_to: any_version,
        evaluate: |runs| {
            let expiries: Vec<f64> =
                runs.iter().filter_map(|run| Some(run.hold_interval(ClientId::A)?.1)).collect();
            let confirmed =
                expiries.len() == 1 && expiries.iter().all(|&end| end > 2.0 + 3.0 + 1.0);
            let ends = format_range(&expiries);
            (
                format!("The leader was killed at 2 s, and A’s 3 s lease expired at {ends}."),
                confirmed,
            )
        },
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "Before version 3.5, a waiter whose own lease has expired still acquires the \
                    lock, without a key, and may hold it at the same time as the next waiter.",
        queries: &["scenario=custom&lease=2&work=7&renew=on&recheck=off&latency=5\
                    &faults=pause:B:1:5"],
        applies_to: is_before_3_5,
        evaluate: |runs| {
            let acquired_at: Vec<f64> =
                runs.iter().filter_map(|run| run.acquired_at(ClientId::B)).collect();
            let keyless = runs.iter().all(|run| run.hold_interval(ClientId::B).is_none());
            (
                format!(
                    "Client B acquired the lock at {}, without a key.",
                    format_range(&acquired_at)
                ),
                keyless && !acquired_at.is_empty(),
            )
        },
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "Since version 3.5, a waiter whose own lease has expired is denied the lock.",
        queries: &["scenario=custom&lease=2&work=7&renew=on&latency=5&faults=pause:B:1:5"],
        applies_to: |version| !is_before_3_5(version),
        evaluate: |runs| {
            let acquired = runs.iter().any(|run| run.acquired_at(ClientId::B).is_some());
            let result = if acquired { "acquired" } else { "was denied" };
            (format!("Client B {result} the lock."), !acquired)
        },
    },
    Claim {
        service: ServiceKind::ZooKeeper,
        statement: "Session timeouts are clamped to between 2 and 20 ticks. With 2 s ticks, 1 s \
                    becomes 4 s and 100 s becomes 40 s. With 0.5 s ticks, the limits are 1 s and \
                    10 s.",
        queries: &[
            "service=zookeeper&scenario=normal&lease=1&work=0.1&latency=5",
            "service=zookeeper&scenario=normal&lease=100&work=0.1&latency=5",
            "service=zookeeper&scenario=normal&lease=0.5&tick=0.5&work=0.1&latency=5",
            "service=zookeeper&scenario=normal&lease=100&tick=0.5&work=0.1&latency=5",
        ],
        applies_to: any_version,
        evaluate: |runs| check_granted_leases(runs, &[4_000, 40_000, 1_000, 10_000]),
    },
    Claim {
        service: ServiceKind::ZooKeeper,
        statement: "Sessions expire on tick boundaries. With 0.5 s ticks, timeouts of 1.2 and \
                    1.4 s expire at 1.5 s, and timeouts of 1.6 and 1.8 s expire at 2 s.",
        // Keep the work short. It blocks the client library, which reconnects if it receives
        // nothing for 2/5 of the session timeout, and reconnecting would skew the timing.
        queries: &[
            "service=zookeeper&scenario=crash&lease=1.2&work=0.2&tick=0.5&latency=5",
            "service=zookeeper&scenario=crash&lease=1.4&work=0.2&tick=0.5&latency=5",
            "service=zookeeper&scenario=crash&lease=1.6&work=0.2&tick=0.5&latency=5",
            "service=zookeeper&scenario=crash&lease=1.8&work=0.2&tick=0.5&latency=5",
        ],
        applies_to: any_version,
        evaluate: |runs| {
            let ends: Vec<f64> =
                runs.iter().filter_map(|run| Some(run.hold_interval(ClientId::A)?.1)).collect();
            let expected = [1.5, 1.5, 2.0, 2.0];
            let near = |(end, expected): (&f64, f64)| (*end - expected).abs() < 0.1;
            let confirmed = ends.len() == expected.len() && ends.iter().zip(expected).all(near);
            let list: Vec<String> = ends.iter().map(|end| format!("{end:.2} s")).collect();
            (format!("The sessions expired at {}.", list.join(", ")), confirmed)
        },
    },
    Claim {
        service: ServiceKind::ZooKeeper,
        statement: "Waiters acquire the lock in znode order. The zxids are assigned when clients \
                    join the queue, so they are consecutive even though the lock is released in \
                    between.",
        queries: &["service=zookeeper&scenario=normal&clients=5&work=1.5&lease=20&latency=5"],
        applies_to: any_version,
        evaluate: check_consecutive_tokens,
    },
    Claim {
        service: ServiceKind::ZooKeeper,
        statement: "A new leader resets every session to its full timeout.",
        queries: &["service=zookeeper&scenario=custom&lease=3&tick=0.5&latency=5\
                    &faults=crash:A:work~0.25,failover:service:2"],
        applies_to: any_version,
        evaluate: |runs| {
            let expiries: Vec<f64> =
                runs.iter().filter_map(|run| Some(run.hold_interval(ClientId::A)?.1)).collect();
            let confirmed = expiries.len() == 1 && expiries.iter().all(|&end| end > 2.0 + 3.0);
            let ends = format_range(&expiries);
            (
                format!("The leader was killed at 2 s, and A’s 3 s session expired at {ends}."),
                confirmed,
            )
        },
    },
    Claim {
        service: ServiceKind::ZooKeeper,
        statement: "Servers that lose their leader close their client connections, so clients \
                    notice immediately. A holder that reconnects keeps its lock.",
        queries: &[
            "service=zookeeper&scenario=custom&work=4&latency=5&faults=failover:service:work~1",
        ],
        applies_to: any_version,
        evaluate: |runs| {
            let suspended_at = |run: &ClaimRun| {
                let is_from_a = |event: &&Event| event.client() == Some(ClientId::A);
                let mut events = run.trace().events.iter().filter(is_from_a);
                events
                    .find(|event| event.kind == EventKind::SessionSuspended)
                    .map(|event| seconds(event.at))
            };
            let suspensions: Vec<f64> = runs.iter().filter_map(suspended_at).collect();
            let kept = runs.iter().all(|run| run.trace().outcome.lease_overlap.is_zero());
            let confirmed = kept && suspensions.iter().any(|at| (1.0..1.5).contains(at));
            let suspensions = format_range(&suspensions);
            (format!("The leader was killed at 1 s, and A noticed at {suspensions}."), confirmed)
        },
    },
    Claim {
        service: ServiceKind::Redis,
        statement: "A release that checks the lock’s value leaves another client’s lock intact, \
                    while a release that just deletes the key lets a third client acquire the \
                    lock.",
        // Pause client C at the start, because otherwise B and C would race to acquire the lock
        // after A.
        queries: &[
            "service=redis&scenario=custom&work=2&clients=3&latency=5\
             &faults=pause:A:work~0.25:4,pause:C:0:5.5",
            "service=redis&scenario=custom&work=2&clients=3&release=naive&latency=5\
             &faults=pause:A:work~0.25:4,pause:C:0:5.5",
        ],
        applies_to: any_version,
        evaluate: |runs| {
            let acquired_at: Vec<f64> =
                runs.iter().filter_map(|run| run.acquired_at(third_client())).collect();
            let hold_ends: Vec<f64> =
                runs.iter().filter_map(|run| Some(run.hold_interval(ClientId::B)?.1)).collect();
            let &[safe, naive] = acquired_at.as_slice() else {
                return ("Client C did not acquire the lock.".into(), false);
            };
            let overlaps: Vec<bool> =
                runs.iter().map(|run| !run.trace().outcome.lease_overlap.is_zero()).collect();
            let confirmed = overlaps == [false, true] && hold_ends.len() == 2;
            (
                format!(
                    "Client C acquired the lock at {safe:.2} s (after B finished), and at \
                     {naive:.2} s (while B held it)."
                ),
                confirmed,
            )
        },
    },
    Claim {
        service: ServiceKind::Redis,
        statement: "A promoted replica that has not received the key grants the lock a second \
                    time.",
        queries: &["service=redis&scenario=failover&work=1&latency=5"; 3],
        applies_to: any_version,
        evaluate: |runs| check_lease_overlap(runs, &[true; 3]),
    },
    Claim {
        service: ServiceKind::Redis,
        statement: "A replica that lags by 0.1 s has any lock older than that, including its \
                    renewals. A replica that lags by 0.5 s is missing a lock acquired 0.1 s ago.",
        queries: &[
            "service=redis&scenario=custom&work=2&latency=5&faults=failover:service:work~1",
            "service=redis&scenario=custom&lease=2&renew=on&work=4&latency=5\
             &faults=failover:service:work~2.5",
            "service=redis&scenario=custom&work=2&latency=5&lag=500&faults=failover:service:work~0.1",
        ],
        applies_to: any_version,
        evaluate: |runs| check_lease_overlap(runs, &[false, false, true]),
    },
    Claim {
        service: ServiceKind::Redis,
        statement: "A key expires as soon as its TTL has elapsed, and no earlier.",
        queries: &["service=redis&scenario=crash&lease=1&latency=5"; 3],
        applies_to: any_version,
        evaluate: |runs| {
            let delays: Vec<f64> = runs.iter().filter_map(ClaimRun::expiry_delay).collect();
            let confirmed =
                delays.len() == runs.len() && delays.iter().all(|&s| (0.0..0.1).contains(&s));
            (
                format!("The key was deleted {} after its TTL elapsed.", format_range(&delays)),
                confirmed,
            )
        },
    },
    Claim {
        service: ServiceKind::Redlock,
        statement: "If the lock is held on only three of five servers, a clock jump on one of \
                    them breaks it.",
        queries: &["service=redlock&scenario=custom&work=2&latency=5\
                    &faults=partition:A-redis4:0,partition:A-redis5:0,jump:redis3:acquired:6"],
        applies_to: any_version,
        evaluate: |runs| check_lease_overlap(runs, &[true]),
    },
    Claim {
        service: ServiceKind::Redlock,
        statement: "If the lock is held on four of five servers, breaking it takes two clock \
                    jumps; one is not enough.",
        queries: &[
            "service=redlock&scenario=custom&work=2&latency=5\
             &faults=partition:A-redis5:0,jump:redis4:acquired:6",
            "service=redlock&scenario=custom&work=2&latency=5\
             &faults=partition:A-redis5:0,jump:redis3:acquired:6,jump:redis4:acquired:6",
        ],
        applies_to: any_version,
        evaluate: |runs| check_lease_overlap(runs, &[false, true]),
    },
    Claim {
        service: ServiceKind::Redlock,
        statement: "If the lock is held on all five servers, breaking it takes three clock \
                    jumps; two are not enough.",
        queries: &[
            "service=redlock&scenario=custom&work=2&latency=5\
             &faults=jump:redis4:acquired:6,jump:redis5:acquired:6",
            "service=redlock&scenario=custom&work=2&latency=5\
             &faults=jump:redis3:acquired:6,jump:redis4:acquired:6,jump:redis5:acquired:6",
        ],
        applies_to: any_version,
        evaluate: |runs| check_lease_overlap(runs, &[false, true]),
    },
    Claim {
        service: ServiceKind::Redlock,
        statement: "A server that restarts without its data has the same effect as a clock jump, \
                    unless it stays down for longer than the lease.",
        queries: &[
            "service=redlock&scenario=failover&work=2&latency=5",
            "service=redlock&scenario=failover&work=2&restart=delayed&latency=5",
        ],
        applies_to: any_version,
        evaluate: |runs| check_lease_overlap(runs, &[true, false]),
    },
];

fn any_version(_: &str) -> bool {
    true
}

/// Returns whether an etcd version is older than 3.5, which added the check that a waiter's own key
/// still exists.
fn is_before_3_5(version: &str) -> bool {
    let mut numbers = version.split('.').map(|number| number.parse().unwrap_or(0));
    (numbers.next(), numbers.next()) < (Some(3), Some(5))
}

/// Returns client C.
fn third_client() -> ClientId {
    ClientId::first(3).last().unwrap_or(ClientId::B)
}

/// Checks that the clients acquired the lock in order and received consecutive tokens.
fn check_consecutive_tokens(runs: &[ClaimRun]) -> (String, bool) {
    let tokens: Vec<u64> =
        runs.iter().flat_map(|run| run.observed.tokens.iter().map(|&(_, token)| token)).collect();
    let order: Vec<String> = runs
        .iter()
        .flat_map(|run| run.observed.tokens.iter().map(|(client, _)| client.to_string()))
        .collect();
    let confirmed =
        order.join("") == "ABCDE" && tokens.windows(2).all(|pair| pair[0] + 1 == pair[1]);
    let list: Vec<String> = tokens.iter().map(ToString::to_string).collect();
    (
        format!("Acquired in the order {}, with tokens {}.", order.join(", "), list.join(", ")),
        confirmed,
    )
}

/// Verifies the claims whose statement contains `text`, one claim at a time. The runs that belong
/// to one claim execute concurrently.
///
/// # Errors
///
/// Fails if a run cannot be completed.
pub async fn verify_all(
    sandbox: &Sandbox,
    versions: &BTreeMap<String, String>,
    text: &str,
) -> Result<Vec<ClaimResult>> {
    let mut results = Vec::new();
    let applies = |claim: &&Claim| {
        let version = versions.get(claim.service.keyword());
        version.is_none_or(|version| (claim.applies_to)(version))
    };
    let claims: Vec<&Claim> = CLAIMS
        .iter()
        .chain(progress::CLAIMS)
        .filter(applies)
        .filter(|it| it.statement.contains(text))
        .collect();
    for (position, claim) in claims.iter().enumerate() {
        let runs =
            claim.queries.iter().zip(0..).map(|(query, index)| run_query(sandbox, query, index));
        let (completed, mismatches): (Vec<ClaimRun>, Vec<Vec<String>>) =
            try_join_all(runs).await?.into_iter().unzip();
        let (mut measured, agreed) = (claim.evaluate)(&completed);
        let mismatches = mismatches.concat();
        for mismatch in &mismatches {
            measured += " ";
            measured += mismatch;
        }
        let agreed = agreed && mismatches.is_empty();
        let status = if agreed { "matches" } else { "DIFFERS" };
        println!("{:>4}/{} {status} {}", position + 1, claims.len(), claim.statement);
        println!("                  {measured}");
        results.push(ClaimResult {
            service: claim.service.keyword().into(),
            claim: claim.statement.into(),
            measured,
            agreed,
            query: claim.queries.last().copied().unwrap_or_default().to_owned(),
        });
    }
    Ok(results)
}

/// Runs a query on real servers, and returns the run and the ways in which it differs from the
/// model. The start is delayed in proportion to `index`, so that repeated runs of one query do not
/// all have the same timing.
async fn run_query(sandbox: &Sandbox, query: &str, index: u32) -> Result<(ClaimRun, Vec<String>)> {
    sleep(START_STAGGER * index).await;
    let resolved = parse_query(query)?;
    let servers = async || {
        let servers = Servers::start(sandbox, ServerSpec::of(&resolved)).await?;
        Ok(ServersHandle::new(servers.into()))
    };
    let observed = run::run(sandbox, resolved, "lock", servers).await;
    let observed = observed.with_context(|| format!("failed to run {query}"))?;
    let comparison = compare(&crate::prediction::predicted_trace(resolved.setup()), &observed);
    Ok((ClaimRun { observed }, comparison.describe_differences()))
}

/// Parses and resolves a query string.
///
/// # Errors
///
/// Fails if the parser reports a problem, such as an unknown URL parameter or an invalid value.
pub fn parse_query(query: &str) -> Result<Resolved> {
    let (query, notices) = Query::parse(query);
    let notices: Vec<String> = notices.iter().map(ToString::to_string).collect();
    ensure!(notices.is_empty(), "{}", notices.join(" "));
    Ok(*query.run())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn compares_versions_numerically() {
        assert!(is_before_3_5("3.4.23") && is_before_3_5("2.3"));
        assert!(!is_before_3_5("3.5.0") && !is_before_3_5("3.10.1") && !is_before_3_5("4.0"));
    }

    #[test]
    fn claim_queries_are_valid_and_use_claimed_service() {
        for claim in CLAIMS.iter().chain(progress::CLAIMS) {
            for query in claim.queries {
                let resolved = parse_query(query).expect("query should be valid");
                assert_eq!(resolved.setup().service.kind(), claim.service, "{query}");
            }
        }
    }

    #[test]
    fn rejects_query_with_unknown_service() {
        let error = parse_query("service=dynamo").expect_err("unknown service should be rejected");
        assert!(error.to_string().contains("dynamo"), "{error}");
    }
}
