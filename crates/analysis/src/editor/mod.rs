//! Edits the fault list of a run.
//!
//! Each edit takes the parameters of one run and returns the parameters of the edited run.

mod fault_times;
mod fields;
mod rounding;

pub use fault_times::FaultTimes;
pub use fields::{
    FaultEdit, FaultFields, apply_edit, available_faults, fault_fields, fault_targets,
    next_default_fault, start_options,
};
pub use rounding::with_short_times;
