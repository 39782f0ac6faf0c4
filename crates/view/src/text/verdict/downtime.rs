//! Why nobody worked for so long. Each sentence begins with a space.

use locksim_analysis::diagnosis::Cause;
use locksim_analysis::explanation::{Downtime, DowntimeCause};
use locksim_model::{Fault, LockEndReason, Protocol, RecordRules, Setup};
use locksim_params::schema;

use super::causes::{begins_with_service, sentence_case};
use crate::text::faults::{Tense, fault_clause};
use crate::text::names::{join_with_and, service_name};
use crate::text::phrases::format_duration;

/// Some faults as the beginning of a sentence. `None` if there are none.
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

/// The faults and the rules that made it so long, apart from causes that are `told` already.
pub fn explain_downtime(downtime: &Downtime, setup: &Setup, told: &[Cause]) -> String {
    let faults = describe_unmentioned_faults(downtime, setup, told).map(|it| format!(" {it}."));
    faults.unwrap_or_default() + &describe_protocol_delays(downtime, setup, told)
}

/// Only the faults, as the beginning of a sentence.
pub fn describe_unmentioned_faults(
    downtime: &Downtime,
    setup: &Setup,
    told: &[Cause],
) -> Option<String> {
    describe_faults(downtime.faults.iter().filter(|it| !told.contains(&Cause::Fault(**it))), setup)
}

/// The same without the faults.
pub fn describe_protocol_delays(downtime: &Downtime, setup: &Setup, told: &[Cause]) -> String {
    let Downtime { holder, awaited_lock_end, ref causes, .. } = *downtime;
    let service = service_name(setup.service.kind());
    let who = holder.map_or("The last holder".into(), |it| it.to_string());
    let lease = format_duration(setup.granted_lease());
    let say = |holdup: &DowntimeCause| match holdup {
        DowntimeCause::NoRelease
            if awaited_lock_end == Some(LockEndReason::Expired)
                && !causes.contains(&DowntimeCause::SessionGrace) =>
        {
            format!(" {who} did not release the lock, so its lease of {lease} had to run out.")
        }
        DowntimeCause::NoRelease => format!(" {who} did not release the lock."),
        DowntimeCause::MinimumHold if told.contains(&Cause::Setting(&schema::HOLD)) => {
            String::new()
        }
        DowntimeCause::MinimumHold => {
            format!(
                " The lock has a minimum hold of {}.",
                format_duration(setup.workload.min_hold())
            )
        }
        DowntimeCause::SessionGrace => {
            format!(" {service} ends a session only after twice its TTL of {lease}.")
        }
        DowntimeCause::Keepalive => {
            format!(
                " Only TCP keepalive noticed the silent host, after {}.",
                format_duration(setup.profile().keepalive())
            )
        }
        DowntimeCause::LockDelay => {
            format!(
                " The lock-delay held the lock back for {}.",
                format_duration(setup.profile().lock_delay())
            )
        }
        DowntimeCause::Polling => describe_polling(setup),
    };
    let names_lease = causes
        .iter()
        .any(|it| matches!(it, DowntimeCause::NoRelease | DowntimeCause::SessionGrace));
    let expiry = match awaited_lock_end {
        Some(LockEndReason::Expired) if !names_lease => {
            Some(format!(" {who}’s lease of {lease} had to run out."))
        }
        Some(LockEndReason::Revoked) => {
            Some(format!(" The lock stayed with {who} until somebody took it away."))
        }
        _ => None,
    };
    expiry.into_iter().chain(causes.iter().map(say)).collect()
}

fn describe_polling(setup: &Setup) -> String {
    let (least, most) = match setup.profile().protocol {
        Protocol::Sessions(rules) => {
            (rules.lock_delay_retry_interval, rules.lock_delay_retry_interval)
        }
        Protocol::Keys(rules) => (rules.polling.retry_delay, rules.polling.retry_delay * 5 / 4),
        Protocol::Record(_) | Protocol::Connection(_) => {
            let interval = setup.renewal_interval();
            (interval, interval + RecordRules::max_jitter(interval))
        }
    };
    let range =
        if least == most { String::new() } else { format!(" to {}", format_duration(most)) };
    format!(" A waiter asks only every {}{range}.", format_duration(least))
}
