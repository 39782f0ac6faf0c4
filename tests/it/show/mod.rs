//! Tests of `src/show`.

mod causes;
mod corners;
mod exports;
mod goldens;
mod picture;
mod sentences;
