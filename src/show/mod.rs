//! What a run looks like, and how it is told.
//!
//! [`Run`] sorts the events of a run by what they mean. From it come the picture ([`draw`]), the
//! [`Story`] that plays in it, the [`Verdict`] below it and the [`Next`] step. All of them are
//! functions of the run and of nothing else. [`paint`] draws a picture with any backend of
//! plotters. [`words`] has the steps in sentences and the names of everything, [`export`] the files
//! to save.

mod axis;
pub mod export;
pub mod ink;
pub mod lesson;
mod losses;
mod metrics;
mod next;
mod paint;
pub mod phrases;
mod picture;
mod poster;
mod question;
mod remedies;
mod run;
pub mod scenarios;
mod scene;
mod shape;
mod space;
mod status;
mod story;
mod verdict;
pub mod words;

pub use axis::TimeAxis;
pub use ink::{Ink, Rgb, Theme};
pub use losses::losses;
pub use next::{Action, Next, next};
pub use paint::{UNIT, file, image, paint, svg};
pub use picture::{
    Form, Grip, Handle, HandleKind, Lane, Lanes, Picture, View, axis, draw, handles,
};
pub use poster::{frames, plain, poster};
pub use question::{Answer, Gap, Question};
pub use run::{Interval, Run};
pub use scene::{Held, Place, Scene, Shown};
pub use shape::{Look, Pen, Point, Shape, Text, width};
pub use status::status;
pub use story::{Beat, BeatKind, Message, Moment, Story};
pub use verdict::{Verdict, verdict};
