//! What a picture is made of. Lengths are CSS pixels; `y` grows downwards.

pub use super::metrics::width;
use super::palette::Ink;

/// A point.
pub type Point = (f64, f64);

/// Something to draw.
#[derive(Clone, PartialEq, Debug)]
pub enum Shape {
    /// A closed outline.
    Area {
        /// Its corners.
        corners: Vec<Point>,
        /// How it looks.
        look: Look,
    },
    /// A circle.
    Disc {
        /// Its centre.
        center: Point,
        /// Its radius.
        radius: f64,
        /// How it looks.
        look: Look,
    },
    /// A line through some points.
    Line {
        /// The points.
        points: Vec<Point>,
        /// How it is drawn.
        pen: Pen,
    },
    /// One line of words.
    Text(Text),
}

impl Shape {
    /// The same in another place.
    pub fn moved(&self, (across, down): Point) -> Shape {
        let shift = |point: &Point| (point.0 + across, point.1 + down);
        match self {
            Shape::Area { corners, look } => {
                Shape::Area { corners: corners.iter().map(shift).collect(), look: *look }
            }
            Shape::Disc { center, radius, look } => {
                Shape::Disc { center: shift(center), radius: *radius, look: *look }
            }
            Shape::Line { points, pen } => {
                Shape::Line { points: points.iter().map(shift).collect(), pen: *pen }
            }
            Shape::Text(text) => Shape::Text(Text { at: shift(&text.at), ..text.clone() }),
        }
    }
}

/// How an area looks.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Look {
    /// With what it is filled.
    pub fill: Option<Ink>,
    /// With what its edge is drawn.
    pub edge: Option<Pen>,
    /// How much of what is below shows through, in hundredths.
    pub clear: u8,
}

/// How a line is drawn.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Pen {
    /// In which colour.
    pub ink: Ink,
    /// How thick.
    pub width: f64,
    /// How long its pieces are, and the gaps between them; unbroken if there are none.
    pub dashes: Option<(f64, f64)>,
}

/// A line of text.
#[derive(Clone, PartialEq, Debug)]
pub struct Text {
    /// What it says.
    pub words: String,
    /// Where it is: the middle of the letters' height, and the left end of the text or its middle.
    pub at: Point,
    /// Whether `at` is the middle of the text, and not its left end.
    pub is_centred: bool,
    /// The size of the font.
    pub size: i32,
    /// Whether it is bold.
    pub is_bold: bool,
    /// Its colour.
    pub ink: Ink,
    /// Whether it moves, and may pass over others.
    pub flies: bool,
}

impl Look {
    /// Filled, without an edge.
    pub fn fill(ink: Ink) -> Look {
        Look { fill: Some(ink), ..Look::default() }
    }

    /// The same with an edge.
    pub(crate) fn edge(self, ink: Ink, width: f64) -> Look {
        Look { edge: Some(Pen::new(ink, width)), ..self }
    }

    /// The same with an edge of dashes.
    pub(crate) fn dashed(self, ink: Ink, width: f64, dashes: (f64, f64)) -> Look {
        Look { edge: Some(Pen { ink, width, dashes: Some(dashes) }), ..self }
    }
}

impl Pen {
    /// An unbroken line.
    pub fn new(ink: Ink, width: f64) -> Pen {
        Pen { ink, width, dashes: None }
    }
}

impl Text {
    /// The room that the letters take up: left, top, right and bottom.
    pub fn bounds(&self) -> (f64, f64, f64, f64) {
        let width = width(&self.words, self.size, self.is_bold);
        let left = if self.is_centred { self.at.0 - width / 2.0 } else { self.at.0 };
        let half = f64::from(self.size) * 0.42;
        (left, self.at.1 - half, left + width, self.at.1 + half)
    }
}
