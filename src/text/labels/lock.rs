//! The labels in the lane of the lock.

use super::{Forms, forms};
use crate::analysis::Run;
use crate::analysis::run::{Casualty, NEVER, Overlap, ServiceFault, ServiceFaultKind, Turn};
use crate::sim::{ClientId, Duration, Setup, WorkloadKind};
use crate::text::names::{clients, server_name, service_name};
use crate::text::phrases::{about, number, seconds};

/// A lock that nobody gets during the lock-delay.
pub fn held_back(length: Duration) -> Forms {
    let length = seconds(length);
    vec![
        format!("held back for {length}: nobody gets it"),
        format!("held back for {length}"),
        "held back".into(),
    ]
}

/// A turn with the lock, which was renewed so many times.
///
/// Shorter forms leave out the lease first, because the sentence above the picture has it too.
pub fn turn(run: &Run, turn: &Turn, renewals: usize) -> Forms {
    let client = turn.client;
    let lease = run.setup().granted_lease().finite();
    let lease = lease.map_or("no expiry".into(), |it| format!("lease of {}", seconds(it)));
    let mut words = Vec::new();
    let full = match run.checked_token(turn) {
        Some(token) => format!("{client}, token {token}, {lease}"),
        None => format!("{client}, {lease}"),
    };
    match renewals {
        0 => {}
        1 => words.push(format!("{full}, renewed once")),
        _ => words.push(format!("{full}, renewed {renewals} times")),
    }
    if renewals > 0 {
        words.push(format!("{client}, renewed"));
    }
    words.push(full);
    if let Some(token) = run.checked_token(turn) {
        words.extend([format!("{client}, token {token}"), format!("{client}, {token}")]);
    }
    words.push(client.to_string());
    words
}

/// What happens to the lock service.
pub fn service_fault(run: &Run, fault: &ServiceFault) -> Forms {
    let at = fault.span.from;
    let casualty = run.casualty(at);
    let server = server_name(fault.server, run.setup());
    let service = service_name(run.setup().service.kind());
    let effect = |left: &str| match (casualty, run.servers()) {
        (Some(Casualty { client, servers_left }), Some(servers)) => {
            format!(": {client} has{left} {servers_left} of {servers}")
        }
        (Some(Casualty { client, .. }), None) => format!(": {client}’s lock is gone"),
        (None, _) => String::new(),
    };
    let effects = [effect(" only"), effect("")];

    match fault.kind {
        ServiceFaultKind::ClockJumped => vec![
            format!("the clock of {server} jumps ahead{}", effects[0]),
            format!("one server’s clock jumps{}", effects[1]),
            format!("clock jumps{}", effects[1]),
            "clock jumps".into(),
        ],
        ServiceFaultKind::ClockSlewed(_) => {
            vec![format!("the clock of {server} runs fast"), "clock runs fast".into()]
        }
        ServiceFaultKind::Promoted if let Some(client) = run.left_behind(at) => vec![
            format!("failover: {client} still talks to the old server"),
            format!("failover, but not for {client}"),
            "failover".into(),
        ],
        ServiceFaultKind::Promoted => match casualty {
            Some(Casualty { client, .. }) => vec![
                format!("failover: the new server has never heard of {client}"),
                format!("failover: {client}’s lock is gone"),
                "failover".into(),
            ],
            None => {
                vec![format!("failover: a replica of {service} takes over"), "failover".into()]
            }
        },
        ServiceFaultKind::Leaderless if fault.span.to == NEVER => forms(["no leader"]),
        ServiceFaultKind::Leaderless => {
            vec![format!("no leader for {}", seconds(fault.span.length())), "no leader".into()]
        }
        ServiceFaultKind::Outage if fault.span.to == NEVER => {
            vec![format!("{service} is down"), "down".into()]
        }
        ServiceFaultKind::Outage => vec![
            format!("{service} is down for {}", seconds(fault.span.length())),
            format!("{service} is down"),
            "down".into(),
        ],
        ServiceFaultKind::Revoked => forms(["the lock is taken away", "taken away"]),
        ServiceFaultKind::Restarted => vec![
            format!("{server} restarts and forgets{}", effects[0]),
            format!("{server} restarts{}", effects[1]),
            format!("{server} restarts"),
            "restart".into(),
        ],
    }
}

/// Two clients that may rely on the lock at once.
pub fn overlap(overlap: &Overlap, setup: &Setup) -> Forms {
    let what = if setup.profile().has_lease() { "a lease" } else { "the lock" };
    let names = clients(&overlap.clients);
    vec![
        format!("{names} both have {what}"),
        format!("both have {what}"),
        "both have it".into(),
        "both".into(),
    ]
}

/// A server that a client cannot reach.
pub fn unreachable(id: ClientId) -> Forms {
    vec![format!("{id} cannot reach it"), format!("{id} cut off")]
}

/// The keys with which a turn begins. The longest form has the lease.
pub fn majority(turn: &Turn, setup: &Setup) -> Forms {
    let (client, of) = (turn.client, format!("{} of {}", turn.servers, setup.servers()));
    let lease = seconds(setup.granted_lease());
    vec![
        format!("{client} has {of} servers, lease of {lease}"),
        format!("{client} has {of} servers"),
        format!("{client}: {of}"),
        client.to_string(),
    ]
}

/// Jobs or leaders that are at work at once.
pub fn at_work(overlap: &Overlap, workload: WorkloadKind) -> Forms {
    let (count, length) = (number(overlap.clients.len()), about(overlap.span.length()));
    let what = if workload.is_scheduled() { "jobs" } else { "leaders" };
    vec![
        format!("{count} {what} at once for {length}"),
        format!("{count} {what} at once"),
        format!("{count} {what}"),
        "at once".into(),
    ]
}
