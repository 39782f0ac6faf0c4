//! The timeline's layout and its current frame, which are derived from the other state objects.

use std::sync::Arc;

use leptos::prelude::*;
use locksim_model::Time;
use locksim_view::diagram::{Diagram, Markers, Placement, Playhead, Scene, SceneOptions, TimeAxis};

use super::drag::DragState;
use super::mode::Mode;
use super::panels::{Panel, PanelState};
use super::player::PlayerState;
use super::quiz::QuizState;
use super::run::{RunState, memo_by_identity};
use super::url::UrlState;

/// The width of the timeline until it is measured, in pixels.
const DEFAULT_WIDTH: f64 = 1_080.0;

/// The content that the timeline currently displays.
#[derive(Clone)]
pub struct Frame {
    pub diagram: Diagram,
    /// The playback position, or `None` if the whole run is displayed.
    pub playhead: Option<Playhead>,
    /// The scale at which the diagram is shown. It is below 1 if actions have added lanes.
    pub scale: f64,
}

/// The timeline's width, time axis and current frame.
#[derive(Clone, Copy)]
pub struct TimelineState {
    width: RwSignal<f64>,
    divergence: RwSignal<Option<Time>>,
    /// A scene whose time scale is kept, so that a shorter pause also looks shorter.
    scale: RwSignal<Option<Arc<Scene>>>,
    /// The markers that the list of steps asks for.
    markers: RwSignal<Markers>,
    /// Whether open cards take the place of the diagram, rather than standing beside it.
    is_covered: RwSignal<bool>,
    axis: Memo<Arc<TimeAxis>>,
    frame: Memo<Arc<Frame>>,
}

impl TimelineState {
    pub fn new(
        url: UrlState,
        run: RunState,
        player: PlayerState,
        drag: DragState,
        quiz: QuizState,
        panels: PanelState,
        mode: Memo<Mode>,
    ) -> TimelineState {
        let width = RwSignal::new(DEFAULT_WIDTH);
        let divergence = RwSignal::new(None);
        let scale = RwSignal::new(None::<Arc<Scene>>);
        let horizon = Memo::new(move |_| player.get().horizon());
        let is_live = Memo::new(move |_| mode.get().is_live());
        let first_scene = scene_before_actions(run, player);
        let steady_height = Memo::new(move |_| Some(first_scene.get()?.height(width.get())));
        let shown_scale = Memo::new(move |_| {
            let fitting = |height: f64| height / run.scene().height(width.get());
            steady_height.get().map_or(1.0, fitting).min(1.0)
        });
        let axis = memo_without_eq(move |_| {
            let scene = run.scene();
            let scale = scale.get();
            let peer = scale.as_ref().map(|earlier| &earlier.run);
            let peer = peer.filter(|earlier| scene.should_keep_scale_of(earlier));
            let fitted = drag.fault_axis().unwrap_or_else(|| scene.shared_axis(peer, width.get()));
            let live_width = fitted.width() + width.get() / shown_scale.get() - width.get();
            let live = horizon.get().map(|horizon| horizon.axis(&scene.run, live_width));
            // An early resume can lead to a retry, for which the axis has no room.
            live.filter(|axis| is_live.get() || scene.run.end < axis.end()).unwrap_or(fitted)
        });

        let handles = Memo::new(move |_| {
            let is_at_rest = !player.get().is_moving() && !mode.get().hides_outcome();
            // The fault editor has its own handles.
            if is_at_rest && !panels.is_open(Panel::Faults) { url.handles() } else { Vec::new() }
        });
        let markers = RwSignal::new(Markers::Hidden);
        let visible_markers = Memo::new(move |_| {
            let has_other_text = is_live.get()
                || quiz.question().is_some()
                || player.get().verdict_override().is_some();
            // The fault editor draws over the diagram.
            let has_overlay = panels.is_open(Panel::Faults);
            // The lesson's slides have no list of steps, and their audience no pointer.
            let is_unexplained = url.place() == Placement::Lesson && url.is_presenting();
            if has_other_text || has_overlay || is_unexplained {
                Markers::Hidden
            } else {
                markers.get()
            }
        });

        let is_covered = RwSignal::new(false);
        let shows_cards = Memo::new(move |_| mode.get().shows_cards());
        let frame = memo_without_eq(move |previous| {
            // The whole of a stand-in would show the future while the next one is simulated.
            if let Some(previous) = previous
                && player.get().is_played()
                && run.is_pending()
            {
                return Frame::clone(previous);
            }

            let scene = run.scene();
            let axis = axis.get();
            let handle = drag.handle();
            let player = player.get();
            if let (None, Some(question)) = (player.elapsed(), quiz.open_question()) {
                let diagram = scene.quiz_diagram(&question, width.get(), &axis);
                return Frame { diagram, playhead: Some(question.playhead.clone()), scale: 1.0 };
            }

            let playhead =
                player.elapsed().map(|elapsed| match (player.pace(), player.introduction()) {
                    (Some(live), _) => live.playhead_at(elapsed),
                    (None, Some(caption)) => scene.story().introduction_at(elapsed, caption, &axis),
                    (None, None) => scene.story().playhead_at(elapsed, &axis),
                });

            // Only the main page has room for the flags that mark the losing durations.
            let has_flags = handle.is_some() && scene.placement == Placement::Page;
            let follow_up = if has_flags { run.follow_ups().recent() } else { None };
            let scale = shown_scale.get();
            let handles = handles.get();
            let options = SceneOptions {
                width: width.get(),
                scale,
                axis: &axis,
                playhead: playhead.as_ref(),
                handles: &handles,
                has_drag_hint: !drag.has_dragged(),
                // The cards say the same, and a bubble knows what follows.
                has_speech_bubbles: !shows_cards.get() && !is_live.get(),
                markers: visible_markers.get(),
                drag: handle.as_ref(),
                loss_intervals: follow_up
                    .as_ref()
                    .map_or(&[], |follow_up| &follow_up.reply.loss_intervals),
                diverges_at: divergence.get(),
            };
            let is_unseen = playhead.is_some() && shows_cards.get() && is_covered.get();
            let mut diagram =
                if is_unseen { scene.outline(options) } else { scene.diagram(options) };
            if let Some(height) = steady_height.get() {
                diagram.height = height / scale;
            }
            Frame { diagram, playhead, scale }
        });

        TimelineState { width, divergence, scale, markers, is_covered, axis, frame }
    }

