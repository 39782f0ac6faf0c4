//! Draws the client lanes: what each client believes, and the faults that affect it.

use crate::diagram::geometry::{Point, Rect, Size, Within as _};
use locksim_analysis::run::{ClientAttempt, HolderActivity, Interval, NEVER};
use locksim_model::ClientId;
use locksim_model::{Route, Time};

use super::lanes::Lane;
use super::placement::{Icon, Label, LabelBackground, Visibility};
use super::{DiagramBuilder, Layer, Layout, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;
use crate::text::labels::BubbleKind;

impl DiagramBuilder<'_> {
    pub fn draw_clients(&mut self) {
        let mut abort_marks = Vec::new();
        for client in self.visible_attempts() {
            let lane = self.lanes.client(client.id);
            self.draw_wait(lane, client);
            self.draw_hold(lane, client);
            for pause in client.pauses.clone() {
                let to = pause.to.min(client.crashed_at.unwrap_or(NEVER));
                self.draw_pause(lane, client, Interval { to, ..pause });
            }
            self.draw_hangs(lane, client);
            self.draw_skip(lane, client);
            self.label_activity(lane, client);
            self.draw_partitions(lane, client);
            self.draw_message_faults(lane, client);
            self.draw_failed_renewal(lane, client);
            self.draw_clock_changes(lane, client);
            self.draw_lease_checks(lane, client);
            self.draw_termination(lane, client);
            self.draw_abort(lane, client, &mut abort_marks);
        }
    }

    /// Draws a dotted line while a client waits for the lock.
    fn draw_wait(&mut self, lane: Lane, client: &ClientAttempt) {
        let Some(requested) = client.requested_at.filter(|&requested| self.has_reached(requested))
        else {
            return;
        };
        let aborted_at = client.aborted.map(|(at, _)| at);
        let end = [
            client.acquired_at,
            client.crashed_at,
            client.shut_down_at,
            client.skipped_at,
            aborted_at,
        ]
        .into_iter()
        .flatten()
        .min()
        .unwrap_or(NEVER);
        let (from, to) = (self.x(requested), self.x(end));
        if to - from <= 12.0 {
            return;
        }
        let color = ColorRole::Client(client.id, Shade::Outline);
        self.dotted_line(from + 2.0, self.visible_x(end) - 2.0, lane.middle(), color);
        // Only a magnified axis shows the round trip of a request, which is not worth a label.
        if end.since(requested) <= self.run.setup().max_latency() * 2 {
            return;
        }
        let is_stuck = end == NEVER && self.run.trace.outcome.waiting.contains(&client.id);
        let label = if is_stuck {
            let candidates = labels::blocked_client(
                client.first_full_partition().is_some(),
                self.run.setup().service.kind(),
            );
            let bubble = text_width(
                labels::bubble_text(BubbleKind::StillWaiting)[0],
                self.font_size - 1,
                true,
            ) + 24.0;
            self.bar_label(candidates, from, to - bubble, lane.middle(), ColorRole::Foreground)
        } else {
            let candidates = labels::waiting_client(
                (self.has_reached(end) && end != NEVER).then(|| end.since(requested)),
            );
            self.bar_label(candidates, from, to, lane.middle(), ColorRole::Muted)
        };
        let constraints = LabelConstraints {
            anchor: LabelAnchor::Start(from + 16.0),
            is_bold: is_stuck,
            ..label.constraints
        };
        let priority = if is_stuck { Priority::Fault } else { Priority::Optional };
        self.queue_label(
            priority,
            Label {
                constraints,
                background: LabelBackground::Solid(ColorRole::Background),
                ..label
            },
        );
    }

    /// Draws a solid bar while a client holds the lock. The bar continues as a dashed red outline
    /// while the client wrongly believes that it still holds the lock.
    fn draw_hold(&mut self, lane: Lane, client: &ClientAttempt) {
        let Some(acquired) = client.acquired_at.filter(|&acquired| self.has_reached(acquired))
        else {
            return;
        };
        let (from, done) = (self.x(acquired), self.visible_x(client.hold_ended_at));
        let lost = self.visible_x(client.lock_lost_at.unwrap_or(client.hold_ended_at));
        let size = Size::new((lost - from).max(3.0), lane.height);
        self.round_rect(
            Layer::Bar,
            Point::new(from, lane.top),
            size,
            3.0,
            Self::holder_style(client.id),
        );
        if client.lock_lost_at.is_some_and(|lost| self.has_reached(lost)) && done - lost > 0.5 {
            let style = Style::fill(ColorRole::Client(client.id, Shade::Faint));
            let style = style.with_dashed_stroke(ColorRole::Danger, 2.0, (5.0, 4.0));
            self.rect(
                Layer::Bar,
                Point::new(lost, lane.top + 1.0),
                Size::new(done - lost, lane.height - 2.0),
                style,
            );
        }
    }

    fn draw_pause(&mut self, lane: Lane, client: &ClientAttempt, pause: Interval) {
        if !self.has_reached(pause.from) {
            return;
        }
        let (from, to) = (self.x(pause.from), self.visible_x(pause.to));
        // A paused client's bar is tinted while it holds the lock, and faint otherwise.
        let held_until = client
            .acquired_at
            .map_or(Time::ZERO, |_| client.lock_lost_at.unwrap_or(client.hold_ended_at));
        let change = self.visible_x(held_until.min(pause.to)).within(from, to);
        let holding_style = Style::fill(ColorRole::Client(client.id, Shade::Paused));
        let unlocked_style = Style::fill(ColorRole::Client(client.id, Shade::Faint));
        self.rect(
            Layer::Bar,
            Point::new(from, lane.top + 1.0),
            Size::new(change - from, lane.height - 2.0),
            holding_style,
        );
        self.rect(
            Layer::Bar,
            Point::new(change, lane.top + 2.0),
            Size::new(to - change, lane.height - 4.0),
            unlocked_style,
        );
        let hatch_color = ColorRole::Client(client.id, Shade::Hatch);
        self.hatch(
            Layer::Bar,
            Point::new(from, lane.top),
            Size::new(to - from, lane.height),
            hatch_color,
            11.0,
        );

        let (from, to) = (self.x(pause.from), self.x(pause.to));
        let candidates = labels::paused_client(pause.duration());
        // Leave space for a second label, which says what the client believes.
        let lost = client.lock_lost_at.map_or(to, |lost| self.x(lost).min(to));
        let end = if lost - from > 100.0 && to - lost > 66.0 { lost } else { to };
        let label = self.bar_label(candidates, from, end, lane.middle(), ColorRole::Foreground);
        let constraints = LabelConstraints {
            anchor: LabelAnchor::Start(from + 12.0),
            icon_width: 19.0,
            ..label.constraints
        };
        let background = LabelBackground::Solid(ColorRole::Client(client.id, Shade::Faint));
        let icon = Some(Icon::Snowflake(client.id));
        self.queue_label(Priority::Fault, Label { constraints, background, icon, ..label });
    }

    fn label_activity(&mut self, lane: Lane, client: &ClientAttempt) {
        let (Some(acquired), service) = (client.acquired_at, self.run.setup().service.kind())
        else {
            return;
        };
        let resumes =
            client.pauses.iter().filter(|pause| pause.from >= acquired).map(|pause| pause.to);
        let active_from = resumes.max().unwrap_or(acquired).max(acquired);
        let active_until = client.lock_lost_at.unwrap_or(client.hold_ended_at);
        let active_until =
            client.hangs.first().map_or(active_until, |hang| active_until.min(hang.from));
        if active_from < active_until {
            let activity = self.run.holder_activity(client);
            // The label covers only the time for which it is true.
            let span = match (activity, client.first_full_partition(), client.write_sent_at) {
                (HolderActivity::Partitioned, Some(partition), _) => partition.span,
                (HolderActivity::AwaitingReply, _, Some(from)) => Interval { from, to: NEVER },
                _ => Interval { from: Time::ZERO, to: NEVER },
            };
            let (from, to) =
                (self.x(active_from.max(span.from)), self.x(active_until.min(span.to)));
            let candidates = labels::holder_activity(activity, service);
            let color = ColorRole::Client(client.id, Shade::Text);
            let label = self.bar_label(candidates, from, to, lane.middle(), color);
            self.queue_label(Priority::Routine, label);
        }
        let Some(lost) = client.lock_lost_at.filter(|_| client.hangs.is_empty()) else { return };
        let candidates = labels::stale_holder(self.run.stale_holder_reason(client));
        let (from, to) = (self.x(lost), self.x(client.hold_ended_at));
        let label = self.bar_label(candidates, from + 3.0, to, lane.middle(), ColorRole::Danger);
        let background = LabelBackground::Solid(ColorRole::Client(client.id, Shade::Faint));
        let label = Label { background, ..label };
        let constraints =
            LabelConstraints { font_size: 12, margin: 0.0, min_x: from + 4.0, ..label.constraints };
        let small = Label { constraints, ..label.clone() }.regular();
        self.queue_alternatives(Priority::Detail, vec![label, small]);
    }

    /// Draws a heavy line above a client while it is partitioned from the lock service.
    fn draw_partitions(&mut self, lane: Lane, client: &ClientAttempt) {
        let is_flat = self.options.layout == Layout::Sidebar;
        let y = lane.top + if is_flat { 1.0 } else { -5.0 };
        for partition in client.partitions.iter().filter(|partition| partition.server.is_none()) {
            let (from, end) = (self.x(partition.span.from), self.x(partition.span.to));
            self.space.reserve(Rect::new(from, y - 2.0, end, y + 2.0), ObstacleKind::Line);
            if !self.has_reached(partition.span.from) {
                continue;
            }
            let to = self.visible_x(partition.span.to);
            let stroke = Stroke::new(ColorRole::Foreground, 3.0);
            self.line(Layer::Marker, Point::new(from, y), Point::new(to, y), stroke);
            if !is_flat {
                self.line(
                    Layer::Marker,
                    Point::new(from, y - 4.0),
                    Point::new(from, y + 4.0),
                    stroke,
                );
                if partition.span.to != NEVER && to >= end - 1.0 {
                    self.line(
                        Layer::Marker,
                        Point::new(to, y - 4.0),
                        Point::new(to, y + 4.0),
                        stroke,
                    );
                }
            }
        }
    }

    /// Marks each dropped message with a cross and each delayed message with a ring.
    ///
    /// Messages to or from the lock service are marked on the lane's top edge, and messages to or
    /// from storage on its bottom edge.
    fn draw_message_faults(&mut self, lane: Lane, client: &ClientAttempt) {
        for delayed in &client.delayed_messages {
            let (y, label_offset) = match delayed.route {
                Route::ToService(_) | Route::FromService(_) => (lane.top, -11.0),
                Route::ToStorage | Route::FromStorage => (lane.bottom(), 11.0),
            };
            let x = self.x(delayed.at).within(self.left + 5.0, self.right - 5.0);
            self.space.reserve(Rect::new(x - 6.0, y - 6.0, x + 6.0, y + 1.0), ObstacleKind::Solid);
            if self.has_reached(delayed.at) {
                match delayed.delay {
                    Some(_) => {
                        let style = Style::fill(ColorRole::Background)
                            .with_stroke(ColorRole::Foreground, 2.0);
                        self.circle(Layer::Top, Point::new(x, y), 4.0, style);
                    }
                    None => self.draw_cross(
                        Point::new(x, y),
                        4.5,
                        Stroke::new(ColorRole::Foreground, 2.5),
                    ),
                }
            }
            let candidates = labels::delayed_message(client.id, delayed, self.run.setup());
            self.label_marker(candidates, Point::new(x + 9.0, y + label_offset), delayed.at);
        }
    }

    /// Marks a failed renewal with a cross on the lane's top edge. Its label goes above the lane
    /// or, if another label is in the way, inside the client's bar.
    fn draw_failed_renewal(&mut self, lane: Lane, client: &ClientAttempt) {
        let Some((due, cause)) = self.run.failed_renewal(client) else { return };
        let (x, y) = (self.x(due).within(self.left + 7.0, self.right - 7.0), lane.top);
        self.space.reserve(Rect::new(x - 7.0, y - 6.0, x + 7.0, y + 5.0), ObstacleKind::Solid);
        if self.has_reached(due) {
            self.draw_cross(Point::new(x, y), 5.5, Stroke::new(ColorRole::Background, 6.0));
            self.draw_cross(Point::new(x, y), 4.5, Stroke::new(ColorRole::Danger, 2.5));
        }
        let label = |anchor, y, color| {
            let label = self.floating_label(labels::failed_renewal(cause), anchor, y, due, color);
            let constraints =
                LabelConstraints { max_offset: 12.0, font_size: 13, ..label.constraints };
            Label { constraints, ..label }
        };
        let above = [LabelAnchor::Start(x + 11.0), LabelAnchor::Beside(x - 11.0, x + 11.0)]
            .map(|anchor| label(anchor, y - 10.0, ColorRole::Danger));
        let color = ColorRole::Client(client.id, Shade::Text);
        let inside = label(LabelAnchor::Start(x - 4.0), lane.middle(), color);
        let max_x = self.x(client.lock_lost_at.unwrap_or(client.hold_ended_at)) - 3.0;
        let inside = Label {
            constraints: LabelConstraints { max_x, ..inside.constraints },
            visibility: Visibility::WithBar,
            background: LabelBackground::Transparent,
            ..inside
        };
        self.queue_alternatives(Priority::Detail, above.into_iter().chain([inside]).collect());
    }

    /// Draws a clock icon on the lane's top edge wherever the client's clock is changed.
    fn draw_clock_changes(&mut self, lane: Lane, client: &ClientAttempt) {
        for clock in &client.clock_changes {
            let x = self.x(clock.at).within(self.left + 7.0, self.right - 7.0);
            let is_small = self.options.layout == Layout::Sidebar;
            let radius = if is_small { 4.0 } else { 7.0 };
            let y = lane.top;
            self.space.reserve(Rect::new(x - 8.0, y - 8.0, x + 8.0, y + 8.0), ObstacleKind::Solid);
            if self.has_reached(clock.at) {
                self.circle(
                    Layer::Top,
                    Point::new(x, y),
                    radius,
                    Style::fill(ColorRole::Background).with_stroke(ColorRole::Foreground, 2.0),
                );
                if !is_small {
                    self.draw_clock_hands(Point::new(x, y));
                }
            }
            let candidates = labels::clock_change(client.id, clock);
            self.label_marker(candidates, Point::new(x + 12.0, y - 11.0), clock.at);
        }
    }

    /// Labels a marker on the edge of a client's lane with text that starts near `(x, y)`. The
    /// sidebar layout has no room for these labels.
    fn label_marker(&mut self, candidates: Vec<String>, Point { x, y }: Point, since: Time) {
        if self.options.layout == Layout::Sidebar {
            return;
        }
        let label =
            self.floating_label(candidates, LabelAnchor::Start(x), y, since, ColorRole::Foreground);
        let constraints = LabelConstraints {
            max_offset: 60.0,
            font_size: 13,
            is_bold: false,
            ..label.constraints
        };
        self.queue_label(Priority::Detail, Label { constraints, ..label });
    }

    /// Draws a check mark wherever a client checks its lease and finds it valid.
    ///
    /// Scheduled jobs and leaders check often, so only their checks immediately before a pause are
    /// marked.
    fn draw_lease_checks(&mut self, lane: Lane, client: &ClientAttempt) {
        let repeats = self.run.is_recurring();
        for &at in client.lease_checks.iter().filter(|&&at| !repeats || client.is_paused(at)) {
            let (x, y) = (self.x(at).within(self.left + 7.0, self.right - 7.0), lane.top);
            self.space.reserve(Rect::new(x - 8.0, y - 8.0, x + 8.0, y + 8.0), ObstacleKind::Solid);
            if self.has_reached(at) {
                self.circle(
                    Layer::Top,
                    Point::new(x, y),
                    7.0,
                    Style::fill(ColorRole::Background).with_stroke(ColorRole::Foreground, 2.0),
                );
                let check_mark = [
                    Point::new(x - 3.5, y),
                    Point::new(x - 1.0, y + 2.8),
                    Point::new(x + 3.5, y - 2.8),
                ];
                self.path(Layer::Top, &check_mark, Stroke::new(ColorRole::Foreground, 1.8));
            }
            let anchor = LabelAnchor::Beside(x - 12.0, x + 12.0);
            let label = self.floating_label(
                labels::check_passed(client.id),
                anchor,
                y - 10.0,
                at,
                ColorRole::Foreground,
            );
            let constraints =
                LabelConstraints { max_offset: 12.0, font_size: 13, ..label.constraints };
            self.queue_label(Priority::Fault, Label { constraints, ..label });
        }
    }

    /// Draws a cross where a client crashes or shuts down.
    fn draw_termination(&mut self, lane: Lane, client: &ClientAttempt) {
        if let Some(crashed) = client.crashed_at.or(client.shut_down_at) {
            let (x, y) = (self.x(crashed) + 12.0, lane.middle());
            self.space.reserve(Rect::new(x - 8.0, y - 8.0, x + 8.0, y + 8.0), ObstacleKind::Solid);
            if self.has_reached(crashed) {
                self.draw_cross(Point::new(x, y), 7.0, Stroke::new(ColorRole::Foreground, 3.5));
            }
            let candidates = labels::client_exit(client);
            let label = self.floating_label(
                candidates,
                LabelAnchor::Start(x + 13.0),
                y,
                crashed,
                ColorRole::Foreground,
            );
            self.queue_label(
                Priority::Fault,
                Label {
                    constraints: LabelConstraints { max_offset: 30.0, ..label.constraints },
                    background: LabelBackground::Transparent,
                    ..label
                },
            );
        }
    }

    /// Marks the point at which a client aborts. A standby can abort thousands of times, so `drawn`
    /// records the positions that already have a mark, in multiples of its width.
    fn draw_abort(&mut self, lane: Lane, client: &ClientAttempt, drawn: &mut Vec<(ClientId, i32)>) {
        const WIDTH: f64 = 4.0;
        let Some((at, reason)) = client.aborted.filter(|&(at, _)| self.has_reached(at)) else {
            return;
        };
        let mark = (client.id, (self.x(at) / WIDTH) as i32);
        if !drawn.contains(&mark) {
            drawn.push(mark);
            let corner = Point::new(self.x(at) - 1.0, lane.top - 4.0);
            self.rect(
                Layer::Marker,
                corner,
                Size::new(WIDTH, lane.height + 8.0),
                Style::fill(ColorRole::Foreground),
            );
            // During playback, a speech bubble says the same.
            if self.now().is_none() {
                let (x, color) = (self.x(at), ColorRole::Foreground);
                let label = self.bar_label(
                    labels::abort(reason),
                    x + 2.0,
                    self.right + 5.0,
                    lane.middle(),
                    color,
                );
                let constraints = LabelConstraints { max_offset: 3.0, ..label.constraints };
                let background = LabelBackground::Solid(ColorRole::Background);
                self.queue_label(Priority::Detail, Label { constraints, background, ..label });
            }
        }
    }
}
