//! Draws the flag on the axis. A fault that ends after it loses data.

use super::drawing::{Drawing, Layer};
use crate::show::ink::Ink;
use crate::show::run::NEVER;
use crate::show::shape::{Look, Pen, width};
use crate::sim::{Policy, Scenario};

/// The size of the words beside the flag.
const SIZE: i32 = 13;

/// What the button beside the flag says, from the longest form to the shortest.
const REMEDIES: [&str; 4] = ["Let reads show the token", "Close this gap", "Fix it", "Fix"];

impl Drawing<'_> {
    /// Draws the flag. Returns where the button for the remedy stands, and what it says.
    pub fn draw_flag(&mut self) -> Option<(f64, f64, &'static str)> {
        if self.lanes.sizes.flag == 0.0 || self.now().is_some() {
            return None;
        }
        let (end, y) = (self.axis.end(), self.lanes.axis);
        let mut remedy = None;
        let visible = |loss: &&crate::show::run::Interval| self.x(loss.from) < self.right - 4.0;
        let losses: Vec<_> = self.view.losses.iter().filter(visible).copied().collect();
        for (index, loss) in losses.into_iter().enumerate() {
            let (from, to) = (self.x(loss.from), self.x(loss.to));
            let thick = if self.view.held.is_some() { 4.0 } else { 2.5 };
            self.rect(Layer::Text, (from, y - 1.5), (to - from, thick), Look::fill(Ink::Bad));
            self.line(Layer::Text, (from, y), (from, y - 15.0), Pen::new(Ink::Bad, 1.8));
            let corners = [(from, y - 15.0), (from + 9.0, y - 11.0), (from, y - 7.0)];
            self.area(Layer::Text, corners, Look::fill(Ink::Bad));
            if index == 0 {
                remedy = self.name_flag(from, loss.to == NEVER || loss.to > end);
            }
        }
        remedy
    }

    /// The words stand right of the flag if there is room, with the remedy behind them if there is
    /// one.
    fn name_flag(&mut self, x: f64, is_open: bool) -> Option<(f64, f64, &'static str)> {
        let y = self.lanes.axis - 9.0;
        let remedies: &[&str] = if self.view.has_remedy { &REMEDIES } else { &[""] };
        let length = |words: &str, remedy: &str| {
            let remedy = if remedy.is_empty() { 0.0 } else { width(remedy, SIZE, false) + 10.0 };
            14.0 + width(words, SIZE, false) + remedy
        };
        let tears: Vec<(f64, f64)> =
            self.axis.tears().map(|(from, to)| (self.left + from, self.left + to)).collect();
        let all = self.flag_words(is_open).iter();
        let all = all.flat_map(|words| remedies.iter().map(move |remedy| (*words, *remedy)));
        let all: Vec<(&'static str, &'static str)> = all.collect();
        let has_room_right =
            |&(words, remedy): &(&str, &str)| x + length(words, remedy) < self.right;
        let is_clear = |form: &&(&str, &str)| {
            let end = x + length(form.0, form.1);
            has_room_right(form) && !tears.iter().any(|&(from, to)| to > x && from < end)
        };
        let has_room_left = |form: &&(&str, &str)| {
            let from = x - length(form.0, form.1);
            from > self.left && !tears.iter().any(|&(left, right)| right > from && left < x)
        };
        let (words, remedy) = *all
            .iter()
            .find(|form| is_clear(form) || has_room_left(form))
            .or_else(|| all.iter().find(|form| has_room_right(form) || has_room_left(form)))?;
        let left = if has_room_right(&(words, remedy)) {
            x + 14.0
        } else {
            x + 8.0 - length(words, remedy)
        };
        let ink = if self.view.held.is_some() { Ink::Bad } else { Ink::Mute };
        self.text(Layer::Text, (left, y), words, SIZE, false, ink);
        (!remedy.is_empty()).then(|| (left + width(words, SIZE, false) + 2.0, y, remedy))
    }

    fn flag_words(&self, is_open: bool) -> &'static [&'static str] {
        let params = self.run.setup().params();
        if params.storage == Policy::Fencing && !is_open {
            return &[
                "data is lost if A wakes here, even with tokens",
                "lost if A wakes here, even with tokens",
                "lost here, even with tokens",
                "lost here",
            ];
        }
        let freezes = match params.scenario {
            Scenario::Overrun | Scenario::Delay | Scenario::Partition => false,
            Scenario::Normal
            | Scenario::Pause
            | Scenario::CheckPause
            | Scenario::Crash
            | Scenario::ClockJump
            | Scenario::Failover
            | Scenario::Custom => true,
        };
        match (is_open, freezes) {
            (true, true) => &[
                "data is lost if A wakes after this",
                "lost if A wakes after this",
                "lost after this",
            ],
            (true, false) => &["data is lost if it takes longer", "lost if it takes longer"],
            (false, true) => &["data is lost if A wakes here", "data is lost here"],
            (false, false) => &["data is lost if it ends here", "data is lost here"],
        }
    }
}
