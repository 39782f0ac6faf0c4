//! Finer points of the model: claims about the services, each tried on real servers by runs of
//! links.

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

/// How much later than one run of a point the next one begins.
const START_STAGGER: Duration = Duration::from_millis(370);

/// A claim of the model about a service, and how to try it.
struct Claim {
    service: ServiceKind,
    statement: &'static str,
    /// The runs that it takes. Each is to agree with the model as well.
    queries: &'static [&'static str],
    /// Whether the claim is about this release of the service.
    applies_to: fn(&str) -> bool,
    /// What was measured, in a sentence, and whether that confirms the claim.
    evaluate: fn(&[ClaimRun]) -> (String, bool),
}

/// A run of a point.
struct ClaimRun {
    observed: ObservedRun,
}

impl ClaimRun {
    fn trace(&self) -> &Trace {
        &self.observed.trace
    }

    /// When a client first learned that it had the lock, in seconds.
    fn acquired_at(&self, client: ClientId) -> Option<f64> {
        let acquired = self.trace().events.iter().find(|event| {
            event.client() == Some(client) && matches!(event.kind, EventKind::Acquired { .. })
        });
        acquired.map(|event| seconds(event.at))
    }

    /// From when to when a client held the lock according to the service, in seconds.
    fn hold_interval(&self, client: ClientId) -> Option<(f64, f64)> {
        let spans = self.trace().spans();
        let span =
            spans.iter().find(|span| (span.kind, span.client) == (SpanKind::Ownership, client));
        span.map(|span| (seconds(span.from), seconds(span.to)))
    }

