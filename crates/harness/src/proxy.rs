//! The way from a client to a server, which the harness can slow down or cut.
//!
//! A link takes connections and passes on what comes, in both directions and after the latency of
//! the run. While it is cut nothing gets through: as on a real network that loses packets, TCP
//! delivers after the cut what was sent during it, unless one of the ends has given up by then.

use std::net::SocketAddr;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result};
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Notify, mpsc, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until};

/// How much can be on its way at once, in pieces as they were sent.
const MAX_CHUNKS_IN_FLIGHT: usize = 1_024;

/// A way to a server. It ends when this is dropped.
pub struct Proxy {
    address: SocketAddr,
    state: Arc<ProxyState>,
    accept_task: JoinHandle<()>,
}

struct ProxyState {
    latency: Duration,
    upstream: Mutex<SocketAddr>,
    /// How much longer than usual the next piece from the client takes.
    extra_delay: Mutex<Duration>,
    /// How many cuts there are at present.
    partitions: watch::Sender<u32>,
    /// Rises whenever all connections are dropped.
    generation: watch::Sender<u64>,
    /// Whether nobody listens at the address.
    refusing: watch::Sender<bool>,
    /// Whether a connection on which the client sends something goes silent for good.
    blackholing: AtomicBool,
    /// Tells of each piece from the client, before that is passed on.
    requests: Notify,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Proxy {
    /// Opens a way to `upstream` at an address on this machine.
    pub async fn open(
        address: SocketAddr,
        upstream: SocketAddr,
        latency: Duration,
    ) -> Result<Proxy> {
        let listener =
            TcpListener::bind(address).await.with_context(|| format!("{address} is not free"))?;
        let address = listener.local_addr()?;
        let state = Arc::new(ProxyState {
            latency,
            upstream: Mutex::new(upstream),
            extra_delay: Mutex::default(),
            partitions: watch::Sender::new(0),
            generation: watch::Sender::new(0),
            refusing: watch::Sender::new(false),
            blackholing: AtomicBool::new(false),
            requests: Notify::new(),
        });
        let accept_task = tokio::spawn(listen(listener, address, state.clone()));
        Ok(Proxy { address, state, accept_task })
    }

    /// Where clients connect to.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Lets nothing through from now on, until there are as many calls of [`Proxy::heal`].
    pub fn partition(&self) {
        self.state.partitions.send_modify(|cuts| *cuts += 1);
    }

    /// Ends a cut.
    pub fn heal(&self) {
        self.state.partitions.send_modify(|cuts| *cuts = cuts.saturating_sub(1));
    }

    /// Drops all connections and refuses new ones, as a server that is down does, or ends that.
    pub fn set_refusing(&self, refuses: bool) {
        self.state.refusing.send_replace(refuses);
        if refuses {
            self.state.generation.send_modify(|generation| *generation += 1);
        }
    }

    /// Begins or ends a time whose requests are never answered. Later connections work again.
    pub fn set_blackholing(&self, swallows: bool) {
        self.state.blackholing.store(swallows, Relaxed);
    }

    /// Waits until the client sends something. A fault within the latency still catches that.
    pub async fn next_request(&self) {
        self.state.requests.notified().await;
    }

    /// Lets the next piece that the client sends take longer.
    pub fn delay_next(&self, by: Duration) {
        *lock(&self.state.extra_delay) += by;
    }

    /// Leads to another server from now on, and drops the connections to the old one.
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

async fn listen(mut listener: TcpListener, address: SocketAddr, control: Arc<ProxyState>) {
    let mut refuses = control.refusing.subscribe();
    loop {
        tokio::select! {
            () = accept(listener, &control) => {}
            _ = refuses.wait_for(|&refuses| refuses) => {}
        }
        // The sender lives as long as the control, so that this cannot fail.
        let _ = refuses.wait_for(|&refuses| !refuses).await;
        let Ok(again) = TcpListener::bind(address).await else { return };
        listener = again;
    }
}

async fn accept(listener: TcpListener, control: &Arc<ProxyState>) {
    // An error means that this one connection came to nothing; the client tries again.
    loop {
        if let Ok((client, _)) = listener.accept().await {
            tokio::spawn(proxy_connection(client, control.clone()));
        }
    }
}

/// Carries one connection until either end closes it or the link drops it.
async fn proxy_connection(mut client: TcpStream, control: Arc<ProxyState>) {
    let mut dropped = control.generation.subscribe();
    let work = async {
        let was_cut = *control.partitions.borrow() > 0;
        wait_until_healed(&control).await;
        if was_cut && has_peer_closed(&client) {
            return;
        }
        let upstream = *lock(&control.upstream);
        let Ok(mut server) = TcpStream::connect(upstream).await else {
            return;
        };
        // Small messages must not wait for more data, which would add to the latency.
        if client.set_nodelay(true).and(server.set_nodelay(true)).is_err() {
            return;
        }
        let (from_client, to_client) = client.split();
        let (from_server, to_server) = server.split();
        let forth = forward(from_client, to_server, &control, true);
        let back = forward(from_server, to_client, &control, false);
        tokio::join!(forth, back);
    };
    tokio::select! {
        () = work => {}
        _ = dropped.changed() => {}
    }
}

/// Whether the client has closed its end, though not all that it has sent is read.
fn has_peer_closed(client: &TcpStream) -> bool {
    let mut socket = [PollFd::new(client, PollFlags::RDHUP)];
    poll(&mut socket, Some(&Timespec::default())).is_ok_and(|ready| ready > 0)
}

async fn wait_until_healed(control: &ProxyState) {
    // The sender lives as long as the control, so that this cannot fail.
    let _ = control.partitions.subscribe().wait_for(|&cuts| cuts == 0).await;
}

/// Passes on what comes from one end to the other, and then that nothing more comes.
async fn forward(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    control: &ProxyState,
    forth: bool,
) {
    let (queue, mut arriving) = mpsc::channel::<(Instant, Vec<u8>)>(MAX_CHUNKS_IN_FLIGHT);
    let has_given_up = &AtomicBool::new(false);
    let read = async move {
        let mut buffer = vec![0; 64 * 1_024];
        while let Ok(length @ 1..) = from.read(&mut buffer).await {
            if forth {
                control.requests.notify_waiters();
            }
            let extra = if forth {
                std::mem::take(&mut *lock(&control.extra_delay))
            } else {
                Duration::ZERO
            };
            let due = Instant::now() + control.latency + extra;
            if queue.send((due, buffer[..length].to_vec())).await.is_err() {
                break;
            }
        }
        has_given_up.store(*control.partitions.borrow() > 0, Relaxed);
    };
    let write = async {
        let mut is_silent = false;
        while let Some((due, piece)) = arriving.recv().await {
            sleep_until(due).await;
            wait_until_healed(control).await;
            if has_given_up.load(Relaxed) {
                break;
            }
            is_silent |= forth && control.blackholing.load(Relaxed);
            if !is_silent && to.write_all(&piece).await.is_err() {
                return;
            }
        }
        wait_until_healed(control).await;
        // The other end may be gone already.
        let _ = to.shutdown().await;
    };
    tokio::join!(read, write);
}

#[cfg(test)]
mod tests {
    use std::net::{IpAddr, Ipv4Addr};

    use super::*;

    const LOCALHOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
    const LATENCY: Duration = Duration::from_millis(2);

    /// A link to a server that sends back what it gets, and a connection over it.
    async fn echo() -> (Proxy, TcpStream) {
        let listener = TcpListener::bind((LOCALHOST, 0)).await.expect("a free port");
        let upstream = listener.local_addr().expect("an address");
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                tokio::spawn(async move {
                    let (mut read, mut write) = stream.split();
                    tokio::io::copy(&mut read, &mut write).await
                });
            }
        });
        let link = Proxy::open((LOCALHOST, 0).into(), upstream, LATENCY).await.expect("a link");
        let stream = TcpStream::connect(link.address()).await.expect("a connection");
        (link, stream)
    }

    /// How long it takes a byte to come back.
    async fn round_trip(stream: &mut TcpStream) -> Duration {
        let begin = Instant::now();
        stream.write_all(b"x").await.expect("the link takes it");
        let mut byte = [0];
        stream.read_exact(&mut byte).await.expect("the link gives it back");
        begin.elapsed()
    }

    #[tokio::test]
    async fn each_way_takes_the_latency() {
        let (_link, mut stream) = echo().await;
        assert!(round_trip(&mut stream).await >= LATENCY * 2);
    }

    #[tokio::test]
    async fn only_the_next_piece_takes_longer() {
        let (link, mut stream) = echo().await;
        let extra = Duration::from_secs(1);
        link.delay_next(extra);
        assert!(round_trip(&mut stream).await >= extra);
        assert!(round_trip(&mut stream).await < extra);
    }

    #[tokio::test]
    async fn what_is_sent_during_a_cut_arrives_after_it() {
        let (link, mut stream) = echo().await;
        round_trip(&mut stream).await;
        link.partition();
        let cut = Duration::from_millis(200);
        let restore = async {
            tokio::time::sleep(cut).await;
            link.heal();
        };
        let (took, ()) = tokio::join!(round_trip(&mut stream), restore);
        assert!(took >= cut, "it came through after {took:?}");
    }

    #[tokio::test]
    async fn a_link_that_refuses_drops_its_connections_and_takes_new_ones_only_afterwards() {
        let (link, mut stream) = echo().await;
        round_trip(&mut stream).await;
        link.set_refusing(true);
        assert_eq!(stream.read(&mut [0]).await.ok(), Some(0), "the connection is still there");
        assert!(TcpStream::connect(link.address()).await.is_err());
        link.set_refusing(false);
        tokio::time::sleep(LATENCY).await;
        round_trip(&mut TcpStream::connect(link.address()).await.expect("a connection")).await;
    }

    #[tokio::test]
    async fn a_swallowed_request_is_never_answered_but_a_new_connection_works() {
        let (link, mut stream) = echo().await;
        link.set_blackholing(true);
        let (_, sent) = tokio::join!(link.next_request(), stream.write_all(b"x"));
        sent.expect("the link takes it");
        tokio::time::sleep(LATENCY * 20).await;
        link.set_blackholing(false);
        round_trip(&mut TcpStream::connect(link.address()).await.expect("a connection")).await;
        assert!(tokio::time::timeout(LATENCY * 20, round_trip(&mut stream)).await.is_err());
    }

    #[tokio::test]
    async fn a_link_that_leads_elsewhere_drops_its_connections() {
        let (link, mut stream) = echo().await;
        round_trip(&mut stream).await;
        link.redirect(SocketAddr::new(LOCALHOST, 1));
        assert_eq!(stream.read(&mut [0]).await.ok(), Some(0), "the connection is still there");
    }
}
