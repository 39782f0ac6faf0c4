//! Turns a simulated run into text and diagrams. Everything here is a pure function that works
//! without a browser.
//!
//! | module | content |
//! | --- | --- |
//! | [`text`] | the summary sentence, step log, captions, labels and verdict |
//! | [`diagram`] | the timeline's layout, animation and painting; the failure map; exports and embed snippets |
//! | [`course`] | the lesson's chapters, the exercises and their grading |

pub mod course;
pub mod diagram;
mod resource;
pub mod text;

pub use resource::Resource;
