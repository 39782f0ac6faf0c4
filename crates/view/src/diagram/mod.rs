//! Diagrams of a run: layout, animation timing and rendering.
//!
//! [`draw`] turns a run into a list of shapes, and [`paint()`] renders them with any plotters
//! backend. A [`Story`] animates the diagram. A [`Scene`] holds everything the page shows about a
//! run.

mod axis;
mod clock;
mod collision;
mod geometry;
pub mod live;
pub mod map;
mod metrics;
mod paint;
pub mod palette;
mod pending;
mod poster;
mod question;
mod scene;
mod shape;
mod slider;
mod story;
mod svg;
mod timeline;

pub use axis::TimeAxis;
pub use clock::{PlaybackClock, reading_ms};
pub use geometry::{Point, Rect, Within};
pub use metrics::text_width;
pub(crate) use metrics::wrap;
pub use paint::{SUBPIXEL_SCALE, paint, svg_file};
pub use palette::{ColorRole, Rgb, Theme};
pub use pending::PendingScene;
pub use poster::{animation_frames, poster, titled_diagram, titled_diagram_with};
pub use question::Question;
pub use scene::{HandleDrag, Markers, Placement, Scene, SceneOptions, SceneSpec, Verdicts};
pub use shape::{Align, Font, Shape, Stroke, Style, Text};
pub use slider::{snap_to_step, value_after_key_press};
pub(crate) use story::{FLIGHT_MS, ease};
pub use story::{InFlightMessage, Keyframe, KeyframeKind, Playhead, Story, select_keyframes};
pub use svg::{adaptive_svg_file, svg};
pub use timeline::{
    ComparedRun, Diagram, DrawOptions, Handle, HandleKind, HandlePosition, Lane, Lanes, Layout,
    ServerLanes, StepMarker, StorageLanes, axis, draw, handles, marker_targets,
};
