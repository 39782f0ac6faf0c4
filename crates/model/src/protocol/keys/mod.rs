//! A key that a server keeps for a while, and refuses to everybody else.

pub mod client;
pub mod server;
