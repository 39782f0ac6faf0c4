//! Pins and installs the build tools.
//!
//! A release archive is verified against a checksum in this file. The package managers verify
//! their own downloads.
//!
//! Trunk comes from the `PATH` if it has the pinned version, or else from its release, from
//! conda-forge if micromamba, mamba or conda is installed, or from source, which adds several
//! minutes. wasm-bindgen is compiled unless the version in `Cargo.lock` is on the `PATH`.
//!
//! The checksums of Trunk are those that `taiki-e/install-action` lists. If one is wrong, the step
//! says so and the next source is used.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use sha2::{Digest as _, Sha256};
use which::{which, which_in};
use xshell::{Shell, cmd};

use crate::download::Archive;
use crate::install::{BinarySource, CargoPackage, Tool};
use crate::packages::MissingPrerequisite;
use crate::step::{optional_step, step};
use crate::{cache, conda, version};

/// The oldest Node.js major version that the tools and tests support.
const MIN_NODE_VERSION: u32 = 26;

/// The version of Trunk. The checksums in [`trunk_release`] change with it.
const TRUNK_VERSION: &str = "0.21.14";

/// The compilation target of the web app.
pub const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// Returns Trunk, which builds and serves the site.
pub fn trunk() -> Tool {
    let release = trunk_release(env::consts::OS, env::consts::ARCH).map(BinarySource::Release);
    Tool {
        name: "trunk",
        version: TRUNK_VERSION.into(),
        binaries: release.into_iter().chain([BinarySource::CondaForge]).collect(),
        // The default features add TLS, which only Trunk’s own downloads need.
        package: CargoPackage::Published { options: &["--no-default-features"] },
    }
}

/// Returns the archive of Trunk’s release for a platform, as `std::env::consts` names it.
fn trunk_release(os: &str, architecture: &str) -> Option<Archive> {
    let (suffix, sha256) = match (os, architecture) {
        ("linux", "x86_64") => (
            "unknown-linux-musl.tar.gz",
            "a67f4054b249fe9acc5fabc25de1aebf19783aca3ad6ff64bf34d7da44d0ea20",
        ),
        ("linux", "aarch64") => (
            "unknown-linux-musl.tar.gz",
            "e8e2a2bb423ce6702ab9f4f02f8c9ae99d790f0301f7634e986b2dd8706019cc",
        ),
        ("macos", "x86_64") => (
            "apple-darwin.tar.gz",
            "f1ba0e3bbe24e0ae219c6d22c33e24e2825c1608dd27c2556e323495110f1a95",
        ),
        ("macos", "aarch64") => (
            "apple-darwin.tar.gz",
            "764e299dd50d89442a4e96a236349f57961984b701e74d3dbdb39cd1c9f5101e",
        ),
        ("windows", "x86_64") => (
            "pc-windows-msvc.zip",
            "cd6ac15b9daff0365e5695036791ef2ce3c63f61c014f5a8c532363266e4569c",
        ),
        _ => return None,
    };
    let releases = "https://github.com/trunk-rs/trunk/releases/download";
    let url = format!("{releases}/v{TRUNK_VERSION}/trunk-{architecture}-{suffix}");
    Some(Archive { url, sha256: sha256.into() })
}

/// Returns the wasm-bindgen command at the version pinned in `lock`, the contents of a
/// `Cargo.lock`. It must match the library because their data format changes with every version.
pub fn wasm_bindgen(lock: &str) -> Result<Tool> {
    let version = version::from_lockfile(lock, "wasm-bindgen")
        .context("wasm-bindgen is missing from Cargo.lock")?;
    let hash = hex::encode(&Sha256::digest(include_str!("../bindgen/src/main.rs"))[..4]);
    Ok(Tool {
        name: "wasm-bindgen",
        version: version.into(),
        binaries: Vec::new(),
        package: CargoPackage::Workspace { folder: "xtask/bindgen", hash },
    })
}

