//! Tests of `src/explore`.

mod libraries;
mod limits;
mod search;
mod search_agrees;
mod search_replays;
mod search_stateright;
mod worst_cases;
