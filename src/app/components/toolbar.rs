//! The buttons of the tools: in a menu on the main page, and in a row below an embedded figure.

use leptos::prelude::*;
use locksim_model::WorkloadKind;
use locksim_params::presets::UserChoice;
use locksim_params::schema;
use locksim_view::text::workload_name;

use super::log::Log;
use super::panel_frame::{PanelHeader, Panels};
use super::sentence::WorkloadSelect;
use super::slides::PresentButton;
use crate::app::browser;
use crate::app::context::{use_mode, use_navigator, use_panels, use_player, use_tools, use_url};
use crate::app::controllers::tools::Tool;
use crate::app::lazy::views::{Chunk, Lazy};
use crate::app::state::panels::Panel;
use crate::app::state::url::Change;

/// The tools that a figure with `controls=tools` has. The main page also has the quiz.
const TOOLS: [Tool; 5] = [
    Tool::Panel(Panel::Options),
    Tool::Panel(Panel::Faults),
    Tool::Panel(Panel::Compare),
    Tool::Map,
    Tool::ClientView,
];

/// The main page's Tools menu and Share button, after the tools that are on.
#[component]
pub fn ToolsMenu() -> impl IntoView {
    let (panels, player, mode) = (use_panels(), use_player(), use_mode());
    let menu = NodeRef::<leptos::html::Div>::new();
    let close = move || drop(menu.get_untracked().map(|menu| menu.hide_popover()));
    let on_click = move |event: web_sys::MouseEvent| {
        // Undo and Redo are often pressed several times.
        if browser::is_within(&event, "button:not(.undo *)") {
            close();
        }
    };
    // An arrow key changes a closed select at once, and the user may want the option after that.
    let uses_keys = StoredValue::new(false);
    let on_change = move |_| {
        if !uses_keys.get_value() {
            close();
        }
    };
    let on_enter = move || {
        panels.close_all();
        player.seek(0.0);
    };
    view! {
        <div class="toolbar">
            <ActiveTools />
            <span class="tools" hidden=move || mode.get().hides_outcome()>
                <button class="txt menu-button" data-id="Tools" popovertarget="tools-menu">"Tools"</button>
                <div id="tools-menu" popover node_ref=menu on:click=on_click on:change=on_change
                    on:keydown=move |_| uses_keys.set_value(true) on:pointerdown=move |_| uses_keys.set_value(false)>
                    {TOOLS.map(|tool| view! { <ToolButton tool /> })}
                    <ToolButton tool=Tool::Quiz />
                    <PresentButton on_enter />
                    <p>"Workload " <WorkloadSelect /></p>
                    <UndoRedo />
                </div>
                <ShareDialog />
            </span>
        </div>
    }
}

/// The buttons and panels that the author of a figure offers, if any.
#[component]
pub fn FigureToolbar() -> impl IntoView {
    let (url, mode) = (use_url(), use_mode());
    let (has_steps, has_tools) = (url.offers("steps"), url.offers("tools"));
    let has_faults = url.offers(schema::FAULTS.name);
    let is_offered = |tool: &Tool| has_tools || has_faults && *tool == Tool::Panel(Panel::Faults);
    let buttons = TOOLS.into_iter().filter(is_offered).map(|tool| view! { <ToolButton tool /> });
    // A figure has little space, so its log starts collapsed.
    let shows_log = RwSignal::new(false);
    (has_steps || has_tools || has_faults).then(|| view! {
        <div class="toolbar">
            <button class="txt" data-id="Steps" hidden=!has_steps aria-expanded=move || shows_log.get().to_string() on:click=move |_| shows_log.update(|shows| *shows = !*shows)>"Steps"</button>
            {has_tools.then(|| view! { <ActiveTool tool=Tool::ClientView label="Seeing it as A" /> })}
            <span class="tools" hidden=move || mode.get().hides_outcome()>
                {buttons.collect_view()}
                {has_tools.then(|| view! { <ShareDialog /> })}
            </span>
        </div>
        <Panels />
        {move || shows_log.get().then(|| view! { <Log /> })}
    })
}

