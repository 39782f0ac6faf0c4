//! Switches the tools of the Tools menu on and off, and moves the focus to match.

use leptos::prelude::*;
use locksim_params::{ComparisonTarget, Quiz, QuizSubject, ResolvedQuery};
use locksim_view::diagram::Placement;

use super::navigator::Navigator;
use super::scroller::Scroller;
use crate::app::browser;
use crate::app::state::mode::Mode;
use crate::app::state::panels::{Panel, PanelState};
use crate::app::state::registry::registered;
use crate::app::state::url::{Change, UrlState};

/// The media query for the windows in which the first page has its tools beside the run.
pub const TOOLS_BESIDE_RUN: &str = "(width >= 1000px)";

/// A tool that stays on until the user switches it off.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Tool {
    Panel(Panel),
    Map,
    ClientView,
    Quiz,
}

impl Tool {
    /// Returns the label of the tool's button, which is also its `data-id`.
    pub fn name(self) -> &'static str {
        match self {
            Tool::Panel(Panel::Options) => "Options",
            Tool::Panel(Panel::Faults) => "Faults",
            Tool::Panel(Panel::Compare) => "Compare",
            Tool::Map => "Failure map",
            Tool::ClientView => "Client view",
            Tool::Quiz => "Quiz",
        }
    }

    /// Returns the line that says what the tool does.
    pub fn description(self) -> &'static str {
        match self {
            Tool::Panel(Panel::Options) => "Change storage, clients and network",
            Tool::Panel(Panel::Faults) => "Add pauses, crashes and partitions",
            Tool::Panel(Panel::Compare) => "Put a second run below this one",
            Tool::Map => "See which pauses lose data",
            Tool::ClientView => "See only what client A knows",
            Tool::Quiz => "Predict how the run ends",
        }
    }
}

/// The controller behind the Tools menu, the close buttons and Escape.
#[derive(Clone, Copy)]
pub struct Tools {
    url: UrlState,
    mode: Memo<Mode>,
    panels: PanelState,
    navigator: Navigator,
    scroller: Scroller,
}

impl Tools {
    /// Creates the controller from the state in the Leptos context.
    pub fn from_context() -> Tools {
        Tools {
            url: registered(),
            mode: registered(),
            panels: registered(),
            navigator: registered(),
            scroller: registered(),
        }
    }

    /// Returns whether the tool works for the current workload.
    pub fn is_available(self, tool: Tool) -> bool {
        tool != Tool::Map || ResolvedQuery::from(self.url.run()).can_show_map()
    }

    pub fn is_on(self, tool: Tool) -> bool {
        let mode = self.mode.get();
        match tool {
            Tool::Panel(panel) => mode.panel == Some(panel),
            Tool::Map => mode.shows_map,
            Tool::ClientView => mode.is_client_view(),
            Tool::Quiz => mode.is_asking(),
        }
    }

    /// Switches a tool on. That ends a question or the client view, which any tool would give away.
    pub fn switch_on(self, tool: Tool) {
        let has_panel = matches!(tool, Tool::Panel(_) | Tool::Map);
        if has_panel && self.mode.get_untracked().hides_outcome() {
            self.navigator.edit_view(|view| {
                view.quiz = None;
                view.client_view = false;
            });
        }

        let target = match tool {
            Tool::Panel(panel) => {
                self.panels.open(panel);
                // The diagram must have its final height before the page scrolls to the panel.
                let query = self.url.query_untracked();
                if panel == Panel::Compare && query.compared().is_none() {
                    self.navigator
                        .navigate(Change::Step, ComparisonTarget::StorageCheck.apply(&query, None));
                }
                ".panel:not([hidden]) > header h2"
            }
            Tool::Map => {
                self.panels.close_all();
                self.url.update_view(|view| view.map = true);
                ".map-panel > header h2"
            }
            Tool::ClientView | Tool::Quiz => {
                self.panels.close_all();
                self.navigator.edit_view(|view| {
                    view.quiz = if tool == Tool::Quiz {
                        Some(Quiz { subject: QuizSubject::Stored, at: None })
                    } else {
                        None
                    };
                    view.client_view = tool == Tool::ClientView;
                });
                self.scroller.reveal();
                "#simulator .play"
            }
        };

        request_animation_frame(move || {
            // An embedded figure must not scroll its host page.
            browser::focus_in_place(target);
            // Only the main page has this element. Its scroll margin leaves room for the diagram.
            if has_panel && let Some(side) = browser::find(".side") {
                side.scroll_into_view();
            }
            if tool == Tool::Panel(Panel::Compare) {
                self.reveal_comparison();
            }
        });
    }

    /// Brings both runs into view, unless their panel is below them, where that would scroll it away.
    pub fn reveal_comparison(self) {
        if browser::matches_media_now(TOOLS_BESIDE_RUN) {
            self.scroller.reveal();
        }
    }

    /// Switches a tool off, and returns the focus to where it was switched on.
    pub fn switch_off(self, tool: Tool) {
        match tool {
            Tool::Panel(panel) => self.navigator.close_panel(panel),
            Tool::Map => self.url.update_view(|view| view.map = false),
            Tool::ClientView => self.navigator.edit_view(|view| view.client_view = false),
            Tool::Quiz => self.navigator.edit_view(|view| view.quiz = None),
        }
        let id = if self.url.place() == Placement::Page { "Tools" } else { tool.name() };
        request_animation_frame(move || browser::focus(&format!("[data-id='{id}']")));
    }

    /// Closes the open panel, or else switches off another tool. Returns whether any was on.
    pub fn close_topmost(self) -> bool {
        // The question of a figure is its author's, and no button would bring it back.
        let others: &[Tool] = if self.url.place() == Placement::Page {
            &[Tool::Map, Tool::ClientView, Tool::Quiz]
        } else {
            &[Tool::Map, Tool::ClientView]
        };
        let other =
            others.iter().copied().find(|&tool| self.is_on(tool) && self.url.offers("tools"));
        let open = self.mode.get().panel.map(Tool::Panel);

        let Some(tool) = open.or(other) else { return false };
        self.switch_off(tool);
        true
    }
}
