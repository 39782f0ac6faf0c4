//! Shared helpers for the view tests.

pub mod layout;
pub mod menus;

use locksim_analysis::live::OpenRun;
use locksim_analysis::snapshot::Moment;
use locksim_analysis::{Run, explain};
use locksim_params::{Resolved, ResolvedQuery};
use locksim_test_support::SimulatedRun;
use locksim_view::cards::{Cards, OptionalParts};
use locksim_view::course::{Example, LessonPosition};
use locksim_view::diagram::Story;
use locksim_view::diagram::live::LiveRun;
use locksim_view::text::{Verdict, verdict};

/// An extension trait for analyzing a simulated run in tests.
pub trait Analyze {
    /// Returns the run with its events grouped by client, attempt and write.
    fn analyzed(&self) -> Run;
}

impl Analyze for SimulatedRun {
    fn analyzed(&self) -> Run {
        Run::from_trace(&self.resolved, self.trace.clone())
    }
}

/// Returns a run's verdict title and reason, with non-breaking spaces replaced by regular spaces.
pub fn verdict_text(trace: &SimulatedRun) -> String {
    let verdict = verdict_of(&trace.analyzed());
    format!("{} {}", verdict.title, verdict.reason()).replace('\u{a0}', " ")
}

/// Returns the verdict on a run.
pub fn verdict_of(run: &Run) -> Verdict {
    verdict(run, &explain(run))
}

pub fn story_of(run: &Run) -> Story {
    Story::new(run, &verdict_of(run).steps)
}

/// Returns the query with which each step of the lesson begins, and the one with which it ends.
pub fn lesson_queries() -> impl Iterator<Item = ResolvedQuery> {
    let activities = LessonPosition::all().map(|position| &position.step().activity);
    activities
        .flat_map(|activity| [activity.opening_query(), activity.conclusion().map(Example::query)])
        .flatten()
}

/// Asserts that `text` has each of `phrases`, in that order, and none of `wrong`.
#[track_caller]
pub fn assert_phrases(text: &str, phrases: &[&str], wrong: &[&str]) {
    let text = text.replace('\u{a0}', " ");
    let mut rest = text.as_str();
    for phrase in phrases {
        let (_, after) =
            rest.split_once(phrase).unwrap_or_else(|| panic!("no “{phrase}” in {text}"));
        rest = after;
    }
    for phrase in wrong {
        assert!(!text.contains(phrase), "“{phrase}” in {text}");
    }
}

/// Returns the stand-in of *Pause A yourself* in `run`, and its pace.
pub fn live_pause(run: &Resolved) -> (Run, LiveRun) {
    let open = OpenRun::of_scenario(run);
    let stand_in = Run::of(open.stand_in());
    let live = LiveRun::of_pause(open, &stand_in).expect("the stand-in reaches its pause");
    (stand_in, live)
}

/// Returns the cards for a moment of a run, with the parts that it needs.
pub fn cards_at(run: &Run, moment: impl Into<Moment>) -> Cards {
    Cards::at(run, moment, OptionalParts::of(run))
}
