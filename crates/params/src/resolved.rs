//! Parameters that have been validated, together with the setup that they stand for.

use locksim_model::Setup;

use crate::params::Params;
use crate::validation::ValidationIssue;

/// Valid parameters and their [`Setup`]. Only [`Params::resolve`] creates one.
///
/// Read the [`setup`](Self::setup) to learn anything about the run. Read the
/// [`params`](Self::params) only to show or to edit a URL key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Resolved {
    params: Params,
    setup: Setup,
}

impl Params {
    /// Validates the parameters and expands their scenario.
    ///
    /// This cannot fail: a value outside its range is replaced by the nearest allowed one, and a value
    /// that conflicts with the others by its default.
    pub fn resolve(&self) -> Resolved {
        Resolved::of(self.validate().0)
    }

    /// Resolves the parameters, unless validation would turn them into a different run than was meant.
    /// Dropping a setting that has nothing to act on does not count as that.
    pub fn try_resolve(&self) -> Option<Resolved> {
        let (params, problems) = self.validate();
        problems.iter().all(ValidationIssue::is_ignorable).then(|| Resolved::of(params))
    }
}

impl Default for Resolved {
    fn default() -> Resolved {
        Params::default().resolve()
    }
}

impl Resolved {
    fn of(params: Params) -> Resolved {
        Resolved { params, setup: params.to_setup() }
    }

    /// Returns the validated value of every URL key.
    pub fn params(&self) -> &Params {
        &self.params
    }

    /// Returns the run that the parameters stand for.
    pub fn setup(&self) -> &Setup {
        &self.setup
    }

    /// Returns the result of changing some parameters, validated again.
    #[must_use]
    pub fn edit(&self, change: impl FnOnce(&mut Params)) -> Resolved {
        let mut params = self.params;
        change(&mut params);
        params.resolve()
    }

    /// Returns the same run as the scenario `custom`, whose faults can be edited one by one.
    #[must_use]
    pub fn to_custom(&self) -> Resolved {
        Resolved { params: self.params.to_custom_scenario(&self.setup), setup: self.setup }
    }
}
