//! The settings of a run in words: what can be chosen in the page's controls.
//! All other texts use the same names.

use locksim_model::{
    OutageMode, ReleaseMode, ReleaseTiming, RenewMode, ServiceKind, StorageCheckKind, WorkloadKind,
};
use locksim_params::schema::name;
use locksim_params::{
    ClientABehavior, ClockAdjustment, Key, Keyword, PoolMode, RenewalChoice, Resolved, RestartMode,
    Scenario, SequencerCheck, ShutdownMode, TokenSource, Value, faults,
};

use super::names::{
    format_exact, format_instant, policy_name, scenario_name, service_name, workload_name,
};

/// What a key of a run is set to.
pub fn format_value(key: &Key, run: &Resolved) -> String {
    let printed = key.kind.print(run.params().get(key));
    match (key.name, run.params().get(key)) {
        (name::LEASE, Value::Duration(_)) => format_lease(run),
        (name::LATENCY | name::JITTER | name::RETRY | name::LAG, _) => printed + " ms",
        (name::SLEW, _) => printed + " ppm",
        (_, Value::Duration(length)) => format_exact(length),
        (_, Value::Switch(on)) => if on { "yes" } else { "no" }.into(),
        (_, Value::Faults(list)) => {
            list.iter().map(faults::print_fault).collect::<Vec<String>>().join(", ")
        }
        (_, Value::Starts(starts)) => {
            let asks = |client| format!("{client} at {}", format_instant(starts.get(client)));
            run.setup().client_ids().map(asks).collect::<Vec<String>>().join(", ")
        }
        (key, Value::Keyword(word)) => choice_label(key, word).into(),
        (_, Value::Number(_) | Value::Controls(_) | Value::Quiz(_) | Value::Analysis(_)) => printed,
    }
}

/// What a setting that is not at its default means for a run, as a sentence without its full stop.
pub fn describe_setting(key: &Key, run: &Resolved) -> String {
    let (params, value) = (run.params(), format_value(key, run));
    let fixed = match key.name {
        name::RENEW => match params.renew {
            RenewalChoice::Auto => "Holders renew as their library does",
            RenewalChoice::On => "Holders renew their lease",
            RenewalChoice::Off => "Holders do not renew their lease",
            RenewalChoice::DuringWork => "Holders renew their lease until they send their write",
        },
        name::OUTAGE_MODE => match params.outage_mode {
            OutageMode::Hang => "Requests hang during the outage",
            OutageMode::Refuse => "Requests fail at once during the outage",
            OutageMode::LoseState => "The service forgets what it had not stored",
        },
        name::UNLOCK => "Clients release the lock before the commit",
        name::SHUTDOWN if params.shutdown == ShutdownMode::Keep => {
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
pub fn choice_label(key: &str, word: &'static str) -> &'static str {
    find_choice_label(key, word).unwrap_or(word)
}

fn find_choice_label(key: &str, word: &str) -> Option<&'static str> {
    Some(match key {
        name::SERVICE => service_name(ServiceKind::from_keyword(word)?),
        name::SCENARIO => scenario_name(Scenario::from_keyword(word)?),
        name::STORAGE => policy_name(StorageCheckKind::from_keyword(word)?),
        name::RENEW => match RenewalChoice::from_keyword(word)? {
            RenewalChoice::Auto => "As its library does",
            RenewalChoice::On => "Yes",
            RenewalChoice::Off => "No",
            RenewalChoice::DuringWork => "Until it sends its write",
        },
        name::OUTAGE_MODE => match OutageMode::from_keyword(word)? {
            OutageMode::Hang => "Requests hang",
            OutageMode::Refuse => "Requests are refused",
            OutageMode::LoseState => "It restarts, and forgets what it had not stored",
        },
        name::WORKLOAD => workload_name(WorkloadKind::from_keyword(word)?),
        name::UNLOCK => match ReleaseTiming::from_keyword(word)? {
            ReleaseTiming::AfterWriteConfirmed => "After the commit",
            ReleaseTiming::AfterWriteSent => "Before the commit",
        },
        name::SHUTDOWN => match ShutdownMode::from_keyword(word)? {
            ShutdownMode::Auto => "Does as its library does",
            ShutdownMode::Release => "Releases its lock",
            ShutdownMode::Keep => "Leaves its lock behind",
        },
        name::POOL => match PoolMode::from_keyword(word)? {
            PoolMode::Session => "None, or by session",
            PoolMode::Transaction => "PgBouncer, by transaction",
        },
        name::TOKEN => match TokenSource::from_keyword(word)? {
            TokenSource::None => "None",
            TokenSource::Incr => "From a counter (INCR)",
        },
        name::RELEASE => match ReleaseMode::from_keyword(word)? {
            ReleaseMode::Safe => "Deletes the key if it is its own",
            ReleaseMode::Naive => "Deletes the key, whoever has it",
        },
        name::EXTEND => match RenewMode::from_keyword(word)? {
            RenewMode::Safe => "Fails",
            RenewMode::Naive => "Sets it anew if it is gone",
            RenewMode::Blind => "Gives it more time, whoever has it",
        },
        name::CLOCK => match ClockAdjustment::from_keyword(word)? {
            ClockAdjustment::Step => "At once",
            ClockAdjustment::Slew => "Little by little",
        },
        name::SEQUENCER => match SequencerCheck::from_keyword(word)? {
            SequencerCheck::Observed => "The latest it has seen",
            SequencerCheck::Checked => "What Chubby says",
        },
        name::CLIENT_A => match ClientABehavior::from_keyword(word)? {
            ClientABehavior::Normal => "As the others’",
            ClientABehavior::ChecksLease => "Checks its lease before it writes",
            ClientABehavior::LongWork => "Works as long as the pause",
            ClientABehavior::LongWorkWithRenewal => {
                "Works as long as the pause, and renews its lease"
            }
        },
        name::RESTART => match RestartMode::from_keyword(word)? {
            RestartMode::Immediate => "At once",
            RestartMode::Delayed => "After a lease and 1 s",
        },
        _ => return None,
    })
}

/// The lease that is asked for, and the one that is granted if that is another one.
fn format_lease(run: &Resolved) -> String {
    let (asked, granted) =
        (format_exact(run.params().lease), format_exact(run.setup().granted_lease()));
    match granted == asked {
        true => asked,
        false => {
            format!("{asked}, of which {} makes {granted}", service_name(run.params().service))
        }
    }
}

#[cfg(test)]
mod tests {
    use locksim_params::{KEYS, ValueKind};

    use super::*;

    #[test]
    fn every_word_that_can_be_chosen_has_a_name() {
        for key in KEYS.iter().filter(|key| key.has_control()) {
            if let ValueKind::Choice(words) = key.kind {
                let is_number = |word: &&str| word.parse::<u8>().is_ok();
                for word in words.iter().filter(|word| !is_number(word)) {
                    assert!(find_choice_label(key.name, word).is_some(), "{}: {word}", key.name);
                }
            }
        }
    }
}
