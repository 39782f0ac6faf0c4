//! Draws the state that decides a run as a row of cells: storage's highest token or version, or the
//! majority of a multi-server lock.

use locksim_analysis::run::{DecidingState, Interval, StateSpan};

use super::lane_names::row_name;
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Shape, Style};
use crate::diagram::timeline::drawing::{Drawing, Layer, Priority, bar_label, shape};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::Label;
use crate::diagram::timeline::lanes::Lane;
use crate::text::labels;

/// The width below which neighboring cells are merged into one without a label, in pixels.
const MIN_CELL_WIDTH: f64 = 5.0;

/// The space between two cells, in pixels.
const CELL_GAP: f64 = 1.0;

/// Draws a row with its name. Each cell is labeled with its own state only, so that the label is
/// true for all that it covers.
pub fn state_row(frame: &Frame, states: &[StateSpan], row: Lane) -> Drawing {
    let mut drawing = Drawing::default();
    let Some(first) = states.first() else { return drawing };
    let font_size = frame.row_font_size();
    let [long, short] = labels::state_row_name(first.state);
    let name = if text_width(long, font_size, false) < frame.left { long } else { short };
    drawing += row_name(frame, row, name, ColorRole::Muted);

    let is_narrow = |cell: &StateSpan| frame.area(row, cell.span).width() < MIN_CELL_WIDTH;
    for cells in states.chunk_by(|previous, next| is_narrow(previous) && is_narrow(next)) {
        let StateSpan { span: Interval { from, .. }, state } = cells[0];
        let to = cells[cells.len() - 1].span.to;
        let has_one_owner = cells.iter().all(|cell| cell.state.owner() == state.owner());
        let (style, text_color) = match (state, state.owner()) {
            _ if !has_one_owner => (Style::fill(ColorRole::Hairline), ColorRole::Foreground),
            // A majority is the lock itself, so it looks like the lock of any other service.
            (DecidingState::Majority(client, _), _) => {
                (Style::holder(client), ColorRole::Client(client, Shade::Text))
            }
            (_, Some(client)) => {
                let pale = Style::fill(ColorRole::Client(client, Shade::Paused));
                (
                    pale.with_stroke(ColorRole::Client(client, Shade::Outline), 1.0),
                    ColorRole::Foreground,
                )
            }
            (_, None) => (Style::fill(ColorRole::Surface), ColorRole::Foreground),
        };
        let visible = row.between(frame.x(from), frame.visible_x(to) - CELL_GAP);
        if visible.width() > 0.0 {
            drawing += shape(Layer::Bar, Shape::rect(visible, style));
        }
        if !is_narrow(&cells[0]) {
            let texts = labels::deciding_state(state, frame.run.setup());
            let area = frame.area(row, Interval { from, to });
            let state = Label::in_bar(frame, texts, area, text_color);
            drawing += bar_label(Priority::Conflict, state.sized(font_size).regular());
        }
    }
    drawing
}
