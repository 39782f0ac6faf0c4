//! What runs mean: diagnosis, remedies, search, limits, comparison and the editor.

mod diagnosis;
mod differences;
mod editing;
mod fault_sentences;
pub mod limits;
mod moments;
pub mod remedies;
mod search;
mod search_agrees;
mod search_replays;
mod search_stateright;
mod worst_cases;
