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
    /// Run all checks whose prerequisites are available. With CI=true, a missing prerequisite is a
    /// failure.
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

/// A group of checks with the same prerequisites. The fastest suites come first, so that failures
/// show up early.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Suite {
    /// rustfmt, Clippy and rustdoc.
    Lints,
    /// All tests that require only Rust, with exhaustive sweeps.
    Native,
    /// Dependency licenses and sources.
    Dependencies,
    /// The release build in dist/, which the two browser suites test.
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
    /// Run only the lints and the native tests.
    #[arg(long, conflicts_with = "only")]
    quick: bool,
    /// Run only these suites.
    #[arg(long, value_delimiter = ',', value_name = "SUITES")]
    only: Vec<Suite>,
    /// Skip the suites that need a browser.
    #[arg(long)]
    no_browser: bool,
    /// Skip the suites that need real servers.
    #[arg(long)]
    no_servers: bool,
}

impl SuiteSelection {
    /// Returns whether the flags select `suite`.
    pub fn includes(&self, suite: Suite) -> bool {
        let is_excluded = match suite {
            Suite::Lints | Suite::Native => false,
            Suite::Dependencies | Suite::Build => self.quick,
            Suite::Chromium | Suite::Engines => self.quick || self.no_browser,
            Suite::Snippets | Suite::Conformance => self.quick || self.no_servers,
        };
        !is_excluded && (self.only.is_empty() || self.only.contains(&suite))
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
            Suite::value_variants().iter().copied().filter(|it| selection.includes(*it)).collect()
        };
        assert_eq!(suites("test"), Suite::value_variants());
        assert_eq!(suites("test --quick"), [Lints, Native]);
        assert_eq!(suites("test --only engines,build"), [Build, Engines]);
        assert_eq!(
            suites("test --no-browser"),
            [Lints, Native, Dependencies, Build, Snippets, Conformance]
        );
        assert_eq!(suites("test --no-servers --no-browser"), [Lints, Native, Dependencies, Build]);
    }

    #[test]
    fn conformance_forwards_arguments_to_harness() {
        let arguments = vec!["run".to_string(), "service=redis".to_string()];
        let expected = Some(Command::Conformance { arguments });
        assert_eq!(parse("conformance run service=redis"), expected);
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
            "test --no-wasm",
            "serve --port",
            "serve --port 99999",
            "build now",
            "browser size",
        ] {
            assert_eq!(parse(line), None, "{line:?} was accepted");
        }
    }
}
