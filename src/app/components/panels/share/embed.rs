//! Exports the run as an embeddable figure, either as a code snippet or as a standalone HTML file.

use leptos::prelude::*;
use leptos::task::spawn_local;
use locksim_params::{Keyword, QuizSubject, ResolvedQuery, ThemeChoice};
use locksim_view::diagram::embed::{
    EditScope, EmbedOptions, Host, figure_height, figure_url, single_file, site_url, snippet,
    support_file,
};
use locksim_view::diagram::export::file_name;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;

use crate::app::browser;
use crate::app::browser::clipboard::copy;
use crate::app::browser::download::{blob, download};

/// The name of the published npm package. See `docs/releasing.md`.
const PACKAGE: Option<&str> = option_env!("NPM_PACKAGE");

/// The themes of a figure, with their labels.
const THEMES: [(ThemeChoice, &str); 3] =
    [(ThemeChoice::Auto, "automatic"), (ThemeChoice::Light, "light"), (ThemeChoice::Dark, "dark")];

/// The quiz questions of a figure, with their labels.
const QUESTIONS: [(Option<QuizSubject>, &str); 4] = [
    (None, "none"),
    (Some(QuizSubject::Stored), "what will be stored"),
    (Some(QuizSubject::Holder), "who holds the lock"),
    (Some(QuizSubject::Loss), "whether an update is lost"),
];

/// The "Embed in your own page" section, with a code snippet for the current run and a preview.
#[component]
pub fn Embed(
    shown: Signal<ResolvedQuery>,
    /// Whether to postpone updating the snippet, because the panel is closed or the run is playing.
    is_changing: Signal<bool>,
    status: RwSignal<String>,
) -> impl IntoView {
    let choices = RwSignal::new(EmbedOptions::new(Host::Html));
    let is_open = RwSignal::new(false);
    // Generating a snippet is expensive, because the run must be simulated to find the figure's
    // height. Keep the previous snippet during playback and while the panel is closed.
    let debounced = Memo::new(move |before: Option<&ResolvedQuery>| match before {
        Some(before) if is_changing.get() => *before,
        Some(_) | None => shown.get(),
    });
    let text = move || {
        if is_open.get() {
            snippet(&current_site_url(), &debounced.get(), &choices.get())
        } else {
            String::new()
        }
    };
    // Changing an iframe's URL would add a history entry, so each URL gets a new iframe.
    let preview = move || {
        let query = choices.get().query(&debounced.get());
        is_open.get().then(|| (figure_url("", &query), figure_height(&query)))
    };
    let support_file = move || support_file(&current_site_url(), &choices.get());
    view! {
        <details class="embedding" on:toggle=move |_| is_open.update(|open| *open = !*open)>
            <summary>"Embed in your own page"</summary>
            <div class="opts">
                <OptionSelect choices label="Platform " names=Host::KEYWORDS.into() set=|it, index| it.host = Host::ALL[index] />
                <OptionSelect choices label="Readers can change " names=names(&EditScope::ALL) set=|it, index| it.editable = EditScope::ALL[index].0 />
                <OptionSelect choices label="Quiz question " names=names(&QUESTIONS) set=|it, index| it.question = QUESTIONS[index].0 />
                <OptionSelect choices label="Theme " names=names(&THEMES) set=|it, index| it.theme = THEMES[index].0 />
                {PACKAGE.filter(|name| !name.is_empty()).map(|_| view! {
                    <OptionSelect choices label="Script from " names=vec!["this site", "npm, via jsDelivr"] set=|it, index| it.package = PACKAGE.filter(|_| index > 0) />
                })}
                <label class="opt">
                    "Title "
                    <input type="text" autocomplete="off" on:input:target=move |event| {
                        let title = event.target().value();
                        choices.update(|choices| choices.title = title);
                    } />
                </label>
            </div>
            <p class="share">
                <textarea readonly rows="5" spellcheck="false" aria-label="Snippet" prop:value=text></textarea>
                <button class="btn" on:click=move |_| copy(text(), status)>"Copy"</button>
            </p>
            <p class="small">{move || choices.get().host.hint()} " " <a href="embedding.html">"Embedding guide"</a></p>
            {move || support_file().map(|file| view! {
                <label class="small">
                    {file.name}
                    <textarea readonly rows="8" spellcheck="false" prop:value=file.text></textarea>
                </label>
            })}
            <For each=preview key=Clone::clone let((url, height))>
                <div class="preview"><iframe src=url title="Preview" height=height></iframe></div>
            </For>
        </details>
        <SingleFile shown choices status />
    }
}

/// The button that saves the figure as a self-contained HTML file.
#[component]
fn SingleFile(
    shown: Signal<ResolvedQuery>,
    choices: RwSignal<EmbedOptions>,
    status: RwSignal<String>,
) -> impl IntoView {
    let save = move |_| {
        let (run, choices) = (shown.get_untracked(), choices.get_untracked());
        status.set("Loading the simulator …".into());
        spawn_local(async move {
            let file = (fetch_text("v1/single.html").await)
                .and_then(|template| single_file(&template, &current_site_url(), &run, &choices))
                .ok_or("Failed to load v1/single.html from this site. Try again.")
                .and_then(|html| blob(html.as_bytes(), "text/html"));
            status.set(
                file.map_or_else(Into::into, |file| download(&file_name(run.run(), "html"), &file)),
            );
        });
    };
    view! {
        <p class="share">
            <button class="btn" on:click=save>"Standalone figure (HTML)"</button>
            <span class="small">"The file works offline, so you can upload it to a course site or email it."</span>
        </p>
    }
}

async fn fetch_text(url: &str) -> Option<String> {
    let response = JsFuture::from(window().fetch_with_str(url)).await.ok()?;
    JsFuture::from(response.unchecked_into::<web_sys::Response>().text().ok()?)
        .await
        .ok()?
        .as_string()
}

fn current_site_url() -> String {
    site_url(&browser::url()).into()
}

fn names<T>(list: &[(T, &'static str)]) -> Vec<&'static str> {
    list.iter().map(|(_, name)| *name).collect()
}

/// A `<select>` that passes the selected index to `set`. The first option is the default.
#[component]
fn OptionSelect(
    choices: RwSignal<EmbedOptions>,
    label: &'static str,
    names: Vec<&'static str>,
    set: fn(&mut EmbedOptions, usize),
) -> impl IntoView {
    let pick = move |index: i32| choices.update(|choices| set(choices, index.max(0) as usize));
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
