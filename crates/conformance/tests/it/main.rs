//! Tests that compare the model with the recorded runs of real clients.

mod campaign;
mod clients;
mod judge;
mod storage;
