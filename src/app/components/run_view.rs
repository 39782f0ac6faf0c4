//! The parts of a run's view that the simulator, the lesson and embedded figures share.

use leptos::prelude::*;
use locksim_view::diagram::Placement;
use locksim_view::text::library::validation_error;

use super::cards_slot::CardsSlot;
use super::gesture::guard_native_sliders;
use super::shortcuts;
use super::steady_height::SteadyHeight;
use super::timeline::Timeline;
use crate::app::context::{use_mode, use_navigator, use_url};
use crate::app::effect::effect;
use crate::app::{browser, context};

/// Creates the page's state from a query string, and sets up history navigation and the
/// attributes of the mode.
pub fn init_page(query_string: &str, placement: Placement) {
    context::provide(query_string, placement);
    use_navigator().start();
    effect(|| {
        // These buttons mean something else after each press, or take the place of one that does.
        browser::ignore_double_clicks(
            ".next-btn, .alternative, .forward, .answers .btn, .action",
            ".played [data-id=undo]",
        );
        guard_native_sliders();
    });

    let mode = use_mode();
    effect(move || {
        for (name, value) in mode.get().attributes() {
            browser::set_root_attribute(name, value);
        }
    });
}

/// The timeline, and the cards that stand beside it or take its place.
#[component]
pub fn Views() -> impl IntoView {
    shortcuts::listen();
    view! { <div class="views"><CardsSlot /><Timeline /></div> }
}

/// Dismissible warnings about the URL or the last edit.
#[component]
pub fn Notices() -> impl IntoView {
    let url = use_url();
    let notice = move |(index, text): (usize, String)| {
        let close = move |_| url.update_notices(|notices| drop(notices.remove(index)));
        view! {
            <div class="notice">
                <p>{text}</p>
                <button class="txt" aria-label="Dismiss this notice" on:click=close>"Close"</button>
            </div>
        }
    };
    let notices = move || url.notices().into_iter().enumerate().map(notice).collect_view();
    view! { <SteadyHeight><div aria-live="polite">{notices}</div> <LibraryValidationWarning /></SteadyHeight> }
}

/// A warning that appears if the real client library would reject the current settings.
#[component]
fn LibraryValidationWarning() -> impl IntoView {
    let url = use_url();
    let mode = use_mode();

    let rule = Memo::new(move |previous: Option<&Option<String>>| match previous {
        // The beginning of a number is no reason for an alert.
        Some(previous) if url.has_draft() => previous.clone(),
        Some(_) | None => {
            let rule = validation_error(&url.run())?;
            if mode.get().is_client_view() { None } else { Some(rule) }
        }
    });
    move || {
        rule.get().map(|rule| view! { <p class="notice" role="alert">{rule} " The simulation uses your values anyway."</p> })
    }
}
