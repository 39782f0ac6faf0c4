//! A TCP proxy between a client and a server, which injects latency and network faults.
//!
//! The proxy delays data in both directions by the configured latency. During a partition, nothing
//! gets through. Data sent during the partition is delivered after it heals, as TCP retransmission
//! would deliver it, unless the sender has closed the connection by then.

use std::net::SocketAddr;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result};
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{broadcast, mpsc, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until};

/// The maximum number of chunks in flight, per connection and direction.
const MAX_CHUNKS_IN_FLIGHT: usize = 1_024;

/// A proxy to one server. Dropping this value closes its listener and connections.
pub struct Proxy {
    address: SocketAddr,
    state: Arc<ProxyState>,
    accept_task: JoinHandle<()>,
}

/// The direction of the data on a connection.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Direction {
    /// From the client to the server.
    Request,
    /// From the server to the client.
    Reply,
}

/// What happens to a chunk of data.
#[derive(Clone, Copy, Default)]
struct ChunkFault {
    delay: Duration,
    /// Whether the chunk is lost, and its connection goes silent in both directions.
    is_lost: bool,
}

struct ProxyState {
    latency: Duration,
    upstream: Mutex<SocketAddr>,
    /// The fault that awaits the next chunk in each [`Direction`].
    next_faults: [Mutex<ChunkFault>; 2],
    /// The number of active partitions.
    partitions: watch::Sender<u32>,
    /// A counter that is incremented to drop all connections.
    generation: watch::Sender<u64>,
    /// Whether the listener is closed, so that connections are refused.
    refusing: watch::Sender<bool>,
    /// Whether requests are silently dropped. Once a connection has lost a request, it is silent in
    /// both directions.
    blackholing: AtomicBool,
    /// A channel that receives the data from the client before it is forwarded.
    requests: broadcast::Sender<Vec<u8>>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Proxy {
    /// Starts a proxy that listens on the local `address` and forwards to `upstream`.
    pub async fn open(
        address: SocketAddr,
        upstream: SocketAddr,
        latency: Duration,
    ) -> Result<Proxy> {
        let listener = TcpListener::bind(address)
            .await
            .with_context(|| format!("failed to bind {address}"))?;
        let address = listener.local_addr()?;
        let state = Arc::new(ProxyState {
            latency,
            upstream: Mutex::new(upstream),
            next_faults: Default::default(),
            partitions: watch::Sender::new(0),
            generation: watch::Sender::new(0),
            refusing: watch::Sender::new(false),
            blackholing: AtomicBool::new(false),
            requests: broadcast::Sender::new(MAX_CHUNKS_IN_FLIGHT / 16),
        });
        let accept_task = tokio::spawn(listen(listener, address, state.clone()));
        Ok(Proxy { address, state, accept_task })
    }

    /// Returns the address that clients connect to.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Blocks all traffic until a matching call to [`Proxy::heal`]. Partitions can overlap.
    pub fn partition(&self) {
        self.state.partitions.send_modify(|count| *count += 1);
    }

    /// Heals one partition.
    pub fn heal(&self) {
        self.state.partitions.send_modify(|count| *count = count.saturating_sub(1));
    }

    /// Starts or stops refusing connections, as if the server were down. Starting also drops all
    /// open connections.
    pub fn set_refusing(&self, refusing: bool) {
        self.state.refusing.send_replace(refusing);
        if refusing {
            self.state.generation.send_modify(|generation| *generation += 1);
        }
    }

    /// Starts or stops silently dropping requests. A connection that has lost a request never
    /// recovers, but new connections work once this is turned off.
    pub fn set_blackholing(&self, blackholing: bool) {
        self.state.blackholing.store(blackholing, Relaxed);
    }

    /// Waits until the client sends data that contains `marker`, which may be empty. The proxy holds
    /// the data for the configured latency, so a fault that is injected right away still affects it.
    pub async fn next_request(&self, marker: &str) {
        let mut requests = self.state.requests.subscribe();
        loop {
            if let Ok(request) = requests.recv().await
                && String::from_utf8_lossy(&request).contains(marker)
            {
                return;
            }
        }
    }

    /// Adds latency to the next chunk in one direction. Later chunks on the same connection queue
    /// behind it.
    pub fn delay_next(&self, direction: Direction, by: Duration) {
        lock(&self.state.next_faults[direction as usize]).delay += by;
    }

    /// Drops the next chunk in one direction. TCP cannot skip data, so its connection goes silent
    /// for good, as it does when a NAT gateway forgets it. Other connections are unaffected.
    pub fn lose_next(&self, direction: Direction) {
        lock(&self.state.next_faults[direction as usize]).is_lost = true;
    }

    /// Switches to another upstream server, and drops all open connections.
    pub fn redirect(&self, upstream: SocketAddr) {
        *lock(&self.state.upstream) = upstream;
        self.state.generation.send_modify(|generation| *generation += 1);
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        self.accept_task.abort();
        self.state.generation.send_modify(|generation| *generation += 1);
    }
}

async fn listen(mut listener: TcpListener, address: SocketAddr, state: Arc<ProxyState>) {
    let mut refusing = state.refusing.subscribe();
    loop {
        tokio::select! {
            () = accept(listener, &state) => {}
            _ = refusing.wait_for(|&refusing| refusing) => {}
        }
        // This cannot fail, because `state` owns the sender.
        let _ = refusing.wait_for(|&refusing| !refusing).await;
        let Ok(reopened) = TcpListener::bind(address).await else { return };
        listener = reopened;
    }
}

async fn accept(listener: TcpListener, state: &Arc<ProxyState>) {
    // An accept error affects only one connection, and the client retries.
    loop {
        if let Ok((client, _)) = listener.accept().await {
            tokio::spawn(proxy_connection(client, state.clone()));
        }
    }
}

/// Forwards one connection until its endpoints close it or the proxy drops it.
async fn proxy_connection(mut client: TcpStream, state: Arc<ProxyState>) {
    let mut dropped = state.generation.subscribe();
    let work = async {
        let was_partitioned = *state.partitions.borrow() > 0;
        wait_until_healed(&state).await;
        if was_partitioned && has_peer_closed(&client) {
            return;
        }
        let upstream = *lock(&state.upstream);
        let Ok(mut server) = TcpStream::connect(upstream).await else {
            return;
        };
        // Disable Nagle's algorithm, which would add latency to small messages.
        if client.set_nodelay(true).and(server.set_nodelay(true)).is_err() {
            return;
        }
        let (from_client, to_client) = client.split();
        let (from_server, to_server) = server.split();
        let is_silent = &AtomicBool::new(false);
        let requests = forward(from_client, to_server, &state, Direction::Request, is_silent);
        let replies = forward(from_server, to_client, &state, Direction::Reply, is_silent);
        tokio::join!(requests, replies);
    };
    tokio::select! {
        () = work => {}
        _ = dropped.changed() => {}
    }
}

/// Returns whether the client has closed its end, even if there is still unread data.
fn has_peer_closed(client: &TcpStream) -> bool {
    let mut socket = [PollFd::new(client, PollFlags::RDHUP)];
    poll(&mut socket, Some(&Timespec::default())).is_ok_and(|ready| ready > 0)
}

async fn wait_until_healed(state: &ProxyState) {
    // This cannot fail, because `state` owns the sender.
    let _ = state.partitions.subscribe().wait_for(|&count| count == 0).await;
}

/// Forwards one direction of a connection, and then propagates the end of the stream.
async fn forward(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    state: &ProxyState,
    direction: Direction,
    is_silent: &AtomicBool,
) {
    let from_client = direction == Direction::Request;
    let (queue, mut arriving) = mpsc::channel::<(Instant, Vec<u8>)>(MAX_CHUNKS_IN_FLIGHT);
    let closed_during_partition = &AtomicBool::new(false);
    let read = async move {
        let mut buffer = vec![0; 64 * 1_024];
        while let Ok(length @ 1..) = from.read(&mut buffer).await {
            if from_client {
                // Usually nobody is waiting for a request.
                let _ = state.requests.send(buffer[..length].to_vec());
            }
            if is_silent.load(Relaxed) {
                continue;
            }
            let fault = std::mem::take(&mut *lock(&state.next_faults[direction as usize]));
            if fault.is_lost {
                is_silent.store(true, Relaxed);
                continue;
            }
            let due = Instant::now() + state.latency + fault.delay;
            if queue.send((due, buffer[..length].to_vec())).await.is_err() {
                break;
            }
        }
        closed_during_partition.store(*state.partitions.borrow() > 0, Relaxed);
    };
    let write = async {
        while let Some((due, chunk)) = arriving.recv().await {
            sleep_until(due).await;
            wait_until_healed(state).await;
            if closed_during_partition.load(Relaxed) {
                break;
            }
            is_silent.fetch_or(from_client && state.blackholing.load(Relaxed), Relaxed);
            if !is_silent.load(Relaxed) && to.write_all(&chunk).await.is_err() {
                return;
            }
        }
        wait_until_healed(state).await;
        if !is_silent.load(Relaxed) {
            // The peer may have closed the connection already.
            let _ = to.shutdown().await;
        }
    };
    tokio::join!(read, write);
}

#[cfg(test)]
mod tests {
    use std::net::{IpAddr, Ipv4Addr};

