//! Reads the events of a run one after the other.

use locksim_model::{
    ClientId, Ended, Ending, Event, EventKind, Node, Skip, Span, SpanKind, Time, Trace,
};
use locksim_params::Scenario;

use super::NEVER;
use super::parts::{
    ClientAttempt, ClockSet, DelayedMessage, Interval, Partition, ServerKey, ServiceFault,
    ServiceFaultKind, Turn,
};

/// The shortest time that a picture shows.
pub const SHORTEST: Time = Time::from_micros(200_000);

/// What a client did, as far as its own events say so, and what it did when it began again.
pub fn client(id: ClientId, trace: &Trace) -> (ClientAttempt, Vec<ClientAttempt>) {
    let mut client = idle(id, Time::ZERO);
    let mut tries = Vec::new();
    // A client of etcd renews once when it hears that it has the lock, which is no news.
    let soon = trace.setup.renewal_interval() * 3 / 4;
    for Event { at, kind, .. } in trace.events.iter().filter(|event| event.client() == Some(id)) {
        let at = *at;
        match *kind {
            EventKind::Asked => {
                client.asked.get_or_insert(at);
            }
            EventKind::Acquired { .. } => client.got = Some(at),
            EventKind::Extended { .. } if client.got.is_some_and(|got| at.since(got) > soon) => {
                client.renewals.push(at);
            }
            EventKind::Read { .. } => client.read = Some(at),
            EventKind::Checked { good: true } => client.checks.push(at),
            EventKind::PromiseOver if trace.setup.profile().has_lease() => {
                client.lease_over = Some(at)
            }
            EventKind::LearnedLoss { heeded: true, .. } => client.learned = Some(at),
            EventKind::Paused { length } => {
                client.freezes.push(Interval { from: at, to: at + length });
            }
            EventKind::ClockSet { to, by, .. } => client.clocks.push(ClockSet { at, to, by }),
            EventKind::WriteSent { .. } => client.sent = Some(at),
            EventKind::WriteAnswered { .. } => client.answered = Some(at),
            EventKind::Crashed => (client.crashed, client.over) = (Some(at), at),
            EventKind::GaveUp { why } => {
                client.gave_up = Some((at, why));
                if why.was_waiting() {
                    client.over = at;
                }
            }
            EventKind::Due { period } => {
                if client.period.is_some() {
                    tries.push(std::mem::replace(&mut client, idle(id, at)));
                }
                client.period = Some(period);
            }
            EventKind::Skipped { why: Skip::Refused | Skip::Unanswered, .. } => {
                client.skipped = Some(at)
            }
            EventKind::Hung => client.hangs.push(Interval { from: at, to: NEVER }),
            EventKind::Recovered => {
                if let Some(hang) = client.hangs.last_mut() {
                    hang.to = at;
                }
            }
            EventKind::Stopped { .. } => (client.stopped, client.over) = (Some(at), at),
            EventKind::Releasing | EventKind::Lingers { .. } => {
                client.released.get_or_insert(at);
            }
            EventKind::ReleaseFailed { is_kept: true } => client.leaked = Some(at),
            EventKind::Finished => client.over = at,
            EventKind::StartedOver => tries.push(std::mem::replace(&mut client, idle(id, at))),
            EventKind::Delayed { route, topic, by } => {
                client.delays.push(DelayedMessage { at, route, topic, by });
            }
            EventKind::CutOff { server, length } => {
                let to = length.map_or(NEVER, |length| at + length);
                client.cuts.push(Partition { span: Interval { from: at, to }, server });
            }
            _ => {}
        }
    }
    if tries.is_empty() {
        return (client, tries);
    }
    let over = client.over;
    tries.push(client);
    (ClientAttempt { over, ..tries.remove(0) }, tries)
}

/// A client that has not done anything yet.
fn idle(id: ClientId, from: Time) -> ClientAttempt {
    ClientAttempt {
        id,
        from,
        asked: None,
        got: None,
        read: None,
        renewals: Vec::new(),
        checks: Vec::new(),
        lease_over: None,
        learned: None,
        freezes: Vec::new(),
        hangs: Vec::new(),
        period: None,
        skipped: None,
        stopped: None,
        released: None,
        leaked: None,
        cuts: Vec::new(),
        delays: Vec::new(),
        clocks: Vec::new(),
        sent: None,
        answered: None,
        crashed: None,
        gave_up: None,
        turn: None,
        done: NEVER,
        over: NEVER,
        lost: None,
    }
}