    /// Keeps the time scale of `scene` for runs that differ from it only in a duration, unless the
    /// scale of an earlier scene still applies.
    pub fn keep_scale_of(self, scene: Arc<Scene>) {
        let kept = self.scale.get_untracked();
        if !kept.is_some_and(|earlier| scene.should_keep_scale_of(&earlier.run)) {
            self.scale.set(Some(scene));
        }
    }

    /// Fits the time scale to the current run again.
    pub fn reset_scale(self) {
        self.scale.set(None);
    }

    pub fn frame(self) -> Arc<Frame> {
        self.frame.get()
    }

    /// Returns the time of the playhead, or `None` if the whole run is displayed.
    pub fn now(self) -> Option<Time> {
        self.frame().playhead.as_ref().map(|playhead| playhead.now.at)
    }

    /// Returns whether the frame is that of a live run, which stays while the next run is simulated.
    pub fn is_live(self) -> bool {
        self.frame().playhead.as_ref().is_some_and(|playhead| playhead.live_until.is_some())
    }

    pub fn frame_untracked(self) -> Arc<Frame> {
        self.frame.get_untracked()
    }

    /// Returns the time axis. While a handle is being dragged, the displayed axis may differ, so
    /// read it from the frame instead.
    pub fn axis(self) -> Arc<TimeAxis> {
        self.axis.get()
    }

    pub fn axis_untracked(self) -> Arc<TimeAxis> {
        self.axis.get_untracked()
    }

    /// Returns the declaration that tells style sheets the height of the diagram's layout.
    pub fn height_style(self) -> String {
        let frame = self.frame();
        format!("--height: {}", (frame.diagram.height * frame.scale + 0.01) as i32)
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

    /// Sets whether open cards hide the diagram, whose frames then have no shapes during playback.
    pub fn set_covered(self, is_covered: bool) {
        if is_covered != self.is_covered.get_untracked() {
            self.is_covered.set(is_covered);
        }
    }

    /// Returns the markers that the list of steps asks for.
    #[cfg(feature = "ssr")]
    pub fn markers(self) -> Markers {
        self.markers.get()
    }

    /// Shows markers, if the page has a caption that can show their sentences.
    pub fn show_markers(self) {
        self.markers.set(Markers::Shown);
    }

    /// Highlights the marker of the step with this number, or none.
    pub fn highlight_marker(self, number: Option<usize>) {
        self.set_markers(number.map_or(Markers::Shown, Markers::Highlighting));
    }

    /// Highlights the marker of the step with this number and shows its sentence, or none.
    pub fn explain_marker(self, number: Option<usize>) {
        self.set_markers(number.map_or(Markers::Shown, Markers::Explaining));
    }

    /// Returns the number of the step whose sentence is shown, as long as its marker is visible.
    pub fn explained_marker(self) -> Option<usize> {
        let Markers::Explaining(number) = self.markers.get() else { return None };
        if number <= self.frame().diagram.markers.len() { Some(number) } else { None }
    }

    fn set_markers(self, wanted: Markers) {
        if let Some(current) = self.markers.try_get_untracked()
            && current != Markers::Hidden
            && current != wanted
        {
            self.markers.set(wanted);
        }
    }

    /// Marks the time at which two compared runs diverge.
    pub fn set_divergence(self, at: Option<Time>) {
        self.divergence.set(at);
    }
}

/// Creates a memo of the scene in which the reader has begun to act. The diagram keeps its height.
fn scene_before_actions(run: RunState, player: PlayerState) -> Memo<Option<Arc<Scene>>> {
    let is_acting = Memo::new(move |_| player.get().is_acting());
    memo_by_identity(move |previous| {
        if !is_acting.get() {
            return None;
        }
        previous.cloned().flatten().or_else(|| Some(run.scene_untracked()))
    })
}

/// Creates a memo that notifies its subscribers after every recomputation.
fn memo_without_eq<T: Send + Sync + 'static>(
    compute: impl Fn(Option<&T>) -> T + Send + Sync + 'static,
) -> Memo<Arc<T>> {
    Memo::new_with_compare(
        move |previous| Arc::new(compute(previous.map(Arc::as_ref))),
        |_, _| true,
    )
}
