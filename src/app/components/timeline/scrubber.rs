//! Lets a pointer move the playhead along the time axis.

use leptos::prelude::*;
use locksim_view::text::format_instant;

use super::scaled;
use crate::app::context::{use_playback, use_player, use_timeline};
use crate::app::state::timeline::Frame;

/// An invisible slider on the time axis, whose values are pixels. It is no tab stop, because the
/// arrow keys step through the keyframes while Play has the focus.
#[component]
pub fn Scrubber() -> impl IntoView {
    let timeline = use_timeline();
    let playback = use_playback();

    let seek = move |x: f64| playback.seek(timeline.axis_untracked().time(x).into());
    let position = move || timeline.now().map_or(0.0, |now| timeline.frame().diagram.axis.x(now));
    let has_focus = RwSignal::new(false);
    let hidden = use_player().hidden_while_moving();
    let origin = move || {
        let Frame { diagram, scale, .. } = &*timeline.frame();
        let lanes = &diagram.lanes;
        format!(
            "--left: {}; --bottom: {}",
            scaled(diagram.axis_left * scale),
            scaled((diagram.height - lanes.height + lanes.below_axis()) * scale)
        )
    };
    view! {
        <input
            type="range"
            class="scrubber"
            aria-label="Playback position"
            aria-valuetext=move || timeline.now().map(format_instant)
            aria-hidden=move || if has_focus.get() { None } else { hidden.get() }
            tabindex="-1"
            style=origin
            max=move || (timeline.frame().diagram.axis.width() as i32).to_string()
            prop:value=move || (position() as i32).to_string()
            on:focus=move |_| has_focus.set(true)
            on:blur=move |_| _ = has_focus.try_set(false)
            on:input:target=move |event| seek(event.target().value_as_number())
        />
    }
}
