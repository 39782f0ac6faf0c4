//! What a run shows behind the veil.

use locksim_analysis::Run;
use locksim_model::{Duration, EventKind, Time};
use locksim_params::{Params, Query, ViewOptions};
use locksim_test_support::{A, any_setups, millis, query_string, sample, sweep};
use locksim_view::diagram::{Placement, Scene};
use locksim_view::text::{log_text, run_summary};

use crate::support::layout::flaw;

fn veiled(params: Params) -> Scene {
    Scene::of(
        &Query { params, view: ViewOptions { client_view: true, ..Query::default().view } }
            .resolve(),
        Placement::Page,
    )
}

/// All that a page makes of a veiled run.
fn shown(params: Params) -> String {
    let scene = veiled(params);
    let pictures = [358.0, 1_080.0].map(|width| scene.static_diagram(width));
    let words = (run_summary(&scene.run), log_text(&scene.run), scene.alt_text());
    format!("{pictures:?} {words:?} {:?} {:?}", scene.verdict, scene.story())
}

/// What A's program does and hears, each with the time for which it has run by then. Its timers and
/// its checks tell it the true time.
fn heard(run: &Run) -> Vec<(Duration, EventKind)> {
    let (mut heard, mut awake, mut since) = (Vec::new(), Duration::ZERO, Some(Time::ZERO));
    for event in run.trace.events.iter().filter(|it| it.client() == Some(A)) {
        awake += since.map_or(Duration::ZERO, |since| event.at.since(since));
        if matches!(
            event.kind,
            EventKind::JobDue { .. } | EventKind::LeaseChecked { .. } | EventKind::Aborted { .. }
        ) {
            awake = event.at.since(Time::ZERO);
        }
        since = match event.kind {
            EventKind::Paused { .. } => None,
            EventKind::Resumed => Some(event.at),
            _ => since.map(|_| event.at),
        };
        let is_library = matches!(
            event.kind,
            EventKind::Renewed { .. }
                | EventKind::LocalLeaseExpired
                | EventKind::LossDetected { handled: false, .. }
                | EventKind::SessionSuspended
                | EventKind::SessionResumed
                | EventKind::Finished
        );
        if !is_library && !matches!(event.kind, EventKind::Paused { .. } | EventKind::Resumed) {
            heard.push((awake, event.kind));
        }
    }
    heard
}

#[test]
fn a_safe_run_and_a_fatal_one_look_the_same_to_a() {
    for [safe, fatal] in [
        ["scenario=normal&check=on", "scenario=check-pause"],
        ["pause=3", "pause=8"],
        ["service=redis&scenario=normal", "service=redis&scenario=failover"],
        ["storage=fencing&pause=3", "storage=fencing&pause=5.2"],
    ] {
        let [safe, fatal] = [safe, fatal].map(|it| Query::parse(it).0.params);
        assert!(
            Run::of(&safe.resolve()).overwritten_clients().is_empty()
                && !Run::of(&fatal.resolve()).overwritten_clients().is_empty()
        );
        assert!(shown(safe) == shown(fatal), "{}", query_string(&fatal));
    }
}

#[test]
fn a_learns_of_lost_time_only_when_it_looks_at_its_clock() {
    let params = |link| Query::parse(link).0.params;
    assert!(
        shown(params("workload=cron&scenario=pause&pause=2"))
            == shown(params("workload=cron&pause=3"))
    );
    let told = log_text(&Run::of(&params("check=on&abort=on").resolve()).client_view());
    assert!(told.contains("8.33 s  A          A notices that its lease is over"), "{told}");
}

#[test]
fn two_runs_in_which_a_hears_the_same_show_the_same() {
    let mut telling = 0;
    for params in sample(any_setups()).take(sweep::input_count(3_000)) {
        let run = Run::of(&params.resolve());
        let others = [
            Params { pause: millis(300), ..params },
            Params { pause: params.pause * 4, ..params },
            Params { clients: 2, ..params },
        ];
        for other in others
            .map(|params| Run::of(&params.resolve()))
            .iter()
            .filter(|it| it.resolved != run.resolved && heard(it) == heard(&run))
        {
            assert!(
                shown(*run.params()) == shown(*other.params()),
                "{}\n{}",
                query_string(run.params()),
                query_string(other.params())
            );
            telling += usize::from(
                run.overwritten_clients().is_empty() != other.overwritten_clients().is_empty(),
            );
        }
    }
    assert!(telling > sweep::min_hits(30), "only {telling} pairs of a safe run and a fatal one");
}

#[test]
fn any_run_can_be_veiled_and_then_has_no_flaw_and_no_word_of_a_freeze_or_a_loss() {
    for params in sample(any_setups()).take(sweep::input_count(1_000)) {
        let scene = veiled(params);
        for width in [288.0, 358.0, 1_080.0] {
            assert_eq!(flaw(&scene.static_diagram(width), true), None, "{}", query_string(&params));
        }
        let told = run_summary(&scene.run) + &scene.alt_text();
        assert!(!["freez", "wakes", "data is lost"].iter().any(|it| told.contains(it)), "{told}");
    }
}
