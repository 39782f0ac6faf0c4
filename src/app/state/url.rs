//! The URL query, the warnings about it, and the browser history.

use leptos::prelude::*;
use locksim_check::query::CheckQuery;
use locksim_model::{Duration, FaultList, StorageCheckKind};
use locksim_params::presets::{ChoiceTracker, UserChoice};
use locksim_params::{
    Controls, EditSequence, KEYS, Key, Notice, PageKeys, Params, Query, Resolved, ResolvedQuery,
    ViewOptions, schema,
};
use locksim_view::diagram::live::has_pause;
use locksim_view::diagram::{HandleKind, Placement};
use locksim_view::player::Input;
use locksim_view::text::unsupported_reason;
use web_sys::ScrollRestoration;

use super::player::PlayerState;
use crate::app::browser;
use crate::app::effect::effect;

/// How an edit is recorded in the browser history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Change {
    /// A single edit, which adds a history entry.
    Step,
    /// Part of a continuous change to the named URL parameter, such as a drag. Consecutive
    /// adjustments share one history entry.
    Adjustment(&'static str),
}

/// The position in the undo history.
#[derive(Clone, Copy, Default)]
pub struct HistoryPosition {
    /// The number of edits that can be undone.
    pub index: u32,
    /// The index of the newest history entry, which is greater than `index` after an undo.
    pub last: u32,
}

/// The current query and its undo history.
#[derive(Clone, Copy)]
pub struct UrlState {
    place: Placement,
    query: RwSignal<ResolvedQuery>,
    is_played: Memo<bool>,
    is_client_view: Memo<bool>,
    is_presenting: Memo<bool>,
    notices: RwSignal<Vec<String>>,
    history: RwSignal<HistoryPosition>,
    /// The owner of the live pause, which reserves a history entry and ends at any other edit.
    player: PlayerState,
    /// The URL parameter that the user is currently adjusting, if any.
    adjusting: StoredValue<Option<&'static str>>,
    /// Whether the last edit is a keystroke in a field whose value the user has yet to confirm.
    has_draft: RwSignal<bool>,
    /// Whether the query comes from an edit, and not from a link or the history.
    is_edited: StoredValue<bool>,
    previous_params: StoredValue<Option<Params>>,
    /// Keeps a compared run in sync with edits of the main run.
    chain: StoredValue<EditSequence>,
    /// Remembers which values the user set explicitly, so that presets do not overwrite them.
    picker: StoredValue<ChoiceTracker>,
}

impl UrlState {
    pub fn new(query_string: &str, place: Placement, player: PlayerState) -> UrlState {
        let (query, notices) = Query::parse(query_string);
        let query = RwSignal::new(query);
        UrlState {
            place,
            query,
            is_played: Memo::new(move |_| player.get().is_played()),
            is_client_view: Memo::new(move |_| query.get().view.is_client_view()),
            is_presenting: Memo::new(move |_| {
                let view = query.get().view;
                view.present && view.exercise == 0 && place != Placement::Embedded
            }),
            notices: RwSignal::new(notices.iter().map(ToString::to_string).collect()),
            history: RwSignal::default(),
            player,
            adjusting: StoredValue::new(None),
            has_draft: RwSignal::new(false),
            is_edited: StoredValue::new(false),
            previous_params: StoredValue::new(None),
            chain: StoredValue::default(),
            picker: StoredValue::default(),
        }
    }

    /// Returns where the run is displayed. Only [`Placement::Page`] adds entries to the history.
    pub fn place(self) -> Placement {
        self.place
    }

    pub fn query(self) -> ResolvedQuery {
        self.query.get()
    }

    /// Returns the validated parameters of the current run.
    pub fn run(self) -> Resolved {
        self.query.with(|query| *query.run())
    }

    /// Returns whether the reader is playing the run, so that its faults are not all known.
    pub fn is_played(self) -> bool {
        self.is_played.get()
    }

    /// Returns whether the last edit is part of a continuous change, such as a drag. Not reactive.
    pub fn is_adjusting(self) -> bool {
        self.adjusting.get_value().is_some()
    }

    /// Returns the run that the sentence describes. That of a played run lacks the faults, because they
    /// would tell what is yet to come.
    pub fn described_run(self) -> Resolved {
        if self.is_played.get() {
            return self.run().edit(|params| params.faults = FaultList::default());
        }
        self.run()
    }

    pub fn query_untracked(self) -> ResolvedQuery {
        self.query.get_untracked()
    }

    /// Returns whether the query comes from an edit, and not from a link or the history. Not reactive.
    pub fn is_edited(self) -> bool {
        self.is_edited.get_value()
    }

    /// Subscribes to the query without reading it.
    pub fn track(self) {
        self.query.track();
    }

    /// Returns whether the client view is on, which shows only what client A can observe.
    pub fn is_client_view(self) -> bool {
        self.is_client_view.get()
    }

