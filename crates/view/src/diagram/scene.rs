//! A run together with everything the page shows about it.

use std::sync::OnceLock;

use locksim_analysis::explanation::{Explanation, Tone};
use locksim_analysis::live::OpenRun;
use locksim_analysis::run::Interval;
use locksim_analysis::{Run, explain};
use locksim_model::engine::StepBudget;
use locksim_model::{Duration, Time};
use locksim_params::{Heading, Names, Params, Query, Quiz, Resolved, ResolvedQuery};

use serde::{Deserialize, Serialize};

use super::axis;
use super::axis::TimeAxis;
use super::question::Question;
use super::story::{Playhead, Story};
use super::timeline::{
    ComparedRun, Diagram, DrawOptions, Handle, HandleKind, Lanes, Layout, draw, draw_still,
    handles, has_same_client_behavior, outline,
};
use crate::text::comparison::{both_titles, comparison_title};
use crate::text::{Verdict, client_view_verdict, describe_names, verdict};

/// The maximum number of steps that [`quick_verdict`] simulates to explain a run. These simulations
/// record no events.
const QUICK_VERDICT_MAX_STEPS: u64 = 100_000;

/// The height that a step of the lesson has for its diagram on a small screen, in pixels.
const LESSON_DIAGRAM_HEIGHT: f64 = 380.0;

/// A run together with its animation and verdict.
pub struct Scene {
    /// The primary run.
    pub run: Run,
    /// The animation of the primary run, computed on first use.
    story: OnceLock<Story>,
    /// The verdict on the primary run.
    pub verdict: Verdict,
    /// The comparison run, if any.
    pub compared: Option<ComparedRun>,
    /// Where the scene is displayed.
    pub placement: Placement,
    /// The author's names for the lanes and the cards.
    pub names: Names,
    /// The author's heading.
    pub heading: Heading,
    has_state_view: bool,
}

/// The parts of a query that determine its scene.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SceneSpec {
    /// The parameters of the primary run.
    pub primary: Resolved,
    /// The parameters of the comparison run, if any.
    pub compared: Option<Resolved>,
    /// The time of the latest action, if the primary run is the stand-in of a played run. It then gets no
    /// verdict.
    pub played_from: Option<Time>,
    /// Whether to show only what client A knows.
    pub is_client_view: bool,
    /// Whether a figure shows more of the verdict than its headline.
    pub has_explanation: bool,
    /// Whether a figure has the state view, whose cards need the height of the page's diagram.
    pub has_state_view: bool,
    /// The author's names for the lanes and the cards.
    pub names: Names,
    /// The author's heading.
    pub heading: Heading,
}

impl SceneSpec {
    /// Extracts the scene spec from a query.
    pub fn of(query: &ResolvedQuery) -> SceneSpec {
        let is_client_view = query.view.is_client_view();
        // A comparison run could reveal the quiz answer or what the client view hides.
        let may_compare = query.view.quiz.is_none() && !is_client_view;
        SceneSpec {
            primary: *query.run(),
            compared: if may_compare { query.compared().copied() } else { None },
            played_from: None,
            is_client_view,
            has_explanation: query.view.explanation,
            has_state_view: query.view.state && !query.view.present,
            names: query.view.names,
            heading: query.view.heading,
        }
    }

    /// Returns the spec that shows the stand-in of `open` instead of the primary run.
    #[must_use]
    pub fn with_stand_in(self, open: &OpenRun) -> SceneSpec {
        let played_from = if open.is_played() { Some(open.acted_at()) } else { None };
        SceneSpec { primary: *open.stand_in(), played_from, ..self }
    }

    /// Returns the primary run as it is shown. The client view lacks the events that client A cannot see,
    /// so that the page cannot reveal them, and a played run folds only the periods that have passed.
    pub(super) fn to_shown(self, mut run: Run) -> Run {
        if let Some(now) = self.played_from {
            run.unfold(now, Time::ZERO + self.primary.setup().min_duration);
        }
        if self.is_client_view { run.client_view() } else { run }
    }

    /// Returns the spec without the author's names and heading, which change no run and no verdict.
    pub fn without_labels(self) -> SceneSpec {
        SceneSpec { names: Names::default(), heading: Heading::default(), ..self }
    }

    /// Returns a query string with everything that the verdicts depend on.
    pub fn query_string(&self) -> String {
        let mut query = Query::from(*self.primary.params());
        query.view.client_view = self.is_client_view;
        query.view.compare = self.compared.map(|other| *other.params());
        query.print()
    }

