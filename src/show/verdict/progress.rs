//! Words for work that is done twice, not at all, or by the next leader. A sentence that follows
//! the causes begins with a space.

use super::harmless::end_of_work;
use crate::show::phrases::{about, number, seconds};
use crate::show::run::{NEVER, Run, ServiceFaultKind, Turn};
use crate::show::words::{capital, service_name};
use crate::sim::{Duration, Ended, GaveUp, Policy};

/// How the second sender of the first duplicate came by the lock.
pub fn duplicate(run: &Run) -> Option<String> {
    let period = run.saved.iter().find(|saved| saved.is_duplicate)?.write.period;
    let mails = run.saved.iter().filter(|saved| saved.write.period == period);
    let mut senders: Vec<_> =
        mails.map(|it| run.client_at(it.write.client, it.write.sent)).collect();
    senders.sort_by_key(|sender| sender.turn);
    let (first, second) = (senders.first()?, senders.get(1)?);
    let (turn, id) = (run.turns[first.turn?], first.id);
    let how = match turn.why? {
        Ended::Released => format!("{id} released the lock after {}", about(turn.span.length())),
        Ended::Expired
            if run.setup().profile().goes_by_client_clocks()
                && !run.is_lease_over(id, turn.span.to) =>
        {
            format!("{id}’s lock only looked expired")
        }
        Ended::Expired if first.lost.is_some() => {
            format!("{id}’s lease ended before {id} was done")
        }
        Ended::Shared => return Some(format!(" {} got it on the same connection.", second.id)),
        Ended::Disconnected
        | Ended::Expired
        | Ended::Forgotten
        | Ended::Revoked
        | Ended::Deleted { .. } => {
            format!("{id}’s lock ended after {}", about(turn.span.length()))
        }
    };
    let tokens =
        if run.setup().check.policy() == Policy::Fencing { " Both tokens were valid." } else { "" };
    Some(format!(" {how}, and {} found it free.{tokens}", second.id))
}

/// That a leader of client-go worked on after a freeze, though another one had the lock.
pub fn overtime(run: &Run) -> Option<String> {
    let is_elected = run.setup().profile().is_timed_by_waiters() && run.repeats();
    run.tries().filter(|_| is_elected).find_map(|it| {
        let (lost, learned) = (it.lost?, it.learned?);
        let woke = it.freezes.last().filter(|freeze| freeze.contains(lost))?.to;
        (woke < learned).then(|| {
            format!(
                " {} led for {} more after it woke: its library tries until its deadline.",
                it.id,
                about(learned.since(woke))
            )
        })
    })
}

/// What a leader gained by giving up.
pub fn price(run: &Run) -> &'static str {
    // Libraries look at their timers about once a second.
    let is_late = run.tries().any(|it| {
        it.gave_up.is_some_and(|(at, why)| {
            why == GaveUp::Resigned
                && run
                    .lease_end(it.id, at)
                    .is_some_and(|end| at.since(end) > Duration::from_secs(2))
        })
    });
    if run.trace.outcome.is_guarded {
        " It could not know that the lock was still its own."
    } else if is_late {
        " It stopped only after its lease was over, too late to be safe."
    } else {
        " Giving up is the price of safety."
    }
}

/// The lock that stood in the way of the longest row of missed jobs, if it ever ended.
fn blocker(run: &Run) -> Option<&Turn> {
    let due = run.longest_miss().last()?.due;
    run.turns.iter().find(|turn| turn.span.contains(due) && turn.span.to != NEVER)
}

/// The length of that lock, if it outlasts the periods of the run. Their count is then too low.
pub fn skipped_for(run: &Run) -> Option<Duration> {
    let next_due = run.jobs.last()?.due + run.params.every;
    blocker(run).filter(|turn| turn.span.contains(next_due)).map(|turn| turn.span.length())
}

/// How many jobs were missed, and which lock stood in their way.
pub fn missed(run: &Run) -> String {
    let blocker = blocker(run)
        .map(|turn| format!(" {}’s lock stayed for {}.", turn.client, about(turn.span.length())));
    let count = match run.trace.outcome.missed {
        _ if skipped_for(run).is_some() => "Every job that is due meanwhile is".into(),
        1 => "One job was".into(),
        many => format!("{} jobs were", capital(&number(many as usize))),
    };
    let delay =
        run.held_back.first().map(|it| format!(" The lock-delay added {}.", about(it.length())));
    let delay = delay.unwrap_or_default();
    format!("{}{delay} {count} missed.", blocker.unwrap_or_default())
}

/// Why the lock never becomes free, if it does not.
pub fn stranded(run: &Run) -> Option<String> {
    let id = run.turns.last().filter(|turn| turn.span.to == NEVER)?.client;
    if run.setup().profile().is_pooled() {
        return Some(" The lock stays until the pool closes its connection.".into());
    }
    if !run.setup().profile().expires() {
        return Some(format!(" {id}’s lock never expires."));
    }
    let holder = run.client_at(id, NEVER);
    let hang = holder.hangs.last().filter(|hang| hang.to == NEVER && holder.done == NEVER)?;
    hang.contains(*holder.renewals.last()?)
        .then(|| format!(" {id}’s library keeps renewing the lease."))
}

/// Title and reason for a scheduled job without harm.
pub fn jobs_done(run: &Run) -> (String, String) {
    let reason = match (run.refused.first(), run.tries().find(|it| it.skipped.is_some())) {
        (Some(refused), _) => format!(
            "{} did the job too, but the receiver dropped its e-mail.",
            refused.write.client
        ),
        (None, Some(client)) => format!("{} did not get the lock, and skipped the job.", client.id),
        (None, None) => "In each period, only one e-mail went through.".into(),
    };
    ("Each e-mail arrives once.".into(), reason)
}

/// Title and reason for leaders without harm. A takeover is named with its length.
pub fn led(run: &Run) -> (String, String) {
    let terms = || run.tries().filter(|it| it.got.is_some());
    let first = terms().min_by_key(|it| it.got).unwrap_or(&run.clients[0]);
    let last = terms().max_by_key(|it| it.got).unwrap_or(first);
    let outage = run
        .service_faults
        .iter()
        .find(|it| it.kind == ServiceFaultKind::Outage && Some(it.span.from) > first.got);
    let what = match outage {
        _ if first != last => {
            let why = end_of_work(first).unwrap_or_else(|| format!("{} lost the lock", first.id));
            format!("{why}, and {} took over.", last.id)
        }
        _ if !run.idle.is_empty() => format!("{} stood still, and then went on.", first.id),
        Some(outage) => format!(
            "{} was down for {}, and {} went on{}.",
            service_name(run.setup().service.kind()),
            seconds(outage.span.length()),
            first.id,
            if first.lease_over.is_some() { ", even after its own lease was over" } else { "" }
        ),
        None => format!("Only {} led.", first.id),
    };
    let title = match run.longest_idle() {
        Some(idle) if first == last => format!("No work for {}.", about(idle.length())),
        Some(idle) => format!("No leader for {}.", about(idle.length())),
        None if first == last => format!("{} keeps leading.", first.id),
        None => format!("{} leads now.", last.id),
    };
    let refused =
        run.refused.first().map(|it| format!(" The storage refused {}’s write.", it.write.client));
    (title, format!("{what}{} Nothing is lost.", refused.unwrap_or_default()))
}
