//! Turns the faults of a link into what the harness does, and when.

use anyhow::{Result, bail};
use locksim_conformance::clients::{Case, RenewalPhase};
use locksim_model::{ClientId, Duration, Fault, FaultKind, ServiceKind, Start, Target, Time};
use rustix::process::Signal;

/// A client whose renewal was held back gets this long for it to be answered before it wakes up.
/// Otherwise its request would time out, which a freeze before the request cannot cause.
const RENEWAL_REPLY_DELAY: Duration = Duration::from_millis(50);

/// Something that the harness does to a client or a server. A `bool` says whether a fault begins.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Operation {
    Signal(ClientId, Signal),
    /// What is sent meanwhile arrives afterwards.
    Partition(ClientId, bool),
    /// What is sent meanwhile is never answered.
    Blackhole(ClientId, bool),
    Refuse(ClientId, bool),
    KillServers,
    StartServers,
    TerminateSession(ClientId),
    Failover,
}

/// All operations of a case, in order.
pub fn for_case(case: &Case) -> Result<Vec<(Time, Operation)>> {
    let mut all = Vec::new();
    for fault in case.resolved().setup().faults.iter() {
        let Start::At(at) = fault.start else {
            bail!("these clients are seen from outside, so a fault has to start at a time");
        };
        all.extend(
            fault_operations(case, fault, at)?.into_iter().map(|(after, what)| (at + after, what)),
        );
    }
    all.sort_by_key(|(at, _)| *at);
    Ok(all)
}

/// The operations of one fault, each with its time since the start of that fault.
fn fault_operations(case: &Case, fault: &Fault, at: Time) -> Result<Vec<(Duration, Operation)>> {
    use Operation::{Blackhole, Partition, Refuse};
    let (resolved, now, length) = (case.resolved(), Duration::ZERO, fault.duration());
    let during = |operation: fn(ClientId, bool) -> Operation, client| {
        let end = fault.extent.duration().map(|length| (length, operation(client, false)));
        [(now, operation(client, true))].into_iter().chain(end)
    };
    let signal = |client, signal| vec![(now, Operation::Signal(client, signal))];
    Ok(match (fault.kind, fault.target) {
        (FaultKind::Pause, Target::Client(client)) => {
            let is_held = case.renewal_phase == Some(RenewalPhase::Due);
            let wakes = if is_held { length + RENEWAL_REPLY_DELAY } else { length };
            let mut all: Vec<_> = during(Partition, client).filter(|_| is_held).collect();
            all.extend(signal(client, Signal::STOP));
            all.push((wakes, Operation::Signal(client, Signal::CONT)));
            all
        }
        (FaultKind::Crash, Target::Client(client)) => signal(client, Signal::KILL),
        (FaultKind::Shutdown, Target::Client(client)) => signal(client, Signal::TERM),
        (FaultKind::Partition, Target::Connection(client, None)) => {
            during(Partition, client).collect()
        }
        (FaultKind::Outage | FaultKind::RefusingOutage | FaultKind::StateLossOutage, _) => {
            // Only HTTP gives each request a connection of its own.
            let hang = if resolved.setup().service.kind() == ServiceKind::Kubernetes {
                Blackhole
            } else {
                Partition
            };
            let form = if fault.kind == FaultKind::Outage { hang } else { Refuse };
            let mut all: Vec<_> =
                resolved.setup().client_ids().flat_map(|it| during(form, it)).collect();
            // A server that only hangs keeps its connections, so it runs on if its sessions outlast that.
            let silence = length + resolved.setup().renewal_interval();
            let is_brief = fault.kind == FaultKind::Outage
                && silence < resolved.setup().profile().granted_lease;
            if let Some(start) =
                restart_lead_time(resolved.setup().service.kind(), fault.kind).filter(|_| !is_brief)
            {
                all.extend([
                    (now, Operation::KillServers),
                    (length.saturating_sub(start), Operation::StartServers),
                ]);
            }
            all
        }
        (FaultKind::Revoke, Target::Client(client)) => {
            vec![(now, Operation::TerminateSession(client))]
        }
        (FaultKind::Failover, _) => vec![(now, Operation::Failover)],
        // The program starts with a wrong clock.
        (FaultKind::ClockJump, Target::Client(_)) if at == Time::ZERO => Vec::new(),
        _ => bail!("these clients cannot have {:?}", fault.kind),
    })
}

/// How long before the end of an outage its servers are started again. `None`: they run on behind
/// the proxies. A server with sessions must not, or it would end them meanwhile.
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
