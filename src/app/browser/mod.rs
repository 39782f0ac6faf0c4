//! Wrappers for browser APIs. Unless documented otherwise, they must not be called during
//! prerendering.

pub mod canvas;
pub mod clipboard;
pub mod download;
pub mod storage;

use std::cell::Cell;

use gloo_events::{EventListener, EventListenerOptions};
use leptos::prelude::*;
use locksim_params::{Keyword, PageKeys, ThemeChoice};
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, IntersectionObserver, IntersectionObserverEntry, ResizeObserver};

use crate::app::effect::effect;

/// Returns the query string of the current URL, without the keys that are foreign to this page.
pub fn query_string(keys: &PageKeys) -> String {
    keys.drop_foreign(&window().location().search().unwrap_or_default())
}

/// Returns the query string of the run that the page or the figure in `root` is to show.
pub fn run_query_string(root: &Element) -> String {
    match root.get_attribute("data-figure") {
        // Only the author sets the attributes of the custom element, so none of them is foreign.
        Some(query) if root.has_attribute("data-in-element") => query,
        Some(query) => PageKeys::of_run().drop_foreign(&query),
        None => query_string(&PageKeys::of_run()),
    }
}

/// Returns the document's base URL, or an empty string during prerendering. Inside the custom
/// element or a downloaded HTML file, the base URL points to the simulator's site.
pub fn url() -> String {
    if cfg!(feature = "ssr") {
        return String::new();
    }
    document().base_uri().ok().flatten().unwrap_or_default()
}

/// Sets the URL's query string, either pushing a history entry or replacing the current one.
pub fn set_query_string(query: &str, push: bool) {
    // If the document has a `<base>` element, the new URL would point to the simulator's site
    // instead of this document.
    if find("base").is_some() {
        return;
    }
    let url = if query.is_empty() {
        window().location().pathname().unwrap_or_default()
    } else {
        ["?", query].concat()
    };
    if let Ok(history) = window().history() {
        let state = (history_index() + u32::from(push)).into();
        // This fails if the document has no URL of its own. Ignore the error, because the app works
        // without updating the address bar.
        let _ = if push {
            history.push_state_with_url(&state, "", Some(&url))
        } else {
            history.replace_state_with_url(&state, "", Some(&url))
        };
    }
}

/// Reloads the page at its current URL.
pub fn reload() {
    let _ = window().location().reload();
}

/// Returns the index of the current history entry, which is the number of edits that can be undone.
pub fn history_index() -> u32 {
    let state = window().history().and_then(|history| history.state());
    state.ok().and_then(|index| index.as_f64()).unwrap_or_default() as u32
}

/// Undoes or redoes an edit by moving through the history.
pub fn undo(is_redo: bool) {
    let Ok(history) = window().history() else { return };
    if is_redo {
        let _ = history.forward();
    } else if history_index() > 0 {
        // Going back from the first entry would leave the page.
        let _ = history.back();
    }
}

/// Sets whether a return to the current history entry restores its scroll position.
pub fn set_scroll_restoration(mode: web_sys::ScrollRestoration) {
    let _ = window().history().and_then(|history| history.set_scroll_restoration(mode));
}

/// Captures the pointer for the event's current target, and focuses that element if `should_focus`.
pub fn capture_pointer(event: &web_sys::PointerEvent, should_focus: bool) {
    event.prevent_default();
    if let Some(target) = event.current_target()
        && let Ok(target) = target.dyn_into::<web_sys::HtmlElement>()
    {
        let _ = target.set_pointer_capture(event.pointer_id());
        if should_focus {
            focus_without_scrolling(&target);
        }
    }
}

/// Selects the content of a clicked input, so that typing replaces it.
pub fn select_input_text(input: &web_sys::HtmlInputElement) {
    if input.selection_start() == input.selection_end() {
        input.select();
    }
}

/// Opens the `<select>` inside a pressed label, if the browser can. Most only focus it by themselves.
pub fn open_menu_in(label: &Element) {
    if let Ok(Some(menu)) = label.query_selector("select") {
        // web-sys binds this method only for inputs. It fails in a frame from another origin.
        let _ = menu.unchecked_into::<web_sys::HtmlInputElement>().show_picker();
    }
}

