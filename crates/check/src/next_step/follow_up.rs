//! What the page offers after a run. That takes many more runs, so it comes after the picture.

use locksim_analysis::run::Interval;
use locksim_analysis::{Run, data_loss_ranges};
use locksim_model::Duration;
use locksim_view::diagram::{Handle, handles};
use serde::{Deserialize, Serialize};

use super::{ButtonLabel, NextStep, button_label, next_step};

/// The button below a run, and the lengths of its fault with which data is lost.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FollowUp {
    /// The words on the button.
    pub button: ButtonLabel,
    /// What it does.
    pub action: FollowUpAction,
    /// Those lengths, as stretches of time from the beginning of the fault.
    pub loss_intervals: Vec<Interval>,
}

/// What the button below a run does.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum FollowUpAction {
    /// It shows the run of this link.
    ShowRun(String),
    /// It lets the fault grow until data is lost.
    ExtendFault,
}

impl FollowUp {
    /// Tries remedies and other lengths. With long runs, that can take many seconds.
    pub fn of(run: &Run) -> FollowUp {
        let loss_intervals =
            if can_compute_losses(run) { data_loss_ranges(&run.resolved) } else { Vec::new() };
        let can_grow = !loss_intervals.is_empty() && handles(run).iter().any(Handle::is_fault);
        let next = match next_step(run) {
            NextStep::ExtendFault if !can_grow => NextStep::first_run(),
            next => next,
        };
        let action = match next {
            NextStep::NewRun(_, to) | NextStep::Remedy(_, _, to) => {
                FollowUpAction::ShowRun(to.print())
            }
            NextStep::ExtendFault => FollowUpAction::ExtendFault,
        };
        FollowUp { button: button_label(&next), action, loss_intervals }
    }
}

/// The losses follow a handle while it is dragged. They take about a hundred runs of up to three
/// leases, so these have to be short.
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

    fn follow_up(link: &str) -> FollowUp {
        FollowUp::of(&Run::of(Query::parse(link).0.run()))
    }

    #[test]
    fn another_length_of_the_fault_loses_data_from_the_same_length_on() {
        assert_eq!(follow_up("pause=3").loss_intervals, follow_up("pause=8").loss_intervals);
    }

    #[test]
    fn a_harmless_freeze_is_offered_to_grow_to_just_below_the_lease() {
        let FollowUp { action, loss_intervals, .. } = follow_up("pause=3");
        let first = loss_intervals[0].from.since(Time::ZERO).round_up(Duration::from_millis(100));
        assert_eq!((action, first), (FollowUpAction::ExtendFault, Duration::from_secs(5)));
    }

    #[test]
    fn the_answer_to_how_long_a_may_freeze_is_a_length() {
        let limit = follow_up("pause=3").loss_intervals[0].from.since(Time::ZERO);
        let answer = loss_threshold_verdict(limit, &Scene::new(Resolved::default()).verdict);
        assert_eq!(answer.title.replace('\u{a0}', " "), "Less than 5 s.");
    }
}
