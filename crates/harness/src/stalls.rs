//! Detects stalls: moments when the machine is too busy to run the harness on time. A stall makes a
//! run's timing unreliable.

use std::time::Duration;

use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::sleep;

use crate::time::Timestamp;

const SAMPLE_INTERVAL: Duration = Duration::from_millis(10);

/// A background task that sleeps repeatedly and records the longest stall, that is, how late it
/// woke up.
pub struct StallDetector {
    longest: watch::Receiver<Duration>,
    task: JoinHandle<()>,
}

impl StallDetector {
    /// Starts sampling.
    pub fn start() -> StallDetector {
        let (sender, longest) = watch::channel(Duration::ZERO);
        let task = tokio::spawn(async move {
            loop {
                let start = Timestamp::now();
                sleep(SAMPLE_INTERVAL).await;
                let stall = Timestamp::now().since(start).saturating_sub(SAMPLE_INTERVAL);
                sender.send_if_modified(|longest| {
                    let longer = stall > *longest;
                    *longest = stall.max(*longest);
                    longer
                });
            }
        });
        StallDetector { longest, task }
    }

    /// Returns the longest stall so far.
    pub fn longest_stall(&self) -> Duration {
        *self.longest.borrow()
    }
}

impl Drop for StallDetector {
    fn drop(&mut self) {
        self.task.abort();
    }
}
