//! Simulates a scene's runs incrementally, so that the page stays responsive.

use locksim_analysis::{Run, explain_built_in_within, explain_within};
use locksim_model::engine::StepBudget;
use locksim_model::trace::Recording;
use locksim_params::{Resolved, Scenario};

use super::scene::{Placement, Scene, SceneSpec, Verdicts, quick_verdict};
use super::timeline::ComparedRun;
use crate::text::{Verdict, built_in_verdict, verdict};

/// The maximum number of steps that [`Scene::try_quick`] simulates across all of a scene's runs.
pub(super) const QUICK_SCENE_MAX_STEPS: u64 = 30_000;

impl Scene {
    /// Returns the scene for `spec`, or `None` if computing it would cause a noticeable delay. In
    /// that case, use a [`PendingScene`].
    pub fn try_quick(spec: SceneSpec, placement: Placement) -> Option<Scene> {
        if spec.played_from.is_some() {
            return Scene::try_with(spec, placement, |_| Some(Verdict::pending()));
        }
        Scene::try_with(spec, placement, |run| quick_verdict(run, explain_within, verdict))
    }

    /// Returns the scene like [`Scene::try_quick`], but without the code that explains a custom run,
    /// which loads later. The verdict on such a run is [pending](Verdict::pending). It has no preview in
    /// a comparison, nor in a figure, whose height would change with the verdict.
    pub fn try_preview(spec: SceneSpec, placement: Placement) -> Option<Scene> {
        let is_custom = spec.primary.params().scenario == Scenario::Custom;
        if is_custom
            && placement == Placement::Page
            && spec.compared.is_none()
            && !spec.is_client_view
        {
            return Scene::try_with(spec, placement, |_| Some(Verdict::pending()));
        }
        Scene::try_with(spec, placement, |run| {
            quick_verdict(run, explain_built_in_within, built_in_verdict)
        })
    }

    fn try_with(
        spec: SceneSpec,
        placement: Placement,
        verdict_of: fn(&Run) -> Option<Verdict>,
    ) -> Option<Scene> {
        let mut pending = PendingScene::new(spec);
        if pending.advance(QUICK_SCENE_MAX_STEPS) {
            return None;
        }
        pending.finish(placement, |run, other| {
            let compared = match other {
                Some(other) => Some(verdict_of(other)?),
                None => None,
            };
            Some(Verdicts { primary: verdict_of(run)?, compared })
        })
    }
}

/// A scene whose runs are still being simulated.
pub struct PendingScene {
    spec: SceneSpec,
    primary: Recording,
    compared: Option<Recording>,
}

impl PendingScene {
    /// Creates a pending scene without simulating any steps.
    pub fn new(spec: SceneSpec) -> PendingScene {
        let recording = |run: Resolved| Recording::new(run.setup());
        PendingScene {
            spec,
            primary: recording(spec.primary),
            compared: spec.compared.map(recording),
        }
    }

    /// Simulates up to `steps` more steps. Returns whether work remains.
    pub fn advance(&mut self, steps: u64) -> bool {
        let budget = StepBudget::of(steps);
        self.primary.advance(&budget);
        if let Some(other) = &mut self.compared {
            other.advance(&budget);
        }
        budget.is_exhausted()
    }

    /// Builds the scene once simulation is complete. Returns `None` if `evaluate` returns no
    /// verdicts for the primary run and the comparison run.
    pub fn finish(
        self,
        placement: Placement,
        evaluate: impl FnOnce(&Run, Option<&Run>) -> Option<Verdicts>,
    ) -> Option<Scene> {
        let to_run =
            |(run, recording): (Resolved, Recording)| Run::from_trace(&run, recording.finish());
        let run = self.spec.to_shown(to_run((self.spec.primary, self.primary)));
        let other = self.spec.compared.zip(self.compared).map(to_run);
        let Verdicts { primary, compared } = evaluate(&run, other.as_ref())?;
        let compared = other.zip(compared).map(|(run, verdict)| ComparedRun { run, verdict });
        Some(Scene::from_parts(&self.spec, run, primary, compared, placement))
    }
}
