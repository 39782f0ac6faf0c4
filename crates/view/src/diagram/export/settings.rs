//! The settings of a run as text.

use std::fmt;

use locksim_params::{KEYS, Key, Resolved, schema};

use crate::text::settings::format_value;

/// A setting of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Setting {
    /// What is set.
    pub name: &'static str,
    /// What it is set to.
    pub value: String,
}

impl fmt::Display for Setting {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}: {}", self.name, self.value)
    }
}

/// What a reader has to know of a setup in any case.
static ALWAYS_LISTED_KEYS: [&Key; 6] = [
    &schema::SERVICE,
    &schema::SCENARIO,
    &schema::STORAGE,
    &schema::LEASE,
    &schema::PAUSE,
    &schema::CLIENTS,
];

/// The settings that make a run what it is: the usual ones, and whatever else differs from its
/// default and makes a difference.
pub fn settings(run: &Resolved) -> Vec<Setting> {
    let params = run.params();
    let told = |key: &&&Key| {
        let usual = ALWAYS_LISTED_KEYS.contains(key);
        (key.is_relevant)(params) && (usual || params.get(key) != key.default_value())
    };
    KEYS.iter()
        .filter(told)
        .filter_map(|key| Some(Setting { name: key.label?, value: format_value(key, run) }))
        .collect()
}

#[cfg(test)]
mod tests {
    use locksim_params::Query;

    use super::*;

    fn settings_text(link: &str) -> String {
        let (query, notices) = Query::parse(link);
        assert!(notices.is_empty(), "{notices:?}");
        settings(query.run()).iter().map(Setting::to_string).collect::<Vec<String>>().join("; ")
    }

    #[test]
    fn the_usual_settings_are_always_told_and_others_where_they_differ() {
        assert_eq!(
            settings_text(""),
            "Lock service: etcd; Scenario: A freezes; The storage checks: nothing; Lease: 5 s; \
             Pause: 8 s; Clients: 2"
        );
        assert_eq!(
            settings_text(
                "service=redlock&scenario=clock-jump&jitter=2.5&retry=300&clock=slew&slew=800&nodes=7&seed=9"
            ),
            "Lock service: Redlock; Scenario: One server’s clock jumps; The storage checks: nothing; Lease: 5 s; \
             Clients: 2; Jitter: 2.5 ms; Random seed: 9; Servers: 7; \
             Delay between tries: 300 ms; Clocks are set: Little by little; \
             A clock runs too fast by: 800 ppm"
        );
    }

    #[test]
    fn another_lease_than_the_one_asked_for_is_told() {
        assert!(settings_text("lease=0.5").contains("Lease: 0.5 s, of which etcd makes 2 s"));
    }

    #[test]
    fn when_clients_ask_is_told_of_those_who_take_part() {
        assert!(
            settings_text("starts=0,2.5")
                .ends_with("Clients ask for the lock: A at 0 s, B at 2.5 s")
        );
    }

    #[test]
    fn a_job_that_differs_is_told() {
        let said = settings_text("scenario=custom&client-a=works&pause=3");
        assert!(said.contains("Pause: 3 s"), "{said}");
        assert!(said.ends_with("A’s job: Works as long as the pause"), "{said}");
    }

    #[test]
    fn what_makes_no_difference_is_not_told() {
        assert!(!settings_text("tick=3&t=4&theme=dark").contains("tick"));
        assert!(!settings_text("scenario=crash&pause=3").contains("Pause"));
    }
}
