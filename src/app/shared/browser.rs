//! What the page asks of the browser. Nothing here runs while the first HTML is made, except where it
//! says so.

use gloo_events::{EventListener, EventListenerOptions};
use leptos::prelude::*;
use locksim_params::ThemeChoice;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, IntersectionObserver, IntersectionObserverEntry, ResizeObserver};

/// The query of the address.
pub fn query_string() -> String {
    window().location().search().unwrap_or_default()
}

/// The whole address; nothing, while the first HTML is made. An element or a saved file has that of
/// the site as its base.
pub fn link() -> String {
    match cfg!(not(feature = "ssr")) {
        true => document().base_uri().ok().flatten().unwrap_or_default(),
        false => String::new(),
    }
}

/// Puts a query into the address, as a new step of the history or in the place of the last one.
pub fn set_address(query: &str, is_step: bool) {
    // The query would be added to the site's address, and not to that of this document.
    if find("base").is_some() {
        return;
    }
    let url = if query.is_empty() {
        window().location().pathname().unwrap_or_default()
    } else {
        ["?", query].concat()
    };
    if let Ok(history) = window().history() {
        let changes = changes();
        // A page without an address of its own has no history: the run changes all the same.
        let _ = if is_step {
            history.push_state_with_url(&(changes + 1).into(), "", Some(&url))
        } else {
            history.replace_state_with_url(&changes.into(), "", Some(&url))
        };
    }
}

/// How many changes there are to go back to, which the browser keeps with each address.
pub fn changes() -> u32 {
    let state = window().history().and_then(|it| it.state()).ok();
    state.and_then(|it| it.as_f64()).unwrap_or_default() as u32
}

/// Takes the last change back, or makes it again.
pub fn undo(is_redo: bool) {
    if let Ok(history) = window().history() {
        // Going back from the first change would leave the page.
        let _ = match is_redo {
            true => history.forward(),
            false if changes() > 0 => history.back(),
            false => Ok(()),
        };
    }
}

/// Lets what is pressed follow the pointer, wherever that goes, and gives it the focus.
pub fn capture_pointer(event: &web_sys::PointerEvent) {
    event.prevent_default();
    let pressed = event.current_target().and_then(|it| it.dyn_into::<web_sys::HtmlElement>().ok());
    if let Some(pressed) = pressed {
        let _ = pressed.set_pointer_capture(event.pointer_id());
        let _ = pressed.focus();
    }
}

/// Selects a number that somebody has clicked, so that typing replaces it.
pub fn select_number(input: &web_sys::HtmlInputElement) {
    if input.selection_start() == input.selection_end() {
        input.select();
    }
}

/// Whether somebody is in a field for text.
pub fn is_typing() -> bool {
    let focused = document().active_element();
    focused.is_some_and(|it| it.matches("input[type=text]:not([readonly]), textarea") == Ok(true))
}

/// The first element that matches a selector.
pub fn find(selector: &str) -> Option<Element> {
    document().query_selector(selector).ok().flatten()
}

/// The element around the picture.
pub fn stage() -> Option<Element> {
    find(".stage")
}

/// Scrolls to an element, if it is out of sight.
pub fn reveal(selector: &str) {
    if let Some(element) = find(selector) {
        let options = web_sys::ScrollIntoViewOptions::new();
        options.set_block(web_sys::ScrollLogicalPosition::Nearest);
        element.scroll_into_view_with_scroll_into_view_options(&options);
    }
}

/// Moves the focus to an element, and scrolls to it.
pub fn focus(selector: &str) {
    if let Some(element) = find(selector) {
        let _ = element.unchecked_into::<web_sys::HtmlElement>().focus();
    }
}

/// Takes the reader to the run at the top of the page, focus and all.
pub fn go_to_run() {
    focus("#simulator .play");
    // The picture sticks to the top of the window, so it is no sign of where the run begins.
    reveal("#simulator .strip");
    reveal(".chapter");
}

/// Scrolls until the picture is at the top, if the panel below it begins near the end of the window.
/// The picture then stays there while the reader scrolls on.
pub fn reveal_panel() {
    /// How much of a panel has to be seen, in pixels.
    const LEAST: f64 = 200.0;
    let height = window().inner_height().ok().and_then(|it| it.as_f64()).unwrap_or_default();
    if let Some(toolbar) = find(".quiet")
        && toolbar.get_bounding_client_rect().bottom() + LEAST > height
        && let Some(stage) = stage()
    {
        stage.scroll_into_view();
    }
}

