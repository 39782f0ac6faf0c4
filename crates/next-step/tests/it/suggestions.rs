//! Tests the next-step suggestion: its label and the run that it leads to.

use locksim_analysis::Run;
use locksim_analysis::live::OpenRun;
use locksim_model::{Duration, OutcomeClass, ServiceKind, Time};
use locksim_next_step::{Benefit, FollowUp, FollowUpAction, NextStep, button_label, next_step};
use locksim_params::{Keyword, Query, Resolved};
use locksim_test_support::menus::menu_columns;
use locksim_test_support::{
    any_setups, mixed_setups, query_string, resolve_query, run_query, sample, sweep,
};
use locksim_view::diagram::live::{LiveRun, can_pause, invites_longer_pause};
use locksim_view::diagram::{Placement, Scene};

/// Presses the main button whenever it is prominent, and returns its titles after the reader's pause.
fn path_to_lesson(mut current: Resolved) -> Vec<String> {
    if can_pause(&Run::of(&current))
        && let open = OpenRun::of_scenario(&current)
        && let Some(live) = LiveRun::of_pause(open.clone(), &Run::of(open.stand_in()))
    {
        current = current.edit(|params| params.pause = live.pause_at(live.duration_ms));
    }
    follow_ups(current)
}

/// Returns the titles of the follow-ups that lead from a run to the lesson.
fn follow_ups(mut current: Resolved) -> Vec<String> {
    let (mut visited, mut titles) = (Vec::new(), Vec::new());
    loop {
        assert!(!visited.contains(&current.print()) && visited.len() < 30, "{visited:#?}");
        visited.push(current.print());
        let FollowUp { on_page, loss_intervals, .. } = FollowUp::of(&Run::of(&current));
        titles.push(on_page.button.title);
        current = match on_page.action {
            FollowUpAction::ShowRun(query) => *Query::parse(&query).0.run(),
            FollowUpAction::ExtendFault => current.edit(|params| {
                let first_loss = loss_intervals[0].from.since(Time::ZERO);
                params.pause = first_loss.round_up(Duration::from_millis(100));
            }),
            FollowUpAction::OpenLesson => return titles,
        };
    }
}

