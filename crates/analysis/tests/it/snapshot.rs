//! Tests that a snapshot has what the run holds at its time, and nothing from later.

use locksim_analysis::Run;
use locksim_analysis::snapshot::{LeaseState, LockState, Snapshot};
use locksim_model::engine::StepBudget;
use locksim_model::event::LockEndReason;
use locksim_model::protocol::Protocol;
use locksim_model::{ClientId, Duration, Time, Trace, WorkloadKind};
use locksim_test_support::{
    at_millis, millis, mixed_setups, query_string, resolve_query, restart_setups, sample, sweep,
};

const TICK: Duration = Duration::from_micros(1);

fn random_runs() -> impl Iterator<Item = Run> {
    let updates = sample(mixed_setups()).filter(|params| params.workload == WorkloadKind::Update);
    let restarts =
        sample(restart_setups()).filter(|params| params.workload == WorkloadKind::Update);
    updates
        .take(sweep::input_count(4_000))
        .chain(restarts.take(sweep::input_count(1_000)))
        .map(|params| Run::of(&params.resolve()))
}

/// Returns times at, just before and between the events of a run.
fn instants(run: &Run) -> impl Iterator<Item = Time> {
    let pairs = run.trace.events.windows(2).step_by(1 + run.trace.events.len() / 60);
    pairs.flat_map(|pair| {
        [pair[1].at, pair[1].at - TICK, pair[0].at + pair[1].at.since(pair[0].at) / 2]
    })
}

#[test]
fn snapshot_has_the_holder_and_the_keys_that_the_diagram_draws() {
    for run in random_runs() {
        let query = query_string(run.params());
        for at in instants(&run) {
            let service = Snapshot::of(&run, at).service;
            let holder = run.tenure_at(at).map(|tenure| tenure.client);
            assert_eq!(service.lock.holder(), holder, "{query} at {at}");
            for (index, server) in service.servers.iter().enumerate() {
                let key = run
                    .keys
                    .iter()
                    .find(|key| key.server.index() == index && key.span.contains(at));
                assert_eq!(server.key, key.map(|key| key.client), "{query} at {at}");
            }
        }
    }
}

#[test]
fn snapshot_is_the_same_if_the_run_stops_after_it() {
    let mut stopped = 0;
    let recurring = sample(mixed_setups()).filter(|params| params.workload.repeats());
    let recurring =
        recurring.take(sweep::input_count(1_000)).map(|params| Run::of(&params.resolve()));
    for (run, steps) in random_runs().chain(recurring).zip((5..90).cycle()) {
        let trace = Trace::with_budget(run.setup(), &StepBudget::of(steps));
        let (start, query) = (Run::from_trace(&run.resolved, trace), query_string(run.params()));
        stopped += usize::from(start.trace.end < run.trace.end);
        for at in instants(&run).chain([start.trace.end - TICK]).filter(|at| *at < start.trace.end)
        {
            assert_eq!(Snapshot::of(&start, at), Snapshot::of(&run, at), "{query} at {at}");
        }
    }
    assert!(stopped > sweep::min_hits(2_000), "only {stopped} runs were stopped");
}

#[test]
fn final_file_is_the_stored_value_with_exactly_the_lost_lines_struck_out() {
    let mut losses = 0;
    for run in random_runs() {
        let (storage, query) =
            (Snapshot::of(&run, Time::NEVER).storage, query_string(run.params()));
        let last = run.accepted_writes.last().map(|last| last.write);
        assert_eq!(last.map(|write| write.client), run.trace.outcome.stored, "{query}");
        let sent = last.and_then(|write| {
            Snapshot::of(&run, write.sent_at).clients.swap_remove(write.client.index()).copy
        });
        assert_eq!(storage.lines, sent.map(|copy| copy.lines).unwrap_or_default(), "{query}");
        // A later write can bring an overwritten line back.
        let is_lost = |line: &ClientId| {
            !storage.lines.contains(line)
                && run.accepted_writes.iter().any(|accepted| accepted.write.client == *line)
        };
        let lost: Vec<ClientId> = run.setup().client_ids().filter(is_lost).collect();
        assert_eq!(storage.lost_lines, lost, "{query}");
        losses += lost.len();
    }
    assert!(losses > sweep::min_hits(200), "only {losses} lost lines");
}

#[test]
fn copy_has_exactly_what_its_client_has_read_and_its_own_line() {
    for run in random_runs() {
        for at in instants(&run) {
            for client in Snapshot::of(&run, at).clients {
                let read_at = run.attempt_at(client.id, at).read_at.filter(|read| *read <= at);
                let read = (run.reads.iter())
                    .find(|read| read.client == client.id && Some(read.received_at) == read_at);
                let expected = read.map(|read| {
                    let has_line =
                        |line: &ClientId| *line == client.id || read.authors.contains(line);
                    run.setup().client_ids().filter(has_line).collect()
                });
                let lines = client.copy.map(|copy| copy.lines);
                assert_eq!(lines, expected, "{} at {at}", query_string(run.params()));
            }
        }
    }
}

fn lease_at(run: &Run, at: Time) -> Option<LeaseState> {
    let LockState::Held { lease, .. } = Snapshot::of(run, at).service.lock else { return None };
    Some(lease)
}

#[test]
fn countdown_of_a_key_reaches_zero_exactly_when_it_expires() {
    let mut expiries = 0;
    for run in
        random_runs().filter(|run| matches!(run.setup().profile().protocol, Protocol::Keys(_)))
    {
        for tenure in &run.tenures {
            // A clock jump or another client's clock ends a lease without warning.
            let is_timely = tenure.end.is_some_and(|end| {
                end.claimant.is_none() && run.trace.effects_of(end.event).is_empty()
            });
            if is_timely
                && tenure.end_reason == Some(LockEndReason::Expired)
                && tenure.span.duration() > TICK
            {
                expiries += 1;
                let lease = lease_at(&run, tenure.span.to - TICK);
                assert_eq!(
                    lease,
                    Some(LeaseState::Remaining(TICK)),
                    "{}",
                    query_string(run.params())
                );
            }
        }
    }
    assert!(expiries > sweep::min_hits(200), "only {expiries} expiries");
}

#[test]
fn lease_is_suspended_in_an_election_and_restarted_by_the_new_leader() {
    let run = Run::of(&resolve_query("scenario=failover&work=3&renew=off"));
    let election = run.failover().expect("the run has a failover").span;
    assert_eq!(lease_at(&run, election.from), Some(LeaseState::Suspended));
    assert_eq!(lease_at(&run, election.to), Some(LeaseState::Remaining(millis(6_000))));
}

#[test]
fn renewal_refills_the_lease() {
    let run = Run::of(&resolve_query("scenario=normal&work=20"));
    let lease = lease_at(&run, at_millis(19_000));
    assert!(
        matches!(lease, Some(LeaseState::Remaining(left)) if left > millis(2_500)),
        "{lease:?}"
    );
}
