//! Labels for the rows that show the state that decides a run.

use locksim_analysis::run::DecidingState;
use locksim_model::Setup;

use super::{LabelVariants, label_variants};

/// Returns the long and the short name of the row that shows `state`.
pub fn state_row_name(state: DecidingState) -> [&'static str; 2] {
    match state {
        DecidingState::NoToken | DecidingState::HighestToken(..) => ["highest token", "highest"],
        DecidingState::Version(..) => ["version"; 2],
        DecidingState::NoKeys | DecidingState::Minority(..) | DecidingState::Majority(..) => {
            ["majority"; 2]
        }
    }
}

/// Labels an interval with one state.
pub fn deciding_state(state: DecidingState, setup: &Setup) -> LabelVariants {
    let servers = setup.servers();
    match state {
        DecidingState::NoToken => label_variants(["no token yet", "none"]),
        DecidingState::HighestToken(token, client) => vec![
            format!("token {token}, from {client}"),
            format!("{token}, from {client}"),
            token.to_string(),
        ],
        DecidingState::Version(version, None) => vec![format!("v{version}")],
        DecidingState::Version(version, Some(writer)) => vec![
            format!("v{version}, written by {writer}"),
            format!("v{version} by {writer}"),
            format!("v{version}"),
        ],
        DecidingState::NoKeys => label_variants(["nobody"]),
        DecidingState::Minority(client, count) => vec![
            format!("nobody: {client} has only {count} of {servers}"),
            format!("nobody: {client} has {count} of {servers}"),
            "nobody".into(),
        ],
        DecidingState::Majority(client, count) => vec![
            format!("{client} has {count} of {servers} servers"),
            format!("{client}: {count} of {servers}"),
            client.to_string(),
        ],
    }
}
