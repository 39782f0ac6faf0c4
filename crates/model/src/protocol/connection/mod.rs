//! A lock that lasts as long as its holder's connection.

pub mod client;
pub mod server;
