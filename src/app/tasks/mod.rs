//! Runs long computations without blocking the page, either in a web worker or in time slices on
//! the main thread.

pub mod requests;
pub mod slices;
pub mod worker;
