//! Runs the project’s test suites.

use std::env;

use anyhow::{Result, ensure};
use clap::ValueEnum as _;
use xshell::{Shell, cmd};

use crate::command::{Suite, SuiteSelection};
use crate::lint::lint;
use crate::packages::MissingPrerequisite;
use crate::step::step;
use crate::tools::{self, WASM_TARGET};
use crate::{browser, conformance, site};

impl Suite {
    fn run(self, sh: &Shell) -> Result<()> {
        match self {
            Suite::Lints => run_lints(sh),
            Suite::Native => step("Native tests", || {
                Ok(cmd!(sh, "cargo test --locked --config .cargo/sweeps.toml").run()?)
            }),
            Suite::Dependencies => {
                let deny = tools::CARGO_DENY.find_or_install(sh)?;
                // Advisories change without a commit and require access to GitHub, so only CI
                // checks them.
                step("Dependencies", || {
                    Ok(cmd!(sh, "{deny} --workspace --locked check bans licenses sources").run()?)
                })
            }
            Suite::Build => site::build(sh),
            Suite::Chromium => browser::test(sh, &[]),
            Suite::Engines => browser::test_engines(sh),
            Suite::Snippets => conformance::test_snippets(sh),
            Suite::Conformance => conformance::test(sh),
        }
    }
}

/// Runs the selected suites, and lists those that were skipped for a missing prerequisite.
pub fn run(sh: &Shell, selection: &SuiteSelection) -> Result<()> {
    let suites = Suite::value_variants().iter().copied().filter(|it| selection.includes(*it));
    let is_ci = env::var("CI").is_ok_and(|value| value == "true");
    println!("{}", run_each(suites, is_ci, |suite| suite.run(sh))?);
    Ok(())
}

/// Runs each suite and returns a summary. Stops at the first failure.
fn run_each(
    suites: impl IntoIterator<Item = Suite>,
    is_ci: bool,
    mut run: impl FnMut(Suite) -> Result<()>,
) -> Result<String> {
    let mut skipped = String::new();
    for suite in suites {
        if let Err(error) = run(suite) {
            skipped += &format!("\n  {suite:?}: {}", error.downcast::<MissingPrerequisite>()?);
        }
    }
    if skipped.is_empty() {
        return Ok("All selected checks passed.".into());
    }
    ensure!(!is_ci, "with CI=true, a suite must be run or explicitly excluded. Skipped:{skipped}");
    Ok(format!("All checks that could run passed. Skipped:{skipped}"))
}

fn run_lints(sh: &Shell) -> Result<()> {
    tools::require_linters(sh)?;
    tools::require_wasm_target(sh)?;
    step("Lints", || {
        cmd!(sh, "cargo fmt --all --check").run()?;
        lint(sh, &[])?;
        let wasm_flags = ["--target", WASM_TARGET, "--no-default-features", "--features", "split"];
        Ok(cmd!(
            sh,
            "cargo clippy --locked --bin lock-simulator {wasm_flags...} -- --deny warnings"
        )
        .run()?)
    })
}

#[cfg(test)]
mod tests {
    use anyhow::bail;

    use super::*;

    const SUITES: [Suite; 2] = [Suite::Chromium, Suite::Engines];

    fn fail_with_missing_tool(suite: Suite) -> Result<()> {
        Err(MissingPrerequisite(format!("get {suite:?}")).into())
    }

    #[test]
    fn missing_prerequisite_skips_suite_and_continues() {
        let summary = run_each(SUITES, false, fail_with_missing_tool).expect("no suite fails");
        assert!(summary.ends_with("Chromium: get Chromium\n  Engines: get Engines"), "{summary}");
    }

    #[test]
    fn missing_prerequisite_fails_in_ci() {
        assert!(run_each(SUITES, true, fail_with_missing_tool).is_err());
        assert!(run_each(SUITES, true, |_| Ok(())).is_ok());
    }

    #[test]
    fn test_failure_is_not_treated_as_missing_prerequisite() {
        assert!(run_each(SUITES, false, |_| bail!("a test failed")).is_err());
    }
}
