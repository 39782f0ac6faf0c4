//! All user-facing text about a run. This module only puts the findings of
//! [`analysis`](locksim_analysis) into words. It never runs the simulation.
//!
//! The step log and the captions narrate the same events in two styles (see [`describe_event`]).
//! They share their vocabulary with the [`verdict()`] and the [`labels`].

pub mod actions;
pub mod assumption;
pub mod comparison;
pub mod editor;
mod events;
mod faults;
pub mod labels;
pub mod library;
pub mod limits;
pub(crate) mod live;
mod log;
pub mod map;
mod names;
mod participants;
mod phrases;
pub(crate) mod played;
mod precision;
pub mod quiz;
pub mod search;
pub mod sentence;
mod services;
pub mod settings;
mod status;
mod summary;
pub mod table;
mod verdict;

pub use events::{
    NarrationStyle, check_introduction, describe_event, intro_caption, uneventful_tenures_caption,
};
pub use faults::{fault_names, fault_option_label, message_name};
pub use log::{LogLine, line_of_event, log_text, step_log};
pub(crate) use names::server_software_name;
pub use names::{
    actor_name, backend_name, capitalize, elapsed_rounded, format_instant, join_clients,
    join_with_and, nowrap_duration, nowrap_units, outcome_description, outcome_label,
    property_clause, receiver_name, renewal_description, scenario_name, server_name, service_name,
    storage_check_name, storage_check_short_name, unsupported_reason, workload_name,
};
pub use participants::{describe_names, participants};
pub use phrases::{
    describe_lines, format_approx, format_duration, format_times, join_possessives,
    never_acquires_clause, spell_number, storage_check_clause, token_or_version,
};
pub use precision::format_exact;
pub use services::service_text;
pub use settings::granted_lease_suffix;
pub use status::status_at;
pub use summary::{
    SWITCH_STATES, describe_non_defaults, describe_non_defaults_beside_code,
    describe_options_except, describe_storage_check, duration_preposition, duration_suffix,
    fencing_note, premise, run_summary, scenario_clause, scenario_option_label,
    short_scenario_suffix, workload_note,
};
pub(crate) use summary::{full_sentence, run_title, short_sentence};
pub(crate) use verdict::built_in_verdict;
pub use verdict::{Verdict, VerdictStep, client_view_verdict, loss_threshold_verdict, verdict};
