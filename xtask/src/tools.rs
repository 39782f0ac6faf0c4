//! Pins and installs the build tools.
//!
//! The tools come from Cargo, npm and rustup, all of which verify the checksum of each download.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use sha2::{Digest as _, Sha256};
use which::{which, which_in};
use xshell::{Shell, cmd};

use crate::packages::MissingPrerequisite;
use crate::step::step;
use crate::{cache, version};

/// The oldest Node.js major version that the tools and tests support.
const MIN_NODE_VERSION: u32 = 20;

/// The compilation target of the web app.
pub const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// An executable from crates.io, with a pinned version.
pub struct Tool<'a> {
    program: &'a str,
    package: &'a str,
    version: &'a str,
    /// The options for `cargo install`.
    options: &'a [&'a str],
}

const LOCKED: &str = "--locked";
/// The default features of Trunk and wasm-bindgen add TLS, which only their downloads need.
const WITHOUT_TLS: &str = "--no-default-features";

pub const TRUNK: Tool = Tool {
    program: "trunk",
    package: "trunk",
    version: "0.21.14",
    options: &[LOCKED, WITHOUT_TLS],
};
pub const GECKODRIVER: Tool =
    Tool { program: "geckodriver", package: "geckodriver", version: "0.37.1", options: &[LOCKED] };
pub const MDBOOK: Tool =
    Tool { program: "mdbook", package: "mdbook", version: "0.5.2", options: &[LOCKED] };
pub const CARGO_DENY: Tool =
    Tool { program: "cargo-deny", package: "cargo-deny", version: "0.22.3", options: &[LOCKED] };

/// Returns the wasm-bindgen CLI at the version pinned in `lock`, the contents of a `Cargo.lock`.
/// The CLI must match the library because their data format changes with every version.
pub fn wasm_bindgen(lock: &str) -> Result<Tool<'_>> {
    let version = version::from_lockfile(lock, "wasm-bindgen")
        .context("wasm-bindgen is missing from Cargo.lock")?;
    // wasm-bindgen’s lockfile pins versions that a registry may no longer offer. Cargo still
    // verifies the downloads against the index without `--locked`.
    Ok(Tool {
        program: "wasm-bindgen",
        package: "wasm-bindgen-cli",
        version,
        options: &[WITHOUT_TLS],
    })
}

impl Tool<'_> {
    /// Returns the path of the tool. Uses the executable on the `PATH` if it is the pinned version,
    /// and otherwise installs the tool into the cache.
    pub fn find_or_install(&self, sh: &Shell) -> Result<PathBuf> {
        let Self { program, package, version, options } = *self;
        if let Some(found) = which(program).ok().filter(|found| self.has_pinned_version(sh, found))
        {
            return Ok(found);
        }
        let root = cache::get_or_install(&format!("{package}-{version}"), |root| {
            step(
                &format!("Compiling {package} {version} (first use only, takes a few minutes)"),
                || {
                    // The tools do little work, so optimizing them would cost more time than it saves.
                    Ok(cmd!(sh, "cargo install {options...} --root {root} {package}@{version} --bin {program}")
                    .env("CARGO_PROFILE_RELEASE_LTO", "off")
                    .env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0")
                    .env("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16")
                    .run()?)
                },
            )
        })?;
        let installed = root.join("bin").join(program).with_extension(env::consts::EXE_EXTENSION);
        ensure!(
            self.has_pinned_version(sh, &installed),
            "{program} does not work; remove {} to reinstall it",
            root.display()
        );
        Ok(installed)
    }

    fn has_pinned_version(&self, sh: &Shell, program: &Path) -> bool {
        let output = cmd!(sh, "{program} --version").quiet().ignore_stderr().read();
        output.is_ok_and(|output| self.matches_version(&output))
    }

    /// Returns whether the output of `--version` reports the pinned version.
    fn matches_version(&self, output: &str) -> bool {
        version::from_tool_output(output) == Some(self.version)
    }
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
    let npm = which("npm").ok().filter(|_| major >= Some(MIN_NODE_VERSION)).ok_or_else(|| {
        MissingPrerequisite(format!(
            "install Node.js {MIN_NODE_VERSION} or later, with npm: https://nodejs.org"
        ))
    })?;
    Ok(npm)
}

/// Installs the npm packages in `folder`, unless they are newer than its lockfile.
pub fn require_npm_packages(sh: &Shell, folder: &str) -> Result<()> {
    let npm = require_npm(sh)?;
    let _folder = sh.push_dir(folder);
    let modified_at =
        |file| sh.current_dir().join(file).metadata().and_then(|it| it.modified()).ok();
    // npm writes `node_modules/.package-lock.json` at the end of an installation.
    if modified_at("node_modules/.package-lock.json") < modified_at("package-lock.json") {
        step(&format!("Installing npm packages in {folder}"), || {
            Ok(cmd!(sh, "{npm} ci --no-audit --no-fund").run()?)
        })?;
    }
    Ok(())
}

/// Installs the Python packages from a requirements file into the cache, and returns their
/// directory.
pub fn python_packages(sh: &Shell, requirements: &str) -> Result<PathBuf> {
    let name = format!("python-{:.16x}", Sha256::digest(sh.read_file(requirements)?));
    cache::get_or_install(&name, |root| {
        step(&format!("Installing {requirements}"), || {
            // pip checks each download against the hash in the index.
            let options = ["--quiet", "--disable-pip-version-check", "--requirement", requirements];
            Ok(cmd!(sh, "python3 -m pip install {options...} --target {root}")
                .env("PIP_ROOT_USER_ACTION", "ignore")
                .run()?)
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
    step(&format!("Adding the Rust {kind} {name}"), || {
        Ok(cmd!(sh, "rustup {kind} add {name}").run()?)
    })
}

/// Returns Cargo’s target directory, which users can configure.
pub fn target_dir(sh: &Shell) -> Result<PathBuf> {
    let metadata = cmd!(sh, "cargo metadata --no-deps --format-version 1").quiet().read()?;
    let metadata: serde_json::Value = serde_json::from_str(&metadata)?;
    Ok(metadata["target_directory"]
        .as_str()
        .context("cargo metadata reports no target directory")?
        .into())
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