    /// Computes the verdicts. This can take seconds for a long run.
    pub fn verdicts(&self) -> Verdicts {
        let Scene { verdict, compared, .. } = Scene::from_spec(self, Placement::Page);
        Verdicts { primary: verdict, compared: compared.map(|other| other.verdict) }
    }
}

/// The verdicts on the runs of a scene.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Verdicts {
    /// The verdict on the primary run.
    pub primary: Verdict,
    /// The verdict on the comparison run, if there is one.
    pub compared: Option<Verdict>,
}

fn full_verdict(run: &Run) -> Verdict {
    if run.is_client_view { client_view_verdict(run) } else { verdict(run, &explain(run)) }
}

/// Returns the verdict on a run, or `None` if `explain` gives up, as it does when it would cause a
/// noticeable delay.
pub(super) fn quick_verdict(
    run: &Run,
    explain: fn(&Run, &StepBudget) -> Option<Explanation>,
    word: fn(&Run, &Explanation) -> Verdict,
) -> Option<Verdict> {
    if run.is_client_view {
        return Some(client_view_verdict(run));
    }
    let explanation = explain(run, &StepBudget::of(QUICK_VERDICT_MAX_STEPS))?;
    Some(word(run, &explanation))
}

/// Where a scene is displayed, which determines the space available to its diagram.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Placement {
    /// On the simulator's own page.
    #[default]
    Page,
    /// In a step of the lesson.
    Lesson,
    /// In a figure embedded in another page.
    Embedded,
    /// In a sidebar next to body text.
    Sidebar,
}

/// Whether a diagram marks the steps of the explanation. It should only if the reader can get
/// at their sentences.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Markers {
    /// No step has a marker.
    Hidden,
    /// Every step has a marker.
    Shown,
    /// Every step has a marker, and that of the step with this number stands out.
    Highlighting(usize),
    /// As [`Markers::Highlighting`], and the step's sentence takes the place of the headline.
    Explaining(usize),
}

/// Options for drawing a scene.
#[derive(Clone, Copy)]
pub struct SceneOptions<'a> {
    /// The diagram width, in pixels.
    pub width: f64,
    /// The scale at which the page shows the diagram, up to 1. The diagram is wider to make up for it, but
    /// keeps the layout of `width`.
    pub scale: f64,
    /// The time axis. During a drag, [`HandleDrag::axis`] is used instead.
    pub axis: &'a TimeAxis,
    /// The playback position, or `None` to show the whole run.
    pub playhead: Option<&'a Playhead>,
    /// The durations that the user may drag, and which therefore get a handle.
    pub handles: &'a [HandleKind],
    /// Whether to say that the fault's handle can be dragged.
    pub has_drag_hint: bool,
    /// Whether the clients speak during playback.
    pub has_speech_bubbles: bool,
    /// Whether the steps of the explanation get markers.
    pub markers: Markers,
    /// The drag in progress, if any.
    pub drag: Option<&'a HandleDrag>,
    /// The fault durations that cause a lost update. They are highlighted during a drag.
    pub loss_intervals: &'a [Interval],
    /// The time at which the primary and comparison runs first differ.
    pub diverges_at: Option<Time>,
}

impl<'a> SceneOptions<'a> {
    /// Returns options that show the whole run without drag handles.
    pub fn new(width: f64, axis: &'a TimeAxis) -> SceneOptions<'a> {
        SceneOptions {
            width,
            scale: 1.0,
            axis,
            playhead: None,
            handles: &[],
            has_drag_hint: true,
            has_speech_bubbles: true,
            markers: Markers::Hidden,
            drag: None,
            loss_intervals: &[],
            diverges_at: None,
        }
    }
}

/// The state of a handle that the user is dragging.
#[derive(Clone)]
pub struct HandleDrag {
    /// The handle as it was when the drag started.
    pub handle: Handle,
    /// The duration that the handle currently represents.
    pub duration: Duration,
    /// The time axis during the drag. It does not rescale to fit the changing run.
    pub axis: TimeAxis,
}

impl Scene {
    /// Creates a scene for a single run on the simulator's own page.
    pub fn new(run: Resolved) -> Scene {
        Scene::of(&run.into(), Placement::Page)
    }

    /// Creates the scene for a query, blocking until it is complete.
    pub fn of(query: &ResolvedQuery, placement: Placement) -> Scene {
        Scene::from_spec(&SceneSpec::of(query), placement)
    }

