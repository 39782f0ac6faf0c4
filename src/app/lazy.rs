//! Chunks of the program that are fetched when somebody first needs them.
//!
//! A build with the feature `split` splits them off (see `xtask/src/split.rs`). Any other has them in
//! the program from the start.

use std::pin::Pin;

use leptos::html::Div;
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;

use super::check;
use super::course::Course;
use super::shared::animation::Animation;
use super::shared::browser;
use super::shared::compare::Compare;
use super::shared::faults::Faults;
use super::shared::log::Log;
use super::shared::options::Options;
use super::shared::page::Page;
use super::shared::share::Share;

use super::simulator::service_table::ServiceTable;

#[cfg(feature = "split")]
type LoadError = wasm_split_helpers::SplitLoaderError;
#[cfg(not(feature = "split"))]
type LoadError = std::convert::Infallible;

/// Makes an async function whose code is in a file of its own. Its error says that the file could not be
/// fetched; the next call tries again. What two files share gets a third, so there are few.
macro_rules! split {
    ($name:ident($($argument:ident: $type:ty),+) -> $output:ty, from $file:ident: $body:expr) => {
        #[cfg(feature = "split")]
        #[wasm_split_helpers::wasm_split($file, fallible)]
        fn $name($($argument: $type),+) -> Result<$output, LoadError> {
            Ok($body)
        }

        #[cfg(not(feature = "split"))]
        async fn $name($($argument: $type),+) -> Result<$output, LoadError> {
            Ok($body)
        }
    };
}

/// Makes such a function that puts a view in the place of what an element shows.
macro_rules! chunk {
    ($name:ident from $file:ident: $make:expr) => {
        split!($name(place: HtmlElement, page: Page) -> (), from $file: show(place, move || make($make, page)));
    };
}

chunk!(log from run: |page| view! { <Log page /> });
chunk!(options from run: |page| view! { <Options page /> });
chunk!(compare from run: |page| view! { <Compare page /> });
chunk!(faults from faults: |page| view! { <Faults page /> });
chunk!(course from faults: |page| view! { <Course page /> });
chunk!(share from share: |page| view! { <Share page /> });
chunk!(animation from animation: |page| view! { <Animation page /> });
chunk!(service_table from table: |page| view! { <ServiceTable page /> });
split!(check_page(place: HtmlElement) -> (), from check: show(place, check::CheckPage));
split!(check_reply(request: String) -> String, from check: check::reply(&request));

/// Fetches the page of the check into its place.
pub fn load_check(place: HtmlElement) {
    // Leptos has no executor until it has mounted something.
    wasm_bindgen_futures::spawn_local(async move {
        if check_page(place).await.is_err() {
            browser::show_failure();
        }
    });
}

/// What a worker answers to a request of that page.
///
/// # Errors
///
/// If the chunk cannot be fetched.
pub async fn work(request: String) -> Result<String, LoadError> {
    check_reply(request).await
}

fn make<V>(view: impl FnOnce(Page) -> V, page: Page) -> V {
    view(page)
}

/// The chunks.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Chunk {
    /// All steps of a run.
    Log,
    /// The settings that are rarely changed.
    Options,

    /// Another run below this one.
    Compare,
    /// What goes wrong.
    Faults,
    /// What can be taken along.
    Share,
    /// The encoder for the story as a GIF.
    Animation,

    /// Every lock in every scenario.
    ServiceTable,
    /// The exercises.
    Course,
}

/// Resolves to whether the chunk could be loaded.
type Fetched = Pin<Box<dyn Future<Output = bool>>>;

impl Chunk {
    fn fetch(self, place: HtmlElement, page: Page) -> Fetched {
        match self {
            Chunk::Log => Box::pin(async move { log(place, page).await.is_ok() }),
            Chunk::Options => Box::pin(async move { options(place, page).await.is_ok() }),
            Chunk::Compare => Box::pin(async move { compare(place, page).await.is_ok() }),
            Chunk::Faults => Box::pin(async move { faults(place, page).await.is_ok() }),
            Chunk::Course => Box::pin(async move { course(place, page).await.is_ok() }),
            Chunk::Share => Box::pin(async move { share(place, page).await.is_ok() }),
            Chunk::Animation => Box::pin(async move { animation(place, page).await.is_ok() }),
            Chunk::ServiceTable => {
                Box::pin(async move { service_table(place, page).await.is_ok() })
            }
        }
    }
}

/// Puts a view in the place of what an element shows. The view may look at that while it is made.
pub fn show<V: IntoView + 'static>(place: HtmlElement, view: impl FnOnce() -> V + 'static) {
    let Ok(holder) = document().create_element("div") else {
        return;
    };
    mount_to(holder.clone().unchecked_into(), view).forget();
    let pressed = place.query_selector("[data-id][aria-busy]").ok().flatten();
    place.replace_children_with_node_1(&holder);
    if let Some(button) =
        pressed.and_then(|it| browser::control(&place, &it.get_attribute("data-id")?))
    {
        button.click();
    }
}

/// Stands in for a chunk that did not load. Any press there tries again.
#[component]
fn Failed() -> impl IntoView {
    view! { <p role="alert">"This could not be loaded. " <button class="txt line">"Try again"</button></p> }
}

/// Fetches a chunk into its place, unless it is there or on its way.
pub fn load(chunk: Chunk, place: HtmlElement, page: Page, is_fetched: StoredValue<bool>) {
    if is_fetched.get_value() {
        return;
    }
    is_fetched.set_value(true);
    let focused = browser::focused_in(&place);
    let _ = place.set_attribute("aria-busy", "true");
    spawn_local(async move {
        let has_come = chunk.fetch(place.clone(), page).await;
        let _ = place.remove_attribute("aria-busy");
        if !has_come {
            is_fetched.set_value(false);
            show(place, Failed);
        } else if let Some(focused) = focused {
            browser::focus_in(&place, &focused);
        }
    });
}

/// The place of a chunk, which is fetched when it is first wanted.
#[component]
pub fn Lazy(
    page: Page,
    chunk: Chunk,
    /// Whether it is wanted now.
    is_wanted: Memo<bool>,
    /// What stands there until then, as HTML.
    #[prop(optional)]
    html: String,
) -> impl IntoView {
    let place = NodeRef::<Div>::new();
    let is_fetched = StoredValue::new(false);
    let fetch = move || {
        if let Some(place) = place.get_untracked().filter(|_| is_wanted.get_untracked()) {
            load(chunk, (*place).clone(), page, is_fetched);
        }
    };
    Effect::new(move || {
        if is_wanted.get() {
            fetch();
        }
    });
    view! { <div node_ref=place inner_html=html on:click=move |_| fetch()></div> }
}
