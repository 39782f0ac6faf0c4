//! Draws the storage lane for leader election. Consecutive writes by the same client form one
//! block.

use locksim_analysis::run::{Interval, NEVER};
use locksim_model::ClientId;

use super::builder::outline_color;
use super::{DiagramBuilder, Layer, Priority};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::Style;
use crate::text::labels;

/// The minimum distance between the arrows of routine writes, in pixels.
const MIN_ARROW_SPACING: f64 = 36.0;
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
        let size = (self.playhead_x() - self.left, lane.height);
        self.rect(Layer::Background, (self.left, lane.top), size, Style::fill(ColorRole::Surface));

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
            self.draw_loss(loss, None);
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
            (from, lane.top),
            (self.visible_x(span.to) - from, lane.height),
            style,
        );
        let label = self.bar_label(candidates, from, self.x(span.to), lane.middle(), color);
        self.queue_label(Priority::Detail, label);
    }

    fn draw_leader_arrows(&mut self) {
        let run = self.run;
        for client in run.setup().client_ids() {
            let own = run.accepted_writes.iter().filter(|it| it.write.client == client);
            let routine = own.filter(|it| !run.is_slow_write(&it.write, it.at));
            for accepted in self.thin_out(routine, MIN_ARROW_SPACING, |it| (it.at, it.at)) {
                self.queue_optional_arrow(client, accepted.write.sent_at, accepted.at);
            }
        }
    }
}
