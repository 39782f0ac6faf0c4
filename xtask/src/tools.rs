//! The build tools: which versions the project uses, and how they are installed.
//!
//! They come from Cargo, npm and rustup, which verify the checksum of each download.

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

/// The oldest Node.js that the tools and tests run on.
const MIN_NODE_VERSION: u32 = 20;

/// The target that the site's program is compiled for.
pub const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// A program from crates.io.
pub struct Tool<'a> {
    program: &'a str,
    package: &'a str,
    version: &'a str,
}

pub const TRUNK: Tool = Tool { program: "trunk", package: "trunk", version: "0.21.14" };
pub const GECKODRIVER: Tool =
    Tool { program: "geckodriver", package: "geckodriver", version: "0.37.1" };
pub const MDBOOK: Tool = Tool { program: "mdbook", package: "mdbook", version: "0.5.2" };
pub const CARGO_DENY: Tool =
    Tool { program: "cargo-deny", package: "cargo-deny", version: "0.22.3" };

/// wasm-bindgen in the version of a `Cargo.lock`. The program and the library exchange data in a
/// format that changes with every version.
pub fn wasm_bindgen(lock: &str) -> Result<Tool<'_>> {
    let version =
        version::from_lockfile(lock, "wasm-bindgen").context("Cargo.lock has no wasm-bindgen")?;
    Ok(Tool { program: "wasm-bindgen", package: "wasm-bindgen-cli", version })
}

impl Tool<'_> {
    /// The path of the program: on the `PATH` if it has the right version there, else in the cache.
    pub fn find_or_install(&self, sh: &Shell) -> Result<PathBuf> {
        let Self { program, package, version } = *self;
        if let Some(found) = which(program).ok().filter(|found| self.has_pinned_version(sh, found))
        {
            return Ok(found);
        }
        // wasm-bindgen's lock file names versions that a registry may no longer offer. Cargo checks
        // its downloads against the index all the same.
        let locked = (program != "wasm-bindgen").then_some("--locked");
        let root = cache::get_or_install(&format!("{package}-{version}"), |root| {
            step(&format!("Compiling {package} {version}, once (a few minutes)"), || {
                // The tools have little to do, so optimizing them would cost more than it saves.
                Ok(cmd!(sh, "cargo install --quiet {locked...} --root {root} {package}@{version} --bin {program}")
                    .env("CARGO_PROFILE_RELEASE_LTO", "off")
                    .env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0")
                    .env("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16")
                    .run()?)
            })
        })?;
        let installed = root.join("bin").join(program).with_extension(env::consts::EXE_EXTENSION);
        ensure!(
            self.has_pinned_version(sh, &installed),
            "{program} does not work; remove {} to install it anew",
            root.display()
        );
        Ok(installed)
    }

    fn has_pinned_version(&self, sh: &Shell, program: &Path) -> bool {
        let answer = cmd!(sh, "{program} --version").quiet().ignore_stderr().read();
        answer.is_ok_and(|answer| self.matches_version(&answer))
    }

    /// Whether an answer to `--version` names the right version.
    fn matches_version(&self, answer: &str) -> bool {
        version::from_tool_output(answer) == Some(self.version)
    }
}

/// The `PATH`, with the folder of a program in front.
pub fn prepend_to_path(program: &Path) -> Result<OsString> {
    let path = env::var_os("PATH").unwrap_or_default();
    let folders = program.parent().map(PathBuf::from).into_iter().chain(env::split_paths(&path));
    env::join_paths(folders).context("the folder of tools has a name that PATH cannot hold")
}

/// The path of a program from `xtask/package.json`.
pub fn npm_program(sh: &Shell, name: &str) -> Result<PathBuf> {
    require_npm_packages(sh, "xtask")?;
    let folder = sh.current_dir().join("xtask").join("node_modules").join(".bin");
    which_in(name, Some(&folder), &folder).with_context(|| format!("npm did not install {name}"))
}

/// The path of npm, if Node.js is new enough.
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

/// Installs the npm packages of a folder, unless they match its lock file.
pub fn require_npm_packages(sh: &Shell, folder: &str) -> Result<()> {
    let npm = require_npm(sh)?;
    let _folder = sh.push_dir(folder);
    let changed = |file| sh.current_dir().join(file).metadata().and_then(|it| it.modified()).ok();
    // npm writes the first of these files at the end of an installation.
    if changed("node_modules/.package-lock.json") < changed("package-lock.json") {
        step(&format!("Installing the npm packages of {folder}"), || {
            Ok(cmd!(sh, "{npm} ci --no-audit --no-fund").run()?)
        })?;
    }
    Ok(())
}

/// Installs the Python packages of a requirements file into the cache. Returns their folder.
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

/// Makes sure that Rust can compile for the browser.
pub fn require_wasm_target(sh: &Shell) -> Result<()> {
    let libraries =
        cmd!(sh, "rustc --print target-libdir --target {WASM_TARGET}").quiet().read()?;
    if Path::new(&libraries).is_dir() { Ok(()) } else { rustup_add(sh, "target", WASM_TARGET) }
}

/// Makes sure that rustfmt and Clippy are installed.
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
            "Rust's {kind} {name} is missing. Install https://rustup.rs to add it."
        ))
    );
    step(
        &format!("Adding Rust's {kind} {name}"),
        || Ok(cmd!(sh, "rustup {kind} add {name}").run()?),
    )
}

/// Where Cargo builds. Users can move it.
pub fn target_dir(sh: &Shell) -> Result<PathBuf> {
    let metadata = cmd!(sh, "cargo metadata --no-deps --format-version 1").quiet().read()?;
    let metadata: serde_json::Value = serde_json::from_str(&metadata)?;
    Ok(metadata["target_directory"].as_str().context("Cargo names no target folder")?.into())
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    #[test]
    fn wasm_bindgen_has_to_be_the_version_in_the_lock_file() {
        let tool =
            wasm_bindgen("name = \"wasm-bindgen\"\nversion = \"0.2.130\"\n").expect("it is locked");
        assert!(tool.matches_version("wasm-bindgen 0.2.130"), "the same version");
        assert!(!tool.matches_version("wasm-bindgen 0.2.131"), "another version");
    }

    #[test]
    fn wasm_opt_has_a_checksum_and_is_new_enough_for_the_compiler() {
        let lock: Value = serde_json::from_str(include_str!("../package-lock.json")).expect("JSON");
        let binaryen = &lock["packages"]["node_modules/binaryen"];
        assert!(binaryen["version"].as_str().and_then(version::major) >= Some(123));
        assert!(binaryen["integrity"].is_string());
    }

    #[test]
    fn a_lock_file_without_wasm_bindgen_is_an_error() {
        assert!(wasm_bindgen("").is_err(), "no version to install was found");
    }
}
