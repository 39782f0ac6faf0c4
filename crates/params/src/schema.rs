//! The definition of every URL parameter: its name, its allowed values and its meaning.

pub(super) mod controls;
mod conversions;
pub(super) mod value;

use std::ops::RangeInclusive;

use conversions::{
    HALF_DEADLINE, NO_EXPIRY, NO_TIMEOUT, UNLIMITED, duration_or_auto, fact_value,
    from_keyword_value, request_timeout_value, retries_value, server_count_value, timeout_value,
    to_fact, to_keyword_value, to_request_timeout, to_retries, to_timeout, u8_to_value,
    value_to_u8,
};
use locksim_model::fault::Ppm;
use locksim_model::protocol::{ReleaseMode, RenewMode};
use locksim_model::service::LeaseClock;
use locksim_model::{
    Duration, JobTrigger, OutageMode, ReleaseTiming, ServiceKind, StorageCheckKind, WorkloadKind,
};
use value::{AUTO, Value, ValueKind};

use super::choices::{
    ClientABehavior, ClockAdjustment, PoolMode, RenewRetry, RenewalChoice, RestartMode, Scenario,
    SequencerCheck, ServiceOption, ShutdownMode, TokenSource, UsingMode,
};
use super::params::Params;
use super::{Query, ThemeChoice, ranges};
use crate::Keyword;
use crate::deployment::CacheScope;
use crate::library_id::{self, LibraryId};

/// A shorthand for `storage`, where `on` means `fencing` and `off` means `any`.
pub const FENCING_ALIAS: &str = "fencing";

/// The name of the URL parameter that describes the second run of a comparison. Its value lists the
/// differences from the first run.
pub const COMPARE: &str = "compare";

/// The definition of a URL parameter, that is, of one key in the query string.
#[derive(Debug)]
pub struct Key {
    /// The parameter's name in a URL.
    pub name: &'static str,
    /// The label of the parameter's control. All other UI text refers to the parameter by this
    /// label. It is `None` for display options and for `library`.
    pub label: Option<&'static str>,
    /// The allowed values.
    pub kind: ValueKind,
    /// A one-line description for the documentation. The app does not show it.
    #[cfg(not(target_arch = "wasm32"))]
    pub help: &'static str,
    /// Returns whether this parameter has any effect, given the other parameters.
    pub is_relevant: fn(&Params) -> bool,
    /// Returns this parameter's value in a query.
    pub get: fn(&Query) -> Value,
    /// Sets this parameter's value in a query. The value must match `kind`.
    pub set: fn(&mut Query, Value),
}

impl PartialEq for Key {
    fn eq(&self, other: &Key) -> bool {
        self.name == other.name
    }
}

impl Key {
    /// Returns the value that applies if the URL omits this parameter.
    pub fn default_value(&self) -> Value {
        (self.get)(&Query::default())
    }

    /// Returns whether this URL parameter is a setting of the run. Display options and `library`
    /// are not.
    pub fn affects_run(&self) -> bool {
        self.label.is_some()
    }

    /// Returns whether the page has a control for this URL parameter.
    ///
    /// The [`DEPLOYMENT_KEYS`] have none, because no run shows them. `starts` can only be set in a URL,
    /// and `node-check` and `using` in the checker too. `client-a` is set in a URL or by editing the
    /// faults, `pause-at` is set on the failure map, and `workload` is selected together with the scenario.
    pub fn has_control(&self) -> bool {
        self.affects_run()
            && !DEPLOYMENT_KEYS.contains(&self)
            && ![&CLIENT_A, &NODE_CHECK, &PAUSE_AT, &STARTS, &USING, &WORKLOAD].contains(&self)
    }
}

impl Params {
    /// Returns the value of the URL parameter `key`.
    pub fn get(&self, key: &Key) -> Value {
        (key.get)(&Query::from(*self))
    }

    /// Sets the URL parameter `key`. A value of the wrong kind is ignored.
    pub fn set(&mut self, key: &Key, value: Value) {
        let mut query = Query::from(*self);
        (key.set)(&mut query, value);
        *self = query.params;
    }
}

const CLIENT_COUNTS: RangeInclusive<u32> =
    *ranges::CLIENTS.start() as u32..=*ranges::CLIENTS.end() as u32;

/// The latest time at which a URL can place the cursor.
const MAX_CURSOR_TIME: Duration = Duration::from_secs(1_000 * 3_600);

/// The allowed numbers of Redlock servers, as keywords.
pub(crate) const SERVER_COUNTS: &[&str] = &["1", "3", "5", "7"];

fn always_relevant(_: &Params) -> bool {
    true
}

/// The allowed slew rates, in parts per million.
const SLEW_RATES: RangeInclusive<u32> = ranges::SLEW.start().get()..=ranges::SLEW.end().get();

macro_rules! label {
    () => {
        None
    };
    ($label:literal) => {
        Some($label)
    };
}

