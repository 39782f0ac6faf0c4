//! The sentence above the picture. Each bold word is a control.

use leptos::either::{Either, EitherOf3};
use leptos::prelude::*;
use locksim_model::{Policy, ServiceKind, WorkloadKind};
use locksim_params::presets::Pick;
use locksim_params::{Key, Notice, Params, Query, Scenario, Value, policies, schema};
use locksim_view::text::{
    after_scenario, before_length, besides_work, circumstances, granted, is_on_lease, policy_name,
    premise, receiver_name, scenario_choice, service_name, then, why_unavailable, workload_clause,
    workload_name,
};

use super::browser;
use super::page::{Change, Page};

/// The sentence above the picture. In another page it is about the lease alone, unless its author lets
/// readers change more.
#[component]
pub fn Sentence(page: Page) -> impl IntoView {
    let is_whole = [&schema::SERVICE, &schema::SCENARIO, &schema::STORAGE];
    let is_whole = is_whole.iter().any(|key| page.offers(key.name));
    move || match page.is_veiled.get() {
        true => EitherOf3::A(view! { <p class="tale">{move || page.sentence()}</p> }),
        false if is_whole => EitherOf3::B(view! { <Whole page /> }),
        false => EitherOf3::C(view! { <Short page /> }),
    }
}

/// The choice of a workload, and what its clients do.
#[component]
pub fn Premise(page: Page) -> impl IntoView {
    view! {
        <p class="intro">
            <Choice page key=&schema::WORKLOAD label="What the lock is for" words=workloads />
            " "
            {move || premise(&page.query.get().params.settled())}
        </p>
    }
}

/// The end of the sentence: all that is not as usual, so that no setting is at work unseen.
#[component]
fn Circumstances(page: Page) -> impl IntoView {
    view! { <small>{move || circumstances(&page.query.get().params)}</small> }
}

/// A has a lease of 5 s, and freezes for 8 s.
#[component]
fn Short(page: Page) -> impl IntoView {
    let has_length = move || (schema::PAUSE.matters)(&page.query.get().params);
    let then = move || {
        let params = page.query.get().params;
        then(params.scenario, &params)
    };
    view! {
        <p class="tale">
            <span class="roomy">"Client "</span>
            {move || if page.query.get().params.profile().has_lease() { "A has a lease of " } else { "A has the lock" }}
            <span class="w" hidden=move || !page.query.get().params.profile().has_lease()><Length page key=&schema::LEASE label="How long the lease lasts, in seconds" /></span>
            {then}
            <span class="w" hidden=move || !has_length()>
                {move || before_length(&page.query.get().params)}<Length page key=&schema::PAUSE label="For how long, in seconds" />
            </span>
            {move || besides_work(&page.query.get().params) + "."}
            <Circumstances page />
        </p>
    }
}

