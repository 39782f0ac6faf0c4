//! Draws the storage lane, with a block for each client's data. A block breaks into fragments when
//! it is overwritten.

use locksim_analysis::run::{AcceptedWrite, NEVER, RejectedWrite};
use locksim_analysis::sort::CompactSort as _;
use locksim_model::{ClientId, StorageCheckKind, WorkloadKind};

use super::builder::outline_color;
use super::placement::{Icon, Label, Visibility};
use super::{DiagramBuilder, Layer, Priority};
use crate::Resource;
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Point, Stroke, Style};
use crate::text::labels;

/// A fragment that falls from an overwritten block.
struct Fragment {
    /// The final distance to the right of the overwrite, in pixels.
    x_offset: f64,
    /// The final depth in the footer, from 0 (directly below the storage lane) to 1 (at the bottom).
    depth: f64,
    /// The size relative to the other fragments.
    size: f64,
    /// The final rotation, in degrees.
    rotation: f64,
    /// The vertices at unit size.
    outline: &'static [Point],
}

/// Fragments land to the right of the overwrite, because the data is intact before that time, and
/// entirely below the lane, so that they do not cover the data that replaced them.
const FRAGMENTS: [Fragment; 5] = [
    Fragment {
        x_offset: 13.0,
        depth: 0.3,
        size: 1.1,
        rotation: -16.0,
        outline: &[(-0.5, -0.5), (0.35, -0.55), (0.5, 0.2), (0.1, 0.55), (-0.45, 0.4)],
    },
    Fragment {
        x_offset: 50.0,
        depth: 1.0,
        size: 1.0,
        rotation: 33.0,
        outline: &[(-0.55, -0.35), (0.25, -0.55), (0.5, 0.4), (-0.35, 0.45)],
    },
    Fragment {
        x_offset: 72.0,
        depth: 0.1,
        size: 0.85,
        rotation: -48.0,
        outline: &[(-0.5, -0.4), (0.5, -0.25), (0.15, 0.55)],
    },
    Fragment {
        x_offset: 87.0,
        depth: 0.9,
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

/// The minimum distance between a fallen fragment and the edges of the footer, in pixels.
const FRAGMENT_MARGIN: f64 = 3.0;

/// Returns the scale factor for the spacing of fragments, given the available width in pixels.
fn fragment_spread(available: f64) -> f64 {
    (available / 96.0).clamp(0.45, 1.0)
}

impl DiagramBuilder<'_> {
    pub fn draw_storage(&mut self) {
        if let Some(resource) = self.options.protects {
            return self.draw_effects(resource);
        }
        match self.run.workload() {
            WorkloadKind::Update => self.draw_file(),
            WorkloadKind::Cron => self.draw_inbox(),
            WorkloadKind::Leader => self.draw_terms(),
        }
    }

    fn draw_file(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        let first = run.accepted_writes.first().map_or(self.right, |accepted| self.x(accepted.at));
        let empty = (first.min(self.playhead_x()) - self.left, lane.height);
        self.rect(Layer::Background, (self.left, lane.top), empty, Style::fill(ColorRole::Surface));
        for index in 0..run.accepted_writes.len() {
            self.draw_data_block(index);
        }
        for rejected in &run.rejected_writes {
            self.draw_rejection(rejected);
        }
    }

    /// Draws the stored data from write `index` until the next write.
    fn draw_data_block(&mut self, index: usize) {
        let (lane, run) = (self.lanes.storage, self.run);
        let (accepted, next) = (&run.accepted_writes[index], run.accepted_writes.get(index + 1));
        let until = next.map_or(NEVER, |next| next.at);
        let (from, to, visible_to) = (self.x(accepted.at), self.x(until), self.visible_x(until));
        let overwrite = next.filter(|next| !next.overwritten.is_empty());
        let height = lane.height / accepted.authors.len() as f64;
        for (row, &author) in accepted.authors.iter().enumerate() {
            let top = lane.top + row as f64 * height;
            if self.has_reached(accepted.at) {
                let is_overwritten = overwrite.is_some_and(|next| {
                    next.overwritten.contains(&author) && self.has_reached(next.at)
                });
                if is_overwritten {
                    self.draw_broken_block(author, (from, top), (to - from, height));
                } else {
                    let style = Style::fill(ColorRole::for_client(author))
                        .with_stroke(outline_color(author), 1.5);
                    self.rect(Layer::Bar, (from, top), (visible_to - from, height), style);
                }
            }
            if height >= f64::from(self.font_size) {
                let version = (run.setup().check.kind() == StorageCheckKind::Conditional)
                    .then_some(accepted.version);
                let candidates = labels::file_line(
                    author,
                    accepted.authors.len() == 1 && !accepted.overwritten.is_empty(),
                    version,
                );
                let to = to - if overwrite.is_some() { 10.0 } else { 0.0 };
                let color = ColorRole::Client(author, Shade::Text);
                let label = self.bar_label(candidates, from, to, top + height / 2.0, color);
                self.queue_label(Priority::Detail, label);
            }
        }
        if let Some(next) = overwrite {
            self.draw_loss(next, run.accepted_writes.get(index + 2));
        } else if accepted.is_late
            && accepted.overwritten.is_empty()
            && run.first_holder_rejection().is_none()
        {
            let candidates = labels::late_write(accepted.write.client);
            let label = self.label_below_storage(candidates, LabelAnchor::Start(from), accepted.at);
            let constraints = LabelConstraints { icon_width: 23.0, ..label.constraints };
            self.queue_label(
                Priority::Fault,
                Label { constraints, icon: Some(Icon::Late), ..label },
            );
        }
    }

    /// Draws a block that ends in a jagged edge where it is overwritten.
    fn draw_broken_block(&mut self, author: ClientId, (left, top): Point, (width, height): Point) {
        let teeth = (height / 15.0).round().max(1.0) as usize;
        let depth = (width * 0.3).min(15.0);
        let tooth = |edge: usize| {
            let length = if edge % 2 == 1 { [1.0, 0.6, 0.85][edge / 2 % 3] } else { 0.0 };
            (left + width - 1.0 - depth * length, top + height * edge as f64 / (teeth * 2) as f64)
        };
        let corners = [(left, top)].into_iter().chain((0..=teeth * 2).map(tooth));
        let style =
            Style::fill(ColorRole::for_client(author)).with_stroke(outline_color(author), 1.5);
        self.polygon(Layer::Bar, corners.chain([(left, top + height)]), style);
    }

    /// Draws the fragments and label for a lost update.
    pub fn draw_loss(&mut self, overwrite: &AcceptedWrite, next: Option<&AcceptedWrite>) {
        let (lane, run) = (self.lanes.storage, self.run);
        let footer = self.lanes.sizes.footer;
        let x = self.x(overwrite.at);
        let end = next.map_or(self.right, |next| self.x(next.at));
        let (left, right) = (x - 10.0, x + 94.0 * fragment_spread(end - x));
        self.space.reserve(
            (left, lane.bottom(), right, lane.bottom() + footer - 4.0),
            ObstacleKind::Solid,
        );
        let is_last = run.accepted_writes.last() == Some(overwrite);
        let progress = self
            .options
            .playhead
            .filter(|_| is_last)
            .map_or(1.0, |playhead| playhead.impact_progress);
        // Fragments do not fit at the right edge.
        if self.has_reached(overwrite.at) && x < self.right - 45.0 {
            self.draw_fragments(overwrite, x, end, progress);
        }
        let is_visible = |accepted: &&AcceptedWrite| {
            !accepted.overwritten.is_empty() && self.has_reached(accepted.at)
        };
        let visible: Vec<&AcceptedWrite> = run.accepted_writes.iter().filter(is_visible).collect();
        if visible.last().is_some_and(|last| *last != overwrite) {
            return;
        }
        let mut victims: Vec<ClientId> =
            visible.iter().flat_map(|accepted| &accepted.overwritten).copied().collect();
        if victims.is_empty() {
            victims.clone_from(&overwrite.overwritten);
        }
        victims.compact_sort();
        victims.dedup();
        let candidates = labels::lost_update(&victims, overwrite.write.client);
        let anchor = LabelAnchor::Beside(left - 8.0, right + 8.0);
        let label = self.label_below_storage(candidates, anchor, overwrite.at);
        let visibility = if progress > 0.22 { label.visibility } else { Visibility::Never };
        let constraints = LabelConstraints { icon_width: 23.0, ..label.constraints };
        self.queue_label(
            Priority::Violation,
            Label {
                constraints,
                color: ColorRole::Danger,
                visibility,
                icon: Some(Icon::Lost),
                ..label
            },
        );
    }

    /// Draws the fragments, which fall as `progress` goes from 0 to 1.
    fn draw_fragments(&mut self, overwrite: &AcceptedWrite, x: f64, end: f64, progress: f64) {
        let (lane, footer) = (self.lanes.storage, self.lanes.sizes.footer);
        let spread = fragment_spread(end - x);
        // Leaders overwrite each other repeatedly, but only the last lost update is drawn. Its
        // fragments therefore include every client that lost data.
        let victims = if self.run.is_recurring() {
            self.run.overwritten_clients()
        } else {
            overwrite.overwritten.clone()
        };
        let size = (footer - 2.0 * FRAGMENT_MARGIN) * 0.72 * spread.max(0.7);
        let fallen = progress * progress * (2.2 - 1.2 * progress);
        let hop = (progress * std::f64::consts::PI).sin();
        for (index, fragment) in FRAGMENTS.iter().enumerate() {
            let client = victims[index % victims.len()];
            let (sine, cosine) = (fragment.rotation * fallen).to_radians().sin_cos();
            let size = fragment.size * size;
            let index = index as f64;
            let start = lane.top + lane.height * (0.2 + index * 0.15);
            let radius =
                size * fragment.outline.iter().map(|it| it.0.hypot(it.1)).fold(0.0, f64::max);
            let clearance = radius + FRAGMENT_MARGIN;
            let rest =
                lane.bottom() + clearance + fragment.depth * (footer - 2.0 * clearance).max(0.0);
            let left =
                (x - 5.0 + (fragment.x_offset * spread + 5.0) * fallen).min(self.right - radius);
            let top = start + (rest - start) * fallen - hop * (6.0 + index * 5.0);
            let corner = |&(dx, dy): &Point| {
                let rotated = (dx * cosine - dy * sine, dx * sine + dy * cosine);
                (left + size * rotated.0, top + size * rotated.1)
            };
            let style =
                Style::fill(ColorRole::for_client(client)).with_stroke(outline_color(client), 1.5);
            self.polygon(Layer::Marker, fragment.outline.iter().map(corner), style);
        }
        if progress < 0.5 {
            self.draw_flash(x, lane.top, lane.height * (0.5 + progress * 1.7), progress);
        }
    }

    /// Draws a brief starburst where data is overwritten.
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

    /// Returns the horizontal center and half the width of a rejected write's shield, in pixels.
    pub fn shield_extent(&self, rejected: &RejectedWrite) -> (f64, f64) {
        // Cap the shield size, because the storage lane grows with the number of clients.
        let half = self.lanes.storage.height.min(62.0) * 0.38;
        (self.x(rejected.at).min(self.right - half), half)
    }

    /// Draws a shield below the token of a rejected write.
    pub fn draw_rejection(&mut self, rejected: &RejectedWrite) {
        let lane = self.lanes.storage;
        let (x, half) = self.shield_extent(rejected);
        self.space
            .reserve((x - half, lane.top, x + half, lane.bottom() + 2.0), ObstacleKind::Solid);
        if self.has_reached(rejected.at) {
            let progress = self.options.playhead.map_or(1.0, |playhead| playhead.impact_progress);
            let scale = 1.0 + 0.35 * (progress * std::f64::consts::PI).sin().max(0.0);
            self.draw_shield_icon((x, lane.top + half + 7.0), half * scale);
        }
        let candidates = match self.options.protects {
            Some(Resource::Effect) => labels::deduplicated_request(),
            Some(Resource::Data | Resource::Work) | None => {
                labels::rejected_write(self.run.setup(), rejected)
            }
        };
        let label = self.label_below_storage(candidates, LabelAnchor::Middle(x), rejected.at);
        self.queue_label(Priority::Violation, label);
    }

    /// Draws a shield with a horizontal bar, like a no-entry sign.
    fn draw_shield_icon(&mut self, (x, y): Point, radius: f64) {
        let corner = |(dx, dy): Point| (x + radius * dx, y + radius * dy);
        let outline =
            [(0.0, -1.0), (0.9, -0.62), (0.8, 0.3), (0.0, 1.12), (-0.8, 0.3), (-0.9, -0.62)];
        let style = Style::fill(ColorRole::Foreground).with_stroke(ColorRole::Background, 2.5);
        self.polygon(Layer::Text, outline.map(corner), style);
        self.line(
            Layer::Text,
            corner((-0.45, 0.0)),
            corner((0.45, 0.0)),
            Stroke::new(ColorRole::Background, 5.0),
        );
    }
}