/// Defines a [`Key`] for each URL parameter, and the list [`KEYS`]. The last three parts of an
/// entry are the path of the [`Query`] field, the conversion from that field to a [`Value`], and
/// the conversion back.
macro_rules! keys {
    ($($id:ident $name:literal $(as $label:literal)?: $kind:expr, $help:literal, $is_relevant:expr, $($path:ident).+, $to_value:expr, $from_value:expr;)+) => {
        $(
            #[doc = $help]
            pub static $id: Key = Key {
                name: $name,
                label: label!($($label)?),
                kind: $kind,
                #[cfg(not(target_arch = "wasm32"))]
                help: $help,
                is_relevant: $is_relevant,
                get: |query| ($to_value)(query.$($path).+),
                set: |query, value| {
                    if let Some(value) = ($from_value)(value) {
                        query.$($path).+ = value;
                    }
                },
            };
        )+

        /// The names of the URL parameters as constants, for use in `match` patterns.
        pub mod name {
            $(
                #[doc = $help]
                pub const $id: &str = $name;
            )+
        }

        /// All URL parameters, in the order in which they are printed.
        pub static KEYS: &[&Key] = &[$(&$id),+];
    };
}

keys! {
    EXERCISE "exercise": ValueKind::Integer(0..=99), "The exercise for which this run is the answer, or 0 for none. If the URL has no other parameters, the page opens the exercise with its initial settings, or reports that the exercise does not exist.",
        always_relevant, view.exercise, u8_to_value, value_to_u8;
    LIBRARY "library": ValueKind::Choice(&library_id::KEYWORDS), "The client library to simulate. It also selects the service and the workload, and applies the library’s defaults. Other URL parameters can override any of these.",
        always_relevant, params.library, |it: Option<LibraryId>| Value::Keyword(it.map_or(library_id::NONE_KEYWORD, LibraryId::keyword)),
        |value: Value| value.keyword().map(LibraryId::from_keyword);
    SERVICE "service" as "Lock service": ValueKind::Choice(ServiceKind::KEYWORDS), "The lock service.",
        always_relevant, params.service, to_keyword_value(ServiceKind::keyword), from_keyword_value(ServiceKind::from_keyword);
    WORKLOAD "workload" as "Workload": ValueKind::Choice(WorkloadKind::KEYWORDS),
        "What clients do with the lock: a single update, a scheduled job that sends an email, or a leader that writes continuously.",
        always_relevant, params.workload, to_keyword_value(WorkloadKind::keyword), from_keyword_value(WorkloadKind::from_keyword);
    SCENARIO "scenario" as "Scenario": ValueKind::Choice(Scenario::KEYWORDS), "What happens to client A.",
        always_relevant, params.scenario, to_keyword_value(Scenario::keyword), from_keyword_value(Scenario::from_keyword);
    STORAGE "storage" as "Storage check": ValueKind::Choice(StorageCheckKind::KEYWORDS),
        "What storage checks before it accepts a write: nothing, a fencing token, a version (compare-and-set), the lock value, a scheduled job’s idempotency key, or the lock itself within the same SQL transaction.",
        always_relevant, params.storage, to_keyword_value(StorageCheckKind::keyword), from_keyword_value(StorageCheckKind::from_keyword);
    FENCE_READS "fence-reads" as "Clients also send their token with reads": ValueKind::Switch, "Whether clients also send their fencing token with reads, so that storage records the token before the first write.",
        |params| params.storage == StorageCheckKind::Fencing && !is_scheduled(params), params.fence_reads, Value::Switch, Value::switch;
    LEASE "lease" as "Lease": ValueKind::SecondsOr(ranges::LEASE, &[NO_EXPIRY]), "The lease duration, in seconds. With `none`, a Redis key never expires. PostgreSQL has no lease.",
        |params| params.profile().has_lease(), params.lease, |lease: Duration| lease.finite().map_or(Value::Keyword(NO_EXPIRY), Value::Duration),
        |value: Value| value.duration().or(Some(Duration::FOREVER));
    PAUSE "pause" as "Pause": ValueKind::Seconds(ranges::PAUSE), "The duration of the scenario’s fault, in seconds.",
        |params| params.pause_meaning().is_some(), params.pause, Value::Duration, Value::duration;
    PAUSE_AT "pause-at" as "The pause starts": ValueKind::FaultStart,
        "When client A pauses in the `pause` scenario, written like the start of a fault. With `auto`, it pauses shortly after it starts its work.",
        |params| params.scenario_uses(&PAUSE_AT), params.pause_at, Value::FaultStart, Value::fault_start;
    OUTAGE_MODE "outage-mode" as "During the outage": ValueKind::Choice(OutageMode::KEYWORDS),
        "How the service fails in the `outage` scenario: requests hang until the outage ends, connections are reset and refused, the connections that it hits stay silent while new ones work afterward, or the servers restart and lose any state that they had not persisted. On the ideal connection of a run without `library` or connection settings, a request that hangs is never answered, and `drop` is the same as `hang`.",
        |params| params.scenario_uses(&OUTAGE_MODE), params.outage_mode, to_keyword_value(OutageMode::keyword), from_keyword_value(OutageMode::from_keyword);
    RENEW "renew" as "Holder renews its lease": ValueKind::Choice(RenewalChoice::KEYWORDS),
        "Whether clients renew their lease while they work. `auto` follows the service’s standard client library. With `work`, a client stops renewing when it sends its write. In the `delay` scenario, `auto` does the same. If A works throughout a partition, it renews unless this is `off`.",
        |params| releases_after_write(params) && params.profile().expires(), params.renew, to_keyword_value(RenewalChoice::keyword), from_keyword_value(RenewalChoice::from_keyword);
    CHECK "check" as "Clients check their lease before writing": ValueKind::Switch, "Whether clients check their lease immediately before they write.",
        always_relevant, params.check, Value::Switch, Value::switch;
    ABORT "abort" as "Clients abort when they learn their lease has expired": ValueKind::Switch, "Whether clients abort their work as soon as they learn that their lease has expired. With redis-py, redsync, Redisson, ShedLock and Laravel, nothing else stops a holder, so this stands for a timer in your own code. With Curator’s mutex, it stands for a listener that stops the work on SUSPENDED.",
        always_relevant, params.abort_on_lease_loss, Value::Switch, Value::switch;
    RETRY_WORK "retry-work" as "Clients retry if they could not write": ValueKind::Switch, "Whether clients retry (at most twice) if they finish without a confirmed write. A leader that has stepped down campaigns again, any number of times.",
        |params| !is_scheduled(params), params.retry_work, Value::Switch, Value::switch;
    WORK "work" as "Work": ValueKind::Seconds(ranges::WORK), "How long clients work between the read and the write, in seconds. For a leader, the minimum is 0.1. In the `overrun` scenario, A works for `pause` instead. It also does so for a single update in the `partition` scenario, unless `work` differs from its default.",
        always_relevant, params.work, Value::Duration, Value::duration;
    EVERY "every" as "Job period": ValueKind::Seconds(ranges::EVERY), "The time between two scheduled runs of a job, in seconds.",
        is_scheduled, params.every, Value::Duration, Value::duration;
    SCHEDULE "schedule" as "Jobs are due": ValueKind::Choice(JobTrigger::KEYWORDS),
        "When each client’s job is due, as in Spring’s `@Scheduled`. With `cron`, a run is skipped while the client’s previous run continues, and with `fixed-rate` it starts afterward. With `fixed-delay`, it is due `every` seconds after the previous attempt ended. Those two count from each client’s own start, so the starts are spread over the period unless `starts` or the `custom` scenario sets them.",
        is_scheduled, params.schedule, to_keyword_value(JobTrigger::keyword), from_keyword_value(JobTrigger::from_keyword);
    HOLD "hold" as "Minimum hold": ValueKind::Seconds(ranges::HOLD), "The minimum time for which a client holds the lock, in seconds, like ShedLock’s `lockAtLeastFor`. The lease can still expire before then if it is not renewed.",
        releases_after_write, params.hold, Value::Duration, Value::duration;
    INTERVAL "interval" as "Renewal interval": ValueKind::SecondsOr(ranges::RENEWAL, &[AUTO]), "The time between renewals, in seconds. With `auto`, it is half of the lease for Consul and ShedLock, 2/15 of the lease for Kubernetes (RetryPeriod), and a third of the lease otherwise. A leader on PostgreSQL checks its lock every 5 s.",
        Params::has_renewals, params.interval, duration_or_auto, |value: Value| Some(value.duration());
    DEADLINE "deadline" as "Renewal deadline": ValueKind::SecondsOr(ranges::RENEWAL, &[AUTO]),
        "How long a holder keeps trying to renew before it aborts its work, in seconds from the start of the first failed renewal. `auto` follows the service’s standard client library.",
        Params::has_renewals, params.deadline, duration_or_auto, |value: Value| Some(value.duration());
    RENEW_THRESHOLD "renew-threshold" as "Renew when the lease has this much left": ValueKind::Seconds(ranges::RENEWAL), "node-redlock’s `automaticExtensionThreshold`, in seconds. It has no effect if `interval` is set.",
        |params| params.library == Some(LibraryId::NodeRedlock) && params.has_renewals() && params.interval.is_none() && params.using != UsingMode::Off, params.renew_threshold, Value::Duration, Value::duration;
    USING "using" as "The lock is renewed by": ValueKind::Choice(UsingMode::KEYWORDS), "How node-redlock’s lock is renewed. With `plain`, by `using()`, whose own retries count against the lease. With `retried`, your code sets `retryCount: 0` and retries around `using()`. With `off`, your code calls `acquire()`, and then `extend()` in a loop.",
        |params| params.library == Some(LibraryId::NodeRedlock) && params.has_renewals(), params.using, to_keyword_value(UsingMode::keyword), from_keyword_value(UsingMode::from_keyword);
    MANAGER "manager" as "The election runs in a controller-runtime manager": ValueKind::Switch, "Whether client-go’s leader election runs in a controller-runtime manager. A manager gives its requests a timeout of half the renewal deadline.",
        |params| params.library == Some(LibraryId::ClientGo), params.manager, Value::Switch, Value::switch;
    UNLOCK "unlock" as "Clients release the lock": ValueKind::Choice(ReleaseTiming::KEYWORDS), "Whether a client releases the lock after its write is confirmed, or as soon as it has sent the write. The latter is what happens inside a transaction.",
        |params| releases_after_write(params) && params.storage != StorageCheckKind::Transaction, params.unlock, to_keyword_value(ReleaseTiming::keyword), from_keyword_value(ReleaseTiming::from_keyword);
    SHUTDOWN "shutdown" as "On shutdown": ValueKind::Choice(ShutdownMode::KEYWORDS), "Whether a client releases its lock when it is shut down. With `auto`, Laravel and Patroni do, and so does a client without `library`, except on Kubernetes and Consul.",
        |params| params.scenario_uses(&SHUTDOWN) || params.profile().is_timed_by_waiters(), params.shutdown, to_keyword_value(ShutdownMode::keyword), from_keyword_value(ShutdownMode::from_keyword);
    CLIENTS "clients" as "Clients": ValueKind::Integer(CLIENT_COUNTS), "The number of clients that contend for the lock.",
        always_relevant, params.clients, u8_to_value, value_to_u8;
    LATENCY "latency" as "Latency": ValueKind::Millis(ranges::LATENCY), "The one-way message latency, in milliseconds.",
        always_relevant, params.latency, Value::Duration, Value::duration;
    JITTER "jitter" as "Jitter": ValueKind::Millis(ranges::LATENCY), "The maximum random delay added to each message, in milliseconds.",
        always_relevant, params.jitter, Value::Duration, Value::duration;
    SEED "seed" as "Random seed": ValueKind::Integer(0..=u32::MAX), "The random seed for jitter, retry delays and lock values.",
        |params| params.profile().is_random || !params.jitter.is_zero() || params.recovers_at_random(), params.seed, Value::Number, Value::number;
    FAULTS "faults" as "Faults": ValueKind::Faults, "The faults in the `custom` scenario.",
        |params| params.scenario_uses(&FAULTS), params.faults, Value::Faults, Value::faults;
    CLIENT_A "client-a" as "Client A’s behavior": ValueKind::Choice(ClientABehavior::KEYWORDS),
        "How client A behaves in the `custom` scenario. With `same`, it behaves like the other clients. With `checks`, it checks its lease before writing. With `works`, its work takes as long as `pause`. With `renews`, it works that long and also renews its lease.",
        |params| params.scenario_uses(&CLIENT_A), params.client_a, to_keyword_value(ClientABehavior::keyword), from_keyword_value(ClientABehavior::from_keyword);
    STARTS "starts" as "Clients request the lock": ValueKind::Starts, "When each client first requests the lock, in seconds. In the `late` scenario, B starts `pause` after A instead.",
        always_relevant, params.starts, Value::Starts, Value::starts;
    TICK "tick" as "ZooKeeper’s tick": ValueKind::SecondsOr(ranges::TICK, &[AUTO]), "ZooKeeper’s `tickTime`, in seconds. `auto` is 2, as in the sample configuration. A server without the setting uses 3.",
        |params| params.has_option(ServiceOption::Tick), params.tick, duration_or_auto, |value: Value| Some(value.duration());
    MAX_SESSION "max-session" as "Maximum session timeout": ValueKind::SecondsOr(ranges::LEASE, &[AUTO]), "The maximum session timeout that ZooKeeper grants (`maxSessionTimeout`), in seconds. `auto` is 20 ticks.",
        |params| params.has_option(ServiceOption::MaxSession), params.max_session, duration_or_auto, |value: Value| Some(value.duration());
    LOCK_DELAY "lock-delay" as "Lock-delay": ValueKind::SecondsOr(ranges::LOCK_DELAY, &[AUTO]), "How long a lock stays unavailable after its holder fails, in seconds. `auto` is 0 for Chubby and 15 for Consul. Consul’s Go client does not send a 0, so that is 15 too, and the shortest is 0.001.",
        |params| params.has_option(ServiceOption::LockDelay), params.lock_delay, duration_or_auto, |value: Value| Some(value.duration());
    WATCH_RETRY "watch-retry" as "A failed watch is retried for": ValueKind::Seconds(ranges::WATCH_RETRY), "How long a Consul holder retries its watch after an error, before it reports the lock as lost, in seconds. That is `MonitorRetries` times `MonitorRetryTime` in Go, and 3 for `consul lock`. A holder also gives up at an error once no renewal has succeeded for a whole TTL, and one that does not renew retries nothing.",
        |params| params.retries_watch(), params.watch_retry, Value::Duration, Value::duration;
    NODE_CHECK "node-check" as "A session ends when its host fails": ValueKind::Switch, "Whether a Consul session depends on the `serfHealth` check of its node, and so ends about 5 s after its host is partitioned. The fault `pause` stops only the process, so the node stays healthy.",
        |params| params.has_option(ServiceOption::NodeCheck), params.node_check, Value::Switch, Value::switch;
    REQUEST_TIMEOUT "request-timeout" as "Request timeout": ValueKind::SecondsOr(ranges::REQUEST_TIMEOUT, &[AUTO, NO_TIMEOUT, HALF_DEADLINE]), "How long a request may go unanswered, in seconds. `half` is half of the renewal deadline, but at least 1. For this and the next four parameters, `auto` is the library’s default. Without `library`, stating one of them replaces the ideal connection by that of the service’s usual client.",
        |params| params.connection_defaults().request_timeout.is_some(), params.connection.request_timeout, request_timeout_value, |value| Some(to_request_timeout(value));
    SILENCE_TIMEOUT "silence-timeout" as "Silence timeout": ValueKind::SecondsOr(ranges::SILENCE_TIMEOUT, &[AUTO, NO_TIMEOUT]), "How long a connection that has gone silent stays in use, in seconds. With 0, client-go replaces a connection as soon as a request on it times out, as it does with HTTP/1.1.",
        |params| params.connection_defaults().silence_timeout.is_some(), params.connection.silence_timeout, timeout_value, |value| Some(to_timeout(value));
    RECONNECT "reconnect" as "Longest reconnect backoff": ValueKind::SecondsOr(ranges::RECONNECT, &[AUTO]), "The longest backoff before a new connection, in seconds. The first delay, its growth and the jitter are the library’s.",
        |params| params.connection_defaults().reconnect.is_some(), params.connection.reconnect, duration_or_auto, |value: Value| Some(value.duration());
    REQUEST_RETRIES "request-retries" as "Request retries": ValueKind::IntegerOr(ranges::REQUEST_RETRIES, &[AUTO, UNLIMITED]), "How often the client itself resends a request that has failed. Patroni divides its deadline among the attempts, and `unlimited` stands for a single address with `use_proxies`.",
        |params| params.connection_defaults().request_retries.is_some(), params.connection.request_retries, retries_value, |value| Some(to_retries(value));
    RENEW_RETRY "renew-retry" as "A failed renewal is retried": ValueKind::Choice(&[AUTO, "never", "next", "prompt"]), "What a renewal loop does after an error: it never tries again, waits for the next interval, or retries at once.",
        |params| params.connection_defaults().renew_retry.is_some(), params.connection.renew_retry,
        |retry: Option<RenewRetry>| Value::Keyword(retry.map_or(AUTO, RenewRetry::keyword)), |value: Value| value.keyword().map(RenewRetry::from_keyword);
    DB_TIME "db-time" as "Use the database’s clock": ValueKind::Switch, "Whether ShedLock uses the database’s clock (`usingDbTime`) instead of each client’s clock.",
        |params| params.has_option(ServiceOption::DbTime), params.db_time, Value::Switch, Value::switch;
    POOL "pool" as "Connection pool": ValueKind::Choice(PoolMode::KEYWORDS), "The pool mode of PgBouncer in front of PostgreSQL. `session` is equivalent to no pool.",
        |params| params.has_option(ServiceOption::Pool), params.pool, to_keyword_value(PoolMode::keyword), from_keyword_value(PoolMode::from_keyword);
    KEEPALIVE "keepalive" as "An unresponsive host is dropped after": ValueKind::Seconds(ranges::KEEPALIVE), "How long PostgreSQL keeps the connection to an unresponsive host open, in seconds: the TCP keepalive idle time plus all probes.",
        |params| params.has_option(ServiceOption::Keepalive), params.keepalive, Value::Duration, Value::duration;
    WORST_BACKOFF "worst-backoff" as "Clients use the worst-case backoff": ValueKind::Switch, "Whether a client that polls for the lock or reconnects gets worst-case backoff delays instead of random delays. A Kubernetes leader that pauses during a renewal and resumes after its deadline then also always steps down, even if the reply has arrived.",
        |params| params.has_option(ServiceOption::WorstBackoff), params.worst_backoff, Value::Switch, Value::switch;
    NODES "nodes" as "Servers": ValueKind::Choice(SERVER_COUNTS), "The number of Redlock servers.",
        |params| params.has_option(ServiceOption::Nodes), params.nodes, server_count_value,
        |value: Value| value.keyword().and_then(|keyword| keyword.parse().ok());
    RETRY "retry" as "Retry delay": ValueKind::Millis(ranges::RETRY),
        "How long Redis, Redlock and ShedLock clients wait between attempts, in milliseconds. Random jitter of up to 25% is added, unless the library has its own rule.",
        |params| params.has_option(ServiceOption::Retry), params.retry, Value::Duration, Value::duration;
    TRIES "tries" as "Maximum attempts": ValueKind::IntegerOr(ranges::TRIES, &[UNLIMITED]), "The number of attempts after which a Redis, Redlock or ShedLock client gives up. It does not apply with `once`.",
        |params| params.has_option(ServiceOption::Tries) && !(params.once && (ONCE.is_relevant)(params)), params.tries,
        |tries: Option<u32>| tries.map_or(Value::Keyword(UNLIMITED), Value::Number), |value: Value| Some(value.number());
    MAX_WAIT "max-wait" as "Maximum wait": ValueKind::SecondsOr(ranges::MAX_WAIT, &[AUTO]), "How long a Redis client waits for the lock before it gives up, in seconds. With `auto`, there is no time limit. A scheduled job then waits only with redis-py or Redisson, or if it has several `tries`. A job with Curator or etcd’s Go client waits too unless this is 0, which the checker reports but no run shows.",
        |params| params.has_option(ServiceOption::MaxWait) || params.has_unmodeled_job_wait(), params.max_wait, duration_or_auto, |value: Value| Some(value.duration());
    ONCE "once" as "Redis grants the lock only once per period": ValueKind::Switch, "Whether a scheduled job on Redis or Redlock also sets a Redis key for each scheduled run, and never deletes that key. Laravel’s `onOneServer()` keeps such a key for an hour.",
        |params| params.has_option(ServiceOption::Once) && is_scheduled(params), params.once, Value::Switch, Value::switch;
    TOKEN "token" as "Fencing token": ValueKind::Choice(TokenSource::KEYWORDS), "Whether a Redis server issues fencing tokens from a counter that `INCR` increments for each new lock holder.",
        |params| params.has_option(ServiceOption::Token), params.token, to_keyword_value(TokenSource::keyword), from_keyword_value(TokenSource::from_keyword);
    RELEASE "release" as "Releasing the lock": ValueKind::Choice(ReleaseMode::KEYWORDS), "How Redis, ShedLock and Kubernetes clients release the lock. With `safe`, a client releases it only if it is still the owner.",
        |params| params.has_option(ServiceOption::Release), params.release, to_keyword_value(ReleaseMode::keyword), from_keyword_value(ReleaseMode::from_keyword);
    EXTEND "extend" as "Renewing a key after losing it": ValueKind::Choice(RenewMode::KEYWORDS),
        "What happens when a Redis client renews a lock key that it no longer owns. `safe` does nothing, `naive` recreates the key if it is gone, and `blind` extends the key regardless of its owner.",
        |params| params.has_option(ServiceOption::Extend), params.extend, to_keyword_value(RenewMode::keyword), from_keyword_value(RenewMode::from_keyword);
    RECHECK "recheck" as "Clients check that their key still exists after waiting": ValueKind::Switch, "Whether an etcd client checks that its own lock key still exists when it reaches the front of the queue. In etcd’s Go client, `Mutex` has made this check since version 3.5, but `Election.Campaign` does not make it.",
        |params| params.has_option(ServiceOption::Recheck), params.recheck, Value::Switch, Value::switch;
    LAG "lag" as "The replica lags by": ValueKind::Millis(ranges::LAG),
        "The replication lag of Redis or of ShedLock’s database, in milliseconds. In the `failover` scenario, the replica has not yet received A’s lock. `storage=transaction` assumes no lag.",
        |params| params.has_option(ServiceOption::Lag) && params.scenario_uses(&LAG) && params.storage != StorageCheckKind::Transaction,
        params.lag, Value::Duration, Value::duration;
    CLOCK "clock" as "Clocks are adjusted": ValueKind::Choice(ClockAdjustment::KEYWORDS), "Whether an incorrect clock is stepped (immediately) or slewed (gradually).",
        can_adjust_clocks, params.clock, to_keyword_value(ClockAdjustment::keyword), from_keyword_value(ClockAdjustment::from_keyword);
    SLEW "slew" as "A slewed clock runs fast by": ValueKind::Integer(SLEW_RATES),
        "How much faster a clock runs while it is slewed, in parts per million. ntpd uses 500, and chrony up to 83,333.",
        |params| can_adjust_clocks(params) && params.clock == ClockAdjustment::Slew,
        params.slew, |rate: Ppm| Value::Number(rate.get()), |value: Value| value.number().map(Ppm::new);
    SEQUENCER "sequencer" as "Storage checks a sequencer against": ValueKind::Choice(SequencerCheck::KEYWORDS), "Whether storage compares a Chubby sequencer with the latest one it has seen, or asks Chubby to validate it.",
        |params| params.has_option(ServiceOption::Sequencer) && params.storage == StorageCheckKind::Fencing,
        params.sequencer, to_keyword_value(SequencerCheck::keyword), from_keyword_value(SequencerCheck::from_keyword);
    RESTART "restart" as "A server that lost its data rejoins": ValueKind::Choice(RestartMode::KEYWORDS), "Whether a server that has lost its lock keys rejoins immediately, or only after every lease has expired.",
        |params| params.has_option(ServiceOption::Restart) && params.scenario_uses(&RESTART),
        params.restart, to_keyword_value(RestartMode::keyword), from_keyword_value(RestartMode::from_keyword);
    STANDBY "standby" as "A standby can take over": ValueKind::Choice(&[AUTO, "on", "off"]), "Whether a second replica runs beside a Kubernetes leader, or Patroni may promote one. This and the next six parameters affect limits and checks, but no run.",
        |params| params.library == Some(LibraryId::Patroni) || params.service == ServiceKind::Kubernetes && params.workload.is_leader(), params.deployment.has_standby, fact_value, |value| Some(to_fact(value));
    START_TIMEOUT "start-timeout" as "Time to restart the primary": ValueKind::Seconds(ranges::SERVER_TIMEOUT), "Patroni’s `primary_start_timeout`, in seconds: how long it tries to restart a PostgreSQL that has crashed before it fails over.",
        |params| params.library == Some(LibraryId::Patroni), params.deployment.start_timeout, Value::Duration, Value::duration;
    CACHE "cache" as "Cache store": ValueKind::Choice(&[AUTO, "shared", "local", "process"]), "Whether all servers share the cache in which Laravel keeps its locks. The store `file` is `local`, and so is `database` with SQLite, which a new project has. `array` lasts only for one `process`.",
        |params| params.library == Some(LibraryId::Laravel), params.deployment.cache,
        |cache: Option<CacheScope>| Value::Keyword(cache.map_or(AUTO, CacheScope::keyword)), |value: Value| value.keyword().map(CacheScope::from_keyword);
    SCHEDULER_THREADS "scheduler-threads" as "Scheduler threads": ValueKind::Integer(ranges::JOBS), "The number of threads with which Spring runs ShedLock’s jobs (`spring.task.scheduling.pool.size`).",
        has_spring_cron, params.deployment.scheduler_threads, Value::Number, Value::number;
    SCHEDULED_JOBS "scheduled-jobs" as "Scheduled methods": ValueKind::IntegerOr(ranges::JOBS, &[AUTO]), "The number of `@Scheduled` methods that share those threads.",
        has_spring_cron, params.deployment.scheduled_jobs,
        |jobs: Option<u32>| jobs.map_or(Value::Keyword(AUTO), Value::Number), |value: Value| Some(value.number());
    QUERY_CHECK "query-check" as "A query checks its connection every": ValueKind::Seconds(ranges::SERVER_TIMEOUT), "PostgreSQL’s `client_connection_check_interval`, in seconds. With 0, the query of a client that has died keeps its lock to the end.",
        |params| params.service == ServiceKind::Postgres, params.deployment.query_check, Value::Duration, Value::duration;
    USER_TIMEOUT "user-timeout" as "An unacknowledged reply times out after": ValueKind::Seconds(ranges::SERVER_TIMEOUT), "PostgreSQL’s `tcp_user_timeout`, in seconds. With 0, Linux resends a reply to a dead host for about 940 s, and sends no keepalive probe meanwhile.",
        |params| params.service == ServiceKind::Postgres, params.deployment.user_timeout, Value::Duration, Value::duration;
    TIME "t": ValueKind::Seconds(Duration::ZERO..=MAX_CURSOR_TIME), "The point in the run that is shown, in seconds.",
        always_relevant, view.time, Value::Duration, Value::duration;
    THEME "theme": ValueKind::Choice(ThemeChoice::KEYWORDS), "The color theme.",
        always_relevant, view.theme, to_keyword_value(ThemeChoice::keyword), from_keyword_value(ThemeChoice::from_keyword);
    CONTROLS "controls": ValueKind::Controls, "The controls that users of an embedded figure can see and change.",
        always_relevant, view.controls, Value::Controls, Value::controls;
    EXPLANATION "explanation": ValueKind::Switch, "Whether an embedded figure explains its headline with numbered steps and notes.",
        always_relevant, view.explanation, Value::Switch, Value::switch;
    STATE "state": ValueKind::Switch, "Whether an embedded figure has the state view, and the button with which the reader pauses client A.",
        always_relevant, view.state, Value::Switch, Value::switch;
    QUIZ "quiz": ValueKind::Quiz,
        "A question that stops playback until it is answered: which value is stored, who holds the lock, or whether an update is lost.",
        always_relevant, view.quiz, Value::Quiz, Value::quiz;
    ASK "ask": ValueKind::Search,
        "With `search`, the page searches for a fault that breaks the lock.",
        always_relevant, view.search, Value::Search, Value::search;
    MAP "map": ValueKind::Switch,
        "Whether to show the failure map: the client’s pseudocode, and the pauses after each line that lose data. Scheduled jobs and leaders have no map.",
        |params| !params.workload.repeats(), view.map, Value::Switch, Value::switch;
    CLIENT_VIEW "client-view": ValueKind::Switch,
        "Whether to show only what client A knows, hiding the other lanes, the pause and the verdict.",
        always_relevant, view.client_view, Value::Switch, Value::switch;
    PRESENT "present": ValueKind::Switch, "Whether the run fills the screen, for presentations.",
        always_relevant, view.present, Value::Switch, Value::switch;
    IMPOSSIBLE "impossible": ValueKind::Switch, "Whether the answer to the exercise is that it has no solution.",
        always_relevant, view.impossible, Value::Switch, Value::switch;
    NAMES "names": ValueKind::Names, "Your own names for the clients `A` to `E`, the `service` and the `storage`, in their lanes and cards. A name has up to 24 characters and no comma, and is shortened where a lane is narrow. Sentences keep the letters.",
        always_relevant, view.names, Value::Names, Value::names;
    HEADING "heading": ValueKind::Heading, "A heading above the run, which also names the tab, the exports, and a figure that has no `title`.",
        always_relevant, view.heading, Value::Heading, Value::heading;
}

