//! The sections below the simulator are static HTML: the article and the table.
//! The program replaces a section when a reader first uses it.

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

/// The small figures beside the article that show runs of their own by now.
type MountedFigures = StoredValue<Vec<(Element, RwSignal<ResolvedQuery>)>, LocalStorage>;

/// Connects these sections with the simulator above them.
pub fn init() {
    let (url, navigator, contexts) = (use_url(), use_navigator(), expect_context());
    Effect::new(move || {
        mount_table_on_demand(url, contexts);
        redirect_legacy_url(url);
        bind_theme_select(url);
        let figures: MountedFigures = StoredValue::new_local(Vec::new());
        let pressed = window_event_listener(leptos::ev::click, move |event| {
            handle_link_click(navigator, figures, &event);
        });
        on_cleanup(move || pressed.remove());
    });
}

/// Earlier releases had the reader's own lock on this page.
fn redirect_legacy_url(url: UrlState) {
    let (query, location) = (url.query_untracked(), window().location());
    let has_anchor = location.hash().is_ok_and(|it| ["#own", "#which"].contains(&it.as_str()));
    if has_anchor || query.view.analysis.is_some_and(|it| it.kind == AnalysisKind::Lease) {
        let _ = location.replace(&untrack(|| url.checker_url()));
    }
}

/// Lets readers choose the colours of the page.
fn bind_theme_select(url: UrlState) {
    let list = document().get_element_by_id("theme").and_then(|it| it.dyn_into().ok());
    let Some(list): Option<web_sys::HtmlSelectElement> = list else {
        return;
    };
    let shown = list.clone();
    Effect::new(move || {
        let theme = url.query().view.theme;
        shown.set_value(if theme == ThemeChoice::Auto { "" } else { theme.keyword() });
    });
    let chosen = list.clone();
    browser::listen(&list, "change", move |_| {
        let theme = ThemeChoice::from_keyword(&chosen.value()).unwrap_or(ThemeChoice::Auto);
        url.update_view(|view| view.theme = theme);
    });
}

/// Replaces the static table with its component once a reader uses it, or once it comes into view
/// and does not fit the run any more.
fn mount_table_on_demand(url: UrlState, contexts: ContextBridge) {
    const ID: &str = "table";
    let Some(place) = document().get_element_by_id(ID).and_then(|it| it.dyn_into().ok()) else {
        return;
    };
    let place: HtmlElement = place;
    let is_fetched = StoredValue::new(false);
    let fetch = {
        let place = place.clone();
        move || load(Chunk::ServiceTable, place.clone(), contexts, is_fetched)
    };
    for event in ["change", "click"] {
        let (table, fetch) = (place.clone(), fetch.clone());
        browser::listen(&place, event, move |event| {
            let cell = event_target::<Element>(event).closest("a[data-id]").ok().flatten();
            let is_static = !is_fetched.get_value() || table.has_attribute("aria-busy");
            if let Some(cell) =
                cell.filter(|_| is_static && browser::is_plain_click(event.unchecked_ref()))
            {
                event.prevent_default();
                // The click is replayed when the chunk is there.
                let _ = cell.set_attribute("aria-busy", "true");
            }
            fetch();
        });
    }
    let is_near = browser::is_visible(ID);
    Effect::new(move || {
        if is_near.get() && url.query().params != Params::default() {
            fetch();
        }
    });
}

/// Shows the run of a link without loading the page anew: in the small figure beside it, or above.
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
        browser::mark_current(pair.as_ref(), &link);
        return show_inline_figure(figures, figure, query);
    }
    navigator.open(*query);
    browser::scroll_to_run();
}

/// Shows a run in a small figure, which plays its end.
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
    mount_to(figure.unchecked_into(), move || view! { <InlineFigure query=run plays=true /> })
        .forget();
    run.set(query);
}
