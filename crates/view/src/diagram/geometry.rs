//! Points and rectangles. Lengths are in CSS pixels, and `y` increases downward.

use std::f64::consts::FRAC_1_SQRT_2;

/// Limits a number to a range.
pub trait Within {
    /// Returns the nearest value from `min` to `max`, or `min` if the range is empty.
    ///
    /// `f64::clamp` panics in that case, and the code for its message would add to the first
    /// download.
    #[must_use]
    fn within(self, min: f64, max: f64) -> f64;
}

impl Within for f64 {
    fn within(self, min: f64, max: f64) -> f64 {
        self.min(max).max(min)
    }
}

/// A position.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Point {
    /// The distance from the left edge.
    pub x: f64,
    /// The distance from the top edge.
    pub y: f64,
}

impl Point {
    /// Creates a point.
    pub const fn new(x: f64, y: f64) -> Point {
        Point { x, y }
    }

    /// Returns this point, moved right by `dx` and down by `dy`.
    #[must_use]
    pub fn offset(self, dx: f64, dy: f64) -> Point {
        Point::new(self.x + dx, self.y + dy)
    }

    /// Interpolates linearly from this point, at a `fraction` of 0, to `other`, at 1.
    #[must_use]
    pub fn lerp(self, other: Point, fraction: f64) -> Point {
        self.offset((other.x - self.x) * fraction, (other.y - self.y) * fraction)
    }

    /// Returns the distance to `other`.
    pub fn distance(self, other: Point) -> f64 {
        ((other.x - self.x).powi(2) + (other.y - self.y).powi(2)).sqrt()
    }

    /// Returns the point at `radius` from this one, `steps` times 15° clockwise from the x axis.
    ///
    /// A table stands in for `sin` and `cos`, whose code would add to the first download.
    pub(crate) fn polar(self, radius: f64, steps: usize) -> Point {
        const SINES: [f64; 7] = [0.0, 0.2588, 0.5, FRAC_1_SQRT_2, 0.866, 0.9659, 1.0];
        let sine = |steps: usize| {
            let sign = if steps % 24 < 12 { 1.0 } else { -1.0 };
            sign * SINES[(steps % 12).min(12 - steps % 12)]
        };
        self.offset(radius * sine(steps + 6), radius * sine(steps))
    }
}

/// An axis-aligned rectangle.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Rect {
    /// The x coordinate of the left edge.
    pub left: f64,
    /// The y coordinate of the top edge.
    pub top: f64,
    /// The x coordinate of the right edge.
    pub right: f64,
    /// The y coordinate of the bottom edge.
    pub bottom: f64,
}

impl Rect {
    /// Creates a rectangle from its edges.
    pub const fn new(left: f64, top: f64, right: f64, bottom: f64) -> Rect {
        Rect { left, top, right, bottom }
    }

    /// Creates a rectangle that is centered on a point.
    pub fn around(Point { x, y }: Point, half_width: f64, half_height: f64) -> Rect {
        Rect::new(x - half_width, y - half_height, x + half_width, y + half_height)
    }

    /// Returns the distance between the left and right edges.
    pub fn width(self) -> f64 {
        self.right - self.left
    }

    /// Returns the distance between the top and bottom edges.
    pub fn height(self) -> f64 {
        self.bottom - self.top
    }

    /// Returns the center.
    pub fn center(self) -> Point {
        Point::new((self.left + self.right) / 2.0, (self.top + self.bottom) / 2.0)
    }

    /// Returns this rectangle with each edge moved outward, or inward if `margin` is negative.
    #[must_use]
    pub fn inflated(self, margin: f64) -> Rect {
        Rect::new(self.left - margin, self.top - margin, self.right + margin, self.bottom + margin)
    }

    /// Returns whether the two rectangles share more than an edge.
    pub fn intersects(self, other: Rect) -> bool {
        self.left < other.right
            && self.right > other.left
            && self.top < other.bottom
            && self.bottom > other.top
    }
}
