//! Exports the run as an embeddable figure, either as a code snippet or as a standalone HTML file.

use leptos::prelude::*;
use leptos::task::spawn_local;
use locksim_params::{Keyword, Query, QuizSubject, ResolvedQuery, ThemeChoice};
use locksim_view::embed::{
    EditScope, EmbedOptions, Host, figure_height, figure_url, single_file, site_url, snippet,
    support_file,
};
use locksim_view::export::file_name;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;

use crate::app::browser;
use crate::app::browser::download::{blob, download};
use crate::app::components::copy_button::CopyButton;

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

/// The embed code for a run, with a menu for the type of site, further options and a preview.
#[component]
pub fn Embed(shown: Memo<ResolvedQuery>, choices: RwSignal<EmbedOptions>) -> impl IntoView {
    let is_open = RwSignal::new(false);
    let text = move || snippet(&current_site_url(), &shown.get(), &choices.get());
    // Changing an iframe's URL would add a history entry, so each URL gets a new iframe.
    let preview = move || {
        let query = choices.get().query(&shown.get());
        is_open.get().then(|| (figure_url("", &query), figure_height(&query)))
    };
    let support_file = move || support_file(&current_site_url(), &choices.get());
    view! {
        <div class="embedding">
            <OptionSelect choices label="Embed in " names=Host::KEYWORDS.into() set=|options, index| options.host = Host::ALL[index] />
            <p class="share">
                <textarea readonly rows="6" spellcheck="false" aria-label="Embed code" prop:value=text></textarea>
                <CopyButton label="Copy code" text=Signal::derive(text) />
            </p>
            <p class="small">{move || choices.get().host.hint()}</p>
            {move || support_file().map(|file| view! {
                <label class="small">
                    {file.name}
                    <textarea readonly rows="3" spellcheck="false" prop:value=file.text></textarea>
                </label>
            })}
            <details on:toggle=move |_| is_open.update(|open| *open = !*open)>
                <summary>"Customize and preview"</summary>
                <OptionSelect choices label="Readers can change " names=names(&EditScope::ALL) set=|options, index| options.editable = EditScope::ALL[index].0 />
                <OptionSelect choices label="Quiz question " names=names(&QUESTIONS) set=|options, index| options.question = QUESTIONS[index].0 />
                <OptionSelect choices label="Theme " names=names(&THEMES) set=|options, index| options.theme = THEMES[index].0 />
                {PACKAGE.filter(|name| !name.is_empty()).map(|_| view! {
                    <OptionSelect choices label="Script from " names=vec!["this site", "npm, via jsDelivr"] set=|options, index| options.package = PACKAGE.filter(|_| index > 0) />
                })}
                <label class="opt">
                    "Title "
                    <input type="text" autocomplete="off" value=choices.get_untracked().title on:input:target=move |event| choices.write().title = event.target().value() />
                </label>
                <For each=preview key=Clone::clone let((url, height))>
                    <div class="preview"><iframe src=url title="Preview" height=height></iframe></div>
                </For>
            </details>
        </div>
    }
}

/// The embed code in the embedding guide, for the run in the guide's URL.
#[component]
pub fn GuideEmbed() -> impl IntoView {
    let (query, notices) = Query::parse(&browser::query_string());
    let choices = RwSignal::new(EmbedOptions::new(Host::Html));
    // The guide's first figure is static HTML, so that it needs no WebAssembly for the default run.
    if let Some(figure) = browser::find("#your-figure") {
        let printed = choices.get_untracked().query(&query).print();
        for (key, value) in printed.split('&').filter_map(|pair| pair.split_once('=')) {
            let _ = figure.set_attribute(key, value);
        }
    }
    view! {
        {notices.iter().map(|notice| view! { <p class="notice">{notice.to_string()}</p> }).collect_view()}
        <p>"To show another run, " <a href=["./?", &query.print()].concat()>"change it in the simulator"</a> " and press " <em>"Share"</em> "."</p>
        <Embed shown=Memo::new(move |_| query) choices />
    }
}

/// The button that saves the figure as a self-contained HTML file.
#[component]
pub fn SingleFile(
    shown: Memo<ResolvedQuery>,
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
        <button class="btn" aria-label="Standalone figure (HTML)" title="Standalone figure (HTML), which works offline" on:click=save>"HTML"</button>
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

/// A `<select>` that passes the selected index to `set`.
#[component]
fn OptionSelect(
    choices: RwSignal<EmbedOptions>,
    label: &'static str,
    names: Vec<&'static str>,
    set: fn(&mut EmbedOptions, usize),
) -> impl IntoView {
    let pick = move |index: i32| choices.update(|choices| set(choices, index.max(0) as usize));
    let option = |(index, name): (usize, &'static str)| {
        let mut chosen = choices.get_untracked();
        set(&mut chosen, index);
        view! { <option selected=chosen == choices.get_untracked()>{name}</option> }
    };
    view! {
        <label class="opt">
            {label}
            <select on:change:target=move |event| pick(event.target().selected_index())>
                {names.into_iter().enumerate().map(option).collect_view()}
            </select>
        </label>
    }
}
