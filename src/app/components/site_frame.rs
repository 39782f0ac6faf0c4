//! Connects the site's static header and footer to the current run.

use leptos::prelude::*;
use locksim_params::{Keyword, Query, ThemeChoice};
use wasm_bindgen::JsCast as _;

use crate::app::browser;
use crate::app::context::use_url;
use crate::app::effect::effect;
use crate::app::state::url::UrlState;

/// Binds the theme selector, and makes the Embed link carry the current run.
pub fn init() {
    let url = use_url();
    effect(move || bind_theme_select(url));
    effect(move || {
        // The lesson locks the pause of most steps, which says nothing about a figure.
        let run = url.query().edit(|query| query.view.controls = Query::default().view.controls);
        let href = ["embedding.html?", &run.print()].concat();
        if let Some(link) = browser::find(".top a[href^='embedding.html']") {
            let _ = link.set_attribute("href", href.trim_end_matches('?'));
        }
    });
}

/// Keeps the theme selector in sync with the query.
fn bind_theme_select(url: UrlState) {
    let select = document().get_element_by_id("theme").and_then(|element| element.dyn_into().ok());
    let Some(select): Option<web_sys::HtmlSelectElement> = select else {
        return;
    };
    let shown = select.clone();
    effect(move || {
        let theme = url.query().view.theme;
        shown.set_value(if theme == ThemeChoice::Auto { "" } else { theme.keyword() });
    });
    let chosen = select.clone();
    browser::listen(&select, "change", move |_| {
        let theme = ThemeChoice::from_keyword(&chosen.value()).unwrap_or(ThemeChoice::Auto);
        url.update_view(|view| view.theme = theme);
    });
}
