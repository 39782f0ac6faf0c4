//! Generates the embed snippet for each platform.

use locksim_analysis::failure_map::FaultSite;
use locksim_model::Setup;
use locksim_params::{Query, ResolvedQuery, schema};

use super::escape;
use super::host::Host;
use super::options::{EmbedOptions, inline_settings};
use crate::diagram;
use crate::diagram::map::{client_code, storage_code};
use crate::diagram::palette::Theme;
use crate::diagram::{Placement, Scene};
use crate::export;
use crate::text::{describe_non_defaults, granted_lease_suffix, scenario_suffix};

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
    let title = options.figure_title(query.run());
    let printed = query.print();
    // A printed query contains no characters that need escaping.
    let attributes = |quoted_title: String| -> String {
        let keys = printed.split('&').filter_map(|pair| pair.split_once('='));
        let title = (!options.title.trim().is_empty()).then(|| format!(" title={quoted_title}"));
        keys.map(|(name, value)| format!(" {name}=\"{value}\"")).chain(title).collect()
    };
    let part = |part: &str| match part {
        "url" => escape::attribute(&figure_url(site, &query)),
        "animation" => export::file_name(query.run(), "gif"),
        "attributes" => attributes(format!("\"{}\"", escape::text(&title))),
        "height" => figure_height(&query).to_string(),
        "parameters" => attributes(escape::shortcode(&title)),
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

/// Returns the height of the failure map in a narrow figure, in pixels.
fn map_height(setup: &Setup) -> u32 {
    /// The height of the toggles, captions, axis and notes.
    const CHROME_HEIGHT: usize = 340;
    let lines = client_code(setup).len() + storage_code(setup).len();
    (CHROME_HEIGHT + 20 * lines + 24 * FaultSite::all(setup).count()) as u32
}

/// The measurements of a figure at one width.
struct Breakpoint {
    /// The width of the diagram, in pixels.
    width: f64,
    /// The height without the diagram and the explanation, in pixels.
    chrome_height: f64,
    /// The number of characters that fit on a line of the summary.
    summary_columns: usize,
    /// The number of characters that fit on a line of the explanation.
    reason_columns: usize,
    /// The number of lines of the feedback that a quiz shows instead of the explanation.
    feedback_lines: usize,
}

/// A wide figure and a narrow one.
const BREAKPOINTS: [Breakpoint; 2] = [
    Breakpoint {
        width: 676.0,
        chrome_height: 144.0,
        summary_columns: 75,
        reason_columns: 66,
        feedback_lines: 1,
    },
    Breakpoint {
        width: 336.0,
        chrome_height: 124.0,
        summary_columns: 36,
        reason_columns: 38,
        feedback_lines: 2,
    },
];

/// Returns the height that a figure needs at any width, in pixels. The result is at least
/// `MIN_HEIGHT`, which fits a quiz.
pub fn figure_height(query: &ResolvedQuery) -> u32 {
    const MIN_HEIGHT: u32 = 460;

    const SUMMARY_LINE_HEIGHT: usize = 24;
    const REASON_LINE_HEIGHT: usize = 18;
    let (scene, controls) = (Scene::of(query, Placement::Embedded), query.view.controls);
    // Faults and non-default options lengthen the summary sentence.
    let summary = [
        describe_non_defaults(query.run()),
        scenario_suffix(query.run()),
        granted_lease_suffix(query.run()),
    ]
    .concat();
    let steps = scene.verdict.steps.iter().map(|step| step.text.clone());
    let paragraphs: Vec<String> = steps.chain([scene.verdict.notes.join(" ")]).collect();
    let heights = BREAKPOINTS.map(|size| {
        let lines = |text: &String, columns: usize| text.chars().count().div_ceil(columns);
        let reason = match query.view.quiz {
            Some(_) => size.feedback_lines,
            None => paragraphs.iter().map(|text| lines(text, size.reason_columns)).sum(),
        };
        let text_height = SUMMARY_LINE_HEIGHT * lines(&summary, size.summary_columns)
            + REASON_LINE_HEIGHT * reason;
        (scene.static_diagram(size.width).height + size.chrome_height) as u32 + text_height as u32
    });
    let rows =
        [(schema::SERVICE.name, 60), (schema::STORAGE.name, 50), ("tools", 90), ("next", 60)];
    let rows: u32 =
        rows.iter().filter(|(name, _)| controls.has(name)).map(|(_, height)| height).sum();
    let settings =
        inline_settings(query).iter().filter(|key| (key.is_relevant)(&query.params)).count();
    let map = if query.shows_map() { map_height(query.run().setup()) } else { 0 };
    (heights.into_iter().fold(MIN_HEIGHT, u32::max) + rows + 60 * settings as u32 + map)
        .next_multiple_of(10)
}
