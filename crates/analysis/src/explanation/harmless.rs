//! Why nothing went wrong in a run.

use locksim_model::{ClientId, Duration, Ended, GaveUp, OutcomeClass, Refusal};

use crate::run::{ClientAttempt, NEVER, Refused, Run, ServiceFault, ServiceFaultKind, Turn};

/// Why a run has no harm.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Harmless {
    /// Each job was done once.
    JobsDone {
        /// The first client whose e-mail was dropped.
        dropped: Option<ClientId>,
        /// The first client that had lost the lock when it sent its e-mail.
        unlocked: Option<ClientId>,
        /// The first client that did not get the lock.
        skipped: Option<ClientId>,
    },
    /// One leader worked at a time.
    Led(Leadership),
    /// The storage refused a write.
    Refused {
        /// The first refusal of a client that had the lock, or else the first of all.
        refusal: Refused,
        /// The client whose read had left the token that was too high for it.
        reader: Option<ClientId>,
        /// What became of its sender.
        sequel: Sequel,
        /// Whether its sender saved after that.
        has_saved_later: bool,
    },
    /// The lock failed, but the storage's check had nothing to refuse.
    Guarded {
        /// The first client that wrote late.
        late: Option<ClientId>,
    },
    /// A client crashed with the lock, and the next one had to wait.
    Waited {
        /// The next holder.
        waiter: ClientId,
        /// From its request until it had the lock.
        length: Duration,
    },
    /// A client crashed, and nobody waited for its lease.
    Crashed {
        /// The dead client.
        client: ClientId,
        /// Whether it had saved by then.
        has_saved: bool,
    },
    /// The work of a client ended for good before it had saved.
    Unsaved(ClientId, Fate),
    /// A client gave up.
    GaveUp {
        /// The first that did.
        client: ClientId,
        /// What made it stop.
        why: GaveUp,
        /// What was left of its lease. `None`: it was over.
        left: Option<Duration>,
        /// What became of the client.
        sequel: Sequel,
    },
    /// All clients did their work.
    WentWell {
        /// Whether each of them has saved.
        are_all_saved: bool,
        /// What might have gone wrong, and did not.
        calm: Calm,
    },
}

/// What becomes of a client that has failed once.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Sequel {
    /// It makes no other attempt in this run.
    None,
    /// It begins again, and saves.
    Saved,
    /// It saves nothing in this many attempts.
    Failed(usize),
}

/// What has ended a client's work for good.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fate {
    /// Its work hangs for ever.
    Hung,
    /// It is dead.
    Crashed,
    /// It was shut down.
    Stopped,
}

/// What might have gone wrong, and did not.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Calm {
    /// The pool happened to choose the right connections.
    LuckyPool,
    /// A client lost the lock before it could release it, but no write came late.
    NoLateWrite {
        /// The first such client.
        client: ClientId,
        /// Whether it had saved by then.
        had_saved: bool,
    },
    /// A froze, and woke up in time.
    WokeInTime {
        /// Whether a write was slow too.
        has_slow_write: bool,
    },
    /// A write was slow, and came in time.
    SlowWrite,
    /// A's lease ran out, and nobody else got the lock.
    NobodyTookOver,
    /// A worked for longer than a lease, and renewed it.
    Renewed,
    /// A was cut off, and kept the lock.
    CutOff,
    /// The service had a fault, and kept the lock.
    ServiceFault,
    /// Nothing happened at all.
    TookTurns,
}

/// Who has led in a run without harm.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Leadership {
    /// The first leader.
    pub first: ClientId,
    /// What became of its term.
    pub term: Term,

    /// The first client whose write was refused.
    pub refused: Option<ClientId>,
}

/// What became of the first leader's term.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Term {
    /// Another term followed.
    Ended {
        /// What ended the first leader's work. `None`: it only lost the lock.
        fate: Option<Fate>,
        /// The next leader.
        successor: ClientId,
    },
    /// It stood still for a while.
    Paused,
    /// It went on through an outage.
    Outage {
        /// How long the service was down.
        length: Duration,
        /// Whether the leader's own lease ran out.
        has_lapsed: bool,
    },
    /// Nothing happened to it.
    Undisturbed,
}

impl Harmless {
    pub(super) fn of(run: &Run) -> Harmless {
        if run.workload().is_scheduled() {
            Harmless::JobsDone {
                dropped: run.refused.first().map(|it| it.write.client),
                unlocked: run
                    .tries()
                    .find(|it| it.lost.is_some() && it.sent > it.lost)
                    .map(|it| it.id),
                skipped: run.tries().find(|it| it.skipped.is_some()).map(|it| it.id),
            }
        } else if run.workload().is_leader() {
            Harmless::Led(leadership(run))
        } else if let Some(refusal) = run.conflict().or(run.refused.first()) {
            refused(run, *refusal)
        } else if run.trace.outcome.class() == OutcomeClass::Protected {
            Harmless::Guarded { late: run.first_late_save().map(|it| it.write.client) }
        } else if let Some(dead) = run.tries().find(|client| client.crashed.is_some()) {
            let has_saved = has_saved(run, dead.id);
            waited(run, dead).unwrap_or(Harmless::Crashed { client: dead.id, has_saved })
        } else {
            let mut unsaved = run.tries().filter(|it| !has_saved(run, it.id));
            let are_all_saved = run.setup().client_ids().all(|client| has_saved(run, client));
            (unsaved.find_map(|it| Some(Harmless::Unsaved(it.id, fate(it)?))))
                .or_else(|| run.tries().find_map(|it| gave_up(run, it)))
                .unwrap_or_else(|| Harmless::WentWell { are_all_saved, calm: calm(run) })
        }
    }
}

