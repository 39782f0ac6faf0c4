//! Does a search of common faults find lost data?

use leptos::prelude::*;

use super::asked::LinkedDetails;
use super::{Question, Remedy};
use crate::analysis::search;
use crate::analysis::search::{Findings, Scope, SearchAnswer};
use crate::app::shared::background::{Background, Bar, Task, TaskState};
use crate::app::shared::browser;
use crate::app::shared::page::Page;
use crate::app::simulator::live::Live;
use crate::link::{Bounds, Inquiry, Kinds, Params, Query};
use crate::sim::{FaultKind, Property};
use crate::text::search::{
    SearchSummary, answer_word, bounds_in_words, in_plain_words, runs, search_question,
};
use crate::text::{fault_names, property_clause};

/// In which runs something is looked for, and how far.
pub type SearchInput = (Params, Bounds);

impl Task for search::Search {
    type Input = SearchInput;

    fn begin((params, bounds): &SearchInput) -> search::Search {
        search::Search::new(params, *bounds)
    }

    fn advance(&mut self, steps: u64) -> bool {
        self.advance(steps)
    }

    fn progress(&self) -> f64 {
        self.progress().part
    }
}

/// The question, and the answer for the run above.
#[component]
pub fn Search(page: Page, open: RwSignal<Option<Inquiry>>) -> impl IntoView {
    // The search leaves the fault of the scenario out, so that its length makes no difference.
    let search_input = Memo::new(move |_| {
        let given = page.query.get().params.settled();
        (search::base(&given), Bounds::usual(Property::worst(given.workload)))
    });
    let usual = Background::<search::Search>::new(
        Signal::derive(move || Some(search_input.get())),
        browser::is_visible("answers"),
    );
    let found = Memo::new(move |_| {
        let is_over = usual.state.get() == TaskState::Done;
        usual.with_present(search::Search::findings).filter(|_| is_over)
    });
    let short = move || match found.get().map(|found| found.answer()) {
        Some(SearchAnswer::Yes) => ("Yes".into(), true),
        Some(SearchAnswer::No) => ("No".into(), false),
        Some(SearchAnswer::Incomplete) => ("Incomplete".into(), false),
        Some(SearchAnswer::NothingAdded) => ("Not searched".into(), false),
        None => ("…".into(), false),
    };
    let title = move || search_question(search_input.get().0.workload);
    let says = move || found.get().map(|found| in_plain_words(&search_input.get().0, &found));
    let is_open = Memo::new(move |_| open.get() == Some(Inquiry::Search));
    // Where nothing goes wrong, that is shown by the run above without its fault.
    let shown = Memo::new(move |_| {
        let params = found.get().and_then(|found| found.counterexample);
        Query { params: params.unwrap_or(search_input.get().0), ..Query::default() }
    });
    view! {
        <Question
            open
            inquiry=Inquiry::Search
            title=Signal::derive(title)
            answer=Signal::derive(short)
        >
            <div class="ans">
                <div>
                    <p role="status">{says}</p>
                    <Show when=move || short().1><p><Remedy page /></p></Show>
                    <Else page is_open />
                    <details class="fine">
                        <summary>"The small print"</summary>
                        <p class="small">{move || bounds_in_words(&Scope::new(&search_input.get().0, Bounds::default()))}</p>
                    </details>
                </div>
                <figure class="live"><Live run=shown /></figure>
            </div>
        </Question>
    }
}

/// Looks for something else, and as far as somebody wants.
#[component]
fn Else(page: Page, is_open: Memo<bool>) -> impl IntoView {
    let asked = LinkedDetails::<Bounds>::new(page, is_open);
    let bounds = RwSignal::new(asked.details.get_untracked());
    let search_input = RwSignal::new(None::<SearchInput>);
    let work = Background::<search::Search>::new(search_input.into(), is_open.into());
    let is_asked = asked.details.get_untracked() != Bounds::default();
    let begin = move || {
        search_input
            .set(Some((untrack(|| page.query.get().params.settled()), bounds.get_untracked())));
        work.resume();
    };
    // A link that says what is looked for has it looked for.
    Effect::new(move |_| {
        let input = asked.details.get();
        if input != Bounds::default() {
            bounds.set(input);
            begin();
        }
    });
    let is_under_way = move || {
        search_input.get().is_some()
            && matches!(work.state.get(), TaskState::Begun | TaskState::Running(_))
    };
    let press = move |_| match untrack(is_under_way) {
        true => work.stop(),
        false if asked.details.get_untracked() == bounds.get_untracked() => begin(),
        false => {
            asked.ask(bounds.get_untracked());
            begin();
        }
    };
    view! {
        {asked.complaint()}
        <details class="fine" open=is_asked>
            <summary>"Look for something else"</summary>
            <Form page bounds />
            <p class="row">
                <button class="btn" on:click=press>{move || if is_under_way() { "Stop" } else { "Search" }}</button>
                <Show when=is_under_way><Bar state=work.state label="How much of it is searched" /></Show>
            </p>
            <div role="status">{move || told(page, search_input, work)}</div>
        </details>
    }
}

