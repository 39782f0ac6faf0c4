//! Tests that the explanation of a played run tells every fault, in order and with true numbers.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use locksim_analysis::diagnosis::{Cause, rerun_without};
use locksim_analysis::explanation::{
    Episodes, Explanation, HarmlessFault, LockHazard, Note, StepContent, StepKind,
};
use locksim_analysis::{Run, explain};
use locksim_model::activity::Activity;
use locksim_model::causes::{FaultId, ObservedFault};
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::trace::{Span, SpanKind};
use locksim_model::{Duration, EventKind, Fault, RunEndReason, ServiceKind, Time, Trace};
use locksim_test_support::{
    custom_setups, played_setups, query_string, resolve_query, restart_setups, sample, sweep,
};
use locksim_view::diagram::{Scene, Story};
use locksim_view::text::verdict;

use super::causes::phrases_for_fault;
use crate::support::verdict_of;

/// Nine leaders pause in turn, which is more than the steps have room for.
const MANY_EPISODES: &str = "workload=leader&retry-work=on&work=3&storage=fencing&fence-reads=on&scenario=custom\
    &faults=pause:A:1:8,pause:B:11:8,pause:A:21:8,pause:B:31:8,pause:A:41:8,pause:B:51:8,pause:A:61:8\
    ,pause:B:71:8,pause:A:81:8";

fn played_runs(count: usize) -> impl Iterator<Item = Run> {
    let played = sample(played_setups()).take(sweep::input_count(count));
    played
        .map(|params| params.resolve())
        .chain([resolve_query(MANY_EPISODES)])
        .map(|run| Run::of(&run))
}

/// Played runs, and runs with faults of every kind at any moment.
fn faulty_runs() -> impl Iterator<Item = Run> {
    let custom = sample(custom_setups(ServiceKind::ALL)).take(sweep::input_count(2_000));
    let restarts = sample(restart_setups()).take(sweep::input_count(2_000));
    let others = custom.chain(restarts).map(|params| Run::of(&params.resolve()));
    // An earlier episode has already told the step that states a hidden server.
    let hidden = resolve_query(
        "service=redlock&workload=cron&scenario=custom&lease=1.534&renew=work&check=on&abort=on&retry-work=on\
         &work=2.75&every=3.484&schedule=fixed-delay&hold=0.25&interval=2.1&unlock=early&shutdown=release\
         &seed=2781789938&starts=0,1.742&tries=28&release=naive&request-timeout=0.363\
         &faults=stop:B:write~0.035:0.577,crash:B:4.94:7.737,partition:A-redis4:0,partition:A-redis5:0\
         ,jump:redis3:acquired:2.534",
    );
    played_runs(3_000).chain(others).chain([Run::of(&hidden)])
}

fn harmless_faults(explanation: &Explanation) -> &[HarmlessFault] {
    let mut lists = explanation.notes.iter().filter_map(|note| match note {
        Note::HarmlessFaults(faults) => Some(faults.as_slice()),
        _ => None,
    });
    let first = lists.next().unwrap_or_default();
    assert_eq!(lists.next(), None, "one note lists all harmless faults");
    first
}

fn named_faults(content: &StepContent) -> Vec<ObservedFault> {
    match content {
        StepContent::Parts(chain, parts) => (parts.iter())
            .flat_map(|part| match part.kind {
                StepKind::Disruption(_, LockHazard::BareMajority) => chain.hidden_servers.clone(),
                _ => Vec::from_iter(part.fault()),
            })
            .collect(),
        StepContent::Rest(faults) => faults.clone(),
    }
}

