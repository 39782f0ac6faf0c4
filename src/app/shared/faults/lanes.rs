//! Adds and drags faults in the picture.

use leptos::portal::Portal;
use leptos::prelude::*;
use locksim_analysis::editor::{Sentence, Word, pressed};
use locksim_model::{Duration, Extent, Node, ServerId, Time};
use locksim_params::{ranges, schema};
use locksim_view::diagram::{Lane, Picture, nearest, slide};
use locksim_view::text::editor::{press_hint, victim_name, what_happens};
use locksim_view::text::seconds;

use super::Editor;
use crate::app::shared::browser;
use crate::app::shared::page::{Change, Page, Panel};

/// The steps in which faults are moved in the picture.
const STEP: Duration = Duration::from_millis(100);

/// The lanes, which can be pressed where a fault should begin, and the ends of the faults.
#[component]
pub fn InPicture(editor: Editor, count: Memo<usize>) -> impl IntoView {
    let Editor { page, times, .. } = editor;
    // Where the pointer is, and what a press there adds.
    let hint = RwSignal::new(None::<(f64, f64, String)>);
    let is_shown = Memo::new(move |_| {
        page.panel.get() == Some(Panel::Faults) && page.player.now.get().after.is_none()
    });
    let lanes = Memo::new(move |_| {
        let clients = times.with(|times| times.params().setup().client_ids().collect::<Vec<_>>());
        let clients = clients.into_iter().map(Node::Client);
        clients.chain([Node::Server(ServerId::FIRST)]).collect::<Vec<Node>>()
    });
    let stage = browser::stage()?;
    let ends = move || (0..count.get()).flat_map(|place| [(place, false), (place, true)]);
    Some(view! {
        <Portal mount=stage>
            <div hidden=move || !is_shown.get()>
                <For each=move || lanes.get() key=|&who| who let:who>
                    <Spot editor who hint />
                </For>
                <For each=move || 0..count.get() key=|&place| place let:place>
                    <Middle editor place />
                </For>
                <For each=ends key=|&end| end let((place, is_end))>
                    <End editor place is_end />
                </For>
                {move || hint.get().map(|(x, y, says)| {
                    view! { <div class="ghost" style=format!("left: {x}px; top: {y}px")>{says}</div> }
                })}
            </div>
        </Portal>
    })
}

/// The lane of a client, or that of the lock service.
fn lane(page: Page, who: Node) -> Option<Lane> {
    let sight = page.sight.get();
    match who {
        Node::Client(client) => sight.picture.lanes.clients.get(client.index()).copied(),
        Node::Server(_) => Some(sight.picture.lanes.lock),
        Node::Storage => None,
    }
}

/// How far the pointer is from the left edge of the picture, in pixels.
fn pointer_x(event: &web_sys::MouseEvent) -> f64 {
    f64::from(event.client_x())
        - browser::stage().map_or(0.0, |stage| stage.get_bounding_client_rect().left())
}

/// The moment at a place in the picture.
fn time_at(page: Page, x: f64) -> Time {
    let at = page.axis.get_untracked().time(x - page.sight.get_untracked().picture.left);
    Time::ZERO + tenth(at.since(Time::ZERO))
}

/// Where a moment is in the picture. What is later than the picture stands at its edge, so that it can be
/// pulled back.
fn x(picture: &Picture, at: Time) -> f64 {
    let axis = &picture.axis;
    picture.left + axis.x(at.min(axis.end())).min(axis.width())
}

/// A drag of a fault or of one of its ends. All that it does is one change.
#[derive(Clone, Copy)]
struct Drag {
    page: Page,
    /// Where the pointer is, while it is down.
    pointer: StoredValue<Option<f64>>,
    /// Whether the axis grows from frame to frame.
    is_growing: StoredValue<bool>,
}

impl Drag {
    fn new(page: Page) -> Drag {
        Drag { page, pointer: StoredValue::new(None), is_growing: StoredValue::new(false) }
    }

    fn begin(self, event: &web_sys::PointerEvent) {
        browser::capture_pointer(event);
        self.page.adjusted.set_value(None);
        self.page.held_axis.set(Some(self.page.axis.get_untracked().as_ref().clone()));
        self.pointer.set_value(Some(pointer_x(event)));
    }

    /// Tells `follow` the moment below the pointer.
    fn go_on(self, event: &web_sys::PointerEvent, follow: impl Fn(Time) + 'static) {
        if self.pointer.get_value().is_none() {
            return;
        }
        self.pointer.set_value(Some(pointer_x(event)));
        follow(time_at(self.page, pointer_x(event)));
        if !self.is_growing.get_value() {
            self.grow(follow);
        }
    }

    /// Gives more time room in each frame, for as long as the pointer is at the right edge.
    fn grow(self, follow: impl Fn(Time) + 'static) {
        let pointer = self.pointer.try_get_value().flatten();
        let grown = pointer.and_then(|x| {
            self.page
                .axis
                .get_untracked()
                .grown_for(x - self.page.sight.get_untracked().picture.left)
        });
        self.is_growing.try_set_value(grown.is_some());
        if let Some((x, axis)) = pointer.zip(grown) {
            self.page.held_axis.set(Some(axis));
            follow(time_at(self.page, x));
            request_animation_frame(move || self.grow(follow));
        }
    }

    fn end(self) {
        self.pointer.set_value(None);
        self.page.held_axis.set(None);
    }
}

fn tenth(time: Duration) -> Duration {
    nearest(time, STEP, &ranges::FAULT)
}

