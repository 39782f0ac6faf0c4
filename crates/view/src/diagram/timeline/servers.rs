//! Draws the Redlock servers as thin strips or as named rows, above the row of their majority.

use crate::diagram::geometry::Point;
use locksim_analysis::run::{ServerKey, ServiceFault, ServiceFaultKind};

use locksim_model::ServerId;

use super::lanes::Lane;
use super::lock::SERVER_DOWN_STYLE;
use super::placement::Label;
use super::state_row::state_row;
use super::{DiagramBuilder, Layer, Layout, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Shape, Stroke, Style};
use crate::text::{labels, server_name};

/// The font size of server names and labels in the wide layout.
const SERVER_FONT_SIZE: i32 = 13;

impl DiagramBuilder<'_> {
    pub fn draw_servers(&mut self, majority: Lane) {
        let run = self.run;
        for server in ServerId::first(run.setup().servers()) {
            let row = self.lanes.server(run, server);
            if run.has_per_server_faults() {
                self.draw_server_name(server, row.middle());
                self.draw_server_partitions(server, row);
            }
            let ends = [self.left, self.playhead_x()].map(|x| Point::new(x, row.middle()));
            self.path(Layer::Backdrop, &ends, Stroke::new(ColorRole::Hairline, 1.0));
            let inset = (row.height * 0.15).min(1.2);
            let bar = Lane { top: row.top + inset, height: row.height - 2.0 * inset };
            let keys = run.keys.iter().filter(|key| key.server == server);
            for key in
                self.thin_out(keys, self.min_bar_spacing(), |key| (key.span.from, key.span.to))
            {
                self.draw_lock_key(key, bar);
            }
            for fault in run.service_faults.iter().filter(|fault| fault.server == server) {
                if fault.kind == ServiceFaultKind::Restarted && self.has_reached(fault.span.from) {
                    let area = bar.between(self.x(fault.span.from), self.visible_x(fault.span.to));
                    self.add(Layer::Bar, Shape::rect(area, SERVER_DOWN_STYLE));
                }
            }
        }
        let size = self.server_font_size();
        self.merge(state_row(run, &run.majority_states(), majority, size, self.viewport()));
    }

    fn draw_server_name(&mut self, server: ServerId, y: f64) {
        let name = server_name(server, self.run.setup());
        self.text(
            Layer::Text,
            Point::new(0.0, y),
            &name,
            self.server_font_size(),
            false,
            ColorRole::Foreground,
        );
    }

    /// Returns the lane of the affected server, if a fault affects exactly one of several servers.
    pub fn affected_server_lane(&self, fault: &ServiceFault) -> Option<Lane> {
        let affects_all =
            matches!(fault.kind, ServiceFaultKind::Outage | ServiceFaultKind::Revoked);
        self.lanes
            .majority
            .filter(|_| !affects_all)
            .map(|_| self.lanes.server(self.run, fault.server))
    }

    /// Places the label of an instantaneous fault at `x` in the lane of the affected server. Returns
    /// whether the lane is empty for long enough.
    pub fn label_fault_in_lane(&mut self, fault: &ServiceFault, x: f64, lane: Lane) -> bool {
        let at = fault.span.from;
        let next_key =
            self.run.keys.iter().find(|key| key.server == fault.server && key.span.to > at);
        let candidates = labels::service_fault(self.run, fault);
        let label = self.floating_label(
            candidates,
            LabelAnchor::Start(x),
            lane.middle(),
            at,
            ColorRole::Foreground,
        );
        let constraints = LabelConstraints {
            max_offset: 0.0,
            max_x: next_key.map_or(self.right, |key| self.x(key.span.from)),
            font_size: self.server_font_size(),
            is_bold: false,
            ..label.constraints
        };
        fault.span.to == at && self.place_label(&Label { constraints, ..label })
    }

    /// Draws a dotted line along a server's lane while a client is partitioned from that server.
    fn draw_server_partitions(&mut self, server: ServerId, lane: Lane) {
        let run = self.run;
        for client in run.attempts() {
            for partition in
                client.partitions.iter().filter(|partition| partition.server == Some(server))
            {
                let (id, from) = (client.id, self.x(partition.span.from));
                if self.has_reached(partition.span.from) {
                    let ends = [from, self.visible_x(partition.span.to)]
                        .map(|x| Point::new(x, lane.middle()));
                    self.path(
                        Layer::Background,
                        &ends,
                        Stroke { color: ColorRole::Muted, width: 2.0, dashes: Some((2.0, 3.0)) },
                    );
                }
                // Put the label in the first gap between lock keys that is wide enough.
                let keys = || {
                    run.keys
                        .iter()
                        .filter(|key| key.server == server && key.span.to > partition.span.from)
                };
                let starts = [from].into_iter().chain(keys().map(|key| self.x(key.span.to)));
                let ends = keys().map(|key| self.x(key.span.from)).chain([self.right]);
                let Some((min_x, to)) = starts.zip(ends).find(|(from, to)| to - from > 64.0) else {
                    continue;
                };
                let candidates = labels::unreachable_server(id);
                let label = self.floating_label(
                    candidates,
                    LabelAnchor::Start(min_x + 4.0),
                    lane.middle(),
                    partition.span.from,
                    ColorRole::Foreground,
                );
                let constraints = LabelConstraints {
                    font_size: self.server_font_size(),
                    is_bold: false,
                    min_x,
                    max_x: to.min(self.x(partition.span.to)),
                    ..label.constraints
                };
                self.queue_label(Priority::Fault, Label { constraints, ..label });
            }
        }
    }

    /// Draws a bar for a lock key on one server.
    fn draw_lock_key(&mut self, key: &ServerKey, lane: Lane) {
        let left = self.x(key.span.from);
        if self.has_reached(key.span.from) {
            let outline = ColorRole::Client(key.client, Shade::Outline);
            let style = Style::fill(ColorRole::for_client(key.client)).with_stroke(outline, 1.0);
            let area = lane.between(left + 0.7, self.visible_x(key.span.to).max(left + 1.5));
            self.add(Layer::Bar, Shape::rect(area, style));
        }
        if self.run.has_per_server_faults() {
            let (area, size) = (lane.between(left, self.x(key.span.to)), self.server_font_size());
            let color = ColorRole::Client(key.client, Shade::Text);
            let label = Label::in_bar(labels::server_key(key.client), area, size, color);
            self.queue_label(Priority::Routine, label.regular());
        }
    }

    /// Returns the font size of text in the lane of one server.
    pub fn server_font_size(&self) -> i32 {
        SERVER_FONT_SIZE - i32::from(self.options.layout != Layout::Wide)
    }
}
