//! Tests of `src/link`.

mod comparisons;
mod queries;
mod versions;
