//! Carries out the faults of a run on real processes, links and servers.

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

    /// The ways from a client to a server, or to all of them.
    fn proxies(&self, client: ClientId, server: Option<ServerId>) -> impl Iterator<Item = &Proxy> {
        let of = self.participants.iter().filter(move |participant| participant.client == client);
        of.flat_map(|participant| participant.server_proxies.iter().enumerate())
            .filter(move |&(place, _)| server.is_none_or(|server| server.index() == place))
            .map(|(_, link)| link)
    }

    /// Begins or ends an outage. Redis runs on behind cut links, so that a witness sees its keys end.
    async fn set_outage(&mut self, is_down: bool) -> Result<()> {
        let what = if is_down {
            EventKind::OutageBegan { mode: OutageMode::Hang }
        } else {
            EventKind::OutageEnded
        };
        self.log_fault_event(Node::Server(ServerId::FIRST), what);
        match &*self.servers.lock().await {
            Servers::Etcd(etcd) => etcd.set_followers_paused(is_down)?,
            Servers::Redis(_) => self
                .participants
                .iter()
                .flat_map(|it| &it.server_proxies)
                .for_each(if is_down { Proxy::partition } else { Proxy::heal }),
            Servers::ZooKeeper(_) => bail!("only etcd and Redis can have an outage"),
        }
        Ok(())
    }

    /// Begins a fault.
    pub(super) async fn begin_fault(&mut self, fault: Fault) -> Result<()> {
        // A server may not be as it was afterwards.
        if fault.target.client().is_none() {
            self.observer.catch_up().await?;
        }
        let (lasts, amount) = (fault.extent.duration(), fault.extent.amount().unwrap_or_default());
        match (fault.kind, fault.target) {
            (FaultKind::Pause, Target::Client(client)) => {
                // Nothing happens to a client that is done, as in the model.
                let Some(participant) =
                    self.participant(client).filter(|participant| !participant.exited)
                else {
                    return Ok(());
                };
                if amount.is_zero() || !participant.process.pause().await? {
                    return Ok(());
                }
                self.log_fault_event(Node::Client(client), EventKind::Paused { duration: amount });
            }
            (FaultKind::Crash, Target::Client(client)) => {
                let Some(participant) =
                    self.participant(client).filter(|participant| !participant.exited)
                else {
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
                    EventKind::Partitioned { server, duration: lasts },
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
                if lasts.is_some() && fault.start == Start::at_anchor(client, Anchor::Work) =>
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
                    EventKind::ServerDown { downtime: lasts },
                );
                self.servers.lock().await.stop(server)?;
            }
            (FaultKind::Failover, _) => {
                let first = Node::Server(ServerId::FIRST);
                let what = match self.resolved.setup().profile().protocol {
                    Protocol::Keys(rules) => EventKind::ReplicaPromoted {
                        lag: rules.replication_lag.unwrap_or_default(),
                    },
                    Protocol::Sessions(_) | Protocol::Record(_) | Protocol::Connection(_) => {
                        EventKind::LeaderLost
                    }
                };
                self.log_fault_event(first, what);
                let elsewhere = self.servers.lock().await.fail_over().await?;
                if let Some(address) = elsewhere {
                    for link in
                        self.participants.iter().flat_map(|participant| &participant.server_proxies)
                    {
                        link.redirect(address);
                    }
                    self.observer.redirect(address);
                }
            }
            _ => bail!(
                "real servers cannot have this fault: {}. Only writes can be delayed, only the clocks \
                 of servers can be set, and a hang needs the start `work` and a length",
                faults::print(&[fault].into())
            ),
        }
        if let Some(length) = lasts {
            // A fault from the beginning was prepared before the run, but its length counts from
            // the start.
            let begin = Timestamp::now().max(self.log.start);
            self.event_queue.push((begin.after(to_std(length)), ScheduledAction::EndFault(fault)));
        }
        Ok(())
    }

    /// Ends a fault that lasts for a while.
    pub(super) async fn end_fault(&mut self, fault: Fault) -> Result<()> {
        match (fault.kind, fault.target) {
            (FaultKind::Pause, Target::Client(client)) => {
                if let Some(participant) =
                    self.participant(client).filter(|participant| !participant.exited)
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
            _ => bail!("{fault:?} cannot have begun"),
        }
        Ok(())
    }
}
