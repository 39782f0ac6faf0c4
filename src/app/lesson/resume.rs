//! Remembers where the reader left the lesson.

use leptos::prelude::*;
use locksim_view::course::LessonPosition;

use super::controller::{Lesson, step_url};
use crate::app::browser::storage;

/// The key in local storage for the ID of the step.
const KEY: &str = "step";

/// A link to the step at which an earlier visit ended, if this one starts at the first step.
#[component]
pub fn ResumeLink(lesson: Lesson) -> impl IntoView {
    let offer = RwSignal::new(None::<LessonPosition>);
    Effect::new(move |previous: Option<()>| {
        let position = lesson.position();
        let first = LessonPosition::default();
        if position == first && previous.is_none() {
            let id = storage::get(KEY);
            offer.set(first.path().skip(1).find(|other| Some(other.step().id) == id.as_deref()));
            return;
        }

        offer.set(None);
        // The extra chapters have no number to continue at.
        if position.chapter_number().is_some() {
            storage::set(KEY, position.step().id);
        }
    });

    move || {
        let position = offer.get()?;
        let text = format!("Continue at step {}: {}", position.number(), position.step().title);
        Some(view! { <p class="resume"><a href=step_url(position)>{text}</a></p> })
    }
}
