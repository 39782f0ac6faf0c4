//! Chunks of the program that are fetched when somebody first needs them. What is left, the core, is
//! enough for the picture and the verdict of a link.
//!
//! A build with the feature `split` splits them off (see `xtask/src/split.rs`). Any other has them in
//! the program from the start.

use std::pin::Pin;

use leptos::html::Div;
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;

use super::check::CheckPage;
use super::check::requests::{AnswerTo, PlotOf};
use super::course::Course;
use super::shared::browser;
use super::shared::compare::Compare;
use super::shared::faults::Faults;
use super::shared::log::Log;
use super::shared::options::Options;
use super::shared::page::Page;
use super::shared::requests::{FollowUpTo, VerdictOn};
use super::shared::share::Share;
use super::shared::worker::{Request, json};
use super::simulator::service_table::ServiceTable;

#[cfg(feature = "split")]
type LoadError = wasm_split_helpers::SplitLoaderError;
#[cfg(not(feature = "split"))]
type LoadError = std::convert::Infallible;

/// Makes an async function whose code is in a file of its own. Its error says that the file could not be
/// fetched; the next call tries again.
macro_rules! split {
    ($name:ident($($argument:ident: $type:ty),*) -> $output:ty, from $file:ident: $body:expr) => {
        #[cfg(feature = "split")]
        #[wasm_split_helpers::wasm_split($file, fallible)]
        fn $name($($argument: $type),*) -> Result<$output, LoadError> {
            Ok($body)
        }

        #[cfg(not(feature = "split"))]
        async fn $name($($argument: $type),*) -> Result<$output, LoadError> {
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
chunk!(service_table from run: |page| view! { <ServiceTable page /> });
split!(run_page() -> Mount, from page: super::mount_run);
split!(check_page() -> Mount, from check: |place| show(place, CheckPage));
split!(answer(link: &str) -> String, from check: json::<AnswerTo>(link));
split!(plot(link: &str) -> String, from check: json::<PlotOf>(link));
split!(verdict(link: &str) -> String, from advice: json::<VerdictOn>(link));
split!(follow_up(link: &str) -> String, from advice: json::<FollowUpTo>(link));

/// Puts the components of a page in the place of its static HTML.
pub type Mount = fn(HtmlElement);

/// Fetches the components of this page.
///
/// # Errors
///
/// If the chunk cannot be fetched.
pub async fn components() -> Result<Mount, LoadError> {
    if browser::find(".check").is_some() { check_page().await } else { run_page().await }
}

/// What a worker replies to a message. To one that is no request, that is an empty text.
///
/// # Errors
///
/// If the chunk cannot be fetched.
pub async fn work(message: &str) -> Result<String, LoadError> {
    match message.split_once('?') {
        Some((AnswerTo::NAME, link)) => answer(link).await,
        Some((PlotOf::NAME, link)) => plot(link).await,
        Some((VerdictOn::NAME, link)) => verdict(link).await,
        Some((FollowUpTo::NAME, link)) => follow_up(link).await,
        Some(_) | None => Ok(String::new()),
    }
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
    view! { <div node_ref=place on:click=move |_| fetch()></div> }
}
