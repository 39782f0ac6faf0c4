//! Integration tests of the model. They write setups as query strings, and must not depend on the
//! analysis, the view or the checker.

mod bands;
mod causes;
mod chubby;
mod claims;
mod clocks;
mod common_locks;
mod concurrency;
mod failover;
mod fast_forward;
mod guarantees;
mod holders;
mod leaks;
mod libraries;
mod limit_bounds;
mod limits;
mod messages;
mod outages;
mod outcomes;
mod partitions;
mod production;
mod properties;
mod redlock;
mod retries;
mod schedules;
mod search;
mod search_agrees;
mod search_replays;
mod search_stateright;
mod services;
mod storage;
mod support;
mod sweep;
mod termination;
mod validation;
mod worst_cases;
