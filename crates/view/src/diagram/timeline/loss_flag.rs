//! Draws a flag on the time axis that shows how long a fault must last to cause a lost update.

use crate::diagram::geometry::{Point, Size};
use locksim_analysis::run::{Interval, NEVER};

use super::{DiagramBuilder, Layer};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style};
use crate::text::labels;

/// The font size of the flag's label.
const FONT_SIZE: i32 = 13;

impl DiagramBuilder<'_> {
    /// Draws the flags while the user drags a lease or fault handle.
    pub fn draw_loss_flags(&mut self) {
        if self.lanes.sizes.flag == 0.0 || self.options.drag.is_none() {
            return;
        }
        let (end, y) = (self.axis.end(), self.lanes.axis_y);
        let visible = |loss: &&Interval| self.x(loss.from) < self.right - 4.0;
        let losses: Vec<_> = self.options.loss_intervals.iter().filter(visible).copied().collect();
        for (index, loss) in losses.into_iter().enumerate() {
            let (from, to) = (self.x(loss.from), self.x(loss.to));
            self.rect(
                Layer::Text,
                Point::new(from, y - 1.5),
                Size::new(to - from, 4.0),
                Style::fill(ColorRole::Danger),
            );
            self.line(
                Layer::Text,
                Point::new(from, y),
                Point::new(from, y - 15.0),
                Stroke::new(ColorRole::Danger, 1.8),
            );
            let corners = [
                Point::new(from, y - 15.0),
                Point::new(from + 9.0, y - 11.0),
                Point::new(from, y - 7.0),
            ];
            self.polygon(Layer::Text, corners, Style::fill(ColorRole::Danger));
            if index == 0 {
                self.label_loss_flag(from, loss.to == NEVER || loss.to > end);
            }
        }
    }

    /// Labels a flag. The label always goes on the right, because a fault that ends to the left of
    /// the flag is safe.
    fn label_loss_flag(&mut self, x: f64, is_unbounded: bool) {
        let at = Point::new(x + 14.0, self.lanes.axis_y - 9.0);
        let mut candidates = labels::loss_threshold(&self.run.resolved, is_unbounded)
            .iter()
            .chain(&[labels::SHORTEST_LOSS_LABEL]);
        if let Some(text) =
            candidates.find(|text| at.x + text_width(text, FONT_SIZE, false) < self.right)
        {
            self.text(Layer::Text, at, text, FONT_SIZE, false, ColorRole::Danger);
        }
    }
}
