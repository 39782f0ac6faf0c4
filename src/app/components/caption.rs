//! The caption bar below the timeline.

use leptos::prelude::*;
use locksim_analysis::explanation::Tone;
use locksim_analysis::quiz::{Answer, QuizQuestion};
use locksim_next_step::Offer;
use locksim_params::Params;
use locksim_view::diagram::Placement;
use locksim_view::export::page_url;
use locksim_view::player::Viewing;
use locksim_view::text::quiz::{answer_label, feedback};
use locksim_view::text::{Verdict, intro_caption};

use super::announcer::Announcer;
use super::reason::Reason;
use super::timeline::MarkerStep;
use crate::app::browser;
use crate::app::context::{
    use_mode, use_navigator, use_next_step, use_pauser, use_playback, use_player, use_quiz,
    use_run, use_scroller, use_timeline, use_url,
};
use crate::app::state::player::PlayerState;
use crate::app::state::run::RunState;
use crate::app::state::timeline::TimelineState;

/// The number of characters up to which a headline leaves room for the hint about markers.
const MAX_TITLE_BESIDE_HINT: usize = 18;

const PLAY_ICON: &str = "M4 2l14 8-14 8z";
const PAUSE_ICON: &str = "M4 2h4v16H4zM12 2h4v16h-4z";
const CANCEL_ICON: &str = "M4 2l6 6 6-6 2 2-6 6 6 6-2 2-6-6-6 6-2-2 6-6-6-6z";
const REPLAY_ICON: &str = "M10 3a7 7 0 1 0 7 7h-2.6A4.4 4.4 0 1 1 10 5.6V9l6-4.6L10 0z";

/// The bar below the timeline, with the caption or the headline of the verdict. The page announces
/// those itself, because it knows what goes with them.
#[component]
pub fn Caption(
    /// The text that replaces the reason of the verdict, if any.
    #[prop(optional, into)]
    takeaway: Signal<Option<String>>,
    /// Whether the headline goes without the color and the icon of its tone.
    #[prop(optional)]
    is_neutral: Signal<bool>,
    /// The buttons.
    children: Children,
) -> impl IntoView {
    let run = use_run();
    let player = use_player();
    let quiz = use_quiz();
    let timeline = use_timeline();
    let mode = use_mode();
    let note = use_note(takeaway);

    let explanation = move || {
        // A takeaway is about the outcome, so it waits for it.
        let is_feedback = quiz.answered().is_some() && takeaway.read().is_none();
        if mode.get().is_in_playback() && !is_feedback {
            return None;
        }
        let note = note();
        if note.is_empty() { None } else { Some(note) }
    };
    let text = move || caption_text(run, player, timeline);
    // The reason of a verdict is there to be read, like its steps, and a takeaway follows its headline.
    let feedback = Signal::derive(move || {
        let is_feedback = mode.get().is_quiz() && takeaway.read().is_none();
        Some(if is_feedback { explanation().unwrap_or_default() } else { String::new() })
    });
    let tone = move || {
        let tone = caption_tone(run, timeline)?;
        if is_neutral.get() { None } else { Some(tone) }
    };

    let is_first_page = use_url().place() == Placement::Page;
    let has_marker_hint = Memo::new(move |_| {
        let mode = mode.get();
        let scene = run.scene();
        let is_at_rest = !mode.is_in_playback() && !mode.is_quiz() && !run.is_pending();
        let has_room = scene.title().chars().count() <= MAX_TITLE_BESIDE_HINT;
        let shows_markers = !mode.shows_cards() && !scene.verdict.steps.is_empty();
        is_first_page && is_at_rest && has_room && shows_markers
    });

    view! {
        <div class="strip" data-tone=tone>
            <div class="caption-text">
                <small class="marker-hint" aria-hidden="true" hidden=move || !has_marker_hint.get()>"Tap a number to see why"</small>
                <p class="cap">{text}</p>
                <p class="explanation">{explanation}</p>
                <Announcer text=feedback />
                <MarkerStep />
            </div>
            {children()}
        </div>
    }
}

