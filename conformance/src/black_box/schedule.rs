//! Turns the starts and faults of a link into what the harness does, and when.

use anyhow::{Result, bail};
use lock_simulator::conformance::clients::Variant;
use lock_simulator::link::Params;
use lock_simulator::sim::{ClientId, FaultKind, Start, Target, Time};
use rustix::process::Signal;

/// Something that the harness does to a client or a server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Operation {
    Ask(ClientId),
    Signal(ClientId, Signal),
    KillParent(ClientId),
    Cut(ClientId),
    Restore(ClientId),
    EndSession(ClientId),
    Failover,
}

/// All operations after A has got the lock, in order.
pub fn of(params: &Params, variant: Option<Variant>) -> Result<Vec<(Time, Operation)>> {
    let asks =
        params.setup().client_ids().skip(1).map(|it| (params.starts.of(it), Operation::Ask(it)));
    let mut all: Vec<_> = asks.collect();
    for fault in params.setup().faults.iter() {
        let Start::At(at) = fault.start else {
            bail!("these clients are seen from outside, so a fault has to start at a time");
        };
        let length = fault.length();
        match (fault.kind, fault.target) {
            (FaultKind::Pause, Target::Client(client)) => all.extend([
                (at, Operation::Signal(client, Signal::STOP)),
                (at + length, Operation::Signal(client, Signal::CONT)),
            ]),
            (FaultKind::Crash, Target::Client(client)) if variant == Some(Variant::Orphan) => {
                all.push((at, Operation::KillParent(client)));
            }
            (FaultKind::Crash, Target::Client(client)) => {
                all.push((at, Operation::Signal(client, Signal::KILL)))
            }
            (FaultKind::Stop, Target::Client(client)) => {
                all.push((at, Operation::Signal(client, Signal::TERM)))
            }
            (FaultKind::Partition, Target::Connection(client, _)) => {
                all.push((at, Operation::Cut(client)));
                all.extend(
                    fault.extent.length().map(|length| (at + length, Operation::Restore(client))),
                );
            }
            (FaultKind::Outage, _) => all.extend(params.setup().client_ids().flat_map(|client| {
                [(at, Operation::Cut(client)), (at + length, Operation::Restore(client))]
            })),
            (FaultKind::Revoke, Target::Client(client)) => {
                all.push((at, Operation::EndSession(client)))
            }
            (FaultKind::Failover, _) => all.push((at, Operation::Failover)),
            // The script starts with a wrong clock.
            (FaultKind::Jump | FaultKind::Back, Target::Client(_)) if at == Time::ZERO => {}
            _ => bail!("these clients cannot have {:?}", fault.kind),
        }
    }
    all.sort_by_key(|(at, _)| *at);
    Ok(all)
}
