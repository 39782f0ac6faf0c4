//! The caption bar below the timeline.

use std::sync::Arc;

use leptos::prelude::*;
use locksim_analysis::quiz::Answer;
use locksim_model::Time;
use locksim_params::ViewOptions;
use locksim_view::diagram::{Placement, Question};
use locksim_view::text::quiz::{answer_label, feedback, grade};
use locksim_view::text::{Verdict, intro_caption};

use super::next_button::NextButton;
use crate::app::browser;
use crate::app::context::{
    use_lesson, use_navigator, use_playback, use_player, use_quiz, use_run, use_timeline, use_url,
};
use crate::app::state::player::PlayerState;
use crate::app::state::run::RunState;
use crate::app::state::timeline::TimelineState;

/// The URL of the main page, relative to an embedded figure.
const SIMULATOR_URL: &str = "../?";

const PLAY_ICON: &str = "M4 2l14 8-14 8z";
const PAUSE_ICON: &str = "M4 2h4v16H4zM12 2h4v16h-4z";
const REPLAY_ICON: &str = "M10 3a7 7 0 1 0 7 7h-2.6A4.4 4.4 0 1 1 10 5.6V9l6-4.6L10 0z";

/// The bar below the timeline. It shows the caption or verdict, the play and next buttons, and the
/// answers to a quiz question.
#[component]
pub fn Caption() -> impl IntoView {
    let (url, run, player) = (use_url(), use_run(), use_player());
    let (quiz, lesson, timeline) = (use_quiz(), use_lesson(), use_timeline());
    let shows_whole_run = move || player.progress().elapsed.is_none();
    let question = move || quiz.open_question().filter(|_| shows_whole_run() && !run.is_pending());
    let class = move || if shows_violation(run, player, timeline) { "strip bad" } else { "strip" };
    let feedback = move || {
        let (question, answer) = quiz.answered()?;
        Some(match lesson.takeaway() {
            Some(takeaway) => format!("{} {takeaway}", grade(&question.puzzle, answer)),
            None => feedback(&question.puzzle, answer),
        })
    };
    let teaches = move || lesson.takeaway().is_some();
    let explanation = move || match feedback() {
        _ if run.is_pending() => String::new(),
        Some(feedback) => feedback,
        None if shows_whole_run() && question().is_none() => {
            lesson.takeaway().map_or_else(|| verdict(run, player).reason, String::from)
        }
        // Only an embedded figure needs the introduction, because the main page shows it above the
        // timeline.
        None if shows_whole_run() && url.place() == Placement::Embedded => {
            intro_caption(url.run().setup().workload.kind()).into()
        }
        None if shows_whole_run()
            && url.place() == Placement::Page
            && !lesson.is_presenting()
            && lesson.step().is_none() =>
        {
            "To quiz someone else, send them a link to this page.".into()
        }
        None => String::new(),
    };
    view! {
        <div class=class>
            <PlayButton />
            <div class="caption-text" aria-live="polite">
                <p class="cap">{move || caption_text(run, player, timeline)}</p>
                <p class="explanation" class:feedback=move || feedback().is_some() class:teaches=teaches>{explanation}</p>
            </div>
            {move || question().map(|question| view! { <Answers question /> })}
            <NextButton />
            {(url.place() == Placement::Embedded).then(|| view! { <SimulatorLink /> })}
        </div>
    }
}

/// Returns the caption for the current playback position, or the verdict's title if the whole run
/// is displayed.
pub fn caption_text(run: RunState, player: PlayerState, timeline: TimelineState) -> String {
    match (run.status(), &timeline.frame().playhead) {
        (Some(status), _) => status.into(),
        (None, Some(playhead)) => playhead.caption.clone(),
        (None, None) => verdict(run, player).title,
    }
}

/// Returns whether the caption reports a violation.
pub fn shows_violation(run: RunState, player: PlayerState, timeline: TimelineState) -> bool {
    !run.is_pending()
        && match &timeline.frame().playhead {
            Some(playhead) => playhead.describes_loss,
            None => verdict(run, player).is_failure,
        }
}

fn verdict(run: RunState, player: PlayerState) -> Verdict {
    player.progress().verdict_override.unwrap_or_else(|| run.scene().verdict.clone())
}

/// The answer buttons for a quiz question.
#[component]
fn Answers(question: Arc<Question>) -> impl IntoView {
    let navigator = use_navigator();
    // On a short screen, the lesson would otherwise seem to have stopped for no reason.
    if use_url().place() == Placement::Page {
        Effect::new(|| {
            request_animation_frame(|| browser::scroll_into_view("#simulator .answers"))
        });
    }
    let subject = question.puzzle.subject;
    let answer = move |&answer: &Answer| {
        let on_click = move |_| {
            navigator.answer_quiz(answer);
            browser::focus("#simulator .play");
        };
        view! { <button data-id=answer.keyword(subject) on:click=on_click>{answer_label(answer, subject)}</button> }
    };
    view! { <div class="answers">{question.puzzle.choices.iter().map(answer).collect_view()}</div> }
}

/// A link from an embedded figure to the same run on the main page.
#[component]
fn SimulatorLink() -> impl IntoView {
    let (url, player, timeline) = (use_url(), use_player(), use_timeline());
    let href = move || {
        let mut query = *url.query();
        query.view = ViewOptions { quiz: query.view.quiz, ..query.view.for_full_page() };
        if let (Some(_), Some(playhead)) = (player.progress().elapsed, &timeline.frame().playhead) {
            query.view.time = playhead.now.since(Time::ZERO);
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

/// The URL of the run, which is visible only when the page is printed.
#[component]
pub fn PrintedUrl() -> impl IntoView {
    let (url, quiz) = (use_url(), use_quiz());
    let href = move || {
        url.track();
        browser::url()
    };
    let is_spoiler = move || quiz.open_question().is_some() || url.is_client_view();
    view! { <p class="printed" hidden=move || href().is_empty() || is_spoiler()>"This run: " {href}</p> }
}

/// The button that plays, pauses or replays the run.
#[component]
pub fn PlayButton() -> impl IntoView {
    let (url, player, playback) = (use_url(), use_player(), use_playback());
    let state = move || {
        let progress = player.progress();
        if progress.is_playing {
            ("Pause", PAUSE_ICON)
        } else if progress.elapsed.is_none() && progress.has_played {
            ("Replay", REPLAY_ICON)
        } else {
            ("Play", PLAY_ICON)
        }
    };
    let on_click = move |_| {
        playback.toggle();
        // On a small screen, the timeline may be out of view when the user clicks this button.
        // Scroll only on the main page, because an embedded figure must not scroll its host page.
        if url.place() == Placement::Page && player.progress_untracked().is_playing {
            browser::scroll_into_view(".diagram");
        }
    };
    view! {
        <button class="play" data-id="play" aria-label=move || state().0 on:click=on_click>
            <svg viewBox="0 0 20 20" aria-hidden="true"><path d=move || state().1></path></svg>
        </button>
    }
}
