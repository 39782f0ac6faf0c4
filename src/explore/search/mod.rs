//! Adds a few faults to a run, and searches all such runs for one that goes wrong.
//!
//! A [`Search`] takes a [`Params`](crate::sim::Params) and [`Bounds`], and tries all schedules of
//! faults within these, the fewest faults first:
//!
//! ```
//! use lock_simulator::explore::search::{Bounds, Search};
//! use lock_simulator::sim::{Outcome, Params, ServiceKind, Params};
//!
//! let bounds = Bounds::read("overwritten:1:delay").expect("these are bounds");
//! let redis = Params { service: ServiceKind::Redis, ..Params::default() };
//! let setup = redis.checked().expect("this can be run");
//! let mut search = Search::new(&setup, bounds);
//! while search.advance(1_000) {}
//! let found = search.findings();
//! let params = found.counterexample.expect("nothing holds a late write back");
//! let setup = params.checked().expect("what is found can be run");
//! assert!(bounds.property.is_in(&Outcome::of(setup)));
//! ```
//!
//! The search goes through one run after the other, and clones the running
//! [`World`](crate::sim::World) wherever a fault can begin or end, so what several runs have in
//! common is run once. It goes depth first, so with n faults it keeps at most 2n + 1 worlds.

mod bounds;
mod branch;
mod explore;
mod findings;
mod injected;
mod scope;
mod summary;
mod symmetry;

pub use bounds::{Bounds, Kinds};
pub use explore::Search;
pub use findings::{Findings, SearchAnswer, SearchProgress};
pub use scope::{Scope, base};
pub use summary::{Counterexample, SearchSummary, in_plain_words, runs};
