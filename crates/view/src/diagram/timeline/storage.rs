//! Draws the storage: a block for each client’s data. Lost data breaks into pieces.

use locksim_analysis::run::{AcceptedWrite, NEVER, RejectedWrite};
use locksim_model::{ClientId, StorageCheckKind, WorkloadKind};

use super::builder::outline_color;
use super::placement::{Icon, Label, Visibility};
use super::{DiagramBuilder, Layer, Priority};
use crate::Resource;
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Point, Stroke, Style};
use crate::text::labels;

/// A piece that falls out of a part that is hit.
struct Fragment {
    /// Where it lies at last: to the right of the hit, in pixels.
    x_offset: f64,
    /// And how deep below the document, as a part of the room there.
    depth: f64,
    /// Its size, compared with the others.
    size: f64,
    /// By how many degrees it turns.
    rotation: f64,
    /// Its corners, for a size of 1.
    outline: &'static [Point],
}

/// The pieces lie below the edge and after the hit, never before: left of it nothing is broken.
const FRAGMENTS: [Fragment; 5] = [
    Fragment {
        x_offset: 13.0,
        depth: 0.36,
        size: 1.1,
        rotation: -16.0,
        outline: &[(-0.5, -0.5), (0.35, -0.55), (0.5, 0.2), (0.1, 0.55), (-0.45, 0.4)],
    },
    Fragment {
        x_offset: 43.0,
        depth: 0.46,
        size: 1.0,
        rotation: 33.0,
        outline: &[(-0.55, -0.35), (0.25, -0.55), (0.5, 0.4), (-0.35, 0.45)],
    },
    Fragment {
        x_offset: 68.0,
        depth: 0.2,
        size: 0.85,
        rotation: -48.0,
        outline: &[(-0.5, -0.4), (0.5, -0.25), (0.15, 0.55)],
    },
    Fragment {
        x_offset: 87.0,
        depth: 0.6,
        size: 0.62,
        rotation: 20.0,
        outline: &[(-0.5, 0.4), (0.0, -0.55), (0.55, 0.3)],
    },
    Fragment {
        x_offset: 32.0,
        depth: 0.0,
        size: 0.66,
        rotation: 14.0,
        outline: &[(-0.5, -0.5), (0.5, -0.1), (0.05, 0.55)],
    },
];

/// How far the pieces are apart, as a factor, if there is room for `room` pixels.
fn fragment_spread(room: f64) -> f64 {
    (room / 96.0).clamp(0.45, 1.0)
}

