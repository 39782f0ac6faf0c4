//! Converts the faults in a query into a schedule of operations for the harness to perform.

use anyhow::{Result, bail};
use locksim_conformance::clients::{Case, RenewalPhase};
use locksim_model::{ClientId, Duration, Fault, FaultKind, ServiceKind, Start, Target, Time};
use rustix::process::Signal;

/// How much longer a client stays paused when the proxy has held back its renewal. The delay lets
/// the reply arrive before the client resumes. Otherwise, the request would time out, which could
/// not happen in the case being tested: a pause that begins just before the renewal is sent.
const RENEWAL_REPLY_DELAY: Duration = Duration::from_millis(50);

/// An action on a client or the servers. A `bool` field is true when the fault begins and false
/// when it ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Operation {
    Signal(ClientId, Signal),
    /// Holds traffic back and delivers it when the partition heals.
    Partition(ClientId, bool),
    /// Drops requests, so that they never get a reply.
    Blackhole(ClientId, bool),
    Refuse(ClientId, bool),
    KillServers,
    StartServers,
    TerminateSession(ClientId),
    Failover,
}

/// Returns all operations of a case in chronological order.
pub fn for_case(case: &Case) -> Result<Vec<(Time, Operation)>> {
    let mut all = Vec::new();
    for fault in case.resolved().setup().faults.iter() {
        let Start::At(at) = fault.start else {
            bail!("faults for black-box clients must start at a fixed time");
        };
        all.extend(
            fault_operations(case, fault, at)?
                .into_iter()
                .map(|(offset, operation)| (at + offset, operation)),
        );
    }
    all.sort_by_key(|(at, _)| *at);
    Ok(all)
}

/// Returns the operations for one fault, each with its offset from the start of the fault.
fn fault_operations(case: &Case, fault: &Fault, at: Time) -> Result<Vec<(Duration, Operation)>> {
    use Operation::{Blackhole, Partition, Refuse};
    let (resolved, now, duration) = (case.resolved(), Duration::ZERO, fault.duration());
    let during = |operation: fn(ClientId, bool) -> Operation, client| {
        let end = fault.extent.duration().map(|duration| (duration, operation(client, false)));
        [(now, operation(client, true))].into_iter().chain(end)
    };
    let signal = |client, signal| vec![(now, Operation::Signal(client, signal))];
    Ok(match (fault.kind, fault.target) {
        (FaultKind::Pause, Target::Client(client)) => {
            let holds_renewal = case.renewal_phase == Some(RenewalPhase::Due);
            let resume_after =
                if holds_renewal { duration + RENEWAL_REPLY_DELAY } else { duration };
            let mut all: Vec<_> = during(Partition, client).filter(|_| holds_renewal).collect();
            all.extend(signal(client, Signal::STOP));
            all.push((resume_after, Operation::Signal(client, Signal::CONT)));
            all
        }
        (FaultKind::Crash, Target::Client(client)) => signal(client, Signal::KILL),
        (FaultKind::Shutdown, Target::Client(client)) => signal(client, Signal::TERM),
        (FaultKind::Partition, Target::Connection(client, None)) => {
            during(Partition, client).collect()
        }
        (FaultKind::Outage | FaultKind::RefusingOutage | FaultKind::StateLossOutage, _) => {
            // Blackholing works only with HTTP, where each request gets its own connection.
            let hang = if resolved.setup().service.kind() == ServiceKind::Kubernetes {
                Blackhole
            } else {
                Partition
            };
            let operation = if fault.kind == FaultKind::Outage { hang } else { Refuse };
            let mut all: Vec<_> =
                resolved.setup().client_ids().flat_map(|it| during(operation, it)).collect();
            // A server that hangs keeps its connections open. If the outage is too short for a
            // session to expire, leave the server running to preserve that behavior.
            let silence = duration + resolved.setup().renewal_interval();
            let is_brief = fault.kind == FaultKind::Outage
                && silence < resolved.setup().profile().granted_lease;
            if let Some(lead_time) =
                restart_lead_time(resolved.setup().service.kind(), fault.kind).filter(|_| !is_brief)
            {
                all.extend([
                    (now, Operation::KillServers),
                    (duration.saturating_sub(lead_time), Operation::StartServers),
                ]);
            }
            all
        }
        (FaultKind::Revoke, Target::Client(client)) => {
            vec![(now, Operation::TerminateSession(client))]
        }
        (FaultKind::Failover, _) => vec![(now, Operation::Failover)],
        // No operation is needed, because the client starts with its clock already skewed.
        (FaultKind::ClockJump, Target::Client(_)) if at == Time::ZERO => Vec::new(),
        _ => bail!("unsupported fault for black-box clients: {:?}", fault.kind),
    })
}

/// Returns how long before the end of an outage the servers must be restarted, or `None` if they
/// keep running during the outage. etcd and ZooKeeper have to be killed, because they would
/// otherwise expire sessions during the outage.
fn restart_lead_time(service: ServiceKind, outage: FaultKind) -> Option<Duration> {
    let millis = match service {
        ServiceKind::Etcd => 1_500,
        ServiceKind::ZooKeeper => 2_500,
        ServiceKind::Redis | ServiceKind::Redlock if outage == FaultKind::StateLossOutage => 1_000,
        ServiceKind::Redis
        | ServiceKind::Redlock
        | ServiceKind::Chubby
        | ServiceKind::Kubernetes
        | ServiceKind::Postgres
        | ServiceKind::ShedLock
        | ServiceKind::Consul => return None,
    };
    Some(Duration::from_millis(millis))
}
