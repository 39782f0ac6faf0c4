//! The panel with the less common settings.

use leptos::either::{Either, EitherOf3};
use leptos::prelude::*;
use locksim_params::library::LibraryId;
use locksim_params::presets::UserChoice;
use locksim_params::{CONNECTION_KEYS, Key, Keyword, ValueKind, changed_options, options, schema};
use locksim_view::diagram::Placement;
use locksim_view::embed::inline_settings;
use locksim_view::text::{renewal_description, service_name, settings};

use crate::app::components::field::{NumberField, set_key};
use crate::app::context::{use_navigator, use_url};
use crate::app::controllers::navigator::Navigator;
use crate::app::state::url::{Change, UrlState};

/// The settings that are not specific to a service, grouped under headings.
static GROUPS: [(&str, &[&Key]); 6] = [
    ("Storage", &[&schema::STORAGE, &schema::FENCE_READS]),
    (
        "Client behavior",
        &[&schema::RENEW, &schema::CHECK, &schema::ABORT, &schema::RETRY_WORK, &schema::WORK],
    ),
    (
        "Renewal and release",
        &[&schema::INTERVAL, &schema::DEADLINE, &schema::HOLD, &schema::UNLOCK, &schema::SHUTDOWN],
    ),
    ("Contention", &[&schema::CLIENTS]),
    ("Network", &[&schema::OUTAGE_MODE, &schema::LATENCY, &schema::JITTER, &schema::SEED]),
    ("Connection", &CONNECTION_KEYS),
];

/// Resets the options to their defaults. The storage check stays, because it is a main setting.
fn reset(url: UrlState, navigator: Navigator) {
    let keys: Vec<&Key> = changed_options(url.query_untracked().run()).collect();
    navigator.edit(Change::Step, |params| {
        for key in &keys {
            params.set(key, key.default_value());
        }
    });
}

/// The options panel, which shows only the settings that affect the current run.
#[component]
pub fn Options() -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();

    let is_grouped = |key: &&Key| GROUPS.iter().any(|(_, keys)| keys.contains(key));
    let controls = url.query_untracked().view.controls;
    let group = move |name: Signal<&'static str>, mut keys: Vec<&'static Key>| {
        keys.retain(|key| url.offers(key.name) || !controls.is_locked(key.name));
        view! { <section><h3>{name}</h3><Settings keys /></section> }
    };
    let service = Signal::derive(move || service_name(url.query().params.service));
    view! {
        {(url.place() == Placement::Page).then(LibraryMenu)}
        <div class="opts">
            {GROUPS.map(|(name, keys)| group(Signal::stored(name), keys.into()))}
            {group(service, options().filter(|key| !is_grouped(key)).collect())}
        </div>
        <p class="row">
            <button class="txt" hidden=move || url.place() != Placement::Page || changed_options(&url.run()).next().is_none() on:click=move |_| reset(url, navigator)>
                "Reset to defaults"
            </button>
            {(url.place() == Placement::Page).then(|| view! {
                <span><a href=move || url.checker_url()>"Check these settings"</a> " against your own work duration, pause tolerance and failover time."</span>
            })}
        </p>
    }
}

/// The menu of client libraries, each of which brings its service and its defaults.
#[component]
fn LibraryMenu() -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();

    let chosen = move || url.run().params().library.map_or("", LibraryId::keyword);
    let choose = move |keyword: String| {
        navigator.pick(Change::Step, UserChoice::Library(LibraryId::from_keyword(&keyword)));
    };
    let libraries = LibraryId::ALL.iter().map(|library| (library.keyword(), library.spec().name));
    let option = move |(keyword, name): (&'static str, &'static str)| {
        view! { <option value=keyword selected=move || chosen() == keyword>{name}</option> }
    };
    view! {
        <label class="opt">
            <span>"Client library"</span>
            <select prop:value=chosen on:change:target=move |event| choose(event.target().value())>
                {[("", "none")].into_iter().chain(libraries).map(option).collect_view()}
            </select>
        </label>
    }
}

/// The settings that the author of a figure offers, if it has no Options panel.
#[component]
pub fn InlineSettings() -> impl IntoView {
    view! { <Settings keys=inline_settings(&use_url().query_untracked()) /> }
}

/// A control for each of `keys` that affects the current run. Each appears and disappears on its
/// own, so that typing in one field never recreates it.
#[component]
pub fn Settings(keys: Vec<&'static Key>) -> impl IntoView {
    let url = use_url();
    let setting = move |key: &'static Key| {
        let is_relevant = Memo::new(move |_| (key.is_relevant)(url.run().params()));
        move || is_relevant.get().then(|| view! { <Setting key /> })
    };
    keys.into_iter().map(setting).collect_view()
}

/// A labeled control for one setting.
#[component]
fn Setting(key: &'static Key) -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();

    let name = key.label.unwrap_or(key.name);
    let value = move || key.kind.display_text(url.run().params().get(key));
    let class = move || {
        if url.run().params().get(key) == key.default_value() { "opt" } else { "opt changed" }
    };
    let set = move |keyword: String| set_key(navigator, Change::Step, key, &keyword);
    let is_possible = move |keyword| {
        let mut params = url.query().params;
        if let Some(value) = key.kind.parse(keyword) {
            params.set(key, value);
        }
        params.resolve().params().get(key) == params.get(key)
    };

    let control = match key.kind {
        ValueKind::Switch => EitherOf3::A(view! {
            <input
                type="checkbox"
                prop:checked=move || value() == "on"
                on:change:target=move |event| set(if event.target().checked() { "on" } else { "off" }.into())
            />
        }),
        ValueKind::Choice(keywords) => {
            let option = move |&keyword: &&'static str| {
                view! {
                    <option value=keyword disabled=move || !is_possible(keyword) selected=move || value() == keyword>{settings::choice_label(key.name, keyword)}</option>
                }
            };
            EitherOf3::B(view! {
                <select prop:value=value on:change:target=move |event| set(event.target().value())>
                    {keywords.iter().map(option).collect_view()}
                </select>
            })
        }
        _ => EitherOf3::C(view! { <NumberField key /> }),
    };
    // A checkbox precedes its label, while other controls follow it.
    let content = if matches!(key.kind, ValueKind::Switch) {
        Either::Left(view! { {control} <span>{name}</span> })
    } else {
        Either::Right(view! { <span>{name}</span> <span class="value">{control}</span> })
    };

    // The timeline does not show how the service's client library renews, so explain it here.
    let description = if key.name == schema::RENEW.name {
        Some(move || {
            let description = renewal_description(&url.run());
            view! { <p class="small">{description}</p> }
        })
    } else {
        None
    };
    view! { <label class=class>{content}</label> {description} }
}
