//! Labels for the lanes of the two servers in a failover.

use locksim_analysis::run::{Failover, FailoverEffect};
use locksim_model::{ClientId, ServiceKind};

use super::{LabelVariants, label_variants};
use crate::text::names::{capitalize, server_software_name};

/// Returns the lane names of the server that fails and of the server that takes over.
pub fn failover_lanes(failover: &Failover, service: ServiceKind) -> [LabelVariants; 2] {
    let roles = if failover.is_election { ["leader", "follower"] } else { ["primary", "replica"] };
    roles.map(|role| vec![format!("{} {role}", server_software_name(service)), capitalize(role)])
}

/// Labels the server that fails, with whether it has replicated the current lock.
pub fn failed_server(failover: &Failover) -> LabelVariants {
    let mut variants = match failover.holder {
        None => Vec::new(),
        Some((client, _)) if failover.replication_lag.is_none() => vec![
            format!("fails with {client}’s lock, which is never replicated"),
            format!("fails with {client}’s lock"),
        ],
        Some((client, FailoverEffect::Preserved)) => vec![
            format!("fails after replicating {client}’s lock"),
            format!("fails; {client}’s lock is replicated"),
        ],
        Some((client, FailoverEffect::NotReplicated)) => vec![
            format!("fails before {client}’s lock reaches the replica"),
            format!("fails before replicating {client}’s lock"),
            format!("fails with {client}’s lock"),
        ],
        Some((client, FailoverEffect::CopyExpired)) => vec![
            format!("fails before replicating {client}’s renewal"),
            format!("fails with {client}’s lock"),
        ],
    };
    variants.push("fails".into());
    variants
}

/// Labels an old primary that keeps serving `client` after the replica has taken over.
pub fn old_primary(client: ClientId) -> LabelVariants {
    vec![
        format!("is replaced, but {client} still uses it"),
        format!("{client} still uses it"),
        "replaced".into(),
    ]
}

/// Labels a replica that takes over without the lock of `client`.
pub fn missing_lock(client: ClientId) -> LabelVariants {
    let specific =
        [format!("takes over without {client}’s lock"), format!("lacks {client}’s lock")];
    specific.into_iter().chain(label_variants(["no lock", "empty"])).collect()
}

/// Labels the copy of a client's lock on the server that takes over.
///
/// `is_elected` means that the server holds this copy while it is elected leader.
pub fn replicated_lock(client: ClientId, is_elected: bool) -> LabelVariants {
    let elected = is_elected.then(|| format!("knows {client}’s lock and becomes the new leader"));
    let others = [format!("knows {client}’s lock"), format!("{client}’s lock"), client.to_string()];
    elected.into_iter().chain(others).collect()
}

/// Labels the first tenure that a new primary grants after it has lost a lock. `holder` has the
/// tenure's ordinary variants.
pub fn grant_after_failover(holder: LabelVariants) -> LabelVariants {
    let longest = holder.first().map(|text| {
        [
            format!("as the new primary, grants the lock to {text}"),
            format!("grants the lock to {text}"),
            format!("grants it to {text}"),
        ]
    });
    longest.into_iter().flatten().chain(holder).collect()
}