/// The turns with the lock.
pub fn turns(trace: &Trace) -> Vec<Turn> {
    let mut turns: Vec<Turn> = Vec::new();
    for (event, Event { at, kind, .. }) in trace.events.iter().enumerate() {
        let (client, token) = match *kind {
            EventKind::Granted { client, token } => (client, token),
            EventKind::Remembered { client } => (client, None),
            EventKind::Ended { client, why } => {
                let open = |turn: &&mut Turn| turn.client == client && turn.span.to == NEVER;
                if let Some(turn) = turns.iter_mut().rev().find(open) {
                    (turn.span.to, turn.lease_over, turn.why) = (*at, *at, Some(why));
                }
                continue;
            }
            _ => continue,
        };
        let span = Interval { from: *at, to: NEVER };
        turns.push(Turn { client, token, event, span, lease_over: NEVER, why: None, servers: 0 });
    }
    turns
}

/// The keys on the servers.
pub fn keys(trace: &Trace) -> Vec<ServerKey> {
    let key = |span: Span| match span.kind {
        SpanKind::Key(server) => {
            // What lasts to the end of the run goes on after it.
            let to = if span.to == trace.end { NEVER } else { span.to };
            Some(ServerKey { server, client: span.client, span: Interval { from: span.from, to } })
        }
        _ => None,
    };
    trace.spans().into_iter().filter_map(key).collect()
}

/// What happened to the lock service.
pub fn service_faults(trace: &Trace) -> Vec<ServiceFault> {
    let mut service_faults: Vec<ServiceFault> = Vec::new();
    let is_open_outage =
        |it: &ServiceFault| it.kind == ServiceFaultKind::Outage && it.span.to == NEVER;
    for Event { at, actor, kind, .. } in &trace.events {
        let Node::Server(server) = *actor else {
            continue;
        };
        let (kind, to) = match *kind {
            EventKind::LeaderLost => (ServiceFaultKind::Leaderless, NEVER),
            // Outages that overlap end together.
            EventKind::OutageBegan { .. } if service_faults.iter().any(is_open_outage) => continue,
            EventKind::OutageBegan { .. } => (ServiceFaultKind::Outage, NEVER),
            EventKind::Ended { why: Ended::Revoked, .. } => (ServiceFaultKind::Revoked, *at),
            EventKind::LeaderElected | EventKind::OutageEnded => {
                let ends = if *kind == EventKind::OutageEnded {
                    ServiceFaultKind::Outage
                } else {
                    ServiceFaultKind::Leaderless
                };
                if let Some(fault) = service_faults.iter_mut().rfind(|fault| fault.kind == ends) {
                    fault.span.to = *at;
                }
                continue;
            }
            EventKind::Promoted { .. } => (ServiceFaultKind::Promoted, *at),
            EventKind::Jumped { .. } => (ServiceFaultKind::ClockJumped, *at),
            EventKind::Slewed { rate, .. } => (ServiceFaultKind::ClockSlewed(rate), *at),
            EventKind::ServerDown { down } => {
                (ServiceFaultKind::Restarted, down.map_or(NEVER, |down| *at + down))
            }
            _ => continue,
        };
        service_faults.push(ServiceFault { kind, server, span: Interval { from: *at, to } });
    }
    service_faults
}

/// When the last thing happens that is worth a look.
pub fn end(trace: &Trace, scenario: Scenario) -> Time {
    let counts = |event: &&Event| is_worth_a_look(&event.kind);
    let last = trace.events.iter().rfind(counts).map_or(Time::ZERO, |event| event.at);
    // A cut that the scenario is about is shown to its end.
    let shows_cut = scenario == Scenario::Partition;
    let cuts = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::CutOff { server: None, length: Some(length) } if shows_cut => {
            Some(event.at + length)
        }
        _ => None,
    });
    let end = cuts.chain([last, SHORTEST]).max().unwrap_or(SHORTEST);
    // A lock that stays with an idle holder is shown for longer than a lease.
    let is_stranded = !trace.setup.profile().expires()
        || trace
            .events
            .iter()
            .any(|it| matches!(it.kind, EventKind::Hung | EventKind::ReleaseFailed { .. }));
    let is_scheduled = trace.setup.workload.kind().is_scheduled();
    if trace.outcome.ending == Ending::Deadlock && is_stranded && !is_scheduled {
        return end.max(trace.end);
    }
    if trace.outcome.waiting.is_empty() { end } else { end + end.since(Time::ZERO) * 3 / 20 }
}

/// Whether a picture has to show when an event happens. Clients that ask again and again, and a
/// service that cleans up, can go on for long after the story is over.
fn is_worth_a_look(kind: &EventKind) -> bool {
    !matches!(
        kind,
        EventKind::Asked
            | EventKind::Refused { .. }
            | EventKind::Extended { .. }
            | EventKind::PromiseOver
            | EventKind::InDoubt
            | EventKind::BackInTouch
            | EventKind::Finished
            | EventKind::KeepsAsking { .. }
            | EventKind::WaiterGone { .. }
            | EventKind::NothingToRelease { .. }
            | EventKind::KeySet { .. }
            | EventKind::KeyGone { .. }
            | EventKind::ServerUp
            | EventKind::SteppedDown { .. }
            | EventKind::Reconnected { .. }
    )
}
