//! The article below the lesson. Its figures are images until the user follows a link to a run.

use leptos::prelude::*;
use locksim_params::{Query, ResolvedQuery};
use locksim_view::diagram::Placement;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, ScrollIntoViewOptions, ScrollLogicalPosition};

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
            // On a low screen, the figure is not pinned, so it may be out of view.
            let options = ScrollIntoViewOptions::new();
            options.set_block(ScrollLogicalPosition::Nearest);
            figure.scroll_into_view_with_scroll_into_view_options(&options);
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
    // A figure that is pinned above its text has to leave room for that text.
    let is_above_text = figure
        .parent_element()
        .is_some_and(|section| section.client_width() == figure.client_width());
    let placement = if is_above_text { Placement::Sidebar } else { Placement::Lesson };
    let view = move || view! { <InlineFigure query=run autoplay=true placement /> };
    mount_to(figure.unchecked_into(), view).forget();
    run.set(query);
}
