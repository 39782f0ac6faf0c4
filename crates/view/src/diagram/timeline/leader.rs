//! Draws the storage lane for leader election. Consecutive writes by the same client form one
//! block.

use crate::diagram::geometry::{Point, Rect, Size};
use locksim_analysis::run::{AcceptedWrite, Interval, NEVER};
use locksim_model::ClientId;

use super::builder::outline_color;
use super::{DiagramBuilder, Layer, Priority};
use crate::diagram::collision::ObstacleKind;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::Style;
use crate::text::labels;

/// The minimum distance between the arrows of routine writes, in pixels.
const MIN_ARROW_SPACING: f64 = 36.0;
/// The distance between two writes at which the second starts a new series, in pixels.
const SERIES_GAP: f64 = 2.0 * MIN_ARROW_SPACING;
/// The minimum width of a block, in pixels. When leaders overwrite each other in quick succession,
/// narrower blocks are merged.
const MIN_BLOCK_WIDTH: f64 = 24.0;

/// Consecutive writes by one client.
struct WriteSequence {
    client: ClientId,
    /// The interval from this sequence's first write to the next sequence's first write.
    span: Interval,
    /// Whether the sequence overwrites data that its client has not read.
    overwrites: bool,
}

impl DiagramBuilder<'_> {
    pub fn draw_terms(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        self.draw_lane_background(lane);

        let writes = || {
            run.accepted_writes
                .chunk_by(|previous, next| previous.write.client == next.write.client)
        };
        let ends = writes().skip(1).map(|writes| writes[0].at).chain([NEVER]);
        let sequences: Vec<WriteSequence> = (writes().zip(ends))
            .map(|(writes, to)| WriteSequence {
                client: writes[0].write.client,
                span: Interval { from: writes[0].at, to },
                overwrites: writes.iter().any(|it| !it.overwritten.is_empty()),
            })
            .collect();
        let is_contested = |sequence: &WriteSequence| {
            sequence.overwrites
                && self.x(sequence.span.to) - self.x(sequence.span.from) < MIN_BLOCK_WIDTH
        };
        let blocks =
            sequences.chunk_by(|previous, next| is_contested(previous) && is_contested(next));
        let span = |sequences: &&[WriteSequence]| {
            (sequences[0].span.from, sequences[sequences.len() - 1].span.to)
        };
        for sequences in self.thin_out(blocks, 3.0, span) {
            let (from, to) = span(&sequences);
            self.draw_term_block(sequences, Interval { from, to });
        }

        self.draw_leader_arrows();
        if let Some(loss) = run.last_lost_update() {
            self.draw_loss(loss);
        }
        if let Some(rejected) = run.rejected_writes.first() {
            self.draw_rejection(rejected);
        }
    }

    /// Draws a block of writes. The block has the client's color if one client wrote, and is red if
    /// several clients overwrote each other.
    fn draw_term_block(&mut self, sequences: &[WriteSequence], span: Interval) {
        let (lane, from) = (self.lanes.storage, self.x(span.from));
        let (style, candidates, color) = match *sequences {
            [WriteSequence { client, .. }] => (
                Style::fill(ColorRole::for_client(client)).with_stroke(outline_color(client), 1.5),
                labels::leader_writes(client),
                ColorRole::Client(client, Shade::Text),
            ),
            _ => (
                Style::fill(ColorRole::DangerSurface).with_stroke(ColorRole::Danger, 1.5),
                labels::conflicting_writes(),
                ColorRole::Danger,
            ),
        };
        self.rect(
            Layer::Bar,
            Point::new(from, lane.top),
            Size::new(self.visible_x(span.to) - from, lane.height),
            style,
        );
        let label = self.bar_label(candidates, from, self.x(span.to), lane.middle(), color);
        self.queue_label(Priority::Detail, label);
    }

    /// Draws arrows for a sample of the routine writes. The sample includes the first and last
    /// writes of each series, so that the arrows span the whole time in which a leader writes.
    fn draw_leader_arrows(&mut self) {
        let run = self.run;
        for client in run.setup().client_ids() {
            let own = run.accepted_writes.iter().filter(|it| it.write.client == client);
            let routine: Vec<&AcceptedWrite> = own.filter(|write| !write.sent.is_slow()).collect();
            let (mut ends, mut between) = (Vec::new(), Vec::new());
            let distance =
                |from: &AcceptedWrite, to: &AcceptedWrite| self.x(to.at) - self.x(from.at);
            for series in routine.chunk_by(|previous, next| distance(previous, next) < SERIES_GAP) {
                let (first, last) = (series[0], series[series.len() - 1]);
                let is_inner = |it: &&AcceptedWrite| {
                    distance(first, it) >= MIN_ARROW_SPACING
                        && distance(it, last) >= MIN_ARROW_SPACING / 2.0
                };
                ends.extend([first, last]);
                between.extend(series.iter().copied().filter(is_inner));
            }
            let ends = self.thin_out(ends, MIN_ARROW_SPACING / 3.0, |it| (it.at, it.at));
            let between = self.thin_out(between, MIN_ARROW_SPACING, |it| (it.at, it.at));
            for accepted in ends.into_iter().chain(between) {
                self.queue_optional_arrow(client, accepted.write.sent_at, accepted.at);
            }
        }
        self.draw_write_ellipsis();
    }

    /// Draws an ellipsis after the last write if its sender is still leading, because the writes
    /// stop there only because the simulation does.
    fn draw_write_ellipsis(&mut self) {
        let run = self.run;
        let Some(last) = run.accepted_writes.last() else { return };
        let leader = run.attempt_at(last.write.client, last.at);
        let is_stalled = leader.hangs.iter().chain(&leader.pauses).any(|it| it.to > last.at);
        let is_rejected = run.rejected_writes.last().is_some_and(|it| it.at > last.at);
        if leader.hold_ended_at != NEVER || is_stalled || is_rejected {
            return;
        }
        let (x, y) = (self.x(last.at) + 22.0, self.lanes.storage.top - 6.0);
        let area = Rect::around(Point::new(x, y), 10.0, 2.0);
        if area.right < self.right && self.space.is_free(area, ObstacleKind::Line) {
            self.space.reserve(area, ObstacleKind::Solid);
            let style = Style::fill(ColorRole::Client(leader.id, Shade::Outline));
            for x in [x - 7.0, x, x + 7.0] {
                if x <= self.playhead_x() {
                    self.circle(Layer::Marker, Point::new(x, y), 1.8, style);
                }
            }
        }
    }
}
