//! The names of faults.

use super::names::server_name;
use crate::sim::{ClientId, Route, ServerId, Setup, Topic};

/// The next message that a client sends or gets on this way.
pub fn route_name(client: ClientId, route: Route, setup: &Setup) -> String {
    match route {
        Route::ToStorage => format!("{client}’s write"),
        Route::FromStorage => format!("the storage’s next answer to {client}"),
        Route::ToService(server) => format!("{client}’s next message to {}", end(server, setup)),
        Route::FromService(server) => {
            format!("the next answer of {} to {client}", end(server, setup))
        }
    }
}

/// A message on its way, by what it is about.
pub fn message_name(client: ClientId, route: Route, topic: Topic, setup: &Setup) -> String {
    let question = match topic {
        Topic::Request | Topic::Grant => "request for the lock",
        Topic::Renewal => "renewal",
        Topic::Release => "release",
        Topic::Read => "read",
        Topic::Write => "write",
        Topic::News => "question",
    };
    let is_one = setup.servers() == 1;
    match (route, topic) {
        (Route::ToService(server), _) if !is_one => {
            format!("{client}’s {question} to {}", end(server, setup))
        }
        (Route::ToStorage | Route::ToService(_), _) => format!("{client}’s {question}"),
        (Route::FromService(server), Topic::News) => {
            format!("a message from {} to {client}", end(server, setup))
        }
        (Route::FromService(_), Topic::Grant) if is_one => {
            format!("the news that {client} has the lock")
        }
        (Route::FromService(server), _) if !is_one => {
            format!("the answer of {} to {client}’s {question}", end(server, setup))
        }
        (Route::FromStorage | Route::FromService(_), _) => {
            format!("the answer to {client}’s {question}")
        }
    }
}

/// A lock server, or all of them.
fn end(server: Option<ServerId>, setup: &Setup) -> String {
    match server {
        None if setup.servers() > 1 => "each server".into(),
        server => server_name(server.unwrap_or(ServerId::FIRST), setup),
    }
}
