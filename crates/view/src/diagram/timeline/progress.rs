//! Draws work that does not get done: a hang, and the time in which nobody works.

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
    /// A hollow bar while a client's work stands still, or its library keeps a lock that it is done
    /// with.
    pub fn draw_hangs(&mut self, lane: Lane, client: &ClientAttempt) {
        for hang in &client.hangs {
            let words = labels::hung_client(client.renewals.iter().any(|at| hang.contains(*at)));
            self.draw_hollow_bar(
                lane,
                client.id,
                Interval { to: hang.to.min(client.hold_ended_at), ..*hang },
                words,
            );
        }
        if let Some((from, turn)) = client.leaked_at.zip(client.tenure) {
            let to = self.run.tenures[turn].span.to.min(client.finished_at).max(from);
            self.draw_hollow_bar(lane, client.id, Interval { from, to }, labels::leaked_lock());
        }
    }

    fn draw_hollow_bar(
        &mut self,
        lane: Lane,
        client: ClientId,
        span: Interval,
        words: Vec<String>,
    ) {
        let (from, ghost) = (self.x(span.from), ColorRole::Client(client, Shade::Faint));
        let size = (self.visible_x(span.to) - from, lane.height - 4.0);
        self.rect(Layer::Bar, (from, lane.top + 2.0), size, Style::fill(ghost));
        let label =
            self.bar_label(words, from, self.x(span.to), lane.middle(), ColorRole::Foreground);
        self.queue_label(Priority::Fault, label);
    }

    /// A ground behind the clients while none of them works. It is red if that is a harm.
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
        let is_harm = idle.to == NEVER || run.trace.outcome.stepdowns > 0;
        let (ink, ground) = if is_harm {
            (ColorRole::Danger, ColorRole::DangerSurface)
        } else {
            (ColorRole::Foreground, ColorRole::Surface)
        };
        let (top, bottom) = (lanes[0].top - 4.0, lanes[lanes.len() - 1].bottom() + 4.0);
        let (from, y) = (self.x(idle.from), (lanes[0].bottom() + lanes[1].top) / 2.0);
        self.rect(
            Layer::Background,
            (from, top),
            (self.visible_x(idle.to) - from, bottom - top),
            Style::fill(ground),
        );
        let words = labels::downtime(idle);
        let note = self.floating_label(
            words,
            LabelAnchor::Middle((from + self.x(idle.to)) / 2.0),
            y,
            idle.to.min(run.end),
            ink,
        );
        let font_size = if self.options.layout == Layout::Wide { self.font_size } else { 13 };
        self.queue_label(
            Priority::Fault,
            Label {
                constraints: LabelConstraints { max_offset: 40.0, font_size, ..note.constraints },
                background: LabelBackground::Solid(ground),
                ..note
            },
        );
    }
}
