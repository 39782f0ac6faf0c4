//! The names of services, scenarios and everything else.

use locksim_model::{
    ClientId, Duration, Node, OutcomeClass, Ppm, ServerId, ServiceKind, Setup, StorageCheckKind,
    Time, WorkloadKind,
};
use locksim_params::{Params, RenewalChoice, Resolved, Scenario, humanize_duration};

use super::services::service_text;

/// A whole number with a comma between its thousands.
pub fn format_thousands(number: u64) -> String {
    let mut figures = number.to_string();
    let mut place = figures.len();
    while place > 3 {
        place -= 3;
        figures.insert(place, ',');
    }
    figures
}

/// The name of a lock service.
pub fn service_name(service: ServiceKind) -> &'static str {
    service_text(service).name
}

/// What the servers of a lock service run.
pub fn server_software_name(service: ServiceKind) -> &'static str {
    service_text(service).server_software
}

/// Why the storage cannot check something, if it cannot.
pub fn unsupported_reason(policy: StorageCheckKind, params: &Params) -> Option<&'static str> {
    let words = service_text(params.service);
    match policy {
        _ if params.supports_policy(policy) => None,
        StorageCheckKind::Fencing => words.no_token_reason,
        StorageCheckKind::LockValue => words.no_value_reason,
        StorageCheckKind::Transaction => Some("This lock is not in an SQL database."),
        StorageCheckKind::Unchecked
        | StorageCheckKind::Conditional
        | StorageCheckKind::IdempotencyKey => None,
    }
}

/// What happens in a scenario, in a few words.
pub fn scenario_name(scenario: Scenario) -> &'static str {
    match scenario {
        Scenario::Normal => "Nothing fails",
        Scenario::Pause => "A freezes",
        Scenario::CheckPause => "A looks at its lease, then freezes",
        Scenario::Overrun => "A works for too long",
        Scenario::Delay => "A’s write is delayed",
        Scenario::Crash => "A crashes",
        Scenario::Partition => "A is cut off from the lock",
        Scenario::ClockJump => "One server’s clock jumps",
        Scenario::Failover => "The lock server fails",
        Scenario::Outage => "The lock service is down",
        Scenario::Hang => "A hangs",
        Scenario::Stop => "A is shut down",
        Scenario::Revoke => "A’s lock is taken away",
        Scenario::SchedulerSkew => "B’s timer is late",
        Scenario::Custom => "Faults of your own",
    }
}

/// What the storage checks of a write, in a few words.
pub fn policy_name(policy: StorageCheckKind) -> &'static str {
    match policy {
        StorageCheckKind::Unchecked => "nothing",
        StorageCheckKind::Fencing => "fencing tokens",
        StorageCheckKind::Conditional => "versions",
        StorageCheckKind::LockValue => "lock values",
        StorageCheckKind::Transaction => "locks at commit",
        StorageCheckKind::IdempotencyKey => "idempotency keys",
    }
}

/// A stored value in quotation marks.
pub fn quoted_value(stored: Option<ClientId>) -> String {
    format!("“{}”", stored_value_name(stored))
}

/// A class of runs in a word. The style sheet has a sign for each.
pub fn class_name(class: OutcomeClass) -> &'static str {
    match class {
        OutcomeClass::Corrupted => "lost",
        OutcomeClass::AtRisk => "luck",
        OutcomeClass::Stuck => "stuck",
        OutcomeClass::Duplicated => "twice",
        OutcomeClass::Concurrent => "both",
        OutcomeClass::Interrupted => "halted",
        OutcomeClass::Incomplete => "unknown",
        OutcomeClass::Protected => "guarded",
        OutcomeClass::Safe => "fine",
    }
}

/// What a class of runs means, in words that follow a colon.
pub fn class_description(class: OutcomeClass) -> &'static str {
    match class {
        OutcomeClass::Corrupted => "data is lost",
        OutcomeClass::AtRisk => "only luck saves the data",
        OutcomeClass::Stuck => "somebody never gets to save",
        OutcomeClass::Duplicated => "an e-mail is sent twice",
        OutcomeClass::Concurrent => "two clients work at once",
        OutcomeClass::Interrupted => "the work is interrupted",
        OutcomeClass::Incomplete => "the run is cut short",
        OutcomeClass::Protected => "the check protects the data",
        OutcomeClass::Safe => "nothing is lost",
    }
}

/// A stored value, in a word or two.
pub fn stored_value_name(stored: Option<ClientId>) -> String {
    match stored {
        Some(client) => format!("from {client}"),
        None => "empty".into(),
    }
}

/// The name of whoever acts in a run.
pub fn actor_name(actor: Node, setup: &Setup) -> String {
    match actor {
        Node::Client(client) => client.to_string(),
        Node::Storage => receiver_name(setup.workload.kind()).into(),
        Node::Server(server) => server_name(server, setup),
    }
}

/// The name of a lock server: that of the service, where there is only one.
pub fn server_name(server: ServerId, setup: &Setup) -> String {
    let words = service_text(setup.service.kind());
    match setup.servers() {
        1 => words.name.into(),
        _ => format!("{} {}", words.server_prefix, server.number()),
    }
}

