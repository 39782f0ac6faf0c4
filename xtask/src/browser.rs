//! Runs the browser tests.

use std::env;
use std::net::{Ipv4Addr, TcpListener};
use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use which::which;
use xshell::{Cmd, Shell, cmd};

use crate::packages::{self, MissingPrerequisite, Package};
use crate::step::{run_tests, step};
use crate::{site, tools};

const TEST_DIR: &str = "tests/browser";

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

/// Runs Playwright with the given arguments on `dist/`, and returns the number of tests.
pub fn test(sh: &Shell, arguments: &[String]) -> Result<usize> {
    require_site(sh)?;
    let playwright = playwright(sh)?;
    let _folder = sh.push_dir(TEST_DIR);
    step("Browser tests", || run_tests(playwright.args(arguments)))
}

/// Builds the site as `serve` does, runs the tests tagged `@smoke`, and returns their number.
pub fn smoke_test(sh: &Shell) -> Result<usize> {
    let playwright = playwright(sh)?.args(["--grep=@smoke", "--project=wide font"]);
    let site = site::build_preview(sh)?;
    let _folder = sh.push_dir(TEST_DIR);
    step("Smoke tests", || run_tests(playwright.env("LOCK_SIMULATOR_SITE", site)))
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
    let _path = sh.push_env("PATH", tools::prepend_to_path(&tools::MDBOOK.find_or_install(sh)?)?);
    test(sh, &[&["--config=hosts".into()], arguments].concat()).map(drop)
}

/// Smoke-tests each feature of the page in Firefox and WebKit. Uses WebDriver because Playwright
/// requires its own builds of these browsers.
pub fn test_engines(sh: &Shell) -> Result<usize> {
    packages::require(sh, &ENGINE_PACKAGES)?;
    require_site(sh)?;
    tools::require_npm_packages(sh, TEST_DIR)?;
    let _folder = sh.push_dir(TEST_DIR);
    let path = tools::prepend_to_path(&tools::GECKODRIVER.find_or_install(sh)?)?;
    step("Browser tests in Firefox and WebKit", || {
        let node =
            cmd!(sh, "xvfb-run --auto-servernum node --test --test-reporter=spec engines.mjs");
        run_tests(node.env("PATH", &path))
    })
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
