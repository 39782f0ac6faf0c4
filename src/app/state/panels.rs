//! Tracks which panel is open.

use leptos::prelude::*;
use locksim_params::Query;

/// A panel that edits the run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Panel {
    Compare,
    Faults,
    Options,
}

impl Panel {
    /// Returns the value of the root element's `data-panel`.
    pub fn attribute(self) -> &'static str {
        match self {
            Panel::Compare => "compare",
            Panel::Faults => "faults",
            Panel::Options => "options",
        }
    }

    /// Returns the panel that should be open when `query` is loaded, if any.
    pub fn opened_by(query: &Query) -> Option<Panel> {
        if query.view.search.is_some() {
            return Some(Panel::Faults);
        }
        query.compared_query().map(|_| Panel::Compare)
    }
}

/// Tracks which panel is open. At most one panel is open at a time.
#[derive(Clone, Copy)]
pub struct PanelState {
    open: RwSignal<Option<Panel>>,
    is_sharing: RwSignal<bool>,
}

impl PanelState {
    pub fn new(query: &Query) -> PanelState {
        PanelState {
            open: RwSignal::new(Panel::opened_by(query)),
            is_sharing: RwSignal::new(false),
        }
    }

    /// Returns whether the Share dialog is open, which leaves the panel behind it as it is.
    pub fn is_sharing(self) -> bool {
        self.is_sharing.get()
    }

    pub fn set_sharing(self, is_sharing: bool) {
        self.is_sharing.set(is_sharing);
    }

    pub fn current(self) -> Option<Panel> {
        self.open.get()
    }

    pub fn is_open(self, panel: Panel) -> bool {
        self.current() == Some(panel)
    }

    pub fn open(self, panel: Panel) {
        self.open.set(Some(panel));
    }

    /// Closes `panel` if it is the open one.
    pub fn close(self, panel: Panel) {
        self.open.update(|open| *open = open.filter(|&open| open != panel));
    }

    pub fn close_all(self) {
        self.open.set(None);
    }
}
