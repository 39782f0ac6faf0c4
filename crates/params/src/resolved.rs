//! Validated parameters and the setup that they describe.

use locksim_model::{Duration, Setup};

use crate::params::Params;
use crate::validation::ValidationIssue;

/// Valid parameters and their [`Setup`]. Only [`Params::resolve`] creates one.
///
/// Use the [`setup`](Self::setup) for any information about the run. Use the
/// [`params`](Self::params) only to display or edit a URL parameter.
#[derive(Clone, Copy, Eq, Debug)]
pub struct Resolved {
    params: Params,
    setup: Setup,
}

impl Params {
    /// Validates the parameters and builds the [`Setup`] for their scenario.
    ///
    /// This cannot fail: an out-of-range value is clamped, and a conflicting value is reset to its
    /// default.
    pub fn resolve(&self) -> Resolved {
        Resolved::of(self.validate().0)
    }

    /// Resolves the parameters, or returns `None` if validation would change the intended run.
    /// Dropping a setting that has no effect does not count as a change.
    pub fn try_resolve(&self) -> Option<Resolved> {
        let (params, issues) = self.validate();
        if !issues.iter().all(ValidationIssue::is_ignorable) {
            return None;
        }
        Some(Resolved::of(params))
    }
}

impl PartialEq for Resolved {
    fn eq(&self, other: &Resolved) -> bool {
        self.params == other.params && self.has_setup(&other.setup)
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

    /// Returns the validated value of every URL parameter.
    pub fn params(&self) -> &Params {
        &self.params
    }

    /// Returns the setup that the parameters describe.
    pub fn setup(&self) -> &Setup {
        &self.setup
    }

    /// Returns whether the parameters describe `setup`. Each crate that compares two setups itself adds
    /// 2 kB to the page.
    #[inline(never)]
    pub fn has_setup(&self, setup: &Setup) -> bool {
        self.setup == *setup
    }

    /// Returns the setup that the same parameters describe without their library.
    pub fn setup_without_library(&self) -> Setup {
        Params { library: None, ..self.params }.to_setup()
    }

    /// Applies `change` to a copy of the parameters and validates the result.
    #[must_use]
    pub fn edit(&self, change: impl FnOnce(&mut Params)) -> Resolved {
        let mut params = self.params;
        change(&mut params);
        params.resolve()
    }

    /// Returns the run that goes on for at least `min_duration`, even if it repeats itself. No URL can say
    /// that, so an [edit](Self::edit) takes it back.
    #[must_use]
    pub fn with_min_duration(&self, min_duration: Duration) -> Resolved {
        Resolved { setup: Setup { min_duration, ..self.setup }, ..*self }
    }

    /// Converts the run to an equivalent `custom` scenario, whose faults can be edited
    /// individually.
    #[must_use]
    pub fn to_custom(&self) -> Resolved {
        Resolved { params: self.params.to_custom_scenario(&self.setup), setup: self.setup }
    }
}
