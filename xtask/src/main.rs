//! The project's tasks: building the site, serving it and checking it.
//!
//! Run as `cargo xtask <command>`. A command first installs the tools that it needs and that are
//! missing, most of them into a cache folder of this project.

#![expect(clippy::disallowed_methods, reason = "only the simulator must work without the clock")]

mod browser;
mod cache;
mod check;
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

/// Carries a command out in the project's folder.
fn run(command: &Command) -> Result<()> {
    let sh = Shell::new()?;
    sh.change_dir(project_root()?);
    match command {
        Command::Serve { port } => site::serve(&sh, *port),
        Command::Build => site::build(&sh),
        Command::Codegen => site::codegen(&sh, &[]),
        Command::Test(selection) => check::run(&sh, selection),
        Command::Browser { arguments } => browser::test(&sh, arguments),
        Command::Hosts { arguments } => browser::test_hosts(&sh, arguments),
        Command::Conformance { arguments } => conformance::run(&sh, arguments),
    }
}

/// The folder of the checkout, which is the one above this package's.
fn project_root() -> Result<PathBuf> {
    let package = env::var_os("CARGO_MANIFEST_DIR")
        .context("this program has to be started by cargo, as `cargo xtask`")?;
    let mut folder = PathBuf::from(package);
    folder.pop();
    Ok(folder)
}
