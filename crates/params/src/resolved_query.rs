//! A query whose runs have been validated.

use std::ops::Deref;

use crate::Query;
use crate::resolved::Resolved;

/// A [`Query`] together with its validated runs.
///
/// It dereferences to the query as it was entered, including values that currently have no effect,
/// because the user's next change may make them relevant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ResolvedQuery {
    entered: Query,
    run: Resolved,
    compared: Option<Resolved>,
}

impl Query {
    /// Validates the query's run and, in a comparison, the second run.
    pub fn resolve(&self) -> ResolvedQuery {
        let compared = self.compared_query().map(|other| other.params.resolve());
        ResolvedQuery { entered: *self, run: self.params.resolve(), compared }
    }
}

impl ResolvedQuery {
    /// Returns the main run, which is the first run in a comparison.
    pub fn run(&self) -> &Resolved {
        &self.run
    }

    /// Returns the second run of a comparison, or `None` if there is none or it equals the first.
    pub fn compared(&self) -> Option<&Resolved> {
        self.compared.as_ref()
    }

    /// Returns whether the run has a failure map, which only the single-update workload does. The
    /// map would reveal what the client view hides, and the solution of an exercise.
    pub fn can_show_map(&self) -> bool {
        !self.run.setup().workload.kind().repeats()
            && !self.view.is_client_view()
            && self.view.exercise == 0
    }

    /// Returns whether the failure map is shown with the run.
    pub fn shows_map(&self) -> bool {
        self.view.map && self.can_show_map()
    }

    /// Applies `change` to a copy of the query and validates the result.
    #[must_use]
    pub fn edit(&self, change: impl FnOnce(&mut Query)) -> ResolvedQuery {
        let mut query = self.entered;
        change(&mut query);
        query.resolve()
    }
}

impl Deref for ResolvedQuery {
    type Target = Query;

    fn deref(&self) -> &Query {
        &self.entered
    }
}

impl From<Resolved> for ResolvedQuery {
    fn from(run: Resolved) -> ResolvedQuery {
        ResolvedQuery { entered: Query::from(*run.params()), run, compared: None }
    }
}

impl Default for ResolvedQuery {
    fn default() -> ResolvedQuery {
        Resolved::default().into()
    }
}
