//! The command-line interface.

use std::ffi::OsString;

use clap::builder::PossibleValue;
use clap::{Arg, ArgAction, ArgMatches, ValueEnum, value_parser};

/// A parsed command line.
#[derive(Debug, PartialEq, Eq)]
pub struct Invocation {
    /// What to do.
    pub command: Command,
    /// Whether to print the output of every step.
    pub is_verbose: bool,
}

/// A subcommand with its options. [`interface`] describes them.
#[derive(Debug, PartialEq, Eq)]
pub enum Command {
    Serve { port: Option<u16> },
    Build,
    Codegen,
    Styles,
    Test(SuiteSelection),
    Sweep { kind: SweepKind, seed: u64 },
    Browser { arguments: Vec<String> },
    Hosts { arguments: Vec<String> },
    Conformance { arguments: Vec<String> },
}

impl Invocation {
    /// Parses a command line, whose first word is the name of the program.
    pub fn parse(
        words: impl IntoIterator<Item = impl Into<OsString> + Clone>,
    ) -> clap::error::Result<Invocation> {
        let matches = interface().try_get_matches_from(words)?;
        let command = match matches.subcommand() {
            Some(("serve", options)) => Command::Serve { port: options.get_one("port").copied() },
            Some(("build", _)) => Command::Build,
            Some(("codegen", _)) => Command::Codegen,
            Some(("styles", _)) => Command::Styles,
            Some(("test", options)) => Command::Test(SuiteSelection {
                all: options.get_flag("all"),
                only: values(options, "only"),
                skip: values(options, "skip"),
                exhaustive: options.get_flag("exhaustive"),
            }),
            Some(("sweep", options)) => Command::Sweep {
                kind: values(options, "KIND")[0],
                seed: values(options, "SEED")[0],
            },
            Some(("browser", rest)) => Command::Browser { arguments: values(rest, "ARGUMENTS") },
            Some(("hosts", rest)) => Command::Hosts { arguments: values(rest, "ARGUMENTS") },
            Some(("conformance", rest)) => {
                Command::Conformance { arguments: values(rest, "ARGUMENTS") }
            }
            _ => unreachable!("clap requires one of the subcommands"),
        };
        Ok(Invocation { command, is_verbose: matches.get_flag("verbose") })
    }
}

fn values<T: Clone + Send + Sync + 'static>(matches: &ArgMatches, name: &str) -> Vec<T> {
    matches.get_many(name).into_iter().flatten().cloned().collect()
}

/// Describes the command line. It uses no derive macro, which would double the time to compile
/// this program.
fn interface() -> clap::Command {
    let command = |name, about| clap::Command::new(name).about(about);
    let option = |name, help| Arg::new(name).long(name).help(help);
    let flag = |name, help| option(name, help).action(ArgAction::SetTrue);
    let suites = |name, help| {
        let list = option(name, help).value_name("SUITES").value_delimiter(',');
        list.action(ArgAction::Append).value_parser(value_parser!(Suite))
    };
    let forwarded = |help| Arg::new("ARGUMENTS").help(help).num_args(1..);
    let port = option("port", "The port to listen on. Defaults to the first free one from 8080");
    let subcommands = [
        command("serve", "Serve the site locally and rebuild it on every change")
            .arg(port.value_name("PORT").value_parser(value_parser!(u16))),
        command("build", "Build the site into dist/"),
        command("codegen", "Regenerate the generated files and the generated sections of the docs"),
        command("styles", "Join the style sheets, as a hook of Trunk").hide(true),
        command("test", "Run the native tests and the smoke tests")
            .after_help("A suite that lacks a prerequisite is skipped, or fails with CI=true.")
            .args([
                flag("all", "Also run the slow tests, lints, every browser test and real servers")
                    .conflicts_with("only"),
                suites("only", "Run only these suites"),
                suites("skip", "Leave out these suites").hide_possible_values(true),
                flag("exhaustive", "Run the native sweeps on all inputs instead of a sample"),
            ]),
        command("sweep", "Run one kind of sweep in full, on the inputs of another seed").args([
            Arg::new("KIND").required(true).value_parser(value_parser!(SweepKind)),
            Arg::new("SEED").help("Any number").required(true).value_parser(value_parser!(u64)),
        ]),
        command("browser", "Test the site in dist/ with Chromium")
            .arg(forwarded("Arguments for Playwright").last(true)),
        command("hosts", "Test the embed snippets from dist/ in real static site generators")
            .arg(forwarded("Arguments for Playwright").last(true)),
        command("conformance", "Compare the model with real lock services")
            .disable_help_flag(true)
            .arg(
                forwarded("Arguments for the harness; --help lists them").allow_hyphen_values(true),
            ),
    ];
    command("xtask", "Build, serve and test the simulator")
        .bin_name("cargo xtask")
        .after_help(
            "Missing tools are installed into $LOCK_SIMULATOR_CACHE, or into your cache directory \
             if it is unset.\nSet $CHROMIUM to choose the browser for the tests.",
        )
        .arg(flag("verbose", "Print the output of every step").short('v').global(true))
        .subcommands(subcommands)
        .subcommand_required(true)
        .arg_required_else_help(true)
}

