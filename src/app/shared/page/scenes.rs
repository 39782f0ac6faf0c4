//! The scene of a page. Most are there at once. A long run is simulated in slices, while a worker
//! finds its verdict.

use std::sync::Arc;

use leptos::prelude::*;
use locksim_params::{Params, Query};
use locksim_view::diagram::{Draft, Place, Runs, Scene};

use crate::app::shared::requests::{AT_WORK, VerdictOn};
use crate::app::shared::time_slicing::{STEPS, Slices};
use crate::app::shared::worker::Replies;

/// Follows a link with its scene.
#[derive(Clone, Copy)]
pub struct Scenes {
    /// The scene of the link. Until that is there, the one before, or the first run.
    pub shown: Memo<Arc<Scene>>,
    /// Whether that of the link is not there yet.
    pub is_pending: Memo<bool>,
    wanted: Memo<(Runs, Place)>,
    /// What waits for the scene of some runs.
    queue: StoredValue<Vec<(Runs, Move)>, LocalStorage>,
}

/// Something that a page does in the story of its scene.
type Move = Box<dyn FnOnce()>;

impl Scenes {
    /// A scene is made anew only if a run changes.
    pub fn of(query: Signal<Query>, place: Memo<Place>) -> Scenes {
        let wanted = Memo::new(move |_| (Runs::of(&query.get()), place.get()));
        let quick = by_identity(move |_| {
            let (runs, place) = wanted.get();
            Scene::quick(runs, place).map(Arc::new)
        });
        let long = Memo::new(move |_| quick.read().is_none().then(|| wanted.get()));
        let arrived = in_slices(long);
        let current = move || quick.get().or_else(|| arrived.get());
        let shown = Memo::new_with_compare(
            move |before: Option<&Arc<Scene>>| {
                let first = || Arc::new(Scene::of(&Params::default().into(), place.get()));
                current().or(before.cloned()).unwrap_or_else(first)
            },
            |one, other| one.map(Arc::as_ptr) != other.map(Arc::as_ptr),
        );
        let is_pending = Memo::new(move |_| current().is_none());
        let scenes =
            Scenes { shown, is_pending, wanted, queue: StoredValue::new_local(Vec::new()) };
        Effect::new(move || {
            let (runs, _) = wanted.get();
            scenes.queue.write_value().retain(|(about, _)| *about == runs);
            if !is_pending.get() {
                let moves = std::mem::take(&mut *scenes.queue.write_value());
                untrack(|| moves.into_iter().for_each(|(_, make)| make()));
            }
        });
        scenes
    }

    /// Makes a move now, or as soon as the scene of the link is there. It is dropped if the run changes
    /// before that.
    pub fn when_shown(self, make: impl FnOnce() + 'static) {
        if self.is_pending.get_untracked() {
            self.queue.write_value().push((self.wanted.get_untracked().0, Box::new(make)));
        } else {
            make();
        }
    }

    /// What stands in the place of the verdict meanwhile.
    pub fn status(self) -> Option<&'static str> {
        self.is_pending.get().then_some(AT_WORK)
    }
}

/// A memo that tells those who use it of each new scene, without comparing what is in it.
fn by_identity(
    work_out: impl Fn(Option<&Option<Arc<Scene>>>) -> Option<Arc<Scene>> + Send + Sync + 'static,
) -> Memo<Option<Arc<Scene>>> {
    fn address(scene: Option<&Option<Arc<Scene>>>) -> Option<*const Scene> {
        scene?.as_ref().map(Arc::as_ptr)
    }
    Memo::new_with_compare(work_out, |one, other| address(one) != address(other))
}

/// The scene of long runs, once they are over and their verdict has come.
fn in_slices(long: Memo<Option<(Runs, Place)>>) -> Memo<Option<Arc<Scene>>> {
    let verdicts = Replies::to(Memo::new(move |_| long.get().map(|(runs, _)| VerdictOn(runs))));
    let draft = StoredValue::new_local(None::<Draft>);
    let (simulated, finished) = (RwSignal::new(None), RwSignal::new(None));
    // Dropping the slices of the last link ends them.
    Effect::new(move |_: Option<Option<Slices>>| {
        simulated.set(None);
        finished.set(None);
        draft.set_value(long.get().map(|(runs, _)| Draft::new(runs)));
        let wanted = long.get()?;
        Some(Slices::of(move || {
            let is_more = draft.write_value().as_mut().is_some_and(|it| it.advance(STEPS));
            if !is_more {
                simulated.set(Some(wanted));
            }
            is_more
        }))
    });
    Effect::new(move |_: Option<Option<()>>| {
        let wanted = simulated.get().filter(|it| Some(*it) == long.get())?;
        let verdict = match verdicts.current() {
            Some(it) => it.reply.clone(),
            // Without a network, no worker starts. To stand still for a moment is better than to fail.
            None if verdicts.has_failed() => wanted.0.verdict(),
            None => return None,
        };
        let scene = draft.write_value().take()?.finish(wanted.1, |_| Some(verdict))?;
        finished.set(Some((wanted, Arc::new(scene))));
        Some(())
    });
    by_identity(move |_| {
        let wanted = long.get()?;
        finished.get().filter(|(about, _)| *about == wanted).map(|(_, scene)| scene)
    })
}
