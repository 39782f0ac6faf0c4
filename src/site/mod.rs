//! Makes the files that are there before the program runs: the first screen, the article, the pages
//! beside the simulator's, and pictures. They are in the repository, so that Trunk alone can build the
//! page. `cargo xtask codegen` writes them.

mod article;

mod conformance;
mod contract;
mod documents;
mod guide;
mod incidents;
mod layout;
mod presets;
mod reference;
mod render;
mod social;
mod symptoms;

use std::path::Path;
use std::{fs, io};

pub use conformance::{conformance_page, conformance_summary};
pub use contract::{ATTRIBUTES, EVENTS};
pub use documents::updated_documents;
pub use guide::guide;
pub use incidents::{INCIDENTS, Incident, Reference, ReportKind};
use leptos::prelude::Owner;
use locksim_analysis::Run;
use locksim_params::Query;
use locksim_view::text::{format_instant, nowrap_duration, step_log};
pub use presets::{preset_files, presets};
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
pub fn generated_files(root: &Path) -> io::Result<Vec<(String, String)>> {
    let results = serde_json::from_slice(&fs::read(root.join("crates/conformance/results.json"))?)?;
    let cases: Vec<_> =
        serde_json::from_slice(&fs::read(root.join("crates/conformance/clients.json"))?)?;
    let figures = article::Figures::default();
    let pages = [
        ("article", render(&article::Article { figures: &figures })),
        ("first-screen", Owner::new().with(app::prerender_simulator)),
        ("table", Owner::new().with(app::prerender_service_table)),
        ("header", render(&layout::header("./"))),
        ("footer", render(&layout::Footer { has_theme_picker: true })),
        ("check", render(&layout::CheckPage)),
        ("exercises", render(&layout::ExercisesPage)),
        ("404", render(&layout::NotFoundPage)),
        ("conformance", conformance_page(&results, &cases)),
        ("tried", conformance_summary(&results, &cases)),
        (
            "incidents",
            render(&symptoms::SymptomsPage { recorded_cases: &cases, figures: &figures }),
        ),
        ("embedding", guide()),
    ];
    let assets = pages
        .into_iter()
        .map(|(name, html)| (format!("{name}.html"), html + "\n"))
        .chain(figures.into_files())
        .chain([("keys.d.ts".into(), reference::TypeDeclarations.to_string())])
        .chain([("switches.json".into(), reference::boolean_keys_json())])
        .chain([("colours.css".into(), locksim_view::diagram::palette::style_sheet())])
        .map(|(name, text)| (format!("assets/generated/{name}"), text));
    Ok(assets
        .chain([("tests/browser/generated/runs-of-chance.json".into(), seeded_runs_json())])
        .collect())
}

/// The steps of runs with many random values. A browser test compares them with what the page
/// shows, so a link gives the same run in both.
fn seeded_runs_json() -> String {
    let links = [
        "service=redlock&lease=2&work=1&clients=5&jitter=30&seed=7",
        "service=redis&scenario=delay&clients=4&latency=3.5&jitter=60.25&seed=4294967295",
        "service=zookeeper&scenario=overrun&clients=3&jitter=400&seed=1",
    ];
    let runs = links.map(|link| {
        let lines = step_log(&Run::of(Query::parse(link).0.run()));
        let steps = lines
            .iter()
            .map(|line| format!("{}{}", nowrap_duration(&format_instant(line.at)), line.text));
        json!({ "link": link, "steps": steps.collect::<Vec<String>>() })
    });
    format!("{:#}\n", json!(runs))
}
