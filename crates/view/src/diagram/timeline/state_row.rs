//! Draws the state that decides a run as a row of cells: storage's highest token or version, or the
//! majority of a multi-server lock.

use locksim_analysis::Run;
use locksim_analysis::run::{Interval, StateSpan};

use super::drawing::{Drawing, Viewport};
use super::lanes::Lane;
use super::placement::Label;
use super::{Layer, Priority};
use crate::diagram::geometry::Point;
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Shape, Style, Text};
use crate::text::labels;

/// The width below which neighboring cells are merged into one without a label, in pixels.
const MIN_CELL_WIDTH: f64 = 5.0;

/// The space between two cells, in pixels.
const CELL_GAP: f64 = 1.0;

/// Draws a row with its name. Each cell is labeled with its own state only, so that the label is
/// true for all that it covers.
pub fn state_row(
    run: &Run,
    states: &[StateSpan],
    row: Lane,
    font_size: i32,
    view: Viewport,
) -> Drawing {
    let mut drawing = Drawing::default();
    let Some(first) = states.first() else { return drawing };
    let [long, short] = labels::state_row_name(first.state);
    let name = if text_width(long, font_size, false) < view.left { long } else { short };
    let name = Text::new(name, Point::new(0.0, row.middle()), font_size, ColorRole::Muted);
    drawing.add(Layer::Text, [Shape::Text(name)]);

    let is_narrow =
        |cell: &StateSpan| view.x(cell.span.to) - view.x(cell.span.from) < MIN_CELL_WIDTH;
    for cells in states.chunk_by(|previous, next| is_narrow(previous) && is_narrow(next)) {
        let StateSpan { span: Interval { from, .. }, state } = cells[0];
        let to = cells[cells.len() - 1].span.to;
        let has_one_owner = cells.iter().all(|cell| cell.state.owner() == state.owner());
        let color = match state.owner() {
            _ if !has_one_owner => ColorRole::Hairline,
            Some(client) => ColorRole::Client(client, Shade::Paused),
            None => ColorRole::Surface,
        };
        let visible = row.between(view.x(from), view.visible_x(to) - CELL_GAP);
        if visible.width() > 0.0 {
            drawing.add(Layer::Bar, [Shape::rect(visible, Style::fill(color))]);
        }
        if !is_narrow(&cells[0]) {
            let candidates = labels::deciding_state(state, run.setup());
            let area = row.between(view.x(from), view.x(to));
            let label = Label::in_bar(candidates, area, font_size, ColorRole::Foreground);
            drawing.labels.push((Priority::Conflict, label.regular()));
        }
    }
    drawing
}
