//! The page of a figure that stands in another page.

pub mod commands;

use std::sync::Arc;

use leptos::prelude::*;
use locksim_analysis::quiz::Puzzle;
use locksim_params::Query;
use locksim_view::diagram::Place;
use serde_json::json;

use super::shared::panels::Panels;
use super::shared::requests::FollowUpTo;
use super::shared::worker::Replied;
use super::shared::{browser, panels};
use super::{Story, open};

/// The follow-up of a static figure, which was worked out with it. So the first touch starts no worker,
/// and the button stays as it is.
#[derive(Clone)]
pub struct Prepared(Arc<Replied<FollowUpTo>>);

impl Prepared {
    /// Works it out.
    #[cfg(feature = "ssr")]
    pub fn of(query: &Query) -> Prepared {
        use super::shared::worker::Request as _;

        let request = FollowUpTo(query.params.settled());
        Prepared(Replied { request, reply: FollowUpTo::reply(&request.link()) }.into())
    }

    /// Reads it from the static figure in the page, if there is one.
    pub fn of_page() -> Option<Prepared> {
        let figure = browser::find("[data-follow-up]")?;
        let request =
            FollowUpTo(Query::parse(&figure.get_attribute("data-shown")?).0.params.settled());
        let reply = serde_json::from_str(&figure.get_attribute("data-follow-up")?).ok()?;
        Some(Prepared(Replied { request, reply }.into()))
    }
}

/// A figure in another page, with the run of a query.
#[component]
pub fn Figure(
    /// The text after the question mark.
    query: String,
    /// The follow-up of the static figure.
    prepared: Option<Prepared>,
) -> impl IntoView {
    let page = open(&query, Place::Embedded);
    let follow_up = prepared.as_ref().and_then(|it| serde_json::to_string(&it.0.reply).ok());
    page.follow_ups.latest.set(prepared.map(|it| it.0));
    // Components look only once at the controls that they have, so other controls get new ones.
    let controls = move || [page.query.get().view.controls.print()];
    let headline = move || {
        let would_tell =
            page.question().is_some() || page.is_veiled.get() || page.scenes.is_pending.get();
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
        <div class="embed" data-shown=move || page.query.get().print() data-headline=headline data-answer=answer data-follow-up=follow_up>
            <For each=controls key=Clone::clone let:_controls>
                <Story page />
                {panels::has_any(page).then(|| view! { <Panels page  /> })}
            </For>
        </div>
    }
}