#[test]
fn each_fault_is_named_either_in_a_step_or_as_harmless() {
    for run in faulty_runs() {
        let explanation = explain(&run);
        let verdict = verdict(&run, &explanation);
        let context = format!("{}\n{verdict}", query_string(run.params()));
        let has_phrase = |text: &str, fault: Fault| {
            phrases_for_fault(fault.kind).iter().any(|phrase| text.contains(phrase))
        };

        let mut told: Vec<FaultId> = Vec::new();
        for (step, text) in explanation.episodes.numbered_steps().iter().zip(&verdict.steps) {
            for observed in named_faults(&step.content) {
                assert!(has_phrase(&text.text, observed.fault), "{observed:?}\n{context}");
                told.push(observed.id);
            }
        }

        let mut unnamed = run.setup().faults.to_vec();
        let mut cross_out = |fault: Fault| {
            let index = unnamed.iter().position(|other| *other == fault);
            unnamed.remove(index.unwrap_or_else(|| panic!("{fault:?} twice in {context}")));
        };
        for harmless in harmless_faults(&explanation) {
            match *harmless {
                HarmlessFault::Survived(observed, _) | HarmlessFault::Shifts(observed, ..) => {
                    assert!(!told.contains(&observed.id), "{observed:?}\n{context}");
                    assert!(has_phrase(&verdict.notes.concat(), observed.fault), "{context}");
                    told.push(observed.id);
                }
                HarmlessFault::Inactive(fault, _) => cross_out(fault),
            }
        }
        for observed in run.trace.causes.faults.iter().filter(|fault| told.contains(&fault.id)) {
            cross_out(observed.fault);
        }
        assert_eq!(unnamed, [], "{context}");
    }
}

/// Returns the faults that the trace records as ending a lock, or as holding up a write that is lost,
/// late or rejected.
fn faults_with_consequences(run: &Run) -> Vec<FaultId> {
    let causes = &run.trace.causes;
    let mut faults = Vec::new();
    for tenure in &run.tenures {
        let Some(end) = tenure.end else { continue };
        if tenure.end_reason == Some(LockEndReason::Released) {
            continue;
        }
        faults.extend(end.fault.map(|fault| fault.id()));
        let Some(period) = end.period else { continue };
        if end.fault.is_some() || tenure.end_reason != Some(LockEndReason::Expired) {
            continue;
        }

        faults.extend(period.restarted_by);
        let holder = run
            .attempts()
            .filter(|attempt| attempt.tenure.is_some_and(|index| run.tenures[index] == *tenure));
        let Some(holder) =
            holder.max_by_key(|attempt| (attempt.generation, Reverse(attempt.number)))
        else {
            continue;
        };
        for topic in [MessageTopic::Renewal, MessageTopic::Release] {
            let streaks = run.failed_messages(holder, topic).filter(|streak| {
                (period.lease.from..tenure.span.to).contains(&streak.last)
                    && streak.header.route.server().is_none()
            });
            faults.extend(streaks.map(|streak| streak.fault));
        }
        if tenure.span.to < holder.hold_ended_at || holder.crashed_at == Some(holder.hold_ended_at)
        {
            let stop = causes.activity_before(holder.id, tenure.span.to.min(period.until));
            // A client that has sent its only write has nothing left to do.
            let is_done = |at| {
                !run.workload().is_leader() && holder.write_sent_at.is_some_and(|sent| sent <= at)
            };
            let stop = stop.filter(|own| {
                own.span.from <= holder.hold_ended_at
                    && !(own.activity == Activity::Paused && is_done(own.span.from))
            });
            faults.extend(stop.and_then(|own| own.fault));
        }
    }

    let late = run.accepted_writes.iter().filter(|write| write.is_late).map(|write| write.sent);
    let rejected = run.rejected_writes.iter().filter(|write| write.is_late).map(|write| write.sent);
    faults.extend(late.chain(rejected).filter_map(|write| write.fault));
    faults
}

#[test]
fn no_harmless_fault_ends_a_lock_or_makes_a_write_late() {
    let mut hits = 0;
    for run in faulty_runs() {
        let explanation = explain(&run);
        let consequential = faults_with_consequences(&run);
        for fault in harmless_faults(&explanation) {
            if let HarmlessFault::Survived(observed, _) | HarmlessFault::Shifts(observed, ..) =
                fault
            {
                let query = query_string(run.params());
                let verdict = verdict(&run, &explanation);
                assert!(!consequential.contains(&observed.id), "{observed:?}\n{query}\n{verdict}");
                hits += usize::from(!consequential.is_empty());
            }
        }
    }
    assert!(hits > sweep::min_hits(1_000), "only {hits} harmless faults are beside harmful ones");
}

