//! Tests that compare the model with the recorded runs of real clients.

mod clients;
