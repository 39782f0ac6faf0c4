//! Draws the lanes of the clients: what each of them thinks, and what happens to it.

use locksim_analysis::run::{ClientAttempt, Interval, NEVER};
use locksim_model::{Route, Time};

use super::lanes::Lane;
use super::placement::{Ground, Label, Sign};
use super::{Drawing, Form, Layer, Priority};
use crate::diagram::collision::{Near, Weight, Wish};
use crate::diagram::metrics::width;
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::{Look, Pen};
use crate::text::labels;
use crate::text::labels::Thought;

impl Drawing<'_> {
    pub fn draw_clients(&mut self) {
        for client in self.tries() {
            let lane = self.lanes.client(client.id);
            self.draw_wait(lane, client);
            self.draw_hold(lane, client);
            for freeze in client.freezes.clone() {
                let to = freeze.to.min(client.crashed.unwrap_or(NEVER));
                self.draw_freeze(lane, client, Interval { to, ..freeze });
            }
            self.draw_hangs(lane, client);
            self.draw_skip(lane, client);
            self.say_what_it_does(lane, client);
            self.draw_cuts(lane, client);
            self.draw_strays(lane, client);
            self.draw_clocks(lane, client);
            self.draw_checks(lane, client);
            self.draw_end(lane, client);
        }
    }

    /// Dots while a client waits for the lock.
    fn draw_wait(&mut self, lane: Lane, client: &ClientAttempt) {
        let Some(asked) = client.asked.filter(|&asked| self.sees(asked)) else {
            return;
        };
        let gave_up = client.gave_up.map(|(at, _)| at);
        let end = [client.got, client.crashed, client.stopped, client.skipped, gave_up]
            .into_iter()
            .flatten()
            .min()
            .unwrap_or(NEVER);
        let (from, to) = (self.x(asked), self.x(end));
        if to - from <= 12.0 {
            return;
        }
        let edge = Ink::Client(client.id, Shade::Edge);
        self.dots(from + 2.0, self.seen_x(end) - 2.0, lane.middle(), edge);
        let is_stuck = end == NEVER && self.run.trace.outcome.waiting.contains(&client.id);
        let label = if is_stuck {
            let words = labels::stuck(client.cut_off().is_some(), self.run.setup().service.kind());
            let bubble =
                width(labels::speech(Thought::StillWaiting)[0], self.font - 1, true) + 24.0;
            self.in_bar(words, from, to - bubble, lane.middle(), Ink::Ink)
        } else {
            let words = labels::waiting((self.sees(end) && end != NEVER).then(|| end.since(asked)));
            self.in_bar(words, from, to, lane.middle(), Ink::Mute)
        };
        let wish = Wish { near: Near::Start(from + 16.0), is_bold: is_stuck, ..label.wish };
        let priority = if is_stuck { Priority::Fault } else { Priority::Spare };
        self.label(priority, Label { wish, ground: Ground::Own(Ink::Paper), ..label });
    }

    /// A full bar while a client has the lock; red dashes while it only thinks so.
    fn draw_hold(&mut self, lane: Lane, client: &ClientAttempt) {
        let Some(got) = client.got.filter(|&got| self.sees(got)) else {
            return;
        };
        let (from, done) = (self.x(got), self.seen_x(client.done));
        let lost = self.seen_x(client.lost.unwrap_or(client.done));
        let size = ((lost - from).max(3.0), lane.height);
        self.round_rect(Layer::Bar, (from, lane.top), size, 3.0, Self::own(client.id));
        if client.lost.is_some_and(|lost| self.sees(lost)) && done - lost > 0.5 {
            let look = Look::fill(Ink::Client(client.id, Shade::Ghost));
            let look = look.dashed(Ink::Bad, 2.0, (5.0, 4.0));
            self.rect(Layer::Bar, (lost, lane.top + 1.0), (done - lost, lane.height - 2.0), look);
        }
    }

    fn draw_freeze(&mut self, lane: Lane, client: &ClientAttempt, freeze: Interval) {
        if !self.sees(freeze.from) {
            return;
        }
        let (from, to) = (self.x(freeze.from), self.seen_x(freeze.to));
        // A frozen bar is icy while the client has the lock, and pale without it.
        let has_lock_until = client.got.map_or(Time::ZERO, |_| client.lost.unwrap_or(client.done));
        let change = self.seen_x(has_lock_until.min(freeze.to)).clamp(from, to);
        let ice = Look::fill(Ink::Client(client.id, Shade::Ice));
        let ghost = Look::fill(Ink::Client(client.id, Shade::Ghost));
        self.rect(Layer::Bar, (from, lane.top + 1.0), (change - from, lane.height - 2.0), ice);
        self.rect(Layer::Bar, (change, lane.top + 2.0), (to - change, lane.height - 4.0), ghost);
        let frost = Ink::Client(client.id, Shade::Frost);
        self.hatch(Layer::Bar, (from, lane.top), (to - from, lane.height), frost, 11.0);

        let (from, to) = (self.x(freeze.from), self.x(freeze.to));
        let words = labels::frozen(freeze.length());
        // What comes after the loss of the lock needs its own room.
        let lost = client.lost.map_or(to, |lost| self.x(lost).min(to));
        let end = if lost - from > 100.0 && to - lost > 66.0 { lost } else { to };
        let label = self.in_bar(words, from, end, lane.middle(), Ink::Ink);
        let wish = Wish { near: Near::Start(from + 12.0), lead: 19.0, ..label.wish };
        let ground = Ground::Own(Ink::Client(client.id, Shade::Ghost));
        let sign = Some(Sign::Snowflake(client.id));
        self.label(Priority::Fault, Label { wish, ground, sign, ..label });
        if let Some(lost) = client.lost.filter(|&lost| freeze.to > lost) {
            let words = labels::lock_lost();
            let from = self.x(lost);
            let label = self.in_bar(words, from, to - 8.0, lane.middle(), Ink::Bad);
            let wish = Wish { near: Near::Start(from + 12.0), ..label.wish };
            self.label(Priority::Routine, Label { wish, ground: Ground::Own(Ink::Paper), ..label });
        }
    }

    fn say_what_it_does(&mut self, lane: Lane, client: &ClientAttempt) {
        let (Some(got), service) = (client.got, self.run.setup().service.kind()) else { return };
        let woke =
            client.freezes.iter().filter(|freeze| freeze.from >= got).map(|freeze| freeze.to);
        let free = woke.max().unwrap_or(got).max(got);
        let has = client.lost.unwrap_or(client.done);
        let has = client.hangs.first().map_or(has, |hang| has.min(hang.from));
        if free < has {
            let cut = client.cut_off().filter(|cut| cut.span.to > got);
            let from = self.x(free.max(cut.map_or(Time::ZERO, |cut| cut.span.from)));
            let words = labels::pursuit(self.run.pursuit(client), service);
            let ink = Ink::Client(client.id, Shade::On);
            let label = self.in_bar(words, from, self.x(has), lane.middle(), ink);
            self.label(Priority::Routine, label);
        }
        let Some(lost) = client.lost.filter(|_| client.hangs.is_empty()) else { return };
        let words = labels::mistake(self.run.mistake(client), service);
        let (from, to) = (self.x(lost.max(free)), self.x(client.done));
        let label = self.in_bar(words, from, to, lane.middle(), Ink::Ink);
        let wish = Wish { is_bold: false, ..label.wish };
        self.label(Priority::Detail, Label { wish, ..label });
    }

    /// A black line above a client that cannot reach the lock service.
    fn draw_cuts(&mut self, lane: Lane, client: &ClientAttempt) {
        let is_flat = self.view.form == Form::Thin;
        let y = lane.top + if is_flat { 1.0 } else { -5.0 };
        for cut in client.cuts.iter().filter(|cut| cut.server.is_none()) {
            let (from, end) = (self.x(cut.span.from), self.x(cut.span.to));
            self.space.take((from, y - 2.0, end, y + 2.0), Weight::Solid);
            if !self.sees(cut.span.from) {
                continue;
            }
            let to = self.seen_x(cut.span.to);
            let pen = Pen::new(Ink::Ink, 3.0);
            self.line(Layer::Mark, (from, y), (to, y), pen);
            if !is_flat {
                self.line(Layer::Mark, (from, y - 4.0), (from, y + 4.0), pen);
                if cut.span.to != NEVER && to >= end - 1.0 {
                    self.line(Layer::Mark, (to, y - 4.0), (to, y + 4.0), pen);
                }
            }
        }
    }

    /// A cross at the edge of a client where a message is lost, a ring where one is held up: above
    /// for the lock service, below for the storage.
    fn draw_strays(&mut self, lane: Lane, client: &ClientAttempt) {
        for delayed in &client.delays {
            let (y, aside) = match delayed.route {
                Route::ToService(_) | Route::FromService(_) => (lane.top, -11.0),
                Route::ToStorage | Route::FromStorage => (lane.bottom(), 11.0),
            };
            let x = self.x(delayed.at).clamp(self.left + 5.0, self.right - 5.0);
            self.space.take((x - 6.0, y - 6.0, x + 6.0, y + 1.0), Weight::Solid);
            if self.sees(delayed.at) {
                match delayed.by {
                    Some(_) => {
                        let look = Look::fill(Ink::Paper).edge(Ink::Ink, 2.0);
                        self.disc(Layer::Top, (x, y), 4.0, look);
                    }
                    None => self.cross((x, y), 4.5, Pen::new(Ink::Ink, 2.5)),
                }
            }
            if self.view.form == Form::Thin {
                continue;
            }
            let words = labels::stray(client.id, delayed, self.run.setup());
            let note = self.note(words, Near::Start(x + 9.0), y + aside, delayed.at, Ink::Ink);
            let wish = Wish { far: 24.0, size: 13, is_bold: false, ..note.wish };
            self.label(Priority::Detail, Label { wish, ..note });
        }
    }

    /// A clock at the edge of a client whose clock is set.
    fn draw_clocks(&mut self, lane: Lane, client: &ClientAttempt) {
        for clock in &client.clocks {
            let x = self.x(clock.at).clamp(self.left + 7.0, self.right - 7.0);
            let is_small = self.view.form == Form::Thin;
            let radius = if is_small { 4.0 } else { 7.0 };
            let y = lane.top;
            self.space.take((x - 8.0, y - 8.0, x + 8.0, y + 8.0), Weight::Solid);
            if self.sees(clock.at) {
                self.disc(Layer::Top, (x, y), radius, Look::fill(Ink::Paper).edge(Ink::Ink, 2.0));
                if !is_small {
                    self.hands((x, y));
                }
            }
            if is_small {
                continue;
            }
            let words = labels::clock_set(client.id, clock);
            let note = self.note(words, Near::Start(x + 12.0), lane.top - 11.0, clock.at, Ink::Ink);
            let wish = Wish { far: 24.0, size: 13, is_bold: false, ..note.wish };
            self.label(Priority::Detail, Label { wish, ..note });
        }
    }

    /// A tick at the edge of a client that finds its lease good. Of a leader's many checks, only
    /// those right before a freeze are marked.
    fn draw_checks(&mut self, lane: Lane, client: &ClientAttempt) {
        let freezes_at = |at: Time| client.freezes.iter().any(|freeze| freeze.from == at);
        let repeats = self.run.repeats();
        for &at in client.checks.iter().filter(|&&at| !repeats || freezes_at(at)) {
            let (x, y) = (self.x(at).clamp(self.left + 7.0, self.right - 7.0), lane.top);
            self.space.take((x - 8.0, y - 8.0, x + 8.0, y + 8.0), Weight::Solid);
            if self.sees(at) {
                self.disc(Layer::Top, (x, y), 7.0, Look::fill(Ink::Paper).edge(Ink::Ink, 2.0));
                let tick = [(x - 3.5, y), (x - 1.0, y + 2.8), (x + 3.5, y - 2.8)];
                self.path(Layer::Top, &tick, Pen::new(Ink::Ink, 1.8));
            }
            let near = Near::Beside(x - 12.0, x + 12.0);
            let note = self.note(labels::check_passed(client.id), near, y - 10.0, at, Ink::Ink);
            let wish = Wish { far: 12.0, size: 13, ..note.wish };
            self.label(Priority::Fault, Label { wish, ..note });
        }
    }

    /// A cross where a client crashes or shuts down, a black end where it gives up.
    fn draw_end(&mut self, lane: Lane, client: &ClientAttempt) {
        if let Some(crashed) = client.crashed.or(client.stopped) {
            let (x, y) = (self.x(crashed) + 12.0, lane.middle());
            self.space.take((x - 8.0, y - 8.0, x + 8.0, y + 8.0), Weight::Solid);
            if self.sees(crashed) {
                self.cross((x, y), 7.0, Pen::new(Ink::Ink, 3.5));
            }
            let words = labels::end(client);
            let note = self.note(words, Near::Start(x + 13.0), y, crashed, Ink::Ink);
            self.label(
                Priority::Fault,
                Label { wish: Wish { far: 30.0, ..note.wish }, ground: Ground::Bare, ..note },
            );
        }
        if let Some((at, _)) = client.gave_up.filter(|&(at, _)| self.sees(at)) {
            let corner = (self.x(at) - 1.0, lane.top - 4.0);
            self.rect(Layer::Mark, corner, (4.0, lane.height + 8.0), Look::fill(Ink::Ink));
        }
    }
}
