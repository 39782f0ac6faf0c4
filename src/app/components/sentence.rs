//! The editable sentence above the timeline, in which each bold word is a control.

use leptos::either::Either;
use leptos::prelude::*;
use locksim_model::{ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::presets::UserChoice;
use locksim_params::{Keyword, Scenario, schema};
use locksim_view::diagram::Placement;
use locksim_view::embed::other_settings;
use locksim_view::text::sentence::{Field, MenuOption, ending, scenario_options_with_actions};
use locksim_view::text::{
    SWITCH_STATES, describe_non_defaults, describe_storage_check, duration_preposition,
    duration_suffix, fencing_note, granted_lease_suffix, short_scenario_suffix,
};

use super::field::{Menu, NumberField, ShownValue, Switch, set_key};
use crate::app::context::{use_mode, use_navigator, use_run, use_url};
use crate::app::state::url::Change;

/// The author's heading, and the sentence that describes the run. The client view has it as plain text.
#[component]
pub fn Sentence(
    /// The version with controls: [`Settings`] or [`ShortSentence`].
    children: ChildrenFn,
) -> impl IntoView {
    let url = use_url();
    let run = use_run();
    let sentence = move || {
        if url.is_client_view() {
            view! { <p class="sentence">{move || run.sentence()}</p> }.into_any()
        } else {
            untrack(|| children())
        }
    };
    let heading = move || {
        let text = url.query().view.heading.get()?.to_string();
        Some(view! { <h2 class="run-heading" dir="auto">{text}</h2> })
    };
    (heading, sentence)
}

/// The full sentence, and the Fencing switch if it is offered.
#[component]
pub fn Settings(
    /// A further control beside the switch.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let has_switch = use_url().offers(schema::STORAGE.name);
    view! { <div class="settings"><FullSentence />{has_switch.then(|| view! { <FencingSwitch children /> })}</div> }
}

/// The switch for fencing tokens, which replace any other storage check.
#[component]
fn FencingSwitch(children: Option<Children>) -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();
    let mode = use_mode();

    let is_on = Signal::derive(move || url.run().params().storage == StorageCheckKind::Fencing);
    let is_disabled =
        Signal::derive(move || mode.get().is_asking() || !url.run().setup().profile().has_tokens);
    let on_change = Callback::new(move |is_on| {
        let check = if is_on { StorageCheckKind::Fencing } else { StorageCheckKind::Unchecked };
        set_key(navigator, Change::Step, &schema::STORAGE, check.keyword());
    });
    view! {
        <p class="fencing">
            <Switch label="Fencing" is_on is_disabled on_change described_by="fencing-note" />
            <span id="fencing-note">{move || fencing_note(url.run().params())}</span>
            {children.map(|children| children())}
        </p>
    }
}

/// The workload selector.
#[component]
pub fn WorkloadSelect() -> impl IntoView {
    view! { <InlineSelect field=Field::Workload /> }
}

/// A list of the non-default settings that the sentence does not mention, so that the user sees
/// everything that affects the run.
#[component]
fn OtherSettings() -> impl IntoView {
    let url = use_url();
    let text = move || match url.query() {
        query if url.place() == Placement::Page && !query.shows_map() => {
            describe_non_defaults(query.run())
        }
        query => other_settings(&query),
    };
    view! { <small>{text}</small> }
}

/// The short version of the sentence, in which only the lease and pause durations are editable.
#[component]
pub fn ShortSentence() -> impl IntoView {
    let url = use_url();
    let has_duration = move || (schema::PAUSE.is_relevant)(&url.query().params);
    let suffix = move || {
        let run = url.described_run();
        if url.is_played() && run.params().pause_meaning().is_none() {
            return granted_lease_suffix(&run) + ", and you break things";
        }
        granted_lease_suffix(&run) + &short_scenario_suffix(run.params().scenario, &run)
    };
    view! {
        <p class="sentence">
            <span class="wide-only">"Client "</span>
            {move || if url.run().setup().profile().has_lease() { "A has a lease of " } else { "A holds the lock" }}
            <span class="w" hidden=move || !url.run().setup().profile().has_lease()><DurationInput field=Field::Lease /></span>
            {suffix}
            <span class="w" hidden=move || !has_duration()>
                {move || duration_preposition(&url.query().params)}<DurationInput field=Field::Fault />
            </span>
            {move || duration_suffix(&url.described_run()) + "." + &describe_storage_check(url.run().params(), SWITCH_STATES)}
            <OtherSettings />
        </p>
    }
}

