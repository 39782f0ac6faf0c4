//! The fault editor panel.

mod overlay;
mod search;

use leptos::prelude::*;
use locksim_analysis::editor::{
    FaultEdit, FaultFields, FaultTimes, apply_edit, fault_fields, fault_targets,
    next_default_fault, start_options,
};
use locksim_analysis::live::next_short_time;
use locksim_model::event::Node;
use locksim_model::search::Bounds;
use locksim_model::{Duration, Extent, Fault, Start, Time};
use locksim_params::{Resolved, Value, ValueKind, faults, ranges};
use locksim_view::course::FaultControls;
use locksim_view::text::editor::{amount_prefix, anchor_label, fault_option_labels, target_name};
use overlay::Overlay;
use search::Search;

use crate::app::browser;
use crate::app::components::field::Menu;
use crate::app::context::{use_navigator, use_panels, use_player, use_run, use_timeline, use_url};
use crate::app::controllers::navigator::Navigator;
use crate::app::effect::effect;
use crate::app::state::keyed::KeyedSignal;
use crate::app::state::panels::Panel;
use crate::app::state::url::Change;

/// The state shared by the fault list and the timeline overlay.
#[derive(Clone, Copy)]
struct Editor {
    navigator: Navigator,
    controls: FaultControls,
    /// The faults of the run, with the time at which each one starts.
    times: Memo<FaultTimes>,
    /// The validation errors for the user's most recent edit of the current run.
    errors: KeyedSignal<Resolved, Vec<String>>,
}

impl Editor {
    fn apply(self, change: Change, run: Resolved) {
        self.errors.clear();
        self.navigator.edit(change, |params| *params = *run.params());
    }

    /// Changes one field of the fault at `index`.
    fn edit(self, change: Change, index: usize, edit: FaultEdit) {
        self.apply(change, self.times.with_untracked(|times| apply_edit(times, index, edit)));
    }

    /// Scrolls to the row at `index` once the diagram has the lanes for its fault, which can push it behind
    /// the pinned diagram. A figure must not scroll its host page.
    fn keep_row_in_view(index: usize) {
        let row = format!(".workbench .faults > li:nth-child({})", index + 1);
        request_animation_frame(move || browser::scroll_into_view(&row));
    }

    /// Adds a fault, unless the run already has the maximum number of faults.
    fn add(self, fault: Fault) {
        if let Some(run) = self.times.with_untracked(|times| times.with_fault(fault)) {
            self.apply(Change::Step, run);
        }
    }

    /// Returns the fields of the fault at `index`.
    fn fields(self, index: usize) -> Option<FaultFields> {
        self.times.with(|times| fault_fields(times, index))
    }
}

/// The editable list of faults.
#[component]
pub fn Faults(
    /// The kinds and number of faults that an exercise allows.
    #[prop(optional)]
    bounds: Option<Bounds>,
    #[prop(optional)] controls: FaultControls,
) -> impl IntoView {
    let url = use_url();
    let player = use_player();
    let panels = use_panels();
    let navigator = use_navigator();

    let limited = move |times: FaultTimes| match bounds {
        Some(Bounds { max_faults, kinds, .. }) => {
            times.with_limits(max_faults.into(), |kind| kinds.contains(kind))
        }
        None => times,
    };
    let times = Memo::new(move |before: Option<&FaultTimes>| match before {
        Some(before) if !panels.is_open(Panel::Faults) => before.clone(),
        Some(_) | None => limited(FaultTimes::of(&url.run())),
    });

    // Stop playback, because faults can only be edited while the whole run is displayed.
    let timeline = use_timeline();
    let run = use_run();
    let stopped_at = KeyedSignal::new(move || url.run());
    effect(move || {
        if panels.is_open(Panel::Faults) {
            match untrack(|| timeline.now()) {
                Some(now) => stopped_at.set(next_short_time(&run.scene_untracked().run, now)),
                None => stopped_at.clear(),
            }
            player.show_whole_run();
        }
    });

    let errors = KeyedSignal::new(move || url.run());
    let editor = Editor { navigator, controls, times, errors };
    let count = Memo::new(move |_| times.with(|times| times.faults().count()));
    let is_full = move || times.with(|times| times.with_fault(next_default_fault(times)).is_none());
    // Focus the new fault, because this button is disabled or hidden once no more faults can be
    // added.
    let add = move |_| {
        let fault = times.with_untracked(next_default_fault);
        let playhead = untrack(|| timeline.now());
        let playhead = playhead.map(|now| next_short_time(&run.scene_untracked().run, now));
        let start = playhead.or(untrack(|| stopped_at.get()));
        editor.add(start.map_or(fault, |at| fault.with_start(Start::At(at))));
        request_animation_frame(|| browser::focus(".faults li:nth-last-child(2) select"));
    };
    view! {
        <ul class="faults">
            <For each=move || 0..count.get() key=|&index| index let:index>
                <FaultRow editor index />
            </For>
            <li hidden=move || { count.get() > 0 }>"No faults yet."</li>
        </ul>
        <p class="repeated-verdict" aria-hidden="true" hidden=bounds.is_some()>{move || run.status().map_or_else(|| run.scene().title(), String::from)}</p>
        <ul class="errors" role="alert" hidden=move || errors.get().is_none()>
            {move || errors.get().into_iter().flatten().map(|text| view! { <li>{text}</li> }).collect_view()}
        </ul>
        <p class="row" hidden=move || bounds.is_some() && is_full()>
            <button class="btn" data-id="add-fault" disabled=is_full on:click=add>
                "Add a fault"
            </button>
            <span class="small">"Drag a fault in the timeline to move it, or its edges to resize it."</span>
        </p>
        {bounds.is_none().then(|| view! { <Search /> <FaultTextArea editor /> })}
        <Overlay editor count />
    }
}

