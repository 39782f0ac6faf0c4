//! *Check my lock*: checks lock settings against requirements, and proposes better ones.
//!
//! | module | content |
//! | --- | --- |
//! | [`query`] | the input: a lock's settings and its owner's requirements, as URL parameters |
//! | [`adviser`] | the findings and the proposal, each decided by runs of the model |
//! | [`text`] | the form and the answer, in English |
//! | [`diagram`] | the answer's timelines and trade-off plots |
//! | [`next_step`] | the suggestion below a run on the simulator's page, which uses the adviser |

pub mod adviser;
pub mod diagram;
pub mod next_step;
pub mod query;
pub mod text;
