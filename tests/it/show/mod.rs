//! Tests of `src/show`.

mod corners;
mod exports;
mod goldens;
mod lesson;
mod picture;
mod remedies;
mod sentences;
mod verdict;
