//! Carries out the faults of a run on real processes, links and servers.

use anyhow::{Result, bail};
use locksim_model::{
    Anchor, ClientId, EventKind, Fault, FaultKind, Node, OutageForm, Protocol, Route, ServerId,
    Start, Target,
};
use locksim_params::faults;

use super::{Due, Stage};
use crate::proxy::Proxy;
use crate::servers::Servers;
use crate::time::{Stamp, real};

impl Stage {
    fn note(&mut self, actor: Node, kind: EventKind) {
        self.record.done.push((Stamp::now(), actor, kind));
    }

    /// The ways from a client to a server, or to all of them.
    fn proxies(&self, client: ClientId, server: Option<ServerId>) -> impl Iterator<Item = &Proxy> {
        let of = self.participants.iter().filter(move |participant| participant.client == client);
        of.flat_map(|participant| participant.servers.iter().enumerate())
            .filter(move |&(place, _)| server.is_none_or(|server| server.index() == place))
            .map(|(_, link)| link)
    }

    /// Begins or ends an outage. Redis runs on behind cut links, so that a witness sees its keys end.
    async fn set_down(&mut self, is_down: bool) -> Result<()> {
        let what = if is_down {
            EventKind::OutageBegan { form: OutageForm::Hang }
        } else {
            EventKind::OutageEnded
        };
        self.note(Node::Server(ServerId::FIRST), what);
        match &*self.servers.lock().await {
            Servers::Etcd(etcd) => etcd.freeze_followers(is_down)?,
            Servers::Redis(_) => self
                .participants
                .iter()
                .flat_map(|it| &it.servers)
                .for_each(if is_down { Proxy::cut } else { Proxy::restore }),
            Servers::ZooKeeper(_) => bail!("only etcd and Redis can have an outage"),
        }
        Ok(())
    }

    /// Begins a fault.
    pub(super) async fn begin(&mut self, fault: Fault) -> Result<()> {
        // A server may not be as it was afterwards.
        if fault.target.client().is_none() {
            self.witnesses.catch_up().await?;
        }
        let (lasts, amount) = (fault.extent.length(), fault.extent.amount().unwrap_or_default());
        match (fault.kind, fault.target) {
            (FaultKind::Pause, Target::Client(client)) => {
                // Nothing happens to a client that is done, as in the model.
                let Some(participant) =
                    self.participant(client).filter(|participant| !participant.ended)
                else {
                    return Ok(());
                };
                if amount.is_zero() || !participant.process.stop().await? {
                    return Ok(());
                }
                self.note(Node::Client(client), EventKind::Paused { length: amount });
            }
            (FaultKind::Crash, Target::Client(client)) => {
                let Some(participant) =
                    self.participant(client).filter(|participant| !participant.ended)
                else {
                    return Ok(());
                };
                participant.crashed = participant.process.crash()?;
                if !participant.crashed {
                    return Ok(());
                }
                self.note(Node::Client(client), EventKind::Crashed);
            }
            (FaultKind::Delay, Target::Message(client, Route::ToStorage)) => {
                if let Some(participant) = self.participant(client) {
                    participant.delay += real(amount);
                }
                return Ok(());
            }
            (FaultKind::Partition, Target::Connection(client, server)) => {
                self.proxies(client, server).for_each(Proxy::cut);
                self.note(Node::Client(client), EventKind::CutOff { server, length: lasts });
            }
            (FaultKind::Jump, Target::Server(server)) => {
                self.note(Node::Server(server), EventKind::Jumped { by: amount });
                self.servers.lock().await.jump(server, real(amount))?;
            }
            (FaultKind::Hang, Target::Client(client))
                if lasts.is_some() && fault.start == Start::on(client, Anchor::Work) =>
            {
                if let Some(participant) = self.participant(client) {
                    participant.hangs = true;
                }
                self.note(Node::Client(client), EventKind::Hung);
            }

            (FaultKind::Outage, _) => {
                self.set_down(true).await?;
            }
            (FaultKind::Restart, Target::Server(server)) => {
                self.note(Node::Server(server), EventKind::ServerDown { down: lasts });
                self.servers.lock().await.stop(server)?;
            }
            (FaultKind::Failover, _) => {
                let first = Node::Server(ServerId::FIRST);
                let what = match self.resolved.setup().profile().protocol {
                    Protocol::Keys(rules) => {
                        EventKind::Promoted { behind: rules.lag.unwrap_or_default() }
                    }
                    Protocol::Sessions(_) | Protocol::Record(_) | Protocol::Connection(_) => {
                        EventKind::LeaderLost
                    }
                };
                self.note(first, what);
                let elsewhere = self.servers.lock().await.fail_over().await?;
                if let Some(address) = elsewhere {
                    for link in
                        self.participants.iter().flat_map(|participant| &participant.servers)
                    {
                        link.lead_to(address);
                    }
                    self.witnesses.turn_to(address);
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
            let begin = Stamp::now().max(self.record.start);
            self.event_queue.push((begin.after(real(length)), Due::End(fault)));
        }
        Ok(())
    }

    /// Ends a fault that lasts for a while.
    pub(super) async fn end(&mut self, fault: Fault) -> Result<()> {
        match (fault.kind, fault.target) {
            (FaultKind::Pause, Target::Client(client)) => {
                if let Some(participant) =
                    self.participant(client).filter(|participant| !participant.ended)
                    && participant.process.wake()?
                {
                    self.note(Node::Client(client), EventKind::Woke);
                }
            }
            (FaultKind::Partition, Target::Connection(client, server)) => {
                self.proxies(client, server).for_each(Proxy::restore);
                self.note(Node::Client(client), EventKind::Reconnected { server });
            }
            (FaultKind::Restart, Target::Server(server)) => {
                self.servers.lock().await.restart(server).await?;
                self.note(Node::Server(server), EventKind::ServerUp);
            }
            (FaultKind::Hang, Target::Client(client)) => {
                self.note(Node::Client(client), EventKind::Recovered);
                if let Some(participant) = self.participant(client) {
                    participant.hangs = false;
                    participant.process.give_leave().await;
                }
            }
            (FaultKind::Outage, _) => self.set_down(false).await?,
            _ => bail!("{fault:?} cannot have begun"),
        }
        Ok(())
    }
}
