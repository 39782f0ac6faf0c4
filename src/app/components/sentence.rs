//! The editable sentence above the timeline, in which each bold word is a control.

use leptos::either::{Either, EitherOf3};
use leptos::prelude::*;
use locksim_model::{ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::presets::UserChoice;
use locksim_params::{
    Key, Keyword, Notice, Params, Query, Resolved, Scenario, Value, schema,
    supported_storage_checks,
};
use locksim_view::text::{
    describe_non_defaults, describe_non_defaults_beside_code, duration_preposition,
    duration_suffix, granted_lease_suffix, receiver_name, scenario_option_label, scenario_suffix,
    service_name, short_scenario_suffix, storage_check_name, unsupported_reason, workload_clause,
    workload_name,
};

use crate::app::browser;
use crate::app::context::{use_navigator, use_quiz, use_run, use_url};
use crate::app::controllers::navigator::Navigator;
use crate::app::state::url::{Change, UrlState};

/// The sentence that describes the run. An embedded figure uses [`ShortSentence`], unless its
/// author lets users change the service, scenario or storage check.
#[component]
pub fn Sentence() -> impl IntoView {
    let (url, run) = (use_url(), use_run());
    let is_full = [&schema::SERVICE, &schema::SCENARIO, &schema::STORAGE];
    let is_full = is_full.iter().any(|key| url.offers(key.name));
    move || match url.is_client_view() {
        true => EitherOf3::A(view! { <p class="sentence">{move || run.sentence()}</p> }),
        false if is_full => EitherOf3::B(view! { <FullSentence /> }),
        false => EitherOf3::C(view! { <ShortSentence /> }),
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
    let text = move || match url.query().shows_map() {
        true => describe_non_defaults_beside_code(&url.run()),
        false => describe_non_defaults(&url.run()),
    };
    view! { <small>{text}</small> }
}

/// The short version of the sentence, in which only the lease and pause durations are editable.
#[component]
fn ShortSentence() -> impl IntoView {
    let url = use_url();
    let has_duration = move || (schema::PAUSE.is_relevant)(&url.query().params);
    let suffix = move || {
        let run = url.run();
        short_scenario_suffix(run.params().scenario, &run)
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
            {move || duration_suffix(&url.run()) + "."}
            <OtherSettings />
        </p>
    }
}

/// The full version of the sentence, with controls for the service, scenario, durations and storage
/// check.
#[component]
fn FullSentence() -> impl IntoView {
    let url = use_url();
    let has_duration = move || (schema::PAUSE.is_relevant)(&url.query().params);
    let fences_reads = move || {
        let params = url.query().params;
        params.fence_reads && (schema::FENCE_READS.is_relevant)(&params)
    };
    let workload = Memo::new(move |_| url.run().setup().workload.kind());
    // If the scenario's `<select>` ends the sentence, keep the final "." in the same span.
    // Otherwise, it could wrap onto a line of its own.
    let ends_with_scenario = move || !has_duration() && scenario_suffix(&url.run()).is_empty();
    let before_lease =
        move || if ends_with_scenario() { " The lease is " } else { ". The lease is " };
    let after_lease = move || {
        let setup = *url.run().setup();
        let has_period = ends_with_scenario() && !setup.profile().has_lease();
        format!(
            "{}{} The {} ",
            if setup.profile().has_lease() && !setup.profile().expires() {
                " (it never expires)".into()
            } else {
                granted_lease_suffix(&setup)
            },
            if has_period { "" } else { "." },
            receiver_name(setup.workload.kind())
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
            {move || scenario_suffix(&url.run())}
            <span hidden=move || !url.run().setup().profile().has_lease()>
                {before_lease}
                <span class="w"><DurationInput key=&schema::LEASE label="Lease duration in seconds" /></span>
            </span>
            {after_lease}
            <span class="w">
                "checks " <InlineSelect key=&schema::STORAGE label="Storage check" options=policy_options /> "."
            </span>
            <span hidden=move || !fences_reads()>
                " Clients send their token " <InlineSelect key=&schema::FENCE_READS label="When clients send their token" options=fence_reads_options /> "."
            </span>
            <OtherSettings />
        </p>
    }
}

fn service_options(_: &Resolved) -> SelectOptions {
    ServiceKind::ALL.iter().map(|it| (it.keyword(), service_name(*it).into(), true)).collect()
}

fn workload_options(_: &Resolved) -> SelectOptions {
    WorkloadKind::ALL.iter().map(|it| (it.keyword(), workload_name(*it).into(), true)).collect()
}

/// Returns the workload's scenarios, always including the current one.
fn scenario_options(run: &Resolved) -> SelectOptions {
    let params = run.params();
    let offered = Scenario::for_workload(params.workload);
    let own = Some(&params.scenario).filter(|it| !offered.contains(it));
    offered
        .iter()
        .chain(own)
        .map(|&it| (it.keyword(), scenario_option_label(it, run), true))
        .collect()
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

fn fence_reads_options(_: &Resolved) -> SelectOptions {
    vec![("on", "with reads too".into(), true), ("off", "only with writes".into(), true)]
}

/// Returns the `<select>` options for the storage checks that apply to the workload.
fn policy_options(run: &Resolved) -> SelectOptions {
    let params = run.params();
    let check = |&policy: &StorageCheckKind| {
        let is_possible =
            params.supports_storage_check(policy) || unsupported_reason(policy, params).is_none();
        let none = format!(" ({} has none)", service_name(params.service));
        let name = storage_check_name(policy).to_string() + if is_possible { "" } else { &none };
        (policy.keyword(), name, is_possible)
    };
    supported_storage_checks(params.workload).iter().map(check).collect()
}

/// The options of a `<select>`. Each has a URL value, a label, and a flag that is true if the
/// option is enabled.
type SelectOptions = Vec<(&'static str, String, bool)>;

/// A `<select>` for a setting in the sentence. If the setting is not editable, it renders as plain
/// text.
#[component]
fn InlineSelect(
    key: &'static Key,
    label: &'static str,
    options: fn(&Resolved) -> SelectOptions,
) -> impl IntoView {
    let (url, quiz, navigator) = (use_url(), use_quiz(), use_navigator());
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
    let option = move |(keyword, name, is_possible): (&'static str, String, bool)| {
        view! {
            <option value=keyword disabled=!is_possible selected=move || chosen() == keyword prop:selected=move || chosen() == keyword>{name}</option>
        }
    };
    let options = move || options(&url.run()).into_iter();
    if !url.offers(key.name) {
        let name = move || options().find(|it| chosen() == it.0).map(|it| it.1);
        return Either::Left(view! { <b>{name}</b> });
    }
    Either::Right(view! {
        <select disabled=move || quiz.open_question().is_some() data-id=label aria-label=label prop:value=chosen on:change:target=move |event| choose(event.target().value())>
            {move || options().map(option).collect_view()}
        </select>
    })
}

/// An input for a duration in the sentence, in seconds. If the setting is not editable, it renders
/// as plain text.
#[component]
fn DurationInput(key: &'static Key, label: &'static str) -> impl IntoView {
    let (url, quiz, navigator) = (use_url(), use_quiz(), use_navigator());
    let printed = move || key.kind.display_text((key.get)(&url.query()));
    let unit = move || key.kind.unit_suffix((key.get)(&url.query()));
    let step = move |by: i32| {
        let current = url.query_untracked();
        let duration = (key.get)(&current).duration().unwrap_or_default();
        let half = locksim_model::Duration::from_millis(500);
        let next = if by < 0 { duration.saturating_sub(half) } else { duration + half };
        set_key(navigator, Change::Adjustment(key.name), key, &next.to_string());
    };
    if !url.offers(key.name) {
        return Either::Left(view! { <b>{printed}</b> {unit} });
    }
    let error = FieldError::new();
    Either::Right(view! {
        <input
            type="text"
            data-id=label
            inputmode=move || if unit().is_empty() { "text" } else { "decimal" }
            disabled=move || quiz.open_question().is_some()
            autocomplete="off"
            size="1"
            aria-label=label
            prop:value=printed
            value=printed
            on:change:target=move |event| error.apply_input(key, &event.target())
            on:click:target=move |event| browser::select_input_text(&event.target())
            on:keydown=move |event| {
                let by = match event.key().as_str() {
                    "ArrowUp" => 1,
                    "ArrowDown" => -1,
                    _ => return,
                };
                event.prevent_default();
                step(by);
            }
        />
        {unit}
        {error.view()}
    })
}

/// The validation error of a text field, which is cleared when the query changes.
#[derive(Clone, Copy)]
pub struct FieldError {
    message: RwSignal<Option<String>>,
    url: UrlState,
    navigator: Navigator,
}

impl FieldError {
    pub fn new() -> FieldError {
        let (url, message) = (use_url(), RwSignal::new(None));
        Effect::watch(move || url.track(), move |(), _, _| message.set(None), false);
        FieldError { message, url, navigator: use_navigator() }
    }

    /// Applies the input's value. An invalid value sets the error and leaves the query unchanged.
    pub fn apply_input(self, key: &'static Key, input: &web_sys::HtmlInputElement) {
        let FieldError { message, url, navigator } = self;
        let current = || key.kind.display_text((key.get)(&url.query_untracked()));
        let params = url.query_untracked().params;
        let typed = key
            .kind
            .parse_user_input(&input.value())
            .map_err(|error| format!("{}: {error}", key.name));
        match typed.and_then(|value| conflict_message(&params, key, value).map_or(Ok(value), Err)) {
            Ok(value) => navigator.pick(Change::Step, UserChoice::Value(key, value)),
            Err(error) => message.set(Some(format!("{error} Using {}.", current()))),
        }
        input.set_value(&current());
    }

    /// Renders the error message. Place it directly after the field.
    pub fn view(self) -> impl IntoView {
        move || {
            self.message
                .get()
                .map(|text| view! { <span class="field-error" role="alert">{text}</span> })
        }
    }
}

/// Returns an error message if the value conflicts with the other parameters.
fn conflict_message(params: &Params, key: &Key, value: Value) -> Option<String> {
    let query_string =
        [&Query::from(*params).print(), "&", key.name, "=", &key.kind.print(value)].concat();
    Query::parse(&query_string).1.into_iter().find_map(|notice| match notice {
        Notice::ConflictingValue { conflict, .. } if conflict.keyword() == key.name => {
            Some(notice.message())
        }
        _ => None,
    })
}

/// Parses `text` as the value of a URL parameter and applies it. Invalid values are ignored.
pub fn set_key(navigator: Navigator, change: Change, key: &'static Key, text: &str) {
    if let Some(value) = key.kind.parse(text) {
        navigator.pick(change, UserChoice::Value(key, value));
    }
}
