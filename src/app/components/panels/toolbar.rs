//! The toolbar below the verdict, and the panels that it opens.

use leptos::prelude::*;
use locksim_params::schema;
use locksim_view::diagram::Placement;

use super::steps::Steps;
use crate::app::browser;
use crate::app::components::field::Switch;
use crate::app::components::sentence::WorkloadSelect;
use crate::app::components::slides::PresentButton;
use crate::app::context::{
    use_navigator, use_panels, use_playback, use_player, use_quiz, use_run, use_url,
};
use crate::app::lazy::views::{Chunk, Lazy};
use crate::app::state::panels::Panel;
use crate::app::state::url::UrlState;

/// Returns whether at least one toolbar button is enabled for an embedded figure.
pub fn has_toolbar(url: UrlState) -> bool {
    url.offers("steps") || url.offers(schema::FAULTS.name) || url.offers("tools")
}

/// The toolbar and its panels. In an embedded figure, the author chooses which buttons appear.
#[component]
pub fn Toolbar() -> impl IntoView {
    let (url, run, panels) = (use_url(), use_run(), use_panels());
    let is_page = url.place() == Placement::Page;
    // An embedded figure has little space, so its steps start collapsed.
    let shows_steps = RwSignal::new(is_page);
    let toggle_steps = move || shows_steps.update(|shows| *shows = !*shows);
    let player = use_player();
    let on_enter = move || {
        panels.close_all();
        player.seek(0.0);
    };
    let (steps, tools) = (url.offers("steps"), url.offers("tools"));
    let faults = tools || url.offers(schema::FAULTS.name);
    view! {
        <div class="toolbar">
            {(steps && !is_page).then(|| view! { <Toggle id="Steps" is_open=shows_steps on_click=toggle_steps>"Steps"</Toggle> })}
            {tools.then(|| view! { <ClientViewSwitch /> })}
            // Hide these tools in the client view, because they would reveal what client A cannot
            // know.
            <span class="tools" hidden=move || url.is_client_view()>
                {tools.then(|| view! { <ShareDialog /> <MapToggle /> })}
                {tools.then(|| view! { <PanelToggle panel=Panel::Options /> })}
                {faults.then(|| view! { <PanelToggle panel=Panel::Faults /> })}
                {tools.then(|| view! { <PanelToggle panel=Panel::Compare /> })}
                {is_page.then(|| view! { <WorkloadSelect /> <QuizButton /> })}
                {is_page.then(|| view! { <PresentButton on_enter /> <UndoRedo /> })}
            </span>
        </div>
        <LazyPanel panel=Panel::Options chunk=Chunk::Options />
        <LazyPanel panel=Panel::Faults chunk=Chunk::Faults />
        <LazyPanel panel=Panel::Compare chunk=Chunk::Compare />
        <section class="steps" aria-label="Steps" hidden=move || !shows_steps.get() || run.is_pending()>
            {steps.then(|| view! { <Steps /> })}
        </section>
    }
}

/// The switch for the client view, which shows only what client A can observe.
#[component]
fn ClientViewSwitch() -> impl IntoView {
    let (url, panels, navigator) = (use_url(), use_panels(), use_navigator());
    let on_change = Callback::new(move |is_on| {
        panels.close_all();
        navigator.edit_view(|view| view.client_view = is_on);
    });
    view! { <Switch label="See it as A" is_on=Signal::derive(move || url.is_client_view()) on_change /> }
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
fn PanelToggle(panel: Panel) -> impl IntoView {
    let (url, panels, navigator) = (use_url(), use_panels(), use_navigator());
    let is_open = Signal::derive(move || panels.is_open(panel));
    let toggle = move || {
        if is_open.get_untracked() {
            return navigator.close_panel(panel);
        }
        panels.open(panel);
        // An embedded figure must not scroll its host page.
        if url.place() == Placement::Page {
            request_animation_frame(|| {
                browser::focus(".panel:not([hidden]) > header h2");
                browser::find(".panel:not([hidden])").inspect(|panel| panel.scroll_into_view());
            });
        }
    };
    view! { <Toggle id=format!("{panel:?}") is_open on_click=toggle>{format!("{panel:?}")}</Toggle> }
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
            <Header title="Share".into() on_close=move || drop(dialog.get().inspect(|dialog| dialog.close())) />
            <Lazy chunk=Chunk::Share is_wanted=Memo::new(move |_| panels.is_sharing()) />
        </dialog>
    }
}

/// The title and the close button of a panel or dialog.
#[component]
fn Header(title: String, #[prop(into)] on_close: Callback<()>) -> impl IntoView {
    view! {
        <header>
            <h2 tabindex="-1">{title}</h2>
            <button class="remove" aria-label="Close" on:click=move |_| on_close.run(())>"×"</button>
        </header>
    }
}

/// The button that shows or hides the failure map.
#[component]
fn MapToggle() -> impl IntoView {
    let url = use_url();
    let toggle = move || {
        url.update_view(|view| view.map = !view.map);
        if url.place() == Placement::Page {
            request_animation_frame(|| browser::focus(".map-slot:not([hidden])"));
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
    let (navigator, playback) = (use_navigator(), use_playback());
    let guess = move |_| {
        navigator.start_quiz();
        browser::focus("#simulator .play");
        playback.reveal();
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
fn LazyPanel(panel: Panel, chunk: Chunk) -> impl IntoView {
    let (url, quiz, panels, navigator) = (use_url(), use_quiz(), use_panels(), use_navigator());
    // A panel would reveal an outcome that is still hidden.
    let is_open = Memo::new(move |_| {
        panels.is_open(panel) && !url.is_client_view() && quiz.open_question().is_none()
    });
    let on_close = move || {
        navigator.close_panel(panel);
        browser::focus(&format!("[data-id={panel:?}]"));
    };
    view! {
        <section class="panel" aria-label=format!("{panel:?}") hidden=move || !is_open.get() || url.is_presenting() on:keydown=move |event| if event.key() == "Escape" { on_close() }>
            <Header title=format!("{panel:?}") on_close />
            <Lazy chunk is_wanted=is_open />
        </section>
    }
}
