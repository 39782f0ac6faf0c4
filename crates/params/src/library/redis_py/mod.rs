//! redis-py's `Lock`.
//!
//! A waiter retries at a fixed interval, `sleep`, without jitter (`lock.py`, `acquire`). It does
//! not check how long a grant took to arrive. With `abort`, the example client renews from a
//! separate thread, and confirms the lock before it works. A signal handler that exits raises its
//! exception inside `acquire`, before the code that would release the lock. In one real run, each
//! attempt took about 8 ms longer than `sleep` and the round trip.

pub(super) mod caveats;
pub(super) mod syntax;

use locksim_model::protocol::{
    BackoffJitter, CleanupPolicy, ClientConnection, ClientRules, ExponentialBackoff,
    KeyClientRules, RequestErrorPolicy, RequestTimeout, Resends, StaleGrant, Transport,
};
use locksim_model::{Duration, Service, ServiceKind, Setup, WorkloadKind};

use super::{
    ConnectionProfile, ConnectionSpec, ExampleClient, Field, FieldCondition, Language,
    LibraryGuide, LibraryId, LibraryNote, LibrarySpec, LogMessage, NoteTopic, Remedy, Renewer,
    SymptomId, Unit, Variant,
};
use crate::schema::{ABORT, LEASE, MAX_WAIT, RENEW, RETRY};
use crate::{ConnectionParams, Params, RenewRetry};

/// The arguments of `Redis.lock()`.
struct Settings {
    /// The lease duration. With `None`, the lock never expires.
    timeout: Option<Duration>,
    sleep: Duration,
    blocking_timeout: Option<Duration>,
}

impl Settings {
    fn from_params(params: &Params) -> Settings {
        Settings {
            timeout: params.lease.finite(),
            sleep: params.retry,
            blocking_timeout: params.max_wait,
        }
    }

    fn configure(&self, setup: &mut Setup) {
        if let Service::Redis(service) = &mut setup.service {
            service.lease = self.timeout.unwrap_or(Duration::FOREVER);
            service.polling.retry_delay = self.sleep;
            service.polling.max_wait = self.blocking_timeout;
        }
        setup.client_rules = ClientRules::Keys(KeyClientRules {
            renewal_delay: Duration::from_millis(100),
            retry_jitter: Some(Duration::ZERO),
            polling_drift: Duration::from_millis(10),
            cleanup: CleanupPolicy::LeaveToExpire,
            is_interrupted_by_shutdown: true,
            blocks_by_default: true,
            stale_grant: StaleGrant::LeftToApplication,
            ..KeyClientRules::STANDARD
        });
    }
}

/// `ExponentialWithJitterBackoff`, with the base and the cap that `Redis()` gives it.
const RESEND_BACKOFF: ExponentialBackoff = ExponentialBackoff {
    first: Duration::from_millis(20),
    growth_percent: 200,
    longest: Duration::from_secs(1),
    jitter: BackoffJitter::Full,
};

/// The defaults of `Redis()` (`redis/_defaults.py`). The renewal loop is the user's own.
const CONNECTION: ConnectionSpec = ConnectionSpec {
    defaults: |_| ConnectionParams {
        request_timeout: Some(RequestTimeout::After(Duration::from_secs(5))),
        request_retries: Some(10),
        renew_retry: Some(RenewRetry::Never),
        ..ConnectionParams::AUTO
    },
    adapt: |_, settings, connection| {
        let retries = settings.request_retries.unwrap_or_default();
        ClientConnection {
            transport: Transport::ReplacedOnTimeout,
            resends: Resends {
                after_timeout: retries,
                after_error: retries,
                backoff: RESEND_BACKOFF,
                includes_acquire: true,
            },
            on_error: RequestErrorPolicy::Throws {
                min_retry_time: Duration::ZERO,
                max_retry_time: Duration::ZERO,
            },
            ..connection
        }
    },
    tuned: ConnectionParams {
        request_timeout: Some(RequestTimeout::After(Duration::from_millis(500))),
        request_retries: Some(0),
        renew_retry: Some(RenewRetry::Prompt),
        ..ConnectionParams::AUTO
    },
    profiles: &[
        ConnectionProfile {
            name: "from_url()",
            defaults: ConnectionParams { request_retries: Some(0), ..ConnectionParams::AUTO },
        },
        ConnectionProfile {
            name: "redis-py before 8.0",
            defaults: ConnectionParams {
                request_timeout: Some(RequestTimeout::NONE),
                request_retries: Some(0),
                ..ConnectionParams::AUTO
            },
        },
    ],
};

