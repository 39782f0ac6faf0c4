//! The captions of a played run. None of them says how long a fault lasts, or what follows the playhead.

use locksim_analysis::Run;
use locksim_analysis::annotation::{
    AnnotatedEvent, Annotation, FaultAnnotation, Grant, GrantEffect, LockAnnotation, PausePhase,
    RenewalSeries, ResumeState, ServerAnnotation, TenureAnnotation, WorkAnnotation,
};
use locksim_analysis::live::{Action, latest_opposite};
use locksim_analysis::run::{DelayedMessage, Overlap};
use locksim_analysis::snapshot::{ClientState, Snapshot};
use locksim_model::activity::Activity;
use locksim_model::service::LeaseClock;
use locksim_model::{ClientId, FaultKind, Route, ServerId, Setup, Target, Time};

use super::events::{NarrationStyle, describe_event};
use super::faults::message_name;
use super::names::{backend_name, capitalize, join_clients, sentence_case, server_name};
use super::phrases::spell_number;

/// The caption with which a stopped clock runs on.
pub const CONTINUATION: &str = "The clock runs on.";

/// Says who holds the lock at `now`, and what the reader can do.
pub fn invitation(run: &Run, now: Time) -> String {
    let state = match run.tenure_at(now).map(|tenure| tenure.client) {
        Some(holder) if run.workload().is_leader() => format!("Client {holder} is the leader."),
        Some(holder) => format!("Client {holder} holds the lock and works."),
        None => "Nobody holds the lock yet.".into(),
    };
    format!("{state} Tap a machine to break it.")
}

/// Returns the caption of an event, which relies on nothing that follows it.
pub fn event_caption(event: &AnnotatedEvent, run: &Run) -> Option<String> {
    let own = match event.annotation {
        Annotation::Fault(me, ref fault) => fault_caption(me, fault, run, event.at),
        Annotation::Server(server, change) => server_caption(server, change, run, event.at),
        Annotation::Lock(
            me,
            LockAnnotation::Renewed(RenewalSeries { is_first: true, is_lost: false, .. }),
        ) => Some(format!("Client {me} renews its lease.")),
        Annotation::Tenure(
            me,
            TenureAnnotation::Granted(Grant { effect: Some(GrantEffect::ReplyDelayed(_)), .. }),
        ) => Some(format!("Client {me} is granted the lock, but has yet to hear of it.")),
        Annotation::WorkOverlap(ref overlap) => Some(overlap_caption(overlap, run)),
        Annotation::Work(_, WorkAnnotation::Read { .. }) | Annotation::Repetition(_) => {
            return None;
        }
        _ => None,
    };
    own.or_else(|| describe_event(event, NarrationStyle::Caption, run))
}

fn overlap_caption(overlap: &Overlap, run: &Run) -> String {
    let activity = if run.workload().is_scheduled() { "run the job" } else { "act as leader" };
    format!("Clients {} now {activity} at the same time.", join_clients(&overlap.first_clients))
}

/// Returns the caption of a client's fault, or `None` if that of a story will do.
fn fault_caption(me: ClientId, fault: &FaultAnnotation, run: &Run, at: Time) -> Option<String> {
    let setup = run.setup();
    let service = backend_name(setup.service.kind());
    let is_holder = run.tenure_at(at).is_some_and(|tenure| tenure.client == me);
    let peer =
        |server: Option<ServerId>| server.map_or(service.into(), |id| server_name(id, setup));
    Some(match *fault {
        FaultAnnotation::Paused { phase: PausePhase::Waiting, .. } => {
            format!("Client {me} is paused, and does not hold the lock.")
        }
        FaultAnnotation::Paused { .. } => format!("Client {me} is paused, and notices nothing."),
        FaultAnnotation::Resumed(ResumeState::Waiting) => format!("Client {me} resumes."),
        FaultAnnotation::Crashed { .. } if is_holder && setup.profile().expires() => {
            format!("Client {me} crashes, but its lock remains until the lease expires.")
        }
        FaultAnnotation::MessageDelayed {
            message: DelayedMessage { route, topic, delay: Some(_), .. },
            ..
        } if route != Route::ToStorage => {
            format!("{} is delayed.", capitalize(&message_name(me, route, topic, setup)))
        }
        FaultAnnotation::Partitioned { ref servers, .. } => {
            let server = *servers.first()?;
            let result = match server {
                Some(_) => lock_state(run, at),
                None if is_holder && !setup.check.shares_lock_connection() => {
                    " It can still reach storage.".into()
                }
                None => String::new(),
            };
            format!("Client {me} is partitioned from {}.{result}", peer(server))
        }
        FaultAnnotation::PartitionHealed { server, .. } => {
            format!("Client {me} can reach {} again.", peer(server))
        }
        _ => return None,
    })
}

