//! Clippy and rustdoc, with warnings as errors.

use anyhow::Result;
use xshell::{Shell, cmd};

/// Runs Clippy and rustdoc on the package and features that `options` select.
pub fn lint(sh: &Shell, options: &[&str]) -> Result<()> {
    cmd!(sh, "cargo clippy --locked {options...} --all-targets -- --deny warnings").run()?;
    let rustdoc = cmd!(sh, "cargo doc --locked {options...} --no-deps");
    Ok(rustdoc.env("RUSTDOCFLAGS", "--deny warnings").run()?)
}
