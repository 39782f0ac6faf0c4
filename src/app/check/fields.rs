//! The checker's input form.

use gloo_timers::callback::Timeout;
use leptos::either::Either;
use leptos::prelude::*;
use locksim_check::text::form::{CheckForm, FormField, Offer, SelectOption, main_requirement};

use super::CheckState;
use crate::app::browser;

/// How long to wait after a keystroke before showing a validation error, in milliseconds.
const ERROR_DELAY_MS: u32 = 900;

/// The field for the most useful requirement, which stands beside the answer.
#[component]
pub fn MainField(check: CheckState) -> impl IntoView {
    let key = Memo::new(move |_| main_requirement(&check.query.read()));
    view! { <div class="main-field">{move || view! { <Field check input=FormField::Requirement(key.get()) /> }}</div> }
}

/// All other form fields, grouped into fieldsets.
#[component]
pub fn Fields(check: CheckState) -> impl IntoView {
    let form = Memo::new(move |_| {
        let query = check.query.get();
        let mut form = CheckForm::of(&query);
        form.requirements
            .retain(|field| *field != FormField::Requirement(main_requirement(&query)));
        form
    });
    let group = move |inputs: fn(CheckForm) -> Vec<FormField>| {
        let key = |input: &FormField| {
            (input.key(), if let FormField::Setting(setting) = input { setting.name() } else { "" })
        };
        view! { <For each=move || inputs(form.get()) key let:input><Field check input /></For> }
    };
    // Expand the advanced settings if any of them is invalid, or is changed and no excerpt shows it.
    let shows_advanced = move || {
        check.load_count.track();
        let query = check.query.get_untracked();
        let errors = check.field_errors.get_untracked();
        let has_text = check.input.read_untracked().found.is_some();
        CheckForm::of(&query).advanced.iter().any(|field| {
            let has_unseen_change = !has_text && field.is_changed(&query);
            has_unseen_change || errors.contains_key(field.key())
        })
    };
    view! {
        <fieldset>
            <legend>{move || if check.has_input.get() { "My lock" } else { "Or enter its settings by hand" }}</legend>
            <Field check input=FormField::Lock />
            <Show when=move || check.has_input.get()>
                {group(|form| form.lock)}
                <details open=shows_advanced><summary>"More settings"</summary>{group(|form| form.advanced)}</details>
            </Show>
        </fieldset>
        <Show when=move || check.has_input.get()>
            <fieldset><legend>"Other requirements"</legend>{group(|form| form.requirements)}</fieldset>
            <fieldset><legend>"What it protects"</legend>{group(|form| form.protection)}</fieldset>
        </Show>
    }
}

/// A form field with its label and validation error.
#[component]
fn Field(check: CheckState, input: FormField) -> impl IntoView {
    let id = ["field-", input.key()].concat();
    let is_typing = RwSignal::new(false);
    let label = move || input.label(&check.query.read());
    let message = move || {
        let error = check.field_errors.read().get(input.key()).cloned()?;
        if is_typing.get() {
            return None;
        }
        Some(error)
    };

    // Clear a field's error when the field is removed, because the user can no longer correct it.
    on_cleanup(move || drop(check.field_errors.try_update(|errors| errors.remove(input.key()))));

    let control = if input.choices(&check.query.get_untracked()).is_empty() {
        Either::Left(view! { <TextInput check input id=id.clone() is_typing /> })
    } else {
        Either::Right(view! { <SelectInput check input id=id.clone() /> })
    };
    view! {
        <div class="field">
            <label for=id.clone()>
                {if input.is_code() { Either::Left(view! { <code translate="no">{label}</code> }) } else { Either::Right(label) }}
                " " <small>{move || input.hint(&check.input.read())}</small>
            </label>
            {control}
            <p class="problem" id=id + "-problem" aria-live="polite">{message}</p>
            <OfferButton check input />
        </div>
    }
}

