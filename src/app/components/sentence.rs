//! The editable sentence above the timeline, in which each bold word is a control.

use leptos::either::Either;
use leptos::prelude::*;
use locksim_model::{ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::presets::UserChoice;
use locksim_params::{Key, Keyword, Resolved, Scenario, schema};
use locksim_view::diagram::Placement;
use locksim_view::embed::other_settings;
use locksim_view::text::{
    SWITCH_STATES, describe_non_defaults, describe_storage_check, duration_preposition,
    duration_suffix, fencing_note, granted_lease_suffix, scenario_option_label, scenario_suffix,
    service_name, short_scenario_suffix, workload_clause, workload_name,
};

use super::field::{NumberField, ShownValue, Switch, set_key};
use crate::app::context::{use_mode, use_navigator, use_run, use_url};
use crate::app::state::url::Change;

/// The sentence that describes the run. The client view has it as plain text.
#[component]
pub fn Sentence(
    /// The version with controls: [`Settings`] or [`ShortSentence`].
    children: ChildrenFn,
) -> impl IntoView {
    let (url, run) = (use_url(), use_run());
    move || {
        if url.is_client_view() {
            view! { <p class="sentence">{move || run.sentence()}</p> }.into_any()
        } else {
            untrack(|| children())
        }
    }
}

/// The full sentence, and the Fencing switch if it is offered.
#[component]
pub fn Settings() -> impl IntoView {
    let has_switch = use_url().offers(schema::STORAGE.name);
    view! { <div class="settings"><FullSentence />{has_switch.then(FencingSwitch)}</div> }
}

/// The switch for fencing tokens, which replace any other storage check.
#[component]
fn FencingSwitch() -> impl IntoView {
    let (url, navigator, mode) = (use_url(), use_navigator(), use_mode());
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
        </p>
    }
}

/// The workload selector.
#[component]
pub fn WorkloadSelect() -> impl IntoView {
    view! { <InlineSelect key=&schema::WORKLOAD label="Workload" options=workload_options /> }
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
        let run = url.run();
        granted_lease_suffix(&run) + &short_scenario_suffix(run.params().scenario, &run)
    };
    view! {
        <p class="sentence">
            <span class="wide-only">"Client "</span>
            {move || if url.run().setup().profile().has_lease() { "A has a lease of " } else { "A holds the lock" }}
            <span class="w" hidden=move || !url.run().setup().profile().has_lease()><DurationInput key=&schema::LEASE label="Lease duration in seconds" /></span>
            {suffix}
            <span class="w" hidden=move || !has_duration()>
                {move || duration_preposition(&url.query().params)}<DurationInput key=&schema::PAUSE label="Fault duration in seconds" />
            </span>
            {move || duration_suffix(&url.run()) + "." + &describe_storage_check(url.run().params(), SWITCH_STATES)}
            <OtherSettings />
        </p>
    }
}

/// The full version of the sentence, with controls for the service, scenario and durations.
#[component]
fn FullSentence() -> impl IntoView {
    let url = use_url();
    let has_duration = move || (schema::PAUSE.is_relevant)(&url.query().params);
    let implied = if url.offers(schema::STORAGE.name) { SWITCH_STATES } else { &[] };
    let workload = Memo::new(move |_| url.run().setup().workload.kind());
    // If the scenario's `<select>` ends the sentence, keep the final "." in the same span.
    // Otherwise, it could wrap onto a line of its own.
    let ends_with_scenario = move || !has_duration() && scenario_suffix(&url.run()).is_empty();
    let before_lease = move || if ends_with_scenario() { " " } else { ". " };
    let after_lease = move || {
        let setup = *url.run().setup();
        let has_period = ends_with_scenario() && !setup.profile().has_lease();
        format!(
            "{}{}{}",
            if setup.profile().has_lease() && !setup.profile().expires() {
                " (it never expires)".into()
            } else {
                granted_lease_suffix(&url.run())
            },
            if has_period { "" } else { "." },
            describe_storage_check(url.run().params(), implied)
        )
    };
    view! {
        <p class="sentence">
            "With "
            <span class="w"><InlineSelect key=&schema::SERVICE label="Lock service" options=service_options />","</span>
            " "
            {move || workload_clause_view(workload.get())}
            <span class:w=ends_with_scenario><InlineSelect key=&schema::SCENARIO label="Scenario" options=scenario_options />{move || ends_with_scenario().then_some(".")}</span>
            <span class="w" hidden=move || !has_duration()>
                {move || duration_preposition(&url.query().params)}<DurationInput key=&schema::PAUSE label="Fault duration in seconds" />
            </span>
            // Prerendering would turn an empty string into a space.
            {move || Some(scenario_suffix(&url.run())).filter(|suffix| !suffix.is_empty())}
            <span hidden=move || !url.run().setup().profile().has_lease()>
                {before_lease}
                <span class="w">"The lease is "<DurationInput key=&schema::LEASE label="Lease duration in seconds" /></span>
            </span>
            {after_lease}
            <OtherSettings />
        </p>
    }
}

