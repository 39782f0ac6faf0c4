//! A queue of clients whose sessions the service watches.

pub mod client;
pub mod server;
