//! Draws the intervals in which a client hangs or no client works.

use crate::diagram::geometry::{Point, Size};
use locksim_analysis::run::{ClientAttempt, Interval, NEVER};
use locksim_model::{ClientId, WorkloadKind};

use super::lanes::Lane;
use super::placement::{Label, LabelBackground};
use super::{DiagramBuilder, Layer, Layout, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::Style;
use crate::text::labels;

impl DiagramBuilder<'_> {
    /// Draws a hollow bar while a client hangs, or while its library still holds the lock after the
    /// work is done.
    pub fn draw_hangs(&mut self, lane: Lane, client: &ClientAttempt) {
        for hang in &client.hangs {
            let candidates =
                labels::hung_client(client.renewals.iter().any(|at| hang.contains(*at)));
            self.draw_hollow_bar(
                lane,
                client.id,
                Interval { to: hang.to.min(client.hold_ended_at), ..*hang },
                candidates,
            );
        }
        if let Some((from, tenure)) = client.leaked_at.zip(client.tenure) {
            let to = self.run.tenures[tenure].span.to.min(client.finished_at).max(from);
            self.draw_hollow_bar(lane, client.id, Interval { from, to }, labels::leaked_lock());
        }
    }

    fn draw_hollow_bar(
        &mut self,
        lane: Lane,
        client: ClientId,
        span: Interval,
        candidates: Vec<String>,
    ) {
        let (from, fill) = (self.x(span.from), ColorRole::Client(client, Shade::Faint));
        let size = Size::new(self.visible_x(span.to) - from, lane.height - 4.0);
        self.rect(Layer::Bar, Point::new(from, lane.top + 2.0), size, Style::fill(fill));
        let label =
            self.bar_label(candidates, from, self.x(span.to), lane.middle(), ColorRole::Foreground);
        self.queue_label(Priority::Fault, label);
    }

    /// Shades the longest interval in which no client works, in red if it counts as a violation.
    pub fn draw_downtime(&mut self) {
        let (run, lanes) = (self.run, &self.lanes.clients);
        let is_shown = |idle: &Interval| match run.workload() {
            WorkloadKind::Update => idle.to == NEVER,
            WorkloadKind::Cron => false,
            WorkloadKind::Leader => true,
        };
        let Some(idle) = run.longest_idle_interval().filter(is_shown) else {
            return;
        };
        let is_violation = idle.to == NEVER || run.trace.outcome.stepdowns > 0;
        let (color, background) = if is_violation {
            (ColorRole::Danger, ColorRole::DangerSurface)
        } else {
            (ColorRole::Foreground, ColorRole::Surface)
        };
        let (top, bottom) = (lanes[0].top - 4.0, lanes[lanes.len() - 1].bottom() + 4.0);
        let (from, y) = (self.x(idle.from), (lanes[0].bottom() + lanes[1].top) / 2.0);
        self.rect(
            Layer::Background,
            Point::new(from, top),
            Size::new(self.visible_x(idle.to) - from, bottom - top),
            Style::fill(background),
        );
        let candidates = labels::downtime(idle);
        let label = self.floating_label(
            candidates,
            LabelAnchor::Middle((from + self.x(idle.to)) / 2.0),
            y,
            idle.to.min(run.end),
            color,
        );
        let font_size = if self.options.layout == Layout::Wide { self.font_size } else { 13 };
        let constraints = LabelConstraints { max_offset: 40.0, font_size, ..label.constraints };
        let centered =
            Label { constraints, background: LabelBackground::Solid(background), ..label };
        // The label of an overlap needs the space to the right.
        if !run.work_overlaps.is_empty() {
            return self.queue_label(Priority::Fault, centered);
        }
        // A label that is wider than the interval extends to the right if it can, where it does not
        // hide the arrows of the previous leader's last writes.
        let constraints = LabelConstraints { min_x: from + 6.0, max_offset: 90.0, ..constraints };
        let candidates = centered.candidates[..1].to_vec();
        let after_writes = Label { candidates, constraints, ..centered };
        self.queue_alternatives(Priority::Fault, vec![after_writes, centered]);
    }
}
