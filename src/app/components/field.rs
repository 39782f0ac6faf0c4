//! The inputs that edit one setting of the run.

use leptos::prelude::*;
use locksim_model::Duration;
use locksim_params::presets::UserChoice;
use locksim_params::{Key, Keyword, Notice, Params, Query, Value, ValueKind, schema};
use web_sys::{Event, HtmlInputElement, KeyboardEvent};

use crate::app::browser;
use crate::app::context::{use_mode, use_navigator, use_pauser, use_player, use_url};
use crate::app::controllers::navigator::Navigator;
use crate::app::effect::effect;
use crate::app::state::player::PlayerState;
use crate::app::state::url::{Change, UrlState};

/// The amount by which an arrow key changes a duration in seconds.
const ARROW_STEP: Duration = Duration::from_millis(500);

/// A labeled switch.
#[component]
pub fn Switch(
    label: &'static str,
    is_on: Signal<bool>,
    on_change: Callback<bool>,
    #[prop(optional)] is_disabled: Signal<bool>,
    /// The `id` of the element that describes the switch.
    #[prop(optional)]
    described_by: Option<&'static str>,
) -> impl IntoView {
    view! {
        <label class="switch">
            <input type="checkbox" role="switch" data-id=label aria-describedby=described_by checked=is_on.get_untracked() prop:checked=is_on disabled=is_disabled on:change:target=move |event| on_change.run(event.target().checked()) />
            {label}
        </label>
    }
}

/// The frame of a `<select>` within a sentence. It gives a finger a larger target, and sizes the menu
/// by its selected option in browsers without `field-sizing`.
#[component]
pub fn Menu<V: IntoView + 'static>(
    /// The text of the selected option.
    selected: Signal<Option<String>>,
    children: TypedChildren<V>,
) -> impl IntoView {
    view! { <label class="menu" on:click=|event| browser::open_menu_in(&event_target(&event))><span data-label=selected></span>{children.into_inner()()}</label> }
}

/// The value that a field shows for a setting. That of `pause` counts up during a live pause.
#[derive(Clone, Copy)]
pub struct ShownValue {
    key: &'static Key,
    url: UrlState,
    player: PlayerState,
    is_counting: Memo<bool>,
}

impl ShownValue {
    /// Follows a setting of the run in the Leptos context.
    pub fn of(key: &'static Key) -> ShownValue {
        let mode = use_mode();
        let is_counting =
            Memo::new(move |_| key.name == schema::name::PAUSE && mode.get().is_paused());
        ShownValue { key, url: use_url(), player: use_player(), is_counting }
    }

    fn count(self) -> Option<Duration> {
        if !self.is_counting.get() {
            return None;
        }
        let player = self.player.get();
        Some(player.pace()?.pause_at(player.elapsed()?))
    }

    pub fn value(self) -> Value {
        self.count().map_or_else(|| (self.key.get)(&self.url.query()), Value::Duration)
    }

    /// Returns the value without a separate unit.
    pub fn text(self) -> String {
        let text = self.key.kind.display_text(self.value());
        // Otherwise, the sentence would twitch at each whole second.
        let needs_tenths = self.count().is_some() && text.bytes().all(|byte| byte.is_ascii_digit());
        if needs_tenths { text + ".0" } else { text }
    }
}

/// An edit of a [`NumberField`] that the user has not confirmed yet.
#[derive(Clone, Copy)]
struct Draft {
    /// The parameters before the first keystroke.
    before: Params,
    /// Whether the typed text has its own unit, such as "5m".
    has_unit: bool,
}

