//! The guide for embedding, a page of its own. It is written by hand, apart from its tables and
//! snippets.

use askama::Template;

use crate::link::Query;
use crate::link::Subject;
use crate::tools::embed::{Choices, Form, Freedom, address, file, snippet};

/// An address that stands for the reader's own.
const SITE: &str = "https://your.host/locks/";

/// The run that the examples show.
const RUN: &str = "service=redlock&scenario=clock-jump";

#[derive(Template)]
#[template(path = "guide.html")]
struct Guide {
    shortcode: String,
    whole: String,
    quiz: String,
    address: String,
}

/// The guide as a page beside the simulator's.
pub fn guide() -> String {
    let usual = Query::default();
    let (question, title) = (Some(Subject::Stored), "What will be stored?".into());
    let quiz = Choices { question, title, ..Choices::new(Form::Element) };
    let whole = Choices { freedom: Freedom::Sentence, ..Choices::new(Form::Element) };
    super::render(&Guide {
        shortcode: file(Form::Hugo, SITE).map(|file| file.text).unwrap_or_default(),
        whole: snippet(SITE, &usual, &whole),
        quiz: snippet(SITE, &usual, &quiz),
        address: address(SITE, &Query::parse(RUN).0),
    })
}

/// The snippet that the guide and the documents show for a form.
pub fn example(form: Form) -> String {
    snippet(SITE, &Query::parse(RUN).0, &Choices::new(form))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_place_in_the_guide_is_filled() {
        assert!(!guide().contains("<code></code>"));
    }
}
