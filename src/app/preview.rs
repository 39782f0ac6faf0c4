//! Shows a preview of the run of the page or a figure while the components are still loading.
//!
//! The preview paints into the prerendered HTML without Leptos. The components replace that HTML
//! instead of hydrating it, because a URL can ask for any other run.

use locksim_model::StorageCheckKind;
use locksim_params::{Query, ResolvedQuery, schema};
use locksim_view::diagram::{HandleKind, Placement, Scene, SceneSpec, Theme};
use locksim_view::embed::{figure_sentence, other_settings};
use locksim_view::text::{Verdict, fencing_note, premise, run_summary};
use wasm_bindgen::JsCast as _;
use web_sys::Element;

use crate::app::browser::canvas::paint;
use crate::app::browser::{self, find};
use crate::app::state::mode::Disclosure;

/// Renders the summary, diagram and verdict, and returns whether it succeeded. There is no preview
/// for long runs, quizzes, exercises, presentations, or URLs with a playback position.
pub fn preview() -> bool {
    let figure = find("#simulator").and_then(|root| root.get_attribute("data-figure"));
    let placement = if figure.is_some() { Placement::Embedded } else { Placement::Page };
    let query = Query::parse(&figure.unwrap_or_else(browser::query_string)).0;
    let view = query.view;
    let is_static_view =
        view.quiz.is_none() && view.time.is_zero() && !view.present && view.exercise == 0;
    is_static_view && render_preview(&query, placement).is_some()
}

fn render_preview(query: &ResolvedQuery, placement: Placement) -> Option<()> {
    let stage = find("#simulator .diagram")?;
    let width = f64::from(stage.client_width());
    let scene = Scene::try_quick(SceneSpec::of(query), placement).filter(|_| width > 0.0)?;
    let is_figure = placement == Placement::Embedded;
    let handles: &[_] = if is_figure || scene.run.is_client_view { &[] } else { &HandleKind::ALL };
    let diagram = scene.marked_diagram(handles, width);

    if scene.run.is_client_view {
        find(":root")?
            .set_attribute("data-disclosure", Disclosure::ClientView.attribute()?)
            .ok()?;
    }
    let canvas = stage.owner_document()?.create_element("canvas").ok()?;
    canvas.set_attribute("role", "img").ok()?;
    canvas.set_attribute("aria-label", &format!("Timeline. {}", scene.title())).ok()?;
    let theme = if browser::is_dark() { Theme::Dark } else { Theme::Light };
    let ratio = web_sys::window()?.device_pixel_ratio();
    paint(canvas.unchecked_ref(), (diagram.width, diagram.height), &diagram.shapes, theme, ratio);
    stage.replace_children_with_node_1(&canvas);

    if is_figure {
        render_figure_sentence(query, &scene)?;
    } else {
        find("#simulator .intro")?.set_text_content(Some(&premise(scene.run.setup())));
        find("#simulator .sentence")?.set_text_content(Some(&run_summary(&scene.run)));
    }
    find("#simulator .cap")?.set_text_content(Some(&scene.title()));
    render_reason(&scene.verdict)?;
    let strip = find("#simulator .strip")?;
    match scene.tone() {
        Some(tone) => strip.set_attribute("data-tone", tone.name()).ok(),
        None => strip.remove_attribute("data-tone").ok(),
    }
}

/// Writes the sentence as plain text, and sets up the Fencing switch.
fn render_figure_sentence(query: &ResolvedQuery, scene: &Scene) -> Option<()> {
    let (sentence, controls) = (find("#simulator .sentence")?, query.view.controls);
    sentence.set_text_content(Some(&figure_sentence(&scene.run, controls)));
    append(&sentence, "small", &other_settings(query))?;
    let has_switch = controls.offers(schema::STORAGE.name) && !scene.run.is_client_view;
    let params = query.run().params();
    find(".fencing > span")?.set_text_content(Some(&fencing_note(params)));
    for (selector, attribute, is_set) in [
        (".fencing", "hidden", !has_switch),
        (".fencing input", "checked", params.storage == StorageCheckKind::Fencing),
        (".fencing input", "disabled", !scene.run.setup().profile().has_tokens),
    ] {
        find(selector)?.toggle_attribute_with_force(attribute, is_set).ok()?;
    }
    Some(())
}

/// Writes the steps and the notes as the components do.
fn render_reason(verdict: &Verdict) -> Option<()> {
    if verdict.steps.is_empty() {
        find("#simulator .explanation")?.set_text_content(Some(&verdict.reason()));
        return Some(());
    }
    let reason = find("#simulator .reason")?;
    reason.set_text_content(None);
    let list = append(&reason, "ol", "")?;
    for (number, step) in (1_usize..).zip(&verdict.steps) {
        let button = append(&append(&list, "li", "")?, "button", &step.text)?;
        button.set_attribute("data-id", &format!("step-{number}")).ok()?;
    }
    if !verdict.notes.is_empty() {
        append(&reason, "p", &verdict.notes.join(" "))?;
    }
    Some(())
}

fn append(parent: &Element, tag: &str, text: &str) -> Option<Element> {
    let child = parent.owner_document()?.create_element(tag).ok()?;
    child.set_text_content(Some(text));
    parent.append_child(&child).ok().map(|_| child)
}
