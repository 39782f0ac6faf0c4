//! The captions about a pause that the reader ends. None of them says how long it lasts, or what follows it.

use locksim_analysis::Run;
use locksim_model::{ClientId, RenewalPolicy, Setup, Time};

use super::service_text;

/// Why the clock of a live pause stops.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ClockStopReason {
    /// No client but A has anything left to do.
    OthersFinished,
    /// Client A keeps the lock however long it pauses.
    NothingExpires,
    /// Another client has not finished by the end of the stand-in's pause.
    Limit,
}

/// Says what client A has done when it pauses at `at`.
pub fn start_caption(run: &Run, at: Time) -> String {
    let attempt = run.attempt_at(ClientId::A, at);
    let is_past = |time: Option<Time>| time.is_some_and(|time| time <= at);
    let done = if is_past(attempt.write_sent_at) {
        "has sent its write"
    } else if is_past(attempt.lease_checks.first().copied()) {
        "has just checked its lock"
    } else if is_past(attempt.read_at) {
        "has added its line to its copy"
    } else if is_past(attempt.acquired_at) {
        "has acquired the lock"
    } else {
        "has yet to acquire the lock"
    };
    format!("Client A {done} and is now paused.")
}

/// Says why the lease of the paused `holder` drains.
pub fn draining_caption(holder: ClientId, setup: &Setup) -> String {
    match setup.clients[holder].renewal {
        RenewalPolicy::Never => "Its lease keeps running during the pause.".into(),
        RenewalPolicy::UntilWrite | RenewalPolicy::Always => {
            format!("While paused, {holder} cannot renew its lease.")
        }
    }
}

/// Says why the lease of a paused client expires.
pub fn expiry_caption(setup: &Setup) -> String {
    let profile = setup.profile();
    let judge = if profile.is_timed_by_waiters() {
        "a waiter"
    } else {
        service_text(setup.service.kind()).name
    };
    format!("The lease expires: {judge} cannot tell a paused client from a dead one.")
}

/// Describes a read without saying whether the copy will be stale.
pub fn read_caption(client: ClientId) -> String {
    format!("Client {client} reads the file and edits its copy.")
}

/// Says why the clock has stopped at `at`, and what to do.
pub fn stop_caption(run: &Run, at: Time, reason: ClockStopReason) -> String {
    let has_b_written = (run.accepted_writes.iter())
        .any(|accepted| accepted.at <= at && accepted.write.client == ClientId::B);
    let state = match reason {
        ClockStopReason::NothingExpires => "This lock never expires, however long A pauses",
        ClockStopReason::Limit => "The clock stops here, although another client has not finished",
        ClockStopReason::OthersFinished if run.first_attempts.len() > 2 => {
            "The other clients have nothing more to do"
        }
        ClockStopReason::OthersFinished if has_b_written => "Client B has written its line",
        ClockStopReason::OthersFinished => "Client B has given up",
    };
    format!("{state}. Now resume A.")
}
