#![doc = include_str!("../README.md")]

pub mod activity;
mod broken_connections;
mod budget;
pub mod causes;
mod client;
mod clock;
mod context;
mod counter;
mod enumerable;
pub mod event;
mod event_queue;
pub mod fact;
pub mod fault;
pub mod limits;
mod liveness;
mod message;
mod monitor;
mod network;
mod node;
mod outcome;
mod outcome_tracker;
pub mod property;
pub mod protocol;
mod random;
mod recorder;
pub mod search;
pub mod service;
mod setup;
mod storage;
mod time;
pub mod trace;
mod what_if;
mod workload;
mod world;

pub use event::{Event, EventKind};
pub use fault::{Anchor, Extent, Fault, FaultKind, FaultList, OutageMode, Route, Start, Target};
pub use node::{ClientId, Generation, ProcessId, ServerId};
pub use outcome::{Outcome, RunEndReason, StorageGuarantee};
pub use property::{OutcomeClass, Property};
pub use random::Backoff;
pub use service::{Service, ServiceKind};
pub use setup::{AbortPolicy, ClientSetup, Clients, RenewalPolicy, Setup, SetupError};
pub use storage::{StorageCheck, StorageCheckKind};
pub use time::{Duration, Interval, Time};
pub use trace::Trace;
pub use workload::{JobTrigger, ReleasePolicy, ReleaseTiming, Workload, WorkloadKind};

/// The parts for driving a run step by step, for example in time slices or from a model checker.
pub mod engine {
    pub use crate::budget::StepBudget;
    pub use crate::monitor::{MonitorStatus, PropertyMonitor};
    pub use crate::outcome::RunEnd;
    pub use crate::outcome_tracker::OutcomeTracker;
    pub use crate::world::{FastForward, StopReason, World};
}
