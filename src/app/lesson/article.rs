//! The article below the lesson. Its figures are images until the user follows a link to a run.

use leptos::prelude::*;
use locksim_params::{Query, ResolvedQuery};
use wasm_bindgen::JsCast as _;
use web_sys::Element;

use crate::app::browser;
use crate::app::components::inline_figure::InlineFigure;

/// The inline figures that have been mounted so far, each with its current query.
type MountedFigures = StoredValue<Vec<(Element, RwSignal<ResolvedQuery>)>, LocalStorage>;

/// Makes each link to a run play it in the figure of its section.
pub fn connect_links() {
    let figures: MountedFigures = StoredValue::new_local(Vec::new());
    browser::intercept_links(".pair a[data-run]", move |link, query| {
        let section = link.closest(".pair").ok().flatten();
        browser::set_aria_current(section.as_ref(), link);
        if let Some(figure) = section.and_then(|section| section.query_selector(".live").ok()?) {
            show_inline_figure(figures, figure, Query::parse(query).0);
        }
    });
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
