//! Tests what a verdict says about polls, retries and renewals against the events of its run.

use std::collections::BTreeSet;

use locksim_analysis::explanation::{Chain, Episodes, Explanation, Step, StepKind};
use locksim_analysis::run::ClientAttempt;
use locksim_analysis::{Run, explain};
use locksim_model::causes::FailedMessages;
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::fact::MessageFate;
use locksim_model::protocol::{CleanupPolicy, Transport};
use locksim_model::{ClientId, Duration, Event, EventKind, FaultKind, Route, Time};
use locksim_params::library::{LibraryId, Renewer};
use locksim_params::{Keyword, Scenario};
use locksim_test_support::{any_setups, query_string, resolve_query, sample, sweep};
use locksim_view::text::{log_text, verdict};

/// The client that a step is about, and the time of that step.
struct Subject<'a> {
    run: &'a Run,
    client: ClientId,
    at: Time,
    /// The attempt of the holder that the steps follow.
    holder: Option<&'a ClientAttempt>,
}

/// Phrases, and what must be true of the subject of a step that has one of them.
struct Claim(&'static [&'static str], fn(&Subject) -> bool);

const CLAIMS: [Claim; 8] = [
    Claim(&["polls only", "poll only"], |step| {
        step.last_sleep().is_none_or(|sleep| sleep <= step.longest_poll())
    }),
    Claim(&["lease would have expired"], |step| step.last_sleep() > Some(step.longest_poll())),
    Claim(&["own code retries", "own code keeps trying"], |step| step.last_sleep().is_some()),
    Claim(&["does not retry its", "only release"], |step| step.release_count() <= 1),
    Claim(&["despite retries", "release too late"], |step| step.release_count() > 1),
    Claim(
        &["own code renews", "library renews", "Provider renews", "then renews", "also renews"],
        |step| step.renewals().next().is_some(),
    ),
    Claim(&["keeps renewing", "from renewing"], |step| {
        step.renewals().next().is_some()
            || step.run.trace.end < step.at + step.run.setup().renewal_interval()
    }),
    Claim(&["renewal from", "not renew in time", "never retries a failed"], |step| {
        let is_recent =
            |at: Time| at <= step.at && step.at < at + step.run.setup().granted_lease() / 2;
        // A reply that a pause has held up may renew the lease only until a time that has passed.
        let is_in_time =
            |event: &Event| matches!(event.kind, EventKind::Renewed { until } if event.at < until);
        !step.events().any(|event| is_in_time(event) && is_recent(event.at))
    }),
];

