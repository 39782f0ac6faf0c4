//! Picture and story over random runs.

use locksim_analysis::{Run, explain, next_step};
use locksim_check::next_step::{Benefit, NextStep};
use locksim_model::{Policy, ServiceKind};
use locksim_params::{Params, Query};
use locksim_view::diagram::{Form, Ink, Picture, Scene, Shape, Story, Text, View};
use locksim_view::text::{log, verdict};
use locksim_view::{Resource, diagram};
use proptest::prelude::{Strategy, prop_oneof};
use proptest::strategy::ValueTree as _;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use crate::support::{custom_setups, long_setups, sample, setups, sweep, workload_setups};

/// The widths in pixels at which a run is drawn, and the form at each.
const SIZES: [(f64, Form); 7] = [
    (1_080.0, Form::Wide),
    (820.0, Form::Wide),
    (700.0, Form::Low),
    (358.0, Form::Phone),
    (288.0, Form::Phone),
    (360.0, Form::Tiny),
    (360.0, Form::Thin),
];

/// The room that the letters of a text take up. The table of widths is a little generous.
fn room(text: &Text) -> (f64, f64, f64, f64) {
    let (left, top, right, bottom) = text.bounds();
    let spare = (right - left) * 0.035;
    (left + spare, top, right - spare, bottom)
}

fn overlaps(one: (f64, f64, f64, f64), other: (f64, f64, f64, f64)) -> bool {
    one.0 < other.2 - 1.0 && one.2 > other.0 + 1.0 && one.1 < other.3 - 1.0 && one.3 > other.1 + 1.0
}

/// Whether a line is the shaft of an arrow, or an edge of a tear.
fn is_arrow_or_tear(shapes: &[Shape], place: usize) -> bool {
    let Shape::Line { points, pen } = &shapes[place] else { return false };
    let has_head = matches!(shapes.get(place + 1),
        Some(Shape::Area { corners, look }) if corners.len() == 3 && look.fill == Some(pen.ink));
    has_head && matches!(pen.ink, Ink::Client(..)) || points.len() > 2 && pen.ink == Ink::Mute
}

/// Whether a line passes through an area.
fn crosses(points: &[(f64, f64)], area: (f64, f64, f64, f64)) -> bool {
    points.windows(2).any(|ends| {
        let ((x, y), (across, down)) = (ends[0], (ends[1].0 - ends[0].0, ends[1].1 - ends[0].1));
        let steps = (across.hypot(down) / 3.0).ceil().max(1.0);
        let mut parts = (0..=steps as u32).map(|step| f64::from(step) / steps);
        parts.any(|part| {
            let (x, y) = (x + across * part, y + down * part);
            overlaps((x, y, x, y), area)
        })
    })
}

/// What is wrong with a picture: words over words, a disc, an arrow or a tear, or cut off. Or the
/// name of a lane that reaches into the lane.
pub fn flaw(picture: &Picture, is_at_rest: bool) -> Option<String> {
    let texts: Vec<&Text> = picture
        .shapes
        .iter()
        .filter_map(|shape| match shape {
            Shape::Text(text) if !text.flies => Some(text),
            _ => None,
        })
        .collect();
    for (place, text) in texts.iter().enumerate() {
        let area = room(text);
        if !(area.0.is_finite() && area.1.is_finite()) {
            return Some(format!("“{}” is nowhere", text.words));
        }
        if area.0 < -1.0
            || area.2 > picture.width + 1.0
            || area.1 < -1.0
            || area.3 > picture.height + 1.0
        {
            return Some(format!("“{}” is cut off", text.words));
        }
        if area.0 < picture.left / 2.0 && area.2 > picture.left + 1.0 {
            return Some(format!("“{}” reaches into its lane", text.words));
        }
        if let Some(other) = texts[..place].iter().find(|other| overlaps(area, room(other))) {
            return Some(format!("“{}” is over “{}”", text.words, other.words));
        }
    }
    // A message in the air may pass over words.
    if !is_at_rest {
        return None;
    }
    for (place, shape) in picture.shapes.iter().enumerate() {
        let Shape::Text(text) = shape else {
            continue;
        };
        let covers = |later: &Shape| match later {
            Shape::Disc { center: (x, y), radius, .. } if *radius > 4.0 => {
                overlaps((x - radius, y - radius, x + radius, y + radius), room(text))
            }
            _ => false,
        };
        if picture.shapes[place..].iter().any(covers) {
            return Some(format!("a disc covers “{}”", text.words));
        }
    }
    // A token stands on its arrow, in a disc, and the number of an invoice on its mark.
    let is_on_mark = |text: &&&Text| text.is_centred && text.words.chars().count() <= 5;
    for (place, shape) in picture.shapes.iter().enumerate() {
        if let Shape::Line { points, .. } = shape
            && is_arrow_or_tear(&picture.shapes, place)
            && let Some(text) = texts.iter().find(|it| !is_on_mark(it) && crosses(points, room(it)))
        {
            return Some(format!("an arrow or a tear crosses “{}”", text.words));
        }
    }
    None
}

