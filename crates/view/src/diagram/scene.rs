//! A run with everything that the page shows about it.

use std::sync::OnceLock;

use locksim_analysis::run::Interval;
use locksim_analysis::{Run, explain, explain_within};
use locksim_model::{Duration, StepBudget, Time};
use locksim_params::{Params, Query, Quiz, Resolved, ResolvedQuery};

use super::axis;
use super::axis::TimeAxis;
use super::question::Question;
use super::story::{Playhead, Story};
use super::timeline::{Diagram, DrawOptions, Handle, Layout, draw, handles, has_same_clients};
use crate::text::{Verdict, client_view_verdict, verdict};

/// How many steps all the runs behind a quick verdict take at most. They keep no events.
const QUICK_VERDICT_MAX_STEPS: u64 = 100_000;

/// A run, its story and its end.
pub struct Scene {
    /// The run.
    pub run: Run,
    /// How it is told, once somebody has asked.
    story: OnceLock<Story>,
    /// What became of the data.
    pub verdict: Verdict,
    /// The run that it is compared with.
    pub compared: Option<Run>,
    /// Where it is shown.
    pub placement: Placement,
}

/// All of a link that its scene depends on.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SceneSpec {
    /// The run itself.
    pub primary: Resolved,
    /// The run that it is compared with.
    pub compared: Option<Resolved>,
    /// Whether only what A knows is shown.
    pub is_client_view: bool,
}

impl SceneSpec {
    /// Those of a link.
    pub fn of(query: &ResolvedQuery) -> SceneSpec {
        let is_client_view = query.view.is_client_view();
        // The other run could give away the answer to a question, or what is behind the veil.
        let other = query.compared().filter(|_| query.view.quiz.is_none() && !is_client_view);
        SceneSpec { primary: *query.run(), compared: other.copied(), is_client_view }
    }

    /// What is shown of the run. Behind the veil, nothing is made from the rest.
    pub(super) fn apply_client_view(&self, run: Run) -> Run {
        if self.is_client_view { run.client_view() } else { run }
    }

    /// The link that has all that the verdict depends on.
    pub fn query_string(&self) -> String {
        let mut query = Query::from(*self.primary.params());
        query.view.client_view = self.is_client_view;
        query.print()
    }

    /// The verdict on the run. With a long run, that can take seconds.
    pub fn verdict(&self) -> Verdict {
        full_verdict(&self.apply_client_view(Run::of(&self.primary)))
    }
}

fn full_verdict(run: &Run) -> Verdict {
    if run.is_client_view { client_view_verdict(run) } else { verdict(run, &explain(run)) }
}

/// The verdict on a run, unless a reader would notice the wait for it.
pub fn quick_verdict(run: &Run) -> Option<Verdict> {
    match run.is_client_view {
        true => Some(client_view_verdict(run)),
        false => {
            Some(verdict(run, &explain_within(run, &StepBudget::of(QUICK_VERDICT_MAX_STEPS))?))
        }
    }
}

/// Where a run is shown, which decides how much room its picture has.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Placement {
    /// On the simulator's own page.
    #[default]
    Page,
    /// As a figure in another page.
    Embedded,
    /// Beside a text.
    Sidebar,
}

/// How a page shows a scene.
#[derive(Clone, Copy)]
pub struct SceneOptions<'a> {
    /// The width of the picture, in pixels.
    pub width: f64,
    /// Its axis, unless an end is being pulled.
    pub axis: &'a TimeAxis,
    /// The moment of the story; nothing, if the whole run is shown at rest.
    pub playhead: Option<&'a Playhead>,
    /// Whether the ends of lease and fault can be pulled.
    pub has_handles: bool,
    /// The one that is being pulled.
    pub drag: Option<&'a HandleDrag>,
    /// With which lengths of its fault the run loses data. They are marked while an end is pulled.
    pub loss_intervals: &'a [Interval],
    /// The first moment at which the run and the one below it differ.
    pub diverges_at: Option<Time>,
}

impl<'a> SceneOptions<'a> {
    /// The whole run, in which nothing can be pulled.
    pub fn new(width: f64, axis: &'a TimeAxis) -> SceneOptions<'a> {
        SceneOptions {
            width,
            axis,
            playhead: None,
            has_handles: false,
            drag: None,
            loss_intervals: &[],
            diverges_at: None,
        }
    }
}

/// An end that a reader is pulling.
#[derive(Clone)]
pub struct HandleDrag {
    /// The end, as it was when it was taken.
    pub handle: Handle,
    /// The length that it stands for now.
    pub duration: Duration,
    /// The axis, which holds still meanwhile.
    pub axis: TimeAxis,
}

impl Scene {
    /// A run alone, on the page.
    pub fn new(run: Resolved) -> Scene {
        Scene::of(&run.into(), Placement::Page)
    }

