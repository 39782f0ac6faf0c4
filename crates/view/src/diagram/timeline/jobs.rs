//! Draws a scheduled job: its due times, skipped runs, and delivered or missing emails.

use crate::diagram::geometry::{Point, Rect, Size};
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
    /// Draws a ring where a client fails to acquire the lock and skips the job.
    pub fn draw_skip(&mut self, lane: Lane, client: &ClientAttempt) {
        let Some(at) = client.skipped_at else {
            return;
        };
        let (x, y) = (self.x(at).max(self.left + 4.0), lane.middle());
        self.space.reserve(Rect::new(x - 5.0, y - 5.0, x + 5.0, y + 5.0), ObstacleKind::Solid);
        if self.has_reached(at) {
            self.circle(
                Layer::Marker,
                Point::new(x, y),
                4.0,
                Style::fill(ColorRole::Background)
                    .with_stroke(ColorRole::Client(client.id, Shade::Outline), 2.0),
            );
        }
        if self.run.is_featured(at) {
            let label = self.floating_label(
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
                        ..label.constraints
                    },
                    ..label
                },
            );
        }
    }

    pub fn draw_inbox(&mut self) {
        self.draw_job_schedule();
        for is_duplicate in [false, true] {
            let emails =
                self.run.accepted_writes.iter().filter(|it| it.is_duplicate == is_duplicate);
            for accepted in self.thin_out(emails, 10.0, |it| (it.at, it.at)) {
                self.draw_envelope(accepted);
            }
        }
        for rejected in self.thin_out(&self.run.rejected_writes, 100.0, |it| (it.at, it.at)) {
            self.draw_rejection(rejected);
        }
    }

    /// Draws the background of the bottom lane, with a vertical line wherever the job is due.
    pub fn draw_job_schedule(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        self.dotted_line(self.left, self.playhead_x(), lane.middle(), ColorRole::Border);
        let later = run.jobs.get(1..).unwrap_or_default();
        let is_beyond_axis = later.first().is_some_and(|job| job.due >= self.axis.end());
        let is_summarized = is_beyond_axis && run.representative_period_end().is_some();
        let omitted = if is_summarized { later } else { &[] };
        for job in self.thin_out(&run.jobs, 12.0, |job| (job.due, job.due)) {
            let x = self.x(job.due);
            if self.has_reached(job.due) {
                self.line(
                    Layer::Background,
                    Point::new(x, self.lanes.sizes.top),
                    Point::new(x, lane.bottom() + 6.0),
                    Stroke::new(ColorRole::Border, 1.0),
                );
            }
            if job.is_featured {
                let candidates = labels::job_due(job.period, omitted);
                let label = self.label_below_storage(candidates, LabelAnchor::Start(x), job.due);
                let constraints = LabelConstraints {
                    max_offset: 6.0,
                    font_size: 13,
                    is_bold: false,
                    ..label.constraints
                };
                self.queue_label(
                    Priority::Routine,
                    Label { constraints, color: ColorRole::Muted, ..label },
                );
            }
        }
        self.draw_missed_jobs();
    }

    /// Draws an empty red frame around each series of scheduled runs that sent no email.
    fn draw_missed_jobs(&mut self) {
        let (lane, run) = (self.lanes.storage, self.run);
        let streaks = run.jobs.split(|job| !job.is_missed).filter_map(|streak| {
            let next = run.jobs.get(streak.last()?.period.number() as usize);
            Some((streak, next.map_or(NEVER, |job| job.due)))
        });
        for (streak, until) in
            self.thin_out(streaks, 8.0, |(streak, until)| (streak[0].due, *until))
        {
            let (from, known_at) = (self.x(streak[0].due), until.min(run.end));
            // A job counts as missed only once the next job is due.
            if self.has_reached(
                known_at.min(streak[0].due + run.setup().workload.period().unwrap_or_default()),
            ) {
                let style = Style::fill(ColorRole::DangerSurface).with_dashed_stroke(
                    ColorRole::Danger,
                    1.5,
                    (5.0, 4.0),
                );
                self.rect(
                    Layer::Bar,
                    Point::new(from, lane.top + 4.0),
                    Size::new(self.visible_x(until) - from, lane.height - 8.0),
                    style,
                );
            }
            let candidates =
                labels::missed_jobs(streak, until == NEVER && run.trace.outcome.is_stuck());
            if streak == run.longest_missed_streak() {
                self.label_violation(candidates, (from + self.x(until)) / 2.0, known_at);
            }
        }
    }

    fn draw_envelope(&mut self, accepted: &AcceptedWrite) {
        let (lane, client) = (self.lanes.storage, accepted.write.client);
        let half_height = lane.height.min(56.0) * 0.26;
        let half_width = half_height * 1.4;
        let (x, y) = (self.x(accepted.at).max(self.left + half_width), lane.middle());
        if accepted.is_duplicate && self.run.is_featured(accepted.at) {
            let same_period = self.run.accepted_writes.iter().filter(|it| {
                it.write.period == accepted.write.period && it.event <= accepted.event
            });
            self.label_violation(labels::duplicate(same_period.count()), x, accepted.at);
        }
        if !self.has_reached(accepted.at) {
            return;
        }
        if accepted.is_duplicate {
            let style = Style::fill(ColorRole::DangerSurface).with_stroke(ColorRole::Danger, 2.0);
            self.round_rect(
                Layer::Text,
                Point::new(x - half_width - 5.0, y - half_height - 5.0),
                Size::new(half_width * 2.0 + 10.0, half_height * 2.0 + 10.0),
                6.0,
                style,
            );
        }
        self.round_rect(
            Layer::Text,
            Point::new(x - half_width, y - half_height),
            Size::new(half_width * 2.0, half_height * 2.0),
            3.0,
            Self::holder_style(client),
        );
        let flap = [
            Point::new(x - half_width + 2.0, y - half_height + 2.0),
            Point::new(x, y + 2.0),
            Point::new(x + half_width - 2.0, y - half_height + 2.0),
        ];
        self.path(Layer::Text, &flap, Stroke::new(ColorRole::Client(client, Shade::Text), 1.6));
    }

    pub fn label_violation(&mut self, candidates: Vec<String>, x: f64, since: Time) {
        let label = self.label_below_storage(candidates, LabelAnchor::Middle(x), since);
        let constraints =
            LabelConstraints { icon_width: 23.0, max_offset: 60.0, ..label.constraints };
        self.queue_label(
            Priority::Violation,
            Label { constraints, color: ColorRole::Danger, icon: Some(Icon::Lost), ..label },
        );
    }
}
