//! Draws the storage lane, with a block for each client's data. A block ends in a torn edge where
//! it is overwritten.

use crate::diagram::geometry::{Point, Rect, Size, Within as _};
use locksim_analysis::run::{AcceptedWrite, NEVER, RejectedWrite};
use locksim_analysis::sort::CompactSort as _;
use locksim_model::{ClientId, StorageCheckKind, WorkloadKind};

use super::builder::outline_color;
use super::headline::Headline;
use super::lanes::Footer;
use super::placement::{Icon, Label, Visibility};
use super::state_row::state_row;
use super::{DiagramBuilder, Layer, Priority};
use crate::Resource;
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::{Verdict, labels};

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

    /// Draws storage's state and, unless playback would give it away, the title of `verdict`.
    pub fn draw_footer(&mut self, verdict: Option<&Verdict>) {
        let (run, Footer { state, headline, .. }) = (self.run, self.lanes.footer);
        if let Some(row) = state {
            let size = self.server_font_size();
            self.merge(state_row(run, &run.storage_states(), row, size, self.viewport()));
        }
        if let Some(verdict) = verdict.filter(|_| self.now().is_none()) {
            let text = Headline::new(verdict, self.options.width, self.options.layout);
            self.layers[Layer::Text as usize]
                .extend(text.shapes(headline.between(self.left, self.right)));
        }
    }

    fn draw_file(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        let first = run.accepted_writes.first().map_or(self.right, |accepted| self.x(accepted.at));
        let empty = Size::new(first.min(self.playhead_x()) - self.left, lane.height);
        self.rect(
            Layer::Background,
            Point::new(self.left, lane.top),
            empty,
            Style::fill(ColorRole::Surface),
        );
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
                    self.draw_broken_block(
                        author,
                        Point::new(from, top),
                        Size::new(to - from, height),
                    );
                } else {
                    let style = Style::fill(ColorRole::for_client(author))
                        .with_stroke(outline_color(author), 1.5);
                    self.rect(
                        Layer::Bar,
                        Point::new(from, top),
                        Size::new(visible_to - from, height),
                        style,
                    );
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
            self.draw_loss(next);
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
    fn draw_broken_block(
        &mut self,
        author: ClientId,
        Point { x: left, y: top }: Point,
        Size { width, height }: Size,
    ) {
        let teeth = (height / 15.0).round().max(1.0) as usize;
        let depth = (width * 0.3).min(15.0);
        let tooth = |edge: usize| {
            let length = if edge % 2 == 1 { [1.0, 0.6, 0.85][edge / 2 % 3] } else { 0.0 };
            Point::new(
                left + width - 1.0 - depth * length,
                top + height * edge as f64 / (teeth * 2) as f64,
            )
        };
        let corners = [Point::new(left, top)].into_iter().chain((0..=teeth * 2).map(tooth));
        let style =
            Style::fill(ColorRole::for_client(author)).with_stroke(outline_color(author), 1.5);
        self.polygon(Layer::Bar, corners.chain([Point::new(left, top + height)]), style);
    }

    /// Labels a lost update. During playback, it also flashes.
    pub fn draw_loss(&mut self, overwrite: &AcceptedWrite) {
        let (lane, run) = (self.lanes.storage, self.run);
        let x = self.x(overwrite.at);
        let is_last = run.accepted_writes.last() == Some(overwrite);
        let progress = self
            .options
            .playhead
            .filter(|_| is_last)
            .map_or(1.0, |playhead| playhead.impact_progress);
        if self.has_reached(overwrite.at) && progress < 0.5 {
            self.draw_flash(x, lane.top, lane.height * (0.5 + progress * 1.7), progress);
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
        let anchor = LabelAnchor::Middle(x);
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

    /// Draws a brief starburst where data is overwritten.
    fn draw_flash(&mut self, x: f64, y: f64, radius: f64, progress: f64) {
        let corner = |corner: usize| {
            let reach = match corner % 4 {
                1 | 3 => 0.55,
                2 => 0.8,
                _ => 1.0,
            };
            Point::new(x, y).polar(radius * reach, corner)
        };
        let transparency = (progress * 180.0).within(0.0, 100.0) as u8;
        self.polygon(
            Layer::Bar,
            (0..24).map(corner),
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
        self.space.reserve(
            Rect::new(x - half, lane.top, x + half, lane.bottom() + 2.0),
            ObstacleKind::Solid,
        );
        if self.has_reached(rejected.at) {
            let progress = self.options.playhead.map_or(1.0, |playhead| playhead.impact_progress);
            let scale = 1.0 + 1.4 * progress * (1.0 - progress);
            self.draw_shield_icon(Point::new(x, lane.top + half + 7.0), half * scale);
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
    fn draw_shield_icon(&mut self, Point { x, y }: Point, radius: f64) {
        let corner = |(dx, dy): (f64, f64)| Point::new(x + radius * dx, y + radius * dy);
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
