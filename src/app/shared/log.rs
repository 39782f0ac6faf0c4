//! All steps of a run, and the facts that they prove.

use leptos::prelude::*;
use locksim_model::Time;
use locksim_view::diagram::Scene;
use locksim_view::text::{Line, facts, instant, log, seconds, status, unbroken};

use super::browser;
use super::page::Page;

/// The steps as a list, of which the current one is marked.
#[component]
pub fn Log(page: Page) -> impl IntoView {
    let state = move || match &page.sight.get().moment {
        Some(moment) => {
            let at = seconds(moment.now.since(Time::ZERO));
            format!("{at}: {}", status(&page.scene.get().run, moment.now))
        }
        None => "Press a step to go there.".into(),
    };
    view! {
        <Pace page />
        <p class="now">{state}</p>
        {move || list(page, &page.scene.get())}
    }
}

/// The steps and the facts of one run.
fn list(page: Page, scene: &Scene) -> impl IntoView + use<> {
    let lines = log(&scene.run);
    let facts = facts(&scene.run.trace, &lines);
    let facts = facts.into_iter().map(|fact| view! { <li>{fact}</li> }).collect_view();
    let times: Vec<Time> = lines.iter().map(|line| line.at).collect();
    // The time of the latest step so far. `None` if the whole run is shown.
    let current = Memo::new(move |_| {
        let now = page.sight.get().moment.as_ref().map(|moment| moment.now)?;
        times[..times.partition_point(|&at| at <= now)].last().copied()
    });
    let loss = scene.run.loss().map(|loss| loss.event);
    let step = move |line: Line| {
        let is_loss = Some(line.event) == loss;
        let go = move |_| {
            page.go_to(line.at);
            browser::reveal(".stage");
        };
        let class = move || match current.get() {
            Some(current) if current == line.at => "is",
            Some(current) if current < line.at => "later",
            _ if is_loss => "bad",
            _ => "",
        };
        let is_current = move || (current.get() == Some(line.at)).then_some("step");
        view! {
            <li class=class aria-current=is_current>
                <button data-id=format!("step-{}", line.event) on:click=go>
                    <span>{unbroken(&instant(line.at))}</span>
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

/// How many times as fast as usual the story can be told.
const SPEEDS: [(f64, &str); 5] =
    [(0.25, "quarter"), (0.5, "half"), (1.0, "normal"), (2.0, "double"), (4.0, "4 times")];

/// How fast the story is told, and whether it repeats.
#[component]
fn Pace(page: Page) -> impl IntoView {
    let player = page.player;
    let speed = |(index, (times, name)): (usize, (f64, &'static str))| {
        view! { <option value=index.to_string() selected=times == 1.0>{name}</option> }
    };
    // By its place in the list: a program that reads fractions is 12 kB larger.
    let choose = move |index: String| {
        let chosen = index.parse().ok().and_then(|index: usize| SPEEDS.get(index));
        player.speed.set(chosen.map_or(1.0, |(times, _)| *times));
    };
    view! {
        <p class="pace">
            <label>
                "Speed "
                <select on:change:target=move |event| choose(event.target().value())>
                    {SPEEDS.into_iter().enumerate().map(speed).collect_view()}
                </select>
            </label>
            <label>
                <input type="checkbox" on:change:target=move |event| player.repeats.set(event.target().checked()) />
                " Repeat"
            </label>
        </p>
    }
}
