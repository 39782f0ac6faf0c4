//! The shared page header and footer, and the pages whose templates need no data.

use askama::Template;

/// The URL of each link in the header, its label, and its label on a phone.
const NAV_LINKS: [(&str, &str, &str); 5] = [
    ("./", "Simulator", "Lock simulator"),
    ("learn.html", "Learn", "Learn"),
    ("exercises.html", "Exercises", "Exercises"),
    ("check.html", "Check my lock", "Check"),
    ("embedding.html", "Embed", "Embed"),
];

/// The styles of the header, the title and the footer, for the page that cannot load a style sheet.
const FRAME_STYLES: &str = concat!(
    include_str!("../../style/base/tokens.css"),
    include_str!("../../style/base/text.css"),
    include_str!("../../style/components/site-frame.css")
);

#[derive(Template)]
#[template(path = "header.html")]
pub struct Header {
    /// The URL of the current page.
    pub current: &'static str,
}

#[derive(Template)]
#[template(path = "footer.html")]
pub struct Footer {
    /// Whether to show the theme picker, which works only in the simulator and the lesson.
    pub has_theme_picker: bool,
}

/// Returns the header for the page at the URL `current`.
pub fn header(current: &'static str) -> Header {
    Header { current }
}

/// Returns the footer of the simulator and the lesson.
pub fn footer_with_theme_picker() -> Footer {
    Footer { has_theme_picker: true }
}

/// Returns the footer of the other pages.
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
