//! The components that display a run, on any page.

pub mod actions;
pub mod announcer;
pub mod caption;
pub mod cards;
pub mod cards_slot;
pub mod copy_button;
pub mod field;
pub mod gesture;
pub mod inline_figure;
pub mod log;
pub mod map;
pub mod next_button;
pub mod page_title;
pub mod panel_frame;
pub mod panels;
pub mod reason;
pub mod run_view;
pub mod sentence;
pub mod shortcuts;
pub mod site_frame;
pub mod slides;
pub mod stage;
pub mod steady_height;
pub mod timeline;
pub mod toolbar;
