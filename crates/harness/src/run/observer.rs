//! Witnesses ask the servers of a lock all the time who has it.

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

/// How often a witness looks. So it sees a change at most this long, and the time of an answer,
/// after it has happened.
pub const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// How long a service may need before it answers a witness again.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(15);

/// How long a witness waits for an answer before it asks again.
const POLL_TIMEOUT: Duration = Duration::from_secs(1);

/// One witness at each server, or one for a service that acts as one.
pub struct LockObserver {
    observations: Arc<Mutex<Vec<Observation>>>,
    /// The address at which they look, if that has changed.
    address: watch::Sender<Option<SocketAddr>>,
    /// How often each of them has seen something.
    poll_counts: Vec<watch::Receiver<u64>>,
    tasks: Vec<JoinHandle<()>>,
}

impl LockObserver {
    /// Lets them begin. With `keep`, a server that does not answer counts as unchanged, and
    /// otherwise as empty.
    pub fn start(witnesses: Vec<Probe>, keep_last_on_error: bool) -> LockObserver {
        let observations = Arc::default();
        let address = watch::Sender::new(None);
        let (mut poll_counts, mut tasks) = (Vec::new(), Vec::new());
        for (server, probe) in ServerId::first(ServerId::MAX).zip(witnesses) {
            let (poll_count, counted) = watch::channel(0);
            let watcher = ProbeTask {
                probe,
                server,
                keep_last_on_error,
                observations: Arc::clone(&observations),
                address: address.subscribe(),
                poll_count,
            };
            poll_counts.push(counted);
            tasks.push(tokio::spawn(watcher.run()));
        }
        LockObserver { observations, address, poll_counts, tasks }
    }

    /// Lets them look at another server from now on.
    pub fn redirect(&self, address: SocketAddr) {
        self.address.send_replace(Some(address));
    }

    /// Waits until all of them have seen how things are now.
    ///
    /// # Errors
    ///
    /// If one of them sees nothing.
    pub async fn catch_up(&mut self) -> Result<()> {
        // The looks that are going on may have begun before.
        let wanted: Vec<u64> = self.poll_counts.iter().map(|looks| *looks.borrow() + 2).collect();
        for (looks, wanted) in self.poll_counts.iter_mut().zip(wanted) {
            let caught_up =
                timeout(CATCH_UP_TIMEOUT, looks.wait_for(|&count| count >= wanted)).await;
            caught_up.context("the lock service tells nobody any more who holds the lock")??;
        }
        Ok(())
    }

    /// What they have seen so far.
    pub fn observations(&self) -> Vec<Observation> {
        self.observations.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

impl Drop for LockObserver {
    fn drop(&mut self) {
        self.tasks.iter().for_each(JoinHandle::abort);
    }
}

/// One witness at work.
struct ProbeTask {
    probe: Probe,
    server: ServerId,
    keep_last_on_error: bool,
    observations: Arc<Mutex<Vec<Observation>>>,
    address: watch::Receiver<Option<SocketAddr>>,
    poll_count: watch::Sender<u64>,
}

impl ProbeTask {
    /// Notes whenever something has changed.
    async fn run(mut self) {
        let mut last = Vec::new();
        loop {
            if self.address.has_changed().unwrap_or_default()
                && let Some(address) = *self.address.borrow_and_update()
            {
                self.probe.redirect(address);
            }
            let answer = timeout(POLL_TIMEOUT, self.probe.poll()).await.ok().flatten();
            if let Some(mut entries) = answer.or_else(|| (!self.keep_last_on_error).then(Vec::new))
            {
                entries.sort_unstable();
                if entries != last {
                    last.clone_from(&entries);
                    let sight = Observation { at: Timestamp::now(), server: self.server, entries };
                    self.observations.lock().unwrap_or_else(PoisonError::into_inner).push(sight);
                }
                self.poll_count.send_modify(|count| *count += 1);
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}
