//! User actions that change more than one owner in `state`. A controller keeps its owners private,
//! so components read state from the owners themselves.

pub mod navigator;
pub mod next_step;
pub mod playback;
pub mod presenter;
pub mod resizer;
