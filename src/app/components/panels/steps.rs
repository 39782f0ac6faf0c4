//! The list of steps below the timeline: either the keyframes or the full log.

use leptos::prelude::*;
use locksim_model::Time;
use locksim_view::diagram::{Keyframe, KeyframeKind};
use locksim_view::text::format_duration;

use crate::app::browser;
use crate::app::context::{use_player, use_run, use_timeline, use_url};
use crate::app::lazy::views::{Chunk, Lazy};

/// The keyframes, with a button that switches to the full log.
#[component]
pub fn Steps() -> impl IntoView {
    let (url, run, timeline) = (use_url(), use_run(), use_timeline());
    let wants_all = RwSignal::new(false);
    // In the client view, the keyframes already include every event that client A observes.
    let shows_all = Memo::new(move |_| wants_all.get() && !url.is_client_view());
    let current = Memo::new(move |_| timeline.frame().playhead.as_ref().map(|it| it.keyframe));
    let items = move || {
        let scene = run.scene();
        let item = |(index, keyframe): (usize, &Keyframe)| view! { <KeyframeItem index keyframe=keyframe.clone() current /> };
        scene.story().keyframes.iter().enumerate().skip(1).map(item).collect_view()
    };
    view! {
        <ol class="log story" hidden=shows_all>{items}</ol>
        <button class="txt line js" data-id="all" hidden=move || url.is_client_view() on:click=move |_| wants_all.update(|all| *all = !*all)>
            {move || if shows_all.get() { "Show key steps only" } else { "Show all steps" }}
        </button>
        <div hidden=move || !shows_all.get()><Lazy chunk=Chunk::Log is_wanted=shows_all /></div>
        <div inner_html=include_str!("../../../../assets/legend.html")></div>
    }
}

/// A list item that seeks to its keyframe.
#[component]
fn KeyframeItem(index: usize, keyframe: Keyframe, current: Memo<Option<usize>>) -> impl IntoView {
    let (run, player) = (use_run(), use_player());
    let is_loss = keyframe.kind == KeyframeKind::Loss;
    let class = move || match current.get() {
        Some(current) if current == index => "current",
        Some(current) if current < index => "later",
        _ if is_loss => "bad",
        _ => "",
    };
    let seek = move |_| {
        player.seek(run.scene_untracked().story().keyframe_shown_ms(index));
        browser::scroll_into_view(".diagram");
    };
    view! {
        <li class=class aria-current=move || (current.get() == Some(index)).then_some("step")>
            <button data-id=format!("keyframe-{index}") on:click=seek>
                <span>{format_duration(keyframe.at.since(Time::ZERO))}</span>
                {keyframe.caption}
            </button>
        </li>
    }
}
