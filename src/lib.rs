//! The web app of the distributed lock simulator: Leptos components and the static site.
//!
//! The simulation itself is in `locksim-model`. See `ARCHITECTURE.md` for the other crates.

// Leptos views are deeply nested types.
#![recursion_limit = "256"]

#[doc(hidden)]
pub mod app;
#[cfg(feature = "ssr")]
#[doc(hidden)]
pub mod site;