/// The URL parameters of a connection.
pub static CONNECTION_KEYS: [&Key; 5] =
    [&REQUEST_TIMEOUT, &SILENCE_TIMEOUT, &RECONNECT, &REQUEST_RETRIES, &RENEW_RETRY];

/// The URL parameters of a [`Deployment`](crate::Deployment).
pub static DEPLOYMENT_KEYS: [&Key; 7] = [
    &STANDBY,
    &START_TIMEOUT,
    &CACHE,
    &SCHEDULER_THREADS,
    &SCHEDULED_JOBS,
    &QUERY_CHECK,
    &USER_TIMEOUT,
];

/// Returns whether Spring's scheduler runs the job, on a schedule that all instances share.
fn has_spring_cron(params: &Params) -> bool {
    params.library == Some(LibraryId::ShedLock)
        && is_scheduled(params)
        && params.schedule == JobTrigger::Cron
}

fn is_scheduled(params: &Params) -> bool {
    params.workload == WorkloadKind::Cron
}

/// Returns whether clients release the lock after their write.
fn releases_after_write(params: &Params) -> bool {
    params.workload != WorkloadKind::Leader
}

/// Returns whether a clock can be adjusted in this run, either by its own faults or by a fault that
/// a search adds.
fn can_adjust_clocks(params: &Params) -> bool {
    params.profile().lease_clock == LeaseClock::Wall || params.scenario_uses(&CLOCK)
}

