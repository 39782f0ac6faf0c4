//! Exports the run as an embeddable figure, either as a code snippet or as a standalone HTML file.

use leptos::prelude::*;
use leptos::task::spawn_local;
use locksim_params::{Keyword, PageKeys, Query, QuizSubject, Resolved, ResolvedQuery, ThemeChoice};
use locksim_view::cards::has_cards;
use locksim_view::diagram::live::has_pause;
use locksim_view::embed::{
    EditScope, EmbedOptions, Host, fencing_gap_warning, figure_height, figure_url, question_name,
    single_file, site_url, snippet, support_file,
};
use locksim_view::export::file_name;
use locksim_view::text::format_approx;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;

use super::TransferStatus;
use crate::app::browser;
use crate::app::browser::download::{blob, download};
use crate::app::components::copy_button::CopyButton;

/// The name of the published npm package. See `docs/releasing.md`.
const PACKAGE: Option<&str> = option_env!("NPM_PACKAGE");

/// The themes of a figure, with their labels.
const THEMES: [(ThemeChoice, &str); 3] =
    [(ThemeChoice::Auto, "automatic"), (ThemeChoice::Light, "light"), (ThemeChoice::Dark, "dark")];

/// The embed code for a run, with a menu for the type of site, further options and a preview.
#[component]
pub fn Embed(shown: Memo<ResolvedQuery>, choices: RwSignal<EmbedOptions>) -> impl IntoView {
    let is_open = RwSignal::new(false);
    let run = *shown.get_untracked().run();
    let scopes = EditScope::offered(&run);
    // The choices outlive the dialog, but some of them fit only the run that they were made for.
    choices.update(|options| {
        options.fences_reads = false;
        options.has_state_view &= has_cards(run.setup());
        if !scopes.contains(&options.editable) {
            options.editable = EditScope::Numbers;
        }
    });

    let text = Memo::new(move |_| snippet(&current_site_url(), &shown.get(), &choices.get()));
    let start = move || {
        let time = shown.get().view.time;
        if time.is_zero() {
            return None;
        }
        Some(format!(" It opens at {}, where playback is now.", format_approx(time)))
    };
    let hosts = Host::ALL
        .iter()
        .map(|&host| Choice::new(host.keyword(), move |options| options.host = host));
    // Changing an iframe's URL would add a history entry, so each URL gets a new iframe.
    let preview = move || {
        let query = choices.get().query(&shown.get());
        if !is_open.get() {
            return None;
        }
        Some((figure_url("", &query), figure_height(&query)))
    };
    let support_file = move || support_file(&current_site_url(), &choices.get());
    view! {
        <div class="embedding">
            <OptionSelect choices label="Embed in " list=hosts.collect() />
            <p class="share">
                <textarea readonly rows="6" spellcheck="false" aria-label="Embed code" prop:value=text></textarea>
                <CopyButton label="Copy code" text=text.into() />
            </p>
            <p class="small">{move || choices.get().host.hint()}{start}</p>
            <FencingGapWarning shown choices />
            {move || support_file().map(|file| view! {
                <label class="small">
                    {file.name}
                    <textarea readonly rows="3" spellcheck="false" prop:value=file.text></textarea>
                </label>
            })}
            <details on:toggle=move |_| is_open.update(|open| *open = !*open)>
                <summary>"Customize and preview"</summary>
                <FigureOptions run choices />
                <For each=preview key=Clone::clone let((url, height))>
                    <div class="preview"><iframe src=url title="Preview" height=height></iframe></div>
                </For>
            </details>
        </div>
    }
}

