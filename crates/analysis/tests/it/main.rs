//! Integration tests of the analysis.

mod diagnosis;
mod editor;
mod explanation;
mod moments;
mod run;
