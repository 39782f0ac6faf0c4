//! The sentences about a run.

mod chooser;
mod corners;
mod goldens;
mod sentences;
mod verdict;
