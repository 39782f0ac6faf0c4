//! The lesson, and what its pictures explain.

use lock_simulator::analysis::next_step::NextStep;
use lock_simulator::analysis::{Run, next_step};
use lock_simulator::course::lesson::STOPS;
use lock_simulator::link::{Quiz, Subject};
use lock_simulator::picture::{Form, Question, Shape, Story, View, axis, draw};

use crate::support::{any_setups, link, linked, sample};

fn words(link: &str, width: f64, form: Form) -> Vec<String> {
    let shapes = draw(&Run::of(linked(link).params), &View::still(width, form)).shapes;
    shapes
        .into_iter()
        .filter_map(|it| if let Shape::Text(it) = it { Some(it.words) } else { None })
        .collect()
}

#[test]
fn the_next_button_leads_from_each_stop_to_the_following() {
    for pair in STOPS.windows(2) {
        let (action, to) = (next_step(&Run::of(linked(pair[0].link).params)), pair[1].params());
        assert!(
            matches!(action, NextStep::Begin(_, it) | NextStep::Remedy(_, _, it) if it == to),
            "{}",
            pair[0].link
        );
    }
}

#[test]
fn the_picture_says_what_each_client_read_and_shows_tokens_only_where_they_are_checked() {
    for (width, form) in [(1_080.0, Form::Wide), (358.0, Form::Phone), (480.0, Form::Thin)] {
        for (link, wanted, times) in [
            ("", "A reads: empty", 1),
            ("", "33", 0),
            ("storage=conditional", "A reads v0", 1),
            ("storage=fencing&pause=3", "B reads: A’s line", 1),
            ("storage=fencing&pause=5.2", "B reads: empty", 1),
            ("storage=fencing&pause=5.2", "B never read", 1),
            ("storage=fencing", "is lost", 0),
            ("service=redlock&scenario=clock-jump", "redis 5", 1),
            ("service=redlock&scenario=clock-jump", "A c", 2),
        ] {
            let words = words(link, width, form);
            let found = words.iter().filter(|it| it.contains(wanted)).count();
            assert_eq!(found, times, "{link}, {form:?}: {wanted} in {words:?}");
        }
        let marked = words("storage=fencing&mark=on&pause=5.2", width, form);
        assert_eq!(marked.iter().filter(|it| *it == "34").count(), 2, "{form:?}");
    }
}

#[test]
fn the_arrow_of_a_read_starts_at_the_data_that_it_found() {
    for params in sample(any_setups()).take(1_000) {
        let run = Run::of(params);
        // Without latency, reads and writes share an instant.
        for read in run.reads.iter().filter(|_| !params.latency.is_zero()) {
            let stored = run.saved.iter().rfind(|saved| saved.at <= read.served);
            assert_eq!(
                stored.map(|it| it.parts.clone()).unwrap_or_default(),
                read.parts,
                "{}",
                link(&params)
            );
        }
    }
}

#[test]
fn the_story_before_a_question_tells_nothing_of_what_is_hidden() {
    for params in sample(any_setups()).take(300) {
        let run = Run::of(params);
        let (story, axis) = (Story::new(&run), axis(&[&run], 900.0, Form::Wide));
        for &subject in Subject::ALL {
            let from = Question::new(&run, Quiz { subject, at: None }).puzzle.hidden_from;
            let last = story.moment((story.before(from, &axis) - 0.01).max(0.0), &axis);
            let mut told = story.beats.iter().filter(|beat| beat.at <= from);
            let is_known = told
                .any(|it| it.caption == last.caption || it.before.as_ref() == Some(&last.caption));
            assert!(is_known, "{}: {}", link(&params), last.caption);
        }
    }
}
