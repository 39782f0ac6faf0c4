//! Places labels after the rest of the diagram has been laid out.

use locksim_analysis::sort::CompactSort as _;
use locksim_model::{ClientId, Time};

use super::{DiagramBuilder, Layer, PlacementRequest, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints, PlacedLabel};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Point, Stroke, Style};

/// A label that has not been placed yet. It has several candidate texts, from longest to shortest,
/// and shows the first that fits.
#[derive(Clone)]
pub struct Label {
    pub candidates: Vec<String>,
    pub constraints: LabelConstraints,
    pub color: ColorRole,
    pub visibility: Visibility,
    pub background: LabelBackground,
    pub icon: Option<Icon>,
}

/// When a label is visible during playback.
#[derive(Clone, Copy)]
pub enum Visibility {
    /// The label is inside a bar and switches to longer candidates as the bar grows.
    WithBar,
    /// The label is visible from the given time onward.
    Since(Time),
    /// The label is hidden, but its space is reserved.
    Never,
}

/// The fill behind a label.
#[derive(Clone, Copy)]
pub enum LabelBackground {
    /// No fill.
    Transparent,
    /// A box that fits the label.
    Solid(ColorRole),
}

/// An icon that precedes a label.
#[derive(Clone, Copy)]
pub enum Icon {
    /// A snowflake, which marks a paused client.
    Snowflake(ClientId),
    /// A red octagon, which marks a violation such as a lost update.
    Lost,
    /// A warning triangle, which marks a late write that caused no violation.
    Late,
}

