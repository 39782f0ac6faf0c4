//! Draws the servers of Redlock, as thin strips or as lanes.

use locksim_analysis::run::{ServerKey, ServiceFault, ServiceFaultKind, Turn};
use locksim_model::{ServerId, Time};

use super::lanes::Lane;
use super::lock::DOWN;
use super::placement::{Ground, Label};
use super::{Drawing, Layer, Priority};
use crate::diagram::collision::{Near, Wish};
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::{Look, Pen};
use crate::text::{labels, server_name};

/// The size of a server's name.
const SMALL: i32 = 13;

impl Drawing<'_> {
    pub fn draw_servers(&mut self, lane: Lane) {
        let run = self.run;
        let servers = run.setup().servers();
        let strip = lane.height / f64::from(servers);
        for server in ServerId::first(servers) {
            let top = lane.top + server.index() as f64 * strip;
            let middle = top + strip / 2.0;
            if run.is_about_servers() {
                self.name_server(server, middle);
                self.draw_unreachable(server, Lane { top, height: strip });
            }
            let pen = Pen::new(Ink::Hair, 1.0);
            self.line(Layer::Back, (self.left, middle), (self.edge(), middle), pen);
            let keys = run.keys.iter().filter(|key| key.server == server);
            for key in self.thinned(keys, self.least_apart(), |key| (key.span.from, key.span.to)) {
                self.draw_key(key, top, strip);
            }
            for upset in run.service_faults.iter().filter(|upset| upset.server == server) {
                if upset.kind == ServiceFaultKind::Restarted && self.sees(upset.span.from) {
                    let (from, to) = (self.x(upset.span.from), self.seen_x(upset.span.to));
                    self.rect(Layer::Bar, (from, top + 1.2), (to - from, strip - 2.4), DOWN);
                }
            }
        }
        for (_, turn) in self.turns() {
            self.name_turn(lane, strip, turn);
        }
    }

    fn name_server(&mut self, server: ServerId, y: f64) {
        let name = server_name(server, self.run.setup());
        self.text(Layer::Text, (0.0, y), &name, SMALL, false, Ink::Ink);
    }

    /// The lane of the server that a fault hits, if there are several and it hits only one.
    pub fn strip_of(&self, fault: &ServiceFault) -> Option<Lane> {
        let is_of_all = matches!(fault.kind, ServiceFaultKind::Outage | ServiceFaultKind::Revoked);
        let height = self.lanes.lock.height / self.run.servers().filter(|_| !is_of_all)? as f64;
        Some(Lane { top: self.lanes.lock.top + fault.server.index() as f64 * height, height })
    }

    /// A black line along a server for as long as a client cannot reach it, as above a client that
    /// is cut off from all.
    fn draw_unreachable(&mut self, server: ServerId, lane: Lane) {
        let run = self.run;
        for client in run.tries() {
            for cut in client.cuts.iter().filter(|cut| cut.server == Some(server)) {
                let (id, from) = (client.id, self.x(cut.span.from));
                if self.sees(cut.span.from) {
                    let ends = [from, self.seen_x(cut.span.to)].map(|x| (x, lane.middle()));
                    self.path(Layer::Back, &ends, Pen::new(Ink::Ink, 3.0));
                }
                // The words stand in the first gap between two keys that is wide enough.
                let keys = || {
                    run.keys
                        .iter()
                        .filter(|key| key.server == server && key.span.to > cut.span.from)
                };
                let starts = [from].into_iter().chain(keys().map(|key| self.x(key.span.to)));
                let ends = keys().map(|key| self.x(key.span.from)).chain([self.right]);
                let Some((from, to)) = starts.zip(ends).find(|(from, to)| to - from > 64.0) else {
                    continue;
                };
                let words = labels::unreachable(id);
                let note = self.note(
                    words,
                    Near::Start(from + 4.0),
                    lane.middle(),
                    cut.span.from,
                    Ink::Ink,
                );
                let wish = Wish {
                    size: SMALL,
                    is_bold: false,
                    from,
                    to: to.min(self.x(cut.span.to)),
                    ..note.wish
                };
                self.label(Priority::Fault, Label { wish, ..note });
            }
        }
    }

    /// A key is full while its client has a majority, and pale while it has not.
    fn draw_key(&mut self, key: &ServerKey, top: f64, strip: f64) {
        let turns = self.run.turns.iter().filter(|turn| turn.client == key.client);
        let turns: Vec<&Turn> = turns.collect();
        let changes = turns.iter().flat_map(|turn| [turn.span.from, turn.span.to]);
        let within = |at: &Time| *at > key.span.from && *at < key.span.to;
        let mut edges: Vec<Time> = changes.filter(within).collect();
        edges.extend([key.span.from, key.span.to]);
        edges.sort_unstable();
        for (piece, pair) in edges.windows(2).enumerate() {
            let (from, to) = (pair[0], pair[1]);
            if !self.sees(from) {
                break;
            }
            let has_majority =
                turns.iter().any(|turn| turn.span.from <= from && turn.span.to >= to);
            let (left, right) = (self.x(from), self.seen_x(to));
            let least = if piece == 0 && has_majority { 3.0 } else { 0.0 };
            let edge = Ink::Client(key.client, Shade::Edge);
            let look = if has_majority {
                Look::fill(Ink::of(key.client)).edge(edge, 1.0)
            } else {
                Look::fill(Ink::Client(key.client, Shade::Ghost)).edge(edge, 1.0)
            };
            let size = ((right - left).max(least) - 0.7, strip - 2.4);
            self.rect(Layer::Bar, (left + 0.7, top + 1.2), size, look);
            if !has_majority && self.run.is_about_servers() {
                let words = labels::key(key.client);
                let label = self.in_bar(words, left, self.x(to), top + strip / 2.0, Ink::Ink);
                let wish = Wish { size: SMALL, is_bold: false, ..label.wish };
                self.label(Priority::Routine, Label { wish, ..label });
            }
        }
    }

    /// A word on neighbouring strips of the same client.
    fn name_turn(&mut self, lane: Lane, strip: f64, turn: &Turn) {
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
        let font = f64::from(self.font);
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
            None if run.is_about_servers() => (1, 0, turn.span.to),
            None => return,
        };
        let client = turn.client;
        let (words, to) = (labels::majority(run, turn), self.x(end));
        let ink = Ink::Client(client, Shade::On);
        if run.is_about_servers() {
            let middle = (last - count / 2) as f64 + 0.5;
            let label = self.in_bar(words, from, to, lane.top + strip * middle, ink);
            return self.label(
                Priority::Conflict,
                Label { wish: Wish { size: SMALL, ..label.wish }, ..label },
            );
        }
        let middle = last as f64 + 1.0 - count as f64 / 2.0;
        let label = self.in_bar(words, from, to, lane.top + strip * middle, ink);
        self.label(
            Priority::Conflict,
            Label { ground: Ground::Piece(Ink::of(client), from, to), ..label },
        );
    }
}
