//! Builds and serves the site with Trunk.
//!
//! Plain `trunk serve` and `trunk build` work too, but omit the custom element and the single-file
//! export, which need Node.js.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::net::{Ipv4Addr, TcpListener};
use std::path::PathBuf;
use std::{env, thread};

use anyhow::{Context as _, Result, anyhow};
use xshell::{Cmd, Shell, cmd};

use crate::stamp::Stamp;
use crate::step::{Log, step};
use crate::tools::WASM_TARGET;
use crate::{release, site_url, tools};

/// The ports that `serve` tries if none is specified.
const PORTS: std::ops::Range<u16> = 8080..8180;

/// Limits Trunk’s messages to problems, the result of each build, and the address, which it prints
/// once it listens.
const SERVE_LOG_FILTER: &str = "error,trunk=warn,trunk::build=info,trunk::serve=info";

/// The inputs of the Rust build.
const SOURCES: [&str; 7] =
    [".cargo", "Cargo.lock", "Cargo.toml", "askama.toml", "assets", "crates", "src"];

/// The additional inputs of the site build.
const SITE_SOURCES: [&str; 6] =
    ["LICENSE-APACHE", "LICENSE-MIT", "Trunk.toml", "index.html", "style", "xtask"];

/// Prefixes of the environment variables that affect the output of Cargo, Trunk or
/// `xtask/pack.mjs`.
const BUILD_ENV_PREFIXES: [&str; 4] =
    ["CARGO_PROFILE_", "TRUNK_", "NPM_PACKAGE", "GITHUB_REPOSITORY"];

/// The variable that adds compiler flags for the app, but not for the hook that Trunk runs.
pub const RUSTFLAGS_VAR: &str = "CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS";

/// Compiler flags for development. Leptos then boxes every view, which compiles much faster than
/// its nested types, but makes a release larger.
pub const PREVIEW_RUSTFLAGS: &str = "--cfg=erase_components";

/// Compiler flags for a release. They keep the linker’s relocations, which the splitter needs.
const RELEASE_RUSTFLAGS: &str = "-Clink-args=--emit-relocs";

/// The staging directory for prerendered figures before they are packed.
const PRERENDERED_DIR: &str = "target/prerendered";

/// Builds the site into `dist/`. The result can be served from any base path.
pub fn build(sh: &Shell) -> Result<()> {
    // Check the site URL and the npm packages first, so that an error appears before the long
    // build.
    let url = site_url::from_env()?;
    tools::require_npm_packages(sh, "xtask")?;

    let affects_build = |name: &OsString| {
        BUILD_ENV_PREFIXES
            .iter()
            .any(|prefix| name.as_encoded_bytes().starts_with(prefix.as_bytes()))
    };
    let variables: BTreeMap<_, _> =
        env::vars_os().filter(|(name, _)| affects_build(name)).collect();
    let settings = format!("{url:?} {variables:?}");

    let was_rebuilt = stamp(sh, "dist", &[&SOURCES[..], &SITE_SOURCES].concat(), &settings)?
        .run_if_stale(|| {
            build_app_and_figures(sh)?;
            pack(sh, url.as_deref())?;
            release::finalize(sh, url.as_deref())
        })?;
    if !was_rebuilt {
        println!("dist/ is up to date");
    }
    Ok(())
}

/// Creates the [`Stamp`] that detects whether the build step that writes to `folder` is up to date.
fn stamp(sh: &Shell, folder: &str, inputs: &[&str], settings: &str) -> Result<Stamp> {
    let root = sh.current_dir();
    Ok(Stamp {
        file: root.join("target/stamps").join(folder),
        settings: cmd!(sh, "rustc --version").quiet().read()? + settings,
        inputs: inputs.iter().map(|input| root.join(input)).collect(),
        output: root.join(folder),
    })
}

