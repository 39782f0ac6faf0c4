//! How long things take in a real run and in the model, and how much that may differ.

use std::time::Duration;

use locksim_model::{
    ClientId, Event, EventKind, FaultKind, LockEndReason, Protocol, ServiceKind, Span, SpanKind,
    Time, Trace,
};

use crate::time::to_std;

/// The tolerance for any length. The machine has other things to do, a real client takes up to four
/// round trips where the model has one, and witnesses look at the service only every 10 ms.
const BASE_TOLERANCE: Duration = Duration::from_millis(250);

/// A length that should be about the same in both runs.
#[derive(Clone, PartialEq, Debug)]
pub struct DurationComparison {
    /// What it is the length of.
    pub label: String,
    /// As the model has it; none if there is no such thing in its run.
    pub model: Option<Duration>,
    /// As it really was; none if there was no such thing.
    pub real: Option<Duration>,
    /// How much shorter the real length may be.
    pub tolerance_below: Duration,
    /// How much longer the real length may be.
    pub tolerance_above: Duration,
}

impl DurationComparison {
    /// Whether the real length is within the tolerance.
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

/// A stretch of time with a name that it has in both runs.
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

/// How long each wait, each hold and each write takes in either run.
pub fn compare_durations(model: &Trace, observed: &Trace) -> Vec<DurationComparison> {
    let (expected, seen) = (intervals(model), intervals(observed));
    let length = |stretch: &Interval| to_std(stretch.to.since(stretch.from));
    let mut lengths = Vec::new();
    for stretch in &expected {
        let same = seen.iter().find(|other| other.label == stretch.label);
        let (tolerance_below, tolerance_above) = tolerance(model, stretch);
        lengths.push(DurationComparison {
            label: stretch.label.clone(),
            model: Some(length(stretch)),
            real: same.map(length),
            tolerance_below,
            tolerance_above,
        });
    }
    for stretch in &seen {
        if expected.iter().all(|other| other.label != stretch.label) {
            let (label, none) = (stretch.label.clone(), Duration::ZERO);
            let real = Some(length(stretch));
            lengths.push(DurationComparison {
                label,
                model: None,
                real,
                tolerance_below: none,
                tolerance_above: none,
            });
        }
    }
    lengths
}

fn intervals(trace: &Trace) -> Vec<Interval> {
    let mut stretches: Vec<Interval> = Vec::new();
    let mut add = |client: ClientId, kind, from, to| {
        let does = match kind {
            IntervalKind::Waiting => "waits for the lock",
            IntervalKind::Holding => "holds the lock",
            IntervalKind::Writing => "is writing",
        };
        let before = stretches.iter().filter(|other| (other.client, other.kind) == (client, kind));
        let again = " again".repeat(before.count());
        stretches.push(Interval {
            label: format!("{client} {does}{again}"),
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
    stretches
}

/// How much less and how much more than in the model a length may really be.
fn tolerance(model: &Trace, stretch: &Interval) -> (Duration, Duration) {
    if stretch.kind == IntervalKind::Writing {
        return (BASE_TOLERANCE, BASE_TOLERANCE);
    }
    let expires = match model.setup.profile().protocol {
        // Nobody knows when the service looks for leases that are over. Where sessions end
        // together, the run begins at such a time, but a request may just miss the next.
        Protocol::Sessions(rules) if ends_by_lease_expiry(model, stretch) => {
            to_std(rules.expiry_scan_interval.max(rules.expiry_bucket))
        }
        Protocol::Sessions(_)
        | Protocol::Keys(_)
        | Protocol::Record(_)
        | Protocol::Connection(_) => Duration::ZERO,
    };
    // A client that asks again and again may be late by one such interval.
    let polls = match model.setup.profile().protocol {
        Protocol::Keys(rules) if was_denied(model, stretch) => {
            to_std(rules.polling.retry_delay) * 5 / 4
        }
        Protocol::Keys(_)
        | Protocol::Sessions(_)
        | Protocol::Record(_)
        | Protocol::Connection(_) => Duration::ZERO,
    };
    let (sooner, later) = election_tolerance(model, stretch);
    (expires + polls + sooner + BASE_TOLERANCE, expires + polls + later + BASE_TOLERANCE)
}

/// Whether a client loses the lock because its lease is over, or gets it because another's is.
fn ends_by_lease_expiry(model: &Trace, stretch: &Interval) -> bool {
    let ends = model.events.iter().filter_map(|event| match event.kind {
        EventKind::LockEnded { client, reason }
            if (stretch.from..=stretch.to).contains(&event.at) =>
        {
            Some((client, reason))
        }
        _ => None,
    });
    let mut of_its_kind = ends.filter(|(client, _)| {
        (*client == stretch.client) == (stretch.kind == IntervalKind::Holding)
    });
    of_its_kind.any(|(_, why)| why == LockEndReason::Expired)
}

fn was_denied(model: &Trace, stretch: &Interval) -> bool {
    stretch.kind == IntervalKind::Waiting
        && model.events.iter().any(|event| {
            event.client() == Some(stretch.client)
                && matches!(event.kind, EventKind::AcquireFailed { .. })
        })
}

/// How much sooner and later an election may be over than in the model, where it takes a second.
/// That of ZooKeeper is often over sooner; that of etcd begins after one to two seconds without a
/// word from the leader, and a client whose question was lost repeats it half a second later.
fn election_tolerance(model: &Trace, stretch: &Interval) -> (Duration, Duration) {
    let lost = model.events.iter().find(|event| event.kind == EventKind::LeaderLost);
    let fails_over = |fault: &locksim_model::Fault| fault.kind == FaultKind::Failover;
    let matters = model.setup.faults.iter().any(fails_over)
        && lost.is_some_and(|event| event.at <= stretch.to);
    let (sooner, later) = match model.setup.service.kind() {
        _ if !matters => (0, 0),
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

    /// The tolerances of the model's own lengths, in milliseconds.
    fn tolerances(query: &str) -> Vec<(String, u128, u128)> {
        let model = Trace::of(*Query::parse(query).0.run().setup());
        let lengths = compare_durations(&model, &model);
        assert!(
            lengths.iter().all(DurationComparison::is_within_tolerance),
            "a run does not agree with itself"
        );
        let millis = |length: &DurationComparison| {
            (
                length.label.clone(),
                length.tolerance_below.as_millis(),
                length.tolerance_above.as_millis(),
            )
        };
        lengths.iter().map(millis).collect()
    }

    #[test]
    fn only_what_ends_with_a_lease_is_given_the_time_of_a_scan() {
        let tolerances = tolerances("");
        let of = |what: &str| {
            let found = tolerances.iter().find(|(name, ..)| name == what);
            found.map(|&(_, below, above)| (below, above))
        };
        assert_eq!(of("A waits for the lock"), Some((250, 250)));
        assert_eq!(of("A holds the lock"), Some((750, 750)));
        assert_eq!(of("B waits for the lock"), Some((750, 750)));
        assert_eq!(of("B holds the lock"), Some((250, 250)));
        assert_eq!(of("A is writing"), Some((250, 250)));
    }

    #[test]
    fn only_a_client_that_was_refused_is_given_the_time_of_a_retry() {
        let tolerances = tolerances("service=redis");
        let waits: Vec<u128> =
            tolerances.iter().filter(|(name, ..)| name.contains("waits")).map(|it| it.2).collect();
        assert_eq!(waits, [250, 500]);
    }

    #[test]
    fn a_length_that_only_one_run_has_does_not_agree() {
        let [model, real] = ["scenario=crash", "scenario=normal"]
            .map(|query| Trace::of(*Query::parse(query).0.run().setup()));
        let lengths = compare_durations(&model, &real);
        let writing = lengths.iter().find(|length| length.label == "A is writing");
        assert!(writing.is_some_and(|length| !length.is_within_tolerance()));
    }
}
