//! How long a lease should be: the costs are right and the same everywhere, and the words and the
//! chart agree with them.

use crate::support::advice::{
    costs_of, holds, lost, of_lease, params, question, studied_at, studied_in,
};
use crate::support::{custom_setups, millis, seconds, setups};
use lock_simulator::explore::planner::{
    Acquisition, Check, Costs, Estimate, PASSES, Pause, Pauses, Question, Risk, Run, Samples,
    Search, Study, answer, grid, head, lines, present_lease, row,
};
use lock_simulator::link::{Ask, Query};
use lock_simulator::sim::{Duration, Outcome, Params, Setup, limits};
use proptest::prelude::*;
use rand::SeedableRng as _;
use rand_chacha::ChaCha8Rng;

/// The study of a few leases from all over the grid and of the one that is set, in fewer runs.
fn studied(link: &str, text: &str) -> Study {
    let present = present_lease(&params(link));
    let leases = grid(&params(link)).into_iter().enumerate();
    let few = leases.filter(|(place, lease)| place % 12 == 0 || *lease == present);
    let few: Vec<Duration> = few.map(|(_, lease)| lease).collect();
    studied_in(&[2, 2], link, text, &few)
}

/// How often two clients think at once that they have the lock, and how often an update is lost
/// without a check. Draws all pauses and moments at random, without strata.
fn plainly_sampled(params: &Params, pauses: &Pauses, lease: Duration, runs: u32) -> [f64; 2] {
    let acquisition = Acquisition::of(params).leased(lease);
    let job = |setup: Setup| {
        let mut steps = u64::MAX;
        Run::new(setup).advance(&mut steps).and_then(|seen| seen.job).expect("A gets its job done")
    };
    let mut random = ChaCha8Rng::seed_from_u64(99);
    let mut seen = [0_u32; 2];
    for _ in 0..runs {
        // No service has a longer cycle here than 2 s.
        let phase = Duration::from_micros(random.random_range(0..2_000_000));
        let acquisition = acquisition.seeded(random.random()).later(phase);
        let after = random.random_range(0..job(acquisition.undisturbed()).as_micros());
        let length = pauses.exceeded_by(f64::from(random.random::<u32>()) / 4_294_967_296.0);
        let pause = Pause { after: Duration::from_micros(after), length };
        let outcome = Outcome::of(acquisition.paused(pause, Check::Nothing));
        seen[0] += u32::from(!outcome.overlap.is_zero());
        seen[1] += u32::from(outcome.overwritten + outcome.lost_updates > 0);
    }
    seen.map(|seen| f64::from(seen) / f64::from(runs))
}

#[test]
fn strata_come_to_the_same_as_plain_sampling_where_harm_is_frequent() {
    for (link, lease) in [
        ("service=redis&jitter=30", seconds(1)),
        ("renew=on&work=3", seconds(2)),
        ("service=chubby&clients=3", millis(700)),
    ] {
        let text = "300~9000";
        let costs = costs_of(link, text, lease);
        let runs = 1_500;
        let plain = plainly_sampled(&params(link), &question(text).pauses, lease, runs);
        for (estimate, plain) in [costs.overlap, lost(&costs, Check::Nothing)].iter().zip(plain) {
            // Four standard deviations of what was sampled plainly, and the band.
            let blur = 4.0 * (plain * (1.0 - plain) / f64::from(runs)).sqrt();
            let Estimate { low, high, .. } = *estimate;
            let wider = Estimate { low: low - blur, high: high + blur, ..*estimate };
            assert!(holds(wider, plain), "{link}: {plain} is not in {wider:?}");
        }
    }
}

