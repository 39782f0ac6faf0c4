//! The guide for embedding, a page of its own. It is written by hand, apart from its tables and
//! snippets.

use askama::Template;
use locksim_params::{Keyword, Query, QuizSubject};
use locksim_view::diagram::embed::{EmbedOptions, Host, SupportFile, snippet, support_file};

/// An address that stands for the reader's own.
const EXAMPLE_SITE_URL: &str = "https://your.host/locks/";

/// The run that the examples show.
const EXAMPLE_QUERY: &str = "service=redlock&scenario=clock-jump";

/// The example of a steered figure. The guide shows this code, and runs it.
const SCRIPTING_EXAMPLE_HTML: &str = include_str!("templates/steered.html");
const SCRIPTING_EXAMPLE_JS: &str = include_str!("../../assets/guide/steering.js");

#[derive(Template)]
#[template(path = "guide.html")]
struct Guide;

/// The guide as a page beside the simulator's.
pub fn guide() -> String {
    super::render(&Guide)
}

/// The snippet that the guide and the documents show for a host.
pub fn example_snippet(host: Host) -> String {
    snippet(EXAMPLE_SITE_URL, &Query::parse(EXAMPLE_QUERY).0, &EmbedOptions::new(host))
}

/// The snippet of a figure that asks a question.
fn quiz_snippet(site: &str) -> String {
    let choices =
        EmbedOptions { question: Some(QuizSubject::Stored), ..EmbedOptions::new(Host::Html) };
    snippet(site, &Query::default(), &choices)
}

/// Each host with its snippet, and the file that it needs.
fn host_snippets() -> impl Iterator<Item = (Host, String, Option<SupportFile>)> {
    Host::ALL.iter().map(|&host| {
        (host, example_snippet(host), support_file(EXAMPLE_SITE_URL, &EmbedOptions::new(host)))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_steering_example_has_no_blank_line_at_which_markdown_would_end_it() {
        assert!(![SCRIPTING_EXAMPLE_HTML, SCRIPTING_EXAMPLE_JS].concat().contains("\n\n"));
    }

    #[test]
    fn every_place_in_the_guide_is_filled() {
        assert!(!guide().contains("<code></code>"));
    }
}
