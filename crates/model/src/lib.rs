#![doc = include_str!("../README.md")]

mod budget;
mod client;
mod clock;
mod context;
mod counter;
mod enumerable;
mod event;
mod event_queue;
mod fault;
pub mod limits;
mod liveness;
mod message;
mod monitor;
mod network;
mod node;
mod outcome;
mod outcome_tracker;
mod property;
mod protocol;
mod random;
pub mod search;
mod service;
mod setup;
mod storage;
mod time;
mod trace;
mod what_if;
mod workload;
mod world;

pub use budget::StepBudget;
pub use clock::Ppm;
pub use event::{
    AbortReason, Event, EventKind, LockEndReason, MessageTopic, Observer, RejectReason, SkipReason,
    Write,
};
pub use fault::table::{FaultRules, SearchExtent, SearchTier, TargetKind};
pub use fault::{
    Anchor, ClockDirection, Extent, Fault, FaultKind, FaultList, OutageMode, Route, Start, Target,
};
pub use monitor::{MonitorStatus, PropertyMonitor};
pub use network::Transport;
pub use node::{Attempt, ClientId, LockValue, Node, Period, ServerId, Token, Version};
pub use outcome::{Outcome, RunEnd, RunEndReason, StorageGuarantee};
pub use outcome_tracker::OutcomeTracker;
pub use property::{Amount, OutcomeClass, Proof, Property};
pub use protocol::{
    CleanupPolicy, ClientRules, ConnectionPolicy, ConnectionRules, KeyClientRules, KeyRules,
    PollingPolicy, Protocol, RecordRules, ReleaseMode, RenewMode, RenewalRetry, RequestErrorPolicy,
    SessionClientRules, SessionRules, SilenceTimeout, TimeoutOrigin,
};
pub use service::{
    Chubby, Consul, Etcd, FailoverMode, Kubernetes, LeaseClock, Postgres, Redis, Redlock,
    RenewalInterval, Service, ServiceKind, ServiceProfile, ShedLock, ZooKeeper,
};
pub use setup::{AbortPolicy, ClientSetup, Clients, RenewalPolicy, Setup};
pub use storage::{StorageCheck, StorageCheckKind};
pub use time::{Duration, Time};
pub use trace::{Recording, Span, SpanKind, Trace};
pub use what_if::WhatIf;
pub use workload::{JobTrigger, ReleasePolicy, ReleaseTiming, Workload, WorkloadKind};
pub use world::{ActiveNodes, FastForward, InjectionEffect, InjectionPoint, StopReason, World};
