//! The guide for embedding, a page of its own. It is written by hand, apart from its tables and
//! snippets.

use askama::Template;
use locksim_params::{Keyword, Query, Subject};
use locksim_view::diagram::embed::{Choices, File, Host, file, snippet};

/// An address that stands for the reader's own.
const SITE: &str = "https://your.host/locks/";

/// The run that the examples show.
const RUN: &str = "service=redlock&scenario=clock-jump";

/// The example of a steered figure. The guide shows this code, and runs it.
const STEERED: &str = include_str!("templates/steered.html");
const STEERING: &str = include_str!("../../assets/guide/steering.js");

#[derive(Template)]
#[template(path = "guide.html")]
struct Guide;

/// The guide as a page beside the simulator's.
pub fn guide() -> String {
    super::render(&Guide)
}

/// The snippet that the guide and the documents show for a host.
pub fn example(host: Host) -> String {
    snippet(SITE, &Query::parse(RUN).0, &Choices::new(host))
}

/// The snippet of a figure that asks a question.
fn quiz(site: &str) -> String {
    let choices = Choices { question: Some(Subject::Stored), ..Choices::new(Host::Html) };
    snippet(site, &Query::default(), &choices)
}

/// Each host with its snippet, and the file that it needs.
fn hosts() -> impl Iterator<Item = (Host, String, Option<File>)> {
    Host::ALL.iter().map(|&host| (host, example(host), file(SITE, &Choices::new(host))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_steering_example_has_no_blank_line_at_which_markdown_would_end_it() {
        assert!(![STEERED, STEERING].concat().contains("\n\n"));
    }

    #[test]
    fn every_place_in_the_guide_is_filled() {
        assert!(!guide().contains("<code></code>"));
    }
}