/// A group of sweeps whose failures mean the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SweepKind {
    Soundness,
    Presentation,
}

impl ValueEnum for SweepKind {
    fn value_variants<'a>() -> &'a [SweepKind] {
        &[SweepKind::Soundness, SweepKind::Presentation]
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        let (name, help) = match self {
            SweepKind::Soundness => ("soundness", "Fails on a crash or a false result"),
            SweepKind::Presentation => ("presentation", "Lists blemishes of style, layout or pace"),
        };
        Some(PossibleValue::new(name).help(help))
    }
}

/// A group of checks with the same prerequisites.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Suite {
    Native,
    Smoke,
    Slow,
    Lints,
    Dependencies,
    Build,
    Chromium,
    Engines,
    Snippets,
    Conformance,
}

impl Suite {
    /// Returns the name of the suite on the command line.
    pub fn name(self) -> &'static str {
        self.name_and_help().0
    }

    fn name_and_help(self) -> (&'static str, &'static str) {
        match self {
            Suite::Native => {
                ("native", "The tests of the model, the text, the diagram and the tools")
            }
            Suite::Smoke => ("smoke", "A few tests in Chromium, on the build that `serve` makes"),
            Suite::Slow => (
                "slow",
                "The prerendered site, the architecture rules, the splitter and the slow tests",
            ),
            Suite::Lints => ("lints", "rustfmt, Clippy, rustdoc, Biome, tsc, Ruff and mypy"),
            Suite::Dependencies => ("dependencies", "Dependency licenses, sources and notices"),
            Suite::Build => ("build", "The release build in dist/, which the next two suites test"),
            Suite::Chromium => ("chromium", "Browser tests in Chromium"),
            Suite::Engines => ("engines", "Browser tests in Firefox and WebKit"),
            Suite::Snippets => ("snippets", "The recommended code, run against real servers"),
            Suite::Conformance => ("conformance", "The model, compared with real lock services"),
        }
    }
}

impl ValueEnum for Suite {
    /// Returns all suites, in the order in which they run.
    fn value_variants<'a>() -> &'a [Suite] {
        use Suite::*;
        &[Native, Smoke, Slow, Lints, Dependencies, Build, Chromium, Engines, Snippets, Conformance]
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        let (name, help) = self.name_and_help();
        Some(PossibleValue::new(name).help(help))
    }
}

/// The flags that select which suites `test` runs.
#[derive(Debug, PartialEq, Eq)]
pub struct SuiteSelection {
    all: bool,
    only: Vec<Suite>,
    skip: Vec<Suite>,
    /// Whether the native sweeps run on all of their inputs instead of a sample.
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

    fn invocation(line: &str) -> Option<Invocation> {
        Invocation::parse(["xtask"].into_iter().chain(line.split_whitespace())).ok()
    }

    fn parse(line: &str) -> Option<Command> {
        invocation(line).map(|invocation| invocation.command)
    }

    #[test]
    fn every_subcommand_parses_and_accepts_verbose() {
        for name in interface().get_subcommands().map(clap::Command::get_name) {
            let name = if name == "sweep" { "sweep soundness 7" } else { name };
            let lines = [name.into(), format!("{name} --verbose"), format!("-v {name}")];
            let is_verbose = lines.map(|line| invocation(&line).map(|parsed| parsed.is_verbose));
            assert_eq!(is_verbose, [Some(false), Some(true), Some(true)], "{name}");
        }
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
            "sweep soundness",
        ] {
            assert_eq!(parse(line), None, "{line:?} was accepted");
        }
    }
}
