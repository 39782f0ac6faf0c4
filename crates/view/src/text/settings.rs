//! Labels and descriptions for a run's settings and their values. The page's controls use them, and
//! so does the text about a run.

use locksim_model::protocol::{ReleaseMode, RenewMode};
use locksim_model::{
    ClientId, Duration, JobTrigger, OutageMode, ReleaseTiming, ServiceKind, StorageCheckKind,
    WorkloadKind,
};
use locksim_params::schema::name;
use locksim_params::{
    CONNECTION_KEYS, ClientABehavior, ClockAdjustment, Key, Keyword, Params, PoolMode, RenewRetry,
    RenewalChoice, Resolved, RestartMode, Scenario, SequencerCheck, ShutdownMode, TokenSource,
    UsingMode, Value, faults,
};

use super::faults::start_clause;
use super::names::{
    format_instant, scenario_name, service_name, storage_check_name, workload_name,
};
use super::precision::format_exact;
use super::{capitalize, service_text};

/// Formats the value that the URL parameter `key` has in a run, for display.
pub fn format_value(key: &Key, run: &Resolved) -> String {
    let printed = key.kind.print(run.params().get(key));
    match (key.name, run.params().get(key)) {
        (name::LEASE, Value::Duration(_)) => {
            format_exact(run.params().lease) + &granted_lease_suffix(run)
        }
        (name::LOCK_DELAY, Value::Duration(Duration::ZERO))
            if run.params().service == ServiceKind::Consul =>
        {
            format!("0 s (Consul uses {})", format_exact(run.setup().profile().lock_delay()))
        }
        (name::WORK, _) => format_exact(run.setup().clients[ClientId::B].work),
        (name::LATENCY | name::JITTER | name::RETRY | name::LAG, _) => printed + " ms",
        (name::SLEW, _) => printed + " ppm",
        (_, Value::Duration(duration)) => format_exact(duration),
        (_, Value::Switch(on)) => if on { "yes" } else { "no" }.into(),
        (_, Value::Faults(list)) => {
            list.iter().map(faults::print_fault).collect::<Vec<String>>().join(", ")
        }
        (_, Value::FaultStart(start)) => start.map_or(printed, start_clause),
        (_, Value::Starts(_)) => {
            let start = |client| {
                format!("{client} at {}", format_instant(run.setup().clients[client].start))
            };
            run.setup().client_ids().map(start).collect::<Vec<String>>().join(", ")
        }
        (key, Value::Keyword(keyword)) => choice_label(key, keyword).into(),
        (
            _,
            Value::Number(_)
            | Value::Controls(_)
            | Value::Quiz(_)
            | Value::Search(_)
            | Value::Names(_)
            | Value::Heading(_),
        ) => printed,
    }
}

