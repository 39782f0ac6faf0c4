//! A lock granted in queue order to clients that keep a session alive.

pub mod client;
pub mod server;