/// The full version of the sentence, with controls for the service, scenario and durations.
#[component]
fn FullSentence() -> impl IntoView {
    let url = use_url();
    let implied = if url.offers(schema::STORAGE.name) { SWITCH_STATES } else { &[] };
    view! {
        <p class="sentence">
            {Field::SENTENCE.into_iter().map(|field| view! { <Clause field /> }).collect_view()}
            {move || ending(&url.described_run(), implied)}
            <OtherSettings />
        </p>
    }
}

/// A control of the full sentence, with the words that lead up to it.
#[component]
fn Clause(field: Field) -> impl IntoView {
    let url = use_url();
    let clause = move || field.clause(&url.described_run());
    let control = match field.options(url.query_untracked().run()) {
        Some(_) => view! { <InlineSelect field /> }.into_any(),
        None => view! { <DurationInput field /> }.into_any(),
    };
    // Prerendering would turn an empty string into a space.
    let words = |text: &'static str| if text.is_empty() { None } else { Some(text) };
    view! {
        {move || Some(clause()?.lead)}
        <span class="w" hidden=move || clause().is_none()>
            {move || words(clause()?.prefix)}{control}{move || words(clause()?.suffix)}
        </span>
    }
}

/// A `<select>` for a setting in the sentence. If the setting is not editable, it renders as plain
/// text.
#[component]
fn InlineSelect(field: Field) -> impl IntoView {
    let key = field.key();
    let label = field.label();
    let url = use_url();
    let navigator = use_navigator();
    let mode = use_mode();

    let menu = move || {
        let run = url.described_run();
        if field == Field::Scenario && url.offers("act") && url.query().view.exercise == 0 {
            let (options, current) = scenario_options_with_actions(&run, url.is_played());
            return (options, current.to_string());
        }
        (field.options(&run).unwrap_or_default(), key.kind.print(run.params().get(key)).to_string())
    };
    let chosen = Memo::new(move |_| menu().1);
    let chosen = move || chosen.get();
    let choose = move |keyword: String| {
        let choice = match key.name {
            schema::name::SERVICE => ServiceKind::from_keyword(&keyword).map(UserChoice::Service),
            schema::name::WORKLOAD => {
                WorkloadKind::from_keyword(&keyword).map(UserChoice::Workload)
            }
            schema::name::SCENARIO if keyword == MenuOption::BREAK_THINGS => {
                Some(UserChoice::BreakThings)
            }
            schema::name::SCENARIO => Scenario::from_keyword(&keyword).map(UserChoice::Scenario),
            _ => key.kind.parse(&keyword).map(|value| UserChoice::Value(key, value)),
        };
        if let Some(choice) = choice {
            navigator.pick(Change::Step, choice);
        }
    };

    let option = move |MenuOption { keyword, label }| {
        view! {
            <option value=keyword selected=move || chosen() == keyword prop:selected=move || chosen() == keyword>{label}</option>
        }
    };
    let options = move || menu().0.into_iter();
    let selected = Signal::derive(move || {
        options().find(|option| chosen() == option.keyword).map(|option| option.label.to_string())
    });

    if !url.offers(key.name) {
        return Either::Left(view! { <b>{selected}</b> });
    }
    Either::Right(view! {
        <Menu selected>
            <select disabled=move || mode.get().is_asking() data-id=label aria-label=label prop:value=chosen on:change:target=move |event| choose(event.target().value())>
                {move || options().map(option).collect_view()}
            </select>
        </Menu>
    })
}

/// An input for a duration in the sentence, in seconds. If the setting is not editable, it renders
/// as plain text.
#[component]
fn DurationInput(field: Field) -> impl IntoView {
    let url = use_url();
    let key = field.key();
    let label = field.label();
    if url.offers(key.name) {
        return Either::Left(view! { <label class="number"><NumberField key label /></label> });
    }
    let shown = ShownValue::of(key);
    Either::Right(
        view! { <b>{move || shown.text()}</b> {move || key.kind.unit_suffix(shown.value())} },
    )
}
