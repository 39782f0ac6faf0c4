//! Formatters, linters, type checks and the checks of the dependencies.
//!
//! `tsc` checks the TypeScript tests and the scripts in `assets`, and of the Node.js tools only `order.mjs`.
//! Clippy’s warnings are errors only on the Rust version that `Cargo.toml` names.

use std::path::Path;

use anyhow::{Result, ensure};
use walkdir::WalkDir;
use xshell::{Shell, cmd};

use crate::site::{PREVIEW_RUSTFLAGS, RUSTFLAGS_VAR};
use crate::step::{Log, step};
use crate::tools::{self, WASM_TARGET};

/// Checks the Rust and Python code, the scripts and the styles.
pub fn run(sh: &Shell) -> Result<()> {
    tools::require_linters(sh)?;
    tools::require_wasm_target(sh)?;
    step("Rust lints", |log| lint_rust(sh, log))?;
    let npm = tools::require_npm(sh)?;
    for folder in ["tests/browser", "tests/lint"] {
        tools::require_npm_packages(sh, folder)?;
    }
    step("Script and style lints", |log| log.run(cmd!(sh, "{npm} --prefix tests/lint run check")))?;
    let packages = tools::python_packages(sh, "tests/lint/requirements.txt")?;
    step("Python lints", |log| lint_python(sh, log, &packages))
}

/// Runs Ruff on all Python files, and mypy on those that are not tests.
fn lint_python(sh: &Shell, log: &Log, packages: &Path) -> Result<()> {
    let ruff = packages.join("bin/ruff");
    log.run(cmd!(sh, "{ruff} check --config tests/lint/ruff.toml crates tests/snippets"))?;
    // Several clients are called `main.py`, so mypy cannot check them together.
    for entry in WalkDir::new("crates").sort_by_file_name() {
        let file = entry?.into_path();
        if file.extension().is_some_and(|extension| extension == "py") {
            let mypy = cmd!(sh, "python3 -m mypy --config-file tests/lint/mypy.ini {file}");
            log.run(mypy.env("PYTHONPATH", packages))?;
        }
    }
    Ok(())
}

fn lint_rust(sh: &Shell, log: &Log) -> Result<()> {
    // A later toolchain may have new lints, which should not fail an unchanged checkout.
    let pinned = concat!("rustc ", env!("CARGO_PKG_RUST_VERSION"), ".");
    let is_pinned = cmd!(sh, "rustc --version").quiet().read()?.starts_with(pinned);
    let level = if is_pinned { "--deny=warnings" } else { "--warn=warnings" };
    // The harness compiles only on Linux.
    let workspace = cfg!(target_os = "linux").then_some("--workspace");
    let wasm = ["--target", WASM_TARGET, "--no-default-features"];
    let options = ["--locked", "--profile=lint"];
    log.run(cmd!(sh, "cargo fmt --all --check"))?;
    log.run(cmd!(sh, "cargo clippy {options...} {workspace...} --all-targets -- {level}"))?;
    // `serve` uses the first feature, and `build` the second.
    for feature in ["csr", "split"] {
        log.run(cmd!(
            sh,
            "cargo clippy {options...} --bin lock-simulator {wasm...} --features {feature} -- {level}"
        ).env(RUSTFLAGS_VAR, PREVIEW_RUSTFLAGS))?;
    }
    log.run(cmd!(sh, "cargo doc {options...} {workspace...} --no-deps").env("RUSTDOCFLAGS", level))
}

/// Checks the licenses, sources and notices of the dependencies. Advisories change without a commit
/// and require access to GitHub, so only the workflow checks them.
pub fn check_dependencies(sh: &Shell) -> Result<()> {
    let deny = tools::cargo_deny().find_or_install(sh)?;
    step("Dependencies", |log| {
        log.run(cmd!(sh, "{deny} --workspace --locked check bans licenses sources"))
    })?;
    let about = tools::cargo_about().find_or_install(sh)?;
    step("Third-party notices", |log| update_notices(sh, log, &about))
}

/// Regenerates the notices of the site and of `locksim`, and fails if that changed them.
fn update_notices(sh: &Shell, log: &Log, about: &Path) -> Result<()> {
    let site = ["--target", WASM_TARGET, "--no-default-features", "--features=split"];
    let cli = [
        "--manifest-path=crates/cli/Cargo.toml",
        "--target=aarch64-apple-darwin",
        "--target=x86_64-pc-windows-msvc",
        "--target=x86_64-unknown-linux-musl",
    ];

    // Offline, cargo-about reads only the crates’ own files, so every machine gets the same text.
    log.run(cmd!(sh, "cargo fetch --locked"))?;
    let settings = "--config=xtask/notices/about.toml";
    let template = "xtask/notices/template.hbs";
    let scratch = sh.create_temp_dir()?;
    let output = scratch.path().join("notices.txt");
    let mut stale = Vec::new();
    for (folder, product) in [("assets", site), ("crates/cli", cli)] {
        log.run(cmd!(
            sh,
            "{about} generate --frozen --fail {settings} {product...} --output-file {output} {template}"
        ))?;
        // Git would convert the line endings that some licenses have.
        let notices = sh.read_file(&output)?.replace("\r\n", "\n");
        // A build may be reading the file, so it is written only if it has changed.
        let file = format!("{folder}/generated/third-party-notices.txt");
        if notices != sh.read_file(&file)? {
            sh.write_file(&file, &notices)?;
            stale.push(file);
        }
    }

    ensure!(stale.is_empty(), "review and commit the regenerated {}", stale.join(" and "));
    Ok(())
}
