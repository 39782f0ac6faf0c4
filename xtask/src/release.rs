//! Turns Trunk’s output into a release.
//!
//! All files that the page loads are moved into a directory named after their content hash, so
//! caches and open tabs never mix files from two releases. Each page also gets a content security
//! policy.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use sha2::{Digest as _, Sha256};
use xshell::{Shell, cmd};

use crate::step::step;
use crate::{link_preview, site_url, tools};

/// The files in `dist/` that the page loads.
const APP_FILES: [&str; 9] = [
    "check.css",
    "lesson.css",
    "site.css",
    "text.css",
    "first-paint.js",
    "start.js",
    "worker.js",
    "lock-simulator.js",
    "lock-simulator_bg.wasm",
];

/// The oldest browsers in which a release must be usable, as targets for esbuild. `pack.mjs` reads the
/// same file, and the README names them.
const OLDEST_BROWSERS: &str = include_str!("../oldest-browsers.txt").trim_ascii_end();

/// The content security policy: pages may load and run only the site's own files.
const CONTENT_SECURITY_POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self' \
                      'unsafe-inline'; img-src 'self' blob: data:; connect-src 'self'; \
                      frame-src 'self'; base-uri 'self'; form-action 'none'";

/// Turns the site in `dist/` into a release. `url` is where it will be published, if known.
pub fn finalize(sh: &Shell, url: Option<&str>) -> Result<()> {
    let esbuild = tools::npm_program(sh, "esbuild")?;
    step("Finalizing the release", |_| {
        let styles = APP_FILES.into_iter().filter(|name| name.ends_with(".css"));
        for name in styles.chain(["first-paint.js", "lock-simulator.js", "start.js", "sw.js"]) {
            let file = Path::new("dist").join(name);
            let minify = cmd!(
                sh,
                "{esbuild} {file} --bundle --format=esm --minify --target={OLDEST_BROWSERS} --charset=utf8 --log-level=error"
            );
            sh.write_file(&file, minify.quiet().read()?)?;
        }

        // These are now part of other files.
        for name in
            ["replay.js", "translation.js", "webassembly.js", "figure.css", "figure-tools.css"]
        {
            sh.remove_path(Path::new("dist").join(name))?;
        }

        let folder = move_to_hashed_dir(sh)?;
        let is_page =
            |file: &PathBuf| file.extension().is_some_and(|extension| extension == "html");
        let pages = sh.read_dir("dist")?.into_iter().filter(is_page);
        for page in pages {
            let html = sh.read_file(&page)?;
            // Skip single-file pages, which inline their assets and already have their own policy.
            if !html.contains("http-equiv=\"Content-Security-Policy\"") {
                sh.write_file(page, with_csp(&prefix_file_names(&html, &folder))?)?;
            }
        }

        allow_figures(sh, "dist/embedding.html")?;
        link_preview::write_tags(sh, url)?;
        if let Some(url) = url {
            site_url::write_site_url(sh, url)?;
        }
        Ok(())
    })
}

/// Extends a page’s content security policy to allow the script and worker of an embedded figure.
/// This is needed because the iframe of a `<lock-simulator>` element inherits the page’s policy.
fn allow_figures(sh: &Shell, page: &str) -> Result<()> {
    let figure = sh.read_file("dist/v1/index.html")?;
    let hash = figure
        .split('\'')
        .find(|part| part.starts_with("sha256-"))
        .context("the figure has no script hash")?;
    let html = sh.read_file(page)?.replacen(
        "; style-src",
        &format!(" '{hash}'; worker-src blob:; style-src"),
        1,
    );
    Ok(sh.write_file(page, html)?)
}

/// Moves the app files and WebAssembly chunks into a content-hashed directory, and returns its
/// name.
fn move_to_hashed_dir(sh: &Shell) -> Result<String> {
    let mut files = sh.read_dir("dist")?;
    files.retain(|file| {
        APP_FILES.iter().any(|name| file.ends_with(name))
            || file.extension().is_some_and(|extension| extension == "wasm")
    });

    let mut hash = Sha256::new();
    for file in &files {
        hash.update(Sha256::digest(sh.read_binary_file(file)?));
    }
    let folder = format!("app-{:.16}", hex::encode(hash.finalize()));

    let destination = sh.create_dir(Path::new("dist").join(&folder))?;
    for file in files {
        sh.copy_file(&file, &destination)?;
        sh.remove_path(file)?;
    }
    Ok(folder)
}

/// Prefixes every app file name in `text` with `folder`.
fn prefix_file_names(text: &str, folder: &str) -> String {
    APP_FILES
        .iter()
        .fold(text.to_string(), |text, file| text.replace(file, &format!("{folder}/{file}")))
}

/// Inserts the content security policy into a page, ahead of everything that it applies to.
fn with_csp(html: &str) -> Result<String> {
    let meta = format!(
        "<meta http-equiv=\"Content-Security-Policy\" content=\"{CONTENT_SECURITY_POLICY}\">"
    );
    let head =
        html.find("<meta ").context("the page has no <meta> tag to insert the policy before")?;
    Ok(format!("{}{meta}{}", &html[..head], &html[head..]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prefixes_only_app_file_names() {
        let html = "<link href=./site.css><script src=../start.js data-script=./lock-simulator.js></script>";
        let expected = "<link href=./a/site.css><script src=../a/start.js data-script=./a/lock-simulator.js></script>";
        assert_eq!(prefix_file_names(html, "a"), expected);
        assert_eq!(prefix_file_names("<lock-simulator>", "a"), "<lock-simulator>");
    }

    #[test]
    fn policy_comes_first_in_head() {
        let page = with_csp("<html lang=en><meta charset=utf-8>").expect("the page has a meta tag");
        assert!(
            page.starts_with("<html lang=en><meta http-equiv=\"Content-Security-Policy\""),
            "{page}"
        );
    }
}
