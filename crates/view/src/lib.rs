//! Turns a simulated run into text and diagrams. Everything here is a pure function that works
//! without a browser.
//!
//! | module | content |
//! | --- | --- |
//! | [`text`] | the summary sentence, step log, captions, labels and verdict |
//! | [`diagram`] | the timeline's layout, animation and painting; the failure map |
//! | [`cards`] | the state view: its words, and the copies that travel between its cards |
//! | [`player`] | the phases of playback and of a live run |
//! | [`embed`] | the snippets that put a figure into another page |
//! | [`export`] | a run as a file: GIF, text or JSON |
//! | [`course`] | the lesson's chapters, the exercises and their grading |

pub mod cards;
pub mod course;
pub mod diagram;
pub mod embed;
pub mod export;
pub mod player;
mod resource;
pub mod text;

pub use resource::Resource;
