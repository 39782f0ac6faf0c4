//! The header and the footer of all pages, and the pages that are little more than these.

use askama::Template;

/// The links of the header: the address of a page, and its name.
const NAV_LINKS: [(&str, &str); 4] = [
    ("./", "Learn"),
    ("exercises.html", "Exercises"),
    ("check.html", "Check my lock"),
    ("embedding.html", "Embed"),
];

#[derive(Template)]
#[template(path = "header.html")]
pub struct Header {
    /// The address of the page that it is on.
    pub current: &'static str,
}

#[derive(Template)]
#[template(path = "footer.html")]
pub struct Footer {
    /// Whether it has the list of colours. Only the simulator's program can carry that choice out.
    pub has_theme_picker: bool,
}

/// The header of the page at an address.
pub fn header(current: &'static str) -> Header {
    Header { current }
}

/// The footer of any page but the first.
pub fn footer() -> Footer {
    Footer { has_theme_picker: false }
}

#[derive(Template)]
#[template(path = "check.html")]
pub struct CheckPage;

#[derive(Template)]
#[template(path = "exercises.html")]
pub struct ExercisesPage;

#[derive(Template)]
#[template(path = "404.html")]
pub struct NotFoundPage;
