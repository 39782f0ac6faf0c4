//! The title of one step of the lesson, or of one exercise.

use leptos::prelude::*;

/// A title, with a button that shows the position in a sequence and opens its table of contents.
#[component]
pub fn PageTitle(
    title: Signal<&'static str>,
    /// The label of the button, such as "3 of 22".
    position: Signal<String>,
    /// What the table of contents lists.
    contents_name: &'static str,
    /// The items of that list.
    children: Children,
) -> impl IntoView {
    let list = NodeRef::<leptos::html::Nav>::new();
    view! {
        <div class="page-title">
            <h1 id="title" tabindex="-1">{title}</h1>
            <button class="btn menu-button" data-id="contents" popovertarget="contents" title=contents_name>{position}</button>
        </div>
        <nav id="contents" popover aria-label=contents_name node_ref=list on:click=move |_| drop(list.get().map(|list| list.hide_popover()))>
            <ol class="contents">{children()}</ol>
        </nav>
    }
}