/// Describes a non-default setting as a sentence without the final period.
pub fn describe_setting(key: &Key, run: &Resolved) -> String {
    let params = run.params();
    let value = format_value(key, run);
    let a = run.setup().clients[ClientId::A];
    let b = run.setup().clients[ClientId::B];

    let fixed = match key.name {
        name::RENEW => match params.renew {
            RenewalChoice::Auto => "Holders use the library’s default renewal",
            RenewalChoice::On => "Holders renew their lease",
            RenewalChoice::Off if a.renewal != b.renewal => {
                "Other clients do not renew their lease"
            }
            RenewalChoice::Off => "Holders do not renew their lease",
            RenewalChoice::DuringWork => "Holders renew their lease until they write",
        },
        name::OUTAGE_MODE => match params.outage_mode {
            OutageMode::Hang => "Requests hang during the outage",
            OutageMode::Refuse => "Requests fail immediately during the outage",
            OutageMode::Drop => "Connections go silent in the outage",
            OutageMode::LoseState => "The service loses any state it had not persisted",
        },
        name::UNLOCK => "Clients release the lock before committing",
        name::SHUTDOWN if params.shutdown == ShutdownMode::Keep => {
            "Clients do not release the lock on shutdown"
        }
        name::SHUTDOWN => "Clients release the lock on shutdown",
        name::DB_TIME => "The lock uses the database’s clock",
        name::POOL => {
            let pool = capitalize(service_text(params.service).connection().pool);
            return pool + " uses transaction pooling";
        }
        name::TOKEN => "A Redis counter issues fencing tokens",
        name::RELEASE if params.release == ReleaseMode::Safe => {
            "Clients release the lock only if they own it"
        }
        name::RELEASE => "Clients release the lock even if they do not own it",
        name::EXTEND if params.extend == RenewMode::Blind => {
            "Renewals extend the key regardless of its owner"
        }
        name::EXTEND => "Renewals recreate a missing key",
        name::RECHECK => "Waiters do not check that their key still exists",
        name::NODE_CHECK => "Sessions do not depend on their node’s health",
        name::USING if params.using == UsingMode::Off => "Holders call extend() themselves",
        name::USING => "Waiters retry around using()",
        name::CLOCK => "Clocks are slewed gradually",
        name::SEQUENCER => "Storage validates each sequencer with Chubby",
        name::RESTART => "A server that loses its keys stays down for one lease plus 1 s",
        name::SCHEDULE => match params.schedule {
            JobTrigger::Cron => "Jobs follow a cron schedule",
            JobTrigger::FixedRate => "Jobs run at a fixed rate",
            JobTrigger::FixedDelay => "Jobs run with a fixed delay",
        },
        name::MAX_WAIT if params.max_wait.is_none() => "A job waits until it has the lock",
        name::MAX_WAIT => return format!("Clients wait for the lock for up to {value}"),
        name::RENEW_THRESHOLD => return format!("Holders renew when {value} of the lease is left"),
        name::WORK if a.work != b.work => return format!("Other clients work for {value}"),
        name::WORK => return format!("The work takes {value}"),
        name::HOLD => return format!("Holders keep the lock for at least {value}"),
        name::INTERVAL => return format!("The renewal interval is {value}"),
        name::DEADLINE => return format!("Holders abort if renewals fail for {value}"),
        name::STARTS => return format!("Clients request the lock: {value}"),
        name::CLIENTS => return format!("There are {value} clients"),
        name::NODES if params.nodes == 1 => "There is one server",
        name::TRIES if params.tries.is_none() => "Waiters retry indefinitely",
        name::TRIES if params.tries == Some(1) => "Waiters try only once",
        name::TRIES => return format!("Waiters give up after {value} attempts"),
        name::LIBRARY => {
            return format!(
                "The clients use {}",
                params.library().map_or("no library", |library| library.name)
            );
        }
        name::MAX_SESSION => return format!("ZooKeeper grants sessions of up to {value}"),
        name::NODES => return format!("There are {value} servers"),
        name::LATENCY => return format!("Network latency is {value}"),
        name::JITTER => return format!("Jitter adds up to {value} per message"),
        name::RETRY => return format!("Waiters retry after {value}"),
        name::SEED => return format!("The random seed is {value}"),
        name::TICK => return format!("ZooKeeper’s tick is {value}"),
        name::LOCK_DELAY => return format!("The lock-delay is {value}"),
        name::WATCH_RETRY => return format!("Holders retry a failed watch for {value}"),
        _ if CONNECTION_KEYS.contains(&key) => return describe_connection(key, params, &value),
        name::EVERY => return format!("The job is due every {value}"),
        name::KEEPALIVE => return format!("An unresponsive host is dropped after {value}"),
        name::LAG => return format!("The replica lags by {value}"),
        name::SLEW => return format!("A slewed clock runs fast by {value}"),
        // The label of an on/off setting is already a complete sentence.
        _ if matches!(run.params().get(key), Value::Switch(_)) => key.label.unwrap_or(key.name),
        _ => return format!("{} {value}", key.label.unwrap_or(key.name)),
    };
    fixed.into()
}

/// Describes a setting of the connection, whose formatted value is `value`.
fn describe_connection(key: &Key, params: &Params, value: &str) -> String {
    let fixed = match (key.name, params.explicit_value(key)) {
        (name::REQUEST_TIMEOUT, Value::Keyword("half")) => {
            "Requests time out after half of the renewal deadline"
        }
        (name::REQUEST_TIMEOUT, Value::Keyword(_)) => "Requests never time out",
        (name::REQUEST_TIMEOUT, _) => return format!("Requests time out after {value}"),
        (name::SILENCE_TIMEOUT, Value::Keyword(_)) => "Clients never replace a silent connection",
        (name::SILENCE_TIMEOUT, Value::Duration(time)) if time.is_zero() => {
            "Clients replace a silent connection at once"
        }
        (name::SILENCE_TIMEOUT, _) => {
            return format!("Clients replace a silent connection after {value}");
        }
        (name::RECONNECT, _) => return format!("The reconnect backoff grows to {value}"),
        (name::REQUEST_RETRIES, Value::Number(0)) => "Clients do not resend a failed request",
        (name::REQUEST_RETRIES, Value::Number(1)) => "Clients resend a failed request once",
        (name::REQUEST_RETRIES, Value::Number(_)) => {
            return format!("Clients resend a failed request {value} times");
        }
        (name::REQUEST_RETRIES, _) => "Clients keep resending a failed request",
        _ => match params.connection.or(params.connection_defaults()).renew_retry {
            Some(RenewRetry::Never) | None => "Holders never retry a failed renewal",
            Some(RenewRetry::Next) => "Holders retry a failed renewal after one interval",
            Some(RenewRetry::Prompt) => "Holders retry a failed renewal at once",
        },
    };
    fixed.into()
}

