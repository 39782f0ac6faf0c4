//! Whether the machine kept up with a run.

use std::time::Duration;

use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::sleep;

use crate::time::Timestamp;

/// How often the clock is looked at.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(10);

/// Looks at the clock all the time, and notices when the machine stood still.
pub struct StallDetector {
    longest: watch::Receiver<Duration>,
    task: JoinHandle<()>,
}

impl StallDetector {
    /// Begins to look.
    pub fn start() -> StallDetector {
        let (tell, longest) = watch::channel(Duration::ZERO);
        let task = tokio::spawn(async move {
            loop {
                let begin = Timestamp::now();
                sleep(SAMPLE_INTERVAL).await;
                let stall = Timestamp::now().since(begin).saturating_sub(SAMPLE_INTERVAL);
                tell.send_if_modified(|longest| {
                    let longer = stall > *longest;
                    *longest = stall.max(*longest);
                    longer
                });
            }
        });
        StallDetector { longest, task }
    }

    /// The longest time for which the machine stood still.
    pub fn longest_stall(&self) -> Duration {
        *self.longest.borrow()
    }
}

impl Drop for StallDetector {
    fn drop(&mut self) {
        self.task.abort();
    }
}
