//! The main view of a run, which the simulator, the lesson and embedded figures share.

use leptos::prelude::*;
use locksim_view::diagram::Placement;
use locksim_view::text::library::validation_error;

use super::panel_frame::PanelHeader;
use super::shortcuts;
use super::timeline::Timeline;
use super::timeline::keyframes::Keyframes;
use crate::app::context::{use_drag, use_mode, use_navigator, use_player, use_tools, use_url};
use crate::app::controllers::tools::Tool;
use crate::app::lazy::views::{Chunk, Lazy};
use crate::app::{browser, context};

/// Creates the page's state from a query string, and sets up history navigation and keyboard
/// shortcuts.
pub fn init_page(query_string: &str, placement: Placement) {
    context::provide(query_string, placement);
    use_navigator().start();
    shortcuts::listen();
    let mode = use_mode();
    Effect::new(move || {
        for (name, value) in mode.get().attributes() {
            browser::set_root_attribute(name, value);
        }
    });
}

/// The main view of a run: the failure map, the controls, the timeline and the caption.
#[component]
pub fn RunView(
    /// The controls above the timeline.
    controls: AnyView,
    /// The caption below the timeline.
    children: Children,
) -> impl IntoView {
    let (url, player) = (use_url(), use_player());
    let (tools, mode) = (use_tools(), use_mode());
    let is_asking = move || mode.get().is_asking();
    let shows_map = Memo::new(move |_| mode.get().shows_map);
    let class = move || {
        let progress = player.progress();
        match (progress.elapsed, progress.has_played) {
            (Some(_), _) => "lk playing",
            (None, true) => "lk played",
            (None, false) => "lk",
        }
    };
    view! {
        <div class=class data-quiz-open=is_asking data-client-view=move || mode.get().is_client_view()>
            <div class="stage" class:with-map=shows_map>
                <section class="map-slot" aria-label="Failure map" hidden=move || !shows_map.get()>
                    {url.offers("tools").then(|| view! { <PanelHeader title=Tool::Map.name() on_close=move || tools.switch_off(Tool::Map) /> })}
                    <Lazy chunk=Chunk::Map is_wanted=shows_map />
                </section>
                <div class="run">
                    <SteadyHeight>{controls}</SteadyHeight>
                    <Player children />
                </div>
            </div>
        </div>
    }
}

/// Content above the timeline. It keeps its height while the user holds a handle, so that a longer
/// text does not move the timeline away from the pointer.
#[component]
fn SteadyHeight(children: Children) -> impl IntoView {
    let (drag, element) = (use_drag(), NodeRef::<leptos::html::Div>::new());
    let style = move || {
        let element = drag.is_pointer_down().then(|| element.get_untracked()).flatten()?;
        // Sixty-fourths are the browser's own unit, and formatting a float would add to the download.
        let height = (element.get_bounding_client_rect().height() * 64.0) as i32;
        Some(format!("height: calc({height}px / 64); overflow: clip"))
    };
    view! { <div class="steady" node_ref=element style=style>{children()}</div> }
}

/// The timeline and its caption. They stick to the top of the page together, so that neither covers
/// the other.
#[component]
fn Player(children: Children) -> impl IntoView {
    let (element, height) = (NodeRef::<leptos::html::Div>::new(), RwSignal::new(0));
    Effect::new(move || {
        if let Some(element) = element.get() {
            let measured = element.clone();
            browser::on_resize(&element, move || height.set(measured.offset_height()));
        }
    });
    view! {
        <div class="player" node_ref=element style=move || format!("--height: {}", height.get())>
            <Timeline />
            <Keyframes />
            {children()}
        </div>
    }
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
    let (url, mode) = (use_url(), use_mode());
    let rule =
        Memo::new(move |_| validation_error(&url.run()).filter(|_| !mode.get().is_client_view()));
    move || {
        rule.get().map(|rule| view! { <p class="notice" role="alert">{rule} " The simulation uses your values anyway."</p> })
    }
}