    /// How long after the end of A's last promise the service still held the lock for it, in
    /// seconds.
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

/// The shortest and the longest of some lengths, for a sentence.
fn format_range(lengths: &[f64]) -> String {
    if lengths.is_empty() {
        return "never".into();
    }
    let least = lengths.iter().copied().fold(f64::INFINITY, f64::min);
    let most = lengths.iter().copied().fold(f64::NEG_INFINITY, f64::max);
    if lengths.len() == 1 { format!("{least:.2} s") } else { format!("{least:.2} to {most:.2} s") }
}

/// The leases that were granted, in a sentence, and whether they are these, in milliseconds.
fn check_granted_leases(tried: &[ClaimRun], wanted: &[u64]) -> (String, bool) {
    let granted: Vec<Duration> =
        tried.iter().filter_map(|run| run.observed.granted_lease).collect();
    let list: Vec<String> =
        granted.iter().map(|lease| format!("{} s", lease.as_secs_f64())).collect();
    let wanted = wanted.iter().map(|&millis| Duration::from_millis(millis));
    (format!("Granted: {}.", list.join(", ")), wanted.eq(granted.iter().copied()))
}

/// When B got the lock in each run, in a sentence. Also whether A could rely on it at the same time
/// in exactly the wanted runs.
fn check_lease_overlap(tried: &[ClaimRun], wanted: &[bool]) -> (String, bool) {
    let twice = |run: &ClaimRun| !run.trace().outcome.lease_overlap.is_zero();
    let told = tried.iter().map(|run| match run.acquired_at(ClientId::B) {
        Some(at) if twice(run) => format!("at {at:.2} s beside A"),
        Some(at) => format!("at {at:.2} s when A was done"),
        None => "never".into(),
    });
    let told: Vec<String> = told.collect();
    let agreed = tried.iter().map(twice).eq(wanted.iter().copied());
    (format!("B got the lock {}.", told.join(", ")), agreed)
}

const CLAIMS: &[Claim] = &[
    Claim {
        service: ServiceKind::Etcd,
        statement: "A lease that is asked for 1 s is granted for 2 s, and one of 2.4 s for 3 s.",
        queries: &[
            "scenario=normal&lease=1&work=0.1&latency=5",
            "scenario=normal&lease=2.4&work=0.1&latency=5",
        ],
        applies_to: any_release,
        evaluate: |tried| check_granted_leases(tried, &[2_000, 3_000]),
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "A lease ends with the first scan after its TTL, so up to half a second later.",
        queries: &["scenario=crash&lease=2&work=0.6&latency=5"; 6],
        applies_to: any_release,
        evaluate: |tried| {
            let late: Vec<f64> = tried.iter().filter_map(ClaimRun::expiry_delay).collect();
            let agreed = late.len() == tried.len() && late.iter().all(|&s| (0.0..0.6).contains(&s));
            (format!("The key was gone {} after the TTL was over.", format_range(&late)), agreed)
        },
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "Waiters get the lock in the order of their revisions, which are fixed when they \
                queue: they are consecutive, although locks are given back in between.",
        queries: &["scenario=normal&clients=5&work=1.5&lease=20&latency=5"],
        applies_to: any_release,
        evaluate: check_consecutive_tokens,
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "A new leader gives every lease its full time again, and an election timeout more.",
        queries: &["scenario=custom&lease=3&latency=5&faults=crash:A:work~0.25,failover:service:2"],
        applies_to: any_release,
        evaluate: |tried| {
            let held: Vec<f64> =
                tried.iter().filter_map(|run| Some(run.hold_interval(ClientId::A)?.1)).collect();
            let agreed = held.len() == 1 && held.iter().all(|&end| end > 2.0 + 3.0 + 1.0);
            let ends = format_range(&held);
            (format!("The leader ended at 2 s, and A’s lease of 3 s at {ends}."), agreed)
        },
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "Before 3.5 a waiter whose own lease has ended gets the lock all the same, with no \
                key to its name, and may hold it beside the next one.",
        queries: &["scenario=custom&lease=2&work=7&renew=on&recheck=off&latency=5\
                    &faults=pause:B:1:5"],
        applies_to: is_before_3_5,
        evaluate: |tried| {
            let got: Vec<f64> =
                tried.iter().filter_map(|run| run.acquired_at(ClientId::B)).collect();
            let keyless = tried.iter().all(|run| run.hold_interval(ClientId::B).is_none());
            (
                format!("B got the lock at {}, without a key.", format_range(&got)),
                keyless && !got.is_empty(),
            )
        },
    },
    Claim {
        service: ServiceKind::Etcd,
        statement: "From 3.5 on a waiter whose own lease has ended is refused.",
        queries: &["scenario=custom&lease=2&work=7&renew=on&latency=5&faults=pause:B:1:5"],
        applies_to: |release| !is_before_3_5(release),
        evaluate: |tried| {
            let got = tried.iter().any(|run| run.acquired_at(ClientId::B).is_some());
            (if got { "B got the lock." } else { "B was refused." }.into(), !got)
        },
    },
    Claim {
        service: ServiceKind::ZooKeeper,
        statement: "Timeouts are clamped to 2 and 20 ticks: with ticks of 2 s, 1 s becomes 4 s and \
                100 s becomes 40 s; with ticks of 0.5 s, 1 s and 10 s.",
        queries: &[
            "service=zookeeper&scenario=normal&lease=1&work=0.1&latency=5",
            "service=zookeeper&scenario=normal&lease=100&work=0.1&latency=5",
            "service=zookeeper&scenario=normal&lease=0.5&tick=0.5&work=0.1&latency=5",
            "service=zookeeper&scenario=normal&lease=100&tick=0.5&work=0.1&latency=5",
        ],
        applies_to: any_release,
        evaluate: |tried| check_granted_leases(tried, &[4_000, 40_000, 1_000, 10_000]),
    },
    Claim {
        service: ServiceKind::ZooKeeper,
        statement: "Sessions end with a tick: with ticks of 0.5 s, timeouts of 1.2 and 1.4 s at 1.5 s, \
                those of 1.6 and 1.8 s at 2 s.",
        // After work that keeps it from hearing anything for 2/5 of the timeout, the library
        // connects again. That takes time, so the work is short.
        queries: &[
            "service=zookeeper&scenario=crash&lease=1.2&work=0.2&tick=0.5&latency=5",
            "service=zookeeper&scenario=crash&lease=1.4&work=0.2&tick=0.5&latency=5",
            "service=zookeeper&scenario=crash&lease=1.6&work=0.2&tick=0.5&latency=5",
            "service=zookeeper&scenario=crash&lease=1.8&work=0.2&tick=0.5&latency=5",
        ],
        applies_to: any_release,
        evaluate: |tried| {
            let ends: Vec<f64> =
                tried.iter().filter_map(|run| Some(run.hold_interval(ClientId::A)?.1)).collect();
            let wanted = [1.5, 1.5, 2.0, 2.0];
            let near = |(end, wanted): (&f64, f64)| (*end - wanted).abs() < 0.1;
            let agreed = ends.len() == wanted.len() && ends.iter().zip(wanted).all(near);
            let list: Vec<String> = ends.iter().map(|end| format!("{end:.2} s")).collect();
            (format!("They ended at {}.", list.join(", ")), agreed)
        },
    },
    Claim {
        service: ServiceKind::ZooKeeper,
        statement: "Waiters get the lock in the order of their znodes, whose zxids are fixed when they \
                queue: they are consecutive, although locks are given back in between.",
        queries: &["service=zookeeper&scenario=normal&clients=5&work=1.5&lease=20&latency=5"],
        applies_to: any_release,
        evaluate: check_consecutive_tokens,
    },
    Claim {
        service: ServiceKind::ZooKeeper,
        statement: "A new leader gives every session its full timeout again.",
        queries: &["service=zookeeper&scenario=custom&lease=3&tick=0.5&latency=5\
                    &faults=crash:A:work~0.25,failover:service:2"],
        applies_to: any_release,
        evaluate: |tried| {
            let held: Vec<f64> =
                tried.iter().filter_map(|run| Some(run.hold_interval(ClientId::A)?.1)).collect();
            let agreed = held.len() == 1 && held.iter().all(|&end| end > 2.0 + 3.0);
            let ends = format_range(&held);
            (format!("The leader ended at 2 s, and A’s session of 3 s at {ends}."), agreed)
        },
    },
    Claim {
        service: ServiceKind::ZooKeeper,
        statement: "Servers that lose their leader close the connections of their clients, which hear of \
                that at once. A holder that connects again still has its lock.",
        queries: &[
            "service=zookeeper&scenario=custom&work=4&latency=5&faults=failover:service:work~1",
        ],
        applies_to: any_release,
        evaluate: |tried| {
            let doubt = |run: &ClaimRun| {
                let of_a = |event: &&Event| event.client() == Some(ClientId::A);
                let mut own = run.trace().events.iter().filter(of_a);
                own.find(|event| event.kind == EventKind::SessionSuspended)
                    .map(|event| seconds(event.at))
            };
            let doubts: Vec<f64> = tried.iter().filter_map(doubt).collect();
            let kept = tried.iter().all(|run| run.trace().outcome.lease_overlap.is_zero());
            let agreed = kept && doubts.iter().any(|at| (1.0..1.5).contains(at));
            let doubts = format_range(&doubts);
            (format!("The leader ended at 1 s, and A heard of it at {doubts}."), agreed)
        },
    },
    Claim {
        service: ServiceKind::Redis,
        statement: "A release that compares the lock’s value leaves another client’s lock alone; one \
                that just deletes the key lets a third client in.",
        // C sleeps for a while, since otherwise chance decides which of B and C is second.
        queries: &[
            "service=redis&scenario=custom&work=2&clients=3&latency=5\
             &faults=pause:A:work~0.25:4,pause:C:0:5.5",
            "service=redis&scenario=custom&work=2&clients=3&release=naive&latency=5\
             &faults=pause:A:work~0.25:4,pause:C:0:5.5",
        ],
        applies_to: any_release,
        evaluate: |tried| {
            let got: Vec<f64> =
                tried.iter().filter_map(|run| run.acquired_at(third_client())).collect();
            let freed: Vec<f64> =
                tried.iter().filter_map(|run| Some(run.hold_interval(ClientId::B)?.1)).collect();
            let &[safe, naive] = got.as_slice() else {
                return ("C did not get the lock.".into(), false);
            };
            let twice: Vec<bool> =
                tried.iter().map(|run| !run.trace().outcome.lease_overlap.is_zero()).collect();
            let agreed = twice == [false, true] && freed.len() == 2;
            (
                format!("C got the lock at {safe:.2} s after B, and at {naive:.2} s beside B."),
                agreed,
            )
        },
    },
    Claim {
        service: ServiceKind::Redis,
        statement: "A replica that has not heard of the key hands out the lock a second time.",
        queries: &["service=redis&scenario=failover&work=1&latency=5"; 3],
        applies_to: any_release,
        evaluate: |tried| check_lease_overlap(tried, &[true; 3]),
    },
    Claim {
        service: ServiceKind::Redis,
        statement: "A replica that is 0.1 s behind knows of a lock that is older, and of its renewals. One \
                that is 0.5 s behind does not know of a lock that is 0.1 s old.",
        queries: &[
            "service=redis&scenario=custom&work=2&latency=5&faults=failover:service:work~1",
            "service=redis&scenario=custom&lease=2&renew=on&work=4&latency=5\
             &faults=failover:service:work~2.5",
            "service=redis&scenario=custom&work=2&latency=5&lag=500&faults=failover:service:work~0.1",
        ],
        applies_to: any_release,
        evaluate: |tried| check_lease_overlap(tried, &[false, false, true]),
    },
    Claim {
        service: ServiceKind::Redis,
        statement: "A key goes as soon as its time to live is over, and not before.",
        queries: &["service=redis&scenario=crash&lease=1&latency=5"; 3],
        applies_to: any_release,
        evaluate: |tried| {
            let late: Vec<f64> = tried.iter().filter_map(ClaimRun::expiry_delay).collect();
            let agreed = late.len() == tried.len() && late.iter().all(|&s| (0.0..0.1).contains(&s));
            (format!("The key was gone {} after its time was over.", format_range(&late)), agreed)
        },
    },
    Claim {
        service: ServiceKind::Redlock,
        statement: "One jumped clock breaks a bare majority of three of five servers.",
        queries: &["service=redlock&scenario=custom&work=2&latency=5\
                    &faults=partition:A-redis4:0,partition:A-redis5:0,jump:redis3:acquired:6"],
        applies_to: any_release,
        evaluate: |tried| check_lease_overlap(tried, &[true]),
    },
    Claim {
        service: ServiceKind::Redlock,
        statement: "With four of five servers it takes two jumped clocks, and not one.",
        queries: &[
            "service=redlock&scenario=custom&work=2&latency=5\
             &faults=partition:A-redis5:0,jump:redis4:acquired:6",
            "service=redlock&scenario=custom&work=2&latency=5\
             &faults=partition:A-redis5:0,jump:redis3:acquired:6,jump:redis4:acquired:6",
        ],
        applies_to: any_release,
        evaluate: |tried| check_lease_overlap(tried, &[false, true]),
    },
    Claim {
        service: ServiceKind::Redlock,
        statement: "With all five servers it takes three jumped clocks, and not two.",
        queries: &[
            "service=redlock&scenario=custom&work=2&latency=5\
             &faults=jump:redis4:acquired:6,jump:redis5:acquired:6",
            "service=redlock&scenario=custom&work=2&latency=5\
             &faults=jump:redis3:acquired:6,jump:redis4:acquired:6,jump:redis5:acquired:6",
        ],
        applies_to: any_release,
        evaluate: |tried| check_lease_overlap(tried, &[false, true]),
    },
    Claim {
        service: ServiceKind::Redlock,
        statement: "A server that comes back without its memory is as bad as a jumped clock, unless it \
                stays away for longer than the lease.",
        queries: &[
            "service=redlock&scenario=failover&work=2&latency=5",
            "service=redlock&scenario=failover&work=2&restart=delayed&latency=5",
        ],
        applies_to: any_release,
        evaluate: |tried| check_lease_overlap(tried, &[true, false]),
    },
];

fn any_release(_: &str) -> bool {
    true
}

/// Whether a release of etcd is older than the check of a waiter's own key.
fn is_before_3_5(release: &str) -> bool {
    let mut numbers = release.split('.').map(|number| number.parse().unwrap_or(0));
    (numbers.next(), numbers.next()) < (Some(3), Some(5))
}

/// The client that asks third.
fn third_client() -> ClientId {
    ClientId::first(3).last().unwrap_or(ClientId::B)
}

/// Whether everybody got the lock in order, with tokens that follow each other.
fn check_consecutive_tokens(tried: &[ClaimRun]) -> (String, bool) {
    let tokens: Vec<u64> =
        tried.iter().flat_map(|run| run.observed.tokens.iter().map(|&(_, token)| token)).collect();
    let config: Vec<String> = tried
        .iter()
        .flat_map(|run| run.observed.tokens.iter().map(|(who, _)| who.to_string()))
        .collect();
    let agreed = config.join("") == "ABCDE" && tokens.windows(2).all(|pair| pair[0] + 1 == pair[1]);
    let list: Vec<String> = tokens.iter().map(ToString::to_string).collect();
    (format!("In the order {}, with {}.", config.join(", "), list.join(", ")), agreed)
}

/// Tries all points, the runs of each at the same time.
///
/// # Errors
///
/// If a run could not be carried out.
pub async fn verify_all(
    sandbox: &Sandbox,
    releases: &BTreeMap<String, String>,
    text: &str,
) -> Result<Vec<ClaimResult>> {
    let mut results = Vec::new();
    let concerns = |point: &&Claim| {
        let release = releases.get(point.service.keyword());
        release.is_none_or(|release| (point.applies_to)(release))
    };
    let points: Vec<&Claim> = CLAIMS
        .iter()
        .chain(progress::CLAIMS)
        .filter(concerns)
        .filter(|it| it.statement.contains(text))
        .collect();
    for (number, point) in points.iter().enumerate() {
        let runs =
            point.queries.iter().zip(0..).map(|(query, place)| run_query(sandbox, query, place));
        let (tried, complaints): (Vec<ClaimRun>, Vec<Vec<String>>) =
            try_join_all(runs).await?.into_iter().unzip();
        let (mut measured, agreed) = (point.evaluate)(&tried);
        let complaints = complaints.concat();
        for complaint in &complaints {
            measured += " ";
            measured += complaint;
        }
        let agreed = agreed && complaints.is_empty();
        let word = if agreed { "agrees " } else { "DIFFERS" };
        println!("{:>4}/{} {word} {}", number + 1, points.len(), point.statement);
        println!("                  {measured}");
        results.push(ClaimResult {
            service: point.service.keyword().into(),
            claim: point.statement.into(),
            measured,
            agreed,
            query: point.queries.last().copied().unwrap_or_default().to_owned(),
        });
    }
    Ok(results)
}

/// Runs a link, and tells what differs from the model. Equal links begin at different times, so
/// that they meet their servers in different states.
async fn run_query(sandbox: &Sandbox, query: &str, place: u32) -> Result<(ClaimRun, Vec<String>)> {
    sleep(START_STAGGER * place).await;
    let resolved = parse_query(query)?;
    let servers = async || {
        let servers = Servers::start(sandbox, ServerSpec::of(&resolved)).await?;
        Ok(ServersHandle::new(servers.into()))
    };
    let observed = run::run(sandbox, resolved, "lock", servers).await;
    let observed = observed.with_context(|| format!("the run of {query} failed"))?;
    let compared = compare(&crate::prediction::predicted_trace(resolved.setup()), &observed);
    Ok((ClaimRun { observed }, compared.describe_differences()))
}

/// The run of a link that has no mistakes.
///
/// # Errors
///
/// Names the mistakes, if there are any.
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
    fn releases_are_told_apart_by_number() {
        assert!(is_before_3_5("3.4.23") && is_before_3_5("2.3"));
        assert!(!is_before_3_5("3.5.0") && !is_before_3_5("3.10.1") && !is_before_3_5("4.0"));
    }

    #[test]
    fn every_point_is_made_of_runs_of_its_service() {
        for point in CLAIMS.iter().chain(progress::CLAIMS) {
            for query in point.queries {
                let resolved = parse_query(query).expect("a link in order");
                assert_eq!(resolved.setup().service.kind(), point.service, "{query}");
            }
        }
    }

    #[test]
    fn a_link_that_makes_no_sense_is_refused() {
        let refused = parse_query("service=dynamo").expect_err("there is no such service");
        assert!(refused.to_string().contains("dynamo"), "{refused}");
    }
}
