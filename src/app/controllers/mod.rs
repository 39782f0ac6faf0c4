//! Controllers implement the user actions that change more than one of the objects in `state`. They
//! do not expose those objects, so components read the state directly.

pub mod actor;
pub mod navigator;
pub mod next_step;
pub mod pauser;
pub mod playback;
pub mod resizer;
pub mod scroller;
pub mod tools;
