//! Every key of a query: its name, its values, and what it means.

pub(super) mod controls;
pub(super) mod value;

use std::ops::RangeInclusive;

use locksim_model::{
    Duration, FailoverMode, FaultKind, LeaseClock, OutageMode, Ppm, ReleaseMode, ReleaseTiming,
    RenewMode, ServiceKind, StorageCheckKind, WorkloadKind,
};
use value::{Value, ValueKind};

use super::choices::{
    ClientABehavior, ClockAdjustment, PoolMode, RenewalChoice, RestartMode, Scenario,
    SequencerCheck, ServiceOption, ShutdownMode, TokenSource,
};
use super::params::Params;
use super::{Query, ThemeChoice, ranges};
use crate::Keyword;
use crate::library_id::{self, LibraryId};

/// An older name for `storage`, with `on` for `fencing` and `off` for `any`.
pub const FENCING_ALIAS: &str = "fencing";

/// The key for another run that is shown beside this one, written as its differences from it.
pub const COMPARE: &str = "compare";

/// A key of a query.
#[derive(Debug)]
pub struct Key {
    /// Its name in a link.
    pub name: &'static str,
    /// What its control on the page is called, and so every text calls it. `None` for a key that
    /// says only how a run is shown.
    pub label: Option<&'static str>,
    /// The values that it takes.
    pub kind: ValueKind,
    /// What it means, in one line. The page does not show it.
    #[cfg(not(target_arch = "wasm32"))]
    pub help: &'static str,
    /// Whether it makes a difference, given the other settings.
    pub is_relevant: fn(&Params) -> bool,
    /// Takes its value out of a query.
    pub get: fn(&Query) -> Value,
    /// Puts a value of its kind into a query.
    pub set: fn(&mut Query, Value),
}

impl PartialEq for Key {
    fn eq(&self, other: &Key) -> bool {
        self.name == other.name
    }
}

impl Key {
    /// The value that counts where the key is not given.
    pub fn default_value(&self) -> Value {
        (self.get)(&Query::default())
    }

    /// Whether it changes the run itself, and not only how the run is shown.
    pub fn affects_run(&self) -> bool {
        self.label.is_some()
    }

    /// Whether the page has a control for it. `job` and `starts` have none. Links set them, and
    /// changes to the faults set `job`. `workload` is chosen with its scenario.
    pub fn has_control(&self) -> bool {
        self.affects_run() && ![CLIENT_A.name, STARTS.name, WORKLOAD.name].contains(&self.name)
    }
}

impl Params {
    /// Returns the value of a key of the run.
    pub fn get(&self, key: &Key) -> Value {
        (key.get)(&Query::from(*self))
    }

    /// Sets a key of the run. A value of another kind than the key's is ignored.
    pub fn set(&mut self, key: &Key, value: Value) {
        let mut query = Query::from(*self);
        (key.set)(&mut query, value);
        *self = query.params;
    }
}

const CLIENT_COUNTS: RangeInclusive<u32> =
    *ranges::CLIENTS.start() as u32..=*ranges::CLIENTS.end() as u32;

/// The latest moment that a cursor can stand at.
const MAX_CURSOR_TIME: Duration = Duration::from_secs(1_000 * 3_600);

/// The words for the numbers of servers that Redlock can have.
pub(crate) const SERVER_COUNTS: &[&str] = &["1", "3", "5", "7"];

fn always_relevant(_: &Params) -> bool {
    true
}

/// How much too fast a clock can run while it is slewed, in parts per million.
const SLEW_RATES: RangeInclusive<u32> = ranges::SLEW.start().get()..=ranges::SLEW.end().get();

macro_rules! label {
    () => {
        None
    };
    ($label:literal) => {
        Some($label)
    };
}

/// Defines the keys and the list of them all. The last three parts of an entry are the field of the
/// query, how to make a [`Value`] from it, and how to get it back from a [`Value`].
macro_rules! keys {
    ($($id:ident $name:literal $(as $label:literal)?: $kind:expr, $help:literal, $matters:expr, $($path:ident).+, $out:expr, $into:expr;)+) => {
        $(
            #[doc = $help]
            pub static $id: Key = Key {
                name: $name,
                label: label!($($label)?),
                kind: $kind,
                #[cfg(not(target_arch = "wasm32"))]
                help: $help,
                is_relevant: $matters,
                get: |query| ($out)(query.$($path).+),
                set: |query, value| {
                    if let Some(value) = ($into)(value) {
                        query.$($path).+ = value;
                    }
                },
            };
        )+

        /// The names of the keys, for a `match` that the compiler checks.
        pub mod name {
            $(
                #[doc = $help]
                pub const $id: &str = $name;
            )+
        }

        /// All keys, in the order in which they are printed.
        pub static KEYS: &[&Key] = &[$(&$id),+];
    };
}

