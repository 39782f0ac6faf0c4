//! The panels that the toolbar opens.

pub mod compare;
pub mod faults;
pub mod options;
pub mod share;
