//! The sentences about a run.

mod corners;
mod downtime;
mod goldens;
mod sentences;
mod verdict;
mod words;
