//! The article and the table below the simulator. Both are static HTML until the user first
//! interacts with them, and are then replaced with components.

use leptos::prelude::*;
use locksim_params::{AnalysisKind, Keyword, Params, Query, ResolvedQuery, ThemeChoice};
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement, MouseEvent};

use super::inline_figure::InlineFigure;
use crate::app::browser;
use crate::app::context::{ContextBridge, use_navigator, use_url};
use crate::app::controllers::navigator::Navigator;
use crate::app::lazy::views::{Chunk, load};
use crate::app::state::url::UrlState;

/// The inline figures that have been mounted so far, each with its current query.
type MountedFigures = StoredValue<Vec<(Element, RwSignal<ResolvedQuery>)>, LocalStorage>;

/// Connects the static sections to the simulator.
pub fn init() {
    let (url, navigator, contexts) = (use_url(), use_navigator(), expect_context());
    Effect::new(move || {
        mount_table_on_demand(url, contexts);
        redirect_legacy_url(url);
        bind_theme_select(url);
        let figures: MountedFigures = StoredValue::new_local(Vec::new());
        let listener = window_event_listener(leptos::ev::click, move |event| {
            handle_link_click(navigator, figures, &event);
        });
        on_cleanup(move || listener.remove());
    });
}

/// Redirects old links to the checker page. In earlier releases, the checker was a section of this
/// page.
fn redirect_legacy_url(url: UrlState) {
    let (query, location) = (url.query_untracked(), window().location());
    let has_anchor = location.hash().is_ok_and(|it| ["#own", "#which"].contains(&it.as_str()));
    if has_anchor || query.view.analysis.is_some_and(|it| it.kind == AnalysisKind::Lease) {
        let _ = location.replace(&untrack(|| url.checker_url()));
    }
}

/// Keeps the theme selector in sync with the query.
fn bind_theme_select(url: UrlState) {
    let select = document().get_element_by_id("theme").and_then(|it| it.dyn_into().ok());
    let Some(select): Option<web_sys::HtmlSelectElement> = select else {
        return;
    };
    let shown = select.clone();
    Effect::new(move || {
        let theme = url.query().view.theme;
        shown.set_value(if theme == ThemeChoice::Auto { "" } else { theme.keyword() });
    });
    let chosen = select.clone();
    browser::listen(&select, "change", move |_| {
        let theme = ThemeChoice::from_keyword(&chosen.value()).unwrap_or(ThemeChoice::Auto);
        url.update_view(|view| view.theme = theme);
    });
}

/// Replaces the static table with its component when the user interacts with it. If the settings
/// differ from the defaults, the table is replaced as soon as it scrolls into view.
fn mount_table_on_demand(url: UrlState, contexts: ContextBridge) {
    const ID: &str = "table";
    let Some(container) = document().get_element_by_id(ID).and_then(|it| it.dyn_into().ok()) else {
        return;
    };
    let container: HtmlElement = container;
    let is_fetched = StoredValue::new(false);
    let fetch = {
        let container = container.clone();
        move || load(Chunk::ServiceTable, container.clone(), contexts, is_fetched)
    };
    for event in ["change", "click"] {
        let (table, fetch) = (container.clone(), fetch.clone());
        browser::listen(&container, event, move |event| {
            let cell = event_target::<Element>(event).closest("a[data-id]").ok().flatten();
            let is_static = !is_fetched.get_value() || table.has_attribute("aria-busy");
            if let Some(cell) =
                cell.filter(|_| is_static && browser::is_plain_click(event.unchecked_ref()))
            {
                event.prevent_default();
                // The click is replayed once the chunk has loaded.
                let _ = cell.set_attribute("aria-busy", "true");
            }
            fetch();
        });
    }
    let is_visible = browser::is_visible(ID);
    Effect::new(move || {
        if is_visible.get() && url.query().params != Params::default() {
            fetch();
        }
    });
}

/// Handles a click on a link to a run. The run opens in the adjacent inline figure or in the main
/// simulator, without reloading the page.
fn handle_link_click(navigator: Navigator, figures: MountedFigures, event: &MouseEvent) {
    let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
    let link =
        target.and_then(|it| it.closest("a[href^='?']:not(.grid a[data-id])").ok().flatten());
    let Some(link) = link.filter(|_| browser::is_plain_click(event)) else {
        return;
    };
    event.prevent_default();
    let (query, _) = Query::parse(&link.get_attribute("href").unwrap_or_default());
    let pair = link.closest(".pair").ok().flatten().filter(|_| link.has_attribute("data-run"));
    if let Some(figure) = pair.as_ref().and_then(|pair| pair.query_selector(".live").ok().flatten())
    {
        browser::set_aria_current(pair.as_ref(), &link);
        return show_inline_figure(figures, figure, query);
    }
    navigator.open(*query);
    browser::scroll_to_run();
}

/// Displays a run in an inline figure and starts playback. The figure is mounted on first use.
fn show_inline_figure(figures: MountedFigures, figure: Element, query: ResolvedQuery) {
    let known = figures.with_value(|figures| {
        figures.iter().find(|(other, _)| *other == figure).map(|(_, run)| *run)
    });
    if let Some(run) = known {
        return run.set(query);
    }
    let before = figure.get_attribute("data-query").unwrap_or_default();
    let run = RwSignal::new(Query::parse(&before).0);
    figure.set_text_content(None);
    figures.update_value(|figures| figures.push((figure.clone(), run)));
    mount_to(figure.unchecked_into(), move || view! { <InlineFigure query=run autoplay=true /> })
        .forget();
    run.set(query);
}
