//! Checks that each wait, hold and write took about as long in a real run as in the model.

use std::time::Duration;

use locksim_model::{
    ClientId, Event, EventKind, FaultKind, LockEndReason, Protocol, ServiceKind, Span, SpanKind,
    Time, Trace,
};

use crate::time::to_std;

/// The minimum tolerance for every duration. It allows for other load on the machine and for the
/// probes' 10 ms poll interval. Also, a real client can need up to four round trips where the model
/// needs one.
const BASE_TOLERANCE: Duration = Duration::from_millis(250);

/// A duration that should be about the same in the model and in the real run.
#[derive(Clone, PartialEq, Debug)]
pub struct DurationComparison {
    /// A description of what was measured, such as “A holds the lock”.
    pub label: String,
    /// The duration in the model, or `None` if the interval does not occur there.
    pub model: Option<Duration>,
    /// The measured duration, or `None` if the interval did not occur in the real run.
    pub real: Option<Duration>,
    /// The amount by which the real duration may be shorter than the model's.
    pub tolerance_below: Duration,
    /// The amount by which the real duration may be longer than the model's.
    pub tolerance_above: Duration,
}

impl DurationComparison {
    /// Returns whether the real duration is within tolerance of the model's.
    pub fn is_within_tolerance(&self) -> bool {
        match (self.model, self.real) {
            (Some(model), Some(real)) => {
                real + self.tolerance_below >= model && real <= model + self.tolerance_above
            }
            (None, None) => true,
            (Some(_), None) | (None, Some(_)) => false,
        }
    }
}

/// A time interval, with a label that identifies it in both traces.
struct Interval {
    label: String,
    client: ClientId,
    kind: IntervalKind,
    from: Time,
    to: Time,
}

#[derive(Clone, Copy, PartialEq)]
enum IntervalKind {
    Waiting,
    Holding,
    Writing,
}

/// Matches each wait, hold and write in the model's trace with its counterpart in the observed
/// trace, and returns their durations.
pub fn compare_durations(model: &Trace, observed: &Trace) -> Vec<DurationComparison> {
    let (expected, actual) = (intervals(model), intervals(observed));
    let duration_of = |interval: &Interval| to_std(interval.to.since(interval.from));
    let mut comparisons = Vec::new();
    for interval in &expected {
        let matching = actual.iter().find(|other| other.label == interval.label);
        let (tolerance_below, tolerance_above) = tolerance(model, interval);
        comparisons.push(DurationComparison {
            label: interval.label.clone(),
            model: Some(duration_of(interval)),
            real: matching.map(duration_of),
            tolerance_below,
            tolerance_above,
        });
    }
    for interval in &actual {
        if expected.iter().all(|other| other.label != interval.label) {
            let (label, zero) = (interval.label.clone(), Duration::ZERO);
            let real = Some(duration_of(interval));
            comparisons.push(DurationComparison {
                label,
                model: None,
                real,
                tolerance_below: zero,
                tolerance_above: zero,
            });
        }
    }
    comparisons
}

fn intervals(trace: &Trace) -> Vec<Interval> {
    let mut intervals: Vec<Interval> = Vec::new();
    let mut add = |client: ClientId, kind, from, to| {
        let activity = match kind {
            IntervalKind::Waiting => "waits for the lock",
            IntervalKind::Holding => "holds the lock",
            IntervalKind::Writing => "is writing",
        };
        let before = intervals.iter().filter(|other| (other.client, other.kind) == (client, kind));
        let again = " again".repeat(before.count());
        intervals.push(Interval {
            label: format!("{client} {activity}{again}"),
            client,
            kind,
            from,
            to,
        });
    };
    for Span { kind, client, from, to } in trace.spans() {
        match kind {
            SpanKind::Waiting => add(client, IntervalKind::Waiting, from, to),
            SpanKind::Ownership => add(client, IntervalKind::Holding, from, to),
            SpanKind::Belief
            | SpanKind::LocalLease
            | SpanKind::Pause
            | SpanKind::Partition(_)
            | SpanKind::Key(_) => {}
        }
    }
    for Event { at, kind, .. } in &trace.events {
        if let EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. } =
            kind
        {
            add(write.client, IntervalKind::Writing, write.sent_at, *at);
        }
    }
    intervals
}

/// Returns how far the real duration of an interval may be below and above the model's.
fn tolerance(model: &Trace, interval: &Interval) -> (Duration, Duration) {
    if interval.kind == IntervalKind::Writing {
        return (BASE_TOLERANCE, BASE_TOLERANCE);
    }
    let expiry_slack = match model.setup.profile().protocol {
        // The harness does not know when the service will next scan for expired leases. If sessions
        // expire in buckets, a slightly late request can move the expiration to the next bucket.
        Protocol::Sessions(rules) if ends_by_lease_expiry(model, interval) => {
            to_std(rules.expiry_scan_interval.max(rules.expiry_bucket))
        }
        Protocol::Sessions(_)
        | Protocol::Keys(_)
        | Protocol::Record(_)
        | Protocol::Connection(_) => Duration::ZERO,
    };
    // A polling client can be late by one retry delay, including jitter.
    let polling_slack = match model.setup.profile().protocol {
        Protocol::Keys(rules) if was_denied(model, interval) => {
            to_std(rules.polling.retry_delay) * 5 / 4
        }
        Protocol::Keys(_)
        | Protocol::Sessions(_)
        | Protocol::Record(_)
        | Protocol::Connection(_) => Duration::ZERO,
    };
    let (sooner, later) = election_tolerance(model, interval);
    (
        expiry_slack + polling_slack + sooner + BASE_TOLERANCE,
        expiry_slack + polling_slack + later + BASE_TOLERANCE,
    )
}

