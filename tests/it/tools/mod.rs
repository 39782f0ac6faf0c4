//! Tests of `src/tools`.

mod comparisons;
mod differences;
mod editing;
mod embedding;
mod fault_sentences;
