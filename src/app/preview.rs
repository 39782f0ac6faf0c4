//! Shows a preview of the run of the page or a figure while the components are still loading.
//!
//! The preview paints into the prerendered HTML without Leptos. The components replace that HTML
//! instead of hydrating it, because a URL can ask for any other run.

use locksim_model::StorageCheckKind;
use locksim_params::{Query, Resolved, ResolvedQuery, schema};
use locksim_view::diagram::{HandleKind, Placement, Scene, SceneSpec, Theme};
use locksim_view::embed::{figure_sentence, other_settings};
use locksim_view::text::sentence::{Clause, Field, MenuOption, ending};
use locksim_view::text::{
    SWITCH_STATES, Verdict, describe_non_defaults, fencing_note, premise, run_summary,
    workload_note,
};
use wasm_bindgen::JsCast as _;
use web_sys::Element;

use crate::app::browser::canvas::paint;
use crate::app::browser::{self, find};
use crate::app::state::mode::Disclosure;
use crate::app::state::panels::Panel;
use crate::app::state::previewed;

/// Renders the summary, diagram and verdict, and returns whether it succeeded. There is no preview
/// for long runs, quizzes, exercises, presentations, or URLs with a playback position. Nor has the
/// page one if a notice would move it. [`Scene::try_preview`] says what a custom run lacks.
pub fn preview() -> bool {
    let Some(root) = find("#simulator") else { return false };
    let placement =
        if root.has_attribute("data-figure") { Placement::Embedded } else { Placement::Page };
    let (query, notices) = Query::parse(&browser::run_query_string(&root));
    let has_notice = !notices.is_empty() || query.run().params().rule_violation().is_some();
    let view = query.view;
    let is_static_view =
        view.quiz.is_none() && view.time.is_zero() && !view.present && view.exercise == 0;
    is_static_view
        && !(has_notice && placement == Placement::Page)
        && render_preview(&query, placement).is_some()
}

fn render_preview(query: &ResolvedQuery, placement: Placement) -> Option<()> {
    let container = browser::timeline_container()?;
    let spec = SceneSpec::of(query);
    let scene = Scene::try_preview(spec, placement)?;
    let is_figure = placement == Placement::Embedded;
    if !is_figure && !scene.run.is_client_view {
        browser::set_root_attribute("data-panel", Panel::opened_by(query).map(Panel::attribute));
        browser::set_root_attribute("data-map", if query.shows_map() { Some("") } else { None });
    }

    render_diagram(&container, &scene, is_figure)?;
    render_text(query, &scene, is_figure)?;
    if !scene.verdict.is_pending() {
        previewed::store(spec, placement, scene);
    }
    Some(())
}

/// Paints the timeline on a canvas, which replaces the contents of `container`.
fn render_diagram(container: &Element, scene: &Scene, is_figure: bool) -> Option<()> {
    let handles: &[_] = if is_figure || scene.run.is_client_view { &[] } else { &HandleKind::ALL };
    let mut diagram = scene.marked_diagram(handles, browser::layout_width(container)?);
    // A low window scales a tall diagram down, which makes its layout wider.
    container.set_attribute("style", &format!("--height: {}", diagram.height as i32)).ok()?;
    if let Some(width) = browser::layout_width(container).filter(|&width| width != diagram.width) {
        diagram = scene.marked_diagram(handles, width);
    }

    if scene.run.is_client_view {
        find(":root")?
            .set_attribute("data-disclosure", Disclosure::ClientView.attribute()?)
            .ok()?;
    }

    let canvas = container.owner_document()?.create_element("canvas").ok()?;
    canvas.set_attribute("role", "img").ok()?;
    canvas.set_attribute("aria-label", &format!("Timeline. {}", scene.title())).ok()?;
    let theme = if browser::is_dark() { Theme::Dark } else { Theme::Light };
    let ratio = web_sys::window()?.device_pixel_ratio() * browser::diagram_scale(container);
    paint(canvas.unchecked_ref(), (diagram.width, diagram.height), &diagram.shapes, theme, ratio);
    container.replace_children_with_node_1(&canvas);
    Some(())
}