/// Builds the pages and the WebAssembly app into `dist/`, and prerenders the figures.
fn build_app_and_figures(sh: &Shell) -> Result<()> {
    let trunk = trunk(sh, "build")?
        .args(["--release", "--locked", "--features", "split"])
        .env(RUSTFLAGS_VAR, release_rustflags())
        // Either of these would take precedence.
        .env_remove("RUSTFLAGS")
        .env_remove("CARGO_ENCODED_RUSTFLAGS");
    step("Compiling the site and its figures", |log| {
        // Compiling the app uses only one core most of the time, so prerender in parallel.
        thread::scope(|scope| {
            let figure_shell = sh.clone();
            let figures = scope.spawn(move || prerender_figures(&figure_shell, log));
            log.run(trunk)
                .and(figures.join().map_err(|_| anyhow!("the prerendering thread panicked"))?)
        })
    })?;
    let esbuild = tools::npm_program(sh, "esbuild")?;
    let split = cmd!(sh, "cargo run --locked --package xtask-split -- {esbuild}")
        .env("PATH", path_with_wasm_bindgen(sh)?);
    step("Splitting the app into chunks", |log| log.run(split))
}

/// Adds the flags that keep the builder’s folders out of the release’s panic messages.
fn release_rustflags() -> String {
    let mut flags = RELEASE_RUSTFLAGS.to_string();
    for folder in env::home_dir().into_iter().chain(env::var_os("CARGO_HOME").map(PathBuf::from)) {
        // Cargo splits the variable at spaces.
        match folder.to_str().filter(|folder| !folder.contains(char::is_whitespace)) {
            Some(folder) => flags += &format!(" --remap-path-prefix={folder}=~"),
            None => println!("The release will contain the path {}.", folder.display()),
        }
    }
    flags
}

/// Prerenders the figures, unless they are up to date.
fn prerender_figures(sh: &Shell, log: &Log) -> Result<()> {
    let write = || {
        sh.remove_path(PRERENDERED_DIR)?;
        log.run(generator(sh).args(["--presets", PRERENDERED_DIR]))
    };
    stamp(sh, PRERENDERED_DIR, &SOURCES, "")?.run_if_stale(write).map(drop)
}

/// Packs the figures into `dist/v1`, and the npm package into `dist/`.
fn pack(sh: &Shell, url: Option<&str>) -> Result<()> {
    let package = "target/pack/npm";
    sh.remove_path("target/pack")?;
    step("Packing the figure", |log| {
        let pack = cmd!(sh, "node xtask/pack.mjs dist {PRERENDERED_DIR} {package}");
        log.run(pack.env("SITE_ADDRESS", url.unwrap_or_default()))?;
        let npm = which::which("npm")?;
        let archive =
            cmd!(sh, "{npm} pack --silent --pack-destination target/pack ./{package}").read()?;
        Ok(sh.copy_file(format!("target/pack/{archive}"), "dist/lock-simulator.tgz")?)
    })
}

/// Returns the path of the Trunk configuration for `serve`. If Node.js is available, it includes a
/// hook that packs the figure. The hook is not in `Trunk.toml` because plain Trunk must work
/// without Node.js.
fn serve_config(sh: &Shell) -> Result<&'static str> {
    if let Err(error) = tools::require_npm_packages(sh, "xtask") {
        println!("Skipping the custom element and the single-file export: {error:#}");
        return Ok("Trunk.toml");
    }
    let config = sh.read_file("Trunk.toml")? + include_str!("../templates/serve.toml");
    sh.write_file(".trunk-serve.toml", config)?;
    Ok(".trunk-serve.toml")
}

/// Regenerates the generated files.
pub fn codegen(sh: &Shell) -> Result<()> {
    step("Generating HTML and images", |log| log.run(generator(sh)))
}

/// Returns the command that runs `src/bin/codegen.rs`. Naming the package selects the same features
/// as its tests do, so both use one build.
fn generator(sh: &Shell) -> Cmd<'_> {
    cmd!(sh, "cargo run --locked --package lock-simulator --bin codegen --")
}