/// What is looked for, and with which faults.
#[component]
fn Form(page: Page, bounds: RwSignal<Bounds>) -> impl IntoView {
    let bad = move |word: String| {
        if let Some(bad) = Property::from_word(&word) {
            bounds.update(|bounds| *bounds = bounds.looking_for(bad));
        }
    };
    let most = move |text: String| {
        if let Ok(most) = text.parse() {
            bounds.update(|bounds| bounds.max_faults = most);
        }
    };
    let violations = Property::SEARCHABLE.iter().map(|&one| {
        let is_chosen = move || bounds.get().property == one;
let is_idle = move || !one.applies_to(page.query.get().params.workload) && !is_chosen();
        view! { <option value=one.word() selected=is_chosen hidden=is_idle disabled=is_idle>{property_clause(one)}</option> }
    });
    let numbers = (0..=Bounds::MOST).map(|number| {
        let is_chosen = move || bounds.get().max_faults == number;
        let words = match number {
            0 => "no fault".into(),
            1 => "1 fault".into(),
            more => format!("{more} faults"),
        };
        view! { <option value=number.to_string() selected=is_chosen>{words}</option> }
    });
    let possible = Memo::new(move |_| Kinds::possible(&page.query.get().params.settled()));
    let tick = move |kind: FaultKind| {
        let is_in = move || bounds.get().kinds.contains(kind);
        let tick =
            move |is_in| bounds.update(|bounds| bounds.kinds = bounds.kinds.with(kind, is_in));
        view! {
            <label class="opt">
                <input type="checkbox" prop:checked=is_in on:change:target=move |event| tick(event.target().checked()) />
                <span>{fault_names(kind).noun}</span>
            </label>
        }
    };
    view! {
        <p class="tale">
            "Can it happen that "
            <select aria-label="What to look for" on:change:target=move |event| bad(event.target().value())>
                {violations.collect_view()}
            </select>
            " with at most "
            <select aria-label="How many faults" on:change:target=move |event| most(event.target().value())>
                {numbers.collect_view()}
            </select>
            "?"
        </p>
        <fieldset class="kinds">
            <legend>"Faults that can come at any step"</legend>
            {move || possible.get().iter().map(tick).collect_view()}
        </fieldset>
    }
}

/// What came of the search, and whether it is about what is set now.
fn told(
    page: Page,
    search_input: RwSignal<Option<SearchInput>>,
    work: Background<search::Search>,
) -> Option<impl IntoView + use<>> {
    let (state, (params, bounds)) = (work.state.get(), search_input.get()?);
    let findings: Findings = match state {
        TaskState::Begun | TaskState::Running(_) => None,
        TaskState::Stopped | TaskState::Done => untrack(|| work.with(search::Search::findings)),
    }?;
    let told = SearchSummary::new(&params, &bounds, &findings);
    let stopped = (state == TaskState::Stopped)
        .then(|| format!("Stopped after {}. What is shown is not final. ", runs(findings.runs)));
    let link =
        told.bad.map(|bad| view! { " " <a href=["?", &bad.query].concat()>"Show this run"</a> });
    let is_other = move || {
        let now: Params = page.query.get().params.settled();
        (now != params && findings.counterexample != Some(now))
            .then_some(" This is not about the run that is shown now. Search again.")
    };
    Some(view! {
        <p>{stopped} <b>{answer_word(told.answer)}</b> ": " {told.words} {link} {is_other}</p>
        <p class="small">{told.asked} ". " {told.bounds}</p>
    })
}
