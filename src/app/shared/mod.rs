//! What the pages have in common: the state of a run, its picture, and the panels below it.

pub mod animation;
pub mod background;
pub mod browser;
pub mod canvas;
pub mod caption;
pub mod clipboard;
pub mod compare;
pub mod download;
pub mod embed;

pub mod faults;
pub mod handles;
pub mod log;
pub mod moments;
pub mod next;
pub mod options;
pub mod page;
pub mod panels;
pub mod player;
pub mod requests;
pub mod sentence;
pub mod share;
pub mod shortcuts;
pub mod stage;
pub mod steps;
pub mod time_slicing;
pub mod worker;
