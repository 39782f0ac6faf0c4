//! The steps of a run, its facts and its settings, in sentences.

mod facts;
mod faults;
mod folds;
mod log;
pub(crate) mod names;
mod services;
pub mod settings;
mod steps;

pub use facts::{facts, property_clause};
pub(crate) use faults::message_name;
pub use faults::{Tense, fault_choice, fault_clause, fault_names};
pub(crate) use folds::Folds;
pub use log::{Line, log, log_text};
pub use names::{
    actor_name, capital, class_meaning, class_name, clients, clock, exact, instant, list,
    policy_name, program_name, receiver_name, renewal_meaning, scenario_name, service_name,
    stored_name, unbroken, why_unavailable, workload_name,
};
pub(crate) use names::{grouped, server_name};
pub(crate) use services::service_words;