keys! {
    EXERCISE "exercise": ValueKind::Integer(0..=99), "The exercise that the run answers, or 0 for none. Without other keys, the page opens the start of that exercise, or says that there is none.",
        always_relevant, view.exercise, u8_to_value, value_to_u8;
    LIBRARY "library": ValueKind::Choice(&library_id::KEYWORDS), "A client library. The clients behave as it does. It also sets the service, the workload and its own defaults. Other keys override these.",
        always_relevant, params.library, |it: Option<LibraryId>| Value::Keyword(it.map_or(library_id::NONE_KEYWORD, LibraryId::keyword)),
        |value: Value| value.keyword().map(LibraryId::from_keyword);
    SERVICE "service" as "Lock service": ValueKind::Choice(ServiceKind::KEYWORDS), "The lock service.",
        always_relevant, params.service, to_keyword_value(ServiceKind::keyword), from_keyword_value(ServiceKind::from_keyword);
    WORKLOAD "workload" as "Workload": ValueKind::Choice(WorkloadKind::KEYWORDS),
        "What clients do with the lock: one update, a scheduled job that sends an e-mail, or a leader that keeps writing.",
        always_relevant, params.workload, to_keyword_value(WorkloadKind::keyword), from_keyword_value(WorkloadKind::from_keyword);
    SCENARIO "scenario" as "Scenario": ValueKind::Choice(Scenario::KEYWORDS), "What happens to client A.",
        always_relevant, params.scenario, to_keyword_value(Scenario::keyword), from_keyword_value(Scenario::from_keyword);
    STORAGE "storage" as "The storage checks": ValueKind::Choice(StorageCheckKind::KEYWORDS),
        "What the storage checks before it saves: nothing, fencing tokens, versions, lock values, the idempotency key of a scheduled job, or the lock itself, in the same transaction of an SQL database.",
        always_relevant, params.storage, to_keyword_value(StorageCheckKind::keyword), from_keyword_value(StorageCheckKind::from_keyword);
    FENCE_READS "fence-reads" as "Clients send their token with reads too": ValueKind::Switch, "Whether clients also send their fencing token when they read, so that the storage remembers it from then on.",
        |params| params.storage == StorageCheckKind::Fencing && !is_scheduled(params), params.fence_reads, Value::Switch, Value::switch;
    LEASE "lease" as "Lease": ValueKind::SecondsOr(ranges::LEASE, NO_EXPIRY), "How long a lease lasts, in seconds. With `none`, a key of Redis never expires. PostgreSQL has no lease.",
        |params| params.profile().has_lease(), params.lease, |lease: Duration| lease.finite().map_or(Value::Keyword(NO_EXPIRY), Value::Duration),
        |value: Value| value.duration().or(Some(Duration::FOREVER));
    PAUSE "pause" as "Pause": ValueKind::Seconds(ranges::PAUSE), "How long the fault of the scenario lasts, in seconds.",
        |params| params.pause_meaning().is_some(), params.pause, Value::Duration, Value::duration;
    OUTAGE_MODE "outage-mode" as "While the service is down": ValueKind::Choice(OutageMode::KEYWORDS),
        "The form of the outage in the scenario `outage`: requests hang until the client’s timeout, they are refused at once, or the servers restart and forget what they had not stored.",
        |params| params.scenario == Scenario::Outage, params.outage_mode, to_keyword_value(OutageMode::keyword), from_keyword_value(OutageMode::from_keyword);
    RENEW "renew" as "A holder renews its lease": ValueKind::Choice(RenewalChoice::KEYWORDS),
        "Whether clients renew their lease while they work. `auto` does what the service’s usual library does. `work` stops at the write, as `auto` does in the scenario `delay`.",
        |params| releases_after_write(params) && params.profile().expires(), params.renew, to_keyword_value(RenewalChoice::keyword), from_keyword_value(RenewalChoice::from_keyword);
    CHECK "check" as "Clients check their lease before they write": ValueKind::Switch, "Whether clients look at their lease right before they write.",
        always_relevant, params.check, Value::Switch, Value::switch;
    ABORT "abort" as "Clients stop when they learn that their lease is over": ValueKind::Switch, "Whether clients stop as soon as they learn that their lease is over.",
        always_relevant, params.abort_on_lease_loss, Value::Switch, Value::switch;
    RETRY_WORK "retry-work" as "Clients begin again if they could not save": ValueKind::Switch, "Whether clients start again, up to two times, if they end without a confirmed write. A leader that has given up competes again, any number of times.",
        |params| !is_scheduled(params), params.retry_work, Value::Switch, Value::switch;
    WORK "work" as "Work": ValueKind::Seconds(ranges::WORK), "How long clients work between reading and writing, in seconds. A leader takes at least 0.1.",
        always_relevant, params.work, Value::Duration, Value::duration;
    EVERY "every" as "The job is due every": ValueKind::Seconds(ranges::EVERY), "How often a scheduled job is due, in seconds.",
        is_scheduled, params.every, Value::Duration, Value::duration;
    HOLD "hold" as "Minimum hold": ValueKind::Seconds(ranges::HOLD), "How long a client keeps the lock at the least, in seconds, as ShedLock’s `lockAtLeastFor`. A lease that is not renewed still ends it.",
        releases_after_write, params.hold, Value::Duration, Value::duration;
    INTERVAL "interval" as "Time between renewals": ValueKind::SecondsOr(ranges::RENEWAL, AUTO), "The time between two renewals, in seconds. `auto` is a third of the lease, half of it with Consul and ShedLock, and 2/15 with Kubernetes (RetryPeriod). A leader on PostgreSQL checks its lock every 5 s.",
        Params::has_renewals, params.interval, duration_or_auto, |value: Value| Some(value.duration());
    DEADLINE "deadline" as "Deadline for a renewal": ValueKind::SecondsOr(ranges::RENEWAL, AUTO),
        "How long a holder tries to renew before it stops its work, in seconds from the start of the first renewal that fails. `auto` does what the service’s usual library does.",
        Params::has_renewals, params.deadline, duration_or_auto, |value: Value| Some(value.duration());
    UNLOCK "unlock" as "Clients release the lock": ValueKind::Choice(ReleaseTiming::KEYWORDS), "Whether a client releases when its write is confirmed, or already when it has sent it, as inside a transaction.",
        |params| releases_after_write(params) && params.storage != StorageCheckKind::Transaction, params.unlock, to_keyword_value(ReleaseTiming::keyword), from_keyword_value(ReleaseTiming::from_keyword);
    SHUTDOWN "shutdown" as "A client that is shut down": ValueKind::Choice(ShutdownMode::KEYWORDS), "Whether a client that is shut down releases its lock. `auto` does what the service’s usual library does.",
        |params| has_shutdown(params) || params.profile().is_timed_by_waiters(), params.shutdown, to_keyword_value(ShutdownMode::keyword), from_keyword_value(ShutdownMode::from_keyword);
    CLIENTS "clients" as "Clients": ValueKind::Integer(CLIENT_COUNTS), "How many clients want the lock.",
        always_relevant, params.clients, u8_to_value, value_to_u8;
    LATENCY "latency" as "Latency": ValueKind::Millis(ranges::LATENCY), "How long a message takes, in milliseconds.",
        always_relevant, params.latency, Value::Duration, Value::duration;
    JITTER "jitter" as "Jitter": ValueKind::Millis(ranges::LATENCY), "How much longer a message can take, at random, in milliseconds.",
        always_relevant, params.jitter, Value::Duration, Value::duration;
    SEED "seed" as "Random seed": ValueKind::Integer(0..=u32::MAX), "The random seed, for jitter, waits between two tries, and lock values.",
        |params| params.profile().is_random || !params.jitter.is_zero(), params.seed, Value::Number, Value::number;
    FAULTS "faults" as "Faults": ValueKind::Faults, "The faults of the scenario `custom`.",
        |params| params.scenario == Scenario::Custom, params.faults, Value::Faults, Value::faults;
    CLIENT_A "client-a" as "A’s job": ValueKind::Choice(ClientABehavior::KEYWORDS),
        "What A does differently in the scenario `custom`: nothing, it checks its lease before it writes, it works for as long as `pause` says, or it works that long and renews its lease.",
        |params| params.scenario == Scenario::Custom, params.client_a, to_keyword_value(ClientABehavior::keyword), from_keyword_value(ClientABehavior::from_keyword);
    STARTS "starts" as "Clients ask for the lock": ValueKind::Starts, "When each client asks for the lock, in seconds.",
        always_relevant, params.starts, Value::Starts, Value::starts;
    TICK "tick" as "ZooKeeper’s tick": ValueKind::Seconds(ranges::TICK), "ZooKeeper’s tick, in seconds.",
        |params| params.has_option(ServiceOption::Tick), params.tick, Value::Duration, Value::duration;
    MAX_SESSION "max-session" as "The longest session": ValueKind::SecondsOr(ranges::LEASE, AUTO), "The longest session that ZooKeeper grants (`maxSessionTimeout`), in seconds. `auto` is 20 ticks.",
        |params| params.has_option(ServiceOption::MaxSession), params.max_session, duration_or_auto, |value: Value| Some(value.duration());
    LOCK_DELAY "lock-delay" as "Lock-delay": ValueKind::SecondsOr(ranges::LOCK_DELAY, AUTO), "How long a lock is kept back after its holder has failed, in seconds. `auto` is 0 with Chubby and 15 with Consul.",
        |params| params.has_option(ServiceOption::LockDelay), params.lock_delay, duration_or_auto, |value: Value| Some(value.duration());
    DB_TIME "db-time" as "Use the database’s clock": ValueKind::Switch, "Whether ShedLock goes by the database’s clock (`usingDbTime`), and not by the clock of each client.",
        |params| params.has_option(ServiceOption::DbTime), params.db_time, Value::Switch, Value::switch;
    POOL "pool" as "Connection pool": ValueKind::Choice(PoolMode::KEYWORDS), "The pool mode of a PgBouncer in front of PostgreSQL. `session` is the same as no pool.",
        |params| params.has_option(ServiceOption::Pool), params.pool, to_keyword_value(PoolMode::keyword), from_keyword_value(PoolMode::from_keyword);
    KEEPALIVE "keepalive" as "A silent host is dropped after": ValueKind::Seconds(ranges::KEEPALIVE), "How long PostgreSQL keeps the connection of a host that does not answer, in seconds: the idle time of TCP keepalive, and all its probes.",
        |params| params.has_option(ServiceOption::Keepalive), params.keepalive, Value::Duration, Value::duration;
    WORST_BACKOFF "worst-backoff" as "Waiters draw the worst waits": ValueKind::Switch, "Whether a waiter that polls draws the random waits that delay its takeover most.",
        |params| params.has_option(ServiceOption::WorstBackoff), params.worst_backoff, Value::Switch, Value::switch;
    NODES "nodes" as "Servers": ValueKind::Choice(SERVER_COUNTS), "How many servers Redlock has.",
        |params| params.has_option(ServiceOption::Nodes), params.nodes, server_count_value,
        |value: Value| value.keyword().and_then(|word| word.parse().ok());
    RETRY "retry" as "Delay between tries": ValueKind::Millis(ranges::RETRY),
        "How long clients of Redis, Redlock and ShedLock wait before they try again, in milliseconds. Up to a quarter is added at random, unless a library has its own rule.",
        |params| params.has_option(ServiceOption::Retry), params.retry, Value::Duration, Value::duration;
    TRIES "tries" as "A waiter’s tries": ValueKind::IntegerOr(ranges::TRIES, UNLIMITED), "After how many tries a client of Redis, Redlock or ShedLock gives up. A scheduled job always tries once.",
        |params| params.has_option(ServiceOption::Tries) && !is_scheduled(params), params.tries,
        |tries: Option<u32>| tries.map_or(Value::Keyword(UNLIMITED), Value::Number), |value: Value| Some(value.number());
    ONCE "once" as "Redis grants the lock only once in each period": ValueKind::Switch, "Whether a scheduled job on a single Redis also sets a key for its period, and never deletes it. Laravel’s `onOneServer()` keeps such a key for an hour.",
        |params| params.has_option(ServiceOption::Once) && is_scheduled(params), params.once, Value::Switch, Value::switch;
    TOKEN "token" as "Fencing token": ValueKind::Choice(TokenSource::KEYWORDS), "Whether a Redis server counts its holders with `INCR`, as a fencing token.",
        |params| params.has_option(ServiceOption::Token), params.token, to_keyword_value(TokenSource::keyword), from_keyword_value(TokenSource::from_keyword);
    RELEASE "release" as "Giving the lock back": ValueKind::Choice(ReleaseMode::KEYWORDS), "How clients of Redis, ShedLock and Kubernetes release the lock: `safe` frees it only if it is still their own.",
        |params| params.has_option(ServiceOption::Release), params.release, to_keyword_value(ReleaseMode::keyword), from_keyword_value(ReleaseMode::from_keyword);
    EXTEND "extend" as "Renewing a key that is not one’s own any more": ValueKind::Choice(RenewMode::KEYWORDS),
        "What a Redis client does when it renews a key that it no longer owns. safe: nothing. naive: it sets the key again if it is gone. blind: it extends the key, whoever owns it.",
        |params| params.has_option(ServiceOption::Extend), params.extend, to_keyword_value(RenewMode::keyword), from_keyword_value(RenewMode::from_keyword);
    RECHECK "recheck" as "Clients check that their key still exists after waiting": ValueKind::Switch, "Whether a client of etcd checks that its own key is still there when its turn comes. It does since version 3.5.",
        |params| params.has_option(ServiceOption::Recheck), params.recheck, Value::Switch, Value::switch;
    LAG "lag" as "The replica is behind by": ValueKind::Millis(ranges::LAG),
        "How far the replica of Redis, or of ShedLock’s database, is behind, in milliseconds. In the scenario `failover` it does not know A’s lock yet. `storage=transaction` assumes no lag.",
        |params| params.has_option(ServiceOption::Lag) && has_failover(params) && params.storage != StorageCheckKind::Transaction,
        params.lag, Value::Duration, Value::duration;
    CLOCK "clock" as "Clocks are set": ValueKind::Choice(ClockAdjustment::KEYWORDS), "Whether wrong clocks are set at once or little by little.",
        can_adjust_clocks, params.clock, to_keyword_value(ClockAdjustment::keyword), from_keyword_value(ClockAdjustment::from_keyword);
    SLEW "slew" as "A clock runs too fast by": ValueKind::Integer(SLEW_RATES),
        "How much faster a clock runs while it is slewed, in parts per million. ntpd uses 500, chrony up to 83,333.",
        |params| can_adjust_clocks(params) && params.clock == ClockAdjustment::Slew,
        params.slew, |rate: Ppm| Value::Number(rate.get()), |value: Value| value.number().map(Ppm::new);
    SEQUENCER "sequencer" as "The storage compares a sequencer with": ValueKind::Choice(SequencerCheck::KEYWORDS), "Whether the storage compares Chubby’s sequencer with the latest it has seen, or asks Chubby.",
        |params| params.has_option(ServiceOption::Sequencer) && params.storage == StorageCheckKind::Fencing,
        params.sequencer, to_keyword_value(SequencerCheck::keyword), from_keyword_value(SequencerCheck::from_keyword);
    RESTART "restart" as "A server without memory comes back": ValueKind::Choice(RestartMode::KEYWORDS), "Whether a server that has lost its keys comes back at once, or only when every lease is over.",
        |params| params.has_option(ServiceOption::Restart) && has_restart(params),
        params.restart, to_keyword_value(RestartMode::keyword), from_keyword_value(RestartMode::from_keyword);
    TIME "t": ValueKind::Seconds(Duration::ZERO..=MAX_CURSOR_TIME), "Which moment of the run is shown, in seconds.",
        always_relevant, view.time, Value::Duration, Value::duration;
    EMBED "embed": ValueKind::Switch, "An old key. It opens `v1/`, which shows only the figure.",
        always_relevant, view.embed, Value::Switch, Value::switch;
    THEME "theme": ValueKind::Choice(ThemeChoice::KEYWORDS), "The colours of the page.",
        always_relevant, view.theme, to_keyword_value(ThemeChoice::keyword), from_keyword_value(ThemeChoice::from_keyword);
    CONTROLS "controls": ValueKind::Controls, "What readers of an embedded figure can change.",
        always_relevant, view.controls, Value::Controls, Value::controls;
    QUIZ "quiz": ValueKind::Quiz,
        "A question that stops the run until it is answered: what is stored, or who has the lock.",
        always_relevant, view.quiz, Value::Quiz, Value::quiz;
    ASK "ask": ValueKind::Analysis,
        "With `search`, the page searches for a fault that breaks the lock. The old `lease` opens the check with the settings of the run.",
        always_relevant, view.analysis, Value::Analysis, Value::analysis;
    CLIENT_VIEW "client-view": ValueKind::Switch,
        "Whether the run shows only what client A knows: no other lane, no freeze, and no verdict.",
        always_relevant, view.client_view, Value::Switch, Value::switch;
    PRESENT "present": ValueKind::Switch, "Whether the run fills the screen, for a lecture.",
        always_relevant, view.present, Value::Switch, Value::switch;
    IMPOSSIBLE "impossible": ValueKind::Switch, "Whether the answer to the exercise is that it cannot be done.",
        always_relevant, view.impossible, Value::Switch, Value::switch;
}