fn service_options(_: &Resolved) -> SelectOptions {
    ServiceKind::ALL.iter().map(|it| (it.keyword(), service_name(*it).into())).collect()
}

fn workload_options(_: &Resolved) -> SelectOptions {
    WorkloadKind::ALL.iter().map(|it| (it.keyword(), workload_name(*it).into())).collect()
}

/// Returns the workload's scenarios, always including the current one.
fn scenario_options(run: &Resolved) -> SelectOptions {
    let params = run.params();
    let offered = Scenario::for_workload(params.workload);
    let own = Some(&params.scenario).filter(|it| !offered.contains(it));
    offered.iter().chain(own).map(|&it| (it.keyword(), scenario_option_label(it, run))).collect()
}

/// Renders the part of the sentence that describes the workload. The single-update workload needs
/// no description.
fn workload_clause_view(workload: WorkloadKind) -> impl IntoView {
    let clause = workload_clause(workload)?;
    Some(match workload.is_scheduled() {
        true => Either::Left(view! {
            {clause}
            <span class="w"><DurationInput key=&schema::EVERY label="Job interval in seconds" />","</span>
            " and "
        }),
        false => Either::Right(format!("{clause}, and ")),
    })
}

/// The options of a `<select>`, each with its URL value and its label.
type SelectOptions = Vec<(&'static str, String)>;

/// A `<select>` for a setting in the sentence. If the setting is not editable, it renders as plain
/// text.
#[component]
fn InlineSelect(
    key: &'static Key,
    label: &'static str,
    options: fn(&Resolved) -> SelectOptions,
) -> impl IntoView {
    let (url, navigator, mode) = (use_url(), use_navigator(), use_mode());
    let chosen = move || key.kind.print(url.run().params().get(key)).to_string();
    let choose = move |keyword: String| {
        let choice = match key.name {
            schema::name::SERVICE => ServiceKind::from_keyword(&keyword).map(UserChoice::Service),
            schema::name::WORKLOAD => {
                WorkloadKind::from_keyword(&keyword).map(UserChoice::Workload)
            }
            schema::name::SCENARIO => Scenario::from_keyword(&keyword).map(UserChoice::Scenario),
            _ => key.kind.parse(&keyword).map(|value| UserChoice::Value(key, value)),
        };
        if let Some(choice) = choice {
            navigator.pick(Change::Step, choice);
        }
    };
    let option = move |(keyword, name): (&'static str, String)| {
        view! {
            <option value=keyword selected=move || chosen() == keyword prop:selected=move || chosen() == keyword>{name}</option>
        }
    };
    let options = move || options(&url.run()).into_iter();
    if !url.offers(key.name) {
        let name = move || options().find(|it| chosen() == it.0).map(|it| it.1);
        return Either::Left(view! { <b>{name}</b> });
    }
    Either::Right(view! {
        <select disabled=move || mode.get().is_asking() data-id=label aria-label=label prop:value=chosen on:change:target=move |event| choose(event.target().value())>
            {move || options().map(option).collect_view()}
        </select>
    })
}

/// An input for a duration in the sentence, in seconds. If the setting is not editable, it renders
/// as plain text.
#[component]
fn DurationInput(key: &'static Key, label: &'static str) -> impl IntoView {
    let url = use_url();
    if url.offers(key.name) {
        return Either::Left(view! { <NumberField key label /> });
    }
    let shown = ShownValue::of(key);
    Either::Right(
        view! { <b>{move || shown.text()}</b> {move || key.kind.unit_suffix(shown.value())} },
    )
}
