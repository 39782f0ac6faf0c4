//! Preset runs for embedded figures. Each preset is prerendered as static HTML, which is shown
//! until the user interacts with the figure.

use std::collections::BTreeMap;

use leptos::prelude::*;
use locksim_analysis::table::cells;
use locksim_model::StorageCheckKind;
use locksim_params::{Controls, Keyword, Params, Quiz, QuizSubject, ResolvedQuery};
use locksim_view::diagram::{HandleKind, Placement, Scene, svg};
use locksim_view::embed::figure_height;

use crate::app::Figure;

/// Returns a preset for each service and scenario, plus a variant with fencing tokens if the
/// service supports them. The names must match those that `assets/v1/prerendered.js` requests.
pub fn presets() -> BTreeMap<String, ResolvedQuery> {
    let with_each = |(service, scenario)| {
        [StorageCheckKind::Unchecked, StorageCheckKind::Fencing].map(|storage| Params {
            service,
            scenario,
            storage,
            ..Params::default()
        })
    };
    let named = |run: Params| {
        (
            [run.service.keyword(), run.scenario.keyword(), run.storage.keyword()].join("-"),
            run.resolve().into(),
        )
    };
    cells()
        .flat_map(with_each)
        .filter(|run| run.supports_storage_check(run.storage))
        .map(named)
        .collect()
}

/// Returns the height that the snippet of each preset reserves, as a JSON object with query strings
/// as keys. A browser test compares it with the real figures.
pub fn heights_json() -> String {
    let heights = presets().into_values().map(|preset| (preset.print(), figure_height(&preset)));
    format!("{:#}\n", serde_json::json!(heights.collect::<BTreeMap<String, u32>>()))
}

/// Returns the name and content of every prerendered file. Each preset has a figure and a slide,
/// with and without controls, and for each of the two usual quiz questions or none.
pub fn preset_files() -> impl Iterator<Item = (String, String)> {
    let with_controls = |(name, preset): (String, ResolvedQuery)| {
        let read_only = preset.edit(|query| query.view.controls = Controls::NONE);
        [(name.clone(), "readonly", read_only), (name, "editable", preset)]
    };
    presets().into_iter().flat_map(with_controls).flat_map(|(name, mode, preset)| {
        [None, Some(QuizSubject::Stored), Some(QuizSubject::Holder)].into_iter().flat_map(
            move |question| {
                let quiz = question.map(|subject| Quiz { subject, at: None });
                let preset = preset.edit(|query| query.view.quiz = quiz);
                let html = figure_html(&preset);
                let question = question.map_or("none", QuizSubject::keyword);
                [
                    (format!("{name}.{question}.{mode}.html"), html),
                    (format!("{name}-slide.{question}.{mode}.html"), slide_svg(&preset)),
                ]
            },
        )
    })
}

/// Renders a figure. As part of the iterator above, its deeply nested view type would be
/// instantiated in the calling crate, and exceed the default recursion limit there.
fn figure_html(preset: &ResolvedQuery) -> String {
    Owner::new().with(|| view! { <Figure query=preset.print() /> }.to_html())
}

/// Returns the SVG for a figure that fills a slide. `assets/v1/prerendered.js` adds the accessible label.
fn slide_svg(preset: &ResolvedQuery) -> String {
    const WIDTH: f64 = 1_256.0;
    let scene = Scene::of(preset, Placement::Embedded);
    if preset.view.quiz.is_none() && preset.view.controls != Controls::NONE {
        return svg(&scene.marked_diagram(&HandleKind::ALL, WIDTH), "");
    }
    svg(&scene.marked_or_quiz_diagram(preset.view.quiz, WIDTH), "")
}
