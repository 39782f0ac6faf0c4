//! The simulated run and its scene, which holds the data needed to display it.
//!
//! Short runs are simulated synchronously. A run that exceeds the step budget is simulated in time
//! slices, while a web worker computes its verdict.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use locksim_params::{Resolved, ResolvedQuery};
use locksim_view::diagram::{PendingScene, Placement, Scene, SceneSpec, Verdicts};
use locksim_view::text::Verdict;
use locksim_view::text::run_summary;

use super::player::PlayerState;
use super::previewed;
use super::url::UrlState;
use crate::app::effect::effect;
use crate::app::tasks::requests::{FollowUpRequest, VerdictRequest};
use crate::app::tasks::slices::run_in_slices;
use crate::app::tasks::worker::WorkerResource;

/// The scene for the current query, and the suggested next step.
#[derive(Clone, Copy)]
pub struct RunState {
    scene: Memo<Arc<Scene>>,
    is_pending: Memo<bool>,
    requested: Memo<(SceneSpec, Placement)>,
    /// The callbacks that are waiting for a scene, each with the spec of that scene.
    queue: StoredValue<Vec<(SceneSpec, Deferred)>, LocalStorage>,
    counterexample: RwSignal<Option<Resolved>>,
    needs_follow_up: RwSignal<bool>,
    follow_ups: WorkerResource<FollowUpRequest>,
}

type Deferred = Box<dyn FnOnce()>;

impl RunState {
    /// Creates the state. The scene is recomputed when the run or its labels change, but not for
    /// other display options.
    pub fn new(url: UrlState, player: PlayerState) -> RunState {
        let counterexample = RwSignal::new(None::<Resolved>);
        // Slides use the compact layout of an embedded figure, scaled up to fill the screen.
        let placement =
            Memo::new(move |_| if url.is_presenting() { Placement::Embedded } else { url.place() });
        let requested = Memo::new(move |_| {
            let mut spec = SceneSpec::of(
                &counterexample.get().map_or_else(|| url.query(), ResolvedQuery::from),
            );
            if let Some(open) = player.get().open_run() {
                spec = spec.with_stand_in(open);
            }
            (spec, placement.get())
        });

        let quick = memo_by_identity(move |_| {
            let (runs, placement) = requested.get();
            let scene = previewed::take(runs, placement);
            scene.or_else(|| Scene::try_quick(runs, placement)).map(Arc::new)
        });
        let long = long_scene(Memo::new(move |_| {
            let is_long = quick.read().is_none();
            if is_long { Some(requested.get()) } else { None }
        }));
        let current = move || quick.get().or_else(|| long.get());

        let is_live = Memo::new(move |_| player.get().is_live());
        // A stand-in must not be what fades out while the next run is simulated.
        let outside_pause = memo_by_identity(move |previous| {
            if !is_live.get()
                && let Some(scene) = current()
            {
                return Some(scene);
            }
            previous?.clone()
        });
        let scene = Memo::new_with_compare(
            move |previous: Option<&Arc<Scene>>| {
                let default = || Arc::new(Scene::of(&Resolved::default().into(), placement.get()));
                let live = if is_live.get() { current().or(previous.cloned()) } else { None };
                live.or(outside_pause.get()).unwrap_or_else(default)
            },
            |one, other| one.map(Arc::as_ptr) != other.map(Arc::as_ptr),
        );
        let is_pending = Memo::new(move |_| current().is_none());

        let queue = StoredValue::new_local(Vec::<(SceneSpec, Deferred)>::new());
        effect(move || {
            let (runs, _) = requested.get();
            queue
                .write_value()
                .retain(|(awaited, _)| awaited.without_labels() == runs.without_labels());
            if !is_pending.get() {
                let ready = std::mem::take(&mut *queue.write_value());
                untrack(|| {
                    for (_, callback) in ready {
                        callback();
                    }
                });
            }
        });

        let needs_follow_up = RwSignal::new(false);
        let follow_ups = WorkerResource::new(Memo::new(move |_| {
            if !needs_follow_up.get() || url.is_client_view() {
                return None;
            }
            Some(FollowUpRequest(url.run()))
        }));

        RunState {
            scene,
            is_pending,
            requested,
            queue,
            counterexample,
            needs_follow_up,
            follow_ups,
        }
    }

