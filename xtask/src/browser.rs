//! Runs the browser tests.

use std::env;
use std::ffi::OsString;
use std::net::{Ipv4Addr, TcpListener};
use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use which::which;
use xshell::{Cmd, Shell, cmd};

use crate::packages::{self, MissingPrerequisite, Package};
use crate::step::test_step;
use crate::{site, tools};

const TEST_DIR: &str = "tests/browser";

/// The usual names of Chrome, Chromium and Edge on the `PATH`.
const CHROMIUM_NAMES: [&str; 5] =
    ["google-chrome", "google-chrome-stable", "chromium", "chromium-browser", "microsoft-edge"];

/// Their executables on macOS and Windows, relative to a directory of applications.
const CHROMIUM_APPLICATIONS: [&str; 6] = [
    "Google Chrome.app/Contents/MacOS/Google Chrome",
    "Chromium.app/Contents/MacOS/Chromium",
    "Microsoft Edge.app/Contents/MacOS/Microsoft Edge",
    "Google/Chrome/Application/chrome.exe",
    "Chromium/Application/chrome.exe",
    "Microsoft/Edge/Application/msedge.exe",
];

const ENGINE_PACKAGES: [Package; 4] = [
    ("firefox-esr", "firefox-esr"),
    ("webkit2gtk-driver", "WebKitWebDriver"),
    ("xvfb", "Xvfb"),
    ("xauth", "xauth"),
];

/// Runs all tests in Chromium on `dist/`, and returns their number.
pub fn test(sh: &Shell) -> Result<usize> {
    require_site(sh)?;
    let playwright = playwright(sh)?;
    let _folder = sh.push_dir(TEST_DIR);
    test_step("Browser tests in Chromium", playwright)
}

/// Runs Playwright with the given arguments on `dist/`, and shows its output.
pub fn run_playwright(sh: &Shell, arguments: &[String]) -> Result<()> {
    require_site(sh)?;
    let playwright = playwright(sh)?;
    let _folder = sh.push_dir(TEST_DIR);
    Ok(playwright.args(arguments).run()?)
}

/// Builds the site as `serve` does, runs the tests tagged `@smoke`, and returns their number.
pub fn smoke_test(sh: &Shell) -> Result<usize> {
    let playwright = playwright(sh)?.args(["--grep=@smoke", "--project=narrow font"]);
    let site = site::build_preview(sh)?;
    let _folder = sh.push_dir(TEST_DIR);
    test_step("Smoke tests in Chromium", playwright.env("LOCK_SIMULATOR_SITE", site))
}

/// Installs what Playwright needs, and returns the command that runs it from [`TEST_DIR`].
fn playwright(sh: &Shell) -> Result<Cmd<'_>> {
    tools::require_npm(sh)?;
    let chromium = find_chromium(sh)?;
    tools::require_npm_packages(sh, TEST_DIR)?;
    Ok(cmd!(sh, "node node_modules/@playwright/test/cli.js test")
        .env("CHROMIUM", chromium)
        .env("LOCK_SIMULATOR_PORT", free_port()?.to_string()))
}

/// Tests the embed snippets that the *Share* panel offers. Builds a site with each supported
/// static site generator and checks the figures embedded in it.
pub fn test_hosts(sh: &Shell, arguments: &[String]) -> Result<()> {
    packages::require(sh, &[("hugo", "hugo"), ("jekyll", "jekyll"), ("python3-pip", "pip3")])?;
    tools::require_npm_packages(sh, "tests/hosts")?;
    let _python =
        sh.push_env("PYTHONPATH", tools::python_packages(sh, "tests/hosts/requirements.txt")?);
    let _path = sh.push_env("PATH", tools::prepend_to_path(&tools::mdbook().find_or_install(sh)?)?);
    let _quarto = tools::quarto(sh)?.map(|command| sh.push_env("LOCK_SIMULATOR_QUARTO", command));
    run_playwright(sh, &[&["--config=hosts".into()], arguments].concat())
}

/// Smoke-tests each feature of the page in Firefox and WebKit. Uses WebDriver because Playwright
/// requires its own builds of these browsers.
pub fn test_engines(sh: &Shell) -> Result<usize> {
    packages::require(sh, &ENGINE_PACKAGES)?;
    require_site(sh)?;
    tools::require_npm_packages(sh, TEST_DIR)?;
    let _folder = sh.push_dir(TEST_DIR);
    let path = tools::prepend_to_path(&tools::geckodriver().find_or_install(sh)?)?;
    let node = cmd!(sh, "xvfb-run --auto-servernum node --test --test-reporter=spec engines.mjs");
    test_step("Browser tests in Firefox and WebKit", node.env("PATH", &path))
}

fn require_site(sh: &Shell) -> Result<()> {
    ensure!(
        sh.path_exists("dist/index.html"),
        MissingPrerequisite("there is no site to test. Run `cargo xtask build`.".into())
    );
    Ok(())
}

/// Returns the path of Chromium, installing it if necessary and possible.
fn find_chromium(sh: &Shell) -> Result<PathBuf> {
    let configured = env::var_os("CHROMIUM").filter(|value| !value.is_empty()).map(PathBuf::from);
    let candidates = chromium_candidates(|variable| env::var_os(variable));
    if let Some(chromium) =
        configured.or_else(|| candidates.iter().find_map(|name| which(name).ok()))
    {
        return Ok(chromium);
    }
    ensure!(
        cfg!(target_os = "linux"),
        MissingPrerequisite(
            "install Chrome, Chromium or Edge, or set CHROMIUM to its path.".into()
        )
    );
    packages::require(sh, &[("chromium", "chromium")])?;
    Ok(which("chromium")?)
}

/// Returns the names and paths under which a browser is usually installed, for all users or for
/// the current one.
fn chromium_candidates(variable: impl Fn(&str) -> Option<OsString>) -> Vec<PathBuf> {
    let path = |name| variable(name).map(PathBuf::from);
    let macos = [Some("/Applications".into()), path("HOME").map(|home| home.join("Applications"))];
    let windows = ["ProgramFiles", "ProgramFiles(x86)", "LOCALAPPDATA"].map(path);
    let folders: Vec<PathBuf> = macos.into_iter().chain(windows).flatten().collect();
    let applications = CHROMIUM_APPLICATIONS
        .into_iter()
        .flat_map(|application| folders.iter().map(move |folder| folder.join(application)));
    CHROMIUM_NAMES.into_iter().map(PathBuf::from).chain(applications).collect()
}

/// Returns a free port for the test server, so that concurrent runs do not collide.
fn free_port() -> Result<u16> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).context("no free port found")?;
    Ok(listener.local_addr()?.port())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn looks_for_a_per_user_chrome_and_then_for_edge() {
        let candidates = chromium_candidates(|name| Some(name.into()));
        let position = |path: &str| candidates.iter().position(|candidate| candidate == path);
        let chrome = position("LOCALAPPDATA/Google/Chrome/Application/chrome.exe");
        let edge = position("ProgramFiles(x86)/Microsoft/Edge/Application/msedge.exe");
        assert!(chrome.is_some() && chrome < edge, "{candidates:?}");
    }
}
