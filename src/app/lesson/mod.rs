//! The lesson's page: one step at a time, above the article.

mod article;
mod controller;
mod resume;
mod state;

use controller::{Lesson, step_url};
use leptos::prelude::*;
use locksim_next_step::Action;
use locksim_params::{Query, schema};
use locksim_view::course::{
    Control, Example, LessonActivity, LessonPosition, LessonQuery, NUMBERED_CHAPTERS, Protection,
    TAKEAWAYS,
};
use locksim_view::diagram::Placement;
use locksim_view::text::format_duration;
use resume::ResumeLink;
use state::{Forward, StepState};
use web_sys::HtmlElement;

use crate::app::browser;
use crate::app::components::announcer::Announcer;
use crate::app::components::caption::{Answers, Caption, PlayButton, caption_text};
use crate::app::components::cards_slot::ViewSwitch;
use crate::app::components::field::{Switch, set_key};
use crate::app::components::map::SingleStrip;
use crate::app::components::next_button::NextButton;
use crate::app::components::page_title::PageTitle;
use crate::app::components::panel_frame::MapPanel;
use crate::app::components::run_view::{Notices, Views, init_page};
use crate::app::components::site_frame;
use crate::app::components::slides::{PresentButton, SlideControls};
use crate::app::components::stage::{Stage, use_dock_class};
use crate::app::context::{
    use_mode, use_navigator, use_player, use_run, use_scroller, use_timeline, use_url,
};
use crate::app::state::url::Change;

/// Replaces the content of `root` with the lesson.
pub fn mount_lesson(root: HtmlElement) {
    root.set_text_content(None);
    let query = browser::query_string(&LessonQuery::keys());
    mount_to(root, || view! { <LessonPage query /> }).forget();
}

/// The step that a query string names.
#[component]
pub fn LessonPage(query: String) -> impl IntoView {
    init_page("", Placement::Lesson);
    site_frame::init();
    use_timeline().show_markers();
    Effect::new(article::connect_links);
    let mode = use_mode();
    let lesson = Lesson::start(&query);
    let state = StepState::of(lesson);

    let is_summary = move || matches!(lesson.activity(), LessonActivity::Summary);
    view! {
        <Notices />
        <div class="lesson">
            <Heading lesson />
            <p class="premise">{move || lesson.position().step().premise}</p>
            <ResumeLink lesson />
            <StepAnnouncer lesson state />
            <Show when=is_summary fallback=move || view! { <StepStage lesson state /> }>
                <Summary />
                <div class=use_dock_class()><div class="strip"><StepNavigation lesson state /></div></div>
                <div id="stage-end"></div>
            </Show>
        </div>
        <StepLinks lesson />
        <Show when=move || mode.get().is_presenting()>
            <SlideControls forward=move || lesson.next_slide() back=move || lesson.previous_slide() />
        </Show>
    }
}

/// The run of a step, with its control above and its caption and buttons below.
#[component]
fn StepStage(lesson: Lesson, state: StepState) -> impl IntoView {
    let url = use_url();
    let mode = use_mode();
    let StepState { takeaway, invites_next, offer, .. } = state;
    let shows_map = move || mode.get().shows_map;
    // In a choice, red and green grade the answer, and the right one may accept a failure.
    let is_neutral = Signal::derive(move || {
        matches!(lesson.activity(), LessonActivity::Experiment { control: Control::Choice(_), .. })
    });

    let controls = view! {
        <p class="puzzle-status" role="status" hidden=move || !shows_map()>{move || shows_map().then(|| lesson.takeaway())}</p>
        <div class="step-control">
            {move || control(lesson)}
            <Show when=move || url.has_state_view()><ViewSwitch /></Show>
        </div>
    };
    let figure = view! { <div class="with-map"><MapPanel /><Views /></div> };
    view! {
        <Stage controls=controls.into_any() figure=figure.into_any()>
            <Caption takeaway is_neutral><Answers /><PlayButton /><NextButton offer is_quiet=invites_next /><StepNavigation lesson state /></Caption>
        </Stage>
    }
}

