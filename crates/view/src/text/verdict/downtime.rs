//! Explains why downtime lasted as long as it did. Complete sentences start with a space, so that
//! they can be appended to a verdict.

use locksim_analysis::diagnosis::Cause;
use locksim_analysis::explanation::{Downtime, DowntimeCause};
use locksim_model::event::LockEndReason;
use locksim_model::protocol::{Protocol, RecordRules};
use locksim_model::{Fault, Setup};
use locksim_params::schema;

use super::causes::{begins_with_service, sentence_case};
use crate::text::faults::{Tense, fault_clause};
use crate::text::names::{capitalize, join_with_and, service_name};
use crate::text::phrases::format_duration;

/// Describes faults as the start of a sentence: "Client A crashed". Returns `None` if there are no
/// faults.
pub fn describe_faults<'a>(
    faults: impl IntoIterator<Item = &'a Fault>,
    setup: &Setup,
) -> Option<String> {
    let faults: Vec<&Fault> = faults.into_iter().collect();
    let mut clauses: Vec<String> =
        faults.iter().map(|it| fault_clause(it, setup, Tense::Past)).collect();
    clauses.dedup();
    Some(sentence_case(join_with_and(&clauses), begins_with_service(faults.first()?)))
}

/// Describes the faults and protocol delays that caused the downtime. Skips the causes in
/// `mentioned`, which the verdict has already given.
pub fn explain_downtime(downtime: &Downtime, setup: &Setup, mentioned: &[Cause]) -> String {
    let faults =
        describe_unmentioned_faults(downtime, setup, mentioned).map(|it| format!(" {it}."));
    faults.unwrap_or_default() + &describe_protocol_delays(downtime, setup, mentioned)
}

/// Describes the faults that caused the downtime, as the start of a sentence. Skips the faults in
/// `mentioned`, and returns `None` if none are left.
pub fn describe_unmentioned_faults(
    downtime: &Downtime,
    setup: &Setup,
    mentioned: &[Cause],
) -> Option<String> {
    describe_faults(
        downtime.faults.iter().filter(|it| !mentioned.contains(&Cause::Fault(**it))),
        setup,
    )
}

/// Describes the protocol delays that prolonged the downtime, such as lease expiration and polling.
pub fn describe_protocol_delays(downtime: &Downtime, setup: &Setup, mentioned: &[Cause]) -> String {
    let Downtime { holder, awaited_lock_end, ref causes, .. } = *downtime;
    let service = service_name(setup.service.kind());
    let subject = holder.map_or("The last holder".into(), |it| format!("Client {it}"));
    let name = holder.map_or("the last holder".into(), |it| it.to_string());
    let lease = format_duration(setup.granted_lease());
    let describe = |cause: &DowntimeCause| match cause {
        DowntimeCause::NoRelease
            if awaited_lock_end == Some(LockEndReason::Expired)
                && !causes.contains(&DowntimeCause::SessionGrace) =>
        {
            format!(
                " {subject} did not release the lock, so its {lease} lease had to expire first."
            )
        }
        DowntimeCause::NoRelease => format!(" {subject} did not release the lock."),
        DowntimeCause::MinimumHold if mentioned.contains(&Cause::Setting(&schema::HOLD)) => {
            String::new()
        }
        DowntimeCause::MinimumHold => {
            format!(
                " The lock has a minimum hold of {}.",
                format_duration(setup.workload.min_hold())
            )
        }
        DowntimeCause::SessionGrace => {
            format!(" {service} invalidates a session only after twice its {lease} TTL.")
        }
        DowntimeCause::Keepalive => {
            format!(
                " TCP keepalive took {} to detect the unresponsive host.",
                format_duration(setup.profile().keepalive())
            )
        }
        DowntimeCause::LockDelay => {
            format!(
                " The lock-delay kept the lock unavailable for {}.",
                format_duration(setup.profile().lock_delay())
            )
        }
        DowntimeCause::Polling => describe_polling(setup),
    };
    let mentions_lease = causes
        .iter()
        .any(|it| matches!(it, DowntimeCause::NoRelease | DowntimeCause::SessionGrace));
    let expiry = match awaited_lock_end {
        Some(LockEndReason::Expired) if !mentions_lease => {
            Some(format!(" {}’s {lease} lease had to expire first.", capitalize(&name)))
        }
        Some(LockEndReason::Revoked) => {
            Some(format!(" The lock was held by {name} until it was revoked."))
        }
        _ => None,
    };
    expiry.into_iter().chain(causes.iter().map(describe)).collect()
}

fn describe_polling(setup: &Setup) -> String {
    let (min, max) = match setup.profile().protocol {
        Protocol::Sessions(rules) => {
            (rules.lock_delay_retry_interval, rules.lock_delay_retry_interval)
        }
        Protocol::Keys(rules) => (rules.polling.retry_delay, rules.polling.retry_delay * 5 / 4),
        Protocol::Record(_) | Protocol::Connection(_) => {
            let interval = setup.renewal_interval();
            (interval, interval + RecordRules::max_jitter(interval))
        }
    };
    let range = if min == max { String::new() } else { format!(" to {}", format_duration(max)) };
    format!(" Waiters poll only every {}{range}.", format_duration(min))
}