    /// Returns whether the run is displayed as full-screen slides.
    pub fn is_presenting(self) -> bool {
        self.is_presenting.get()
    }

    /// Returns whether the user may change the named setting or open the named panel. Everything is
    /// allowed on the main page, while the author of an embedded figure can restrict it. The
    /// lesson brings its own controls. Not reactive.
    pub fn offers(self, name: &str) -> bool {
        let controls = self.query_untracked().view.controls;
        match self.place {
            Placement::Page => true,
            Placement::Embedded => controls.offers(name),
            Placement::Lesson | Placement::Sidebar => false,
        }
    }

    /// Returns whether the run has the state view, if it has cards. A figure or a step of the lesson
    /// asks for that with `state=on`.
    pub fn has_state_view(self) -> bool {
        self.place == Placement::Page || self.query().view.state
    }

    /// Returns whether the reader may pause client A, in a run that has such a pause.
    pub fn allows_live_pause(self) -> bool {
        self.place == Placement::Page
            || self.query.with(|query| {
                query.view.state
                    && has_pause(query.run())
                    && !query.view.controls.is_locked(schema::PAUSE.name)
            })
    }

    /// Returns whether this is a figure without a live pause. Its main button has no part in
    /// playback.
    pub fn is_compact_figure(self) -> bool {
        self.place == Placement::Embedded && !self.allows_live_pause()
    }

    /// Returns the durations that the user may drag. Slides and the client view have none.
    pub fn handles(self) -> Vec<HandleKind> {
        let can_drag = !self.query().view.is_client_view() && !self.is_presenting();
        HandleKind::ALL
            .into_iter()
            .filter(|kind| can_drag && self.offers(kind.key().name))
            .collect()
    }

    /// Returns whether this is an embedded figure without any controls.
    fn is_read_only(self) -> bool {
        self.query().view.controls == Controls::NONE && self.place == Placement::Embedded
    }

    /// Returns whether the user may switch to `run`. The author of an embedded figure can forbid
    /// all changes, or those of some settings.
    pub fn allows(self, run: &Resolved) -> bool {
        let query = self.query();
        let is_changed = |key: &Key| run.params().get(key) != query.run().params().get(key);
        let breaks_lock = |key: &&Key| query.view.controls.is_locked(key.name) && is_changed(key);
        self.place != Placement::Embedded || (!self.is_read_only() && !KEYS.iter().any(breaks_lock))
    }

    /// Returns the URL that opens the current settings on the "Check my lock" page.
    pub fn checker_url(self) -> String {
        ["check.html?", &CheckQuery::of_run(&self.run()).print()].concat()
    }

    /// Returns the parameters before the last edit. Not reactive.
    pub fn previous_params(self) -> Option<Params> {
        self.previous_params.get_value()
    }

    pub fn history(self) -> HistoryPosition {
        self.history.get()
    }

    /// Returns the warnings about the URL or the last edit.
    pub fn notices(self) -> Vec<String> {
        self.notices.get()
    }

    pub fn update_notices(self, update: impl FnOnce(&mut Vec<String>)) {
        self.notices.update(update);
    }

    /// Validates and sets the query without changing the address bar.
    pub fn set(self, query: Query) {
        self.query.set(query.resolve());
    }

    /// Sets the query and replaces the current history entry.
    pub fn replace(self, query: Query) {
        self.set(query);
        self.write_address(&query.print(), false);
    }

    /// Writes the run into the address bar, unless the page's URL names something other than a run.
    fn write_address(self, query_string: &str, is_new_entry: bool) {
        let push = match self.place {
            Placement::Page => !self.player.send(Input::EndReservation) && is_new_entry,
            // The history of an embedded figure belongs to its host page.
            Placement::Embedded => false,
            Placement::Lesson | Placement::Sidebar => return,
        };
        browser::set_query_string(query_string, push);
        self.sync_history(push);
    }

    /// Adds the history entry of a live pause before its duration is known, so that Back can cancel it.
    pub fn reserve_entry(self) {
        if self.place == Placement::Page {
            // Canceling returns to the current entry, which must not scroll the page.
            browser::set_scroll_restoration(ScrollRestoration::Manual);
            self.write_address(&self.query_untracked().print(), true);
            browser::set_scroll_restoration(ScrollRestoration::Auto);
        }
    }

    /// Sets the query as the result of an action. That gets a history entry even if the link stays the same.
    pub fn commit_action(self, query: Query) {
        let before = self.query_untracked().print();
        self.commit(Change::Step, query);
        if self.query_untracked().print() == before {
            self.write_address(&before, true);
        }
    }

