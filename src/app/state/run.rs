//! The simulated run. Most scenes are computed synchronously within a step budget. A long run is
//! simulated in time slices, while a worker computes its verdict.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use locksim_params::{Resolved, ResolvedQuery};
use locksim_view::diagram::{PendingScene, Placement, Scene, SceneSpec};
use locksim_view::text::run_summary;

use super::drag::DragState;
use super::lesson::LessonState;
use super::url::UrlState;
use crate::app::tasks::requests::{FollowUpRequest, PENDING_TEXT, VerdictRequest};
use crate::app::tasks::slices::run_in_slices;
use crate::app::tasks::worker::WorkerResource;

/// The owner of the scene for the current query, and of its follow-up.
#[derive(Clone, Copy)]
pub struct RunState {
    scene: Memo<Arc<Scene>>,
    is_pending: Memo<bool>,
    requested: Memo<(SceneSpec, Placement)>,
    /// Callbacks that wait for the scene of the given runs.
    queue: StoredValue<Vec<(SceneSpec, Deferred)>, LocalStorage>,
    attack: RwSignal<Option<Resolved>>,
    follow_ups: WorkerResource<FollowUpRequest>,
}

type Deferred = Box<dyn FnOnce()>;

impl RunState {
    /// Creates the state. The scene is recomputed only when a run changes, not for display options.
    pub fn new(url: UrlState, lesson: LessonState, drag: DragState) -> RunState {
        let attack = RwSignal::new(None::<Resolved>);
        // A slide enlarges the compact layout of an embedded figure.
        let placement =
            Memo::new(
                move |_| if lesson.is_presenting() { Placement::Embedded } else { url.place() },
            );
        let requested = Memo::new(move |_| {
            (
                SceneSpec::of(&attack.get().map_or_else(|| url.query(), ResolvedQuery::from)),
                placement.get(),
            )
        });
        let quick = memo_by_identity(move |_| {
            let (runs, placement) = requested.get();
            Scene::try_quick(runs, placement).map(Arc::new)
        });
        let long = long_scene(Memo::new(move |_| quick.read().is_none().then(|| requested.get())));
        let current = move || quick.get().or_else(|| long.get());
        let scene = Memo::new_with_compare(
            move |previous: Option<&Arc<Scene>>| {
                let default = || Arc::new(Scene::of(&Resolved::default().into(), placement.get()));
                current().or(previous.cloned()).unwrap_or_else(default)
            },
            |one, other| one.map(Arc::as_ptr) != other.map(Arc::as_ptr),
        );
        let is_pending = Memo::new(move |_| current().is_none());
        let queue = StoredValue::new_local(Vec::<(SceneSpec, Deferred)>::new());
        Effect::new(move || {
            let (runs, _) = requested.get();
            queue.write_value().retain(|(awaited, _)| *awaited == runs);
            if !is_pending.get() {
                let ready = std::mem::take(&mut *queue.write_value());
                untrack(|| ready.into_iter().for_each(|(_, callback)| callback()));
            }
        });
        let follow_ups = WorkerResource::new(Memo::new(move |_| {
            follow_up_request(url, lesson.step().is_some(), drag.handle().is_some())
        }));
        RunState { scene, is_pending, requested, queue, attack, follow_ups }
    }

    /// Returns the scene. While a long run is pending, this is the previous or the default scene.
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
        self.is_pending().then_some(PENDING_TEXT)
    }

    /// Describes the run in one sentence, unless it is pending.
    pub fn sentence(self) -> Option<String> {
        (!self.is_pending()).then(|| run_summary(&self.scene().run))
    }

    /// Returns the suggested next step and the pause durations that lose data, from a worker.
    pub fn follow_ups(self) -> WorkerResource<FollowUpRequest> {
        self.follow_ups
    }

    /// Displays the attack on a student's defense instead of the run in the query.
    pub fn set_attack(self, attack: Option<Resolved>) {
        self.attack.set(attack);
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

/// Returns a request if the follow-up is needed, either for the next button or during a drag.
fn follow_up_request(url: UrlState, is_lesson: bool, is_dragging: bool) -> Option<FollowUpRequest> {
    let query = url.query();
    let has_button = url.place() != Placement::Sidebar
        && query.view.exercise == 0
        && !is_lesson
        && !url.is_read_only();
    ((has_button || is_dragging) && !query.view.is_client_view())
        .then(|| FollowUpRequest(*query.run()))
}

/// Creates a memo that compares scenes by pointer rather than by content.
fn memo_by_identity(
    compute: impl Fn(Option<&Option<Arc<Scene>>>) -> Option<Arc<Scene>> + Send + Sync + 'static,
) -> Memo<Option<Arc<Scene>>> {
    fn address(scene: Option<&Option<Arc<Scene>>>) -> Option<*const Scene> {
        scene?.as_ref().map(Arc::as_ptr)
    }
    Memo::new_with_compare(compute, |one, other| address(one) != address(other))
}

/// Returns the scene of runs that exceed the budget, once both the trace and the verdict are ready.
fn long_scene(request: Memo<Option<(SceneSpec, Placement)>>) -> Memo<Option<Arc<Scene>>> {
    let verdicts = WorkerResource::new(Memo::new(move |_| {
        request.get().map(|(runs, _)| VerdictRequest(runs))
    }));
    let draft = StoredValue::new_local(None::<PendingScene>);
    let (simulated, finished) = (RwSignal::new(None), RwSignal::new(None));
    Effect::new(move || {
        simulated.set(None);
        finished.set(None);
        draft.set_value(request.get().map(|(runs, _)| PendingScene::new(runs)));
        let Some(requested) = request.get() else { return };
        run_in_slices(
            Duration::ZERO,
            draft,
            |draft, steps| draft.write_value().as_mut().is_some_and(|it| it.advance(steps)),
            move |_, is_done| {
                if is_done {
                    simulated.set(Some(requested));
                }
            },
        );
    });
    Effect::new(move |_: Option<Option<()>>| {
        let requested = simulated.get().filter(|it| Some(*it) == request.get())?;
        let verdict = match verdicts.current() {
            Some(it) => it.reply.clone(),
            // A worker cannot start offline. Blocking briefly is better than failing.
            None if verdicts.has_failed() => requested.0.verdict(),
            None => return None,
        };
        let scene = draft.write_value().take()?.finish(requested.1, |_| Some(verdict))?;
        finished.set(Some((requested, Arc::new(scene))));
        Some(())
    });
    memo_by_identity(move |_| {
        let requested = request.get()?;
        finished.get().filter(|(key, _)| *key == requested).map(|(_, scene)| scene)
    })
}
