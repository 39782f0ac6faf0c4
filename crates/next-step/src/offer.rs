//! What the main button and the link beside it do at each point of a visit.

use super::ButtonLabel;

/// How far the reader has come with the current run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Progress {
    /// The whole run is shown, and has not been played.
    Unplayed,
    /// The reader has paused client A, and the clock runs.
    ClockRunning,
    /// Client A is still paused, and there is nothing more to wait for.
    ClockStopped,
    /// The playhead moves.
    Playing,
    /// The playhead waits for the reader.
    Waiting,
    /// The reader's pause has ended, and a longer one would have another outcome.
    ResumedEarly,
    /// The whole run is shown after its playback.
    Played,
    /// Only what client A observes is shown.
    ClientView,
    /// The reader plays a run, which has its own buttons.
    Acting,
    /// A question awaits its answer.
    Question,
}

/// What a press does.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    /// Starts a live pause.
    Pause,
    /// Starts a live pause, after one that was too short.
    PauseLonger,
    /// Ends a live pause while its clock runs.
    ResumeEarly,
    /// Ends a live pause whose clock has stopped.
    Resume,
    /// Plays up to the next caption.
    Next,
    /// Ends playback.
    Skip,
    /// Leaves the client view.
    Reveal,
    /// Does what the run's [`FollowUp`](super::FollowUp) suggests.
    FollowUp,
    /// Starts a run in which the reader adds the faults.
    BreakThings,
    /// Takes the follow-up's [detour](super::FollowUp::detour).
    Detour,
}

impl Action {
    /// Returns the label, or `None` for a follow-up or a detour, which has its own.
    pub fn label(self) -> Option<ButtonLabel> {
        let (title, subtitle) = match self {
            Action::Pause => ("Pause A yourself", "like a long garbage collection"),
            Action::PauseLonger => ("Pause A again", "and wait longer this time"),
            Action::ResumeEarly => ("Resume A", "or wait, and see what B does"),
            Action::Resume => ("Resume A", "it has noticed nothing"),
            Action::Next => ("Next ›", ""),
            Action::Skip => ("Skip to the end", ""),
            Action::Reveal => ("Show what really happened", ""),
            Action::BreakThings => ("Break things yourself", ""),
            Action::FollowUp | Action::Detour => return None,
        };
        Some(ButtonLabel::new(title, subtitle))
    }
}

/// The actions that the page offers below the timeline.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Offer {
    /// The action of the main button.
    pub main: Option<Action>,
    /// Whether the main button invites the press. It is quiet while there is more to watch.
    pub is_prominent: bool,
    /// The action of the link beside it.
    pub alternative: Option<Action>,
}

impl Offer {
    /// Returns the offer at `progress`, among the actions that `is_available` accepts.
    pub fn at(progress: Progress, is_available: impl Fn(Action) -> bool) -> Offer {
        let ranking: &[Action] = match progress {
            Progress::Unplayed => &[Action::Pause, Action::FollowUp],
            Progress::ClockRunning => &[Action::ResumeEarly],
            Progress::ClockStopped => &[Action::Resume],
            Progress::Playing | Progress::Waiting => &[Action::Next, Action::Skip],
            Progress::ResumedEarly => &[Action::PauseLonger, Action::FollowUp],
            Progress::Played => {
                &[Action::FollowUp, Action::BreakThings, Action::Detour, Action::Pause]
            }
            Progress::ClientView => &[Action::Reveal],
            Progress::Acting | Progress::Question => &[],
        };
        let mut available = ranking.iter().copied().filter(|&action| is_available(action));
        let main = available.next();
        let is_running = matches!(progress, Progress::ClockRunning | Progress::Playing);
        let is_prominent = !is_running && main.is_some_and(|main| main != Action::Skip);
        Offer { main, is_prominent, alternative: available.next() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn offer(progress: Progress) -> Offer {
        Offer::at(progress, |action| ![Action::Detour, Action::BreakThings].contains(&action))
    }

    #[test]
    fn main_button_is_quiet_exactly_while_there_is_more_to_watch() {
        for (progress, action, is_prominent) in [
            (Progress::Unplayed, Action::Pause, true),
            (Progress::ClockRunning, Action::ResumeEarly, false),
            (Progress::ClockStopped, Action::Resume, true),
            (Progress::Playing, Action::Next, false),
            (Progress::Waiting, Action::Next, true),
            (Progress::ResumedEarly, Action::PauseLonger, true),
            (Progress::Played, Action::FollowUp, true),
            (Progress::ClientView, Action::Reveal, true),
        ] {
            let offer = offer(progress);
            assert_eq!((offer.main, offer.is_prominent), (Some(action), is_prominent));
        }
    }

    #[test]
    fn skip_is_the_link_beside_next_and_otherwise_a_quiet_main_button() {
        assert_eq!(offer(Progress::Waiting).alternative, Some(Action::Skip));
        let expected = Offer { main: Some(Action::Skip), is_prominent: false, alternative: None };
        assert_eq!(Offer::at(Progress::Waiting, |action| action != Action::Next), expected);
    }

    #[test]
    fn whole_run_offers_both_the_pause_and_the_follow_up() {
        assert_eq!(offer(Progress::Unplayed).alternative, Some(Action::FollowUp));
        assert_eq!(offer(Progress::ResumedEarly).alternative, Some(Action::FollowUp));
        assert_eq!(offer(Progress::Played).alternative, Some(Action::Pause));
    }

    #[test]
    fn detour_takes_the_link_of_a_played_run() {
        let offer = Offer::at(Progress::Played, |action| action != Action::BreakThings);
        assert_eq!(offer.alternative, Some(Action::Detour));
    }

    #[test]
    fn only_available_action_gets_the_main_button() {
        for progress in [Progress::Unplayed, Progress::Played] {
            for only in [Action::Pause, Action::FollowUp] {
                let expected = Offer { main: Some(only), is_prominent: true, alternative: None };
                assert_eq!(Offer::at(progress, |action| action == only), expected);
            }
        }
    }

    #[test]
    fn follow_up_is_withheld_while_it_would_give_the_outcome_away() {
        for progress in [
            Progress::ClockRunning,
            Progress::ClockStopped,
            Progress::ClientView,
            Progress::Question,
        ] {
            assert_eq!(Offer::at(progress, |action| action == Action::FollowUp).main, None);
        }
    }
}
