//! The ends in the picture that readers can drag, as sliders.

use leptos::prelude::*;
use locksim_analysis::run::Interval;
use locksim_model::{Duration, Time};
use locksim_params::presets::Pick;
use locksim_params::{Params, Value, ranges, schema};
use locksim_view::diagram;
use locksim_view::diagram::{Grip, HandleKind, Held, nearest, slide};
use locksim_view::text::shortest_loss;

use super::browser;
use super::page::{Change, Page};

/// By how much a key changes the lease.
const LEASE_STEP: Duration = Duration::from_millis(500);

/// By how much a key changes the length of the fault.
const PAUSE_STEP: Duration = Duration::from_millis(250);

/// An invisible slider over an end that the picture shows, for fingers and keys.
#[component]
pub fn Handle(page: Page, stage: NodeRef<leptos::html::Div>, kind: HandleKind) -> impl IntoView {
    let label = match kind {
        HandleKind::Lease => "How long the lease lasts",
        HandleKind::Pause => "How long A is away",
    };
    let (least, most, step) = range(kind);
    let now = move || length(&page.query.get().params, kind);
    let style = move || match grip(page, kind) {
        Some(Grip { x, top, height, .. }) => {
            format!("left: {}px; top: {}px; height: {}px", x as i32, top as i32, height as i32 + 12)
        }
        None => String::new(),
    };
    // Where the pointer is, from the left of the picture, and how far it was from the end that it took.
    let (pointer, offset) = (StoredValue::new(0.0), StoredValue::new(0.0));
    let follow = move |event: &web_sys::PointerEvent| {
        let left = stage.get_untracked().map_or(0.0, |it| it.get_bounding_client_rect().left());
        pointer.set_value(f64::from(event.client_x()) - left);
    };
    let take = move |event: web_sys::PointerEvent| {
        let Some(grip) = grip(page, kind) else {
            return;
        };
        browser::capture_pointer(&event);
        page.player.show_whole_run();
        follow(&event);
        offset.set_value(pointer.get_value() - grip.x);
        hold(page, grip);
    };
    let pull = move |event: web_sys::PointerEvent| {
        if event.buttons() != 0 && is_held(page, kind) {
            let was_past = is_past(page, pointer.get_value() - offset.get_value());
            follow(&event);
            pull_to(page, pointer.get_value() - offset.get_value());
            if !was_past {
                make_room(page, pointer, offset);
            }
        }
    };
    let drop = move |_: web_sys::PointerEvent| page.held.set(None);
    let leave = move |_: web_sys::FocusEvent| {
        if is_held(page, kind) {
            page.held.set(None);
        }
    };
    let press = move |event: web_sys::KeyboardEvent| {
        let now = length(&page.query.get_untracked().params, kind);
        let Some(next) = slide(&event.key(), now, [step, step * 4], &(least..=most)) else {
            return;
        };
        event.prevent_default();
        event.stop_propagation();
        // It is held until it loses the focus. So it stays, even where the run has no such end any more.
        if let Some(grip) = grip(page, kind).filter(|_| !is_held(page, kind)) {
            page.player.show_whole_run();
            hold(page, grip);
        }
        set(page, kind, next);
        show_end(page);
    };
    view! {
        <button
            class="grip"
            role="slider"
            aria-label=label
            aria-valuemin=least.to_string()
            aria-valuemax=most.to_string()
            aria-valuenow=move || now().to_string()
            aria-valuetext=move || format!("{} seconds", now())
            hidden=move || grip(page, kind).is_none()
            style=style
            on:pointerdown=take
            on:pointermove=pull
            on:pointerup=drop
            on:pointercancel=drop
            on:keydown=press
            on:blur=leave
        ></button>
    }
}

/// Where the picture shows an end, if it does.
fn grip(page: Page, kind: HandleKind) -> Option<Grip> {
    page.sight.get().picture.grips.iter().copied().find(|grip| grip.handle.kind == kind)
}

/// The least and the greatest length, and the step between two.
fn range(kind: HandleKind) -> (Duration, Duration, Duration) {
    let (range, step) = match kind {
        HandleKind::Lease => (ranges::LEASE, LEASE_STEP),
        HandleKind::Pause => (ranges::PAUSE, PAUSE_STEP),
    };
    (*range.start(), *range.end(), step)
}

fn length(params: &Params, kind: HandleKind) -> Duration {
    match kind {
        HandleKind::Lease => params.lease,
        HandleKind::Pause => params.pause,
    }
}

