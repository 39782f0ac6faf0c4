//! The caption or the verdict, and the button for the next step.

use std::sync::Arc;

use leptos::prelude::*;

use super::page::{Change, Page};
use super::{browser, handles};
use crate::analysis::next_step::NextStep;
use crate::analysis::quiz::Answer;
use crate::app::simulator::lesson;
use crate::course::Position;
use crate::link::View;
use crate::picture::{Place, Question};
use crate::sim::Time;
use crate::text::quiz::{answer_name, feedback};
use crate::text::{Button, button, intro};

/// Where the whole page is, from a figure.
const WHOLE_PAGE: &str = "../?";

const PLAY: &str = "M4 2l14 8-14 8z";
const PAUSE: &str = "M4 2h4v16H4zM12 2h4v16h-4z";
const AGAIN: &str = "M10 3a7 7 0 1 0 7 7h-2.6A4.4 4.4 0 1 1 10 5.6V9l6-4.6L10 0z";

/// The line below the picture.
#[component]
pub fn Caption(page: Page) -> impl IntoView {
    let is_at_rest = move || page.player.now.get().after.is_none();
    let question = move || page.question().filter(|_| is_at_rest());
    let class = move || {
        let is_bad = match &page.sight.get().moment {
            None => page.verdict().is_bad,
            Some(moment) => moment.tells_loss,
        };
        if is_bad { "strip bad" } else { "strip" }
    };
    let says = move || match &page.sight.get().moment {
        Some(moment) => moment.caption.clone(),
        None => page.verdict().title,
    };
    let feedback = move || {
        page.asked.get().and_then(|asked| Some(feedback(&asked.question.puzzle, asked.given?)))
    };
    let why = move || match feedback() {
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
    // One button for both, so that it keeps the focus.
    let next = Memo::new(move |_| match page.stop.get() {
        _ if !is_at_rest() => Button { says: "Skip to the end".into(), how: String::new() },
        Some(stop) => lesson::button(stop),
        None => button(&page.scene.get().next),
    });
    view! {
        <div class=class>
            <PlayButton page />
            <div class="say" aria-live="polite">
                <p class="cap">{says}</p>
                <p class="why" class:feedback=move || feedback().is_some()>{why}</p>
            </div>
            <button
                data-id="next"
                class=move || if is_at_rest() { "act" } else { "act skip" }
                hidden=move || question().is_some() || page.is_fixed() && is_at_rest()
                on:click=move |_| act(page)
            >
                <span>{move || next.get().says}</span>
                <small>{move || next.get().how}</small>
            </button>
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

/// Ends the story, or takes the next step after it.
pub fn act(page: Page) {
    if page.player.now.get_untracked().after.is_some() {
        return page.player.show_whole_run();
    }
    let before = page.scene.get_untracked();
    match (page.stop.get_untracked().map(Position::next), before.next) {
        (Some(Some(stop)), _) => {
            page.panel.set(None);
            page.follow(stop.stop().query());
        }
        (Some(None), _) => return lesson::show_summary(page),
        (None, NextStep::Begin(_, to) | NextStep::Remedy(_, _, to)) => {
            page.change(Change::Step, |params| *params = to)
        }
        (None, NextStep::Unveil) => page.set_veil(false),
        (None, NextStep::Grow) => return handles::grow(page),
    }
    // The reader has just seen what both runs have in common.
    let story = &page.scene.get_untracked().story;
    page.play(story.beats[story.first_news(&before.story)].start());
    if page.place == Place::Page {
        request_animation_frame(|| browser::reveal("#simulator .strip"));
    }
}
