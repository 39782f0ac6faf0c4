//! The figure for other pages, as a snippet or as one file, with a preview.

use leptos::prelude::*;
use leptos::task::spawn_local;
use locksim_params::{Query, Subject, ThemeChoice};
use locksim_view::diagram::embed::{
    Choices, Freedom, Host, address, file, height, single_file, site, snippet,
};
use locksim_view::diagram::export::file_name;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;

use super::browser;
use super::clipboard::copy;
use super::download::{blob, download};

/// The name under which the site's owner publishes the npm package. See `docs/releasing.md`.
const PACKAGE: Option<&str> = option_env!("NPM_PACKAGE");

/// The colours that a figure can have.
const THEMES: [(ThemeChoice, &str); 3] =
    [(ThemeChoice::Auto, "automatic"), (ThemeChoice::Light, "light"), (ThemeChoice::Dark, "dark")];

/// What a figure can ask.
const QUESTIONS: [(Option<Subject>, &str); 3] = [
    (None, "nothing"),
    (Some(Subject::Stored), "what will be stored"),
    (Some(Subject::Holder), "who has the lock"),
];

/// A snippet for the run that is shown, with a preview once it is opened.
#[component]
pub fn Embed(
    shown: Signal<Query>,
    /// Whether that is out of sight, or about to change again.
    is_changing: Signal<bool>,
    says: RwSignal<String>,
) -> impl IntoView {
    let choices = RwSignal::new(Choices::new(Host::Html));
    let is_open = RwSignal::new(false);
    // A snippet runs its link to find its height. So there is none until it is seen, and none for each frame.
    let settled = Memo::new(move |before: Option<&Query>| match before {
        Some(before) if is_changing.get() => *before,
        Some(_) | None => shown.get(),
    });
    let text = move || {
        if is_open.get() {
            snippet(&own_site(), &settled.get(), &choices.get())
        } else {
            String::new()
        }
    };
    // Another address in the same frame would be a step of the browser's history. So the address is
    // the frame's key, and each one gets a new frame.
    let preview = move || {
        let query = choices.get().query(&settled.get());
        is_open.get().then(|| (address("", &query), height(&query)))
    };
    let needed = move || file(&own_site(), &choices.get());
    view! {
        <details class="embedding" on:toggle=move |_| is_open.update(|open| *open = !*open)>
            <summary>"Put it into your own page"</summary>
            <div class="opts">
                <Pick choices label="For " names=Host::WORDS.into() set=|it, at| it.host = Host::ALL[at] />
                <Pick choices label="Readers can change " names=names(&Freedom::ALL) set=|it, at| it.freedom = Freedom::ALL[at].0 />
                <Pick choices label="It asks readers " names=names(&QUESTIONS) set=|it, at| it.question = QUESTIONS[at].0 />
                <Pick choices label="Colours " names=names(&THEMES) set=|it, at| it.theme = THEMES[at].0 />
                {PACKAGE.filter(|name| !name.is_empty()).map(|_| view! {
                    <Pick choices label="Script from " names=vec!["this site", "npm, by jsDelivr"] set=|it, at| it.package = PACKAGE.filter(|_| at > 0) />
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
                <button class="btn" on:click=move |_| copy(text(), says)>"Copy"</button>
            </p>
            <p class="small">{move || choices.get().host.hint()} " " <a href="embedding.html">"All about embedding"</a></p>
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
        <SingleFile shown choices says />
    }
}

/// Saves the figure as one HTML file.
#[component]
fn SingleFile(
    shown: Signal<Query>,
    choices: RwSignal<Choices>,
    says: RwSignal<String>,
) -> impl IntoView {
    let save = move |_| {
        let (run, choices) = (shown.get_untracked(), choices.get_untracked());
        says.set("Loading the program …".into());
        spawn_local(async move {
            let file = (fetch_text("v1/single.html").await)
                .and_then(|blank| single_file(&blank, &own_site(), &run, &choices))
                .ok_or("v1/single.html could not be loaded from this site. Try again.")
                .and_then(|html| blob(html.as_bytes(), "text/html"));
            says.set(
                file.map_or_else(Into::into, |file| download(&file_name(&run, "html"), &file)),
            );
        });
    };
    view! {
        <p class="share">
            <button class="btn" on:click=save>"Figure as one file (HTML)"</button>
            <span class="small">"It plays without a network. Upload it to a course, or send it."</span>
        </p>
    }
}

async fn fetch_text(address: &str) -> Option<String> {
    let response = JsFuture::from(window().fetch_with_str(address)).await.ok()?;
    JsFuture::from(response.unchecked_into::<web_sys::Response>().text().ok()?)
        .await
        .ok()?
        .as_string()
}

fn own_site() -> String {
    site(&browser::link()).into()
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
