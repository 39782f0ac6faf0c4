//! Renders the templates in `templates`.

use locksim_view::text::nowrap_units;

/// A template as HTML.
pub fn render(template: &impl askama::Template) -> String {
    nowrap_units(&template.to_string())
}