/// The step's title and its counter. That opens a list with the same titles and numbers, by chapter.
#[component]
fn Heading(lesson: Lesson) -> impl IntoView {
    let step = move |position: LessonPosition| {
        let current = move || (lesson.position() == position).then_some("step");
        view! { <li value=position.number()><a href=step_url(position) aria-current=current>{position.step().title}</a></li> }
    };
    let chapter = move |first: LessonPosition| {
        let steps = first.path().filter(|position| position.chapter().id == first.chapter().id);
        let prefix = first.chapter_number().is_none().then_some("Extra: ");
        view! { <li class="chapter"><small>{prefix}<span>{first.chapter().title}</span></small><ol>{steps.map(step).collect_view()}</ol></li> }
    };
    let title = Signal::derive(move || lesson.position().step().title);
    view! {
        <PageTitle title position=Signal::derive(move || lesson.position().counter()) contents_name="All steps">
            {LessonPosition::chapter_starts().map(chapter).collect_view()}
        </PageTitle>
    }
}

/// Renders the control of an experiment. The main button and the whole map are part of the run's view instead.
fn control(lesson: Lesson) -> Option<AnyView> {
    let LessonActivity::Experiment { control, start, goal } = lesson.activity() else {
        return None;
    };
    let url = use_url();
    let navigator = use_navigator();
    Some(match control {
        Control::Switch(label) => {
            let is_on = Signal::derive(move || goal.is_run(&url.run()));
            let on_change = Callback::new(move |is_on| {
                if is_on { lesson.demonstrate() } else { lesson.show_run(&start.query()) }
            });
            view! { <Switch label is_on on_change /> }.into_any()
        }
        Control::ToleranceSlider { range, .. } => {
            let key = &schema::PAUSE;
            let pause = move || url.query().params.pause;
            view! {
                <label for="pause-slider">"Pause"</label>
                <input
                    id="pause-slider"
                    type="range"
                    min=range.start().to_string()
                    max=range.end().to_string()
                    step=Control::SLIDER_STEP.to_string()
                    prop:value=move || pause().to_string()
                    aria-valuetext=move || format!("{} seconds", pause())
                    on:input:target=move |event| set_key(navigator, Change::Adjustment(key.name), key, &event.target().value())
                />
                <span class="reading">{move || format_duration(pause())}</span>
            }
            .into_any()
        }
        Control::Choice(protections) => view! { <Choice protections goal /> }.into_any(),
        &Control::Strip(site) => view! { "Pause" <SingleStrip site /> }.into_any(),
        Control::LivePause | Control::Map { .. } => return None,
    })
}

/// One button for each protection. The chosen one is marked as right or wrong.
#[component]
fn Choice(protections: &'static [Protection], goal: &'static Example) -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();
    let scroller = use_scroller();
    let button = move |Protection { label, example }: &'static Protection| {
        let is_chosen = move || example.is_run(&url.run());
        let mark = if goal.is_run(example.query().run()) { "right" } else { "wrong" };
        let choose = move |_| {
            navigator.open(*example.query());
            scroller.reveal();
        };
        view! {
            <button class="btn" aria-pressed=move || is_chosen().to_string() data-mark=move || is_chosen().then_some(mark) on:click=choose>
                {*label}
            </button>
        }
    };
    view! { <div class="answers" role="group" aria-label="Protections">{protections.iter().map(button).collect_view()}</div> }
}

