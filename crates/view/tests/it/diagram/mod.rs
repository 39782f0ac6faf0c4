//! Tests of the timeline diagram and the failure map.

mod layout;
mod legibility;
mod map;
mod scenes;
mod slider;
