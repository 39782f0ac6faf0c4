//! Converts the faults in a query into operations for the harness to perform.

use anyhow::{Result, bail};
use locksim_conformance::clients::{Case, RenewalPhase};
use locksim_conformance::trigger::Trigger;
use locksim_model::fault::ClockDirection;
use locksim_model::{
    Anchor, ClientId, Duration, Fault, FaultKind, Route, ServerId, ServiceKind, Start, Target,
};
use rustix::process::Signal;

use crate::proxy::Direction;

/// How much longer a client stays paused when the proxy has held back its renewal. The delay lets
/// the reply arrive before the client resumes. Otherwise, the request would time out, which could
/// not happen in the case being tested: a pause that begins just before the renewal is sent.
const RENEWAL_REPLY_DELAY: Duration = Duration::from_millis(50);

/// The time that Redis is given to start.
const REDIS_START_TIME: Duration = Duration::from_secs(1);

/// Whether an operation begins or ends a fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Edge {
    Begin,
    End,
}

/// A client's connections to one server, or to all of them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Link {
    pub client: ClientId,
    pub server: Option<ServerId>,
}

/// An action on a client, its connections or the servers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Operation {
    Signal(ClientId, Signal),
    Hang(ClientId, Edge),
    /// Makes the client's work block forever instead of returning, so that it never releases.
    LeakLock(ClientId),
    SetClientClock(ClientId, ClockDirection, Duration),
    /// Holds traffic back and delivers it when the partition heals.
    Partition(Link, Edge),
    /// Makes each connection that carries a request go silent for good.
    Blackhole(Link, Edge),
    Refuse(Link, Edge),
    DelayNext(Link, Direction, Duration),
    LoseNext(Link, Direction),
    /// Delays the client's next write on its way to storage.
    DelayWrite(ClientId, Duration),
    /// Kills one server or all of them, and restarts them when the fault ends.
    ServerDown(Option<ServerId>, Edge),
    SetServerClock(ServerId, Duration),
    Revoke(ClientId),
    Failover,
    /// Promotes the replica, but leaves one client connected to the old primary.
    SplitBrain(ClientId, Edge),
}

/// An operation, and its offset from the start of its fault.
pub type TimedOperation = (Duration, Operation);

/// One fault, as the harness injects it.
pub struct Injection {
    pub trigger: Trigger,
    /// The operations, in chronological order.
    pub steps: Vec<TimedOperation>,
}

/// Returns an injection for each fault of a case.
pub fn for_case(case: &Case) -> Result<Vec<Injection>> {
    let faults = case.resolved().setup().faults;
    let injection = |(fault, trigger)| {
        let mut steps = fault_steps(case, fault)?;
        steps.sort_by_key(|(offset, _)| *offset);
        Ok(Injection { trigger, steps })
    };
    faults.iter().zip(case.triggers()).map(injection).collect()
}

fn fault_steps(case: &Case, fault: &Fault) -> Result<Vec<TimedOperation>> {
    if fault.restarts_client() {
        bail!("the harness cannot restart a client, so crash and stop take no duration");
    }
    let amount = fault.extent.amount().unwrap_or_default();
    let now = |operation| vec![(Duration::ZERO, operation)];
    Ok(match (fault.kind, fault.target) {
        (FaultKind::Pause, Target::Client(client)) => {
            let link = Link { client, server: None };
            let (mut steps, resume_after) = match case.renewal_phase {
                Some(RenewalPhase::Due) => (
                    during(fault, |edge| Operation::Partition(link, edge)),
                    amount + RENEWAL_REPLY_DELAY,
                ),
                Some(RenewalPhase::Sent | RenewalPhase::Done) | None => (Vec::new(), amount),
            };
            steps.extend(now(Operation::Signal(client, Signal::STOP)));
            steps.push((resume_after, Operation::Signal(client, Signal::CONT)));
            steps
        }
        (FaultKind::Crash, Target::Client(client)) => now(Operation::Signal(client, Signal::KILL)),
        (FaultKind::Shutdown, Target::Client(client)) => {
            now(Operation::Signal(client, Signal::TERM))
        }
        (FaultKind::Hang, Target::Client(client)) => {
            during(fault, |edge| Operation::Hang(client, edge))
        }
        (FaultKind::ReleaseFailure, Target::Client(client)) => now(Operation::LeakLock(client)),
        (FaultKind::ClockJump, Target::Client(client)) => {
            now(Operation::SetClientClock(client, ClockDirection::Forward, amount))
        }
        (FaultKind::ClockRollback, Target::Client(client)) => {
            now(Operation::SetClientClock(client, ClockDirection::Backward, amount))
        }
        (FaultKind::ClockJump, Target::Server(server)) => {
            now(Operation::SetServerClock(server, amount))
        }
        (FaultKind::Partition, Target::Connection(client, server)) => {
            during(fault, |edge| Operation::Partition(Link { client, server }, edge))
        }
        (FaultKind::Delay, Target::Message(client, Route::ToStorage))
            if case.has_storage && fault.start == Start::at_anchor(client, Anchor::Write) =>
        {
            now(Operation::DelayWrite(client, amount))
        }
        (FaultKind::Delay | FaultKind::MessageLoss, Target::Message(client, route)) => {
            let direction = match route {
                Route::ToService(_) => Direction::Request,
                Route::FromService(_) => Direction::Reply,
                Route::ToStorage | Route::FromStorage => bail!(
                    "the only supported storage fault is a delayed write, such as delay:A-storage:write:8"
                ),
            };
            let link = Link { client, server: route.server() };
            now(fault.extent.duration().map_or(Operation::LoseNext(link, direction), |delay| {
                Operation::DelayNext(link, direction, delay)
            }))
        }
        (
            FaultKind::Outage
            | FaultKind::RefusingOutage
            | FaultKind::DroppingOutage
            | FaultKind::StateLossOutage,
            _,
        ) => outage_steps(case, fault),
        (FaultKind::Restart, Target::Server(server)) => restart_steps(case, fault, server),
        (FaultKind::Revoke, Target::Client(client)) => now(Operation::Revoke(client)),
        (FaultKind::Failover, _) => now(Operation::Failover),
        (FaultKind::SplitBrain, Target::Client(client)) => {
            during(fault, |edge| Operation::SplitBrain(client, edge))
        }
        (kind, target) => bail!("the fault table does not allow {kind:?} on {target:?}"),
    })
}

