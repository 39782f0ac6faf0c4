//! Tests of `src/explore`.

mod map;
mod planner;
mod planner_answers;
mod planner_waits;
mod search;
mod search_agrees;
mod search_replays;
mod search_stateright;