/// A row in the fault list, which describes one fault as a sentence with editable parts.
#[component]
fn FaultRow(editor: Editor, index: usize) -> impl IntoView {
    let run = use_run();
    let Editor { times, .. } = editor;
    let fault = Memo::new(move |_| editor.fields(index));

    let target = move || fault.get().map(|fault| fault.target);
    let targets = move || times.with(fault_targets);
    let names = move || {
        times.with(|times| {
            targets()
                .into_iter()
                .map(|target| target_name(target, times.run().setup()))
                .collect::<Vec<String>>()
        })
    };
    let choose_target = move |chosen: usize| {
        if let Some(&target) = targets().get(chosen) {
            editor.edit(Change::Step, index, FaultEdit::Target(target));
            Editor::keep_row_in_view(index);
        }
    };
    let kind_labels = move || match target() {
        Some(target) => times.with(|times| fault_option_labels(target, times)),
        None => Vec::new(),
    };

    let duration_range = move || match fault.get() {
        Some(FaultFields { extent: Extent::By(_), .. }) => ranges::JUMP,
        Some(_) | None => ranges::FAULT,
    };
    let duration = move || fault.get().and_then(|fault| fault.extent.amount());
    let preposition = move || fault.get().as_ref().map_or("", amount_prefix);

    // A fault has no effect if its target has already finished.
    let no_effect_note = move || {
        let FaultFields { target, start, .. } = fault.get()?;
        let scene = run.scene();
        let (done, name) = match target {
            Node::Client(client) => {
                (scene.run.first_attempts.get(client.index())?.finished_at, client.to_string())
            }
            Node::Server(_) | Node::Storage => (scene.run.end, "Every client".into()),
        };
        let starts_in_time = start.is_some_and(|at| at <= done);
        if starts_in_time {
            return None;
        }
        Some(format!(" {name} has finished by then, so this fault has no effect."))
    };
    let remove = move |_| {
        editor.apply(Change::Step, times.with_untracked(|times| times.without_fault(index)));
        request_animation_frame(|| browser::focus_in_place("[data-id=add-fault]"));
    };

    let target_index = Signal::derive(move || {
        targets().iter().position(|&other| Some(other) == target()).unwrap_or_default()
    });
    let kind_index = Signal::derive(move || fault.get().map_or(0, |fault| fault.kind_index));
    let description = move || {
        let target = target_index.get();
        let kind = kind_index.get();
        Some(format!("{} {}", names().get(target)?, kind_labels().get(kind)?))
    };
    let subject = match editor.controls {
        FaultControls::Duration => description.into_any(),
        FaultControls::All => view! {
            <IndexSelect label="Fault target" labels=Signal::derive(names) chosen=target_index choose=choose_target />
            " "
            <IndexSelect label="Fault type" labels=Signal::derive(kind_labels) chosen=kind_index choose=move |kind| editor.edit(Change::Step, index, FaultEdit::Kind(kind)) />
            " " <StartInput editor index fault />
        }
        .into_any(),
    };
    view! {
        <li>
            <span>
                {subject}
                {preposition}
                <span hidden=move || duration().is_none()>
                    <SecondsInput
                        editor
                        label="Duration in seconds"
                        value=Signal::derive(duration)
                        range=move || duration_range().into_inner()
                        enter=move |duration| editor.edit(Change::Step, index, FaultEdit::Amount(duration))
                    />
                </span> "."
                <small>{no_effect_note}</small>
            </span>
            <button class="icon-btn" aria-label="Remove this fault" hidden=editor.controls == FaultControls::Duration on:click=remove>"×"</button>
        </li>
    }
}

