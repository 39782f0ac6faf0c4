//! The caption or the verdict, and the button for the next step.

use std::sync::Arc;

use leptos::prelude::*;
use locksim_analysis::quiz::Answer;
use locksim_model::Time;
use locksim_params::View;
use locksim_view::diagram::{Place, Question};
use locksim_view::text::intro;
use locksim_view::text::quiz::{answer_name, feedback};

use super::browser;
use super::next::Next;
use super::page::Page;

/// Where the whole page is, from a figure.
const WHOLE_PAGE: &str = "../?";

const PLAY: &str = "M4 2l14 8-14 8z";
const PAUSE: &str = "M4 2h4v16H4zM12 2h4v16h-4z";
const AGAIN: &str = "M10 3a7 7 0 1 0 7 7h-2.6A4.4 4.4 0 1 1 10 5.6V9l6-4.6L10 0z";

/// The line below the picture.
#[component]
pub fn Caption(page: Page) -> impl IntoView {
    let is_at_rest = move || page.player.now.get().after.is_none();
    let question =
        move || page.question().filter(|_| is_at_rest() && !page.scenes.is_pending.get());
    let class = move || if page.tells_harm() { "strip bad" } else { "strip" };
    let feedback = move || {
        page.asked.get().and_then(|asked| Some(feedback(&asked.question.puzzle, asked.given?)))
    };
    let why = move || match feedback() {
        _ if page.scenes.is_pending.get() => String::new(),
        Some(feedback) => feedback,
        None if is_at_rest() && question().is_none() => page.verdict().reason,
        // The page has the premise above its picture.
        None if is_at_rest() && page.place == Place::Embedded => {
            intro(page.query.get().params.workload).into()
        }
        None if is_at_rest() && page.place == Place::Page && !page.is_presented.get() => {
            "To ask somebody else, send them the address of this page.".into()
        }
        None => String::new(),
    };
    view! {
        <div class=class>
            <PlayButton page />
            <div class="say" aria-live="polite">
                <p class="cap">{move || page.caption()}</p>
                <p class="why" class:feedback=move || feedback().is_some()>{why}</p>
            </div>
            <Next page />
            {move || question().map(|question| view! { <Answers page question /> })}
            {(page.place == Place::Embedded).then(|| view! { <WholePage page /> })}
        </div>
    }
}

/// A button for each answer to a question.
#[component]
fn Answers(page: Page, question: Arc<Question>) -> impl IntoView {
    let subject = question.puzzle.subject;
    let answer = move |&answer: &Answer| {
        let press = move |_| {
            page.answer(answer);
            browser::focus("#simulator .play");
        };
        view! { <button data-id=answer.word(subject) on:click=press>{answer_name(answer, subject)}</button> }
    };
    view! { <div class="answers">{question.puzzle.answers.iter().map(answer).collect_view()}</div> }
}

/// The way from a figure to the same run on the whole page.
#[component]
fn WholePage(page: Page) -> impl IntoView {
    let link = move || {
        let mut query = page.query.get();
        query.view = View { quiz: query.view.quiz, ..query.view.whole() };
        if let (Some(_), Some(moment)) = (page.player.now.get().after, &page.sight.get().moment) {
            query.view.t = moment.now.since(Time::ZERO);
        }
        [WHOLE_PAGE, &query.print()].concat()
    };
    view! {
        <a class="whole" data-id="whole" href=link target="_blank" rel="noopener" title="Open this run in the full simulator">
            <svg viewBox="0 0 20 20" role="img" aria-label="Open this run in the full simulator">
                <path d="M8 4H4v12h12v-4M11 3h6v6M17 3l-8 8"></path>
            </svg>
        </a>
    }
}

/// The link of the run, for paper.
#[component]
pub fn Printed(page: Page) -> impl IntoView {
    let link = move || {
        page.query.track();
        browser::link()
    };
    let would_tell = move || page.question().is_some() || page.is_veiled.get();
    view! { <p class="printed" hidden=move || link().is_empty() || would_tell()>"This run: " {link}</p> }
}

/// Plays the story, pauses it, or plays it again.
#[component]
pub fn PlayButton(page: Page) -> impl IntoView {
    let state = move || {
        let now = page.player.now.get();
        if now.is_playing {
            ("Pause", PAUSE)
        } else if now.after.is_none() && now.has_played {
            ("Play again", AGAIN)
        } else {
            ("Play the story", PLAY)
        }
    };
    let press = move |_| {
        page.play_or_pause();
        // A low window has no room for both the picture and this button. A figure leaves its host alone.
        if page.place == Place::Page && page.player.now.get_untracked().is_playing {
            browser::reveal(".stage");
        }
    };
    view! {
        <button class="play" data-id="play" aria-label=move || state().0 on:click=press>
            <svg viewBox="0 0 20 20" aria-hidden="true"><path d=move || state().1></path></svg>
        </button>
    }
}
