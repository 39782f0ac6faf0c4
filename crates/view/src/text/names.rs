//! Display names for services, scenarios and other model types, and basic text formatting.

use locksim_model::event::Node;
use locksim_model::fault::Ppm;
use locksim_model::{
    ClientId, Duration, OutcomeClass, Property, ServerId, ServiceKind, Setup, StorageCheckKind,
    Time, WorkloadKind,
};
use locksim_params::{Params, RenewalChoice, Resolved, Scenario};

use super::precision::{format_exact, round_to_millis};
use super::services::service_text;

/// Formats an integer with commas as thousands separators.
pub fn format_thousands(number: u64) -> String {
    let mut digits = number.to_string();
    let mut position = digits.len();
    while position > 3 {
        position -= 3;
        digits.insert(position, ',');
    }
    digits
}

/// Returns the display name of a lock service.
pub fn service_name(service: ServiceKind) -> &'static str {
    service_text(service).name
}

/// Returns what the clients of a lock service connect to, such as "etcd" or "the database".
pub fn backend_name(service: ServiceKind) -> &'static str {
    service_text(service).backend
}

/// Capitalizes a clause for the start of a sentence. The name "etcd" keeps its spelling, and a
/// leading "A" becomes "Client A", so that it is not mistaken for the word "a".
pub fn sentence_case(clause: &str) -> String {
    match clause.as_bytes() {
        [b'A'..=b'Z', b' ' | b',', ..] => format!("Client {clause}"),
        _ if clause.starts_with(service_name(ServiceKind::Etcd)) => clause.into(),
        _ => capitalize(clause),
    }
}

/// Returns the name of the software that a lock service's servers run.
pub fn server_software_name(service: ServiceKind) -> &'static str {
    service_text(service).server_software
}

/// Explains why a storage check is unavailable with `params`, or returns `None` if it is available.
pub fn unsupported_reason(policy: StorageCheckKind, params: &Params) -> Option<&'static str> {
    let text = service_text(params.service);
    match policy {
        _ if params.supports_storage_check(policy) => None,
        StorageCheckKind::Fencing => text.no_token_reason,
        StorageCheckKind::LockValue => text.no_value_reason,
        StorageCheckKind::Transaction => Some("This lock is not stored in a SQL database."),
        StorageCheckKind::Unchecked
        | StorageCheckKind::Conditional
        | StorageCheckKind::IdempotencyKey => None,
    }
}

/// Returns the display name of a scenario.
pub fn scenario_name(scenario: Scenario) -> &'static str {
    match scenario {
        Scenario::Normal => "Nothing fails",
        Scenario::Pause => "A pauses",
        Scenario::CheckPause => "A checks its lease, then pauses",
        Scenario::Overrun => "A works too long",
        Scenario::Delay => "A’s write is delayed",
        Scenario::Crash => "A crashes",
        Scenario::Partition => "A is partitioned",
        Scenario::ClockJump => "One server’s clock jumps",
        Scenario::Failover => "The lock server fails",
        Scenario::Outage => "The lock service is down",
        Scenario::Hang => "A hangs",
        Scenario::Stop => "A is shut down",
        Scenario::Revoke => "A’s lock is revoked",
        Scenario::SchedulerSkew => "B’s timer is delayed",
        Scenario::Custom => "Custom faults",
    }
}

/// Returns the name of what storage checks, such as "fencing tokens" or "nothing".
pub fn storage_check_name(policy: StorageCheckKind) -> &'static str {
    match policy {
        StorageCheckKind::Unchecked => "nothing",
        StorageCheckKind::Fencing => "fencing tokens",
        StorageCheckKind::Conditional => "compare-and-set",
        StorageCheckKind::LockValue => "lock values",
        StorageCheckKind::Transaction => "locks at commit",
        StorageCheckKind::IdempotencyKey => "idempotency keys",
    }
}

/// Returns what storage does with a write, such as "checks fencing tokens".
pub fn storage_check_predicate(policy: StorageCheckKind) -> String {
    let verb = if policy == StorageCheckKind::Conditional { "uses" } else { "checks" };
    format!("{verb} {}", storage_check_name(policy))
}

