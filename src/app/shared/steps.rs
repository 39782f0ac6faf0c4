//! The step log and the facts.

use leptos::prelude::*;

use super::page::Page;
use crate::picture::Scene;
use crate::sim::Time;
use crate::text::{Line, facts, instant, log, seconds, status, unbroken};

/// The steps as a list, of which the current one is marked.
#[component]
pub fn Steps(page: Page) -> impl IntoView {
    let state = move || match &page.sight.get().moment {
        Some(moment) => {
            let at = seconds(moment.now.since(Time::ZERO));
            format!("{at}: {}", status(&page.scene.get().run, moment.now))
        }
        None => "Press a step to go there.".into(),
    };
    view! {
        <div inner_html=include_str!("../../../assets/legend.html")></div>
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
        let class = move || match current.get() {
            Some(current) if current == line.at => "is",
            Some(current) if current < line.at => "later",
            _ if is_loss => "bad",
            _ => "",
        };
        let is_current = move || (current.get() == Some(line.at)).then_some("step");
        view! {
            <li class=class aria-current=is_current>
                <button data-id=format!("step-{}", line.event) value=line.at.as_micros().to_string()>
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