/// Sets a length to the nearest step.
fn set(page: Page, kind: HandleKind, to: Duration) {
    let (least, most, step) = range(kind);
    let to = nearest(to, step, &(least..=most));
    if length(&page.query.get_untracked().params, kind) == to {
        return;
    }
    page.held.update(|held| {
        if let Some(held) = held {
            held.length = to;
        }
    });
    let key = match kind {
        HandleKind::Lease => &schema::LEASE,
        HandleKind::Pause => &schema::PAUSE,
    };
    page.pick(Change::Adjustment(key.name), Pick::Value(key, Value::Length(to)));
}

fn is_held(page: Page, kind: HandleKind) -> bool {
    page.held.with_untracked(|held| held.as_ref().is_some_and(|held| held.handle.kind == kind))
}

/// Takes hold of an end. The axis stands still until it is let go.
fn hold(page: Page, grip: Grip) {
    page.adjusted.set_value(None);
    let axis = page.sight.get_untracked().picture.axis.clone();
    let length = length(&page.query.get_untracked().params, grip.handle.kind);
    page.held.set(Some(Held { handle: grip.handle, length, axis }));
}

/// Makes the axis long enough to show the end that is held.
fn show_end(page: Page) {
    page.held.update(|held| {
        if let Some(held) = held {
            while held.axis.x(held.handle.from + held.length) > held.axis.width() - 20.0 {
                held.axis = held.axis.zoomed_out(1.2);
            }
        }
    });
}

/// Takes the held end to a place in the picture.
fn pull_to(page: Page, x: f64) {
    let Some(held) = page.held.get_untracked() else {
        return;
    };
    let left = page.sight.get_untracked().picture.left;
    let at = held.axis.time((x - left).min(held.axis.width()));
    set(page, held.handle.kind, at.since(held.handle.from));
}

/// Whether a place is so far right that more time needs room there.
fn is_past(page: Page, x: f64) -> bool {
    let left = page.sight.get_untracked().picture.left;
    page.held.with_untracked(|held| {
        held.as_ref().is_some_and(|held| held.axis.grown_for(x - left).is_some())
    })
}

/// Gives more time room for as long as an end is held past the right edge: the further, the faster.
fn make_room(page: Page, pointer: StoredValue<f64>, offset: StoredValue<f64>) {
    let Some(x) = pointer.try_get_value().zip(offset.try_get_value()).map(|(at, off)| at - off)
    else {
        return;
    };
    let Some(held) = page.held.get_untracked() else { return };
    let Some(axis) = held.axis.grown_for(x - page.sight.get_untracked().picture.left) else {
        return;
    };
    page.held.set(Some(Held { axis, ..held }));
    pull_to(page, x);
    request_animation_frame(move || make_room(page, pointer, offset));
}

/// Lets A's fault grow until data is lost, and says how long it may last.
pub fn grow(page: Page, losses: &[Interval]) {
    let scene = page.scene.get_untracked();
    let handles = diagram::handles(&scene.run);
    let handle = handles.into_iter().find(|handle| handle.kind == HandleKind::Pause);
    let Some((handle, limit)) = handle.zip(losses.first()) else {
        return;
    };
    let limit = limit.from.since(Time::ZERO);
    let end = limit.round_up(PAUSE_STEP);
    page.adjusted.set_value(None);
    page.change(Change::Adjustment(schema::PAUSE.name), |params| params.pause = end);
    // The axis is that of the longest fault, and holds still.
    let axis = page.sight.get_untracked().picture.axis.clone();
    let start = end.saturating_sub(PAUSE_STEP * 14).max(PAUSE_STEP);
    page.held.set(Some(Held { handle, length: start, axis }));
    grow_to(page, start, limit, page.player.version());
}

fn grow_to(page: Page, now: Duration, limit: Duration, version: u32) {
    // Whatever a reader does meanwhile stops it.
    if page.player.version() != version || page.held.get_untracked().is_none() {
        return;
    }
    set(page, HandleKind::Pause, now);
    let version = page.player.version();
    let pause = if browser::wants_no_motion() { 400 } else { 130 };
    let next = move || {
        if now < limit {
            grow_to(page, now + PAUSE_STEP, limit, version);
        } else if page.player.version() == version {
            page.held.set(None);
            page.player.answer(shortest_loss(limit, &page.scene.get_untracked().verdict));
        }
    };
    set_timeout(next, std::time::Duration::from_millis(pause));
}
