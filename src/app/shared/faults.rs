//! The panel that adds and changes faults.

mod lanes;
mod search;

use lanes::InPicture;
use leptos::prelude::*;
use locksim_analysis::editor::{
    FaultTimes, Sentence, Word, beginnings, next_fault, reworded, sentence, victims,
};
use locksim_model::{Duration, Extent, Fault, Node, Time};
use locksim_params::{Bounds, Kind, Params, Value, faults, ranges};
use locksim_view::text::editor::{beginning_name, victim_name, what_happens};
use search::Search;

use super::browser;
use super::page::{Change, Page, Panel};

/// What the sentences and the picture have in common.
#[derive(Clone, Copy)]
pub struct Editor {
    /// The page.
    pub page: Page,
    /// The run and its faults.
    pub times: Memo<FaultTimes>,
    /// What is wrong with what was typed.
    complaints: RwSignal<Vec<String>>,
}

impl Editor {
    fn show(self, change: Change, params: Params) {
        self.complaints.set(Vec::new());
        self.page.change(change, |now| *now = params);
    }

    /// Makes a word of a fault another one.
    pub fn reword(self, change: Change, place: usize, word: Word) {
        self.show(change, self.times.with_untracked(|times| reworded(times, place, word)));
    }

    /// Adds a fault, if there is room for it.
    pub fn add(self, fault: Fault) {
        if let Some(params) = self.times.with_untracked(|times| times.with(fault)) {
            self.show(Change::Step, params);
        }
    }

    /// One of the faults in words.
    pub fn sentence(self, place: usize) -> Option<Sentence> {
        self.times.with(|times| sentence(times, place))
    }
}

/// What goes wrong, with a control for each word of it.
#[component]
pub fn Faults(
    page: Page,
    /// Which faults an exercise allows, and how many.
    #[prop(optional)]
    bounds: Option<Bounds>,
) -> impl IntoView {
    let limited = move |times: FaultTimes| match bounds {
        Some(Bounds { max_faults, kinds, .. }) => {
            times.limited(max_faults.into(), |kind| kinds.contains(kind))
        }
        None => times,
    };
    let times = Memo::new(move |before: Option<&FaultTimes>| match before {
        Some(before) if page.panel.get() != Some(Panel::Faults) => before.clone(),
        Some(_) | None => limited(FaultTimes::of(page.query.get().params.settled())),
    });
    // Faults are shown in the whole picture.
    Effect::new(move || {
        if page.panel.get() == Some(Panel::Faults) {
            page.player.show_whole_run();
        }
    });
    let complaints = RwSignal::new(Vec::new());
    let editor = Editor { page, times, complaints };
    let count = Memo::new(move |_| times.with(|times| times.faults().count()));
    let is_full = move || times.with(|times| times.with(next_fault(times)).is_none());
    // The button may be gone after that.
    let add = move |_| {
        editor.add(times.with_untracked(next_fault));
        request_animation_frame(|| browser::focus(".faults li:nth-last-child(2) select"));
    };
    view! {
        <h2>"What goes wrong"</h2>
        <ul class="faults">
            <For each=move || 0..count.get() key=|&place| place let:place>
                <Row editor place />
            </For>
            <li hidden=move || { count.get() > 0 }>"Nothing goes wrong yet."</li>
        </ul>
        <ul class="complaints" role="alert" hidden=move || complaints.with(Vec::is_empty)>
            {move || complaints.get().into_iter().map(|says| view! { <li>{says}</li> }).collect_view()}
        </ul>
        <p class="row" hidden=move || bounds.is_some() && is_full()>
            <button class="btn" disabled=is_full on:click=add>
                "Add a fault"
            </button>
            <span class="small">"Or press a lane in the picture. Drag a fault or its ends to change it."</span>
        </p>
        {bounds.is_none().then(|| view! { <Search page /> <AsText editor /> })}
        <InPicture editor count />
    }
}

/// One fault as a sentence.
#[component]
fn Row(editor: Editor, place: usize) -> impl IntoView {
    let Editor { page, times, .. } = editor;
    let said = Memo::new(move |_| editor.sentence(place));
    let who = move || said.get().map(|said| said.who);
    let all = move || times.with(victims);
    let names = move || {
        times.with(|times| {
            all().into_iter().map(|who| victim_name(who, times.params())).collect::<Vec<String>>()
        })
    };
    let choose_who = move |chosen: usize| {
        if let Some(&who) = all().get(chosen) {
            editor.reword(Change::Step, place, Word::Who(who));
        }
    };
    let happens = move || match who() {
        Some(who) => times.with(|times| what_happens(who, times)),
        None => Vec::new(),
    };
    let lengths = move || match said.get() {
        Some(Sentence { extent: Extent::By(_), .. }) => ranges::JUMP,
        Some(_) | None => ranges::FAULT,
    };
    let length = move || said.get().and_then(|said| said.extent.amount());
    let joint = move || match said.get().map(|said| said.extent) {
        Some(Extent::For(_)) => " for ",
        Some(Extent::By(_)) => " by ",
        Some(Extent::Instant | Extent::Forever) | None => "",
    };
    // A fault can come too late for the one to whom it happens.
    let late = move || {
        let (Sentence { who, at, .. }, scene) = (said.get()?, page.scene.get());
        let (done, name) = match who {
            Node::Client(client) => {
                (scene.run.clients.get(client.index())?.over, client.to_string())
            }
            Node::Server(_) | Node::Storage => (scene.run.end, "Everybody".into()),
        };
        let is_late = at.is_none_or(|at| at > done);
        is_late.then(|| format!(" {name} is done by then, so this changes nothing."))
    };
    let remove = move |_| {
        editor.show(Change::Step, times.with_untracked(|times| times.without(place)));
    };
    view! {
        <li>
            <span>
                <Choice
                    label="Who"
                    words=Signal::derive(names)
                    chosen=Signal::derive(move || {
                        all().iter().position(|&one| Some(one) == who()).unwrap_or_default()
                    })
                    choose=choose_who
                />
                " "
                <Choice
                    label="What happens"
                    words=Signal::derive(happens)
                    chosen=Signal::derive(move || said.get().map_or(0, |said| said.what))
                    choose=move |what| editor.reword(Change::Step, place, Word::What(what))
                />
                " " <Beginning editor place said />
                {joint}
                <span hidden=move || length().is_none()>
                    <Seconds
                        editor
                        label="How long, in seconds"
                        value=Signal::derive(length)
                        range=move || lengths().into_inner()
                        enter=move |length| editor.reword(Change::Step, place, Word::Length(length))
                    />
                </span> "."
                <small>{late}</small>
            </span>
            <button class="out" aria-label="Remove this fault" on:click=remove>"×"</button>
        </li>
    }
}