/// Announces each caption, and the headline of each run. After a playback, that also names the main
/// button, whose label has changed under the focus.
#[component]
pub fn CaptionAnnouncer(offer: Memo<Offer>) -> impl IntoView {
    let run = use_run();
    let player = use_player();
    let timeline = use_timeline();
    let mode = use_mode();
    let url = use_url();
    let next_step = use_next_step();

    // The current run, from the start of its playback on.
    let played = Memo::new(move |previous: Option<&Option<Params>>| {
        let current = Some(url.query().params);
        if mode.get().is_in_playback() || previous == Some(&current) { current } else { None }
    });
    let text = Memo::new(move |_| {
        let caption = caption_text(run, player, timeline);
        let player = player.get();
        let has_run_ended = played.read().is_some() && !mode.get().is_in_playback();
        let has_search_ended = player.verdict_override().is_some();
        let follows_playback = player.has_live_clock_stopped() || has_run_ended || has_search_ended;
        let label = offer.get().main.and_then(|action| next_step.label(action));
        Some(match label {
            Some(label) if follows_playback => format!("{caption} {}", label.announcement()),
            Some(_) | None => caption,
        })
    });
    view! { <Announcer text=text.into() is_headline=true /> }
}

/// The steps of the run's verdict, unless a quiz has other text.
#[component]
pub fn Steps() -> impl IntoView {
    let run = use_run();
    let player = use_player();
    let mode = use_mode();

    let verdict = held_while_live(move || {
        if run.is_pending() || mode.get().is_quiz() {
            return None;
        }
        let verdict = verdict(run, player);
        if verdict.steps.is_empty() { None } else { Some(verdict) }
    });
    view! { <Reason verdict /> }
}

/// Returns a function that gives the smaller text below the headline.
fn use_note(takeaway: Signal<Option<String>>) -> impl Fn() -> String + Copy + Send + Sync {
    let url = use_url();
    let run = use_run();
    let player = use_player();
    let quiz = use_quiz();
    let mode = use_mode();

    move || match (quiz.answered(), takeaway.get()) {
        _ if run.is_pending() => String::new(),
        (Some((question, answer)), None) => feedback(&question.puzzle, answer),
        (Some(_), Some(takeaway)) => takeaway,
        (None, takeaway) if !mode.get().is_asking() => takeaway.unwrap_or_else(|| {
            let verdict = verdict(run, player);
            if verdict.steps.is_empty() { verdict.reason() } else { String::new() }
        }),
        // The other pages show an introduction above the timeline.
        _ if url.place() == Placement::Embedded => {
            intro_caption(url.run().setup().workload.kind()).into()
        }
        _ if url.place() == Placement::Page && !mode.get().is_presenting() => {
            "To quiz someone else, send them a link to this page.".into()
        }
        _ => String::new(),
    }
}

/// The [`CaptionSpace`] of a figure that shows a run.
#[component]
pub fn RunCaptionSpace() -> impl IntoView {
    let run = use_run();
    let player = use_player();
    let quiz = use_quiz();
    let mode = use_mode();
    let note = use_note(Signal::default());

    let at_rest = held_while_live(move || match quiz.open_question() {
        Some(question) => CaptionText { headline: question.playhead.caption.clone(), note: note() },
        // The feedback has a row of its own.
        None if mode.get().is_quiz() => CaptionText::headline(title(run, player)),
        None => CaptionText { headline: title(run, player), note: note() },
    });
    view! { <CaptionSpace at_rest /> }
}

/// Creates a memo that keeps its value during a live run. Invisible text then keeps its space,
/// and nothing about the stand-in gets into the page.
fn held_while_live<T: Clone + PartialEq + Send + Sync + 'static>(
    compute: impl Fn() -> T + Send + Sync + 'static,
) -> Memo<T> {
    let mode = use_mode();
    Memo::new(move |previous: Option<&T>| {
        let is_live = mode.get().is_live();
        match previous {
            Some(previous) if is_live => previous.clone(),
            Some(_) | None => compute(),
        }
    })
}

/// The text beside the Play button.
#[derive(Clone, PartialEq)]
pub struct CaptionText {
    pub headline: String,
    /// The smaller text below the headline. May be empty.
    pub note: String,
}

impl CaptionText {
    /// Creates a text without a note.
    pub fn headline(headline: String) -> CaptionText {
        CaptionText { headline, note: String::new() }
    }
}

/// Invisible copies of every text that the caption of a figure can have. They lie behind the caption,
/// so it is as tall as the tallest of them, and playback does not move the host page.
#[component]
pub fn CaptionSpace(
    /// The text while the whole run or a question is displayed.
    #[prop(into)]
    at_rest: Signal<CaptionText>,
) -> impl IntoView {
    let run = use_run();
    let captions =
        held_while_live(move || run.scene().captions().cloned().collect::<Vec<String>>());
    let copies = move || {
        let copy = |text: String| view! { <p data-caption=text></p> };
        captions.get().into_iter().map(copy).collect_view()
    };

    if use_url().place() != Placement::Embedded {
        return None;
    }
    Some(view! {
        <div class="caption-space">
            <p data-title=move || at_rest.get().headline data-note=move || at_rest.get().note></p>
            {copies}
        </div>
    })
}