impl DiagramBuilder<'_> {
    pub fn draw_storage(&mut self) {
        if let Some(guards) = self.options.protects {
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
        let first = run.accepted_writes.first().map_or(self.right, |saved| self.x(saved.at));
        let empty = (first.min(self.playhead_x()) - self.left, lane.height);
        self.rect(Layer::Background, (self.left, lane.top), empty, Style::fill(ColorRole::Surface));
        for index in 0..run.accepted_writes.len() {
            self.draw_data_block(index);
        }
        for refused in &run.rejected_writes {
            self.draw_rejection(refused);
        }
    }

    /// The document from one write to the next.
    fn draw_data_block(&mut self, index: usize) {
        let (lane, run) = (self.lanes.storage, self.run);
        let (saved, next) = (&run.accepted_writes[index], run.accepted_writes.get(index + 1));
        let until = next.map_or(NEVER, |next| next.at);
        let (from, to, seen) = (self.x(saved.at), self.x(until), self.visible_x(until));
        let hit = next.filter(|next| !next.overwritten.is_empty());
        let height = lane.height / saved.authors.len() as f64;
        for (row, &part) in saved.authors.iter().enumerate() {
            let top = lane.top + row as f64 * height;
            if self.has_reached(saved.at) {
                let is_hit = hit.is_some_and(|next| {
                    next.overwritten.contains(&part) && self.has_reached(next.at)
                });
                if is_hit {
                    self.draw_broken_block(part, (from, top), (to - from, height));
                } else {
                    let look = Style::fill(ColorRole::for_client(part))
                        .with_stroke(outline_color(part), 1.5);
                    self.rect(Layer::Bar, (from, top), (seen - from, height), look);
                }
            }
            if height >= f64::from(self.font_size) {
                let version = (run.setup().check.kind() == StorageCheckKind::Conditional)
                    .then_some(saved.version);
                let words = labels::file_line(
                    part,
                    saved.authors.len() == 1 && !saved.overwritten.is_empty(),
                    version,
                );
                let to = to - if hit.is_some() { 10.0 } else { 0.0 };
                let ink = ColorRole::Client(part, Shade::Text);
                let label = self.bar_label(words, from, to, top + height / 2.0, ink);
                self.queue_label(Priority::Detail, label);
            }
        }
        if let Some(next) = hit {
            self.draw_loss(next, run.accepted_writes.get(index + 2));
        } else if saved.is_late
            && saved.overwritten.is_empty()
            && run.first_holder_rejection().is_none()
        {
            let words = labels::late_write(saved.write.client);
            let note = self.label_below_storage(words, LabelAnchor::Start(from), saved.at);
            let constraints = LabelConstraints { icon_width: 23.0, ..note.constraints };
            self.queue_label(
                Priority::Fault,
                Label { constraints, icon: Some(Icon::Late), ..note },
            );
        }
    }

    /// A part that is whole until it is hit. There it ends in a torn edge.
    fn draw_broken_block(&mut self, part: ClientId, (left, top): Point, (width, height): Point) {
        let teeth = (height / 15.0).round().max(1.0) as usize;
        let depth = (width * 0.3).min(15.0);
        let tooth = |edge: usize| {
            let length = if edge % 2 == 1 { [1.0, 0.6, 0.85][edge / 2 % 3] } else { 0.0 };
            (left + width - 1.0 - depth * length, top + height * edge as f64 / (teeth * 2) as f64)
        };
        let corners = [(left, top)].into_iter().chain((0..=teeth * 2).map(tooth));
        let look = Style::fill(ColorRole::for_client(part)).with_stroke(outline_color(part), 1.5);
        self.polygon(Layer::Bar, corners.chain([(left, top + height)]), look);
    }

    /// What a write does to data that it leaves out, and what is said of that.
    pub fn draw_loss(&mut self, hit: &AcceptedWrite, after: Option<&AcceptedWrite>) {
        let (lane, run) = (self.lanes.storage, self.run);
        let floor = self.lanes.sizes.footer;
        let x = self.x(hit.at);
        let end = after.map_or(self.right, |after| self.x(after.at));
        let (left, right) = (x - 10.0, x + 94.0 * fragment_spread(end - x));
        self.space.reserve(
            (left, lane.bottom(), right, lane.bottom() + floor - 4.0),
            ObstacleKind::Solid,
        );
        let is_last = run.accepted_writes.last() == Some(hit);
        let fallen =
            self.options.playhead.filter(|_| is_last).map_or(1.0, |moment| moment.impact_progress);
        // At the very edge there is no room for pieces.
        if self.has_reached(hit.at) && x < self.right - 45.0 {
            self.draw_fragments(hit, x, end, fallen);
        }
        let is_seen =
            |saved: &&AcceptedWrite| !saved.overwritten.is_empty() && self.has_reached(saved.at);
        let seen: Vec<&AcceptedWrite> = run.accepted_writes.iter().filter(is_seen).collect();
        if seen.last().is_some_and(|last| *last != hit) {
            return;
        }
        let mut losers: Vec<ClientId> =
            seen.iter().flat_map(|saved| &saved.overwritten).copied().collect();
        if losers.is_empty() {
            losers.clone_from(&hit.overwritten);
        }
        losers.sort_unstable();
        losers.dedup();
        let words = labels::lost_update(&losers, hit.write.client);
        let near = LabelAnchor::Beside(left - 8.0, right + 8.0);
        let note = self.label_below_storage(words, near, hit.at);
        let visibility = if fallen > 0.22 { note.visibility } else { Visibility::Never };
        let constraints = LabelConstraints { icon_width: 23.0, ..note.constraints };
        self.queue_label(
            Priority::Violation,
            Label {
                constraints,
                color: ColorRole::Danger,
                visibility,
                icon: Some(Icon::Lost),
                ..note
            },
        );
    }

    /// The pieces fall while `progress` goes from 0 to 1.
    fn draw_fragments(&mut self, hit: &AcceptedWrite, x: f64, end: f64, progress: f64) {
        let (lane, floor) = (self.lanes.storage, self.lanes.sizes.footer);
        let spread = fragment_spread(end - x);
        // Leaders overwrite each other in turn, and only the last loss is drawn.
        let victims = if self.run.is_recurring() {
            self.run.overwritten_clients()
        } else {
            hit.overwritten.clone()
        };
        let size = (lane.height * 0.58).clamp(17.0, 36.0) * spread.max(0.85);
        let fallen = progress * progress * (2.2 - 1.2 * progress);
        let hop = (progress * std::f64::consts::PI).sin();
        for (number, piece) in FRAGMENTS.iter().enumerate() {
            let client = victims[number % victims.len()];
            let (sine, cosine) = (piece.rotation * fallen).to_radians().sin_cos();
            let size = piece.size * size;
            let number = number as f64;
            let start = lane.top + lane.height * (0.2 + number * 0.15);
            let rest = lane.bottom() + piece.depth * (floor - 6.0);
            let left = x - 5.0 + (piece.x_offset * spread + 5.0) * fallen;
            let top = start + (rest - start) * fallen - hop * (6.0 + number * 5.0);
            let corner = |&(across, down): &Point| {
                let turned = (across * cosine - down * sine, across * sine + down * cosine);
                (left + size * turned.0, top + size * turned.1)
            };
            let look =
                Style::fill(ColorRole::for_client(client)).with_stroke(outline_color(client), 1.5);
            self.polygon(Layer::Marker, piece.outline.iter().map(corner), look);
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
        let transparency = (progress * 180.0).clamp(0.0, 100.0) as u8;
        self.polygon(
            Layer::Bar,
            (0..22).map(corner),
            Style { transparency, ..Style::fill(ColorRole::Danger) },
        );
    }

    /// A shield where a write is refused, below what that carried.
    pub fn draw_rejection(&mut self, refusal: &RejectedWrite) {
        let lane = self.lanes.storage;
        // Where many clients need a high storage, the shield stays as it is.
        let half = lane.height.min(62.0) * 0.38;
        let x = self.x(refusal.at).min(self.right - half);
        self.space
            .reserve((x - half, lane.top, x + half, lane.bottom() + 2.0), ObstacleKind::Solid);
        if self.has_reached(refusal.at) {
            let hit = self.options.playhead.map_or(1.0, |moment| moment.impact_progress);
            let grown = 1.0 + 0.35 * (hit * std::f64::consts::PI).sin().max(0.0);
            self.draw_shield_icon((x, lane.top + half + 7.0), half * grown);
        }
        let words = match self.options.protects {
            Some(Resource::Effect) => labels::deduplicated_request(),
            Some(Resource::Data | Resource::Work) | None => {
                labels::rejected_write(self.run.setup(), refusal)
            }
        };
        let note = self.label_below_storage(words, LabelAnchor::Middle(x), refusal.at);
        self.queue_label(Priority::Violation, note);
    }

    /// A shield with the bar of a no-entry sign.
    fn draw_shield_icon(&mut self, (x, y): Point, radius: f64) {
        let corner = |(across, down): Point| (x + radius * across, y + radius * down);
        let outline =
            [(0.0, -1.0), (0.9, -0.62), (0.8, 0.3), (0.0, 1.12), (-0.8, 0.3), (-0.9, -0.62)];
        let look = Style::fill(ColorRole::Foreground).with_stroke(ColorRole::Background, 2.5);
        self.polygon(Layer::Text, outline.map(corner), look);
        self.line(
            Layer::Text,
            corner((-0.45, 0.0)),
            corner((0.45, 0.0)),
            Stroke::new(ColorRole::Background, 5.0),
        );
    }
}
