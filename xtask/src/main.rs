//! Development tasks for building, serving and testing the site.
//!
//! Run as `cargo xtask <command>`. Each command first installs any missing tools that it needs,
//! mostly into the project’s cache directory.

#![expect(clippy::disallowed_methods, reason = "only the simulator has to avoid the system clock")]

mod browser;
mod cache;
mod command;
mod conformance;
mod lint;
mod optimize;
mod packages;
mod release;
mod site;
mod site_url;
mod split;
mod stamp;
mod step;
mod suites;
mod tools;
mod version;

use std::env;
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::{Context as _, Result};
use clap::Parser as _;
use command::Command;
use xshell::Shell;

fn main() -> ExitCode {
    match run(&Command::parse()) {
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
        Command::Codegen => site::codegen(&sh, &[]),
        Command::Test(selection) => suites::run(&sh, selection),
        Command::Browser { arguments } => browser::test(&sh, arguments).map(drop),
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
