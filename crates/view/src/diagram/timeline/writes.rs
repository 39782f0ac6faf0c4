//! Draws data on its way to the storage, with its token or version.

use locksim_analysis::run::Arrival;
use locksim_model::{ClientId, Time};

use super::drawing::{along, rim};
use super::lanes::Lane;
use super::placement::{Ground, Label};
use super::{Drawing, Layer, Priority, Request};
use crate::diagram::collision::{Near, Weight, Wish};
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::{Look, Pen, Point, Shape, Text};
use crate::text::{carried, labels};

/// The arrow of an ordinary write, among many like it.
#[derive(Clone, Copy)]
pub struct SpareArrow {
    client: ClientId,
    sent: Time,
    arrived: Time,
}

impl Drawing<'_> {
    pub fn draw_writes(&mut self) {
        let mut arrivals = self.run.featured_arrivals();
        if self.run.workload().is_scheduled() {
            arrivals = self.thinned(arrivals, self.least_apart(), |it| (it.write.sent, it.at));
        }
        for arrival in &arrivals {
            match self.above {
                Some(above) => self.draw_way_on(arrival, above),
                None => self.draw_way(arrival),
            }
        }
        self.draw_discs(&arrivals);
    }

    /// Asks for an arrow that only repeats others. It is left out where it would cross words.
    pub fn spare_arrow(&mut self, client: ClientId, sent: Time, arrived: Time) {
        self.ask(Priority::Spare, Request::Arrow(SpareArrow { client, sent, arrived }));
    }

    pub fn draw_spare_arrow(&mut self, SpareArrow { client, sent, arrived }: SpareArrow) {
        let from = (self.x(sent), self.lanes.client(client).bottom());
        let to = (self.x(arrived), self.lanes.storage.top);
        let area = (from.0 - 2.0, from.1 + 1.0, to.0 + 2.0, to.1 - 1.0);
        if self.sees(arrived) && self.space.is_free(area, Weight::Solid) {
            self.arrow(from, to, Pen::new(Ink::Client(client, Shade::Edge), 1.2));
        }
    }

    /// How far before the storage an arrow ends, so that its disc does not hide its head.
    fn clearance(&self, arrival: &Arrival) -> f64 {
        if carried(&arrival.write, self.run.setup()).is_empty() {
            0.0
        } else {
            self.lanes.sizes.disc
        }
    }

    /// The line from one storage to the next.
    fn draw_way_on(&mut self, arrival: &Arrival, above: Lane) {
        let (x, top, bottom) = (self.x(arrival.at), above.bottom(), self.lanes.storage.top);
        self.space.take((x - 2.0, above.bottom(), x + 2.0, bottom), Weight::Line);
        if self.sees(arrival.at) {
            let pen = Pen::new(Ink::Client(arrival.write.client, Shade::Edge), 2.0);
            self.arrow((x, top), (x, bottom - self.clearance(arrival)), pen);
        }
    }

    /// The line from a client to the storage.
    fn draw_way(&mut self, arrival: &Arrival) {
        let client = arrival.write.client;
        let from = (self.x(arrival.write.sent), self.lanes.client(client).bottom());
        let to = (self.x(arrival.at), self.lanes.storage.top);
        let at = |part: f64| along(from, to, part);
        self.keep_clear(from, to);
        let is_seen = self.sees(if arrival.is_slow { arrival.write.sent } else { arrival.at });
        if is_seen {
            let part = if arrival.is_slow && !self.sees(arrival.at) {
                ((self.edge() - from.0) / (to.0 - from.0)).clamp(0.0, 1.0)
            } else {
                1.0
            };
            let pen = Pen::new(Ink::Client(client, Shade::Edge), 2.0);
            let length = (to.0 - from.0).hypot(to.1 - from.1);
            self.arrow(from, at(part.min(1.0 - self.clearance(arrival) / length)), pen);
            if part < 1.0 {
                let radius = if self.lanes.sizes.disc > 0.0 { self.lanes.sizes.disc } else { 6.0 };
                let look = Look::fill(Ink::of(client)).edge(Ink::Paper, 2.0);
                self.disc(Layer::Top, at(part), radius, look);
            }
        }
        if arrival.is_slow && self.lanes.sizes.disc > 0.0 {
            let below = self.lanes.clients.get(client.index() + 1).unwrap_or(&self.lanes.storage);
            let y = (from.1 + below.top) / 2.0;
            let x = at((y - from.1) / (to.1 - from.1)).0;
            let latency = self.run.setup().latency;
            let route = arrival.at.since(arrival.write.sent).saturating_sub(latency);
            let words = labels::slow_write(client, route);
            let note = self.note(words, Near::Start(x + 14.0), y, arrival.write.sent, Ink::Ink);
            let wish = Wish { far: 120.0, ..note.wish };
            self.label(Priority::Conflict, Label { wish, ..note });
        }
    }

    /// Discs that would touch become dots. The decisive one keeps its number.
    fn draw_discs(&mut self, arrivals: &[Arrival]) {
        let radius = self.lanes.sizes.disc;
        let x = |at: Time| self.x(at).max(self.left + radius - 1.0).min(self.right - radius + 1.0);
        let mut places: Vec<f64> = arrivals.iter().map(|arrival| x(arrival.at)).collect();
        // A disc that would only just touch the next one steps aside, and still covers its arrow.
        for index in (1..places.len()).rev() {
            let aside = places[index] - radius * 2.0 - 1.1;
            if (0.0..radius * 0.7).contains(&(places[index - 1] - aside))
                && aside > self.left + radius
            {
                places[index - 1] = aside;
            }
        }
        let weight = |index: usize| (arrivals[index].is_decisive, index);
        let is_dot = |index: usize| {
            let hides = |other: usize| {
                (places[other] - places[index]).abs() < radius * 2.0 + 1.0
                    && weight(other) > weight(index)
            };
            (0..arrivals.len()).any(hides)
        };
        // Dots lie below the others.
        let carrying = (0..arrivals.len()).filter(|&index| self.clearance(&arrivals[index]) > 0.0);
        let (dots, discs): (Vec<usize>, Vec<usize>) = carrying.partition(|&index| is_dot(index));
        let dots = dots.into_iter().map(|index| (index, true));
        for (index, is_dot) in dots.chain(discs.into_iter().map(|index| (index, false))) {
            let arrival = &arrivals[index];
            let carried =
                if is_dot { String::new() } else { carried(&arrival.write, self.run.setup()) };
            let radius = if carried.is_empty() { (radius * 0.55).max(4.5) } else { radius };
            let center = (places[index], self.lanes.storage.top);
            self.space.take(around(center, radius + 1.0, radius), Weight::Solid);
            if self.sees(arrival.at) {
                self.token(arrival.write.client, center, radius, &carried, false);
            }
        }
    }

    /// A disc with what it carries.
    pub fn token(&mut self, client: ClientId, at: Point, radius: f64, carries: &str, flies: bool) {
        let look = Look::fill(Ink::of(client)).edge(rim(client), 2.0);
        self.disc(Layer::Top, at, radius, look);
        if !carries.is_empty() {
            let size = (radius as i32).max(12) - if carries.chars().count() > 2 { 2 } else { 0 };
            let text = Text {
                words: carries.into(),
                at,
                is_centred: true,
                size,
                is_bold: true,
                ink: Ink::Client(client, Shade::On),
                flies,
            };
            self.add(Layer::Top, Shape::Text(text));
        }
    }

    /// A message in the air, with the way that it has come.
    pub fn carrier(
        &mut self,
        client: ClientId,
        from: Point,
        at: Point,
        radius: f64,
        carries: &str,
    ) {
        let pen = Pen::new(Ink::Client(client, Shade::Edge), 2.0);
        self.line(Layer::Top, from, at, pen);
        let carries = if self.lanes.sizes.disc > 0.0 { carries } else { "" };
        self.token(client, at, radius, carries, true);
    }

    /// What is said of a write that hit nothing, or of one that was refused.
    pub fn below_storage(&self, words: Vec<String>, near: Near, arrival: Time) -> Label {
        let y = self.lanes.storage.bottom() + self.lanes.sizes.floor / 2.0;
        Label { ground: Ground::Bare, ..self.note(words, near, y, arrival, Ink::Ink) }
    }
}

/// The area around a point.
pub fn around((x, y): Point, across: f64, down: f64) -> (f64, f64, f64, f64) {
    (x - across, y - down, x + across, y + down)
}
