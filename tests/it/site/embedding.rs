//! The scripts, the guide and the documents agree about embedded figures.

use std::collections::BTreeSet;

use lock_simulator::site::{ATTRIBUTES, EVENTS, guide};
use locksim_params::KEYS;
use locksim_params::schema::COMPARE;
use locksim_view::diagram::embed::figure_height;

const REFERENCE: [&str; 2] =
    [include_str!("../../../docs/links.md"), include_str!("../../../docs/embedding.md")];
/// The script of the custom element, and that of the figure's page.
const SCRIPTS: [&str; 2] = [
    include_str!("../../../assets/package/element.js"),
    include_str!("../../../assets/v1/figure.js"),
];

/// The text between two others, of which the first occurs once.
fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    let [_, rest] = text.split(start).collect::<Vec<_>>()[..] else { panic!("{start} once") };
    rest.split(end).next().unwrap_or_default()
}

#[test]
fn the_guide_and_the_documents_name_every_key_attribute_and_event() {
    let keys = KEYS.iter().map(|key| key.name).chain([COMPARE]);
    let attributes = ATTRIBUTES.iter().map(|attribute| attribute.name);
    let events = EVENTS.iter().map(|event| event.name);
    let guide = guide();
    for name in keys.chain(attributes).chain(events) {
        let is_there = REFERENCE.iter().any(|text| text.contains(&format!("`{name}`")));
        assert!(is_there, "{name}");
        assert!(guide.contains(&format!("<code>{name}</code>")), "{name}");
    }
}

#[test]
fn figure_element_and_guide_speak_of_the_same_events() {
    let [element, figure] = SCRIPTS;
    let words: BTreeSet<&str> =
        EVENTS.iter().map(|event| event.name.trim_start_matches("lock-simulator:")).collect();
    let heard = between(element, "/^lock-simulator:(", ")$/").split('|');
    assert_eq!(heard.collect::<BTreeSet<_>>(), words);
    let told = figure.split(" tell(\"").skip(1).filter_map(|call| call.split('"').next());
    // These are between the element and its frame only.
    let told = told.filter(|word| !["hello", "key"].contains(word));
    assert_eq!(told.collect::<BTreeSet<_>>(), words);
    let types = include_str!("../../../assets/package/index.d.ts");
    for word in words.iter().filter(|&&word| word != "height") {
        assert!(types.contains(&format!("\"lock-simulator:{word}\"")), "{word}");
    }
    for attribute in ATTRIBUTES {
        let name = attribute.name;
        let taken = [format!("this.getAttribute(\"{name}\")"), format!("this.{name} ")];
        assert!(taken.iter().any(|taken| element.contains(taken)), "{name}");
    }
}

#[test]
fn a_usual_run_is_420_px_high_unless_five_servers_need_lanes_or_its_sentence_another_line() {
    for (name, preset) in lock_simulator::site::presets() {
        let has_lanes = ["redlock-clock-jump-any", "redlock-failover-any"].contains(&name.as_str());
        let has_line = !locksim_view::text::describe_non_defaults(preset.run()).is_empty();
        let wanted = match (has_lanes, has_line) {
            (true, _) => 500..=500,
            (false, true) => 440..=450,
            (false, false) => 420..=420,
        };
        assert!(wanted.contains(&figure_height(&preset)), "{name}: {}", figure_height(&preset));
    }
}
