//! Every sentence about a run. It words what [`analysis`](locksim_analysis) has found, and cannot run
//! the model.
//!
//! The log and the captions are two voices for the same moments: see [`say`]. They share their
//! vocabulary with the [`verdict()`] and the [`labels`].

pub mod comparison;
pub mod editor;
mod facts;
mod faults;
pub mod labels;
pub mod library;
pub mod limits;
mod log;
mod moments;
mod names;
mod phrases;
pub mod quiz;
pub mod search;
mod sentence;
mod services;
pub mod settings;
mod status;
mod verdict;

pub use facts::{facts, property_clause};
pub use faults::{fault_choice, fault_names, message_name};
pub use log::{Line, log, log_text};
pub use moments::{Voice, intro, plain_turns, say, sending};
pub use names::{
    actor_name, capital, check_word, class_meaning, class_name, clients, clock, exact, instant,
    keep_units, list, policy_name, program_name, receiver_name, renewal_meaning, scenario_name,
    server_name, service_name, stored_name, unbroken, why_unavailable, workload_name,
};
pub use phrases::{
    about, carried, check, lines, never_get_the_lock, number, owners, seconds, times,
};
pub use sentence::{
    after_scenario, before_length, besides_work, circumstances, granted, happens, is_on_lease,
    premise, scenario_choice, sentence, then, workload_clause,
};
pub use services::service_words;
pub use status::status;
pub use verdict::{Verdict, shortest_loss, veiled_verdict, verdict};
