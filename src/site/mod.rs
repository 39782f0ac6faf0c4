//! Makes the files that are there before the program runs: the first screen, the article, the pages
//! beside the simulator's, and pictures. They are in the repository, so that Trunk alone can build the
//! page. `cargo xtask codegen` writes them.

mod article;

mod conformance;
mod contract;
mod documents;
mod frame;
mod guide;
mod incidents;
mod presets;
mod reference;
mod render;
mod social;
mod symptoms;

use std::path::Path;
use std::{fs, io};

pub use conformance::{conformance, tried};
pub use contract::{ATTRIBUTES, EVENTS};
pub use documents::documents;
pub use guide::guide;
pub use incidents::{INCIDENTS, Incident, Reference, ReportKind};
use leptos::prelude::Owner;
use locksim_analysis::Run;
use locksim_params::Query;
use locksim_view::text::{instant, log, unbroken};
pub use presets::{files_of_presets, presets};
use render::render;
use serde_json::json;
pub use social::bitmaps;
pub use symptoms::{Fix, SYMPTOMS, Symptom};

use crate::app;

/// Every generated text file: its path in the repository at `root`, and its content.
///
/// # Errors
///
/// If a record in `crates/conformance` cannot be read.
pub fn files(root: &Path) -> io::Result<Vec<(String, String)>> {
    let results = serde_json::from_slice(&fs::read(root.join("crates/conformance/results.json"))?)?;
    let cases: Vec<_> =
        serde_json::from_slice(&fs::read(root.join("crates/conformance/clients.json"))?)?;
    let figures = article::Figures::default();
    let pages = [
        ("article", render(&article::Article { figures: &figures })),
        ("first-screen", Owner::new().with(app::first_screen)),
        ("table", Owner::new().with(app::table)),
        ("header", render(&frame::header("./"))),
        ("footer", render(&frame::Footer { has_colours: true })),
        ("check", render(&frame::Check)),
        ("exercises", render(&frame::Exercises)),
        ("404", render(&frame::NotFound)),
        ("conformance", conformance(&results, &cases)),
        ("tried", tried(&results, &cases)),
        ("incidents", render(&symptoms::Symptoms { record: &cases, figures: &figures })),
        ("embedding", guide()),
    ];
    let assets = pages
        .into_iter()
        .map(|(name, html)| (format!("{name}.html"), html + "\n"))
        .chain(figures.into_files())
        .chain([("keys.d.ts".into(), reference::Types.to_string())])
        .chain([("switches.json".into(), reference::switches())])
        .chain([("colours.css".into(), locksim_view::diagram::palette::style_sheet())])
        .map(|(name, text)| (format!("assets/generated/{name}"), text));
    Ok(assets
        .chain([("tests/browser/generated/runs-of-chance.json".into(), runs_of_chance())])
        .collect())
}

/// The steps of runs with many random values. A browser test compares them with what the page
/// shows, so a link gives the same run in both.
fn runs_of_chance() -> String {
    let links = [
        "service=redlock&lease=2&work=1&clients=5&jitter=30&seed=7",
        "service=redis&scenario=delay&clients=4&latency=3.5&jitter=60.25&seed=4294967295",
        "service=zookeeper&scenario=overrun&clients=3&jitter=400&seed=1",
    ];
    let runs = links.map(|link| {
        let lines = log(&Run::of(Query::parse(link).0.run()));
        let steps =
            lines.iter().map(|line| format!("{}{}", unbroken(&instant(line.at)), line.text));
        json!({ "link": link, "steps": steps.collect::<Vec<String>>() })
    });
    format!("{:#}\n", json!(runs))
}
