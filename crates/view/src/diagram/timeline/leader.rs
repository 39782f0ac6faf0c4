//! Draws the storage of leaders: one block for each row of writes by the same client.

use locksim_analysis::run::{Interval, NEVER};
use locksim_model::ClientId;

use super::builder::outline_color;
use super::{DiagramBuilder, Layer, Priority};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::Style;
use crate::text::labels;

/// The least distance between two arrows of ordinary writes, in pixels.
const MIN_ARROW_SPACING: f64 = 36.0;
/// Rows that are narrower than this, in pixels, are one block if they follow each other.
const MIN_BLOCK_WIDTH: f64 = 24.0;

/// A row of writes by one client.
struct WriteSequence {
    client: ClientId,
    /// From its first write until that of the next row.
    span: Interval,
    /// Whether it replaces data that its client has not read.
    overwrites: bool,
}

impl DiagramBuilder<'_> {
    pub fn draw_terms(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        let size = (self.playhead_x() - self.left, lane.height);
        self.rect(Layer::Background, (self.left, lane.top), size, Style::fill(ColorRole::Surface));

        let writes =
            || run.accepted_writes.chunk_by(|one, next| one.write.client == next.write.client);
        let ends = writes().skip(1).map(|writes| writes[0].at).chain([NEVER]);
        let rows: Vec<WriteSequence> = (writes().zip(ends))
            .map(|(writes, to)| WriteSequence {
                client: writes[0].write.client,
                span: Interval { from: writes[0].at, to },
                overwrites: writes.iter().any(|it| !it.overwritten.is_empty()),
            })
            .collect();
        let is_contested = |row: &WriteSequence| {
            row.overwrites && self.x(row.span.to) - self.x(row.span.from) < MIN_BLOCK_WIDTH
        };
        let blocks = rows.chunk_by(|one, next| is_contested(one) && is_contested(next));
        let span = |rows: &&[WriteSequence]| (rows[0].span.from, rows[rows.len() - 1].span.to);
        for rows in self.thin_out(blocks, 3.0, span) {
            let (from, to) = span(&rows);
            self.draw_term_block(rows, Interval { from, to });
        }

        self.draw_leader_arrows();
        if let Some(loss) = run.last_lost_update() {
            self.draw_loss(loss, None);
        }
        if let Some(refused) = run.rejected_writes.first() {
            self.draw_rejection(refused);
        }
    }

    /// One row in its client's colour, or a red block for rows that overwrite each other.
    fn draw_term_block(&mut self, rows: &[WriteSequence], span: Interval) {
        let (lane, from) = (self.lanes.storage, self.x(span.from));
        let (look, words, ink) = match *rows {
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
            look,
        );
        let label = self.bar_label(words, from, self.x(span.to), lane.middle(), ink);
        self.queue_label(Priority::Detail, label);
    }

    fn draw_leader_arrows(&mut self) {
        let run = self.run;
        for client in run.setup().client_ids() {
            let own = run.accepted_writes.iter().filter(|it| it.write.client == client);
            let ordinary = own.filter(|it| !run.is_slow_write(&it.write, it.at));
            for saved in self.thin_out(ordinary, MIN_ARROW_SPACING, |it| (it.at, it.at)) {
                self.queue_optional_arrow(client, saved.write.sent_at, saved.at);
            }
        }
    }
}