/// Returns the caption for the current playback position, or the verdict's title if the whole run
/// is displayed.
pub fn caption_text(run: RunState, player: PlayerState, timeline: TimelineState) -> String {
    match (run.status(), &timeline.frame().playhead) {
        (Some(status), _) => status.into(),
        (None, Some(playhead)) => playhead.caption.clone(),
        (None, None) => title(run, player),
    }
}

fn title(run: RunState, player: PlayerState) -> String {
    player
        .get()
        .verdict_override()
        .map_or_else(|| run.scene().title(), |verdict| verdict.title.clone())
}

/// Returns the name of the caption's tone, or `None` if it is neutral.
pub fn caption_tone(run: RunState, timeline: TimelineState) -> Option<&'static str> {
    if run.is_pending() {
        return None;
    }
    let tone = match &timeline.frame().playhead {
        Some(playhead) if playhead.describes_loss => Some(Tone::Failure),
        Some(_) => None,
        None => run.scene().tone(),
    };
    tone.map(Tone::name)
}

fn verdict(run: RunState, player: PlayerState) -> Verdict {
    player.get().verdict_override().unwrap_or(&run.scene().verdict).clone()
}

/// The answer buttons of a quiz question. They stay after the answer, and mark it as right or wrong.
#[component]
pub fn Answers() -> impl IntoView {
    let run = use_run();
    let quiz = use_quiz();
    let navigator = use_navigator();
    let mode = use_mode();
    let scroller = use_scroller();
    let is_figure = use_url().place() == Placement::Embedded;

    let given = move || quiz.answered().map(|(_, answer)| answer);
    let puzzle = Memo::new(move |_| {
        // A figure keeps their space during playback.
        let is_due = given().is_some() || is_figure || !mode.get().is_in_playback();
        let question = quiz.question()?;
        if !is_due || run.is_pending() {
            return None;
        }
        Some(question.puzzle.clone())
    });

    move || {
        let QuizQuestion { subject, choices, correct_answer, .. } = puzzle.get()?;
        let button = move |answer: Answer| {
            let mark = move || {
                let given = given()?;
                if answer == correct_answer {
                    Some("right")
                } else if answer == given {
                    Some("wrong")
                } else {
                    None
                }
            };
            let on_click = move |_| {
                scroller.reveal_above_buttons();
                if given().is_none() {
                    navigator.answer_quiz(answer);
                }
            };
            view! {
                <button class="btn" data-id=answer.keyword(subject) data-mark=mark aria-disabled=move || given().map(|_| "true") on:click=on_click>
                    {answer_label(answer, subject)}
                </button>
            }
        };
        Some(view! { <div class="answers">{choices.into_iter().map(button).collect_view()}</div> })
    }
}

/// The URL of the run, which is visible only when the page is printed.
#[component]
pub fn PrintedUrl() -> impl IntoView {
    let url = use_url();
    let mode = use_mode();

    let href = move || {
        let query = url.query();
        let page = browser::url();
        if page.is_empty() {
            return None;
        }
        Some(page_url(&page, &query))
    };
    let is_spoiler = move || mode.get().hides_outcome();
    view! { <p class="printed" hidden=move || href().is_none() || is_spoiler()>"This run: " {href}</p> }
}

/// The button that plays, pauses or replays the run, or cancels a live pause.
#[component]
pub fn PlayButton() -> impl IntoView {
    let player = use_player();
    let playback = use_playback();
    let pauser = use_pauser();

    let state = move || {
        let player = player.get();
        if player.awaits_resume() {
            ("Cancel", CANCEL_ICON)
        } else if player.is_playing() {
            ("Pause", PAUSE_ICON)
        } else if player.elapsed().is_none() && player.viewing() != Viewing::Unplayed {
            ("Replay", REPLAY_ICON)
        } else {
            ("Play", PLAY_ICON)
        }
    };
    let name = move || state().0;
    let scroller = use_scroller();
    let on_click = move |_| {
        scroller.reveal_above_buttons();
        if player.get_untracked().awaits_resume() {
            return pauser.cancel();
        }
        playback.toggle();
    };
    view! {
        <button class="play" data-id="play" aria-label=name on:click=on_click>
            <svg viewBox="0 0 20 20" aria-hidden="true"><path d=move || state().1></path></svg>
            <span>{name}</span>
        </button>
    }
}
