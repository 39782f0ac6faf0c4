//! The components that display a run, on any page.

pub mod caption;
pub mod field;
pub mod inline_figure;
pub mod log;
pub mod map;
mod next_button;
pub mod panel_frame;
pub mod panels;
pub mod reason;
pub mod run_view;
pub mod sentence;
mod shortcuts;
pub mod site_frame;
pub mod slides;
pub mod timeline;
pub mod toolbar;
