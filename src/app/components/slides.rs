//! Presentation mode, which turns the keyframes of a run into slides. The style sheet lays them out.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::KeyboardEvent;

use super::shortcuts::CONTROLS;
use crate::app::browser;
use crate::app::context::{use_mode, use_pauser, use_player, use_url};

/// The button that enters full screen and presentation mode.
#[component]
pub fn PresentButton(
    /// Displays the first slide.
    #[prop(into)]
    on_enter: Callback<()>,
    /// The `id` of the element that describes the button.
    #[prop(optional)]
    described_by: Option<&'static str>,
) -> impl IntoView {
    let url = use_url();
    let enter = move |_| {
        url.update_view(|view| view.present = true);
        on_enter.run(());
        request_animation_frame(|| browser::focus("[data-id=next-slide]"));
        // If the browser denies full screen, the slides fill the window instead.
        if document().fullscreen_enabled()
            && let Some(root) = document().document_element()
        {
            let _ = root.request_fullscreen();
        }
    };
    view! { <button class="txt" aria-describedby=described_by data-id="present" on:click=enter>"Present"</button> }
}

/// The buttons and keys that move through the slides. Mount it only while presenting.
#[component]
pub fn SlideControls(
    #[prop(into)] forward: Callback<()>,
    #[prop(into)] back: Callback<()>,
) -> impl IntoView {
    let url = use_url();
    let mode = use_mode();
    let pauser = use_pauser();

    let player = use_player();
    let forward = move || {
        if mode.get_untracked().is_paused() {
            pauser.resume();
        } else if player.get_untracked().has_live_clock_stopped() {
            player.show_whole_run();
        } else {
            forward.run(());
        }
    };
    let leave = move || {
        url.update_view(|view| view.present = false);
        request_animation_frame(|| {
            browser::focus("[data-id=Tools], .step-links [data-id=present]")
        });
        if document().fullscreen_element().is_some() {
            document().exit_fullscreen();
        }
    };

    // In full screen, the browser handles Escape itself and sends no key event.
    browser::listen(&document(), "fullscreenchange", move |_| {
        if document().fullscreen_element().is_none() {
            leave();
        }
    });
    // After a choice, Space should advance instead of pressing the same control again.
    browser::listen(&window(), "click", move |event| {
        if browser::is_within(event, "[role=switch], .step-control .btn") {
            request_animation_frame(|| browser::focus_in_place("[data-id=next-slide]"));
        }
    });
    browser::listen(&window(), "keydown", move |event| {
        let event: &KeyboardEvent = event.unchecked_ref();
        let is_in = |selector| browser::is_within(event, selector);
        let needs_arrows = is_in("input:not([role=switch]), select, [role=slider]");
        match event.key().as_str() {
            _ if event.ctrl_key() || event.meta_key() || event.alt_key() => return,
            "Escape" if mode.get().has_selection => return,
            "Escape" if mode.get().is_paused() => pauser.cancel(),
            "Escape" => leave(),
            "PageDown" => forward(),
            "PageUp" => back.run(()),
            "ArrowRight" | "ArrowDown" if !needs_arrows => forward(),
            "ArrowLeft" | "ArrowUp" if !needs_arrows => back.run(()),
            " " if !is_in(CONTROLS) || is_in(".play, .marker-button, [aria-disabled]") => forward(),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    });

    view! {
        <nav class="slides" aria-label="Slides">
            <button class="icon-btn" aria-label="Previous slide" title="Left arrow, PageUp" on:click=move |_| back.run(())>"←"</button>
            <button class="icon-btn" data-id="next-slide" aria-label="Next slide" title="Right arrow, PageDown, Space" on:click=move |_| forward()>"→"</button>
            <button class="icon-btn" aria-label="Stop presenting" title="Escape" on:click=move |_| leave()>"×"</button>
        </nav>
    }
}
