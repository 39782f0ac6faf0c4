//! Writes the snippet for each kind of page.

use locksim_params::{Query, ResolvedQuery, schema};

use super::escape;
use super::host::Host;
use super::options::EmbedOptions;
use crate::diagram;
use crate::diagram::export;
use crate::diagram::palette::Theme;
use crate::diagram::scene::{Placement, Scene};
use crate::text::{describe_non_defaults, scenario_suffix};

/// The folder with everything that embedding pages rely on, below the site's address.
const VERSION_DIR: &str = "v1/";

/// A file that a snippet needs in the embedder's site.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SupportFile {
    /// Where it goes in the embedder's site.
    pub name: &'static str,
    /// What is in it.
    pub text: String,
}

/// The address of the site, from that of one of its pages.
pub fn site_url(page: &str) -> &str {
    let page = page.split(['?', '#']).next().unwrap_or_default();
    page.rfind('/').map_or(page, |last| &page[..=last])
}

/// The address of a figure, below the address of the site, which ends with a slash.
pub fn figure_url(site: &str, query: &Query) -> String {
    let query = query.print();
    let mark = if query.is_empty() { "" } else { "?" };
    [site, VERSION_DIR, mark, &query].concat()
}

/// A run as a snippet.
pub fn snippet(site: &str, run: &Query, choices: &EmbedOptions) -> String {
    // The animation would give the answer away.
    let is_link = choices.host == Host::Readme && choices.question.is_some();
    let template =
        if is_link { include_str!("templates/link.md") } else { choices.host.template() };
    fill_template(template, site, run, choices)
}

/// The file that the host needs once, if it needs one.
pub fn support_file(site: &str, choices: &EmbedOptions) -> Option<SupportFile> {
    let files = [
        (
            Host::Hugo,
            "layouts/shortcodes/lock-simulator.html",
            include_str!("templates/shortcode.html"),
        ),
        (Host::Next, "lock-simulator.d.ts", include_str!("templates/next.d.ts")),
    ];
    let (_, name, template) = files.into_iter().find(|(host, ..)| *host == choices.host)?;
    Some(SupportFile { name, text: fill_template(template, site, &Query::default(), choices) })
}

/// A figure as one HTML file. `blank` is the site's `v1/single.html`; nothing, if it is another page.
pub fn single_file(blank: &str, site: &str, run: &Query, choices: &EmbedOptions) -> Option<String> {
    let (start, rest) = blank.split_once("<title>")?;
    let (middle, end) = rest.split_once("</title>")?.1.split_once("<!--picture-->")?;
    let head = fill_template(include_str!("templates/saved-head.html"), site, run, choices);
    let body = fill_template(include_str!("templates/saved-body.html"), site, run, choices);
    Some([start, &head, middle, &body, end].concat())
}

/// Replaces the placeholders of a template. It reads the template once, so that no title is taken
/// for a placeholder.
fn fill_template(template: &str, site: &str, run: &Query, choices: &EmbedOptions) -> String {
    let query = choices.query(run);
    let title = choices.figure_title(query.run());
    let printed = query.print();
    // No character of a printed query needs escaping.
    let attributes = |quoted_title: String| -> String {
        let keys = printed.split('&').filter_map(|pair| pair.split_once('='));
        let title = (!choices.title.trim().is_empty()).then(|| format!(" title={quoted_title}"));
        keys.map(|(name, value)| format!(" {name}=\"{value}\"")).chain(title).collect()
    };
    let part = |part: &str| match part {
        "address" => escape::attribute(&figure_url(site, &query)),
        "animation" => export::file_name(query.run(), "gif"),
        "attributes" => attributes(format!("\"{}\"", escape::text(&title))),
        "height" => figure_height(&query).to_string(),
        "parameters" => attributes(escape::shortcode(&title)),
        "picture" => diagram::svg_file(
            &diagram::titled_diagram(&Scene::of(&query, Placement::Embedded), query.view.quiz),
            Theme::Light,
        ),
        "query" => escape::attribute(&printed),
        "script" => escape::attribute(&script_url(site, choices)),
        "site" => escape::attribute(site),
        "title" => escape::text(&title),
        text => text.into(),
    };
    template.split('@').map(part).collect()
}

/// The address of the script that defines the element.
fn script_url(site: &str, choices: &EmbedOptions) -> String {
    match choices.package {
        Some(name) => {
            format!("https://cdn.jsdelivr.net/npm/{name}@{}/embed.js", env!("CARGO_PKG_VERSION"))
        }
        None => [site, VERSION_DIR, "embed.js"].concat(),
    }
}

/// The height that a figure needs at any width, in pixels. It is at least `LEAST`, which is enough
/// for the default run.
pub fn figure_height(query: &ResolvedQuery) -> u32 {
    /// The widths of a wide and of a narrow figure, each with the height of all that is above and
    /// below its picture, in pixels, and with the letters that fit a line of small print.
    const BREAKPOINTS: [(f64, f64, usize); 2] = [(676.0, 162.0, 75), (336.0, 160.0, 36)];
    const MIN_HEIGHT: u32 = 420;
    let (scene, controls) = (Scene::of(query, Placement::Embedded), query.view.controls);
    // Faults and options make the sentence longer.
    let letters =
        [describe_non_defaults(query.run()), scenario_suffix(query.run())].concat().chars().count();
    let heights = BREAKPOINTS.map(|(width, around, line)| {
        (scene.static_diagram(width).height + around) as u32 + 24 * letters.div_ceil(line) as u32
    });
    let sentence = if controls.has(schema::SERVICE.name) { 60 } else { 0 };
    let tools = if controls.has("tools") { 90 } else { 0 };

    (heights.into_iter().fold(MIN_HEIGHT, u32::max) + sentence + tools).next_multiple_of(10)
}
