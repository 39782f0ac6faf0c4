//! A figure, which is a simulator embedded in another web page (the host page).

pub mod commands;

use leptos::prelude::*;
use locksim_analysis::quiz::QuizQuestion;
use locksim_model::Time;
use locksim_params::{Keyword, Query};
use locksim_view::diagram::Placement;
use locksim_view::embed::{has_full_sentence, inline_settings};
use serde_json::json;

use crate::app::browser;
use crate::app::components::caption::{
    Answers, Caption, CaptionAnnouncer, PlayButton, RunCaptionSpace, Steps,
};
use crate::app::components::cards_slot::{ActionsSlot, CardsToggle};
use crate::app::components::next_button::{AlternativeButton, NextButton, use_offer};
use crate::app::components::panel_frame::MapPanel;
use crate::app::components::run_view::{Notices, Views, init_page};
use crate::app::components::sentence::{Sentence, Settings, ShortSentence};
use crate::app::components::steady_height::SteadyHeight;
use crate::app::components::toolbar::FigureToolbar;
use crate::app::context::{
    use_mode, use_navigator, use_player, use_quiz, use_run, use_timeline, use_url,
};
use crate::app::effect::effect;
use crate::app::lazy::views::{Chunk, Lazy};

/// The URL of the main page, relative to an embedded figure.
const SIMULATOR_URL: &str = "../?";

/// An embedded figure that displays the run of a query.
#[component]
pub fn Figure(
    /// The query string, without the leading `?`.
    query: String,
) -> impl IntoView {
    init_page(&query, Placement::Embedded);
    use_timeline().show_markers();
    let host_query = commands::listen(query);
    let url = use_url();
    let run = use_run();
    let quiz = use_quiz();
    let mode = use_mode();

    // Components read `controls` only on creation, so they are recreated when it changes.
    let controls = move || [url.query().view.controls.print()];
    let headline = move || {
        if mode.get().hides_outcome() || run.is_pending() {
            return None;
        }
        Some(run.scene().run.trace.outcome.class().keyword())
    };
    let answer = move || {
        let (question, given) = quiz.answered()?;
        let QuizQuestion { subject, correct_answer, .. } = question.puzzle;
        let [answer, right] = [given, correct_answer].map(|answer| answer.keyword(subject));
        let query = url.run().print();
        let detail = json!({ "query": query, "question": subject.keyword(), "answer": answer, "right": right, "correct": answer == right });
        Some(detail.to_string())
    };
    // A prerendered figure has no effect that could put its mode on the root element.
    let disclosure = mode.get_untracked().disclosure.attribute();
    // `assets/v1/figure.js` observes these data attributes and notifies the host page.
    view! {
        <div data-shown=move || url.query().print() data-headline=headline data-answer=answer data-root-disclosure=disclosure>
            <For each=controls key=Clone::clone let:_controls>
                <Notices />
                <div class="with-map"><MapPanel /><RunView host_query /></div>
                <FigureToolbar />
            </For>
        </div>
    }
}

/// The controls, the timeline and the caption. Unlike the stage, they do not depend on the window.
#[component]
fn RunView(host_query: ReadSignal<String>) -> impl IntoView {
    let url = use_url();
    let timeline = use_timeline();
    let offer = use_offer();
    let class = move || {
        if url.allows_live_pause() {
            "run has-cards has-pause"
        } else if url.has_state_view() {
            "run has-cards"
        } else {
            "run"
        }
    };
    let has_buttons_last = untrack(|| url.is_compact_figure());
    view! {
        <div class=class style=move || timeline.height_style()>
            <SteadyHeight><Controls /><CardsToggle /></SteadyHeight>
            <Views />
            <Caption>
                <CaptionAnnouncer offer />
                <PlayButton />
                {has_buttons_last.then(Steps)}
                <div class="actions"><Answers /><NextButton offer /></div>
                <AlternativeButton offer />
                {(!has_buttons_last).then(Steps)}
                {url.offers("act").then(ActionsSlot)}
                <RunCaptionSpace /><ResetButton host_query /><SkipButton /><SimulatorLink />
            </Caption>
        </div>
    }
}

/// The sentence, and the other settings that the author offers.
#[component]
fn Controls() -> impl IntoView {
    let url = use_url();
    let mode = use_mode();
    let is_wanted = Memo::new(move |_| !inline_settings(&url.query()).is_empty());
    let is_full = has_full_sentence(url.query_untracked().view.controls);
    view! {
        <Sentence>{if is_full { view! { <Settings /> }.into_any() } else { ShortSentence().into_any() }}</Sentence>
        <div class="inline-settings" hidden=move || mode.get().is_guessing()>
            <Lazy chunk=Chunk::InlineSettings is_wanted />
        </div>
    }
}

/// The button that restores the author's run, once the reader has changed anything.
#[component]
fn ResetButton(host_query: ReadSignal<String>) -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();
    let original = Memo::new(move |_| Query::parse(&host_query.get()).0.print());
    let reset = move |_| {
        navigator.reset(&host_query.get());
        browser::focus(".play");
    };
    view! {
        <button class="txt reset" disabled=move || url.query().print() == original.get() on:click=reset>"Reset"</button>
    }
}

/// The button that ends playback. It is an icon, so that it fits beside the caption.
#[component]
fn SkipButton() -> impl IntoView {
    let player = use_player();
    let mode = use_mode();
    effect(move || {
        if !mode.get().is_in_playback() && browser::find(".skip-icon:focus").is_some() {
            browser::focus_in_place(".play");
        }
    });
    view! {
        <button class="skip-icon" aria-label="Skip to the end" title="Skip to the end" on:click=move |_| player.show_whole_run()>
            <svg viewBox="0 0 20 20" aria-hidden="true"><path d="M4 4l9 6-9 6zM16 3v14"></path></svg>
        </button>
    }
}

/// A link from an embedded figure to the same run on the main page.
#[component]
fn SimulatorLink() -> impl IntoView {
    let url = use_url();
    let player = use_player();
    let timeline = use_timeline();
    let href = move || {
        let mut query = *url.query();
        query.view = query.view.for_full_page();
        if let (Some(_), Some(playhead)) = (player.get().elapsed(), &timeline.frame().playhead)
            && playhead.live_until.is_none()
        {
            query.view.time = playhead.now.at.since(Time::ZERO);
        }
        [SIMULATOR_URL, &query.print()].concat()
    };
    view! {
        <a class="open-simulator" data-id="open-simulator" href=href target="_blank" rel="noopener" title="Open this run in the full simulator">
            <svg viewBox="0 0 20 20" role="img" aria-label="Open this run in the full simulator">
                <path d="M8 4H4v12h12v-4M11 3h6v6M17 3l-8 8"></path>
            </svg>
        </a>
    }
}
