//! The reference tables, in Markdown for `docs` and in HTML for the guide.

use askama::Template;
use locksim_params::{KEYS, PageKeys, ValueKind, schema};
use locksim_view::course::LessonQuery;
use serde_json::json;

use super::contract::{ATTRIBUTES, EVENTS, EventDelivery};

/// The TypeScript declarations of the custom element's attributes.
#[derive(Template)]
#[template(path = "keys.d.ts", escape = "none")]
pub struct TypeDeclarations;

/// The script that runs before the first paint of the simulator and the lesson.
#[derive(Template)]
#[template(path = "first-paint.js", escape = "none")]
pub struct FirstPaintScript;

/// Returns a JSON object with the keys that make each of those pages differ from its static HTML.
fn content_keys_json() -> String {
    let names = |keys: PageKeys| keys.content_keys().collect::<Vec<&str>>();
    json!({ "simulator": names(PageKeys::of_run()), "lesson": names(LessonQuery::keys()) })
        .to_string()
}

/// Returns the greatest valid value of `t`, in seconds.
fn max_time_seconds() -> String {
    match &schema::TIME.kind {
        ValueKind::Seconds(range) => range.end().to_string(),
        _ => unreachable!("`t` is a duration in seconds"),
    }
}

/// Returns a JSON array of the URL parameters that accept the value `on`. The custom element treats
/// them as boolean attributes.
pub fn boolean_keys_json() -> String {
    let keys = KEYS.iter().filter(|key| !key.kind.is_text() && key.kind.parse("on").is_some());
    let names: Vec<&str> = keys.map(|key| key.name).chain([schema::FENCING_ALIAS]).collect();
    format!("{}\n", json!(names))
}

/// A reference table. In the text of its cells, backticks mark code.
#[derive(Template)]
#[template(path = "reference.html")]
pub struct Table {
    pub head: &'static [&'static str],
    pub rows: Vec<Vec<String>>,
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

/// A group of related URL parameters, which forms one section of the reference.
pub struct KeyGroup {
    title: &'static str,
    /// The names of the URL parameters, separated by spaces.
    pub keys: &'static str,
}

/// All URL parameters, grouped by topic. The most commonly used group comes first.
pub const KEY_GROUPS: [KeyGroup; 8] = [
    KeyGroup {
        title: "Common keys",
        keys: "service scenario storage lease pause work library workload",
    },
    KeyGroup {
        title: "Clients",
        keys: "clients renew interval deadline check abort fence-reads retry-work hold unlock shutdown every schedule renew-threshold using manager",
    },
    KeyGroup {
        title: "A client’s connection",
        keys: "request-timeout silence-timeout reconnect request-retries renew-retry watch-retry",
    },
    KeyGroup {
        title: "Faults and timing",
        keys: "faults pause-at outage-mode client-a starts latency jitter seed clock slew",
    },
    KeyGroup {
        title: "Service options",
        keys: "recheck tick max-session lock-delay node-check sequencer token release extend lag retry tries max-wait once worst-backoff restart nodes pool keepalive db-time",
    },
    KeyGroup {
        title: "The deployment",
        keys: "standby start-timeout cache scheduler-threads scheduled-jobs query-check user-timeout",
    },
    KeyGroup {
        title: "Display",
        keys: "heading names map compare t client-view theme controls explanation state present",
    },
    KeyGroup { title: "Questions and exercises", keys: "quiz ask exercise impossible" },
];

fn table_of_keys(groups: &[KeyGroup]) -> Table {
    let all = schema::reference_rows();
    let names = groups.iter().flat_map(|group| group.keys.split(' '));
    let rows = names.filter_map(|name| all.iter().find(|row| row[0].trim_matches('`') == name));
    Table { head: &["key", "values", "default", "meaning"], rows: rows.map(Vec::from).collect() }
}

/// Returns a single table of all URL parameters.
pub fn keys_table() -> Table {
    table_of_keys(&KEY_GROUPS)
}

/// Returns the URL parameter reference as Markdown, with a section for each group.
pub fn grouped_keys_markdown() -> String {
    let sections = KEY_GROUPS.each_ref().map(|group| {
        format!("## {}\n\n{}", group.title, table_of_keys(std::slice::from_ref(group)).markdown())
    });
    sections.join("\n")
}

/// Returns the table of custom element attributes that are not URL parameters.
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
