//! The page "Check my lock". Its state is its link, and what is wrong in its fields.

mod fields;
mod figures;
mod lookup;
mod report;
pub mod requests;

use std::collections::BTreeMap;

use fields::Fields;
use leptos::prelude::*;
use locksim_check::query::CheckQuery;
use locksim_check::text::form::{CheckForm, MissingInput};
use lookup::LookupField;
use report::{Causes, ReportView};
use requests::ReportRequest;

use crate::app::browser;
use crate::app::tasks::worker::WorkerResource;

/// What stands in the place of an answer until it has come.
const PENDING_TEXT: &str = "Checking …";

/// The signals that all components of the page share.
#[derive(Clone, Copy)]
struct CheckState {
    /// What the address says.
    query: RwSignal<CheckQuery>,
    /// What is wrong with the value of a field, by its key. There is no answer meanwhile.
    field_errors: RwSignal<BTreeMap<&'static str, String>>,
    /// What else is wrong with the address.
    notices: RwSignal<Vec<String>>,
    /// Counts the times that all fields got new values, from the address or with another lock.
    load_count: RwSignal<u32>,
    /// The field in which the reader has typed last. More typing there is no new step of the history.
    last_typed_key: StoredValue<Option<&'static str>>,
}

impl CheckState {
    fn new(link: &str) -> CheckState {
        let check = CheckState {
            query: RwSignal::new(CheckQuery::parse("").0),
            field_errors: RwSignal::default(),
            notices: RwSignal::default(),
            load_count: RwSignal::new(0),
            last_typed_key: StoredValue::new(None),
        };
        check.load(link);
        check
    }

    /// Shows what a link says. The history stays as it is.
    fn load(self, link: &str) {
        let (query, notices) = CheckQuery::parse(link);
        let (form, mut problems, mut others) = (CheckForm::of(&query), BTreeMap::new(), Vec::new());
        for notice in notices {
            match notice.key().and_then(|key| form.find(key)) {
                Some(input) => drop(problems.insert(input.key(), notice.message())),
                None => others.push(notice.to_string()),
            }
        }
        self.query.set(query);
        self.field_errors.set(problems);
        self.notices.set(others);
        self.last_typed_key.set_value(None);
        self.load_count.update(|it| *it += 1);
    }

    /// Goes to another check, as a step of the history.
    fn open(self, link: &str) {
        browser::set_query_string(link, true);
        self.load(link);
    }

    /// Takes the value of one field.
    fn update_query(self, query: CheckQuery, typed: Option<&'static str>) {
        if query != self.query.get_untracked() {
            browser::set_query_string(
                &query.print(),
                typed.is_none() || typed != self.last_typed_key.get_value(),
            );
            self.last_typed_key.set_value(typed);
            self.query.set(query);
        }
    }

    /// The query, if it is complete and all fields are in order.
    fn valid_query(self) -> Option<CheckQuery> {
        Some(self.query.get())
            .filter(|it| MissingInput::of(it).is_none() && self.field_errors.read().is_empty())
    }
}

/// The form, and its answer.
#[component]
pub fn CheckPage() -> impl IntoView {
    let check = CheckState::new(&browser::query_string());
    let moved =
        window_event_listener(leptos::ev::popstate, move |_| check.load(&browser::query_string()));
    on_cleanup(move || moved.remove());
    Effect::new(move || browser::set_theme(check.query.read().theme));
    let asked = Memo::new(move |_| check.valid_query().map(ReportRequest));
    let answers = WorkerResource::new(asked);
    let current = Signal::derive(move || answers.current());
    let headline = move || current.get().map(|it| it.reply.headline.clone());
    let notice = |text: String| view! { <p class="notice">{text}</p> };
    view! {
        <LookupField check />
        <div role="alert">{move || check.notices.get().into_iter().map(notice).collect_view()}</div>
        <div class="columns">
            <form on:submit=|event| event.prevent_default()>
                <Fields check />
                {move || headline().map(|text| view! { <button type="button" class="peek txt line" on:click=|_| scroll_to_report()>{text} " ↓"</button> })}
            </form>
            <section id="answer" tabindex="-1" aria-label="The answer">
                <p class="hidden" role="status">{headline}</p>
                <Causes check current />
                <Show when=move || asked.read().is_some() fallback=move || view! { <ReportPlaceholder check /> }>
                    <LatestReport check answers />
                </Show>
            </section>
        </div>
    }
}

fn scroll_to_report() {
    browser::focus("#answer");
    if let Some(answer) = document().get_element_by_id("answer") {
        answer.scroll_into_view();
    }
}

/// The last answer that has come. One for an earlier input is greyed out, and cannot be used.
#[component]
fn LatestReport(check: CheckState, answers: WorkerResource<ReportRequest>) -> impl IntoView {
    let is_stale = Signal::derive(move || answers.current().is_none());
    view! {
        <p class="progress" hidden=move || !is_stale.get()>{move || answers.status(PENDING_TEXT)}</p>
        <div aria-busy=move || is_stale.get().to_string() inert=is_stale>
            {move || answers.latest().map(|answer| view! { <ReportView check answer /> })}
        </div>
    }
}

/// Stands in the place of the answer, while the form lacks something.
#[component]
fn ReportPlaceholder(check: CheckState) -> impl IntoView {
    let has_problem = move || !check.field_errors.read().is_empty();
    let missing = move || MissingInput::of(&check.query.read()).filter(|_| !has_problem());
    view! {
        <h2>{move || missing().map_or("One value is not possible.", |it| it.question)}</h2>
        <p class="lead">
            {move || match has_problem() {
                true => "Its field says what is allowed. Your other values stay.",
                false => "Enter the settings of your lock, and what it has to survive. We try each fault at its worst moment, and say what to change.",
            }}
        </p>
        <p class="small">"It all runs in your browser. The address of the page has your values, but never the text that you paste."</p>
    }
}
