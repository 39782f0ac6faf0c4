//! The components that display a run, on any page.

pub mod caption;
pub mod lesson;
pub mod map;
mod next_button;
pub mod panels;
pub mod run_view;
mod sentence;
mod shortcuts;
pub mod timeline;