/// A text field for a number or a duration, with its unit. Each valid value takes effect as it is
/// typed. If the final text is invalid, the field says why and restores the earlier run.
#[component]
pub fn NumberField(
    key: &'static Key,
    /// The accessible name, unless the field is inside a `<label>`.
    #[prop(optional)]
    label: Option<&'static str>,
) -> impl IntoView {
    let url = use_url();
    let navigator = use_navigator();
    let mode = use_mode();
    let shown = ShownValue::of(key);
    let value = move || shown.value();
    let text = move || shown.text();

    let draft = RwSignal::new(None::<Draft>);
    let error = RwSignal::new(None);
    let input = NodeRef::<leptos::html::Input>::new();
    let own_params = StoredValue::new(None);
    // Only a change from elsewhere, such as a drag, may replace what the user has typed.
    effect(move || {
        if shown.is_counting.get() || Some(url.query().params) != own_params.get_value() {
            own_params.set_value(None);
            draft.set(None);
            error.set(None);
            if let Some(input) = input.get() {
                input.set_value(&text());
            }
        }
    });

    let change = Change::Adjustment(key.name);
    let on_input = move |typed: String| {
        let before = draft.get().map_or(url.query().params, |draft| draft.before);
        draft.set(Some(Draft { before, has_unit: typed.contains(char::is_alphabetic) }));
        error.set(None);
        if let Ok(value) = parse_input(&before, key, &typed) {
            // Start from the same run each time, because a prefix such as the 1 of 15 may have
            // displaced another setting.
            navigator.edit(change, |params| {
                *params = before;
                url.apply_choice(params, UserChoice::Value(key, value));
            });
        }
        url.set_has_draft(true);
        own_params.set_value(Some(url.query().params));
    };
    let confirm = move |event: Event| {
        let input = event_target::<HtmlInputElement>(&event);
        let Some(Draft { before, .. }) = draft.try_update(Option::take).flatten() else { return };
        if let Err(message) = parse_input(&before, key, &input.value()) {
            // The stage would scroll to a result, but there is only this message.
            event.stop_propagation();
            navigator.edit(change, |params| *params = before);
            own_params.set_value(Some(url.query().params));
            error.set(Some(format!("{message} Using {}.", key.kind.text_with_unit(value()))));
        }
        url.end_adjustment();
        input.set_value(&text());
    };

    let is_seconds = matches!(key.kind, ValueKind::Seconds(_) | ValueKind::SecondsOr(..));
    let on_key = move |event: KeyboardEvent| {
        let next = match (event.key().as_str(), value().duration()) {
            ("ArrowUp", Some(duration)) if is_seconds => duration + ARROW_STEP,
            ("ArrowDown", Some(duration)) if is_seconds => duration.saturating_sub(ARROW_STEP),
            // A text that ends as it began causes no `change` event.
            ("Enter", _) => return url.set_has_draft(false),
            _ => return,
        };
        event.prevent_default();
        set_key(navigator, change, key, &next.to_string());
    };

    let pauser = use_pauser();
    // Nobody can edit a number while it counts.
    let on_focus = move |_| {
        if shown.is_counting.get_untracked() {
            pauser.cancel();
        }
    };

    let hidden_while_moving = use_player().hidden_while_moving();
    let hidden = move || if shown.is_counting.get() { hidden_while_moving.get() } else { None };
    let unit = move || match draft.get() {
        Some(Draft { has_unit: true, .. }) => "",
        Some(_) if is_seconds => " s",
        Some(_) | None => key.kind.unit_suffix(value()),
    };
    // The sentence has mostly plain numbers, while an option often needs a keyword such as "auto".
    let has_keyword = matches!(key.kind, ValueKind::SecondsOr(..) | ValueKind::IntegerOr(..));
    view! {
        <input
            type="text"
            node_ref=input
            data-id=label
            aria-label=label
            aria-hidden=hidden
            tabindex=move || hidden().map(|_| "-1")
            inputmode=move || if (has_keyword && label.is_none()) || (is_seconds && unit().is_empty()) { "text" } else { "decimal" }
            disabled=move || mode.get().is_asking()
            autocomplete="off"
            size=move || text().len().to_string()
            maxlength="40"
            value=untrack(text)
            on:input:target=move |event| on_input(event.target().value())
            on:change=confirm
            on:blur=move |event| confirm(event.into())
            on:click:target=move |event| browser::select_input_text(&event.target())
            on:focus=on_focus
            on:keydown=on_key
        />
        {unit}
        {move || error.get().map(|text| view! { <span class="field-error" role="alert">{text}</span> })}
    }
}

/// Parses what the user has typed for `key`, or returns a message that says what is allowed.
fn parse_input(params: &Params, key: &Key, text: &str) -> Result<Value, String> {
    let value =
        key.kind.parse_user_input(text).map_err(|error| format!("{}: {error}", key.name))?;
    conflict_message(params, key, value).map_or(Ok(value), Err)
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
