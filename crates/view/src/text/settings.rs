//! The settings of a run in words: what can be chosen in the page's controls.
//! All other texts use the same names.

use locksim_model::{
    OutageForm, Policy, ReleaseMode, RenewMode, ServiceKind, Unlock, WorkloadKind,
};
use locksim_params::schema::name;
use locksim_params::{
    ClockSetting, JobOfA, Key, Keyword, Pool, Renewal, Resolved, Restart, Scenario, SequencerCheck,
    Shutdown, TokenSource, Value, faults,
};

use super::names::{exact, instant, policy_name, scenario_name, service_name, workload_name};

/// What a key of a run is set to.
pub fn value(key: &Key, run: &Resolved) -> String {
    let printed = key.kind.print(run.params().get(key));
    match (key.name, run.params().get(key)) {
        (name::LEASE, Value::Length(_)) => lease(run),
        (name::LATENCY | name::JITTER | name::RETRY | name::LAG, _) => printed + " ms",
        (name::SLEW, _) => printed + " ppm",
        (_, Value::Length(length)) => exact(length),
        (_, Value::Switch(on)) => if on { "yes" } else { "no" }.into(),
        (_, Value::Faults(list)) => {
            list.iter().map(faults::print_fault).collect::<Vec<String>>().join(", ")
        }
        (_, Value::Starts(starts)) => {
            let asks = |client| format!("{client} at {}", instant(starts.of(client)));
            run.setup().client_ids().map(asks).collect::<Vec<String>>().join(", ")
        }
        (key, Value::Word(word)) => choice(key, word).into(),
        (_, Value::Number(_) | Value::Controls(_) | Value::Quiz(_) | Value::Ask(_)) => printed,
    }
}

/// What a setting that is not at its default means for a run, as a sentence without its full stop.
pub fn statement(key: &Key, run: &Resolved) -> String {
    let (params, value) = (run.params(), value(key, run));
    let fixed = match key.name {
        name::RENEW => match params.renew {
            Renewal::Auto => "Holders renew as their library does",
            Renewal::On => "Holders renew their lease",
            Renewal::Off => "Holders do not renew their lease",
            Renewal::Work => "Holders renew their lease until they send their write",
        },
        name::DOWN => match params.down {
            OutageForm::Hang => "Requests hang during the outage",
            OutageForm::Refuse => "Requests fail at once during the outage",
            OutageForm::Forget => "The service forgets what it had not stored",
        },
        name::UNLOCK => "Clients release the lock before the commit",
        name::SHUTDOWN if params.shutdown == Shutdown::Keep => {
            "A client that is shut down leaves its lock behind"
        }
        name::SHUTDOWN => "A client that is shut down releases its lock",
        name::DB_TIME => "The lock goes by the database’s clock",
        name::POOL => "PgBouncer pools connections by transaction",
        name::TOKEN => "A counter in Redis gives out fencing tokens",
        name::RELEASE if params.release == ReleaseMode::Safe => {
            "A release frees only one’s own lock"
        }
        name::RELEASE => "A release frees the lock, whoever has it",
        name::EXTEND if params.extend == RenewMode::Blind => {
            "A renewal extends the key, whoever has it"
        }
        name::EXTEND => "A renewal sets a key again that is gone",
        name::RECHECK => "A waiter does not check that its own key still exists",
        name::CLOCK => "Clocks are set little by little",
        name::SEQUENCER => "The storage asks Chubby about each sequencer",
        name::RESTART => "A server without memory stays away for a lease and 1 s",
        name::WORK => return format!("The work takes {value}"),
        name::HOLD => return format!("A holder keeps the lock for at least {value}"),
        name::INTERVAL => return format!("Renewals are {value} apart"),
        name::DEADLINE => return format!("A holder gives up if a renewal fails for {value}"),
        name::STARTS => return format!("Clients ask for the lock: {value}"),
        name::CLIENTS => return format!("There are {value} clients"),
        name::NODES if params.nodes == 1 => "There is one server",
        name::TRIES if params.tries.is_none() => "A waiter never gives up",
        name::TRIES if params.tries == Some(1) => "A waiter tries only once",
        name::TRIES => return format!("A waiter gives up after {value} tries"),
        name::LIBRARY => {
            return format!(
                "The clients use {}",
                params.library().map_or("no library", |it| it.name)
            );
        }
        name::MAX_SESSION => return format!("ZooKeeper grants sessions of up to {value}"),
        name::NODES => return format!("There are {value} servers"),
        name::LATENCY => return format!("A message takes {value}"),
        name::JITTER => return format!("A message can take up to {value} longer"),
        name::RETRY => return format!("A waiter asks again after {value}"),
        name::SEED => return format!("The random seed is {value}"),
        name::TICK => return format!("ZooKeeper’s tick is {value}"),
        name::LOCK_DELAY => return format!("The lock-delay is {value}"),
        // The other labels are sentences, or lack only their value.
        _ if matches!(run.params().get(key), Value::Switch(_)) => key.label.unwrap_or(key.name),
        _ => return format!("{} {value}", key.label.unwrap_or(key.name)),
    };
    fixed.into()
}

