//! Development tasks for building, serving and testing the site.
//!
//! Run as `cargo xtask <command>`. Each command first installs any missing tools that it needs,
//! mostly into the project’s cache directory.

#![expect(clippy::disallowed_methods, reason = "only the simulator has to avoid the system clock")]

mod browser;
mod cache;
mod command;
mod conda;
mod conformance;
mod download;
mod install;
mod link_preview;
mod lint;
mod output;
mod packages;
mod release;
mod site;
mod site_url;
mod stamp;
mod step;
mod styles;
mod suites;
mod tools;
mod version;

use std::env;
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::{Context as _, Result};
use command::{Command, Invocation};
use xshell::Shell;

fn main() -> ExitCode {
    let Invocation { command, is_verbose } =
        Invocation::parse(env::args_os()).unwrap_or_else(|error| error.exit());
    // A job that times out would otherwise leave no log.
    if is_verbose || env::var_os("GITHUB_ACTIONS").is_some() {
        step::enable_verbose_output();
    }
    match run(&command) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

/// Runs a command in the project root.
fn run(command: &Command) -> Result<()> {
    let sh = Shell::new()?;
    sh.change_dir(project_root()?);
    match command {
        Command::Serve { port } => site::serve(&sh, *port),
        Command::Build => site::build(&sh),
        Command::Codegen => site::codegen(&sh),
        Command::Styles => styles::write_sheets(&sh),
        Command::Test(selection) => suites::run(&sh, selection),
        Command::Sweep { kind, seed } => suites::sweep(&sh, *kind, *seed),
        Command::Browser { arguments } => browser::run_playwright(&sh, arguments),
        Command::Hosts { arguments } => browser::test_hosts(&sh, arguments),
        Command::Conformance { arguments } => conformance::run(&sh, arguments),
    }
}

/// Returns the project root, which is the parent of this package’s directory.
fn project_root() -> Result<PathBuf> {
    let package =
        env::var_os("CARGO_MANIFEST_DIR").context("this program must be run as `cargo xtask`")?;
    let mut folder = PathBuf::from(package);
    folder.pop();
    Ok(folder)
}