fn has_saved(run: &Run, client: ClientId) -> bool {
    run.saved.iter().any(|saved| saved.write.client == client)
}

fn sequel(run: &Run, client: ClientId) -> Sequel {
    match run.tries().filter(|attempt| attempt.id == client).count() {
        1 => Sequel::None,
        _ if has_saved(run, client) => Sequel::Saved,
        many => Sequel::Failed(many),
    }
}

fn fate(client: &ClientAttempt) -> Option<Fate> {
    let hang = client.hangs.last().filter(|hang| hang.to == NEVER).map(|_| Fate::Hung);
    hang.or(client.crashed.map(|_| Fate::Crashed)).or(client.stopped.map(|_| Fate::Stopped))
}

fn refused(run: &Run, refusal: Refused) -> Harmless {
    let client = refusal.write.client;
    let has_highest =
        |turn: &&Turn| turn.token.is_some_and(|highest| refusal.why == Refusal::Token { highest });
    let reader = run.turns.iter().find(has_highest).filter(|_| run.setup().check.fences_reads());
    Harmless::Refused {
        refusal,
        reader: reader.map(|turn| turn.client),
        sequel: sequel(run, client),
        has_saved_later: run
            .saved
            .iter()
            .any(|it| it.write.client == client && it.event > refusal.event),
    }
}

fn gave_up(run: &Run, attempt: &ClientAttempt) -> Option<Harmless> {
    let (client, (at, why)) = (attempt.id, attempt.gave_up?);
    let left = run.lease_end(client, at).filter(|end| *end > at).map(|end| end.since(at));
    Some(Harmless::GaveUp { client, why, left, sequel: sequel(run, client) })
}

/// The next holder counts only if it waited for the lock of the dead client.
fn waited(run: &Run, dead: &ClientAttempt) -> Option<Harmless> {
    let crashed = dead.crashed?;
    let place = run.turns.iter().position(|turn| {
        turn.client == dead.id
            && turn.span.to > crashed
            && matches!(turn.why, Some(Ended::Expired | Ended::Disconnected | Ended::Revoked))
    })?;
    let next = run.tries().find(|client| client.turn == Some(place + 1))?;
    let asked = next.asked.filter(|asked| *asked < run.turns[place].span.to)?;
    Some(Harmless::Waited { waiter: next.id, length: next.got?.since(asked) })
}

fn calm(run: &Run) -> Calm {
    let a = run.client(ClientId::A);
    let got = a.got.unwrap_or_default();
    let is_held = |from| (got..a.done).contains(&from);
    let has_slow_write = run.arrivals().iter().any(|arrival| arrival.is_slow);
    if run.setup().profile().is_pooled() {
        Calm::LuckyPool
    } else if let Some(&Turn { client, span, .. }) =
        run.turns.iter().find(|turn| turn.why.is_some_and(|why| why != Ended::Released))
    {
        let had_saved = run.saved.iter().any(|it| it.write.client == client && it.at <= span.to);
        Calm::NoLateWrite { client, had_saved }
    } else if a.freezes.iter().any(|freeze| is_held(freeze.from)) {
        Calm::WokeInTime { has_slow_write }
    } else if has_slow_write {
        Calm::SlowWrite
    } else if a.lease_over.is_some_and(is_held) {
        Calm::NobodyTookOver
    } else if !a.renewals.is_empty() && a.done.since(got) > run.setup().granted_lease() {
        Calm::Renewed
    } else if a.cut_off().is_some_and(|cut| is_held(cut.span.from)) {
        Calm::CutOff
    } else if run.service_faults.iter().any(|fault| is_held(fault.span.from)) {
        Calm::ServiceFault
    } else {
        Calm::TookTurns
    }
}

fn leadership(run: &Run) -> Leadership {
    let terms = || run.tries().filter(|it| it.got.is_some());
    let first = terms().min_by_key(|it| it.got).unwrap_or(&run.clients[0]);
    let next = terms().filter(|it| *it != first).min_by_key(|it| it.got);
    let is_outage =
        |it: &&ServiceFault| it.kind == ServiceFaultKind::Outage && Some(it.span.from) > first.got;
    let term = match run.service_faults.iter().find(is_outage) {
        _ if let Some(next) = next => Term::Ended { fate: fate(first), successor: next.id },
        _ if !run.idle.is_empty() => Term::Paused,
        Some(outage) => {
            Term::Outage { length: outage.span.length(), has_lapsed: first.lease_over.is_some() }
        }
        None => Term::Undisturbed,
    };
    Leadership { first: first.id, term, refused: run.refused.first().map(|it| it.write.client) }
}
