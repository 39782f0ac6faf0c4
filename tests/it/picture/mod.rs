//! The picture of a run, its files, and its snippets for other pages.

mod embedding;
mod exports;
pub mod layout;
mod scenes;