/// The name of a word that a key can have, or the word itself if it needs no other name.
pub fn choice(key: &str, word: &'static str) -> &'static str {
    named(key, word).unwrap_or(word)
}

fn named(key: &str, word: &str) -> Option<&'static str> {
    Some(match key {
        name::SERVICE => service_name(ServiceKind::from_word(word)?),
        name::SCENARIO => scenario_name(Scenario::from_word(word)?),
        name::STORAGE => policy_name(Policy::from_word(word)?),
        name::RENEW => match Renewal::from_word(word)? {
            Renewal::Auto => "As its library does",
            Renewal::On => "Yes",
            Renewal::Off => "No",
            Renewal::Work => "Until it sends its write",
        },
        name::DOWN => match OutageForm::from_word(word)? {
            OutageForm::Hang => "Requests hang",
            OutageForm::Refuse => "Requests are refused",
            OutageForm::Forget => "It restarts, and forgets what it had not stored",
        },
        name::WORKLOAD => workload_name(WorkloadKind::from_word(word)?),
        name::UNLOCK => match Unlock::from_word(word)? {
            Unlock::Confirmed => "After the commit",
            Unlock::Early => "Before the commit",
        },
        name::SHUTDOWN => match Shutdown::from_word(word)? {
            Shutdown::Auto => "Does as its library does",
            Shutdown::Release => "Releases its lock",
            Shutdown::Keep => "Leaves its lock behind",
        },
        name::POOL => match Pool::from_word(word)? {
            Pool::Session => "None, or by session",
            Pool::Transaction => "PgBouncer, by transaction",
        },
        name::TOKEN => match TokenSource::from_word(word)? {
            TokenSource::None => "None",
            TokenSource::Incr => "From a counter (INCR)",
        },
        name::RELEASE => match ReleaseMode::from_word(word)? {
            ReleaseMode::Safe => "Deletes the key if it is its own",
            ReleaseMode::Naive => "Deletes the key, whoever has it",
        },
        name::EXTEND => match RenewMode::from_word(word)? {
            RenewMode::Safe => "Fails",
            RenewMode::Naive => "Sets it anew if it is gone",
            RenewMode::Blind => "Gives it more time, whoever has it",
        },
        name::CLOCK => match ClockSetting::from_word(word)? {
            ClockSetting::Step => "At once",
            ClockSetting::Slew => "Little by little",
        },
        name::SEQUENCER => match SequencerCheck::from_word(word)? {
            SequencerCheck::Observed => "The latest it has seen",
            SequencerCheck::Checked => "What Chubby says",
        },
        name::JOB => match JobOfA::from_word(word)? {
            JobOfA::Same => "As the others’",
            JobOfA::Checks => "Checks its lease before it writes",
            JobOfA::Works => "Works as long as the pause",
            JobOfA::Renews => "Works as long as the pause, and renews its lease",
        },
        name::RESTART => match Restart::from_word(word)? {
            Restart::Prompt => "At once",
            Restart::Delayed => "After a lease and 1 s",
        },
        _ => return None,
    })
}

/// The lease that is asked for, and the one that is granted if that is another one.
fn lease(run: &Resolved) -> String {
    let (asked, granted) = (exact(run.params().lease), exact(run.setup().granted_lease()));
    match granted == asked {
        true => asked,
        false => {
            format!("{asked}, of which {} makes {granted}", service_name(run.params().service))
        }
    }
}

#[cfg(test)]
mod tests {
    use locksim_params::{KEYS, Kind};

    use super::*;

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
