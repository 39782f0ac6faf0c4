//! Integration tests for `locksim-analysis`.

mod annotation;
mod diagnosis;
mod editor;
mod explanation;
mod failure_map;
mod mechanisms;
mod run;
mod snapshot;
mod state;
