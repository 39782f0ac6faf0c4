//! Questions about many runs at once.
//!
//! [`limits`] says what a lock survives at the worst moment. [`search`] looks for a run that goes
//! wrong. It works in small steps, so that the page can respond in between.
//! [`table`] shows every service in every scenario.

pub mod limits;
pub mod search;
pub mod table;