/// Writes the text around the timeline: the sentence, the Fencing switch and the verdict.
fn render_text(query: &ResolvedQuery, scene: &Scene, is_figure: bool) -> Option<()> {
    let sentence = find("#simulator .sentence")?;
    if let Some(text) = query.view.heading.get() {
        let first = find("#simulator .settings").unwrap_or(sentence.clone());
        let heading = append(&first, "h2", text)?;
        heading.set_attribute("class", "run-heading").ok()?;
        heading.set_attribute("dir", "auto").ok()?;
        first.before_with_node_1(&heading).ok()?;
    }

    let controls = query.view.controls;
    if is_figure {
        sentence.set_text_content(Some(&figure_sentence(&scene.run, controls)));
        append(&sentence, "small", &other_settings(query))?;
    } else {
        find("#simulator .intro")?.set_text_content(Some(&premise(scene.run.setup())));
        if scene.run.is_client_view {
            sentence.set_text_content(Some(&run_summary(&scene.run)));
        } else {
            render_page_sentence(&sentence, query)?;
        }
    }

    let offers_fencing = !is_figure || controls.offers(schema::STORAGE.name);
    render_fencing(query.run(), offers_fencing && !scene.run.is_client_view)?;

    find("#simulator .cap")?.set_text_content(Some(&scene.title()));
    render_reason(&scene.verdict)?;
    let strip = find("#simulator .strip")?;
    match scene.tone() {
        Some(tone) => strip.set_attribute("data-tone", tone.name()).ok(),
        None => strip.remove_attribute("data-tone").ok(),
    }
}

/// Writes the sentence with the controls that the app will have, so that it takes the same space.
fn render_page_sentence(sentence: &Element, query: &ResolvedQuery) -> Option<()> {
    let run = query.run();
    sentence.set_text_content(None);
    for field in Field::SENTENCE {
        let Some(Clause { lead, prefix, suffix }) = field.clause(run) else { continue };
        append(sentence, "span", &lead)?;
        let words = append(sentence, "span", prefix)?;
        words.set_attribute("class", "w").ok()?;
        let control = render_control(&words, field, query)?;
        for attribute in ["data-id", "aria-label"] {
            control.set_attribute(attribute, field.label()).ok()?;
        }
        append(&words, "span", suffix)?;
    }
    append(sentence, "span", &ending(run, SWITCH_STATES))?;
    let others = if query.shows_map() { other_settings(query) } else { describe_non_defaults(run) };
    append(sentence, "small", &others)?;
    if let Some(note) = workload_note(run.params()) {
        find(".workload-note span")?.set_text_content(Some(&note));
        find(".workload-note")?.remove_attribute("hidden").ok()?;
    }
    Some(())
}

fn render_control(parent: &Element, field: Field, query: &ResolvedQuery) -> Option<Element> {
    let kind = &field.key().kind;
    let value = (field.key().get)(query);
    let Some(options) = field.options(query.run()) else {
        let input = append(parent, "input", "")?;
        input.set_attribute("type", "text").ok()?;
        let text = kind.display_text(value);
        input.set_attribute("value", &text).ok()?;
        input.set_attribute("size", &text.len().to_string()).ok()?;
        append(parent, "span", kind.unit_suffix(value))?;
        return Some(input);
    };

    let frame = append(parent, "label", "")?;
    frame.set_attribute("class", "menu").ok()?;
    let sizer = append(&frame, "span", "")?;
    let menu = append(&frame, "select", "")?;
    for MenuOption { keyword, label } in options {
        let option = append(&menu, "option", &label)?;
        option.set_attribute("value", keyword).ok()?;
        if kind.print(value) == keyword {
            option.set_attribute("selected", "").ok()?;
            sizer.set_attribute("data-label", &label).ok()?;
        }
    }
    Some(menu)
}

fn render_fencing(run: &Resolved, has_switch: bool) -> Option<()> {
    let params = run.params();
    find(".fencing > span")?.set_text_content(Some(&fencing_note(params)));
    for (selector, attribute, is_set) in [
        (".fencing", "hidden", !has_switch),
        (".fencing input", "checked", params.storage == StorageCheckKind::Fencing),
        (".fencing input", "disabled", !run.setup().profile().has_tokens),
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
        button.set_attribute("data-step", &number.to_string()).ok()?;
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
