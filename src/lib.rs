//! The web app of the distributed lock simulator: Leptos components and the static site.
//!
//! The simulation is in the crate `locksim-model`. `ARCHITECTURE.md` describes the other crates.

// Leptos views are deeply nested types.
#![recursion_limit = "256"]

#[doc(hidden)]
pub mod app;
#[cfg(feature = "ssr")]
#[doc(hidden)]
pub mod site;
