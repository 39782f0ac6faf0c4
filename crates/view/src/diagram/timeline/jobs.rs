//! Draws a scheduled job: when it is due, who skips it, and the e-mails that arrive or do not.

use locksim_analysis::run::{ClientAttempt, NEVER, Saved};
use locksim_model::Time;

use super::lanes::Lane;
use super::placement::{Label, Sign};
use super::{Drawing, Layer, Priority};
use crate::diagram::collision::{Near, Weight, Wish};
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::{Look, Pen};
use crate::text::labels;

impl Drawing<'_> {
    /// A ring where a client tries the lock in vain.
    pub fn draw_skip(&mut self, lane: Lane, client: &ClientAttempt) {
        let Some(at) = client.skipped else {
            return;
        };
        let (x, y) = (self.x(at).max(self.left + 4.0), lane.middle());
        self.space.take((x - 5.0, y - 5.0, x + 5.0, y + 5.0), Weight::Solid);
        if self.sees(at) {
            self.disc(
                Layer::Mark,
                (x, y),
                4.0,
                Look::fill(Ink::Paper).edge(Ink::Client(client.id, Shade::Edge), 2.0),
            );
        }
        if self.run.is_featured(at) {
            let note = self.note(labels::skipping(), Near::Start(x + 9.0), y, at, Ink::Mute);
            self.label(
                Priority::Spare,
                Label { wish: Wish { far: 4.0, is_bold: false, ..note.wish }, ..note },
            );
        }
    }

    pub fn draw_inbox(&mut self) {
        self.draw_periods();
        for is_duplicate in [false, true] {
            let mails = self.run.saved.iter().filter(|it| it.is_duplicate == is_duplicate);
            for saved in self.thinned(mails, 10.0, |it| (it.at, it.at)) {
                self.draw_envelope(saved);
            }
        }
        for refused in self.thinned(&self.run.refused, 100.0, |it| (it.at, it.at)) {
            self.draw_shield(refused);
        }
    }

    /// The empty lane of a receiver, with the periods of a job.
    pub fn draw_periods(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        self.dots(self.left, self.edge(), lane.middle(), Ink::Line);
        for job in self.thinned(&run.jobs, 12.0, |job| (job.due, job.due)) {
            let x = self.x(job.due);
            if self.sees(job.due) {
                self.line(
                    Layer::Back,
                    (x, self.lanes.sizes.top),
                    (x, lane.bottom() + 6.0),
                    Pen::new(Ink::Line, 1.0),
                );
            }
            if job.is_featured {
                let words = labels::job_due(job.period);
                let note = self.below_storage(words, Near::Start(x), job.due);
                let wish = Wish { far: 6.0, size: 13, is_bold: false, ..note.wish };
                self.label(Priority::Routine, Label { wish, ink: Ink::Mute, ..note });
            }
        }
        self.draw_misses();
    }

    /// An empty red frame for each row of periods without an e-mail.
    fn draw_misses(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        let rows = run.jobs.split(|job| !job.is_missed).filter_map(|row| {
            let next = run.jobs.get(row.last()?.period.number() as usize);
            Some((row, next.map_or(NEVER, |job| job.due)))
        });
        for (row, until) in self.thinned(rows, 8.0, |(row, until)| (row[0].due, *until)) {
            let (from, known) = (self.x(row[0].due), until.min(run.end));
            // That nobody does a job shows only when its period is over.
            if self.sees(known.min(row[0].due + run.setup().workload.period().unwrap_or_default()))
            {
                let look = Look::fill(Ink::BadSoft).dashed(Ink::Bad, 1.5, (5.0, 4.0));
                self.rect(
                    Layer::Bar,
                    (from, lane.top + 4.0),
                    (self.seen_x(until) - from, lane.height - 8.0),
                    look,
                );
            }
            let words = labels::missed(row, until == NEVER && run.trace.outcome.is_stuck());
            if row == run.longest_miss() {
                self.name_harm(words, (from + self.x(until)) / 2.0, known);
            }
        }
    }

    fn draw_envelope(&mut self, saved: &Saved) {
        let (lane, client) = (self.lanes.storage, saved.write.client);
        let half = lane.height.min(56.0) * 0.26;
        let wide = half * 1.4;
        let (x, y) = (self.x(saved.at).max(self.left + wide), lane.middle());
        if saved.is_duplicate && self.run.is_featured(saved.at) {
            let same = self
                .run
                .saved
                .iter()
                .filter(|it| it.write.period == saved.write.period && it.event <= saved.event);
            self.name_harm(labels::duplicate(same.count()), x, saved.at);
        }
        if !self.sees(saved.at) {
            return;
        }
        if saved.is_duplicate {
            let look = Look::fill(Ink::BadSoft).edge(Ink::Bad, 2.0);
            self.round_rect(
                Layer::Text,
                (x - wide - 5.0, y - half - 5.0),
                (wide * 2.0 + 10.0, half * 2.0 + 10.0),
                6.0,
                look,
            );
        }
        self.round_rect(
            Layer::Text,
            (x - wide, y - half),
            (wide * 2.0, half * 2.0),
            3.0,
            Self::own(client),
        );
        let flap =
            [(x - wide + 2.0, y - half + 2.0), (x, y + 2.0), (x + wide - 2.0, y - half + 2.0)];
        self.path(Layer::Text, &flap, Pen::new(Ink::Client(client, Shade::On), 1.6));
    }

    pub fn name_harm(&mut self, words: Vec<String>, x: f64, since: Time) {
        let note = self.below_storage(words, Near::Middle(x), since);
        let wish = Wish { lead: 23.0, far: 60.0, ..note.wish };
        self.label(Priority::Harm, Label { wish, ink: Ink::Bad, sign: Some(Sign::Lost), ..note });
    }
}
