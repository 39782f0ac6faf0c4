//! Analysis of simulated runs. This crate returns structured data and produces no user-facing text.
//!
//! | Single run | Result |
//! | --- | --- |
//! | [`Run`] | events grouped by client, tenure and write |
//! | [`annotate`] | an annotation for each relevant event |
//! | [`diagnose`] | violations and their causes, found by rerunning without each cause |
//! | [`explain`] | the outcome, and the causal chain that leads to it |
//! | [`snapshot`] | the lock, the clients' copies and the file at one instant |
//!
//! | Multiple runs | Result |
//! | --- | --- |
//! | [`failure_map`] | the outcome of every pause, at each place in the client's code |
//! | [`data_loss_ranges`] | the fault durations that cause a lost update |
//! | [`bounds`] | what else than the simulated faults restricts a limit |
//! | [`live`] | the run that follows from what the reader does while the clock runs |
//! | [`table`] | the outcome of every service in every scenario |
//! | [`comparison`] | the point at which two runs diverge |

pub mod annotation;
pub mod assumption;
mod boundary;
pub mod bounds;
pub mod comparison;
pub mod diagnosis;
pub mod editor;
pub mod explanation;
pub mod failure_map;
pub mod live;
mod loss_ranges;
pub mod quiz;
mod repetition;
pub mod run;
pub mod snapshot;
pub mod sort;
pub mod table;

pub use annotation::annotate;
pub use diagnosis::diagnose;
pub use explanation::{explain, explain_built_in_within, explain_within};
pub use loss_ranges::data_loss_ranges;
pub use run::Run;
