//! A lock stored as a key with a TTL, which can be set only if it does not exist.

pub mod client;
mod round;
pub mod server;
