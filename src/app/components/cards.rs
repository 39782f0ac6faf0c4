//! The cards of the state view, which show the lock, the clients' copies and the file at the playhead.

use leptos::either::Either;
use leptos::prelude::*;
use locksim_analysis::snapshot::Belief;
use locksim_model::{ClientId, StorageCheckKind, Time};
use locksim_params::Participant;
use locksim_view::cards::{
    Cards, ClientCard, Connection, ConnectionState, Emphasis, Flights, FlyingCopy, Line, LineState,
    Meter, OptionalParts, Phrase, Pose, ProcessState, ServerTile, Sheet, StorageCard,
};

use crate::app::browser;
use crate::app::context::{use_cards, use_mode, use_player, use_run, use_timeline};

/// The styles come with the chunk, so that the first download does without them.
const STYLES: &str = include_str!("../../../style/components/cards.css");

/// The state view, which is empty while it is closed or its run is being simulated.
#[component]
pub fn StateView() -> impl IntoView {
    let run = use_run();
    let mode = use_mode();
    let timeline = use_timeline();
    use_cards().mark_loaded();

    let is_shown =
        Memo::new(move |_| mode.get().shows_cards() && (!run.is_pending() || timeline.is_live()));
    view! { <style>{STYLES}</style> {move || is_shown.get().then(Board)} }
}

/// All cards. Each has a memo of its own, so that a frame usually updates only the meter.
#[component]
fn Board() -> impl IntoView {
    let run = use_run();
    let timeline = use_timeline();

    let now = Memo::new(move |_| Some(timeline.frame().playhead.as_ref()?.now));
    let player = use_player();
    let is_acting = Memo::new(move |_| player.get().is_acting());
    let parts = Memo::new(move |previous: Option<&OptionalParts>| match previous {
        Some(previous) if is_acting.get() => *previous,
        Some(_) | None => OptionalParts::of(&run.scene().run),
    });
    let cards = Memo::new(move |_| {
        Cards::at(&run.scene().run, now.get().unwrap_or(Time::NEVER.into()), parts.get())
    });
    let count = Memo::new(move |_| cards.read().clients.len());
    let client = move |id: ClientId| {
        let card = Memo::new(move |_| cards.read().clients.get(id.index()).cloned());
        move || card.get().map(|card| view! { <Client id card /> })
    };
    let state = use_cards();
    let storage = Memo::new(move |_| cards.read().storage.clone());
    let has_check = move || run.scene().run.setup().check.kind() != StorageCheckKind::Unchecked;
    view! {
        <div class="cards" data-clients=move || count.get().to_string() data-checked=has_check>
            <div class="card-contents" aria-hidden=player.hidden_while_moving()>
                <LockService cards />
                {move || ClientId::first(count.get()).map(client).collect_view()}
                {move || view! { <Storage card=storage.get() /> }}
            </div>
            {move || state.overlay()}
            <FlyingCopies />
        </div>
    }
}

/// The card of the lock service.
#[component]
fn LockService(cards: Memo<Cards>) -> impl IntoView {
    let service = Memo::new(move |_| cards.read().lock.service.clone());
    let tiles = Memo::new(move |_| cards.read().lock.tiles.clone());
    let tile = |ServerTile { owner, past_owners, content, label }| {
        let shade = |owner: ClientId| view! { <i data-client=owner.to_string()></i> };
        let shades = if past_owners.is_empty() {
            None
        } else {
            let shades = past_owners.into_iter().map(shade).collect_view();
            Some(view! { <div class="past-keys">{shades}</div> })
        };
        view! { <li data-client=owner.map(|owner| owner.to_string())>{shades}{label.map(phrase)}{phrase(content)}</li> }
    };
    view! {
        <div class="card lock-card">
            <div class="card-title">{title(Participant::Service, "Lock service".into())}{move || phrase(service.get())}</div>
            <ol class="tiles" aria-label="Servers">{move || tiles.get().into_iter().map(tile).collect_view()}</ol>
            <LeaseMeter meter=Memo::new(move |_| cards.read().lock.meter.clone()) />
        </div>
    }
}

/// The holder and the countdown, above the bar that drains.
#[component]
fn LeaseMeter(meter: Memo<Meter>) -> impl IntoView {
    view! {
        <div class="meter" data-client=move || meter.read().holder.map(|holder| holder.to_string())>
            <p><b>{move || meter.get().label}</b> " " <span>{move || meter.get().countdown}</span></p>
            <div class="meter-bar" style=move || format!("--left: calc({}% / 10)", meter.read().permille)></div>
        </div>
    }
}

