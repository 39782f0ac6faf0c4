//! Generates the embed snippet for each platform.

use std::borrow::Cow;

use locksim_params::{KEYS, Query};

use super::escape;
use super::height::figure_height;
use super::host::Host;
use super::options::EmbedOptions;
use crate::diagram;
use crate::diagram::palette::Theme;
use crate::diagram::{Placement, Scene};
use crate::export;

/// The directory of the files that other sites load to embed a figure, relative to the site URL.
const VERSION_DIR: &str = "v1/";

/// A file that must be added to the embedding site for a snippet to work.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SupportFile {
    /// The file's path within the embedding site.
    pub name: &'static str,
    /// The file's contents.
    pub text: String,
}

/// Returns the site URL, given the URL of one of its pages.
pub fn site_url(page: &str) -> &str {
    let page = page.split(['?', '#']).next().unwrap_or_default();
    page.rfind('/').map_or(page, |last| &page[..=last])
}

/// Returns the URL of a figure. `site` must end with a slash.
pub fn figure_url(site: &str, query: &Query) -> String {
    let query = query.print();
    let separator = if query.is_empty() { "" } else { "?" };
    [site, VERSION_DIR, separator, &query].concat()
}

/// Returns the snippet that embeds a run.
pub fn snippet(site: &str, run: &Query, options: &EmbedOptions) -> String {
    // The animation would reveal the quiz answer.
    let is_link = options.host == Host::Readme && options.question.is_some();
    let template =
        if is_link { include_str!("templates/link.md") } else { options.host.template() };
    fill_template(template, site, run, options)
}

/// Returns the support file that the platform needs, if any.
pub fn support_file(site: &str, options: &EmbedOptions) -> Option<SupportFile> {
    let files = [
        (
            Host::Hugo,
            "layouts/shortcodes/lock-simulator.html",
            include_str!("templates/shortcode.html"),
        ),
        (Host::Next, "lock-simulator.d.ts", include_str!("templates/next.d.ts")),
    ];
    let (_, name, template) = files.into_iter().find(|(host, ..)| *host == options.host)?;
    Some(SupportFile { name, text: fill_template(template, site, &Query::default(), options) })
}

/// Returns a figure as a self-contained HTML file.
///
/// `shell` must be the contents of the site's `v1/single.html`. Returns `None` if it is any other
/// page.
pub fn single_file(shell: &str, site: &str, run: &Query, options: &EmbedOptions) -> Option<String> {
    let (start, rest) = shell.split_once("<title>")?;
    let (middle, end) = rest.split_once("</title>")?.1.split_once("<!--diagram-->")?;
    let head = fill_template(include_str!("templates/saved-head.html"), site, run, options);
    let body = fill_template(include_str!("templates/saved-body.html"), site, run, options);
    Some([start, &head, middle, &body, end].concat())
}

/// Replaces the placeholders in a template. This takes a single pass, so that text in a title is
/// never mistaken for a placeholder.
fn fill_template(template: &str, site: &str, run: &Query, options: &EmbedOptions) -> String {
    let query = options.query(run);
    let title = options.figure_title(run);
    let printed = query.print();
    let attributes_with = |quote: fn(&str) -> String| -> String {
        let attribute = |(name, value): (Cow<str>, Cow<str>)| {
            // Only an author's text has characters that need escaping.
            let is_text = KEYS.iter().any(|key| key.name == name && key.kind.is_text());
            format!(" {name}={}", if is_text { quote(&value) } else { format!("\"{value}\"") })
        };
        form_urlencoded::parse(printed.as_bytes()).map(attribute).collect()
    };
    let attributes = attributes_with(|text| format!("\"{}\"", escape::text(text)));
    let part = |part: &str| match part {
        "url" => escape::attribute(&figure_url(site, &query)),
        "animation" => export::file_name(&query, "gif"),
        // Without a title, the element takes the text of its link.
        "attributes" if options.title.trim().is_empty() => attributes.clone(),
        "attributes" => format!("{attributes} title=\"{}\"", escape::text(&title)),
        "height" => figure_height(&query).to_string(),
        "parameters" => {
            format!("{} title={}", attributes_with(escape::shortcode), escape::shortcode(&title))
        }
        "diagram" => diagram::svg_file(
            &diagram::titled_diagram(&Scene::of(&query, Placement::Embedded), &query),
            Theme::Light,
        ),
        "query" => escape::attribute(&printed),
        "script" => escape::attribute(&script_url(site, options)),
        "site" => escape::attribute(site),
        "title" => escape::text(&title),
        text => text.into(),
    };
    template.split('@').map(part).collect()
}

/// Returns the URL of the script that defines the custom element.
fn script_url(site: &str, options: &EmbedOptions) -> String {
    match options.package {
        Some(name) => {
            format!("https://cdn.jsdelivr.net/npm/{name}@{}/embed.js", env!("CARGO_PKG_VERSION"))
        }
        None => [site, VERSION_DIR, "embed.js"].concat(),
    }
}
