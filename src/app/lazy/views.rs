//! The views that are fetched on demand.

use std::pin::Pin;

use leptos::either::Either;
use leptos::html::Div;
use leptos::prelude::*;
use leptos::task::spawn_local;
use web_sys::HtmlElement;

use super::{LoadError, replace_content};
use crate::app::browser;
use crate::app::components::actions::Actions;
use crate::app::components::cards::StateView;
use crate::app::components::map::Map;
use crate::app::components::panels::compare::Compare;
use crate::app::components::panels::faults::Faults;
use crate::app::effect::effect;

use crate::app::components::panels::options::{InlineSettings, Options};
use crate::app::components::panels::share::Share;
use crate::app::course::Course;
use crate::app::simulator::service_table::ServiceTable;
use crate::app::state::registry::Registry;

/// Defines a lazily loaded function that mounts a component in a container.
macro_rules! chunk {
    ($name:ident from $file:ident: $view:expr) => {
        split!($name(container: HtmlElement, registry: Registry) -> (), from $file with page: {
            replace_content(container, move || {
                registry.provide();
                $view
            })
        });
    };
}

chunk!(options from run: view! { <Options /> });
chunk!(settings from run: view! { <InlineSettings /> });
chunk!(compare from run: view! { <Compare /> });
chunk!(faults from faults: view! { <Faults /> });
chunk!(course from faults: view! { <Course /> });
chunk!(map from map: view! { <Map /> });
chunk!(cards from cards: view! { <StateView /> });
chunk!(actions from actions: view! { <Actions /> });
chunk!(share from share: view! { <Share /> });
chunk!(service_table from table: view! { <ServiceTable /> });

/// A view whose code is fetched on demand.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Chunk {
    Options,
    InlineSettings,
    Compare,
    Faults,
    Map,
    Cards,
    Actions,
    Share,
    ServiceTable,
    Course,
}

/// A future that resolves to `true` if the chunk was loaded.
type FetchFuture = Pin<Box<dyn Future<Output = bool>>>;

impl Chunk {
    fn fetch(self, container: HtmlElement, registry: Registry) -> FetchFuture {
        match self {
            Chunk::Options => Box::pin(async move { options(container, registry).await.is_ok() }),
            Chunk::InlineSettings => {
                Box::pin(async move { settings(container, registry).await.is_ok() })
            }
            Chunk::Compare => Box::pin(async move { compare(container, registry).await.is_ok() }),
            Chunk::Faults => Box::pin(async move { faults(container, registry).await.is_ok() }),
            Chunk::Course => Box::pin(async move { course(container, registry).await.is_ok() }),
            Chunk::Map => Box::pin(async move { map(container, registry).await.is_ok() }),
            Chunk::Cards => Box::pin(async move { cards(container, registry).await.is_ok() }),
            Chunk::Actions => Box::pin(async move { actions(container, registry).await.is_ok() }),
            Chunk::Share => Box::pin(async move { share(container, registry).await.is_ok() }),
            Chunk::ServiceTable => {
                Box::pin(async move { service_table(container, registry).await.is_ok() })
            }
        }
    }
}

/// The error message that is shown when a chunk fails to load. Clicking it retries the request.
///
/// A new deployment removes the chunks of this one, so only a reload helps then. The URL keeps the run.
#[component]
fn LoadFailed() -> impl IntoView {
    // A figure cannot reload its host's page, whose script names the chunks.
    let reload = if browser::page_name() == "figure" {
        Either::Left("reload the page")
    } else {
        Either::Right(
            view! { <button class="txt" on:click=|_| browser::reload()>"reload the page"</button> },
        )
    };
    view! {
        <p role="alert">
            "This section failed to load. " <button class="txt">"Try again"</button> ", or " {reload} " in case the site has been updated."
        </p>
    }
}

/// Fetches a chunk and mounts it in `container`, unless it is loaded or loading.
pub fn load(
    chunk: Chunk,
    container: HtmlElement,
    registry: Registry,
    is_fetched: StoredValue<bool>,
) {
    if is_fetched.get_value() {
        return;
    }
    is_fetched.set_value(true);
    let focused = browser::focused_control_id(&container);
    let _ = container.set_attribute("aria-busy", "true");
    spawn_local(async move {
        let is_loaded = chunk.fetch(container.clone(), registry).await;
        let _ = container.remove_attribute("aria-busy");
        if !is_loaded {
            is_fetched.set_value(false);
            replace_content(container, LoadFailed);
        } else if let Some(focused) = focused {
            browser::restore_focus(&container, &focused);
        }
    });
}

/// A container that fetches its chunk when `is_wanted` first becomes true.
#[component]
pub fn Lazy(chunk: Chunk, is_wanted: Memo<bool>) -> impl IntoView {
    let registry = Registry::current();
    let container = NodeRef::<Div>::new();
    let is_fetched = StoredValue::new(false);
    let fetch = move || {
        if let Some(container) = container.get_untracked()
            && is_wanted.get_untracked()
        {
            load(chunk, (*container).clone(), registry, is_fetched);
        }
    };
    effect(move || {
        if is_wanted.get() {
            fetch();
        }
    });
    view! { <div class="lazy" node_ref=container on:click=move |_| fetch()></div> }
}
