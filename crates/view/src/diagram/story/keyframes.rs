//! Selects the events of a run that become keyframes of its animation, and ranks them by
//! importance.

use locksim_analysis::annotation::{
    AnnotatedEvent, Annotation, FaultAnnotation, Grant, GrantEffect, Handover, LockAnnotation,
    PausePhase, ResumeState, ServerAnnotation, StorageAnnotation, TenureAnnotation, TenureEnd,
    TenureEndKind, WorkAnnotation, WriteAcceptance, WriteRejection,
};
use locksim_analysis::run::DelayedMessage;
use locksim_analysis::sort::CompactSort as _;
use locksim_analysis::{Run, annotate};
use locksim_model::event::{LockEndReason, Node, Write};
use locksim_model::{ClientId, Duration, Route, Setup, Time};

use super::{Importance, InFlightMessage, Keyframe, KeyframeKind};
use crate::text::{
    NarrationStyle, describe_event, intro_caption, never_acquires_clause, token_or_version,
};

/// The maximum number of keyframes in one episode of a scheduled job or a leader election.
///
/// Two kinds of event get a keyframe even past this limit: the first write that causes a violation,
/// and clients working at the same time.
const MAX_KEYFRAMES: usize = 16;

/// A short duration that separates otherwise simultaneous events.
const EPSILON: Duration = Duration::from_millis(1);

/// Returns the keyframes of a run in chronological order, without playback timing.
pub fn select_keyframes(run: &Run) -> Vec<Keyframe> {
    let violation = run.first_violating_write().map(|accepted| accepted.event);
    let mut keyframes: Vec<Keyframe> = Vec::new();
    // Captions normally cover only the events that decide the outcome. Client A cannot know which
    // events those are, so the client view describes every step instead.
    let style = if run.is_client_view { NarrationStyle::Log } else { NarrationStyle::Caption };
    let mut later_faults = run.chosen_faults().skip(1).peekable();
    let mut episode_start = 0;
    for annotated in annotate(run) {
        let Some(caption) = describe_event(&annotated, style, run) else { continue };
        // A further fault begins a new episode, whose captions may repeat those of the last.
        while later_faults.next_if(|fault| fault.event <= annotated.event).is_some() {
            episode_start = keyframes.len();
        }
        let episode = &keyframes[episode_start..];
        let is_full = episode.len() >= MAX_KEYFRAMES
            && Some(annotated.event) != violation
            && !matches!(annotated.annotation, Annotation::WorkOverlap(_));
        if !run.is_recurring()
            || (!is_full && episode.iter().all(|existing| existing.caption != caption))
        {
            keyframes.push(classify(
                Keyframe { event: Some(annotated.event), ..Keyframe::new(annotated.at, caption) },
                &annotated.annotation,
                run.setup(),
            ));
        }
    }
    let waiting = &run.trace.outcome.waiting;
    if !waiting.is_empty() {
        keyframes.push(
            Keyframe::new(run.end, never_acquires_clause(run, waiting) + ".")
                .with_major_importance(KeyframeKind::NeverAcquired),
        );
    }
    keyframes.compact_sort_by_key(|keyframe| keyframe.at);
    extend_expiries(&mut keyframes, run);
    keyframes.insert(
        0,
        Keyframe::new(Time::ZERO, intro_caption(run.workload()).into())
            .with_major_importance(KeyframeKind::Intro),
    );
    keyframes
}

/// Returns a keyframe for every event that `describe` has a caption for, and for the start of every overlap
/// of work. They are in chronological order, without an intro.
pub fn all_keyframes(
    run: &Run,
    describe: fn(&AnnotatedEvent, &Run) -> Option<String>,
) -> Vec<Keyframe> {
    let mut annotated = annotate(run);
    // The log has only the longest overlap, which may be yet to come.
    annotated.retain(|event| !matches!(event.annotation, Annotation::WorkOverlap(_)));
    annotated.extend(run.work_overlaps.iter().map(|overlap| AnnotatedEvent {
        event: run.trace.events.partition_point(|event| event.at <= overlap.span.from),
        at: overlap.span.from,
        actor: Node::Storage,
        annotation: Annotation::WorkOverlap(overlap.clone()),
        is_step: false,
    }));

    let keyframe = |event: &AnnotatedEvent| {
        let keyframe = Keyframe::new(event.at, describe(event, run)?);
        Some(classify(
            Keyframe { event: Some(event.event), ..keyframe },
            &event.annotation,
            run.setup(),
        ))
    };
    let mut keyframes: Vec<Keyframe> = annotated.iter().filter_map(keyframe).collect();
    keyframes.compact_sort_by_key(|keyframe| keyframe.at);
    extend_expiries(&mut keyframes, run);
    keyframes
}

