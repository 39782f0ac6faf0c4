//! Changes the faults of a run.
//!
//! Each change takes the settings of one run and returns those of another.

mod fault_times;
mod sentence;

pub use fault_times::FaultTimes;
pub use sentence::{
    Sentence, Word, beginnings, next_fault, offered, pressed, reworded, sentence, victims,
};
