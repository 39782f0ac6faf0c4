//! Draws the lock lane, which shows the holder from the lock service's point of view.

use crate::diagram::geometry::{Point, Rect, Size};
use locksim_analysis::run::{DelayedMessage, Overlap, ServiceFault, ServiceFaultKind, Tenure};
use locksim_model::{Duration, Time};

use super::lanes::Lane;
use super::placement::{Label, LabelBackground, Visibility};
use super::{DiagramBuilder, Layer, Layout, PlacementRequest, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind, PlacedLabel};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;

/// The style of a lock server that is unavailable.
pub const SERVER_DOWN_STYLE: Style =
    Style { fill: Some(ColorRole::Hairline), stroke: None, transparency: 0 };

/// The width of the icon before the label of a service fault, in pixels.
const FAULT_ICON_WIDTH: f64 = 20.0;

impl DiagramBuilder<'_> {
    pub fn draw_lock(&mut self) {
        let lane = self.lanes.lock;
        let run = self.run;
        for (index, tenure) in self.visible_tenures() {
            // A leader replies only once the rest of its cluster has the lock.
            let replier = match run.failover() {
                Some(failover) if failover.is_election => lane,
                Some(_) | None => self.lanes.lock_row_at(run, tenure.span.from),
            };
            self.draw_grant_line(replier, index, tenure);
        }
        if let Some(majority) = self.lanes.majority {
            self.draw_servers(majority);
        } else if let Some(failover) = run.failover() {
            self.draw_failover(&failover);
        } else {
            for (_, tenure) in self.visible_tenures() {
                self.draw_tenure(lane, tenure, false);
            }
            if let Some((tenure, until)) = run.unused_lease() {
                self.draw_unused_lease(tenure, until);
            }
        }
        for span in &run.lock_delays {
            if !self.has_reached(span.from) {
                continue;
            }
            let lane = self.lanes.lock_row_at(run, span.from);
            let (from, to) = (self.x(span.from), self.visible_x(span.to));
            let (at, size) =
                (Point::new(from, lane.top + 1.0), Size::new(to - from, lane.height - 2.0));
            self.rect(
                Layer::Bar,
                at,
                size,
                Style::fill(ColorRole::Surface).with_stroke(ColorRole::Muted, 1.5),
            );

            let candidates = labels::lock_delay(span.duration());
            let label = self.bar_label(
                candidates,
                from,
                self.x(span.to),
                lane.middle(),
                ColorRole::Foreground,
            );
            self.queue_label(Priority::Fault, label);
        }
        // The rows of a failover already say what happens.
        for fault in run.service_faults.iter().filter(|_| run.failover().is_none()) {
            self.request_placement(Priority::Fault, PlacementRequest::ServiceFault(*fault));
        }
    }

    /// Draws a line from the lock lane to the point where the client receives the grant.
    fn draw_grant_line(&mut self, lane: Lane, index: usize, tenure: &Tenure) {
        let client = self.run.attempt_for_tenure(index);
        let Some(acquired) = client.acquired_at.filter(|_| client.tenure == Some(index)) else {
            return;
        };
        let is_crowded = self.run.first_attempts.len() > 3;
        let is_lost = |delayed: &DelayedMessage| delayed.delay.is_none();
        if is_crowded
            || self.run.delayed_grant(client, index).is_some_and(is_lost)
            || !self.has_reached(acquired)
            || acquired.since(tenure.span.from) > Duration::from_secs(2)
        {
            return;
        }
        let from = self.x(tenure.span.from).max(self.left + 1.0);
        let to = self.x(acquired).max(from);
        let top = self.lanes.client(tenure.client).top;
        let stroke = Stroke::new(ColorRole::Client(tenure.client, Shade::Outline), 2.0);
        self.line(
            Layer::Message,
            Point::new(from + 1.0, lane.bottom()),
            Point::new(to + 1.0, top),
            stroke,
        );
    }

    /// Draws a tenure as a bar. The bar has its full height until the lease expires, and continues
    /// as a thin bar until the service detects the expiry.
    ///
    /// `follows_failover` means that this is the first grant after a failover has lost the lock.
    pub fn draw_tenure(&mut self, lane: Lane, tenure: &Tenure, follows_failover: bool) {
        if !self.has_reached(tenure.span.from) {
            return;
        }
        let (min_x, expiry_x) = (self.x(tenure.span.from), self.visible_x(tenure.lease_expired_at));
        let to = self.visible_x(tenure.span.to);
        let style = Self::holder_style(tenure.client);
        let size = Size::new((expiry_x - min_x).max(3.0), lane.height);
        self.round_rect(Layer::Bar, Point::new(min_x, lane.top), size, 3.0, style);
        if to - expiry_x > 3.0 {
            self.rect(
                Layer::Bar,
                Point::new(expiry_x - 2.0, lane.middle() - 4.0),
                Size::new(to - expiry_x + 2.0, 8.0),
                style,
            );
        }
        let (expiry_x, to) = (self.x(tenure.lease_expired_at), self.x(tenure.span.to));
        let has_room_below = lane == self.lanes.lock && self.options.layout != Layout::Sidebar;
        if to - expiry_x > 3.0 && has_room_below {
            let candidates = labels::expiry_lag();
            let label = self.floating_label(
                candidates,
                LabelAnchor::Beside(to - 4.0, expiry_x),
                lane.bottom() + self.lanes.sizes.gap / 2.0,
                tenure.lease_expired_at,
                ColorRole::Muted,
            );
            self.queue_label(
                Priority::Optional,
                Label {
                    constraints: LabelConstraints {
                        max_offset: 32.0,
                        max_x: to.min(self.right),
                        font_size: 13,
                        is_bold: false,
                        ..label.constraints
                    },
                    ..label
                },
            );
        }
        let renewals = self.draw_renewals(lane, tenure);
        let candidates = labels::tenure(self.run, tenure, renewals.len());
        let candidates =
            if follows_failover { labels::grant_after_failover(candidates) } else { candidates };
        let label = self.bar_label(
            candidates,
            min_x,
            expiry_x,
            lane.middle(),
            ColorRole::Client(tenure.client, Shade::Text),
        );
        let font_size = if lane.height < 20.0 { self.server_font_size() } else { self.font_size };
        let constraints = LabelConstraints { font_size, ..label.constraints };
        let constraints = match to - min_x < 40.0 {
            true => LabelConstraints {
                anchor: LabelAnchor::Middle((min_x + expiry_x) / 2.0),
                min_x,
                max_x: expiry_x,
                margin: 0.0,
                ..constraints
            },
            false => constraints,
        };
        // An obstacle such as an outage can push the label along the bar. Past the last renewal, the
        // label must not mention renewals, because it would suggest that one happened there.
        let max_offset = renewals.last().map_or(f64::INFINITY, |&at| (self.x(at) - min_x).max(8.0));
        let anywhere =
            Label { candidates: labels::tenure(self.run, tenure, 0), constraints, ..label };
        let near_renewals =
            Label { constraints: LabelConstraints { max_offset, ..constraints }, ..label };
        self.queue_alternatives(Priority::Lock, vec![near_renewals, anywhere]);
    }

    /// Draws the unused part of the first lease as a dashed line from its holder's bar to the lease
    /// deadline. The line runs above the lane, so that it passes over the bars of later holders
    /// instead of appearing to extend them.
    pub fn draw_unused_lease(&mut self, tenure: &Tenure, until: Time) {
        let lane = self.lanes.lock;
        let (from, to) = (self.x(tenure.span.to), self.x(until));
        let (y, has_deadline) = ((lane.top - 4.5).max(1.0), to < self.right);
        let color = ColorRole::Client(tenure.client, Shade::Outline);
        let within = self.run.tenures.iter().filter(|later| later.span.from < until);
        let free_x = within.map(|later| self.x(later.span.to)).fold(from, f64::max);
        if self.has_reached(tenure.span.to) {
            let solid = Stroke::new(color, 1.5);
            self.line(
                Layer::Background,
                Point::new(from - 1.0, lane.top + 2.0),
                Point::new(from - 1.0, y),
                solid,
            );
            let dashed = Stroke { dashes: Some((5.0, 3.0)), ..solid };
            self.line(Layer::Background, Point::new(from - 1.0, y), Point::new(to, y), dashed);
            if has_deadline {
                self.line(
                    Layer::Background,
                    Point::new(to, y),
                    Point::new(to, lane.bottom()),
                    solid,
                );
            }
        }
        let candidates = labels::unused_lease(tenure.client, has_deadline);
        let label = self.bar_label(candidates, free_x, to, lane.middle(), color);
        let constraints = LabelConstraints {
            anchor: LabelAnchor::Start(to),
            min_x: free_x + 2.0,
            max_x: to - 2.0,
            font_size: self.font_size - 1,
            is_bold: false,
            ..label.constraints
        };
        let visibility = Visibility::Since(tenure.span.to);
        self.queue_label(Priority::Routine, Label { constraints, visibility, ..label });
    }

    /// Draws a notch for each renewal and returns the times of the renewals.
    fn draw_renewals(&mut self, lane: Lane, tenure: &Tenure) -> Vec<Time> {
        let own = self.run.attempts().filter(|client| client.id == tenure.client);
        let is_within = |at: &&Time| {
            **at > tenure.span.from && **at < tenure.lease_expired_at.min(self.axis.end())
        };
        let renewals = own.flat_map(|client| &client.renewals).filter(is_within);
        let renewals: Vec<_> = renewals.copied().collect();
        for &at in self.thin_out(&renewals, 12.0, |at| (**at, **at)) {
            let x = self.x(at);
            self.space.reserve(
                Rect::new(x - 3.0, lane.top - 1.0, x + 3.0, lane.top + 2.0),
                ObstacleKind::Solid,
            );
            if self.has_reached(at) {
                let corners = [
                    Point::new(x - 5.0, lane.top - 1.0),
                    Point::new(x + 5.0, lane.top - 1.0),
                    Point::new(x, lane.top + 5.0),
                ];
                self.polygon(Layer::Marker, corners, Style::fill(ColorRole::Background));
            }
        }
        renewals
    }

    /// Draws a band for the interval in which the service is unavailable.
    fn draw_outage(&mut self, lane: Lane, fault: &ServiceFault) {
        let (from, to) = (self.x(fault.span.from), self.visible_x(fault.span.to));
        if self.has_reached(fault.span.from) {
            let (at, size) =
                (Point::new(from, lane.top + 4.0), Size::new(to - from, lane.height - 8.0));
            self.rect(Layer::Marker, at, size, SERVER_DOWN_STYLE);
        }
        // Place this label immediately, so that the label of the bar underneath has to avoid the
        // band.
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
        self.space.reserve(Rect::new(from, lane.top, end, lane.bottom()), ObstacleKind::Solid);
    }

    /// Returns the x coordinate of the first grant after `at`, if there is one.
    pub fn next_grant_x(&self, at: Time) -> Option<f64> {
        let tenures = &self.run.tenures;
        let next = tenures.get(tenures.partition_point(|tenure| tenure.span.from <= at))?;
        Some(self.x(next.span.from))
    }

    /// Draws the label and icon for a lock service fault.
    ///
    /// The label goes below the lock lane, after the icon. If the fault affects one of several
    /// servers, the icon also goes on that server's lane, and the label moves there if it fits.
    /// Otherwise, a line connects the icon to the lock lane.
    pub fn draw_service_fault(&mut self, fault: &ServiceFault) {
        let lane = self.lanes.lock;
        let y = (lane.bottom() + self.lanes.clients[0].top) / 2.0 - 2.0;
        let x = self.x(fault.span.from).max(self.left + 7.0).min(self.right - 7.0);
        let is_unavailable =
            matches!(fault.kind, ServiceFaultKind::Leaderless | ServiceFaultKind::Outage);
        if is_unavailable {
            self.draw_outage(lane, fault);
        }
        let strip = self.affected_server_lane(fault);
        // On a server's lane, the icon follows the fault, so that it does not hide a short-lived key.
        let icon_x = if strip.is_some() { (x + 9.0).min(self.right - 7.0) } else { x };
        let placed = match strip {
            Some(strip) if self.label_fault_in_lane(fault, icon_x + 11.0, strip) => None,
            _ => self.place_fault_label(fault, Point::new(icon_x - 7.0, y), strip.is_some()),
        };
        let label_icon = placed.as_ref().map(|placed| Point::new(placed.x + 7.0, y));
        // Without a label, draw only the icon. If the icon does not fit either, draw only the line.
        let lone_icon = match strip {
            Some(strip) => Some(Point::new(icon_x, strip.middle())),
            None => placed.is_none().then_some(Point::new(x, y)),
        };
        let lone_icon = lone_icon
            .filter(|&at| self.space.is_free(Rect::around(at, 8.0, 8.0), ObstacleKind::Solid));
        let icons: Vec<Point> = label_icon.into_iter().chain(lone_icon).collect();
        for &icon in &icons {
            self.space.reserve(Rect::around(icon, 8.0, 8.0), ObstacleKind::Solid);
        }
        let line = [
            Point::new(x, lane.top - 3.0),
            Point::new(x, lane.bottom()),
            label_icon.unwrap_or(Point::new(x, y)),
        ];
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
            let (at, size) =
                (Point::new(placed.x - 2.0, y - 8.0), Size::new(placed.width + 4.0, 16.0));
            self.rect(Layer::Message, at, size, Style::fill(ColorRole::Background));
            let at = Point::new(placed.x + FAULT_ICON_WIDTH, y);
            self.text(Layer::Text, at, &placed.text, self.font_size, true, ColorRole::Foreground);
        }
        for icon in icons {
            self.draw_fault_icon(fault.kind, icon);
        }
    }

    /// Finds a position near `(x, y)` for a service fault's label, preferably one where it does not
    /// cover the line of the next grant.
    ///
    /// If `has_own_icon` is set, the fault is also marked on a server's lane, so the label may move
    /// past that grant.
    fn place_fault_label(
        &mut self,
        fault: &ServiceFault,
        Point { x, y }: Point,
        has_own_icon: bool,
    ) -> Option<PlacedLabel> {
        let (candidates, at) = (labels::service_fault(self.run, fault), fault.span.from);
        let label =
            self.floating_label(candidates, LabelAnchor::Start(x), y, at, ColorRole::Foreground);
        let near = LabelConstraints {
            max_offset: 40.0,
            icon_width: FAULT_ICON_WIDTH,
            ..label.constraints
        };
        let mut alternatives = Vec::new();
        if let Some(grant_x) = self.next_grant_x(at) {
            let before =
                LabelConstraints { min_x: (x - 4.0).max(self.left), max_x: grant_x - 3.0, ..near };
            let after = LabelConstraints { min_x: grant_x + 16.0, max_offset: 260.0, ..near };
            alternatives.push(before);
            alternatives.extend(has_own_icon.then_some(after));
        }
        alternatives.push(near);
        alternatives.iter().find_map(|constraints| self.space.place(&label.candidates, constraints))
    }

    pub fn draw_fault_icon(&mut self, kind: ServiceFaultKind, at: Point) {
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

    /// Draws the hands of a clock icon.
    pub fn draw_clock_hands(&mut self, Point { x, y }: Point) {
        let hands = [Point::new(x, y - 4.0), Point::new(x, y), Point::new(x + 3.0, y + 1.5)];
        self.path(Layer::Top, &hands, Stroke::new(ColorRole::Foreground, 1.6));
    }

    /// Draws a red background behind clients that work at the same time. If no work overlaps,
    /// highlights clients whose leases overlap instead.
    pub fn draw_overlap(&mut self) {
        let run = self.run;
        if let Some(longest) = run.longest_work_overlap() {
            for overlap in self.thin_out(&run.work_overlaps, 6.0, |it| (it.span.from, it.span.to)) {
                self.draw_conflict(overlap);
            }
            self.label_conflict(longest, labels::work_overlap(longest, run.workload()));
        } else if let Some(overlap) = &run.lease_overlap {
            self.draw_conflict(overlap);
            self.label_conflict(overlap, labels::overlap(overlap, run));
        }
    }

    /// Returns the lanes of the first and last clients involved in an overlap, or `None` if
    /// playback has not reached the overlap yet.
    fn outer_lanes(&self, overlap: &Overlap) -> Option<[Lane; 2]> {
        let ends = [overlap.clients.first()?, overlap.clients.last()?];
        self.has_reached(overlap.span.from).then(|| ends.map(|&id| self.lanes.client(id)))
    }

    fn draw_conflict(&mut self, overlap: &Overlap) {
        let Some([first, last]) = self.outer_lanes(overlap) else { return };
        let (from, to) = (self.x(overlap.span.from), self.visible_x(overlap.span.to));
        let (top, bottom) = (first.top - 4.0, last.bottom() + 4.0);
        let size = Size::new(to - from, bottom - top);
        self.rect(
            Layer::Background,
            Point::new(from, top),
            size,
            Style::fill(ColorRole::DangerSurface),
        );
        for x in [from, to] {
            self.line(
                Layer::Background,
                Point::new(x, top),
                Point::new(x, bottom),
                Stroke::new(ColorRole::Danger, 1.5),
            );
        }
    }

    fn label_conflict(&mut self, overlap: &Overlap, candidates: Vec<String>) {
        let Some([first, last]) = self.outer_lanes(overlap) else { return };
        let (from, to) = (self.x(overlap.span.from), self.x(overlap.span.to));
        // Other clients may lie between the two, so put the label directly above the last lane.
        let above = self.lanes.clients.iter().rfind(|lane| lane.top < last.top).unwrap_or(&first);
        let y = (above.bottom() + last.top) / 2.0;
        let label = self.floating_label(
            candidates,
            LabelAnchor::Middle((from + to) / 2.0),
            y,
            overlap.span.from,
            ColorRole::Danger,
        );
        let constraints = LabelConstraints { font_size: 13, margin: 1.0, ..label.constraints };
        let bounded = LabelConstraints { min_x: from + 3.0, max_x: to - 3.0, ..constraints };
        let inside =
            Label { constraints: bounded, background: LabelBackground::Transparent, ..label };
        // If the overlap is too narrow for any text, the shortest text goes next to it.
        let shortest: Vec<String> = inside.candidates.last().cloned().into_iter().collect();
        let beside = [LabelAnchor::Beside(from - 6.0, to + 6.0), LabelAnchor::Start(to + 6.0)].map(
            |anchor| {
                let constraints = LabelConstraints { anchor, max_offset: 2.0, ..constraints };
                Label { candidates: shortest.clone(), constraints, ..inside }
            },
        );
        self.queue_alternatives(Priority::Conflict, [inside].into_iter().chain(beside).collect());
    }
}