/// When a fault begins: at a time, or at a point of a client's job.
#[component]
fn Beginning(editor: Editor, place: usize, said: Memo<Option<Sentence>>) -> impl IntoView {
    let all = move || editor.times.with(|times| beginnings(times, place));
    let chosen = Signal::derive(move || {
        let anchor = said.get().and_then(|said| said.anchor);
        all().iter().position(|it| it.map(|(_, other)| other) == anchor).unwrap_or_default()
    });
    let words = Signal::derive(move || all().into_iter().map(beginning_name).collect());
    let choose = move |index: usize| {
        if let Some(beginning) = all().get(index) {
            editor.reword(Change::Step, place, Word::Anchor(beginning.map(|(_, anchor)| anchor)));
        }
    };
    view! {
        <Choice label="When it begins" words chosen choose />
        <span hidden=move || chosen.get() != 0>
            " "
            <Seconds
                editor
                label="When, in seconds"
                value=Signal::derive(move || said.get()?.at.map(|at| at.since(Time::ZERO)))
                range=|| (Duration::ZERO, ranges::LATEST.since(Time::ZERO))
                enter=move |at| editor.reword(Change::Step, place, Word::At(Time::ZERO + at))
            />
        </span>
    }
}

/// A word that is chosen from a list, by its place in it.
#[component]
fn Choice(
    label: &'static str,
    words: Signal<Vec<String>>,
    chosen: Signal<usize>,
    choose: impl Fn(usize) + 'static,
) -> impl IntoView {
    let option = move |(place, word): (usize, String)| {
        view! { <option value=place.to_string() selected=move || chosen.get() == place>{word}</option> }
    };
    let options = Memo::new(move |_| words.get());
    view! {
        <select
            aria-label=label
            prop:value=move || chosen.get().to_string()
            on:change:target=move |event| {
                if let Ok(place) = event.target().value().parse() {
                    choose(place);
                }
            }
        >
            {move || options.get().into_iter().enumerate().map(option).collect_view()}
        </select>
    }
}

/// A time or a length, in seconds.
#[component]
fn Seconds(
    editor: Editor,
    label: &'static str,
    /// Nothing, if there is none.
    value: Signal<Option<Duration>>,
    /// The least and the greatest value that is possible.
    range: impl Fn() -> (Duration, Duration) + 'static,
    enter: impl Fn(Duration) + 'static,
) -> impl IntoView {
    let printed = move || {
        value
            .get()
            .map(|it| Kind::Seconds(ranges::FAULT).shown(Value::Length(it)))
            .unwrap_or_default()
    };
    let unit =
        move || Kind::Seconds(ranges::FAULT).unit(Value::Length(value.get().unwrap_or_default()));
    let change = move |input: web_sys::HtmlInputElement| {
        let (least, most) = range();
        match Kind::Seconds(least..=most).parse_typed(&input.value()) {
            Ok(value) => value.length().into_iter().for_each(&enter),
            Err(why) => editor
                .complaints
                .set(vec![format!("{label}: {why} It stays at {}.", untrack(printed))]),
        }
        input.set_value(&untrack(printed));
    };
    view! {
        <input
            type="text"
            inputmode="decimal"
            autocomplete="off"
            size="3"
            aria-label=label
            prop:value=printed
            on:change:target=move |event| change(event.target())
        />
        {unit}
    }
}

/// All faults as a link writes them.
#[component]
fn AsText(editor: Editor) -> impl IntoView {
    let Editor { times, complaints, .. } = editor;
    let printed = move || times.with(|times| faults::print(&times.params().as_custom().faults));
    let enter = move |text: String| {
        let entries: Vec<&str> =
            text.split([',', ' ', '\n']).filter(|entry| !entry.is_empty()).collect();
        let params = times.with_untracked(|times| times.params().as_custom());
        match faults::read(&entries.join(","), &params) {
            Ok(faults) => editor.show(Change::Step, Params { faults, ..params }),
            Err(wrong) => complaints.set(wrong),
        }
    };
    view! {
        <details>
            <summary>"As text"</summary>
            <textarea
                rows="3"
                spellcheck="false"
                autocapitalize="off"
                aria-label="All faults, with commas between"
                prop:value=printed
                on:change:target=move |event| enter(event.target().value())
            ></textarea>
            <p class="small">"Each is written as in "<code>{faults::allowed()}</code>"."</p>
        </details>
    }
}
