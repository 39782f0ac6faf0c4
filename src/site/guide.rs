//! The embedding guide. Its tables and snippets are generated, and the rest is handwritten.

use askama::Template;
use locksim_params::{Query, QuizSubject};
use locksim_view::embed::{EmbedOptions, Host, snippet};

/// A placeholder for the URL where the site is hosted.
const EXAMPLE_SITE_URL: &str = "https://your.host/locks/";

/// All that a host page's content security policy must allow for the element and the iframe.
pub const HOST_POLICY: &str = "Content-Security-Policy: default-src 'self'; script-src 'self' \
    https://your.host/locks/ 'unsafe-inline' 'wasm-unsafe-eval'; style-src 'self' 'unsafe-inline'; \
    img-src 'self' data:; worker-src 'self' blob:; frame-src 'self' https://your.host/locks/";

/// The query used in the examples.
const EXAMPLE_QUERY: &str = "service=redlock&scenario=clock-jump";

/// The markup of the guide's scripting example, whose script follows. The guide both displays and
/// runs this code.
const SCRIPTING_EXAMPLE_HTML: &str = include_str!("templates/scripting-example.html");
const SCRIPTING_EXAMPLE_JS: &str = include_str!("../../assets/guide/scripting.js");

#[derive(Template)]
#[template(path = "guide.html")]
struct Guide;

/// Renders the embedding guide as an HTML page.
pub fn guide() -> String {
    super::render(&Guide)
}

/// Returns the example snippet for `host`, as shown in the guide and the Markdown docs.
pub fn example_snippet(host: Host) -> String {
    snippet(EXAMPLE_SITE_URL, &Query::parse(EXAMPLE_QUERY).0, &EmbedOptions::new(host))
}

/// Returns the snippet for a figure with a quiz.
fn quiz_snippet(site: &str) -> String {
    let options =
        EmbedOptions { question: Some(QuizSubject::Stored), ..EmbedOptions::new(Host::Html) };
    snippet(site, &Query::default(), &options)
}
