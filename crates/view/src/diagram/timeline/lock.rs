//! Draws the lane of the lock: who has it, as the lock service sees it.

use locksim_analysis::run::{DelayedMessage, Overlap, ServiceFault, ServiceFaultKind, Tenure};
use locksim_model::Duration;

use super::lanes::Lane;
use super::placement::{Label, LabelBackground, Visibility};
use super::writes::rect_around;
use super::{DiagramBuilder, Layer, Layout, PlacementRequest, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Point, Stroke, Style};
use crate::text::labels;

/// A lock server that is down.
pub const SERVER_DOWN_STYLE: Style =
    Style { fill: Some(ColorRole::Hairline), stroke: None, transparency: 0 };

impl DiagramBuilder<'_> {
    pub fn draw_lock(&mut self) {
        let lane = self.lanes.lock;
        let run = self.run;
        for (index, turn) in self.visible_tenures() {
            self.draw_grant_line(lane, index, turn);
        }
        if run.multi_server_count().is_some() {
            self.draw_servers(lane);
        } else {
            for (_, turn) in self.visible_tenures() {
                self.draw_tenure(lane, turn);
            }
            self.draw_unused_lease(lane);
        }
        for span in &run.lock_delays {
            if !self.has_reached(span.from) {
                continue;
            }
            let (from, to) = (self.x(span.from), self.visible_x(span.to));
            let (at, size) = ((from, lane.top + 1.0), (to - from, lane.height - 2.0));
            self.rect(
                Layer::Bar,
                at,
                size,
                Style::fill(ColorRole::Surface).with_stroke(ColorRole::Muted, 1.5),
            );

            let words = labels::lock_delay(span.duration());
            let label =
                self.bar_label(words, from, self.x(span.to), lane.middle(), ColorRole::Foreground);
            self.queue_label(Priority::Fault, label);
        }
        for fault in &run.service_faults {
            self.request_placement(Priority::Fault, PlacementRequest::ServiceFault(*fault));
        }
    }

    /// A line from the lock to the client that learns that it has got it.
    fn draw_grant_line(&mut self, lane: Lane, index: usize, turn: &Tenure) {
        let client = self.run.attempt_for_tenure(index);
        let Some(got) = client.acquired_at.filter(|_| client.tenure == Some(index)) else {
            return;
        };
        let is_crowded = self.run.first_attempts.len() > 3;
        let is_lost =
            |delayed: &DelayedMessage| delayed.at == turn.span.from && delayed.delay.is_none();
        if is_crowded
            || client.delayed_messages.iter().any(is_lost)
            || !self.has_reached(got)
            || got.since(turn.span.from) > Duration::from_secs(2)
        {
            return;
        }
        let from = self.x(turn.span.from).max(self.left + 1.0);
        let to = self.x(got).max(from);
        let top = self.lanes.client(turn.client).top;
        let pen = Stroke::new(ColorRole::Client(turn.client, Shade::Outline), 2.0);
        self.line(Layer::Message, (from + 1.0, lane.bottom()), (to + 1.0, top), pen);
    }

    /// A full bar until the lease is over, and a thin one until the service has noticed.
    fn draw_tenure(&mut self, lane: Lane, turn: &Tenure) {
        if !self.has_reached(turn.span.from) {
            return;
        }
        let (min_x, over) = (self.x(turn.span.from), self.visible_x(turn.lease_expired_at));
        let to = self.visible_x(turn.span.to);
        let look = Self::holder_style(turn.client);
        let size = ((over - min_x).max(3.0), lane.height);
        self.round_rect(Layer::Bar, (min_x, lane.top), size, 3.0, look);
        if to - over > 3.0 {
            self.rect(Layer::Bar, (over - 2.0, lane.middle() - 4.0), (to - over + 2.0, 8.0), look);
        }
        let (over, to) = (self.x(turn.lease_expired_at), self.x(turn.span.to));
        if to - over > 64.0 && self.options.layout == Layout::Wide {
            let words = labels::expiry_lag(self.run.setup().service.kind());
            let note = self.floating_label(
                words,
                LabelAnchor::Beside(to - 4.0, over),
                lane.bottom() + 14.0,
                turn.lease_expired_at,
                ColorRole::Muted,
            );
            self.queue_label(
                Priority::Optional,
                Label {
                    constraints: LabelConstraints {
                        max_offset: 8.0,
                        font_size: 13,
                        is_bold: false,
                        ..note.constraints
                    },
                    ..note
                },
            );
        }
        let renewals = self.draw_renewals(lane, turn);
        let words = labels::tenure(self.run, turn, renewals);
        let label = self.bar_label(
            words,
            min_x,
            over,
            lane.middle(),
            ColorRole::Client(turn.client, Shade::Text),
        );
        let constraints = match to - min_x < 40.0 {
            true => LabelConstraints {
                anchor: LabelAnchor::Middle((min_x + over) / 2.0),
                min_x,
                max_x: over,
                margin: 0.0,
                ..label.constraints
            },
            false => label.constraints,
        };
        self.queue_label(Priority::Lock, Label { constraints, ..label });
    }

    /// An outline for the part of the first lease that its holder does not use. It stays open if
    /// it ends outside of the picture.
    fn draw_unused_lease(&mut self, lane: Lane) {
        let Some((turn, until)) = self.run.unused_lease() else { return };
        let (from, to) = (self.x(turn.span.to), self.x(until));
        let (top, bottom) = (lane.top + 0.5, lane.bottom() - 0.5);
        let pen = Stroke::new(ColorRole::Client(turn.client, Shade::Outline), 1.0);
        if self.has_reached(turn.span.to) {
            self.line(Layer::Background, (from, top), (to, top), pen);
            self.line(Layer::Background, (from, bottom), (to, bottom), pen);
            if to < self.right {
                self.line(Layer::Background, (to, top), (to, bottom), pen);
            }
        }
        let within = self.run.tenures.iter().filter(|later| later.span.from < until);
        let free = within.map(|later| self.x(later.span.to)).fold(from, f64::max);
        let label =
            self.bar_label(labels::unused_lease(turn), free, to, lane.middle(), ColorRole::Muted);
        let (constraints, visibility) = (
            LabelConstraints { is_bold: false, ..label.constraints },
            Visibility::Since(turn.span.to),
        );
        self.queue_label(Priority::Routine, Label { constraints, visibility, ..label });
    }

    /// Draws a notch for each renewal. Returns how many there are.
    fn draw_renewals(&mut self, lane: Lane, turn: &Tenure) -> usize {
        let own = self.run.attempts().filter(|client| client.id == turn.client);
        let is_within = |at: &&locksim_model::Time| {
            **at > turn.span.from && **at < turn.lease_expired_at.min(self.axis.end())
        };
        let renewals = own.flat_map(|client| &client.renewals).filter(is_within);
        let renewals: Vec<_> = renewals.copied().collect();
        for &at in self.thin_out(&renewals, 12.0, |at| (**at, **at)) {
            let x = self.x(at);
            self.space
                .reserve((x - 3.0, lane.top - 1.0, x + 3.0, lane.top + 2.0), ObstacleKind::Solid);
            if self.has_reached(at) {
                let corners =
                    [(x - 5.0, lane.top - 1.0), (x + 5.0, lane.top - 1.0), (x, lane.top + 5.0)];
                self.polygon(Layer::Marker, corners, Style::fill(ColorRole::Background));
            }
        }
        renewals.len()
    }

    /// A band for as long as the service answers nobody.
    fn draw_outage(&mut self, lane: Lane, fault: &ServiceFault) {
        let (from, to) = (self.x(fault.span.from), self.visible_x(fault.span.to));
        if self.has_reached(fault.span.from) {
            let (at, size) = ((from, lane.top + 4.0), (to - from, lane.height - 8.0));
            self.rect(Layer::Marker, at, size, SERVER_DOWN_STYLE);
        }
        // The words of this band come before those of the bar below it, which have to stay outside.
        let end = self.x(fault.span.to);
        let label = self.bar_label(
            labels::outage(self.run, fault),
            from,
            end,
            lane.middle(),
            ColorRole::Foreground,
        );
        self.place_label(&Label {
            constraints: LabelConstraints { font_size: 13, is_bold: false, ..label.constraints },
            ..label
        });
        self.space.reserve((from, lane.top, end, lane.bottom()), ObstacleKind::Solid);
    }

    /// What happens to the service stands below the lock. Its sign is on the lane of the one server
    /// that it hits, or else on a pin before the words.
    pub fn draw_service_fault(&mut self, fault: &ServiceFault) {
        let lane = self.lanes.lock;
        let y = (lane.bottom() + self.lanes.clients[0].top) / 2.0 - 2.0;
        let x = self.x(fault.span.from).max(self.left + 7.0).min(self.right - 7.0);
        if matches!(fault.kind, ServiceFaultKind::Leaderless | ServiceFaultKind::Outage) {
            self.draw_outage(lane, fault);
        }
        let strip = self.affected_server_lane(fault);
        let words = labels::service_fault(self.run, fault);
        let note = self.floating_label(
            words,
            LabelAnchor::Start(x - 7.0),
            y,
            fault.span.from,
            ColorRole::Foreground,
        );
        let icon_width = if strip.is_some() { 0.0 } else { 20.0 };
        let placed = self.space.place(
            &note.candidates,
            &LabelConstraints { max_offset: 40.0, icon_width, ..note.constraints },
        );

        let sign = match (strip, &placed) {
            (Some(strip), _) => (x, strip.middle()),
            (None, Some(placed)) => (placed.x + 7.0, y),
            (None, None) => (x, y),
        };
        // Without words the sign stands alone, and without room there is only the line.
        let area = rect_around(sign, 8.0, 8.0);
        let has_sign =
            strip.is_none() && placed.is_some() || self.space.is_free(area, ObstacleKind::Solid);
        if has_sign {
            self.space.reserve(area, ObstacleKind::Solid);
        }
        let line = [(x, lane.top - 3.0), (x, lane.bottom()), sign];
        if strip.is_none() {
            self.reserve_line(line[0], line[1]);
        }
        if !self.has_reached(fault.span.from) {
            return;
        }
        if strip.is_none() {
            self.path(Layer::Marker, &line, Stroke::new(ColorRole::Foreground, 2.0));
        }
        if let Some(placed) = &placed {
            let (at, size) = ((placed.x - 2.0, y - 8.0), (placed.width + 4.0, 16.0));
            self.rect(Layer::Message, at, size, Style::fill(ColorRole::Background));
            self.text(
                Layer::Text,
                (placed.x + icon_width, y),
                &placed.text,
                self.font_size,
                true,
                ColorRole::Foreground,
            );
        }
        if has_sign {
            self.draw_fault_icon(fault.kind, sign);
        }
    }

    fn draw_fault_icon(&mut self, kind: ServiceFaultKind, at: Point) {
        self.circle(
            Layer::Top,
            at,
            7.0,
            Style::fill(ColorRole::Background).with_stroke(ColorRole::Foreground, 2.0),
        );
        match kind {
            ServiceFaultKind::ClockJumped | ServiceFaultKind::ClockSlewed(_) => {
                self.draw_clock_hands(at)
            }
            ServiceFaultKind::Leaderless
            | ServiceFaultKind::ReplicaPromoted
            | ServiceFaultKind::Outage
            | ServiceFaultKind::Revoked
            | ServiceFaultKind::Restarted => {
                self.draw_cross(at, 2.6, Stroke::new(ColorRole::Foreground, 1.8))
            }
        }
    }

    /// The hands that turn a small disc into a clock.
    pub fn draw_clock_hands(&mut self, (x, y): Point) {
        let hands = [(x, y - 4.0), (x, y), (x + 3.0, y + 1.5)];
        self.path(Layer::Top, &hands, Stroke::new(ColorRole::Foreground, 1.6));
    }

    /// A red ground behind the clients that work at once, or else may rely on the lock at once.
    pub fn draw_overlap(&mut self) {
        let run = self.run;
        if let Some(longest) = run.longest_work_overlap() {
            for overlap in self.thin_out(&run.work_overlaps, 6.0, |it| (it.span.from, it.span.to)) {
                self.draw_conflict(overlap);
            }
            self.label_conflict(longest, labels::work_overlap(longest, run.workload()));
        } else if let Some(overlap) = &run.lease_overlap {
            self.draw_conflict(overlap);
            self.label_conflict(overlap, labels::overlap(overlap, run.setup()));
        }
    }

    /// The lanes of the first and the last client of an overlap, once it has begun.
    fn outer_lanes(&self, overlap: &Overlap) -> Option<[Lane; 2]> {
        let ends = [overlap.clients.first()?, overlap.clients.last()?];
        self.has_reached(overlap.span.from).then(|| ends.map(|&id| self.lanes.client(id)))
    }

    fn draw_conflict(&mut self, overlap: &Overlap) {
        let Some([first, last]) = self.outer_lanes(overlap) else { return };
        let (from, to) = (self.x(overlap.span.from), self.visible_x(overlap.span.to));
        let (top, bottom) = (first.top - 4.0, last.bottom() + 4.0);
        let size = (to - from, bottom - top);
        self.rect(Layer::Background, (from, top), size, Style::fill(ColorRole::DangerSurface));
        for x in [from, to] {
            self.line(
                Layer::Background,
                (x, top),
                (x, bottom),
                Stroke::new(ColorRole::Danger, 1.5),
            );
        }
    }

    fn label_conflict(&mut self, overlap: &Overlap, words: Vec<String>) {
        let Some([first, last]) = self.outer_lanes(overlap) else { return };
        let (from, to) = (self.x(overlap.span.from), self.x(overlap.span.to));
        // A third client may lie between the two, so the words go right above the last.
        let above = self.lanes.clients.iter().rfind(|lane| lane.top < last.top).unwrap_or(&first);
        let y = (above.bottom() + last.top) / 2.0;
        let note = self.floating_label(
            words,
            LabelAnchor::Middle((from + to) / 2.0),
            y,
            overlap.span.from,
            ColorRole::Danger,
        );
        let constraints = LabelConstraints {
            min_x: from + 3.0,
            max_x: to - 3.0,
            font_size: 13,
            margin: 1.0,
            ..note.constraints
        };
        self.queue_label(
            Priority::Conflict,
            Label { constraints, background: LabelBackground::Transparent, ..note },
        );
    }
}
