//! Injects a run's faults into the real processes, proxies and servers.

use anyhow::{Result, bail};
use locksim_model::{
    Anchor, ClientId, EventKind, Fault, FaultKind, Node, OutageMode, Protocol, Route, ServerId,
    Start, Target,
};
use locksim_params::faults;

use super::{Runner, ScheduledAction};
use crate::proxy::Proxy;
use crate::servers::Servers;
use crate::time::{Timestamp, to_std};

impl Runner {
    fn log_fault_event(&mut self, actor: Node, kind: EventKind) {
        self.log.fault_events.push((Timestamp::now(), actor, kind));
    }

    /// Returns a client's proxy to `server`, or all of its server proxies if `server` is `None`.
    fn proxies(&self, client: ClientId, server: Option<ServerId>) -> impl Iterator<Item = &Proxy> {
        let matching =
            self.participants.iter().filter(move |participant| participant.client == client);
        matching
            .flat_map(|participant| participant.server_proxies.iter().enumerate())
            .filter(move |&(index, _)| server.is_none_or(|server| server.index() == index))
            .map(|(_, proxy)| proxy)
    }

    /// Begins or ends an outage. For Redis, the clients are partitioned from the server instead of
    /// the server being stopped, so that the probe can still see keys expire.
    async fn set_outage(&mut self, is_down: bool) -> Result<()> {
        let kind = if is_down {
            EventKind::OutageBegan { mode: OutageMode::Hang }
        } else {
            EventKind::OutageEnded
        };
        self.log_fault_event(Node::Server(ServerId::FIRST), kind);
        match &*self.servers.lock().await {
            Servers::Etcd(etcd) => etcd.set_followers_paused(is_down)?,
            Servers::Redis(_) => self
                .participants
                .iter()
                .flat_map(|it| &it.server_proxies)
                .for_each(if is_down { Proxy::partition } else { Proxy::heal }),
            Servers::ZooKeeper(_) => bail!("outages are supported only for etcd and Redis"),
        }
        Ok(())
    }

    /// Injects a fault, and schedules its end if it has a duration.
    pub(super) async fn begin_fault(&mut self, fault: Fault) -> Result<()> {
        // The fault may change a server's state, so let the observer record the current state
        // first.
        if fault.target.client().is_none() {
            self.observer.catch_up().await?;
        }
        let (duration, amount) =
            (fault.extent.duration(), fault.extent.amount().unwrap_or_default());
        match (fault.kind, fault.target) {
            (FaultKind::Pause, Target::Client(client)) => {
                // As in the model, a fault has no effect on a client that has finished.
                let Some(participant) = self.participant(client).filter(|it| !it.exited) else {
                    return Ok(());
                };
                if amount.is_zero() || !participant.process.pause().await? {
                    return Ok(());
                }
                self.log_fault_event(Node::Client(client), EventKind::Paused { duration: amount });
            }
            (FaultKind::Crash, Target::Client(client)) => {
                let Some(participant) = self.participant(client).filter(|it| !it.exited) else {
                    return Ok(());
                };
                participant.crashed = participant.process.crash()?;
                if !participant.crashed {
                    return Ok(());
                }
                self.log_fault_event(Node::Client(client), EventKind::Crashed);
            }
            (FaultKind::Delay, Target::Message(client, Route::ToStorage)) => {
                if let Some(participant) = self.participant(client) {
                    participant.next_write_delay += to_std(amount);
                }
                return Ok(());
            }
            (FaultKind::Partition, Target::Connection(client, server)) => {
                self.proxies(client, server).for_each(Proxy::partition);
                self.log_fault_event(
                    Node::Client(client),
                    EventKind::Partitioned { server, duration },
                );
            }
            (FaultKind::ClockJump, Target::Server(server)) => {
                self.log_fault_event(
                    Node::Server(server),
                    EventKind::ServerClockJumped { by: amount },
                );
                self.servers.lock().await.jump_clock(server, to_std(amount))?;
            }
            (FaultKind::Hang, Target::Client(client))
                if duration.is_some() && fault.start == Start::at_anchor(client, Anchor::Work) =>
            {
                if let Some(participant) = self.participant(client) {
                    participant.is_hung = true;
                }
                self.log_fault_event(Node::Client(client), EventKind::Hung);
            }

            (FaultKind::Outage, _) => {
                self.set_outage(true).await?;
            }
            (FaultKind::Restart, Target::Server(server)) => {
                self.log_fault_event(
                    Node::Server(server),
                    EventKind::ServerDown { downtime: duration },
                );
                self.servers.lock().await.stop(server)?;
            }
            (FaultKind::Failover, _) => {
                let first_server = Node::Server(ServerId::FIRST);
                let kind = match self.resolved.setup().profile().protocol {
                    Protocol::Keys(rules) => EventKind::ReplicaPromoted {
                        lag: rules.replication_lag.unwrap_or_default(),
                    },
                    Protocol::Sessions(_) | Protocol::Record(_) | Protocol::Connection(_) => {
                        EventKind::LeaderLost
                    }
                };
                self.log_fault_event(first_server, kind);
                let new_primary = self.servers.lock().await.fail_over().await?;
                if let Some(address) = new_primary {
                    for proxy in self.participants.iter().flat_map(|it| &it.server_proxies) {
                        proxy.redirect(address);
                    }
                    self.observer.redirect(address);
                }
            }
            _ => bail!(
                "unsupported fault on real servers: {}. Only writes can be delayed, only server \
                 clocks can jump, and a hang must start at `work` and have a duration",
                faults::print(&[fault].into())
            ),
        }
        if let Some(duration) = duration {
            // A fault at time zero is injected before the run begins, but its duration counts from
            // the start of the run.
            let begin = Timestamp::now().max(self.log.start);
            self.event_queue
                .push((begin.after(to_std(duration)), ScheduledAction::EndFault(fault)));
        }
        Ok(())
    }

    /// Ends a fault whose duration has elapsed.
    pub(super) async fn end_fault(&mut self, fault: Fault) -> Result<()> {
        match (fault.kind, fault.target) {
            (FaultKind::Pause, Target::Client(client)) => {
                if let Some(participant) = self.participant(client).filter(|it| !it.exited)
                    && participant.process.resume()?
                {
                    self.log_fault_event(Node::Client(client), EventKind::Resumed);
                }
            }
            (FaultKind::Partition, Target::Connection(client, server)) => {
                self.proxies(client, server).for_each(Proxy::heal);
                self.log_fault_event(Node::Client(client), EventKind::PartitionHealed { server });
            }
            (FaultKind::Restart, Target::Server(server)) => {
                self.servers.lock().await.restart(server).await?;
                self.log_fault_event(Node::Server(server), EventKind::ServerUp);
            }
            (FaultKind::Hang, Target::Client(client)) => {
                self.log_fault_event(Node::Client(client), EventKind::HangEnded);
                if let Some(participant) = self.participant(client) {
                    participant.is_hung = false;
                    participant.process.send_go_ahead().await;
                }
            }
            (FaultKind::Outage, _) => self.set_outage(false).await?,
            _ => bail!("cannot end {fault:?}, which was never injected"),
        }
        Ok(())
    }
}
