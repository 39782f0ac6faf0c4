//! Exhaustive search for the smallest set of faults that violates a property.
//!
//! A [`Search`] takes a [`Setup`](crate::Setup) and [`Bounds`], and tries every fault schedule
//! within those bounds in order of increasing fault count. The [crate's tutorial](crate) has an
//! example.
//!
//! The search clones the running [`World`](crate::engine::World) wherever a fault can begin or end, so a
//! prefix that several runs share is simulated once. It is depth-first, so with n faults it keeps
//! at most 2n + 1 worlds.

mod bounds;
mod branch;
mod explore;
mod injected;
mod result;
mod space;
mod symmetry;

pub use bounds::{Bounds, FaultKinds};
pub use explore::Search;
pub use result::{SearchAnswer, SearchProgress, SearchResult};
pub use space::{SearchObstacle, SearchSpace};
