//! Tests that each setting in the summary is the one with which the run is simulated.

use locksim_model::protocol::{
    Protocol, ReconnectBackoff, ReleaseMode, RenewMode, RenewalRetry, RequestTimeout, Transport,
};
use locksim_model::{
    AbortPolicy, Backoff, ClientSetup, Duration, JobTrigger, RenewalPolicy, Service, Setup,
    StorageCheck, Workload,
};
use locksim_params::{PauseMeaning, changed_options, schema::name};
use locksim_test_support::{A, B, any_setups, sample, sweep};
use locksim_view::text::settings::describe_setting;
use locksim_view::text::{describe_non_defaults, format_exact, format_instant};

/// Returns whether `sentence`, which is about the URL parameter `key`, is true of `setup`.
#[expect(clippy::too_many_lines, reason = "one short arm for each key")]
fn is_true(key: &str, sentence: &str, setup: &Setup) -> bool {
    let says = |text: &str| sentence.contains(text);
    let states = |value: Option<Duration>| {
        value.is_some_and(|value| sentence.contains(&format!(" {}", format_exact(value))))
    };
    let states_millis = |value: Duration| says(&format!(" {} ms", value.as_micros() as f64 / 1e3));
    let mut clients = setup.clients.iter().skip(usize::from(says("Other clients")));
    let mut all = |holds: &dyn Fn(&ClientSetup) -> bool| clients.all(holds);
    let profile = setup.profile();
    let connection = setup.client_connection();
    let keys = if let Protocol::Keys(rules) = profile.protocol { Some(rules) } else { None };
    match (key, setup.service) {
        (name::WORK, _) => all(&|client| states(Some(client.work))),
        (name::RENEW, _) => all(&|client| match client.renewal {
            RenewalPolicy::Never => says("do not renew"),
            RenewalPolicy::UntilWrite => says("until they write"),
            RenewalPolicy::Always => sentence == "Holders renew their lease",
        }),
        (name::CHECK, _) => all(&|client| client.checks_lease),
        (name::ABORT, _) => all(&|client| client.abort == AbortPolicy::OnLocalExpiry),
        (name::STARTS, _) => (setup.client_ids())
            .all(|id| says(&format!("{id} at {}", format_instant(setup.clients[id].start)))),
        (name::RETRY_WORK, _) => matches!(
            setup.workload,
            Workload::Update { retries: true, .. } | Workload::Leader { retries: true }
        ),
        (name::SCHEDULE, _) => {
            says("fixed rate") == (setup.workload.trigger() == Some(JobTrigger::FixedRate))
        }
        (name::HOLD, _) => states(Some(setup.workload.min_hold())),
        (name::INTERVAL, _) => states(setup.interval),
        (name::DEADLINE, _) => states(setup.deadline),
        (name::RENEW_THRESHOLD, _) => states(setup.client_rules.keys().renewal_threshold),
        (name::WATCH_RETRY, _) => states(setup.client_connection().watch_retry),
        (name::REQUEST_TIMEOUT, _) => match connection.request_timeout {
            RequestTimeout::HalfDeadline => says("half of"),
            // A half of no deadline is the least timeout, and Redisson's applies to its caller.
            RequestTimeout::After(_) if connection.acquire_timeout.is_some() => {
                states(connection.acquire_timeout) || says("never") || says("half of")
            }
            RequestTimeout::NONE => says("never"),
            RequestTimeout::After(timeout) => states(Some(timeout)),
        },
        (name::SILENCE_TIMEOUT, _) => match connection.silence_timeout {
            None => says("never") == (connection.transport == Transport::LongLived),
            Some(timeout) => states(Some(timeout)) || (timeout.is_zero() && says("at once")),
        },
        (name::RECONNECT, _) => match connection.reconnect {
            ReconnectBackoff::Exponential(backoff) => states(Some(backoff.longest)),
            ReconnectBackoff::Uniform(backoff) => {
                states(Some(backoff.longest()))
                    || connection.transport == Transport::ReplacedOnTimeout
            }
        },
        // Patroni's retries divide its deadline instead.
        (name::REQUEST_RETRIES, Service::Etcd(_)) => {
            connection.transport == Transport::ReplacedOnTimeout
        }
        (name::REQUEST_RETRIES, _) => says("do not") == (connection.resends.after_error == 0),
        (name::RENEW_RETRY, _) => match connection.renewal_retry {
            RenewalRetry::Never => says("never"),
            RenewalRetry::AfterInterval | RenewalRetry::NextInterval(_) => says("one interval"),
            _ => says("at once"),
        },
        (name::UNLOCK, _) => setup.workload.releases_early(),
        (name::SHUTDOWN, _) => says("do not") != setup.releases_at_shutdown,
        (name::CLIENTS, _) => says(&format!(" {} ", setup.clients.count())),
        (name::LATENCY, _) => states_millis(setup.latency),
        (name::JITTER, _) => states_millis(setup.jitter),
        (name::SEED, _) => says(&setup.seed.to_string()),
        (name::TICK, Service::ZooKeeper(service)) => states(Some(service.tick)),
        (name::MAX_SESSION, Service::ZooKeeper(service)) => states(service.max_session),
        (name::NODE_CHECK, _) => profile.node_timeout().is_none(),
        (name::USING, _) => {
            setup.client_rules.keys().renewal_threshold.is_none() == says("extend()")
        }
        (name::LOCK_DELAY, _) => states(Some(profile.lock_delay())),
        (name::DB_TIME, _) => !profile.uses_client_clocks(),
        // A transaction keeps its connection, so the model leaves its pool out.
        (name::POOL, _) => profile.is_pooled() || setup.check == StorageCheck::Transaction,
        (name::KEEPALIVE, _) => states(Some(profile.keepalive())),
        (name::WORST_BACKOFF, _) => setup.backoff == Backoff::Longest,
        (name::NODES, _) => says(&format!(" {} ", setup.servers())) || setup.servers() == 1,
        (name::RETRY, _) => keys.is_some_and(|rules| states_millis(rules.polling.retry_delay)),
        (name::TRIES, _) => match profile.max_attempts() {
            Some(1) => says("only once"),
            attempts => attempts.is_some_and(|attempts| says(&format!(" {attempts} "))),
        },
        (name::MAX_WAIT, _) => states(profile.max_wait()),
        (name::ONCE, _) => profile.is_once_per_period(),
        (name::TOKEN, _) => profile.has_tokens,
        (name::RELEASE, Service::Kubernetes(service)) => service.release == ReleaseMode::Naive,
        (name::RELEASE, _) => keys.is_some_and(|rules| rules.release == ReleaseMode::Naive),
        (name::EXTEND, _) => {
            keys.is_some_and(|rules| says("regardless") == (rules.renew_mode == RenewMode::Blind))
        }
        (name::RECHECK, Service::Etcd(service)) => !service.recheck,
        (name::CLOCK, _) => setup.slew.is_some(),
        (name::SLEW, _) => setup.slew.is_some_and(|rate| says(&rate.get().to_string())),
        (name::LAG, _) => keys.and_then(|rules| rules.replication_lag).is_some_and(states_millis),
        (name::SEQUENCER, _) => {
            matches!(setup.check, StorageCheck::Fencing { validates_with_service: true, .. })
        }
        (name::RESTART, _) => !setup.restart_delay.is_zero(),
        // These select code, and have no field of their own.
        (name::LIBRARY | name::MANAGER, _) => true,
        _ => panic!("no check for {key}: {sentence}"),
    }
}

