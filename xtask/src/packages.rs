//! Installs system packages.

use std::fmt;
use std::path::Path;

use anyhow::{Result, ensure};
use which::which;
use xshell::{Shell, cmd};

use crate::step::step;

/// The error for a prerequisite that cannot be installed automatically. The message explains how to
/// install it.
#[derive(Debug)]
pub struct MissingPrerequisite(pub String);

impl fmt::Display for MissingPrerequisite {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

impl std::error::Error for MissingPrerequisite {}

/// A Debian package name, and a file that the package provides: either an executable on the `PATH`
/// or an absolute path.
pub type Package = (&'static str, &'static str);

/// Installs any of `packages` that are missing.
///
/// # Errors
///
/// Returns [`MissingPrerequisite`] if a package is missing, unless the user is root and apt can
/// install it.
pub fn require(sh: &Shell, packages: &[Package]) -> Result<()> {
    let is_installed = |file: &str| {
        if file.starts_with('/') { Path::new(file).exists() } else { which(file).is_ok() }
    };
    let missing = packages.iter().filter(|(_, file)| !is_installed(file));
    let names: &Vec<&str> = &missing.map(|(name, _)| *name).collect();
    if names.is_empty() {
        return Ok(());
    }
    let list = names.join(" ");
    let missing = || {
        MissingPrerequisite(format!(
            "packages are missing. On Debian 12: `sudo apt-get install {list}`"
        ))
    };
    let is_root = || cmd!(sh, "id -u").quiet().read().is_ok_and(|id| id == "0");
    ensure!(which("apt-get").is_ok() && is_root(), missing());
    let name = match names[..] {
        [name] => format!("Installing {name}"),
        _ => format!("Installing {} Debian packages", names.len()),
    };
    step(&name, |log| {
        log.run(cmd!(sh, "apt-get update"))?;
        ensure!(log.run(cmd!(sh, "apt-get install --simulate {names...}")).is_ok(), missing());
        log.run(
            cmd!(sh, "apt-get install --yes --no-install-recommends {names...}")
                .env("DEBIAN_FRONTEND", "noninteractive")
                // Run level 1 keeps Debian from starting the services that it installs.
                .env("RUNLEVEL", "1"),
        )
    })
}
