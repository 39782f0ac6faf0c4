//! All integration tests, as one program. Each module of `src` has a folder here.

mod analysis;
mod architecture;
#[cfg(feature = "cli")]
mod check;
mod cli;
mod conformance;
mod course;
mod library;
mod link;
mod picture;
mod sim;
#[cfg(feature = "ssr")]
mod site;
mod support;
mod text;
