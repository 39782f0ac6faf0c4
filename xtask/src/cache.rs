//! The cache of installed tools, shared by all checkouts of the project.

use std::env;
use std::ffi::OsString;
use std::fs::{self, File};
use std::path::{self, Path, PathBuf};

use anyhow::{Context as _, Result};

/// Returns the directory of the named installation, calling `install` to create it if it is
/// missing.
///
/// `install` writes to a temporary sibling directory that is renamed only on success, so an
/// interrupted installation is never mistaken for a complete one. If two processes need the same
/// tool concurrently, the second waits for the first and reuses its installation.
pub fn get_or_install(name: &str, install: impl FnOnce(&Path) -> Result<()>) -> Result<PathBuf> {
    let cache = cache_dir(|variable| env::var_os(variable))
        .context("no cache directory for tools: set LOCK_SIMULATOR_CACHE")?;
    install_in(&path::absolute(cache)?, name, install)
}

fn install_in(
    cache: &Path,
    name: &str,
    install: impl FnOnce(&Path) -> Result<()>,
) -> Result<PathBuf> {
    let installed = cache.join(name);
    if installed.is_dir() {
        return Ok(installed);
    }

    fs::create_dir_all(cache).with_context(|| format!("cannot create {}", cache.display()))?;
    // The file lock is released when this process exits, even if it crashes.
    let lock = cache.join(format!("{name}.lock"));
    let lock = File::create(&lock).with_context(|| format!("cannot create {}", lock.display()))?;
    if lock.try_lock().is_err() {
        println!("Waiting for another process to install {name}");
        lock.lock().context("cannot lock the tool cache")?;
    }
    if installed.is_dir() {
        return Ok(installed);
    }

    let partial = cache.join(format!("{name}.partial"));
    if partial.exists() {
        fs::remove_dir_all(&partial)
            .with_context(|| format!("cannot remove {}", partial.display()))?;
    }
    install(&partial)?;
    fs::rename(&partial, &installed)
        .with_context(|| format!("cannot create {}", installed.display()))?;
    Ok(installed)
}

/// Returns `LOCK_SIMULATOR_CACHE` if it is set, or else a subdirectory of the user’s cache
/// directory.
fn cache_dir(variable: impl Fn(&str) -> Option<OsString>) -> Option<PathBuf> {
    let path = |name| variable(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    path("LOCK_SIMULATOR_CACHE")
        .or_else(|| Some(path("XDG_CACHE_HOME")?.join("lock-simulator")))
        .or_else(|| Some(path("LOCALAPPDATA")?.join("lock-simulator")))
        .or_else(|| Some(path("HOME")?.join(".cache/lock-simulator")))
}

#[cfg(test)]
mod tests {
    use anyhow::bail;

    use super::*;

    /// Returns the cache directory for an environment that has only these variables.
    fn cache_dir_with(variables: &[(&str, &str)]) -> Option<PathBuf> {
        cache_dir(|name| {
            let (_, value) = variables.iter().find(|(variable, _)| *variable == name)?;
            Some(OsString::from(value))
        })
    }

    /// Creates an empty directory for one test.
    fn scratch_dir(test: &str) -> PathBuf {
        let folder = env::temp_dir().join(format!("xtask-{test}-{}", std::process::id()));
        fs::create_dir_all(&folder).expect("the temporary directory is writable");
        folder
    }

    #[test]
    fn lock_simulator_cache_overrides_other_variables() {
        let variables = [
            ("HOME", "/home/ann"),
            ("XDG_CACHE_HOME", "/var/ann"),
            ("LOCK_SIMULATOR_CACHE", "/tools"),
        ];
        assert_eq!(cache_dir_with(&variables), Some("/tools".into()));
        assert_eq!(cache_dir_with(&variables[..2]), Some("/var/ann/lock-simulator".into()));
        assert_eq!(cache_dir_with(&variables[..1]), Some("/home/ann/.cache/lock-simulator".into()));
        assert_eq!(cache_dir_with(&[]), None);
    }

    #[test]
    fn empty_variable_counts_as_unset() {
        assert_eq!(
            cache_dir_with(&[("LOCK_SIMULATOR_CACHE", ""), ("HOME", "/home/ann")]),
            Some("/home/ann/.cache/lock-simulator".into())
        );
    }

    #[test]
    fn tool_is_installed_only_once() {
        let cache = scratch_dir("once");
        let first = install_in(&cache, "tool-1", |folder| Ok(fs::create_dir(folder)?));
        let second = install_in(&cache, "tool-1", |_| bail!("installed twice"));
        assert_eq!(
            first.expect("the first run installs"),
            second.expect("the second run reuses the installation")
        );
        fs::remove_dir_all(cache).expect("the temporary directory can be removed");
    }

    #[test]
    fn failed_installation_is_retried_from_scratch() {
        let cache = scratch_dir("again");
        let failed = install_in(&cache, "tool-1", |folder| {
            fs::create_dir(folder)?;
            fs::write(folder.join("half"), "")?;
            bail!("interrupted")
        });
        assert!(failed.is_err(), "the error was swallowed");
        let installed = install_in(&cache, "tool-1", |folder| Ok(fs::create_dir(folder)?))
            .expect("the second run installs");
        assert!(!installed.join("half").exists(), "files from the failed attempt remain");
        fs::remove_dir_all(cache).expect("the temporary directory can be removed");
    }
}
