//! A figure, which is a simulator embedded in another web page (the host page).

pub mod commands;

use std::sync::Arc;

use leptos::prelude::*;
use locksim_analysis::quiz::QuizQuestion;
use locksim_params::{Keyword, Query};
use locksim_view::diagram::Placement;
use serde_json::json;

use crate::app::browser;
use crate::app::components::panels::toolbar::{Toolbar, has_toolbar};
use crate::app::components::run_view::{RunView, init_page};
use crate::app::context::{use_quiz, use_run, use_url};
use crate::app::tasks::requests::FollowUpRequest;
use crate::app::tasks::worker::Response;

/// The suggested next step for a figure's run, computed during prerendering. It lets the next
/// button show its final label immediately, without starting a worker.
#[derive(Clone)]
pub struct PrecomputedFollowUp(Arc<Response<FollowUpRequest>>);

impl PrecomputedFollowUp {
    /// Computes the follow-up for a query.
    #[cfg(feature = "ssr")]
    pub fn compute(query: &locksim_params::ResolvedQuery) -> PrecomputedFollowUp {
        use crate::app::tasks::worker::Request as _;

        let request = FollowUpRequest(*query.run());
        PrecomputedFollowUp(
            Response { request, reply: FollowUpRequest::reply(&request.query_string()) }.into(),
        )
    }

    /// Reads the follow-up from the page's prerendered figure, if there is one.
    pub fn from_page() -> Option<PrecomputedFollowUp> {
        let figure = browser::find("[data-follow-up]")?;
        let request = FollowUpRequest(*Query::parse(&figure.get_attribute("data-shown")?).0.run());
        let reply = serde_json::from_str(&figure.get_attribute("data-follow-up")?).ok()?;
        Some(PrecomputedFollowUp(Response { request, reply }.into()))
    }
}

/// An embedded figure that displays the run of a query.
#[component]
pub fn Figure(
    /// The query string, without the leading `?`.
    query: String,
    /// The suggested next step, if it was computed during prerendering.
    prepared: Option<PrecomputedFollowUp>,
) -> impl IntoView {
    init_page(&query, Placement::Embedded);
    commands::listen(query);
    let (url, run, quiz) = (use_url(), use_run(), use_quiz());
    let follow_up = prepared.as_ref().and_then(|it| serde_json::to_string(&it.0.reply).ok());
    run.follow_ups().preload(prepared.map(|it| it.0));
    // Components read `controls` only on creation, so they are recreated when it changes.
    let controls = move || [url.query().view.controls.print()];
    let headline = move || {
        let is_hidden = quiz.open_question().is_some() || url.is_client_view() || run.is_pending();
        (!is_hidden).then(|| run.scene().run.trace.outcome.class().keyword())
    };
    let answer = move || {
        let (question, given) = quiz.answered()?;
        let QuizQuestion { subject, correct_answer, .. } = question.puzzle;
        let [answer, right] = [given, correct_answer].map(|answer| answer.keyword(subject));
        let query = url.run().print();
        let detail = json!({ "query": query, "question": subject.keyword(), "answer": answer, "right": right, "correct": answer == right });
        Some(detail.to_string())
    };
    // `assets/v1/figure.js` observes these data attributes and notifies the host page.
    view! {
        <div class="embed" data-shown=move || url.query().print() data-headline=headline data-answer=answer data-follow-up=follow_up>
            <For each=controls key=Clone::clone let:_controls>
                <RunView />
                {has_toolbar(url).then(|| view! { <Toolbar /> })}
            </For>
        </div>
    }
}
