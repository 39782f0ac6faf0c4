//! Tests of the text that describes a run.

mod assumptions;
mod causes;
mod comparison;
mod corner_cases;
mod downtime;
mod editor;
mod explanations;
mod failure_modes;
mod goldens;
mod library;
mod limits;
mod log;
mod menus;
mod notes;
mod reported_verdicts;
mod search;
mod sentences;
mod stated_settings;
mod summary;
mod table;
mod verdict;
mod waits;
mod wording;
