//! Runs a long computation in small steps, and begins again when its input changes.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;

use super::browser::now;
use super::time_slicing::{STEPS, Slices};

/// The debounce time of the input, in milliseconds: not every
/// position of a slider needs one.
const SETTLED: u32 = 150;

/// How often what is known is shown, in milliseconds.
const LOOK: f64 = 300.0;

/// A computation that can be suspended and resumed.
pub trait Task: 'static {
    /// What it is about.
    type Input: Clone + PartialEq + Send + Sync + 'static;

    /// Starts with an input.
    fn begin(input: &Self::Input) -> Self;

    /// Goes on for about so many steps of runs. Whether there is more to do.
    fn advance(&mut self, steps: u64) -> bool;

    /// Which part of it is done, from 0 to 1.
    fn progress(&self) -> f64;
}

/// How far a task is.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum TaskState {
    /// Under way, and likely to be over before anybody has looked.
    Begun,
    /// Under way: so much of it is done, from 0 to 1.
    Running(f64),
    /// Somebody has stopped it.
    Stopped,
    /// It has its result.
    Done,
}

/// A task, and what is known from it.
pub struct Background<J: Task> {
    /// How far it is.
    pub state: RwSignal<TaskState>,
    /// Rises whenever more is known.
    revision: RwSignal<u32>,
    input: Signal<Option<J::Input>>,
    /// The task, and what it is about.
    task: StoredValue<Option<(J, J::Input)>, LocalStorage>,
    slices: StoredValue<Option<Slices>, LocalStorage>,
    waiting: StoredValue<Option<Timeout>, LocalStorage>,
    looked: StoredValue<f64>,
}

impl<J: Task> Clone for Background<J> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<J: Task> Copy for Background<J> {}

impl<J: Task> Background<J> {
    /// Follows an input, as long as its section is open.
    pub fn new(input: Signal<Option<J::Input>>, is_open: Signal<bool>) -> Self {
        let work = Background {
            state: RwSignal::new(TaskState::Begun),
            revision: RwSignal::new(0),
            input,
            task: StoredValue::new_local(None),
            slices: StoredValue::new_local(None),
            waiting: StoredValue::new_local(None),
            looked: StoredValue::new(0.0),
        };

        Effect::new(move |_| match input.get() {
            Some(input) if is_open.get() => work.run(&input),
            _ => work.suspend(),
        });
        work
    }

    /// What is to be said of the task as it stands, if there is one.
    pub fn with<T>(self, say: impl FnOnce(&J) -> T) -> Option<T> {
        self.revision.track();
        self.task.with_value(|task| task.as_ref().map(|(task, _)| say(task)))
    }

    /// Stops, with what is known.
    pub fn stop(self) {
        self.suspend();
        self.state.set(TaskState::Stopped);
        self.publish();
    }

    /// Goes on with what is not known yet of what is wanted now.
    pub fn resume(self) {
        self.suspend();
        match self.input.get_untracked() {
            Some(input) if self.is_about(&input) == Some(true) => {
                self.report_progress();
                self.proceed();
            }
            _ => self.begin(),
        }
    }

    /// Computes the result for an input, unless it is known already.
    fn run(self, input: &J::Input) {
        self.suspend();
        let settled = match self.is_about(input) {
            Some(true) if self.state.get_untracked() == TaskState::Stopped => {
                return self.publish();
            }
            Some(true) => return self.proceed(),
            Some(false) => SETTLED,
            // The first one is wanted at once.
            None => 0,
        };
        self.waiting.set_value(Some(Timeout::new(settled, move || self.begin())));
    }

    /// Whether the task, if there is one, is about what is wanted now.
    fn is_about(self, input: &J::Input) -> Option<bool> {
        self.task.with_value(|task| task.as_ref().map(|(_, topic)| topic == input))
    }

    fn begin(self) {
        let Some(input) = self.input.get_untracked() else {
            return;
        };
        self.task.set_value(Some((J::begin(&input), input)));
        self.state.set(TaskState::Begun);
        self.publish();
        self.proceed();
    }

    /// Does nothing until it is told to go on.
    fn suspend(self) {
        self.slices.set_value(None);
        self.waiting.set_value(None);
    }

    fn proceed(self) {
        self.slices.set_value(Some(Slices::of(move || self.advance())));
    }

    /// Does a little of what is to be done. Whether there is more.
    fn advance(self) -> bool {
        let advanced = self.task.try_update_value(|task| Some(task.as_mut()?.0.advance(STEPS)));
        let is_more = advanced.flatten().unwrap_or_default();
        if !is_more {
            // What has been over is not read out once more.
            if self.state.get_untracked() != TaskState::Done {
                self.state.set(TaskState::Done);
            }
            self.publish();
        } else if now() - self.looked.get_value() > LOOK {
            self.report_progress();
            self.publish();
        }
        is_more
    }

    /// Tells how far it is.
    fn report_progress(self) {
        let progress = untrack(|| self.with(J::progress));
        self.state.set(TaskState::Running(progress.unwrap_or_default()));
    }

    /// Notifies the views of new results.
    fn publish(self) {
        self.looked.set_value(now());
        self.revision.update(|revision| *revision += 1);
    }
}

/// How much of a task is done.
#[component]
pub fn Bar(state: RwSignal<TaskState>, label: &'static str) -> impl IntoView {
    let progress =
        move || if let TaskState::Running(progress) = state.get() { progress } else { 0.0 };
    view! { <progress max="1" prop:value=progress aria-label=label></progress> }
}
