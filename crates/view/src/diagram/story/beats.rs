//! Chooses the turning points of a story among the moments of a run, and says how much each matters.

use locksim_analysis::moment::{
    Beginning, End, FaultMoment, Freeze, Grant, Handover, LockMoment, Meaning, Rejection, Save,
    ServerMoment, StorageMoment, TurnEnd, TurnMoment, Waking, WorkMoment,
};
use locksim_analysis::run::DelayedMessage;
use locksim_analysis::{Run, moments};
use locksim_model::{ClientId, Duration, Ended, Policy, Route, Setup, Time, Write};

use super::{Beat, BeatKind, Message, Weight};
use crate::text::{Voice, carried, intro, never_get_the_lock, say, sending};

/// After so many turning points of a job or a leader, only the first harm is still told.
const MOST_BEATS: usize = 16;

/// A length that only separates two things that happen at once.
const INSTANT: Duration = Duration::from_millis(1);

/// The turning points of a run, in order, without their times.
pub fn beats(run: &Run) -> Vec<Beat> {
    let harm = run.first_harm().map(|saved| saved.event);
    let mut beats: Vec<Beat> = Vec::new();
    // Captions tell what decides a run. A cannot know that, so behind the veil each step is told.
    let voice = if run.is_veiled { Voice::Log } else { Voice::Caption };
    for moment in moments(run) {
        let Some(caption) = say(&moment, voice, run.setup()) else { continue };
        let is_full = beats.len() >= MOST_BEATS
            && Some(moment.event) != harm
            && !matches!(moment.meaning, Meaning::AtOnce(_));
        if !run.repeats() || !is_full && beats.iter().all(|told| told.caption != caption) {
            beats.push(staged(Beat::new(moment.at, caption), &moment.meaning, run.setup()));
        }
    }
    let waiting = &run.trace.outcome.waiting;
    if !waiting.is_empty() {
        beats.push(Beat::new(run.end, never_get_the_lock(run, waiting) + ".").key(BeatKind::Never));
    }
    beats.sort_by_key(|beat| beat.at);
    beats.insert(0, Beat::new(Time::ZERO, intro(run.workload()).into()).great(BeatKind::Intro));
    beats
}

/// Gives a turning point its kind, its weight and its message.
fn staged(beat: Beat, meaning: &Meaning, setup: &Setup) -> Beat {
    match *meaning {
        Meaning::Lock(_, LockMoment::Renewed(_)) => beat.minor(BeatKind::Client),
        Meaning::Lock(_, LockMoment::Checked { is_clock_right: false, .. })
        | Meaning::Work(_, WorkMoment::Read { .. })
        | Meaning::Turn(_, TurnMoment::HeldBack { .. } | TurnMoment::Prolonged { .. })
        | Meaning::Repeat(_) => beat.great(BeatKind::Client),
        Meaning::Work(_, WorkMoment::Sent { .. }) => {
            Beat { to: beat.at + INSTANT, ..beat.great(BeatKind::Client) }
        }
        Meaning::Work(_, WorkMoment::GaveUp { .. }) | Meaning::AtOnce(_) => {
            beat.key(BeatKind::Client)
        }
        Meaning::Fault(_, ref fault) => of_fault(beat, fault),
        Meaning::Turn(client, TurnMoment::Granted(grant)) => of_grant(beat, client, grant, setup),
        Meaning::Turn(_, TurnMoment::Ended(end)) => of_end(beat, end, setup),
        Meaning::Server(_, ServerMoment::LeaderElected { .. }) => beat.minor(BeatKind::Fault),
        Meaning::Server(
            _,
            ServerMoment::Jumped { .. }
            | ServerMoment::Promoted { .. }
            | ServerMoment::LivesOn { .. }
            | ServerMoment::OutageBegan { .. },
        ) => beat.great(BeatKind::Fault),
        Meaning::Turn(..) | Meaning::Server(..) => beat.usual(BeatKind::Fault),
        Meaning::Storage(StorageMoment::Saved(save)) => {
            arriving(of_save(beat, save, setup), &save.write, save.is_slow, setup)
        }
        Meaning::Storage(StorageMoment::Refused(Rejection { write, is_slow, .. })) => {
            let beat = Beat { before: Some(sending(write.client)), ..beat.key(BeatKind::Refusal) };
            arriving(beat, &write, is_slow, setup)
        }
        Meaning::Lock(..)
        | Meaning::Work(..)
        | Meaning::Storage(_)
        | Meaning::LeftOut
        | Meaning::CutShort => beat,
    }
}