/// Returns whether a text field has the focus.
pub fn is_typing() -> bool {
    let Some(focused) = document().active_element() else { return false };
    focused.matches("input[type=text]:not([readonly]), textarea") == Ok(true)
}

/// Returns whether the target of an event matches a selector, or is inside an element that does.
pub fn is_within(event: &web_sys::Event, selector: &str) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    target.is_some_and(|target| matches!(target.closest(selector), Ok(Some(_))))
}

/// Returns the first element that matches a selector.
pub fn find(selector: &str) -> Option<Element> {
    document().query_selector(selector).ok().flatten()
}

/// Returns the position in the viewport of the first element that matches a selector.
pub fn bounds(selector: &str) -> Option<web_sys::DomRect> {
    Some(find(selector)?.get_bounding_client_rect())
}

/// Returns the container of the timeline.
pub fn timeline_container() -> Option<Element> {
    find(".diagram")
}

/// Returns the CSS pixels for each pixel of a diagram's layout. The style sheet chooses that through
/// the font size of the diagram's container, where 16 px is the natural size.
pub fn diagram_scale(container: &Element) -> f64 {
    let style = window().get_computed_style(container).ok().flatten();
    let size = style.and_then(|style| style.get_property_value("font-size").ok());
    let size = size.map(|size| web_sys::js_sys::parse_float(&size));
    size.filter(|&size| size > 0.0).map_or(1.0, |size| size / 16.0)
}

/// Returns the width at which a diagram fills its container, unless that is hidden.
pub fn layout_width(container: &Element) -> Option<f64> {
    let width = container.get_bounding_client_rect().width() / diagram_scale(container);
    let width = width.round();
    if width > 0.0 { Some(width) } else { None }
}

/// Converts a horizontal position in the viewport to one in the timeline, in pixels of its layout.
pub fn timeline_x(client_x: i32) -> f64 {
    timeline_container().map_or(0.0, |container| {
        let x = f64::from(client_x) - container.get_bounding_client_rect().left();
        x / diagram_scale(&container)
    })
}

/// Scrolls an element into view, if it is not visible.
pub fn scroll_into_view(selector: &str) {
    if let Some(element) = find(selector) {
        let options = web_sys::ScrollIntoViewOptions::new();
        options.set_block(web_sys::ScrollLogicalPosition::Nearest);
        element.scroll_into_view_with_scroll_into_view_options(&options);
    }
}

/// Focuses an element, which also scrolls to it.
pub fn focus(selector: &str) {
    if let Some(element) = find(selector) {
        let _ = element.unchecked_into::<web_sys::HtmlElement>().focus();
    }
}

/// Focuses an element without scrolling.
pub fn focus_in_place(selector: &str) {
    if let Some(element) = find(selector) {
        focus_without_scrolling(element.unchecked_ref());
    }
}

fn focus_without_scrolling(element: &web_sys::HtmlElement) {
    let options = web_sys::FocusOptions::new();
    options.set_prevent_scroll(true);
    let _ = element.focus_with_options(&options);
}

/// Returns a signal that becomes true once the browser has painted a frame. It is true from the
/// start unless `should_wait` is.
pub fn after_next_paint(should_wait: bool) -> RwSignal<bool> {
    let is_painted = RwSignal::new(!should_wait);
    if should_wait {
        request_animation_frame(move || {
            set_timeout(move || is_painted.set(true), std::time::Duration::ZERO)
        });
    }
    is_painted
}

/// Returns a signal that becomes true once the browser is idle, and never during prerendering.
pub fn when_idle() -> RwSignal<bool> {
    let is_idle = RwSignal::new(false);
    let notify = move || is_idle.set(true);
    effect(move || {
        // Safari has no idle callbacks.
        if request_idle_callback_with_handle(notify).is_err() {
            set_timeout(notify, std::time::Duration::from_millis(200));
        }
    });
    is_idle
}

/// Returns a signal that follows a media query. It is false during prerendering.
pub fn matches_media(query: &str) -> RwSignal<bool> {
    let matches = RwSignal::new(false);
    if cfg!(not(feature = "ssr"))
        && let Ok(Some(media)) = window().match_media(query)
    {
        matches.set(media.matches());
        listen(&media.clone(), "change", move |_| matches.set(media.matches()));
    }
    matches
}

