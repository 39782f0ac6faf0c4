//! Draws the servers of Redlock, as thin strips or as lanes.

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

/// The size of a server's name.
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
                self.draw_unreachable(server, Lane { top, height: strip });
            }
            let pen = Stroke::new(ColorRole::Hairline, 1.0);
            self.line(Layer::Background, (self.left, middle), (self.playhead_x(), middle), pen);
            let keys = run.keys.iter().filter(|key| key.server == server);
            for key in
                self.thin_out(keys, self.min_bar_spacing(), |key| (key.span.from, key.span.to))
            {
                self.draw_key(key, top, strip);
            }
            for upset in run.service_faults.iter().filter(|upset| upset.server == server) {
                if upset.kind == ServiceFaultKind::Restarted && self.has_reached(upset.span.from) {
                    let (from, to) = (self.x(upset.span.from), self.visible_x(upset.span.to));
                    self.rect(
                        Layer::Bar,
                        (from, top + 1.2),
                        (to - from, strip - 2.4),
                        SERVER_DOWN_STYLE,
                    );
                }
            }
        }
        for (_, turn) in self.visible_tenures() {
            self.label_majority(lane, strip, turn);
        }
    }

    fn draw_server_name(&mut self, server: ServerId, y: f64) {
        let name = server_name(server, self.run.setup());
        self.text(Layer::Text, (0.0, y), &name, SERVER_FONT_SIZE, false, ColorRole::Foreground);
    }

    /// The lane of the server that a fault hits, if there are several and it hits only one.
    pub fn affected_server_lane(&self, fault: &ServiceFault) -> Option<Lane> {
        let is_of_all = matches!(fault.kind, ServiceFaultKind::Outage | ServiceFaultKind::Revoked);
        let height =
            self.lanes.lock.height / self.run.multi_server_count().filter(|_| !is_of_all)? as f64;
        Some(Lane { top: self.lanes.lock.top + fault.server.index() as f64 * height, height })
    }

    /// A black line along a server for as long as a client cannot reach it, as above a client that
    /// is cut off from all.
    fn draw_unreachable(&mut self, server: ServerId, lane: Lane) {
        let run = self.run;
        for client in run.attempts() {
            for cut in client.partitions.iter().filter(|cut| cut.server == Some(server)) {
                let (id, from) = (client.id, self.x(cut.span.from));
                if self.has_reached(cut.span.from) {
                    let ends = [from, self.visible_x(cut.span.to)].map(|x| (x, lane.middle()));
                    self.path(Layer::Background, &ends, Stroke::new(ColorRole::Foreground, 3.0));
                }
                // The words stand in the first gap between two keys that is wide enough.
                let keys = || {
                    run.keys
                        .iter()
                        .filter(|key| key.server == server && key.span.to > cut.span.from)
                };
                let starts = [from].into_iter().chain(keys().map(|key| self.x(key.span.to)));
                let ends = keys().map(|key| self.x(key.span.from)).chain([self.right]);
                let Some((min_x, to)) = starts.zip(ends).find(|(from, to)| to - from > 64.0) else {
                    continue;
                };
                let words = labels::unreachable_server(id);
                let note = self.floating_label(
                    words,
                    LabelAnchor::Start(min_x + 4.0),
                    lane.middle(),
                    cut.span.from,
                    ColorRole::Foreground,
                );
                let constraints = LabelConstraints {
                    font_size: SERVER_FONT_SIZE,
                    is_bold: false,
                    min_x,
                    max_x: to.min(self.x(cut.span.to)),
                    ..note.constraints
                };
                self.queue_label(Priority::Fault, Label { constraints, ..note });
            }
        }
    }

    /// A key is full while its client has a majority, and pale while it has not.
    fn draw_key(&mut self, key: &ServerKey, top: f64, strip: f64) {
        let turns = self.run.tenures.iter().filter(|turn| turn.client == key.client);
        let turns: Vec<&Tenure> = turns.collect();
        let changes = turns.iter().flat_map(|turn| [turn.span.from, turn.span.to]);
        let within = |at: &Time| *at > key.span.from && *at < key.span.to;
        let mut edges: Vec<Time> = changes.filter(within).collect();
        edges.extend([key.span.from, key.span.to]);
        edges.sort_unstable();
        for (piece, pair) in edges.windows(2).enumerate() {
            let (from, to) = (pair[0], pair[1]);
            if !self.has_reached(from) {
                break;
            }
            let has_majority =
                turns.iter().any(|turn| turn.span.from <= from && turn.span.to >= to);
            let (left, right) = (self.x(from), self.visible_x(to));
            let least = if piece == 0 && has_majority { 3.0 } else { 0.0 };
            let edge = ColorRole::Client(key.client, Shade::Outline);
            let look = if has_majority {
                Style::fill(ColorRole::for_client(key.client)).with_stroke(edge, 1.0)
            } else {
                Style::fill(ColorRole::Client(key.client, Shade::Faint)).with_stroke(edge, 1.0)
            };
            let size = ((right - left).max(least) - 0.7, strip - 2.4);
            self.rect(Layer::Bar, (left + 0.7, top + 1.2), size, look);
            if !has_majority && self.run.has_per_server_faults() {
                let words = labels::minority_key(key.client);
                let label = self.bar_label(
                    words,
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

    /// A word on neighbouring strips of the same client.
    fn label_majority(&mut self, lane: Lane, strip: f64, turn: &Tenure) {
        let run = self.run;
        let from = self.x(turn.span.from);
        // A client's last servers answer a little later than those that make its majority.
        let soon = turn.span.from + run.setup().latency * 2;
        let key = |server: usize| {
            run.keys.iter().find(|key| {
                key.server.index() == server
                    && key.client == turn.client
                    && key.span.from <= soon
                    && key.span.to > turn.span.from
            })
        };
        let servers = usize::from(run.setup().servers());
        let font = f64::from(self.font_size);
        // The strips with most room: how much, how many, the last one, and where they end.
        let mut best: Option<(f64, usize, usize, Time)> = None;
        for first in 0..servers {
            let mut end = turn.span.to;
            for last in first..servers {
                let Some(key) = key(last) else {
                    break;
                };
                end = end.min(key.span.to);
                let count = last - first + 1;
                let room = (self.x(end) - from).min(220.0) + count as f64 * 3.0;
                if count as f64 * strip >= font * 1.3 && best.is_none_or(|best| room > best.0) {
                    best = Some((room, count, last, end));
                }
            }
        }
        let (count, last, end) = match best {
            Some((_, count, last, end)) => (count, last, end),
            None if run.has_per_server_faults() => (1, 0, turn.span.to),
            None => return,
        };
        let client = turn.client;
        let (words, to) = (labels::quorum(run, turn), self.x(end));
        let ink = ColorRole::Client(client, Shade::Text);
        if run.has_per_server_faults() {
            let middle = (last - count / 2) as f64 + 0.5;
            let label = self.bar_label(words, from, to, lane.top + strip * middle, ink);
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
        let label = self.bar_label(words, from, to, lane.top + strip * middle, ink);
        self.queue_label(
            Priority::Conflict,
            Label {
                background: LabelBackground::BarSegment(ColorRole::for_client(client), from, to),
                ..label
            },
        );
    }
}
