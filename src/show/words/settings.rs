//! The settings of a run in words: what the page's controls are called, and what can be chosen in
//! them. All other texts use the same names.

use crate::link::{
    ClockSetting, JobOfA, Key, Pool, Query, Renewal, Restart, Scenario, SequencerCheck, Shutdown,
    TokenSource, Value, faults,
};
use crate::show::words::{exact, instant, policy_name, scenario_name, service_name, workload_name};
use crate::sim::{Policy, ReleaseMode, RenewMode, ServiceKind, Unlock, WorkloadKind};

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
        "workload" => "Workload",
        "every" => "The job is due every",
        "hold" => "Minimum hold",
        "interval" => "Time between renewals",
        "deadline" => "Deadline for a renewal",
        "unlock" => "Clients release the lock",
        "shutdown" => "A client that is shut down",
        "work" => "Work",
        "latency" => "Latency",
        "jitter" => "Jitter",
        "retry" => "Delay between tries",
        "tick" => "ZooKeeper’s tick",
        "lockdelay" => "Lock-delay",
        "dbtime" => "Use the database’s clock",
        "pool" => "Connection pool",
        "keepalive" => "A silent host is dropped after",
        "unlucky" => "Waiters draw the worst waits",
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
        ("lease", Value::Length(_)) => lease(query),
        ("latency" | "jitter" | "retry" | "lag", _) => printed + " ms",
        ("slew", _) => printed + " ppm",
        (_, Value::Length(length)) => exact(length),
        (_, Value::Switch(on)) => if on { "yes" } else { "no" }.into(),
        (_, Value::Faults(list)) => {
            list.iter().map(faults::print_fault).collect::<Vec<String>>().join(", ")
        }
        (_, Value::Starts(starts)) => {
            let asks = |client| format!("{client} at {}", instant(starts.of(client)));
            query.setup().client_ids().map(asks).collect::<Vec<String>>().join(", ")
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
        "workload" => workload_name(WorkloadKind::from_word(word)?),
        "unlock" => match Unlock::from_word(word)? {
            Unlock::Confirmed => "After the commit",
            Unlock::Early => "Before the commit",
        },
        "shutdown" => match Shutdown::from_word(word)? {
            Shutdown::Auto => "Does as its library does",
            Shutdown::Release => "Releases its lock",
            Shutdown::Keep => "Leaves its lock behind",
        },
        "pool" => match Pool::from_word(word)? {
            Pool::Session => "None, or by session",
            Pool::Transaction => "PgBouncer, by transaction",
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
    let (asked, granted) = (exact(query.params.lease), exact(query.setup().granted_lease()));
    match granted == asked {
        true => asked,
        false => {
            format!("{asked}, of which {} makes {granted}", service_name(query.params.service))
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
