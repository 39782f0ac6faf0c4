//! Words that the picture and the story share, such as rounded lengths of time.

use locksim_analysis::Run;
use locksim_model::{ClientId, Duration, Setup, StorageCheckKind, Write};
use locksim_params::MINUTES_THRESHOLD;

use super::names::{format_exact, join_clients, join_with_and, nowrap_duration};

/// A length with its unit: two decimals below ten seconds, one above.
pub fn format_duration(length: Duration) -> String {
    let step = if length < Duration::from_secs(10) { 10 } else { 100 };
    format_rounded(length, step)
}

/// A measured length with its unit. It has fewer decimals than a length that was set.
pub fn format_approx(length: Duration) -> String {
    format_rounded(length, if length < Duration::from_secs(1) { 10 } else { 100 })
}

/// A length to the nearest `step` of milliseconds. A long one has two units at the most.
fn format_rounded(length: Duration, step: u64) -> String {
    let step = match length {
        _ if length >= Duration::from_secs(3_600) => 60_000,
        _ if length >= MINUTES_THRESHOLD => 1_000,
        _ => step,
    };
    if !length.is_zero() && length.as_millis() < step / 2 {
        return format!("{}\u{a0}ms", length.as_millis().max(1));
    }
    let round = |it: Duration| Duration::from_millis((it.as_millis() + step / 2) / step * step);
    nowrap_duration(&format_exact(length.finite().map_or(length, round)))
}

/// A small number as a word.
pub fn spell_number(number: usize) -> String {
    let words = ["no", "one", "two", "three", "four", "five", "six", "seven"];
    words.get(number).map_or_else(|| number.to_string(), |word| (*word).into())
}

/// Whose something is: "A’s", "A’s and B’s".
pub fn join_possessives(clients: &[ClientId]) -> String {
    join_with_and(&clients.iter().map(|client| format!("{client}’s")).collect::<Vec<String>>())
}

/// What a file has in it: "A’s line", "three lines".
pub fn describe_lines(parts: &[ClientId]) -> String {
    match parts {
        [one] => format!("{one}’s line"),
        many => format!("{} lines", spell_number(many.len())),
    }
}

/// That some clients are left without the lock, as a clause. The service may have granted it unnoticed.
pub fn never_acquires_clause(run: &Run, who: &[ClientId]) -> String {
    let what = if run.attempts().any(|it| who.contains(&it.id) && it.acquired_at.is_some()) {
        "to use the lock again"
    } else if run.tenures.iter().any(|turn| who.contains(&turn.client)) {
        "to use the lock"
    } else {
        "the lock"
    };
    format!("{} never {} {what}", join_clients(who), if who.len() > 1 { "get" } else { "gets" })
}

/// What the storage checks, in two words.
pub fn policy_clause(policy: StorageCheckKind) -> &'static str {
    match policy {
        StorageCheckKind::Unchecked => "checks nothing",
        StorageCheckKind::Fencing => "checks tokens",
        StorageCheckKind::Conditional => "checks versions",
        StorageCheckKind::LockValue => "checks values",
        StorageCheckKind::IdempotencyKey => "checks keys",
        StorageCheckKind::Transaction => "checks locks",
    }
}

/// What a write carries that the storage can compare: a token, or the version that was read.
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

/// How often something happens: "once", "twice", "three times".
pub fn format_times(count: usize) -> String {
    match count {
        1 => "once".into(),
        2 => "twice".into(),
        _ => format!("{} times", spell_number(count)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_length_has_no_more_decimals_than_it_needs() {
        let said = |millis| format_duration(Duration::from_millis(millis)).replace('\u{a0}', " ");
        assert_eq!(
            [said(8_000), said(5_250), said(4_948), said(49_730)],
            ["8 s", "5.25 s", "4.95 s", "49.7 s"]
        );
        assert_eq!(format_approx(Duration::from_millis(5_116)), "5.1\u{a0}s");
    }
}
