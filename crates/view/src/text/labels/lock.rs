//! The labels in the lane of the lock.

use locksim_analysis::Run;
use locksim_analysis::run::{
    DisplacedHolder, NEVER, Overlap, ServiceFault, ServiceFaultKind, Tenure,
};
use locksim_model::{ClientId, Duration, LockEndReason, ServiceKind, Setup, WorkloadKind};

use super::{LabelVariants, label_variants};
use crate::text::names::{join_clients, server_name, service_name};
use crate::text::phrases::{format_approx, format_duration, spell_number};

/// A lock that nobody gets during the lock-delay.
pub fn lock_delay(length: Duration) -> LabelVariants {
    let length = format_duration(length);
    vec![
        format!("held back for {length}: nobody gets it"),
        format!("held back for {length}"),
        "held back".into(),
    ]
}

/// A turn with the lock, which was renewed so many times.
///
/// Shorter forms leave out the lease first, because the sentence above the picture has it too.
pub fn tenure(run: &Run, turn: &Tenure, renewals: usize) -> LabelVariants {
    let client = turn.client;
    let token = run.checked_token(turn).map(|token| format!("token {token}"));
    let parts = [Some(client.to_string()), token, lease_text(run, turn)];
    let full = parts.into_iter().flatten().collect::<Vec<String>>().join(", ");
    let mut words = Vec::new();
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
pub fn service_fault(run: &Run, fault: &ServiceFault) -> LabelVariants {
    let at = fault.span.from;
    let casualty = run.displaced_holder(at);
    let server = server_name(fault.server, run.setup());
    let service = service_name(run.setup().service.kind());
    let effect = |left: &str| match (casualty, run.multi_server_count()) {
        (Some(DisplacedHolder { client, servers_left }), Some(servers)) => {
            format!(": {client} has{left} {servers_left} of {servers}")
        }
        (Some(DisplacedHolder { client, .. }), None) => format!(": {client}’s lock is gone"),
        (None, _) => String::new(),
    };
    let effects = [effect(" only"), effect("")];

    match fault.kind {
        ServiceFaultKind::ClockJumped => vec![
            format!("the clock of {server} jumps ahead{}", effects[0]),
            format!("{server}’s clock jumps{}", effects[1]),
            format!("clock jumps{}", effects[1]),
            "clock jumps".into(),
        ],
        ServiceFaultKind::ClockSlewed(_) => {
            vec![format!("the clock of {server} runs fast"), "clock runs fast".into()]
        }
        ServiceFaultKind::ReplicaPromoted if let Some(client) = run.client_on_old_primary(at) => {
            vec![
                format!("failover: {client} still talks to the old server"),
                format!("failover, but not for {client}"),
                "failover".into(),
            ]
        }
        ServiceFaultKind::ReplicaPromoted => match casualty {
            Some(DisplacedHolder { client, .. }) => vec![
                format!("failover: the new server has never heard of {client}"),
                format!("failover: {client}’s lock is gone"),
                "failover".into(),
            ],
            None => {
                vec![format!("failover: a replica of {service} takes over"), "failover".into()]
            }
        },
        ServiceFaultKind::Leaderless if fault.span.to == NEVER => label_variants(["no leader"]),
        ServiceFaultKind::Leaderless => {
            let length = format_duration(fault.span.duration());
            vec![
                format!("failover: another server takes over after {length}"),
                format!("a failover of {length}"),
                "failover".into(),
            ]
        }
        ServiceFaultKind::Outage if fault.span.to == NEVER => {
            vec![format!("{service} is down"), "down".into()]
        }
        ServiceFaultKind::Outage => vec![
            format!("{service} is down for {}", format_duration(fault.span.duration())),
            format!("{service} is down"),
            "down".into(),
        ],
        ServiceFaultKind::Revoked => label_variants(["the lock is taken away", "taken away"]),
        ServiceFaultKind::Restarted => vec![
            format!("{server} restarts and forgets{}", effects[0]),
            format!("{server} restarts{}", effects[1]),
            format!("{server} restarts"),
            "restart".into(),
        ],
    }
}

/// Two clients that may rely on the lock at once.
pub fn overlap(overlap: &Overlap, setup: &Setup) -> LabelVariants {
    let what = if setup.profile().has_lease() { "a lease" } else { "the lock" };
    let names = join_clients(&overlap.clients);
    vec![
        format!("{names} both have {what}"),
        format!("both have {what}"),
        "both have it".into(),
        "both".into(),
    ]
}

/// A server that a client cannot reach.
pub fn unreachable_server(id: ClientId) -> LabelVariants {
    vec![format!("{id} cannot reach it"), format!("{id} cut off")]
}

/// The keys with which a turn begins.
pub fn quorum(run: &Run, turn: &Tenure) -> LabelVariants {
    let (client, of) = (turn.client, format!("{} of {}", turn.server_count, run.setup().servers()));
    let lease = lease_text(run, turn).map(|lease| format!("{client} has {of} servers, {lease}"));
    let others =
        [format!("{client} has {of} servers"), format!("{client}: {of}"), client.to_string()];
    lease.into_iter().chain(others).collect()
}

/// A key on one of several servers, while its client has no majority.
pub fn minority_key(client: ClientId) -> LabelVariants {
    vec![format!("{client}’s key"), client.to_string()]
}

/// The part of a lease that is left when its turn ends.
pub fn unused_lease(turn: &Tenure) -> LabelVariants {
    let client = turn.client;
    match turn.end_reason {
        Some(LockEndReason::Released) => vec![
            format!("{client} gave the rest of its lease back"),
            format!("unused rest of {client}’s lease"),
            "unused lease".into(),
            "unused".into(),
        ],
        _ => vec![format!("the rest of {client}’s lease"), format!("rest of {client}’s lease")],
    }
}

/// A lock service that is down, and whose lock it keeps meanwhile.
pub fn outage(run: &Run, fault: &ServiceFault) -> LabelVariants {
    let is_kept = |turn: &&Tenure| turn.span.to >= fault.span.to && fault.span.to != NEVER;
    let holder = run.tenure_at(fault.span.from).filter(is_kept).map(|turn| turn.client);
    let kept =
        holder.map(|it| [format!("down, but it keeps {it}’s lock"), format!("keeps {it}’s lock")]);
    kept.into_iter().flatten().chain(label_variants(["down"])).collect()
}

/// The time from the end of a lease until the service ends the lock.
pub fn expiry_lag(service: ServiceKind) -> LabelVariants {
    vec![format!("{} notices late", service_name(service))]
}

/// The lease of a turn, if the picture shows its whole length. On a shorter bar, it would mislead.
fn lease_text(run: &Run, turn: &Tenure) -> Option<String> {
    let Some(lease) = run.setup().granted_lease().finite() else { return Some("no expiry".into()) };
    let is_whole = turn.span.duration() >= lease * 9 / 10
        || run.unused_lease().is_some_and(|(first, _)| first == turn);
    is_whole.then(|| format!("lease of {}", format_duration(lease)))
}

/// Jobs or leaders that are at work at once.
pub fn work_overlap(overlap: &Overlap, workload: WorkloadKind) -> LabelVariants {
    let (count, length) =
        (spell_number(overlap.clients.len()), format_approx(overlap.span.duration()));
    let what = if workload.is_scheduled() { "jobs" } else { "leaders" };
    vec![
        format!("{count} {what} at once for {length}"),
        format!("{count} {what} at once"),
        format!("{count} {what}"),
        "at once".into(),
    ]
}
