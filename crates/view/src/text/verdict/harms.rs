//! Title and reason for each harm. A sentence that follows the causes begins with a space.

use locksim_analysis::Run;
use locksim_analysis::explanation::{
    Case, Culprit, Evidence, FreeLock, Luck, Overwrite, Price, Stranded,
};
use locksim_analysis::run::{ClientAttempt, Turn};
use locksim_model::{Ended, OutcomeClass, Policy, Setup, WorkloadKind};

use super::causes::{careless_renewal, opening};
use super::data_of;
use crate::text::facts::property_clause;
use crate::text::names::{capital, clients, service_name};
use crate::text::phrases::{about, never_get_the_lock, number, seconds, times};

/// What happened, without a full stop.
pub fn title(run: &Run, Case { finding, evidence, .. }: &Case) -> String {
    let (victims, workload, outcome) = (&finding.victims, run.workload(), &run.trace.outcome);
    let who = clients(victims);
    match *evidence {
        Evidence::Loss { ref gone, .. } => format!("{} is lost", data_of(gone)),
        Evidence::WorkOverlap(ref overlap) => {
            let did = if workload.is_scheduled() { "ran the job" } else { "led" };
            format!(
                "{} {did} at once for {}",
                clients(&overlap.clients),
                about(overlap.span.length())
            )
        }
        Evidence::LeaseOverlap => format!("{who} had the lock at once"),
        Evidence::LateWrite(_) if workload.is_scheduled() => {
            format!("{who} sent an e-mail without the lock")
        }
        Evidence::LateWrite(_)
            if outcome.class() == OutcomeClass::AtRisk && outcome.lease_overlap.is_zero() =>
        {
            "Nothing is lost, by luck".into()
        }
        Evidence::LateWrite(_) => format!("{who} wrote late"),
        Evidence::Duplicate { times: count, .. } => format!("The e-mail is sent {}", times(count)),

        Evidence::Missed { blocker: Some(turn), is_blocker_done: true, .. } => {
            format!("No other job starts for {}", about(turn.span.length()))
        }
        Evidence::Missed { row, .. } => {
            format!(
                "The job did not run for {}",
                seconds(run.setup().workload.period().unwrap_or_default() * row as u64)
            )
        }
        Evidence::Stepdown { were_healthy: false, .. } => {
            format!("{who} gave up before the lock was lost")
        }
        Evidence::Stepdown { .. } => {
            format!(
                "{who} gave up, though {} healthy",
                if victims.len() > 1 { "they were" } else { "it was" }
            )
        }
        Evidence::Stuck(_) => match workload {
            WorkloadKind::Cron => "The job never runs again".into(),
            WorkloadKind::Leader => "No leader works any more".into(),
            WorkloadKind::Update if victims.is_empty() => "Nothing is saved".into(),
            WorkloadKind::Update => never_get_the_lock(run, victims),
        },
        Evidence::None => capital(property_clause(finding.harm)),
    }
}

/// The causes, and how they led to the harm.
pub fn reason(run: &Run, case: &Case) -> String {
    let service = service_name(run.setup().service.kind());
    let is_of_client =
        |it: &Culprit| !matches!(it, Culprit::Fault(fault, _) if fault.target.client().is_none());
    let lease = match (case.outlasts_lease, seconds(run.setup().granted_lease())) {
        (true, lease) if case.blame.struck.iter().all(is_of_client) => {
            format!(" on a lease of {lease}")
        }
        (true, lease) => format!(". The lease was {lease}"),
        (false, _) => String::new(),
    };
    let how = match case.evidence {
        Evidence::Loss { ref restored, overwrite, .. } => {
            let how = passed_check(run) + &overwrite.map(|it| loss(run, it)).unwrap_or_default();
            match restored.as_slice() {
                [] => how,
                back => format!(
                    "{how} {} was overwritten too, but came back with a later write.",
                    data_of(back)
                ),
            }
        }
        Evidence::WorkOverlap(_) if run.workload().is_scheduled() => String::new(),
        Evidence::LeaseOverlap | Evidence::WorkOverlap(_) => " Nothing was lost this time.".into(),
        Evidence::LateWrite(_) if run.workload().is_scheduled() => {
            " Nobody else sent it this time.".into()
        }
        Evidence::LateWrite(luck) => {
            let luck = match luck {
                Luck::HeldBack => format!("{service} had let nobody else in"),
                Luck::NewestData => "on the newest data".into(),
            };
            format!(" {} wrote late, but {luck}.", clients(&case.finding.victims))
        }
        Evidence::Duplicate { free_lock, .. } => {
            free_lock.map(|it| duplicate(it, run.setup())).unwrap_or_default()
        }
        Evidence::Missed { blocker, row, is_blocker_done, recurs, .. } => {
            missed(run, blocker.filter(|_| !is_blocker_done), row, recurs)
        }
        Evidence::Stuck(why) => match run.trace.outcome.dropped.first() {
            Some(client) => match run.setup().profile().max_attempts() {
                Some(tries) => {
                    format!(" {client} stopped waiting after {}.", count_tries(tries))
                }
                None => format!(" {client} lost its place in the queue."),
            },
            None => why.map(stranded).unwrap_or_default(),
        },
        Evidence::Stepdown { .. } | Evidence::None => String::new(),
    };
    format!("{}{lease}.{how}", opening(&case.blame, &run.resolved))
}