/// What is chosen in a list of the page, by its name, before the program takes it over.
pub fn chosen(name: &str) -> Option<String> {
    if cfg!(feature = "ssr") {
        return None;
    }
    let list = find(&format!("select[name={name}]"))?;
    list.dyn_into::<web_sys::HtmlSelectElement>().ok().map(|list| list.value())
}

/// Whether an element is in the window, for as long as the current reactive owner lives.
pub fn is_visible(id: &'static str) -> Signal<bool> {
    let is_visible = RwSignal::new(false);
    Effect::new(move || {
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

/// Calls back when the size of an element changes, for as long as the current reactive owner lives.
pub fn on_resize(element: &Element, callback: impl Fn() + 'static) {
    let callback = Closure::<dyn Fn()>::new(callback);
    if let Ok(observer) = ResizeObserver::new(callback.as_ref().unchecked_ref()) {
        observer.observe(element);
        let owned = StoredValue::new_local((observer, callback));
        on_cleanup(move || owned.with_value(|(observer, _)| observer.disconnect()));
    }
}

/// Listens for as long as the current reactive owner lives. It uses the capture phase, so it also
/// gets the events of descendants that do not bubble.
pub fn listen(
    target: &web_sys::EventTarget,
    event: &'static str,
    callback: impl Fn(&web_sys::Event) + 'static,
) {
    let options =
        EventListenerOptions { passive: false, ..EventListenerOptions::run_in_capture_phase() };
    StoredValue::new_local(EventListener::new_with_options(target, event, options, callback));
}

/// Marks one of the links in an element as the current one.
pub fn mark_current(within: Option<&Element>, link: &Element) {
    let links = within.and_then(|it| it.query_selector_all("[aria-current]").ok());
    for place in 0..links.as_ref().map_or(0, web_sys::NodeList::length) {
        let other = links.as_ref().and_then(|links| links.get(place));
        if let Some(other) = other.and_then(|it| it.dyn_into::<Element>().ok()) {
            let _ = other.remove_attribute("aria-current");
        }
    }
    let _ = link.set_attribute("aria-current", "true");
}

/// The `data-id` of the control in an element that has the focus.
pub fn focused_in(place: &Element) -> Option<String> {
    document().active_element().filter(|it| place.contains(Some(it)))?.get_attribute("data-id")
}

/// Gives the focus to the control with this `data-id`, unless the reader is elsewhere by now.
pub fn focus_in(place: &Element, id: &str) {
    let is_lost = document().active_element().is_none_or(|it| it.tag_name() == "BODY");
    if let Some(control) = control(place, id).filter(|_| is_lost) {
        let _ = control.focus();
    }
}

/// The control in an element with this `data-id`.
pub fn control(place: &Element, id: &str) -> Option<web_sys::HtmlElement> {
    place.query_selector(&format!("[data-id='{id}']")).ok()??.dyn_into().ok()
}

/// Whether a click on a link does not ask for another tab or window.
pub fn is_plain_click(event: &web_sys::MouseEvent) -> bool {
    event.button() == 0 && !event.ctrl_key() && !event.meta_key() && !event.shift_key()
}

/// Makes the page light or dark, or leaves that to the reader's system.
pub fn set_theme(theme: ThemeChoice) {
    let Some(root) = document().document_element() else {
        return;
    };
    let _ = match theme {
        ThemeChoice::Auto => root.remove_attribute("data-theme"),
        ThemeChoice::Light | ThemeChoice::Dark => root.set_attribute("data-theme", theme.word()),
    };
    // Whoever paints has to look again.
    if let Ok(event) = web_sys::Event::new("lock-simulator:theme") {
        let _ = window().dispatch_event(&event);
    }
}

/// Whether the reader's system is dark.
pub fn dark_scheme() -> Option<web_sys::MediaQueryList> {
    window().match_media("(prefers-color-scheme: dark)").ok().flatten()
}

/// Whether the page is dark now.
pub fn is_dark() -> bool {
    let root = document().document_element();
    match root.and_then(|root| root.get_attribute("data-theme")).as_deref() {
        Some(theme) => theme == ThemeChoice::Dark.word(),
        None => dark_scheme().is_some_and(|media| media.matches()),
    }
}

/// Milliseconds since the page began.
pub fn now() -> f64 {
    window().performance().map_or(0.0, |performance| performance.now())
}

/// Whether the reader has asked for less motion.
pub fn wants_no_motion() -> bool {
    let media = window().match_media("(prefers-reduced-motion: reduce)").ok().flatten();
    media.is_some_and(|media| media.matches())
}
