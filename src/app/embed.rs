//! The snippet for other pages, with a preview.

use leptos::prelude::*;

use super::browser;
use super::share::copy;
use crate::link::Subject;
use crate::link::{Query, ThemeChoice};
use crate::tools::embed::{Choices, Form, Freedom, address, file, height, site, snippet};

/// The colours that a figure can have.
const THEMES: [(ThemeChoice, &str); 3] = [
    (ThemeChoice::Auto, "like the page around it"),
    (ThemeChoice::Light, "light"),
    (ThemeChoice::Dark, "dark"),
];

/// What a figure can ask.
const QUESTIONS: [(Option<Subject>, &str); 3] = [
    (None, "nothing"),
    (Some(Subject::Stored), "what will be stored"),
    (Some(Subject::Holder), "who has the lock"),
];

/// A snippet for the run that is shown, with a preview once it is opened.
#[component]
pub fn Embed(shown: Signal<Query>, says: RwSignal<String>) -> impl IntoView {
    let choices = RwSignal::new(Choices::new(Form::Iframe));
    let is_open = RwSignal::new(false);
    let own_site = || site(&browser::link()).to_string();
    let text = move || snippet(&own_site(), &shown.get(), &choices.get());
    // Another address in the same frame would be a step of the browser's history. So the address is
    // the frame's key, and each one gets a new frame.
    let preview = move || {
        let (run, choices) = (shown.get(), choices.get());
        is_open.get().then(|| (address("", &choices.query(&run)), height(&run)))
    };
    let needed = move || file(choices.get().form, &own_site());
    view! {
        <details class="embedding" on:toggle=move |_| is_open.update(|open| *open = !*open)>
            <summary>"Put it into your own page"</summary>
            <p class="share">
                <textarea readonly rows="3" spellcheck="false" aria-label="Snippet" prop:value=text></textarea>
                <button class="btn" on:click=move |_| copy(text(), says)>"Copy"</button>
            </p>
            <div class="opts">
                <Pick choices label="For " names=Form::ALL.map(Form::name).into() set=|it, at| it.form = Form::ALL[at] />
                <Pick choices label="Readers can change " names=names(&Freedom::ALL) set=|it, at| it.freedom = Freedom::ALL[at].0 />
                <Pick choices label="It asks readers " names=names(&QUESTIONS) set=|it, at| it.question = QUESTIONS[at].0 />
                <Pick choices label="Colours " names=names(&THEMES) set=|it, at| it.theme = THEMES[at].0 />
                <label class="opt">
                    "Title "
                    <input type="text" autocomplete="off" on:input:target=move |event| {
                        let title = event.target().value();
                        choices.update(|choices| choices.title = title);
                    } />
                </label>
            </div>
            <p class="small">{move || choices.get().form.about()} " " <a href="embedding.html">"All about embedding"</a></p>
            {move || needed().map(|file| view! {
                <label class="small">
                    {file.name}
                    <textarea readonly rows="8" spellcheck="false" prop:value=file.text></textarea>
                </label>
            })}
            <For each=preview key=Clone::clone let((address, height))>
                <div class="preview"><iframe src=address title="Preview" height=height></iframe></div>
            </For>
        </details>
    }
}

fn names<T>(list: &[(T, &'static str)]) -> Vec<&'static str> {
    list.iter().map(|(_, name)| *name).collect()
}

/// A choice from a list, by its place there. The first one is the usual one.
#[component]
fn Pick(
    choices: RwSignal<Choices>,
    label: &'static str,
    names: Vec<&'static str>,
    set: fn(&mut Choices, usize),
) -> impl IntoView {
    let pick = move |at: i32| choices.update(|choices| set(choices, at.max(0) as usize));
    let option = |name: &'static str| view! { <option>{name}</option> };
    view! {
        <label class="opt">
            {label}
            <select on:change:target=move |event| pick(event.target().selected_index())>
                {names.into_iter().map(option).collect_view()}
            </select>
        </label>
    }
}