/// A lane that can be pressed where a fault should begin. Keys have the button below the picture.
#[component]
fn Spot(editor: Editor, who: Node, hint: RwSignal<Option<(f64, f64, String)>>) -> impl IntoView {
    let Editor { page, times, .. } = editor;
    let style = move || {
        let (sight, lane) = (page.sight.get(), lane(page, who));
        let (left, width) = (sight.picture.left, sight.picture.axis.width());
        let Lane { top, height } = lane.unwrap_or(Lane { top: 0.0, height: 0.0 });
        format!("left: {left}px; width: {width}px; top: {top}px; height: {height}px")
    };
    let added = move |at| times.with_untracked(|times| pressed(times, who, at));
    let point = move |event: web_sys::PointerEvent| {
        let x = pointer_x(&event);
        let at = time_at(page, x);
        let says =
            added(at).map(|fault| times.with_untracked(|it| press_hint(&fault, at, it.params())));
        let top = untrack(|| lane(page, who)).map_or(0.0, |lane| lane.top);
        let half = says.as_ref().map_or(0.0, |says| says.len() as f64 * 4.0 + 9.0);
        let x = x.min(page.width.get_untracked() - half).max(half);
        hint.set(says.map(|says| (x, top - 8.0, says)));
    };
    let press = move |event: web_sys::MouseEvent| {
        hint.set(None);
        if let Some(fault) = added(time_at(page, pointer_x(&event))) {
            editor.add(fault);
        }
    };
    view! {
        <div
            class="spot"
            style=style
            on:pointermove=point
            on:pointerleave=move |_| hint.set(None)
            on:click=press
        ></div>
    }
}

/// A fault that lasts for a while, which can be pulled to another time. Keys have its beginning.
#[component]
fn Middle(editor: Editor, place: usize) -> impl IntoView {
    let Editor { page, .. } = editor;
    let said = Memo::new(move |_| editor.sentence(place));
    let style = move || {
        let (said, sight) = (said.get()?, page.sight.get());
        let (left, right) = (x(&sight.picture, said.at?), x(&sight.picture, said.end()?));
        let (width, Lane { top, height }) = (right - left, lane(page, said.who)?);
        Some(format!("left: {left}px; width: {width}px; top: {top}px; height: {height}px"))
    };
    // How far behind its beginning it is held.
    let (drag, behind) = (Drag::new(page), StoredValue::new(Duration::ZERO));
    let grab = move |event: web_sys::PointerEvent| {
        let from = said.get_untracked().and_then(|said| said.at).unwrap_or_default();
        drag.begin(&event);
        behind.set_value(time_at(page, pointer_x(&event)).since(from));
    };
    let follow = move |at: Time| {
        let to = Time::ZERO + at.since(Time::ZERO + behind.get_value());
        editor.reword(Change::Adjustment(schema::FAULTS.name), place, Word::At(to));
    };
    let pull = move |event| drag.go_on(&event, follow);
    let drop = move |_: web_sys::PointerEvent| drag.end();
    view! {
        <div
            class="middle"
            hidden=move || style().is_none()
            style=style
            on:pointerdown=grab
            on:pointermove=pull
            on:pointerup=drop
            on:pointercancel=drop
        ></div>
    }
}

/// The beginning or the end of a fault, which can be pulled.
#[component]
fn End(editor: Editor, place: usize, is_end: bool) -> impl IntoView {
    let Editor { page, times, .. } = editor;
    let said = Memo::new(move |_| editor.sentence(place));
    let at = move || {
        let said = said.get()?;
        if is_end { said.end() } else { said.at }
    };
    let style = move || {
        let left = x(&page.sight.get().picture, at()?);
        let Lane { top, height } = lane(page, said.get()?.who)?;
        Some(format!("left: {left}px; top: {top}px; height: {height}px"))
    };
    let label = move || {
        let Some(Sentence { who, what, .. }) = said.get() else {
            return String::new();
        };
        times.with(|times| {
            let what = what_happens(who, times).into_iter().nth(what).unwrap_or_default();
            let end = if is_end { "How long" } else { "When" };
            format!("{end}: {} {what}", victim_name(who, times.params()))
        })
    };
    let value = move || match said.get() {
        Some(Sentence { extent: Extent::For(length), .. }) if is_end => length,
        Some(Sentence { at: Some(at), .. }) => at.since(Time::ZERO),
        Some(_) | None => Duration::ZERO,
    };
    let set = move |to: Duration| {
        let word = if is_end { Word::Length(to.max(STEP)) } else { Word::At(Time::ZERO + to) };
        if to != untrack(value) {
            editor.reword(Change::Adjustment(schema::FAULTS.name), place, word);
        }
    };
    let drag = Drag::new(page);
    let follow = move |to: Time| {
        let from = said.get_untracked().and_then(|said| said.at).filter(|_| is_end);
        set(to.since(from.unwrap_or(Time::ZERO)));
    };
    let press = move |event: web_sys::KeyboardEvent| {
        let steps = [STEP, STEP * 10];
        if let Some(to) = slide(&event.key(), untrack(value), steps, &ranges::FAULT) {
            event.prevent_default();
            event.stop_propagation();
            set(to);
        }
    };
    let (_, most) = ranges::FAULT.into_inner();
    view! {
        <button
            class="pull"
            role="slider"
            aria-label=label
            aria-valuemin="0"
            aria-valuemax=most.to_string()
            aria-valuenow=move || value().to_string()
            aria-valuetext=move || seconds(value())
            hidden=move || at().is_none()
            style=style
            on:pointerdown=move |event| drag.begin(&event)
            on:pointermove=move |event| drag.go_on(&event, follow)
            on:pointerup=move |_| drag.end()
            on:pointercancel=move |_| drag.end()
            on:focus=move |_| page.adjusted.set_value(None)
            on:blur=move |_| drag.end()
            on:keydown=press
        ></button>
    }
}
