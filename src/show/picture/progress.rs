//! Draws work that does not get done: a hang, and the time in which nobody works.

use super::drawing::{Drawing, Layer};
use super::labels::{Ground, Label, forms};
use super::{Form, Lane};
use crate::show::ink::{Ink, Shade};
use crate::show::phrases::about;
use crate::show::run::{ClientAttempt, Interval, NEVER};
use crate::show::shape::Look;
use crate::show::space::{Near, Wish};
use crate::sim::WorkloadKind;

impl Drawing<'_> {
    /// A hollow bar while a client's work stands still.
    pub fn draw_hangs(&mut self, lane: Lane, client: &ClientAttempt) {
        for hang in &client.hangs {
            let (from, end) = (self.x(hang.from), hang.to.min(client.done));
            let ghost = Ink::Client(client.id, Shade::Ghost);
            let size = (self.seen_x(end) - from, lane.height - 4.0);
            self.rect(Layer::Bar, (from, lane.top + 2.0), size, Look::fill(ghost));
            let words = match client.renewals.iter().any(|at| hang.contains(*at)) {
                true => {
                    forms(["hangs, and its library keeps renewing", "hangs, but renews", "hangs"])
                }
                false => forms(["hangs"]),
            };
            let label = self.in_bar(words, from, self.x(end), lane.middle(), Ink::Ink);
            self.label(1, Label { ground: Ground::OverTears(ghost), ..label });
        }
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
        let words = match idle.to {
            NEVER => forms(["nobody works, for ever", "nobody works"]),
            _ => vec![format!("no leader for {}", about(idle.length())), "no leader".into()],
        };
        let note = self.note(
            words,
            Near::Middle((from + self.x(idle.to)) / 2.0),
            y,
            idle.to.min(run.end),
            ink,
        );
        let size = if self.view.form == Form::Wide { self.font } else { 13 };
        self.label(
            1,
            Label {
                wish: Wish { far: 40.0, size, ..note.wish },
                ground: Ground::Own(ground),
                ..note
            },
        );
    }
}
