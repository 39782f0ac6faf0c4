//! Works out the runs of a scene bit by bit, so that the page can answer a reader in between.

use locksim_analysis::Run;
use locksim_model::{Recording, StepBudget};
use locksim_params::Resolved;

use super::scene::{Placement, Scene, SceneSpec, quick_verdict};
use crate::text::Verdict;

/// How many steps the runs of a quick scene have at most.
const QUICK_SCENE_MAX_STEPS: u64 = 30_000;

impl Scene {
    /// Returns the scene of `runs`, unless a reader would notice the wait. Then it takes a [`PendingScene`].
    pub fn try_quick(runs: SceneSpec, place: Placement) -> Option<Scene> {
        let mut draft = PendingScene::new(runs);
        if draft.advance(QUICK_SCENE_MAX_STEPS) { None } else { draft.finish(place, quick_verdict) }
    }
}

/// A scene whose runs are under way.
pub struct PendingScene {
    spec: SceneSpec,
    primary: Recording,
    compared: Option<Recording>,
}

impl PendingScene {
    /// Nothing has happened in it yet.
    pub fn new(spec: SceneSpec) -> PendingScene {
        let recording = |run: Resolved| Recording::new(*run.setup());
        PendingScene {
            spec,
            primary: recording(spec.primary),
            compared: spec.compared.map(recording),
        }
    }

    /// Goes on for so many steps. Whether there is more to do.
    pub fn advance(&mut self, steps: u64) -> bool {
        let budget = StepBudget::of(steps);
        self.primary.advance(&budget);
        if let Some(other) = &mut self.compared {
            other.advance(&budget);
        }
        budget.is_exhausted()
    }

    /// The scene, once there is no more to do. `None` if `judge` has no verdict on its run.
    pub fn finish(
        self,
        place: Placement,
        judge: impl FnOnce(&Run) -> Option<Verdict>,
    ) -> Option<Scene> {
        let sorted =
            |(run, recording): (Resolved, Recording)| Run::from_trace(&run, recording.finish());
        let run = self.spec.apply_client_view(sorted((self.spec.primary, self.primary)));
        let verdict = judge(&run)?;
        Some(Scene::from_parts(
            run,
            verdict,
            self.spec.compared.zip(self.compared).map(sorted),
            place,
        ))
    }
}
