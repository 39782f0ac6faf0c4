//! Shows a preview of the run in the URL while the components are still loading.

use locksim_params::{Query, ResolvedQuery};
use locksim_view::diagram::{HandleKind, Placement, Scene, SceneSpec, Theme};
use locksim_view::text::{Verdict, premise, run_summary};
use wasm_bindgen::JsCast as _;

use crate::app::browser::canvas::paint;
use crate::app::browser::{self, find};

/// Renders the summary, diagram and verdict, and returns whether it succeeded. There is no preview
/// for long runs, quizzes, exercises, presentations, or URLs with a playback position.
pub fn preview() -> bool {
    let query = Query::parse(&browser::query_string()).0;
    let view = query.view;
    let is_static_view =
        view.quiz.is_none() && view.time.is_zero() && !view.present && view.exercise == 0;
    is_static_view && render_preview(&query).is_some()
}

fn render_preview(query: &ResolvedQuery) -> Option<()> {
    let stage = find(".workbench .diagram")?;
    let width = f64::from(stage.client_width());
    let scene = Scene::try_quick(SceneSpec::of(query), Placement::Page).filter(|_| width > 0.0)?;
    let handles: &[_] = if scene.run.is_client_view { &[] } else { &HandleKind::ALL };
    let diagram = scene.marked_diagram(handles, width);

    let canvas = stage.owner_document()?.create_element("canvas").ok()?;
    canvas.set_attribute("role", "img").ok()?;
    canvas.set_attribute("aria-label", &format!("Timeline. {}", scene.title())).ok()?;
    let theme = if browser::is_dark() { Theme::Dark } else { Theme::Light };
    let ratio = web_sys::window()?.device_pixel_ratio();
    paint(canvas.unchecked_ref(), (diagram.width, diagram.height), &diagram.shapes, theme, ratio);
    stage.replace_children_with_node_1(&canvas);

    find("#simulator .intro")?.set_text_content(Some(&premise(scene.run.setup())));
    find("#simulator .sentence")?.set_text_content(Some(&run_summary(&scene.run)));
    find("#simulator .cap")?.set_text_content(Some(&scene.title()));
    render_reason(&scene.verdict)?;
    let strip = find("#simulator .strip")?;
    match scene.tone() {
        Some(tone) => strip.set_attribute("data-tone", tone.name()).ok(),
        None => strip.remove_attribute("data-tone").ok(),
    }
}

/// Writes the steps and the notes as the components do.
fn render_reason(verdict: &Verdict) -> Option<()> {
    if verdict.steps.is_empty() {
        find("#simulator .explanation")?.set_text_content(Some(&verdict.reason()));
        return Some(());
    }
    let append = |parent: &web_sys::Element, tag: &str, text: &str| {
        let child = parent.owner_document()?.create_element(tag).ok()?;
        child.set_text_content(Some(text));
        parent.append_child(&child).ok().map(|_| child)
    };
    let reason = find("#simulator .reason")?;
    reason.set_text_content(None);
    let list = append(&reason, "ol", "")?;
    for step in &verdict.steps {
        append(&append(&list, "li", "")?, "span", &step.text)?;
    }
    if !verdict.notes.is_empty() {
        append(&reason, "p", &verdict.notes.join(" "))?;
    }
    Some(())
}
