//! Tests of the timeline diagram, its exports and its embed snippets.

mod embedding;
mod exports;
mod layout;
mod legibility;
mod map;
mod scenes;
mod slider;
