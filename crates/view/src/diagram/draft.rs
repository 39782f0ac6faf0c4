//! Works out the runs of a scene bit by bit, so that the page can answer a reader in between.

use locksim_analysis::Run;
use locksim_model::{Budget, Recording};
use locksim_params::Resolved;

use super::scene::{Place, Runs, Scene, quick_verdict};
use crate::text::Verdict;

/// How many steps the runs of a quick scene have at most.
const QUICK_RUNS: u64 = 30_000;

impl Scene {
    /// Returns the scene of `runs`, unless a reader would notice the wait. Then it takes a [`Draft`].
    pub fn quick(runs: Runs, place: Place) -> Option<Scene> {
        let mut draft = Draft::new(runs);
        if draft.advance(QUICK_RUNS) { None } else { draft.finish(place, quick_verdict) }
    }
}

/// A scene whose runs are under way.
pub struct Draft {
    runs: Runs,
    own: Recording,
    other: Option<Recording>,
}

impl Draft {
    /// Nothing has happened in it yet.
    pub fn new(runs: Runs) -> Draft {
        let recording = |run: Resolved| Recording::new(*run.setup());
        Draft { runs, own: recording(runs.own), other: runs.other.map(recording) }
    }

    /// Goes on for so many steps. Whether there is more to do.
    pub fn advance(&mut self, steps: u64) -> bool {
        let budget = Budget::of(steps);
        self.own.advance(&budget);
        if let Some(other) = &mut self.other {
            other.advance(&budget);
        }
        budget.is_spent()
    }

    /// The scene, once there is no more to do. `None` if `judge` has no verdict on its run.
    pub fn finish(
        self,
        place: Place,
        judge: impl FnOnce(&Run) -> Option<Verdict>,
    ) -> Option<Scene> {
        let sorted =
            |(run, recording): (Resolved, Recording)| Run::from_trace(&run, recording.finish());
        let run = self.runs.shown(sorted((self.runs.own, self.own)));
        let verdict = judge(&run)?;
        Some(Scene::told(run, verdict, self.runs.other.zip(self.other).map(sorted), place))
    }
}
