//! Draws the storage of leaders: one block for each row of writes by the same client.

use locksim_analysis::run::{Interval, NEVER};
use locksim_model::ClientId;

use super::drawing::rim;
use super::{Drawing, Layer, Priority};
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::Look;
use crate::text::labels;

/// The least distance between two arrows of ordinary writes, in pixels.
const ARROWS_APART: f64 = 36.0;
/// Rows that are narrower than this, in pixels, are one block if they follow each other.
const NARROW: f64 = 24.0;

/// A row of writes by one client.
struct Row {
    client: ClientId,
    /// From its first write until that of the next row.
    span: Interval,
    /// Whether it replaces data that its client has not read.
    overwrites: bool,
}

impl Drawing<'_> {
    pub fn draw_terms(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        let size = (self.edge() - self.left, lane.height);
        self.rect(Layer::Back, (self.left, lane.top), size, Look::fill(Ink::Soft));

        let writes = || run.saved.chunk_by(|one, next| one.write.client == next.write.client);
        let ends = writes().skip(1).map(|writes| writes[0].at).chain([NEVER]);
        let rows: Vec<Row> = (writes().zip(ends))
            .map(|(writes, to)| Row {
                client: writes[0].write.client,
                span: Interval { from: writes[0].at, to },
                overwrites: writes.iter().any(|it| !it.lost.is_empty()),
            })
            .collect();
        let is_contested =
            |row: &Row| row.overwrites && self.x(row.span.to) - self.x(row.span.from) < NARROW;
        let blocks = rows.chunk_by(|one, next| is_contested(one) && is_contested(next));
        let span = |rows: &&[Row]| (rows[0].span.from, rows[rows.len() - 1].span.to);
        for rows in self.thinned(blocks, 3.0, span) {
            let (from, to) = span(&rows);
            self.draw_block(rows, Interval { from, to });
        }

        self.draw_leader_arrows();
        if let Some(loss) = run.loss() {
            self.draw_loss(loss, None);
        }
        if let Some(refused) = run.refused.first() {
            self.draw_shield(refused);
        }
    }

    /// One row in its client's colour, or a red block for rows that overwrite each other.
    fn draw_block(&mut self, rows: &[Row], span: Interval) {
        let (lane, from) = (self.lanes.storage, self.x(span.from));
        let (look, words, ink) = match *rows {
            [Row { client, .. }] => (
                Look::fill(Ink::of(client)).edge(rim(client), 1.5),
                labels::term(client),
                Ink::Client(client, Shade::On),
            ),
            _ => (Look::fill(Ink::BadSoft).edge(Ink::Bad, 1.5), labels::contested(), Ink::Bad),
        };
        self.rect(Layer::Bar, (from, lane.top), (self.seen_x(span.to) - from, lane.height), look);
        let label = self.in_bar(words, from, self.x(span.to), lane.middle(), ink);
        self.label(Priority::Detail, label);
    }

    fn draw_leader_arrows(&mut self) {
        let run = self.run;
        for client in run.setup().client_ids() {
            let own = run.saved.iter().filter(|it| it.write.client == client);
            let ordinary = own.filter(|it| !run.is_slow(&it.write, it.at));
            for saved in self.thinned(ordinary, ARROWS_APART, |it| (it.at, it.at)) {
                self.spare_arrow(client, saved.write.sent, saved.at);
            }
        }
    }
}
