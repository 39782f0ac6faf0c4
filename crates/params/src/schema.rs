//! Every key of a query: its name, its values, and what it means.

pub(super) mod controls;
pub(super) mod value;

use std::ops::RangeInclusive;

use locksim_model::{
    Duration, Failover, FaultKind, LeaseClock, OutageForm, Policy, Ppm, ReleaseMode, RenewMode,
    ServiceKind, Unlock, WorkloadKind,
};
use value::{Kind, Value};

use super::choices::{
    ClockSetting, JobOfA, Pool, Renewal, Restart, Scenario, SequencerCheck, ServiceOption,
    Shutdown, TokenSource,
};
use super::params::Params;
use super::{Query, ThemeChoice, ranges};
use crate::Keyword;
use crate::library_id::{self, LibraryId};

/// An older name for `storage`, with `on` for `fencing` and `off` for `any`.
pub const FENCING: &str = "fencing";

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
    pub kind: Kind,
    /// What it means, in one line. The page does not show it.
    #[cfg(not(target_arch = "wasm32"))]
    pub help: &'static str,
    /// Whether it makes a difference, given the other settings.
    pub matters: fn(&Params) -> bool,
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
    pub fn default(&self) -> Value {
        (self.get)(&Query::default())
    }

    /// Whether it changes the run itself, and not only how the run is shown.
    pub fn is_of_run(&self) -> bool {
        self.label.is_some()
    }

    /// Whether the page has a control for it. `job` and `starts` have none. Links set them, and
    /// changes to the faults set `job`. `workload` is chosen with its scenario.
    pub fn has_control(&self) -> bool {
        self.is_of_run() && ![JOB.name, STARTS.name, WORKLOAD.name].contains(&self.name)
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
const LATEST: Duration = Duration::from_secs(1_000 * 3_600);

/// The words for the numbers of servers that Redlock can have.
pub(crate) const SERVER_COUNTS: &[&str] = &["1", "3", "5", "7"];

fn always(_: &Params) -> bool {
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
                matters: $matters,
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
    EXERCISE "exercise": Kind::Integer(0..=99), "The exercise that the run answers, or 0 for none. Without other keys, the page opens the start of that exercise, or says that there is none.",
        always, view.exercise, number, small_number;
    LIBRARY "library": Kind::Choice(&library_id::WORDS), "A client library. The clients behave as it does. It also sets the service, the workload and its own defaults. Other keys override these.",
        always, params.library, |it: Option<LibraryId>| Value::Word(it.map_or(library_id::NONE, LibraryId::word)),
        |value: Value| value.word().map(LibraryId::from_word);
    SERVICE "service" as "Lock service": Kind::Choice(ServiceKind::WORDS), "The lock service.",
        always, params.service, word(ServiceKind::word), from_word(ServiceKind::from_word);
    WORKLOAD "workload" as "Workload": Kind::Choice(WorkloadKind::WORDS),
        "What clients do with the lock: one update, a scheduled job that sends an e-mail, or a leader that keeps writing.",
        always, params.workload, word(WorkloadKind::word), from_word(WorkloadKind::from_word);
    SCENARIO "scenario" as "Scenario": Kind::Choice(Scenario::WORDS), "What happens to client A.",
        always, params.scenario, word(Scenario::word), from_word(Scenario::from_word);
    STORAGE "storage" as "The storage checks": Kind::Choice(Policy::WORDS),
        "What the storage checks before it saves: nothing, fencing tokens, versions, lock values, the idempotency key of a scheduled job, or the lock itself, in the same transaction of an SQL database.",
        always, params.storage, word(Policy::word), from_word(Policy::from_word);
    MARK "mark" as "Clients send their token with reads too": Kind::Switch, "Whether clients also send their fencing token when they read, so that the storage remembers it from then on.",
        |params| params.storage == Policy::Fencing && !is_scheduled(params), params.fence_reads, Value::Switch, Value::switch;
    LEASE "lease" as "Lease": Kind::SecondsOr(ranges::LEASE, NO_EXPIRY), "How long a lease lasts, in seconds. With `none`, a key of Redis never expires. PostgreSQL has no lease.",
        |params| params.profile().has_lease(), params.lease, |lease: Duration| lease.finite().map_or(Value::Word(NO_EXPIRY), Value::Length),
        |value: Value| value.length().or(Some(Duration::FOREVER));
    PAUSE "pause" as "Pause": Kind::Seconds(ranges::PAUSE), "How long the fault of the scenario lasts, in seconds.",
        |params| params.pause_meaning().is_some(), params.pause, Value::Length, Value::length;
    DOWN "down" as "While the service is down": Kind::Choice(OutageForm::WORDS),
        "The form of the outage in the scenario `outage`: requests hang until the client’s timeout, they are refused at once, or the servers restart and forget what they had not stored.",
        |params| params.scenario == Scenario::Outage, params.down, word(OutageForm::word), from_word(OutageForm::from_word);
    RENEW "renew" as "A holder renews its lease": Kind::Choice(Renewal::WORDS),
        "Whether clients renew their lease while they work. `auto` does what the service’s usual library does. `work` stops at the write, as `auto` does in the scenario `delay`.",
        |params| releases(params) && params.profile().expires(), params.renew, word(Renewal::word), from_word(Renewal::from_word);
    CHECK "check" as "Clients check their lease before they write": Kind::Switch, "Whether clients look at their lease right before they write.",
        always, params.check, Value::Switch, Value::switch;
    OBEY "obey" as "Clients stop when they learn that their lease is over": Kind::Switch, "Whether clients stop as soon as they learn that their lease is over.",
        always, params.abort_on_lease_loss, Value::Switch, Value::switch;
    AGAIN "again" as "Clients begin again if they could not save": Kind::Switch, "Whether clients start again, up to two times, if they end without a confirmed write. A leader that has given up competes again, any number of times.",
        |params| !is_scheduled(params), params.retry_job, Value::Switch, Value::switch;
    WORK "work" as "Work": Kind::Seconds(ranges::WORK), "How long clients work between reading and writing, in seconds. A leader takes at least 0.1.",
        always, params.work, Value::Length, Value::length;
    EVERY "every" as "The job is due every": Kind::Seconds(ranges::EVERY), "How often a scheduled job is due, in seconds.",
        is_scheduled, params.every, Value::Length, Value::length;
    HOLD "hold" as "Minimum hold": Kind::Seconds(ranges::HOLD), "How long a client keeps the lock at the least, in seconds, as ShedLock’s `lockAtLeastFor`. A lease that is not renewed still ends it.",
        releases, params.hold, Value::Length, Value::length;
    INTERVAL "interval" as "Time between renewals": Kind::SecondsOr(ranges::RENEWAL, AUTO), "The time between two renewals, in seconds. `auto` is a third of the lease, half of it with Consul and ShedLock, and 2/15 with Kubernetes (RetryPeriod). A leader on PostgreSQL checks its lock every 5 s.",
        Params::has_renewals, params.interval, length_or_auto, |value: Value| Some(value.length());
    DEADLINE "deadline" as "Deadline for a renewal": Kind::SecondsOr(ranges::RENEWAL, AUTO),
        "How long a holder tries to renew before it stops its work, in seconds from the start of the first renewal that fails. `auto` does what the service’s usual library does.",
        Params::has_renewals, params.deadline, length_or_auto, |value: Value| Some(value.length());
    UNLOCK "unlock" as "Clients release the lock": Kind::Choice(Unlock::WORDS), "Whether a client releases when its write is confirmed, or already when it has sent it, as inside a transaction.",
        |params| releases(params) && params.storage != Policy::Transaction, params.unlock, word(Unlock::word), from_word(Unlock::from_word);
    SHUTDOWN "shutdown" as "A client that is shut down": Kind::Choice(Shutdown::WORDS), "Whether a client that is shut down releases its lock. `auto` does what the service’s usual library does.",
        |params| has_stop(params) || params.profile().is_timed_by_waiters(), params.shutdown, word(Shutdown::word), from_word(Shutdown::from_word);
    CLIENTS "clients" as "Clients": Kind::Integer(CLIENT_COUNTS), "How many clients want the lock.",
        always, params.clients, number, small_number;
    LATENCY "latency" as "Latency": Kind::Millis(ranges::LATENCY), "How long a message takes, in milliseconds.",
        always, params.latency, Value::Length, Value::length;
    JITTER "jitter" as "Jitter": Kind::Millis(ranges::LATENCY), "How much longer a message can take, at random, in milliseconds.",
        always, params.jitter, Value::Length, Value::length;
    SEED "seed" as "Random seed": Kind::Integer(0..=u32::MAX), "The random seed, for jitter, waits between two tries, and lock values.",
        |params| params.profile().is_random || !params.jitter.is_zero(), params.seed, Value::Number, Value::number;
    FAULTS "faults" as "Faults": Kind::Faults, "The faults of the scenario `custom`.",
        |params| params.scenario == Scenario::Custom, params.faults, Value::Faults, Value::faults;
    JOB "job" as "A’s job": Kind::Choice(JobOfA::WORDS),
        "What A does differently in the scenario `custom`: nothing, it checks its lease before it writes, it works for as long as `pause` says, or it works that long and renews its lease.",
        |params| params.scenario == Scenario::Custom, params.job, word(JobOfA::word), from_word(JobOfA::from_word);
    STARTS "starts" as "Clients ask for the lock": Kind::Starts, "When each client asks for the lock, in seconds.",
        always, params.starts, Value::Starts, Value::starts;
    TICK "tick" as "ZooKeeper’s tick": Kind::Seconds(ranges::TICK), "ZooKeeper’s tick, in seconds.",
        |params| params.has_option(ServiceOption::Tick), params.tick, Value::Length, Value::length;
    MAX_SESSION "maxsession" as "The longest session": Kind::SecondsOr(ranges::LEASE, AUTO), "The longest session that ZooKeeper grants (`maxSessionTimeout`), in seconds. `auto` is 20 ticks.",
        |params| params.has_option(ServiceOption::MaxSession), params.max_session, length_or_auto, |value: Value| Some(value.length());
    LOCK_DELAY "lockdelay" as "Lock-delay": Kind::SecondsOr(ranges::LOCK_DELAY, AUTO), "How long a lock is kept back after its holder has failed, in seconds. `auto` is 0 with Chubby and 15 with Consul.",
        |params| params.has_option(ServiceOption::LockDelay), params.lockdelay, length_or_auto, |value: Value| Some(value.length());
    DB_TIME "dbtime" as "Use the database’s clock": Kind::Switch, "Whether ShedLock goes by the database’s clock (`usingDbTime`), and not by the clock of each client.",
        |params| params.has_option(ServiceOption::DbTime), params.dbtime, Value::Switch, Value::switch;
    POOL "pool" as "Connection pool": Kind::Choice(Pool::WORDS), "The pool mode of a PgBouncer in front of PostgreSQL. `session` is the same as no pool.",
        |params| params.has_option(ServiceOption::Pool), params.pool, word(Pool::word), from_word(Pool::from_word);
    KEEPALIVE "keepalive" as "A silent host is dropped after": Kind::Seconds(ranges::KEEPALIVE), "How long PostgreSQL keeps the connection of a host that does not answer, in seconds: the idle time of TCP keepalive, and all its probes.",
        |params| params.has_option(ServiceOption::Keepalive), params.keepalive, Value::Length, Value::length;
    UNLUCKY "unlucky" as "Waiters draw the worst waits": Kind::Switch, "Whether a waiter that polls draws the random waits that delay its takeover most.",
        |params| params.has_option(ServiceOption::Unlucky), params.unlucky, Value::Switch, Value::switch;
    NODES "nodes" as "Servers": Kind::Choice(SERVER_COUNTS), "How many servers Redlock has.",
        |params| params.has_option(ServiceOption::Nodes), params.nodes, server_count,
        |value: Value| value.word().and_then(|word| word.parse().ok());
    RETRY "retry" as "Delay between tries": Kind::Millis(ranges::RETRY),
        "How long clients of Redis, Redlock and ShedLock wait before they try again, in milliseconds. Up to a quarter is added at random, unless a library has its own rule.",
        |params| params.has_option(ServiceOption::Retry), params.retry, Value::Length, Value::length;
    TRIES "tries" as "A waiter’s tries": Kind::IntegerOr(ranges::TRIES, ENDLESS), "After how many tries a client of Redis, Redlock or ShedLock gives up. A scheduled job always tries once.",
        |params| params.has_option(ServiceOption::Tries) && !is_scheduled(params), params.tries,
        |tries: Option<u32>| tries.map_or(Value::Word(ENDLESS), Value::Number), |value: Value| Some(value.number());
    ONCE "once" as "Redis grants the lock only once in each period": Kind::Switch, "Whether a scheduled job on a single Redis also sets a key for its period, and never deletes it. Laravel’s `onOneServer()` keeps such a key for an hour.",
        |params| params.has_option(ServiceOption::Once) && is_scheduled(params), params.once, Value::Switch, Value::switch;
    TOKEN "token" as "Fencing token": Kind::Choice(TokenSource::WORDS), "Whether a Redis server counts its holders with `INCR`, as a fencing token.",
        |params| params.has_option(ServiceOption::Token), params.token, word(TokenSource::word), from_word(TokenSource::from_word);
    RELEASE "release" as "Giving the lock back": Kind::Choice(ReleaseMode::WORDS), "How clients of Redis, ShedLock and Kubernetes release the lock: `safe` frees it only if it is still their own.",
        |params| params.has_option(ServiceOption::Release), params.release, word(ReleaseMode::word), from_word(ReleaseMode::from_word);
    EXTEND "extend" as "Renewing a key that is not one’s own any more": Kind::Choice(RenewMode::WORDS),
        "What a Redis client does when it renews a key that it no longer owns. safe: nothing. naive: it sets the key again if it is gone. blind: it extends the key, whoever owns it.",
        |params| params.has_option(ServiceOption::Extend), params.extend, word(RenewMode::word), from_word(RenewMode::from_word);
    RECHECK "recheck" as "Clients check that their key still exists after waiting": Kind::Switch, "Whether a client of etcd checks that its own key is still there when its turn comes. It does since version 3.5.",
        |params| params.has_option(ServiceOption::Recheck), params.recheck, Value::Switch, Value::switch;
    LAG "lag" as "The replica is behind by": Kind::Millis(ranges::LAG),
        "How far the replica of Redis, or of ShedLock’s database, is behind, in milliseconds. In the scenario `failover` it does not know A’s lock yet. `storage=transaction` assumes no lag.",
        |params| params.has_option(ServiceOption::Lag) && has_failover(params) && params.storage != Policy::Transaction,
        params.lag, Value::Length, Value::length;
    CLOCK "clock" as "Clocks are set": Kind::Choice(ClockSetting::WORDS), "Whether wrong clocks are set at once or little by little.",
        sets_clocks, params.clock, word(ClockSetting::word), from_word(ClockSetting::from_word);
    SLEW "slew" as "A clock runs too fast by": Kind::Integer(SLEW_RATES),
        "How much faster a clock runs while it is slewed, in parts per million. ntpd uses 500, chrony up to 83,333.",
        |params| sets_clocks(params) && params.clock == ClockSetting::Slew,
        params.slew, |rate: Ppm| Value::Number(rate.get()), |value: Value| value.number().map(Ppm::new);
    SEQUENCER "sequencer" as "The storage compares a sequencer with": Kind::Choice(SequencerCheck::WORDS), "Whether the storage compares Chubby’s sequencer with the latest it has seen, or asks Chubby.",
        |params| params.has_option(ServiceOption::Sequencer) && params.storage == Policy::Fencing,
        params.sequencer, word(SequencerCheck::word), from_word(SequencerCheck::from_word);
    RESTART "restart" as "A server without memory comes back": Kind::Choice(Restart::WORDS), "Whether a server that has lost its keys comes back at once, or only when every lease is over.",
        |params| params.has_option(ServiceOption::Restart) && has_restart(params),
        params.restart, word(Restart::word), from_word(Restart::from_word);
    T "t": Kind::Seconds(Duration::ZERO..=LATEST), "Which moment of the run is shown, in seconds.",
        always, view.t, Value::Length, Value::length;
    EMBED "embed": Kind::Switch, "An old key. It opens `v1/`, which shows only the figure.",
        always, view.embed, Value::Switch, Value::switch;
    THEME "theme": Kind::Choice(ThemeChoice::WORDS), "The colours of the page.",
        always, view.theme, word(ThemeChoice::word), from_word(ThemeChoice::from_word);
    CONTROLS "controls": Kind::Controls, "What readers of an embedded figure can change.",
        always, view.controls, Value::Controls, Value::controls;
    QUIZ "quiz": Kind::Quiz,
        "A question that stops the run until it is answered: what is stored, or who has the lock.",
        always, view.quiz, Value::Quiz, Value::quiz;
    ASK "ask": Kind::Ask,
        "With `search`, the page searches for a fault that breaks the lock. The old `lease` opens the check with the settings of the run.",
        always, view.ask, Value::Ask, Value::ask;
    VEIL "veil": Kind::Switch,
        "Whether the run shows only what client A knows: no other lane, no freeze, and no verdict.",
        always, view.veil, Value::Switch, Value::switch;
    PRESENT "present": Kind::Switch, "Whether the run fills the screen, for a lecture.",
        always, view.present, Value::Switch, Value::switch;
    IMPOSSIBLE "impossible": Kind::Switch, "Whether the answer to the exercise is that it cannot be done.",
        always, view.impossible, Value::Switch, Value::switch;
}

const NO_EXPIRY: &str = "none";
const ENDLESS: &str = "endless";
const AUTO: &str = "auto";

fn length_or_auto(length: Option<Duration>) -> Value {
    length.map_or(Value::Word(AUTO), Value::Length)
}

fn is_scheduled(params: &Params) -> bool {
    params.workload == WorkloadKind::Cron
}

/// Whether clients release the lock after their write.
fn releases(params: &Params) -> bool {
    params.workload != WorkloadKind::Leader
}

/// Whether a client is shut down.
fn has_stop(params: &Params) -> bool {
    let is_listed = params.faults.iter().any(|fault| fault.kind == FaultKind::Stop);
    params.scenario == Scenario::Stop || params.scenario == Scenario::Custom && is_listed
}

/// Whether a clock can be set in this run, or in a run that a search tries.
fn sets_clocks(params: &Params) -> bool {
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
        Scenario::Failover => params.profile().failover == Failover::Restart,
        Scenario::Outage => params.down == OutageForm::Forget,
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
        | Scenario::Late => false,
    }
}

