//! Describes what fails to happen.

use locksim_analysis::annotation::OmissionKind;
use locksim_model::activity::{Activity, Blocker};
use locksim_model::causes::{Denial, FailedMessages};
use locksim_model::event::MessageTopic;
use locksim_model::fact::{MessageFate, MessageHeader};
use locksim_model::protocol::Transport;
use locksim_model::{Duration, FaultKind, Trace};

use crate::text::faults::{fault_noun, message_name};
use crate::text::names::{capitalize, format_instant};

/// Returns the line of the log for something that fails to happen.
pub fn describe_omission(omission: OmissionKind, trace: &Trace) -> String {
    match omission {
        OmissionKind::Messages(streak) => describe_streak(streak, trace),
        OmissionKind::LossReport(client) => format!(
            "{client}’s renewal is denied, but its library keeps retrying and does not tell {client}."
        ),
        OmissionKind::Grant(Denial { client, blocker: Blocker::Holder(holder), .. }) => format!(
            "{client}’s request arrives while {holder} holds the lock, so it is not granted."
        ),
        OmissionKind::Grant(Denial { client, .. }) => format!(
            "{client}’s request arrives while the lock is unavailable, so it is not granted."
        ),
        OmissionKind::HungRequest(client, until) => format!(
            "Client {client} could acquire the lock now, but its last request hangs until {}.",
            format_instant(until)
        ),
        OmissionKind::NextPoll(client, until) => format!(
            "Client {client} could acquire the lock now, but does not ask before {}.",
            format_instant(until)
        ),
        OmissionKind::Jobs { first, last: None } => {
            format!("Job {first} is missed, as every later job will be.")
        }
        OmissionKind::Jobs { first, last: Some(last) } if first == last => {
            format!("Job {first} is missed: its email is never delivered.")
        }
        OmissionKind::Jobs { first, last: Some(last) } => format!(
            "Job {first} is missed, as every job up to job {last} will be: their emails are never delivered."
        ),
    }
}

fn describe_streak(streak: FailedMessages, trace: &Trace) -> String {
    let MessageHeader { client, route, topic, .. } = streak.header;
    let kind = trace.causes[streak.fault].fault.kind;
    // What stands for the release of a crashed client is the end of its connection, which can fail at
    // the very instant of the crash.
    let is_dead = (trace.causes.activity_before(client, streak.first + Duration::from_micros(1)))
        .is_some_and(|last| last.activity == Activity::Dead);
    let message = if is_dead && topic == MessageTopic::Release && !trace.setup.profile().has_lease()
    {
        format!("The packet that closes {client}’s connection")
    } else {
        capitalize(&message_name(client, route, topic, &trace.setup))
    };
    let fault = fault_noun(kind);

    let fate = match streak.fate {
        MessageFate::Unsent => {
            return format!("{message} is due, but {client} is paused and cannot send it.");
        }
        MessageFate::Delayed if kind == FaultKind::Delay => {
            return format!("{message} is held up in the network.");
        }
        MessageFate::Delayed => return format!("{message} is held up by the {fault}."),
        MessageFate::Retransmitted => {
            return format!(
                "{message} was lost in the {fault}, and TCP sends it again once its backoff is over."
            );
        }
        MessageFate::Dropped if kind == FaultKind::MessageLoss => {
            "is lost on the silent connection".into()
        }
        MessageFate::Dropped | MessageFate::Disconnected if kind == FaultKind::DroppingOutage => {
            "is lost on the silent connection".into()
        }
        MessageFate::Disconnected => "is held up for lack of a connection".into(),
        MessageFate::Unanswered if is_held_by_outage(streak, trace) => {
            format!("is left waiting by the {fault}")
        }
        MessageFate::Dropped | MessageFate::Unanswered => format!("is lost in the {fault}"),
        MessageFate::Refused => format!("is refused during the {fault}"),
        MessageFate::Misdirected => "is sent to the old primary".into(),
    };

    let repeats = if streak.is_repeated {
        format!(", and so is every later one until {}", format_instant(streak.last))
    } else {
        String::new()
    };
    format!("{message} {fate}{repeats}.")
}

/// Returns whether the messages of a streak wait for the end of an outage, instead of being lost.
fn is_held_by_outage(streak: FailedMessages, trace: &Trace) -> bool {
    streak.fate == MessageFate::Unanswered
        && trace.causes[streak.fault].fault.kind == FaultKind::Outage
        && trace.setup.client_connection().transport != Transport::Ideal
}
