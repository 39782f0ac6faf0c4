//! Picture and story over random runs.

use locksim_analysis::{Run, explain};
use locksim_model::StorageCheckKind;
use locksim_params::Params;
use locksim_test_support::{long_setups, mixed_setups, query_string, sample, sweep};
use locksim_view::diagram;
use locksim_view::diagram::{DrawOptions, Layout, Scene, Story};
use locksim_view::text::{step_log, verdict};
use proptest::prelude::Strategy;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use crate::support::layout::flaw;

/// The widths in pixels at which a run is drawn, and the form at each.
const SIZES: [(f64, Layout); 7] = [
    (1_080.0, Layout::Wide),
    (820.0, Layout::Wide),
    (700.0, Layout::Embedded),
    (358.0, Layout::Phone),
    (288.0, Layout::Phone),
    (360.0, Layout::EmbeddedPhone),
    (360.0, Layout::Sidebar),
];

fn told_well(run: &Run, story: &Story) -> Result<(), String> {
    if !(7_900.0..=14_100.0).contains(&story.duration_ms) {
        return Err(format!("the story takes {} ms", story.duration_ms));
    }
    let long = story.keyframes.iter().find(|beat| beat.caption.chars().count() > 100);
    if let Some(beat) = long {
        return Err(format!("a long caption: {}", beat.caption));
    }
    // The judge counts lost updates. The picture finds the blocks that break by itself.
    let verdict = verdict(run, &explain(run));
    if (run.trace.outcome.lost_updates > 0) == run.overwritten_clients().is_empty() {
        return Err(format!("{verdict:?}"));
    }
    Ok(())
}

/// Draws a run at each width, at rest and in the middle of its story.
fn looks_well(run: &Run, story: &Story) -> Result<(), String> {
    for (width, form) in SIZES {
        let still = DrawOptions {
            has_handles: matches!(form, Layout::Wide | Layout::Phone),
            ..DrawOptions::new(width, form)
        };
        let axis = diagram::axis(&[run], width, form);
        let moments = [0.35, 0.8].map(|part| story.playhead_at(story.duration_ms * part, &axis));
        let moments = [None, Some(&moments[0]), Some(&moments[1])];
        for playhead in moments {
            let picture = diagram::draw(run, &DrawOptions { playhead, ..still.clone() });
            if let Some(flaw) = flaw(&picture, playhead.is_none()) {
                let now = playhead.map(|moment| moment.now);
                return Err(format!("{form:?}, {width} px, at {now:?}: {flaw}"));
            }
        }
    }
    Ok(())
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
        let strategy = mixed_setups();
        let mut flaws = Vec::new();
        for _ in 0..sweep::input_count(RUNS) / threads {
            let params = strategy.new_tree(&mut runner).expect("there is a setup").current();
            let run = Run::of(&params.resolve());
            let story = Story::new(&run);
            if let Err(flaw) = told_well(&run, &story).and_then(|()| looks_well(&run, &story)) {
                flaws.push(format!("{flaw}\n  ?{}", query_string(&params)));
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
    let strategy = mixed_setups();
    let mut any = || strategy.new_tree(&mut runner).expect("there is a setup").current();
    let mut flaws = Vec::new();
    for pair in 0..sweep::input_count(PAIRS) {
        let upper = any();
        // In every other pair, only the check differs.
        let params = upper;
        let same = Params { storage: StorageCheckKind::Conditional, ..params }.try_resolve();
        let lower = if pair % 2 == 0 { same.unwrap_or_default() } else { any().resolve() };
        let mut scene = Scene::new(upper.resolve());
        scene.compared = Some(Run::of(&lower));
        for width in [1_080.0, 820.0, 358.0, 288.0] {
            if let Some(flaw) = flaw(&scene.static_diagram(width), true) {
                flaws.push(format!(
                    "{width} px: {flaw}\n  ?{}\n  ?{}",
                    query_string(&upper),
                    query_string(lower.params())
                ));
            }
        }
    }
    let some = flaws.iter().take(40).cloned().collect::<Vec<String>>().join("\n");
    assert!(flaws.is_empty(), "{} flaws:\n{some}", flaws.len());
}

#[test]
fn a_run_of_hours_has_a_picture_and_a_log_of_a_readable_size() {
    for params in sample(long_setups()).take(sweep::input_count(60)) {
        let (run, link) = (Run::of(&params.resolve()), query_string(&params));
        let story = Story::new(&run);
        assert_eq!(
            told_well(&run, &story).and_then(|()| looks_well(&run, &story)),
            Ok(()),
            "{link}"
        );
        let shapes = diagram::draw(&run, &DrawOptions::new(1_080.0, Layout::Wide)).shapes.len();
        let lines = step_log(&run).len();
        assert!(shapes < 4_000 && lines < 300, "{shapes} shapes, {lines} lines: {link}");
    }
}
