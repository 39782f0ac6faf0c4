//! The main page: the simulator, and the sections below it.

mod sections;
pub mod service_table;

use leptos::prelude::*;
use locksim_model::WorkloadKind;
use locksim_params::presets::{ChoiceTracker, UserChoice};
use locksim_params::{Query, Resolved};
use locksim_view::diagram::Placement;
use locksim_view::text::{premise, workload_note};

use crate::app::browser;
use crate::app::components::caption::{
    Answers, Caption, CaptionAnnouncer, PlayButton, PrintedUrl, Steps,
};
use crate::app::components::cards_slot::{ActionsSlot, ViewSwitch};
use crate::app::components::log::Log;
use crate::app::components::next_button::{
    AlternativeButton, NextButton, PreviousButton, use_offer,
};
use crate::app::components::panel_frame::{MapPanel, Panels};
use crate::app::components::run_view::{Notices, Views, init_page};
use crate::app::components::sentence::{Sentence, Settings};
use crate::app::components::site_frame;
use crate::app::components::slides::SlideControls;
use crate::app::components::stage::Stage;
use crate::app::components::toolbar::ToolsMenu;
use crate::app::context::{
    use_mode, use_navigator, use_panels, use_playback, use_run, use_timeline, use_url,
};
use crate::app::controllers::tools::TOOLS_BESIDE_RUN;
use crate::app::state::url::Change;
use crate::app::tasks::requests::FollowUpRequest;
use crate::app::tasks::worker::Response;

/// The label and the query string of each of the four runs to try first.
pub const EXPERIMENTS: [(&str, &str); 4] = [
    ("Long pause", ""),
    ("With fencing", "storage=fencing"),
    ("Short pause", "pause=3"),
    ("Redlock’s clock jump", "service=redlock&scenario=clock-jump"),
];

/// What the simulator takes over from the static HTML that it replaces.
#[derive(Default)]
pub struct Prerendered {
    /// The follow-up of the default run as JSON, so that the first page needs no worker.
    pub default_follow_up: Option<String>,
    /// The width of the diagram in pixels, so that it is laid out only once.
    pub diagram_width: Option<f64>,
    /// Whether the log is out of view, so that it can be built after the controls.
    pub can_defer_log: bool,
}

impl Prerendered {
    /// Reads the static HTML, which must still be in the document.
    pub fn read() -> Prerendered {
        Prerendered {
            default_follow_up: browser::find("[data-follow-up]")
                .and_then(|page| page.get_attribute("data-follow-up")),
            diagram_width: browser::timeline_container().as_ref().and_then(browser::layout_width),
            can_defer_log: browser::find(".step-log")
                .as_ref()
                .is_some_and(browser::is_below_viewport),
        }
    }
}

