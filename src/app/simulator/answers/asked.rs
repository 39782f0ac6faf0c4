//! Keeps the details of a question in the link.

use leptos::prelude::*;

use crate::app::shared::page::Page;
use crate::link::{Ask, Details};

/// A question with its details.
pub struct LinkedDetails<D: 'static> {
    /// What is asked, as it was set last.
    pub details: RwSignal<D>,
    /// What the link asks for and cannot have.
    wrong: RwSignal<Option<String>>,
    page: Page,
}

impl<D> Clone for LinkedDetails<D> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<D> Copy for LinkedDetails<D> {}

impl<D: Details + Send + Sync> LinkedDetails<D> {
    /// The question as the link has it, now and whenever that changes.
    pub fn new(page: Page, is_open: Memo<bool>) -> Self {
        let asked = LinkedDetails {
            details: RwSignal::new(D::default()),
            wrong: RwSignal::new(None),
            page,
        };
        let link = Memo::new(move |_| {
            page.query.with(|query| query.view.ask.filter(|ask| ask.inquiry == D::INQUIRY))
        });
        asked.hear(link.get_untracked());
        Effect::new(move |_| asked.hear(link.get()));
        // A link that is copied leads to what is open.
        Effect::new(move |was_open: Option<bool>| {
            let is_open = is_open.get();
            match (is_open, link.get_untracked()) {
                (true, None) => asked.ask(asked.details.get_untracked()),
                (false, Some(_)) if was_open == Some(true) => page.set_view(|view| view.ask = None),
                _ => {}
            }
            is_open
        });
        asked
    }

    /// Asks what a link asks.
    fn hear(self, link: Option<Ask>) {
        let (details, wrong) = match link.map(|ask| ask.read()) {
            None => (None, None),
            Some(Ok(details)) => (Some(details), None),
            Some(Err(why)) => (Some(D::default()), Some(why)),
        };
        if let Some(details) = details.filter(|details| *details != self.details.get_untracked()) {
            self.details.set(details);
        }
        self.wrong.set(wrong);
    }

    /// Asks something else, and has the link say so.
    pub fn ask(self, details: D) {
        self.details.set(details);
        self.page.set_view(|view| view.ask = Ask::about(&details));
    }

    /// What is wrong with the link.
    pub fn complaint(self) -> impl IntoView {
        let wrong = self.wrong;
        move || wrong.get().map(|why| view! { <p class="notice" role="alert">{why}</p> })
    }
}
