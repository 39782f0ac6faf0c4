//! Integration tests of the URL parameters, scenarios and library catalog.

mod comparisons;
mod labels;
mod library;
mod page_keys;
mod presets;
mod queries;
mod scenarios;
mod versions;
mod witnesses;
