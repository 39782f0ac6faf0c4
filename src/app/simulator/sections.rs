//! The static HTML around the simulator: the table of services, and the links to runs.

use leptos::prelude::*;
use locksim_params::{Params, Query};
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};

use crate::app::browser;
use crate::app::context::{use_navigator, use_scroller, use_url};
use crate::app::effect::effect;
use crate::app::lazy::views::{Chunk, load};
use crate::app::state::registry::Registry;
use crate::app::state::url::UrlState;

/// Connects the static sections to the simulator.
pub fn init() {
    let url = use_url();
    let navigator = use_navigator();
    let registry = Registry::current();
    let scroller = use_scroller();

    effect(move || {
        mount_table_on_demand(url, registry);
        browser::intercept_links(
            ".experiments a[href^='?'], .run-summary a",
            move |link, query| {
                navigator.open(*Query::parse(query).0);
                if link.matches(".run-summary a, .phone-only a") == Ok(true) {
                    browser::focus_in_place("#simulator .play");
                }
                scroller.reveal();
            },
        );
    });
}

/// Replaces the static table with its component when the user interacts with it. If the settings
/// differ from the defaults, the table is replaced as soon as it scrolls into view.
fn mount_table_on_demand(url: UrlState, registry: Registry) {
    const ID: &str = "table";
    let Some(container) =
        document().get_element_by_id(ID).and_then(|element| element.dyn_into().ok())
    else {
        return;
    };
    let container: HtmlElement = container;
    let is_fetched = StoredValue::new(false);
    let fetch = {
        let container = container.clone();
        move || load(Chunk::ServiceTable, container.clone(), registry, is_fetched)
    };

    for event in ["change", "click"] {
        let table = container.clone();
        let fetch = fetch.clone();
        browser::listen(&container, event, move |event| {
            let cell = event_target::<Element>(event).closest("a[data-id]").ok().flatten();
            let is_static = !is_fetched.get_value() || table.has_attribute("aria-busy");
            if is_static
                && let Some(cell) = cell
                && browser::is_plain_click(event.unchecked_ref())
            {
                event.prevent_default();
                // The click is replayed once the chunk has loaded.
                let _ = cell.set_attribute("aria-busy", "true");
            }
            fetch();
        });
    }

    let is_visible = browser::is_visible(ID);
    effect(move || {
        if is_visible.get() && url.query().params != Params::default() {
            fetch();
        }
    });
}
