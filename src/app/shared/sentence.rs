//! The sentence above the picture. Each bold word is a control.

use leptos::either::Either;
use leptos::prelude::*;

use super::browser;
use super::page::{Change, Page};
use crate::link::presets::{Entry, with_service};
use crate::link::{Key, Params, Query, policies, schema};
use crate::sim::{Policy, ServiceKind, WorkloadKind};
use crate::text::{
    before_length, besides_work, granted, happens, implied, is_on_lease, policy_name,
    receiver_name, service_name, then, why_unavailable, workload_clause, workload_name,
};

/// The sentence above the picture. In another page it is about the lease alone, unless its author lets
/// readers change more.
#[component]
pub fn Sentence(page: Page) -> impl IntoView {
    let is_whole = [&schema::SERVICE, &schema::SCENARIO, &schema::STORAGE];
    match is_whole.iter().any(|key| page.offers(key.name)) {
        true => Either::Left(view! { <Whole page /> }),
        false => Either::Right(view! { <Short page /> }),
    }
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
        move || !has_length() && besides_work(&page.query.get().params).is_empty();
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
            granted(&params),
            if has_stop { "" } else { "." },
            receiver_name(params.workload)
        )
    };
    view! {
        <p class="tale" class:scheduled=move || workload.get().is_scheduled()>
            "With "
            <span class="w"><Choice page key=&schema::SERVICE label="Lock service" words=services />","</span>
            " "
            {move || workload_words(page, workload.get())}
            <span class:w=ends_with_scenario><Scenarios page />{move || ends_with_scenario().then_some(".")}</span>
            <span class="w" hidden=move || !has_length()>
                {move || before_length(&page.query.get().params)}<Length page key=&schema::PAUSE label="For how long, in seconds" />
            </span>
            {move || besides_work(&page.query.get().params)}
            <span hidden=move || !page.query.get().params.profile().has_lease()>
                {before_lease}
                <button class="term" data-id="term" popovertarget="lease-term">"lease"</button>
                {move || if is_on_lease.get() { " of " } else { " is " }}
                <span class="w"><Length page key=&schema::LEASE label="How long the lease lasts, in seconds" /></span>
            </span>
            {after_lease}
            <span class="w">
                "checks " <Choice page key=&schema::STORAGE label="What the storage checks" words=checks /> "."
            </span>
            <span hidden=move || !reads_show()>
                " Clients send their token " <Choice page key=&schema::MARK label="When clients send their token" words=reads /> "."
            </span>
            {move || implied(&page.query.get().params.settled())}
        </p>
        <p id="lease-term" popover class="termbox">
            <b>"Lease: "</b>
            "a lock that ends by itself after some seconds. So nobody waits for ever if its holder crashes."
        </p>
    }
}

fn services(_: &Params) -> Words {
    ServiceKind::ALL.iter().map(|it| (it.word(), service_name(*it).into(), true)).collect()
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

/// What happens, from a list with a group for each workload.
#[component]
fn Scenarios(page: Page) -> impl IntoView {
    let present = Memo::new(move |_| Entry::of(&page.query.get().params));
    let name = move |entry: Entry| happens(entry.scenario, &page.query.get().params);
    if !page.offers(schema::SCENARIO.name) {
        return Either::Left(view! { <b>{move || name(present.get())}</b> });
    }
    let choose = move |word: String| {
        if let Some(entry) = Entry::from_word(&word) {
            page.change(Change::Step, |params| *params = entry.apply(params));
        }
    };
    let option = move |entry: Entry| {
        let is_chosen = move || present.get() == entry;
        view! { <option value=entry.word() selected=is_chosen prop:selected=is_chosen>{name(entry)}</option> }
    };
    let group = move |&workload: &WorkloadKind| {
        let options = move || Entry::group(workload, present.get()).map(option).collect_view();
        view! { <optgroup label=workload_name(workload)>{options}</optgroup> }
    };
    Either::Right(view! {
        <select data-id="What happens" aria-label="What happens" disabled=move || page.question().is_some() on:change:target=move |event| choose(event.target().value())>
            {WorkloadKind::ALL.iter().map(group).collect_view()}
        </select>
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
        let service = ServiceKind::from_word(&word).filter(|_| *key == schema::SERVICE);
        page.change(Change::Step, |params| match service {
            Some(service) => *params = with_service(params, service),
            None => read(key, &word, params),
        });
    };
    let option = move |(word, name, is_possible): (&'static str, String, bool)| {
        view! {
            <option value=word disabled=!is_possible selected=move || chosen() == word>{name}</option>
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
        let half = crate::sim::Duration::from_millis(500);
        let next = if by < 0 { length.saturating_sub(half) } else { length + half };
        page.change(Change::Adjustment(key.name), |params| read(key, &next.to_string(), params));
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
    pub fn enter(self, page: Page, key: &Key, input: &web_sys::HtmlInputElement) {
        let now = || key.kind.shown((key.get)(&page.query.get_untracked()));
        match key.kind.parse_typed(&input.value()) {
            Ok(value) => {
                page.change(Change::Step, |params| read(key, &key.kind.print(value), params))
            }
            Err(why) => self.0.set(Some(format!("{}: {why} It stays at {}.", key.name, now()))),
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

/// Takes a value as a link writes it. One that is not possible changes nothing.
pub fn read(key: &Key, word: &str, params: &mut Params) {
    if let Some(value) = key.kind.parse(word) {
        let mut query = Query { params: *params, ..Query::default() };
        (key.set)(&mut query, value);
        *params = query.params;
    }
}
