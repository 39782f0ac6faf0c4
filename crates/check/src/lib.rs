//! *Check my lock*: checks lock settings against requirements and proposes better ones.
//!
//! | module | content |
//! | --- | --- |
//! | [`query`] | the input: lock settings and requirements, as URL parameters |
//! | [`adviser`] | the findings and the proposal, all derived from model runs |
//! | [`text`] | the English text of the form and the report |
//! | [`diagram`] | the report's timelines and trade-off plots |
//! | [`next_step`] | the suggestion that the simulator shows below a run, based on the adviser |

pub mod adviser;
pub mod diagram;
pub mod next_step;
pub mod query;
pub mod text;