fn word<T>(word: fn(T) -> &'static str) -> impl Fn(T) -> Value {
    move |one| Value::Word(word(one))
}

fn from_word<T>(from_word: fn(&str) -> Option<T>) -> impl Fn(Value) -> Option<T> {
    move |value| value.word().and_then(from_word)
}

fn number(small: u8) -> Value {
    Value::Number(small.into())
}

fn small_number(value: Value) -> Option<u8> {
    value.number().and_then(|number| number.try_into().ok())
}

fn server_count(nodes: u8) -> Value {
    Value::Word(match nodes {
        1 => "1",
        3 => "3",
        7 => "7",
        _ => "5",
    })
}

/// The table of all keys for the documentation: the name, the values, the default and the meaning
/// of each, with code between backticks.
#[cfg(not(target_arch = "wasm32"))]
pub fn rows() -> Vec<[String; 4]> {
    let code = |text: &str| if text.is_empty() { String::new() } else { format!("`{text}`") };
    let row = |key: &&Key| {
        let values = match &key.kind {
            Kind::Choice(words) => code(&words.join("`, `")),
            Kind::SecondsOr(_, word) | Kind::IntegerOr(_, word) => {
                format!("{}, `{word}`", key.kind.range())
            }
            Kind::Switch => "`on`, `off`".into(),
            Kind::Faults | Kind::Starts => "see below".into(),
            Kind::Controls => "a list, such as `service:locked,pause`, or `none`".into(),
            Kind::Ask => "`none`, `search`, `lease`; with details, such as `search:late:2`".into(),
            Kind::Quiz => "`none`, `stored`, `holder`; with a moment, such as `holder~6.5`".into(),
            Kind::Seconds(_) | Kind::Millis(_) | Kind::Integer(_) => key.kind.range(),
        };
        [code(key.name), values, code(&key.kind.print(key.default())), key.help.into()]
    };
    let compare = [
        code(COMPARE),
        "see below".into(),
        String::new(),
        "A second run, shown below this one.".into(),
    ];
    KEYS.iter().map(row).chain([compare]).collect()
}
