//! Tests of the static site and of the architecture. Each crate has its own tests in `tests/it`.

mod architecture;
mod imports;
#[cfg(feature = "ssr")]
mod site;
