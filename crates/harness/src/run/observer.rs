//! Continuously polls the lock servers to find out who holds the lock.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result};
use locksim_model::ServerId;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

use super::ground_truth::Observation;
use crate::servers::Probe;
use crate::time::Timestamp;

/// The delay between polls. A probe sees a change within this interval plus the request latency.
pub const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// How long to wait for the probes to get a reply from the service when catching up.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(15);

/// The time that a probe waits for a reply before retrying.
const POLL_TIMEOUT: Duration = Duration::from_secs(1);

/// A set of background tasks that poll the lock's state. There is one per Redis server, or one for
/// a whole etcd or ZooKeeper cluster.
pub struct LockObserver {
    observations: Arc<Mutex<Vec<Observation>>>,
    /// The address that the probes have been redirected to, if any.
    address: watch::Sender<Option<SocketAddr>>,
    /// The number of polls that each probe has completed.
    poll_counts: Vec<watch::Receiver<u64>>,
    tasks: Vec<JoinHandle<()>>,
}

impl LockObserver {
    /// Starts polling. If a server does not reply, the observer keeps the last state that it saw if
    /// `keep_last_on_error` is set. Otherwise, it assumes that the server has lost its data.
    pub fn start(probes: Vec<Probe>, keep_last_on_error: bool) -> LockObserver {
        let observations = Arc::default();
        let address = watch::Sender::new(None);
        let (mut poll_counts, mut tasks) = (Vec::new(), Vec::new());
        for (server, probe) in ServerId::first(ServerId::MAX).zip(probes) {
            let (poll_count, receiver) = watch::channel(0);
            let task = ProbeTask {
                probe,
                server,
                keep_last_on_error,
                observations: Arc::clone(&observations),
                address: address.subscribe(),
                poll_count,
            };
            poll_counts.push(receiver);
            tasks.push(tokio::spawn(task.run()));
        }
        LockObserver { observations, address, poll_counts, tasks }
    }

    /// Points the probes at another server.
    pub fn redirect(&self, address: SocketAddr) {
        self.address.send_replace(Some(address));
    }

    /// Waits until every probe has observed the current state.
    ///
    /// # Errors
    ///
    /// Fails if a probe gets no reply within the timeout.
    pub async fn catch_up(&mut self) -> Result<()> {
        // Wait for two more polls, because the current poll may have started before this call.
        let targets: Vec<u64> = self.poll_counts.iter().map(|polls| *polls.borrow() + 2).collect();
        for (polls, target) in self.poll_counts.iter_mut().zip(targets) {
            let caught_up =
                timeout(CATCH_UP_TIMEOUT, polls.wait_for(|&count| count >= target)).await;
            caught_up.context("the lock service stopped responding to the observer")??;
        }
        Ok(())
    }

    /// Returns the observations so far.
    pub fn observations(&self) -> Vec<Observation> {
        self.observations.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

impl Drop for LockObserver {
    fn drop(&mut self) {
        self.tasks.iter().for_each(JoinHandle::abort);
    }
}

/// The background task that polls one probe.
struct ProbeTask {
    probe: Probe,
    server: ServerId,
    keep_last_on_error: bool,
    observations: Arc<Mutex<Vec<Observation>>>,
    address: watch::Receiver<Option<SocketAddr>>,
    poll_count: watch::Sender<u64>,
}

impl ProbeTask {
    /// Polls forever, and records an observation whenever the lock's state changes.
    async fn run(mut self) {
        let mut last = Vec::new();
        loop {
            if self.address.has_changed().unwrap_or_default()
                && let Some(address) = *self.address.borrow_and_update()
            {
                self.probe.redirect(address);
            }
            let reply = timeout(POLL_TIMEOUT, self.probe.poll()).await.ok().flatten();
            if let Some(mut entries) = reply.or_else(|| (!self.keep_last_on_error).then(Vec::new)) {
                entries.sort_unstable();
                if entries != last {
                    last.clone_from(&entries);
                    let observation =
                        Observation { at: Timestamp::now(), server: self.server, entries };
                    self.observations
                        .lock()
                        .unwrap_or_else(PoisonError::into_inner)
                        .push(observation);
                }
                self.poll_count.send_modify(|count| *count += 1);
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}