/// Serves the site on localhost and rebuilds it on every change. The result is larger and slower
/// than that of [`build`], but it compiles faster.
pub fn serve(sh: &Shell, port: Option<u16>) -> Result<()> {
    // A port that is in use should be reported before the long build, but may also be taken during
    // it.
    choose_port(port)?;
    let trunk = compile_preview(sh, "serve", "target/serve")?
        .args(["--address", "127.0.0.1", "--disable-address-lookup"])
        .args(["--port", &choose_port(port)?.to_string()])
        .args(["--log", SERVE_LOG_FILTER]);
    println!("Starting Trunk, which rebuilds the page when you save a file. Ctrl-C stops it.");
    exec_command(trunk)
}

/// Builds what [`serve`] serves, and returns its directory. That is a separate one, because `serve`
/// may be running.
pub fn build_preview(sh: &Shell) -> Result<PathBuf> {
    let folder = "target/smoke";
    let trunk = compile_preview(sh, "build", folder)?;
    step("Assembling the page", |log| log.run(trunk))?;
    Ok(sh.current_dir().join(folder))
}

/// Compiles the app for development, and returns the Trunk command that assembles the site in
/// `folder`. Trunk would compile it too, but `trunk serve` would print a line for every crate.
fn compile_preview<'a>(sh: &'a Shell, command: &str, folder: &str) -> Result<Cmd<'a>> {
    let options = ["--config", serve_config(sh)?, "--release=false", "--dist", folder];
    let trunk = trunk(sh, command)?.args(options).env(RUSTFLAGS_VAR, PREVIEW_RUSTFLAGS);
    // These are the options that Trunk derives from `Trunk.toml` and `index.html`.
    let app = ["--bin", "lock-simulator", "--no-default-features", "--features", "csr"];
    step("Compiling the page", |log| {
        log.run(
            cmd!(sh, "cargo build --profile preview --target {WASM_TARGET} {app...}")
                .env(RUSTFLAGS_VAR, PREVIEW_RUSTFLAGS),
        )
    })?;
    Ok(trunk)
}

/// Replaces this process with `command`, so that the command receives its signals.
#[cfg(unix)]
fn exec_command(command: Cmd<'_>) -> Result<()> {
    use std::os::unix::process::CommandExt as _;
    Err(std::process::Command::from(command).exec()).context("cannot start Trunk")
}

/// Runs `command` as a child process. Windows sends Ctrl-C to every process in the console.
#[cfg(not(unix))]
fn exec_command(command: Cmd<'_>) -> Result<()> {
    Ok(command.run()?)
}

/// Returns a `PATH` on which wasm-bindgen has the right version.
fn path_with_wasm_bindgen(sh: &Shell) -> Result<OsString> {
    tools::prepend_to_path(&tools::wasm_bindgen(&sh.read_file("Cargo.lock")?)?.find_or_install(sh)?)
}

/// Builds a Trunk command with wasm-bindgen on the `PATH`, so that Trunk downloads nothing itself.
fn trunk<'a>(sh: &'a Shell, command: &str) -> Result<Cmd<'a>> {
    tools::require_wasm_target(sh)?;
    let trunk = tools::trunk().find_or_install(sh)?;
    // Trunk rejects the usual values of NO_COLOR.
    let is_color_disabled = env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
    let color = is_color_disabled.then_some("--color=never");
    Ok(cmd!(sh, "{trunk} {command} --skip-version-check {color...}")
        .env_remove("NO_COLOR")
        .env("PATH", path_with_wasm_bindgen(sh)?))
}

/// Returns the requested port, or else the first free one.
fn choose_port(requested: Option<u16>) -> Result<u16> {
    let is_free = |port: &u16| TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).is_ok();
    match requested {
        Some(port) => {
            requested.filter(is_free).with_context(|| format!("port {port} is already in use"))
        }
        None => PORTS.into_iter().find(is_free).context("no free port found"),
    }
}
