//! What a run looks like: its layout, the timing of its story, painting, and files to save.
//!
//! [`draw`] makes a list of shapes from a run, and [`paint()`] draws them with any backend of
//! plotters. A [`Story`] plays in that picture. A [`Scene`] has all that the page shows of a run.

mod axis;
mod collision;
mod draft;
pub mod embed;
pub mod export;
mod metrics;
mod paint;
pub mod palette;
mod poster;
mod question;
mod scene;
mod shape;
mod slider;
mod story;
mod svg;
mod timeline;

pub use axis::TimeAxis;
pub use draft::Draft;
pub use metrics::width;
pub use paint::{UNIT, file, paint};
pub use palette::{Ink, Rgb, Theme};
pub use poster::{frames, plain, poster};
pub use question::Question;
pub use scene::{Held, Place, Runs, Scene, Shown, quick_verdict};
pub use shape::{Look, Pen, Point, Shape, Text};
pub use slider::{nearest, slide};
pub use story::{Beat, BeatKind, Message, Playhead, Story};
pub use svg::{image, svg};
pub use timeline::{
    Form, Grip, Handle, HandleKind, Lane, Lanes, Picture, View, axis, draw, handles,
};
