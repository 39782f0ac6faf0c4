//! The buttons of the tools: in a menu on the main page, and in a row below an embedded figure.

use leptos::prelude::*;
use locksim_params::schema;
use locksim_view::player::{Input, Player, Viewing};

use super::cards_slot::CardsToggle;
use super::log::Log;
use super::panel_frame::{PanelHeader, Panels};
use super::sentence::WorkloadSelect;
use super::slides::PresentButton;
use crate::app::browser;
use crate::app::context::{use_mode, use_panels, use_player, use_run, use_tools, use_url};
use crate::app::controllers::tools::Tool;
use crate::app::lazy::views::{Chunk, Lazy};
use crate::app::state::panels::Panel;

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
    let panels = use_panels();
    let url = use_url();
    let player = use_player();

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
        // Such a run starts anew, with its invitation.
        if url.query_untracked().params.awaits_faults() {
            player.send(Input::ChangeRun);
        }
        player.seek(0.0);
    };
    view! {
        <div class="toolbar">
            <CardsToggle />
            <ActiveTools />
            <button class="txt menu-button" data-id="Tools" popovertarget="tools-menu">"Tools"</button>
            <div id="tools-menu" popover node_ref=menu on:click=on_click on:change=on_change
                on:keydown=move |_| uses_keys.set_value(true) on:pointerdown=move |_| uses_keys.set_value(false)>
                {TOOLS.into_iter().chain([Tool::Quiz]).map(|tool| view! { <MenuItem tool /> }).collect_view()}
                <p class="menu-item">
                    <PresentButton on_enter described_by="about-present" />
                    <small id="about-present">"Step through the run as slides"</small>
                </p>
                <p><b>"Workload "</b> <WorkloadSelect /> <small>"What clients do under the lock"</small></p>
                <UndoRedo />
            </div>
            <ShareDialog />
        </div>
    }
}

/// A tool in the menu, with the line that describes it.
#[component]
fn MenuItem(tool: Tool) -> impl IntoView {
    let tools = use_tools();
    let id = ["about-", &tool.name().replace(' ', "-")].concat();
    view! {
        <p class="menu-item" hidden=move || !tools.is_available(tool)>
            <ToolButton tool described_by=id.clone() />
            <small id=id>{tool.description()}</small>
        </p>
    }
}

/// The buttons and panels that the author of a figure offers, if any.
#[component]
pub fn FigureToolbar() -> impl IntoView {
    let url = use_url();
    let mode = use_mode();

    let has_steps = url.offers("steps");
    let has_tools = url.offers("tools");
    let has_faults = url.offers(schema::FAULTS.name);
    if !(has_steps || has_tools || has_faults) {
        return None;
    }

    let is_offered = |tool: &Tool| has_tools || (has_faults && *tool == Tool::Panel(Panel::Faults));
    let buttons = TOOLS.into_iter().filter(is_offered).map(|tool| view! { <ToolButton tool /> });
    // A figure has little space, so its log starts collapsed.
    let shows_log = RwSignal::new(false);
    let log = move || if shows_log.get() { Some(view! { <Log /> }) } else { None };
    Some(view! {
        <div class="toolbar">
            <button class="txt" data-id="Steps" hidden=!has_steps aria-expanded=move || shows_log.get().to_string() on:click=move |_| shows_log.update(|shows| *shows = !*shows)>"Step log"</button>
            {has_tools.then(|| view! { <Chip tool=Tool::ClientView /> })}
            <span class="tools" hidden=move || mode.get().is_guessing()>
                {buttons.collect_view()}
                {has_tools.then(|| view! { <ShareDialog /> })}
            </span>
        </div>
        <Panels />
        {log}
    })
}

/// The button that switches a tool on or off.
#[component]
fn ToolButton(tool: Tool, #[prop(optional)] described_by: Option<String>) -> impl IntoView {
    let tools = use_tools();
    let toggle = move |_| {
        if untrack(|| tools.is_on(tool)) {
            tools.switch_off(tool);
        } else {
            tools.switch_on(tool);
        }
    };

    view! {
        <button class="txt" data-id=tool.name() aria-describedby=described_by hidden=move || !tools.is_available(tool) aria-pressed=move || tools.is_on(tool).to_string() on:click=toggle>
            {tool.name()}
        </button>
    }
}

/// The tools that are on, but have no panel with a close button to show it.
#[component]
fn ActiveTools() -> impl IntoView {
    [Tool::ClientView, Tool::Quiz, Tool::Panel(Panel::Compare)].map(|tool| view! { <Chip tool /> })
}

/// A button that names a tool while it is on without a panel, and switches it off.
#[component]
fn Chip(tool: Tool) -> impl IntoView {
    let run = use_run();
    let tools = use_tools();
    let is_shown = Memo::new(move |_| match tool {
        Tool::Panel(Panel::Compare) => run.scene().compared.is_some() && !tools.is_on(tool),
        _ => tools.is_on(tool),
    });
    let button = move || view! { <button class="chip" aria-label=[tool.name(), ": switch off"].concat() on:click=move |_| tools.switch_off(tool)>{tool.name()}</button> };
    move || if is_shown.get() { Some(button()) } else { None }
}

/// The Share button and its dialog.
#[component]
fn ShareDialog() -> impl IntoView {
    let player = use_player();
    let panels = use_panels();
    let dialog = NodeRef::<leptos::html::Dialog>::new();

    // A dialog that is removed while it is open sends no event.
    on_cleanup(move || panels.set_sharing(false));
    let played = StoredValue::new(None::<Box<Player>>);
    let open = move |_| {
        // The link includes the playback position, which must not move while it is displayed. A live run
        // is shared as its finished run instead, and a played one returns when the dialog closes.
        player.send(Input::Stop);
        let stopped = player.get_untracked();
        played.set_value(if stopped.is_played() { Some(Box::new(stopped)) } else { None });
        player.send(Input::LeaveLiveRun);
        panels.set_sharing(dialog.get().is_some_and(|dialog| dialog.show_modal().is_ok()));
    };
    let on_close = move |_| {
        panels.set_sharing(false);
        // Going back in the history meanwhile has shown another run.
        let is_same_run = player.get_untracked().viewing() != Viewing::Unplayed;
        if let Some(played) = played.write_value().take()
            && is_same_run
            && !player.get_untracked().is_live()
        {
            player.send(Input::Restore(played));
        }
    };
    view! {
        <button class="txt" data-id="Share" aria-haspopup="dialog" on:click=open>"Share"</button>
        <dialog node_ref=dialog aria-label="Share" on:close=on_close>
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
        <p class="undo row" hidden=move || url.history().last == 0>
            <button class="txt" disabled=move || url.history().index == 0 on:click=|_| browser::undo(false)>
                "Undo"
            </button>
            <button class="txt" disabled=move || !can_redo() on:click=|_| browser::undo(true)>"Redo"</button>
        </p>
    }
}
