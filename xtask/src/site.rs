//! Building the site and serving it, both with Trunk.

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

/// The ports that `serve` tries when it is not told one.
const PORTS: std::ops::Range<u16> = 8080..8180;

/// What the programs are compiled from.
const SOURCES: [&str; 7] =
    [".cargo", "Cargo.lock", "Cargo.toml", "askama.toml", "assets", "crates", "src"];

/// What else the site is made from.
const SITE_SOURCES: [&str; 6] =
    ["LICENSE-APACHE", "LICENSE-MIT", "Trunk.toml", "index.html", "style", "xtask"];

/// How the names of the variables begin that change what Cargo, Trunk or `xtask/pack.mjs` make.
const BUILD_ENV_PREFIXES: [&str; 4] =
    ["CARGO_PROFILE_", "TRUNK_", "NPM_PACKAGE", "GITHUB_REPOSITORY"];

/// Where the static figures wait to be packed.
const PRERENDERED_DIR: &str = "target/stills";

/// Builds the site into `dist/`, such that it works below any path.
pub fn build(sh: &Shell) -> Result<()> {
    // These come first, so that they fail before the long build and not after it.
    let address = site_url::from_env()?;
    tools::require_npm_packages(sh, "xtask")?;
    let counts = |name: &OsString| {
        BUILD_ENV_PREFIXES.iter().any(|it| name.as_encoded_bytes().starts_with(it.as_bytes()))
    };
    let variables: BTreeMap<_, _> = env::vars_os().filter(|(name, _)| counts(name)).collect();
    let settings = format!("{address:?} {variables:?}");
    let is_new = stamp(sh, "dist", &[&SOURCES[..], &SITE_SOURCES].concat(), &settings)?
        .run_if_stale(|| {
            // Most of the time, the compiler keeps only one core busy with the program.
            thread::scope(|scope| {
                let other = sh.clone();
                let stills = scope.spawn(move || prerender_figures(&other));
                build_app(sh).and(
                    stills.join().map_err(|_| anyhow!("the thread for the figures panicked"))?,
                )
            })?;
            pack(sh, address.as_deref())?;
            release::finalize(sh, address.as_deref())
        })?;
    if !is_new {
        println!("==> dist/ is up to date");
    }
    Ok(())
}

/// The stamp of a step that fills a folder.
fn stamp(sh: &Shell, folder: &str, inputs: &[&str], settings: &str) -> Result<Stamp> {
    let root = sh.current_dir();
    Ok(Stamp {
        file: root.join("target/stamps").join(folder),
        settings: cmd!(sh, "rustc --version").quiet().read()? + settings,
        inputs: inputs.iter().map(|it| root.join(it)).collect(),
        output: root.join(folder),
    })
}

/// Writes the pages and their program into `dist/`.
fn build_app(sh: &Shell) -> Result<()> {
    let trunk = trunk(sh, "build")?;
    step("Building the site into dist/", || {
        Ok(trunk
            .args(["--release", "--locked", "--features", "split"])
            // This variable overrides all other ways to set the compiler's flags.
            .env("CARGO_ENCODED_RUSTFLAGS", split::RUSTFLAGS)
            .run()?)
    })?;
    step("Splitting the program into chunks", || split::split(sh, &wasm_bindgen(sh)?))
}

/// Writes the static figures.
fn prerender_figures(sh: &Shell) -> Result<()> {
    let write = || {
        sh.remove_path(PRERENDERED_DIR)?;
        codegen(sh, &["--presets", PRERENDERED_DIR])
    };
    stamp(sh, PRERENDERED_DIR, &SOURCES, "")?.run_if_stale(write).map(drop)
}

/// Writes the figures into `dist/v1`, and the npm package beside them.
fn pack(sh: &Shell, address: Option<&str>) -> Result<()> {
    let package = "target/pack/npm";
    sh.remove_path("target/pack")?;
    step("Packing the figure", || {
        cmd!(sh, "node xtask/pack.mjs dist {PRERENDERED_DIR} {package}")
            .env("SITE_ADDRESS", address.unwrap_or_default())
            .run()?;
        let npm = which::which("npm")?;
        let archive =
            cmd!(sh, "{npm} pack --silent --pack-destination target/pack ./{package}").read()?;
        Ok(sh.copy_file(format!("target/pack/{archive}"), "dist/lock-simulator.tgz")?)
    })
}

/// The path of Trunk's configuration for `serve`. With Node.js, it has a hook that packs the figure.
/// That is not in `Trunk.toml`, because Trunk alone must work without Node.js.
fn serve_config(sh: &Shell) -> Result<&'static str> {
    if let Err(error) = tools::require_npm_packages(sh, "xtask") {
        println!("The element and the single file are left out: {error:#}");
        return Ok("Trunk.toml");
    }
    let config = sh.read_file("Trunk.toml")? + include_str!("../templates/serve.toml");
    sh.write_file(".trunk-serve.toml", config)?;
    Ok(".trunk-serve.toml")
}

/// Runs `src/bin/codegen.rs`.
pub fn codegen(sh: &Shell, arguments: &[&str]) -> Result<()> {
    step("Generating HTML and pictures", || {
        Ok(cmd!(sh, "cargo run --locked --bin codegen -- {arguments...}").run()?)
    })
}

/// Serves the site on this machine only, building it again at every change. It is larger and slower
/// than the one that [`build`] makes, but it is built faster.
pub fn serve(sh: &Shell, port: Option<u16>) -> Result<()> {
    let port = match port {
        Some(port) => port_if_free(port).with_context(|| format!("port {port} is taken"))?,
        None => PORTS.into_iter().find_map(port_if_free).context("no port is free")?,
    };
    let trunk = trunk(sh, "serve")?
        .args(["--config", serve_config(sh)?])
        .args(["--release=false", "--dist", "target/serve"])
        .args(["--address", "127.0.0.1", "--disable-address-lookup"])
        .args(["--port", &port.to_string()]);
    println!("==> Building the site, then serving it at http://127.0.0.1:{port}/ (Ctrl-C ends it)");
    exec_command(trunk)
}

/// Replaces this process, so that a signal for it reaches the command.
#[cfg(unix)]
fn exec_command(command: Cmd<'_>) -> Result<()> {
    use std::os::unix::process::CommandExt as _;
    Err(std::process::Command::from(command).exec()).context("Trunk cannot be started")
}

/// Windows sends Ctrl-C to every process of the console.
#[cfg(not(unix))]
fn exec_command(command: Cmd<'_>) -> Result<()> {
    Ok(command.run()?)
}

fn wasm_bindgen(sh: &Shell) -> Result<PathBuf> {
    tools::wasm_bindgen(&sh.read_file("Cargo.lock")?)?.find_or_install(sh)
}

/// A command of Trunk. It finds wasm-bindgen on the `PATH`, so it downloads no program itself.
fn trunk<'a>(sh: &'a Shell, command: &str) -> Result<Cmd<'a>> {
    tools::require_wasm_target(sh)?;
    let trunk = tools::TRUNK.find_or_install(sh)?;
    // Trunk rejects the usual values of NO_COLOR.
    let color = env::var_os("NO_COLOR").filter(|it| !it.is_empty()).map(|_| "--color=never");
    Ok(cmd!(sh, "{trunk} {command} --skip-version-check {color...}")
        .env_remove("NO_COLOR")
        .env("PATH", tools::prepend_to_path(&wasm_bindgen(sh)?)?))
}

/// The port, if nothing listens on it.
fn port_if_free(port: u16) -> Option<u16> {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port)).ok().map(|_| port)
}