#[test]
fn if_only_the_length_of_a_pause_decides_the_risk_is_the_share_of_longer_pauses() {
    // Chubby ends a lease on time, and nothing else is random here. So from a certain length on,
    // each pause makes two clients think at once that they have the lock, whenever it begins.
    let lease = seconds(5);
    let params = params("service=chubby&renew=off");
    let acquisition = Acquisition::of(&params).leased(lease);
    let overlaps = |length| {
        let pause = Pause { after: millis(200), length };
        !Outcome::of(acquisition.paused(pause, Check::Nothing)).overlap.is_zero()
    };
    let (mut harmless, mut harmful) = (0, 10_000_000);
    while harmful - harmless > 1 {
        let middle = (harmless + harmful) / 2;
        if overlaps(Duration::from_micros(middle)) { harmful = middle } else { harmless = middle }
    }
    let mut held = 0;
    for seed in 0..30 {
        for text in ["10~1000", "100~2000"] {
            let question = question(text);
            let params = Params { seed, lease, ..params };
            let mut study = Study::of_leases(&params, &question, &[lease], &PASSES);
            while study.advance(10_000) {}
            let truth = question.pauses.longer_than(Duration::from_micros(harmless));
            held += u32::from(holds(of_lease(&study, lease).overlap, truth));
        }
    }
    // 57 of 60 are to be expected, and fewer than 53 once in thirty times.
    assert!(held >= 53, "only {held} of 60 bands hold the true value");
}

#[test]
fn bands_hold_the_mean_of_many_seeds_whatever_is_checked_and_wherever_clocks_stand() {
    for (link, lease) in [("", 4), ("service=zookeeper", 4)] {
        let costs: Vec<Costs> = (0..30)
            .map(|seed| costs_of(&format!("{link}&seed={seed}"), "20~1500", seconds(lease)))
            .collect();
        let overlaps: Vec<Estimate> = costs.iter().map(|costs| costs.overlap).collect();
        let tokens: Vec<Estimate> = costs.iter().map(|costs| lost(costs, Check::Tokens)).collect();
        for found in [overlaps, tokens] {
            let mean = found.iter().map(|found| found.value).sum::<f64>() / found.len() as f64;
            let held = found.iter().filter(|found| holds(**found, mean)).count();
            // 28 or 29 are to be expected, and fewer than 26 once in sixty times.
            assert!(mean > 0.0 && held >= 26, "{link}: {held} of 30 bands hold {mean}");
        }
    }
}

#[test]
fn the_risk_with_tokens_is_known_as_well_as_the_other_risks() {
    // Two clients always think at once that they have the lock, which a few runs show. It takes
    // more runs to find out what passes the check of tokens.
    let costs = costs_of("service=chubby&renew=off", "60000~100000", seconds(2));
    assert!(costs.overlap.low > 0.97);
    let tokens = lost(&costs, Check::Tokens);
    assert!(tokens.high < 0.015, "32 runs in an eighth of all pauses say more than {tokens:?}");
    let tokens = lost(&costs_of("service=chubby&renew=off", "10~1000", seconds(5)), Check::Tokens);
    assert!(tokens.high - tokens.low < tokens.value * 0.5, "{tokens:?}");
}

#[test]
fn figures_of_measured_pauses_are_near_the_share_in_the_samples() {
    // 11 of 1,000 are longer than 4 s.
    let length = |rank: u32| 4_000.0 * (11.5 / f64::from(rank)).powf(0.8);
    let samples: Vec<Duration> = (1..=1_000).map(|rank| millis(length(rank) as u64)).collect();
    let pauses = Pauses::measured(samples.clone()).expect("there are samples").print();
    let study = studied_at("service=chubby", &pauses, &[2, 4, 5].map(seconds));
    for costs in study.costs() {
        // A freezes at some moment of its job, which takes 0.6 s. So even a pause that is up to
        // that much shorter than the lease can do harm.
        let share = |longer: Duration| {
            let longer = samples.iter().filter(|sample| **sample > longer).count();
            longer as f64 / samples.len() as f64
        };
        let lease = costs.lease;
        let (least, most) = (share(lease), share(lease.saturating_sub(millis(700))));
        let Estimate { value, low, high } = costs.overlap;
        assert!(value > least * 0.8 && value < most * 1.25, "{lease}: {value} of {least}, {most}");
        assert!(low < most && high > least, "{lease}: {low} to {high}");
        // Pauses of all lengths in between do occur.
        assert!(lost(&costs, Check::Tokens).value > 0.0, "{lease}");
    }
}