/// Returns the rows of the documentation's table of URL parameters. Each row has the name, the
/// allowed values, the default and the description. Code is enclosed in backticks.
#[cfg(not(target_arch = "wasm32"))]
pub fn reference_rows() -> Vec<[String; 4]> {
    let code = |text: &str| if text.is_empty() { String::new() } else { format!("`{text}`") };
    let row = |key: &&Key| {
        let values = match &key.kind {
            ValueKind::Choice(keywords) => code(&keywords.join("`, `")),
            ValueKind::SecondsOr(_, keywords) | ValueKind::IntegerOr(_, keywords) => {
                format!("{}, `{}`", key.kind.range_text(), keywords.join("`, `"))
            }
            ValueKind::Switch => "`on`, `off`".into(),
            ValueKind::Faults | ValueKind::FaultStart | ValueKind::Starts => "see below".into(),
            ValueKind::Controls => "a list, such as `service:locked,pause`, or `none`".into(),
            ValueKind::Names => "a list, such as `A:billing-1,storage:invoices`".into(),
            ValueKind::Heading => key.kind.describe_allowed(),
            ValueKind::Search => "`none`, `search`; with options, such as `search:late:2`".into(),
            ValueKind::Quiz => {
                "`none`, `stored`, `holder`, `loss`; with a time, such as `holder~6.5`".into()
            }
            ValueKind::Seconds(_) | ValueKind::Millis(_) | ValueKind::Integer(_) => {
                key.kind.range_text()
            }
        };
        [code(key.name), values, code(&key.kind.print(key.default_value())), key.help.into()]
    };
    let compare = [
        code(COMPARE),
        "see below".into(),
        String::new(),
        "A second run, shown below this one.".into(),
    ];
    KEYS.iter().map(row).chain([compare]).collect()
}