#[test]
fn steps_are_in_order_of_time_and_only_the_worst_episode_has_several() {
    let mut hits = 0;
    for run in faulty_runs() {
        let Explanation { episodes, .. } = explain(&run);
        let steps = episodes.numbered_steps();
        let query = query_string(run.params());
        assert!(steps.len() <= Episodes::MAX_STEPS, "{query}");
        assert!(steps.is_sorted_by_key(|step| run.trace.events[step.event].at), "{query}");

        for (index, episode) in episodes.iter().enumerate() {
            let own = steps.iter().filter_map(|step| match &step.content {
                StepContent::Parts(chain, parts) if std::ptr::eq(*chain, episode) => Some(parts),
                _ => None,
            });
            assert!(own.clone().count() <= if index == 0 { 4 } else { 1 }, "{query}");
            assert!(own.flatten().is_sorted_by_key(|part| part.event), "{query}");
        }
        hits += usize::from(!episodes.others.is_empty());
    }
    assert!(hits > sweep::min_hits(500), "only {hits} runs have several episodes");
}

#[test]
fn last_of_eight_steps_sums_up_the_rest() {
    let verdict = verdict_of(&Run::of(&resolve_query(MANY_EPISODES)));
    assert_eq!(verdict.steps.len(), 8, "{verdict}");
    assert!(verdict.title.starts_with("No leader 9 times, for "), "{verdict}");
    assert!(verdict.steps[7].text.starts_with("More attempts go wrong"), "{verdict}");
}

/// A state of the clients that a headline measures.
#[derive(Clone, Copy, PartialEq)]
enum Workers {
    Several,
    NoLeader,
    NoProgress,
}

/// Returns the intervals in which the clients are in `state`, from the first acquisition on.
fn intervals_with_workers(run: &Run, state: Workers) -> Vec<(Time, Time)> {
    let spans = run.trace.spans();
    let workers = |at: Time| {
        let has = |client, kind, at: Time| {
            let mut own = spans.iter().filter(|span| (span.client, span.kind) == (client, kind));
            own.any(|span| (span.from..span.to).contains(&at))
        };
        let is_working = |belief: &&Span| {
            let client = belief.client;
            let mut pauses = spans.iter().filter(|span| {
                (span.client, span.kind) == (client, SpanKind::Pause)
                    && (belief.from..=at).contains(&span.to)
            });
            let is_deposed = pauses.next_back().is_some_and(|last| {
                let renewals = &run.attempt_at(client, last.to).renewals;
                let has_lapsed =
                    run.local_deadline(client, last.to).is_some_and(|end| end <= last.to)
                        && renewals.iter().all(|at| *at < last.to);
                has_lapsed || !has(client, SpanKind::Ownership, last.to)
            });
            let mut activities = run.trace.causes.activities[client.index()].iter();
            let awaits_write = activities.any(|own| {
                own.activity == Activity::Writing && own.fault.is_some() && own.span.contains(at)
            });
            (belief.from..belief.to).contains(&at)
                && !has(client, SpanKind::Pause, at)
                && match state {
                    Workers::Several => true,
                    Workers::NoLeader => !is_deposed,
                    Workers::NoProgress => !is_deposed && !awaits_write,
                }
        };
        spans.iter().filter(|span| span.kind == SpanKind::Belief).filter(is_working).count()
    };
    let matches = |count| if state == Workers::Several { count > 1 } else { count == 0 };
    let mut times: Vec<Time> = spans.iter().flat_map(|span| [span.from, span.to]).collect();
    times.extend(run.trace.causes.activities.iter().flatten().map(|own| own.span.from));
    times.sort();
    times.dedup();
    let first = run.attempts().filter_map(|attempt| attempt.acquired_at).min();
    times.retain(|at| Some(*at) >= first);

    // An election ends a gap, even if the new leader stops at once.
    let is_election = |at| run.attempts().any(|attempt| attempt.acquired_at == Some(at));
    let mut intervals: Vec<(Time, Time)> = Vec::new();
    for pair in times.windows(2).filter(|pair| matches(workers(pair[0]))) {
        match intervals.last_mut() {
            Some(last)
                if last.1 == pair[0] && (state != Workers::NoLeader || !is_election(pair[0])) =>
            {
                last.1 = pair[1]
            }
            _ => intervals.push((pair[0], pair[1])),
        }
    }
    intervals
}