#[test]
fn which_leases_are_left_out_does_not_depend_on_the_seed() {
    // Whether a check comes in time is a matter of chance here.
    let left_out = |seed: u32| {
        let link = format!("service=redis&check=on&jitter=1000&seed={seed}");
        let leases = grid(&params(&link));
        let study = studied_in(&[1], &link, "1~1", &leases);
        study.left_out().collect::<Vec<_>>()
    };
    let first = left_out(0);
    assert!(!first.is_empty() && (1..4).all(|seed| left_out(seed) == first), "{first:?}");
}

#[test]
fn pauses_that_are_all_longer_than_a_lease_always_harm_and_shorter_ones_never() {
    for link in ["", "service=redis", "service=redlock", "service=zookeeper", "service=chubby"] {
        let costs = costs_of(link, "1000~1000", seconds(5));
        assert_eq!(costs.overlap, Estimate { value: 0.0, low: 0.0, high: 0.0 }, "{link}");
        let costs = costs_of(link, "30000~30000", seconds(5));
        assert_eq!((costs.overlap.value, costs.overlap.high), (1.0, 1.0), "{link}");
        // Where A has written already before it stops, nothing is lost.
        assert!(lost(&costs, Check::Nothing).value > 0.9, "{link}");
    }
}

#[test]
fn a_longer_lease_harms_no_more_often_where_nothing_is_checked() {
    for link in ["", "service=redis&jitter=5", "service=zookeeper", "renew=on&work=2"] {
        let leases = [5, 7, 10, 20].map(seconds);
        let costs = studied_at(link, "50~3000", &leases).costs();
        let both = |costs: &Costs| [costs.overlap, lost(costs, Check::Nothing)];
        for two in costs.windows(2) {
            for (shorter, longer) in both(&two[0]).iter().zip(both(&two[1])) {
                assert!(longer.value < shorter.value, "{link}: {two:?}");
                assert!(longer.high < shorter.low, "{link}: {two:?}");
            }
        }
    }
}

#[test]
fn no_update_is_lost_with_conditional_writes_or_with_tokens_on_reads_and_writes() {
    for link in ["", "service=redlock", "service=chubby&clients=4", "renew=on&work=2"] {
        for costs in studied(link, "100~20000").costs() {
            let (_, last) = costs.lost.last().expect("there is a check");
            assert_eq!(last.value, 0.0, "{link}: {costs:?}");
            assert!(last.high <= costs.lost[0].1.high.max(1e-6), "{link}: {costs:?}");
        }
    }
}

#[test]
fn the_same_seed_gives_the_same_figures_and_slices_make_no_difference() {
    let link = "service=redis&jitter=5&seed=7";
    let study = studied(link, "10~1000");
    let leases: Vec<Duration> = study.costs().iter().map(|costs| costs.lease).collect();
    let question = question("10~1000");
    let mut sliced = Study::of_leases(&params(link), &question, &leases, &[2, 2]);
    while sliced.advance(37) {}
    assert_eq!(study.costs(), sliced.costs());
    assert_eq!(study.progress(), study.total());
    let other = studied("service=redis&jitter=5&seed=8", "10~1000");
    assert_ne!(study.costs(), other.costs());
}

#[test]
fn the_figures_are_the_same_on_every_platform() {
    // The figures must not depend on the machine, so they are compared with a snapshot.
    let all = grid(&params(""));
    let rows: Vec<String> = studied_at("", "10~1000", &all)
        .costs()
        .iter()
        .map(|costs| row(costs).join(" | "))
        .collect();
    insta::assert_snapshot!(rows.join("\n"));
}

