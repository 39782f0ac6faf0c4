//! Programs that come with the system's own packages.

use std::fmt;
use std::path::Path;

use anyhow::{Result, ensure};
use which::which;
use xshell::{Shell, cmd};

use crate::step::step;

/// This machine lacks something that cannot be installed from here. The text says how to get it.
#[derive(Debug)]
pub struct MissingPrerequisite(pub String);

impl fmt::Display for MissingPrerequisite {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

impl std::error::Error for MissingPrerequisite {}

/// The name of a Debian package, and a program on the `PATH` or an absolute path that it provides.
pub type Package = (&'static str, &'static str);

/// Installs the packages that are missing.
///
/// # Errors
///
/// [`Missing`], unless the user is root and apt has all of them.
pub fn require(sh: &Shell, packages: &[Package]) -> Result<()> {
    let is_there = |file: &str| {
        if file.starts_with('/') { Path::new(file).exists() } else { which(file).is_ok() }
    };
    let missing = packages.iter().filter(|(_, file)| !is_there(file));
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
    step(&format!("Installing {list}"), || {
        cmd!(sh, "apt-get update").run()?;
        let trial = cmd!(sh, "apt-get install --simulate {names...}").quiet().ignore_stdout();
        ensure!(trial.run().is_ok(), missing());
        Ok(cmd!(sh, "apt-get install --yes --no-install-recommends {names...}")
            .env("DEBIAN_FRONTEND", "noninteractive")
            // At this run level, Debian does not start the services that it installs.
            .env("RUNLEVEL", "1")
            .run()?)
    })
}
