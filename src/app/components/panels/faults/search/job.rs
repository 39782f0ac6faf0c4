//! Runs the fault search in time slices, for as long as its run and its bounds stay the same.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use locksim_analysis::editor::with_short_times;
use locksim_model::search::{Bounds, Search};
use locksim_params::Resolved;
use locksim_view::diagram::Placement;
use locksim_view::text::search::SearchSummary;

use crate::app::browser;
use crate::app::context::{use_navigator, use_panels, use_url};
use crate::app::controllers::navigator::Navigator;
use crate::app::effect::effect;
use crate::app::state::keyed::KeyedSignal;
use crate::app::state::panels::Panel;
use crate::app::state::url::{Change, UrlState};
use crate::app::tasks::slices::run_in_slices;

/// Who started a search.
#[derive(Clone, Copy, PartialEq)]
pub enum Requester {
    /// The URL's `ask` parameter. The linked run stays in place when the search ends.
    Url,
    /// The user, who is shown the counterexample when the search ends.
    User,
}

/// The state of a search that has been started.
#[derive(Clone)]
pub enum SearchState {
    Running(Requester),
    Stopped(Arc<SearchReport>),
    Done(Arc<SearchReport>),
}

/// What a search has found so far.
pub struct SearchReport {
    /// The run to which the search added faults.
    pub searched: Resolved,
    /// The number of runs that the search has explored.
    pub runs: u64,
    pub summary: SearchSummary,
}

impl SearchReport {
    /// Returns the counterexample, unless that is the searched run itself.
    pub fn other_run(&self) -> Option<Resolved> {
        self.summary.counterexample.filter(|found| *found != self.searched)
    }
}

/// The fault search for the current run and bounds. Changing either ends it and discards its result.
#[derive(Clone, Copy)]
pub struct SearchJob {
    url: UrlState,
    navigator: Navigator,
    bounds: ReadSignal<Bounds>,
    state: KeyedSignal<(Resolved, Bounds), SearchState>,
    /// The last report. Looking at its counterexample does not count as changing the run.
    last_report: RwSignal<Option<Arc<SearchReport>>>,
    /// The working memory of the search, from which a stopped search resumes.
    search: StoredValue<Option<Search>, LocalStorage>,
    progress: RwSignal<f64>,
}

impl SearchJob {
    /// Creates an idle job for the run in the Leptos context.
    pub fn new(bounds: ReadSignal<Bounds>) -> SearchJob {
        let url = use_url();
        let panels = use_panels();

        let last_report = RwSignal::new(None::<Arc<SearchReport>>);
        let searched_run = move || {
            let shown = url.run();
            let origin = last_report.get().filter(|report| report.other_run() == Some(shown));
            origin.map_or(shown, |report| report.searched)
        };
        let job = SearchJob {
            url,
            navigator: use_navigator(),
            bounds,
            state: KeyedSignal::new(move || (searched_run(), bounds.get())),
            last_report,
            search: StoredValue::new_local(None),
            progress: RwSignal::new(0.0),
        };

        // Each run of this effect cancels the slices that the previous one has scheduled.
        effect(move || match job.state() {
            // Closing the panel suspends the search.
            Some(SearchState::Running(requester)) if panels.is_open(Panel::Faults) => {
                job.advance(requester);
            }
            Some(_) => {}
            None => job.search.set_value(None),
        });
        job
    }

    /// Returns the state of the search, or `None` if none was started for this run and these bounds.
    pub fn state(self) -> Option<SearchState> {
        self.state.get()
    }

    pub fn is_running(self) -> bool {
        matches!(self.state(), Some(SearchState::Running(_)))
    }

    /// Returns the progress of the running search, from 0 to 1.
    pub fn progress(self) -> f64 {
        self.progress.get()
    }

    /// Starts searching the run that is shown, or resumes its search.
    pub fn start(self, requester: Requester) {
        // If a counterexample is shown, it becomes the run to search.
        self.last_report.set(None);
        if untrack(|| self.state()).is_none() {
            let space = self.url.query_untracked().run().search_space(self.bounds.get_untracked());
            self.search.set_value(Some(Search::from_space(space)));
            self.progress.set(0.0);
        }
        self.state.set(SearchState::Running(requester));
    }

    /// Stops the running search, and keeps its preliminary result.
    pub fn stop(self) {
        if let Some(report) = self.record_report() {
            self.state.set(SearchState::Stopped(report));
        }
    }

    /// Advances the search until it is done or the current reactive owner is cleaned up.
    fn advance(self, requester: Requester) {
        run_in_slices(
            Duration::ZERO,
            self.search,
            |search, steps| {
                search.write_value().as_mut().is_some_and(|search| search.advance(steps))
            },
            move |search, is_done| {
                if is_done {
                    self.finish(requester);
                } else if let Some(search) = &*search.read_value() {
                    self.progress.set(search.progress().fraction);
                }
            },
        );
    }

    fn finish(self, requester: Requester) {
        let Some(report) = self.record_report() else { return };
        self.state.set(SearchState::Done(Arc::clone(&report)));
        if requester == Requester::User {
            self.present(&report);
        }
    }

    /// Summarizes the running search, and remembers the summary as the last report.
    fn record_report(self) -> Option<Arc<SearchReport>> {
        let result = self.search.read_value().as_ref()?.result();
        let searched = *self.url.query_untracked().run();
        let bounds = self.bounds.get_untracked();
        let result =
            with_short_times(result, searched.search_space(bounds).base(), bounds.property);
        let summary = SearchSummary::new(&searched, bounds, &result);
        let report = Arc::new(SearchReport { searched, runs: result.runs, summary });
        self.last_report.set(Some(Arc::clone(&report)));
        Some(report)
    }

    /// Shows the counterexample in the timeline, if there is one, and scrolls the result into view.
    fn present(self, report: &SearchReport) {
        if let Some(found) = report.other_run()
            && !found.has_setup(report.searched.setup())
        {
            self.navigator.edit(Change::Step, |params| *params = *found.params());
        }
        // An embedded figure must not scroll its host page.
        if self.url.place() == Placement::Page {
            request_animation_frame(|| browser::scroll_into_view(".search-result"));
        }
    }
}
