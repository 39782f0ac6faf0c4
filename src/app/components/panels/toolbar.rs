//! The toolbar below the verdict, and the panels that it opens.

use leptos::prelude::*;
use locksim_params::{options, schema};
use locksim_view::diagram::Placement;

use super::steps::Steps;
use crate::app::browser;
use crate::app::components::sentence::WorkloadSelect;
use crate::app::context::{use_lesson, use_navigator, use_panels, use_presenter, use_run, use_url};
use crate::app::lazy::views::{Chunk, Lazy};
use crate::app::state::panels::Panel;
use crate::app::state::url::UrlState;

/// Returns whether at least one toolbar button is enabled for an embedded figure.
pub fn has_toolbar(url: UrlState) -> bool {
    let names = ["steps", "tools", schema::FAULTS.name];
    names.into_iter().chain(options().map(|key| key.name)).any(|name| url.offers(name))
}

/// The toolbar and its panels. In an embedded figure, the author chooses which buttons appear.
#[component]
pub fn Toolbar() -> impl IntoView {
    let (url, run, panels) = (use_url(), use_run(), use_panels());
    let is_page = url.place() == Placement::Page;
    // An embedded figure has little space, so its steps start collapsed.
    let wants_steps = RwSignal::new(is_page);
    let is_open = Memo::new(move |_| panels.current().is_some() && !url.is_client_view());
    let shows_steps = Memo::new(move |_| wants_steps.get() && !is_open.get());
    let toggle_steps = move || {
        wants_steps.set(!shows_steps.get_untracked());
        panels.close_all();
    };
    // The lesson does not need the editor's tools, so it keeps them behind one button.
    let (lesson, presenter, wants_editor) = (use_lesson(), use_presenter(), RwSignal::new(false));
    let shows_editor = Memo::new(move |_| {
        let has_editor_panel = panels.current().is_some_and(|panel| panel != Panel::Share);
        lesson.step().is_none() || wants_editor.get() || has_editor_panel
    });
    let toggle_editor = move || {
        wants_editor.set(!shows_editor.get_untracked());
        panels.close_all();
    };
    // A second run makes the sticky diagram taller, which could cover the button that added it.
    let is_comparing = Memo::new(move |_| url.query().compared().is_some());
    let uncover = move |is_comparing: &bool, _: Option<&bool>, _: Option<()>| {
        if *is_comparing && is_page {
            request_animation_frame(|| browser::scroll_into_view("[data-id=Compare]"));
        }
    };
    Effect::watch(move || is_comparing.get(), uncover, false);
    let (steps, tools) = (url.offers("steps"), url.offers("tools"));
    let faults = tools || url.offers(schema::FAULTS.name);
    let options = tools || options().any(|key| url.offers(key.name));
    view! {
        <div class="toolbar">
            {(steps && !is_page).then(|| view! { <Toggle id="Steps" is_open=shows_steps on_click=toggle_steps>"Steps"</Toggle> })}
            {tools.then(|| view! { <ClientViewSwitch /> })}
            // Hide these tools in the client view, because they would reveal what client A cannot
            // know.
            <span class="tools" hidden=move || url.is_client_view()>
                {tools.then(|| view! { <MapToggle /> })}
                {is_page.then(|| view! {
                    <span class="tools" hidden=move || lesson.step().is_none()>
                        <Toggle id="Tools" is_open=shows_editor on_click=toggle_editor>"Tools"</Toggle>
                    </span>
                })}
                <span class="tools" hidden=move || !shows_editor.get()>
                    {tools.then(|| view! { <PanelToggle panel=Panel::Compare>"Compare"</PanelToggle> })}
                    {faults.then(|| view! { <PanelToggle panel=Panel::Faults>"Faults"</PanelToggle> })}
                    {options.then(|| view! { <PanelToggle panel=Panel::Options>"Options"</PanelToggle> })}
                    {is_page.then(|| view! { <WorkloadSelect /> <QuizButton /> })}
                    <UndoRedo />
                </span>
                {tools.then(|| view! { <PanelToggle panel=Panel::Share>"Share"</PanelToggle> })}
                {is_page.then(|| view! { <button class="txt present" data-id="present" on:click=move |_| presenter.enter()>"Present"</button> })}
            </span>
        </div>
        <div hidden=move || url.is_client_view()>
            <LazyPanel panel=Panel::Compare chunk=Chunk::Compare name="Compare" />
            <LazyPanel panel=Panel::Faults chunk=Chunk::Faults name="Faults" />
            <LazyPanel panel=Panel::Options chunk=Chunk::Options name="Options" />
            <LazyPanel panel=Panel::Share chunk=Chunk::Share name="Share" />
        </div>
        <section class="panel steps" aria-label="Steps" hidden=move || !shows_steps.get() || run.is_pending()>
            {steps.then(|| view! { <Steps /> })}
        </section>
    }
}

