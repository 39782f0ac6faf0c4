//! Integration tests for the follow-up that the main button offers.

mod failure_modes;
mod remedies;
mod suggestions;
