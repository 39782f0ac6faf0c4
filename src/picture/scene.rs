//! A run with everything that the page shows about it.

use super::axis;
use super::axis::TimeAxis;
use super::question::Question;
use super::story::{Playhead, Story};
use super::timeline::{Form, Handle, Picture, View, draw, handles, has_same_clients};
use crate::analysis::next_step::NextStep;
use crate::analysis::run::Interval;
use crate::analysis::{Run, explain, losses, next_step};
use crate::link::schema::PAUSE;
use crate::link::{Params, Query, Quiz};
use crate::sim::{Duration, Time};
use crate::text::{Verdict, shortest_loss, veiled_verdict, verdict};

/// A run, its story and its end.
pub struct Scene {
    /// The run.
    pub run: Run,
    /// How it is told.
    pub story: Story,
    /// What became of the data.
    pub verdict: Verdict,
    /// What one can do next.
    pub next: NextStep,
    /// With which lengths of its fault the run loses data.
    pub losses: Vec<Interval>,
    /// The run that it is compared with.
    pub other: Option<Run>,
    /// Where it is shown.
    pub place: Place,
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
    /// The first moment at which the run and the one below it differ.
    pub difference: Option<Time>,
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
    /// Works out a run. What it has in common with the scene before is taken over.
    pub fn new(params: Params, before: Option<&Scene>) -> Scene {
        let run = Run::of(params);
        let losses = match before {
            _ if !can_find_losses(&run) => Vec::new(),
            Some(before) if before.differs_in_length_only(&run) => before.losses.clone(),
            _ => losses(&run.params),
        };
        let can_grow = !losses.is_empty() && handles(&run).iter().any(Handle::is_fault);
        let next = match next_step(&run) {
            NextStep::Grow if !can_grow => NextStep::first_run(),
            next => next,
        };
        Scene {
            story: Story::new(&run),
            verdict: verdict(&run, &explain(&run)),
            next,
            losses,
            run,
            other: None,
            place: Place::Page,
        }
    }

    /// A run with only what A knows of it. Nothing in it is made from the rest.
    pub fn veiled(params: Params) -> Scene {
        let run = Run::of(params).veiled();
        Scene {
            story: Story::new(&run),
            verdict: veiled_verdict(&run),
            next: NextStep::Unveil,
            losses: Vec::new(),
            run,
            other: None,
            place: Place::Page,
        }
    }

    /// The scene of a link, with the run that it is compared with.
    pub fn of(query: &Query, place: Place) -> Scene {
        if query.view.is_veiled() {
            return Scene { place, ..Scene::veiled(query.params) };
        }
        let other = query.other().map(|other| Run::of(other.params.settled()));
        Scene { other, place, ..Scene::new(query.params.settled(), None) }
    }

    fn differs_in_length_only(&self, run: &Run) -> bool {
        let others = |run: &Run| Params { pause: Duration::ZERO, ..run.params };
        can_find_losses(&self.run) && others(&self.run) == others(run)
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
        let Params { lease, pause, .. } = self.run.params;
        let length = |run: &Run| run.end.since(Time::ZERO);
        !self.run.is_veiled
            && self.run.params == Params { lease, pause, ..earlier.params }
            && length(earlier) <= length(&self.run) * 4
    }

    /// The picture on a page, at a moment of the story or at rest.
    pub fn picture(&self, shown: Shown) -> Picture {
        let losses = self.losses_at(shown.held);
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
    fn losses_at(&self, held: Option<&Held>) -> Vec<Interval> {
        let pulled = held.map(|held| held.handle).filter(Handle::is_fault);
        let fault = pulled.or_else(|| handles(&self.run).into_iter().find(Handle::is_fault));
        let Some(begin) = fault.map(|fault| fault.from.since(Time::ZERO)) else {
            return Vec::new();
        };
        let shift = |loss: &Interval| Interval { from: loss.from + begin, to: loss.to + begin };
        self.losses.iter().map(shift).collect()
    }

    /// The answer to the question how long A's fault may last: less than the shortest fault that
    /// loses data.
    pub fn limit(&self) -> Option<Verdict> {
        let limit = self.losses.first()?.from.since(Time::ZERO);
        Some(shortest_loss(limit, &self.verdict))
    }

    /// The picture in words, for those who cannot see it.
    pub fn spoken(&self) -> String {
        let captions = self.story.beats.iter().skip(1).map(|beat| beat.caption.as_str());
        let captions: Vec<&str> = captions.collect();
        format!("Timeline. {} {}", captions.join(" "), self.verdict.title)
    }
}

/// Finding the losses takes about a hundred runs of up to three leases, so these have to be short.
fn can_find_losses(run: &Run) -> bool {
    !run.trace.is_long()
        && !run.repeats()
        && (PAUSE.matters)(&run.params)
        && run.setup().granted_lease() <= Duration::from_secs(300)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scene(pause: u64, before: Option<&Scene>) -> Scene {
        let params = Params { pause: Duration::from_secs(pause), ..Params::default() };
        Scene::new(params.checked().unwrap_or_default(), before)
    }

    #[test]
    fn another_length_of_the_fault_loses_data_from_the_same_length_on() {
        let long = scene(8, None);
        let short = scene(3, Some(&long));
        assert_eq!(short.losses, scene(3, None).losses);
        assert!(long.verdict.is_bad && !short.verdict.is_bad);
    }

    #[test]
    fn the_answer_to_how_long_a_may_freeze_is_a_length() {
        let limit = scene(3, None).limit().map(|limit| limit.title.replace('\u{a0}', " "));
        assert_eq!(limit.as_deref(), Some("Less than 5 s."));
    }
}
