//! Draws the Redlock servers as thin strips or as separate lanes.

use locksim_analysis::run::{ServerKey, ServiceFault, ServiceFaultKind, Tenure};
use locksim_model::{ServerId, Time};

use super::lanes::Lane;
use super::lock::SERVER_DOWN_STYLE;
use super::placement::{Label, LabelBackground};
use super::{DiagramBuilder, Layer, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::{labels, server_name};

/// The font size of server names.
const SERVER_FONT_SIZE: i32 = 13;

impl DiagramBuilder<'_> {
    pub fn draw_servers(&mut self, lane: Lane) {
        let run = self.run;
        let servers = run.setup().servers();
        let strip = lane.height / f64::from(servers);
        for server in ServerId::first(servers) {
            let top = lane.top + server.index() as f64 * strip;
            let middle = top + strip / 2.0;
            if run.has_per_server_faults() {
                self.draw_server_name(server, middle);
                self.draw_server_partitions(server, Lane { top, height: strip });
            }
            let stroke = Stroke::new(ColorRole::Hairline, 1.0);
            self.line(Layer::Background, (self.left, middle), (self.playhead_x(), middle), stroke);
            let keys = run.keys.iter().filter(|key| key.server == server);
            for key in
                self.thin_out(keys, self.min_bar_spacing(), |key| (key.span.from, key.span.to))
            {
                self.draw_lock_key(key, top, strip);
            }
            for fault in run.service_faults.iter().filter(|fault| fault.server == server) {
                if fault.kind == ServiceFaultKind::Restarted && self.has_reached(fault.span.from) {
                    let (from, to) = (self.x(fault.span.from), self.visible_x(fault.span.to));
                    self.rect(
                        Layer::Bar,
                        (from, top + 1.2),
                        (to - from, strip - 2.4),
                        SERVER_DOWN_STYLE,
                    );
                }
            }
        }
        for (_, tenure) in self.visible_tenures() {
            self.label_majority(lane, strip, tenure);
        }
    }

    fn draw_server_name(&mut self, server: ServerId, y: f64) {
        let name = server_name(server, self.run.setup());
        self.text(Layer::Text, (0.0, y), &name, SERVER_FONT_SIZE, false, ColorRole::Foreground);
    }

    /// Returns the lane of the affected server, if a fault affects exactly one of several servers.
    pub fn affected_server_lane(&self, fault: &ServiceFault) -> Option<Lane> {
        let affects_all =
            matches!(fault.kind, ServiceFaultKind::Outage | ServiceFaultKind::Revoked);
        let height =
            self.lanes.lock.height / self.run.multi_server_count().filter(|_| !affects_all)? as f64;
        Some(Lane { top: self.lanes.lock.top + fault.server.index() as f64 * height, height })
    }

    /// Draws a heavy line along a server's lane while a client is partitioned from that server.
    fn draw_server_partitions(&mut self, server: ServerId, lane: Lane) {
        let run = self.run;
        for client in run.attempts() {
            for partition in
                client.partitions.iter().filter(|partition| partition.server == Some(server))
            {
                let (id, from) = (client.id, self.x(partition.span.from));
                if self.has_reached(partition.span.from) {
                    let ends =
                        [from, self.visible_x(partition.span.to)].map(|x| (x, lane.middle()));
                    self.path(Layer::Background, &ends, Stroke::new(ColorRole::Foreground, 3.0));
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
                    font_size: SERVER_FONT_SIZE,
                    is_bold: false,
                    min_x,
                    max_x: to.min(self.x(partition.span.to)),
                    ..label.constraints
                };
                self.queue_label(Priority::Fault, Label { constraints, ..label });
            }
        }
    }

    /// Draws a bar for a lock key on one server. The bar is solid while the key's owner holds a
    /// majority of the servers, and faint otherwise.
    fn draw_lock_key(&mut self, key: &ServerKey, top: f64, strip: f64) {
        let tenures = self.run.tenures.iter().filter(|tenure| tenure.client == key.client);
        let tenures: Vec<&Tenure> = tenures.collect();
        let changes = tenures.iter().flat_map(|tenure| [tenure.span.from, tenure.span.to]);
        let within = |at: &Time| *at > key.span.from && *at < key.span.to;
        let mut edges: Vec<Time> = changes.filter(within).collect();
        edges.extend([key.span.from, key.span.to]);
        edges.sort_unstable();
        for (index, pair) in edges.windows(2).enumerate() {
            let (from, to) = (pair[0], pair[1]);
            if !self.has_reached(from) {
                break;
            }
            let has_majority =
                tenures.iter().any(|tenure| tenure.span.from <= from && tenure.span.to >= to);
            let (left, right) = (self.x(from), self.visible_x(to));
            let min_width = if index == 0 && has_majority { 3.0 } else { 0.0 };
            let outline = ColorRole::Client(key.client, Shade::Outline);
            let style = if has_majority {
                Style::fill(ColorRole::for_client(key.client)).with_stroke(outline, 1.0)
            } else {
                Style::fill(ColorRole::Client(key.client, Shade::Faint)).with_stroke(outline, 1.0)
            };
            let size = ((right - left).max(min_width) - 0.7, strip - 2.4);
            self.rect(Layer::Bar, (left + 0.7, top + 1.2), size, style);
            if !has_majority && self.run.has_per_server_faults() {
                let candidates = labels::minority_key(key.client);
                let label = self.bar_label(
                    candidates,
                    left,
                    self.x(to),
                    top + strip / 2.0,
                    ColorRole::Foreground,
                );
                let constraints = LabelConstraints {
                    font_size: SERVER_FONT_SIZE,
                    is_bold: false,
                    ..label.constraints
                };
                self.queue_label(Priority::Routine, Label { constraints, ..label });
            }
        }
    }

    /// Labels a Redlock tenure. The label spans adjacent servers on which the client holds the lock
    /// key.
    fn label_majority(&mut self, lane: Lane, strip: f64, tenure: &Tenure) {
        let run = self.run;
        let from = self.x(tenure.span.from);
        // The remaining servers reply slightly later than those that form the majority.
        let latest_start = tenure.span.from + run.setup().latency * 2;
        let key = |server: usize| {
            run.keys.iter().find(|key| {
                key.server.index() == server
                    && key.client == tenure.client
                    && key.span.from <= latest_start
                    && key.span.to > tenure.span.from
            })
        };
        let servers = usize::from(run.setup().servers());
        let font = f64::from(self.font_size);
        // The best group of adjacent servers so far, as (score, server count, last server, end
        // time).
        let mut best: Option<(f64, usize, usize, Time)> = None;
        for first in 0..servers {
            let mut end = tenure.span.to;
            for last in first..servers {
                let Some(key) = key(last) else {
                    break;
                };
                end = end.min(key.span.to);
                let count = last - first + 1;
                let score = (self.x(end) - from).min(220.0) + count as f64 * 3.0;
                if count as f64 * strip >= font * 1.3 && best.is_none_or(|best| score > best.0) {
                    best = Some((score, count, last, end));
                }
            }
        }
        let (count, last, end) = match best {
            Some((_, count, last, end)) => (count, last, end),
            None if run.has_per_server_faults() => (1, 0, tenure.span.to),
            None => return,
        };
        let client = tenure.client;
        let (candidates, to) = (labels::quorum(run, tenure), self.x(end));
        let color = ColorRole::Client(client, Shade::Text);
        if run.has_per_server_faults() {
            let middle = (last - count / 2) as f64 + 0.5;
            let label = self.bar_label(candidates, from, to, lane.top + strip * middle, color);
            return self.queue_label(
                Priority::Conflict,
                Label {
                    constraints: LabelConstraints {
                        font_size: SERVER_FONT_SIZE,
                        ..label.constraints
                    },
                    ..label
                },
            );
        }
        let middle = last as f64 + 1.0 - count as f64 / 2.0;
        let label = self.bar_label(candidates, from, to, lane.top + strip * middle, color);
        self.queue_label(
            Priority::Conflict,
            Label {
                background: LabelBackground::BarSegment(ColorRole::for_client(client), from, to),
                ..label
            },
        );
    }
}
