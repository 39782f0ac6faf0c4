//! The protocols between clients and lock servers. They are independent of workload and storage.

mod client;
mod client_rules;
mod connection;
mod keys;
mod options;
mod record;
mod rules;
mod server;
mod sessions;

pub(crate) use client::LockClient;
pub use client_rules::{
    CleanupPolicy, ClientRules, KeyClientRules, RenewalRetry, RequestErrorPolicy,
    SessionClientRules,
};
pub(crate) use options::{LockEvent, LockOptions, reply_timeout};
pub use rules::{
    ConnectionPolicy, ConnectionRules, KeyRules, PollingPolicy, Protocol, RecordRules, ReleaseMode,
    RenewMode, SessionRules, SilenceTimeout, TimeoutOrigin,
};
pub(crate) use server::LockService;

pub use crate::network::Transport;
