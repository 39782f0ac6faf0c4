//! The toolbar and the panels below the timeline.

pub mod compare;
pub mod faults;
pub mod log;
pub mod options;
pub mod share;
mod steps;
pub mod toolbar;
