//! Tests of the static site and of the architecture. Each crate has its own tests in `tests/it`.

mod architecture;

#[cfg(feature = "ssr")]
mod site;
