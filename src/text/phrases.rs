//! Words that the picture and the story share, such as rounded lengths of time.

use super::names::{clients, exact, list, receiver_name, service_name, unbroken};
use crate::analysis::Run;
use crate::link::schema::{LAG, PAUSE};
use crate::link::{FIRST_IN_MINUTES, JobOfA, Params, Renewal, Scenario};
use crate::sim::{
    ClientId, Duration, Extent, Fault, FaultKind, OutageForm, Policy, Setup, Target, WorkloadKind,
    Write,
};

/// A length with its unit: two decimals below ten seconds, one above.
pub fn seconds(length: Duration) -> String {
    let step = if length < Duration::from_secs(10) { 10 } else { 100 };
    rounded(length, step)
}

/// A measured length with its unit. It has fewer decimals than a length that was set.
pub fn about(length: Duration) -> String {
    rounded(length, if length < Duration::from_secs(1) { 10 } else { 100 })
}

/// A length to the nearest `step` of milliseconds. A long one has two units at the most.
fn rounded(length: Duration, step: u64) -> String {
    let step = match length {
        _ if length >= Duration::from_secs(3_600) => 60_000,
        _ if length >= FIRST_IN_MINUTES => 1_000,
        _ => step,
    };
    if !length.is_zero() && length.as_millis() < step / 2 {
        return format!("{}\u{a0}ms", length.as_millis().max(1));
    }
    let round = |it: Duration| Duration::from_millis((it.as_millis() + step / 2) / step * step);
    unbroken(&exact(length.finite().map_or(length, round)))
}

/// A small number as a word.
pub fn number(number: usize) -> String {
    let words = ["no", "one", "two", "three", "four", "five", "six", "seven"];
    words.get(number).map_or_else(|| number.to_string(), |word| (*word).into())
}

/// Whose something is: "A’s", "A’s and B’s".
pub fn owners(clients: &[ClientId]) -> String {
    list(&clients.iter().map(|client| format!("{client}’s")).collect::<Vec<String>>())
}

/// What a file has in it: "A’s line", "three lines".
pub fn lines(parts: &[ClientId]) -> String {
    match parts {
        [one] => format!("{one}’s line"),
        many => format!("{} lines", number(many.len())),
    }
}

/// That some clients are left without the lock, as a clause. The service may have granted it unnoticed.
pub fn never_get_the_lock(run: &Run, who: &[ClientId]) -> String {
    let what = if run.tries().any(|it| who.contains(&it.id) && it.got.is_some()) {
        "to use the lock again"
    } else if run.turns.iter().any(|turn| who.contains(&turn.client)) {
        "to use the lock"
    } else {
        "the lock"
    };
    format!("{} never {} {what}", clients(who), if who.len() > 1 { "get" } else { "gets" })
}

/// What the storage checks, in two words.
pub fn check(policy: Policy) -> &'static str {
    match policy {
        Policy::Any => "checks nothing",
        Policy::Fencing => "checks tokens",
        Policy::Conditional => "checks versions",
        Policy::Value => "checks values",
        Policy::Idempotent => "checks keys",
        Policy::Transaction => "checks locks",
    }
}

/// What a write carries that the storage can compare: a token, or the version that was read.
pub fn carried(write: &Write, setup: &Setup) -> String {
    match setup.check.policy() {
        Policy::Conditional => format!("v{}", write.base),
        Policy::Any | Policy::Value | Policy::Idempotent | Policy::Transaction => String::new(),
        Policy::Fencing => write.token.map(|token| token.to_string()).unwrap_or_default(),
    }
}

/// What happens, as a part of the sentence.
pub fn happens(scenario: Scenario, params: &Params) -> String {
    match scenario {
        Scenario::Normal => "nothing fails",
        Scenario::Pause => "A freezes",
        Scenario::CheckPause => "A looks at its lease, then freezes",
        Scenario::Overrun => "A works",
        Scenario::Delay => "A’s write is delayed",
        Scenario::Crash => "A crashes",
        Scenario::Partition => {
            return format!("A is cut off from {}", service_name(params.service));
        }
        Scenario::ClockJump => "a clock jumps ahead",
        Scenario::Failover => "the lock server fails",
        Scenario::Outage => {
            let does = match params.down {
                OutageForm::Hang => "is down",
                OutageForm::Refuse => "refuses requests",
                OutageForm::Forget => "restarts, and is down",
            };
            return format!("{} {does}", service_name(params.service));
        }
        Scenario::Hang => "A hangs",
        Scenario::Stop => "A is shut down",
        Scenario::Revoke => "A’s lock is taken away",
        Scenario::Late => "B’s timer is late",
        Scenario::Custom if (Params { scenario, ..*params }).is_pause_work() => "A works",
        Scenario::Custom => return own_faults(params),
    }
    .into()
}

fn own_faults(params: &Params) -> String {
    match params.faults.as_ref() {
        [
            Fault {
                kind: FaultKind::Pause,
                target: Target::Client(client),
                extent: Extent::For(length),
                ..
            },
        ] => {
            format!("{client} freezes for {}", seconds(*length))
        }
        [Fault { kind: FaultKind::Crash, target: Target::Client(client), .. }] => {
            format!("only {client} crashes")
        }
        [_] => "one fault happens".into(),
        many => format!("{} faults happen", number(many.len())),
    }
}

/// The faults of a custom run whose sentence begins with A's work. It follows the length.
pub fn besides_work(params: &Params) -> String {
    match params.faults.as_ref() {
        _ if params.scenario != Scenario::Custom || !params.is_pause_work() => String::new(),
        [] => String::new(),
        [
            Fault {
                kind: FaultKind::Pause,
                target: Target::Client(ClientId::A),
                extent: Extent::For(length),
                ..
            },
        ] => {
            format!(" and freezes for {}", seconds(*length))
        }
        _ => format!(" and {}", own_faults(params)),
    }
}

