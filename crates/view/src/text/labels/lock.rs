//! Labels for the lock service lane.

use locksim_analysis::Run;
use locksim_analysis::run::{NEVER, Overlap, ServiceFault, ServiceFaultKind, Tenure};
use locksim_model::causes::{EndingFault, FailedMessages};
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::fact::LeaseOrigin;
use locksim_model::protocol::Protocol;
use locksim_model::{ClientId, Duration, FaultKind, Route, WorkloadKind};

use super::{LabelVariants, label_variants};
use crate::text::names::{backend_name, join_clients, server_name, service_name};
use crate::text::phrases::{format_approx, format_duration, spell_number};

/// Labels the lock-delay, during which no client can acquire the lock.
pub fn lock_delay(duration: Duration) -> LabelVariants {
    let duration = format_duration(duration);
    vec![
        format!("{duration} lock-delay: nobody can acquire it"),
        format!("{duration} lock-delay"),
        "lock-delay".into(),
    ]
}

/// Labels the interval in which a client holds the lock and renews it `renewals` times.
pub fn tenure(run: &Run, tenure: &Tenure, renewals: usize) -> LabelVariants {
    let client = tenure.client;
    let token = run.setup().check.checked_token(tenure.token).map(|token| format!("token {token}"));
    let parts = [Some(client.to_string()), token, lease_text(run, tenure)];
    let full = parts.into_iter().flatten().collect::<Vec<String>>().join(", ");
    let mut variants = Vec::new();
    match renewals {
        0 => {}
        1 => variants.push(format!("{full}, renewed once")),
        _ => variants.push(format!("{full}, renewed {renewals} times")),
    }
    if renewals > 0 {
        variants.extend([format!("{full}, renewed"), format!("{client}, renewed")]);
    }
    variants.push(if full == client.to_string() { format!("{client}’s lock") } else { full });
    if let Some(token) = run.setup().check.checked_token(tenure.token) {
        variants.extend([format!("{client}, token {token}"), format!("{client}, {token}")]);
    }
    if let Some(lease) = run.setup().profile().lease()
        && tenure.end_reason == Some(LockEndReason::Expired)
        && tenure.ending_fault().is_none()
    {
        variants.push(format!("{client}, {}", format_duration(lease)));
    }
    variants.push(client.to_string());
    variants
}

/// Labels a lock service fault and its effect on the holder.
pub fn service_fault(run: &Run, fault: &ServiceFault) -> LabelVariants {
    let displaced = run.displaced_holder(fault.event).map(|holder| holder.client);
    let server = server_name(fault.server, run.setup());
    let service = service_name(run.setup().service.kind());
    let backend = backend_name(run.setup().service.kind());
    // The row of the majority shows the effect on a multi-server lock.
    let effect = match (displaced, run.multi_server_count()) {
        (Some(client), None) => format!(": {client}’s lock is lost"),
        _ if fault.removes_key => ": the key is gone".into(),
        _ => String::new(),
    };

    let is_immune = !matches!(run.setup().profile().protocol, Protocol::Keys(_))
        && run.tenure_at(fault.span.from).is_some_and(|tenure| tenure.end.is_some());
    match fault.kind {
        ServiceFaultKind::ClockJumped if is_immune => vec![
            format!("the wall clock on {server} jumps ahead, but the lock does not use it"),
            "the lock ignores a wall-clock jump".into(),
            "clock jumps: no effect".into(),
            "clock jumps".into(),
        ],
        ServiceFaultKind::ClockJumped => vec![
            format!("the clock on {server} jumps ahead{effect}"),
            format!("clock jumps{effect}"),
            "clock jumps".into(),
        ],
        ServiceFaultKind::ClockSlewed(_) => {
            vec![format!("the clock on {server} runs fast"), "clock runs fast".into()]
        }
        ServiceFaultKind::ReplicaPromoted if let Some(client) = fault.stranded_client => {
            vec![
                format!("failover: {client} still uses the old primary"),
                format!("failover, but not for {client}"),
                "failover".into(),
            ]
        }
        ServiceFaultKind::ReplicaPromoted => match displaced {
            Some(client) => vec![
                format!("failover: the new primary never saw {client}’s lock"),
                format!("failover: {client}’s lock is lost"),
                "failover".into(),
            ],
            None => {
                vec![format!("failover: the {service} replica takes over"), "failover".into()]
            }
        },
        ServiceFaultKind::Leaderless if fault.span.to == NEVER => label_variants(["no leader"]),
        ServiceFaultKind::Leaderless => {
            let duration = format_duration(fault.span.duration());
            vec![
                format!("failover: another server takes over after {duration}"),
                format!("{duration} failover"),
                "failover".into(),
            ]
        }
        ServiceFaultKind::Outage if fault.span.to == NEVER => {
            vec![format!("{backend} is down"), "down".into()]
        }
        ServiceFaultKind::Outage => vec![
            format!("{backend} is down for {}", format_duration(fault.span.duration())),
            format!("{backend} is down"),
            "down".into(),
        ],
        ServiceFaultKind::Revoked => vec![
            displaced.map_or("the lock is revoked".into(), |holder| {
                format!("{holder}’s lock is revoked")
            }),
            "revoked".into(),
        ],
        ServiceFaultKind::Restarted if fault.span.to == NEVER => {
            vec![format!("{server} crashes{effect}"), format!("{server} crashes"), "crash".into()]
        }
        ServiceFaultKind::Restarted => vec![
            format!("{server} restarts empty{effect}"),
            format!("{server} restarts empty"),
            format!("{server} restarts"),
            "restart".into(),
        ],
    }
}

