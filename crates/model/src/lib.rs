#![doc = include_str!("../README.md")]

mod budget;
mod client;
mod clock;
mod context;
mod enumerable;
mod event;
mod event_queue;
mod fault;
mod judge;
pub mod limits;
mod liveness;
mod message;
mod monitor;
mod network;
mod node;
mod outcome;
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

pub use budget::Budget;
pub use clock::Ppm;
pub use event::{Ended, Event, EventKind, GaveUp, Observer, Refusal, Skip, Topic, Write};
pub use fault::table::{FaultRules, Frequency, TargetKind, Trial};
pub use fault::{
    Anchor, Direction, Extent, Fault, FaultKind, FaultList, OutageForm, Route, Start, Target,
};
pub use judge::Judge;
pub use monitor::{Monitor, Status};
pub use node::{Attempt, ClientId, LockValue, Node, Period, ServerId, Token, Version};
pub use outcome::{Ending, Guarantee, Outcome, RunEnd};
pub use property::{Amount, OutcomeClass, Proof, Property};
pub use protocol::{
    ClientRules, Connection, ConnectionRules, Deadline, KeyClientRules, KeyRules, Polling,
    Protocol, RecordRules, ReleaseMode, RenewMode, RenewalRetry, SessionClientRules, SessionRules,
    Since,
};
pub use random::SLOWEST_SEED;
pub use service::{
    Chubby, Consul, Etcd, Failover, Kubernetes, LeaseClock, Postgres, Profile, Redis, Redlock,
    RenewalInterval, Service, ServiceKind, ShedLock, ZooKeeper,
};
pub use setup::{AbortPolicy, ClientSetup, Clients, RenewalPolicy, Setup};
pub use storage::{Check, Policy};
pub use time::{Duration, Time};
pub use trace::{Recording, Span, SpanKind, Trace};
pub use what_if::WhatIf;
pub use workload::{Release, Unlock, Workload, WorkloadKind};
pub use world::{Activity, InjectionPoint, Onset, World};