/// The choices that change how a figure of `run` looks and what its readers can do.
#[component]
fn FigureOptions(run: Resolved, choices: RwSignal<EmbedOptions>) -> impl IntoView {
    let scopes = EditScope::offered(&run)
        .into_iter()
        .map(|scope| Choice::new(&scope.label(&run), move |options| options.editable = scope))
        .collect();
    let questions =
        [None].into_iter().chain(QuizSubject::ALL.iter().copied().map(Some)).map(|question| {
            Choice::new(question.map_or("none", question_name), move |options| {
                options.question = question
            })
        });
    let explanations = [("numbered steps", true), ("only the headline", false)]
        .map(|(name, is_on)| Choice::new(name, move |options| options.has_explanation = is_on));
    let states = [
        ("off", false),
        (if has_pause(&run) { "on, with “Pause A yourself”" } else { "on" }, true),
    ]
    .map(|(name, is_on)| Choice::new(name, move |options| options.has_state_view = is_on));
    let themes =
        THEMES.map(|(theme, name)| Choice::new(name, move |options| options.theme = theme));
    let sources = [("this site", None), ("npm, via jsDelivr", PACKAGE)]
        .map(|(name, package)| Choice::new(name, move |options| options.package = package));
    view! {
        <OptionSelect choices label="Readers can change " list=scopes />
        <OptionSelect choices label="Explanation " list=explanations.into() />
        {has_cards(run.setup()).then(|| view! { <OptionSelect choices label="State view " list=states.into() /> })}
        <OptionSelect choices label="Quiz question " list=questions.collect() />
        <OptionSelect choices label="Theme " list=themes.into() />
        {PACKAGE.filter(|name| !name.is_empty()).map(|_| view! { <OptionSelect choices label="Script from " list=sources.into() /> })}
        <label class="opt">
            "Title "
            <input type="text" autocomplete="off" placeholder="for screen readers" value=choices.get_untracked().title on:input:target=move |event| choices.write().title = event.target().value() />
        </label>
    }
}

/// A warning that the figure can lose an update despite fencing, with the remedy.
#[component]
fn FencingGapWarning(shown: Memo<ResolvedQuery>, choices: RwSignal<EmbedOptions>) -> impl IntoView {
    let unfixed = Memo::new(move |_| {
        EmbedOptions { fences_reads: false, ..choices.get() }.query(&shown.get())
    });
    let warning = Memo::new(move |_| fencing_gap_warning(&unfixed.get()));
    let is_fixed = move || choices.read().fences_reads;
    view! {
        <div class="notice" hidden=move || warning.read().is_none() && !is_fixed()>
            <p>
                {warning}
                <label class="opt">
                    <input type="checkbox" prop:checked=is_fixed on:change:target=move |event| choices.write().fences_reads = event.target().checked() />
                    <span>"Prevent that: send the token with reads too"</span>
                </label>
            </p>
        </div>
    }
}

/// The embed code in the embedding guide, for the run in the guide's URL.
#[component]
pub fn GuideEmbed() -> impl IntoView {
    let (query, notices) = Query::parse(&browser::query_string(&PageKeys::of_run()));
    let choices = RwSignal::new(EmbedOptions::new(Host::Html));
    // The guide's first figure is static HTML, so that it needs no WebAssembly for the default run.
    if let Some(figure) = browser::find("#your-figure") {
        let printed = choices.get_untracked().query(&query).print();
        for (key, value) in form_urlencoded::parse(printed.as_bytes()) {
            let _ = figure.set_attribute(&key, &value);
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
    status: TransferStatus,
) -> impl IntoView {
    let save = move |_| {
        let run = shown.get_untracked();
        let choices = choices.get_untracked();
        let report = status.setter();
        report("Loading the simulator …".into());
        spawn_local(async move {
            let file = (fetch_text("v1/single.html").await)
                .and_then(|template| single_file(&template, &current_site_url(), &run, &choices))
                .ok_or("Failed to load v1/single.html from this site. Try again.")
                .and_then(|html| blob(html.as_bytes(), "text/html"));
            report(file.map_or_else(Into::into, |file| download(&file_name(&run, "html"), &file)));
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

/// One entry of an [`OptionSelect`].
struct Choice {
    name: String,
    apply: Box<dyn Fn(&mut EmbedOptions) + Send>,
}

impl Choice {
    fn new(name: &str, apply: impl Fn(&mut EmbedOptions) + Send + 'static) -> Choice {
        Choice { name: name.into(), apply: Box::new(apply) }
    }
}

/// A `<select>` that applies the selected entry to `choices`.
#[component]
fn OptionSelect(
    choices: RwSignal<EmbedOptions>,
    label: &'static str,
    list: Vec<Choice>,
) -> impl IntoView {
    let option = |choice: &Choice| {
        let mut chosen = choices.get_untracked();
        (choice.apply)(&mut chosen);
        view! { <option selected=chosen == choices.get_untracked()>{choice.name.clone()}</option> }
    };
    let options = list.iter().map(option).collect_view();
    let pick = move |index: i32| {
        if let Some(choice) = list.get(index as usize) {
            choices.update(&choice.apply);
        }
    };
    view! {
        <label class="opt">
            {label}
            <select on:change:target=move |event| pick(event.target().selected_index())>
                {options}
            </select>
        </label>
    }
}