/// Labels an interval in which two clients both have a valid lease, both hold the lock, or both
/// rely on a lock that one of them has lost.
pub fn overlap(overlap: &Overlap, run: &Run) -> LabelVariants {
    // The service has at most one holder, whatever the clients' own clocks say about their leases.
    let claims: &[&str] = if run.setup().profile().has_lease() {
        &["think they hold the lock", "think they hold it", "claim the lock", "claim it"]
    } else if run.stale_holder().is_some() {
        &["rely on the lock"]
    } else {
        &["hold the lock"]
    };
    let mut variants = vec![format!("{} both {}", join_clients(&overlap.clients), claims[0])];
    variants.extend(claims.iter().map(|claim| format!("both {claim}")));
    variants.extend(["two holders".into(), "2 holders".into()]);
    variants
}

/// Labels the time in which the lock is free, but `waiter` has not asked for it again yet.
pub fn free_until_poll(waiter: ClientId) -> LabelVariants {
    vec![format!("free until {waiter} polls again"), format!("until {waiter} polls")]
}

/// Labels a lock key that a client has set on one server.
pub fn server_key(client: ClientId) -> LabelVariants {
    vec![format!("{client}’s key"), client.to_string()]
}

/// Labels the time that was left on a lease when its holder released or lost the lock.
/// `shows_deadline` means that the label is next to a mark at the end of the lease.
///
/// Every variant names the client, because the label can follow the bar of a later holder.
pub fn unused_lease(client: ClientId, shows_deadline: bool) -> LabelVariants {
    if shows_deadline {
        vec![
            format!("{client}’s lease would expire here"),
            format!("{client}’s unused lease"),
            format!("{client}’s lease"),
        ]
    } else {
        vec![
            format!("{client}’s lease would expire later"),
            format!("{client}’s unused lease"),
            format!("{client}’s lease →"),
        ]
    }
}

/// Labels the end of a tenure, unless the label of a fault says why it ends.
pub fn tenure_end(run: &Run, tenure: &Tenure) -> Option<LabelVariants> {
    let is_lagging = run.multi_server_count().is_none()
        && tenure.span.to.since(tenure.lease_expired_at) > run.setup().max_latency() * 2;
    let is_lost_release = |streak: &FailedMessages| {
        (streak.header.topic, streak.header.route)
            == (MessageTopic::Release, Route::ToService(None))
            && tenure.span.contains(streak.first)
    };
    Some(match (tenure.end_reason?, tenure.end?.fault) {
        (LockEndReason::Expired, None) => {
            let lease = format_duration(run.setup().profile().lease()?);
            let longest = if is_lagging {
                "expired, not yet removed".into()
            } else {
                format!("{lease} lease expired")
            };
            // The rows of a multi-server lock do not show its renewals.
            let is_renewed = run.multi_server_count().is_some()
                && matches!(tenure.end?.period?.lease.origin, LeaseOrigin::Renewal(_));
            let longest =
                if is_renewed { format!("expired {lease} after a renewal") } else { longest };
            vec![longest, "expired".into()]
        }
        (LockEndReason::Expired, Some(_)) => label_variants(["expired early"]),
        (LockEndReason::Released, _) if run.lost_messages(tenure.client).any(is_lost_release) => {
            label_variants(["released on a retry", "released late"])
        }
        (LockEndReason::Released, _) => label_variants(["released"]),
        (LockEndReason::StateLost, Some(EndingFault::Removal(fault)))
            if [FaultKind::RefusingOutage, FaultKind::DroppingOutage]
                .contains(&run.trace.causes[fault].fault.kind) =>
        {
            label_variants(["lost as the connection is reset", "connection reset", "lock lost"])
        }
        (LockEndReason::StateLost, Some(EndingFault::Removal(fault)))
            if run.trace.causes[fault].is_outage() =>
        {
            label_variants(["the lock is lost in the restart", "lock lost"])
        }
        (LockEndReason::Disconnected, _) => {
            label_variants(["freed as the connection closes", "connection closes", "disconnected"])
        }
        (LockEndReason::NodeFailed, _) => {
            label_variants(["ended by the node’s health check", "node failed"])
        }
        (LockEndReason::Deleted { by }, _) => vec![format!("deleted by {by}"), "deleted".into()],
        (
            LockEndReason::Revoked | LockEndReason::StateLost | LockEndReason::ConnectionReused,
            _,
        ) => return None,
    })
}

/// Returns the lease part of a holder's label, such as "5 s lease". Returns `None` if the diagram
/// does not draw the full lease, because that text would be misleading on a shorter bar.
fn lease_text(run: &Run, tenure: &Tenure) -> Option<String> {
    let Some(lease) = run.setup().profile().lease() else { return Some("no expiry".into()) };
    let shows_full_lease = tenure.span.duration() >= lease * 9 / 10
        || run.unused_lease().is_some_and(|(first, _)| first == tenure);
    if !shows_full_lease {
        return None;
    }
    Some(format!("{} lease", format_duration(lease)))
}

/// Labels an interval in which several jobs or leaders are active at the same time.
pub fn work_overlap(overlap: &Overlap, workload: WorkloadKind, is_over: bool) -> LabelVariants {
    let count = spell_number(overlap.clients.len());
    let duration = format_approx(overlap.span.duration());
    let what = if workload.is_scheduled() { "jobs" } else { "leaders" };
    let mut variants = vec![
        format!("{count} {what} overlap"),
        format!("{count} {what}"),
        format!("{} {what}", overlap.clients.len()),
    ];
    if is_over {
        variants.insert(0, format!("{count} {what} overlap for {duration}"));
    }
    variants
}
