//! A small figure that plays a run beside a text.

use leptos::prelude::*;
use locksim_params::Query;
use locksim_view::diagram::{Place, Story};

use crate::app::shared::caption::PlayButton;
use crate::app::shared::page::Page;
use crate::app::shared::stage::Stage;

/// A run, told in a sentence and shown in a small picture.
#[component]
pub fn Live(
    /// Which run, as a link has it.
    #[prop(into)]
    run: Signal<Query>,
    /// Whether the end of another run is played as soon as it is shown.
    #[prop(optional)]
    plays: bool,
) -> impl IntoView {
    let page = Page::new(&run.get_untracked().print(), Place::Beside);
    Effect::new(move |has_shown: Option<()>| {
        let run = run.get();
        page.player.show_whole_run();
        page.query.set(run);
        if plays && has_shown.is_some() {
            page.play(Story::decisive);
        }
    });
    let link = move || ["?", &page.query.get().print()].concat();

    view! {
        <p class="told">{move || page.sentence()} " " <a href=link>"Show above"</a></p>
        <Stage page />
        <div class="strip" class:bad=move || page.tells_harm()>
            <PlayButton page />
            <p class="cap" aria-live="polite">{move || page.caption()}</p>
        </div>
    }
}
