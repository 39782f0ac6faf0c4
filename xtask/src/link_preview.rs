//! Adds the tags from which other sites build the preview of a link.

use anyhow::{Context as _, Result};
use xshell::Shell;

/// The file and the address of each page that people link to, relative to the site.
const PAGES: [(&str, &str); 8] = [
    ("index.html", ""),
    ("learn.html", "learn.html"),
    ("exercises.html", "exercises.html"),
    ("check.html", "check.html"),
    ("incidents.html", "incidents.html"),
    ("embedding.html", "embedding.html"),
    ("conformance.html", "conformance.html"),
    ("v1/index.html", "v1/"),
];

/// Adds the tags to each page in `dist/`. Those with an address need `site_url`.
pub fn write_tags(sh: &Shell, site_url: Option<&str>) -> Result<()> {
    for (file, address) in PAGES {
        let path = format!("dist/{file}");
        let html = with_tags(&sh.read_file(&path)?, address, site_url)
            .with_context(|| format!("cannot add a link preview to {path}"))?;
        sh.write_file(path, html)?;
    }
    Ok(())
}

/// Inserts the tags before the page’s first `<link>` tag. They repeat its title and its description.
fn with_tags(html: &str, address: &str, site_url: Option<&str>) -> Result<String> {
    let title = text_between(html, "<title>", "</title>").context("it has no title")?;
    let description = text_between(html, "<meta name=\"description\" content=\"", "\"")
        .context("it has no description")?;
    let mut tags = format!(
        "<meta property=\"og:type\" content=\"website\">\n\
         <meta property=\"og:title\" content=\"{}\">\n\
         <meta property=\"og:description\" content=\"{description}\">\n",
        title.replace('"', "&quot;")
    );

    if let Some(url) = site_url {
        tags += &include_str!("../templates/url-tags.html")
            .replace("{page}", &format!("{url}{address}"))
            .replace("{url}", url);
        // The oEmbed response shows the default run, which only the first page is about.
        if address.is_empty() {
            tags += &format!(
                "<link rel=\"alternate\" type=\"application/json+oembed\" href=\"{url}oembed.json\">\n"
            );
        }
    }

    let (head, rest) = html.split_at(html.find("<link ").context("it has no <link> tag")?);
    Ok([head, &tags, rest].concat())
}

fn text_between<'a>(html: &'a str, start: &str, end: &str) -> Option<&'a str> {
    let (_, rest) = html.split_once(start)?;
    let (text, _) = rest.split_once(end)?;
    Some(text)
}

#[cfg(test)]
mod tests {
    use super::with_tags;

    const HEAD: &str = "<title>Learn</title><meta name=\"description\" content=\"A lesson.\">";
    const LINKS: &str = "<link href=icon.svg rel=icon><link href=a.css>";

    fn tags(address: &str, site_url: Option<&str>) -> String {
        let page = with_tags(&[HEAD, LINKS].concat(), address, site_url).expect("a complete head");
        let tags = page.strip_prefix(HEAD).and_then(|rest| rest.strip_suffix(LINKS));
        tags.expect("the tags precede the existing links").into()
    }

    #[test]
    fn page_gets_its_own_title_description_and_address_and_the_sites_image() {
        let tags = tags("learn.html", Some("https://a.b/c/"));
        for part in [
            "property=\"og:title\" content=\"Learn\"",
            "property=\"og:description\" content=\"A lesson.\"",
            "rel=\"canonical\" href=\"https://a.b/c/learn.html\"",
            "property=\"og:url\" content=\"https://a.b/c/learn.html\"",
            "property=\"og:image\" content=\"https://a.b/c/social.png\"",
            "name=\"twitter:card\" content=\"summary_large_image\"",
        ] {
            assert!(tags.contains(part), "{part}");
        }
    }

    #[test]
    fn only_first_page_offers_oembed() {
        assert!(tags("", Some("https://a.b/c/")).contains("href=\"https://a.b/c/oembed.json\""));
        assert!(!tags("learn.html", Some("https://a.b/c/")).contains("oembed"));
    }

    #[test]
    fn page_without_description_is_an_error() {
        assert!(with_tags("<title>Learn</title><link >", "", None).is_err());
    }
}
