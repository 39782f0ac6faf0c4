//! Which lock should I use?

use leptos::prelude::*;

use super::live::Live;
use crate::app::shared::clipboard::copy;
use crate::app::shared::page::Page;
use crate::link::Query;
use crate::text::chooser::{Have, Stake, Store, Syntax, System, choose, highlight, timeout};

/// Three choices, and what we recommend then. The lock service is that of the run above, until a
/// reader chooses another.
#[component]
pub fn Choose(page: Page) -> impl IntoView {
    let usual = System::default();
    let service = Memo::new(move |_| page.query.with(|query| query.params.service));
    let above = Have::of(service.get_untracked()).unwrap_or(usual.have);
    let target = Memo::new(move |_| Store::of(page.query.read().params.workload));
    let system = RwSignal::new(System { have: above, target: target.get_untracked(), ..usual });
    Effect::watch(move || target.get(), move |&target, _, _| system.write().target = target, false);
    let lease = Memo::new(move |_| timeout(system.get().have, &page.query.read().params));
    let advice = Memo::new(move |_| choose(system.get(), lease.get()));
    Effect::watch(
        move || service.get(),
        move |&service, _, _| {
            let is_shown = advice.get_untracked().run.is_some_and(|run| run.service == service);
            if let Some(have) = Have::of(service).filter(|_| !is_shown) {
                system.update(|system| system.have = have);
            }
        },
        false,
    );
    let has_no_lock = move || advice.read().run.is_none();
    let run = Signal::derive(move || Query {
        params: advice.read().run.unwrap_or_default(),
        ..Query::default()
    });
    let question = move || {
        let query = advice.read().lease_question(&page.query.read().params)?;
        Some(["?", &query.print()].concat())
    };
    let says = RwSignal::new(String::new());
    let harm = Stake::ALL.iter().map(|it| (it.word(), it.says())).collect::<Options>();
    let have = Have::ALL.iter().map(|it| (it.word(), it.says())).collect::<Options>();
    let target = Store::ALL.iter().map(|it| (it.word(), it.says())).collect::<Options>();
    let set = move |set: fn(&mut System, &str)| {
        move |word: String| system.update(|system| set(system, &word))
    };
    let set_harm = set(|system, word| system.harm = Stake::from_word(word).unwrap_or(system.harm));
    let set_have = set(|system, word| system.have = Have::from_word(word).unwrap_or(system.have));
    let set_target =
        set(|system, word| system.target = Store::from_word(word).unwrap_or(system.target));
    view! {
        <p class="tale">
            "If two clients work at once, "
            <Pick name="harm" label="What happens if two work at once" words=harm now=move || system.get().harm.word() set=set_harm />
            ". I run " <Pick name="have" label="What I run" words=have now=move || system.get().have.word() set=set_have /> "."
            <span hidden=move || system.get().harm == Stake::Time>
                " I write to "
                <Pick name="target" label="Where I write" words=target now=move || system.get().target.word() set=set_target />
                "."
            </span>
        </p>
        <p class="say-it" aria-live="polite">{move || advice.get().says}</p>
        <p>
            {move || advice.get().why} " "
            <a href=question hidden=move || question().is_none()>"How long should its lease be?"</a>
        </p>
        <div class:halves=move || !has_no_lock()>
            <Show when=move || !has_no_lock()><figure class="live"><Live run /></figure></Show>
            <div>
                {move || advice.read().warning(&page.query.read().params).map(|it| view! { <p class="notice">{it}</p> })}
                <div class="snippet" hidden=move || advice.read().code.is_empty()>
                    <pre class="code" tabindex="0">{move || highlighted(&advice.read().code)}</pre>
                    <button class="txt line" data-id="copy" on:click=move |_| copy(advice.get_untracked().code, says)>"Copy"</button>
                </div>
                <p class="small">{move || advice.get().note} " " <span role="status">{says}</span></p>
            </div>
        </div>
    }
}

/// What can be chosen: the word for it, and how the sentence says it.
type Options = Vec<(&'static str, &'static str)>;

/// A word of the sentence.
#[component]
fn Pick(
    name: &'static str,
    label: &'static str,
    words: Options,
    now: impl Fn() -> &'static str + Copy + Send + Sync + 'static,
    set: impl Fn(String) + 'static,
) -> impl IntoView {
    let option = move |(word, says): (&'static str, &'static str)| {
        view! { <option value=word selected=move || now() == word>{says}</option> }
    };
    view! {
        <select name=name data-id=name aria-label=label on:change:target=move |event| set(event.target().value())>
            {words.into_iter().map(option).collect_view()}
        </select>
    }
}

fn highlighted(code: &str) -> impl IntoView + use<> {
    let spans = highlight(code).into_iter();
    spans
        .map(|(syntax, text)| view! { <span class=syntax.map(Syntax::word)>{text}</span> })
        .collect_view()
}
