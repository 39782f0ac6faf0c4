//! The next button, which skips to the end during playback and otherwise goes to the next step.

use leptos::prelude::*;
use locksim_check::next_step::ButtonLabel;

use crate::app::context::{use_lesson, use_next_step, use_player, use_quiz, use_run, use_url};

/// The next button. It also serves as the skip button, so that the focus is not lost when playback
/// ends.
#[component]
pub fn NextButton() -> impl IntoView {
    let (url, run, player) = (use_url(), use_run(), use_player());
    let (quiz, lesson, next_step) = (use_quiz(), use_lesson(), use_next_step());
    let shows_whole_run = Memo::new(move |_| player.progress().elapsed.is_none());
    let is_asking = move || quiz.open_question().is_some();
    let label = Memo::new(move |_| match lesson.step() {
        _ if !shows_whole_run.get() => ButtonLabel::new("Skip to the end", ""),
        _ if is_asking() => ButtonLabel::new("Skip the question", ""),
        _ if url.is_client_view() => ButtonLabel::new("Show what really happened", ""),
        Some(step) => {
            let [title, hint] =
                step.next().map_or(["Key takeaways", ""], |it| it.step().button_label);
            ButtonLabel::new(title, hint)
        }
        None => match run.follow_ups().recent() {
            Some(follow_up) => follow_up.reply.button.clone(),
            None if run.follow_ups().has_failed() => {
                ButtonLabel::new("What next?", "click to retry")
            }
            None => ButtonLabel::new("What next?", "computing …"),
        },
    });
    Effect::new(move || next_step.replay_deferred());
    view! {
        <button
            data-id="next"
            class=move || if shows_whole_run.get() && !is_asking() { "next-btn" } else { "next-btn skip" }
            hidden=move || shows_whole_run.get() && (is_asking() && lesson.step().is_none() || url.is_read_only())
            on:click=move |_| next_step.advance()
        >
            <span>{move || label.get().title}</span>
            <small>{move || label.get().subtitle}</small>
        </button>
    }
}