    /// Creates the scene for a spec, blocking until it is complete.
    pub fn from_spec(spec: &SceneSpec, placement: Placement) -> Scene {
        let run = spec.to_shown(Run::of(&spec.primary));
        let verdict = full_verdict(&run);
        let compared = spec.compared.as_ref().map(Run::of);
        let compared = compared.map(|run| ComparedRun { verdict: full_verdict(&run), run });
        Scene::from_parts(spec, run, verdict, compared, placement)
    }

    pub(super) fn from_parts(
        spec: &SceneSpec,
        run: Run,
        mut verdict: Verdict,
        compared: Option<ComparedRun>,
        placement: Placement,
    ) -> Scene {
        if placement == Placement::Embedded && !spec.has_explanation {
            verdict.remove_explanation();
        }
        Scene {
            story: OnceLock::new(),
            run,
            verdict,
            compared,
            placement,
            names: spec.names,
            heading: spec.heading,
            has_state_view: spec.has_state_view,
        }
    }

    /// Returns the [`Story`] that animates the run.
    ///
    /// It is built on first use, so that the diagram and verdict can appear before the animation
    /// code has loaded.
    pub fn story(&self) -> &Story {
        self.story.get_or_init(|| Story::new(&self.run, &self.verdict.steps))
    }

    /// Chooses the layout. Two stacked diagrams use the compact one of a figure, and so does a lesson
    /// step that would not fit its screen otherwise.
    fn layout(&self, width: f64) -> Layout {
        let needs_own_diagram =
            |other: &ComparedRun| !has_same_client_behavior(&self.run, &other.run);
        match self.placement {
            Placement::Sidebar => Layout::Sidebar,
            Placement::Lesson => {
                let roomy = DrawOptions::new(width, Layout::for_page(width));
                if Lanes::new(&self.run, &roomy).height > LESSON_DIAGRAM_HEIGHT {
                    Layout::for_embed(width)
                } else {
                    roomy.layout
                }
            }
            Placement::Embedded if self.has_state_view && self.compared.is_none() => {
                Layout::for_page(width)
            }
            Placement::Page if !self.compared.as_ref().is_some_and(needs_own_diagram) => {
                Layout::for_page(width)
            }
            Placement::Page | Placement::Embedded => Layout::for_embed(width),
        }
    }

    fn draw_options(&self, width: f64) -> DrawOptions<'_> {
        let layout = self.layout(width);
        let raises_axis = layout == Layout::Phone && self.placement != Placement::Embedded;
        DrawOptions { raises_axis, names: Some(&self.names), ..DrawOptions::new(width, layout) }
    }

    /// Returns the height of the primary run's diagram at a width, in pixels.
    pub fn height(&self, width: f64) -> f64 {
        Lanes::new(&self.run, &self.draw_options(width)).height
    }

    /// Returns the time axis to use when no handle is being dragged.
    pub fn axis(&self, width: f64) -> TimeAxis {
        self.shared_axis(None, width)
    }

    /// Returns a time axis that fits both this scene and `peer`, so that they share a scale.
    pub fn shared_axis(&self, peer: Option<&Run>, width: f64) -> TimeAxis {
        let compared = self.compared.as_ref().map(|other| &other.run);
        let runs: Vec<&Run> = [&self.run].into_iter().chain(compared).chain(peer).collect();
        axis(&runs, width, self.layout(width))
    }

    /// Returns whether the diagram should keep the time scale that it used for the `earlier` run.
    ///
    /// The scale is kept if only the lease or the pause changed, unless this run would then be
    /// drawn too small.
    pub fn should_keep_scale_of(&self, earlier: &Run) -> bool {
        let Params { lease, pause, pause_at, .. } = *self.run.params();
        let duration = |run: &Run| run.end.since(Time::ZERO);
        !self.run.is_client_view
            && *self.run.params() == Params { lease, pause, pause_at, ..*earlier.params() }
            && duration(earlier) <= duration(&self.run) * 4
    }

    /// Draws the scene, either at a playback position or in full.
    pub fn diagram(&self, options: SceneOptions) -> Diagram {
        self.diagram_with(options, draw)
    }

    /// Returns the size, the lanes and the axis of [`Scene::diagram`], which takes far less time than its
    /// shapes. The scene must have no comparison run.
    pub fn outline(&self, options: SceneOptions) -> Diagram {
        self.diagram_with(options, outline)
    }