/// Returns the WebDriver server for Firefox.
pub fn geckodriver() -> Tool {
    published("geckodriver", "0.37.1", vec![BinarySource::CondaForge])
}

/// Returns mdBook, one of the site generators in `tests/hosts`.
pub fn mdbook() -> Tool {
    published("mdbook", "0.5.2", vec![BinarySource::CondaForge])
}

/// Returns a shell command that runs Quarto, one of the site generators in `tests/hosts`. Returns
/// `None` if it is neither on the `PATH` nor available from conda-forge.
pub fn quarto(sh: &Shell) -> Result<Option<String>> {
    const VERSION: &str = "1.9.38";
    if which("quarto").is_ok() {
        return Ok(Some("quarto".into()));
    }
    let Some(manager) = conda::find_manager() else { return Ok(None) };

    // The environment contains its own path, so it cannot be moved into the tool cache.
    let prefix = sh.current_dir().join("target").join(format!("quarto-{VERSION}"));
    let probe =
        cmd!(sh, "{manager} run --prefix {prefix} quarto --version").quiet().ignore_stderr();
    let is_installed = probe.read().is_ok()
        || optional_step(&format!("Installing Quarto {VERSION} from conda-forge"), |log| {
            conda::probe(sh, log, &manager)?;
            conda::install(sh, log, &manager, &prefix, &[&format!("quarto=={VERSION}")])
        })?;
    if !is_installed {
        return Ok(None);
    }
    Ok(Some(format!("\"{}\" run --prefix \"{}\" quarto", manager.display(), prefix.display())))
}

/// Returns cargo-deny, which checks the dependencies.
pub fn cargo_deny() -> Tool {
    published("cargo-deny", "0.22.3", Vec::new())
}

/// Returns cargo-about, which writes the license notices of the dependencies.
pub fn cargo_about() -> Tool {
    // Nearly all of its time goes into comparing license texts, in the crate spdx.
    let options = &["--features=cli", "--config=profile.release.package.spdx.opt-level=2"];
    let package = CargoPackage::Published { options };
    Tool { package, ..published("cargo-about", "0.9.3", Vec::new()) }
}

fn published(name: &'static str, version: &str, binaries: Vec<BinarySource>) -> Tool {
    let package = CargoPackage::Published { options: &[] };
    Tool { name, version: version.into(), binaries, package }
}

/// Returns the `PATH` with the directory of `program` prepended.
pub fn prepend_to_path(program: &Path) -> Result<OsString> {
    let path = env::var_os("PATH").unwrap_or_default();
    let folders = program.parent().map(PathBuf::from).into_iter().chain(env::split_paths(&path));
    env::join_paths(folders)
        .context("the tool directory contains a character that is invalid in PATH")
}

/// Returns the path of an executable from `xtask/package.json`, installing it if necessary.
pub fn npm_program(sh: &Shell, name: &str) -> Result<PathBuf> {
    require_npm_packages(sh, "xtask")?;
    let folder = sh.current_dir().join("xtask").join("node_modules").join(".bin");
    which_in(name, Some(&folder), &folder).with_context(|| format!("npm did not install {name}"))
}

/// Returns the path of npm, or an error if Node.js is missing or too old.
pub fn require_npm(sh: &Shell) -> Result<PathBuf> {
    let node = cmd!(sh, "node --version").quiet().ignore_stderr().read();
    let major = node.ok().and_then(|node| version::major(node.trim_start_matches('v')));
    if major >= Some(MIN_NODE_VERSION)
        && let Ok(npm) = which("npm")
    {
        return Ok(npm);
    }

    let advice =
        format!("install Node.js {MIN_NODE_VERSION} or later, with npm: https://nodejs.org");
    Err(MissingPrerequisite(advice).into())
}

