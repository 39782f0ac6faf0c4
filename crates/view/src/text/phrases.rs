//! Formatting helpers and phrases that diagram labels, captions and verdicts share.

use locksim_analysis::Run;
use locksim_analysis::run::Overlap;
use locksim_model::event::{RejectReason, Token, Write};
use locksim_model::{ClientId, Duration, Setup, StorageCheckKind, Time};
use locksim_params::MINUTES_THRESHOLD;

use super::names::{format_thousands, join_clients, join_with_and, nowrap_duration, service_name};
use super::precision::format_exact;

/// Formats a duration with up to two decimals below 10 s ("4.95 s") and one above ("49.7 s").
pub fn format_duration(duration: Duration) -> String {
    let step_millis = if duration < Duration::from_secs(10) { 10 } else { 100 };
    format_rounded(duration, step_millis)
}

/// Formats an approximate duration, such as "5.1 s". Use it for measured times, and use
/// [`format_duration`] for settings.
pub fn format_approx(duration: Duration) -> String {
    format_rounded(duration, if duration < Duration::from_secs(1) { 10 } else { 100 })
}

/// The precision with which a threshold is displayed.
const THRESHOLD_STEP: Duration = Duration::from_millis(100);

/// Rounds a threshold down to 0.1 s. A shorter one stays exact, because zero would mean "always".
pub fn threshold_below(duration: Duration) -> Duration {
    match duration.as_micros() / THRESHOLD_STEP.as_micros() {
        0 => duration,
        steps => THRESHOLD_STEP * steps,
    }
}

/// Rounds a threshold up to 0.1 s.
pub fn threshold_above(duration: Duration) -> Duration {
    duration.round_up(THRESHOLD_STEP)
}

/// Rounds a duration to the nearest `step_millis` and formats it. Long durations are rounded more
/// coarsely, so that they need at most two units, as in "1 h 5 min".
fn format_rounded(duration: Duration, step_millis: u64) -> String {
    let step_millis = match duration {
        _ if duration >= Duration::from_secs(3_600) => 60_000,
        _ if duration >= MINUTES_THRESHOLD => 1_000,
        _ => step_millis,
    };
    if !duration.is_zero() && duration.as_millis() < step_millis / 2 {
        return format!("{}\u{a0}ms", duration.as_millis().max(1));
    }
    let step = Duration::from_millis(step_millis);
    let round = |finite: Duration| step * finite.div_round(step);
    nowrap_duration(&format_exact(duration.finite().map_or(duration, round)))
}

/// Spells out a number up to seven, with "no" for zero. Larger numbers are returned as digits.
pub fn spell_number(number: usize) -> String {
    let words = ["no", "one", "two", "three", "four", "five", "six", "seven"];
    words.get(number).map_or_else(|| number.to_string(), |word| (*word).into())
}

/// Spells out a count like [`spell_number`], and separates the thousands of a large one.
pub fn spell_count(count: u32) -> String {
    if count < 1_000 { spell_number(count as usize) } else { format_thousands(count.into()) }
}

/// Joins client names as possessives: "A’s", "A’s and B’s".
pub fn join_possessives(clients: &[ClientId]) -> String {
    join_with_and(&clients.iter().map(|client| format!("{client}’s")).collect::<Vec<String>>())
}

/// Describes the contents of the shared file, to which each client adds a line of text: "A’s line",
/// "three lines". `authors` has one entry per line.
pub fn describe_lines(authors: &[ClientId]) -> String {
    match authors {
        [one] => format!("{one}’s line"),
        many => format!("{} lines", spell_number(many.len())),
    }
}

/// Returns "Client A never acquires the lock". The verb is "regains" if `clients` held the
/// lock earlier, or "uses" if the service granted it without the client knowing.
pub fn never_acquires_clause(run: &Run, clients: &[ClientId]) -> String {
    let has_held_lock = |client: &ClientId| {
        run.attempts().any(|attempt| attempt.id == *client && attempt.acquired_at.is_some())
    };
    if clients.iter().any(has_held_lock) && !clients.iter().all(has_held_lock) {
        return format!("Clients {} wait for the lock forever", join_clients(clients));
    }

    let verb = if clients.iter().any(has_held_lock) {
        "regain"
    } else if run.tenures.iter().any(|tenure| clients.contains(&tenure.client)) {
        "use"
    } else {
        "acquire"
    };
    let (noun, ending) = if clients.len() > 1 { ("Clients", "") } else { ("Client", "s") };
    format!("{noun} {} never {verb}{ending} the lock", join_clients(clients))
}

