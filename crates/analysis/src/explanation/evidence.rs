//! What a run shows of each harm.

use locksim_model::{Budget, ClientId, Duration, GaveUp, Policy, Property, Token, WhatIf};
use locksim_params::schema;

use super::blame::{CarelessRenewal, careless_renewal};
use crate::diagnosis::{Cause, Finding};
use crate::run::{NEVER, Overlap, Run, Saved, Turn};

/// What a run shows of a harm, besides its victims.
#[derive(Clone, PartialEq, Debug)]
pub enum Evidence {
    /// For [`Property::LostUpdate`].
    Loss {
        /// The victims whose line stays lost.
        gone: Vec<ClientId>,
        /// Those whose line a later write brought back.
        restored: Vec<ClientId>,
        /// How the last loss came about.
        overwrite: Option<Overwrite>,
    },
    /// For [`Property::LeaseOverlap`].
    LeaseOverlap,
    /// For [`Property::WorkOverlap`]: the longest time in which several were at work.
    WorkOverlap(Overlap),
    /// For [`Property::LateWrite`].
    LateWrite(Luck),
    /// For [`Property::Duplicate`].
    Duplicate {
        /// How often the e-mail of one period arrived at the most.
        times: usize,
        /// How the second sender of the first duplicate came by the lock.
        free_lock: Option<FreeLock>,
    },
    /// For [`Property::MissedJob`].
    Missed {
        /// The most periods in a row without a job.
        row: usize,
        /// The turn that stood in their way, if it ever ended.
        blocker: Option<Turn>,

        /// Whether it needs no fault, so that it goes on for ever.
        recurs: bool,
        /// Whether the job of that turn was done.
        is_blocker_done: bool,
        /// Whether a connection of the pool keeps the lock in the end.
        stays_in_pool: bool,
    },
    /// For [`Property::Stepdown`].
    Stepdown {
        /// Whether no victim ever froze or hung.
        were_healthy: bool,
        /// What giving up achieved.
        price: Price,
    },
    /// For [`Property::Stuck`]: why the lock never becomes free, if it does not.
    Stuck(Option<Stranded>),
    /// For any other property.
    None,
}

/// How a write came to replace data that it had not read.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Overwrite {
    /// The storage checks tokens, and took both writes.
    Tokens {
        /// The write that was lost.
        replaced: (ClientId, Token),
        /// The write that replaced it.
        replacing: (ClientId, Token),
    },
    /// A leader of client-go worked on for so long after a freeze, though another had the lock.
    Overtime(ClientId, Duration),
    /// The writer had read an old copy.
    OldCopy {
        /// The client that wrote last.
        writer: ClientId,
        /// The client whose write it replaced, which may be the writer itself.
        replaced: ClientId,
        /// A careless renewal that played a part, though it is no cause.
        renewal: Option<CarelessRenewal>,
    },
}

/// Why a late write did no damage.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Luck {
    /// It came during the lock-delay.
    HeldBack,
    /// Its sender had read the newest data.
    NewestData,
}

/// How the second sender of an e-mail found the lock free.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FreeLock {
    /// The turn of the first sender.
    pub turn: Turn,
    /// Whether that turn only looked expired, by the second sender's clock.
    pub is_misjudged: bool,
    /// Whether that turn ended before the first sender was done.
    pub was_working: bool,
    /// The second sender.
    pub second: ClientId,
}

/// What a leader achieved by giving up.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Price {
    /// Nothing this time: the run in which it holds on is safe.
    Needless,
    /// Too little: the run is not safe all the same.
    InVain,
    /// Nothing, since its lease was over long before.
    TooLate,
    /// The run in which it holds on is not safe.
    Safety,
}

/// Why a lock never becomes free.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stranded {
    /// A connection of the pool has it.
    InPool,
    /// The lock of this client has no expiry.
    NoExpiry(ClientId),
    /// The release of this client has failed, and its library keeps the lock alive.
    Leaked(ClientId),
    /// This client hangs, and its library renews the lease.
    Renewed(ClientId),
}

