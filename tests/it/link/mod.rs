//! Tests of `src/link`.

mod choices;
mod comparisons;
mod queries;
mod versions;
