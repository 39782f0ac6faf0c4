//! Draws the storage: a block for each client’s data. Lost data breaks into pieces.

use locksim_analysis::run::{NEVER, Refused, Saved};
use locksim_model::{ClientId, Policy, WorkloadKind};

use super::drawing::rim;
use super::placement::{Label, Shown, Sign};
use super::{Drawing, Layer, Priority};
use crate::Resource;
use crate::diagram::collision::{Near, Weight, Wish};
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::{Look, Pen, Point};
use crate::text::labels;

/// A piece that falls out of a part that is hit.
struct Piece {
    /// Where it lies at last: to the right of the hit, in pixels.
    across: f64,
    /// And how deep below the document, as a part of the room there.
    down: f64,
    /// Its size, compared with the others.
    size: f64,
    /// By how many degrees it turns.
    turn: f64,
    /// Its corners, for a size of 1.
    outline: &'static [Point],
}

/// The pieces lie below the edge and after the hit, never before: left of it nothing is broken.
const PIECES: [Piece; 5] = [
    Piece {
        across: 13.0,
        down: 0.36,
        size: 1.1,
        turn: -16.0,
        outline: &[(-0.5, -0.5), (0.35, -0.55), (0.5, 0.2), (0.1, 0.55), (-0.45, 0.4)],
    },
    Piece {
        across: 43.0,
        down: 0.46,
        size: 1.0,
        turn: 33.0,
        outline: &[(-0.55, -0.35), (0.25, -0.55), (0.5, 0.4), (-0.35, 0.45)],
    },
    Piece {
        across: 68.0,
        down: 0.2,
        size: 0.85,
        turn: -48.0,
        outline: &[(-0.5, -0.4), (0.5, -0.25), (0.15, 0.55)],
    },
    Piece {
        across: 87.0,
        down: 0.6,
        size: 0.62,
        turn: 20.0,
        outline: &[(-0.5, 0.4), (0.0, -0.55), (0.55, 0.3)],
    },
    Piece {
        across: 32.0,
        down: 0.0,
        size: 0.66,
        turn: 14.0,
        outline: &[(-0.5, -0.5), (0.5, -0.1), (0.05, 0.55)],
    },
];

/// How far the pieces are apart, as a factor, if there is room for `room` pixels.
fn spread(room: f64) -> f64 {
    (room / 96.0).clamp(0.45, 1.0)
}

