//! Tests that the deciding state of a run is the one that its trace has.

use locksim_analysis::Run;
use locksim_analysis::run::{DecidingState, NEVER, StateSpan};
use locksim_model::event::{Node, RejectReason};
use locksim_model::{ClientId, EventKind, ServiceKind, StorageCheckKind, Time};
use locksim_params::Params;
use locksim_test_support::{mixed_setups, query_string, resolve_query, sample, sweep};

/// Returns the state at `at`, and checks that the spans cover all time without repeating a state.
fn state_at(spans: &[StateSpan], at: Time) -> DecidingState {
    assert_eq!((spans[0].span.from, spans[spans.len() - 1].span.to), (Time::ZERO, NEVER));
    let index = spans.partition_point(|cell| cell.span.to <= at);
    if let Some(previous) = index.checked_sub(1).map(|index| spans[index]) {
        assert!(previous.span.to == spans[index].span.from && previous.state != spans[index].state);
    }
    spans[index].state
}

/// Returns whether the event at `index` is the last of its instant.
fn is_settled(run: &Run, index: usize) -> bool {
    let events = &run.trace.events;
    events.get(index + 1).is_none_or(|next| next.at > events[index].at)
}

#[test]
fn storage_state_is_what_storage_accepts_and_rejects_writes_by() {
    let mut rejections = 0;
    let checks = [StorageCheckKind::Fencing, StorageCheckKind::Conditional].into_iter().cycle();
    for (params, storage) in sample(mixed_setups()).zip(checks).take(sweep::input_count(4_000)) {
        let run = Run::of(&Params { storage, ..params }.resolve());
        let (spans, query) = (run.storage_states(), query_string(run.params()));
        let events = run.trace.events.iter().enumerate();
        for (_, event) in events.filter(|&(index, _)| !spans.is_empty() && is_settled(&run, index))
        {
            // A read at the same instant may have come after the write.
            let has_read = run.trace.fenced_reads.iter().any(|read| read.at == event.at);
            let agrees = match (event.kind, state_at(&spans, event.at)) {
                (
                    EventKind::WriteAccepted { write, version },
                    DecidingState::Version(stored, writer),
                ) => (stored, writer) == (version, Some(write.client)),
                (EventKind::WriteAccepted { write, .. }, DecidingState::HighestToken(token, _)) => {
                    has_read || write.token == Some(token)
                }
                (EventKind::WriteAccepted { .. }, _) => false,
                (EventKind::WriteRejected { reason, .. }, state) => {
                    rejections += 1;
                    match (reason, state) {
                        (
                            RejectReason::StaleToken { highest },
                            DecidingState::HighestToken(token, _),
                        ) => has_read || highest == token,
                        (
                            RejectReason::VersionMismatch { stored },
                            DecidingState::Version(version, _),
                        ) => stored == version,
                        _ => false,
                    }
                }
                _ => true,
            };
            assert!(agrees, "{query}: {event:?}");
        }
    }
    assert!(rejections > sweep::min_hits(200), "only {rejections} rejections");
}

#[test]
fn fenced_read_raises_highest_token_even_if_its_reader_crashes() {
    let query = "scenario=custom&storage=fencing&fence-reads=on&faults=crash:A:0.07";
    let run = Run::of(&resolve_query(query));
    assert!(run.reads.iter().all(|read| read.client != ClientId::A));
    let state = state_at(&run.storage_states(), Time::from_micros(60_000));
    assert_eq!(state.owner(), Some(ClientId::A));
}

#[test]
fn majority_counts_keys_that_servers_store() {
    let mut minorities = 0;
    let release_at_end = *resolve_query("service=redlock&scenario=clock-jump&latency=0").params();
    for params in sample(mixed_setups()).take(sweep::input_count(2_000)).chain([release_at_end]) {
        let run = Run::of(&Params { service: ServiceKind::Redlock, ..params }.resolve());
        let (spans, query) = (run.majority_states(), query_string(run.params()));
        let majority = usize::from(run.setup().profile().majority());
        let mut keys = vec![None; run.setup().servers().into()];
        for (index, event) in run.trace.events.iter().enumerate() {
            match (event.actor, event.kind) {
                (Node::Server(server), EventKind::KeySet { client, .. }) => {
                    keys[server.index()] = Some(client)
                }
                (Node::Server(server), EventKind::KeyRemoved { .. }) => keys[server.index()] = None,
                _ => {}
            }
            if run.multi_server_count().is_none() || !is_settled(&run, index) {
                continue;
            }
            let count = |client| keys.iter().filter(|&&key| key == Some(client)).count();
            let most = run.setup().client_ids().map(count).max();
            let agrees = match state_at(&spans, event.at) {
                DecidingState::NoKeys => most == Some(0),
                DecidingState::Minority(client, servers) => {
                    minorities += 1;
                    count(client) == servers && most == Some(servers) && servers < majority
                }
                DecidingState::Majority(client, servers) => {
                    count(client) == servers && servers >= majority
                }
                _ => false,
            };
            assert!(agrees, "{query}: {event:?}");
        }
    }
    assert!(minorities > sweep::min_hits(200), "only {minorities} minorities");
}
