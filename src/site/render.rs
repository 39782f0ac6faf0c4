//! Renders the Askama templates in the `templates` directory.

use locksim_view::text::nowrap_units;

/// Renders a template as HTML, with nonbreaking spaces between numbers and their units.
pub fn render(template: &impl askama::Template) -> String {
    nowrap_units(&template.to_string())
}
