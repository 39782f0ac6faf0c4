//! Changes the faults of a run.
//!
//! Each change takes the settings of one run and returns those of another.

mod fault_times;
mod fields;

pub use fault_times::FaultTimes;
pub use fields::{
    FaultEdit, FaultFields, apply_edit, available_faults, fault_fields, fault_for_click,
    fault_targets, next_default_fault, start_options,
};