/// A button that accepts the fallback or the default for an unknown setting, if there is one.
#[component]
pub fn OfferButton(check: CheckState, input: FormField) -> impl IntoView {
    move || {
        let (key, Offer { label, value }) =
            input.setting_key().zip(input.offer(&check.input.read()))?;
        let accept = move |_| {
            let query = check.query.get_untracked().with_value(key, value);
            check.update(check.current_input().edited(query, Some(key)), None);
            // The button disappears, so the focus needs a new place.
            browser::focus(&format!("#field-{}", key.name));
        };
        Some(view! { <button type="button" class="txt offer" on:click=accept>{label}</button> })
    }
}

/// Applies a field's text to the query, or records a validation error.
fn apply_input(check: CheckState, input: FormField, text: &str, is_typed: bool) {
    match input.apply_input(text, &check.query.get_untracked()) {
        Ok(query) if input == FormField::Lock => check.open(&query.print()),
        Ok(query) => {
            check.field_errors.write().remove(input.key());
            let typed_key = if is_typed { Some(input.key()) } else { None };
            check.update(check.current_input().edited(query, input.setting_key()), typed_key);
        }
        Err(error) => drop(check.field_errors.write().insert(input.key(), error)),
    }
}

#[component]
fn SelectInput(check: CheckState, input: FormField, id: String) -> impl IntoView {
    let value = move || input.value(&check.query.read());
    // If the value is unknown or invalid, select nothing, so that any choice fires a change event.
    let is_invalid = move || {
        let is_blank = input.is_unknown(&check.query.read())
            || (input == FormField::Lock && !check.has_input.get());
        is_blank || check.field_errors.read().contains_key(input.key())
    };
    let choices = Memo::new(move |_| input.choices(&check.query.read()));
    let option = move |SelectOption { value: keyword, label }| {
        view! { <option value=keyword.clone() prop:selected=move || !is_invalid() && value() == keyword>{label}</option> }
    };
    view! {
        <select aria-describedby=id.clone() + "-problem" id=id on:change:target=move |event| apply_input(check, input, &event.target().value(), false)>
            <Show when=is_invalid><option disabled selected>"Choose …"</option></Show>
            <For each=move || choices.get() key=|choice| choice.value.clone() children=option />
        </select>
    }
}

#[component]
fn TextInput(
    check: CheckState,
    input: FormField,
    id: String,
    is_typing: RwSignal<bool>,
) -> impl IntoView {
    // The text that the user is typing. The field shows it unchanged until the user confirms a
    // valid value.
    let draft = RwSignal::new(None::<String>);
    Effect::watch(move || check.load_count.track(), move |(), _, _| draft.set(None), false);
    let is_invalid = move || check.field_errors.read().contains_key(input.key());
    let timer = StoredValue::new_local(None);
    let typed = move |text: String| {
        apply_input(check, input, &text, true);
        draft.set(Some(text));
        is_typing.set(true);
        timer.set_value(Some(Timeout::new(ERROR_DELAY_MS, move || is_typing.set(false))));
    };
    let finish = move || {
        is_typing.set(false);
        // If the URL had an invalid value, the field shows the default. Pressing Enter accepts that
        // default and clears the error.
        if draft.read_untracked().is_none() {
            check.field_errors.write().remove(input.key());
        } else if !untrack(is_invalid) {
            draft.set(None);
        }
    };
    let unit = move || input.unit(&check.query.read(), draft.get().as_deref());
    view! {
        <span>
            <input
                type="text"
                aria-describedby=format!("{id}-unit {id}-problem")
                id=id.clone()
                autocomplete="off"
                autocapitalize="off"
                spellcheck="false"
                aria-invalid=move || is_invalid().to_string()
                placeholder=input.placeholder()
                prop:value=move || draft.get().unwrap_or_else(|| input.value(&check.query.read()))
                on:input:target=move |event| typed(event.target().value())
                on:click:target=move |event| if draft.read_untracked().is_none() { browser::select_input_text(&event.target()) }
                on:change=move |_| finish()
                on:keydown=move |event| if event.key() == "Enter" { finish() }
            />
            <span class="unit" id=format!("{id}-unit")>{unit}</span>
        </span>
    }
}
