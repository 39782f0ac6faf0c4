//! The dialog that exports a run as a URL, an image or data, and imports saved runs.

pub mod embed;
mod gif;
mod labels;

use embed::{Embed, SingleFile};
use gif::GifExport;
use labels::LabelFields;
use leptos::prelude::*;
use leptos::task::spawn_local;
use locksim_model::{Duration, Time};
use locksim_params::{Query, Resolved, ResolvedQuery, ViewOptions};
use locksim_view::diagram::{self, Placement, Scene, Theme};
use locksim_view::embed::{EmbedOptions, Host};
use locksim_view::export;
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

use crate::app::browser;
use crate::app::browser::download::{blob, download, encode_png};
use crate::app::components::copy_button::CopyButton;
use crate::app::context::{
    use_mode, use_navigator, use_panels, use_playback, use_run, use_timeline, use_url,
};
use crate::app::effect::effect;
use crate::app::state::keyed::KeyedSignal;
use crate::app::state::url::Change;

/// The message about the last export or import, which belongs to the query that it saved or loaded.
type TransferStatus = KeyedSignal<ResolvedQuery, String>;

/// An export format.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Format {
    Png,
    Svg,
    Poster,
    Json,
    Log,
}

impl Format {
    const ALL: [Format; 5] = [Format::Png, Format::Svg, Format::Poster, Format::Json, Format::Log];

    /// Returns the label of the format's button, its full name, and the file extension.
    fn names(self) -> [&'static str; 3] {
        match self {
            Format::Png => ["PNG", "Diagram (PNG)", "png"],
            Format::Svg => ["SVG", "Diagram (SVG)", "svg"],
            Format::Poster => ["Poster", "Poster with diagram and steps (SVG)", "steps.svg"],
            Format::Json => ["JSON", "All events (JSON)", "json"],
            Format::Log => ["Text", "Step log (text)", "txt"],
        }
    }

    /// Creates a file in this format. On failure, returns a message for the user.
    async fn export(
        self,
        scene: &Scene,
        query: &ResolvedQuery,
        run_url: &str,
    ) -> Result<Blob, &'static str> {
        let (text, media_type) = match self {
            Format::Png => return encode_png(&diagram::titled_diagram(scene, query)).await,
            Format::Svg => (
                diagram::svg_file(&diagram::titled_diagram(scene, query), Theme::Light),
                "image/svg+xml",
            ),
            Format::Poster => {
                (diagram::svg_file(&diagram::poster(scene, run_url), Theme::Light), "image/svg+xml")
            }
            Format::Json => (export::json(&scene.run, &query.print()), "application/json"),
            Format::Log => (export::log(query, run_url), "text/plain;charset=utf-8"),
        };
        blob(text.as_bytes(), media_type)
    }
}

/// The content of the Share dialog. It exists only while the dialog is open, because generating the
/// embed code simulates the run.
#[component]
pub fn Share() -> impl IntoView {
    let panels = use_panels();
    let choices = RwSignal::new(EmbedOptions::new(Host::Html));

    // The figure has what the reader sees, until the reader chooses otherwise in the dialog.
    let mode = use_mode();
    let shows_cards = Memo::new(move |_| mode.get().shows_cards());
    choices.write().has_state_view = shows_cards.get_untracked();
    effect(move || choices.write().has_state_view = shows_cards.get());

    move || panels.is_sharing().then(|| view! { <Exports choices /> })
}

/// A link to the current run, its embed code, and buttons to export or import a run.
#[component]
fn Exports(choices: RwSignal<EmbedOptions>) -> impl IntoView {
    let url = use_url();
    let run = use_run();
    let timeline = use_timeline();
    let mode = use_mode();

    let status = TransferStatus::new(move || url.query());
    if let Some(quiz) = url.query_untracked().view.quiz {
        choices.write().question = Some(quiz.subject);
    }
    let shown = Memo::new(move |_| {
        let time = match timeline.now() {
            Some(now) if !mode.get().is_asking() => now.since(Time::ZERO),
            Some(_) | None => Duration::ZERO,
        };
        url.query().edit(|query| query.view.time = time)
    });
    let run_url = move || export::page_url(&browser::url(), &shown.get());

    let button = |format: Format| {
        let [label, name, extension] = format.names();
        let save = move |_| {
            let run_url = run_url();
            let report = status.setter();
            spawn_local(async move {
                let scene = run.scene_untracked();
                let query = url.query_untracked();
                let name = export::file_name(&query, extension);
                report(match format.export(&scene, &query, &run_url).await {
                    Ok(blob) => download(&name, &blob),
                    Err(error) => error.into(),
                });
            });
        };
        view! { <button class="btn" aria-label=name title=name on:click=save>{label}</button> }
    };

    // Offer embedding only on the main page, because a figure may be unable to reach the site.
    let is_page = url.place() == Placement::Page;
    // The figure's options depend on the run, which an import or Back can replace.
    let embedded_run = move || if is_page { Some(url.run()) } else { None };
    view! {
        <p class="share on-site">
            <input type="text" readonly prop:value=run_url aria-label="Link to this run" />
            <CopyButton label="Copy link" text=Signal::derive(run_url) />
        </p>
        <For each=embedded_run key=Resolved::print children=move |_| view! { <Embed shown choices /> } />
        {is_page.then(LabelFields)}
        <h3>"Download"</h3>
        <div class="downloads" role="group" aria-label="Download" inert=move || run.is_pending()>
            <GifExport status />
            {Format::ALL.map(button).collect_view()}
            {is_page.then(|| view! { <SingleFile shown choices status /> })}
        </div>
        <details><summary>"Open a saved run"</summary><ImportRun status /></details>
        <p class="status" role="status">{move || status.get()}</p>
    }
}

/// The controls for importing a run that was saved as JSON. The user can select a file, drop a file
/// or paste the text.
#[component]
fn ImportRun(status: TransferStatus) -> impl IntoView {
    let url = use_url();
    let playback = use_playback();
    let navigator = use_navigator();

    let show = move |text: &str| {
        status.set(match export::import_json(text) {
            Ok(saved) => {
                let ViewOptions { theme, .. } = url.query_untracked().view;
                let at = saved.view.time;
                let view = ViewOptions { theme, ..saved.view };
                navigator.navigate(Change::Step, Query { view, ..*saved });
                if !at.is_zero() {
                    playback.seek((Time::ZERO + at).into());
                }
                "Loaded the saved run.".into()
            }
            Err(error) => error,
        });
    };
    let read = move |file: web_sys::File| {
        if let Err(error) = export::check_file_size(file.size() as usize) {
            return status.set(error);
        }
        let text = JsFuture::from(file.text());
        spawn_local(async move {
            match text.await.ok().and_then(|text| text.as_string()) {
                Some(text) => show(&text),
                None => status.set("The browser could not read this file.".into()),
            }
        });
    };
    let choose = move |input: web_sys::HtmlInputElement| {
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            read(file);
        }
        // Reset the input, so that the same file can be selected again.
        input.set_value("");
    };
    view! {
        <p class="share">
            <label>
                "To open a saved run, choose its JSON file or drop it here "
                <input type="file" accept=".json,application/json" on:change:target=move |event| choose(event.target()) />
            </label>
            <label>
                "Or paste the JSON "
                <input type="text" autocomplete="off" on:input:target=move |event| show(&event.target().value()) />
            </label>
        </p>
    }
}
