//! Tests of the text that describes a run.
//!
//! A test that is only a query and phrases is a row in the folder `cases`: see [`cases`].

mod assumptions;
mod behavior;
mod cases;
mod causes;
mod claims;
mod comparison;
mod downtime;
mod editor;
mod episodes;
mod goldens;
mod library;
mod limits;
mod log;
mod menus;
mod notes;
mod search;
mod settings;
mod stated_settings;
mod summary;
mod table;
