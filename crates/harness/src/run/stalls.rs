//! Whether the machine kept up with a run.

use std::time::Duration;

use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::sleep;

use crate::time::Stamp;

/// How often the clock is looked at.
const LOOK: Duration = Duration::from_millis(10);

/// Looks at the clock all the time, and notices when the machine stood still.
pub struct Stalls {
    longest: watch::Receiver<Duration>,
    looking: JoinHandle<()>,
}

impl Stalls {
    /// Begins to look.
    pub fn watch() -> Stalls {
        let (tell, longest) = watch::channel(Duration::ZERO);
        let looking = tokio::spawn(async move {
            loop {
                let begin = Stamp::now();
                sleep(LOOK).await;
                let stall = Stamp::now().since(begin).saturating_sub(LOOK);
                tell.send_if_modified(|longest| {
                    let longer = stall > *longest;
                    *longest = stall.max(*longest);
                    longer
                });
            }
        });
        Stalls { longest, looking }
    }

    /// The longest time for which the machine stood still.
    pub fn longest(&self) -> Duration {
        *self.longest.borrow()
    }
}

impl Drop for Stalls {
    fn drop(&mut self) {
        self.looking.abort();
    }
}
