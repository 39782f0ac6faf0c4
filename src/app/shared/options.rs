//! The settings that are rarely used.

use leptos::either::{Either, EitherOf3};
use leptos::prelude::*;
use locksim_params::{KEYS, Key, Kind, Query, changed_options, options, schema};
use locksim_view::diagram::Place;
use locksim_view::text::{renewal_meaning, service_name, settings};

use super::page::{Change, Page};
use super::sentence::{self, FieldError};
use crate::app::simulator::sections::check_link;

/// What does not belong to one service, by what a reader asks.
static GROUPS: [(&str, &[&Key]); 4] = [
    (
        "What do the clients do?",
        &[&schema::RENEW, &schema::CHECK, &schema::OBEY, &schema::AGAIN, &schema::WORK],
    ),
    (
        "How do they keep the lock?",
        &[&schema::INTERVAL, &schema::DEADLINE, &schema::HOLD, &schema::UNLOCK, &schema::SHUTDOWN],
    ),
    ("How many clients?", &[&schema::CLIENTS]),
    ("The network", &[&schema::DOWN, &schema::LATENCY, &schema::JITTER, &schema::SEED]),
];

/// Puts everything outside of the sentence back to its usual value.
fn reset(page: Page) {
    let keys: Vec<&Key> = changed_options(&page.query.get_untracked().params).collect();
    page.change(Change::Step, |params| {
        let mut query = Query { params: *params, ..Query::default() };
        keys.iter().for_each(|key| (key.set)(&mut query, key.default()));
        *params = query.params;
    });
}

/// The settings that this run uses.
#[component]
pub fn Options(page: Page) -> impl IntoView {
    // A memo, so that the controls are made again only if the list of settings changes.
    let shown = Memo::new(move |_| {
        let params = page.query.get().params;
        let matters = |key: &&&Key| (key.matters)(&params);
        let groups = GROUPS
            .iter()
            .map(|(name, keys)| (name.to_string(), names(keys.iter().filter(matters))));
        let is_grouped = |key: &&Key| GROUPS.iter().any(|(_, keys)| keys.contains(key));
        let own: Vec<&Key> = options().filter(|key| !is_grouped(key)).collect();
        let own = names(own.iter().filter(matters));
        let own = (service_name(params.service).to_string(), own);
        groups.chain([own]).filter(|(_, keys)| !keys.is_empty()).collect::<Vec<_>>()
    });
    let group = move |(name, keys): (String, Vec<&'static str>)| {
        let keys = KEYS.iter().copied().filter(move |key| keys.contains(&key.name));
        view! {
            <section>
                <h2>{name}</h2>
                {keys.map(|key| view! { <Setting page key /> }).collect_view()}
            </section>
        }
    };
    view! {
        <div class="opts">{move || shown.get().into_iter().map(group).collect_view()}</div>
        <p class="row">
            <button class="txt line" hidden=move || changed_options(&page.query.get().params).next().is_none() on:click=move |_| reset(page)>
                "Back to the usual settings"
            </button>
            {(page.place == Place::Page).then(|| view! {
                <span><a href=move || check_link(&page.query.read().params)>"Check these settings"</a> ", with your own work, freeze and wait."</span>
            })}
        </p>
    }
}

fn names<'a>(keys: impl Iterator<Item = &'a &'static Key>) -> Vec<&'static str> {
    keys.map(|key| key.name).collect()
}

/// One setting, with the control that its values need.
#[component]
pub fn Setting(page: Page, key: &'static Key) -> impl IntoView {
    let name = key.label.unwrap_or(key.name);
    let value = move || key.kind.shown((key.get)(&page.query.get()));
    let class = move || {
        if (key.get)(&page.query.get()) == key.default() { "opt" } else { "opt new" }
    };
    let set = move |word: String| sentence::set(page, Change::Step, key, &word);
    let is_possible = move |word| {
        let mut query = page.query.get();
        key.kind.parse(word).into_iter().for_each(|value| (key.set)(&mut query, value));
        (key.get)(&query.settled()) == (key.get)(&query)
    };
    let error = FieldError::new(page);
    let control = match key.kind {
        Kind::Switch => EitherOf3::A(view! {
            <input
                type="checkbox"
                prop:checked=move || value() == "on"
                on:change:target=move |event| set(if event.target().checked() { "on" } else { "off" }.into())
            />
        }),
        Kind::Choice(words) => {
            let option = move |&word: &&'static str| {
                view! {
                    <option value=word disabled=move || !is_possible(word) selected=move || value() == word>{settings::choice(key.name, word)}</option>
                }
            };
            EitherOf3::B(view! {
                <select prop:value=value on:change:target=move |event| set(event.target().value())>
                    {words.iter().map(option).collect_view()}
                </select>
            })
        }
        _ => EitherOf3::C(view! {
            <input
                type="text"
                inputmode=if matches!(key.kind, Kind::SecondsOr(..) | Kind::IntegerOr(..)) { "text" } else { "decimal" }
                autocomplete="off"
                size="5"
                prop:value=value
                on:change:target=move |event| error.enter(page, key, &event.target())
            />
        }),
    };
    let unit = move || key.kind.unit((key.get)(&page.query.get()));
    // A box stands before its words, anything else after them.
    let words = if matches!(key.kind, Kind::Switch) {
        Either::Left(view! { {control} <span>{name}</span> })
    } else {
        Either::Right(view! { <span>{name}</span> {control} {unit} })
    };
    // The picture does not show what the service's own library does, so say it here.
    let meaning = (key.name == schema::RENEW.name).then_some(move || {
        let meaning = renewal_meaning(&page.query.get().params);
        view! { <p class="small">{meaning}</p> }
    });
    view! { <label class=class>{words}</label> {error.view()} {meaning} }
}
