//! Tests of the client view, which shows only what client A can observe.

use locksim_analysis::Run;
use locksim_model::{Duration, EventKind, ServiceKind, Time};
use locksim_params::{Params, Query, RenewalChoice, ViewOptions};
use locksim_test_support::{A, any_setups, millis, query_string, sample, sweep};
use locksim_view::diagram::{Placement, Scene};
use locksim_view::text::{log_text, run_summary};

use crate::support::layout::find_layout_defect;

fn client_view_scene(params: Params) -> Scene {
    Scene::of(
        &Query { params, view: ViewOptions { client_view: true, ..Query::default().view } }
            .resolve(),
        Placement::Page,
    )
}

/// Returns everything that the page renders for a run in the client view.
fn rendered(params: Params) -> String {
    let scene = client_view_scene(params);
    let diagrams = [358.0, 1_080.0].map(|width| scene.static_diagram(width));
    let texts = (run_summary(&scene.run), log_text(&scene.run), scene.alt_text());
    format!("{diagrams:?} {texts:?} {:?} {:?}", scene.verdict, scene.story())
}

/// Returns the events that client A's application code can observe, each with the time that A
/// believes has passed.
///
/// That time excludes pauses, until a timer or a lease check shows A the real time.
fn observations(run: &Run) -> Vec<(Duration, EventKind)> {
    let (mut observations, mut running_time, mut since) =
        (Vec::new(), Duration::ZERO, Some(Time::ZERO));
    for event in run.trace.events.iter().filter(|it| it.client() == Some(A)) {
        running_time += since.map_or(Duration::ZERO, |since| event.at.since(since));
        if matches!(
            event.kind,
            EventKind::JobDue { .. } | EventKind::LeaseChecked { .. } | EventKind::Aborted { .. }
        ) {
            running_time = event.at.since(Time::ZERO);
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
            observations.push((running_time, event.kind));
        }
    }
    observations
}

#[test]
fn safe_and_failing_runs_look_identical_to_client() {
    for [safe, failing] in [
        ["scenario=normal&check=on", "scenario=check-pause"],
        ["pause=3", "pause=8"],
        ["service=redis&scenario=normal", "service=redis&scenario=failover"],
        ["storage=fencing&pause=3", "storage=fencing&pause=5.2"],
    ] {
        let [safe, failing] = [safe, failing].map(|it| Query::parse(it).0.params);
        assert!(
            Run::of(&safe.resolve()).overwritten_clients().is_empty()
                && !Run::of(&failing.resolve()).overwritten_clients().is_empty()
        );
        assert!(rendered(safe) == rendered(failing), "{}", query_string(&failing));
    }
}

#[test]
fn client_detects_pause_only_when_it_reads_its_clock() {
    let params = |query| Query::parse(query).0.params;
    assert!(
        rendered(params("workload=cron&scenario=pause&pause=2"))
            == rendered(params("workload=cron&pause=3"))
    );
    let text = log_text(&Run::of(&params("check=on&abort=on").resolve()).client_view());
    assert!(
        text.contains("8.33 s  A          Client A notices that its lease has expired"),
        "{text}"
    );
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn runs_with_same_observations_render_identically() {
    let mut differing_outcomes = 0;
    // Few random runs have a twin with another outcome, but a long pause without renewal does.
    let long_pauses = ServiceKind::ALL.iter().map(|&service| Params {
        service,
        renew: RenewalChoice::Off,
        pause: millis(40_000),
        ..Params::default()
    });
    for params in sample(any_setups()).take(sweep::input_count(3_000)).chain(long_pauses) {
        let run = Run::of(&params.resolve());
        let others = [
            Params { pause: millis(300), ..params },
            Params { pause: params.pause * 4, ..params },
            Params { clients: 2, ..params },
        ];
        for other in others
            .map(|params| Run::of(&params.resolve()))
            .iter()
            .filter(|it| it.resolved != run.resolved && observations(it) == observations(&run))
        {
            assert!(
                rendered(*run.params()) == rendered(*other.params()),
                "{}\n{}",
                query_string(run.params()),
                query_string(other.params())
            );
            differing_outcomes += usize::from(
                run.overwritten_clients().is_empty() != other.overwritten_clients().is_empty(),
            );
        }
    }
    assert!(
        differing_outcomes > sweep::min_hits(30),
        "only {differing_outcomes} pairs of a safe run and a failing run"
    );
}

#[test]
fn client_view_has_no_layout_defects() {
    for params in sample(any_setups()).take(sweep::input_count(1_000)) {
        let scene = client_view_scene(params);
        for width in [288.0, 358.0, 1_080.0] {
            assert_eq!(
                find_layout_defect(&scene.static_diagram(width), true),
                None,
                "{}",
                query_string(&params)
            );
        }
    }
}

#[test]
fn client_view_never_mentions_pause_or_loss() {
    for params in sample(any_setups()).take(sweep::input_count(1_000)) {
        let scene = client_view_scene(params);
        let text = run_summary(&scene.run) + &scene.alt_text();
        assert!(
            !["pause", "resumes", "data is lost", "write is lost"]
                .iter()
                .any(|it| text.contains(it)),
            "{text}"
        );
    }
}
