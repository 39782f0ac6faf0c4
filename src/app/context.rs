//! Creates the state objects and controllers for a run, and provides each as a Leptos context.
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
use super::state::run::RunState;
use super::state::timeline::TimelineState;
use super::state::url::UrlState;

/// Creates the state for a query string, and provides it to the current reactive owner. An inline
/// figure also calls this function, so that its state is separate from the page's.
pub fn provide(query_string: &str, placement: Placement) {
    let bridge = ContextBridge(StoredValue::default());
    bridge.add(bridge);
    let player = bridge.add(PlayerState::new());
    let url = bridge.add(UrlState::new(query_string, placement, player));
    let panels = bridge.add(PanelState::new(&url.query_untracked()));
    let drag = bridge.add(DragState::default());
    let quiz = bridge.add(QuizState::default());
    let run = bridge.add(RunState::new(url, player));
    let cards = bridge.add(CardsState::default());
    let mode = bridge.add(Mode::derive(url, player, quiz, panels, cards));
    bridge.add(TimelineState::new(url, run, player, drag, quiz, panels, mode));
    bridge.add(Scroller::new(placement));
    bridge.add(Playback::from_context());
    bridge.add(Navigator::from_context());
    bridge.add(Resizer::from_context());
    bridge.add(Pauser::from_context());
    bridge.add(NextStep::from_context());
    bridge.add(Tools::from_context());
    quiz.reset(url, run);
}

/// A copy of all contexts, for passing them to a lazily loaded view. Such a view is mounted as a
/// separate reactive root, so it does not inherit them.
#[derive(Clone, Copy)]
pub struct ContextBridge(StoredValue<Vec<Box<dyn Fn() + Send + Sync>>>);

impl ContextBridge {
    /// Provides a context now, and again in every call of [`ContextBridge::provide`].
    fn add<T: Copy + Send + Sync + 'static>(self, context: T) -> T {
        provide_context(context);
        self.0.write_value().push(Box::new(move || provide_context(context)));
        context
    }

    /// Provides all contexts to the current reactive owner.
    pub fn provide(self) {
        self.0.read_value().iter().for_each(|provide| provide());
    }
}

pub fn use_url() -> UrlState {
    expect_context()
}

pub fn use_mode() -> Memo<Mode> {
    expect_context()
}

pub fn use_run() -> RunState {
    expect_context()
}

pub fn use_player() -> PlayerState {
    expect_context()
}

pub fn use_cards() -> CardsState {
    expect_context()
}

pub fn use_drag() -> DragState {
    expect_context()
}

pub fn use_quiz() -> QuizState {
    expect_context()
}

pub fn use_panels() -> PanelState {
    expect_context()
}

pub fn use_timeline() -> TimelineState {
    expect_context()
}

pub fn use_playback() -> Playback {
    expect_context()
}

pub fn use_navigator() -> Navigator {
    expect_context()
}

pub fn use_pauser() -> Pauser {
    expect_context()
}

pub fn use_resizer() -> Resizer {
    expect_context()
}

pub fn use_scroller() -> Scroller {
    expect_context()
}

pub fn use_tools() -> Tools {
    expect_context()
}

pub fn use_next_step() -> NextStep {
    expect_context()
}
