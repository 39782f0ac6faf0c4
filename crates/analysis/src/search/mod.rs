//! Adds a few faults to a run, and searches all such runs for one that goes wrong.
//!
//! A [`Search`] takes [`Params`](locksim_params::Params) and [`Bounds`](locksim_params::Bounds), and tries
//! all schedules of faults within these, the fewest faults first. The [crate] has an example.
//!
//! The search goes through one run after the other, and clones the running
//! [`World`](locksim_model::World) wherever a fault can begin or end, so what several runs have in
//! common is run once. It goes depth first, so with n faults it keeps at most 2n + 1 worlds.

mod branch;
mod explore;
mod findings;
mod injected;
mod scope;

mod symmetry;

pub use explore::Search;
pub use findings::{Counterexample, Findings, SearchAnswer, SearchProgress};
pub use scope::{Obstacle, Scope, base};
