//! Drag handles for the end of the first lease and the end of the scenario's fault.

use crate::diagram::geometry::{Point, Rect, Size};
use locksim_analysis::Run;
use locksim_analysis::run::NEVER;
use locksim_model::event::LockEndReason;
use locksim_model::{ClientId, Duration, Time};
use locksim_params::{Key, PauseMeaning, Scenario, schema};

use super::placement::Label;
use super::{DiagramBuilder, Layer, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style};
use crate::text::{format_duration, labels};

/// The setting that a handle changes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum HandleKind {
    /// The lease duration.
    Lease,
    /// The duration of the scenario's fault.
    Pause,
}

impl HandleKind {
    /// Both kinds of handle.
    pub const ALL: [HandleKind; 2] = [HandleKind::Lease, HandleKind::Pause];

    /// Returns the URL parameter that the handle changes.
    pub fn key(self) -> &'static Key {
        match self {
            HandleKind::Lease => &schema::LEASE,
            HandleKind::Pause => &schema::PAUSE,
        }
    }
}

/// A handle that the user can drag to change the duration of a lease or fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Handle {
    /// The setting that the handle changes.
    pub kind: HandleKind,
    /// The time at which the lease or fault starts.
    pub from: Time,
    /// The time at which the lease or fault ends, which is where the handle is drawn.
    pub at: Time,
}

impl Handle {
    /// Returns whether this is the handle for the scenario's fault.
    pub fn is_fault(&self) -> bool {
        self.kind == HandleKind::Pause
    }
}

/// The position of a handle in a diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct HandlePosition {
    /// The handle that is drawn at this position.
    pub handle: Handle,
    /// The x coordinate.
    pub x: f64,
    /// The top edge of the handle's lane.
    pub top: f64,
    /// The height of the handle's lane.
    pub height: f64,
}

/// Returns a run's drag handles: one for each of the two durations whose end the diagram shows.
pub fn handles(run: &Run) -> Vec<Handle> {
    lease_handle(run).into_iter().chain(fault_handle(run)).collect()
}

/// Returns the handle at the time when the first lease expired, or would have expired.
fn lease_handle(run: &Run) -> Option<Handle> {
    let (tenure, lease) = (run.tenures.first()?, run.setup().profile().lease()?);
    let at = match tenure.end_reason? {
        // A clock jump ends a lease at a time that does not depend on its duration.
        LockEndReason::Expired if run.params().scenario != Scenario::ClockJump => {
            tenure.lease_expired_at
        }
        LockEndReason::Released => run.local_deadline(tenure.client, tenure.span.to)?,
        _ => run.unused_lease()?.1,
    };
    let from = Time::ZERO + at.since(Time::ZERO).saturating_sub(lease);
    Some(Handle { kind: HandleKind::Lease, from, at })
}

fn fault_handle(run: &Run) -> Option<Handle> {
    let (a, params) = (run.first_attempt(ClientId::A), run.params());
    let fault = |from: Option<Time>, at: Option<Time>| {
        from.zip(at).map(|(from, at)| Handle { kind: HandleKind::Pause, from, at })
    };
    let first_pause = a.pauses.first();
    // Custom scenarios use the fault editor's handles instead.
    match params.pause_meaning().filter(|_| params.scenario != Scenario::Custom) {
        Some(PauseMeaning::Pause) => {
            fault(first_pause.map(|pause| pause.from), first_pause.map(|pause| pause.to))
        }
        Some(PauseMeaning::Partition) => {
            let partition = a.first_full_partition().filter(|partition| partition.span.to != NEVER);
            fault(
                partition.map(|partition| partition.span.from),
                partition.map(|partition| partition.span.to),
            )
        }
        Some(PauseMeaning::Work) => fault(
            a.write_sent_at.map(|sent| sent - run.setup().clients[ClientId::A].work),
            a.write_sent_at,
        ),
        Some(PauseMeaning::Delay) => fault(a.write_sent_at, a.write_reply_at),
        Some(PauseMeaning::Outage) => {
            let outage = run.service_faults.first()?.span;
            fault(Some(outage.from), Some(outage.to))
        }
        Some(PauseMeaning::Skew) => fault(Some(a.started_at), Some(a.started_at + params.pause)),
        None => None,
    }
}