/// What a leader achieved by giving up. Empty for any other harm.
pub fn price(case: &Case) -> &'static str {
    let Evidence::Stepdown { price, .. } = case.evidence else { return "" };
    match price {
        Price::Needless => {
            " Holding on would have been safe this time, but a leader cannot know that."
        }
        Price::InVain => "",
        Price::TooLate => " It stopped only after its lease was over, too late to be safe.",
        Price::Safety => " Giving up is the price of safety.",
    }
}

/// Why the lock never becomes free.
pub fn stranded(stranded: Stranded) -> String {
    match stranded {
        Stranded::InPool => " The lock stays until the pool closes its connection.".into(),
        Stranded::Leaked(client) => {
            format!(" {client}’s library keeps the lock for as long as {client} lives.")
        }
        Stranded::NoExpiry(client) => format!(" {client}’s lock never expires."),
        Stranded::Renewed(client) => format!(" {client}’s library keeps renewing the lease."),
    }
}

/// That a client which wrote without the lock had checked its lease, if one had.
fn passed_check(run: &Run) -> String {
    let is_late =
        |it: &&ClientAttempt| it.lost.zip(it.sent).is_some_and(|(lost, sent)| sent > lost);
    let client = run.tries().filter(is_late).find(|it| !it.checks.is_empty());
    client
        .map(|it| format!(" {} had checked its lease, and found it good.", it.id))
        .unwrap_or_default()
}

fn loss(run: &Run, overwrite: Overwrite) -> String {
    match overwrite {
        Overwrite::Tokens { replaced: (victim, old), replacing: (writer, new) } if old == new => {
            format!(" {victim} and {writer} got the same token, {new}.")
        }
        Overwrite::Tokens { replaced: (victim, old), replacing: (writer, new) } => format!(
            " {writer} read before {victim} saved. The storage had not seen {new} yet, so it took {old}."
        ),
        Overwrite::Overtime(client, length) => format!(
            " {client} led for {} more after it woke: its library tries until its deadline.",
            about(length)
        ),
        Overwrite::OldCopy { writer, replaced, renewal } => {
            let how = match run.lease_overlap {
                Some(_) => String::new(),
                None if replaced == writer => format!(" {writer} saved an old copy."),
                None => format!(" {writer} had read the file before {replaced} saved."),
            };
            let renewal = renewal.map(|it| format!(" {}.", careless_renewal(it)));
            how + &majority(run).or(renewal).unwrap_or_default()
        }
    }
}

/// How many of several servers the first holder had, or how many are enough.
fn majority(run: &Run) -> Option<String> {
    let all = run.servers()?;
    Some(match run.turns.first().filter(|turn| turn.servers < all) {
        Some(turn) => format!(
            " {} had only {} of {} servers.",
            turn.client,
            number(turn.servers),
            number(all)
        ),
        None => format!(
            " Redlock is {} Redis servers; {} are enough for the lock.",
            number(all),
            number(run.setup().profile().majority().into())
        ),
    })
}

fn duplicate(
    FreeLock { turn, is_misjudged, was_working, second }: FreeLock,
    setup: &Setup,
) -> String {
    let (id, length) = (turn.client, about(turn.span.length()));
    let how = match turn.why {
        Some(Ended::Shared) => return format!(" {second} got it on the same connection."),
        Some(Ended::Released) => format!("{id} released the lock after {length}"),
        _ if is_misjudged => format!("{id}’s lock only looked expired"),
        Some(Ended::Expired) if was_working => format!("{id}’s lease ended before {id} was done"),
        _ => format!("{id}’s lock ended after {length}"),
    };
    let tokens =
        if setup.check.policy() == Policy::Fencing { " Both tokens were valid." } else { "" };
    format!(" {how}, and {second} found it free.{tokens}")
}

fn missed(run: &Run, blocker: Option<Turn>, row: usize, recurs: bool) -> String {
    let blocker = blocker
        .map(|turn| format!(" {}’s lock stayed for {}.", turn.client, about(turn.span.length())));

    let count = match row {
        1 => "One job was".into(),
        many => format!("{} jobs in a row were", capital(&number(many))),
    };
    let again = match run.trace.outcome.missed as usize > row {
        _ if recurs => ". Jobs are missed again and again",
        true => ", and others too",
        false => "",
    };
    format!("{} {count} missed{again}.", blocker.unwrap_or_default())
}

fn count_tries(tries: u32) -> String {
    if tries == 1 { "one try".into() } else { format!("{tries} tries") }
}