/// Who renews the lease of a holder, if that is left to the library.
pub fn renewal_description(run: &Resolved) -> &'static str {
    let params = run.params();
    let library_renews = run.setup().profile().library_renews;
    match (params.renew, params.scenario) {
        (RenewalChoice::On | RenewalChoice::Off | RenewalChoice::DuringWork, _) => "",
        (RenewalChoice::Auto, Scenario::Delay) if library_renews => {
            "Here renewals stop at the write. A client that renewed until its write is answered would keep the lock."
        }
        (RenewalChoice::Auto, _) => service_text(params.service).renewal,
    }
}

/// With a capital letter at its beginning.
pub fn capitalize(words: &str) -> String {
    let mut letters = words.chars();
    letters.next().map_or_else(String::new, |first| {
        [first.to_ascii_uppercase()].into_iter().chain(letters).collect()
    })
}

/// How much too early a lease can end by a clock that runs too fast until it has gained `by`, with
/// its unit.
pub fn format_early_expiry(lease: Duration, rate: Ppm, by: Duration) -> String {
    let early = rate.gain(lease).min(by);
    if early < Duration::from_millis(10) {
        format!("{} ms", early * 1_000)
    } else {
        format_exact(early)
    }
}

/// A length as sentences give it: milliseconds are exact enough.
pub fn round_to_millis(length: Duration) -> Duration {
    Duration::from_millis((length + Duration::from_micros(500)).as_millis())
}

/// An instant as sentences give it, as the time since the run began.
pub fn elapsed_rounded(at: Time) -> Duration {
    round_to_millis(at.since(Time::ZERO))
}

/// A length with its units, exact to the millisecond: "8.25 s", "10 min", "24 h 0.02 s".
pub fn format_exact(length: Duration) -> String {
    length
        .finite()
        .map_or("unlimited time".into(), |length| humanize_duration(round_to_millis(length)))
}

/// A length in which each number stays with its unit. A line can still break between two units.
pub fn nowrap_duration(length: &str) -> String {
    let words: Vec<&str> = length.split(' ').collect();
    words.chunks(2).map(|pair| pair.join("\u{a0}")).collect::<Vec<String>>().join(" ")
}

/// Puts a space at which no line breaks between each number and its unit, s or ms.
pub fn nowrap_units(text: &str) -> String {
    let mut kept = String::new();
    for (index, part) in text.split(' ').enumerate() {
        let figure = kept.ends_with(|last: char| last.is_ascii_digit());
        let unit = ["s", "ms"].iter().any(|unit| {
            let rest = part.strip_prefix(unit);
            rest.is_some_and(|rest| !rest.starts_with(|next: char| next.is_alphanumeric()))
        });
        match index {
            0 => {}
            _ if figure && unit => kept.push('\u{a0}'),
            _ => kept.push(' '),
        }
        kept += part;
    }
    kept
}

/// An instant with its units, as the time since the run began.
pub fn format_instant(at: Time) -> String {
    format_exact(at.since(Time::ZERO))
}

/// What clients do with the lock, as a heading.
pub fn workload_name(workload: WorkloadKind) -> &'static str {
    match workload {
        WorkloadKind::Update => "One update",
        WorkloadKind::Cron => "A scheduled job",
        WorkloadKind::Leader => "A leader",
    }
}

/// What gets the result of the work.
pub fn receiver_name(workload: WorkloadKind) -> &'static str {
    match workload {
        WorkloadKind::Update | WorkloadKind::Leader => "storage",
        WorkloadKind::Cron => "receiver",
    }
}

/// Several things in a row: "1", "1 and 2", "1, 2 and 3".
pub fn join_with_and(names: &[String]) -> String {
    match names {
        [most @ .., last] if !most.is_empty() => format!("{} and {last}", most.join(", ")),
        _ => names.concat(),
    }
}

/// Several clients in a row.
pub fn join_clients(clients: &[ClientId]) -> String {
    join_with_and(&clients.iter().map(ClientId::to_string).collect::<Vec<String>>())
}

/// What a storage checks, in a word.
pub fn policy_short_name(policy: StorageCheckKind) -> &'static str {
    match policy {
        StorageCheckKind::Unchecked => "no check",
        StorageCheckKind::Fencing => "token",
        StorageCheckKind::Conditional => "version",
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
    fn a_number_and_its_unit_stay_in_one_line() {
        let kept = nowrap_units("for 5 s, 4,948 ms after 3 steps of 2 s</p>");
        assert_eq!(kept, "for 5\u{a0}s, 4,948\u{a0}ms after 3 steps of 2\u{a0}s</p>");
    }

    #[test]
    fn a_list_is_joined_as_in_speech() {
        let names = ["1", "2", "3"].map(String::from);
        assert_eq!(join_with_and(&names[..0]), "");
        assert_eq!(join_with_and(&names[..1]), "1");
        assert_eq!(join_with_and(&names[..2]), "1 and 2");
        assert_eq!(join_with_and(&names), "1, 2 and 3");
    }

    #[test]
    fn a_time_is_rounded_to_the_nearest_millisecond() {
        let written = |micros| elapsed_rounded(Time::from_micros(micros)).to_string();
        assert_eq!(written(5_116_621), "5.117");
        assert_eq!(written(10_249_998), "10.25");
        assert_eq!(written(499), "0");
    }
}
