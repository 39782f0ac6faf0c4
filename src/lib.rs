//! A simulator of distributed locks.
//!
//! Each part uses only those before it: [`sim`] runs a setup and records what happens, [`link`] reads
//! setups from links, and [`diagnosis`] finds what went wrong and why.
//! [`show`] turns a run into sentences, a picture and a story. [`explore`] answers
//! questions about many runs at once. [`tools`] changes a run, puts another one below it, and writes
//! snippets for other pages. [`course`] has the exercises and grades them.
//! `app` is the page as Leptos components, and `site` makes the HTML that is
//! there before the program runs. These two need the feature `csr` or `ssr`.

// The views of the page are types that hold each other.
#![recursion_limit = "256"]

#[cfg(feature = "ui")]
pub mod app;
pub mod conformance;
pub mod course;
pub mod diagnosis;
pub mod explore;
pub mod link;
pub mod show;
pub mod sim;
#[cfg(feature = "ssr")]
pub mod site;
pub mod tools;