/// Returns the one-word label of an outcome class. It is also a CSS class that selects an icon.
pub fn outcome_label(class: OutcomeClass) -> &'static str {
    match class {
        OutcomeClass::Corrupted => "lost",
        OutcomeClass::AtRisk => "at-risk",
        OutcomeClass::Stuck => "stuck",
        OutcomeClass::Duplicated => "duplicated",
        OutcomeClass::Concurrent => "both",
        OutcomeClass::Interrupted => "interrupted",
        OutcomeClass::Incomplete => "unknown",
        OutcomeClass::Protected => "protected",
        OutcomeClass::Safe => "safe",
    }
}

/// Describes an outcome class in a few words, such as "data is lost".
pub fn outcome_description(class: OutcomeClass) -> &'static str {
    match class {
        OutcomeClass::Corrupted => "data is lost",
        OutcomeClass::AtRisk => "data survives only by luck",
        OutcomeClass::Stuck => "a client never gets to write",
        OutcomeClass::Duplicated => "an email is sent twice",
        OutcomeClass::Concurrent => "two clients work concurrently",
        OutcomeClass::Interrupted => "the work is interrupted",
        OutcomeClass::Incomplete => "the run is incomplete",
        OutcomeClass::Protected => "the check protects the data",
        OutcomeClass::Safe => "nothing is lost",
    }
}

/// Returns the display name of a client, a lock server or storage.
pub fn actor_name(actor: Node, setup: &Setup) -> String {
    match actor {
        Node::Client(client) => client.to_string(),
        Node::Storage => receiver_name(setup.workload.kind()).into(),
        Node::Server(server) => server_name(server, setup),
    }
}

/// Returns the name of a lock server, or the service's name if it has only one server.
pub fn server_name(server: ServerId, setup: &Setup) -> String {
    let text = service_text(setup.service.kind());
    match setup.servers() {
        1 => text.name.into(),
        _ => format!("{} {}", text.server_prefix, server.number()),
    }
}

/// Describes the default renewal behavior. Returns an empty string if renewal is set explicitly.
pub fn renewal_description(run: &Resolved) -> &'static str {
    let params = run.params();
    match (params.renew, params.renewal()) {
        (RenewalChoice::On | RenewalChoice::Off | RenewalChoice::DuringWork, _) => "",
        (RenewalChoice::Auto, RenewalChoice::DuringWork) => {
            "In this scenario, renewals stop when the write is sent. Renewing until the write is acknowledged would keep the lock."
        }
        (RenewalChoice::Auto, _) => service_text(params.service).renewal,
    }
}

/// Converts the first character to ASCII uppercase.
pub fn capitalize(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().map_or_else(String::new, |first| {
        [first.to_ascii_uppercase()].into_iter().chain(chars).collect()
    })
}

/// Formats how much too early a lease can expire on a fast clock. The clock runs fast by `rate`
/// until it is ahead by `by`.
pub fn format_early_expiry(lease: Duration, rate: Ppm, by: Duration) -> String {
    let early = rate.gain(lease).min(by);
    if early < Duration::from_millis(10) {
        format!("{} ms", early * 1_000)
    } else {
        format_exact(early)
    }
}

/// Returns the time from the start of the run to `at`, rounded to the nearest millisecond.
pub fn elapsed_rounded(at: Time) -> Duration {
    round_to_millis(at.since(Time::ZERO))
}

/// Joins each number in a formatted duration to its unit with a non-breaking space. For example, "1
/// h 5 min" can then wrap only after "h".
pub fn nowrap_duration(duration: &str) -> String {
    let words: Vec<&str> = duration.split(' ').collect();
    words.chunks(2).map(|pair| pair.join("\u{a0}")).collect::<Vec<String>>().join(" ")
}

/// Replaces the space between a number and the unit "s" or "ms" with a non-breaking space.
pub fn nowrap_units(text: &str) -> String {
    let mut result = String::new();
    for (index, part) in text.split(' ').enumerate() {
        let follows_digit = result.ends_with(|last: char| last.is_ascii_digit());
        let unit = ["s", "ms"].iter().any(|unit| {
            let rest = part.strip_prefix(unit);
            rest.is_some_and(|rest| !rest.starts_with(|next: char| next.is_ascii_alphanumeric()))
        });
        match index {
            0 => {}
            _ if follows_digit && unit => result.push('\u{a0}'),
            _ => result.push(' '),
        }
        result += part;
    }
    result
}

