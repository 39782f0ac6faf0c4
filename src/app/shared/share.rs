//! Takes a run out of the page: as a link, a picture or data.

use leptos::prelude::*;
use leptos::task::spawn_local;
use locksim_model::{Duration, Time};
use locksim_params::{Query, View};
use locksim_view::diagram;
use locksim_view::diagram::{Place, Theme, export};
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

use super::animation::Animation;
use super::browser;
use super::clipboard::copy;
use super::download::{blob, download, png};
use super::embed::Embed;
use super::page::{Change, Page, Panel};

/// The files that one can have.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum File {
    Png,
    Svg,
    Poster,
    Json,
    Log,
}

impl File {
    /// Each with the words on its button and the ending of its name.
    const ALL: [(File, &str, &str); 5] = [
        (File::Png, "Picture (PNG)", "png"),
        (File::Svg, "Picture (SVG)", "svg"),
        (File::Poster, "Picture with steps (SVG)", "steps.svg"),
        (File::Json, "All events (JSON)", "json"),
        (File::Log, "Steps (text)", "txt"),
    ];

    /// Makes the file. Its error says why there is none.
    async fn make(self, page: Page, link: &str) -> Result<Blob, &'static str> {
        let (scene, query) = (page.scene.get_untracked(), page.query.get_untracked());
        let (text, kind) = match self {
            File::Png => return png(&diagram::plain(&scene, None)).await,
            File::Svg => {
                (diagram::file(&diagram::plain(&scene, None), Theme::Light), "image/svg+xml")
            }
            File::Poster => {
                (diagram::file(&diagram::poster(&scene, link), Theme::Light), "image/svg+xml")
            }
            File::Json => (export::json(&scene.run, &query.print()), "application/json"),
            File::Log => (export::log(&query, link), "text/plain;charset=utf-8"),
        };
        blob(text.as_bytes(), kind)
    }
}

/// The link of what is shown, with its moment, and buttons for everything else.
#[component]
pub fn Share(page: Page) -> impl IntoView {
    let says = RwSignal::new(String::new());
    // The moment is a part of it.
    let shown = Signal::derive(move || {
        let mut query: Query = page.query.get();
        let moment = page.sight.get().moment.as_ref().map(|moment| moment.now);
        query.view.t = moment.map_or(Duration::ZERO, |now| now.since(Time::ZERO));
        query
    });
    let link = move || export::address(&browser::link(), &shown.get());
    let button = |(file, name, ending): (File, &'static str, &'static str)| {
        let take = move |_| {
            let link = link();
            spawn_local(async move {
                let name = export::file_name(&page.query.get_untracked(), ending);
                says.set(match file.make(page, &link).await {
                    Ok(blob) => download(&name, &blob),
                    Err(why) => why.into(),
                });
            });
        };
        view! { <button class="btn" on:click=take>{name}</button> }
    };

    let is_changing = Signal::derive(move || {
        page.player.now.get().is_playing || page.panel.get() != Some(Panel::Share)
    });
    view! {
        <p class="share on-site">
            <input type="text" readonly prop:value=link aria-label="Link to this run" />
            <button class="btn" on:click=move |_| copy(link(), says)>"Copy the link"</button>
        </p>
        // A figure may be far from the site, or without a network.
        {(page.place == Place::Page).then(|| view! { <Embed shown is_changing says /> })}
        <div class="share" role="group" aria-label="Download" inert=page.scenes.is_pending>
            <div><Animation page /></div>
            {File::ALL.map(button).collect_view()}
        </div>
        <OpenSaved page says />
        <p role="status">{says}</p>
    }
}

/// Shows a run that was saved as JSON, from a file that is chosen or dropped, or from its text.
#[component]
fn OpenSaved(page: Page, says: RwSignal<String>) -> impl IntoView {
    let show = move |text: &str| {
        says.set(match export::open(text) {
            Ok(saved) => {
                let View { theme, .. } = page.query.get_untracked().view;
                let at = saved.view.t;
                let view = View { embed: false, theme, ..saved.view };
                page.turn(Change::Step, Query { view, ..saved });
                if !at.is_zero() {
                    page.go_to(Time::ZERO + at);
                }
                browser::reveal(".stage");
                "The saved run is shown.".into()
            }
            Err(wrong) => wrong,
        });
    };
    let read = move |file: web_sys::File| {
        if let Err(wrong) = export::check_length(file.size() as usize) {
            return says.set(wrong);
        }
        let text = JsFuture::from(file.text());
        spawn_local(async move {
            match text.await.ok().and_then(|text| text.as_string()) {
                Some(text) => show(&text),
                None => says.set("The browser could not read this file.".into()),
            }
        });
    };
    let choose = move |input: web_sys::HtmlInputElement| {
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            read(file);
        }
        // The same file can be chosen again.
        input.set_value("");
    };
    view! {
        <p class="share">
            <label>
                "Open a saved run: choose its JSON file, or drop it here "
                <input type="file" accept=".json,application/json" on:change:target=move |event| choose(event.target()) />
            </label>
            <label>
                "Or paste its text "
                <input type="text" autocomplete="off" on:input:target=move |event| show(&event.target().value()) />
            </label>
        </p>
    }
}
