//! Draws work that does not get done: a hang, and the time in which nobody works.

use locksim_analysis::run::{ClientAttempt, Interval, NEVER};
use locksim_model::{ClientId, WorkloadKind};

use super::lanes::Lane;
use super::placement::{Ground, Label};
use super::{Drawing, Form, Layer, Priority};
use crate::diagram::collision::{Near, Wish};
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::Look;
use crate::text::labels;

impl Drawing<'_> {
    /// A hollow bar while a client's work stands still, or its library keeps a lock that it is done
    /// with.
    pub fn draw_hangs(&mut self, lane: Lane, client: &ClientAttempt) {
        for hang in &client.hangs {
            let words = labels::hanging(client.renewals.iter().any(|at| hang.contains(*at)));
            self.draw_hollow(
                lane,
                client.id,
                Interval { to: hang.to.min(client.done), ..*hang },
                words,
            );
        }
        if let Some((from, turn)) = client.leaked.zip(client.turn) {
            let to = self.run.turns[turn].span.to.min(client.over).max(from);
            self.draw_hollow(lane, client.id, Interval { from, to }, labels::leaking());
        }
    }

    fn draw_hollow(&mut self, lane: Lane, client: ClientId, span: Interval, words: Vec<String>) {
        let (from, ghost) = (self.x(span.from), Ink::Client(client, Shade::Ghost));
        let size = (self.seen_x(span.to) - from, lane.height - 4.0);
        self.rect(Layer::Bar, (from, lane.top + 2.0), size, Look::fill(ghost));
        let label = self.in_bar(words, from, self.x(span.to), lane.middle(), Ink::Ink);
        self.label(Priority::Fault, label);
    }

    /// A ground behind the clients while none of them works. It is red if that is a harm.
    pub fn draw_idle(&mut self) {
        let (run, lanes) = (self.run, &self.lanes.clients);
        let is_shown = |idle: &Interval| match run.workload() {
            WorkloadKind::Update => idle.to == NEVER,
            WorkloadKind::Cron => false,
            WorkloadKind::Leader => true,
        };
        let Some(idle) = run.longest_idle().filter(is_shown) else {
            return;
        };
        let is_harm = idle.to == NEVER || run.trace.outcome.stepdowns > 0;
        let (ink, ground) = if is_harm { (Ink::Bad, Ink::BadSoft) } else { (Ink::Ink, Ink::Soft) };
        let (top, bottom) = (lanes[0].top - 4.0, lanes[lanes.len() - 1].bottom() + 4.0);
        let (from, y) = (self.x(idle.from), (lanes[0].bottom() + lanes[1].top) / 2.0);
        self.rect(
            Layer::Back,
            (from, top),
            (self.seen_x(idle.to) - from, bottom - top),
            Look::fill(ground),
        );
        let words = labels::idle(idle);
        let note = self.note(
            words,
            Near::Middle((from + self.x(idle.to)) / 2.0),
            y,
            idle.to.min(run.end),
            ink,
        );
        let size = if self.view.form == Form::Wide { self.font } else { 13 };
        self.label(
            Priority::Fault,
            Label {
                wish: Wish { far: 40.0, size, ..note.wish },
                ground: Ground::Own(ground),
                ..note
            },
        );
    }
}
