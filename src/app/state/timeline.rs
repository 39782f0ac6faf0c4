//! The timeline's layout and its current frame, which are derived from the other state objects.

use std::sync::Arc;

use leptos::prelude::*;
use locksim_analysis::Run;
use locksim_model::Time;
use locksim_view::diagram::{Diagram, Placement, Playhead, SceneOptions, TimeAxis};

use super::drag::DragState;
use super::lesson::LessonState;
use super::panels::{Panel, PanelState};
use super::player::PlayerState;
use super::quiz::QuizState;
use super::run::RunState;

/// The width of the timeline until it is measured, in pixels.
const DEFAULT_WIDTH: f64 = 1_080.0;

/// The content that the timeline currently displays.
pub struct Frame {
    pub diagram: Diagram,
    /// The playback position, or `None` if the whole run is displayed.
    pub playhead: Option<Playhead>,
}

/// The timeline's width, time axis and current frame.
#[derive(Clone, Copy)]
pub struct TimelineState {
    width: RwSignal<f64>,
    divergence: RwSignal<Option<Time>>,
    axis: Memo<Arc<TimeAxis>>,
    frame: Memo<Arc<Frame>>,
}

impl TimelineState {
    pub fn new(
        run: RunState,
        player: PlayerState,
        drag: DragState,
        quiz: QuizState,
        lesson: LessonState,
        panels: PanelState,
    ) -> TimelineState {
        let (width, divergence) = (RwSignal::new(DEFAULT_WIDTH), RwSignal::new(None));
        let peers = runs_sharing_scale(run, lesson);
        let axis = memo_without_eq(move |_| {
            drag.fault_axis().unwrap_or_else(|| run.scene().shared_axis(&peers.get(), width.get()))
        });
        let frame = memo_without_eq(move |_| {
            let (scene, axis, handle) = (run.scene(), axis.get(), drag.handle());
            let elapsed = player.progress().elapsed;
            if let (None, Some(question)) = (elapsed, quiz.open_question()) {
                let diagram = scene.quiz_diagram(&question, width.get(), &axis);
                return Frame { diagram, playhead: Some(question.playhead.clone()) };
            }
            let playhead = elapsed.map(|elapsed| scene.story().playhead_at(elapsed, &axis));
            let follow_up = handle.as_ref().and_then(|_| run.follow_ups().recent());
            let diagram = scene.diagram(SceneOptions {
                width: width.get(),
                axis: &axis,
                playhead: playhead.as_ref(),
                has_handles: scene.placement == Placement::Page && !panels.is_open(Panel::Faults),
                drag: handle.as_ref(),
                loss_intervals: follow_up.as_ref().map_or(&[], |it| &it.reply.loss_intervals),
                diverges_at: divergence.get(),
            });
            Frame { diagram, playhead }
        });
        TimelineState { width, divergence, axis, frame }
    }

    pub fn frame(self) -> Arc<Frame> {
        self.frame.get()
    }

    pub fn frame_untracked(self) -> Arc<Frame> {
        self.frame.get_untracked()
    }

    /// Returns the time axis. While a handle is being dragged, the displayed axis may differ, so
    /// read it from the frame instead.
    pub fn axis_untracked(self) -> Arc<TimeAxis> {
        self.axis.get_untracked()
    }

    /// Returns the layout width in pixels.
    pub fn width(self) -> f64 {
        self.width.get()
    }

    pub fn set_width(self, width: f64) {
        if width != self.width.get_untracked() {
            self.width.set(width);
        }
    }

    /// Marks the time at which two compared runs diverge.
    pub fn set_divergence(self, at: Option<Time>) {
        self.divergence.set(at);
    }
}

/// Creates a memo that notifies its subscribers after every recomputation.
fn memo_without_eq<T: Send + Sync + 'static>(
    compute: impl Fn(Option<&Arc<T>>) -> T + Send + Sync + 'static,
) -> Memo<Arc<T>> {
    Memo::new_with_compare(move |previous| Arc::new(compute(previous)), |_, _| true)
}

/// Returns the runs that share a time scale with the current run, so that a shorter pause also
/// looks shorter. In a lesson, these are all runs of the chapter. Otherwise, it is the run from
/// before the user changed a duration.
fn runs_sharing_scale(run: RunState, lesson: LessonState) -> Memo<Arc<Vec<Run>>> {
    memo_without_eq(move |previous: Option<&Arc<Vec<Run>>>| {
        let scene = run.scene();
        if let Some(step) = lesson.step().filter(|_| !scene.run.is_client_view) {
            return step.chapter().runs();
        }
        let kept = previous
            .into_iter()
            .flat_map(|runs| runs.iter())
            .find(|it| scene.should_keep_scale_of(it));
        vec![kept.unwrap_or(&scene.run).clone()]
    })
}
