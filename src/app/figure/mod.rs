//! The page of a figure that stands in another page.

pub mod commands;

use leptos::prelude::*;
use serde_json::json;

use super::shared::panels;
use super::shared::panels::Panels;
use super::{Story, open};
use crate::analysis::quiz::Puzzle;
use crate::link::Query;
use crate::picture::Place;

/// A figure in another page, with the run of a query.
#[component]
pub fn Figure(
    /// The text after the question mark.
    query: String,
) -> impl IntoView {
    let page = open(&query, Place::Embedded);
    // Components look only once at the controls that they have, so other controls get new ones.
    let controls = move || [page.query.get().view.controls.print()];
    let headline = move || {
        let would_tell = page.question().is_some() || page.is_veiled.get();
        (!would_tell).then(|| page.scene.get().run.trace.outcome.class().word())
    };
    let answer = move || {
        let asked = page.asked.get()?;
        let Puzzle { subject, right, .. } = asked.question.puzzle;
        let given = asked.given?;
        let [answer, right] = [given, right].map(|answer| answer.word(subject));
        let run = Query::from(page.query.get().params).print();
        let detail = json!({ "query": run, "question": subject.word(), "answer": answer, "right": right, "correct": answer == right });
        Some(detail.to_string())
    };
    // The script beside the figure tells the page around it.
    view! {
        <div class="embed" data-shown=move || page.query.get().print() data-headline=headline data-answer=answer>
            <For each=controls key=Clone::clone let:_controls>
                <Story page />
                {panels::has_any(page).then(|| view! { <Panels page  /> })}
            </For>
        </div>
    }
}
