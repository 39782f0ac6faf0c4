//! Draws the lanes of the clients: what each of them thinks, and what happens to it.

use locksim_analysis::run::{ClientAttempt, Interval, NEVER};
use locksim_model::{Route, Time};

use super::lanes::Lane;
use super::placement::{Icon, Label, LabelBackground};
use super::{DiagramBuilder, Layer, Layout, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints, ObstacleKind};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;
use crate::text::labels::BubbleKind;

impl DiagramBuilder<'_> {
    pub fn draw_clients(&mut self) {
        for client in self.visible_attempts() {
            let lane = self.lanes.client(client.id);
            self.draw_wait(lane, client);
            self.draw_hold(lane, client);
            for freeze in client.pauses.clone() {
                let to = freeze.to.min(client.crashed_at.unwrap_or(NEVER));
                self.draw_pause(lane, client, Interval { to, ..freeze });
            }
            self.draw_hangs(lane, client);
            self.draw_skip(lane, client);
            self.label_activity(lane, client);
            self.draw_partitions(lane, client);
            self.draw_message_faults(lane, client);
            self.draw_clocks(lane, client);
            self.draw_checks(lane, client);
            self.draw_termination(lane, client);
        }
    }

    /// Dots while a client waits for the lock.
    fn draw_wait(&mut self, lane: Lane, client: &ClientAttempt) {
        let Some(asked) = client.requested_at.filter(|&asked| self.has_reached(asked)) else {
            return;
        };
        let gave_up = client.aborted.map(|(at, _)| at);
        let end = [
            client.acquired_at,
            client.crashed_at,
            client.shut_down_at,
            client.skipped_at,
            gave_up,
        ]
        .into_iter()
        .flatten()
        .min()
        .unwrap_or(NEVER);
        let (from, to) = (self.x(asked), self.x(end));
        if to - from <= 12.0 {
            return;
        }
        let edge = ColorRole::Client(client.id, Shade::Outline);
        self.dotted_line(from + 2.0, self.visible_x(end) - 2.0, lane.middle(), edge);
        let is_stuck = end == NEVER && self.run.trace.outcome.waiting.contains(&client.id);
        let label = if is_stuck {
            let words = labels::blocked_client(
                client.first_full_partition().is_some(),
                self.run.setup().service.kind(),
            );
            let bubble = text_width(
                labels::bubble_text(BubbleKind::StillWaiting)[0],
                self.font_size - 1,
                true,
            ) + 24.0;
            self.bar_label(words, from, to - bubble, lane.middle(), ColorRole::Foreground)
        } else {
            let words = labels::waiting_client(
                (self.has_reached(end) && end != NEVER).then(|| end.since(asked)),
            );
            self.bar_label(words, from, to, lane.middle(), ColorRole::Muted)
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

    /// A full bar while a client has the lock; red dashes while it only thinks so.
    fn draw_hold(&mut self, lane: Lane, client: &ClientAttempt) {
        let Some(got) = client.acquired_at.filter(|&got| self.has_reached(got)) else {
            return;
        };
        let (from, done) = (self.x(got), self.visible_x(client.hold_ended_at));
        let lost = self.visible_x(client.lock_lost_at.unwrap_or(client.hold_ended_at));
        let size = ((lost - from).max(3.0), lane.height);
        self.round_rect(Layer::Bar, (from, lane.top), size, 3.0, Self::holder_style(client.id));
        if client.lock_lost_at.is_some_and(|lost| self.has_reached(lost)) && done - lost > 0.5 {
            let look = Style::fill(ColorRole::Client(client.id, Shade::Faint));
            let look = look.with_dashed_stroke(ColorRole::Danger, 2.0, (5.0, 4.0));
            self.rect(Layer::Bar, (lost, lane.top + 1.0), (done - lost, lane.height - 2.0), look);
        }
    }

    fn draw_pause(&mut self, lane: Lane, client: &ClientAttempt, freeze: Interval) {
        if !self.has_reached(freeze.from) {
            return;
        }
        let (from, to) = (self.x(freeze.from), self.visible_x(freeze.to));
        // A frozen bar is icy while the client has the lock, and pale without it.
        let has_lock_until = client
            .acquired_at
            .map_or(Time::ZERO, |_| client.lock_lost_at.unwrap_or(client.hold_ended_at));
        let change = self.visible_x(has_lock_until.min(freeze.to)).clamp(from, to);
        let ice = Style::fill(ColorRole::Client(client.id, Shade::Paused));
        let ghost = Style::fill(ColorRole::Client(client.id, Shade::Faint));
        self.rect(Layer::Bar, (from, lane.top + 1.0), (change - from, lane.height - 2.0), ice);
        self.rect(Layer::Bar, (change, lane.top + 2.0), (to - change, lane.height - 4.0), ghost);
        let frost = ColorRole::Client(client.id, Shade::Hatch);
        self.hatch(Layer::Bar, (from, lane.top), (to - from, lane.height), frost, 11.0);

        let (from, to) = (self.x(freeze.from), self.x(freeze.to));
        let words = labels::paused_client(freeze.duration());
        // What comes after the loss of the lock needs its own room.
        let lost = client.lock_lost_at.map_or(to, |lost| self.x(lost).min(to));
        let end = if lost - from > 100.0 && to - lost > 66.0 { lost } else { to };
        let label = self.bar_label(words, from, end, lane.middle(), ColorRole::Foreground);
        let constraints = LabelConstraints {
            anchor: LabelAnchor::Start(from + 12.0),
            icon_width: 19.0,
            ..label.constraints
        };
        let background = LabelBackground::Solid(ColorRole::Client(client.id, Shade::Faint));
        let icon = Some(Icon::Snowflake(client.id));
        self.queue_label(Priority::Fault, Label { constraints, background, icon, ..label });
        if let Some(lost) = client.lock_lost_at.filter(|&lost| freeze.to > lost) {
            let words = labels::lock_lost();
            let from = self.x(lost);
            let label = self.bar_label(words, from, to - 8.0, lane.middle(), ColorRole::Danger);
            let constraints =
                LabelConstraints { anchor: LabelAnchor::Start(from + 12.0), ..label.constraints };
            self.queue_label(
                Priority::Routine,
                Label {
                    constraints,
                    background: LabelBackground::Solid(ColorRole::Background),
                    ..label
                },
            );
        }
    }

    fn label_activity(&mut self, lane: Lane, client: &ClientAttempt) {
        let (Some(got), service) = (client.acquired_at, self.run.setup().service.kind()) else {
            return;
        };
        let woke = client.pauses.iter().filter(|freeze| freeze.from >= got).map(|freeze| freeze.to);
        let free = woke.max().unwrap_or(got).max(got);
        let has = client.lock_lost_at.unwrap_or(client.hold_ended_at);
        let has = client.hangs.first().map_or(has, |hang| has.min(hang.from));
        if free < has {
            let cut = client.first_full_partition().filter(|cut| cut.span.to > got);
            let from = self.x(free.max(cut.map_or(Time::ZERO, |cut| cut.span.from)));
            let words = labels::holder_activity(self.run.holder_activity(client), service);
            let ink = ColorRole::Client(client.id, Shade::Text);
            let label = self.bar_label(words, from, self.x(has), lane.middle(), ink);
            self.queue_label(Priority::Routine, label);
        }
        let Some(lost) = client.lock_lost_at.filter(|_| client.hangs.is_empty()) else { return };
        let words = labels::stale_holder(self.run.stale_holder_reason(client), service);
        let (from, to) = (self.x(lost.max(free)), self.x(client.hold_ended_at));
        let label = self.bar_label(words, from, to, lane.middle(), ColorRole::Foreground);
        let constraints = LabelConstraints { is_bold: false, ..label.constraints };
        self.queue_label(Priority::Detail, Label { constraints, ..label });
    }

    /// A black line above a client that cannot reach the lock service.
    fn draw_partitions(&mut self, lane: Lane, client: &ClientAttempt) {
        let is_flat = self.options.layout == Layout::Sidebar;
        let y = lane.top + if is_flat { 1.0 } else { -5.0 };
        for cut in client.partitions.iter().filter(|cut| cut.server.is_none()) {
            let (from, end) = (self.x(cut.span.from), self.x(cut.span.to));
            self.space.reserve((from, y - 2.0, end, y + 2.0), ObstacleKind::Solid);
            if !self.has_reached(cut.span.from) {
                continue;
            }
            let to = self.visible_x(cut.span.to);
            let pen = Stroke::new(ColorRole::Foreground, 3.0);
            self.line(Layer::Marker, (from, y), (to, y), pen);
            if !is_flat {
                self.line(Layer::Marker, (from, y - 4.0), (from, y + 4.0), pen);
                if cut.span.to != NEVER && to >= end - 1.0 {
                    self.line(Layer::Marker, (to, y - 4.0), (to, y + 4.0), pen);
                }
            }
        }
    }

    /// A cross at the edge of a client where a message is lost, a ring where one is held up: above
    /// for the lock service, below for the storage.
    fn draw_message_faults(&mut self, lane: Lane, client: &ClientAttempt) {
        for delayed in &client.delayed_messages {
            let (y, aside) = match delayed.route {
                Route::ToService(_) | Route::FromService(_) => (lane.top, -11.0),
                Route::ToStorage | Route::FromStorage => (lane.bottom(), 11.0),
            };
            let x = self.x(delayed.at).clamp(self.left + 5.0, self.right - 5.0);
            self.space.reserve((x - 6.0, y - 6.0, x + 6.0, y + 1.0), ObstacleKind::Solid);
            if self.has_reached(delayed.at) {
                match delayed.delay {
                    Some(_) => {
                        let look = Style::fill(ColorRole::Background)
                            .with_stroke(ColorRole::Foreground, 2.0);
                        self.circle(Layer::Top, (x, y), 4.0, look);
                    }
                    None => self.draw_cross((x, y), 4.5, Stroke::new(ColorRole::Foreground, 2.5)),
                }
            }
            if self.options.layout == Layout::Sidebar {
                continue;
            }
            let words = labels::delayed_message(client.id, delayed, self.run.setup());
            let note = self.floating_label(
                words,
                LabelAnchor::Start(x + 9.0),
                y + aside,
                delayed.at,
                ColorRole::Foreground,
            );
            let constraints = LabelConstraints {
                max_offset: 24.0,
                font_size: 13,
                is_bold: false,
                ..note.constraints
            };
            self.queue_label(Priority::Detail, Label { constraints, ..note });
        }
    }

    /// A clock at the edge of a client whose clock is set.
    fn draw_clocks(&mut self, lane: Lane, client: &ClientAttempt) {
        for clock in &client.clock_changes {
            let x = self.x(clock.at).clamp(self.left + 7.0, self.right - 7.0);
            let is_small = self.options.layout == Layout::Sidebar;
            let radius = if is_small { 4.0 } else { 7.0 };
            let y = lane.top;
            self.space.reserve((x - 8.0, y - 8.0, x + 8.0, y + 8.0), ObstacleKind::Solid);
            if self.has_reached(clock.at) {
                self.circle(
                    Layer::Top,
                    (x, y),
                    radius,
                    Style::fill(ColorRole::Background).with_stroke(ColorRole::Foreground, 2.0),
                );
                if !is_small {
                    self.draw_clock_hands((x, y));
                }
            }
            if is_small {
                continue;
            }
            let words = labels::clock_change(client.id, clock);
            let note = self.floating_label(
                words,
                LabelAnchor::Start(x + 12.0),
                lane.top - 11.0,
                clock.at,
                ColorRole::Foreground,
            );
            let constraints = LabelConstraints {
                max_offset: 24.0,
                font_size: 13,
                is_bold: false,
                ..note.constraints
            };
            self.queue_label(Priority::Detail, Label { constraints, ..note });
        }
    }

    /// A tick at the edge of a client that finds its lease good. Of a leader's many checks, only
    /// those right before a freeze are marked.
    fn draw_checks(&mut self, lane: Lane, client: &ClientAttempt) {
        let freezes_at = |at: Time| client.pauses.iter().any(|freeze| freeze.from == at);
        let repeats = self.run.is_recurring();
        for &at in client.lease_checks.iter().filter(|&&at| !repeats || freezes_at(at)) {
            let (x, y) = (self.x(at).clamp(self.left + 7.0, self.right - 7.0), lane.top);
            self.space.reserve((x - 8.0, y - 8.0, x + 8.0, y + 8.0), ObstacleKind::Solid);
            if self.has_reached(at) {
                self.circle(
                    Layer::Top,
                    (x, y),
                    7.0,
                    Style::fill(ColorRole::Background).with_stroke(ColorRole::Foreground, 2.0),
                );
                let tick = [(x - 3.5, y), (x - 1.0, y + 2.8), (x + 3.5, y - 2.8)];
                self.path(Layer::Top, &tick, Stroke::new(ColorRole::Foreground, 1.8));
            }
            let near = LabelAnchor::Beside(x - 12.0, x + 12.0);
            let note = self.floating_label(
                labels::check_passed(client.id),
                near,
                y - 10.0,
                at,
                ColorRole::Foreground,
            );
            let constraints =
                LabelConstraints { max_offset: 12.0, font_size: 13, ..note.constraints };
            self.queue_label(Priority::Fault, Label { constraints, ..note });
        }
    }

    /// A cross where a client crashes or shuts down, a black end where it gives up.
    fn draw_termination(&mut self, lane: Lane, client: &ClientAttempt) {
        if let Some(crashed) = client.crashed_at.or(client.shut_down_at) {
            let (x, y) = (self.x(crashed) + 12.0, lane.middle());
            self.space.reserve((x - 8.0, y - 8.0, x + 8.0, y + 8.0), ObstacleKind::Solid);
            if self.has_reached(crashed) {
                self.draw_cross((x, y), 7.0, Stroke::new(ColorRole::Foreground, 3.5));
            }
            let words = labels::client_exit(client);
            let note = self.floating_label(
                words,
                LabelAnchor::Start(x + 13.0),
                y,
                crashed,
                ColorRole::Foreground,
            );
            self.queue_label(
                Priority::Fault,
                Label {
                    constraints: LabelConstraints { max_offset: 30.0, ..note.constraints },
                    background: LabelBackground::Transparent,
                    ..note
                },
            );
        }
        if let Some((at, _)) = client.aborted.filter(|&(at, _)| self.has_reached(at)) {
            let corner = (self.x(at) - 1.0, lane.top - 4.0);
            self.rect(
                Layer::Marker,
                corner,
                (4.0, lane.height + 8.0),
                Style::fill(ColorRole::Foreground),
            );
        }
    }
}
