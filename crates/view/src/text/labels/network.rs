//! Labels for partitions and outages, and for the messages that are lost in them.

use locksim_analysis::Run;
use locksim_analysis::run::{Interval, NEVER, ServiceFault, Tenure};
use locksim_model::causes::FailedMessages;
use locksim_model::event::DisconnectionCause;
use locksim_model::fact::{MessageFate, MessageHeader, MessageTopic};
use locksim_model::protocol::Transport;
use locksim_model::{ClientId, Route, ServiceKind, Setup};

use super::LabelVariants;
use super::lock::service_fault;
use crate::text::names::backend_name;
use crate::text::phrases::format_duration;

/// Labels a partition between a client and the whole lock service.
pub fn partition(client: ClientId, service: ServiceKind, span: Interval) -> LabelVariants {
    let effect = format!("{client} cannot reach {}", backend_name(service));
    let mut variants = Vec::new();
    if span.to != NEVER {
        variants.push(format!("{effect} for {}", format_duration(span.duration())));
    }
    variants.extend([effect, format!("{client} is partitioned"), "partition".into()]);
    variants
}

/// Labels the time after an outage in which a client still has no working connection.
pub fn disconnection(client: ClientId, cause: DisconnectionCause) -> LabelVariants {
    match cause {
        DisconnectionCause::Backoff => {
            vec![format!("{client} waits to reconnect"), format!("{client}’s backoff")]
        }
        DisconnectionCause::Silence => {
            vec![format!("{client}’s connection stays silent"), "still silent".into()]
        }
    }
}

/// Labels a server that a client cannot reach.
pub fn unreachable_server(client: ClientId) -> LabelVariants {
    vec![format!("{client} cannot reach it"), format!("{client} isolated")]
}

/// Labels an outage or an election, naming the holder if its lock survives.
pub fn outage(run: &Run, fault: &ServiceFault) -> LabelVariants {
    let is_kept = |tenure: &&Tenure| tenure.span.to >= fault.span.to && fault.span.to != NEVER;
    let mut variants = service_fault(run, fault);
    if let Some(tenure) = run.tenure_at(fault.span.from).filter(is_kept) {
        variants.insert(0, format!("{}; {}’s lock remains", variants[0], tenure.client));
    }
    variants
}

/// Labels a streak of messages between a client and the lock service that are lost or refused.
pub fn lost_messages(streak: &FailedMessages, setup: &Setup) -> LabelVariants {
    let MessageHeader { client, route, topic, .. } = streak.header;
    let [one, many] = match (route, topic) {
        (_, MessageTopic::Grant) => ["grant", "grants"],
        (Route::FromService(_), _) => ["reply", "replies"],
        (_, MessageTopic::Renewal) if !setup.profile().has_lease() => ["lock check", "lock checks"],
        (_, MessageTopic::Renewal) => ["renewal", "renewals"],
        (_, MessageTopic::Release) => ["release", "releases"],
        (
            _,
            MessageTopic::Request
            | MessageTopic::Notification
            | MessageTopic::Read
            | MessageTopic::Write,
        ) => ["request", "requests"],
    };
    let (noun, verb) = if streak.is_repeated { (many, "are") } else { (one, "is") };
    let fate = match streak.fate {
        MessageFate::Refused => "refused",
        MessageFate::Disconnected => "stuck",
        MessageFate::Unanswered if setup.client_connection().transport != Transport::Ideal => {
            "stuck"
        }
        _ => "lost",
    };
    let subject = match route {
        Route::FromService(_) | Route::FromStorage => format!("the {noun} to {client}"),
        Route::ToService(_) | Route::ToStorage => format!("{client}’s {noun}"),
    };
    vec![format!("{subject} {verb} {fate}"), format!("{noun} {fate}")]
}