const NO_EXPIRY: &str = "none";
const UNLIMITED: &str = "unlimited";
const AUTO: &str = "auto";

fn duration_or_auto(length: Option<Duration>) -> Value {
    length.map_or(Value::Keyword(AUTO), Value::Duration)
}

fn is_scheduled(params: &Params) -> bool {
    params.workload == WorkloadKind::Cron
}

/// Whether clients release the lock after their write.
fn releases_after_write(params: &Params) -> bool {
    params.workload != WorkloadKind::Leader
}

/// Whether a client is shut down.
fn has_shutdown(params: &Params) -> bool {
    let is_listed = params.faults.iter().any(|fault| fault.kind == FaultKind::Shutdown);
    params.scenario == Scenario::Stop || params.scenario == Scenario::Custom && is_listed
}

/// Whether a clock can be set in this run, or in a run that a search tries.
fn can_adjust_clocks(params: &Params) -> bool {
    params.profile().lease_clock == LeaseClock::Wall
        || matches!(params.scenario, Scenario::ClockJump | Scenario::Custom)
}

/// Whether a replica may take over.
fn has_failover(params: &Params) -> bool {
    matches!(params.scenario, Scenario::Failover | Scenario::Custom)
}

/// Whether a server may come back without its memory.
fn has_restart(params: &Params) -> bool {
    match params.scenario {
        Scenario::Failover => params.profile().failover == FailoverMode::Restart,
        Scenario::Outage => params.outage_mode == OutageMode::LoseState,
        Scenario::Custom => true,
        Scenario::Normal
        | Scenario::Pause
        | Scenario::CheckPause
        | Scenario::Overrun
        | Scenario::Delay
        | Scenario::Crash
        | Scenario::Partition
        | Scenario::ClockJump
        | Scenario::Hang
        | Scenario::Stop
        | Scenario::Revoke
        | Scenario::SchedulerSkew => false,
    }
}

