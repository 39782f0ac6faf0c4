//! Integration tests of the text, the diagram and the course.

mod course;
mod diagram;
mod support;
mod text;