    /// Returns the current scene. While a long run is being simulated, returns the previous scene,
    /// or the default scene if there is none.
    pub fn scene(self) -> Arc<Scene> {
        self.scene.get()
    }

    pub fn scene_untracked(self) -> Arc<Scene> {
        self.scene.get_untracked()
    }

    /// Returns whether the scene for the current query is still being computed.
    pub fn is_pending(self) -> bool {
        self.is_pending.get()
    }

    /// Returns the text that replaces the verdict while the scene is pending.
    pub fn status(self) -> Option<&'static str> {
        if self.is_pending() { Some(Verdict::PENDING_TITLE) } else { None }
    }

    /// Returns a one-sentence description of the run, or `None` while it is being simulated.
    pub fn sentence(self) -> Option<String> {
        if self.is_pending() {
            return None;
        }
        Some(run_summary(&self.scene().run))
    }

    /// Returns the resource that computes the follow-up in a worker. The follow-up contains the
    /// suggested next step, and the pause durations that cause data loss.
    pub fn follow_ups(self) -> WorkerResource<FollowUpRequest> {
        self.follow_ups
    }

    /// Sets whether follow-ups are computed, which takes a worker.
    pub fn enable_follow_ups(self, is_enabled: bool) {
        self.needs_follow_up.set(is_enabled);
    }

    /// Sets the counterexample to a student's answer, which is displayed instead of the run in the
    /// URL.
    pub fn set_counterexample(self, counterexample: Option<Resolved>) {
        self.counterexample.set(counterexample);
    }

    /// Calls `callback` as soon as the scene is ready, or never if the run changes first.
    pub fn when_ready(self, callback: impl FnOnce() + 'static) {
        if self.is_pending.get_untracked() {
            self.queue.write_value().push((self.requested.get_untracked().0, Box::new(callback)));
        } else {
            callback();
        }
    }
}

/// Creates a memo that compares scenes by pointer rather than by content.
pub(super) fn memo_by_identity(
    compute: impl Fn(Option<&Option<Arc<Scene>>>) -> Option<Arc<Scene>> + Send + Sync + 'static,
) -> Memo<Option<Arc<Scene>>> {
    fn address(scene: Option<&Option<Arc<Scene>>>) -> Option<*const Scene> {
        scene?.as_ref().map(Arc::as_ptr)
    }
    Memo::new_with_compare(compute, |one, other| address(one) != address(other))
}

/// Computes the scene for a run that exceeds the step budget. The memo is `None` until both the
/// trace and the verdict are ready.
fn long_scene(request: Memo<Option<(SceneSpec, Placement)>>) -> Memo<Option<Arc<Scene>>> {
    let verdicts = WorkerResource::new(Memo::new(move |_| {
        let (runs, _) = request.get()?;
        if runs.played_from.is_some() {
            return None;
        }
        Some(VerdictRequest(runs.without_labels()))
    }));
    let draft = StoredValue::new_local(None::<PendingScene>);
    let simulated = RwSignal::new(None);
    let finished = RwSignal::new(None);

    effect(move || {
        simulated.set(None);
        finished.set(None);
        draft.set_value(request.get().map(|(runs, _)| PendingScene::new(runs)));
        let Some(requested) = request.get() else { return };
        run_in_slices(
            Duration::ZERO,
            draft,
            |draft, steps| draft.write_value().as_mut().is_some_and(|scene| scene.advance(steps)),
            move |_, is_done| {
                if is_done {
                    simulated.set(Some(requested));
                }
            },
        );
    });

    Effect::new(move |_: Option<Option<()>>| {
        let requested = simulated.get()?;
        if Some(requested) != request.get() {
            return None;
        }
        let reply = match verdicts.current() {
            _ if requested.0.played_from.is_some() => {
                Verdicts { primary: Verdict::pending(), compared: None }
            }
            Some(response) => response.reply.clone(),
            // The worker may fail to start, for example when offline. Compute the verdict on the
            // main thread instead, even though that blocks the page briefly.
            None if verdicts.has_failed() => requested.0.verdicts(),
            None => return None,
        };
        let scene = draft.write_value().take()?.finish(requested.1, |_, _| Some(reply))?;
        finished.set(Some((requested, Arc::new(scene))));
        Some(())
    });

    memo_by_identity(move |_| {
        let requested = request.get()?;
        finished.get().filter(|(key, _)| *key == requested).map(|(_, scene)| scene)
    })
}
