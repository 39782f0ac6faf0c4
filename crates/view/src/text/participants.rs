//! The participants of a run that an author can name.

use locksim_model::Setup;
use locksim_params::{Names, Participant};

use super::{capitalize, receiver_name};

/// Returns each participant of a run, with what it is called without a name, such as "Client A".
pub fn participants(setup: &Setup) -> Vec<(Participant, String)> {
    let clients = setup.client_ids().map(|id| (Participant::Client(id), format!("Client {id}")));
    let others = [
        (Participant::Service, "Lock service".into()),
        (Participant::Storage, capitalize(receiver_name(setup.workload.kind()))),
    ];
    clients.chain(others).collect()
}

/// Returns a sentence for each participant that has a name, each followed by a space.
pub fn describe_names(names: &Names, setup: &Setup) -> String {
    let sentence = |(participant, role): (Participant, String)| {
        Some(format!("{role}: {}. ", names.get(participant)?))
    };
    participants(setup).into_iter().filter_map(sentence).collect()
}
