//! Draws what the clients say.

use locksim_analysis::run::ClientAttempt;
use locksim_model::{ClientId, Duration, GaveUp, Time};

use super::lanes::Lane;
use super::{Drawing, Form, Layer, Priority, Request};
use crate::diagram::collision::{Area, Weight};
use crate::diagram::metrics::width;
use crate::diagram::palette::Ink;
use crate::diagram::shape::{Look, Pen};
use crate::text::labels;
use crate::text::labels::Thought;

/// A speech bubble.
pub struct Speech {
    client: ClientId,
    /// When that client began, for the last time.
    from: Time,
    thought: Thought,
    /// Whether it is a dangerous thing to believe.
    is_wrong: bool,
    /// Whether it is left out if there is no room beside the client's bar.
    is_minor: bool,
}

impl Drawing<'_> {
    pub fn draw_speech(&mut self) {
        if self.view.form == Form::Thin || self.run.workload().is_scheduled() {
            return;
        }
        let losers = self.run.loss().map(|loss| loss.lost.clone()).unwrap_or_default();
        for client in self.tries() {
            // A client that has begun again says something else by now.
            let is_past = |later: &ClientAttempt| {
                later.id == client.id && later.from > client.from && self.sees(later.from)
            };
            if self.run.later.iter().any(is_past) {
                continue;
            }
            // These thoughts are about a file.
            let fits = |it: &Speech| {
                self.view.guards.is_none()
                    || !matches!(it.thought, Thought::Saved | Thought::Refused)
            };
            if let Some(speech) = self.speech(client).filter(fits) {
                let priority =
                    if losers.contains(&client.id) { Priority::Conflict } else { Priority::Detail };
                self.ask(priority, Request::Speech(speech));
            }
        }
    }

    fn speech(&self, client: &ClientAttempt) -> Option<Speech> {
        let run = self.run;
        let says = |thought| Speech {
            client: client.id,
            from: client.from,
            thought,
            is_wrong: false,
            is_minor: false,
        };
        if run.is_veiled {
            let (_, is_saved) = run
                .last_answer()
                .filter(|&(at, _)| client.answered == Some(at) && self.sees(at))?;
            return Some(says(if is_saved { Thought::Saved } else { Thought::Refused }));
        }
        let now = self.now();
        let is_stuck = run.trace.outcome.waiting.contains(&client.id) && self.sees(run.end);
        let Some(got) = client.got.filter(|&got| self.sees(got)) else {
            if self.view.moment.is_some_and(|moment| moment.is_intro) {
                return Some(says(match client.id {
                    ClientId::A if run.repeats() => Thought::WantsToLead,
                    ClientId::A => Thought::WantsToSave,
                    _ => Thought::WantsItToo,
                }));
            }
            let gave_up = client.gave_up.filter(|&(at, _)| self.sees(at));
            return match gave_up {
                Some((_, why)) if why.was_waiting() => Some(says(Thought::GivesUp)),
                Some(_) => None,
                None => is_stuck.then(|| says(Thought::StillWaiting)),
            };
        };
        let hangs = client.hangs.iter().any(|hang| hang.contains(now.unwrap_or(run.end)));
        if hangs || client.crashed.or(client.stopped).is_some_and(|at| self.sees(at)) {
            return None;
        }
        if now.is_some_and(|now| client.is_frozen(now)) {
            return Some(says(Thought::Frozen));
        }
        if let Some((_, why)) = client.gave_up.filter(|&(at, _)| self.sees(at)) {
            return Some(says(match why {
                GaveUp::Resigned | GaveUp::OutOfTries => Thought::GivesUp,
                GaveUp::Unanswered => Thought::Unanswered,
                GaveUp::LeaseOver | GaveUp::Obeyed | GaveUp::InDoubt | GaveUp::SessionEnded => {
                    Thought::TooLate
                }
            }));
        }
        let refused = run.refused.iter().find(|refused| refused.write.client == client.id);
        if refused.is_some_and(|refused| !refused.late && self.sees(refused.at)) {
            return Some(says(Thought::Wronged));
        }
        let overlap = run.lease_overlap.as_ref().filter(|overlap| self.sees(overlap.span.from));
        if overlap.is_some_and(|overlap| overlap.clients.contains(&client.id)) {
            return Some(Speech { is_wrong: true, ..says(Thought::Mine) });
        }
        // These two end with the same file. Only the client that is refused knows it.
        let has_answer = client.answered.is_some_and(|at| self.sees(at));
        if has_answer && refused.is_some_and(|refused| Some(refused.write.sent) == client.sent) {
            return Some(says(Thought::Refused));
        }
        let is_victim = run.loss().is_some_and(|loss| loss.lost.contains(&client.id));
        if self.is_mistaken(client) && !(has_answer && is_victim) {
            let thought =
                if client.ignores_loss() { Thought::WritesAnyway } else { Thought::StillMine };
            return Some(Speech { is_wrong: true, ..says(thought) });
        }
        if run.repeats() {
            return None;
        }
        let saved =
            run.saved.iter().any(|saved| saved.write.client == client.id && self.sees(saved.at));
        if saved {
            let stopped =
                |client: &ClientAttempt| client.crashed.is_some() || client.gave_up.is_some();
            let is_spared = run.clients.len() == 2
                && (run.first_late_refusal().is_some() || run.clients.iter().any(stopped));
            return (is_victim || is_spared)
                .then(|| Speech { is_minor: !is_victim, ..says(Thought::Saved) });
        }
        now.is_some_and(|now| got <= now && now < client.done).then(|| says(Thought::Mine))
    }

    /// Whether a client shows by now that it does not know of the loss of its lock.
    fn is_mistaken(&self, client: &ClientAttempt) -> bool {
        let Some(lost) = client.lost.filter(|&lost| self.sees(lost)) else {
            return false;
        };
        let matters = client.sent.is_none_or(|sent| sent > lost)
            || client.done.since(lost) > Duration::from_millis(300);
        let woke = client.freezes.iter().map(|freeze| freeze.to).filter(|&to| to > lost);
        let awake = woke.min().unwrap_or(client.done).min(client.done);
        matters && (self.now().is_none() || self.sees(awake))
    }

    /// A bubble beside the client's bar, or above its end.
    pub fn say(&mut self, speech: &Speech) {
        let lane = self.lanes.client(speech.client);
        let client = self.run.client_at(speech.client, speech.from);
        let ink = if speech.is_wrong { Ink::Bad } else { Ink::Mute };
        let size = self.font - 1;
        let height = (lane.height - 2.0).min(26.0);
        let length = |words: &str| width(words, size, true) + 14.0;
        let stuck = self.run.trace.outcome.waiting.contains(&speech.client);
        if client.got.is_none() && stuck && self.sees(self.run.end) {
            let length = length(labels::speech(speech.thought)[0]);
            let area = (
                self.right - length,
                lane.middle() - height / 2.0,
                self.right,
                lane.middle() + height / 2.0,
            );
            if self.space.is_free(area, Weight::Line) {
                self.space.take(area, Weight::Solid);
                self.bubble(area, labels::speech(speech.thought)[0], Ink::Bad);
            }
            return;
        }
        let end = if client.got.is_none() {
            client.gave_up.map_or(self.left, |(at, _)| self.seen_x(at))
        } else {
            self.seen_x(client.done) + if client.gave_up.is_some() { 4.0 } else { 0.0 }
        };
        for words in labels::speech(speech.thought) {
            let (left, top) = (end + 10.0, lane.middle() - height / 2.0);
            let area = (left, top, left + length(words), top + height);
            // What is still to come may be covered: it is not there yet.
            let is_ahead = self.now().is_some() && end > self.edge() - 2.0;
            if area.2 <= self.right + 1.0 && (is_ahead || self.space.is_free(area, Weight::Line)) {
                self.space.take((left - 6.0, top, area.2, area.3), Weight::Solid);
                self.bubble(area, words, ink);
                let tip = (end + 4.0, lane.middle());
                let [upper, lower] = [(left + 1.2, tip.1 - 5.0), (left + 1.2, tip.1 + 5.0)];
                self.area(Layer::Top, [upper, tip, lower], Look::fill(Ink::Paper));
                return self.path(Layer::Top, &[upper, tip, lower], Pen::new(ink, 1.5));
            }
        }
        if !speech.is_minor {
            self.say_above(lane, speech, end, ink);
        }
    }

    fn say_above(&mut self, lane: Lane, speech: &Speech, end: f64, ink: Ink) {
        let height = (self.lanes.sizes.gap - 6.0).min(f64::from(self.font) * 4.0 / 3.0);
        let top = lane.top - height - 6.0;
        let tip = (end - 3.0).max(self.left + 12.0).min(self.right - 12.0);
        for words in labels::speech(speech.thought) {
            let length = width(words, self.font - 1, true) + 14.0;
            let most = self.right - length;
            for left in [end - length / 2.0, end - 16.0, end - length + 6.0] {
                let left = left.max(self.left).min(most);
                let area = (left, top, left + length, top + height);
                let covers_tip = tip - 5.0 >= left && tip + 5.0 <= left + length;
                if !covers_tip || !self.space.is_free(area, Weight::Line) {
                    continue;
                }
                self.space.take((left, top, area.2, area.3 + 5.0), Weight::Solid);
                self.bubble(area, words, ink);
                let y = top + height;
                let corners = [(tip - 5.0, y - 1.0), (tip, y + 5.0), (tip + 5.0, y - 1.0)];
                self.area(Layer::Top, corners, Look::fill(Ink::Paper));
                return self.path(Layer::Top, &corners, Pen::new(ink, 1.5));
            }
        }
    }

    fn bubble(&mut self, (left, top, right, bottom): Area, words: &str, ink: Ink) {
        let look = Look::fill(Ink::Paper).edge(ink, 1.5);
        self.round_rect(Layer::Top, (left, top), (right - left, bottom - top), 6.0, look);
        let middle = ((left + right) / 2.0, (top + bottom) / 2.0);
        self.centred(Layer::Top, middle, words, self.font - 1, Ink::Ink);
    }
}