/// A client's card, with its connections to the lock service and to storage.
#[component]
fn Client(id: ClientId, card: ClientCard) -> impl IntoView {
    let ClientCard { condition, belief, headline, status, clock, copy, to_service, to_storage } =
        card;
    let condition = match condition {
        ProcessState::Running => None,
        ProcessState::Stalled => Some("stalled"),
        ProcessState::Stopped => Some("stopped"),
    };
    let mark = if belief == Some(Belief::WronglyHolds) {
        Some(view! { <b class="false-belief">"wrong"</b> })
    } else {
        None
    };
    let belief = belief.map(|belief| match belief {
        Belief::Holds => "holds",
        Belief::WronglyHolds => "wrong",
        Belief::HasLost => "lost",
    });
    // Sentences use the letter, so it stays before the author's name.
    let name = name_of(Participant::Client(id));
    let title = move || match name() {
        Some(name) => {
            view! { <h2 class="named">{format!("{id}: ")}<bdi>{name}</bdi></h2> }.into_any()
        }
        None => view! { <h2><span>"Client "</span>{id.to_string()}</h2> }.into_any(),
    };
    view! {
        <div class="client-column" data-client=id.to_string()>
            <div class="card client-card" data-condition=condition data-belief=belief>
                <div class="card-title">{title}{mark}</div>
                <div class="client-words">{phrase(headline)}{phrase(status)}</div>
                {clock.map(|clock| view! { <div class="client-clock">{phrase(clock)}</div> })}
                <div class="sheet-slot">{copy.map(|sheet| view! { <SheetView sheet /> })}</div>
            </div>
            {[to_service, to_storage].map(connection)}
        </div>
    }
}

/// The card of storage.
#[component]
fn Storage(card: StorageCard) -> impl IntoView {
    view! {
        <div class="card storage-card">
            <div>{title(Participant::Storage, card.role)}{card.memory.map(phrase)}</div>
            <SheetView sheet=card.file />
            {phrase(card.rule)}
        </div>
    }
}

/// The copies that travel. They stay in the air when playback stops only where the timeline's message does.
#[component]
fn FlyingCopies() -> impl IntoView {
    let run = use_run();
    let timeline = use_timeline();
    let player = use_player();

    let pace = Memo::new(move |_| player.get().pace().cloned());
    let flights = Memo::new(move |_| {
        let scene = run.scene();
        let axis = timeline.axis();
        let pace = pace.get();
        Flights::new(&scene.run, &|at| match &pace {
            Some(live) => live.ms_to_reach(at),
            None => scene.story().ms_to_reach(at, &axis),
        })
    });
    let copies = Memo::new(move |_| {
        let player = player.get();
        let frame = timeline.frame();
        let is_moving = player.is_moving() || frame.playhead.as_ref()?.message.is_some();
        if !is_moving || player.introduction().is_some() {
            return None;
        }
        let elapsed = player.elapsed()?;
        let copies = flights.read().at(elapsed);
        if copies.is_empty() || browser::prefers_reduced_motion() { None } else { Some(copies) }
    });

    let copy = |FlyingCopy { client, sheet, pose: Pose { across, down, size } }| {
        let style = format!(
            "--column: {}; --across: {across}; --down: {down}; --size: {size}",
            client.index()
        );
        view! { <div class="flying" aria-hidden="true" style=style><SheetView sheet /></div> }
    };
    move || copies.get().into_iter().flatten().map(copy).collect_view()
}

/// The file, a copy of it, an email or the inbox.
#[component]
fn SheetView(sheet: Sheet) -> impl IntoView {
    let Sheet { title, stamp, lines } = sheet;
    let letter =
        |writer: ClientId| view! { <b data-client=writer.to_string()>{writer.to_string()}</b> " " };
    let line = move |Line { writer, text, state }| {
        let class = if state == LineState::Intact { None } else { Some("wrong-line") };
        let text = match state {
            LineState::Lost => Either::Left(view! { <s>{text}</s>" lost" }),
            LineState::Intact | LineState::Wrong => Either::Right(text),
        };
        view! { <li class=class>{writer.map(letter)}{text}</li> }
    };
    view! {
        <div class="sheet">
            <div class="sheet-title">{phrase(title)}<span>{stamp}</span></div>
            <ul>{lines.into_iter().map(line).collect_view()}</ul>
        </div>
    }
}

/// Returns a function that gives the author's name for a participant.
fn name_of(participant: Participant) -> impl Fn() -> Option<String> + Copy + Send {
    let run = use_run();
    move || run.scene().names.get(participant).map(String::from)
}

/// The title of a card, which is the author's name or else the `role`.
fn title(participant: Participant, role: String) -> impl IntoView {
    let name = name_of(participant);
    view! { <h2 class=move || name().map(|_| "named")><bdi>{move || name().unwrap_or_else(|| role.clone())}</bdi></h2> }
}

fn connection(Connection { state, label }: Connection) -> impl IntoView {
    let state = match state {
        ConnectionState::Idle => None,
        ConnectionState::Holding => Some("holding"),
        ConnectionState::Delayed => Some("delayed"),
        ConnectionState::Broken => Some("broken"),
    };
    view! { <div class="connection" data-state=state>{(!label.is_empty()).then(|| view! { <span>{label}</span> })}</div> }
}

fn phrase(Phrase { text, emphasis }: Phrase) -> impl IntoView {
    let emphasis = match emphasis {
        Emphasis::Quiet => "quiet",
        Emphasis::Strong => "strong",
        Emphasis::Alert => "alert",
        Emphasis::Safe => "safe",
    };
    view! { <p data-emphasis=emphasis>{text}</p> }
}