/// Lets playback rest where a lease has expired for the service too. The holder's own deadline comes
/// first, because it allows for latency and clock drift.
fn extend_expiries(keyframes: &mut [Keyframe], run: &Run) {
    let mut next = run.end;
    for keyframe in keyframes.iter_mut().rev() {
        if keyframe.kind == KeyframeKind::LeaseExpiry
            && let Some(tenure) = run.tenure_at(keyframe.at)
            && tenure.lease_expired_at <= keyframe.at + EPSILON
            && let Some(lease) = tenure.end.and_then(|end| Some(end.period?.lease))
            && let Some(deadline) =
                run.trace.causes.deadline_at(lease.owner(), lease.server, keyframe.at)
            && deadline <= next
        {
            keyframe.to = keyframe.to.max(deadline);
        }
        next = keyframe.from;
    }
}

/// Assigns a keyframe its kind, importance and in-flight message.
fn classify(keyframe: Keyframe, annotation: &Annotation, setup: &Setup) -> Keyframe {
    match *annotation {
        Annotation::Lock(_, LockAnnotation::Renewed(_)) => {
            keyframe.with_minor_importance(KeyframeKind::Client)
        }
        Annotation::Lock(_, LockAnnotation::LeaseChecked { is_clock_correct: false, .. })
        | Annotation::Work(_, WorkAnnotation::Read { .. })
        | Annotation::Tenure(
            _,
            TenureAnnotation::LockDelayBegan { .. } | TenureAnnotation::RenewedByOther { .. },
        )
        | Annotation::Repetition(_) => keyframe.with_major_importance(KeyframeKind::Client),
        Annotation::Work(_, WorkAnnotation::WriteSent { .. }) => Keyframe {
            to: keyframe.at + EPSILON,
            ..keyframe.with_major_importance(KeyframeKind::Client)
        },
        Annotation::Work(_, WorkAnnotation::Aborted { .. }) | Annotation::WorkOverlap(_) => {
            keyframe.with_major_importance(KeyframeKind::Client)
        }
        Annotation::Fault(_, ref fault) => classify_fault(keyframe, fault),
        Annotation::Tenure(client, TenureAnnotation::Granted(grant)) => {
            classify_grant(keyframe, client, grant, setup)
        }
        Annotation::Tenure(_, TenureAnnotation::Ended(end)) => {
            classify_tenure_end(keyframe, end, setup)
        }
        Annotation::Server(_, ServerAnnotation::LeaderElected { .. }) => Keyframe {
            // The new leader immediately serves the requests that have waited for it.
            pending_event: keyframe.event.map(|event| event + 1),
            ..keyframe.with_minor_importance(KeyframeKind::Fault)
        },
        Annotation::Server(
            _,
            ServerAnnotation::ClockJumped { .. }
            | ServerAnnotation::ReplicaPromoted { .. }
            | ServerAnnotation::SplitBrainBegan { .. }
            | ServerAnnotation::OutageBegan { .. },
        ) => keyframe.with_major_importance(KeyframeKind::Fault),
        Annotation::Tenure(..) | Annotation::Server(..) => {
            keyframe.with_normal_importance(KeyframeKind::Fault)
        }
        Annotation::Storage(StorageAnnotation::Accepted(accepted)) => with_write_message(
            classify_write(keyframe, accepted, setup),
            &accepted.write,
            accepted.is_slow,
            setup,
        ),
        Annotation::Storage(StorageAnnotation::Rejected(WriteRejection {
            write, is_slow, ..
        })) => {
            let keyframe = keyframe.with_major_importance(KeyframeKind::Rejection);
            with_write_message(keyframe, &write, is_slow, setup)
        }
        Annotation::Lock(..)
        | Annotation::Work(..)
        | Annotation::Storage(_)
        | Annotation::StepsOmitted
        | Annotation::Truncated => keyframe,
    }
}

fn classify_fault(keyframe: Keyframe, fault: &FaultAnnotation) -> Keyframe {
    match *fault {
        FaultAnnotation::Paused {
            phase: PausePhase::FirstWhileHolding | PausePhase::LaterWhileHolding,
            ..
        } => Keyframe {
            to: keyframe.at + EPSILON,
            ..keyframe.with_normal_importance(KeyframeKind::Fault)
        },
        FaultAnnotation::Resumed(
            ResumeState::LossDetected
            | ResumeState::UnawareOfLoss
            | ResumeState::AboutToAbort { is_lost: true },
        ) => keyframe.with_major_importance(KeyframeKind::Client),
        FaultAnnotation::Resumed(_) => keyframe.with_minor_importance(KeyframeKind::Client),
        FaultAnnotation::HangEnded => keyframe,
        FaultAnnotation::Crashed { .. }
        | FaultAnnotation::Hung
        | FaultAnnotation::ReleaseFailed { .. }
        | FaultAnnotation::ShutDown { .. }
        | FaultAnnotation::MessageDelayed {
            message: DelayedMessage { route: Route::ToStorage, .. },
            ..
        } => keyframe.with_major_importance(KeyframeKind::Fault),
        _ => keyframe.with_normal_importance(KeyframeKind::Fault),
    }
}

