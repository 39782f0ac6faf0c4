//! The full event log of a run.

use std::sync::Arc;

use leptos::prelude::*;
use locksim_model::Time;
use locksim_view::diagram::Scene;
use locksim_view::text::{
    LogLine, facts, format_duration, format_instant, nowrap_duration, status_at, step_log,
};

use crate::app::browser;
use crate::app::context::{use_playback, use_player, use_run, use_timeline};

/// The log, with the current step highlighted.
#[component]
pub fn Log() -> impl IntoView {
    let (run, timeline) = (use_run(), use_timeline());
    let state = move || match &timeline.frame().playhead {
        Some(playhead) => {
            let at = format_duration(playhead.now.since(Time::ZERO));
            format!("{at}: {}", status_at(&run.scene().run, playhead.now))
        }
        None => "Select a step to jump to it.".into(),
    };
    view! {
        <PlaybackOptions />
        <p class="current-state">{state}</p>
        {move || view! { <Entries scene=run.scene() /> }}
    }
}

/// The log entries of a run, followed by a summary of its most important facts.
#[component]
fn Entries(scene: Arc<Scene>) -> impl IntoView {
    let (timeline, playback) = (use_timeline(), use_playback());
    let lines = step_log(&scene.run);
    let facts = facts(&scene.run.trace, &lines);
    let facts = facts.into_iter().map(|fact| view! { <li>{fact}</li> }).collect_view();
    let times: Vec<Time> = lines.iter().map(|line| line.at).collect();
    // The time of the last step before the playhead, or `None` if the whole run is displayed.
    let current = Memo::new(move |_| {
        let now = timeline.frame().playhead.as_ref().map(|playhead| playhead.now)?;
        times[..times.partition_point(|&at| at <= now)].last().copied()
    });
    let loss = scene.run.last_lost_update().map(|loss| loss.event);
    let step = move |line: LogLine| {
        let is_loss = Some(line.event_index) == loss;
        let seek = move |_| {
            playback.seek(line.at);
            browser::scroll_into_view(".diagram");
        };
        let class = move || match current.get() {
            Some(current) if current == line.at => "current",
            Some(current) if current < line.at => "later",
            _ if is_loss => "bad",
            _ => "",
        };
        let is_current = move || (current.get() == Some(line.at)).then_some("step");
        view! {
            <li class=class aria-current=is_current>
                <button data-id=format!("step-{}", line.event_index) on:click=seek>
                    <span>{nowrap_duration(&format_instant(line.at))}</span>
                    {line.text}
                </button>
            </li>
        }
    };
    view! {
        <ol class="log">{lines.into_iter().map(step).collect_view()}</ol>
        <ul class="facts">{facts}</ul>
    }
}

/// The playback speeds, as multiples of the normal speed.
const SPEEDS: [(f64, &str); 5] =
    [(0.25, "0.25×"), (0.5, "0.5×"), (1.0, "1×"), (2.0, "2×"), (4.0, "4×")];

/// The speed and repeat controls.
#[component]
fn PlaybackOptions() -> impl IntoView {
    let player = use_player();
    let speed = |(index, (factor, name)): (usize, (f64, &'static str))| {
        view! { <option value=index.to_string() selected=factor == 1.0>{name}</option> }
    };
    // Options are identified by index, because parsing floats would add 12 kB to the binary.
    let choose = move |index: String| {
        let chosen = index.parse().ok().and_then(|index: usize| SPEEDS.get(index));
        player.set_speed(chosen.map_or(1.0, |(factor, _)| *factor));
    };
    view! {
        <p class="playback-options">
            <label>
                "Speed "
                <select on:change:target=move |event| choose(event.target().value())>
                    {SPEEDS.into_iter().enumerate().map(speed).collect_view()}
                </select>
            </label>
            <label>
                <input type="checkbox" on:change:target=move |event| player.set_repeats(event.target().checked()) />
                " Repeat"
            </label>
        </p>
    }
}