fn to_keyword_value<T>(word: fn(T) -> &'static str) -> impl Fn(T) -> Value {
    move |one| Value::Keyword(word(one))
}

fn from_keyword_value<T>(from_word: fn(&str) -> Option<T>) -> impl Fn(Value) -> Option<T> {
    move |value| value.keyword().and_then(from_word)
}

fn u8_to_value(small: u8) -> Value {
    Value::Number(small.into())
}

fn value_to_u8(value: Value) -> Option<u8> {
    value.number().and_then(|number| number.try_into().ok())
}

fn server_count_value(nodes: u8) -> Value {
    Value::Keyword(match nodes {
        1 => "1",
        3 => "3",
        7 => "7",
        _ => "5",
    })
}

/// The table of all keys for the documentation: the name, the values, the default and the meaning
/// of each, with code between backticks.
#[cfg(not(target_arch = "wasm32"))]
pub fn reference_rows() -> Vec<[String; 4]> {
    let code = |text: &str| if text.is_empty() { String::new() } else { format!("`{text}`") };
    let row = |key: &&Key| {
        let values = match &key.kind {
            ValueKind::Choice(words) => code(&words.join("`, `")),
            ValueKind::SecondsOr(_, word) | ValueKind::IntegerOr(_, word) => {
                format!("{}, `{word}`", key.kind.range_text())
            }
            ValueKind::Switch => "`on`, `off`".into(),
            ValueKind::Faults | ValueKind::Starts => "see below".into(),
            ValueKind::Controls => "a list, such as `service:locked,pause`, or `none`".into(),
            ValueKind::Analysis => {
                "`none`, `search`, `lease`; with details, such as `search:late:2`".into()
            }
            ValueKind::Quiz => {
                "`none`, `stored`, `holder`; with a moment, such as `holder~6.5`".into()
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
