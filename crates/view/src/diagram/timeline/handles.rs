//! The places that a reader can drag: the end of the first lease, and the end of A’s fault.

use locksim_analysis::Run;
use locksim_analysis::run::NEVER;
use locksim_model::{ClientId, Duration, LockEndReason, Time};
use locksim_params::{PauseMeaning, Scenario};

use super::{DiagramBuilder, Layer};
use crate::diagram::collision::ObstacleKind;
use crate::diagram::metrics::text_width;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style};
use crate::text::format_duration;

/// What is changed by pulling.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum HandleKind {
    /// The length of the lease.
    Lease,
    /// The length of A's fault.
    Pause,
}

/// An end that can be pulled.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Handle {
    /// What it changes.
    pub kind: HandleKind,
    /// When the length begins.
    pub from: Time,
    /// Where the end is now.
    pub at: Time,
}

impl Handle {
    /// Whether it is the end of A's fault.
    pub fn is_fault(&self) -> bool {
        self.kind == HandleKind::Pause
    }
}

/// Where a handle is in a picture.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct HandlePosition {
    /// The handle.
    pub handle: Handle,
    /// Its column.
    pub x: f64,
    /// The top of its lane.
    pub top: f64,
    /// The height of its lane.
    pub height: f64,
}

/// The handles of a run: the end of the first lease, if it ran out by itself, and that of A's
/// fault.
pub fn handles(run: &Run) -> Vec<Handle> {
    // Pulling would add periods and writes, and move all that is in the picture.
    if run.is_recurring() {
        return Vec::new();
    }
    let a = run.first_attempt(ClientId::A);
    let params = run.params();
    let lease = run.tenures.first().filter(|turn| {
        turn.client == ClientId::A
            && turn.end_reason == Some(LockEndReason::Expired)
            && a.renewals.is_empty()
            && params.scenario != Scenario::ClockJump
    });
    let over = a.lease_expired_at.filter(|_| lease.is_some());
    let lease = over.map(|at| Handle { kind: HandleKind::Lease, from: Time::ZERO, at });
    let fault = |from: Option<Time>, at: Option<Time>| {
        from.zip(at).map(|(from, at)| Handle { kind: HandleKind::Pause, from, at })
    };
    let freeze = a.pauses.first();
    // The faults of a custom run have the handles of the fault editor.
    let pause = match params.pause_meaning().filter(|_| params.scenario != Scenario::Custom) {
        Some(PauseMeaning::Pause) => {
            fault(freeze.map(|freeze| freeze.from), freeze.map(|freeze| freeze.to))
        }
        Some(PauseMeaning::Partition) => {
            let cut = a.first_full_partition().filter(|cut| cut.span.to != NEVER);
            fault(cut.map(|cut| cut.span.from), cut.map(|cut| cut.span.to))
        }
        Some(PauseMeaning::Work) => fault(
            a.write_sent_at.map(|sent| sent - run.setup().clients[ClientId::A].work),
            a.write_sent_at,
        ),
        Some(PauseMeaning::Delay) => fault(a.write_sent_at, a.write_reply_at),
        Some(PauseMeaning::Outage | PauseMeaning::Skew) | None => None,
    };
    lease.into_iter().chain(pause).collect()
}

impl DiagramBuilder<'_> {
    pub fn draw_handles(&mut self) -> Vec<HandlePosition> {
        if !self.options.has_handles || self.now().is_some() {
            return Vec::new();
        }
        let mut handles = handles(self.run);
        // An end that is being pulled stays, even where the run has no such end any more.
        if let Some((held, length)) = self.options.drag {
            handles.retain(|handle| handle.kind != held.kind);
            handles.push(Handle { at: held.from + length, ..held });
        }
        let mut grips = Vec::new();
        for handle in handles {
            let held = self.options.drag.filter(|(held, _)| held.kind == handle.kind);
            let lane = match handle.kind {
                HandleKind::Lease => self.lanes.lock,
                HandleKind::Pause => self.lanes.client(ClientId::A),
            };
            let x = self.x(handle.at);
            if x >= self.right && held.is_none() {
                continue;
            }
            grips.push(HandlePosition { handle, x, top: lane.top, height: lane.height });
            let (top, bottom) = (lane.top - 6.0, lane.bottom() + 6.0);
            self.space.reserve((x - 7.0, top, x + 7.0, bottom), ObstacleKind::Solid);
            let (fill, mark) = if held.is_some() {
                (ColorRole::Foreground, ColorRole::Background)
            } else {
                (ColorRole::Background, ColorRole::Foreground)
            };
            let look = Style::fill(fill).with_stroke(ColorRole::Foreground, 2.0);
            self.round_rect(
                Layer::Top,
                (x - 5.0, top + 1.0),
                (10.0, lane.height + 10.0),
                5.0,
                look,
            );
            let middle = lane.middle();
            self.line(Layer::Top, (x, middle - 6.0), (x, middle + 6.0), Stroke::new(mark, 2.0));
            if let Some((_, length)) = held {
                let y = match handle.kind {
                    HandleKind::Lease => lane.bottom() + 8.0,
                    HandleKind::Pause => lane.top - 30.0,
                };
                self.draw_duration_tooltip(x, y, length);
            }
        }
        grips
    }

    /// The length that the held handle stands for.
    fn draw_duration_tooltip(&mut self, x: f64, y: f64, length: Duration) {
        let words = format_duration(length);
        let room = text_width(&words, 14, true) + 14.0;
        let left = (x - room / 2.0).max(self.left).min(self.right - room);
        self.space.reserve((left, y, left + room, y + 23.0), ObstacleKind::Solid);
        self.round_rect(
            Layer::Top,
            (left, y),
            (room, 23.0),
            5.0,
            Style::fill(ColorRole::Foreground),
        );
        self.centered_text(
            Layer::Top,
            (left + room / 2.0, y + 11.5),
            &words,
            14,
            ColorRole::Background,
        );
    }
}
