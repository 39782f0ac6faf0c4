//! The steps of a run, its facts and its settings, in sentences.

mod facts;
mod faults;
mod log;
pub(crate) mod names;
mod services;
pub mod settings;
mod steps;

pub use facts::facts;
pub(crate) use faults::{fault_name, message_name, route_name};
pub use log::{Line, log, log_text};
pub use names::{
    actor_name, capital, class_meaning, class_name, clients, clock, list, policy_name,
    program_name, renewal_meaning, scenario_name, service_name, stored_name, why_unavailable,
};
pub(crate) use names::{grouped, rounded, server_name};
