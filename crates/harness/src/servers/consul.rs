//! A real server of Consul.

use std::net::SocketAddr;

use anyhow::Result;

use super::{Package, Program, until_it_listens};
use crate::sandbox::Sandbox;

/// Starts one server that keeps nothing on disk. Returns it with the address of its HTTP API.
pub async fn start(sandbox: &Sandbox) -> Result<(Program, SocketAddr)> {
    let (address, ip) = (sandbox.address(), sandbox.ip());
    let mut command = sandbox.command("consul");
    command
        .args(["agent", "-dev", "-node=test", "-hcl=disable_update_check=true"])
        .args(["-serf-wan-port=-1", "-dns-port=-1", "-grpc-port=-1"])
        .args([format!("-bind={ip}"), format!("-client={ip}")])
        .arg(format!("-http-port={}", address.port()))
        .arg(format!("-server-port={}", sandbox.address().port()))
        .arg(format!("-serf-lan-port={}", sandbox.address().port()));
    let mut program = Program::start(
        command,
        Package::CondaForge("consul"),
        &sandbox.folder("consul")?.join("log"),
    )?;
    until_it_listens(&mut program, address).await?;
    Ok((program, address))
}
