//! Generates the site's static content: the prerendered first screen, the article, the other pages
//! and the images. The output is checked in so that Trunk alone can build the site. Run `cargo
//! xtask codegen` to update it.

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
mod seeded_runs;
mod social;
mod symptoms;

use std::path::Path;
use std::{fs, io};

pub use conformance::{conformance_page, conformance_summary, format_range, format_seconds};
pub use contract::{ATTRIBUTES, EVENTS};
pub use documents::updated_documents;
pub use guide::guide;
pub use incidents::{INCIDENTS, Incident, Reference, ReportKind};
use leptos::prelude::Owner;
use locksim_params::Query;
use locksim_view::diagram::{Placement, Scene, Theme, svg_file, titled_diagram};
pub use presets::{preset_files, presets};
pub use reference::{KEY_GROUPS, Table};
use render::render;
pub use social::bitmaps;
pub use symptoms::{Fix, SYMPTOMS, Symptom};

use crate::app;

/// Returns the repository-relative path and the content of every generated text file. `root` is the
/// repository root.
///
/// # Errors
///
/// Returns an error if the recorded results in `crates/conformance` cannot be read.
pub fn generated_files(root: &Path) -> io::Result<Vec<(String, String)>> {
    let cases: Vec<_> =
        serde_json::from_slice(&fs::read(root.join("crates/conformance/clients.json"))?)?;
    let campaigns: Vec<_> =
        serde_json::from_slice(&fs::read(root.join("crates/conformance/campaigns.json"))?)?;
    let figures = article::Figures::default();
    let first_step = Owner::new().with(app::prerender_lesson);
    let pages = [
        ("learn", render(&article::LessonPage { first_step, figures: &figures })),
        ("first-screen", Owner::new().with(app::prerender_simulator)),
        ("table", Owner::new().with(app::prerender_service_table)),
        ("header", render(&layout::header("./"))),
        ("footer", render(&layout::footer_with_theme_picker())),
        ("check", render(&layout::CheckPage)),
        ("exercises", render(&layout::ExercisesPage)),
        ("404", render(&layout::NotFoundPage)),
        ("conformance", conformance_page(&cases, &campaigns)),
        ("conformance-summary", conformance_summary(&cases)),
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
        .chain([("map.svg".into(), readme_map())])
        .chain([("keys.d.ts".into(), reference::TypeDeclarations.to_string())])
        .chain([("first-paint.js".into(), reference::FirstPaintScript.to_string())])
        .chain([("switches.json".into(), reference::boolean_keys_json())])
        .chain([("colors.css".into(), locksim_view::diagram::palette::style_sheet())])
        .map(|(name, text)| (format!("assets/generated/{name}"), text));
    Ok(assets
        .chain([("tests/browser/generated/random-runs.json".into(), seeded_runs::json())])
        .chain([("tests/browser/generated/figure-heights.json".into(), presets::heights_json())])
        .collect())
}

/// Returns the README's picture of the failure map.
fn readme_map() -> String {
    let (query, _) =
        Query::parse("storage=fencing&pause=4.5&pause-at=write&renew=off&check=on&work=2&map=on");
    svg_file(&titled_diagram(&Scene::of(&query, Placement::Page), &query), Theme::Light)
}