/// Returns whether an element starts below the viewport.
pub fn is_below_viewport(element: &Element) -> bool {
    Some(element.get_bounding_client_rect().top())
        > window().inner_height().ok().and_then(|height| height.as_f64())
}

/// Returns the name of the page, which its static HTML declares in `data-page`.
pub fn page_name() -> String {
    document()
        .document_element()
        .and_then(|root| root.get_attribute("data-page"))
        .unwrap_or_default()
}

/// Calls `open` instead of following a link that matches `selector`, with the link and its query
/// string. A click that opens a new tab is left to the browser.
pub fn intercept_links(selector: &'static str, open: impl Fn(&Element, &str) + 'static) {
    listen(&document(), "click", move |event| {
        let link = event_target::<Element>(event).closest(selector).ok().flatten();
        if let Some(link) = link
            && is_plain_click(event.unchecked_ref())
        {
            event.prevent_default();
            let href = link.get_attribute("href").unwrap_or_default();
            open(&link, href.split_once('?').unwrap_or_default().1);
        }
    });
}

/// Returns whether the input with this `data-id` is checked, which none is during prerendering.
pub fn is_checked(id: &str) -> bool {
    cfg!(not(feature = "ssr")) && find(&format!("[data-id={id}]:checked")).is_some()
}

/// Returns a signal that is true while the element is in the viewport. The signal stops updating
/// when the current reactive owner is cleaned up.
pub fn is_visible(id: &'static str) -> Signal<bool> {
    let is_visible = RwSignal::new(false);
    effect(move || {
        let callback = Closure::<dyn Fn(_)>::new(move |entries: Vec<IntersectionObserverEntry>| {
            is_visible.set(entries.last().is_some_and(IntersectionObserverEntry::is_intersecting));
        });
        let observer = IntersectionObserver::new(callback.as_ref().unchecked_ref());
        if let (Some(element), Ok(observer)) = (document().get_element_by_id(id), observer) {
            observer.observe(&element);
            let owned = StoredValue::new_local((observer, callback));
            on_cleanup(move || owned.with_value(|(observer, _)| observer.disconnect()));
        }
    });
    is_visible.into()
}

/// Calls `measure` once an element is mounted, and whenever its size or the window's changes.
pub fn track_size(node: NodeRef<leptos::html::Div>, measure: impl Fn(&Element) + Copy + 'static) {
    effect(move || {
        if let Some(element) = node.get() {
            // An embedded figure reports its height to the host page before the observer first fires.
            measure(&element);
            let observed = element.clone();
            on_resize(&element, move || measure(&observed));
            listen(&window(), "resize", move |_| measure(&element));
        }
    });
}

/// Observes an element's size until the current reactive owner is cleaned up.
pub fn on_resize(element: &Element, callback: impl Fn() + 'static) {
    let callback = Closure::<dyn Fn()>::new(callback);
    if let Ok(observer) = ResizeObserver::new(callback.as_ref().unchecked_ref()) {
        observer.observe(element);
        let owned = StoredValue::new_local((observer, callback));
        on_cleanup(move || owned.with_value(|(observer, _)| observer.disconnect()));
    }
}

/// Adds an event listener, which is removed when the current reactive owner is cleaned up. The
/// listener runs in the capture phase, so it also receives events that do not bubble.
pub fn listen(
    target: &web_sys::EventTarget,
    event: &'static str,
    callback: impl Fn(&web_sys::Event) + 'static,
) {
    let options =
        EventListenerOptions { passive: false, ..EventListenerOptions::run_in_capture_phase() };
    StoredValue::new_local(EventListener::new_with_options(target, event, options, callback));
}

/// Sets `aria-current` on `link`, and removes it from all other elements in `within`.
pub fn set_aria_current(within: Option<&Element>, link: &Element) {
    if let Some(container) = within
        && let Ok(links) = container.query_selector_all("[aria-current]")
    {
        for index in 0..links.length() {
            if let Some(node) = links.get(index)
                && let Ok(other) = node.dyn_into::<Element>()
            {
                let _ = other.remove_attribute("aria-current");
            }
        }
    }
    let _ = link.set_attribute("aria-current", "true");
}

