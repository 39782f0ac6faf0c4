//! The box that takes a configuration, an error message or a library name.

use gloo_timers::callback::Timeout;
use leptos::html::Textarea;
use leptos::prelude::*;
use locksim_check::reader::{Document, FoundLock};
use locksim_check::scan::read_pasted;
use locksim_check::text::excerpt::{
    EXAMPLES, Example, ExcerptLine, Fragment, Mark, describe_found, describe_lock, excerpt,
};
use locksim_check::text::lookup::{Match, look_up};

use super::CheckState;
use super::requests::PastedText;
use crate::app::browser;

/// How long to wait after a keystroke before reading the text, in milliseconds.
const READ_DELAY_MS: u32 = 150;

/// The text box, and what was found in it.
#[component]
pub fn PasteBox(check: CheckState) -> impl IntoView {
    let status = RwSignal::new(String::new());
    let matches = RwSignal::new(Vec::<Match>::new());

    let choose = move |chosen: &Match| {
        check.open(&chosen.apply_to(&check.query.get_untracked()).print());
        status.set(format!("{}. Now enter your values.", chosen.label));
        matches.set(Vec::new());
    };
    let interpret = move |text: String| {
        let result = read_pasted(&text);
        let error = result.as_ref().err().copied();
        let document = result.unwrap_or_default();
        let has_found_nothing = error.is_none() && document == Document::default();
        let lookup = if has_found_nothing { look_up(&text) } else { None };

        status.set(match (&lookup, error) {
            (_, Some(error)) => error.to_string(),
            (Some(lookup), None) => lookup.message.clone(),
            (None, None) => describe_found(&document),
        });
        check.paste(PastedText { text, document });
        matches.set(lookup.as_ref().map(|lookup| lookup.matches.clone()).unwrap_or_default());
        if let Some(lookup) = lookup
            && lookup.is_certain
        {
            for certain in &lookup.matches {
                choose(certain);
            }
        }
    };

    let textarea = NodeRef::<Textarea>::new();
    let paste_example = move |code: &str| {
        textarea.get_untracked().inspect(|textarea| textarea.set_value(code));
        interpret(code.into());
        browser::focus("#answer");
    };
    let timer = StoredValue::new_local(None);
    let suggestion = move |candidate: Match| {
        let label = candidate.label.clone();
        let on_click = move |_| {
            choose(&candidate);
            browser::focus("#field-library");
        };
        view! { <button class="btn" on:click=on_click>{label}</button> }
    };
    view! {
        <div class="paste">
            <label for="paste">"Paste your code, YAML or flags, or an error message"</label>
            <textarea
                id="paste"
                node_ref=textarea
                rows="3"
                translate="no"
                placeholder="lock.tryLock(5, 30, TimeUnit.SECONDS)"
                aria-describedby="paste-status"
                autocomplete="off"
                autocapitalize="off"
                spellcheck="false"
                on:input:target=move |event| {
                    let text = event.target().value();
                    timer.set_value(Some(Timeout::new(READ_DELAY_MS, move || interpret(text))));
                }
            ></textarea>
            <p class="small" id="paste-status" role="status">{status}</p>
            {move || matches.get().into_iter().map(suggestion).collect_view()}
            <Show when=move || !check.has_input.get() && check.pasted.read().text.is_empty()>
                <p class="small">"Or try an example:"</p>
                {EXAMPLES.map(|Example { title, code }| view! { <button class="btn" on:click=move |_| paste_example(code)>{title}</button> })}
            </Show>
            <LockChooser check />
            <Excerpt check />
        </div>
    }
}

/// One button for each lock, if the text has several.
#[component]
fn LockChooser(check: CheckState) -> impl IntoView {
    let button = move |lock: FoundLock| {
        let label = describe_lock(&lock);
        let chosen = lock.clone();
        let is_pressed = move || (check.input.read().found.as_ref() == Some(&lock)).to_string();
        view! { <button class="btn" aria-pressed=is_pressed on:click=move |_| check.select(chosen.clone())>{label}</button> }
    };
    move || {
        let locks = check.pasted.read().document.locks.clone();
        if locks.len() <= 1 {
            return None;
        }
        Some(locks.into_iter().map(button).collect_view())
    }
}

/// The lines of the text that configure the chosen lock, with each setting marked.
#[component]
fn Excerpt(check: CheckState) -> impl IntoView {
    let fragment = |Fragment { text, mark }| match mark {
        Some(mark) => view! { <mark class:unread=mark == Mark::Unknown>{text}</mark> }.into_any(),
        None => text.into_any(),
    };
    let line = move |ExcerptLine { number, fragments, remarks }| {
        view! {
            <li value=number>
                <code translate="no">{fragments.into_iter().map(fragment).collect_view()}</code>
                " " <small>{remarks}</small>
            </li>
        }
    };
    let found = Memo::new(move |_| check.input.read().found.clone());
    move || {
        let lines = excerpt(&check.pasted.read().text, &found.get()?);
        Some(
            view! { <ol class="excerpt" aria-label="What we read">{lines.into_iter().map(line).collect_view()}</ol> },
        )
    }
}