/// With a lock service, something happens to A on a lease. The storage checks something.
#[component]
fn Whole(page: Page) -> impl IntoView {
    let has_length = move || (schema::PAUSE.matters)(&page.query.get().params);
    let reads_show = move || {
        let params = page.query.get().params;
        params.fence_reads && (schema::MARK.matters)(&params)
    };
    let workload = Memo::new(move |_| page.query.get().params.workload);
    // A line can break after a list, so the full stop has to be tied to it.
    let is_on_lease = Memo::new(move |_| is_on_lease(&page.query.get().params));
    let ends_with_scenario =
        move || !has_length() && after_scenario(&page.query.get().params).is_empty();
    let before_lease = move || match is_on_lease.get() {
        true => " on a ",
        false if ends_with_scenario() => " The ",
        false => ". The ",
    };
    let after_lease = move || {
        let params = page.query.get().params.settled();
        let has_stop = ends_with_scenario() && !params.profile().has_lease();
        format!(
            "{}{} The {} ",
            if params.lease.finite().is_none() && params.profile().has_lease() {
                " (it never ends)".into()
            } else {
                granted(&params)
            },
            if has_stop { "" } else { "." },
            receiver_name(params.workload)
        )
    };
    view! {
        <p class="tale">
            "With "
            <span class="w"><Choice page key=&schema::SERVICE label="Lock service" words=services />","</span>
            " "
            {move || workload_words(page, workload.get())}
            <span class:w=ends_with_scenario><Choice page key=&schema::SCENARIO label="What happens" words=scenarios />{move || ends_with_scenario().then_some(".")}</span>
            <span class="w" hidden=move || !has_length()>
                {move || before_length(&page.query.get().params)}<Length page key=&schema::PAUSE label="For how long, in seconds" />
            </span>
            {move || after_scenario(&page.query.get().params)}
            <span hidden=move || !page.query.get().params.profile().has_lease()>
                {before_lease}
                {move || if is_on_lease.get() { "lease of " } else { "lease is " }}
                <span class="w"><Length page key=&schema::LEASE label="How long the lease lasts, in seconds" /></span>
            </span>
            {after_lease}
            <span class="w">
                "checks " <Choice page key=&schema::STORAGE label="What the storage checks" words=checks /> "."
            </span>
            <span hidden=move || !reads_show()>
                " Clients send their token " <Choice page key=&schema::MARK label="When clients send their token" words=reads /> "."
            </span>
            <Circumstances page />
        </p>
    }
}

fn services(_: &Params) -> Words {
    ServiceKind::ALL.iter().map(|it| (it.word(), service_name(*it).into(), true)).collect()
}

fn workloads(_: &Params) -> Words {
    WorkloadKind::ALL.iter().map(|it| (it.word(), workload_name(*it).into(), true)).collect()
}

/// The scenarios of the workload. That of the run is always among them.
fn scenarios(params: &Params) -> Words {
    let offered = Scenario::of(params.workload);
    let own = Some(&params.scenario).filter(|it| !offered.contains(it));
    offered.iter().chain(own).map(|&it| (it.word(), scenario_choice(it, params), true)).collect()
}

/// What the clients do, unless it is one update.
fn workload_words(page: Page, workload: WorkloadKind) -> impl IntoView {
    let clause = workload_clause(workload)?;
    Some(match workload.is_scheduled() {
        true => Either::Left(view! {
            {clause}
            <span class="w"><Length page key=&schema::EVERY label="How often the job is due, in seconds" />","</span>
            " and "
        }),
        false => Either::Right(format!("{clause}, and ")),
    })
}

fn reads(_: &Params) -> Words {
    vec![("on", "with reads too".into(), true), ("off", "only with writes".into(), true)]
}

/// What the storage can check.
pub fn checks(params: &Params) -> Words {
    let check = |&policy: &Policy| {
        let is_possible = params.allows(policy) || why_unavailable(policy, params).is_none();
        let none = format!(" ({} has none)", service_name(params.service));
        let name = policy_name(policy).to_string() + if is_possible { "" } else { &none };
        (policy.word(), name, is_possible)
    };
    policies(params.workload).iter().map(check).collect()
}

