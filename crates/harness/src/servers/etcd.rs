//! A real etcd cluster.

use std::net::SocketAddr;
use std::time::SystemTime;

use anyhow::{Context as _, Result, bail};
use serde_json::Value;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use super::{
    Package, ProcessClock, ServerProcess, read_output, retry_until_ready, wait_until_listening,
};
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

        let mut addresses = Vec::new();
        let mut processes = Vec::new();
        for (number, peer) in peers.iter().enumerate() {
            let address = sandbox.allocate_address();
            let folder = sandbox.create_dir("etcd")?;
            let client = format!("http://{address}");
            let peer = format!("http://{peer}");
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

        // After a refused connection, etcdctl would wait for a second.
        for (process, &address) in processes.iter_mut().zip(&addresses) {
            wait_until_listening(process, address).await?;
        }
        let leader = retry_until_ready(&mut processes, || find_leader(sandbox, &addresses)).await?;

        let clock =
            if clock { Some(ProcessClock::attach(processes[leader].pid()).await?) } else { None };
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
        Ok(jiff::fmt::rfc2822::parse(&date.replace("GMT", "+0000"))?.timestamp().try_into()?)
    }

    /// Returns a numeric field of the oldest key that starts with `prefix`, if there is one.
    pub async fn holder_field(
        &self,
        sandbox: &Sandbox,
        prefix: &str,
        field: &str,
    ) -> Result<Option<u64>> {
        let get = ["get", prefix, "--prefix", "--sort-by=CREATE", "--order=ASCEND"];
        Ok(etcdctl(sandbox, &self.addresses(), &get).await?["kvs"][0][field].as_u64())
    }

    /// Revokes the lease of the oldest key that starts with `prefix`, if there is one.
    pub async fn revoke_holder(&self, sandbox: &Sandbox, prefix: &str) -> Result<()> {
        if let Some(lease) = self.holder_field(sandbox, prefix, "lease").await? {
            etcdctl(sandbox, &self.addresses(), &["lease", "revoke", &format!("{lease:x}")])
                .await?;
        }
        Ok(())
    }
}

/// Returns the leader's index. Fails if a member does not respond or no leader has been elected
/// yet.
async fn find_leader(sandbox: &Sandbox, members: &[SocketAddr]) -> Result<usize> {
    let reply = etcdctl(sandbox, members, &["endpoint", "status"]).await?;
    let mut statuses = reply.as_array().into_iter().flatten().map(|member| &member["Status"]);
    statuses
        .position(|status| status["leader"] == status["header"]["member_id"])
        .context("there is no leader yet")
}

async fn etcdctl(sandbox: &Sandbox, members: &[SocketAddr], arguments: &[&str]) -> Result<Value> {
    let endpoints = members.iter().map(|member| format!("--endpoints={member}"));
    let mut command = sandbox.command("etcdctl");
    command.args(endpoints).arg("--write-out=json").args(arguments);
    Ok(serde_json::from_str(&read_output(&mut command).await?)?)
}
