//! Renders the templates in `templates`.

use locksim_view::text::keep_units;

/// A template as HTML.
pub fn render(template: &impl askama::Template) -> String {
    keep_units(&template.to_string())
}