/// The words that one can choose from: how a link writes them, how the sentence does, and whether
/// they are possible now.
pub type Words = Vec<(&'static str, String, bool)>;

/// A word of the sentence that is chosen from a list.
#[component]
pub fn Choice(
    page: Page,
    key: &'static Key,
    label: &'static str,
    words: fn(&Params) -> Words,
) -> impl IntoView {
    let chosen = move || key.kind.print((key.get)(&page.query.get().settled())).to_string();
    let choose = move |word: String| {
        let pick = match key.name {
            schema::name::SERVICE => ServiceKind::from_word(&word).map(Pick::Service),
            schema::name::WORKLOAD => WorkloadKind::from_word(&word).map(Pick::Workload),
            schema::name::SCENARIO => Scenario::from_word(&word).map(Pick::Scenario),
            _ => key.kind.parse(&word).map(|value| Pick::Value(key, value)),
        };
        if let Some(pick) = pick {
            page.pick(Change::Step, pick);
        }
    };
    let option = move |(word, name, is_possible): (&'static str, String, bool)| {
        view! {
            <option value=word disabled=!is_possible selected=move || chosen() == word prop:selected=move || chosen() == word>{name}</option>
        }
    };
    let words = move || words(&page.query.get().params).into_iter();
    if !page.offers(key.name) {
        let name = move || words().find(|word| chosen() == word.0).map(|word| word.1);
        return Either::Left(view! { <b>{name}</b> });
    }
    Either::Right(view! {
        <select disabled=move || page.question().is_some() data-id=label aria-label=label prop:value=chosen on:change:target=move |event| choose(event.target().value())>
            {move || words().map(option).collect_view()}
        </select>
    })
}

/// A length in the sentence, in seconds.
#[component]
pub fn Length(page: Page, key: &'static Key, label: &'static str) -> impl IntoView {
    let printed = move || key.kind.shown((key.get)(&page.query.get()));
    let unit = move || key.kind.unit((key.get)(&page.query.get()));
    let step = move |by: i32| {
        let now = page.query.get_untracked();
        let length = (key.get)(&now).length().unwrap_or_default();
        let half = locksim_model::Duration::from_millis(500);
        let next = if by < 0 { length.saturating_sub(half) } else { length + half };
        set(page, Change::Adjustment(key.name), key, &next.to_string());
    };
    if !page.offers(key.name) {
        return Either::Left(view! { <b>{printed}</b> {unit} });
    }
    let error = FieldError::new(page);
    Either::Right(view! {
        <input
            type="text"
            data-id=label
            inputmode=move || if unit().is_empty() { "text" } else { "decimal" }
            disabled=move || page.question().is_some()
            autocomplete="off"
            size="1"
            aria-label=label
            prop:value=printed
            value=printed
            on:change:target=move |event| error.enter(page, key, &event.target())
            on:click:target=move |event| browser::select_number(&event.target())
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

/// What is wrong with the last entry in a field, until the run changes.
#[derive(Clone, Copy)]
pub struct FieldError(RwSignal<Option<String>>);

impl FieldError {
    pub fn new(page: Page) -> FieldError {
        let error = RwSignal::new(None);
        Effect::watch(move || page.query.track(), move |(), _, _| error.set(None), false);
        FieldError(error)
    }

    /// Takes what was typed. What is not possible is explained, and changes nothing.
    pub fn enter(self, page: Page, key: &'static Key, input: &web_sys::HtmlInputElement) {
        let now = || key.kind.shown((key.get)(&page.query.get_untracked()));
        let params = page.query.get_untracked().params;
        let typed =
            key.kind.parse_typed(&input.value()).map_err(|why| format!("{}: {why}", key.name));
        match typed.and_then(|value| why_senseless(&params, key, value).map_or(Ok(value), Err)) {
            Ok(value) => page.pick(Change::Step, Pick::Value(key, value)),
            Err(why) => self.0.set(Some(format!("{why} It stays at {}.", now()))),
        }
        input.set_value(&now());
    }

    /// The message, to stand right after the field.
    pub fn view(self) -> impl IntoView {
        move || {
            self.0.get().map(|text| view! { <span class="field-error" role="alert">{text}</span> })
        }
    }
}

/// Why a value does not go with the other settings of a run, if it does not.
fn why_senseless(params: &Params, key: &Key, value: Value) -> Option<String> {
    let link = [&Query::from(*params).print(), "&", key.name, "=", &key.kind.print(value)].concat();
    Query::parse(&link).1.into_iter().find_map(|notice| match notice {
        Notice::Senseless { conflict, .. } if conflict.word() == key.name => Some(notice.mistake()),
        _ => None,
    })
}

/// Sets a key to a value as a link writes it. One that is not possible changes nothing.
pub fn set(page: Page, change: Change, key: &'static Key, word: &str) {
    if let Some(value) = key.kind.parse(word) {
        page.pick(change, Pick::Value(key, value));
    }
}
