//! Tests that the scripts, the embedding guide and the docs agree on how embedded figures work.

use std::collections::BTreeSet;

use lock_simulator::site::{ATTRIBUTES, EVENTS, guide};
use locksim_params::KEYS;
use locksim_params::schema::COMPARE;

const REFERENCE: [&str; 2] =
    [include_str!("../../../docs/links.md"), include_str!("../../../docs/embedding.md")];
/// The custom element's script and the figure page's script.
const SCRIPTS: [&str; 2] = [
    include_str!("../../../assets/package/element.js"),
    include_str!("../../../assets/v1/figure.js"),
];

/// Returns the text between `start`, which must occur exactly once, and the next `end`.
fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    let [_, rest] = text.split(start).collect::<Vec<_>>()[..] else {
        panic!("{start} should occur exactly once")
    };
    rest.split(end).next().unwrap_or_default()
}

#[test]
fn guide_and_docs_cover_every_parameter_attribute_and_event() {
    let keys = KEYS.iter().map(|key| key.name).chain([COMPARE]);
    let attributes = ATTRIBUTES.iter().map(|attribute| attribute.name);
    let events = EVENTS.iter().map(|event| event.name);
    let guide = guide();
    for name in keys.chain(attributes).chain(events) {
        let is_documented = REFERENCE.iter().any(|text| text.contains(&format!("`{name}`")));
        assert!(is_documented, "{name}");
        assert!(guide.contains(&format!("<code translate=\"no\">{name}</code>")), "{name}");
    }
}

#[test]
fn scripts_and_guide_use_same_events_and_attributes() {
    let [element, figure] = SCRIPTS;
    let names: BTreeSet<&str> =
        EVENTS.iter().map(|event| event.name.trim_start_matches("lock-simulator:")).collect();
    let handled = between(element, "/^lock-simulator:(", ")$/").split('|');
    assert_eq!(handled.collect::<BTreeSet<_>>(), names);
    let emitted = figure.split(" notify(\"").skip(1).filter_map(|call| call.split('"').next());
    // These messages are internal to the element and its frame.
    let emitted = emitted.filter(|name| !["hello", "key", "preview"].contains(name));
    assert_eq!(emitted.collect::<BTreeSet<_>>(), names);
    let types = include_str!("../../../assets/package/index.d.ts");
    for name in names.iter().filter(|&&name| name != "height") {
        assert!(types.contains(&format!("\"lock-simulator:{name}\"")), "{name}");
    }
    for attribute in ATTRIBUTES {
        let name = attribute.name;
        let reads = [format!("this.getAttribute(\"{name}\")"), format!("this.{name} ")];
        assert!(reads.iter().any(|read| element.contains(read)), "{name}");
    }
}

#[test]
fn scripting_example_has_no_blank_lines() {
    let html = include_str!("../../../src/site/templates/scripting-example.html");
    let script = include_str!("../../../assets/guide/scripting.js");
    // In Markdown, a blank line would end the HTML block.
    assert!(![html, script].concat().contains("\n\n"));
}

#[test]
fn guide_has_no_empty_code_elements() {
    assert!(!guide().contains("\"></code>"));
}
