//! The reactive state of a page that shows a run, split by owner.
//!
//! An owner writes only its own signals, although it may derive values from other owners. Actions
//! that change several owners belong in `controllers`.

pub mod drag;
pub mod lesson;
pub mod panels;
pub mod player;
pub mod quiz;
pub mod run;
pub mod timeline;
pub mod url;