fn of_fault(beat: Beat, fault: &FaultMoment) -> Beat {
    match *fault {
        FaultMoment::Froze { freeze: freeze @ (Freeze::First | Freeze::Again), .. } => {
            let least = if freeze == Freeze::First { 2_000.0 } else { 0.0 };
            Beat { to: beat.at + INSTANT, least, ..beat.usual(BeatKind::Fault) }
        }
        FaultMoment::Woke(
            Waking::Informed | Waking::Mistaken | Waking::ToGiveUp { is_gone: true },
        ) => beat.key(BeatKind::Client),
        FaultMoment::Woke(_) => beat.minor(BeatKind::Client),
        FaultMoment::Recovered => beat,
        FaultMoment::Crashed { .. }
        | FaultMoment::Hung
        | FaultMoment::ReleaseFailed { .. }
        | FaultMoment::Stopped { .. }
        | FaultMoment::Strayed {
            message: DelayedMessage { route: Route::ToStorage, .. }, ..
        } => beat.great(BeatKind::Fault),
        _ => beat.usual(BeatKind::Fault),
    }
}

fn of_grant(beat: Beat, client: ClientId, grant: Grant, setup: &Setup) -> Beat {
    let (heard, handover) = match grant.beginning {
        Some(Beginning::Heard { at, handover, .. }) => (at, handover),
        Some(Beginning::Strayed(_)) => {
            return Beat { client: Some(client), ..beat.great(BeatKind::Grant) };
        }
        Some(Beginning::Retaken) | None => return beat.great(BeatKind::Client),
    };
    let token = grant.token.filter(|_| setup.check.policy() == Policy::Fencing);
    let carries = token.map(|token| token.to_string()).unwrap_or_default();
    Beat {
        client: Some(client),
        to: heard.min(beat.at + setup.latency * 3 + INSTANT).max(beat.at),
        message: Some(Message { client, is_grant: true, carries }),
        weight: if handover == Handover::First { Weight::Great } else { Weight::Usual },
        is_consequence: matches!(handover, Handover::Lost { .. }),
        ..beat.usual(BeatKind::Grant)
    }
}

fn of_end(beat: Beat, TurnEnd { why, end, .. }: TurnEnd, setup: &Setup) -> Beat {
    match (why, end) {
        (_, Some(End::Lapsed { at, .. })) => {
            Beat { least: 1_300.0, ..Beat::new(at, beat.caption).usual(BeatKind::End) }
        }
        (Ended::Released, _) if setup.workload.kind().repeats() => beat,
        (Ended::Released | Ended::Deleted { .. }, _) => beat.great(BeatKind::Client),
        (Ended::Expired | Ended::Disconnected, _) => beat.great(BeatKind::End),
        (Ended::Revoked | Ended::Shared | Ended::Forgotten, _) => beat.great(BeatKind::Fault),
    }
}

fn of_save(beat: Beat, save: Save, setup: &Setup) -> Beat {
    match save.write.period {
        Some(_) if save.is_duplicate => beat.key(BeatKind::Loss),
        Some(_) => beat.great(BeatKind::Client),
        None if save.victim.is_some() => {
            Beat { before: Some(sending(save.write.client)), ..beat.key(BeatKind::Loss) }
        }
        None if save.is_late => beat.great(BeatKind::Write),
        None if setup.workload.kind().repeats() => beat,
        None => beat.usual(BeatKind::Write),
    }
}

/// Time stands still while a write flies. One that is slow is seen on its way anyhow.
fn arriving(beat: Beat, write: &Write, is_slow: bool, setup: &Setup) -> Beat {
    let message = Message { client: write.client, is_grant: false, carries: carried(write, setup) };
    Beat {
        client: Some(write.client),
        from: if is_slow { beat.at - INSTANT } else { write.sent },
        message: (!is_slow).then_some(message),
        ..beat
    }
}

impl Beat {
    /// Something of usual weight that a client does.
    fn new(at: Time, caption: String) -> Beat {
        Beat {
            at,
            kind: BeatKind::Client,
            caption,
            before: None,
            client: None,
            from: at,
            to: at,
            message: None,
            weight: Weight::Usual,
            is_key: false,
            is_consequence: false,
            least: 0.0,
            start: 0.0,
            travel: 0.0,
            flight: 0.0,
            pause: 0.0,
            since: Time::ZERO,
        }
    }

    fn minor(self, kind: BeatKind) -> Beat {
        Beat { kind, weight: Weight::Minor, ..self }
    }

    fn usual(self, kind: BeatKind) -> Beat {
        Beat { kind, weight: Weight::Usual, ..self }
    }

    fn great(self, kind: BeatKind) -> Beat {
        Beat { kind, weight: Weight::Great, ..self }
    }

    fn key(self, kind: BeatKind) -> Beat {
        Beat { is_key: true, ..self.great(kind) }
    }
}
