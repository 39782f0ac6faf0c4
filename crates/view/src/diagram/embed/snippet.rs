//! Writes the snippet for each kind of page.

use locksim_params::{Query, ResolvedQuery, schema};

use super::choices::Choices;
use super::escape;
use super::host::Host;
use crate::diagram;
use crate::diagram::export;
use crate::diagram::palette::Theme;
use crate::diagram::scene::{Place, Scene};
use crate::text::{after_scenario, circumstances};

/// The folder with everything that embedding pages rely on, below the site's address.
const VERSION: &str = "v1/";

/// A file that a snippet needs in the embedder's site.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct File {
    /// Where it goes in the embedder's site.
    pub name: &'static str,
    /// What is in it.
    pub text: String,
}

/// The address of the site, from that of one of its pages.
pub fn site(page: &str) -> &str {
    let page = page.split(['?', '#']).next().unwrap_or_default();
    page.rfind('/').map_or(page, |last| &page[..=last])
}

/// The address of a figure, below the address of the site, which ends with a slash.
pub fn address(site: &str, query: &Query) -> String {
    let query = query.print();
    let mark = if query.is_empty() { "" } else { "?" };
    [site, VERSION, mark, &query].concat()
}

/// A run as a snippet.
pub fn snippet(site: &str, run: &Query, choices: &Choices) -> String {
    // The animation would give the answer away.
    let is_link = choices.host == Host::Readme && choices.question.is_some();
    let template =
        if is_link { include_str!("templates/link.md") } else { choices.host.template() };
    fill(template, site, run, choices)
}

/// The file that the host needs once, if it needs one.
pub fn file(site: &str, choices: &Choices) -> Option<File> {
    let files = [
        (
            Host::Hugo,
            "layouts/shortcodes/lock-simulator.html",
            include_str!("templates/shortcode.html"),
        ),
        (Host::Next, "lock-simulator.d.ts", include_str!("templates/next.d.ts")),
    ];
    let (_, name, template) = files.into_iter().find(|(host, ..)| *host == choices.host)?;
    Some(File { name, text: fill(template, site, &Query::default(), choices) })
}

/// A figure as one HTML file. `blank` is the site's `v1/single.html`; nothing, if it is another page.
pub fn single_file(blank: &str, site: &str, run: &Query, choices: &Choices) -> Option<String> {
    let (start, rest) = blank.split_once("<title>")?;
    let (middle, end) = rest.split_once("</title>")?.1.split_once("<!--picture-->")?;
    let head = fill(include_str!("templates/saved-head.html"), site, run, choices);
    let body = fill(include_str!("templates/saved-body.html"), site, run, choices);
    Some([start, &head, middle, &body, end].concat())
}

/// Replaces the placeholders of a template. It reads the template once, so that no title is taken
/// for a placeholder.
fn fill(template: &str, site: &str, run: &Query, choices: &Choices) -> String {
    let query = choices.query(run);
    let title = choices.name(query.run());
    let printed = query.print();
    // No character of a printed query needs escaping.
    let attributes = |quoted_title: String| -> String {
        let keys = printed.split('&').filter_map(|pair| pair.split_once('='));
        let title = (!choices.title.trim().is_empty()).then(|| format!(" title={quoted_title}"));
        keys.map(|(name, value)| format!(" {name}=\"{value}\"")).chain(title).collect()
    };
    let part = |part: &str| match part {
        "address" => escape::attribute(&address(site, &query)),
        "animation" => export::file_name(query.run(), "gif"),
        "attributes" => attributes(format!("\"{}\"", escape::text(&title))),
        "height" => height(&query).to_string(),
        "parameters" => attributes(escape::shortcode(&title)),
        "picture" => diagram::file(
            &diagram::plain(&Scene::of(&query, Place::Embedded), query.view.quiz),
            Theme::Light,
        ),
        "query" => escape::attribute(&printed),
        "script" => escape::attribute(&script(site, choices)),
        "site" => escape::attribute(site),
        "title" => escape::text(&title),
        text => text.into(),
    };
    template.split('@').map(part).collect()
}

/// The address of the script that defines the element.
fn script(site: &str, choices: &Choices) -> String {
    match choices.package {
        Some(name) => {
            format!("https://cdn.jsdelivr.net/npm/{name}@{}/embed.js", env!("CARGO_PKG_VERSION"))
        }
        None => [site, VERSION, "embed.js"].concat(),
    }
}

/// The height that a figure needs at any width, in pixels. It is at least `LEAST`, which is enough
/// for the default run.
pub fn height(query: &ResolvedQuery) -> u32 {
    /// The widths of a wide and of a narrow figure, each with the height of all that is above and
    /// below its picture, in pixels, and with the letters that fit a line of small print.
    const AROUND: [(f64, f64, usize); 2] = [(676.0, 162.0, 75), (336.0, 160.0, 36)];
    const LEAST: u32 = 420;
    let (scene, controls) = (Scene::of(query, Place::Embedded), query.view.controls);
    // Faults and options make the sentence longer.
    let letters =
        [circumstances(query.run()), after_scenario(query.run())].concat().chars().count();
    let heights = AROUND.map(|(width, around, line)| {
        (scene.still(width).height + around) as u32 + 24 * letters.div_ceil(line) as u32
    });
    let sentence = if controls.has(schema::SERVICE.name) { 60 } else { 0 };
    let tools = if controls.has("tools") { 90 } else { 0 };

    (heights.into_iter().fold(LEAST, u32::max) + sentence + tools).next_multiple_of(10)
}
