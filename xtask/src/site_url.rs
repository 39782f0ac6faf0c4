//! Writes what other sites read about this one, such as link previews. They need full addresses,
//! not relative paths.

use std::env;

use anyhow::{Context as _, Result, bail};
use askama::Template;
use serde_json::{Value, json};
use xshell::Shell;

/// The environment variable with the site's address.
const SITE_URL_VAR: &str = "SITE_ADDRESS";
/// The file that tells other sites how to embed this one.
const OEMBED_FILE: &str = "oembed.json";

/// The address of the site's folder, if it is known.
pub fn from_env() -> Result<Option<String>> {
    match env::var(SITE_URL_VAR) {
        Ok(text) if !text.is_empty() => normalize(&text).map(Some),
        Ok(_) | Err(env::VarError::NotPresent) => Ok(None),
        Err(error) => Err(error).context(SITE_URL_VAR),
    }
}

/// The address with a slash at its end. It is an error if it cannot be the address of a folder.
fn normalize(text: &str) -> Result<String> {
    let host = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "-._~:/%[]".contains(letter);
    match host {
        Some(host) if !host.is_empty() && !host.starts_with('/') && host.chars().all(is_plain) => {
            Ok(format!("{}/", text.trim_end_matches('/')))
        }
        _ => bail!(
            "{SITE_URL_VAR} is {text:?}; it has to be the address of the site’s folder, with http or \
             https and without a query, such as https://someone.github.io/locks/"
        ),
    }
}

/// Writes the site's address into the files in `dist/` that need it.
pub fn write_site_url(sh: &Shell, address: &str) -> Result<()> {
    let page = "dist/index.html";
    sh.write_file(page, with_url_tags(&sh.read_file(page)?, address)?)?;
    let missing = "dist/404.html";
    let html = sh.read_file(missing)?;
    sh.write_file(missing, html.replace("\"./\"", &format!("\"{address}\"")))?;
    Ok(sh.write_file(format!("dist/{OEMBED_FILE}"), oembed(address)?.to_string())?)
}

#[derive(Template)]
#[template(path = "address-tags.html")]
struct UrlTags<'a> {
    url: &'a str,
}

#[derive(Template)]
#[template(path = "oembed.html")]
struct Iframe<'a> {
    url: &'a str,
}

fn oembed(url: &str) -> Result<Value> {
    Ok(json!({
        "version": "1.0",
        "type": "rich",
        "provider_name": "Distributed lock simulator",
        "provider_url": url,
        "title": "Distributed lock simulator",
        "html": Iframe { url }.render()?,
        "width": 800,
        "height": 900,
        "thumbnail_url": format!("{url}social.png"),
        "thumbnail_width": 1200,
        "thumbnail_height": 630,
    }))
}

/// Adds the tags that need the address, before the first link in the page's head.
fn with_url_tags(html: &str, url: &str) -> Result<String> {
    let place = html.find("<link ").context("the page has no head with links")?;
    Ok(format!("{}{}{}", &html[..place], UrlTags { url }, &html[place..]))
}

#[cfg(test)]
mod tests {
    use super::{normalize, oembed, with_url_tags};

    #[test]
    fn an_address_gets_a_slash_at_its_end() {
        for text in ["https://someone.github.io/locks", "https://someone.github.io/locks/"] {
            assert_eq!(normalize(text).expect("an address"), "https://someone.github.io/locks/");
        }
        assert_eq!(normalize("http://[::1]:8080").expect("an address"), "http://[::1]:8080/");
    }

    #[test]
    fn the_error_for_a_wrong_address_says_what_is_allowed() {
        for text in [
            "locks",
            "/locks/",
            "ftp://a.b/",
            "https://",
            "https:///a",
            "https://a/?b",
            "https://a/\"b",
        ] {
            let refused = normalize(text).expect_err("no address").to_string();
            assert!(
                refused.starts_with(&format!("SITE_ADDRESS is {text:?}; it has to be")),
                "{refused}"
            );
        }
    }

    #[test]
    fn the_tags_with_the_address_come_before_the_links() {
        let html = "<meta charset=utf-8><link href=icon.svg rel=icon><link href=a.css>";
        let page = with_url_tags(html, "https://a.b/c/").expect("a head");
        assert!(
            page.starts_with(
                "<meta charset=utf-8><link rel=\"canonical\" href=\"https://a.b/c/\">"
            )
        );
        assert!(page.ends_with("<link href=icon.svg rel=icon><link href=a.css>"));
        for part in [
            "property=\"og:image\" content=\"https://a.b/c/social.png\"",
            "href=\"https://a.b/c/oembed.json\"",
            "name=\"twitter:card\" content=\"summary_large_image\"",
        ] {
            assert!(page.contains(part), "{part}");
        }
    }

    #[test]
    fn the_oembed_answer_is_json_with_the_address_in_it() {
        let answer = oembed("https://a.b/c/").expect("the template renders");
        assert_eq!(answer["version"], "1.0");
        assert_eq!(answer["type"], "rich");
        assert_eq!(answer["thumbnail_url"], "https://a.b/c/social.png");
        let html = answer["html"].as_str().expect("HTML");
        assert!(html.starts_with("<iframe src=\"https://a.b/c/v1/\""), "{html}");
    }
}