/// Installs the npm packages in `folder`, unless they are newer than its lockfile.
pub fn require_npm_packages(sh: &Shell, folder: &str) -> Result<()> {
    let npm = require_npm(sh)?;
    let _folder = sh.push_dir(folder);
    let modified_at =
        |file| sh.current_dir().join(file).metadata().and_then(|metadata| metadata.modified()).ok();
    // npm writes `node_modules/.package-lock.json` at the end of an installation.
    if modified_at("node_modules/.package-lock.json") < modified_at("package-lock.json") {
        step(&format!("Installing npm packages in {folder}"), |log| {
            log.run(cmd!(sh, "{npm} ci --no-audit --no-fund"))
        })?;
    }
    Ok(())
}

/// Installs the Python packages from a requirements file into the cache, and returns their
/// directory.
pub fn python_packages(sh: &Shell, requirements: &str) -> Result<PathBuf> {
    let name = format!("python-{:.16}", hex::encode(Sha256::digest(sh.read_file(requirements)?)));
    cache::get_or_install(&name, |root| {
        step(&format!("Installing {requirements}"), |log| {
            // pip checks each download against the hash in the index.
            let options = ["--disable-pip-version-check", "--requirement", requirements];
            log.run(cmd!(sh, "python3 -m pip install {options...} --target {root}"))
        })
    })
}

/// Installs the WebAssembly target if it is missing.
pub fn require_wasm_target(sh: &Shell) -> Result<()> {
    let libraries =
        cmd!(sh, "rustc --print target-libdir --target {WASM_TARGET}").quiet().read()?;
    if Path::new(&libraries).is_dir() { Ok(()) } else { rustup_add(sh, "target", WASM_TARGET) }
}

/// Installs rustfmt and Clippy if they are missing.
pub fn require_linters(sh: &Shell) -> Result<()> {
    for (component, program) in [("rustfmt", "fmt"), ("clippy", "clippy")] {
        let probe = cmd!(sh, "cargo {program} --version").quiet().ignore_stdout().ignore_stderr();
        if probe.run().is_err() {
            rustup_add(sh, "component", component)?;
        }
    }
    Ok(())
}

fn rustup_add(sh: &Shell, kind: &str, name: &str) -> Result<()> {
    ensure!(
        which("rustup").is_ok(),
        MissingPrerequisite(format!(
            "the Rust {kind} {name} is missing. Install rustup (https://rustup.rs) to add it."
        ))
    );
    step(&format!("Adding the Rust {kind} {name}"), |log| {
        log.run(cmd!(sh, "rustup {kind} add {name}"))
    })
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    #[test]
    fn wasm_bindgen_version_must_match_lockfile() {
        let tool = wasm_bindgen("name = \"wasm-bindgen\"\nversion = \"0.2.130\"\n")
            .expect("the version is pinned");
        assert!(tool.matches_version("wasm-bindgen 0.2.130"), "the pinned version must match");
        assert!(!tool.matches_version("wasm-bindgen 0.2.131"), "other versions must not match");
    }

    #[test]
    fn trunk_has_a_release_only_for_platforms_with_a_checksum() {
        let url = |os, architecture| trunk_release(os, architecture).map(|archive| archive.url);
        let expected = "https://github.com/trunk-rs/trunk/releases/download/v0.21.14/\
                        trunk-aarch64-apple-darwin.tar.gz";
        assert_eq!(url("macos", "aarch64").as_deref(), Some(expected));
        assert_eq!(url("freebsd", "x86_64"), None);
    }

    #[test]
    fn binaryen_is_pinned_by_checksum_and_recent_enough() {
        let lock: Value = serde_json::from_str(include_str!("../package-lock.json")).expect("JSON");
        let binaryen = &lock["packages"]["node_modules/binaryen"];
        assert!(binaryen["version"].as_str().and_then(version::major) >= Some(123));
        assert!(binaryen["integrity"].is_string());
    }

    #[test]
    fn rejects_lockfile_without_wasm_bindgen() {
        assert!(wasm_bindgen("").is_err(), "an empty lockfile pins no version");
    }
}
