//! A run with everything that the page shows about it.

use std::sync::OnceLock;

use locksim_analysis::run::Interval;
use locksim_analysis::{Run, explain, explain_within};
use locksim_model::{Budget, Duration, Time};
use locksim_params::{Params, Query, Quiz, Resolved, ResolvedQuery};

use super::axis;
use super::axis::TimeAxis;
use super::question::Question;
use super::story::{Playhead, Story};
use super::timeline::{Form, Handle, Picture, View, draw, handles, has_same_clients};
use crate::text::{Verdict, veiled_verdict, verdict};

/// How many steps all the runs behind a quick verdict take at most. They keep no events.
const QUICK_VERDICT: u64 = 100_000;

/// A run, its story and its end.
pub struct Scene {
    /// The run.
    pub run: Run,
    /// How it is told, once somebody has asked.
    story: OnceLock<Story>,
    /// What became of the data.
    pub verdict: Verdict,
    /// The run that it is compared with.
    pub other: Option<Run>,
    /// Where it is shown.
    pub place: Place,
}

/// All of a link that its scene depends on.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Runs {
    /// The run itself.
    pub own: Resolved,
    /// The run that it is compared with.
    pub other: Option<Resolved>,
    /// Whether only what A knows is shown.
    pub is_veiled: bool,
}

impl Runs {
    /// Those of a link.
    pub fn of(query: &ResolvedQuery) -> Runs {
        let is_veiled = query.view.is_veiled();
        // The other run could give away the answer to a question, or what is behind the veil.
        let other = query.compared().filter(|_| query.view.quiz.is_none() && !is_veiled);
        Runs { own: *query.run(), other: other.copied(), is_veiled }
    }

    /// What is shown of the run. Behind the veil, nothing is made from the rest.
    pub(super) fn shown(&self, run: Run) -> Run {
        if self.is_veiled { run.veiled() } else { run }
    }

    /// The link that has all that the verdict depends on.
    pub fn link(&self) -> String {
        let mut query = Query::from(*self.own.params());
        query.view.veil = self.is_veiled;
        query.print()
    }

    /// The verdict on the run. With a long run, that can take seconds.
    pub fn verdict(&self) -> Verdict {
        full_verdict(&self.shown(Run::of(&self.own)))
    }
}

fn full_verdict(run: &Run) -> Verdict {
    if run.is_veiled { veiled_verdict(run) } else { verdict(run, &explain(run)) }
}

/// The verdict on a run, unless a reader would notice the wait for it.
pub fn quick_verdict(run: &Run) -> Option<Verdict> {
    match run.is_veiled {
        true => Some(veiled_verdict(run)),
        false => Some(verdict(run, &explain_within(run, &Budget::of(QUICK_VERDICT))?)),
    }
}

/// Where a run is shown, which decides how much room its picture has.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Place {
    /// On the simulator's own page.
    #[default]
    Page,
    /// As a figure in another page.
    Embedded,
    /// Beside a text.
    Beside,
}

/// How a page shows a scene.
#[derive(Clone, Copy)]
pub struct Shown<'a> {
    /// The width of the picture, in pixels.
    pub width: f64,
    /// Its axis, unless an end is being pulled.
    pub axis: &'a TimeAxis,
    /// The moment of the story; nothing, if the whole run is shown at rest.
    pub moment: Option<&'a Playhead>,
    /// Whether the ends of lease and fault can be pulled.
    pub has_handles: bool,
    /// The one that is being pulled.
    pub held: Option<&'a Held>,
    /// With which lengths of its fault the run loses data. They are marked while an end is pulled.
    pub losses: &'a [Interval],
    /// The first moment at which the run and the one below it differ.
    pub difference: Option<Time>,
}

impl<'a> Shown<'a> {
    /// The whole run, in which nothing can be pulled.
    pub fn at_rest(width: f64, axis: &'a TimeAxis) -> Shown<'a> {
        Shown {
            width,
            axis,
            moment: None,
            has_handles: false,
            held: None,
            losses: &[],
            difference: None,
        }
    }
}

/// An end that a reader is pulling.
#[derive(Clone)]
pub struct Held {
    /// The end, as it was when it was taken.
    pub handle: Handle,
    /// The length that it stands for now.
    pub length: Duration,
    /// The axis, which holds still meanwhile.
    pub axis: TimeAxis,
}

impl Scene {
    /// A run alone, on the page.
    pub fn new(run: Resolved) -> Scene {
        Scene::of(&run.into(), Place::Page)
    }

