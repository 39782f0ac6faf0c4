//! Downloads an executable from its maker’s release, with the system’s `curl` and `tar`.

use std::path::{Path, PathBuf};
use std::{env, fs};

use anyhow::{Context as _, Result, anyhow, ensure};
use sha2::{Digest as _, Sha256};
use xshell::{Cmd, Shell, cmd};

use crate::step::Log;

/// How long a server may take to accept the connection, or may stay below the minimum speed.
const TIMEOUT_SECONDS: &str = "4";
const MIN_BYTES_PER_SECOND: &str = "10000";

/// An archive that has an executable at its top level.
pub struct Archive {
    /// The address of the file.
    pub url: String,
    /// The SHA-256 checksum of the file, in lowercase hexadecimal.
    pub sha256: String,
}

impl Archive {
    /// Downloads the archive, and extracts it into `folder` only if it has the pinned checksum.
    pub fn extract(&self, sh: &Shell, log: &Log, folder: &Path) -> Result<()> {
        let Archive { url, sha256 } = self;
        let scratch = sh.create_temp_dir()?;
        let file = scratch.path().join("archive");
        run_curl(log, cmd!(sh, "curl --fail --location --output {file} {url}"))?;

        let actual = hex::encode(Sha256::digest(fs::read(&file)?));
        ensure!(actual == *sha256, "its SHA-256 checksum is {actual}, but should be {sha256}");

        let tar = tar();
        let folder = sh.create_dir(folder)?;
        log.run(cmd!(sh, "{tar} -x -o -f {file} -C {folder}")).context("tar cannot extract it")
    }
}

/// Checks that the server of `url` answers within a few seconds, even if only with an error status.
pub fn probe(sh: &Shell, log: &Log, url: &str) -> Result<()> {
    run_curl(log, cmd!(sh, "curl --head {url}"))
}

/// Runs a `curl` command with short timeouts. The error is curl’s own message.
fn run_curl(log: &Log, curl: Cmd<'_>) -> Result<()> {
    let curl = curl
        .args(["--silent", "--show-error", "--connect-timeout", TIMEOUT_SECONDS])
        .args(["--speed-time", TIMEOUT_SECONDS, "--speed-limit", MIN_BYTES_PER_SECOND]);
    log.run(curl).map_err(|_| {
        let output = log.text();
        let message = output.lines().find(|line| line.starts_with("curl: "));
        anyhow!("{}", message.unwrap_or("curl cannot be run"))
    })
}

/// Returns the `tar` command. On Windows, the `PATH` may lead to Git’s, which cannot read ZIP files.
fn tar() -> PathBuf {
    if cfg!(windows)
        && let Some(system_root) = env::var_os("SystemRoot")
    {
        return Path::new(&system_root).join(r"System32\tar.exe");
    }
    "tar".into()
}
