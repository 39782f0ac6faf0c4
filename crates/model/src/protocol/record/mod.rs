//! A record that clients change by compare-and-set, and time by themselves.

pub mod client;
pub mod server;
