//! Renders the Askama templates in the `templates` directory.

use locksim_view::text::nowrap_units;

/// Renders a template as HTML, with nonbreaking spaces between numbers and their units. Code and
/// log lines are marked so that a browser does not translate them.
pub fn render(template: &impl askama::Template) -> String {
    nowrap_units(&template.to_string())
        .replace("<code>", "<code translate=\"no\">")
        .replace("<samp>", "<samp translate=\"no\">")
}
