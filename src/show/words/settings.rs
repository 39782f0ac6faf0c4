//! The settings of a run in words: what the page's controls are called, and what can be chosen in
//! them. All other texts use the same names.

use crate::link::{Key, Query, Value, faults};
use crate::show::words::{policy_name, rounded, scenario_name, service_name};
use crate::sim::{
    ClockSetting, JobOfA, Policy, ReleaseMode, RenewMode, Renewal, Restart, Scenario,
    SequencerCheck, ServiceKind, Time, TokenSource,
};

/// What a key is called; nothing, if it says only how a run is shown.
pub fn name(key: &str) -> Option<&'static str> {
    Some(match key {
        "service" => "Lock service",
        "scenario" => "Scenario",
        "storage" => "The storage checks",
        "lease" => "Lease",
        "pause" => "Pause",
        "faults" => "Faults",
        "renew" => "A holder renews its lease",
        "check" => "Clients check their lease before they write",
        "obey" => "Clients stop when they learn that their lease is over",
        "again" => "Clients begin again if they could not save",
        "mark" => "Reads show the token too",
        "recheck" => "Clients check that their key still exists after waiting",
        "work" => "Work",
        "latency" => "Latency",
        "jitter" => "Jitter",
        "retry" => "Delay between tries",
        "tick" => "ZooKeeper’s tick",
        "lockdelay" => "Lock-delay",
        "nodes" => "Servers",
        "token" => "Fencing token",
        "release" => "Giving the lock back",
        "extend" => "Renewing a key that is not one’s own any more",
        "clock" => "Clocks are set",
        "sequencer" => "The storage compares a sequencer with",
        "restart" => "A server without memory comes back",
        "lag" => "The replica is behind by",
        "slew" => "A clock runs too fast by",
        "clients" => "Clients",
        "job" => "A’s job",
        "starts" => "Clients ask for the lock",
        "seed" => "Random seed",
        _ => return None,
    })
}

/// What a key of a query is set to.
pub fn value(key: &Key, query: &Query) -> String {
    let printed = key.kind.print((key.get)(query));
    match (key.name, (key.get)(query)) {
        ("lease", _) => lease(query),
        ("latency" | "jitter" | "retry" | "lag", _) => printed + " ms",
        ("slew", _) => printed + " ppm",
        (_, Value::Length(_)) => printed + " s",
        (_, Value::Switch(on)) => if on { "yes" } else { "no" }.into(),
        (_, Value::Faults(list)) => {
            list.iter().map(faults::print_fault).collect::<Vec<String>>().join(", ")
        }
        (_, Value::Starts(starts)) => {
            let asks = |client| format!("{client} at {} s", starts.of(client).since(Time::ZERO));
            query.setup().clients().map(asks).collect::<Vec<String>>().join(", ")
        }
        (name, Value::Word(word)) => choice(name, word).into(),
        (_, Value::Number(_) | Value::Controls(_) | Value::Quiz(_) | Value::Ask(_)) => printed,
    }
}

/// The name of a word that a key can have, or the word itself if it needs no other name.
pub fn choice(key: &str, word: &'static str) -> &'static str {
    named(key, word).unwrap_or(word)
}

fn named(key: &str, word: &str) -> Option<&'static str> {
    Some(match key {
        "service" => service_name(ServiceKind::from_word(word)?),
        "scenario" => scenario_name(Scenario::from_word(word)?),
        "storage" => policy_name(Policy::from_word(word)?),
        "renew" => match Renewal::from_word(word)? {
            Renewal::Auto => "As its library does",
            Renewal::On => "Yes",
            Renewal::Off => "No",
            Renewal::Work => "Until it sends its write",
        },
        "token" => match TokenSource::from_word(word)? {
            TokenSource::None => "None",
            TokenSource::Incr => "From a counter (INCR)",
        },
        "release" => match ReleaseMode::from_word(word)? {
            ReleaseMode::Safe => "Deletes the key if it is its own",
            ReleaseMode::Naive => "Deletes the key, whosever it is",
        },
        "extend" => match RenewMode::from_word(word)? {
            RenewMode::Safe => "Fails",
            RenewMode::Naive => "Sets it anew if it is gone",
            RenewMode::Blind => "Gives it more time, whosever it is",
        },
        "clock" => match ClockSetting::from_word(word)? {
            ClockSetting::Step => "At once",
            ClockSetting::Slew => "Little by little",
        },
        "sequencer" => match SequencerCheck::from_word(word)? {
            SequencerCheck::Observed => "The latest it has seen",
            SequencerCheck::Checked => "What Chubby says",
        },
        "job" => match JobOfA::from_word(word)? {
            JobOfA::Same => "As the others’",
            JobOfA::Checks => "Checks its lease before it writes",
            JobOfA::Works => "Works as long as the pause",
            JobOfA::Renews => "Works as long as the pause, and renews its lease",
        },
        "restart" => match Restart::from_word(word)? {
            Restart::Prompt => "At once",
            Restart::Delayed => "After a lease and 1 s",
        },
        _ => return None,
    })
}

/// The lease that is asked for, and the one that is granted if that is another one.
fn lease(query: &Query) -> String {
    let (asked, granted) = (query.params.lease, query.setup().granted_lease());
    match rounded(granted) == rounded(asked) {
        true => format!("{asked} s"),
        false => {
            format!("{asked} s, of which {} makes {granted} s", service_name(query.params.service))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link::{KEYS, Kind};

    #[test]
    fn every_key_of_a_run_has_a_name_and_no_other_key_has_one() {
        for key in KEYS {
            assert_eq!(name(key.name).is_some(), key.is_of_run(), "{}", key.name);
        }
    }

    #[test]
    fn every_word_that_can_be_chosen_has_a_name() {
        for key in KEYS.iter().filter(|key| key.has_control()) {
            if let Kind::Choice(words) = key.kind {
                let is_number = |word: &&str| word.parse::<u8>().is_ok();
                for word in words.iter().filter(|word| !is_number(word)) {
                    assert!(named(key.name, word).is_some(), "{}: {word}", key.name);
                }
            }
        }
    }
}
