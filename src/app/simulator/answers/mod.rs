//! The search for faults that break the run above.

mod asked;
mod search;

use gloo_timers::callback::Timeout;
use leptos::prelude::*;

use super::sections::check_link;
use crate::app::shared::browser;
use crate::app::shared::page::{Change, Page};
use crate::link::{Inquiry, Params};
use crate::sim::{Guarantee, Policy};
use search::Search;

/// The questions, of which one can be open.
#[component]
pub fn Answers(page: Page) -> impl IntoView {
    // The page has the questions before the program is there, and one of them may be open already.
    let asked = Memo::new(move |_| page.query.with(|query| query.view.ask.map(|ask| ask.inquiry)));
    let open = RwSignal::new(asked.get_untracked().or_else(browser::open_question));
    Effect::new(move |before: Option<Option<Inquiry>>| {
        let asked = asked.get();
        // Closing a question removes it from the link. Another one may be open by then.
        let is_left = |before| asked.is_none() && open.get_untracked() != before;
        if before.is_some_and(|before| before != asked && !is_left(before)) {
            open.set(asked);
        }
        asked
    });
    view! {
        <Search page open />
        <p class="lead"><a href=move || check_link(&page.query.read().params)>"Check these settings"</a> ", with your own work, freeze and wait."</p>
    }
}

/// A question with its answer.
#[component]
fn Question(
    open: RwSignal<Option<Inquiry>>,
    inquiry: Inquiry,
    #[prop(into)] title: Signal<&'static str>,
    /// In a few words, and whether it is bad news.
    #[prop(into, optional)]
    answer: Signal<(String, bool)>,
    /// What is there once somebody has opened it.
    children: ChildrenFn,
) -> impl IntoView {
    let is_open = move || open.get() == Some(inquiry);
    // The content is made in a later task, so that the opened question shows at once.
    let is_made = RwSignal::new(false);
    Effect::new(move || {
        if is_open() && !is_made.get_untracked() {
            Timeout::new(0, move || is_made.set(true)).forget();
        }
    });
    let toggled = move |details: web_sys::HtmlDetailsElement| match details.open() {
        true => open.set(Some(inquiry)),
        false if untrack(is_open) => open.set(None),
        false => {}
    };
    view! {
        <details
            class="ask"
            // Browsers close the others by themselves, also before the program is there.
            name="question"
            id=["ask-", inquiry.word()].concat()
            open=is_open
            on:toggle:target=move |event| toggled(event.target())
        >
            <summary data-id=inquiry.word()>
                {title} " " <strong class:no=move || answer.get().1>{move || answer.get().0}</strong>
            </summary>
            <Show when=move || is_made.get()>{children()}</Show>
        </details>
    }
}

/// The check that keeps data safe with the lock of a run, in the words of a button.
fn remedy(params: &Params) -> (&'static str, Params) {
    if params.allows(Policy::Idempotent) {
        return ("Use an idempotency key", Params { storage: Policy::Idempotent, ..*params });
    }
    let fencing = Params { storage: Policy::Fencing, fence_reads: true, ..*params };
    match params.profile().has_tokens && fencing.setup().guarantee() == Guarantee::Always {
        true => ("Turn on fencing tokens, for reads too", fencing),
        false => ("Check versions", Params { storage: Policy::Conditional, ..*params }),
    }
}

/// A button that lets the storage check.
#[component]
fn Remedy(page: Page) -> impl IntoView {
    let press = move |_| {
        page.change(Change::Step, |params| *params = remedy(params).1);
        browser::go_to_run();
    };
    let is_on = move || page.query.with(|query| remedy(&query.params).1 == query.params);
    view! {
        <button class="btn" hidden=is_on on:click=press>{move || remedy(&page.query.get().params).0}</button>
    }
}
