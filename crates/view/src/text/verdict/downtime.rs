//! Why nobody worked for so long. Each sentence begins with a space.

use locksim_analysis::diagnosis::Cause;
use locksim_analysis::explanation::{Downtime, Holdup};
use locksim_model::{Ended, Fault, Protocol, RecordRules, Setup};
use locksim_params::schema;

use super::causes::{begins_with_service, sentence_case};
use crate::text::faults::{Tense, fault_clause};
use crate::text::names::{list, service_name};
use crate::text::phrases::seconds;

/// Some faults as the beginning of a sentence. `None` if there are none.
pub fn faults<'a>(faults: impl IntoIterator<Item = &'a Fault>, setup: &Setup) -> Option<String> {
    let faults: Vec<&Fault> = faults.into_iter().collect();
    let mut clauses: Vec<String> =
        faults.iter().map(|it| fault_clause(it, setup, Tense::Past)).collect();
    clauses.dedup();
    Some(sentence_case(list(&clauses), begins_with_service(faults.first()?)))
}

/// The faults and the rules that made it so long, apart from causes that are `told` already.
pub fn reasons(downtime: &Downtime, setup: &Setup, told: &[Cause]) -> String {
    let faults = untold_faults(downtime, setup, told).map(|it| format!(" {it}."));
    faults.unwrap_or_default() + &rules(downtime, setup, told)
}

/// Only the faults, as the beginning of a sentence.
pub fn untold_faults(downtime: &Downtime, setup: &Setup, told: &[Cause]) -> Option<String> {
    faults(downtime.faults.iter().filter(|it| !told.contains(&Cause::Fault(**it))), setup)
}

/// The same without the faults.
pub fn rules(downtime: &Downtime, setup: &Setup, told: &[Cause]) -> String {
    let Downtime { holder, awaited, ref holdups, .. } = *downtime;
    let service = service_name(setup.service.kind());
    let who = holder.map_or("The last holder".into(), |it| it.to_string());
    let lease = seconds(setup.granted_lease());
    let say = |holdup: &Holdup| match holdup {
        Holdup::NoRelease
            if awaited == Some(Ended::Expired) && !holdups.contains(&Holdup::Grace) =>
        {
            format!(" {who} did not release the lock, so its lease of {lease} had to run out.")
        }
        Holdup::NoRelease => format!(" {who} did not release the lock."),
        Holdup::Hold if told.contains(&Cause::Setting(&schema::HOLD)) => String::new(),
        Holdup::Hold => {
            format!(" The lock has a minimum hold of {}.", seconds(setup.workload.hold()))
        }
        Holdup::Grace => format!(" {service} ends a session only after twice its TTL of {lease}."),
        Holdup::Keepalive => {
            format!(
                " Only TCP keepalive noticed the silent host, after {}.",
                seconds(setup.profile().keepalive())
            )
        }
        Holdup::LockDelay => {
            format!(
                " The lock-delay held the lock back for {}.",
                seconds(setup.profile().lock_delay())
            )
        }
        Holdup::Polling => polling(setup),
    };
    let names_lease = holdups.iter().any(|it| matches!(it, Holdup::NoRelease | Holdup::Grace));
    let expiry = match awaited {
        Some(Ended::Expired) if !names_lease => {
            Some(format!(" {who}’s lease of {lease} had to run out."))
        }
        Some(Ended::Revoked) => {
            Some(format!(" The lock stayed with {who} until somebody took it away."))
        }
        _ => None,
    };
    expiry.into_iter().chain(holdups.iter().map(say)).collect()
}

fn polling(setup: &Setup) -> String {
    let (least, most) = match setup.profile().protocol {
        Protocol::Sessions(rules) => (rules.delay_retry, rules.delay_retry),
        Protocol::Keys(rules) => (rules.polling.retry, rules.polling.retry * 5 / 4),
        Protocol::Record(_) | Protocol::Connection(_) => {
            let interval = setup.renewal_interval();
            (interval, interval + RecordRules::jitter(interval))
        }
    };
    let range = if least == most { String::new() } else { format!(" to {}", seconds(most)) };
    format!(" A waiter asks only every {}{range}.", seconds(least))
}
