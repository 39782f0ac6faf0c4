//! The "Check my lock" page. Its state consists of the URL query, the fields' validation errors,
//! and the pasted text, which never leaves the page.

mod fields;
mod figures;
mod paste;
mod report;
pub mod requests;

use std::collections::BTreeMap;
use std::sync::Arc;

use fields::{Fields, MainField};
use leptos::prelude::*;
use locksim_check::input::Input;
use locksim_check::query::CheckQuery;
use locksim_check::reader::FoundLock;
use locksim_check::text::excerpt::describe_mistakes;
use locksim_check::text::form::CheckForm;
use paste::PasteBox;
use report::{Answer, Details};
use requests::{PastedText, ReportRequest};

use crate::app::browser;
use crate::app::effect::effect;
use crate::app::tasks::worker::{Response, WorkerResource};

/// The placeholder for a report that is still being computed.
const PENDING_TEXT: &str = "Checking …";

/// The stand-in for a URL parameter by which the paste box counts as one field.
const PASTE_KEY: &str = "paste";

/// The signals that all components of the page share.
#[derive(Clone, Copy)]
struct CheckState {
    /// The settings and requirements, with the source of each. Its query is the one in the URL.
    input: RwSignal<Arc<Input>>,
    /// The query of `input`.
    query: Memo<CheckQuery>,
    /// Whether the user has described a lock. Otherwise there is nothing to check.
    has_input: RwSignal<bool>,
    /// The pasted text.
    pasted: RwSignal<Arc<PastedText>>,
    /// The lock that the user has chosen in the pasted text. `input` has it only while the query is
    /// about its library, which Back and Forward can change.
    chosen: RwSignal<Option<FoundLock>>,
    /// The validation error of each invalid field, by URL parameter. Any error hides the report.
    field_errors: RwSignal<BTreeMap<&'static str, String>>,
    /// The warnings about URL parameters that have no form field, until the URL changes.
    notices: RwSignal<Vec<String>>,
    /// A counter that is incremented whenever the whole form is reloaded, for example when the user
    /// selects another lock.
    load_count: RwSignal<u32>,
    /// The URL parameter of the field that the user last typed in. Further typing in that field
    /// does not add a history entry.
    last_typed_key: StoredValue<Option<&'static str>>,
}

impl CheckState {
    fn new(query_string: &str) -> CheckState {
        let input = RwSignal::new(Arc::new(Input::new(None, "").0));
        let check = CheckState {
            input,
            query: Memo::new(move |_| input.read().query),
            has_input: RwSignal::default(),
            pasted: RwSignal::default(),
            chosen: RwSignal::default(),
            field_errors: RwSignal::default(),
            notices: RwSignal::default(),
            load_count: RwSignal::new(0),
            last_typed_key: StoredValue::new(None),
        };
        check.load(query_string);
        check
    }

    /// Loads a query string without changing the history.
    fn load(self, query_string: &str) {
        let (input, notices) = Input::of_url(self.chosen.get_untracked(), query_string);

        let form = CheckForm::of(&input.query);
        let mut errors = BTreeMap::new();
        let mut others = Vec::new();
        for notice in notices {
            match notice.key().and_then(|key| form.find(key)) {
                Some(field) => {
                    errors.insert(field.key(), notice.message());
                }
                None => others.push(notice.to_string()),
            }
        }

        self.input.set(Arc::new(input));
        self.has_input.set(CheckQuery::keys().has_content_key(query_string));
        self.field_errors.set(errors);
        self.notices.set(others);
        self.last_typed_key.set_value(None);
        self.load_count.update(|count| *count += 1);
    }

    /// Navigates to another query, adding a history entry.
    fn open(self, query_string: &str) {
        browser::set_query_string(query_string, true);
        self.load(query_string);
    }

    /// Returns the input, without subscribing to it.
    fn current_input(self) -> Input {
        Input::clone(&self.input.read_untracked())
    }

    /// Takes the text of the paste box, and fills the form from one of its locks.
    fn paste(self, pasted: PastedText) {
        // While the user edits their text, stay with the lock that they have chosen.
        let previous = self.chosen.get_untracked().map(|lock| (lock.kind, lock.ordinal));
        let locks = &pasted.document.locks;
        let same = locks.iter().find(|lock| Some((lock.kind, lock.ordinal)) == previous);
        let lock = same.or(locks.first()).cloned();
        let is_empty = pasted.text.trim().is_empty();
        self.pasted.set(Arc::new(pasted));
        if let Some(lock) = lock {
            return self.select(lock);
        }

        self.chosen.set(None);
        self.input.set(Arc::new(self.current_input().without_text()));
        // A report goes with its text, and must not pass for that of a text without a known lock.
        let is_outdated = previous.is_some() || !is_empty;
        if is_outdated && self.has_input.get_untracked() {
            browser::set_query_string("", self.last_typed_key.get_value() != Some(PASTE_KEY));
            self.last_typed_key.set_value(Some(PASTE_KEY));
            self.has_input.set(false);
            self.field_errors.write().clear();
            self.notices.write().clear();
        }
    }

