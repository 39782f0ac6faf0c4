//! Labels for the lanes of the two servers in a failover.

use locksim_analysis::run::{Failover, FailoverEffect};
use locksim_model::{ClientId, Duration, ServiceKind};

use super::{LabelVariants, label_variants};
use crate::text::names::server_software_name;

/// Returns the names of the row that fails and of the row that takes over, from the longest pair to
/// the shortest.
pub fn failover_rows(failover: &Failover, service: ServiceKind) -> Vec<[String; 2]> {
    let named = |role| format!("{} {role}", server_software_name(service));
    match failover.is_election {
        true => vec![
            [named("leader"), "rest of cluster".into()],
            ["leader", "rest of cluster"].map(String::from),
            ["Leader", "Others"].map(String::from),
        ],
        false => vec![["primary", "replica"].map(named), ["Primary", "Replica"].map(String::from)],
    }
}

/// Labels the message that copies the holder's lock to the server that takes over.
pub fn replication(failover: &Failover) -> LabelVariants {
    match failover.holder {
        None => Vec::new(),
        Some((_, FailoverEffect::NotReplicated)) => {
            label_variants(["the copy never reaches the replica", "the copy never arrives"])
        }
        Some(_) if failover.is_election => {
            label_variants(["copied to a majority before the reply", "copied first", "copied"])
        }
        Some(_) => label_variants(["copied to the replica", "copied"]),
    }
}

/// Labels a short interval that the time axis magnifies.
pub fn magnified(duration: Duration) -> LabelVariants {
    let duration = format!("{} ms", (duration.as_micros() + 500) / 1_000);
    vec![format!("{duration}, magnified"), duration]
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
/// `is_election` means that the row stands for the other servers while they elect a leader.
pub fn replicated_lock(client: ClientId, is_election: bool) -> LabelVariants {
    let election = is_election.then(|| {
        [format!("keeps {client}’s lock and elects a new leader"), format!("keeps {client}’s lock")]
    });
    let others = [format!("has {client}’s lock"), format!("{client}’s lock"), client.to_string()];
    election.into_iter().flatten().chain(others).collect()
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