/// Returns the count that a headline spells out, if any.
fn stated_count(title: &str) -> Option<usize> {
    let words = ["two", "three", "four", "five", "six", "seven"];
    let tokens: Vec<String> = title.split([' ', ',', '.']).map(str::to_lowercase).collect();
    tokens.iter().enumerate().find_map(|(index, token)| match token.as_str() {
        "twice" => Some(2),
        word if let Some(position) = words.iter().position(|own| *own == word) => {
            Some(position + 2)
        }
        number if matches!(tokens.get(index + 1)?.as_str(), "times" | "emails") => {
            number.parse().ok()
        }
        _ => None,
    })
}

/// Returns the duration that a headline states, in seconds, and the precision of its last unit.
fn stated_seconds(title: &str) -> Option<(f64, f64)> {
    let tokens: Vec<&str> = title.split([' ', '\u{a0}', ',']).collect();
    let parts = tokens.windows(2).filter_map(|pair| {
        let (unit, precision) = match pair[1].trim_end_matches('.') {
            "ms" => (0.001, 0.001),
            "s" => (1.0, 0.051),
            "min" => (60.0, 0.51),
            "h" => (3_600.0, 30.1),
            _ => return None,
        };
        Some((pair[0].parse::<f64>().ok()? * unit, precision))
    });
    parts.reduce(|(sum, coarsest), (part, precision)| (sum + part, f64::max(coarsest, precision)))
}

/// Returns the count and the duration that the events give for a headline with this `title`.
fn measured(run: &Run, title: &str) -> (usize, Option<Duration>) {
    let total = |intervals: Vec<(Time, Time)>| {
        let sum = intervals.iter().fold(Duration::ZERO, |sum, (from, to)| sum + to.since(*from));
        (intervals.len(), Some(sum))
    };
    let emails = || run.accepted_writes.iter();
    let deliveries = || {
        let count = |job| emails().filter(|email| email.write.period == Some(job)).count();
        run.jobs.iter().map(move |job| count(job.period))
    };
    let elections = || run.attempts().filter_map(|attempt| attempt.acquired_at);

    if title.starts_with("No leader") {
        let mut gaps = intervals_with_workers(run, Workers::NoLeader);
        gaps.retain(|(from, to)| elections().any(|at| *from < at && at <= *to));
        total(gaps)
    } else if title.starts_with("No progress") {
        total(intervals_with_workers(run, Workers::NoProgress))
    } else if title.contains(" overlap ") {
        total(intervals_with_workers(run, Workers::Several))
    } else if title.starts_with("The email is sent") {
        (deliveries().max().unwrap_or(0), None)
    } else if title.contains("more than once") {
        (deliveries().filter(|count| *count > 1).count(), None)
    } else if title.contains("arrive without the lock") {
        (emails().filter(|email| !email.has_lock).count(), None)
    } else if title.starts_with("No other job starts") {
        let starts: Vec<Time> = run.tenures.iter().map(|tenure| tenure.span.from).collect();
        let gaps = starts.iter().zip(starts.iter().skip(1).chain([&run.trace.end]));
        (1, gaps.map(|(from, to)| to.since(*from)).max())
    } else if title.starts_with("Writes from") {
        (run.lost_writes(Time::NEVER).len(), None)
    } else {
        let arrivals = emails().map(|email| email.at);
        let times: Vec<Time> =
            [Time::ZERO].into_iter().chain(arrivals).chain([run.trace.end]).collect();
        let gap = times.windows(2).map(|pair| pair[1].since(pair[0])).max();
        let count = if title.contains(" emails ") { run.trace.outcome.missed as usize } else { 1 };
        (count, gap)
    }
}

#[test]
fn each_number_in_a_headline_agrees_with_the_events() {
    let mut repeats = 0;
    for run in played_runs(4_000).filter(|run| run.has_several_faults()) {
        let verdict = verdict_of(&run);
        let title = &verdict.title;
        let count = stated_count(title);
        let seconds = stated_seconds(title);
        if count.is_none() && seconds.is_none() {
            continue;
        }

        let (true_count, true_duration) = measured(&run, title);
        let context =
            format!("{true_count}, {true_duration:?}\n{}\n{verdict}", query_string(run.params()));
        assert_eq!(count.unwrap_or(1), true_count, "{context}");
        if let Some((seconds, precision)) = seconds {
            let true_seconds = true_duration.expect(&context).as_micros() as f64 / 1e6;
            assert!((seconds - true_seconds).abs() <= precision, "{context}");
        }
        repeats += usize::from(true_count > 1);
    }
    assert!(repeats > sweep::min_hits(200), "only {repeats} headlines count repeats");
}

