//! Searches for faults that break the lock of the run.

use leptos::prelude::*;
use locksim_analysis::search::{self, Scope};
use locksim_model::{FaultKind, Property};
use locksim_params::{Ask, Bounds, Inquiry, Kinds, Params};
use locksim_view::text::search::{
    SearchSummary, answer_word, bounds_in_short, bounds_in_words, runs,
};
use locksim_view::text::{fault_names, property_clause};

use crate::app::shared::background::{Background, Bar, Task, TaskState};
use crate::app::shared::page::{Change, Page, Panel};

impl Task for search::Search {
    type Input = (Params, Bounds);

    fn begin((params, bounds): &(Params, Bounds)) -> search::Search {
        search::Search::new(params, *bounds)
    }

    fn advance(&mut self, steps: u64) -> bool {
        self.advance(steps)
    }

    fn progress(&self) -> f64 {
        self.progress().part
    }
}

/// The button that searches, its result, and its bounds.
#[component]
pub fn Search(page: Page) -> impl IntoView {
    let params = Memo::new(move |_| page.query.get().params.settled());
    let usual = Memo::new(move |_| Bounds::usual(Property::worst(params.get().workload)));
    let bounds = RwSignal::new(usual.get_untracked());
    Effect::watch(move || usual.get(), move |usual, _, _| bounds.set(*usual), false);

    let input = RwSignal::new(None::<(Params, Bounds)>);
    let is_open = Signal::derive(move || page.panel.get() == Some(Panel::Faults));
    let work = Background::<search::Search>::new(input.into(), is_open);
    let begin = move || {
        input.set(Some((params.get_untracked(), bounds.get_untracked())));
        work.resume();
    };
    let is_under_way = move || {
        input.get().is_some()
            && matches!(work.state.get(), TaskState::Begun | TaskState::Running(_))
    };

    // A link that asks for a search has it done.
    let mistake = RwSignal::new(None);
    if let Some(ask) =
        page.query.get_untracked().view.ask.filter(|it| it.inquiry == Inquiry::Search)
    {
        match ask.read() {
            Ok(_) if ask.details().is_empty() => {}
            Ok(asked) => bounds.set(asked),
            Err(why) => mistake.set(Some(why)),
        }
        begin();
    }
    let press = move |_| {
        if untrack(is_under_way) {
            return work.stop();
        }
        mistake.set(None);
        page.set_view(|view| view.ask = Ask::about(&bounds.get_untracked()));
        begin();
    };
    let scope = move || Scope::new(&params.get(), bounds.get());
    view! {
        {move || mistake.get().map(|why| view! { <p class="notice" role="alert">{why}</p> })}
        <p class="row">
            <button class="btn" on:click=press>{move || if is_under_way() { "Stop" } else { "Find a fault that breaks this" }}</button>
            <Show when=is_under_way><Bar state=work.state label="How much of it is searched" /></Show>
            <span class="small">{move || bounds_in_short(&scope())}</span>
        </p>
        <div role="status">{move || result(page, input.get()?, work)}</div>
        <details>
            <summary>"What is searched"</summary>
            <Form page bounds />
            <p class="small">{move || bounds_in_words(&scope())}</p>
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

/// What came of the search, as long as it is about the run that is shown.
fn result(
    page: Page,
    (params, bounds): (Params, Bounds),
    work: Background<search::Search>,
) -> Option<impl IntoView + use<>> {
    let state = work.state.get();
    let findings = match state {
        TaskState::Begun | TaskState::Running(_) => None,
        TaskState::Stopped | TaskState::Done => untrack(|| work.with(search::Search::findings)),
    }?;
    let (shown, found) = (page.query.get().params.settled(), findings.counterexample);
    if shown != params && Some(shown) != found {
        return None;
    }
    let told = SearchSummary::new(&params, &bounds, &findings);
    let stopped = (state == TaskState::Stopped)
        .then(|| format!("Stopped after {}. This is not final. ", runs(findings.runs)));
    let show = found.filter(|found| *found != shown).map(|found| {
        let press = move |_| page.change(Change::Step, |params| *params = found);
        view! { " " <button class="txt line" on:click=press>"Show this run"</button> }
    });
    Some(view! { <p>{stopped} <b>{answer_word(told.answer)}</b> ": " {told.words} {show}</p> })
}