impl Evidence {
    pub(super) fn of(
        run: &Run,
        Finding { harm, victims, causes, conditions }: &Finding,
        budget: &Budget,
    ) -> Evidence {
        match harm {
            Property::LostUpdate => {
                let (gone, restored) = gone_and_restored(run, victims);
                Evidence::Loss { gone, restored, overwrite: overwrite(run, causes) }
            }
            Property::LeaseOverlap => Evidence::LeaseOverlap,
            Property::WorkOverlap => {
                run.longest_work_overlap().cloned().map_or(Evidence::None, Evidence::WorkOverlap)
            }
            Property::LateWrite => {
                let is_held_back =
                    |it: &Saved| run.held_back.iter().any(|span| span.contains(it.at));
                let was_lucky = run.first_late_save().is_some_and(is_held_back);
                Evidence::LateWrite(if was_lucky { Luck::HeldBack } else { Luck::NewestData })
            }
            Property::Duplicate => Evidence::Duplicate {
                times: run.jobs.iter().map(|job| job.sent).max().unwrap_or_default(),
                free_lock: free_lock(run),
            },
            Property::MissedJob => {
                let blocker = blocker(run).copied();
                let is_done =
                    |turn: Turn| run.client_at(turn.client, turn.span.from).sent.is_some();

                Evidence::Missed {
                    stays_in_pool: stranded(run) == Some(Stranded::InPool),
                    row: run.longest_miss().len(),
                    recurs: !causes.iter().chain(conditions).any(Cause::is_fault),
                    is_blocker_done: blocker.is_some_and(is_done),
                    blocker,
                }
            }
            Property::Stepdown => {
                let mut own = run.tries().filter(|it| victims.contains(&it.id));
                let were_healthy = own.all(|it| it.freezes.is_empty() && it.hangs.is_empty());
                Evidence::Stepdown { were_healthy, price: price(run, budget) }
            }
            Property::Stuck => Evidence::Stuck(stranded(run)),
            _ => Evidence::None,
        }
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

/// The lock that stood in the way of the longest row of missed jobs, if it ever ended.
fn blocker(run: &Run) -> Option<&Turn> {
    let due = run.longest_miss().last()?.due;
    run.turns.iter().find(|turn| turn.span.contains(due) && turn.span.to != NEVER)
}

fn overwrite(run: &Run, causes: &[Cause]) -> Option<Overwrite> {
    let loss = run.loss()?;
    let replaced = run.saved.iter().rfind(|saved| saved.event < loss.event).unwrap_or(loss).write;
    let (writer, victim) = (loss.write.client, replaced.client);
    if let (Policy::Fencing, Some(old), Some(new)) =
        (run.setup().check.policy(), replaced.token, loss.write.token)
    {
        return Some(Overwrite::Tokens { replaced: (victim, old), replacing: (writer, new) });
    }
    let is_elected = run.setup().profile().is_timed_by_waiters() && run.repeats();
    let overtime = run.tries().filter(|_| is_elected).find_map(|it| {
        let (lost, learned) = (it.lost?, it.learned?);
        let woke = it.freezes.last().filter(|freeze| freeze.contains(lost))?.to;
        (woke < learned).then(|| Overwrite::Overtime(it.id, learned.since(woke)))
    });
    let renewal =
        careless_renewal(run).filter(|_| !causes.contains(&Cause::Setting(&schema::EXTEND)));
    overtime.or(Some(Overwrite::OldCopy { writer, replaced: victim, renewal }))
}

fn free_lock(run: &Run) -> Option<FreeLock> {
    let period = run.saved.iter().find(|saved| saved.is_duplicate)?.write.period;
    let mails = run.saved.iter().filter(|saved| saved.write.period == period);
    let mut senders: Vec<_> =
        mails.map(|it| run.client_at(it.write.client, it.write.sent)).collect();
    senders.sort_by_key(|sender| sender.turn);
    let (first, second) = (senders.first()?, senders.get(1)?.id);
    let turn = run.turns[first.turn?];
    let (is_misjudged, was_working) = (run.is_misjudged(&turn), first.lost.is_some());
    turn.why.map(|_| FreeLock { turn, is_misjudged, was_working, second })
}

/// What a leader gained by giving up.
fn price(run: &Run, budget: &Budget) -> Price {
    // Libraries look at their timers about once a second.
    let is_late = run.tries().any(|it| {
        it.gave_up.is_some_and(|(at, why)| {
            why == GaveUp::Resigned
                && run
                    .lease_end(it.id, at)
                    .is_some_and(|end| at.since(end) > Duration::from_secs(2))
        })
    });
    let setup = *run.setup();
    let until = run.trace.end + setup.profile().finite_lease() + setup.handover();
    if run.trace.outcome.is_unsafe() {
        Price::InVain
    } else if is_late && !run.trace.outcome.is_guarded {
        Price::TooLate
    } else if WhatIf::HoldOn.world(setup).is_some_and(|it| it.outcome_at(until, budget).is_unsafe())
    {
        Price::Safety
    } else {
        Price::Needless
    }
}

/// Why the lock never becomes free, if it does not.
fn stranded(run: &Run) -> Option<Stranded> {
    let id = run.turns.last().filter(|turn| turn.span.to == NEVER)?.client;
    if run.setup().profile().is_pooled() {
        return Some(Stranded::InPool);
    }
    if run.client_at(id, NEVER).leaked.is_some() {
        return Some(Stranded::Leaked(id));
    }
    if !run.setup().profile().expires() {
        return Some(Stranded::NoExpiry(id));
    }
    let holder = run.client_at(id, NEVER);
    let hang = holder.hangs.last().filter(|hang| hang.to == NEVER && holder.done == NEVER)?;
    hang.contains(*holder.renewals.last()?).then_some(Stranded::Renewed(id))
}
