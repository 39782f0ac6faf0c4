//! *Check my lock*: checks lock settings against requirements and proposes better ones.
//!
//! | module | content |
//! | --- | --- |
//! | [`query`] | the input: lock settings and requirements, as URL parameters |
//! | [`reader`] | reads lock settings from code or configuration, and edits them |
//! | [`input`] | a query together with the source of each of its settings |
//! | [`adviser`] | checks the settings and proposes new values by running the model |
//! | [`scan`] | checks all locks in a set of files, and decides whether the command passes |
//! | [`symptoms`] | the possible causes of each symptom |
//! | [`text`] | the English text of the form and the report |
//! | [`diagram`] | the report's timelines and trade-off plots |

pub mod adviser;
pub mod diagram;
mod finding_id;
pub mod input;
pub mod query;
pub mod reader;
pub mod scan;
pub mod symptoms;
pub mod text;
