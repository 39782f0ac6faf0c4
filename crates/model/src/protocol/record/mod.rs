//! A lock stored as a record that clients update by compare-and-set. The clients, rather than the
//! server, decide when a lease has expired.

pub mod client;
pub mod server;