/// Returns the step that begins a fault and, unless it is permanent, the step that ends it.
fn during(fault: &Fault, operation: impl Fn(Edge) -> Operation) -> Vec<TimedOperation> {
    let end = fault.extent.duration().map(|duration| (duration, operation(Edge::End)));
    [(Duration::ZERO, operation(Edge::Begin))].into_iter().chain(end).collect()
}

/// Returns the steps of a server whose host is down. As in the model, requests get no reply, and are
/// not refused either.
fn restart_steps(case: &Case, fault: &Fault, server: ServerId) -> Vec<TimedOperation> {
    let server = Some(server);
    let links = case.resolved().setup().client_ids().map(|client| Link { client, server });
    let mut steps: Vec<_> =
        links.flat_map(|link| during(fault, |edge| Operation::Partition(link, edge))).collect();

    for (offset, operation) in during(fault, |edge| Operation::ServerDown(server, edge)) {
        steps.push((offset.saturating_sub(REDIS_START_TIME), operation));
    }
    steps
}

fn outage_steps(case: &Case, fault: &Fault) -> Vec<TimedOperation> {
    let setup = *case.resolved().setup();
    let operation = match fault.kind {
        FaultKind::Outage => Operation::Partition,
        FaultKind::DroppingOutage => Operation::Blackhole,
        _ => Operation::Refuse,
    };
    let links = setup.client_ids().map(|client| Link { client, server: None });
    let mut steps: Vec<_> =
        links.flat_map(|link| during(fault, |edge| operation(link, edge))).collect();

    // A server that hangs keeps its connections open, and a restart would prolong a very short
    // outage. In both cases, leave the server running unless a session could expire.
    let duration = fault.duration();
    let lead_time = restart_lead_time(setup.service.kind(), fault.kind);
    let is_too_short = fault.kind == FaultKind::RefusingOutage && Some(duration) < lead_time;
    let is_silent = matches!(fault.kind, FaultKind::Outage | FaultKind::DroppingOutage);
    let keeps_running =
        (is_silent || is_too_short) && duration + setup.renewal_interval() < setup.granted_lease();
    if !keeps_running && let Some(lead_time) = lead_time {
        steps.extend([
            (Duration::ZERO, Operation::ServerDown(None, Edge::Begin)),
            (duration.saturating_sub(lead_time), Operation::ServerDown(None, Edge::End)),
        ]);
    }
    steps
}

/// Returns how long before the end of an outage the servers must be restarted, or `None` if they
/// keep running during the outage. etcd and ZooKeeper have to be killed, because they would
/// otherwise expire sessions during the outage.
fn restart_lead_time(service: ServiceKind, outage: FaultKind) -> Option<Duration> {
    match service {
        ServiceKind::Etcd => Some(Duration::from_millis(1_500)),
        ServiceKind::ZooKeeper => Some(Duration::from_millis(2_500)),
        ServiceKind::Redis | ServiceKind::Redlock if outage == FaultKind::StateLossOutage => {
            Some(REDIS_START_TIME)
        }
        ServiceKind::Redis
        | ServiceKind::Redlock
        | ServiceKind::Chubby
        | ServiceKind::Kubernetes
        | ServiceKind::Postgres
        | ServiceKind::ShedLock
        | ServiceKind::Consul => None,
    }
}
