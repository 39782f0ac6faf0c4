//! The diagnosis of a run in words.

mod causes;
mod harmless;
mod progress;

use super::phrases::{about, never_get_the_lock, number, owners, seconds, times};
use super::run::Run;
use super::words::{capital, clients, property_clause, service_name};
use crate::diagnosis::{Cause, Diagnosis, Finding, diagnose};
use crate::link::schema;
use crate::sim::{ClientId, Ending, OutcomeClass, Policy, Property, Time, WorkloadKind};
use causes::{careless_renewal, clauses, is_worth_naming, takes_time};

/// The end of a run in a few sentences.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Verdict {
    /// What became of the data.
    pub title: String,
    /// Why. It names every cause.
    pub reason: String,
    /// The causes as a link writes them.
    pub causes: Vec<String>,
    /// Whether real harm was done: lost data, a duplicate, or work that did not get done.
    pub is_bad: bool,
}

/// Diagnoses a run, and puts that into words.
pub fn verdict(run: &Run) -> Verdict {
    let diagnosis = diagnose(&run.params, &run.trace);
    let Diagnosis { class, findings } = &diagnosis;
    let main = match class {
        OutcomeClass::Corrupted | OutcomeClass::Duplicated | OutcomeClass::AtRisk => {
            findings.first()
        }
        OutcomeClass::Stuck => findings.iter().find(|it| it.harm == Property::Stuck),
        OutcomeClass::Interrupted => findings.last(),
        OutcomeClass::Incomplete | OutcomeClass::Protected | OutcomeClass::Safe => None,
    };
    let (title, mut reason) = match main {
        Some(finding) => (title(run, finding), reason(run, finding)),
        None if *class == OutcomeClass::Incomplete => {
            ("The end is not known.".into(), "Nothing is lost so far.".into())
        }
        None if run.workload() == WorkloadKind::Cron => progress::jobs_done(run),
        None if run.workload() == WorkloadKind::Leader => progress::led(run),
        None if *class == OutcomeClass::Protected || !run.refused.is_empty() => {
            harmless::protected(run)
        }
        None => harmless::safe(run),
    };
    let mut conditions = main.map(|main| main.conditions.clone()).unwrap_or_default();
    conditions.retain(|it| is_worth_naming(run, it) && !diagnosis.causes().contains(it));
    if !conditions.is_empty() {
        reason += &format!(" Also, {}.", clauses(run, &conditions));
    }
    if main.is_some_and(|main| main.harm == Property::Stepdown) {
        reason += progress::price(run);
    }
    for other in findings.iter().filter(|finding| Some(*finding) != main) {
        if main.is_none_or(|main| main.causes != other.causes) {
            let what = self::title(run, other);
            reason += &format!(" {}: {}.", what.trim_end_matches('.'), clauses(run, &other.causes));
            if run.setup().profile().is_pooled()
                && run.trace.outcome.missed > 0
                && Some(other) == findings.last()
            {
                reason.extend(progress::stranded(run));
            }
        } else if other.harm != Property::LateWrite {
            reason += &format!(" {}", self::title(run, other));
        }
    }
    if run.trace.outcome.ending == Ending::CutShort {
        reason +=
            &format!(" The run is cut short after {}.", seconds(run.trace.end.since(Time::ZERO)));
    }
    let causes = diagnosis.causes().iter().map(|cause| cause.print(&run.params)).collect();
    Verdict { title, reason, causes, is_bad: class.is_harmful() }
}

/// Of two clients whose leases overlap, the one that was dead before the other had the lock.
fn dead_before_overlap(run: &Run, victims: &[ClientId]) -> Option<ClientId> {
    let &[one, other] = victims else { return None };
    let is_dead_first = |&(dead, next): &(ClientId, ClientId)| {
        run.client(dead)
            .crashed
            .zip(run.client(next).got)
            .is_some_and(|(crashed, got)| crashed < got)
    };
    [(one, other), (other, one)].into_iter().find(is_dead_first).map(|(dead, _)| dead)
}

fn title(run: &Run, Finding { harm, victims, .. }: &Finding) -> String {
    let who = clients(victims);
    match harm {
        Property::LostUpdate => format!("{} is lost.", data_of(&gone_and_restored(run, victims).0)),
        Property::LeaseOverlap if let Some(dead) = dead_before_overlap(run, victims) => {
            format!("The lock passed on early, but {dead} had crashed.")
        }
        Property::LeaseOverlap => format!("{who} had the lock at once."),
        Property::LateWrite if run.workload() == WorkloadKind::Cron => {
            format!("{who} sent an e-mail without the lock.")
        }
        Property::LateWrite if run.trace.outcome.lease_overlap.is_zero() => {
            "Nothing is lost, by luck.".into()
        }
        Property::LateWrite => format!("{who} wrote late."),
        Property::Duplicate => format!(
            "The e-mail is sent {}.",
            times(run.jobs.iter().map(|job| job.sent).max().unwrap_or_default())
        ),
        Property::MissedJob if let Some(length) = progress::skipped_for(run) => {
            format!("No other job starts for {}.", about(length))
        }
        Property::MissedJob => format!(
            "The job did not run for {}.",
            seconds(run.params.every * run.longest_miss().len() as u64)
        ),
        Property::Stepdown
            if run
                .tries()
                .any(|it| victims.contains(&it.id) && it.freezes.len() + it.hangs.len() > 0) =>
        {
            format!("{who} gave up before the lock was lost.")
        }
        Property::Stepdown => format!(
            "{who} gave up, though {} healthy.",
            if victims.len() > 1 { "they were" } else { "it was" }
        ),
        Property::Stuck if run.workload() == WorkloadKind::Cron => {
            "The job never runs again.".into()
        }
        Property::Stuck if run.workload() == WorkloadKind::Leader => {
            "No leader works any more.".into()
        }
        Property::Stuck if victims.is_empty() => "Nothing is saved.".into(),
        Property::Stuck => never_get_the_lock(run, victims),
        other => capital(property_clause(*other)) + ".",
    }
}

