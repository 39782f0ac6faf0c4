//! What the page offers after a run. That takes many more runs, so it comes after the picture.

use locksim_analysis::run::Interval;
use locksim_analysis::{Run, losses};
use locksim_model::Duration;
use locksim_view::diagram::{Handle, handles};
use serde::{Deserialize, Serialize};

use super::{Button, NextStep, button, next_step};

/// The button below a run, and the lengths of its fault with which data is lost.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FollowUp {
    /// The words on the button.
    pub button: Button,
    /// What it does.
    pub action: Action,
    /// Those lengths, as stretches of time from the beginning of the fault.
    pub losses: Vec<Interval>,
}

/// What the button below a run does.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Action {
    /// It shows the run of this link.
    Show(String),
    /// It lets the fault grow until data is lost.
    Grow,
}

impl FollowUp {
    /// Tries remedies and other lengths. With long runs, that can take many seconds.
    pub fn of(run: &Run) -> FollowUp {
        let losses = if has_losses(run) { losses(&run.resolved) } else { Vec::new() };
        let can_grow = !losses.is_empty() && handles(run).iter().any(Handle::is_fault);
        let next = match next_step(run) {
            NextStep::Grow if !can_grow => NextStep::first_run(),
            next => next,
        };
        let action = match next {
            NextStep::Begin(_, to) | NextStep::Remedy(_, _, to) => Action::Show(to.print()),
            NextStep::Grow => Action::Grow,
        };
        FollowUp { button: button(&next), action, losses }
    }
}

/// The losses follow a handle while it is dragged. They take about a hundred runs of up to three
/// leases, so these have to be short.
fn has_losses(run: &Run) -> bool {
    !run.trace.is_long()
        && !run.repeats()
        && run.params().pause_meaning().is_some()
        && run.setup().granted_lease() <= Duration::from_secs(300)
}

#[cfg(test)]
mod tests {
    use locksim_model::Time;
    use locksim_params::{Query, Resolved};
    use locksim_view::diagram::Scene;
    use locksim_view::text::shortest_loss;

    use super::*;

    fn follow_up(link: &str) -> FollowUp {
        FollowUp::of(&Run::of(Query::parse(link).0.run()))
    }

    #[test]
    fn another_length_of_the_fault_loses_data_from_the_same_length_on() {
        assert_eq!(follow_up("pause=3").losses, follow_up("pause=8").losses);
    }

    #[test]
    fn a_harmless_freeze_is_offered_to_grow_to_just_below_the_lease() {
        let FollowUp { action, losses, .. } = follow_up("pause=3");
        let first = losses[0].from.since(Time::ZERO).round_up(Duration::from_millis(100));
        assert_eq!((action, first), (Action::Grow, Duration::from_secs(5)));
    }

    #[test]
    fn the_answer_to_how_long_a_may_freeze_is_a_length() {
        let limit = follow_up("pause=3").losses[0].from.since(Time::ZERO);
        let answer = shortest_loss(limit, &Scene::new(Resolved::default()).verdict);
        assert_eq!(answer.title.replace('\u{a0}', " "), "Less than 5 s.");
    }
}