fn any_setups() -> impl Strategy<Value = Params> {
    prop_oneof![setups(), custom_setups(ServiceKind::ALL), workload_setups()]
}

fn told_well(run: &Run, story: &Story) -> Result<(), String> {
    if !(7_900.0..=14_100.0).contains(&story.length) {
        return Err(format!("the story takes {} ms", story.length));
    }
    let long = story.beats.iter().find(|beat| beat.caption.chars().count() > 100);
    if let Some(beat) = long {
        return Err(format!("a long caption: {}", beat.caption));
    }
    // The judge counts lost updates. The picture finds the blocks that break by itself.
    let verdict = verdict(run, &explain(run));
    if (run.trace.outcome.lost_updates > 0) == run.losers().is_empty() {
        return Err(format!("{verdict:?}"));
    }
    Ok(())
}

/// Draws a run at each width, at rest and in the middle of its story.
fn looks_well(run: &Run, story: &Story) -> Result<(), String> {
    for (width, form) in SIZES {
        let still = View {
            has_handles: matches!(form, Form::Wide | Form::Phone),
            ..View::still(width, form)
        };
        let axis = diagram::axis(&[run], width, form);
        let moments = [0.35, 0.8].map(|part| story.moment(story.length * part, &axis));
        let moments = [None, Some(&moments[0]), Some(&moments[1])];
        for moment in moments {
            let picture = diagram::draw(run, &View { moment, ..still.clone() });
            if let Some(flaw) = flaw(&picture, moment.is_none()) {
                let now = moment.map(|moment| moment.now);
                return Err(format!("{form:?}, {width} px, at {now:?}: {flaw}"));
            }
        }
    }
    Ok(())
}

fn link(given: &Params) -> String {
    Query { params: *given, ..Query::default() }.print()
}

/// How many random runs are looked at.
const RUNS: usize = 10_000;

#[test]
fn every_run_is_told_in_8_to_14_seconds_and_no_word_is_covered_or_cut_off() {
    // Each thread has a seed, so their number must not depend on the machine.
    let threads = 2;
    let look = |thread: usize| {
        let seed = [thread as u8; 32];
        let random = TestRng::from_seed(RngAlgorithm::ChaCha, &seed);
        let mut runner = TestRunner::new_with_rng(Config::default(), random);
        let strategy = any_setups();
        let mut flaws = Vec::new();
        for _ in 0..sweep::inputs(RUNS) / threads {
            let params = strategy.new_tree(&mut runner).expect("there is a setup").current();
            let run = Run::of(params);
            let story = Story::new(&run);
            if let Err(flaw) = told_well(&run, &story).and_then(|()| looks_well(&run, &story)) {
                flaws.push(format!("{flaw}\n  ?{}", link(&params)));
            }
        }
        flaws
    };
    let flaws: Vec<String> = std::thread::scope(|scope| {
        let threads: Vec<_> =
            (0..threads).map(|thread| scope.spawn(move || look(thread))).collect();
        threads.into_iter().flat_map(|thread| thread.join().expect("it ends")).collect()
    });
    let some = flaws.iter().take(40).cloned().collect::<Vec<String>>().join("\n");
    assert!(flaws.is_empty(), "{} runs:\n{some}", flaws.len());
}

/// How many random pairs of runs are looked at.
const PAIRS: usize = 400;

