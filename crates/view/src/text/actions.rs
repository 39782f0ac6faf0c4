//! The labels of the machines that the reader can select, and of their actions.

use locksim_analysis::live::{Action, ActionError, Machine, TENTH};
use locksim_model::{FaultKind, FaultList, Setup, Target, Time};
use locksim_params::ranges;

use super::names::{backend_name, format_instant, server_name};
use super::phrases::format_duration;

/// The two lines of an action's button.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ActionLabel {
    /// What a press does.
    pub title: String,
    /// What that stands for.
    pub subtitle: String,
}

/// Returns the name of a machine, for the start of a sentence.
pub fn machine_name(machine: Machine) -> String {
    match machine {
        Machine::Client(id) => format!("Client {id}"),
        Machine::Service => "Lock service".into(),
        Machine::Server(server) => format!("Redis {}", server.number()),
    }
}

/// Returns the heading above the actions on `machine` at the playhead `now`.
pub fn selection_heading(machine: Machine, now: Time) -> String {
    let rounded = Time::ZERO + TENTH * now.since(Time::ZERO).div_round(TENTH);
    format!("{}, at {}", machine_name(machine), format_instant(rounded))
}

/// Returns the label of an action in a run of `setup`.
pub fn action_label(action: Action, setup: &Setup) -> ActionLabel {
    let fault = action.fault();
    let backend = backend_name(setup.service.kind()).trim_start_matches("the ");
    let of = |verb: &str| match fault.target {
        Target::Client(id) => format!("{verb} {id}"),
        _ => verb.into(),
    };
    let (title, subtitle): (String, String) = match (action, fault.target) {
        (Action::Start(_), Target::Connection(_, None)) => {
            ("Disconnect".into(), format!("from {backend}"))
        }
        (Action::Start(_), Target::Connection(id, Some(_))) => {
            ("Disconnect".into(), format!("from {id}"))
        }
        (Action::End(_), Target::Connection(id, server)) => {
            let peer = server.map_or(backend.into(), |server| server_name(server, setup));
            (format!("Reconnect {id}"), format!("to {peer}"))
        }
        (Action::Start(_), Target::Message(..)) => ("Delay".into(), "its next write".into()),
        (Action::End(_), Target::Message(id, _)) => ("Deliver".into(), format!("{id}’s write")),
        (Action::Start(_), _) => {
            let (verb, meaning) = match fault.kind {
                FaultKind::Pause => ("Pause", "as in a GC"),
                FaultKind::Restart => ("Crash", "it forgets its keys"),
                FaultKind::Outage => ("Stall", "it stops answering"),
                FaultKind::Failover => ("Fail over", "to another server"),
                FaultKind::ClockJump => return clock_jump_label(setup),
                _ => ("Crash", "it is gone"),
            };
            (of(verb), meaning.into())
        }
        (Action::End(_), Target::Server(server)) if setup.servers() > 1 => {
            ("Restart".into(), server_name(server, setup))
        }
        (Action::End(_), Target::Server(_)) => ("Restart".into(), backend.into()),
        (Action::End(_), Target::Service) => ("Bring back".into(), backend.into()),
        (Action::End(_), Target::Client(_)) => match fault.kind {
            FaultKind::Pause => (of("Resume"), "where it was".into()),
            FaultKind::Hang => (of("Unblock"), "its work goes on".into()),
            _ => (of("Restart"), "as a new process".into()),
        },
    };
    ActionLabel { title, subtitle }
}

fn clock_jump_label(setup: &Setup) -> ActionLabel {
    let profile = setup.profile();
    let subtitle = if profile.expires() {
        "past the lease".into()
    } else {
        format!("by {}", format_duration(profile.beyond_lease()))
    };
    ActionLabel { title: "Jump clock".into(), subtitle }
}

/// Says why an action is not possible.
pub fn action_error(error: ActionError) -> String {
    match error {
        ActionError::TooManyFaults => format!("A run can have at most {} faults.", FaultList::MAX),
        ActionError::TooLate => {
            format!("No fault can start after {}.", format_instant(ranges::MAX_FAULT_START))
        }
    }
}
