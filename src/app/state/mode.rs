//! What the page shows. Components read the [`Mode`], and style sheets read the `data-` attributes
//! that it has on the root element. Nothing infers it from the DOM.

use leptos::prelude::*;
use locksim_params::schema;
use locksim_view::cards::has_cards;

use super::cards::CardsState;
use super::panels::{Panel, PanelState};
use super::player::PlayerState;
use super::quiz::QuizState;
use super::url::UrlState;

/// How much of the run the user may see.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Disclosure {
    /// The run with its explanation.
    Outcome,
    /// The run up to a question that the user has not answered.
    Question,
    /// The run with the feedback on the user's answer.
    Answer,
    /// Only what client A observes.
    ClientView,
}

impl Disclosure {
    /// Returns the value of the root element's `data-disclosure`, which the default does not have.
    pub fn attribute(self) -> Option<&'static str> {
        match self {
            Disclosure::Outcome => None,
            Disclosure::Question => Some("question"),
            Disclosure::Answer => Some("answer"),
            Disclosure::ClientView => Some("client-view"),
        }
    }
}

/// Whether the diagram shows one moment or the whole run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum PlaybackPhase {
    /// There is no playhead.
    WholeRun,
    /// There is a playhead, which may be paused.
    InProgress,
    /// The reader has paused client A, and the run that follows is not known yet.
    Paused,
    /// The reader is playing a run, whose future is hidden.
    Played,
}

/// What surrounds the run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum PageLayout {
    Standard,
    Slides,
    Exercise,
}

/// Whether the cards of the state view are shown.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum CardsVisibility {
    /// The run has no cards, or they would give an answer away, or a tool needs their place.
    Unavailable,
    Closed,
    Open,
}

/// What is shown, derived from the other state objects.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Mode {
    pub disclosure: Disclosure,
    pub playback: PlaybackPhase,
    pub layout: PageLayout,
    /// The panel that is visible with its title and close button.
    pub panel: Option<Panel>,
    pub shows_map: bool,
    pub cards: CardsVisibility,
    /// Whether the reader may select a machine where there is a playhead.
    pub allows_actions: bool,
    /// Whether a machine's actions take the place of the caption and the buttons.
    pub has_selection: bool,
}

impl Mode {
    /// Returns a memo of the current mode.
    pub fn derive(
        url: UrlState,
        player: PlayerState,
        quiz: QuizState,
        panels: PanelState,
        cards: CardsState,
    ) -> Memo<Mode> {
        Memo::new(move |_| {
            let query = url.query();
            let player = player.get();
            let disclosure = match (quiz.question(), quiz.answered()) {
                _ if url.is_client_view() => Disclosure::ClientView,
                (None, _) => Disclosure::Outcome,
                (Some(_), None) => Disclosure::Question,
                (Some(_), Some(_)) => Disclosure::Answer,
            };
            let playback = match player.elapsed() {
                _ if player.is_played() => PlaybackPhase::Played,
                _ if player.is_live() => PlaybackPhase::Paused,
                Some(_) => PlaybackPhase::InProgress,
                None => PlaybackPhase::WholeRun,
            };
            let layout = match query.view.exercise {
                1.. => PageLayout::Exercise,
                0 if url.is_presenting() => PageLayout::Slides,
                0 => PageLayout::Standard,
            };
            let mode = Mode {
                disclosure,
                playback,
                layout,
                panel: None,
                shows_map: query.shows_map(),
                cards: CardsVisibility::Unavailable,
                allows_actions: false,
                has_selection: player.selection().is_some(),
            };

            let is_offered = |panel: &Panel| {
                url.offers("tools") || (*panel == Panel::Faults && url.offers(schema::FAULTS.name))
            };
            let allows_panel = layout == PageLayout::Standard && !mode.is_guessing();
            let panel = panels.current().filter(|panel| allows_panel && is_offered(panel));

            let has_place = url.has_state_view()
                && layout != PageLayout::Exercise
                && panel.is_none()
                && !mode.shows_map;
            let is_covered = query.compared().is_none() && has_cards(query.run().setup());
            let cards = if !has_place || !is_covered || mode.is_guessing() {
                CardsVisibility::Unavailable
            } else if cards.is_open() {
                CardsVisibility::Open
            } else {
                CardsVisibility::Closed
            };
            // An exercise has its own faults, and the tools that are left out are about the run in the URL.
            let allows_actions = url.offers("act")
                && layout != PageLayout::Exercise
                && query.compared().is_none()
                && !mode.shows_map
                && !mode.is_guessing();
            Mode { panel, cards, allows_actions, ..mode }
        })
    }

    /// Returns whether a question awaits its answer, which locks the settings.
    pub fn is_asking(self) -> bool {
        self.disclosure == Disclosure::Question
    }

    /// Returns whether a question or its feedback takes the place of the explanation.
    pub fn is_quiz(self) -> bool {
        matches!(self.disclosure, Disclosure::Question | Disclosure::Answer)
    }

    pub fn is_client_view(self) -> bool {
        self.disclosure == Disclosure::ClientView
    }

    /// Returns whether the user is to guess what happens, which the tools and the cards would tell.
    pub fn is_guessing(self) -> bool {
        self.is_asking() || self.is_client_view()
    }

    pub fn is_live(self) -> bool {
        matches!(self.playback, PlaybackPhase::Paused | PlaybackPhase::Played)
    }

    /// Returns whether the main button has started a live pause.
    pub fn is_paused(self) -> bool {
        self.playback == PlaybackPhase::Paused
    }

    /// Returns whether nothing on the page may reveal how the run ends.
    pub fn hides_outcome(self) -> bool {
        self.is_guessing() || self.is_live()
    }

    pub fn is_in_playback(self) -> bool {
        self.playback != PlaybackPhase::WholeRun
    }

    pub fn shows_cards(self) -> bool {
        self.cards == CardsVisibility::Open
    }

    pub fn is_presenting(self) -> bool {
        self.layout == PageLayout::Slides
    }

    /// Returns the name and value of each attribute of the root element. A default has no
    /// attribute, so that the static HTML needs none.
    pub fn attributes(self) -> [(&'static str, Option<&'static str>); 7] {
        let layout = match self.layout {
            PageLayout::Standard => None,
            PageLayout::Slides => Some("slides"),
            PageLayout::Exercise => Some("exercise"),
        };
        let live = match self.playback {
            PlaybackPhase::WholeRun | PlaybackPhase::InProgress => None,
            PlaybackPhase::Paused => Some("paused"),
            PlaybackPhase::Played => Some("played"),
        };
        [
            ("data-disclosure", self.disclosure.attribute()),
            ("data-playback", self.is_in_playback().then_some("in-progress")),
            ("data-live", live),
            ("data-layout", layout),
            ("data-panel", self.panel.map(Panel::attribute)),
            ("data-map", self.shows_map.then_some("")),
            ("data-cards", self.shows_cards().then_some("")),
        ]
    }
}