    fn diagram_with(
        &self,
        options: SceneOptions,
        draw: fn(&Run, &DrawOptions) -> Diagram,
    ) -> Diagram {
        let losses = options
            .drag
            .map(|drag| self.loss_times(options.loss_intervals, drag))
            .unwrap_or_default();
        let draw_options = DrawOptions {
            compared: self.compared.as_ref(),
            headline: self.compared.as_ref().map(|_| &self.verdict),
            steps: if options.markers == Markers::Hidden { &[] } else { &self.verdict.steps },
            highlighted_step: match options.markers {
                Markers::Highlighting(number) | Markers::Explaining(number) => Some(number),
                Markers::Hidden | Markers::Shown => None,
            },
            has_drag_hint: options.has_drag_hint,
            has_speech_bubbles: options.has_speech_bubbles,
            diverges_at: if self.compared.is_some() { options.diverges_at } else { None },
            axis: Some(options.drag.map_or(options.axis, |drag| &drag.axis)),
            playhead: options.playhead,
            handles: options.handles,
            drag: options.drag.map(|drag| (drag.handle, drag.duration)),
            loss_intervals: &losses,
            width: options.width / options.scale,
            ..self.draw_options(options.width)
        };
        draw(&self.run, &draw_options)
    }

    /// Draws the whole run without drag handles or markers.
    pub fn static_diagram(&self, width: f64) -> Diagram {
        self.diagram(SceneOptions::new(width, &self.axis(width)))
    }

    /// Draws the whole run on its own axis, with its markers and the given drag handles.
    pub fn marked_diagram(&self, handles: &[HandleKind], width: f64) -> Diagram {
        let axis = self.axis(width);
        self.diagram_with(
            SceneOptions { handles, markers: Markers::Shown, ..SceneOptions::new(width, &axis) },
            draw_still,
        )
    }

    /// Draws the quiz diagram if there is a quiz, and the whole run with its markers otherwise.
    pub fn marked_or_quiz_diagram(&self, quiz: Option<Quiz>, width: f64) -> Diagram {
        match quiz {
            Some(quiz) => {
                self.quiz_diagram(&Question::new(&self.run, quiz), width, &self.axis(width))
            }
            None => self.marked_diagram(&[], width),
        }
    }

    /// Draws the diagram for a question, omitting anything that reveals the answer.
    pub fn quiz_diagram(&self, question: &Question, width: f64, axis: &TimeAxis) -> Diagram {
        let defaults = self.draw_options(width);
        let playhead = Some(&question.playhead);
        draw(&question.redacted_run, &DrawOptions { axis: Some(axis), playhead, ..defaults })
    }

    /// Converts ranges of fault durations into ranges on the time axis, by adding the time at which
    /// the fault starts.
    fn loss_times(&self, losses: &[Interval], drag: &HandleDrag) -> Vec<Interval> {
        let fault = if drag.handle.is_fault() {
            Some(drag.handle)
        } else {
            handles(&self.run).into_iter().find(Handle::is_fault)
        };
        let Some(start) = fault.map(|fault| fault.from.since(Time::ZERO)) else {
            return Vec::new();
        };
        let shift = |loss: &Interval| Interval { from: loss.from + start, to: loss.to + start };
        losses.iter().map(shift).collect()
    }

    /// Returns every caption that playback can show.
    pub fn captions(&self) -> impl Iterator<Item = &String> {
        self.story().keyframes.iter().map(|keyframe| &keyframe.caption)
    }

    /// Returns a text description of the diagram for screen readers.
    pub fn alt_text(&self) -> String {
        let captions =
            self.story().keyframes.iter().skip(1).map(|keyframe| keyframe.caption.as_str());
        let captions: Vec<&str> = captions.collect();
        let outcome = match &self.compared {
            Some(other) => both_titles(&self.verdict, &other.verdict),
            None => self.title(),
        };
        format!(
            "Timeline. {}{} {outcome}",
            describe_names(&self.names, self.run.setup()),
            captions.join(" ")
        )
    }

    /// Returns the tone of [`Scene::title`]. That of a comparison is neutral.
    pub fn tone(&self) -> Option<Tone> {
        if self.compared.is_some() { None } else { self.verdict.tone }
    }

    /// Returns the title of the verdict or, in a comparison, whether the outcomes differ.
    pub fn title(&self) -> String {
        match &self.compared {
            Some(other) => comparison_title(&self.verdict, &other.verdict).into(),
            None => self.verdict.title.clone(),
        }
    }
}
