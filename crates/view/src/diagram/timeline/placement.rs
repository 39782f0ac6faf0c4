//! Places labels after the rest of the diagram has been laid out.

use crate::diagram::geometry::{Point, Rect, Size};
use locksim_analysis::sort::CompactSort as _;
use locksim_model::{ClientId, Time};

use super::{DiagramBuilder, Layer, PlacementRequest, Priority};
use crate::diagram::collision::{LabelAnchor, LabelConstraints, PlacedLabel};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};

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

impl Label {
    /// Returns a bold label at the start of a bar.
    pub fn in_bar(candidates: Vec<String>, bar: Rect, font_size: i32, color: ColorRole) -> Label {
        let constraints = LabelConstraints {
            anchor: LabelAnchor::Start(bar.left + 8.0),
            max_offset: f64::INFINITY,
            min_x: bar.left + 5.0,
            max_x: bar.right - 5.0,
            y: bar.center().y,
            font_size,
            is_bold: true,
            icon_width: 0.0,
            margin: 3.0,
        };
        let (visibility, background) = (Visibility::WithBar, LabelBackground::Transparent);
        Label { candidates, constraints, color, visibility, background, icon: None }
    }

    /// Returns this label in the regular font weight.
    pub fn regular(self) -> Label {
        Label { constraints: LabelConstraints { is_bold: false, ..self.constraints }, ..self }
    }

    /// Returns this label, hidden until playback reaches `at`.
    pub fn since(self, at: Time) -> Label {
        Label { visibility: Visibility::Since(at), ..self }
    }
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
        Label::in_bar(candidates, Rect::new(from, y, to, y), self.font_size, color)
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
                PlacementRequest::Overlay(place) => place(self),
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
        // Text widths are overestimates, so the background is slightly narrower.
        let (font, estimated_width) =
            (f64::from(font_size), text_width(&text, font_size, is_bold) * 0.98);
        if let LabelBackground::Solid(color) = label.background {
            let at = Point::new(placed.x - 4.0, y - font * 0.65);
            let size = Size::new(icon_width + estimated_width + 8.0, font * 1.3);
            self.round_rect(Layer::Text, at, size, 3.0, Style::fill(color));
        }
        self.text(
            Layer::Text,
            Point::new(placed.x + icon_width, y),
            &text,
            font_size,
            is_bold,
            label.color,
        );
        match label.icon {
            Some(Icon::Snowflake(client)) => {
                self.draw_snowflake(Point::new(placed.x + 7.0, y), client)
            }
            Some(Icon::Lost) => self.draw_lost_icon(Point::new(placed.x + 9.0, y)),
            Some(Icon::Late) => self.draw_late_icon(Point::new(placed.x + 9.0, y)),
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

    fn draw_snowflake(&mut self, center: Point, client: ClientId) {
        let stroke = Stroke::new(ColorRole::Client(client, Shade::Outline), 2.0);
        for steps in [2, 6, 10] {
            self.line(Layer::Text, center.polar(-6.5, steps), center.polar(6.5, steps), stroke);
        }
    }

    /// Draws an octagon with a cross.
    fn draw_lost_icon(&mut self, center: Point) {
        let (near, far) = (3.25, 7.85);
        let half = [(far, near), (near, far), (-near, far), (-far, near)];
        let corners =
            [1.0, -1.0].map(|side| half.map(|(dx, dy)| center.offset(side * dx, side * dy)));
        self.polygon(Layer::Top, corners.concat(), Style::fill(ColorRole::Danger));
        self.draw_cross(center, 3.0, Stroke::new(ColorRole::OnDanger, 2.0));
    }

    /// Draws a triangle with an exclamation mark.
    fn draw_late_icon(&mut self, Point { x, y }: Point) {
        let corners =
            [Point::new(x, y - 9.0), Point::new(x + 9.0, y + 7.0), Point::new(x - 9.0, y + 7.0)];
        self.polygon(Layer::Top, corners, Style::fill(ColorRole::Foreground));
        self.line(
            Layer::Top,
            Point::new(x, y - 3.0),
            Point::new(x, y + 1.5),
            Stroke::new(ColorRole::Background, 2.2),
        );
        self.circle(Layer::Top, Point::new(x, y + 4.6), 1.3, Style::fill(ColorRole::Background));
    }
}
