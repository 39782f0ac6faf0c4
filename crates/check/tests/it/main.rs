//! Integration tests for the checker and the next-step suggestion.

mod cases;
mod diagram;
mod failure_modes;
mod findings;
mod form;
mod libraries;
mod next_step;
mod properties;
mod reader;
mod remedies;
mod report;
mod support;

// Shared by path, because `locksim-test-support` must not depend on the view.
#[path = "../../../view/tests/it/support/layout.rs"]
mod layout;