/// Formats an instant as the time since the start of the run.
pub fn format_instant(at: Time) -> String {
    format_exact(at.since(Time::ZERO))
}

/// Returns the display name of a workload.
pub fn workload_name(workload: WorkloadKind) -> &'static str {
    match workload {
        WorkloadKind::Update => "Single update",
        WorkloadKind::Cron => "Scheduled job",
        WorkloadKind::Leader => "Leader election",
    }
}

/// Returns the name of the component that receives a workload's writes.
pub fn receiver_name(workload: WorkloadKind) -> &'static str {
    match workload {
        WorkloadKind::Update | WorkloadKind::Leader => "storage",
        WorkloadKind::Cron => "receiver",
    }
}

/// Describes a property, such as "data is lost". The text completes "Can it happen that …?".
pub fn property_clause(property: Property) -> &'static str {
    match property {
        Property::LostUpdate => "data is lost",
        Property::Overwritten => "a late write overwrites newer data",
        Property::Duplicate => "an email is sent twice",
        Property::WorkOverlap => "two clients work concurrently",
        Property::LeaseOverlap => "two clients can both rely on the lock",
        Property::LateWrite => "a late write is accepted",
        Property::Stuck => "work is blocked forever",
        Property::MissedJob => "a job is missed",
        Property::Stepdown => "a leader steps down while holding the lock",
        Property::BeliefOverlap => "two clients both believe they hold the lock",
        Property::HeldByDead => "a dead client holds the lock",
        Property::LateRejection => "a late write is rejected",
        Property::Conflict => "an on-time write is rejected",
        Property::Fenced => "a token or key is rejected",
    }
}

/// Joins a list: "1", "1 and 2", "1, 2 and 3".
pub fn join_with_and(names: &[String]) -> String {
    match names {
        [leading @ .., last] if !leading.is_empty() => format!("{} and {last}", leading.join(", ")),
        _ => names.concat(),
    }
}

/// Joins client names: "A and B".
pub fn join_clients(clients: &[ClientId]) -> String {
    join_with_and(&clients.iter().map(ClientId::to_string).collect::<Vec<String>>())
}

/// Returns the shortest name of a storage check, for narrow diagrams.
pub fn storage_check_short_name(policy: StorageCheckKind) -> &'static str {
    match policy {
        StorageCheckKind::Unchecked => "no check",
        StorageCheckKind::Fencing => "token",
        StorageCheckKind::Conditional => "CAS",
        StorageCheckKind::LockValue => "value",
        StorageCheckKind::IdempotencyKey => "key",
        StorageCheckKind::Transaction => "commit",
    }
}

#[cfg(test)]
mod tests {
    use locksim_model::Time;

    use crate::text::names::{elapsed_rounded, join_with_and, nowrap_units};

    #[test]
    fn number_and_unit_do_not_wrap() {
        let text = nowrap_units("for 5 s, 4,948 ms after 3 steps of 2 s</p>");
        assert_eq!(text, "for 5\u{a0}s, 4,948\u{a0}ms after 3 steps of 2\u{a0}s</p>");
    }

    #[test]
    fn joins_list_with_commas_and_conjunction() {
        let names = ["1", "2", "3"].map(String::from);
        assert_eq!(join_with_and(&names[..0]), "");
        assert_eq!(join_with_and(&names[..1]), "1");
        assert_eq!(join_with_and(&names[..2]), "1 and 2");
        assert_eq!(join_with_and(&names), "1, 2 and 3");
    }

    #[test]
    fn rounds_time_to_nearest_millisecond() {
        let formatted = |micros| elapsed_rounded(Time::from_micros(micros)).to_string();
        assert_eq!(formatted(5_116_621), "5.117");
        assert_eq!(formatted(10_249_998), "10.25");
        assert_eq!(formatted(499), "0");
    }
}
