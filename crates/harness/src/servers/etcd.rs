//! A real etcd cluster.

use std::net::SocketAddr;
use std::time::SystemTime;

use anyhow::{Context as _, Result, bail};
use etcd_client::{Client, GetOptions};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use super::{LockEntry, Package, ProcessClock, ServerProcess, client_by_index, retry_until_ready};
use crate::sandbox::Sandbox;

const PACKAGE: Package = Package::Debian("etcd-server");

/// A running etcd cluster.
pub struct Etcd {
    members: Vec<Member>,
    /// The leader's index in `members`.
    leader: usize,
    clock: Option<ProcessClock>,
}

struct Member {
    address: SocketAddr,
    process: ServerProcess,
}

impl Etcd {
    /// Starts `count` members, and waits until they have elected a leader.
    pub async fn start(sandbox: &Sandbox, count: usize, clock: bool) -> Result<Etcd> {
        let peers: Vec<SocketAddr> = (0..count).map(|_| sandbox.allocate_address()).collect();
        let cluster: Vec<String> =
            peers.iter().enumerate().map(|(n, peer)| format!("m{n}=http://{peer}")).collect();
        let (mut addresses, mut processes) = (Vec::new(), Vec::new());
        for (number, peer) in peers.iter().enumerate() {
            let (address, folder) = (sandbox.allocate_address(), sandbox.create_dir("etcd")?);
            let (client, peer) = (format!("http://{address}"), format!("http://{peer}"));
            let mut command = sandbox.command("etcd");
            command
                .args(["--name", &format!("m{number}"), "--log-level", "warn"])
                .arg("--data-dir")
                .arg(folder.join("data"))
                .args(["--listen-client-urls", &client, "--advertise-client-urls", &client])
                .args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer])
                .args(["--initial-cluster", &cluster.join(",")]);
            processes.push(ServerProcess::start(command, PACKAGE, &folder.join("log"))?);
            addresses.push(address);
        }
        let leader = retry_until_ready(&mut processes, || find_leader(&addresses)).await?;
        let clock = match clock {
            true => Some(ProcessClock::attach(processes[leader].pid()).await?),
            false => None,
        };
        let member = |(address, process)| Member { address, process };
        let members = addresses.into_iter().zip(processes).map(member).collect();
        Ok(Etcd { members, leader, clock })
    }

    /// Returns the addresses that clients connect to: the followers, or the only member. The leader
    /// is excluded because its clients would have to find another member when it is killed, which
    /// would test their library rather than the lock.
    pub fn addresses(&self) -> Vec<SocketAddr> {
        let is_standalone = self.members.len() == 1;
        let followers = self
            .members
            .iter()
            .enumerate()
            .filter(|&(index, _)| is_standalone || index != self.leader);
        followers.map(|(_, member)| member.address).collect()
    }

    /// Returns the members' processes.
    pub fn processes(&mut self) -> Vec<&mut ServerProcess> {
        self.members.iter_mut().map(|member| &mut member.process).collect()
    }

    /// Kills the leader.
    pub fn kill_leader(&mut self) -> Result<()> {
        if self.members.len() == 1 {
            bail!("there is no other member to take over");
        }
        self.members[self.leader].process.kill()
    }

    /// Pauses or resumes all followers. While they are paused, the leader has no quorum.
    pub fn set_followers_paused(&self, paused: bool) -> Result<()> {
        let mut followers =
            self.members.iter().enumerate().filter(|(index, _)| *index != self.leader);
        followers.try_for_each(|(_, member)| member.process.set_paused(paused))
    }

    pub fn clock(&mut self) -> Option<&mut ProcessClock> {
        self.clock.as_mut()
    }

    /// Reads the leader's wall clock from the `Date` header of an HTTP response.
    pub async fn wall_clock(&self) -> Result<SystemTime> {
        let mut stream = TcpStream::connect(self.members[self.leader].address).await?;
        stream
            .write_all(b"GET /version HTTP/1.1\r\nHost: etcd\r\nConnection: close\r\n\r\n")
            .await?;
        let mut response = String::new();
        stream.read_to_string(&mut response).await?;
        let date = response.lines().find_map(|line| line.strip_prefix("Date: "));
        let date = date.context("etcd's response has no Date header")?;
        Ok(jiff::fmt::rfc2822::parse(&date.replace("GMT", "+0000"))?.timestamp().into())
    }

    /// Revokes the lease of the oldest key that starts with `prefix`, if there is one.
    pub async fn revoke_holder(&self, prefix: &str) -> Result<()> {
        let mut client =
            Client::connect([self.members[self.leader].address.to_string()], None).await?;
        let found = client.get(prefix, Some(GetOptions::new().with_prefix())).await?;
        if let Some(holder) = found.kvs().iter().min_by_key(|it| it.create_revision()) {
            client.lease_revoke(holder.lease()).await?;
        }
        Ok(())
    }

    /// Returns a probe for the lock.
    pub async fn probe(&self, lock: &str) -> Result<EtcdProbe> {
        let addresses = self.addresses();
        let address = addresses.first().context("the cluster has no members")?;
        let client = Client::connect([address.to_string()], None).await?;
        Ok(EtcdProbe { client, prefix: format!("{lock}/") })
    }
}

/// Returns the leader's index. Fails if a member does not respond or no leader has been elected
/// yet.
async fn find_leader(members: &[SocketAddr]) -> Result<usize> {
    let (mut leader, mut ids) = (0, Vec::new());
    for member in members {
        let mut client = Client::connect([member.to_string()], None).await?;
        let status = client.status().await?;
        leader = status.leader();
        ids.push(status.header().context("etcd's status response has no header")?.member_id());
    }
    ids.iter().position(|&id| id == leader).context("there is no leader yet")
}

/// A probe that lists a lock's keys in etcd. It uses serializable reads, which work even when there
/// is no leader.
pub struct EtcdProbe {
    client: Client,
    prefix: String,
}

impl EtcdProbe {
    pub async fn poll(&mut self) -> Option<Vec<LockEntry>> {
        let options = GetOptions::new().with_prefix().with_keys_only().with_serializable();
        let found = self.client.get(self.prefix.as_str(), Some(options)).await.ok()?;
        let entry = |key: &[u8], position| {
            // The key ends in the lease ID, whose last hex digit is the client's index.
            let digit = char::from(*key.last()?).to_digit(16)?;
            Some(LockEntry { position, client: client_by_index(digit as usize)? })
        };
        Some(
            found
                .kvs()
                .iter()
                .filter_map(|kv| entry(kv.key(), kv.create_revision() as u64))
                .collect(),
        )
    }
}

/// Returns the installed etcd version.
pub async fn version(sandbox: &Sandbox) -> Result<String> {
    let output = sandbox.command("etcd").arg("--version").output().await;
    let output = output.with_context(|| format!("etcd is not installed ({PACKAGE})"))?;
    let text = String::from_utf8_lossy(&output.stdout);
    let version = text.lines().find_map(|line| line.strip_prefix("etcd Version: "));
    Ok(version.context("etcd did not report its version")?.trim().to_owned())
}
