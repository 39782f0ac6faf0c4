//! The suggestions that the page shows after a run. They take many more simulations to compute, so
//! they are computed after the diagram is drawn.

use locksim_analysis::run::Interval;
use locksim_analysis::{Run, data_loss_ranges};
use locksim_model::Duration;
use locksim_view::diagram::{Handle, handles};
use serde::{Deserialize, Serialize};

use super::{ButtonLabel, NextStep, button_label, next_step, step_after_fencing};

/// What to suggest after a run, and the fault durations that cause a lost update.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FollowUp {
    /// The main button of the main page, which leads through the experiments to the lesson.
    pub on_page: Suggestion,
    /// The main button of a figure, which stays near its run. Where that differs from `on_page`, the
    /// main page offers it as a [detour](FollowUp::detour).
    pub in_figure: Option<Suggestion>,
    /// The fault durations that cause a lost update, as intervals measured from the fault's start.
    pub loss_intervals: Vec<Interval>,
}

/// A step that a button offers.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Suggestion {
    /// The button's label.
    pub button: ButtonLabel,
    /// The button's action.
    pub action: FollowUpAction,
}

impl Suggestion {
    fn of(step: &NextStep) -> Suggestion {
        let action = match step {
            NextStep::NewRun(_, to) | NextStep::Remedy(_, _, to) => {
                FollowUpAction::ShowRun(to.print())
            }
            NextStep::ExtendFault => FollowUpAction::ExtendFault,
            NextStep::Lesson => FollowUpAction::OpenLesson,
        };
        Suggestion { button: button_label(step), action }
    }
}

/// The action of the next-step button.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum FollowUpAction {
    /// Shows the run with this query string.
    ShowRun(String),
    /// Leaves the page for the lesson.
    OpenLesson,
    /// Extends the fault until a write is lost.
    ExtendFault,
}

impl FollowUp {
    /// Computes the follow-up for `run` by simulating possible fixes and other fault durations.
    /// This can take many seconds for a long run.
    pub fn of(run: &Run) -> FollowUp {
        let loss_intervals =
            if can_compute_losses(run) { data_loss_ranges(&run.resolved) } else { Vec::new() };
        let can_grow = !loss_intervals.is_empty() && handles(run).iter().any(Handle::is_fault);
        let next = match next_step(run) {
            NextStep::ExtendFault if !can_grow => NextStep::Lesson,
            next => next,
        };

        let on_page = Suggestion::of(&step_after_fencing(run).unwrap_or(next));
        let in_figure = if next == NextStep::Lesson { None } else { Some(Suggestion::of(&next)) };
        FollowUp { on_page, in_figure, loss_intervals }
    }

    /// Returns the run that the main page's path passes by, such as the gap in fencing.
    pub fn detour(&self) -> Option<&Suggestion> {
        self.in_figure.as_ref().filter(|&other| *other != self.on_page)
    }
}

/// Returns whether `run` is short enough to recompute `loss_intervals` while the user drags a
/// timeline handle. Each computation simulates about a hundred runs, each up to three leases long.
fn can_compute_losses(run: &Run) -> bool {
    !run.trace.is_long()
        && !run.is_recurring()
        && run.params().pause_meaning().is_some()
        && run.setup().granted_lease() <= Duration::from_secs(300)
}

#[cfg(test)]
mod tests {
    use locksim_model::Time;
    use locksim_params::{Query, Resolved};
    use locksim_view::diagram::Scene;
    use locksim_view::text::loss_threshold_verdict;

    use super::*;

    fn follow_up(query: &str) -> FollowUp {
        FollowUp::of(&Run::of(Query::parse(query).0.run()))
    }

    #[test]
    fn loss_intervals_are_independent_of_fault_duration() {
        assert_eq!(follow_up("pause=3").loss_intervals, follow_up("pause=8").loss_intervals);
    }

    #[test]
    fn offers_to_extend_safe_pause_until_write_is_lost() {
        let FollowUp { on_page, loss_intervals, .. } = follow_up("pause=3");
        let first = loss_intervals[0].from.since(Time::ZERO).round_up(Duration::from_millis(100));
        assert_eq!((on_page.action, first), (FollowUpAction::ExtendFault, Duration::from_secs(5)));
    }

    #[test]
    fn loss_threshold_verdict_states_duration() {
        let limit = follow_up("pause=3").loss_intervals[0].from.since(Time::ZERO);
        let verdict = loss_threshold_verdict(limit, &Scene::new(Resolved::default()).verdict);
        assert_eq!(verdict.title.replace('\u{a0}', " "), "Less than 4.9 s.");
    }
}