/// The same after "A has a lease of 5 s", in few words.
pub fn then(scenario: Scenario, params: &Params) -> String {
    let then = match scenario {
        Scenario::Normal => ", and does its work",
        Scenario::Pause => ", and freezes",
        Scenario::CheckPause => ". It looks at that, then freezes",
        Scenario::Overrun => ", and works",
        Scenario::Delay => ", but its write is delayed",
        Scenario::Crash => ", and crashes",
        Scenario::Partition => ", and is cut off",
        Scenario::ClockJump => ", but a clock jumps",
        Scenario::Failover => ", but the server fails",
        Scenario::Outage => ", but the service is down",
        Scenario::Hang => ", and hangs",
        Scenario::Stop => ", and is shut down",
        Scenario::Revoke => ", but its lock is taken away",
        Scenario::Late => ", and B’s timer is late",
        Scenario::Custom => return [", but ", &happens(scenario, params)].concat(),
    };
    then.into()
}

/// The word between what happens and its length, with spaces.
pub fn before_length(params: &Params) -> &'static str {
    if params.scenario == Scenario::Late { " by " } else { " for " }
}

/// How often something happens: "once", "twice", "three times".
pub fn times(count: usize) -> String {
    match count {
        1 => "once".into(),
        2 => "twice".into(),
        _ => format!("{} times", number(count)),
    }
}

/// What the clients do, unless it is one update. For a scheduled job, its period follows.
pub fn workload_clause(workload: WorkloadKind) -> Option<&'static str> {
    match workload {
        WorkloadKind::Update => None,
        WorkloadKind::Cron => Some("a job is due every "),
        WorkloadKind::Leader => Some("one client leads"),
    }
}

/// Whether what happens is a length of A’s that readers compare with the lease. Only then one
/// sentence has both: "A freezes for 8 s on a lease of 5 s".
pub fn is_on_lease(params: &Params) -> bool {
    let is_of_others = matches!(params.scenario, Scenario::Outage | Scenario::Late);
    params.profile().expires() && (PAUSE.matters)(params) && !is_of_others
}

/// The lease that the service grants, in brackets after a space, if it is not the one asked for.
pub fn granted(params: &Params) -> String {
    let (profile, service) = (params.profile(), service_name(params.service));
    match !profile.has_lease() || profile.granted_lease == params.lease {
        true => String::new(),
        false => format!(" ({service} makes it {})", seconds(profile.granted_lease)),
    }
}

/// What a scenario changes besides its fault, and what no control shows of A’s job. Each sentence
/// begins with a space.
pub fn implied(params: &Params) -> String {
    let (custom, setup) = (params.as_custom(), params.setup());
    let must_renew = params.renewal() == Renewal::Off && params.has_renewals();
    let job = match (custom.job, params.scenario == Scenario::Custom, must_renew) {
        (JobOfA::Renews, false, true) => " A works for as long, and tries to renew.",
        (JobOfA::Renews, false, false) => " A works for as long.",
        (JobOfA::Renews, true, true) => " A renews its lease.",
        (JobOfA::Checks, true, _) => " A looks at its lease before it writes.",
        (JobOfA::Renews | JobOfA::Checks | JobOfA::Works | JobOfA::Same, ..) => "",
    };
    let renewal = (custom.renew != params.renew).then(|| " Renewals stop at the write.".into());
    let lag = (custom.lag != params.lag && (LAG.matters)(params))
        .then(|| format!(" The replica is {} behind.", seconds(custom.lag)));
    let cuts = setup.faults.iter().filter(|it| matches!(it.target, Target::Connection(_, Some(_))));
    let (cuts, all) = (cuts.count(), usize::from(setup.servers()));
    let reach = (cuts > 0 && params.scenario != Scenario::Custom)
        .then(|| format!(" A reaches only {} of {} servers.", number(all - cuts), number(all)));
    [Some(job.into()), renewal, lag, reach].into_iter().flatten().collect::<Vec<String>>().concat()
}

/// A run in a few sentences, as they stand above its picture.
pub fn sentence(run: &Run) -> String {
    let params = &run.params;
    let (service, what) = (service_name(params.service), happens(params.scenario, params));
    let length = match (PAUSE.matters)(params) {
        true => {
            format!("{}{}{}", before_length(params), seconds(params.pause), besides_work(params))
        }
        false => String::new(),
    };
    let lease = match (params.profile().has_lease(), params.lease.finite().map(seconds)) {
        (false, _) => String::new(),
        (true, None) => ". The lock never expires".into(),
        (true, Some(lease)) if is_on_lease(params) => format!(" on a lease of {lease}"),
        (true, Some(lease)) => format!(". The lease is {lease}"),
    };
    let every = if params.workload.is_scheduled() { seconds(params.every) } else { String::new() };
    let workload =
        workload_clause(params.workload).map(|it| format!("{it}{every}, and ")).unwrap_or_default();
    format!(
        "With {service}, {workload}{what}{length}{lease}{}. The {} {}.{}",
        granted(params),
        receiver_name(params.workload),
        check(params.storage),
        implied(params)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_length_has_no_more_decimals_than_it_needs() {
        let said = |millis| seconds(Duration::from_millis(millis)).replace('\u{a0}', " ");
        assert_eq!(
            [said(8_000), said(5_250), said(4_948), said(49_730)],
            ["8 s", "5.25 s", "4.95 s", "49.7 s"]
        );
        assert_eq!(about(Duration::from_millis(5_116)), "5.1\u{a0}s");
    }
}
