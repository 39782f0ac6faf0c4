//! Questions about many runs at once. Each is answered in small steps, so that the page can respond
//! in between.
//!
//! [`search`] looks for a run that goes wrong, [`map`] shows where that begins, and [`planner`]
//! says how long a lease should be. [`table`] shows every service in every scenario.

pub mod map;
pub mod planner;
pub mod search;
pub mod table;
