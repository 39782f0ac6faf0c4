//! Drawing primitives. Lengths are in CSS pixels, and `y` increases downward.

pub use super::metrics::text_width;
use super::palette::ColorRole;

/// A position, as `(x, y)`.
pub type Point = (f64, f64);

/// A drawing primitive.
#[derive(Clone, PartialEq, Debug)]
pub enum Shape {
    /// A closed polygon.
    Polygon {
        /// The vertices.
        corners: Vec<Point>,
        /// The fill and stroke.
        style: Style,
    },
    /// A circle.
    Circle {
        /// The center.
        center: Point,
        /// The radius.
        radius: f64,
        /// The fill and stroke.
        style: Style,
    },
    /// A polyline.
    Line {
        /// The vertices.
        points: Vec<Point>,
        /// The line style.
        stroke: Stroke,
    },
    /// A single line of text.
    Text(Text),
}

impl Shape {
    /// Returns a copy of the shape, moved by the given offset.
    pub fn translated(&self, (dx, dy): Point) -> Shape {
        let shift = |point: &Point| (point.0 + dx, point.1 + dy);
        match self {
            Shape::Polygon { corners, style } => {
                Shape::Polygon { corners: corners.iter().map(shift).collect(), style: *style }
            }
            Shape::Circle { center, radius, style } => {
                Shape::Circle { center: shift(center), radius: *radius, style: *style }
            }
            Shape::Line { points, stroke } => {
                Shape::Line { points: points.iter().map(shift).collect(), stroke: *stroke }
            }
            Shape::Text(text) => Shape::Text(Text { at: shift(&text.at), ..text.clone() }),
        }
    }
}

/// The fill and stroke of a closed shape.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Style {
    /// The fill color, if any.
    pub fill: Option<ColorRole>,
    /// The outline, if any.
    pub stroke: Option<Stroke>,
    /// The transparency, in percent.
    pub transparency: u8,
}

/// A line style.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Stroke {
    /// The line color.
    pub color: ColorRole,
    /// The line width.
    pub width: f64,
    /// The dash and gap lengths, or `None` for a solid line.
    pub dashes: Option<(f64, f64)>,
}

/// A single line of text.
#[derive(Clone, PartialEq, Debug)]
pub struct Text {
    /// The text to display.
    pub content: String,
    /// The position of the text. `y` is its vertical center, and `x` is its left edge unless
    /// `is_centered` is set.
    pub at: Point,
    /// Whether `at` is the horizontal center rather than the left edge.
    pub is_centered: bool,
    /// The font size.
    pub size: i32,
    /// The font family.
    pub font: Font,
    /// Whether the font is bold.
    pub is_bold: bool,
    /// The text color.
    pub color: ColorRole,
    /// Whether the text is animated, and therefore allowed to overlap other text.
    pub is_moving: bool,
}

/// A font family.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Font {
    /// The font of the page's text.
    Sans,
    /// A fixed-width font, for code.
    Monospace,
}

impl Font {
    /// The width of a character in [`Font::Monospace`], as a fraction of the font size.
    pub(crate) const MONOSPACE_ADVANCE: f64 = 0.602;

    /// Returns the value of the CSS property `font-family`.
    pub(crate) fn css(self) -> &'static str {
        match self {
            Font::Sans => "system-ui, sans-serif",
            Font::Monospace => "Menlo, monospace",
        }
    }
}

impl Style {
    /// Returns a filled style without an outline.
    pub fn fill(color: ColorRole) -> Style {
        Style { fill: Some(color), ..Style::default() }
    }

    /// Adds a solid outline.
    pub(crate) fn with_stroke(self, color: ColorRole, width: f64) -> Style {
        Style { stroke: Some(Stroke::new(color, width)), ..self }
    }

    /// Adds a dashed outline.
    pub(crate) fn with_dashed_stroke(
        self,
        color: ColorRole,
        width: f64,
        dashes: (f64, f64),
    ) -> Style {
        Style { stroke: Some(Stroke { color, width, dashes: Some(dashes) }), ..self }
    }
}

impl Stroke {
    /// Returns a solid stroke.
    pub fn new(color: ColorRole, width: f64) -> Stroke {
        Stroke { color, width, dashes: None }
    }
}

impl Text {
    /// Creates left-aligned text in the page's regular font.
    pub fn new(content: impl Into<String>, at: Point, size: i32, color: ColorRole) -> Text {
        let (is_centered, is_bold, is_moving) = (false, false, false);
        Text {
            content: content.into(),
            at,
            is_centered,
            size,
            font: Font::Sans,
            is_bold,
            color,
            is_moving,
        }
    }

    /// Returns the bounding box as `(left, top, right, bottom)`.
    pub fn bounds(&self) -> (f64, f64, f64, f64) {
        let width = match self.font {
            Font::Sans => text_width(&self.content, self.size, self.is_bold),
            Font::Monospace => {
                self.content.chars().count() as f64 * f64::from(self.size) * Font::MONOSPACE_ADVANCE
            }
        };
        let left = if self.is_centered { self.at.0 - width / 2.0 } else { self.at.0 };
        let half = f64::from(self.size) * 0.42;
        (left, self.at.1 - half, left + width, self.at.1 + half)
    }
}
