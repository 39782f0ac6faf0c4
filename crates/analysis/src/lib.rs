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

mod boundary;
pub mod comparison;
pub mod diagnosis;
pub mod editor;
pub mod explanation;
mod folds;
mod losses;
pub mod moment;
pub mod quiz;
pub mod run;
pub mod table;

pub use diagnosis::diagnose;
pub use explanation::{explain, explain_within};
pub use losses::losses;
pub use moment::moments;
pub use run::Run;