impl DiagramBuilder<'_> {
    /// Returns a label inside the bar that spans from `from` to `to`.
    pub fn bar_label(
        &self,
        candidates: Vec<String>,
        from: f64,
        to: f64,
        y: f64,
        color: ColorRole,
    ) -> Label {
        let constraints = LabelConstraints {
            anchor: LabelAnchor::Start(from + 8.0),
            max_offset: f64::INFINITY,
            min_x: from + 5.0,
            max_x: to - 5.0,
            y,
            font_size: self.font_size,
            is_bold: true,
            icon_width: 0.0,
            margin: 3.0,
        };
        Label {
            candidates,
            constraints,
            color,
            visibility: Visibility::WithBar,
            background: LabelBackground::Transparent,
            icon: None,
        }
    }

    /// Returns a bold label that can be placed anywhere along the axis.
    pub fn floating_label(
        &self,
        candidates: Vec<String>,
        anchor: LabelAnchor,
        y: f64,
        since: Time,
        color: ColorRole,
    ) -> Label {
        let constraints = LabelConstraints {
            anchor,
            max_offset: f64::INFINITY,
            min_x: self.left,
            max_x: self.right,
            y,
            font_size: self.font_size,
            is_bold: true,
            icon_width: 0.0,
            margin: 3.0,
        };
        Label {
            candidates,
            constraints,
            color,
            visibility: Visibility::Since(since),
            background: LabelBackground::Solid(ColorRole::Background),
            icon: None,
        }
    }

    /// Queues an element for [`Self::place_labels`].
    pub fn request_placement(&mut self, priority: Priority, request: PlacementRequest) {
        self.requests.push((priority, request));
    }

    pub fn queue_label(&mut self, priority: Priority, label: Label) {
        self.queue_alternatives(priority, vec![label]);
    }

    /// Queues alternative positions for one label. Only the first that fits is used.
    pub fn queue_alternatives(&mut self, priority: Priority, alternatives: Vec<Label>) {
        self.request_placement(priority, PlacementRequest::Label(alternatives));
    }

    /// Places the queued elements in priority order, omitting any that do not fit.
    pub fn place_labels(&mut self) {
        let mut requests = std::mem::take(&mut self.requests);
        requests.compact_sort_by_key(|(priority, _)| *priority);
        for (_, request) in requests {
            match request {
                PlacementRequest::Label(alternatives) => {
                    alternatives.iter().any(|label| self.place_label(label));
                }
                PlacementRequest::ServiceFault(fault) => self.draw_service_fault(&fault),
                PlacementRequest::Speech(speech) => self.place_bubble(&speech),
                PlacementRequest::Arrow(arrow) => self.draw_optional_arrow(arrow),
            }
        }
    }

    /// Places a label immediately, without queuing it. Returns whether the label fits.
    pub fn place_label(&mut self, label: &Label) -> bool {
        let placed = self.space.place(&label.candidates, &label.constraints);
        placed.inspect(|placed| self.draw_label(label, placed)).is_some()
    }

    fn draw_label(&mut self, label: &Label, placed: &PlacedLabel) {
        let Some(text) = self.visible_text(label, placed) else {
            return;
        };
        let LabelConstraints { y, font_size, is_bold, icon_width, .. } = label.constraints;
        // Text widths are overestimates, so narrow the background to avoid excess padding.
        let (font, estimated_width) =
            (f64::from(font_size), text_width(&text, font_size, is_bold) * 0.93);
        if let LabelBackground::Solid(color) = label.background {
            let at = (placed.x - 4.0, y - font * 0.65);
            let size = (icon_width + estimated_width + 8.0, font * 1.3);
            self.round_rect(Layer::Text, at, size, 3.0, Style::fill(color));
        }
        self.text(Layer::Text, (placed.x + icon_width, y), &text, font_size, is_bold, label.color);
        match label.icon {
            Some(Icon::Snowflake(client)) => self.draw_snowflake((placed.x + 7.0, y), client),
            Some(Icon::Lost) => self.draw_lost_icon((placed.x + 9.0, y)),
            Some(Icon::Late) => self.draw_late_icon((placed.x + 9.0, y)),
            None => {}
        }
    }

    /// Returns the text to show at the current playhead. A label in a bar uses the longest
    /// candidate that fits the visible part of the bar.
    fn visible_text(&self, label: &Label, placed: &PlacedLabel) -> Option<String> {
        match label.visibility {
            Visibility::Never => None,
            Visibility::Since(at) => self.has_reached(at).then(|| placed.text.clone()),
            Visibility::WithBar if self.now().is_none() => Some(placed.text.clone()),
            Visibility::WithBar => {
                let LabelConstraints { font_size, is_bold, icon_width, .. } = label.constraints;
                let from = label.candidates.iter().position(|text| *text == placed.text)?;
                let fits = |text: &&String| {
                    placed.x + icon_width + text_width(text, font_size, is_bold)
                        <= self.playhead_x()
                };
                label.candidates[from..].iter().find(fits).cloned()
            }
        }
    }

    fn draw_snowflake(&mut self, (x, y): Point, client: ClientId) {
        for arm in 0..3 {
            let angle = f64::from(arm) * std::f64::consts::FRAC_PI_3 + std::f64::consts::FRAC_PI_6;
            let (dx, dy) = (6.5 * angle.cos(), 6.5 * angle.sin());
            let stroke = Stroke::new(ColorRole::Client(client, Shade::Outline), 2.0);
            self.line(Layer::Text, (x - dx, y - dy), (x + dx, y + dy), stroke);
        }
    }

    /// Draws an octagon with a cross.
    fn draw_lost_icon(&mut self, (x, y): Point) {
        let corner = |corner: u8| {
            let angle = (f64::from(corner) + 0.5) * std::f64::consts::FRAC_PI_4;
            (x + 8.5 * angle.cos(), y + 8.5 * angle.sin())
        };
        self.polygon(Layer::Top, (0..8).map(corner), Style::fill(ColorRole::Danger));
        self.draw_cross((x, y), 3.0, Stroke::new(ColorRole::OnDanger, 2.0));
    }

    /// Draws a triangle with an exclamation mark.
    fn draw_late_icon(&mut self, (x, y): Point) {
        let corners = [(x, y - 9.0), (x + 9.0, y + 7.0), (x - 9.0, y + 7.0)];
        self.polygon(Layer::Top, corners, Style::fill(ColorRole::Foreground));
        self.line(Layer::Top, (x, y - 3.0), (x, y + 1.5), Stroke::new(ColorRole::Background, 2.2));
        self.circle(Layer::Top, (x, y + 4.6), 1.3, Style::fill(ColorRole::Background));
    }

    pub fn draw_cross(&mut self, (x, y): Point, reach: f64, stroke: Stroke) {
        self.line(Layer::Top, (x - reach, y - reach), (x + reach, y + reach), stroke);
        self.line(Layer::Top, (x + reach, y - reach), (x - reach, y + reach), stroke);
    }
}
