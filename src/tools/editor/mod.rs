//! Changes the faults of a run.
//!
//! Each change takes the settings of one run and returns those of another. [`nearest`] keeps
//! lengths within their limits.

mod fault_times;
mod sentence;

pub use fault_times::{FaultTimes, nearest, slide};
pub use sentence::{
    Sentence, Word, beginnings, next_fault, pressed, reworded, sentence, victim_name, victims,
    what_happens,
};
