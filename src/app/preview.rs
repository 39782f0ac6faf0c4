//! Puts the run of a link into the static HTML, while the components are still on their way.

use locksim_params::{Query, ResolvedQuery};
use locksim_view::course::Position;
use locksim_view::diagram::{Place, Runs, Scene, Shown, Theme};
use locksim_view::text::{premise, sentence};
use wasm_bindgen::JsCast as _;

use crate::app::browser::canvas::paint;
use crate::app::browser::{self, find};

/// Shows sentence, picture and verdict. Returns whether it did: a long run, and all that is not a
/// whole run at rest, wait for the components.
pub fn preview() -> bool {
    let query = Query::parse(&browser::query_string()).0;
    let view = query.view;
    let is_at_rest = view.quiz.is_none() && view.t.is_zero() && !view.present && view.exercise == 0;
    is_at_rest && show(&query).is_some()
}

fn show(query: &ResolvedQuery) -> Option<()> {
    let stage = find("#simulator .stage")?;
    let width = f64::from(stage.client_width());
    let scene = Scene::quick(Runs::of(query), Place::Page).filter(|_| width > 0.0)?;
    let peers =
        Position::of(query).filter(|_| !scene.run.is_veiled).map(|stop| stop.chapter().runs());
    let axis = scene.axis_with(&peers.unwrap_or_default(), width);
    let picture = scene.picture(Shown { has_handles: true, ..Shown::at_rest(width, &axis) });

    let canvas = stage.owner_document()?.create_element("canvas").ok()?;
    canvas.set_attribute("role", "img").ok()?;
    canvas.set_attribute("aria-label", &format!("Timeline. {}", scene.verdict.title)).ok()?;
    let theme = if browser::is_dark() { Theme::Dark } else { Theme::Light };
    let ratio = web_sys::window()?.device_pixel_ratio();
    paint(canvas.unchecked_ref(), (picture.width, picture.height), &picture.shapes, theme, ratio);
    stage.replace_children_with_node_1(&canvas);

    find("#simulator .intro")?.set_text_content(Some(&premise(scene.run.setup())));
    find("#simulator .tale")?.set_text_content(Some(&sentence(&scene.run)));
    find("#simulator .cap")?.set_text_content(Some(&scene.verdict.title));
    find("#simulator .why")?.set_text_content(Some(&scene.verdict.reason));
    find("#simulator .strip")?.set_class_name(if scene.verdict.is_bad {
        "strip bad"
    } else {
        "strip"
    });
    Some(())
}
