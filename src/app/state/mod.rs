//! The reactive state of a page that shows a run, with one state object per module.
//!
//! Each object writes only its own signals, although it may read from the others. Actions that
//! change several objects belong in `controllers`.

pub mod cards;
pub mod drag;
pub mod keyed;
pub mod mode;
pub mod panels;
pub mod player;
pub mod previewed;
pub mod quiz;
pub mod registry;
pub mod run;
pub mod timeline;
pub mod url;
