//! Compares the simulator's model with real lock services.
//!
//! Run it with `cargo xtask conformance`, which installs the services first.

#![allow(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "only the simulator has to avoid the system clock and the network"
)]

mod backend;
mod batch;
mod build;
mod campaign;
mod cases;
mod client;
mod lint;
mod proxy;
mod recorder;
mod run;
mod sandbox;
mod schedule;
mod servers;
mod stalls;
mod storage;
mod time;

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Result;
use clap::Parser;

/// Compare the model with real lock services.
#[derive(Parser)]
#[command(bin_name = "cargo xtask conformance")]
enum Command {
    /// Run the example clients of real libraries, and add the results to clients.json.
    Clients(cases::CaseSelection),
    /// Run real libraries with random settings and faults, and report where the model is wrong.
    Fuzz(campaign::CampaignOptions),
    /// Run a link, such as that of a miss, with its real library, and print both histories.
    Replay {
        /// A simulator URL or its query string. It must select a library.
        link: String,
    },
    /// Judge the saved histories of a campaign again, with the current model.
    Judge {
        /// A file that `fuzz` has written.
        file: PathBuf,
    },
    /// Lint the example clients, with the default and with the tuned connection.
    Lint,
    #[command(hide = true, name = sandbox::JANITOR_SUBCOMMAND)]
    Janitor { folder: PathBuf },
}

fn main() -> ExitCode {
    let result = match Command::parse() {
        Command::Clients(selection) => block_on(cases::run(selection)),
        Command::Fuzz(options) => block_on(campaign::fuzz(options)),
        Command::Replay { link } => block_on(campaign::replay(&link)),
        Command::Judge { file } => campaign::judge(file),
        Command::Lint => block_on(lint::run()),
        Command::Janitor { folder } => sandbox::run_janitor(&folder),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn block_on(work: impl Future<Output = Result<()>>) -> Result<()> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(work)
}
