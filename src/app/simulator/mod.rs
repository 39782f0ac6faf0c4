//! The main page: the simulator, and the sections below it.

mod sections;
pub mod service_table;

use leptos::prelude::*;
use locksim_params::{Query, Resolved};
use locksim_view::diagram::Placement;
use locksim_view::text::premise;

use crate::app::components::caption::{Caption, PrintedUrl};
use crate::app::components::log::Log;
use crate::app::components::panel_frame::Panels;
use crate::app::components::run_view::{Notices, RunView, init_page};
use crate::app::components::sentence::Sentence;
use crate::app::components::site_frame;
use crate::app::components::slides::SlideControls;
use crate::app::components::toolbar::ToolsMenu;
use crate::app::context::{use_mode, use_playback, use_run, use_timeline, use_url};
use crate::app::tasks::requests::FollowUpRequest;
use crate::app::tasks::worker::Response;

/// The label and the query string of each of the four runs to try first.
const EXPERIMENTS: [(&str, &str); 4] = [
    ("Long pause", ""),
    ("With fencing", "storage=fencing"),
    ("Short pause", "pause=3"),
    ("Redlock’s clock jump", "service=redlock&scenario=clock-jump"),
];

/// The full simulator, which displays the run of a query.
#[component]
pub fn Simulator(
    /// The query string, without the leading `?`.
    query: String,
    /// The follow-up of the default run, as JSON. It is computed during prerendering, so that the
    /// first page needs no worker.
    default_follow_up: Option<String>,
) -> impl IntoView {
    init_page(&query, Placement::Page);
    site_frame::init();
    sections::init();
    use_timeline().show_markers();
    let (url, playback, mode) = (use_url(), use_playback(), use_mode());
    let reply = default_follow_up.as_ref().and_then(|json| serde_json::from_str(json).ok());
    let request = FollowUpRequest(Resolved::default());
    // For any other run, it would count as the previous response, and be shown for a moment.
    let reply = reply.filter(|_| untrack(|| url.run()) == request.0);
    use_run().follow_ups().preload(reply.map(|reply| Response { request, reply }.into()));
    view! {
        <div class="masthead">
            <p class="intro">{move || premise(url.run().setup())}</p>
            <a class="start" data-id="lesson" href="learn.html">"Start the lesson"</a>
            <Experiments />
            <ToolsMenu />
        </div>
        <Notices />
        <div class="workbench" data-follow-up=default_follow_up>
            <RunView controls=Sentence().into_any()><Caption /></RunView>
            <Panels />
            <Log />
        </div>
        {move || mode.get().is_presenting().then(|| view! {
            <SlideControls forward=move || playback.step(1) back=move || playback.step(-1) />
        })}
        <PrintedUrl />
    }
}

/// The links to the four experiments, as tabs.
#[component]
fn Experiments() -> impl IntoView {
    let (url, mode) = (use_url(), use_mode());
    let link = move |(label, query): (&'static str, &'static str)| {
        let run = *Query::parse(query).0.run().setup();
        let is_current = move || *url.run().setup() == run && !mode.get().is_client_view();
        view! { <a href=["?", query].concat() data-id=label aria-current=move || is_current().then_some("true")>{label}</a> }
    };
    view! { <nav class="experiments" aria-label="Things to try">{EXPERIMENTS.map(link)}</nav> }
}
