//! A lock stored as a record that clients update by compare-and-set and time locally.

pub mod client;
pub mod server;