/// Returns the caption of a server's fault, or `None` if that of a story will do.
fn server_caption(
    server: ServerId,
    change: ServerAnnotation,
    run: &Run,
    at: Time,
) -> Option<String> {
    let setup = run.setup();
    let name = server_name(server, setup);
    Some(match change {
        ServerAnnotation::Down { .. } => {
            format!("{} crashes and forgets its keys.{}", capitalize(&name), lock_state(run, at))
        }
        ServerAnnotation::Up => format!("{} is back, without any keys.", capitalize(&name)),
        ServerAnnotation::ClockJumped { displaced: None, .. } if setup.servers() > 1 => {
            format!("The clock on {name} jumps past the lease.{}", lock_state(run, at))
        }
        ServerAnnotation::ClockJumped { displaced: None, .. } => {
            format!("The server’s wall clock jumps, but {}.", immunity_to_jump(setup))
        }
        _ => return None,
    })
}

/// Says why a jump of the server's clock has cost nobody the lock.
fn immunity_to_jump(setup: &Setup) -> &'static str {
    let profile = setup.profile();
    if !profile.expires() {
        "this lock never expires"
    } else if profile.is_timed_by_waiters() || profile.uses_client_clocks() {
        "the clients time the lease with their own clocks"
    } else if profile.lease_clock == LeaseClock::Monotonic {
        "leases are timed by a monotonic clock"
    } else {
        "no lease expires because of it"
    }
}

/// Returns a sentence with a leading space on what a server's fault at `at` leaves of the lock, or an empty
/// string if there is nothing to say.
fn lock_state(run: &Run, at: Time) -> String {
    let service = Snapshot::of(run, at).service;
    let all = service.servers.len();
    let lost = run.tenures.iter().find(|tenure| tenure.span.to == at);
    let holder = match (lost, service.lock.holder()) {
        (Some(lost), _) => return format!(" Client {} no longer holds the lock.", lost.client),
        (None, Some(holder)) if all > 1 => holder,
        (None, _) => return String::new(),
    };
    let keys = service.servers.iter().filter(|server| server.key == Some(holder)).count();
    format!(" Client {holder} still has {} of {} keys.", spell_number(keys), spell_number(all))
}

/// Returns the caption of an action that has no event of its own at `now`.
pub fn quiet_action_caption(action: Action, run: &Run, now: Time) -> String {
    let fault = action.fault();
    let Some(id) = fault.target.client() else {
        let backend = sentence_case(backend_name(run.setup().service.kind()));
        return match action {
            Action::Start(_) => format!("{backend} is already down, so nothing changes."),
            Action::End(_) => format!("{backend} is not back yet, because it has to wait."),
        };
    };
    let activity = Snapshot::of(run, now).clients[id.index()].activity;
    let is_done = !run.is_recurring() && run.attempt_at(id, now).finished_at <= now;
    match (action, fault.kind) {
        (Action::End(_), FaultKind::Delay) => format!("The network lets {id}’s write through."),
        (Action::End(_), _) => format!("That fault is over, but nothing changes for {id} yet."),
        (Action::Start(_), _) if activity == Activity::Dead => {
            format!("Client {id} is down, so nothing changes for now.")
        }
        (Action::Start(_), _) if is_done => {
            format!("Client {id} has already finished, so nothing changes.")
        }
        (Action::Start(_), FaultKind::Delay) => {
            format!("The network will hold back {id}’s next write.")
        }
        (Action::Start(_), _) => format!("Nothing changes for {id} yet."),
    }
}