#[test]
fn a_study_covers_other_leases_scenarios_and_checks_but_no_other_work() {
    let study = Study::new(&params("lease=5"), &question("10~1000"));
    let covers = |link, text| study.covers(&params(link), &question(text));
    assert!(covers("lease=10&scenario=crash&storage=fencing&pause=3", "10~1000:1e3"));
    assert!(!covers("lease=5&work=1", "10~1000"));
    assert!(!covers("lease=5", "10~1001"));
    assert!(!covers("lease=11", "10~1000"), "this lease is not tried");
}

#[test]
fn a_hundred_samples_fit_into_a_link_that_restores_their_figures() {
    let text: String = (1..=100).map(|at| format!("{}.{at} ms\n", at * at * at)).collect();
    let pauses = Samples::read(&text).pauses().expect("there are samples");
    let asked = Question { pauses, risk: Risk::Million };
    let details = ["lease:", &asked.print()].concat();
    let link = Query::parse(&["ask=", &details].concat());
    assert_eq!(link.1, []);
    let ask: Ask = link.0.view.ask.expect("something is asked");
    assert_eq!(Question::read(&ask.details()), Ok(asked));
}

#[test]
fn what_is_said_is_what_the_figures_are() {
    let said = |link, text| {
        let (params, question) = (params(link), question(text));
        let study = studied(link, text);
        let answer = answer(&params, &question, &study).expect("the study is complete");
        let notes = answer.notes.into_iter().take(2);
        answer.sentences.into_iter().chain(notes).collect::<Vec<String>>().join("\n")
    };
    let measured: Vec<Duration> = (1..=500).map(|at| millis(at * at / 60)).collect();
    let measured = Pauses::measured(measured).expect("there are samples").print();
    let mut long = vec![millis(1); 99_999];
    long.push(seconds(30));
    let long = [&Pauses::measured(long).expect("there are samples").print(), ":1e4"].concat();
    let cases = [
        ("", "10~1000:1e5"),
        ("service=etcd&lease=0.5", "10~1000:1e5"),
        ("storage=fencing", "10~1000:1e5"),
        ("storage=fencing&mark=on", "10~1000:1e5"),
        ("service=redis&storage=conditional", "10~1000:1e5"),
        ("service=redis&storage=value", "10~1000:1e4"),
        ("service=redlock", "10~1000:1e5"),
        ("service=chubby&lease=20&renew=on&work=10", "10~1000:1e6"),
        ("service=redis", "30000~120000:1e6"),
        ("service=chubby", "1~1:1e3"),
        ("service=redis&token=incr", &measured),
        ("service=chubby", &long),
        ("service=redlock&latency=5000&jitter=5000", "10~1000:1e5"),
    ];
    let said = cases.map(|(link, text)| format!("{link} {text}\n{}\n", said(link, text)));
    insta::assert_snapshot!(said.join("\n"));
}

#[test]
fn the_advised_lease_keeps_to_the_risk_with_its_whole_band_and_the_one_before_it_does_not() {
    let (link, text) = ("service=chubby", "10~1000:1e5");
    let study = studied_at(link, text, &[5, 6, 7, 8].map(seconds));
    let advice = answer(&params(link), &question(text), &study).expect("the study is complete");
    let lease = advice.lease.expect("there is one");
    let costs = study.costs();
    let place = costs.iter().position(|costs| costs.lease == lease).expect("it was tried");
    let high = |place: usize| lost(&costs[place], Check::Nothing).high;
    assert!(high(place) <= 1e-5 && high(place - 1) > 1e-5);
}

#[test]
fn a_table_has_a_cell_for_each_column() {
    for link in ["", "service=redlock", "service=redis&token=incr"] {
        let costs = costs_of(link, "10~1000", seconds(5));
        assert_eq!(head(&params(link)).len(), row(&costs).len());
    }
}

