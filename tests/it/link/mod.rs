//! Tests of `src/link`.

mod queries;
mod versions;
