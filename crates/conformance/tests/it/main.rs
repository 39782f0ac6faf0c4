//! Comparison of the model with the conformance record.

mod clients;