/// Says what the clients do or wait for when the clock stops at `at`, and which fault needs an end.
pub fn stop_caption(run: &Run, at: Time) -> String {
    let snapshot = Snapshot::of(run, at);
    let state = work_state(run, &snapshot)
        .or_else(|| snapshot.clients.iter().find_map(|client| wait_state(client, run, &snapshot)))
        .unwrap_or_else(|| rest_state(run, &snapshot));

    let fault = latest_opposite(run, at).map(Action::fault);
    let request = fault.and_then(|fault| match (fault.kind, fault.target) {
        (FaultKind::Pause, Target::Client(id)) => Some(format!(" Now resume {id}.")),
        (FaultKind::Delay, Target::Message(id, _)) => Some(format!(" Now deliver {id}’s write.")),
        (_, Target::Service) => Some(" Now bring the service back.".into()),
        _ => None,
    });
    format!("{state}.{}", request.unwrap_or_default())
}

/// Says who leads or runs a job, if anyone does.
fn work_state(run: &Run, snapshot: &Snapshot) -> Option<String> {
    let is_working = |client: &&ClientState| match client.activity {
        Activity::Reading | Activity::Working => true,
        Activity::Writing => client.storage_message.is_none(),
        _ => false,
    };
    let working: Vec<&ClientState> = snapshot.clients.iter().filter(is_working).collect();
    let ids: Vec<ClientId> = working.iter().map(|client| client.id).collect();
    Some(match working[..] {
        [] => return None,
        [&ClientState { id, job: Some(job), .. }] => format!("Client {id} is running job {job}"),
        [&ClientState { id, .. }] if run.is_recurring() => format!("Client {id} goes on leading"),
        [&ClientState { id, .. }] => format!("Client {id} is still working"),
        _ => format!("Clients {} go on working at the same time", join_clients(&ids)),
    })
}

/// Says what `client` waits for, if it does.
fn wait_state(client: &ClientState, run: &Run, snapshot: &Snapshot) -> Option<String> {
    let id = client.id;
    let service = &snapshot.service;
    let backend = backend_name(run.setup().service.kind());
    let reachable = service.servers.iter().filter(|server| !server.is_down).count();
    let object = match (client.activity, service.lock.holder()) {
        (Activity::Writing, _) => "storage to confirm its write".into(),
        (Activity::Waiting(_) | Activity::Releasing, _) if service.has_outage || reachable == 0 => {
            format!("{backend} to answer")
        }
        (Activity::Waiting(_) | Activity::Releasing, _) if client.partitions.contains(&None) => {
            format!("a connection to {backend}")
        }
        (Activity::Waiting(_), Some(holder)) if holder == id => "its own old lock".into(),
        (Activity::Waiting(_), Some(holder)) => format!("the lock, which {holder} still holds"),
        (Activity::Waiting(_), None) if service.servers.len() > 1 => {
            "a majority of the servers".into()
        }
        (Activity::Waiting(_), None) => "the lock".into(),
        _ => return None,
    };
    Some(format!("Client {id} waits for {object}"))
}

/// Describes a run in which no client works or waits.
fn rest_state(run: &Run, snapshot: &Snapshot) -> String {
    let is_stalled =
        |client: &ClientState| matches!(client.activity, Activity::Paused | Activity::Hung);
    let is_down = |client: &ClientState| client.exit.is_some();
    match snapshot.service.lock.holder() {
        _ if snapshot.clients.iter().all(is_down) => "Every client is down".into(),
        Some(holder) if run.workload().is_scheduled() => {
            format!("No job is running, and {holder} still holds the lock")
        }
        _ if run.workload().is_scheduled() => "No job is running".into(),
        _ if run.workload().is_leader() => "Nobody leads".into(),
        _ if snapshot.clients.iter().any(is_stalled) => "No other client has anything to do".into(),
        _ => "No client has anything left to do".into(),
    }
}
