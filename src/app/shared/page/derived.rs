//! What follows from the link of a page.

use std::sync::Arc;

use leptos::prelude::*;

use super::Panel;
use crate::analysis::Run;
use crate::course::Position;
use crate::link::{Inquiry, Query};
use crate::picture::{Place, Scene};

/// A memo that tells all who use it whenever it was computed anew, without comparing the values.
pub fn derived<T: Send + Sync + 'static>(
    work_out: impl Fn(Option<&Arc<T>>) -> T + Send + Sync + 'static,
) -> Memo<Arc<T>> {
    Memo::new_with_compare(move |before| Arc::new(work_out(before)), |_, _| true)
}

/// The panel that a link opens.
pub fn first_panel(query: &Query) -> Option<Panel> {
    match query.view.ask {
        Some(ask) if ask.inquiry == Inquiry::Search => Some(Panel::Faults),
        Some(_) | None => query.other().map(|_| Panel::Compare),
    }
}

/// The scene of a link. It is made anew only if a run changes.
pub fn scene(query: Signal<Query>, place: Memo<Place>) -> Memo<Arc<Scene>> {
    let runs = Memo::new(move |_| {
        let query = query.get();
        // The other run could give the answer to a question away.
        let other = query.other().filter(|_| query.view.quiz.is_none());
        (query.params.settled(), other.map(|other| other.params.settled()), query.view.is_veiled())
    });
    derived(move |before| {
        let ((params, other, is_veiled), place) = (runs.get(), place.get());
        match is_veiled {
            true => Scene { place, ..Scene::veiled(params) },
            false => Scene {
                other: other.map(Run::of),
                place,
                ..Scene::new(params, before.map(Arc::as_ref))
            },
        }
    })
}

/// The runs whose scale the picture shares: those of its chapter, or the run before the reader
/// changed a length. So a shorter freeze looks shorter.
pub fn peers(scene: Memo<Arc<Scene>>, stop: Memo<Option<Position>>) -> Memo<Arc<Vec<Run>>> {
    derived(move |before: Option<&Arc<Vec<Run>>>| {
        let scene = scene.get();
        if let Some(stop) = stop.get().filter(|_| !scene.run.is_veiled) {
            return stop.chapter().runs();
        }
        let kept =
            before.into_iter().flat_map(|runs| runs.iter()).find(|it| scene.keeps_scale_of(it));
        vec![kept.unwrap_or(&scene.run).clone()]
    })
}
