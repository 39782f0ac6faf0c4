//! Tests of `src/sim`.

mod again;
mod bands;
mod chubby;
mod claims;
mod clocks;
mod concurrency;
mod endings;
mod everyday_locks;
mod failover;
mod holders;
mod leaks;
mod messages;
mod outages;
mod outcomes;
mod partitions;
mod production;
mod promises;
mod properties;
mod redlock;
mod services;
mod storage;
