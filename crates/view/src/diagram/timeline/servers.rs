//! Draws the Redlock servers as thin strips or as separate lanes.

use locksim_analysis::run::{ServerKey, ServiceFault, ServiceFaultKind, Tenure};
use locksim_analysis::sort::CompactSort as _;
use locksim_model::{ServerId, Time};

use super::lanes::Lane;
use super::lock::SERVER_DOWN_STYLE;
use super::placement::Label;
use super::{DiagramBuilder, Layer, Layout, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::{labels, server_name};

/// The font size of server names and labels in the wide layout.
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
            match run.has_per_server_faults() {
                true => self.label_majority_on_key(lane, strip, tenure),
                false => self.label_majority_below(lane, tenure),
            }
        }
    }

    fn draw_server_name(&mut self, server: ServerId, y: f64) {
        let name = server_name(server, self.run.setup());
        self.text(
            Layer::Text,
            (0.0, y),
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
        let height =
            self.lanes.lock.height / self.run.multi_server_count().filter(|_| !affects_all)? as f64;
        Some(Lane { top: self.lanes.lock.top + fault.server.index() as f64 * height, height })
    }

    /// Places the label of an instantaneous fault at `x` in the lane of the affected server. Returns
    /// whether the lane is empty for long enough to state the fault's effect.
    pub fn label_fault_in_lane(&mut self, fault: &ServiceFault, x: f64, lane: Lane) -> bool {
        let at = fault.span.from;
        let next_key =
            self.run.keys.iter().find(|key| key.server == fault.server && key.span.to > at);
        let mut candidates = labels::service_fault(self.run, fault);
        // The shortest variant omits the effect.
        candidates.pop();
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

    /// Draws a bar for a lock key on one server. The bar is solid while the key's owner holds a
    /// majority of the servers, and faint otherwise.
    fn draw_lock_key(&mut self, key: &ServerKey, top: f64, strip: f64) {
        let tenures = self.run.tenures.iter().filter(|tenure| tenure.client == key.client);
        let tenures: Vec<&Tenure> = tenures.collect();
        let changes = tenures.iter().flat_map(|tenure| [tenure.span.from, tenure.span.to]);
        let within = |at: &Time| *at > key.span.from && *at < key.span.to;
        let mut edges: Vec<Time> = changes.filter(within).collect();
        edges.extend([key.span.from, key.span.to]);
        edges.compact_sort();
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
                    font_size: self.server_font_size(),
                    is_bold: false,
                    ..label.constraints
                };
                self.queue_label(Priority::Routine, Label { constraints, ..label });
            }
        }
    }

    /// Labels a Redlock tenure below the lane, because the servers' strips are thinner than text.
    fn label_majority_below(&mut self, lane: Lane, tenure: &Tenure) {
        let from = self.x(tenure.span.from);
        let label = self.floating_label(
            labels::quorum(self.run, tenure),
            LabelAnchor::Start(from + 9.0),
            lane.bottom() + 10.0,
            tenure.span.from,
            ColorRole::Client(tenure.client, Shade::Outline),
        );
        let constraints = LabelConstraints {
            max_offset: 12.0,
            min_x: from + 9.0,
            max_x: self.next_grant_x(tenure.span.from).map_or(self.right, |x| x - 4.0),
            font_size: SERVER_FONT_SIZE,
            ..label.constraints
        };
        self.queue_label(Priority::Routine, Label { constraints, ..label });
    }

    /// Labels a Redlock tenure on the longest-lived of its lock keys, preferring the middle server.
    fn label_majority_on_key(&mut self, lane: Lane, strip: f64, tenure: &Tenure) {
        let run = self.run;
        // The remaining servers reply slightly later than those that form the majority.
        let latest_start = tenure.span.from + run.setup().latency * 2;
        let is_held = |key: &&ServerKey| {
            key.client == tenure.client
                && key.span.from <= latest_start
                && key.span.to > tenure.span.from
        };
        let end = |key: &ServerKey| key.span.to.min(tenure.span.to);
        let Some(last_end) = run.keys.iter().filter(is_held).map(end).max() else { return };
        let (from, to) = (self.x(tenure.span.from), self.x(last_end));
        let keys: Vec<&ServerKey> =
            run.keys.iter().filter(is_held).filter(|key| end(key) == last_end).collect();
        let y = lane.top + strip * (keys[keys.len() / 2].server.index() as f64 + 0.5);
        let color = ColorRole::Client(tenure.client, Shade::Text);
        let label = self.bar_label(labels::quorum(run, tenure), from, to, y, color);
        let constraints =
            LabelConstraints { font_size: self.server_font_size(), ..label.constraints };
        self.queue_label(Priority::Conflict, Label { constraints, ..label });
    }

    /// Returns the font size of text in the lane of one server.
    pub fn server_font_size(&self) -> i32 {
        SERVER_FONT_SIZE - i32::from(self.options.layout != Layout::Wide)
    }
}
