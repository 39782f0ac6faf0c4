//! A library's own settings, their validation, and their mapping to and from the parameters of a run.

use locksim_model::Duration;

use crate::choices::Renewal;
use crate::params::Params;
use crate::schema::Key;

/// The settings of a client library, under the library's own names.
pub(super) trait LibrarySettings: Sized {
    /// The library's defaults. Published URLs rely on them, because they omit default values.
    const DEFAULT: Self;

    /// Reads the settings from URL parameters.
    fn from_params(params: &Params) -> Self;

    /// Sets the lease, the renewal and the service options that result from these settings. All
    /// other parameters keep their values, so a URL can override what the library has no setting for.
    fn apply(&self, params: &mut Params);

    /// Sets the defaults of parameters that are not settings of the library, such as its workload.
    fn apply_usage_defaults(_params: &mut Params) {}

    /// Returns the library's validation rules for these settings, in the order that it checks them.
    fn rules(&self) -> Vec<Rule> {
        Vec::new()
    }
}

/// The operations of a [`LibrarySettings`] type as function pointers, so that all libraries share
/// one spec type and the code that uses it is not generic.
#[derive(Debug)]
pub(super) struct SettingsMapping {
    /// Sets all defaults of the library.
    pub apply_defaults: fn(&mut Params),
    /// Reads the library's settings from the parameters, and applies them.
    pub configure: fn(&mut Params),
    /// Reads the library's settings from the parameters, and returns their validation rules.
    pub rules: fn(&Params) -> Vec<Rule>,
}

impl SettingsMapping {
    pub const fn of<S: LibrarySettings>() -> SettingsMapping {
        SettingsMapping {
            apply_defaults: |params| {
                S::apply_usage_defaults(params);
                S::DEFAULT.apply(params);
            },
            configure: |params| S::from_params(params).apply(params),
            rules: |params| S::from_params(params).rules(),
        }
    }
}

/// A bound that a library puts on one of its settings.
pub(super) struct Rule {
    /// The URL key of the setting.
    pub key: &'static Key,
    /// The value of the setting, or `None` if the rule does not apply.
    pub value: Option<Duration>,
    pub relation: Relation,
    pub bound: Duration,
    /// The bound in the library's terms, unless it is a constant.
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

    /// Names a bound that depends on other settings.
    pub fn named(self, bound_name: &'static str) -> Rule {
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

impl Params {
    /// Returns whether lock holders renew their lease.
    pub(super) fn renews(&self) -> bool {
        self.renewal() != Renewal::Off
    }

    /// Turns renewal on or off, keeping `auto` and `work` where they already have that effect.
    /// Set the lease first, because a lock without expiry is never renewed.
    pub(super) fn set_renews(&mut self, renews: bool) {
        if self.renews() != renews {
            self.renew = if renews { Renewal::On } else { Renewal::Off };
        }
    }
}