/// The full simulator, which displays the run of a query.
#[component]
pub fn Simulator(
    /// The query string, without the leading `?`.
    query: String,
    prerendered: Prerendered,
) -> impl IntoView {
    init_page(&query, Placement::Page);
    site_frame::init();
    sections::init();

    let Prerendered { default_follow_up, diagram_width, can_defer_log } = prerendered;
    let timeline = use_timeline();
    timeline.show_markers();
    if let Some(width) = diagram_width {
        timeline.set_width(width);
    }
    let has_log = browser::after_next_paint(can_defer_log);
    let url = use_url();
    let playback = use_playback();
    let mode = use_mode();

    let reply = default_follow_up.as_ref().and_then(|json| serde_json::from_str(json).ok());
    let request = FollowUpRequest(Resolved::default());
    // For any other run, it would count as the previous response, and be shown for a moment.
    let response = match reply {
        Some(reply) if untrack(|| url.run()) == request.0 => {
            Some(Response { request, reply }.into())
        }
        _ => None,
    };
    use_run().follow_ups().preload(response);

    let offer = use_offer();
    place_toolbar();
    let controls =
        view! { <Notices /> <Sentence><Settings><ViewSwitch /></Settings></Sentence> <WorkloadNote /> }.into_any();
    view! {
        <div class="masthead">
            <h1>"A lock can expire while its holder still uses it"</h1>
            <p class="intro">{move || premise(url.run().setup())}</p> " "
            <a class="start" data-id="lesson" href="learn.html">"Start the lesson"</a>
        </div>
        <div class="workbench" style=move || timeline.height_style() data-follow-up=default_follow_up>
            <Experiments class="experiments wide-only" />
            <div class="main-column">
                <Stage controls figure=Views().into_any()>
                    <Caption><CaptionAnnouncer offer /><Answers /><AlternativeButton offer /><PlayButton /><PreviousButton /><NextButton offer /><ActionsSlot /></Caption>
                </Stage>
                <AlternativeButton offer />
                <Steps />
            </div>
            <Experiments class="experiments phone-only" />
            <div class="side"><ToolsMenu /><div class="panels"><Panels /><MapPanel /></div></div>
            <div class="log-slot">{move || has_log.get().then(Log)}</div>
        </div>
        <Show when=move || mode.get().is_presenting()>
            <SlideControls forward=move || playback.step(1) back=move || playback.step(-1) />
        </Show>
        <PrintedUrl />
    }
}

/// Keeps the toolbar where it is seen, so that the tab order follows the layout. Rendering it in two
/// places instead would add to the download.
fn place_toolbar() {
    let is_wide = browser::matches_media(TOOLS_BESIDE_RUN);
    let panels = use_panels();
    Effect::new(move |_: Option<Option<()>>| {
        let (misplaced, successor) = if is_wide.get() {
            (".side > .toolbar", ".main-column")
        } else {
            (".workbench > .toolbar", ".side > .panels")
        };
        let toolbar = browser::find(misplaced)?;
        // A dialog that is moved stops being modal.
        if panels.is_sharing() {
            return None;
        }
        browser::find(successor)?.before_with_node_1(&toolbar).ok()
    });
}

/// The links to the four experiments as tabs, and one more if the style sheet finds room for it.
#[component]
fn Experiments(class: &'static str) -> impl IntoView {
    let url = use_url();
    let mode = use_mode();
    let link = move |(label, query): (&'static str, &'static str)| {
        let run = *Query::parse(query).0.run().setup();
        let is_current =
            move || url.described_run().has_setup(&run) && !mode.get().is_client_view();
        let aria_current = move || if is_current() { Some("true") } else { None };
        view! { <a href=["?", query].concat() data-id=label aria-current=aria_current>{label}</a> }
    };
    // Unlike an experiment, this keeps the service, the workload and the storage check.
    let played = Memo::new(move |_| {
        let params = ChoiceTracker::default().apply(&url.query().params, UserChoice::BreakThings);
        ["?", &Query::from(params).print()].concat()
    });
    let is_played = move || url.is_played() || url.query().params.awaits_faults();
    view! {
        <nav class=class aria-label="Things to try">
            {EXPERIMENTS.map(link)}
            <a href=played data-id="You break things" aria-current=move || is_played().then_some("true")>"You break things"</a>
        </nav>
    }
}

/// The line that names a workload other than the default, with the way back.
#[component]
fn WorkloadNote() -> impl IntoView {
    let url = use_url();
    let mode = use_mode();
    let navigator = use_navigator();

    let reset = move |_| {
        navigator.pick(Change::Step, UserChoice::Workload(WorkloadKind::Update));
        browser::focus("[data-id=Scenario]");
    };
    let note = move || {
        let note = workload_note(url.run().params())?;
        if mode.get().hides_outcome() {
            return None;
        }
        Some(note)
    };
    view! {
        <p class="workload-note small" hidden=move || note().is_none()>
            <span>{note}</span> " " <button class="txt" data-id="single-update" on:click=reset>"Back to a single update"</button>
        </p>
    }
}
