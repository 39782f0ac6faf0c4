//! Writes the site’s absolute URL into the files that cannot use a relative one.

use std::env;

use anyhow::{Context as _, Result, bail};
use xshell::Shell;

/// The environment variable that holds the site’s URL.
const SITE_URL_VAR: &str = "SITE_ADDRESS";

/// Reads the site’s base URL from the environment, if it is set.
pub fn from_env() -> Result<Option<String>> {
    match env::var(SITE_URL_VAR) {
        Ok(text) if !text.is_empty() => normalize(&text).map(Some),
        Ok(_) | Err(env::VarError::NotPresent) => Ok(None),
        Err(error) => Err(error).context(SITE_URL_VAR),
    }
}

/// Validates a base URL and ensures that it ends with a slash. The result needs no escaping in HTML
/// or JSON.
fn normalize(text: &str) -> Result<String> {
    let host = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
    let is_allowed =
        |character: char| character.is_ascii_alphanumeric() || "-._~:/%[]".contains(character);
    match host {
        Some(host)
            if !host.is_empty() && !host.starts_with('/') && host.chars().all(is_allowed) =>
        {
            Ok(format!("{}/", text.trim_end_matches('/')))
        }
        _ => bail!(
            "invalid {SITE_URL_VAR}: {text:?}. Expected the site’s base URL, with http or https \
             and without a query, such as https://someone.github.io/locks/"
        ),
    }
}

/// Writes the site’s URL into the files in `dist/` that need it.
pub fn write_site_url(sh: &Shell, url: &str) -> Result<()> {
    let not_found_page = "dist/404.html";
    // The content security policy would block a `<base>` under any other origin.
    let html = sh.read_file(not_found_page)?.replace("<a href=\"./", "<a href=\"");
    sh.write_file(not_found_page, html.replace("<a href=\"", &format!("<a href=\"{url}")))?;
    Ok(sh.write_file("dist/oembed.json", oembed(url))?)
}

/// Returns the oEmbed response, which tells other sites how to embed this one.
fn oembed(url: &str) -> String {
    include_str!("../templates/oembed.json").replace("{url}", url)
}

#[cfg(test)]
mod tests {
    use super::{normalize, oembed};

    #[test]
    fn normalize_adds_trailing_slash() {
        for text in ["https://someone.github.io/locks", "https://someone.github.io/locks/"] {
            assert_eq!(
                normalize(text).expect("the URL is valid"),
                "https://someone.github.io/locks/"
            );
        }
        assert_eq!(normalize("http://[::1]:8080").expect("the URL is valid"), "http://[::1]:8080/");
    }

    #[test]
    fn invalid_url_error_describes_expected_format() {
        for text in [
            "locks",
            "/locks/",
            "ftp://a.b/",
            "https://",
            "https:///a",
            "https://a/?b",
            "https://a/\"b",
        ] {
            let error = normalize(text).expect_err("the URL is invalid").to_string();
            assert!(
                error.starts_with(&format!("invalid SITE_ADDRESS: {text:?}. Expected")),
                "{error}"
            );
        }
    }

    #[test]
    fn oembed_response_contains_site_url() {
        let response: serde_json::Value =
            serde_json::from_str(&oembed("https://a.b/c/")).expect("the response is JSON");
        assert_eq!(response["version"], "1.0");
        assert_eq!(response["type"], "rich");
        assert_eq!(response["thumbnail_url"], "https://a.b/c/social.png");
        let html = response["html"].as_str().expect("HTML");
        assert!(html.starts_with("<iframe src=\"https://a.b/c/v1/\""), "{html}");
    }
}