impl Subject<'_> {
    fn events(&self) -> impl DoubleEndedIterator<Item = &Event> {
        self.run.trace.events.iter().filter(|event| event.client() == Some(self.client))
    }

    fn renewals(&self) -> impl Iterator<Item = Time> {
        self.events()
            .filter(|event| matches!(event.kind, EventKind::Renewed { .. }))
            .map(|event| event.at)
    }

    /// Returns the time between the client's last failed request for the lock and its next one,
    /// without a cleanup that times out as that request did.
    fn last_sleep(&self) -> Option<Duration> {
        let setup = self.run.setup();
        let mut events = self.events().rev().filter(|event| event.at <= self.at);
        let (at, replies, retry_in) = events.find_map(|event| match event.kind {
            EventKind::AcquireFailed { replies, retry_in, .. } => {
                Some((event.at, replies, retry_in))
            }
            _ => None,
        })?;
        let is_blocked = setup.client_rules.keys().cleanup == CleanupPolicy::Blocking
            && replies < setup.servers();
        let request = events.find(|event| is_blocked && event.kind == EventKind::LockRequested);
        Some(request.map_or(retry_in, |request| retry_in.saturating_sub(at.since(request.at))))
    }

    /// Returns the longest sleep that the verdict states, which leaves out a library's drift.
    fn longest_poll(&self) -> Duration {
        let setup = self.run.setup();
        *setup.polling_range().end() + setup.client_rules.keys().polling_drift
    }

    /// Returns whether `streak` hangs on a real connection, which delivers it after the outage.
    fn is_held_by_outage(&self, streak: &FailedMessages) -> bool {
        streak.fate == MessageFate::Unanswered
            && self.run.trace.causes[streak.fault].fault.kind == FaultKind::Outage
            && self.run.setup().client_connection().transport != Transport::Ideal
    }

    /// Returns a lower bound on the number of releases that the holder sends.
    fn release_count(&self) -> usize {
        let Some(holder) = self.holder else { return 0 };
        let (mut failures, mut arrives_late, mut delay_end) = (BTreeSet::new(), false, None);
        for streak in self.run.failed_messages(holder, MessageTopic::Release) {
            let is_delayed = streak.fate == MessageFate::Delayed || self.is_held_by_outage(streak);
            arrives_late |= is_delayed || streak.fate == MessageFate::Retransmitted;
            // TCP retransmits the same message, which is no retry.
            if matches!(streak.header.route, Route::ToService(_))
                && streak.fate != MessageFate::Retransmitted
            {
                if is_delayed {
                    delay_end.get_or_insert(self.run.trace.causes[streak.fault].span.to);
                }
                failures.extend(
                    [streak.first].into_iter().chain(streak.is_repeated.then_some(streak.last)),
                );
            }
        }
        // A client also sends a release after a request for the lock that got no reply.
        let is_after_work = |at| Some(at) >= holder.released_at;
        failures.retain(|at| is_after_work(*at));
        // One release can be lost in a partition as it leaves, and at other servers as it arrives.
        let departures = failures.clone();
        let latency = self.run.params().latency;
        failures.retain(|at| !departures.iter().any(|sent| sent < at && *sent + latency == *at));
        // What fails after a delay may be the delayed release, which finds its server down.
        let is_later = |at: &&Time| delay_end.is_some_and(|end| end < **at);
        let later = failures.iter().filter(is_later).count();
        let is_arrival = |event: &&Event| {
            let deletion = LockEndReason::Deleted { by: holder.id };
            (event.kind == EventKind::NothingToRelease { client: holder.id }
                || matches!(event.kind, EventKind::LockEnded { reason, .. } if reason == deletion))
                && self.run.attempt_at(holder.id, event.at) == holder
                && is_after_work(event.at)
        };
        let arrivals = self.run.trace.events.iter().filter(is_arrival).count();
        let earlier = failures.len() - later;
        if arrives_late { earlier.max(later).max(arrivals) } else { earlier + arrivals }
    }
}

/// Runs with claims that few random ones have.
const RARE: [&str; 16] = [
    "service=redlock&scenario=custom&lease=3.25&pause=1&hold=2.3&client-a=works&faults=partition:A-redis1:work~0.3,drop:service:work~1.25:10.75",
    "service=kubernetes&scenario=delay&renew=on&latency=3092",
    "library=redsync&request-timeout=0.5&request-retries=0&renew-retry=prompt&nodes=5&workload=leader&scenario=custom&retry=20000&faults=stop:A:3,crash:redis5:0",
    "lease=1.079504&pause=1.75&check=on&abort=on&work=1.75&latency=179.882&jitter=95&worst-backoff=on",
    "service=shedlock&scenario=custom&lease=70&renew=work&work=300&faults=split:A:acquired~1.75,split:A:acquired~0.15:12,lose:A-service:work~2&lag=0",
    "service=redlock&scenario=custom&faults=delay:A-service:read:13.75,crash:redis5:read~0.05,delay:service-A:read~0.1:8.5",
    "service=redlock&scenario=custom&renew=on&abort=on&work=1.331&clients=5&latency=181&seed=1554917918\
     &faults=pause:E:work~1.9:11,delay:D-service:work~0.5:16,crash:redis1:work~2,delay:D-service:2.5:2.716",
    "service=redis&scenario=custom&faults=lose:A-service:0,split:A:work~0.4:7.5&starts=0,1.2",
    "service=redlock&scenario=custom&faults=crash:redis1:0.3,delay:A-service:unlock:16",
    "service=redis&scenario=partition&lease=3.25&pause=2.493808&renew=on&work=1.75&hold=3&jitter=174&retry=319.628&release=naive",
    "library=redisson&workload=leader&scenario=custom&lease=6&work=2.647697&faults=split:A:write:5",
    "service=redlock&scenario=custom&lease=3.5&renew=off&jitter=213&faults=refuse:service:unlock:12",
    "service=redis&scenario=partition&lease=30&pause=29.6",
    "library=shedlock&renew=on&lease=30&work=50&scenario=custom&faults=refuse:service:14:3",
    "library=curator&scenario=custom&lease=7&abort=off&work=10.39&clients=3&latency=5&faults=outage:service:5.167:12.91&starts=2.77,0.3,2.41",
    "library=shedlock&scenario=custom&lease=6&every=60&faults=outage:service:work~0.15:13.592",
];