const BEHAVIOR: &str = "Without a timeout, the lock never expires. It is renewed only when you \
    call reacquire(), which requires thread_local=False if you call it from another thread. A \
    scheduled job needs blocking=False. Otherwise, the second instance waits and then runs the job \
    too. Nothing tells a holder that its lock is lost, and a waiter raises an exception while Redis \
    is unavailable.";

pub const UNMODELED_OPTIONS: &[&str] = &[
    "extend()’s additional_time",
    "socket_connect_timeout",
    "socket_keepalive",
    "the backoff of retry",
    "health_check_interval",
];

pub static LIBRARY: LibrarySpec = LibrarySpec {
    id: LibraryId::RedisPy,
    name: "redis-py",
    aliases: &[],
    version: "8.2.1",
    source_url: "https://github.com/redis/redis-py/blob/master/redis/lock.py",
    service: ServiceKind::Redis,
    workloads: &[WorkloadKind::Update, WorkloadKind::Cron],
    renewer: Renewer::Application,
    reports_loss: false,
    releases_at_shutdown: false,
    defaults: &[(&LEASE, "none"), (&RETRY, "100")],
    configure: |params, setup| Settings::from_params(params).configure(setup),
    connection: CONNECTION,
    rules: |_| Vec::new(),
    fields: &[
        Field::new("timeout", &LEASE, Unit::Seconds),
        Field::new("sleep", &RETRY, Unit::Seconds),
        Field::new(
            "reacquire()",
            &RENEW,
            Unit::Choice(&[("auto", "never called"), ("on", "called during the work")]),
        )
        .only_when(FieldCondition::NotLeader),
        Field::new("blocking_timeout", &MAX_WAIT, Unit::Seconds),
        Field::KEY_PER_PERIOD,
    ],
    adjust: None,
    manages_storage: false,
};

pub static GUIDE: LibraryGuide = LibraryGuide {
    behavior: BEHAVIOR,
    messages: &[
        LogMessage {
            text: "Cannot release a lock that's no longer owned",
            symptom: SymptomId::LockNotOwned,
        },
        LogMessage { text: "LockNotOwnedError", symptom: SymptomId::LockNotOwned },
    ],
    remedies: &[
        Remedy {
            name: "Set a timeout",
            problem_query: "work=1&scenario=custom&faults=crash:A:0.5",
            change: &[(&LEASE, "3")],
        },
        Remedy {
            name: "Raise the timeout",
            problem_query: "lease=3&work=4&scenario=normal",
            change: &[(&LEASE, "6")],
        },
        Remedy {
            name: "Call reacquire()",
            problem_query: "lease=3&work=4&scenario=normal",
            change: &[(&RENEW, "on"), (&ABORT, "on")],
        },
    ],
    outage_remedy: None,
    notes: &[
        LibraryNote {
            topic: NoteTopic::Change(&MAX_WAIT),
            text: "blocking=False overrides any blocking_timeout, so a waiter waits only without it.",
        },
        LibraryNote {
            topic: NoteTopic::Renewal,
            text: "The limits assume that you renew with reacquire(), which needs thread_local=False in \
            another thread. extend() adds to the remaining \
            time unless you pass replace_ttl=True, so the lock can then outlive a crash for much longer.",
        },
    ],
};

pub static EXAMPLE_CLIENT: ExampleClient = ExampleClient {
    language: Language::Python,
    file: "main.py",
    template: include_str!("main.py"),
    variants: &[
        Variant { name: "update", title: "A lock", query: "lease=5" },
        Variant {
            name: "renewing",
            title: "A lock with reacquire()",
            query: "lease=6&renew=on&abort=on",
        },
        Variant {
            name: "job",
            title: "A job with blocking=False",
            query: "workload=cron&lease=5&max-wait=0",
        },
        Variant { name: "update", title: "A job that waits", query: "workload=cron&lease=5" },
        Variant {
            name: "once",
            title: "A job with one key per period",
            query: "workload=cron&lease=5&once=on",
        },
        Variant {
            name: "bounded-wait",
            title: "A lock with blocking_timeout",
            query: "lease=5&max-wait=8",
        },
        Variant {
            name: "bounded-wait",
            title: "A job with blocking_timeout",
            query: "workload=cron&lease=5&max-wait=2",
        },
    ],
};
