//! The first picture of each usual figure, as HTML.

use leptos::prelude::*;

use super::presets::presets;
use crate::app::Figure;
use crate::link::Query;
use crate::link::{Quiz, Subject};
use crate::show::{Place, Scene, image};

/// The width of a picture, in pixels.
const WIDTH: f64 = 720.0;

/// The files for each usual run, as names and contents: its picture, and its figure without a
/// question and with each of them.
pub fn files_of_presets() -> impl Iterator<Item = (String, String)> {
    presets().into_iter().flat_map(|(name, preset)| {
        let scene = Scene { place: Place::Embedded, ..Scene::new(preset.setup(), None) };
        let picture = (format!("pictures/{name}.svg"), image(&scene.still(WIDTH), &scene.spoken()));
        let still = move |question: Option<Subject>| {
            let mut query = preset;
            query.view.quiz = question.map(|subject| Quiz { subject, at: None });
            let ending = question.map(|subject| ["-", subject.word()].concat()).unwrap_or_default();
            (format!("stills/{name}{ending}.html"), still_figure(&query))
        };
        let questions = [None].into_iter().chain(Subject::ALL.iter().copied().map(Some));
        [picture].into_iter().chain(questions.map(still).collect::<Vec<_>>())
    })
}

/// A figure as HTML.
fn still_figure(query: &Query) -> String {
    let query = query.print();
    Owner::new().with(|| view! { <Figure query /> }.to_html())
}
