//! Creates the state objects and controllers for a run, and adds each to the [`Registry`].
//!
//! Call the `use_*` functions only from the body of a component, after [`provide`] has run. They
//! panic in event handlers and timers, which have no reactive owner and therefore no context.

use leptos::prelude::*;
use locksim_view::diagram::Placement;

use super::controllers::navigator::Navigator;
use super::controllers::next_step::NextStep;
use super::controllers::pauser::Pauser;
use super::controllers::playback::Playback;
use super::controllers::resizer::Resizer;
use super::controllers::scroller::Scroller;
use super::controllers::tools::Tools;
use super::state::cards::CardsState;
use super::state::drag::DragState;
use super::state::mode::Mode;
use super::state::panels::PanelState;
use super::state::player::PlayerState;
use super::state::quiz::QuizState;
use super::state::registry::{Registry, registered};
use super::state::run::RunState;
use super::state::timeline::TimelineState;
use super::state::url::UrlState;

/// Creates the state for a query string, and provides it to the current reactive owner. An inline
/// figure also calls this function, so that its state is separate from the page's.
pub fn provide(query_string: &str, placement: Placement) {
    let registry = Registry::default();
    registry.provide();
    let player = registry.add(PlayerState::new());
    let url = registry.add(UrlState::new(query_string, placement, player));
    let panels = registry.add(PanelState::new(&url.query_untracked()));
    let drag = registry.add(DragState::default());
    let quiz = registry.add(QuizState::default());
    let run = registry.add(RunState::new(url, player));
    let cards = registry.add(CardsState::default());
    let mode = registry.add(Mode::derive(url, player, quiz, panels, cards));
    registry.add(TimelineState::new(url, run, player, drag, quiz, panels, mode));
    registry.add(Scroller::new(placement));
    registry.add(Playback::from_context());
    registry.add(Navigator::from_context());
    registry.add(Resizer::from_context());
    registry.add(Pauser::from_context());
    registry.add(NextStep::from_context());
    registry.add(Tools::from_context());
    quiz.reset(url, run);
}

pub fn use_url() -> UrlState {
    registered()
}

pub fn use_mode() -> Memo<Mode> {
    registered()
}

pub fn use_run() -> RunState {
    registered()
}

pub fn use_player() -> PlayerState {
    registered()
}

pub fn use_cards() -> CardsState {
    registered()
}

pub fn use_drag() -> DragState {
    registered()
}

pub fn use_quiz() -> QuizState {
    registered()
}

pub fn use_panels() -> PanelState {
    registered()
}

pub fn use_timeline() -> TimelineState {
    registered()
}

pub fn use_playback() -> Playback {
    registered()
}

pub fn use_navigator() -> Navigator {
    registered()
}

pub fn use_pauser() -> Pauser {
    registered()
}

pub fn use_resizer() -> Resizer {
    registered()
}

pub fn use_scroller() -> Scroller {
    registered()
}

pub fn use_tools() -> Tools {
    registered()
}

pub fn use_next_step() -> NextStep {
    registered()
}
