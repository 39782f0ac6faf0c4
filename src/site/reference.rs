//! The reference tables, in Markdown for `docs` and in HTML for the guide.

use askama::Template;
use locksim_params::alias::{ALIASES, Scope};
use locksim_params::{KEYS, ValueKind, schema};
use serde_json::json;

use super::contract::{ATTRIBUTES, EVENTS, EventDelivery};

/// The TypeScript declarations of the custom element's attributes.
#[derive(Template)]
#[template(path = "keys.d.ts", escape = "none")]
pub struct TypeDeclarations;

/// Returns the keys that accept `on` as a JSON array. The custom element treats these as boolean
/// attributes.
pub fn boolean_keys_json() -> String {
    let keys = KEYS.iter().filter(|key| key.kind.parse("on").is_some());
    let names = keys.flat_map(|key| [key.name].into_iter().chain(Scope::Key.aliases_of(key.name)));
    let names: Vec<&str> = names.chain([schema::FENCING_ALIAS]).collect();
    format!("{}\n", json!(names))
}

/// A table of text cells, in which backticks mark code.
#[derive(Template)]
#[template(path = "reference.html")]
pub struct Table {
    head: &'static [&'static str],
    rows: Vec<Vec<String>>,
}

impl Table {
    /// Renders the table as Markdown.
    pub fn markdown(&self) -> String {
        let row = |cells: &[String]| format!("| {} |\n", cells.join(" | "));
        let head: Vec<String> = self.head.iter().map(|name| name.to_string()).collect();
        let rule = vec!["---".into(); head.len()];
        let body = self.rows.iter().map(|cells| row(cells));
        [row(&head), row(&rule)].into_iter().chain(body).collect()
    }
}

/// A section of the URL key reference.
struct KeyGroup {
    title: &'static str,
    /// The key names, separated by spaces.
    keys: &'static str,
}

/// All keys, the most common first.
const KEY_GROUPS: [KeyGroup; 6] = [
    KeyGroup {
        title: "Common keys",
        keys: "service scenario storage lease pause work library workload",
    },
    KeyGroup {
        title: "Clients",
        keys: "clients renew interval deadline check abort fence-reads retry-work hold unlock shutdown every",
    },
    KeyGroup {
        title: "Faults and timing",
        keys: "faults outage-mode client-a starts latency jitter seed clock slew",
    },
    KeyGroup {
        title: "Service options",
        keys: "recheck tick max-session lock-delay sequencer token release extend lag retry tries once worst-backoff restart nodes pool keepalive db-time",
    },
    KeyGroup { title: "Display", keys: "compare t client-view theme controls present embed" },
    KeyGroup { title: "Questions and exercises", keys: "quiz ask exercise impossible" },
];

fn table_of_keys(groups: &[KeyGroup]) -> Table {
    let all = schema::reference_rows();
    let names = groups.iter().flat_map(|group| group.keys.split(' '));
    let rows = names.filter_map(|name| all.iter().find(|row| row[0].trim_matches('`') == name));
    Table { head: &["key", "values", "default", "meaning"], rows: rows.map(Vec::from).collect() }
}

/// Returns one table of all URL keys.
pub fn keys_table() -> Table {
    table_of_keys(&KEY_GROUPS)
}

/// Returns the URL key reference as Markdown, with a section for each group.
pub fn grouped_keys_markdown() -> String {
    let sections = KEY_GROUPS.each_ref().map(|group| {
        format!("## {}\n\n{}", group.title, table_of_keys(std::slice::from_ref(group)).markdown())
    });
    sections.join("\n")
}

/// Returns the table of the old spellings that are still accepted.
pub fn aliases_table() -> Table {
    let rows = ALIASES.iter().map(|alias| {
        let scope = match alias.scope {
            Scope::Key => "key",
            Scope::Requirement => "key of `check.html`",
            Scope::Fault => "fault",
            Scope::Value => "value",
        };
        vec![format!("`{}`", alias.old), format!("`{}`", alias.current), scope.into()]
    });
    Table { head: &["old", "current", "kind"], rows: rows.collect() }
}

/// Returns the table of custom element attributes that are not URL keys.
pub fn attributes_table() -> Table {
    let rows = ATTRIBUTES.iter().map(|attribute| {
        vec![format!("`{}`", attribute.name), attribute.values.into(), attribute.description.into()]
    });
    Table { head: &["attribute", "values", "meaning"], rows: rows.collect() }
}

/// Returns the table of events that a figure sends to its host page.
pub fn events_table() -> Table {
    let rows = EVENTS.iter().map(|event| {
        let delivery = match event.delivery {
            EventDelivery::MessageAndEvent => "message, event",
            EventDelivery::MessageOnly => "message",
        };
        vec![
            format!("`{}`", event.name),
            delivery.into(),
            event.data.into(),
            event.description.into(),
        ]
    });
    Table { head: &["name", "sent as", "data", "meaning"], rows: rows.collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_key_is_in_exactly_one_group() {
        let mut grouped: Vec<&str> = KEY_GROUPS.iter().flat_map(|it| it.keys.split(' ')).collect();
        let mut all: Vec<&str> = KEYS.iter().map(|key| key.name).chain([schema::COMPARE]).collect();
        grouped.sort_unstable();
        all.sort_unstable();
        assert_eq!(grouped, all);
    }

    #[test]
    fn table_has_same_cells_in_markdown_and_html() {
        let rows = vec![vec!["`a`".into(), "1 < `2,3`".into()], vec!["`b`".into(), String::new()]];
        let table = Table { head: &["key", "values"], rows };
        assert_eq!(
            table.markdown(),
            "| key | values |\n| --- | --- |\n| `a` | 1 < `2,3` |\n| `b` |  |\n"
        );
        assert_eq!(
            table.to_string(),
            "<div class=\"wrap\" tabindex=\"0\" role=\"region\" aria-label=\"Reference by key\">\n\
             <table class=\"reference\">\n\
             <thead><tr><th scope=\"col\">key</th><th scope=\"col\">values</th></tr></thead>\n\
             <tbody>\n\
             <tr><th scope=\"row\"><code>a</code></th>\
             <td data-column=\"values\">1 &#60; <code>2,<wbr>3</code></td></tr>\n\
             <tr><th scope=\"row\"><code>b</code></th><td></td></tr>\n</tbody>\n</table>\n</div>"
        );
    }
}
