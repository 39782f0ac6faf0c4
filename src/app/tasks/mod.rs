//! Computations that would block the main thread: in a web worker or, failing that, in time slices.

pub mod requests;
pub mod slices;
pub mod worker;