/// Returns the label for one possible value of a URL parameter, or the value itself if it has no
/// label.
pub fn choice_label(key: &str, keyword: &'static str) -> &'static str {
    find_choice_label(key, keyword).unwrap_or(keyword)
}

fn find_choice_label(key: &str, keyword: &str) -> Option<&'static str> {
    Some(match key {
        name::SERVICE => service_name(ServiceKind::from_keyword(keyword)?),
        name::SCENARIO => scenario_name(Scenario::from_keyword(keyword)?),
        name::STORAGE => storage_check_name(StorageCheckKind::from_keyword(keyword)?),
        name::RENEW => match RenewalChoice::from_keyword(keyword)? {
            RenewalChoice::Auto => "Library default",
            RenewalChoice::On => "Yes",
            RenewalChoice::Off => "No",
            RenewalChoice::DuringWork => "Until the write is sent",
        },
        name::OUTAGE_MODE => match OutageMode::from_keyword(keyword)? {
            OutageMode::Hang => "Requests hang",
            OutageMode::Refuse => "Requests are refused",
            OutageMode::Drop => "Connections go silent",
            OutageMode::LoseState => "It restarts and loses unpersisted state",
        },
        name::RENEW_RETRY => match RenewRetry::from_keyword(keyword) {
            None => "Library default",
            Some(RenewRetry::Never) => "Never",
            Some(RenewRetry::Next) => "After one interval",
            Some(RenewRetry::Prompt) => "At once",
        },
        name::USING => match UsingMode::from_keyword(keyword)? {
            UsingMode::Plain => "using()",
            UsingMode::Retried => "using(), with your own retries",
            UsingMode::Off => "Your own extend() loop",
        },
        name::WORKLOAD => workload_name(WorkloadKind::from_keyword(keyword)?),
        name::SCHEDULE => match JobTrigger::from_keyword(keyword)? {
            JobTrigger::Cron => "By a cron schedule",
            JobTrigger::FixedRate => "At a fixed rate",
            JobTrigger::FixedDelay => "After a fixed delay",
        },
        name::UNLOCK => match ReleaseTiming::from_keyword(keyword)? {
            ReleaseTiming::AfterWriteConfirmed => "After the commit",
            ReleaseTiming::AfterWriteSent => "Before the commit",
        },
        name::SHUTDOWN => match ShutdownMode::from_keyword(keyword)? {
            ShutdownMode::Auto => "Library default",
            ShutdownMode::Release => "Release the lock",
            ShutdownMode::Keep => "Keep the lock",
        },
        name::POOL => match PoolMode::from_keyword(keyword)? {
            PoolMode::Session => "None, or session mode",
            PoolMode::Transaction => "PgBouncer, transaction mode",
        },
        name::TOKEN => match TokenSource::from_keyword(keyword)? {
            TokenSource::None => "None",
            TokenSource::Incr => "From a counter (INCR)",
        },
        name::RELEASE => match ReleaseMode::from_keyword(keyword)? {
            ReleaseMode::Safe => "Only if still owned",
            ReleaseMode::Naive => "Unconditionally",
        },
        name::EXTEND => match RenewMode::from_keyword(keyword)? {
            RenewMode::Safe => "Fails",
            RenewMode::Naive => "Recreates a missing key",
            RenewMode::Blind => "Extends the key unconditionally",
        },
        name::CLOCK => match ClockAdjustment::from_keyword(keyword)? {
            ClockAdjustment::Step => "Step (instant)",
            ClockAdjustment::Slew => "Slew (gradual)",
        },
        name::SEQUENCER => match SequencerCheck::from_keyword(keyword)? {
            SequencerCheck::Observed => "The latest one seen",
            SequencerCheck::Checked => "Chubby’s current one",
        },
        name::CLIENT_A => match ClientABehavior::from_keyword(keyword)? {
            ClientABehavior::Normal => "Same as other clients",
            ClientABehavior::ChecksLease => "Checks its lease before writing",
            ClientABehavior::LongWork => "Works for the pause duration",
            ClientABehavior::LongWorkWithRenewal => "Works for the pause duration and renews",
        },
        name::RESTART => match RestartMode::from_keyword(keyword)? {
            RestartMode::Immediate => "Immediately",
            RestartMode::Delayed => "After one lease plus 1 s",
        },
        _ => return None,
    })
}

/// Returns a note such as " (etcd grants 2 s)" if the run has a different lease than the client
/// requested. Otherwise, returns an empty string.
pub fn granted_lease_suffix(run: &Resolved) -> String {
    let params = run.params();
    let setup = run.setup();
    let service = setup.service.kind();
    let granted = setup.granted_lease();

    if let Some(library) = params.library()
        && params.adjusted().lease != params.lease
    {
        format!(" ({} raises it to {})", library.name, format_exact(granted))
    } else if setup.service.requested_lease().is_none_or(|lease| lease == granted) {
        String::new()
    } else if service == ServiceKind::Consul {
        format!(" (Consul rejects this TTL, so the run uses {})", format_exact(granted))
    } else {
        format!(" ({} grants {})", service_name(service), format_exact(granted))
    }
}

#[cfg(test)]
mod tests {
    use locksim_params::{KEYS, ValueKind};

    use super::*;

    #[test]
    fn every_selectable_keyword_has_label() {
        for key in KEYS.iter().filter(|key| key.has_control()) {
            if let ValueKind::Choice(keywords) = key.kind {
                let is_number = |keyword: &&str| keyword.parse::<u8>().is_ok();
                for keyword in keywords.iter().filter(|keyword| !is_number(keyword)) {
                    assert!(
                        find_choice_label(key.name, keyword).is_some(),
                        "{}: {keyword}",
                        key.name
                    );
                }
            }
        }
    }
}