    use super::*;

    const LOCALHOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
    const LATENCY: Duration = Duration::from_millis(2);

    /// Starts an echo server, and returns a proxy to it and a connection through the proxy.
    async fn echo() -> (Proxy, TcpStream) {
        let listener = TcpListener::bind((LOCALHOST, 0)).await.expect("bind should succeed");
        let upstream = listener.local_addr().expect("listener should have an address");
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                tokio::spawn(async move {
                    let (mut read, mut write) = stream.split();
                    tokio::io::copy(&mut read, &mut write).await
                });
            }
        });
        let proxy = Proxy::open((LOCALHOST, 0).into(), upstream, LATENCY)
            .await
            .expect("proxy should start");
        let stream = TcpStream::connect(proxy.address()).await.expect("connect should succeed");
        (proxy, stream)
    }

    /// Measures the round-trip time of one byte.
    async fn round_trip(stream: &mut TcpStream) -> Duration {
        let start = Instant::now();
        stream.write_all(b"x").await.expect("write should succeed");
        let mut byte = [0];
        stream.read_exact(&mut byte).await.expect("byte should be echoed");
        start.elapsed()
    }

    #[tokio::test]
    async fn adds_latency_in_both_directions() {
        let (_proxy, mut stream) = echo().await;
        assert!(round_trip(&mut stream).await >= LATENCY * 2);
    }

    #[tokio::test]
    async fn extra_delay_affects_only_next_chunk() {
        let (proxy, mut stream) = echo().await;
        let extra = Duration::from_secs(1);
        proxy.delay_next(Direction::Reply, extra);
        assert!(round_trip(&mut stream).await >= extra);
        assert!(round_trip(&mut stream).await < extra);
    }

    #[tokio::test]
    async fn data_sent_during_partition_arrives_after_heal() {
        let (proxy, mut stream) = echo().await;
        round_trip(&mut stream).await;
        proxy.partition();
        let partition_duration = Duration::from_millis(200);
        let heal = async {
            tokio::time::sleep(partition_duration).await;
            proxy.heal();
        };
        let (elapsed, ()) = tokio::join!(round_trip(&mut stream), heal);
        assert!(elapsed >= partition_duration, "data arrived early, after {elapsed:?}");
    }

    #[tokio::test]
    async fn refusing_proxy_closes_open_connections_and_refuses_new_connections() {
        let (proxy, mut stream) = echo().await;
        round_trip(&mut stream).await;
        proxy.set_refusing(true);
        assert_eq!(stream.read(&mut [0]).await.ok(), Some(0), "connection should be closed");
        assert!(TcpStream::connect(proxy.address()).await.is_err());
        proxy.set_refusing(false);
        tokio::time::sleep(LATENCY).await;
        round_trip(&mut TcpStream::connect(proxy.address()).await.expect("connect should succeed"))
            .await;
    }

    #[tokio::test]
    async fn blackholed_connection_stays_silent_but_new_connection_works() {
        let (proxy, mut stream) = echo().await;
        proxy.set_blackholing(true);
        let (_, sent) = tokio::join!(proxy.next_request("x"), stream.write_all(b"x"));
        sent.expect("write should succeed");
        tokio::time::sleep(LATENCY * 20).await;
        proxy.set_blackholing(false);
        round_trip(&mut TcpStream::connect(proxy.address()).await.expect("connect should succeed"))
            .await;
        assert!(tokio::time::timeout(LATENCY * 20, round_trip(&mut stream)).await.is_err());
    }

    #[tokio::test]
    async fn lost_reply_silences_only_its_connection() {
        let (proxy, mut stream) = echo().await;
        proxy.lose_next(Direction::Reply);
        for _ in 0..2 {
            assert!(tokio::time::timeout(LATENCY * 50, round_trip(&mut stream)).await.is_err());
        }
        round_trip(&mut TcpStream::connect(proxy.address()).await.expect("connect should succeed"))
            .await;
    }

    #[tokio::test]
    async fn redirect_drops_connections() {
        let (proxy, mut stream) = echo().await;
        round_trip(&mut stream).await;
        proxy.redirect(SocketAddr::new(LOCALHOST, 1));
        assert_eq!(stream.read(&mut [0]).await.ok(), Some(0), "connection should be closed");
    }
}