/// Returns whether the interval ends because a lease expires. For a hold, that is the client's own
/// lease. For a wait, it is another client's lease.
fn ends_by_lease_expiry(model: &Trace, interval: &Interval) -> bool {
    let ends = model.events.iter().filter_map(|event| match event.kind {
        EventKind::LockEnded { client, reason }
            if (interval.from..=interval.to).contains(&event.at) =>
        {
            Some((client, reason))
        }
        _ => None,
    });
    let mut relevant = ends.filter(|(client, _)| {
        (*client == interval.client) == (interval.kind == IntervalKind::Holding)
    });
    relevant.any(|(_, reason)| reason == LockEndReason::Expired)
}

fn was_denied(model: &Trace, interval: &Interval) -> bool {
    interval.kind == IntervalKind::Waiting
        && model.events.iter().any(|event| {
            event.client() == Some(interval.client)
                && matches!(event.kind, EventKind::AcquireFailed { .. })
        })
}

/// Returns how much sooner and how much later a real leader election may finish than in the model,
/// where it takes 1 s. ZooKeeper is often faster. etcd is slower: it starts an election only after
/// 1 to 2 s without a message from the leader, and a client whose request was lost retries half a
/// second later.
fn election_tolerance(model: &Trace, interval: &Interval) -> (Duration, Duration) {
    let lost = model.events.iter().find(|event| event.kind == EventKind::LeaderLost);
    let fails_over = |fault: &locksim_model::Fault| fault.kind == FaultKind::Failover;
    let is_affected = model.setup.faults.iter().any(fails_over)
        && lost.is_some_and(|event| event.at <= interval.to);
    let (sooner, later) = match model.setup.service.kind() {
        _ if !is_affected => (0, 0),
        ServiceKind::ZooKeeper => (1, 0),
        ServiceKind::Etcd => (0, 2),
        ServiceKind::Redis
        | ServiceKind::Redlock
        | ServiceKind::Chubby
        | ServiceKind::Kubernetes
        | ServiceKind::Postgres
        | ServiceKind::ShedLock
        | ServiceKind::Consul => (0, 0),
    };
    (Duration::from_secs(sooner), Duration::from_secs(later))
}

#[cfg(test)]
mod tests {
    use locksim_params::Query;

    use super::*;

    /// Returns the label and the lower and upper tolerance, in milliseconds, of each duration in
    /// the model's run of `query`.
    fn tolerances(query: &str) -> Vec<(String, u128, u128)> {
        let model = Trace::of(*Query::parse(query).0.run().setup());
        let durations = compare_durations(&model, &model);
        assert!(
            durations.iter().all(DurationComparison::is_within_tolerance),
            "a run should match itself"
        );
        let millis = |duration: &DurationComparison| {
            (
                duration.label.clone(),
                duration.tolerance_below.as_millis(),
                duration.tolerance_above.as_millis(),
            )
        };
        durations.iter().map(millis).collect()
    }

    #[test]
    fn tolerance_is_wider_when_lease_expiry_ends_interval() {
        let tolerances = tolerances("");
        let tolerance_of = |label: &str| {
            let found = tolerances.iter().find(|(name, ..)| name == label);
            found.map(|&(_, below, above)| (below, above))
        };
        assert_eq!(tolerance_of("A waits for the lock"), Some((250, 250)));
        assert_eq!(tolerance_of("A holds the lock"), Some((750, 750)));
        assert_eq!(tolerance_of("B waits for the lock"), Some((750, 750)));
        assert_eq!(tolerance_of("B holds the lock"), Some((250, 250)));
        assert_eq!(tolerance_of("A is writing"), Some((250, 250)));
    }

    #[test]
    fn tolerance_is_wider_when_client_has_to_retry() {
        let tolerances = tolerances("service=redis");
        let waits: Vec<u128> =
            tolerances.iter().filter(|(name, ..)| name.contains("waits")).map(|it| it.2).collect();
        assert_eq!(waits, [250, 500]);
    }

    #[test]
    fn duration_missing_from_one_run_is_mismatch() {
        let [model, real] = ["scenario=crash", "scenario=normal"]
            .map(|query| Trace::of(*Query::parse(query).0.run().setup()));
        let durations = compare_durations(&model, &real);
        let writing = durations.iter().find(|duration| duration.label == "A is writing");
        assert!(writing.is_some_and(|duration| !duration.is_within_tolerance()));
    }
}
