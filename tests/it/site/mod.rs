//! Tests of `src/site`.

mod article;
mod conformance;
mod embedding;
mod generated;
mod incidents;
mod metrics;
mod presets;
mod reference;

use std::path::Path;
use std::sync::LazyLock;

/// An ampersand as the templates escape it.
const AMPERSAND: &str = "&#38;";

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Returns the freshly generated content of the file whose path ends with `name`.
fn generated(name: &str) -> String {
    static FILES: LazyLock<Vec<(String, String)>> = LazyLock::new(|| {
        lock_simulator::site::generated_files(root()).expect("generation should succeed")
    });
    FILES
        .iter()
        .find(|(path, _)| path.ends_with(name))
        .expect("the file should be generated")
        .1
        .clone()
}

/// Returns the query string of every simulator link in `html`.
fn links(html: &str) -> Vec<String> {
    let parts = ["href=\"?", "href=\"./?"].map(|start| html.split(start).skip(1));
    let links = parts.into_iter().flatten().filter_map(|part| part.split_once('"'));
    links.map(|(query, _)| html_escape::decode_html_entities(query).into()).collect()
}
