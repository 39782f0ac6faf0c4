//! What readers know about their own lock. These are the settings of the run at the top.

use leptos::either::Either;
use leptos::prelude::*;

use crate::app::shared::page::{Change, Page};
use crate::app::shared::sentence::{Choice, FieldError, Length, Words, checks};
use crate::library::{Field, Library, LibraryId, Unit};
use crate::link::presets::with_service;
use crate::link::{Key, Params, Scenario, schema};
use crate::sim::{ClientId, Renewing, ServiceKind};
use crate::text::library::why_refused;
use crate::text::{receiver_name, service_name};

/// The reader's library or service, its settings, and what it has to survive.
#[component]
pub fn OwnLock(page: Page) -> impl IntoView {
    let library = Memo::new(move |_| page.query.get().params.library());
    let is_pause_work = Memo::new(move |_| page.query.get().params.is_pause_work());
    let label = "Length of my job, in seconds";
    view! {
        <p class="tale">
            "I use " <LibraryOrService page />
            <Show when=move || library.get().is_none()><ServiceSettings page /></Show>
        </p>
        {move || library.get().map(|library| view! { <LibrarySettings page library /> })}
        <Refusal page />
        <p class="tale">
            <Show when=matters(page, &schema::EVERY)>
                "My job is due every "
                <span class="w"><Length page key=&schema::EVERY label="My period, in seconds" />"."</span> " "
            </Show>
            "My work takes "
            <Show
                when=move || !is_pause_work.get()
                fallback=move || view! { <span class="w"><Length page key=&schema::PAUSE label />"."</span> }
            >
                <span class="w"><Length page key=&schema::WORK label />"."</span>
                " " <Choice page key=&schema::SCENARIO label="What my lock must survive" words=troubles /> " "
                <span class="w"><Length page key=&schema::PAUSE label="My longest freeze, outage or delay, in seconds" />"."</span>
            </Show>
            {move || format!(" My {} ", receiver_name(page.query.get().params.workload))}
            <span class="w">"checks " <Choice page key=&schema::STORAGE label="My storage’s check" words=checks /> "."</span>
        </p>
    }
}

fn matters(page: Page, key: &'static Key) -> impl Fn() -> bool {
    move || (key.matters)(&page.query.get().params)
}

fn troubles(params: &Params) -> Words {
    // The limits read the length of most scenarios as that of a freeze.
    let freeze = if params.is_pause_freeze() { params.scenario } else { Scenario::Pause };
    let has_timers = params.workload.is_scheduled() || params.scenario == Scenario::Late;
    let all =
        [(freeze, "My client can freeze for"), (Scenario::Outage, "The service can be away for")];
    let all =
        all.into_iter().chain(has_timers.then_some((Scenario::Late, "A timer can be late by")));
    all.map(|(scenario, words)| (scenario.word(), words.into(), true)).collect()
}

/// The rule by which the library would refuse the settings, for as long as they break it.
#[component]
pub fn Refusal(page: Page) -> impl IntoView {
    let rule = Memo::new(move |_| why_refused(&page.query.get().params.settled()));
    move || {
        rule.get().map(|rule| view! { <p class="notice" role="alert">{rule} " The run keeps your values."</p> })
    }
}

#[component]
fn LibraryOrService(page: Page) -> impl IntoView {
    // ShedLock is in both lists.
    const PREFIX: &str = "library=";
    let chosen = move || {
        let query = page.query.get();
        query
            .params
            .library()
            .map_or(query.params.service.word().into(), |it| [PREFIX, it.id.word()].concat())
    };
    let choose = move |word: String| {
        let mut query = page.query.get_untracked();
        // The defaults of one library must not stay behind as settings of the next lock.
        let before =
            if query.params.library().is_some() { Params::default() } else { query.params };
        let library = word.strip_prefix(PREFIX).and_then(LibraryId::from_word);
        let bare = ServiceKind::from_word(&word).map(|service| with_service(&before, service));
        if let Some(params) = library.map(LibraryId::params).or(bare) {
            query.params = Params { work: query.params.work, ..params }
                .with_work_of_a(query.params.work_of_a());
            page.turn(Change::Step, query);
        }
    };
    let option = move |word: String, name: &'static str| {
        view! { <option value=word.clone() selected=untrack(chosen) == word>{name}</option> }
    };
    view! {
        <select data-id="My service" aria-label="My service or library" prop:value=chosen on:change:target=move |event| choose(event.target().value())>
            <optgroup label="A library">{Library::all().map(|it| option([PREFIX, it.id.word()].concat(), it.name)).collect_view()}</optgroup>
            <optgroup label="A bare service">{ServiceKind::ALL.iter().map(|it| option(it.word().into(), service_name(*it))).collect_view()}</optgroup>
        </select>
    }
}

/// The rest of the first sentence, for a bare service.
#[component]
fn ServiceSettings(page: Page) -> impl IntoView {
    let renewal =
        move || match page.query.get().params.settled().setup().clients[ClientId::A].renewing {
            Renewing::Never => " I do not renew it.",
            Renewing::UntilWrite => " I renew it until I write.",
            Renewing::Always => " I renew it.",
        };
    let pools = |_: &Params| {
        vec![
            ("session", "no pool, or session pooling".into(), true),
            ("transaction", "PgBouncer in transaction mode".into(), true),
        ]
    };
    view! {
        <Show when=matters(page, &schema::LEASE)>
            " with a lease of "
            <span class="w"><Length page key=&schema::LEASE label="My lease, in seconds" />"."</span>
            {renewal}
        </Show>
        <Show when=matters(page, &schema::POOL)>
            " with " <Choice page key=&schema::POOL label="My pool" words=pools /> "."
        </Show>
    }
}

/// The settings of a library, under its own names.
#[component]
fn LibrarySettings(page: Page, library: &'static Library) -> impl IntoView {
    view! {
        <div class="row">{library.fields.iter().map(|field| view! { <LibraryField page field /> }).collect_view()}</div>
        <p class="small">{library.behaviour} " " <a href=library.source>"Source, as of version " {library.version}</a>
            {library.program.is_none().then_some(". We have not run this library.")}</p>
    }
}

#[component]
fn LibraryField(page: Page, field: &'static Field) -> impl IntoView {
    let value = move || field.print(&page.query.get().params);
    let error = FieldError::new(page);
    let enter = move |text: String| match field.enter(&text, &page.query.get_untracked().params) {
        Ok(entered) => page.change(Change::Step, |params| *params = entered),
        Err(message) => error.show(message),
    };
    let control = match field.unit {
        Unit::Choice(all) => Either::Left(view! {
            <select prop:value=value on:change:target=move |event| enter(event.target().value())>
                {all.iter().map(|&(_, name)| view! { <option selected=untrack(value) == name>{name}</option> }).collect_view()}
            </select>
        }),
        _ => Either::Right(view! {
            <input type="text" size="7" autocomplete="off" prop:value=value on:change:target=move |event| {
                enter(event.target().value());
                event.target().set_value(&untrack(value));
            } />
        }),
    };
    view! {
        <label class="opt" hidden=move || !field.applies(&page.query.get().params)>
            <code>{field.name}</code> {control} {field.unit.symbol()}
        </label>
        {error.view()}
    }
}
