//! Lists a run's settings as text.

use std::fmt;

use locksim_params::{KEYS, Key, Resolved, schema};

use crate::text::settings::format_value;

/// A run setting, formatted for display.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Setting {
    /// The setting's label.
    pub name: &'static str,
    /// The formatted value.
    pub value: String,
}

impl fmt::Display for Setting {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}: {}", self.name, self.value)
    }
}

/// The settings that are listed even when they have their default values.
static ALWAYS_LISTED_KEYS: [&Key; 6] = [
    &schema::SERVICE,
    &schema::SCENARIO,
    &schema::STORAGE,
    &schema::LEASE,
    &schema::PAUSE,
    &schema::CLIENTS,
];

/// Returns the settings that affect a run: the basic ones, plus any others that differ from their
/// defaults.
pub fn settings(run: &Resolved) -> Vec<Setting> {
    let params = run.params();
    let is_listed = |key: &&&Key| {
        let is_always_listed = ALWAYS_LISTED_KEYS.contains(key);
        (key.is_relevant)(params) && (is_always_listed || params.get(key) != key.default_value())
    };
    KEYS.iter()
        .filter(is_listed)
        .filter_map(|key| Some(Setting { name: key.label?, value: format_value(key, run) }))
        .collect()
}

#[cfg(test)]
mod tests {
    use locksim_params::Query;

    use super::*;

    fn settings_text(query: &str) -> String {
        let (query, notices) = Query::parse(query);
        assert!(notices.is_empty(), "{notices:?}");
        settings(query.run()).iter().map(Setting::to_string).collect::<Vec<String>>().join("; ")
    }

    #[test]
    fn lists_basic_and_non_default_settings() {
        assert_eq!(
            settings_text(""),
            "Lock service: etcd; Scenario: A pauses; Storage check: nothing; Lease: 5 s; \
             Pause: 8 s; Clients: 2"
        );
        assert_eq!(
            settings_text(
                "service=redlock&scenario=clock-jump&jitter=2.5&retry=300&clock=slew&slew=800&nodes=7&seed=9"
            ),
            "Lock service: Redlock; Scenario: One server’s clock jumps; Storage check: nothing; Lease: 5 s; \
             Clients: 2; Jitter: 2.5 ms; Random seed: 9; Servers: 7; \
             Retry delay: 300 ms; Clocks are adjusted: Slew (gradual); \
             A slewed clock runs fast by: 800 ppm"
        );
    }

    #[test]
    fn lists_granted_lease_if_different_from_requested() {
        assert!(settings_text("lease=0.5").contains("Lease: 0.5 s (etcd grants 2 s)"));
        assert!(settings_text("service=consul&lease=6").contains("Consul rejects this TTL"));
    }

    #[test]
    fn lists_start_times_of_participating_clients() {
        assert!(
            settings_text("starts=0,2.5")
                .ends_with("Clients request the lock: A at 0 s, B at 2.5 s")
        );
    }

    #[test]
    fn lists_non_default_client_a_behavior() {
        let text = settings_text("scenario=custom&client-a=works&pause=3");
        assert!(text.contains("Pause: 3 s"), "{text}");
        assert!(text.ends_with("Client A’s behavior: Works for the pause duration"), "{text}");
    }

    #[test]
    fn omits_irrelevant_settings() {
        assert!(!settings_text("tick=3&t=4&theme=dark").contains("tick"));
        assert!(!settings_text("scenario=crash&pause=3").contains("Pause"));
    }
}
