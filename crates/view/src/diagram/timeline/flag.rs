//! Draws the flag on the axis. A fault that ends after it loses data.

use locksim_analysis::run::{Interval, NEVER};

use super::{Drawing, Layer};
use crate::diagram::metrics::width;
use crate::diagram::palette::Ink;
use crate::diagram::shape::{Look, Pen};
use crate::text::labels;

/// The size of the words beside the flag.
const SIZE: i32 = 13;

impl Drawing<'_> {
    /// Draws the flag, while a reader drags the end of a lease or a fault.
    pub fn draw_flag(&mut self) {
        if self.lanes.sizes.flag == 0.0 || self.view.held.is_none() {
            return;
        }
        let (end, y) = (self.axis.end(), self.lanes.axis);
        let visible = |loss: &&Interval| self.x(loss.from) < self.right - 4.0;
        let losses: Vec<_> = self.view.losses.iter().filter(visible).copied().collect();
        for (index, loss) in losses.into_iter().enumerate() {
            let (from, to) = (self.x(loss.from), self.x(loss.to));
            self.rect(Layer::Text, (from, y - 1.5), (to - from, 4.0), Look::fill(Ink::Bad));
            self.line(Layer::Text, (from, y), (from, y - 15.0), Pen::new(Ink::Bad, 1.8));
            let corners = [(from, y - 15.0), (from + 9.0, y - 11.0), (from, y - 7.0)];
            self.area(Layer::Text, corners, Look::fill(Ink::Bad));
            if index == 0 {
                self.name_flag(from, loss.to == NEVER || loss.to > end);
            }
        }
    }

    /// The words stand right of the flag, or nowhere: left of it the data is safe.
    fn name_flag(&mut self, x: f64, is_open: bool) {
        let at = (x + 14.0, self.lanes.axis - 9.0);
        let mut forms = labels::flag(&self.run.resolved, is_open).iter().chain(&[labels::LOST]);
        if let Some(words) = forms.find(|words| at.0 + width(words, SIZE, false) < self.right) {
            self.text(Layer::Text, at, words, SIZE, false, Ink::Bad);
        }
    }
}
