//! The main view of a run, which the simulator and embedded figures share.

use leptos::prelude::*;
use locksim_view::diagram::Placement;
use locksim_view::text::library::validation_error;

use super::caption::Caption;
use super::lesson::{ChapterHeading, Takeaway};
use super::sentence::{Premise, Sentence};
use super::shortcuts;
use super::timeline::Timeline;
use super::timeline::keyframes::Keyframes;
use crate::app::context;
use crate::app::context::{use_navigator, use_player, use_quiz, use_url};

/// Creates the page's state from a query string, and sets up history navigation and keyboard
/// shortcuts.
pub fn init_page(query_string: &str, placement: Placement) {
    context::provide(query_string, placement);
    use_navigator().start();
    shortcuts::listen();
}

/// The main view of a run: the sentence that describes its settings, the timeline and the caption.
#[component]
pub fn RunView() -> impl IntoView {
    let (url, player, quiz) = (use_url(), use_player(), use_quiz());
    let is_asking = move || quiz.open_question().is_some();
    let class = move || {
        let progress = player.progress();
        match (progress.elapsed, progress.has_played) {
            (Some(_), _) => "lk playing",
            (None, true) => "lk played",
            (None, false) => "lk",
        }
    };
    view! {
        <Notices />
        <div class=class data-quiz-open=is_asking data-client-view=move || url.is_client_view() hidden=move || player.progress().shows_summary>
            {(url.place() == Placement::Page).then(|| view! { <ChapterHeading /> <Premise /> })}
            <Sentence />
            <Timeline />
            <div class="progress-row">
                <Keyframes />
                {(url.place() == Placement::Page).then(|| view! { <Takeaway /> })}
            </div>
            <Caption />
        </div>
    }
}

/// Dismissible warnings about the URL or the last edit.
#[component]
pub fn Notices() -> impl IntoView {
    let url = use_url();
    let notice = move |(index, text): (usize, String)| {
        let close = move |_| url.update_notices(|notices| drop(notices.remove(index)));
        view! {
            <div class="notice">
                <p>{text}</p>
                <button class="txt" aria-label="Dismiss this notice" on:click=close>"Close"</button>
            </div>
        }
    };
    let notices = move || url.notices().into_iter().enumerate().map(notice).collect_view();
    view! { <div aria-live="polite">{notices}</div> <LibraryValidationWarning /> }
}

/// A warning that appears if the real client library would reject the current settings.
#[component]
fn LibraryValidationWarning() -> impl IntoView {
    let url = use_url();
    let rule = Memo::new(move |_| validation_error(&url.run()).filter(|_| !url.is_client_view()));
    move || {
        rule.get().map(|rule| view! { <p class="notice" role="alert">{rule} " The simulation uses your values anyway."</p> })
    }
}
