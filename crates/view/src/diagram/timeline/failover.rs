//! Draws a failover as two rows of the lock lane: the server that fails, above the server that
//! takes over.

use crate::diagram::geometry::{Point, Size};
use locksim_analysis::run::{Failover, FailoverEffect, Interval, NEVER, ServiceFaultKind, Tenure};
use locksim_model::Time;
use locksim_model::event::LockEndReason;

use super::lanes::Lane;
use super::lock::SERVER_DOWN_STYLE;
use super::placement::Label;
use super::replication::replication;
use super::{DiagramBuilder, Layer, Priority};
use crate::diagram::collision::{LabelConstraints, ObstacleKind};
use crate::diagram::geometry::Rect;
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::Style;
use crate::text::labels;
use crate::text::labels::LabelVariants;

impl DiagramBuilder<'_> {
    pub fn draw_failover(&mut self, failover: &Failover) {
        let [old, new] = self.lanes.failover_rows();
        let Interval { from: failed_at, to: replaced_at } = failover.span;
        self.draw_row_names(failover);
        self.draw_lane_background(new);
        self.draw_failed_server(old, failover);
        self.merge(replication(self.run, failover, &self.lanes, self.viewport()));

        let lost = failover.holder.filter(|(_, effect)| *effect != FailoverEffect::Preserved);
        let next =
            self.run.tenures.iter().find(|it| it.span.from >= failed_at && it.span.to > failed_at);
        if let Some((client, _)) = lost {
            let span = Interval { from: failed_at, to: next.map_or(NEVER, |it| it.span.from) };
            self.label_row(new, span, labels::missing_lock(client), ColorRole::Danger);
        }
        for (_, tenure) in self.visible_tenures() {
            if tenure.span.from < failed_at || tenure.span.to <= failed_at {
                self.draw_tenure(old, &clip(tenure, Time::ZERO, failed_at), false);
                self.draw_replicated_lock(new, failover, tenure);
            }
            if tenure.span.to > replaced_at {
                let follows_loss =
                    lost.is_some() && next == Some(tenure) && tenure.span.from > failed_at;
                self.draw_tenure(new, &clip(tenure, replaced_at, NEVER), follows_loss);
            }
        }
    }

    fn draw_row_names(&mut self, failover: &Failover) {
        let size = self.server_font_size();
        let fits = |name: &String| text_width(name, size, false) < self.lanes.sizes.gutter;
        let mut pairs =
            labels::failover_rows(failover, self.run.setup().service.kind()).into_iter();
        let names = pairs.find(|names| names.iter().all(fits));
        for (row, name) in self.lanes.failover_rows().into_iter().zip(names.iter().flatten()) {
            let at = Point::new(0.0, row.middle());
            self.text(Layer::Text, at, name, size, false, ColorRole::Foreground);
        }
    }

    /// Draws a band from the failure of the old server to the end of the diagram.
    fn draw_failed_server(&mut self, row: Lane, failover: &Failover) {
        let span = Interval { from: failover.span.from, to: NEVER };
        let from = self.x(span.from);
        self.rect(
            Layer::Bar,
            Point::new(from, row.top),
            Size::new(self.playhead_x() - from, row.height),
            SERVER_DOWN_STYLE,
        );
        let icon = Point::new((from + 9.0).min(self.right - 8.0), row.middle());
        self.space.reserve(Rect::around(icon, 8.0, 7.0), ObstacleKind::Solid);
        if self.has_reached(span.from) {
            self.draw_fault_icon(ServiceFaultKind::ReplicaPromoted, icon);
        }
        let candidates = match failover.stranded_client {
            Some(client) => labels::old_primary(client),
            None => labels::failed_server(failover),
        };
        self.label_row(row, span, candidates, ColorRole::Foreground);
    }

    /// Draws a faint bar while the new server has a copy of a lock but has not taken over yet.
    fn draw_replicated_lock(&mut self, row: Lane, failover: &Failover, tenure: &Tenure) {
        let Some(lag) = failover.replication_lag else { return };
        let to = match tenure.end_reason {
            Some(LockEndReason::StateLost) => return,
            // A copy expires on its own, but any other removal must be replicated.
            Some(LockEndReason::Expired) | None => tenure.span.to,
            Some(_) => tenure.span.to + lag,
        };
        let span = Interval { from: tenure.span.from + lag, to: to.min(failover.span.to) };
        let style = Style::fill(ColorRole::Client(tenure.client, Shade::Faint))
            .with_stroke(ColorRole::Client(tenure.client, Shade::Outline), 1.0);
        let from = self.x(span.from);
        self.rect(
            Layer::Bar,
            Point::new(from, row.top),
            Size::new(self.visible_x(span.to) - from, row.height),
            style,
        );
        let split = failover.span.from.clamp(span.from, span.to.max(span.from));
        for (span, is_election) in [
            (Interval { to: split, ..span }, false),
            (Interval { from: split, ..span }, failover.is_election),
        ] {
            let candidates = labels::replicated_lock(tenure.client, is_election);
            self.label_row(row, span, candidates, ColorRole::Foreground);
        }
    }

    fn label_row(
        &mut self,
        row: Lane,
        span: Interval,
        candidates: LabelVariants,
        color: ColorRole,
    ) {
        let label =
            self.bar_label(candidates, self.x(span.from), self.x(span.to), row.middle(), color);
        let constraints = LabelConstraints {
            font_size: self.server_font_size(),
            is_bold: false,
            ..label.constraints
        };
        self.queue_label(Priority::Conflict, Label { constraints, ..label });
    }
}

/// Returns the part of a tenure between two times.
fn clip(tenure: &Tenure, from: Time, to: Time) -> Tenure {
    let clamp = |at: Time| at.clamp(from, to);
    let span = Interval { from: clamp(tenure.span.from), to: clamp(tenure.span.to) };
    Tenure { span, lease_expired_at: clamp(tenure.lease_expired_at), ..*tenure }
}