    /// Follows the browser's history, and calls `load` with the query string after Back or Forward.
    pub fn follow_history(self, load: impl Fn(&str) + Copy + 'static) {
        effect(move || {
            if self.player.get().has_unused_entry() {
                self.player.send(Input::EndReservation);
                browser::undo(false);
            }
        });
        effect(move || {
            self.sync_history(true);
            browser::listen(&window(), "popstate", move |_| {
                let address = browser::query_string(&PageKeys::of_run());
                // Leaving a reserved entry must not undo what the user has done instead.
                let is_shown = *Query::parse(&address).0 == *self.query_untracked();
                if self.player.send(Input::EndReservation) || !is_shown {
                    load(&address);
                }
                // Nor is that entry anything to redo.
                self.sync_history(is_shown);
                request_animation_frame(|| {
                    browser::set_scroll_restoration(ScrollRestoration::Auto)
                });
            });
        });
    }

    /// Changes display options without adding a history entry. Playback goes on, but a live run ends.
    pub fn update_view(self, update: impl FnOnce(&mut ViewOptions)) {
        let before = *self.query_untracked();
        let mut query = before;
        update(&mut query.view);
        if query != before {
            self.player.send(Input::LeaveLiveRun);
            self.replace(query);
        }
    }

    /// Loads a query without changing the history, for example after the user clicks the back
    /// button.
    pub fn load(self, query: ResolvedQuery, notices: &[Notice]) {
        self.end_adjustment();
        self.previous_params.set_value(Some(self.query_untracked().params));
        self.reset_choices();
        self.is_edited.set_value(false);
        self.query.set(query);
        self.notices.set(notices.iter().map(ToString::to_string).collect());
    }

    /// Sets the query as the result of an edit, and records the edit in the history.
    pub fn commit(self, change: Change, mut query: Query) {
        let before = self.query_untracked();
        let adjusting = match change {
            Change::Step => None,
            Change::Adjustment(key) => Some(key),
        };
        let is_new_entry = adjusting.is_none() || adjusting != self.adjusting.get_value();
        self.adjusting.set_value(adjusting);
        self.is_edited.set_value(true);
        self.has_draft.set(false);
        if is_new_entry && query.params != before.params {
            self.previous_params.set_value(Some(before.params));
        }

        query.view.time = Duration::ZERO;
        query.params.library = query.params.library().map(|library| library.id);

        // Notices about earlier parameters may no longer apply.
        if query.params != before.params && !self.notices.with_untracked(Vec::is_empty) {
            self.notices.set(Vec::new());
        }
        // Warn the user if the new service does not support the current storage check. The
        // Fencing switch gives its own reason.
        let is_explained_by_switch = || {
            query.params.storage == StorageCheckKind::Fencing && self.offers(schema::STORAGE.name)
        };
        if query.params.service != before.params.service
            && !is_explained_by_switch()
            && query.params.storage == before.params.storage
            && let Some(reason) = unsupported_reason(before.run().params().storage, &query.params)
        {
            self.notices.set(vec![format!("{reason} The storage check has been turned off.")]);
        }

        self.set(query);
        let query_string = query.print();
        if query_string != before.print() {
            self.write_address(&query_string, is_new_entry);
        }
    }

    /// Returns the current query with `params` applied. If two runs are being compared, the same
    /// edit is applied to both, so that they still differ in only one way.
    pub fn with_params(self, change: Change, params: Params) -> Query {
        let current = *self.query_untracked();
        let mut query = current;
        self.chain.update_value(|chain| query = chain.apply(current, params));
        // Editing the answer to an exercise clears an earlier "This is impossible" answer.
        query.view.impossible = false;
        // If the edit would make the two compared runs identical, swap them instead.
        if change == Change::Step
            && current.compared_query().is_some()
            && query.compared_query().is_none()
        {
            query.set_comparison(current.params);
        }
        query
    }

    /// Applies a value that the user selected to `params`, along with any presets that go with it.
    pub fn apply_choice(self, params: &mut Params, choice: UserChoice) {
        self.picker.update_value(|picker| *params = picker.apply(params, choice));
    }

    /// Forgets which values the user set explicitly.
    pub fn reset_choices(self) {
        self.picker.set_value(ChoiceTracker::default());
    }

    /// Makes the next adjustment start a new history entry.
    pub fn end_adjustment(self) {
        self.adjusting.set_value(None);
        self.has_draft.set(false);
    }

    /// Says whether the run is that of an unfinished value. Any other edit, and the end of the
    /// adjustment, also finish it.
    pub fn set_has_draft(self, has_draft: bool) {
        self.has_draft.set(has_draft);
    }

    /// Returns whether the run is that of a value that the user is still typing.
    pub fn has_draft(self) -> bool {
        self.has_draft.get()
    }

    /// Reads the history position from the browser. If `is_new_entry` is true, also clears the redo
    /// history.
    fn sync_history(self, is_new_entry: bool) {
        let index = browser::history_index();
        self.history.update(|position| {
            position.index = index;
            position.last = if is_new_entry { index } else { position.last.max(index) };
        });
    }
}