    /// Fills the form from a lock in the pasted text.
    fn select(self, lock: FoundLock) {
        self.chosen.set(Some(lock.clone()));
        self.update(self.current_input().with_found(lock), Some(PASTE_KEY));
        self.field_errors.write().clear();
        self.load_count.update(|count| *count += 1);
    }

    /// Sets the input after the user edits a field. If the value was typed rather than selected,
    /// `typed` is the field's URL parameter.
    fn update(self, input: Input, typed: Option<&'static str>) {
        if input.query != self.query.get_untracked() || !self.has_input.get_untracked() {
            browser::set_query_string(
                &input.query.print(),
                typed.is_none() || typed != self.last_typed_key.get_value(),
            );
            self.last_typed_key.set_value(typed);
            self.has_input.set(true);
            self.notices.write().clear();
        }
        self.input.set(Arc::new(input));
    }

    /// Returns what to check, if the user has described a lock and every field is valid.
    fn request(self) -> Option<ReportRequest> {
        if !self.has_input.get() || !self.field_errors.read().is_empty() {
            return None;
        }
        Some(ReportRequest { input: self.input.get(), pasted: self.pasted.get() })
    }
}

/// The "Check my lock" page, with its form and report.
#[component]
pub fn CheckPage() -> impl IntoView {
    let address = || browser::query_string(&CheckQuery::keys());
    let check = CheckState::new(&address());
    let listener = window_event_listener(leptos::ev::popstate, move |_| check.load(&address()));
    on_cleanup(move || listener.remove());
    effect(move || browser::set_theme(check.query.read().theme));
    // The command line rejects a text with these, so the page gives no result for it either.
    let mistakes =
        Memo::new(move |_| describe_mistakes(&check.input.read(), &check.pasted.read().document));
    let request =
        Memo::new(move |_| if mistakes.read().is_empty() { check.request() } else { None });
    let reports = WorkerResource::new(request);
    let current = Signal::derive(move || reports.current());
    let headline = move || current.get().map(|response| response.reply.headline());
    let is_valid = move || request.read().is_some();
    let notice = |text: String| view! { <p class="notice">{text}</p> };
    view! {
        <PasteBox check />
        <div role="alert">{move || check.notices.get().into_iter().chain(mistakes.get()).map(notice).collect_view()}</div>
        <div class="columns">
            <section id="answer" tabindex="-1" aria-label="Result">
                <p class="hidden" role="status">{headline}</p>
                <Show when=is_valid fallback=move || view! { <ReportPlaceholder check mistakes /> }>
                    <p class="progress" hidden=move || current.read().is_some()>{move || reports.status(PENDING_TEXT)}</p>
                    <LatestReport reports let:response><Answer check response /></LatestReport>
                </Show>
                <Show when=move || check.has_input.get()><MainField check /></Show>
                <Show when=is_valid><LatestReport reports let:response><Details check response /></LatestReport></Show>
            </section>
            <form on:submit=|event| event.prevent_default()>
                <Fields check />
                {move || headline().map(|text| view! { <button type="button" class="sticky-headline txt" on:click=|_| scroll_to_report()>{text} " ↑"</button> })}
            </form>
        </div>
    }
}

fn focus_field(key: &str) {
    let selector = format!("#field-{key}");
    if let Some(field) = browser::find(&selector)
        && let Ok(Some(section)) = field.closest("details")
    {
        let _ = section.set_attribute("open", "");
    }
    browser::focus(&selector);
    browser::scroll_into_view(&selector);
}

fn scroll_to_report() {
    browser::focus("#answer");
    if let Some(answer) = document().get_element_by_id("answer") {
        answer.scroll_into_view();
    }
}

/// A part of the most recent report. It is grayed out and disabled if the input has changed since it
/// was computed.
#[component]
fn LatestReport<V: IntoView + 'static>(
    reports: WorkerResource<ReportRequest>,
    children: impl Fn(Arc<Response<ReportRequest>>) -> V + Send + 'static,
) -> impl IntoView {
    let is_stale = Signal::derive(move || reports.current().is_none());
    view! { <div aria-busy=move || is_stale.get().to_string() inert=is_stale>{move || reports.latest().map(&children)}</div> }
}

/// The placeholder that replaces the report while the form is empty, or the input is invalid.
#[component]
fn ReportPlaceholder(check: CheckState, mistakes: Memo<Vec<String>>) -> impl IntoView {
    let words = move || {
        if !check.field_errors.read().is_empty() {
            (
                "A value is invalid.",
                "The message at the field shows what is allowed. Your other values are unchanged.",
            )
        } else if !mistakes.read().is_empty() {
            (
                "Your text has a mistake.",
                "The message above says what to change. Until then, the lock is not checked.",
            )
        } else {
            (
                "How the check works",
                "We inject each fault at the worst possible time, and show where your lock breaks. We check its timing, not your program.",
            )
        }
    };
    view! {
        <h2>{move || words().0}</h2>
        <p class="lead">{move || words().1}</p>
        <p class="small">"Everything runs in your browser. The URL contains your values, but never any text you paste."</p>
    }
}