/// Returns a two-word description of what storage checks, such as "checks tokens".
pub fn storage_check_clause(policy: StorageCheckKind) -> &'static str {
    match policy {
        StorageCheckKind::Unchecked => "checks nothing",
        StorageCheckKind::Fencing => "checks tokens",
        StorageCheckKind::Conditional => "uses compare-and-set",
        StorageCheckKind::LockValue => "checks values",
        StorageCheckKind::IdempotencyKey => "checks keys",
        StorageCheckKind::Transaction => "checks locks",
    }
}

/// Formats the fencing token ("33") or version ("v2") that storage checks on a write. Returns an
/// empty string if storage checks neither.
pub fn token_or_version(write: &Write, setup: &Setup) -> String {
    match setup.check.kind() {
        StorageCheckKind::Conditional => format!("v{}", write.base_version),
        StorageCheckKind::Unchecked
        | StorageCheckKind::LockValue
        | StorageCheckKind::IdempotencyKey
        | StorageCheckKind::Transaction => String::new(),
        StorageCheckKind::Fencing => write.token.map(|token| token.to_string()).unwrap_or_default(),
    }
}

/// Returns " with a higher token (34)", for a client that acquires the lock after another one.
pub fn next_token_suffix(token: Token, is_reused: bool) -> String {
    format!(" with a {} token ({token})", if is_reused { "reused" } else { "higher" })
}

/// Returns the sentence that says why storage rejects a write, or the receiver drops an email.
pub fn describe_rejection(write: &Write, reason: RejectReason, setup: &Setup) -> String {
    let client = write.client;
    match (reason, write.token) {
        (RejectReason::Duplicate, _) => {
            format!("The receiver has already seen this key, so it drops {client}’s email.")
        }
        (RejectReason::StaleToken { highest }, _) if write.period.is_some() => format!(
            "The receiver has seen a later holder’s token ({highest}), so it drops {client}’s email."
        ),
        _ if write.period.is_some() => {
            format!("{client}’s token is stale, so the receiver drops its email.")
        }
        (RejectReason::StaleToken { highest }, Some(token)) => {
            format!(
                "Storage rejects {client}’s token {token} because it has already seen {highest}."
            )
        }
        (RejectReason::StaleToken { .. }, None) => {
            format!("Storage rejects {client}’s write because it carries no token.")
        }
        (RejectReason::VersionMismatch { .. }, _) => {
            format!(
                "Storage rejects {client}’s write because the file has changed since {client} read it."
            )
        }
        (RejectReason::LockValueMismatch { .. }, _) => {
            format!(
                "Storage rejects {client}’s write because it has since seen another lock value."
            )
        }
        (RejectReason::InvalidSequencer, _) => format!(
            "{} reports that {client} has lost the lock, so storage rejects the write.",
            service_name(setup.service.kind())
        ),
        (RejectReason::TransactionAborted, _) => {
            format!("The database checks the lock at commit, so it rejects {client}’s write.")
        }
    }
}

/// Formats a number of occurrences: "once", "twice", "three times".
pub fn format_times(count: usize) -> String {
    match count {
        1 => "once".into(),
        2 => "twice".into(),
        _ => format!("{} times", spell_number(count)),
    }
}

/// Joins clauses with "and". Equal neighbors are merged, as in "A pauses for 8 s twice".
pub(crate) fn join_clauses(clauses: &[String]) -> String {
    let merge = |group: &[String]| match group.len() {
        1 => group[0].clone(),
        count => format!("{} {}", group[0], format_times(count)),
    };
    join_with_and(&clauses.chunk_by(String::eq).map(merge).collect::<Vec<String>>())
}

/// Returns the words before the duration of an overlap that ends only because the simulation stops at `end`.
pub(super) fn overlap_bound(overlap: &Overlap, setup: &Setup, end: Time) -> &'static str {
    if setup.has_unaware_leaders() && end <= overlap.span.to { "at least " } else { "" }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_omit_unneeded_decimals() {
        let formatted =
            |millis| format_duration(Duration::from_millis(millis)).replace('\u{a0}', " ");
        assert_eq!(
            [formatted(8_000), formatted(5_250), formatted(4_948), formatted(49_730)],
            ["8 s", "5.25 s", "4.95 s", "49.7 s"]
        );
        assert_eq!(format_approx(Duration::from_millis(5_116)), "5.1\u{a0}s");
    }
}