impl Drawing<'_> {
    pub fn draw_storage(&mut self) {
        if let Some(guards) = self.view.guards {
            return self.draw_effects(guards);
        }
        match self.run.workload() {
            WorkloadKind::Update => self.draw_file(),
            WorkloadKind::Cron => self.draw_inbox(),
            WorkloadKind::Leader => self.draw_terms(),
        }
    }

    fn draw_file(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        let first = run.saved.first().map_or(self.right, |saved| self.x(saved.at));
        let empty = (first.min(self.edge()) - self.left, lane.height);
        self.rect(Layer::Back, (self.left, lane.top), empty, Look::fill(Ink::Soft));
        for index in 0..run.saved.len() {
            self.draw_data_block(index);
        }
        for refused in &run.refused {
            self.draw_shield(refused);
        }
    }

    /// The document from one write to the next.
    fn draw_data_block(&mut self, index: usize) {
        let (lane, run) = (self.lanes.storage, self.run);
        let (saved, next) = (&run.saved[index], run.saved.get(index + 1));
        let until = next.map_or(NEVER, |next| next.at);
        let (from, to, seen) = (self.x(saved.at), self.x(until), self.seen_x(until));
        let hit = next.filter(|next| !next.lost.is_empty());
        let height = lane.height / saved.parts.len() as f64;
        for (row, &part) in saved.parts.iter().enumerate() {
            let top = lane.top + row as f64 * height;
            if self.sees(saved.at) {
                let is_hit =
                    hit.is_some_and(|next| next.lost.contains(&part) && self.sees(next.at));
                if is_hit {
                    self.draw_torn(part, (from, top), (to - from, height));
                } else {
                    let look = Look::fill(Ink::of(part)).edge(rim(part), 1.5);
                    self.rect(Layer::Bar, (from, top), (seen - from, height), look);
                }
            }
            if height >= f64::from(self.font) {
                let version =
                    (run.setup().check.policy() == Policy::Conditional).then_some(saved.version);
                let words =
                    labels::line(part, saved.parts.len() == 1 && !saved.lost.is_empty(), version);
                let to = to - if hit.is_some() { 10.0 } else { 0.0 };
                let ink = Ink::Client(part, Shade::On);
                let label = self.in_bar(words, from, to, top + height / 2.0, ink);
                self.label(Priority::Detail, label);
            }
        }
        if let Some(next) = hit {
            self.draw_loss(next, run.saved.get(index + 2));
        } else if saved.late && saved.lost.is_empty() && run.conflict().is_none() {
            let words = labels::late_write(saved.write.client);
            let note = self.below_storage(words, Near::Start(from), saved.at);
            let wish = Wish { lead: 23.0, ..note.wish };
            self.label(Priority::Fault, Label { wish, sign: Some(Sign::Late), ..note });
        }
    }

    /// A part that is whole until it is hit. There it ends in a torn edge.
    fn draw_torn(&mut self, part: ClientId, (left, top): Point, (width, height): Point) {
        let teeth = (height / 15.0).round().max(1.0) as usize;
        let depth = (width * 0.3).min(15.0);
        let tooth = |edge: usize| {
            let length = if edge % 2 == 1 { [1.0, 0.6, 0.85][edge / 2 % 3] } else { 0.0 };
            (left + width - 1.0 - depth * length, top + height * edge as f64 / (teeth * 2) as f64)
        };
        let corners = [(left, top)].into_iter().chain((0..=teeth * 2).map(tooth));
        let look = Look::fill(Ink::of(part)).edge(rim(part), 1.5);
        self.area(Layer::Bar, corners.chain([(left, top + height)]), look);
    }

    /// What a write does to data that it leaves out, and what is said of that.
    pub fn draw_loss(&mut self, hit: &Saved, after: Option<&Saved>) {
        let (lane, run) = (self.lanes.storage, self.run);
        let floor = self.lanes.sizes.floor;
        let x = self.x(hit.at);
        let end = after.map_or(self.right, |after| self.x(after.at));
        let (left, right) = (x - 10.0, x + 94.0 * spread(end - x));
        self.space.take((left, lane.bottom(), right, lane.bottom() + floor - 4.0), Weight::Solid);
        let is_last = run.saved.last() == Some(hit);
        let fallen = self.view.moment.filter(|_| is_last).map_or(1.0, |moment| moment.impact);
        // At the very edge there is no room for pieces.
        if self.sees(hit.at) && x < self.right - 45.0 {
            self.draw_pieces(hit, x, end, fallen);
        }
        let is_seen = |saved: &&Saved| !saved.lost.is_empty() && self.sees(saved.at);
        let seen: Vec<&Saved> = run.saved.iter().filter(is_seen).collect();
        if seen.last().is_some_and(|last| *last != hit) {
            return;
        }
        let mut losers: Vec<ClientId> =
            seen.iter().flat_map(|saved| &saved.lost).copied().collect();
        if losers.is_empty() {
            losers.clone_from(&hit.lost);
        }
        losers.sort_unstable();
        losers.dedup();
        let words = labels::loss(&losers, hit.write.client);
        let near = Near::Beside(left - 8.0, right + 8.0);
        let note = self.below_storage(words, near, hit.at);
        let shown = if fallen > 0.22 { note.shown } else { Shown::Never };
        let wish = Wish { lead: 23.0, ..note.wish };
        self.label(
            Priority::Harm,
            Label { wish, ink: Ink::Bad, shown, sign: Some(Sign::Lost), ..note },
        );
    }

    /// The pieces fall while `progress` goes from 0 to 1.
    fn draw_pieces(&mut self, hit: &Saved, x: f64, end: f64, progress: f64) {
        let (lane, floor) = (self.lanes.storage, self.lanes.sizes.floor);
        let spread = spread(end - x);
        // Leaders overwrite each other in turn, and only the last loss is drawn.
        let victims = if self.run.repeats() { self.run.losers() } else { hit.lost.clone() };
        let size = (lane.height * 0.58).clamp(17.0, 36.0) * spread.max(0.85);
        let fallen = progress * progress * (2.2 - 1.2 * progress);
        let hop = (progress * std::f64::consts::PI).sin();
        for (number, piece) in PIECES.iter().enumerate() {
            let client = victims[number % victims.len()];
            let (sine, cosine) = (piece.turn * fallen).to_radians().sin_cos();
            let size = piece.size * size;
            let number = number as f64;
            let start = lane.top + lane.height * (0.2 + number * 0.15);
            let rest = lane.bottom() + piece.down * (floor - 6.0);
            let left = x - 5.0 + (piece.across * spread + 5.0) * fallen;
            let top = start + (rest - start) * fallen - hop * (6.0 + number * 5.0);
            let corner = |&(across, down): &Point| {
                let turned = (across * cosine - down * sine, across * sine + down * cosine);
                (left + size * turned.0, top + size * turned.1)
            };
            let look = Look::fill(Ink::of(client)).edge(rim(client), 1.5);
            self.area(Layer::Mark, piece.outline.iter().map(corner), look);
        }
        if progress < 0.5 {
            self.draw_flash(x, lane.top, lane.height * (0.5 + progress * 1.7), progress);
        }
    }

    /// A star where the data is hit, for a moment.
    fn draw_flash(&mut self, x: f64, y: f64, radius: f64, progress: f64) {
        let corner = |corner: u8| {
            let reach = match corner % 4 {
                1 | 3 => 0.55,
                2 => 0.8,
                _ => 1.0,
            };
            let angle = f64::from(corner) * std::f64::consts::PI / 11.0 + 0.1;
            (x + radius * reach * angle.cos(), y + radius * reach * angle.sin())
        };
        let clear = (progress * 180.0).clamp(0.0, 100.0) as u8;
        self.area(Layer::Bar, (0..22).map(corner), Look { clear, ..Look::fill(Ink::Bad) });
    }

    /// A shield where a write is refused, below what that carried.
    pub fn draw_shield(&mut self, refusal: &Refused) {
        let lane = self.lanes.storage;
        // Where many clients need a high storage, the shield stays as it is.
        let half = lane.height.min(62.0) * 0.38;
        let x = self.x(refusal.at).min(self.right - half);
        self.space.take((x - half, lane.top, x + half, lane.bottom() + 2.0), Weight::Solid);
        if self.sees(refusal.at) {
            let hit = self.view.moment.map_or(1.0, |moment| moment.impact);
            let grown = 1.0 + 0.35 * (hit * std::f64::consts::PI).sin().max(0.0);
            self.draw_sign((x, lane.top + half + 7.0), half * grown);
        }
        let words = match self.view.guards {
            Some(Resource::Effect) => labels::same_key(),
            Some(Resource::Data | Resource::Work) | None => {
                labels::refusal(self.run.setup(), refusal)
            }
        };
        let note = self.below_storage(words, Near::Middle(x), refusal.at);
        self.label(Priority::Harm, note);
    }

    /// A shield with the bar of a no-entry sign.
    fn draw_sign(&mut self, (x, y): Point, radius: f64) {
        let corner = |(across, down): Point| (x + radius * across, y + radius * down);
        let outline =
            [(0.0, -1.0), (0.9, -0.62), (0.8, 0.3), (0.0, 1.12), (-0.8, 0.3), (-0.9, -0.62)];
        let look = Look::fill(Ink::Ink).edge(Ink::Paper, 2.5);
        self.area(Layer::Text, outline.map(corner), look);
        self.line(
            Layer::Text,
            corner((-0.45, 0.0)),
            corner((0.45, 0.0)),
            Pen::new(Ink::Paper, 5.0),
        );
    }
}