    /// The scene of a link, however long that takes.
    pub fn of(query: &ResolvedQuery, place: Place) -> Scene {
        let runs = Runs::of(query);
        let run = runs.shown(Run::of(&runs.own));
        let verdict = full_verdict(&run);
        Scene::told(run, verdict, runs.other.as_ref().map(Run::of), place)
    }

    pub(super) fn told(run: Run, verdict: Verdict, other: Option<Run>, place: Place) -> Scene {
        Scene { story: OnceLock::new(), run, verdict, other, place }
    }

    /// How the run is told. Picture and verdict do not wait for that, nor for its code.
    pub fn story(&self) -> &Story {
        self.story.get_or_init(|| Story::new(&self.run))
    }

    /// The form of the picture. Each of two pictures is lower than a single one.
    fn form(&self, width: f64) -> Form {
        let has_two = |other: &Run| !has_same_clients(&self.run, other);
        match self.place {
            Place::Beside => Form::Thin,
            Place::Page if !self.other.as_ref().is_some_and(has_two) => Form::on_page(width),
            Place::Page | Place::Embedded => Form::embedded(width),
        }
    }

    /// The axis of the picture on a page, while nothing is pulled.
    pub fn axis(&self, width: f64) -> TimeAxis {
        self.axis_with(&[], width)
    }

    /// The same, on one scale with other runs.
    pub fn axis_with(&self, peers: &[Run], width: f64) -> TimeAxis {
        let runs: Vec<&Run> = [&self.run].into_iter().chain(&self.other).chain(peers).collect();
        axis(&runs, width, self.form(width))
    }

    /// Whether the picture should keep the scale of an earlier run. It does if only the lease or
    /// the pause is another, unless this run would become too small.
    pub fn keeps_scale_of(&self, earlier: &Run) -> bool {
        let Params { lease, pause, .. } = *self.run.params();
        let length = |run: &Run| run.end.since(Time::ZERO);
        !self.run.is_veiled
            && *self.run.params() == Params { lease, pause, ..*earlier.params() }
            && length(earlier) <= length(&self.run) * 4
    }

    /// The picture on a page, at a moment of the story or at rest.
    pub fn picture(&self, shown: Shown) -> Picture {
        let losses = shown.held.map(|held| self.losses_at(shown.losses, held)).unwrap_or_default();
        let view = View {
            other: self.other.as_ref(),
            difference: shown.difference.filter(|_| self.other.is_some()),
            axis: Some(shown.held.map_or(shown.axis, |held| &held.axis)),
            moment: shown.moment,
            has_handles: shown.has_handles,
            held: shown.held.map(|held| (held.handle, held.length)),
            losses: &losses,
            ..View::still(shown.width, self.form(shown.width))
        };
        draw(&self.run, &view)
    }

    /// The whole run as a picture in which nothing can be pulled.
    pub fn still(&self, width: f64) -> Picture {
        let axis = self.axis(width);
        let (axis, other) = (Some(&axis), self.other.as_ref());
        let still = View::still(width, self.form(width));
        draw(&self.run, &View { axis, other, ..still })
    }

    /// The whole run, or with a quiz the picture for its question.
    pub fn still_or_asked(&self, quiz: Option<Quiz>, width: f64) -> Picture {
        match quiz {
            Some(quiz) => self.asked(&Question::new(&self.run, quiz), width, &self.axis(width)),
            None => self.still(width),
        }
    }

    /// The picture for a question, without anything that tells the answer.
    pub fn asked(&self, question: &Question, width: f64, axis: &TimeAxis) -> Picture {
        let still = View::still(width, self.form(width));
        let moment = Some(&question.moment);
        draw(&question.shown, &View { axis: Some(axis), moment, ..still })
    }

    /// The moments of the run at which data is lost if the fault ends there.
    fn losses_at(&self, losses: &[Interval], held: &Held) -> Vec<Interval> {
        let pulled = Some(held.handle).filter(Handle::is_fault);
        let fault = pulled.or_else(|| handles(&self.run).into_iter().find(Handle::is_fault));
        let Some(begin) = fault.map(|fault| fault.from.since(Time::ZERO)) else {
            return Vec::new();
        };
        let shift = |loss: &Interval| Interval { from: loss.from + begin, to: loss.to + begin };
        losses.iter().map(shift).collect()
    }

    /// The picture in words, for those who cannot see it.
    pub fn spoken(&self) -> String {
        let captions = self.story().beats.iter().skip(1).map(|beat| beat.caption.as_str());
        let captions: Vec<&str> = captions.collect();
        format!("Timeline. {} {}", captions.join(" "), self.verdict.title)
    }
}
