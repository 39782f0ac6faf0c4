//! The fields for a run's heading and names.

use leptos::prelude::*;
use locksim_params::{Heading, Name, Participant, ViewOptions};
use locksim_view::text::participants;

use crate::app::context::use_url;
use crate::app::effect::effect;

/// A field for the heading, and one for each participant of the run.
#[component]
pub fn LabelFields() -> impl IntoView {
    let url = use_url();
    let run = Memo::new(move |_| url.run());

    let fields = move || {
        let setup = *run.get().setup();
        let set_heading = |view: ViewOptions, text: &str| {
            Some(ViewOptions { heading: Heading::new(text)?, ..view })
        };
        let rule = format!("A heading has up to {} characters.", Heading::MAX_LEN);
        let mut fields = vec![text_field("Heading".into(), None, rule, Box::new(set_heading))];

        for (participant, role) in participants(&setup) {
            let set_name = move |view: ViewOptions, text: &str| {
                Some(ViewOptions { names: view.names.with(participant, text)?, ..view })
            };
            let rule = format!("A name has up to {} characters, and no comma.", Name::MAX_LEN);
            fields.push(text_field(role, Some(participant), rule, Box::new(set_name)));
        }
        fields
    };
    view! { <details class="labels"><summary>"Heading and names"</summary><div>{fields}</div></details> }
}

/// Returns the display options with a text, or `None` if that is invalid.
type Setter = Box<dyn Fn(ViewOptions, &str) -> Option<ViewOptions> + Send>;

/// A field for the name of `participant`, or else for the heading. It applies each valid text at once,
/// and otherwise states its `rule`.
fn text_field(
    label: String,
    participant: Option<Participant>,
    rule: String,
    set: Setter,
) -> AnyView {
    let url = use_url();
    let is_invalid = RwSignal::new(false);
    let stored = Memo::new(move |_| {
        let view = url.query().view;
        let text = participant.map_or(view.heading.get(), |named| view.names.get(named));
        text.unwrap_or_default().to_string()
    });
    let input = NodeRef::<leptos::html::Input>::new();
    // An imported file changes the text too. What is being typed keeps its trailing space.
    effect(move || {
        let text = stored.get();
        if let Some(input) = input.get()
            && input.matches(":focus") != Ok(true)
        {
            input.set_value(&text);
            is_invalid.set(false);
        }
    });
    let apply = move |text: &str| {
        let changed = set(url.query_untracked().view, text);
        is_invalid.set(changed.is_none());
        url.update_view(|view| *view = changed.unwrap_or(*view));
    };
    view! {
        <div>
            <label>
                {label}
                <input
                    type="text"
                    dir="auto"
                    autocomplete="off"
                    autocapitalize="off"
                    node_ref=input
                    aria-invalid=move || is_invalid.get().then_some("true")
                    on:input:target=move |event| apply(&event.target().value())
                />
            </label>
            {move || is_invalid.get().then(|| view! { <p class="field-error" role="alert">{rule.clone()}</p> })}
        </div>
    }
    .into_any()
}
