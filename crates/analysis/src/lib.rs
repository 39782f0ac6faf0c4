//! What runs mean, as typed results. Nothing here makes a sentence.
//!
//! | of one run | |
//! | --- | --- |
//! | [`Run`] | its events, sorted by client, turn and write |
//! | [`moments`] | what each event means to a reader |
//! | [`diagnose`] | its harms and their causes, found by running again without them |
//! | [`explain`] | how it came to its end |
//!
//! | of many runs | |
//! | --- | --- |
//! | [`losses()`] | the durations of a fault with which data is lost |
//! | [`table`] | every service in every scenario |
//! | [`comparison`] | where two runs part |

pub mod annotation;
mod boundary;
pub mod comparison;
pub mod diagnosis;
pub mod editor;
pub mod explanation;
mod loss_ranges;
pub mod quiz;
mod repetition;
pub mod run;
pub mod table;

pub use annotation::annotate;
pub use diagnosis::diagnose;
pub use explanation::{explain, explain_within};
pub use loss_ranges::data_loss_ranges;
pub use run::Run;