/// Announces a new step, each caption, and each result: its headline, its takeaway and then the
/// buttons, whose labels change under the focus. One live region keeps those in order.
#[component]
fn StepAnnouncer(lesson: Lesson, state: StepState) -> impl IntoView {
    let StepState { takeaway, forward, offer, .. } = state;
    let run = use_run();
    let player = use_player();
    let timeline = use_timeline();
    let mode = use_mode();

    let preface = Signal::derive(move || {
        let position = lesson.position();
        let step = position.step();
        // Otherwise, the outcome would seem to follow from what the premise asks the reader to do.
        let has_task = matches!(step.activity, LessonActivity::Experiment { .. });
        let transition = if has_task { " Right now:" } else { "" };
        format!("{}: {}. {}{transition}", position.counter(), step.title, step.premise)
    });
    let is_summary = move || matches!(lesson.activity(), LessonActivity::Summary);
    let text = Memo::new(move |_| {
        Some(if is_summary() { String::new() } else { caption_text(run, player, timeline) })
    });
    let postscript = Memo::new(move |_| {
        if is_summary() {
            return String::new();
        }
        let mode = mode.get();
        let main = offer.get().main.and_then(Action::label).map(|label| label.announcement());
        if mode.is_in_playback() {
            let awaits_resume = player.get().has_live_clock_stopped();
            return if awaits_resume { main.unwrap_or_default() } else { String::new() };
        }

        let mut parts = Vec::new();
        if !mode.is_asking() {
            parts.extend(takeaway.get());
        }
        // Slides have no such buttons.
        if !mode.is_presenting() {
            parts.extend(main.map(|main| main + "."));
            // With two buttons, a listener also needs to know which of them a key would press.
            let has_focus = browser::find("[data-id=forward]:focus").is_some();
            let name = if has_focus { "Enter" } else { "Navigation button" };
            parts.push(format!("{name}: {}", forward.get().label()));
        }
        parts.join(" ")
    });
    view! { <Announcer text=text.into() preface postscript=postscript.into() is_headline=true /> }
}

/// Back and Next. Until the reader has done what the step asks for, Next is replaced by
/// Show me, which does it. After the last step, it leads to the exercises.
#[component]
fn StepNavigation(lesson: Lesson, state: StepState) -> impl IntoView {
    let StepState { forward, invites_next, .. } = state;
    let player = use_player();
    let scroller = use_scroller();
    let is_last = move || lesson.position().next().is_none();
    let go = move |neighbor: fn(LessonPosition) -> Option<LessonPosition>| {
        let Some(position) = neighbor(lesson.position()) else { return };
        lesson.open(position);
        // The button keeps the focus, unless the new step disables it, replaces it or has no room for it.
        request_animation_frame(|| {
            let button = browser::find(".step-navigation :enabled:focus");
            if button.as_ref().is_none_or(browser::is_below_viewport) {
                browser::focus("#title");
            }
        });
    };
    let advance = move |_| {
        scroller.reveal_above_buttons();
        match forward.get_untracked() {
            Forward::ShowMe => lesson.demonstrate(),
            Forward::Skip => player.show_whole_run(),
            Forward::Next => go(LessonPosition::next),
        }
    };
    view! {
        <nav class="step-navigation" aria-label="Steps">
            <button class="btn" data-id="back" disabled=move || lesson.position().previous().is_none() on:click=move |_| go(LessonPosition::previous)>"Back"</button>
            <button class="btn forward" class:primary=invites_next data-id="forward" hidden=is_last on:click=advance>
                {move || forward.get().label()}
            </button>
            <a class="btn forward primary" href="exercises.html" hidden=move || !is_last()>"Exercises"</a>
        </nav>
    }
}

/// The ways to see a step other than in the lesson.
#[component]
fn StepLinks(lesson: Lesson) -> impl IntoView {
    let url = use_url();
    let simulator_url = move || {
        let query = *url.query();
        ["./?", &Query { view: query.view.for_full_page(), ..query }.print()].concat()
    };
    view! {
        <p class="step-links row small">
            <a class="txt" data-id="open" hidden=move || lesson.position().next().is_none() href=simulator_url>"Open in the simulator"</a>
            <PresentButton on_enter=move || lesson.start_slides() />
        </p>
    }
}

/// The main points of the lesson, with links to further material.
#[component]
fn Summary() -> impl IntoView {
    let takeaways =
        TAKEAWAYS.map(|(claim, explanation)| view! { <li><b>{claim}</b> " " {explanation}</li> });
    let chapter_link = |first: LessonPosition| {
        view! { <a href=step_url(first)>"Extra: " {first.chapter().title}</a> }
    };
    view! {
        <div class="summary">
            <ol>{takeaways}</ol>
            <p>
                "Next, break and fix locks yourself in " <a href="exercises.html">"the exercises"</a>
                ", change any setting in " <a href="./">"the simulator"</a>
                ", or " <a href="check.html">"check your own lock"</a> "."
            </p>
            <p class="row">{LessonPosition::chapter_starts().skip(NUMBERED_CHAPTERS).map(chapter_link).collect_view()}</p>
        </div>
    }
}