#[test]
fn first_page_leads_through_fencing_the_retry_and_redlock_wherever_a_is_resumed() {
    let expected = "Protect B’s write > Let A try again > What if a clock jumps? > Protect A’s write > Take the lesson";
    assert_eq!(path_to_lesson(Resolved::default()).join(" > "), expected);
    let open = OpenRun::of_scenario(&Resolved::default());
    let stand_in = Run::of(open.stand_in());
    let longest =
        LiveRun::of_pause(open, &stand_in).expect("the run has a pause").pause_at(f64::MAX);
    let pauses = (1..).map(|tenths| Duration::from_millis(100) * tenths);
    for pause in pauses.take_while(|pause| *pause <= longest) {
        let resumed = Resolved::default().edit(|params| params.pause = pause);
        // The main button otherwise starts another pause.
        if pause == longest || !invites_longer_pause(&Run::of(&resumed), &stand_in, Placement::Page)
        {
            assert_eq!(follow_ups(resumed).join(" > "), expected, "after {pause}");
        }
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn each_run_of_the_menus_leads_to_the_lesson_without_repeating_a_run() {
    for run in menu_columns().into_iter().flat_map(|column| column.runs) {
        path_to_lesson(run);
    }
}

#[test]
fn crash_leads_to_a_restart_that_loses_nothing_and_then_to_the_pause() {
    let with_lease = ServiceKind::ALL.iter().filter(|&&service| service != ServiceKind::Postgres);
    for service in with_lease.map(|service| service.keyword()) {
        let crash = Run::of(&resolve_query(&format!("service={service}&scenario=crash")));
        let suggestion = FollowUp::of(&crash).on_page;
        assert_eq!(suggestion.button.title, "What if A comes back?", "{service}");
        let FollowUpAction::ShowRun(query) = suggestion.action else { panic!("{suggestion:?}") };
        assert!(query.contains("faults=crash:A:work~0.25:2"), "{query}");

        let restart = Run::of(&resolve_query(&query));
        let outcome = &restart.trace.outcome;
        assert_eq!((outcome.class(), outcome.accepted), (OutcomeClass::Safe, 2), "{query}");
        assert_eq!(FollowUp::of(&restart).on_page.button.title, "What if A pauses?", "{query}");
    }
}

#[test]
fn gap_in_fencing_is_a_detour_on_the_page_and_the_next_step_of_a_figure() {
    let follow_up = FollowUp::of(&Run::of(&run_query("storage=fencing").resolved));
    for suggestion in [follow_up.detour(), follow_up.in_figure.as_ref()] {
        assert_eq!(
            suggestion.expect("the gap should be offered").button.title,
            "What if A resumes before B writes?"
        );
    }
}

#[test]
fn suggested_fix_improves_outcome() {
    let mut remedy_count = 0;
    for params in sample(mixed_setups()).take(sweep::input_count(2_000)) {
        let run = Run::of(&params.resolve());
        if let NextStep::Remedy(benefit, _, remedy) = next_step(&run) {
            let fixed = Run::of(&remedy.params().try_resolve().expect("remedy should resolve"));
            let [before, after] = [&run, &fixed].map(|run| &run.trace.outcome);
            assert!(
                fixed.overwritten_clients().is_empty() && after.duplicates == 0,
                "{}",
                query_string(run.params())
            );
            assert!(
                match benefit {
                    Benefit::FasterFailover =>
                        after.downtime < before.downtime && after.class() >= before.class(),
                    _ => after.class() > before.class() || after.missed < before.missed,
                },
                "{}",
                query_string(run.params())
            );
            remedy_count += 1;
        }
    }
    assert!(remedy_count > sweep::min_hits(100), "{remedy_count}");
}

#[test]
fn serialized_follow_up_leads_to_verified_run() {
    for run in
        sample(any_setups()).take(sweep::input_count(300)).map(|params| Run::of(&params.resolve()))
    {
        let sent = FollowUp::of(&Run::of(Query::parse(&query_string(run.params())).0.run()));
        let json = serde_json::to_string(&sent).expect("follow-up should serialize");
        assert_eq!(
            serde_json::from_str::<FollowUp>(&json).expect("follow-up should deserialize"),
            sent
        );
        if let (NextStep::Remedy(_, _, tried), FollowUpAction::ShowRun(shown)) =
            (next_step(&run), sent.on_page.action)
        {
            let shown = Run::of(Query::parse(&shown).0.run());
            assert!(
                shown.trace.events == Run::of(&tried).trace.events,
                "{}",
                query_string(run.params())
            );
        }
    }
}

#[test]
fn fencing_is_recommended_only_where_it_helps() {
    let advised = |query| {
        button_label(&next_step(&Run::of(&run_query(query).resolved))).subtitle
            == "turn on fencing tokens"
    };
    for query in ["", "scenario=overrun&renew=off", "scenario=delay", "service=zookeeper&pause=20"]
    {
        assert!(advised(query), "{query}");
    }
    for query in
        ["pause=5.1", "renew=off&scenario=normal&work=300", "latency=5000", "service=redis"]
    {
        assert!(!advised(query), "{query}");
    }
}

#[test]
fn fencing_is_not_suggested_if_storage_would_still_accept_late_write() {
    for query in [
        "latency=5000",
        "storage=fencing&pause=5.2",
        "renew=off&work=6&clients=3",
        "renew=off&work=300&lease=0.5&clients=5",
    ] {
        assert_ne!(
            button_label(&next_step(&Run::of(&run_query(query).resolved))).subtitle,
            "turn on fencing tokens",
            "{query}"
        );
    }
}

#[test]
fn verdicts_and_fixes_mention_service_specific_behavior() {
    for (query, expected) in [
        (
            "service=consul&workload=leader&scenario=outage&lease=15&pause=200",
            "expires no lease while it is down",
        ),
        ("service=postgres&workload=cron&scenario=late&pool=transaction", "until the pool closes"),
        ("service=shedlock&scenario=failover", "replicate synchronously"),
        ("service=consul&workload=cron&scenario=crash&lease=60", "because the lock-delay is 15 s."),
        ("service=consul&workload=cron&scenario=crash&lease=60", "a lease of 22"),
        (
            "service=consul&workload=leader&scenario=outage&lease=15&pause=400",
            "too late to be safe",
        ),
        ("service=kubernetes&storage=fencing&lease=15&pause=30", "protected"),
    ] {
        let trace = run_query(query);
        let subtitle = button_label(&next_step(&Run::of(&trace.resolved))).subtitle;
        let verdict = Scene::new(trace.resolved).verdict;
        let verdict_text = format!("{} {}", verdict.title, verdict.reason()).replace('\u{a0}', " ");
        let all = format!("{} {verdict_text} {subtitle}", trace.outcome.class().keyword());
        assert!(all.contains(expected), "{query}: {all}");
    }
}