/// Returns the duration that the setup has for what `pause` measures.
fn simulated_pause(meaning: PauseMeaning, setup: &Setup) -> Duration {
    match meaning {
        PauseMeaning::Work => setup.clients[A].work,
        PauseMeaning::Skew => setup.clients[B].start.since(setup.clients[A].start),
        PauseMeaning::Pause
        | PauseMeaning::Delay
        | PauseMeaning::Partition
        | PauseMeaning::Outage => setup.faults[0].duration(),
    }
}

#[test]
fn each_setting_in_the_summary_is_the_one_that_the_setup_has() {
    let mut hits = 0;
    for run in sample(any_setups()).take(sweep::input_count(20_000)).map(|params| params.resolve())
    {
        let (options, setup) = (describe_non_defaults(&run).replace('\u{a0}', " "), run.setup());
        let used = run.edit(|params| *params = params.adjusted());
        for key in changed_options(&used) {
            let sentence = describe_setting(key, &used).replace('\u{a0}', " ");
            if options.contains(&format!(" {sentence}.")) {
                assert!(is_true(key.name, &sentence, setup), "{:?}: {sentence}", run.params());
                hits += 1;
            }
        }
        if let Some(duration) = run.params().pause_meaning().map(|it| simulated_pause(it, setup))
            && duration != run.params().pause
        {
            // Another setting has a minimum for it, which the summary has to state.
            let states_minimum = options.contains("stays down for one lease")
                || options.contains(&format!("works for at least {}", format_exact(duration)));
            assert!(states_minimum && duration > run.params().pause, "{:?}", run.params());
        }
    }
    assert!(hits > sweep::min_hits(40_000), "{hits}");
}
