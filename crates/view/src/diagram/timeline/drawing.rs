//! What the parts of a diagram are drawn from, and what they return.

use locksim_model::Time;

use super::placement::Label;
use super::{Layer, Priority};
use crate::diagram::axis::TimeAxis;
use crate::diagram::collision::ObstacleKind;
use crate::diagram::geometry::Rect;
use crate::diagram::shape::Shape;

/// The horizontal coordinates of a diagram, and how much of the run it shows.
#[derive(Clone, Copy)]
pub struct Viewport<'a> {
    pub axis: &'a TimeAxis,
    /// The x coordinate of the left end of the axis.
    pub left: f64,
    /// The x coordinate of the right end of the axis.
    pub right: f64,
    /// The playhead time, or `None` if the whole run is shown.
    pub now: Option<Time>,
}

impl Viewport<'_> {
    /// Returns whether playback has reached `at`. This is always true if the whole run is shown.
    pub fn has_reached(self, at: Time) -> bool {
        self.now.is_none_or(|now| now >= at)
    }

    /// Returns the x coordinate of a time.
    pub fn x(self, at: Time) -> f64 {
        self.left + self.axis.x(at)
    }

    /// Returns the x coordinate of a time, clamped to the playhead.
    pub fn visible_x(self, at: Time) -> f64 {
        self.x(self.now.map_or(at, |now| now.min(at)))
    }
}

/// One part of a diagram. Its labels are placed once the shapes of all parts are known.
#[derive(Default)]
pub struct Drawing {
    pub shapes: Vec<(Layer, Shape)>,
    /// The areas that labels must avoid.
    pub obstacles: Vec<(Rect, ObstacleKind)>,
    pub labels: Vec<(Priority, Label)>,
}

impl Drawing {
    pub fn add(&mut self, layer: Layer, shapes: impl IntoIterator<Item = Shape>) {
        self.shapes.extend(shapes.into_iter().map(|shape| (layer, shape)));
    }
}
