//! Tests of `src/site`.

mod article;
mod conformance;
mod embedding;
mod generated;
mod incidents;
mod metrics;

use std::path::Path;
use std::sync::LazyLock;

/// How the templates escape an ampersand.
const AMPERSAND: &str = "&#38;";

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// A generated file, made anew.
fn generated(name: &str) -> String {
    static FILES: LazyLock<Vec<(String, String)>> = LazyLock::new(|| {
        lock_simulator::site::generated_files(root()).expect("the files can be made")
    });
    FILES.iter().find(|(path, _)| path.ends_with(name)).expect("there is such a file").1.clone()
}

/// The queries of the links in some HTML.
fn links(html: &str) -> Vec<String> {
    let parts = ["href=\"?", "href=\"./?"].map(|start| html.split(start).skip(1));
    let links = parts.into_iter().flatten().filter_map(|part| part.split_once('"'));
    links.map(|(query, _)| html_escape::decode_html_entities(query).into()).collect()
}