#[test]
fn run_without_a_harmless_fault_has_the_same_outcome() {
    let mut hits = 0;
    for run in played_runs(2_000) {
        let explanation = explain(&run);
        let title = verdict(&run, &explanation).title;
        for fault in harmless_faults(&explanation) {
            let HarmlessFault::Survived(observed, _) = fault else { continue };
            let sharing = run.trace.causes.faults.iter().filter(|other| other.id == observed.id);
            let causes = Vec::from_iter(sharing.map(|other| Cause::Fault(other.fault)));
            let setup = rerun_without(&run.resolved, &run.trace, &causes);
            let rerun = Run::from_trace(&run.resolved, Trace::of(&setup));
            if [&run, &rerun].iter().any(|run| run.trace.outcome.ending == RunEndReason::Truncated)
            {
                continue;
            }

            let context = format!("{:?} in {}", observed.fault, query_string(run.params()));
            let [with, without] = [&run, &rerun].map(|run| {
                let writers = run.accepted_writes.iter().map(|accepted| accepted.write.client);
                let updates = if run.is_recurring() { BTreeSet::new() } else { writers.collect() };
                let class = run.trace.outcome.class();
                (class.is_violation().then_some(class), run.trace.outcome.missed, updates)
            });
            assert_eq!(with, without, "{context}");
            if title.starts_with("No leader") && stated_seconds(&title).is_some() {
                let [with, without] = [&run, &rerun].map(|run| measured(run, &title).1);
                let difference = with.max(without).zip(with.min(without));
                let difference = difference.map(|(long, short)| long.saturating_sub(short));
                assert!(difference < Some(Duration::from_millis(500)), "{context}");
                hits += 1;
            }
        }
    }
    assert!(hits > sweep::min_hits(200), "only {hits} harmless faults are beside a downtime");
}

#[test]
fn playback_has_a_caption_for_the_start_of_each_episode() {
    let merged = Run::of(&resolve_query(
        "service=chubby&workload=leader&scenario=custom&retry-work=on&work=3\
         &faults=partition:A-service:1.7:15,partition:A-service:3.3:10",
    ));
    for run in played_runs(1_500).chain([merged]) {
        let explanation = explain(&run);
        let verdict = verdict(&run, &explanation);
        let story = Story::new(&run, &verdict.steps);
        for fault in explanation.episodes.iter().flat_map(|episode| episode.faults()) {
            // The caption of a delayed write comes with its arrival.
            let is_write =
                matches!(run.trace.events[fault.event].kind, EventKind::WriteSent { .. });
            let has_caption = story.keyframes.iter().any(|keyframe| {
                keyframe.at == fault.span.from || (is_write && keyframe.at == fault.span.to)
            });
            assert!(has_caption, "{fault:?}\n{}\n{verdict}", query_string(run.params()));
        }
    }
}

#[test]
fn every_step_has_a_marker_of_its_own_on_the_narrowest_phone() {
    for run in played_runs(500) {
        let scene = Scene::new(run.resolved);
        let query = query_string(run.params());
        // A window of 320 px leaves this much for the diagram.
        let diagram = scene.marked_diagram(&[], 288.0);
        assert_eq!(diagram.markers.len(), scene.verdict.steps.len(), "{query}");
        for (index, marker) in diagram.markers.iter().enumerate() {
            let area = marker.area;
            assert!(0.0 <= area.left && area.right <= 288.0, "{query}: {marker:?}");
            assert!(0.0 <= area.top && area.bottom <= diagram.height, "{query}: {marker:?}");
            let earlier = &diagram.markers[..index];
            assert!(
                earlier.iter().all(|other| !other.area.intersects(area)),
                "{query}: {marker:?}"
            );
        }
    }
}