    /// The scene of a link, however long that takes.
    pub fn of(query: &ResolvedQuery, place: Placement) -> Scene {
        let runs = SceneSpec::of(query);
        let run = runs.apply_client_view(Run::of(&runs.primary));
        let verdict = full_verdict(&run);
        Scene::from_parts(run, verdict, runs.compared.as_ref().map(Run::of), place)
    }

    pub(super) fn from_parts(
        run: Run,
        verdict: Verdict,
        compared: Option<Run>,
        placement: Placement,
    ) -> Scene {
        Scene { story: OnceLock::new(), run, verdict, compared, placement }
    }

    /// How the run is told. Picture and verdict do not wait for that, nor for its code.
    pub fn story(&self) -> &Story {
        self.story.get_or_init(|| Story::new(&self.run))
    }

    /// The form of the picture. Each of two pictures is lower than a single one.
    fn layout(&self, width: f64) -> Layout {
        let has_two = |other: &Run| !has_same_clients(&self.run, other);
        match self.placement {
            Placement::Sidebar => Layout::Sidebar,
            Placement::Page if !self.compared.as_ref().is_some_and(has_two) => {
                Layout::for_page(width)
            }
            Placement::Page | Placement::Embedded => Layout::for_embed(width),
        }
    }

    /// The axis of the picture on a page, while nothing is pulled.
    pub fn axis(&self, width: f64) -> TimeAxis {
        self.shared_axis(&[], width)
    }

    /// The same, on one scale with other runs.
    pub fn shared_axis(&self, peers: &[Run], width: f64) -> TimeAxis {
        let runs: Vec<&Run> = [&self.run].into_iter().chain(&self.compared).chain(peers).collect();
        axis(&runs, width, self.layout(width))
    }

    /// Whether the picture should keep the scale of an earlier run. It does if only the lease or
    /// the pause is another, unless this run would become too small.
    pub fn keeps_scale_of(&self, earlier: &Run) -> bool {
        let Params { lease, pause, .. } = *self.run.params();
        let length = |run: &Run| run.end.since(Time::ZERO);
        !self.run.is_client_view
            && *self.run.params() == Params { lease, pause, ..*earlier.params() }
            && length(earlier) <= length(&self.run) * 4
    }

    /// The picture on a page, at a moment of the story or at rest.
    pub fn diagram(&self, shown: SceneOptions) -> Diagram {
        let losses =
            shown.drag.map(|held| self.loss_times(shown.loss_intervals, held)).unwrap_or_default();
        let view = DrawOptions {
            compared: self.compared.as_ref(),
            diverges_at: shown.diverges_at.filter(|_| self.compared.is_some()),
            axis: Some(shown.drag.map_or(shown.axis, |held| &held.axis)),
            playhead: shown.playhead,
            has_handles: shown.has_handles,
            drag: shown.drag.map(|held| (held.handle, held.duration)),
            loss_intervals: &losses,
            ..DrawOptions::new(shown.width, self.layout(shown.width))
        };
        draw(&self.run, &view)
    }

    /// The whole run as a picture in which nothing can be pulled.
    pub fn static_diagram(&self, width: f64) -> Diagram {
        let axis = self.axis(width);
        let (axis, compared) = (Some(&axis), self.compared.as_ref());
        let still = DrawOptions::new(width, self.layout(width));
        draw(&self.run, &DrawOptions { axis, compared, ..still })
    }

    /// The whole run, or with a quiz the picture for its question.
    pub fn static_or_quiz_diagram(&self, quiz: Option<Quiz>, width: f64) -> Diagram {
        match quiz {
            Some(quiz) => {
                self.quiz_diagram(&Question::new(&self.run, quiz), width, &self.axis(width))
            }
            None => self.static_diagram(width),
        }
    }

    /// The picture for a question, without anything that tells the answer.
    pub fn quiz_diagram(&self, question: &Question, width: f64, axis: &TimeAxis) -> Diagram {
        let still = DrawOptions::new(width, self.layout(width));
        let playhead = Some(&question.playhead);
        draw(&question.redacted_run, &DrawOptions { axis: Some(axis), playhead, ..still })
    }

    /// The moments of the run at which data is lost if the fault ends there.
    fn loss_times(&self, losses: &[Interval], held: &HandleDrag) -> Vec<Interval> {
        let pulled = Some(held.handle).filter(Handle::is_fault);
        let fault = pulled.or_else(|| handles(&self.run).into_iter().find(Handle::is_fault));
        let Some(begin) = fault.map(|fault| fault.from.since(Time::ZERO)) else {
            return Vec::new();
        };
        let shift = |loss: &Interval| Interval { from: loss.from + begin, to: loss.to + begin };
        losses.iter().map(shift).collect()
    }

    /// The picture in words, for those who cannot see it.
    pub fn alt_text(&self) -> String {
        let captions = self.story().keyframes.iter().skip(1).map(|beat| beat.caption.as_str());
        let captions: Vec<&str> = captions.collect();
        format!("Timeline. {} {}", captions.join(" "), self.verdict.title)
    }
}