fn classify_grant(keyframe: Keyframe, client: ClientId, grant: Grant, setup: &Setup) -> Keyframe {
    let (received_at, handover) = match grant.effect {
        Some(GrantEffect::WorkStarted { at, handover, .. }) => (at, handover),
        Some(GrantEffect::ReplyDelayed(_)) => {
            return Keyframe {
                client: Some(client),
                ..keyframe.with_major_importance(KeyframeKind::Grant)
            };
        }
        Some(GrantEffect::Reacquired) | None => {
            return keyframe.with_major_importance(KeyframeKind::Client);
        }
    };
    let token = setup.check.checked_token(grant.token);
    let label = token.map(|token| token.to_string()).unwrap_or_default();
    Keyframe {
        client: Some(client),
        to: received_at.min(keyframe.at + setup.latency * 3 + EPSILON).max(keyframe.at),
        message: Some(InFlightMessage { client, is_grant: true, label }),
        importance: if handover == Handover::FirstGrant {
            Importance::Major
        } else {
            Importance::Normal
        },
        follows_lock_loss: matches!(handover, Handover::Lost { .. }),
        // The first grant introduces the majority.
        needs_look: handover == Handover::FirstGrant && setup.servers() > 1,
        ..keyframe.with_normal_importance(KeyframeKind::Grant)
    }
}

fn classify_tenure_end(
    keyframe: Keyframe,
    TenureEnd { reason, kind, .. }: TenureEnd,
    setup: &Setup,
) -> Keyframe {
    match (reason, kind) {
        (_, Some(TenureEndKind::Expired { at, .. })) => Keyframe {
            at,
            from: at,
            to: at,
            ..keyframe.with_normal_importance(KeyframeKind::LeaseExpiry)
        },
        (LockEndReason::Released, _) if setup.workload.kind().repeats() => keyframe,
        (LockEndReason::Released | LockEndReason::Deleted { .. }, _) => {
            keyframe.with_major_importance(KeyframeKind::Client)
        }
        (LockEndReason::Expired | LockEndReason::Disconnected | LockEndReason::NodeFailed, _) => {
            keyframe.with_major_importance(KeyframeKind::LeaseExpiry)
        }
        (
            LockEndReason::Revoked | LockEndReason::ConnectionReused | LockEndReason::StateLost,
            _,
        ) => keyframe.with_major_importance(KeyframeKind::Fault),
    }
}

fn classify_write(keyframe: Keyframe, accepted: WriteAcceptance, setup: &Setup) -> Keyframe {
    match accepted.write.period {
        Some(_) if accepted.is_duplicate => keyframe.with_major_importance(KeyframeKind::Loss),
        Some(_) => keyframe.with_major_importance(KeyframeKind::Client),
        None if accepted.overwritten_client.is_some() => {
            keyframe.with_major_importance(KeyframeKind::Loss)
        }
        None if accepted.is_late => keyframe.with_major_importance(KeyframeKind::Write),
        None if setup.workload.kind().repeats() => keyframe,
        None => keyframe.with_normal_importance(KeyframeKind::Write),
    }
}

/// Adds an animation of `write` traveling to storage to a keyframe. Simulation time stops while it
/// plays.
///
/// A slow write gets no such animation because it already takes visible time to arrive.
fn with_write_message(keyframe: Keyframe, write: &Write, is_slow: bool, setup: &Setup) -> Keyframe {
    let keyframe = Keyframe { client: Some(write.client), ..keyframe };
    if is_slow {
        return Keyframe { from: keyframe.at - EPSILON, message: None, ..keyframe };
    }

    let message = InFlightMessage {
        client: write.client,
        is_grant: false,
        label: token_or_version(write, setup),
    };
    Keyframe { from: write.sent_at, message: Some(message), ..keyframe }
}

impl Keyframe {
    /// Creates a keyframe of kind `Client` with normal importance.
    fn new(at: Time, caption: String) -> Keyframe {
        Keyframe {
            at,
            kind: KeyframeKind::Client,
            caption,
            client: None,
            event: None,
            pending_event: None,
            from: at,
            to: at,
            message: None,
            importance: Importance::Normal,
            follows_lock_loss: false,
            needs_look: false,
            start_ms: 0.0,
            advance_ms: 0.0,
            flight_ms: 0.0,
            advance_from: Time::ZERO,
        }
    }

    fn with_minor_importance(self, kind: KeyframeKind) -> Keyframe {
        Keyframe { kind, importance: Importance::Minor, ..self }
    }

    fn with_normal_importance(self, kind: KeyframeKind) -> Keyframe {
        Keyframe { kind, importance: Importance::Normal, ..self }
    }

    fn with_major_importance(self, kind: KeyframeKind) -> Keyframe {
        Keyframe { kind, importance: Importance::Major, ..self }
    }
}
