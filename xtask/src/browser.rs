//! Runs the browser tests against the site in `dist/`.

use std::env;
use std::net::{Ipv4Addr, TcpListener};
use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use which::which;
use xshell::{PushDir, Shell, cmd};

use crate::packages::{self, MissingPrerequisite, Package};
use crate::step::step;
use crate::tools;

/// The usual names and install locations of Chrome and Chromium.
const CHROMIUM_CANDIDATES: [&str; 6] = [
    "google-chrome",
    "chromium",
    "chromium-browser",
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
    r"C:\Program Files\Google\Chrome\Application\chrome.exe",
];

const ENGINE_PACKAGES: [Package; 4] = [
    ("firefox-esr", "firefox-esr"),
    ("webkit2gtk-driver", "WebKitWebDriver"),
    ("xvfb", "Xvfb"),
    ("xauth", "xauth"),
];

/// Runs the Playwright tests with the given arguments.
pub fn test(sh: &Shell, arguments: &[String]) -> Result<()> {
    let chromium = find_chromium(sh)?;
    let _folder = enter_test_dir(sh)?;
    step("Browser tests", || {
        Ok(cmd!(sh, "node node_modules/@playwright/test/cli.js test {arguments...}")
            .env("CHROMIUM", chromium)
            .env("LOCK_SIMULATOR_PORT", free_port()?.to_string())
            .run()?)
    })
}

/// Tests the embed snippets that the *Share* panel offers. Builds a site with each supported
/// static site generator and checks the figures embedded in it.
pub fn test_hosts(sh: &Shell, arguments: &[String]) -> Result<()> {
    packages::require(sh, &[("hugo", "hugo"), ("jekyll", "jekyll"), ("python3-pip", "pip3")])?;
    tools::require_npm_packages(sh, "tests/hosts")?;
    let _python =
        sh.push_env("PYTHONPATH", tools::python_packages(sh, "tests/hosts/requirements.txt")?);
    let _path = sh.push_env("PATH", tools::prepend_to_path(&tools::MDBOOK.find_or_install(sh)?)?);
    test(sh, &[&["--config=hosts".into()], arguments].concat())
}

/// Smoke-tests each feature of the page in Firefox and WebKit. Uses WebDriver because Playwright
/// requires its own builds of these browsers.
pub fn test_engines(sh: &Shell) -> Result<()> {
    packages::require(sh, &ENGINE_PACKAGES)?;
    let _folder = enter_test_dir(sh)?;
    let path = tools::prepend_to_path(&tools::GECKODRIVER.find_or_install(sh)?)?;
    step("Browser tests in Firefox and WebKit", || {
        let node =
            cmd!(sh, "xvfb-run --auto-servernum node --test --test-reporter=spec engines.mjs");
        Ok(node.env("PATH", &path).run()?)
    })
}

/// Installs the tests’ npm packages and changes to the test directory.
fn enter_test_dir(sh: &Shell) -> Result<PushDir<'_>> {
    tools::require_npm_packages(sh, "tests/browser")?;
    ensure!(
        sh.path_exists("dist/index.html"),
        MissingPrerequisite("there is no site to test. Run `cargo xtask build`.".into())
    );
    Ok(sh.push_dir("tests/browser"))
}

/// Returns the path of Chromium, installing it if necessary and possible.
fn find_chromium(sh: &Shell) -> Result<PathBuf> {
    let configured = env::var_os("CHROMIUM").filter(|value| !value.is_empty()).map(PathBuf::from);
    if let Some(chromium) =
        configured.or_else(|| CHROMIUM_CANDIDATES.iter().find_map(|name| which(name).ok()))
    {
        return Ok(chromium);
    }
    ensure!(
        cfg!(target_os = "linux"),
        MissingPrerequisite("install Chrome or Chromium, or set CHROMIUM to its path.".into())
    );
    packages::require(sh, &[("chromium", "chromium")])?;
    Ok(which("chromium")?)
}

/// Returns a free port for the test server, so that concurrent runs do not collide.
fn free_port() -> Result<u16> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).context("no free port found")?;
    Ok(listener.local_addr()?.port())
}
