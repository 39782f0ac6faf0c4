//! Draws a scheduled job: when it is due, who skips it, and the e-mails that arrive or do not.

use locksim_analysis::run::{AcceptedWrite, ClientAttempt, NEVER};
use locksim_model::Time;

use super::lanes::Lane;
use super::placement::{Icon, Label};
use super::{DiagramBuilder, Layer, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;

impl DiagramBuilder<'_> {
    /// A ring where a client tries the lock in vain.
    pub fn draw_skip(&mut self, lane: Lane, client: &ClientAttempt) {
        let Some(at) = client.skipped_at else {
            return;
        };
        let (x, y) = (self.x(at).max(self.left + 4.0), lane.middle());
        self.space.reserve((x - 5.0, y - 5.0, x + 5.0, y + 5.0), ObstacleKind::Solid);
        if self.has_reached(at) {
            self.circle(
                Layer::Marker,
                (x, y),
                4.0,
                Style::fill(ColorRole::Background)
                    .with_stroke(ColorRole::Client(client.id, Shade::Outline), 2.0),
            );
        }
        if self.run.is_featured(at) {
            let note = self.floating_label(
                labels::skipped_job(),
                LabelAnchor::Start(x + 9.0),
                y,
                at,
                ColorRole::Muted,
            );
            self.queue_label(
                Priority::Optional,
                Label {
                    constraints: LabelConstraints {
                        max_offset: 4.0,
                        is_bold: false,
                        ..note.constraints
                    },
                    ..note
                },
            );
        }
    }

    pub fn draw_inbox(&mut self) {
        self.draw_periods();
        for is_duplicate in [false, true] {
            let mails =
                self.run.accepted_writes.iter().filter(|it| it.is_duplicate == is_duplicate);
            for saved in self.thin_out(mails, 10.0, |it| (it.at, it.at)) {
                self.draw_envelope(saved);
            }
        }
        for refused in self.thin_out(&self.run.rejected_writes, 100.0, |it| (it.at, it.at)) {
            self.draw_rejection(refused);
        }
    }

    /// The empty lane of a receiver, with the periods of a job.
    pub fn draw_periods(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        self.dotted_line(self.left, self.playhead_x(), lane.middle(), ColorRole::Border);
        for job in self.thin_out(&run.jobs, 12.0, |job| (job.due, job.due)) {
            let x = self.x(job.due);
            if self.has_reached(job.due) {
                self.line(
                    Layer::Background,
                    (x, self.lanes.sizes.top),
                    (x, lane.bottom() + 6.0),
                    Stroke::new(ColorRole::Border, 1.0),
                );
            }
            if job.is_featured {
                let words = labels::job_due(job.period);
                let note = self.label_below_storage(words, LabelAnchor::Start(x), job.due);
                let constraints = LabelConstraints {
                    max_offset: 6.0,
                    font_size: 13,
                    is_bold: false,
                    ..note.constraints
                };
                self.queue_label(
                    Priority::Routine,
                    Label { constraints, color: ColorRole::Muted, ..note },
                );
            }
        }
        self.draw_missed_jobs();
    }

    /// An empty red frame for each row of periods without an e-mail.
    fn draw_missed_jobs(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        let rows = run.jobs.split(|job| !job.is_missed).filter_map(|row| {
            let next = run.jobs.get(row.last()?.period.number() as usize);
            Some((row, next.map_or(NEVER, |job| job.due)))
        });
        for (row, until) in self.thin_out(rows, 8.0, |(row, until)| (row[0].due, *until)) {
            let (from, known) = (self.x(row[0].due), until.min(run.end));
            // That nobody does a job shows only when its period is over.
            if self.has_reached(
                known.min(row[0].due + run.setup().workload.period().unwrap_or_default()),
            ) {
                let look = Style::fill(ColorRole::DangerSurface).with_dashed_stroke(
                    ColorRole::Danger,
                    1.5,
                    (5.0, 4.0),
                );
                self.rect(
                    Layer::Bar,
                    (from, lane.top + 4.0),
                    (self.visible_x(until) - from, lane.height - 8.0),
                    look,
                );
            }
            let words = labels::missed_jobs(row, until == NEVER && run.trace.outcome.is_stuck());
            if row == run.longest_missed_streak() {
                self.label_violation(words, (from + self.x(until)) / 2.0, known);
            }
        }
    }

    fn draw_envelope(&mut self, saved: &AcceptedWrite) {
        let (lane, client) = (self.lanes.storage, saved.write.client);
        let half = lane.height.min(56.0) * 0.26;
        let wide = half * 1.4;
        let (x, y) = (self.x(saved.at).max(self.left + wide), lane.middle());
        if saved.is_duplicate && self.run.is_featured(saved.at) {
            let same = self
                .run
                .accepted_writes
                .iter()
                .filter(|it| it.write.period == saved.write.period && it.event <= saved.event);
            self.label_violation(labels::duplicate(same.count()), x, saved.at);
        }
        if !self.has_reached(saved.at) {
            return;
        }
        if saved.is_duplicate {
            let look = Style::fill(ColorRole::DangerSurface).with_stroke(ColorRole::Danger, 2.0);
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
            Self::holder_style(client),
        );
        let flap =
            [(x - wide + 2.0, y - half + 2.0), (x, y + 2.0), (x + wide - 2.0, y - half + 2.0)];
        self.path(Layer::Text, &flap, Stroke::new(ColorRole::Client(client, Shade::Text), 1.6));
    }

    pub fn label_violation(&mut self, words: Vec<String>, x: f64, since: Time) {
        let note = self.label_below_storage(words, LabelAnchor::Middle(x), since);
        let constraints =
            LabelConstraints { icon_width: 23.0, max_offset: 60.0, ..note.constraints };
        self.queue_label(
            Priority::Violation,
            Label { constraints, color: ColorRole::Danger, icon: Some(Icon::Lost), ..note },
        );
    }
}
