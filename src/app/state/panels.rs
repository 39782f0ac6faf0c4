//! Tracks which panel is open below the timeline.

use leptos::prelude::*;
use locksim_params::{AnalysisKind, Query};

/// A panel below the timeline. The variant's name is the `data-id` of its button.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Panel {
    Compare,
    Faults,
    Share,
    Options,
}

impl Panel {
    /// Returns the panel that should be open when `query` is loaded, if any.
    pub fn opened_by(query: &Query) -> Option<Panel> {
        match query.view.analysis {
            Some(request) if request.kind == AnalysisKind::Search => Some(Panel::Faults),
            Some(_) | None => query.compared_query().map(|_| Panel::Compare),
        }
    }
}

/// Tracks which panel is open. At most one panel is open at a time.
#[derive(Clone, Copy)]
pub struct PanelState(RwSignal<Option<Panel>>);

impl PanelState {
    pub fn new(query: &Query) -> PanelState {
        PanelState(RwSignal::new(Panel::opened_by(query)))
    }

    pub fn current(self) -> Option<Panel> {
        self.0.get()
    }

    pub fn is_open(self, panel: Panel) -> bool {
        self.current() == Some(panel)
    }

    pub fn open(self, panel: Panel) {
        self.0.set(Some(panel));
    }

    /// Closes `panel` if it is the open one.
    pub fn close(self, panel: Panel) {
        self.0.update(|open| *open = open.filter(|&open| open != panel));
    }

    pub fn close_all(self) {
        self.0.set(None);
    }
}
