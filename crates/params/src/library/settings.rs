//! Helpers for the libraries' `Settings` types: validation rules and abort behavior.

use locksim_model::{AbortPolicy, Duration, Setup};

use crate::schema::Key;

/// Raises every client's abort policy to at least `level`. This has no effect in a run without
/// renewals, because only a renewal can reveal that the lock is lost.
pub(super) fn abort_on(setup: &mut Setup, level: AbortPolicy) {
    if setup.has_renewals() {
        setup.renewal_abort = setup.renewal_abort.max(level);
    }
}

/// A library's validation rule, which is an upper or lower bound on one of its settings.
pub(super) struct Rule {
    /// The URL parameter that the setting maps to.
    pub key: &'static Key,
    /// The value of the setting, or `None` if the rule does not apply.
    pub value: Option<Duration>,
    pub relation: Relation,
    pub bound: Duration,
    /// The library's name for the bound, such as `LeaseDuration`, or `None` if the bound is a
    /// constant.
    pub bound_name: Option<&'static str>,
}

impl Rule {
    pub fn new(
        key: &'static Key,
        value: impl Into<Option<Duration>>,
        relation: Relation,
        bound: Duration,
    ) -> Rule {
        Rule { key, value: value.into(), relation, bound, bound_name: None }
    }

    /// Sets the name under which the bound is reported. Use this if the bound depends on other
    /// settings.
    pub fn with_bound_name(self, bound_name: &'static str) -> Rule {
        Rule { bound_name: Some(bound_name), ..self }
    }
}

/// How a setting must compare with its bound.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Relation {
    /// Less than the bound.
    Below,
    /// Less than or equal to the bound.
    AtMost,
    /// Greater than or equal to the bound.
    AtLeast,
    /// Greater than the bound.
    Above,
}

impl Relation {
    pub(super) fn holds(self, value: Duration, bound: Duration) -> bool {
        match self {
            Relation::Below => value < bound,
            Relation::AtMost => value <= bound,
            Relation::AtLeast => value >= bound,
            Relation::Above => value > bound,
        }
    }
}
