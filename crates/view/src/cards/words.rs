//! The two phrases on a client's card: what it believes or has done, and what it does now.

use locksim_analysis::snapshot::{Belief, ClientState, Exit, Snapshot, StorageState, UpdateResult};
use locksim_model::activity::{Activity, Blocker};
use locksim_model::event::{AbortReason, SkipReason};
use locksim_model::{ClientId, Duration, Generation, WorkloadKind};

use super::Emphasis::{Alert, Quiet, Strong};
use super::{Phrase, format_short};

/// Says what a client believes about the lock, or else what has become of its work.
pub(super) fn headline(
    client: &ClientState,
    snapshot: &Snapshot,
    workload: WorkloadKind,
) -> Phrase {
    let is_holder = snapshot.service.live_holder() == Some(client.id);
    let StorageState { lines, lost_lines, .. } = &snapshot.storage;
    let has_written = lines.contains(&client.id) || lost_lines.contains(&client.id);
    match (client.belief, &client.result) {
        // Two cards with the same words show split brain.
        (Some(Belief::Holds), _) if workload.is_leader() => Strong.of("“I am the leader.”"),
        (Some(Belief::WronglyHolds), _) if workload.is_leader() => Alert.of("“I am the leader.”"),
        (Some(Belief::Holds), _) => Strong.of("“I hold the lock.”"),
        (Some(Belief::WronglyHolds), _) => Alert.of("“I still hold it.”"),
        (Some(Belief::HasLost), _) => Strong.of("“I lost the lock.”"),
        (None, _) if workload.is_leader() && client.exit.is_some() => Strong.of("does not lead"),
        (None, Some(result)) => match workload {
            WorkloadKind::Update => update_result(client, result),
            WorkloadKind::Cron => job_result(result),
            WorkloadKind::Leader => leader_result(result),
        },
        // An earlier attempt has written.
        (None, None) if !workload.repeats() && has_written => Strong.of("wrote its copy"),
        (None, None) if client.exit.is_some() && workload.is_scheduled() => {
            Strong.of("runs no job")
        }
        (None, None) if client.exit.is_some() => Strong.of("never wrote"),
        (None, None) if is_holder => Quiet.of("not yet notified"),
        (None, None) if client.generation != Generation::FIRST && client.job.is_none() => {
            Strong.of("has restarted")
        }
        (None, None) if workload.is_leader() => Quiet.of("does not lead"),
        (None, None) => Quiet.of("has no lock"),
    }
}

fn update_result(client: &ClientState, result: &UpdateResult) -> Phrase {
    let is_stale = client.copy.as_ref().is_some_and(|copy| copy.is_stale);
    match result {
        UpdateResult::Sent => Strong.of("sent its copy"),
        UpdateResult::Accepted { had_lock: true, .. } => Strong.of("wrote its copy"),
        UpdateResult::Accepted { .. } if is_stale => Alert.of("wrote too late"),
        UpdateResult::Accepted { .. } => Alert.of("wrote with no lock"),
        UpdateResult::Rejected => Strong.of("write rejected"),
        UpdateResult::Aborted(reason) => abort(*reason, "aborted its work"),
        UpdateResult::Skipped(_) => Quiet.of("has no lock"),
    }
}

fn job_result(result: &UpdateResult) -> Phrase {
    match result {
        UpdateResult::Accepted { is_duplicate: true, .. } => Alert.of("sent a duplicate"),
        UpdateResult::Accepted { had_lock: false, .. } => Alert.of("sent with no lock"),
        UpdateResult::Sent | UpdateResult::Accepted { .. } => Strong.of("sent the email"),
        UpdateResult::Rejected => Strong.of("email rejected"),
        UpdateResult::Aborted(reason) => abort(*reason, "aborted its job"),
        UpdateResult::Skipped(SkipReason::ServiceUnavailable) => Strong.of("could not lock"),
        UpdateResult::Skipped(_) => Strong.of("skipped the job"),
    }
}

fn leader_result(result: &UpdateResult) -> Phrase {
    match result {
        UpdateResult::Rejected => Strong.of("write rejected"),
        UpdateResult::Aborted(reason) => abort(*reason, "stepped down"),
        UpdateResult::Sent | UpdateResult::Accepted { .. } | UpdateResult::Skipped(_) => {
            Strong.of("no longer leads")
        }
    }
}

/// Says why a client has given up. `stopped` are the words for a holder that stops its work.
fn abort(reason: AbortReason, stopped: &str) -> Phrase {
    Strong.of(match reason {
        AbortReason::LeaseCheckFailed => "lease check failed",
        AbortReason::LockLost | AbortReason::SessionSuspended | AbortReason::SteppedDown => stopped,
        AbortReason::SessionEnded | AbortReason::AttemptsExhausted | AbortReason::RequestFailed => {
            "gave up waiting"
        }
        AbortReason::StorageTimeout => "got no reply",
    })
}

