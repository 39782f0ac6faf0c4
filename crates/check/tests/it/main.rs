//! Integration tests for the checker.

mod cases;
mod diagram;
mod findings;
mod form;
mod libraries;
mod lookup;
mod page;
mod properties;
mod reader;
mod report;
mod status;
mod support;
mod terms;

// Shared by path, because `locksim-test-support` must not depend on the view.
#[path = "../../../view/tests/it/support/layout.rs"]
mod layout;
