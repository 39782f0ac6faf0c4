//! Chooses the turning points of a story among the moments of a run, and says how much each matters.

use locksim_analysis::annotation::{
    Annotation, FaultAnnotation, Grant, GrantEffect, Handover, LockAnnotation, PausePhase,
    ResumeState, ServerAnnotation, StorageAnnotation, TenureAnnotation, TenureEnd, TenureEndKind,
    WorkAnnotation, WriteAcceptance, WriteRejection,
};
use locksim_analysis::run::DelayedMessage;
use locksim_analysis::{Run, annotate};
use locksim_model::{
    ClientId, Duration, LockEndReason, Route, Setup, StorageCheckKind, Time, Write,
};

use super::{Importance, InFlightMessage, Keyframe, KeyframeKind};
use crate::text::{
    NarrationStyle, describe_event, in_flight_write_caption, intro_caption, never_acquires_clause,
    token_or_version,
};

/// After so many turning points of a job or a leader, only the first harm is still told.
const MAX_KEYFRAMES: usize = 16;

/// A length that only separates two things that happen at once.
const EPSILON: Duration = Duration::from_millis(1);

/// The turning points of a run, in order, without their times.
pub fn select_keyframes(run: &Run) -> Vec<Keyframe> {
    let harm = run.first_violating_write().map(|saved| saved.event);
    let mut beats: Vec<Keyframe> = Vec::new();
    // Captions tell what decides a run. A cannot know that, so behind the veil each step is told.
    let voice = if run.is_client_view { NarrationStyle::Log } else { NarrationStyle::Caption };
    for moment in annotate(run) {
        let Some(caption) = describe_event(&moment, voice, run.setup()) else { continue };
        let is_full = beats.len() >= MAX_KEYFRAMES
            && Some(moment.event) != harm
            && !matches!(moment.annotation, Annotation::WorkOverlap(_));
        if !run.is_recurring() || !is_full && beats.iter().all(|told| told.caption != caption) {
            beats.push(classify(
                Keyframe::new(moment.at, caption),
                &moment.annotation,
                run.setup(),
            ));
        }
    }
    let waiting = &run.trace.outcome.waiting;
    if !waiting.is_empty() {
        beats.push(
            Keyframe::new(run.end, never_acquires_clause(run, waiting) + ".")
                .highlighted(KeyframeKind::NeverAcquired),
        );
    }
    beats.sort_by_key(|beat| beat.at);
    beats.insert(
        0,
        Keyframe::new(Time::ZERO, intro_caption(run.workload()).into())
            .major_priority(KeyframeKind::Intro),
    );
    beats
}

/// Gives a turning point its kind, its weight and its message.
fn classify(beat: Keyframe, meaning: &Annotation, setup: &Setup) -> Keyframe {
    match *meaning {
        Annotation::Lock(_, LockAnnotation::Renewed(_)) => {
            beat.minor_priority(KeyframeKind::Client)
        }
        Annotation::Lock(_, LockAnnotation::LeaseChecked { is_clock_correct: false, .. })
        | Annotation::Work(_, WorkAnnotation::Read { .. })
        | Annotation::Tenure(
            _,
            TenureAnnotation::LockDelayBegan { .. } | TenureAnnotation::RenewedByOther { .. },
        )
        | Annotation::Repetition(_) => beat.major_priority(KeyframeKind::Client),
        Annotation::Work(_, WorkAnnotation::WriteSent { .. }) => {
            Keyframe { to: beat.at + EPSILON, ..beat.major_priority(KeyframeKind::Client) }
        }
        Annotation::Work(_, WorkAnnotation::Aborted { .. }) | Annotation::WorkOverlap(_) => {
            beat.highlighted(KeyframeKind::Client)
        }
        Annotation::Fault(_, ref fault) => classify_fault(beat, fault),
        Annotation::Tenure(client, TenureAnnotation::Granted(grant)) => {
            classify_grant(beat, client, grant, setup)
        }
        Annotation::Tenure(_, TenureAnnotation::Ended(end)) => {
            classify_tenure_end(beat, end, setup)
        }
        Annotation::Server(_, ServerAnnotation::LeaderElected { .. }) => {
            beat.minor_priority(KeyframeKind::Fault)
        }
        Annotation::Server(
            _,
            ServerAnnotation::ClockJumped { .. }
            | ServerAnnotation::ReplicaPromoted { .. }
            | ServerAnnotation::SplitBrainBegan { .. }
            | ServerAnnotation::OutageBegan { .. },
        ) => beat.major_priority(KeyframeKind::Fault),
        Annotation::Tenure(..) | Annotation::Server(..) => {
            beat.normal_priority(KeyframeKind::Fault)
        }
        Annotation::Storage(StorageAnnotation::Accepted(save)) => {
            with_write_message(classify_write(beat, save, setup), &save.write, save.is_slow, setup)
        }
        Annotation::Storage(StorageAnnotation::Rejected(WriteRejection {
            write, is_slow, ..
        })) => {
            let beat = Keyframe {
                in_flight_caption: Some(in_flight_write_caption(write.client)),
                ..beat.highlighted(KeyframeKind::Rejection)
            };
            with_write_message(beat, &write, is_slow, setup)
        }
        Annotation::Lock(..)
        | Annotation::Work(..)
        | Annotation::Storage(_)
        | Annotation::StepsOmitted
        | Annotation::Truncated => beat,
    }
}

