//! Draws the lane of the lock: who has it, as the lock service sees it.

use locksim_analysis::run::{DelayedMessage, Overlap, ServiceFault, ServiceFaultKind, Turn};
use locksim_model::Duration;

use super::lanes::Lane;
use super::placement::{Ground, Label, Shown};
use super::writes::around;
use super::{Drawing, Form, Layer, Priority, Request};
use crate::diagram::collision::{Near, Weight, Wish};
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::{Look, Pen, Point};
use crate::text::labels;

/// A lock server that is down.
pub const DOWN: Look = Look { fill: Some(Ink::Hair), edge: None, clear: 0 };

impl Drawing<'_> {
    pub fn draw_lock(&mut self) {
        let lane = self.lanes.lock;
        let run = self.run;
        for (index, turn) in self.turns() {
            self.draw_news(lane, index, turn);
        }
        if run.servers().is_some() {
            self.draw_servers(lane);
        } else {
            for (_, turn) in self.turns() {
                self.draw_turn(lane, turn);
            }
            self.draw_unused_lease(lane);
        }
        for span in &run.held_back {
            if !self.sees(span.from) {
                continue;
            }
            let (from, to) = (self.x(span.from), self.seen_x(span.to));
            let (at, size) = ((from, lane.top + 1.0), (to - from, lane.height - 2.0));
            self.rect(Layer::Bar, at, size, Look::fill(Ink::Soft).edge(Ink::Mute, 1.5));

            let words = labels::held_back(span.length());
            let label = self.in_bar(words, from, self.x(span.to), lane.middle(), Ink::Ink);
            self.label(Priority::Fault, label);
        }
        for fault in &run.service_faults {
            self.ask(Priority::Fault, Request::Pin(*fault));
        }
    }

    /// A line from the lock to the client that learns that it has got it.
    fn draw_news(&mut self, lane: Lane, index: usize, turn: &Turn) {
        let client = self.run.holder(index);
        let Some(got) = client.got.filter(|_| client.turn == Some(index)) else {
            return;
        };
        let is_crowded = self.run.clients.len() > 3;
        let is_lost =
            |delayed: &DelayedMessage| delayed.at == turn.span.from && delayed.by.is_none();
        if is_crowded
            || client.delays.iter().any(is_lost)
            || !self.sees(got)
            || got.since(turn.span.from) > Duration::from_secs(2)
        {
            return;
        }
        let from = self.x(turn.span.from).max(self.left + 1.0);
        let to = self.x(got).max(from);
        let top = self.lanes.client(turn.client).top;
        let pen = Pen::new(Ink::Client(turn.client, Shade::Edge), 2.0);
        self.line(Layer::Wire, (from + 1.0, lane.bottom()), (to + 1.0, top), pen);
    }

    /// A full bar until the lease is over, and a thin one until the service has noticed.
    fn draw_turn(&mut self, lane: Lane, turn: &Turn) {
        if !self.sees(turn.span.from) {
            return;
        }
        let (from, over) = (self.x(turn.span.from), self.seen_x(turn.lease_over));
        let to = self.seen_x(turn.span.to);
        let look = Self::own(turn.client);
        let size = ((over - from).max(3.0), lane.height);
        self.round_rect(Layer::Bar, (from, lane.top), size, 3.0, look);
        if to - over > 3.0 {
            self.rect(Layer::Bar, (over - 2.0, lane.middle() - 4.0), (to - over + 2.0, 8.0), look);
        }
        let (over, to) = (self.x(turn.lease_over), self.x(turn.span.to));
        if to - over > 64.0 && self.view.form == Form::Wide {
            let words = labels::unnoticed(self.run.setup().service.kind());
            let note = self.note(
                words,
                Near::Beside(to - 4.0, over),
                lane.bottom() + 14.0,
                turn.lease_over,
                Ink::Mute,
            );
            self.label(
                Priority::Spare,
                Label { wish: Wish { far: 8.0, size: 13, is_bold: false, ..note.wish }, ..note },
            );
        }
        let renewals = self.draw_renewals(lane, turn);
        let words = labels::turn(self.run, turn, renewals);
        let label =
            self.in_bar(words, from, over, lane.middle(), Ink::Client(turn.client, Shade::On));
        let wish = match to - from < 40.0 {
            true => Wish {
                near: Near::Middle((from + over) / 2.0),
                from,
                to: over,
                margin: 0.0,
                ..label.wish
            },
            false => label.wish,
        };
        self.label(Priority::Lock, Label { wish, ..label });
    }

    /// An outline for the part of the first lease that its holder does not use. It stays open if
    /// it ends outside of the picture.
    fn draw_unused_lease(&mut self, lane: Lane) {
        let Some((turn, until)) = self.run.unused_lease() else { return };
        let (from, to) = (self.x(turn.span.to), self.x(until));
        let (top, bottom) = (lane.top + 0.5, lane.bottom() - 0.5);
        let pen = Pen::new(Ink::Client(turn.client, Shade::Edge), 1.0);
        if self.sees(turn.span.to) {
            self.line(Layer::Back, (from, top), (to, top), pen);
            self.line(Layer::Back, (from, bottom), (to, bottom), pen);
            if to < self.right {
                self.line(Layer::Back, (to, top), (to, bottom), pen);
            }
        }
        let within = self.run.turns.iter().filter(|later| later.span.from < until);
        let free = within.map(|later| self.x(later.span.to)).fold(from, f64::max);
        let label = self.in_bar(labels::unused_lease(turn), free, to, lane.middle(), Ink::Mute);
        let (wish, shown) = (Wish { is_bold: false, ..label.wish }, Shown::Since(turn.span.to));
        self.label(Priority::Routine, Label { wish, shown, ..label });
    }

    /// Draws a notch for each renewal. Returns how many there are.
    fn draw_renewals(&mut self, lane: Lane, turn: &Turn) -> usize {
        let own = self.run.tries().filter(|client| client.id == turn.client);
        let is_within = |at: &&locksim_model::Time| {
            **at > turn.span.from && **at < turn.lease_over.min(self.axis.end())
        };
        let renewals = own.flat_map(|client| &client.renewals).filter(is_within);
        let renewals: Vec<_> = renewals.copied().collect();
        for &at in self.thinned(&renewals, 12.0, |at| (**at, **at)) {
            let x = self.x(at);
            self.space.take((x - 3.0, lane.top - 1.0, x + 3.0, lane.top + 2.0), Weight::Solid);
            if self.sees(at) {
                let corners =
                    [(x - 5.0, lane.top - 1.0), (x + 5.0, lane.top - 1.0), (x, lane.top + 5.0)];
                self.area(Layer::Mark, corners, Look::fill(Ink::Paper));
            }
        }
        renewals.len()
    }

    /// A band for as long as the service answers nobody.
    fn draw_down(&mut self, lane: Lane, fault: &ServiceFault) {
        let (from, to) = (self.x(fault.span.from), self.seen_x(fault.span.to));
        if self.sees(fault.span.from) {
            let (at, size) = ((from, lane.top + 4.0), (to - from, lane.height - 8.0));
            self.rect(Layer::Mark, at, size, DOWN);
        }
        // The words of this band come before those of the bar below it, which have to stay outside.
        let end = self.x(fault.span.to);
        let label = self.in_bar(labels::down(self.run, fault), from, end, lane.middle(), Ink::Ink);
        self.write(&Label { wish: Wish { size: 13, is_bold: false, ..label.wish }, ..label });
        self.space.take((from, lane.top, end, lane.bottom()), Weight::Solid);
    }

    /// What happens to the service stands below the lock. Its sign is on the lane of the one server
    /// that it hits, or else on a pin before the words.
    pub fn pin(&mut self, fault: &ServiceFault) {
        let lane = self.lanes.lock;
        let y = (lane.bottom() + self.lanes.clients[0].top) / 2.0 - 2.0;
        let x = self.x(fault.span.from).max(self.left + 7.0).min(self.right - 7.0);
        if matches!(fault.kind, ServiceFaultKind::Leaderless | ServiceFaultKind::Outage) {
            self.draw_down(lane, fault);
        }
        let strip = self.strip_of(fault);
        let words = labels::service_fault(self.run, fault);
        let note = self.note(words, Near::Start(x - 7.0), y, fault.span.from, Ink::Ink);
        let lead = if strip.is_some() { 0.0 } else { 20.0 };
        let placed = self.space.place(&note.words, &Wish { far: 40.0, lead, ..note.wish });

        let sign = match (strip, &placed) {
            (Some(strip), _) => (x, strip.middle()),
            (None, Some(placed)) => (placed.x + 7.0, y),
            (None, None) => (x, y),
        };
        // Without words the sign stands alone, and without room there is only the line.
        let area = around(sign, 8.0, 8.0);
        let has_sign =
            strip.is_none() && placed.is_some() || self.space.is_free(area, Weight::Solid);
        if has_sign {
            self.space.take(area, Weight::Solid);
        }
        let line = [(x, lane.top - 3.0), (x, lane.bottom()), sign];
        if strip.is_none() {
            self.keep_clear(line[0], line[1]);
        }
        if !self.sees(fault.span.from) {
            return;
        }
        if strip.is_none() {
            self.path(Layer::Mark, &line, Pen::new(Ink::Ink, 2.0));
        }
        if let Some(placed) = &placed {
            let (at, size) = ((placed.x - 2.0, y - 8.0), (placed.width + 4.0, 16.0));
            self.rect(Layer::Wire, at, size, Look::fill(Ink::Paper));
            self.text(Layer::Text, (placed.x + lead, y), &placed.words, self.font, true, Ink::Ink);
        }
        if has_sign {
            self.draw_fault_sign(fault.kind, sign);
        }
    }

    fn draw_fault_sign(&mut self, kind: ServiceFaultKind, at: Point) {
        self.disc(Layer::Top, at, 7.0, Look::fill(Ink::Paper).edge(Ink::Ink, 2.0));
        match kind {
            ServiceFaultKind::ClockJumped | ServiceFaultKind::ClockSlewed(_) => self.hands(at),
            ServiceFaultKind::Leaderless
            | ServiceFaultKind::Promoted
            | ServiceFaultKind::Outage
            | ServiceFaultKind::Revoked
            | ServiceFaultKind::Restarted => self.cross(at, 2.6, Pen::new(Ink::Ink, 1.8)),
        }
    }

    /// The hands that turn a small disc into a clock.
    pub fn hands(&mut self, (x, y): Point) {
        let hands = [(x, y - 4.0), (x, y), (x + 3.0, y + 1.5)];
        self.path(Layer::Top, &hands, Pen::new(Ink::Ink, 1.6));
    }

    /// A red ground behind the clients that work at once, or else may rely on the lock at once.
    pub fn draw_overlap(&mut self) {
        let run = self.run;
        if let Some(longest) = run.longest_work_overlap() {
            for overlap in self.thinned(&run.work_overlaps, 6.0, |it| (it.span.from, it.span.to)) {
                self.draw_conflict(overlap);
            }
            self.name_conflict(longest, labels::at_work(longest, run.workload()));
        } else if let Some(overlap) = &run.lease_overlap {
            self.draw_conflict(overlap);
            self.name_conflict(overlap, labels::overlap(overlap, run.setup()));
        }
    }

    /// The lanes of the first and the last client of an overlap, once it has begun.
    fn outer_lanes(&self, overlap: &Overlap) -> Option<[Lane; 2]> {
        let ends = [overlap.clients.first()?, overlap.clients.last()?];
        self.sees(overlap.span.from).then(|| ends.map(|&id| self.lanes.client(id)))
    }

    fn draw_conflict(&mut self, overlap: &Overlap) {
        let Some([first, last]) = self.outer_lanes(overlap) else { return };
        let (from, to) = (self.x(overlap.span.from), self.seen_x(overlap.span.to));
        let (top, bottom) = (first.top - 4.0, last.bottom() + 4.0);
        let size = (to - from, bottom - top);
        self.rect(Layer::Back, (from, top), size, Look::fill(Ink::BadSoft));
        for x in [from, to] {
            self.line(Layer::Back, (x, top), (x, bottom), Pen::new(Ink::Bad, 1.5));
        }
    }

    fn name_conflict(&mut self, overlap: &Overlap, words: Vec<String>) {
        let Some([first, last]) = self.outer_lanes(overlap) else { return };
        let (from, to) = (self.x(overlap.span.from), self.x(overlap.span.to));
        // A third client may lie between the two, so the words go right above the last.
        let above = self.lanes.clients.iter().rfind(|lane| lane.top < last.top).unwrap_or(&first);
        let y = (above.bottom() + last.top) / 2.0;
        let note =
            self.note(words, Near::Middle((from + to) / 2.0), y, overlap.span.from, Ink::Bad);
        let wish = Wish { from: from + 3.0, to: to - 3.0, size: 13, margin: 1.0, ..note.wish };
        self.label(Priority::Conflict, Label { wish, ground: Ground::Bare, ..note });
    }
}