/// The button that switches a tool on or off.
#[component]
fn ToolButton(tool: Tool) -> impl IntoView {
    let (url, tools) = (use_url(), use_tools());
    let toggle = move |_| match untrack(|| tools.is_on(tool)) {
        true => tools.switch_off(tool),
        false => tools.switch_on(tool),
    };
    let is_unavailable = move || tool == Tool::Map && !url.query().can_show_map();
    view! {
        <button class="txt" data-id=tool.name() hidden=is_unavailable aria-pressed=move || tools.is_on(tool).to_string() on:click=toggle>
            {tool.name()}
        </button>
    }
}

/// The tools that are on, but have no panel with a close button to show it.
#[component]
fn ActiveTools() -> impl IntoView {
    let (url, tools) = (use_url(), use_tools());
    let (navigator, mode) = (use_navigator(), use_mode());
    let compare = Tool::Panel(Panel::Compare);
    let is_comparing = move || url.query().compared().is_some() && !tools.is_on(compare);
    let workload = Memo::new(move |_| url.run().setup().workload.kind());
    let reset_workload = move || {
        navigator.pick(Change::Step, UserChoice::Workload(WorkloadKind::Update));
        browser::focus("[data-id=Tools]");
    };
    view! {
        <ActiveTool tool=Tool::ClientView label="Seeing it as A" />
        <ActiveTool tool=Tool::Quiz label="Quiz" />
        <span class="tools" hidden=move || mode.get().hides_outcome()>
            {move || is_comparing().then(|| view! { <Chip label="Comparing" on_close=move || tools.switch_off(compare) /> })}
            {move || (workload.get() != WorkloadKind::Update).then(|| view! { <Chip label=workload_name(workload.get()) on_close=reset_workload /> })}
        </span>
    }
}

/// The chip of a tool, while that tool is on.
#[component]
fn ActiveTool(tool: Tool, label: &'static str) -> impl IntoView {
    let tools = use_tools();
    let is_on = Memo::new(move |_| tools.is_on(tool));
    move || is_on.get().then(|| view! { <Chip label on_close=move || tools.switch_off(tool) /> })
}

/// A button that names something that is on, and switches it off.
#[component]
fn Chip(label: &'static str, #[prop(into)] on_close: Callback<()>) -> impl IntoView {
    view! { <button class="chip" aria-label=[label, ": switch off"].concat() on:click=move |_| on_close.run(())>{label}</button> }
}

/// The Share button and its dialog.
#[component]
fn ShareDialog() -> impl IntoView {
    let (player, panels, dialog) =
        (use_player(), use_panels(), NodeRef::<leptos::html::Dialog>::new());
    let open = move |_| {
        // The link includes the playback position, which must not move while it is displayed.
        player.pause();
        panels.set_sharing(dialog.get().is_some_and(|dialog| dialog.show_modal().is_ok()));
    };
    view! {
        <button class="txt" data-id="Share" aria-haspopup="dialog" on:click=open>"Share"</button>
        <dialog node_ref=dialog aria-label="Share" on:close=move |_| panels.set_sharing(false)>
            <PanelHeader title="Share" on_close=move || drop(dialog.get().inspect(|dialog| dialog.close())) />
            <Lazy chunk=Chunk::Share is_wanted=Memo::new(move |_| panels.is_sharing()) />
        </dialog>
    }
}

/// The undo and redo buttons.
#[component]
fn UndoRedo() -> impl IntoView {
    let url = use_url();
    let can_redo = move || url.history().index < url.history().last;
    view! {
        <p class="undo" hidden=move || url.history().last == 0>
            <button class="txt" disabled=move || url.history().index == 0 on:click=|_| browser::undo(false)>
                "Undo"
            </button>
            <button class="txt" disabled=move || !can_redo() on:click=|_| browser::undo(true)>"Redo"</button>
        </p>
    }
}
