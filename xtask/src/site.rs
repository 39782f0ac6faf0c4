//! Builds and serves the site with Trunk.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::net::{Ipv4Addr, TcpListener};
use std::path::PathBuf;
use std::{env, thread};

use anyhow::{Context as _, Result, anyhow};
use xshell::{Cmd, Shell, cmd};

use crate::stamp::Stamp;
use crate::step::step;
use crate::{release, site_url, split, tools};

/// The ports that `serve` tries if none is specified.
const PORTS: std::ops::Range<u16> = 8080..8180;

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

/// The staging directory for prerendered figures before they are packed.
const PRERENDERED_DIR: &str = "target/prerendered";

/// Builds the site into `dist/`. The result can be served from any base path.
pub fn build(sh: &Shell) -> Result<()> {
    // Check the site URL and the npm packages first, so that an error appears before the long
    // build.
    let url = site_url::from_env()?;
    tools::require_npm_packages(sh, "xtask")?;
    let affects_build = |name: &OsString| {
        BUILD_ENV_PREFIXES.iter().any(|it| name.as_encoded_bytes().starts_with(it.as_bytes()))
    };
    let variables: BTreeMap<_, _> =
        env::vars_os().filter(|(name, _)| affects_build(name)).collect();
    let settings = format!("{url:?} {variables:?}");
    let was_rebuilt = stamp(sh, "dist", &[&SOURCES[..], &SITE_SOURCES].concat(), &settings)?
        .run_if_stale(|| {
            // Compiling the app uses only one core most of the time, so prerender in parallel.
            thread::scope(|scope| {
                let figure_shell = sh.clone();
                let figures = scope.spawn(move || prerender_figures(&figure_shell));
                build_app(sh)
                    .and(figures.join().map_err(|_| anyhow!("the prerendering thread panicked"))?)
            })?;
            pack(sh, url.as_deref())?;
            release::finalize(sh, url.as_deref())
        })?;
    if !was_rebuilt {
        println!("==> dist/ is up to date");
    }
    Ok(())
}

/// Creates the [`Stamp`] that detects whether the build step that writes to `folder` is up to date.
fn stamp(sh: &Shell, folder: &str, inputs: &[&str], settings: &str) -> Result<Stamp> {
    let root = sh.current_dir();
    Ok(Stamp {
        file: root.join("target/stamps").join(folder),
        settings: cmd!(sh, "rustc --version").quiet().read()? + settings,
        inputs: inputs.iter().map(|it| root.join(it)).collect(),
        output: root.join(folder),
    })
}

/// Builds the pages and the WebAssembly app into `dist/`.
fn build_app(sh: &Shell) -> Result<()> {
    let trunk = trunk(sh, "build")?;
    step("Building the site into dist/", || {
        Ok(trunk
            .args(["--release", "--locked", "--features", "split"])
            // This variable overrides every other source of compiler flags.
            .env("CARGO_ENCODED_RUSTFLAGS", split::RUSTFLAGS)
            .run()?)
    })?;
    step("Splitting the app into chunks", || split::split(sh, &wasm_bindgen(sh)?))
}

/// Prerenders the figures, unless they are up to date.
fn prerender_figures(sh: &Shell) -> Result<()> {
    let write = || {
        sh.remove_path(PRERENDERED_DIR)?;
        codegen(sh, &["--presets", PRERENDERED_DIR])
    };
    stamp(sh, PRERENDERED_DIR, &SOURCES, "")?.run_if_stale(write).map(drop)
}

/// Packs the figures into `dist/v1`, and the npm package into `dist/`.
fn pack(sh: &Shell, url: Option<&str>) -> Result<()> {
    let package = "target/pack/npm";
    sh.remove_path("target/pack")?;
    step("Packing the figure", || {
        cmd!(sh, "node xtask/pack.mjs dist {PRERENDERED_DIR} {package}")
            .env("SITE_ADDRESS", url.unwrap_or_default())
            .run()?;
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
    // Writing the file again would make a running `serve` rebuild.
    if sh.read_file(".trunk-serve.toml").ok().as_ref() != Some(&config) {
        sh.write_file(".trunk-serve.toml", config)?;
    }
    Ok(".trunk-serve.toml")
}

/// Runs `src/bin/codegen.rs`.
pub fn codegen(sh: &Shell, arguments: &[&str]) -> Result<()> {
    step("Generating HTML and images", || {
        Ok(cmd!(sh, "cargo run --locked --bin codegen -- {arguments...}").run()?)
    })
}

/// Serves the site on localhost and rebuilds it on every change. The result is larger and slower
/// than that of [`build`], but it compiles faster.
pub fn serve(sh: &Shell, port: Option<u16>) -> Result<()> {
    let port = match port {
        Some(port) => {
            port_if_free(port).with_context(|| format!("port {port} is already in use"))?
        }
        None => PORTS.into_iter().find_map(port_if_free).context("no free port found")?,
    };
    let trunk = preview_trunk(sh, "serve", "target/serve")?
        .args(["--address", "127.0.0.1", "--disable-address-lookup"])
        .args(["--port", &port.to_string()]);
    println!("==> Building the site, then serving it at http://127.0.0.1:{port}/ (Ctrl-C to stop)");
    exec_command(trunk)
}

/// Builds what [`serve`] serves, and returns its directory. That is a separate one, because `serve`
/// may be running.
pub fn build_preview(sh: &Shell) -> Result<PathBuf> {
    let folder = "target/smoke";
    let trunk = preview_trunk(sh, "build", folder)?;
    step("Building the page", || Ok(trunk.run()?))?;
    Ok(sh.current_dir().join(folder))
}

fn preview_trunk<'a>(sh: &'a Shell, command: &str, folder: &str) -> Result<Cmd<'a>> {
    Ok(trunk(sh, command)?.args([
        "--config",
        serve_config(sh)?,
        "--release=false",
        "--dist",
        folder,
    ]))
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

fn wasm_bindgen(sh: &Shell) -> Result<PathBuf> {
    tools::wasm_bindgen(&sh.read_file("Cargo.lock")?)?.find_or_install(sh)
}

/// Builds a Trunk command with wasm-bindgen on the `PATH`, so that Trunk downloads nothing itself.
fn trunk<'a>(sh: &'a Shell, command: &str) -> Result<Cmd<'a>> {
    tools::require_wasm_target(sh)?;
    let trunk = tools::TRUNK.find_or_install(sh)?;
    // Trunk rejects the usual values of NO_COLOR.
    let color = env::var_os("NO_COLOR").filter(|it| !it.is_empty()).map(|_| "--color=never");
    Ok(cmd!(sh, "{trunk} {command} --skip-version-check {color...}")
        .env_remove("NO_COLOR")
        .env("PATH", tools::prepend_to_path(&wasm_bindgen(sh)?)?))
}

/// Returns `port` if it is free.
fn port_if_free(port: u16) -> Option<u16> {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port)).ok().map(|_| port)
}