/// Says what a client does or, once it has finished, what follows from its work.
pub(super) fn status(client: &ClientState, snapshot: &Snapshot, workload: WorkloadKind) -> Phrase {
    match (client.exit, client.activity) {
        (Some(Exit::Shutdown), _) => Strong.of("shut down"),
        (Some(Exit::Crash), _) | (None, Activity::Dead) => Strong.of("crashed"),
        (None, Activity::Paused) => Strong.of("paused"),
        (None, Activity::Hung) => Strong.of("hangs"),
        (None, Activity::Waiting(blocker)) => wait(client.id, blocker, snapshot),
        (None, Activity::Reading) => Quiet.of("reads the file"),
        (None, Activity::Working) if client.result.is_none() => work(client),
        (None, Activity::Writing) => match client.result {
            Some(UpdateResult::Accepted { .. }) if !workload.repeats() => {
                consequence(client, snapshot)
            }
            Some(UpdateResult::Accepted { .. } | UpdateResult::Rejected) => {
                Quiet.of("awaits the reply")
            }
            _ if workload.is_scheduled() => Quiet.of("sends the email"),
            _ => Quiet.of("sends its copy"),
        },
        (None, Activity::DeferringRelease) => Quiet.of("defers its release"),
        (None, Activity::Working) if workload.is_leader() && client.belief.is_some() => {
            work(client)
        }
        (None, Activity::Releasing | Activity::Working) => Quiet.of("sends its release"),
        (None, Activity::Leaking) => Alert.of("failed to release"),
        (None, Activity::Idle) => match workload {
            WorkloadKind::Update => consequence(client, snapshot),
            WorkloadKind::Cron => Quiet.of("awaits its timer"),
            WorkloadKind::Leader if client.result.is_some() => Quiet.of("is no candidate"),
            WorkloadKind::Leader => Quiet.of("has not started"),
        },
    }
}

fn work(client: &ClientState) -> Phrase {
    Quiet.of(match (client.job, (client.activity_duration.as_millis() + 500) / 1_000) {
        (Some(job), _) => format!("runs job {job}"),
        (None, 0 | 1) => "edits its copy".into(),
        (None, seconds) => format!("editing for {}", format_short(Duration::from_secs(seconds))),
    })
}

fn wait(waiter: ClientId, blocker: Blocker, snapshot: &Snapshot) -> Phrase {
    match blocker {
        Blocker::Holder(holder) if holder == waiter && snapshot.service.is_holder_replaced => {
            Quiet.of("awaits its old lock")
        }
        Blocker::Holder(holder) if holder == waiter => Quiet.of("is blocked by itself"),
        Blocker::Holder(holder) => Quiet.of(format!("waits for {holder}")),
        Blocker::OwnPause => Strong.of("paused"),
        Blocker::OwnFault | Blocker::LockDelay => Quiet.of("waits for the lock"),
        Blocker::Outage => Quiet.of("cannot get through"),
        Blocker::SplitVote => Quiet.of("lacks a majority"),
        Blocker::HungRequest => Quiet.of("its request hangs"),
        // A waiter that polls alternates between these two, which would flicker.
        Blocker::MessageInFlight | Blocker::NextPoll => Quiet.of("asks for the lock"),
    }
}

/// Says what follows from a client's single update.
fn consequence(client: &ClientState, snapshot: &Snapshot) -> Phrase {
    let is_holder = snapshot.service.live_holder() == Some(client.id);
    match &client.result {
        // A previous process has completed the update.
        None if snapshot.storage.lost_lines.contains(&client.id) => Alert.of("its line is lost"),
        None if snapshot.storage.lines.contains(&client.id) => Quiet.of("its line is in the file"),
        None => Quiet.of("has not started"),
        Some(UpdateResult::Sent) => Quiet.of("awaits no reply"),
        Some(UpdateResult::Aborted(_)) if is_holder => Quiet.of("unaware of its lock"),
        Some(UpdateResult::Rejected | UpdateResult::Aborted(_) | UpdateResult::Skipped(_)) => {
            Quiet.of("must try again")
        }
        Some(UpdateResult::Accepted { overwritten, .. }) => match overwritten[..] {
            _ if snapshot.storage.lost_lines.contains(&client.id) => Alert.of("its line is lost"),
            [] => Quiet.of("its line is in the file"),
            [other] => Alert.of(format!("overwrote {other}’s line")),
            [..] => Alert.of(format!("overwrote {} lines", overwritten.len())),
        },
    }
}
