//! The sections below the simulator are static HTML: the questions, the table
//! and the article. The program replaces a section when a reader first uses it.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement, MouseEvent};

use super::live::Live;
use crate::app::lazy::{Chunk, load};
use crate::app::shared::browser;
use crate::app::shared::page::{Change, Page};
use crate::link::check::CheckQuery;
use crate::link::{Inquiry, Params, Query, ThemeChoice, View};

/// The places that parts of the program take over, by their ids.
const PLACES: [(&str, Chunk); 2] = [("answers", Chunk::Answers), ("table", Chunk::ServiceTable)];

/// The small figures beside the article that show runs of their own by now.
type Figures = StoredValue<Vec<(Element, RwSignal<Query>)>, LocalStorage>;

/// Connects these sections with the simulator above them.
pub fn follow(page: Page) {
    Effect::new(move || {
        for (id, chunk) in PLACES {
            take_over(page, id, chunk);
        }
        follow_old_address(page);
        follow_theme(page);
        let figures: Figures = StoredValue::new_local(Vec::new());
        let pressed = window_event_listener(leptos::ev::click, move |event| {
            follow_link(page, figures, &event);
        });
        on_cleanup(move || pressed.remove());
    });
}

/// The address of the check for the lock of a run.
pub fn check_link(run: &Params) -> String {
    ["check.html?", &CheckQuery::of_run(run).print()].concat()
}

/// Earlier releases had the reader's own lock on this page.
fn follow_old_address(page: Page) {
    let (query, location) = (page.query.get_untracked(), window().location());
    let has_anchor = location.hash().is_ok_and(|it| ["#own", "#which"].contains(&it.as_str()));
    if has_anchor || query.view.ask.is_some_and(|it| it.inquiry == Inquiry::Lease) {
        let _ = location.replace(&check_link(&query.params));
    }
}

/// Lets readers choose the colours of the page.
fn follow_theme(page: Page) {
    let list = document().get_element_by_id("theme").and_then(|it| it.dyn_into().ok());
    let Some(list): Option<web_sys::HtmlSelectElement> = list else {
        return;
    };
    let shown = list.clone();
    Effect::new(move || {
        let theme = page.query.get().view.theme;
        shown.set_value(if theme == ThemeChoice::Auto { "" } else { theme.word() });
    });
    let chosen = list.clone();
    browser::listen(&list, "change", move |_| {
        let theme = ThemeChoice::from_word(&chosen.value()).unwrap_or(ThemeChoice::Auto);
        page.set_view(|view| view.theme = theme);
    });
}

/// Replaces a static section with its component once a reader uses it, or once it comes into view
/// and does not fit the run any more.
fn take_over(page: Page, id: &'static str, chunk: Chunk) {
    let Some(place) = document().get_element_by_id(id).and_then(|it| it.dyn_into().ok()) else {
        return;
    };
    let place: HtmlElement = place;
    // Somebody may have opened a question before the program was there.
    let is_open = place.query_selector("details[open]").is_ok_and(|it| it.is_some());
    let is_used = RwSignal::new(is_open);
    let near = browser::is_visible(id);
    let says_something_else = Memo::new(move |_| {
        let query = page.query.get();
        let is_other = query.params != Params::default();
        // Without their chunk, the links of the answers would replace the run above.
        (is_other || chunk != Chunk::ServiceTable) && near.get()
            || chunk == Chunk::Answers && query.view.ask.is_some()
    });
    let is_fetched = StoredValue::new(false);
    let fetch = {
        let place = place.clone();
        move || load(chunk, place.clone(), page, is_fetched)
    };
    for event in ["change", "toggle", "click"] {
        let section = place.clone();
        // Links work without the chunk, and one of these events does not bubble.
        browser::listen(&place, event, move |event| {
            let target: Element = event_target(event);
            if target.tag_name() == "BUTTON"
                && (!is_fetched.get_value() || section.has_attribute("aria-busy"))
            {
                // `show` presses it again when the chunk is there.
                let _ = target.set_attribute("aria-busy", "true");
            }
            if !is_used.get_untracked() && target.closest("a").is_ok_and(|link| link.is_none()) {
                is_used.set(true);
            }
        });
    }
    // The static answers are about the usual run. The chunk replaces this element.
    if let Ok(Some(question)) = place.query_selector(".ask") {
        Effect::new(move || {
            let _ = question.toggle_attribute_with_force(
                "data-stale",
                page.query.get().params != Params::default(),
            );
        });
    }
    Effect::new(move || {
        if is_used.get() || says_something_else.get() {
            fetch();
        }
    });
    // A link can ask something.
    if chunk == Chunk::Answers && page.query.get_untracked().view.ask.is_some() {
        place.scroll_into_view();
    }
}

/// Shows the run of a link without loading the page anew: in the small figure beside it, or above.
fn follow_link(page: Page, figures: Figures, event: &MouseEvent) {
    let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
    let link = target.and_then(|it| it.closest("a[href^='?']").ok().flatten());
    let Some(link) = link.filter(|_| browser::is_plain_click(event)) else {
        return;
    };
    event.prevent_default();
    let (query, _) = Query::parse(&link.get_attribute("href").unwrap_or_default());
    let pair = link.closest(".pair").ok().flatten().filter(|_| link.has_attribute("data-run"));
    if let Some(figure) = pair.as_ref().and_then(|pair| pair.query_selector(".live").ok().flatten())
    {
        browser::mark_current(pair.as_ref(), &link);
        return show_beside(figures, figure, query);
    }
    let view = page.query.get_untracked().view;
    let to =
        Query { view: View { theme: view.theme, present: view.present, ..query.view }, ..query };
    page.turn(Change::Step, to);
    browser::go_to_run();
}

/// Shows a run in a small figure, which plays its end.
fn show_beside(figures: Figures, figure: Element, query: Query) {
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
    mount_to(figure.unchecked_into(), move || view! { <Live run plays=true /> }).forget();
    run.set(query);
}