/// The input for when a fault starts: either at a fixed time or at a given point in a client's
/// work.
#[component]
fn StartInput(editor: Editor, index: usize, fault: Memo<Option<FaultFields>>) -> impl IntoView {
    let anchors = move || editor.times.with(|times| start_options(times, index));
    let chosen = Signal::derive(move || {
        let anchor = fault.get().and_then(|fault| fault.anchor);
        anchors()
            .iter()
            .position(|start| start.map(|(_, other)| other) == anchor)
            .unwrap_or_default()
    });
    let labels = Signal::derive(move || anchors().into_iter().map(anchor_label).collect());
    let choose = move |option: usize| {
        if let Some(start) = anchors().get(option) {
            editor.edit(Change::Step, index, FaultEdit::Anchor(start.map(|(_, anchor)| anchor)));
        }
    };
    view! {
        <IndexSelect label="Fault start" labels chosen choose />
        <span hidden=move || chosen.get() != 0>
            " "
            <SecondsInput
                editor
                label="Start time in seconds"
                value=Signal::derive(move || fault.get()?.start.map(|at| at.since(Time::ZERO)))
                range=|| (Duration::ZERO, ranges::MAX_FAULT_START.since(Time::ZERO))
                enter=move |at| editor.edit(Change::Step, index, FaultEdit::Start(Time::ZERO + at))
            />
        </span>
    }
}

/// A `<select>` whose options are identified by index.
#[component]
fn IndexSelect(
    label: &'static str,
    labels: Signal<Vec<String>>,
    chosen: Signal<usize>,
    choose: impl Fn(usize) + Send + 'static,
) -> impl IntoView {
    let option = move |(index, text): (usize, String)| {
        view! { <option value=index.to_string() selected=move || chosen.get() == index>{text}</option> }
    };
    let options = Memo::new(move |_| labels.get());
    let selected = Signal::derive(move || options.read().get(chosen.get()).cloned());
    let on_change = move |event| {
        if let Ok(index) = event_target_value(&event).parse() {
            choose(index);
        }
    };
    view! {
        <Menu selected>
            <select aria-label=label prop:value=move || chosen.get().to_string() on:change=on_change>
                {move || options.get().into_iter().enumerate().map(option).collect_view()}
            </select>
        </Menu>
    }
}

/// An input for a time or duration in seconds.
#[component]
fn SecondsInput(
    editor: Editor,
    label: &'static str,
    value: Signal<Option<Duration>>,
    /// The minimum and maximum value.
    range: impl Fn() -> (Duration, Duration) + 'static,
    enter: impl Fn(Duration) + 'static,
) -> impl IntoView {
    let printed = move || {
        value
            .get()
            .map(|duration| {
                ValueKind::Seconds(ranges::FAULT).display_text(Value::Duration(duration))
            })
            .unwrap_or_default()
    };
    let unit = move || {
        ValueKind::Seconds(ranges::FAULT)
            .unit_suffix(Value::Duration(value.get().unwrap_or_default()))
    };
    let change = move |event: web_sys::Event| {
        let input = event_target::<web_sys::HtmlInputElement>(&event);
        let (min, max) = range();
        match ValueKind::Seconds(min..=max).parse_user_input(&input.value()) {
            Ok(value) => {
                if let Some(duration) = value.duration() {
                    enter(duration);
                }
            }
            Err(error) => {
                // The stage would scroll to a result, but there is only this message.
                event.stop_propagation();
                let value = untrack(printed);
                let unit = untrack(unit);
                editor.errors.set(vec![format!("{label}: {error} Using {value}{unit}.")]);
            }
        }
        input.set_value(&untrack(printed));
    };
    view! {
        <label class="number">
            <input
                type="text"
                inputmode="decimal"
                autocomplete="off"
                size=move || printed().len().max(1).to_string()
                aria-label=label
                prop:value=printed
                on:input=move |_| editor.errors.clear()
                on:change=change
                on:click:target=move |event| browser::select_input_text(&event.target())
            />
            {unit}
        </label>
    }
}

/// A text area for editing all faults, in the same syntax as in the URL.
#[component]
fn FaultTextArea(editor: Editor) -> impl IntoView {
    let Editor { times, errors, .. } = editor;
    let printed = move || times.with(|times| faults::print(&times.run().setup().faults));
    let enter = move |text: String| {
        let entries: Vec<&str> =
            text.split([',', ' ', '\n']).filter(|entry| !entry.is_empty()).collect();
        let setup = times.with_untracked(|times| *times.run().setup());
        match faults::parse_for_setup(&entries.join(","), &setup) {
            Ok(faults) => {
                editor.apply(Change::Step, times.with_untracked(|times| times.with_faults(faults)))
            }
            Err(messages) => errors.set(messages),
        }
    };
    view! {
        <details>
            <summary>"Edit as text"</summary>
            <textarea
                rows="3"
                spellcheck="false"
                autocapitalize="off"
                aria-label="Comma-separated list of faults"
                prop:value=printed
                on:input=move |_| errors.clear()
                on:change:target=move |event| enter(event.target().value())
            ></textarea>
            <p class="small">"Examples: "<code translate="no">{faults::describe_allowed()}</code>"."</p>
        </details>
    }
}