/// Returns the `data-id` of the focused control, if it is inside `container`.
pub fn focused_control_id(container: &Element) -> Option<String> {
    let focused = document().active_element()?;
    if !container.contains(Some(&focused)) {
        return None;
    }
    focused.get_attribute("data-id")
}

/// Focuses the control with this `data-id`, unless another element has the focus.
pub fn restore_focus(container: &Element, id: &str) {
    let has_no_focus =
        document().active_element().is_none_or(|focused| focused.tag_name() == "BODY");
    if has_no_focus && let Some(control) = find_control(container, id) {
        let _ = control.focus();
    }
}

/// Finds a control by its `data-id`.
pub fn find_control(container: &Element, id: &str) -> Option<web_sys::HtmlElement> {
    container.query_selector(&format!("[data-id='{id}']")).ok()??.dyn_into().ok()
}

/// Makes a double click or a double tap one press, for the controls that match `selector`. Those that
/// match `repeatable` take every press, except for the second half of such a double click.
pub fn ignore_double_clicks(selector: &'static str, repeatable: &'static str) {
    let is_touch = matches_media("(pointer: coarse)");
    let pressed_at = Cell::new(None::<f64>);
    listen(&window(), "click", move |event| {
        let interval_ms = match event.unchecked_ref::<web_sys::MouseEvent>().detail() {
            2 => f64::INFINITY,
            // The count goes on while someone clicks through the steps.
            3.. => 500.0,
            // Not every browser counts taps.
            1 if is_touch.get_untracked() => 300.0,
            _ => f64::MIN,
        };
        let is_repeatable = is_within(event, repeatable);
        if !is_repeatable && !is_within(event, selector) {
            return;
        }
        if pressed_at.get().is_some_and(|at| event.time_stamp() - at < interval_ms) {
            event.prevent_default();
            event.stop_propagation();
        } else {
            pressed_at.set(if is_repeatable { None } else { Some(event.time_stamp()) });
        }
    });
}

/// Returns whether this is a left click without Ctrl, Cmd or Shift, which open a new tab or window.
pub fn is_plain_click(event: &web_sys::MouseEvent) -> bool {
    event.button() == 0 && !event.ctrl_key() && !event.meta_key() && !event.shift_key()
}

/// Sets an attribute of the root element, or removes it if `value` is `None`.
pub fn set_root_attribute(name: &str, value: Option<&str>) {
    if let Some(root) = document().document_element() {
        let _ = match value {
            Some(value) => root.set_attribute(name, value),
            None => root.remove_attribute(name),
        };
    }
}

/// Applies a theme. `Auto` follows the system preference.
pub fn set_theme(theme: ThemeChoice) {
    let keyword = if theme == ThemeChoice::Auto { None } else { Some(theme.keyword()) };
    set_root_attribute("data-theme", keyword);

    // Tell the canvases to repaint in the new theme.
    if let Ok(event) = web_sys::Event::new("lock-simulator:theme") {
        let _ = window().dispatch_event(&event);
    }
}

/// Returns the media query for a dark system theme.
pub fn dark_scheme_query() -> Option<web_sys::MediaQueryList> {
    window().match_media("(prefers-color-scheme: dark)").ok().flatten()
}

/// Returns whether the page currently uses the dark theme.
pub fn is_dark() -> bool {
    let root = document().document_element();
    match root.and_then(|root| root.get_attribute("data-theme")).as_deref() {
        Some(theme) => theme == ThemeChoice::Dark.keyword(),
        None => dark_scheme_query().is_some_and(|media| media.matches()),
    }
}

/// Returns the milliseconds since the page started loading.
pub fn now() -> f64 {
    window().performance().map_or(0.0, |performance| performance.now())
}

/// Returns whether the user prefers reduced motion.
pub fn prefers_reduced_motion() -> bool {
    matches_media_now("(prefers-reduced-motion: reduce)")
}

/// Returns whether a media query matches at the moment.
pub fn matches_media_now(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|media| media.matches())
}
