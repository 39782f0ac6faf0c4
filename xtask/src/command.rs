//! The command-line interface.

use clap::{Args, Parser, ValueEnum};

/// Build, serve and test the simulator.
#[derive(Debug, PartialEq, Eq, Parser)]
#[command(
    bin_name = "cargo xtask",
    after_help = "Missing tools are installed into $LOCK_SIMULATOR_CACHE, or into your cache \
                  directory if it is unset.\nSet $CHROMIUM to choose the browser for the tests."
)]
pub enum Command {
    /// Serve the site locally and rebuild it on every change.
    Serve {
        /// The port to listen on. Defaults to the first free port, starting at 8080.
        #[arg(long)]
        port: Option<u16>,
    },
    /// Build the site into dist/.
    Build,
    /// Regenerate the generated files and the generated sections of the docs.
    Codegen,
    /// Run the native tests and the smoke tests. A suite that lacks a prerequisite is skipped, or
    /// fails with CI=true.
    Test(SuiteSelection),
    /// Test the site in dist/ with Chromium.
    Browser {
        /// Arguments for Playwright.
        #[arg(last = true)]
        arguments: Vec<String>,
    },
    /// Test the embed snippets from dist/ in real static site generators.
    Hosts {
        /// Arguments for Playwright.
        #[arg(last = true)]
        arguments: Vec<String>,
    },
    /// Compare the model with real lock services.
    #[command(disable_help_flag = true)]
    Conformance {
        /// Arguments for the harness. `--help` lists them.
        #[arg(allow_hyphen_values = true)]
        arguments: Vec<String>,
    },
}

/// A group of checks with the same prerequisites, in the order in which they run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Suite {
    /// All tests that require only Rust.
    Native,
    /// A few tests in Chromium, on the build that `serve` makes.
    Smoke,
    /// rustfmt, Clippy, rustdoc, Biome and tsc.
    Lints,
    /// Dependency licenses and sources.
    Dependencies,
    /// The release build in dist/, which the next two suites test.
    Build,
    /// Browser tests in Chromium.
    Chromium,
    /// Browser tests in Firefox and WebKit.
    Engines,
    /// The recommended code snippets, run against real servers.
    Snippets,
    /// Conformance of the model with real lock services.
    Conformance,
}

/// The flags that select which suites `test` runs.
#[derive(Debug, PartialEq, Eq, Args)]
pub struct SuiteSelection {
    /// Also run the lints, every browser test on the release build, and the real servers.
    #[arg(long, conflicts_with = "only")]
    all: bool,
    /// Run only these suites.
    #[arg(long, value_delimiter = ',', value_name = "SUITES")]
    only: Vec<Suite>,
    /// Leave out these suites.
    #[arg(long, value_delimiter = ',', value_name = "SUITES", hide_possible_values = true)]
    skip: Vec<Suite>,
    /// Run the native sweeps on all of their inputs instead of a sample.
    #[arg(long)]
    pub exhaustive: bool,
}

impl SuiteSelection {
    /// Returns the selected suites, in the order in which they run.
    pub fn suites(&self) -> Vec<Suite> {
        let chosen =
            if self.only.is_empty() { &[Suite::Native, Suite::Smoke] } else { &self.only[..] };
        let is_selected =
            |suite: &Suite| (self.all || chosen.contains(suite)) && !self.skip.contains(suite);
        Suite::value_variants().iter().copied().filter(is_selected).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str) -> Option<Command> {
        Command::try_parse_from(["xtask"].into_iter().chain(line.split_whitespace())).ok()
    }

    #[test]
    fn serve_accepts_optional_port() {
        assert_eq!(parse("serve"), Some(Command::Serve { port: None }));
        assert_eq!(parse("serve --port 9000"), Some(Command::Serve { port: Some(9000) }));
    }

    #[test]
    fn test_flags_select_suites() {
        use Suite::*;
        let suites = |line| -> Vec<Suite> {
            let Some(Command::Test(selection)) = parse(line) else { panic!("{line}") };
            selection.suites()
        };
        assert_eq!(suites("test"), [Native, Smoke]);
        assert_eq!(suites("test --exhaustive --skip smoke"), [Native]);
        assert_eq!(suites("test --all"), Suite::value_variants());
        assert_eq!(suites("test --only engines,build"), [Build, Engines]);
        assert_eq!(suites("test --all --skip native,smoke"), Suite::value_variants()[2..]);
    }

    #[test]
    fn conformance_forwards_arguments_to_harness() {
        let arguments = vec!["replay".to_string(), "library=etcd".to_string()];
        let expected = Some(Command::Conformance { arguments });
        assert_eq!(parse("conformance replay library=etcd"), expected);
    }

    #[test]
    fn browser_forwards_arguments_after_dashes_to_playwright() {
        let arguments = vec!["--headed".to_string(), "size".to_string()];
        assert_eq!(parse("browser -- --headed size"), Some(Command::Browser { arguments }));
    }

    #[test]
    fn rejects_invalid_command_lines() {
        for line in [
            "",
            "deploy",
            "test --quick",
            "serve --port",
            "serve --port 99999",
            "build now",
            "browser size",
        ] {
            assert_eq!(parse(line), None, "{line:?} was accepted");
        }
    }
}
