//! What follows from the link of a page.

use std::sync::Arc;

use leptos::prelude::*;
use locksim_analysis::Run;
use locksim_params::{Controls, Inquiry, Query};
use locksim_view::course::Position;
use locksim_view::diagram::{Place, Scene};

use super::Panel;
use crate::app::shared::requests::FollowUpTo;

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

/// The run whose follow-up a page needs: for its next button, or while an end is pulled.
pub fn wanted_follow_up(
    query: &Query,
    place: Place,
    is_stop: bool,
    is_held: bool,
) -> Option<FollowUpTo> {
    let has_button =
        place != Place::Beside && query.view.exercise == 0 && !is_stop && !is_fixed(query, place);
    ((has_button || is_held) && !query.view.is_veiled()).then(|| FollowUpTo(query.params.settled()))
}

/// Whether the author of a figure lets readers change nothing.
pub fn is_fixed(query: &Query, place: Place) -> bool {
    place == Place::Embedded && query.view.controls == Controls::NONE
}