fn runs() -> impl Iterator<Item = Run> {
    let libraries = LibraryId::KEYWORDS.iter().flat_map(|library| {
        let query =
            move |scenario| resolve_query(&format!("library={library}&scenario={scenario}"));
        Scenario::KEYWORDS.iter().map(query)
    });
    let random =
        sample(any_setups()).take(sweep::input_count(5_000)).map(|params| params.resolve());
    libraries.chain(RARE.map(resolve_query)).chain(random).map(|run| Run::of(&run))
}

/// Returns the text of one part of an explanation, which may share its numbered step with others.
fn text_of(run: &Run, explanation: &Explanation, part: &Step) -> String {
    let worst = Chain { steps: vec![part.clone()], ..Chain::default() };
    let episodes = Episodes { worst, others: Vec::new() };
    verdict(run, &Explanation { episodes, ..explanation.clone() }).steps.remove(0).text
}

#[test]
fn events_show_each_poll_retry_and_renewal_that_a_step_claims() {
    let (mut hits, mut failures) = ([0; CLAIMS.len()], String::new());
    for run in runs() {
        let explanation = explain(&run);
        let verdict = verdict(&run, &explanation);
        let holder_of = |tenure: Option<usize>| {
            run.attempts().find(|attempt| tenure.is_some() && attempt.tenure == tenure)
        };
        // A note on downtime is about the client that ends it.
        let waiter = run
            .longest_idle_interval()
            .and_then(|idle| run.attempts().find(|next| next.acquired_at == Some(idle.to)));
        let notes = waiter
            .into_iter()
            .flat_map(|waiter| verdict.notes.iter().map(move |note| (waiter, note)));
        let holder = holder_of(explanation.episodes.worst.tenure);
        let mut sentences: Vec<(Subject, String)> = notes
            .filter(|(_, note)| note.contains("waiter"))
            .filter_map(|(waiter, note)| {
                let subject =
                    Subject { run: &run, client: waiter.id, at: waiter.acquired_at?, holder };
                Some((subject, note.clone()))
            })
            .collect();
        for (episode, step) in (explanation.episodes.iter())
            .flat_map(|episode| episode.steps.iter().map(move |step| (episode, step)))
        {
            let client = match step.kind {
                StepKind::Fault(_) | StepKind::Complication(..) | StepKind::JobMissed(_) => {
                    continue;
                }
                StepKind::Disruption(client, _)
                | StepKind::LockEnd(client, _)
                | StepKind::LockKept(client, _)
                | StepKind::LockStuck(client, _)
                | StepKind::Restart(client, _)
                | StepKind::Rival(client, _)
                | StepKind::Ending(client, _) => client,
            };
            let at = run.trace.events[step.event].at;
            let subject = Subject { run: &run, client, at, holder: holder_of(episode.tenure) };
            sentences.push((subject, text_of(&run, &explanation, step)));
        }
        for (subject, text) in sentences {
            for (Claim(phrases, holds), hits) in CLAIMS.iter().zip(&mut hits) {
                let Some(phrase) = phrases.iter().find(|phrase| text.contains(**phrase)) else {
                    continue;
                };
                *hits += 1;
                if !holds(&subject) {
                    failures += &format!("“{phrase}” in {}\n{verdict}", query_string(run.params()));
                }
            }
        }
    }
    assert!(failures.is_empty(), "{failures}");
    assert!(hits.iter().all(|hits| *hits > 0), "{hits:?}");
}

#[test]
fn library_that_leaves_renewal_to_the_application_is_never_said_to_renew() {
    for run in runs().filter(|run| run.params().renewer() == Renewer::Application) {
        let text = verdict(&run, &explain(&run)).to_string() + &log_text(&run);
        let renews = |sentence: &&str| {
            sentence
                .split_once(" library ")
                .is_some_and(|(_, rest)| rest.contains("renew") && !rest.contains("would"))
        };
        assert_eq!(
            text.split(". ").flat_map(str::lines).find(renews),
            None,
            "{}",
            query_string(run.params())
        );
    }
}
