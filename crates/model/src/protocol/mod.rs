//! The protocols between clients and lock servers. They are independent of workload and storage.
//!
//! They differ in who expires a lock: the server's monotonic clock (`sessions`), a wall clock
//! (`keys`), a waiter that has seen no change for a lease (`record`), or the end of the connection
//! (`connection`).

mod backoff;
mod client;
mod client_connection;
mod client_rules;
mod connection;
mod keys;
mod options;
mod record;
mod rules;
mod server;
mod sessions;

pub(crate) use backoff::MAX_GROWTH_STEPS;
pub use backoff::{
    BackoffJitter, ExponentialBackoff, ReconnectBackoff, Retransmission, UniformBackoff,
};
pub(crate) use client::LockClient;
pub use client_connection::{
    ClientConnection, RenewalRetry, RequestErrorPolicy, RequestTimeout, Resends, Transport,
};
pub use client_rules::{
    CleanupPolicy, ClientRules, KeyClientRules, RecordClientRules, ReleaseTimeout,
    SessionClientRules, StaleGrant,
};
pub(crate) use connection::client::ConnectionLock;
pub(crate) use options::{LockEvent, LockOptions, resend_interval, round_trip_timeout};
pub(crate) use rules::QUICK_ELECTION;
pub use rules::{
    ConnectionPolicy, ConnectionRules, KeyRules, PollingPolicy, Protocol, RecordRules, ReleaseMode,
    RenewMode, SessionRules, SilenceTimeout, TimeoutOrigin,
};
pub(crate) use server::LockService;