/// The longest pause that is known to do no harm, if A gets its job done at all.
fn harmless(acquisition: &Acquisition) -> Option<Duration> {
    let seen = |setup| Run::new(setup).advance(&mut u64::MAX.clone());
    let undisturbed = seen(acquisition.undisturbed())?;
    let job = undisturbed.job.filter(|_| !undisturbed.believed_too_long)?;
    let mut search = Search::new(acquisition, job);
    while let Some(pause) = search.next() {
        search.take(seen(acquisition.paused(pause, Check::Nothing))?.believed_too_long);
    }
    Some(search.length())
}

fn any_setups() -> impl Strategy<Value = Setup> {
    use lock_simulator::sim::ServiceKind;
    prop_oneof![setups(), custom_setups(ServiceKind::ALL), custom_setups(ServiceKind::ALL)]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, ..ProptestConfig::default() })]

    #[test]
    fn a_pause_that_is_taken_for_harmless_does_no_harm(
        setup in any_setups(),
        drawn in proptest::collection::vec(
            (0.0..1.0_f64, 0.5..1.0_f64, any::<u32>(), 0..10_000_000_u64),
            8,
        ),
    ) {
        let params = setup.params();
        let acquisition = Acquisition::of(params);
        if let Some(harmless) = harmless(&acquisition) {
            for (moment, part, seed, phase) in drawn {
                let phase = Duration::from_micros(phase);
                let acquisition = acquisition.seeded(seed).later(phase);
                let mut steps = u64::MAX;
                let seen = Run::new(acquisition.undisturbed()).advance(&mut steps);
                let job = seen.and_then(|seen| seen.job).unwrap_or_default();
                let scaled = |length: Duration, part: f64| {
                    Duration::from_micros((length.as_micros() as f64 * part) as u64)
                };
                let pause = Pause { after: scaled(job, moment), length: scaled(harmless, part) };
                let outcome = Outcome::of(acquisition.paused(pause, Check::Nothing));
                prop_assert_eq!(outcome.overlap, Duration::ZERO, "{:?} {:?}", pause, params);
                prop_assert_eq!(outcome.lost_updates + outcome.overwritten, 0);
            }
        }
    }

    #[test]
    fn every_study_comes_to_an_end_and_can_be_told_and_drawn(
        setup in any_setups(),
        lengths in (0..10_u32, 0..10_u32),
    ) {
        let median = Duration::from_micros(3_u64.pow(lengths.0) * 7);
        let tail = (median * 3_u64.pow(lengths.1)).min(*limits::FAULT.end());
        let pauses = Pauses::log_normal(median, tail).expect("both are lengths of pauses");
        let question = Question { pauses, ..Question::default() };
        let params = setup.params();
        let leases = grid(params);
        prop_assert!(leases.is_sorted());
        let few: Vec<Duration> = leases.iter().copied().step_by(20).collect();
        let mut study = Study::of_leases(params, &question, &few, &[1]);
        prop_assert!(!study.is_complete() && answer(params, &question, &study).is_none());
        while study.advance(100_000) {}
        let said = answer(params, &question, &study).expect("the study is complete");
        prop_assert!(said.sentences.iter().chain(&said.notes).all(|said| said.ends_with('.')));
        let shown = lines(&study.costs(), Check::Nothing, question.risk.probability(), said.lease);
        prop_assert!(shown.iter().all(|line| (0.0..=100.0).contains(&line.at)));
    }

    #[test]
    fn no_text_makes_reading_samples_or_questions_fail(text in ".{0,200}") {
        let samples = Samples::read(&text);
        samples.complaints();
        if let Some(pauses) = samples.pauses() {
            prop_assert_eq!(Pauses::read(&pauses.print()), Ok(pauses));
        }
        let _ = Question::read(&text);
    }
}
