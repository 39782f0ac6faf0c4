//! The reference tables, in Markdown for `docs` and in HTML for the guide.

use askama::Template;
use locksim_params::{KEYS, ValueKind, schema};
use serde_json::json;

use super::contract::{ATTRIBUTES, EVENTS, EventDelivery};

/// The attributes of the element, for TypeScript.
#[derive(Template)]
#[template(path = "keys.d.ts", escape = "none")]
pub struct TypeDeclarations;

/// Returns the keys that accept `on` as a JSON array. The custom element treats these as boolean
/// attributes.
pub fn boolean_keys_json() -> String {
    let keys = KEYS.iter().filter(|key| key.kind.parse("on").is_some());
    let names: Vec<&str> = keys.map(|key| key.name).chain([schema::FENCING_ALIAS]).collect();
    format!("{}\n", json!(names))
}

/// A table whose cells are texts with code between backticks.
#[derive(Template)]
#[template(path = "reference.html")]
pub struct Table {
    head: &'static [&'static str],
    rows: Vec<Vec<String>>,
}

impl Table {
    /// The table in Markdown.
    pub fn markdown(&self) -> String {
        let row = |cells: &[String]| format!("| {} |\n", cells.join(" | "));
        let head: Vec<String> = self.head.iter().map(|name| name.to_string()).collect();
        let rule = vec!["---".into(); head.len()];
        let body = self.rows.iter().map(|cells| row(cells));
        [row(&head), row(&rule)].into_iter().chain(body).collect()
    }
}

/// Every key of a query.
pub fn keys_table() -> Table {
    let rows = schema::reference_rows().into_iter().map(Vec::from).collect();
    Table { head: &["key", "values", "default", "meaning"], rows }
}

/// Every attribute of the custom element that is no key.
pub fn attributes_table() -> Table {
    let rows = ATTRIBUTES.iter().map(|attribute| {
        vec![format!("`{}`", attribute.name), attribute.values.into(), attribute.description.into()]
    });
    Table { head: &["attribute", "values", "meaning"], rows: rows.collect() }
}

/// Everything that a figure tells the page around it.
pub fn events_table() -> Table {
    let rows = EVENTS.iter().map(|event| {
        let told = match event.delivery {
            EventDelivery::MessageAndEvent => "message, event",
            EventDelivery::MessageOnly => "message",
        };
        vec![format!("`{}`", event.name), told.into(), event.data.into(), event.description.into()]
    });
    Table { head: &["name", "comes as", "data", "meaning"], rows: rows.collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_has_the_same_cells_in_markdown_and_html() {
        let rows = vec![vec!["`a`".into(), "1 < `2,3`".into()], vec!["`b`".into(), String::new()]];
        let table = Table { head: &["key", "values"], rows };
        assert_eq!(
            table.markdown(),
            "| key | values |\n| --- | --- |\n| `a` | 1 < `2,3` |\n| `b` |  |\n"
        );
        assert_eq!(
            table.to_string(),
            "<div class=\"wrap\" tabindex=\"0\" role=\"region\" aria-label=\"Each key\">\n\
             <table class=\"reference\">\n\
             <thead><tr><th scope=\"col\">key</th><th scope=\"col\">values</th></tr></thead>\n\
             <tbody>\n\
             <tr><th scope=\"row\"><code>a</code></th>\
             <td data-column=\"values\">1 &#60; <code>2,<wbr>3</code></td></tr>\n\
             <tr><th scope=\"row\"><code>b</code></th><td></td></tr>\n</tbody>\n</table>\n</div>"
        );
    }
}
