//! What a picture is made of. Lengths are CSS pixels; `y` grows downwards.

pub use super::metrics::text_width;
use super::palette::ColorRole;

/// A point.
pub type Point = (f64, f64);

/// Something to draw.
#[derive(Clone, PartialEq, Debug)]
pub enum Shape {
    /// A closed outline.
    Polygon {
        /// Its corners.
        corners: Vec<Point>,
        /// How it looks.
        style: Style,
    },
    /// A circle.
    Circle {
        /// Its centre.
        center: Point,
        /// Its radius.
        radius: f64,
        /// How it looks.
        style: Style,
    },
    /// A line through some points.
    Line {
        /// The points.
        points: Vec<Point>,
        /// How it is drawn.
        stroke: Stroke,
    },
    /// One line of words.
    Text(Text),
}

impl Shape {
    /// The same in another place.
    pub fn translated(&self, (across, down): Point) -> Shape {
        let shift = |point: &Point| (point.0 + across, point.1 + down);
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

/// How an area looks.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Style {
    /// With what it is filled.
    pub fill: Option<ColorRole>,
    /// With what its edge is drawn.
    pub stroke: Option<Stroke>,
    /// How much of what is below shows through, in hundredths.
    pub transparency: u8,
}

/// How a line is drawn.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Stroke {
    /// In which colour.
    pub color: ColorRole,
    /// How thick.
    pub width: f64,
    /// How long its pieces are, and the gaps between them; unbroken if there are none.
    pub dashes: Option<(f64, f64)>,
}

/// A line of text.
#[derive(Clone, PartialEq, Debug)]
pub struct Text {
    /// What it says.
    pub content: String,
    /// Where it is: the middle of the letters' height, and the left end of the text or its middle.
    pub at: Point,
    /// Whether `at` is the middle of the text, and not its left end.
    pub is_centered: bool,
    /// The size of the font.
    pub size: i32,
    /// Whether it is bold.
    pub is_bold: bool,
    /// Its colour.
    pub color: ColorRole,
    /// Whether it moves, and may pass over others.
    pub is_moving: bool,
}

impl Style {
    /// Filled, without an edge.
    pub fn fill(ink: ColorRole) -> Style {
        Style { fill: Some(ink), ..Style::default() }
    }

    /// The same with an edge.
    pub(crate) fn with_stroke(self, ink: ColorRole, width: f64) -> Style {
        Style { stroke: Some(Stroke::new(ink, width)), ..self }
    }

    /// The same with an edge of dashes.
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
    /// An unbroken line.
    pub fn new(color: ColorRole, width: f64) -> Stroke {
        Stroke { color, width, dashes: None }
    }
}

impl Text {
    /// The room that the letters take up: left, top, right and bottom.
    pub fn bounds(&self) -> (f64, f64, f64, f64) {
        let width = text_width(&self.content, self.size, self.is_bold);
        let left = if self.is_centered { self.at.0 - width / 2.0 } else { self.at.0 };
        let half = f64::from(self.size) * 0.42;
        (left, self.at.1 - half, left + width, self.at.1 + half)
    }
}