/// The victims whose line stays lost, and those whose line a later write brought back at their cost.
fn gone_and_restored(run: &Run, victims: &[ClientId]) -> (Vec<ClientId>, Vec<ClientId>) {
    // A leader has many lines in the file, so its name there proves nothing.
    let last = run.saved.last().filter(|_| !run.repeats());
    let (gone, restored): (Vec<ClientId>, Vec<ClientId>) =
        victims.iter().partition(|it| last.is_none_or(|last| !last.parts.contains(it)));
    if gone.is_empty() { (victims.to_vec(), Vec::new()) } else { (gone, restored) }
}

/// "A’s data", at the beginning of a sentence.
fn data_of(clients: &[ClientId]) -> String {
    match clients.len() {
        0..=2 => format!("{} data", owners(clients)),
        many => format!("The data of {} clients", number(many)),
    }
}

fn reason(run: &Run, Finding { harm, victims, causes, .. }: &Finding) -> String {
    let mut why = clauses(run, causes);
    // etcd keeps its small letter.
    if !why.starts_with(service_name(run.setup().service.kind())) {
        why = capital(&why);
    }
    let has_lapsed = run.tries().any(|client| client.lease_over.is_some());
    if !why.ends_with(')')
        && causes.iter().all(takes_time)
        && has_lapsed
        && *harm != Property::Stuck
    {
        why += &format!(" on a lease of {}", seconds(run.setup().granted_lease()));
    }
    match harm {
        Property::LostUpdate => match gone_and_restored(run, victims).1.as_slice() {
            [] => loss(run, causes, why),
            back => format!(
                "{} {} was overwritten too, but came back with a later write.",
                loss(run, causes, why),
                data_of(back)
            ),
        },
        Property::LeaseOverlap => format!("{why}. Nothing was lost this time."),
        Property::Duplicate => format!("{why}.{}", progress::duplicate(run).unwrap_or_default()),
        Property::MissedJob => format!("{why}.{}", progress::missed(run)),

        Property::LateWrite if run.workload() == WorkloadKind::Cron => {
            format!("{why}. Nobody else sent it this time.")
        }
        Property::LateWrite => {
            let late = run.first_late_save();
            let luck = match run
                .held_back
                .iter()
                .any(|span| late.is_some_and(|it| span.contains(it.at)))
            {
                true => {
                    format!("{} had let nobody else in", service_name(run.setup().service.kind()))
                }
                false => "on the newest data".into(),
            };
            format!("{why}. {} wrote late, but {luck}.", clients(victims))
        }
        Property::Stuck => match run.trace.outcome.dropped.first() {
            Some(client) => format!("{why}. {client} lost its place in the queue."),
            None => format!("{why}.{}", progress::stranded(run).unwrap_or_default()),
        },
        _ => why + ".",
    }
}

/// The causes of a loss, and how the last loss came about.
fn loss(run: &Run, causes: &[Cause], why: String) -> String {
    let Some(loss) = run.loss() else {
        return why + ".";
    };
    let (writer, params) = (loss.write.client, &run.params);
    let replaced = run.saved.iter().rfind(|saved| saved.event < loss.event).unwrap_or(loss).write;
    if let (Policy::Fencing, Some(old), Some(new)) =
        (params.storage, replaced.token, loss.write.token)
    {
        let victim = replaced.client;
        return match old == new {
            true => format!("{why}. {victim} and {writer} got the same token, {new}."),
            false => format!(
                "{why}. {writer} read before {victim} saved. The storage had not seen {new} yet, so it took {old}."
            ),
        };
    }
    if let Some(overtime) = progress::overtime(run) {
        return format!("{why}.{overtime}");
    }
    let first = run.turns.first();
    let redlock = run.servers().map(|all| match first.filter(|turn| turn.servers < all) {
        Some(turn) => format!(
            " {} had only {} of {} servers.",
            turn.client,
            number(turn.servers),
            number(all)
        ),
        None => {
            let majority = number(run.setup().profile().majority().into());
            format!(
                " Redlock is {} Redis servers; {majority} are enough for the lock.",
                number(all)
            )
        }
    });
    let renewal =
        careless_renewal(run).filter(|_| !causes.contains(&Cause::Setting(&schema::EXTEND)));
    let more = redlock.or(renewal.map(|it| format!(" {it}."))).unwrap_or_default();
    if run.lease_overlap.is_some() {
        format!("{why}.{more}")
    } else if replaced.client == writer {
        format!("{why}. {writer} saved an old copy.{more}")
    } else {
        format!("{why}. {writer} had read the file before {} saved.{more}", replaced.client)
    }
}
