//! The steps below the picture: the moments of the story, or all steps.

use leptos::prelude::*;
use locksim_model::Time;
use locksim_view::diagram::{Beat, BeatKind};
use locksim_view::text::seconds;

use super::browser;
use super::page::Page;
use crate::app::lazy::{Chunk, Lazy};

/// The moments of the story, with a button for all steps.
#[component]
pub fn Steps(page: Page) -> impl IntoView {
    let wants_all = RwSignal::new(false);
    // Behind the veil, the story has every step that A knows.
    let shows_all = Memo::new(move |_| wants_all.get() && !page.is_veiled.get());
    let current = Memo::new(move |_| page.sight.get().moment.as_ref().map(|moment| moment.beat));
    let moments = move || {
        let scene = page.scene.get();
        let moment = |(index, beat): (usize, &Beat)| view! { <Moment page index beat=beat.clone() current /> };
        scene.story().beats.iter().enumerate().skip(1).map(moment).collect_view()
    };
    view! {
        <ol class="log story" hidden=shows_all>{moments}</ol>
        <button class="txt line js" data-id="all" hidden=page.is_veiled on:click=move |_| wants_all.update(|all| *all = !*all)>
            {move || if shows_all.get() { "Show only the story" } else { "Show all steps" }}
        </button>
        <div hidden=move || !shows_all.get()><Lazy page chunk=Chunk::Log is_wanted=shows_all /></div>
        <div inner_html=include_str!("../../../assets/legend.html")></div>
    }
}

/// A turning point, as a button that goes there.
#[component]
fn Moment(page: Page, index: usize, beat: Beat, current: Memo<Option<usize>>) -> impl IntoView {
    let is_loss = beat.kind == BeatKind::Loss;
    let class = move || match current.get() {
        Some(current) if current == index => "is",
        Some(current) if current < index => "later",
        _ if is_loss => "bad",
        _ => "",
    };
    let go = move |_| {
        page.player.go(page.scene.get_untracked().story().after(index));
        browser::reveal(".stage");
    };
    view! {
        <li class=class aria-current=move || (current.get() == Some(index)).then_some("step")>
            <button data-id=format!("beat-{index}") on:click=go>
                <span>{seconds(beat.at.since(Time::ZERO))}</span>
                {beat.caption}
            </button>
        </li>
    }
}
