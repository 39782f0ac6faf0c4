//! The command line.

use clap::{Args, Parser, ValueEnum};

/// Builds, serves and checks the simulator.
#[derive(Debug, PartialEq, Eq, Parser)]
#[command(
    bin_name = "cargo xtask",
    after_help = "Missing tools are installed into $LOCK_SIMULATOR_CACHE, or else into your cache \
                  folder.\n$CHROMIUM names the browser that the tests drive."
)]
pub enum Command {
    /// Serve the site on this machine, and rebuild it on every change.
    Serve {
        /// The port. The default is the first free one from 8080 on.
        #[arg(long)]
        port: Option<u16>,
    },
    /// Build the site into dist/.
    Build,
    /// Write the generated files, and the generated parts of the documents.
    Codegen,
    /// Run every check that can run here. With CI=true, a check that cannot run is a failure.
    Test(SuiteSelection),
    /// Test the site in dist/ with Chromium.
    Browser {
        /// Arguments for Playwright.
        #[arg(last = true)]
        arguments: Vec<String>,
    },
    /// Paste the snippets of the site in dist/ into real site generators, and test their figures.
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

/// Checks that need the same programs. The fastest come first, so that mistakes show early.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Suite {
    /// rustfmt, Clippy and rustdoc.
    Lints,
    /// All tests that need nothing but Rust, with every input of each sweep.
    Native,
    /// Licences and sources of the dependencies.
    Dependencies,
    /// The release build into dist/, which the next two suites test.
    Build,
    /// The page in Chromium.
    Chromium,
    /// The page in Firefox and WebKit.
    Engines,
    /// The code that the page recommends, on real servers.
    Snippets,
    /// The model against real lock services.
    Conformance,
}

/// Which suites `test` runs.
#[derive(Debug, PartialEq, Eq, Args)]
pub struct SuiteSelection {
    /// Only the lints and all native tests.
    #[arg(long, conflicts_with = "only")]
    quick: bool,
    /// Only these suites.
    #[arg(long, value_delimiter = ',', value_name = "SUITES")]
    only: Vec<Suite>,
    /// Leave out the suites that need a browser.
    #[arg(long)]
    no_browser: bool,
    /// Leave out the suites that need real servers.
    #[arg(long)]
    no_servers: bool,
}

impl SuiteSelection {
    /// Whether the flags ask for a suite.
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
    fn serve_takes_a_port_or_none() {
        assert_eq!(parse("serve"), Some(Command::Serve { port: None }));
        assert_eq!(parse("serve --port 9000"), Some(Command::Serve { port: Some(9000) }));
    }

    #[test]
    fn test_runs_all_checks_but_those_left_out() {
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
    fn what_follows_conformance_goes_to_the_harness() {
        let arguments = vec!["run".to_string(), "service=redis".to_string()];
        let wanted = Some(Command::Conformance { arguments });
        assert_eq!(parse("conformance run service=redis"), wanted);
    }

    #[test]
    fn what_follows_the_dashes_goes_to_playwright() {
        let arguments = vec!["--headed".to_string(), "size".to_string()];
        assert_eq!(parse("browser -- --headed size"), Some(Command::Browser { arguments }));
    }

    #[test]
    fn anything_else_is_no_command() {
        for line in [
            "",
            "deploy",
            "test --no-wasm",
            "serve --port",
            "serve --port 99999",
            "build now",
            "browser size",
        ] {
            assert_eq!(parse(line), None, "{line:?} was taken for a command");
        }
    }
}
