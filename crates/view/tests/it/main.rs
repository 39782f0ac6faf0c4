//! Integration tests of the text, the diagram and the course.

mod cards;
mod course;
mod diagram;
mod embedding;
mod exports;
mod labels;
mod live;
mod pace;
mod played;
mod player;
mod support;
mod text;