#[test]
fn two_runs_stand_below_each_other_and_no_word_is_covered_or_cut_off() {
    let random = TestRng::from_seed(RngAlgorithm::ChaCha, &[7; 32]);
    let mut runner = TestRunner::new_with_rng(Config::default(), random);
    let strategy = any_setups();
    let mut any = || strategy.new_tree(&mut runner).expect("there is a setup").current();
    let mut flaws = Vec::new();
    for pair in 0..sweep::inputs(PAIRS) {
        let upper = any();
        // In every other pair, only the check differs.
        let params = upper;
        let same = Params { storage: Policy::Conditional, ..params }.checked();
        let lower = if pair % 2 == 0 { same.unwrap_or_default() } else { any() };
        let mut scene = Scene::new(upper);
        scene.other = Some(Run::of(lower));
        for width in [1_080.0, 820.0, 358.0, 288.0] {
            if let Some(flaw) = flaw(&scene.still(width), true) {
                flaws.push(format!("{width} px: {flaw}\n  ?{}\n  ?{}", link(&upper), link(&lower)));
            }
        }
    }
    let some = flaws.iter().take(40).cloned().collect::<Vec<String>>().join("\n");
    assert!(flaws.is_empty(), "{} flaws:\n{some}", flaws.len());
}

#[test]
fn a_button_that_promises_a_remedy_keeps_its_word() {
    let random = TestRng::from_seed(RngAlgorithm::ChaCha, &[9; 32]);
    let mut runner = TestRunner::new_with_rng(Config::default(), random);
    let strategy = any_setups();
    let mut saved = 0;
    for _ in 0..sweep::inputs(2_000) {
        let run = Run::of(strategy.new_tree(&mut runner).expect("there is a setup").current());
        if let NextStep::Remedy(benefit, _, params) = next_step(&run) {
            let cured = Run::of(params.checked().expect("it can be run"));
            let [before, after] = [&run, &cured].map(|run| &run.trace.outcome);
            assert!(cured.losers().is_empty() && after.duplicates == 0, "{}", link(&run.params));
            assert!(
                match benefit {
                    Benefit::WaitLess =>
                        after.idle < before.idle && after.class() >= before.class(),
                    _ => after.class() > before.class() || after.missed < before.missed,
                },
                "{}",
                link(&run.params)
            );
            saved += 1;
        }
    }
    assert!(saved > sweep::hits(100), "{saved}");
}

#[test]
fn a_run_of_hours_has_a_picture_and_a_log_of_a_readable_size() {
    for params in sample(long_setups()).take(sweep::inputs(60)) {
        let (run, link) = (Run::of(params), link(&params));
        let story = Story::new(&run);
        assert_eq!(
            told_well(&run, &story).and_then(|()| looks_well(&run, &story)),
            Ok(()),
            "{link}"
        );
        let shapes = diagram::draw(&run, &View::still(1_080.0, Form::Wide)).shapes.len();
        let lines = log(&run).len();
        assert!(shapes < 4_000 && lines < 300, "{shapes} shapes, {lines} lines: {link}");
    }
}

#[test]
fn no_word_in_a_picture_of_the_check_covers_another_and_a_payment_is_named_as_one() {
    let mut flaws = Vec::new();
    for advice in crate::check::properties::ADVICE.iter() {
        let runs: Vec<Run> =
            [advice.trial].into_iter().chain(advice.retrial).map(Run::of).collect();
        let guards = advice.query.guards();
        for picture in [288.0, 336.0, 700.0]
            .into_iter()
            .flat_map(|width| diagram::check::figures(&runs, guards, width))
        {
            let says = |word: &str| {
                picture
                    .shapes
                    .iter()
                    .any(|it| matches!(it, Shape::Text(text) if text.words.contains(word)))
            };
            let is_file = ["line", "data", "mail", "Saved"].into_iter().any(says);
            assert!(
                guards != Resource::Effect || says("Payments") && !is_file,
                "{}",
                advice.query.print()
            );
            flaws.extend(
                flaw(&picture, true)
                    .map(|it| format!("{}, {} px: {it}", advice.query.print(), picture.width)),
            );
        }
    }
    assert!(flaws.is_empty(), "{flaws:#?}");
}
