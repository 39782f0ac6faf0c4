//! All integration tests, as one program. Each module of `src` has a folder here.

mod architecture;
#[cfg(feature = "cli")]
mod cli;
mod course;
mod diagnosis;
mod explore;
mod link;
mod show;
mod sim;
#[cfg(feature = "ssr")]
mod site;
mod support;
mod tools;