fn classify_fault(beat: Keyframe, fault: &FaultAnnotation) -> Keyframe {
    match *fault {
        FaultAnnotation::Paused {
            phase: freeze @ (PausePhase::FirstWhileHolding | PausePhase::LaterWhileHolding),
            ..
        } => {
            let min_caption_ms =
                if freeze == PausePhase::FirstWhileHolding { 2_000.0 } else { 0.0 };
            Keyframe {
                to: beat.at + EPSILON,
                min_caption_ms,
                ..beat.normal_priority(KeyframeKind::Fault)
            }
        }
        FaultAnnotation::Resumed(
            ResumeState::LossDetected
            | ResumeState::UnawareOfLoss
            | ResumeState::AboutToAbort { is_lost: true },
        ) => beat.highlighted(KeyframeKind::Client),
        FaultAnnotation::Resumed(_) => beat.minor_priority(KeyframeKind::Client),
        FaultAnnotation::HangEnded => beat,
        FaultAnnotation::Crashed { .. }
        | FaultAnnotation::Hung
        | FaultAnnotation::ReleaseFailed { .. }
        | FaultAnnotation::ShutDown { .. }
        | FaultAnnotation::MessageDelayed {
            message: DelayedMessage { route: Route::ToStorage, .. },
            ..
        } => beat.major_priority(KeyframeKind::Fault),
        _ => beat.normal_priority(KeyframeKind::Fault),
    }
}

fn classify_grant(beat: Keyframe, client: ClientId, grant: Grant, setup: &Setup) -> Keyframe {
    let (heard, handover) = match grant.effect {
        Some(GrantEffect::WorkStarted { at, handover, .. }) => (at, handover),
        Some(GrantEffect::ReplyDelayed(_)) => {
            return Keyframe { client: Some(client), ..beat.major_priority(KeyframeKind::Grant) };
        }
        Some(GrantEffect::Reacquired) | None => return beat.major_priority(KeyframeKind::Client),
    };
    let token = grant.token.filter(|_| setup.check.kind() == StorageCheckKind::Fencing);
    let label = token.map(|token| token.to_string()).unwrap_or_default();
    Keyframe {
        client: Some(client),
        to: heard.min(beat.at + setup.latency * 3 + EPSILON).max(beat.at),
        message: Some(InFlightMessage { client, is_grant: true, label }),
        importance: if handover == Handover::FirstGrant {
            Importance::Major
        } else {
            Importance::Normal
        },
        follows_lock_loss: matches!(handover, Handover::Lost { .. }),
        ..beat.normal_priority(KeyframeKind::Grant)
    }
}

fn classify_tenure_end(
    beat: Keyframe,
    TenureEnd { reason, kind, .. }: TenureEnd,
    setup: &Setup,
) -> Keyframe {
    match (reason, kind) {
        (_, Some(TenureEndKind::Expired { at, .. })) => Keyframe {
            min_caption_ms: 1_300.0,
            ..Keyframe::new(at, beat.caption).normal_priority(KeyframeKind::LeaseExpiry)
        },
        (LockEndReason::Released, _) if setup.workload.kind().repeats() => beat,
        (LockEndReason::Released | LockEndReason::Deleted { .. }, _) => {
            beat.major_priority(KeyframeKind::Client)
        }
        (LockEndReason::Expired | LockEndReason::Disconnected, _) => {
            beat.major_priority(KeyframeKind::LeaseExpiry)
        }
        (
            LockEndReason::Revoked | LockEndReason::ConnectionReused | LockEndReason::StateLost,
            _,
        ) => beat.major_priority(KeyframeKind::Fault),
    }
}

fn classify_write(beat: Keyframe, save: WriteAcceptance, setup: &Setup) -> Keyframe {
    match save.write.period {
        Some(_) if save.is_duplicate => beat.highlighted(KeyframeKind::Loss),
        Some(_) => beat.major_priority(KeyframeKind::Client),
        None if save.overwritten_client.is_some() => Keyframe {
            in_flight_caption: Some(in_flight_write_caption(save.write.client)),
            ..beat.highlighted(KeyframeKind::Loss)
        },
        None if save.is_late => beat.major_priority(KeyframeKind::Write),
        None if setup.workload.kind().repeats() => beat,
        None => beat.normal_priority(KeyframeKind::Write),
    }
}

/// Time stands still while a write flies. One that is slow is seen on its way anyhow.
fn with_write_message(beat: Keyframe, write: &Write, is_slow: bool, setup: &Setup) -> Keyframe {
    let message = InFlightMessage {
        client: write.client,
        is_grant: false,
        label: token_or_version(write, setup),
    };
    Keyframe {
        client: Some(write.client),
        from: if is_slow { beat.at - EPSILON } else { write.sent_at },
        message: (!is_slow).then_some(message),
        ..beat
    }
}

impl Keyframe {
    /// Something of usual weight that a client does.
    fn new(at: Time, caption: String) -> Keyframe {
        Keyframe {
            at,
            kind: KeyframeKind::Client,
            caption,
            in_flight_caption: None,
            client: None,
            from: at,
            to: at,
            message: None,
            importance: Importance::Normal,
            is_highlighted: false,
            follows_lock_loss: false,
            min_caption_ms: 0.0,
            start_ms: 0.0,
            advance_ms: 0.0,
            flight_ms: 0.0,
            dwell_ms: 0.0,
            advance_from: Time::ZERO,
        }
    }

    fn minor_priority(self, kind: KeyframeKind) -> Keyframe {
        Keyframe { kind, importance: Importance::Minor, ..self }
    }

    fn normal_priority(self, kind: KeyframeKind) -> Keyframe {
        Keyframe { kind, importance: Importance::Normal, ..self }
    }

    fn major_priority(self, kind: KeyframeKind) -> Keyframe {
        Keyframe { kind, importance: Importance::Major, ..self }
    }

    fn highlighted(self, kind: KeyframeKind) -> Keyframe {
        Keyframe { is_highlighted: true, ..self.major_priority(kind) }
    }
}
