//! Tests of `src/tools`.

mod choose;
mod comparisons;
mod differences;
mod editing;
mod embedding;
mod fault_sentences;
