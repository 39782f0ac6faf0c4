//! *Check my lock*: checks lock settings against requirements and proposes better ones.
//!
//! | module | content |
//! | --- | --- |
//! | [`query`] | the input: lock settings and requirements, as URL parameters |
//! | [`adviser`] | checks the settings and proposes new values by running the model |
//! | [`text`] | the English text of the form and the report |
//! | [`diagram`] | the report's timelines and trade-off plots |
//! | [`next_step`] | the button below a simulated run that suggests what to try next |

pub mod adviser;
pub mod diagram;
pub mod next_step;
pub mod query;
pub mod text;
