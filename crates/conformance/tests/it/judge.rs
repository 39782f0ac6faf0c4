//! The judge, on histories written by hand.

use locksim_conformance::history::Action::{self, *};
use locksim_conformance::history::History;
use locksim_conformance::judge::Findings;

/// Returns a history of 10 s.
pub fn history(entries: &[(u64, char, Action)]) -> History {
    History {
        duration_ms: 10_000,
        entries: entries.iter().copied().map(Into::into).collect(),
        stored: None,
    }
}

fn judge(entries: &[(u64, char, Action)]) -> Findings {
    Findings::of(&history(entries))
}

#[test]
fn handover_has_only_the_downtime_between_two_holders() {
    let findings = judge(&[
        (0, 'A', Acquires),
        (100, 'B', Requests),
        (900, 'A', Writes),
        (900, 'A', Finishes),
        (1_200, 'B', Acquires),
        (2_000, 'B', Writes),
        (2_000, 'B', Finishes),
    ]);
    assert_eq!(findings, Findings { overlap_ms: 0, has_late_write: false, downtime_ms: 300 });
}

#[test]
fn paused_holder_does_not_overlap_but_its_write_is_late() {
    let findings = judge(&[
        (0, 'A', Acquires),
        (500, 'A', Pauses),
        (5_000, 'B', Acquires),
        (6_000, 'B', Finishes),
        (7_000, 'A', Resumes),
        (7_500, 'A', Writes),
        (7_500, 'A', Finishes),
    ]);
    assert_eq!(findings, Findings { overlap_ms: 0, has_late_write: true, downtime_ms: 4_500 });
}

#[test]
fn overlap_in_a_later_tenure_counts_until_the_end_of_the_history() {
    let findings = judge(&[
        (0, 'A', Acquires),
        (1_000, 'A', Finishes),
        (2_000, 'B', Acquires),
        (6_000, 'A', Acquires),
    ]);
    assert_eq!(findings, Findings { overlap_ms: 4_000, has_late_write: false, downtime_ms: 0 });
}

#[test]
fn overlap_within_the_resolution_of_the_clients_does_not_count() {
    let has_overlap = |ms: u64| {
        judge(&[(0, 'A', Acquires), (1_000, 'B', Acquires), (1_000 + ms, 'A', Stops)]).has_overlap()
    };
    assert_eq!([99, 100].map(has_overlap), [false, true]);
}

#[test]
fn takeover_that_never_happens_is_downtime_until_the_end() {
    for ending in [Stops, Exits, Hangs] {
        assert_eq!(
            judge(&[(0, 'A', Acquires), (1_000, 'A', ending)]).downtime_ms,
            9_000,
            "{ending:?}"
        );
    }
    for ending in [GivesUp, Fails, Skips] {
        assert_eq!(
            judge(&[(0, 'B', Requests), (1_000, 'B', ending)]).downtime_ms,
            10_000,
            "{ending:?}"
        );
    }
}

#[test]
fn skipping_a_job_that_another_client_runs_is_not_downtime() {
    let findings =
        judge(&[(0, 'A', Acquires), (100, 'B', Requests), (110, 'B', Skips), (900, 'A', Finishes)]);
    assert_eq!(findings, Findings::default());
}