impl DiagramBuilder<'_> {
    pub fn draw_handles(&mut self) -> Vec<HandlePosition> {
        if self.now().is_some() {
            return Vec::new();
        }
        let mut handles = handles(self.run);
        handles.retain(|handle| self.options.handles.contains(&handle.kind) && handle.at != NEVER);
        // Some diagrams omit the unused lease, but a handle needs a line that leads to it.
        if let Some(lease) = handles.iter().find(|handle| !handle.is_fault())
            && let Some(tenure) =
                self.run.tenures.first().filter(|tenure| tenure.span.to < lease.at)
            && self.run.unused_lease().is_none()
        {
            self.draw_unused_lease(tenure, lease.at);
        }
        // Keep the dragged handle even if the run no longer has a corresponding event.
        if let Some((dragged, duration)) = self.options.drag {
            handles.retain(|handle| handle.kind != dragged.kind);
            handles.push(Handle { at: dragged.from + duration, ..dragged });
        }
        let mut positions = Vec::new();
        for handle in handles {
            let dragged = self.options.drag.filter(|(dragged, _)| dragged.kind == handle.kind);
            let lane = match (handle.kind, self.run.params().pause_meaning()) {
                (HandleKind::Lease, _) | (_, Some(PauseMeaning::Outage)) => self.lanes.lock,
                (_, Some(PauseMeaning::Skew)) => self.lanes.client(ClientId::B),
                (HandleKind::Pause, _) => self.lanes.client(ClientId::A),
            };
            // A duration that ends beyond the axis has its handle at the edge.
            let x = self.x(handle.at).min(self.right - 5.0);
            positions.push(HandlePosition { handle, x, top: lane.top, height: lane.height });
            let (top, bottom) = (lane.top - 6.0, lane.bottom() + 6.0);
            self.space.reserve(Rect::new(x - 7.0, top, x + 7.0, bottom), ObstacleKind::Solid);
            let (fill, mark) = if dragged.is_some() {
                (ColorRole::Foreground, ColorRole::Background)
            } else {
                (ColorRole::Background, ColorRole::Foreground)
            };
            let style = Style::fill(fill).with_stroke(ColorRole::Foreground, 2.0);
            self.round_rect(
                Layer::Top,
                Point::new(x - 5.0, top + 1.0),
                Size::new(10.0, lane.height + 10.0),
                5.0,
                style,
            );
            let middle = lane.middle();
            self.line(
                Layer::Top,
                Point::new(x, middle - 6.0),
                Point::new(x, middle + 6.0),
                Stroke::new(mark, 2.0),
            );
            if let Some((_, duration)) = dragged {
                let y = if lane == self.lanes.lock { lane.bottom() + 8.0 } else { lane.top - 30.0 };
                self.draw_duration_tooltip(x, y, duration);
            } else if handle.is_fault() && self.options.has_drag_hint {
                let candidates = labels::drag_hint(self.run.params().pause_meaning());
                let (anchor, y) = (LabelAnchor::Beside(x + 6.0, x + 12.0), bottom + 8.0);
                let hint = self.floating_label(candidates, anchor, y, Time::ZERO, ColorRole::Muted);
                let constraints =
                    LabelConstraints { max_offset: 30.0, font_size: 12, ..hint.constraints };
                self.queue_label(Priority::Routine, Label { constraints, ..hint }.regular());
            }
        }
        positions
    }

    /// Draws a tooltip with the dragged handle's duration.
    fn draw_duration_tooltip(&mut self, x: f64, y: f64, duration: Duration) {
        let text = format_duration(duration);
        let width = text_width(&text, 14, true) + 14.0;
        let left = (x - width / 2.0).max(self.left).min(self.right - width);
        self.space.reserve(Rect::new(left, y, left + width, y + 23.0), ObstacleKind::Solid);
        self.round_rect(
            Layer::Top,
            Point::new(left, y),
            Size::new(width, 23.0),
            5.0,
            Style::fill(ColorRole::Foreground),
        );
        self.centered_text(
            Layer::Top,
            Point::new(left + width / 2.0, y + 11.5),
            &text,
            14,
            ColorRole::Background,
        );
    }
}
