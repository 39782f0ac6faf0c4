//! A lock that lives as long as the connection of its holder.

pub mod client;
pub mod server;