/// The switch for the client view, which shows only what client A can observe.
#[component]
fn ClientViewSwitch() -> impl IntoView {
    let (url, panels, navigator) = (use_url(), use_panels(), use_navigator());
    let switch = move |is_on| {
        panels.close_all();
        navigator.edit_view(|view| view.client_view = is_on);
    };
    view! {
        <label class="txt">
            <input type="checkbox" role="switch" data-id="client-view" prop:checked=move || url.is_client_view() on:change:target=move |event| switch(event.target().checked()) />
            "See it as A"
        </label>
    }
}

/// A button that expands or collapses a section.
#[component]
fn Toggle(
    #[prop(into)] id: String,
    #[prop(into)] is_open: Signal<bool>,
    on_click: impl Fn() + 'static,
    children: Children,
) -> impl IntoView {
    view! {
        <button
            class="txt"
            data-id=id
            aria-expanded=move || is_open.get().to_string()
            on:click=move |_| on_click()
        >
            {children()}
        </button>
    }
}

/// The button that opens or closes a panel.
#[component]
fn PanelToggle(panel: Panel, children: Children) -> impl IntoView {
    let (url, panels, navigator) = (use_url(), use_panels(), use_navigator());
    let is_open = move || panels.is_open(panel);
    let toggle = move || match untrack(is_open) {
        true if panel == Panel::Compare => navigator.stop_comparing(),
        true => panels.close_all(),
        false => {
            panels.open(panel);
            if url.place() == Placement::Page {
                request_animation_frame(browser::reveal_panel);
            }
        }
    };
    view! { <Toggle id=format!("{panel:?}") is_open=Signal::derive(is_open) on_click=toggle>{children()}</Toggle> }
}

/// The button that shows or hides the failure map.
#[component]
fn MapToggle() -> impl IntoView {
    let url = use_url();
    let toggle = move || {
        url.update_view(|view| view.map = !view.map);
        if url.place() == Placement::Page {
            request_animation_frame(|| {
                browser::focus(".map-slot:not([hidden])");
                browser::scroll_to_chapter();
            });
        }
    };
    view! {
        <span class="tools" hidden=move || !url.query().can_show_map()>
            <Toggle id="Map" is_open=Signal::derive(move || url.query().view.map) on_click=toggle>"Failure map"</Toggle>
        </span>
    }
}

/// The button that starts a quiz.
#[component]
fn QuizButton() -> impl IntoView {
    let navigator = use_navigator();
    let guess = move |_| {
        navigator.start_quiz();
        browser::scroll_to_run();
        // On a small screen, make sure that the question is visible, even if that hides the top of
        // the timeline.
        request_animation_frame(|| browser::scroll_into_view("#simulator .strip"));
    };
    view! {
        <button class="txt" data-id="guess" on:click=guess>"Guess first"</button>
    }
}

/// The undo and redo buttons.
#[component]
fn UndoRedo() -> impl IntoView {
    let url = use_url();
    let can_redo = move || url.history().index < url.history().last;
    view! {
        <span class="undo" hidden=move || url.history().last == 0>
            <button class="txt" disabled=move || url.history().index == 0 on:click=|_| browser::undo(false)>
                "Undo"
            </button>
            <button class="txt" disabled=move || !can_redo() on:click=|_| browser::undo(true)>"Redo"</button>
        </span>
    }
}

/// A panel whose code is fetched when it is first opened.
#[component]
fn LazyPanel(panel: Panel, chunk: Chunk, name: &'static str) -> impl IntoView {
    let panels = use_panels();
    let is_open = Memo::new(move |_| panels.is_open(panel));
    view! {
        <section class="panel" aria-label=name hidden=move || !is_open.get()>
            <Lazy chunk is_wanted=is_open />
        </section>
    }
}
