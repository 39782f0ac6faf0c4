//! Redisson's `RLock`.
//!
//! The watchdog runs on a timer with 100 ms ticks. Redisson retries a failed command four times,
//! waiting up to 2 s each time (`BaseConfig`). The watchdog then waits another third of the lease
//! before it renews again. The model relies only on that next renewal, not on the retries. A real
//! run shows that after a process pause, a renewal can time out and be retried up to a second
//! later.
//!
//! A waiter subscribes to the release, and otherwise sleeps for the TTL that it last saw
//! (`RedissonLock.lock`). A command fails after its 3 s timeout, or after its last retry.

pub(super) mod caveats;
pub(super) mod syntax;

use locksim_model::protocol::{
    CleanupPolicy, ClientConnection, ClientRules, KeyClientRules, ReconnectBackoff, RenewalRetry,
    RequestErrorPolicy, RequestTimeout, StaleGrant, Transport,
};
use locksim_model::{Duration, ServiceKind, Setup, WorkloadKind};

use super::{
    ConnectionProfile, ConnectionSpec, ExampleClient, Field, FieldCondition, Language,
    LibraryGuide, LibraryId, LibraryNote, LibrarySpec, LogMessage, NoteTopic, Remedy, Renewer,
    SymptomId, Unit, Variant,
};
use crate::schema::{LEASE, MAX_WAIT, RENEW};
use crate::{ConnectionParams, Params, RenewRetry, ranges};

/// The argument of `lock()`, and the watchdog's configuration.
struct Settings {
    /// A fixed lease, which turns the watchdog off.
    lease_time: Option<Duration>,
    /// The lease that the watchdog keeps renewing if there is no `lease_time`.
    lock_watchdog_timeout: Duration,
}

impl Settings {
    fn from_params(params: &Params) -> Settings {
        // The URL parameter `lease` is the watchdog timeout if the client renews, and the fixed
        // lease time otherwise.
        let lease_time = if params.renews() { None } else { Some(params.lease) };
        Settings { lease_time, lock_watchdog_timeout: params.lease }
    }

    fn configure(&self, setup: &mut Setup) {
        let lease = self.lease_time.unwrap_or(self.lock_watchdog_timeout);
        setup.service = setup.service.with_lease(lease);
        setup.client_rules = ClientRules::Keys(KeyClientRules {
            renewal_delay: Duration::from_millis(200),
            resume_delay: Duration::from_millis(1_100),
            stale_grant: StaleGrant::Accepted,
            is_reentrant: true,
            cleanup: CleanupPolicy::LeaveToExpire,
            subscribes_to_release: true,
            blocks_by_default: true,
            ..KeyClientRules::STANDARD
        });
    }
}

/// The timeout that stands for none, which Redisson does not offer.
const MAX_TIMEOUT: Duration = *ranges::REQUEST_TIMEOUT.end();

/// The defaults of `BaseConfig`. Only a ping closes a silent connection, and it has one interval to be
/// answered (`PingConnectionHandler`), so that takes up to two.
const CONNECTION: ConnectionSpec = ConnectionSpec {
    defaults: |_| ConnectionParams {
        request_timeout: Some(RequestTimeout::After(Duration::from_secs(3))),
        silence_timeout: Some(Duration::from_secs(60)),
        renew_retry: Some(RenewRetry::Next),
        ..ConnectionParams::AUTO
    },
    adapt: |_, _, connection| {
        let timeout = connection.request_timeout.for_deadline(Duration::ZERO).min(MAX_TIMEOUT);
        ClientConnection {
            transport: Transport::LongLived,
            // The client repeats a command that gets no reply.
            request_timeout: ClientConnection::IDEAL.request_timeout,
            acquire_timeout: Some(timeout),
            connect_timeout: Duration::from_secs(10),
            reconnect: ReconnectBackoff::uniform(Duration::ZERO..=Duration::from_secs(3)),
            on_error: RequestErrorPolicy::Throws {
                min_retry_time: Duration::from_secs(3),
                max_retry_time: Duration::from_secs(6),
            },
            renewal_retry: match connection.renewal_retry {
                RenewalRetry::AfterInterval => RenewalRetry::NextInterval(Duration::from_secs(2)),
                other => other,
            },
            ..connection
        }
    },
    tuned: ConnectionParams {
        silence_timeout: Some(Duration::from_secs(2)),
        ..ConnectionParams::AUTO
    },
    profiles: &[ConnectionProfile {
        name: "Redisson up to 3.43",
        defaults: ConnectionParams {
            renew_retry: Some(RenewRetry::Never),
            ..ConnectionParams::AUTO
        },
    }],
};

const BEHAVIOR: &str = "Without a lease time, a watchdog renews the lock every third of \
    lockWatchdogTimeout, even if your thread hangs. Only unlock() tells you that the lock was \
    lost. If Sentinel or a replica is configured, lock() waits for the replica unless it is \
    disconnected. The model simulates a client with a single address, which never waits.";

pub const UNMODELED_OPTIONS: &[&str] = &[
    "connectTimeout",
    "retryAttempts",
    "retryDelay",
    "reconnectionDelay",
    "subscriptionTimeout",
    "idleConnectionTimeout",
    "the TCP keepalive options",
    "tcpUserTimeout",
    "dnsMonitoringInterval",
    "slavesSyncTimeout",
    "checkLockSyncedSlaves",
    "fairLockWaitTimeout",
];

pub static LIBRARY: LibrarySpec = LibrarySpec {
    id: LibraryId::Redisson,
    name: "Redisson",
    aliases: &[],
    version: "4.8.0",
    source_url: "https://github.com/redisson/redisson",
    service: ServiceKind::Redis,
    workloads: &[WorkloadKind::Update, WorkloadKind::Cron],
    renewer: Renewer::Library,
    reports_loss: false,
    releases_at_shutdown: false,
    defaults: &[(&LEASE, "30"), (&RENEW, "on")],
    configure: |params, setup| Settings::from_params(params).configure(setup),
    connection: CONNECTION,
    rules: |_| Vec::new(),
    fields: &[
        Field::new(
            "lock()",
            &RENEW,
            Unit::Choice(&[("off", "with a lease time"), ("on", "without a lease time")]),
        )
        .only_when(FieldCondition::NotLeader),
        Field::new("lockWatchdogTimeout", &LEASE, Unit::Millis).only_when(FieldCondition::Renewing),
        Field::new("leaseTime", &LEASE, Unit::Millis)
            .only_when(FieldCondition::NotRenewing)
            .without_default(),
        Field::new("waitTime", &MAX_WAIT, Unit::Millis),
        Field::KEY_PER_PERIOD,
    ],
    adjust: None,
    manages_storage: false,
};

pub static GUIDE: LibraryGuide = LibraryGuide {
    behavior: BEHAVIOR,
    messages: &[
        LogMessage { text: "None of slaves were synced", symptom: SymptomId::TwoHolders },
        LogMessage {
            text: "attempt to unlock lock, not locked by current thread",
            symptom: SymptomId::LockNotOwned,
        },
    ],
    remedies: &[
        Remedy {
            name: "Omit the lease time",
            problem_query: "renew=off&lease=3&work=5&scenario=normal",
            change: &[(&RENEW, "on")],
        },
        Remedy {
            name: "Raise lockWatchdogTimeout",
            problem_query: "lease=3&work=3&scenario=custom&faults=pause:A:0.5:4",
            change: &[(&LEASE, "9")],
        },
    ],
    outage_remedy: None,
    notes: &[
        LibraryNote {
            topic: NoteTopic::Change(&RENEW),
            text: "Do this only if your code always calls unlock(). Otherwise, the watchdog holds \
                the lock forever.",
        },
        LibraryNote {
            topic: NoteTopic::Outage,
            text: "Redisson retries a failed renewal a few times, so it often survives longer \
                outages. The model does not rely on those retries.",
        },
    ],
};

pub static EXAMPLE_CLIENT: ExampleClient = ExampleClient {
    language: Language::Java,
    file: "Main.java",
    template: include_str!("Main.java"),
    variants: &[
        Variant { name: "watchdog", title: "lock() with the watchdog", query: "lease=9" },
        Variant {
            name: "lease-time",
            title: "lock() with a lease time",
            query: "lease=5&renew=off",
        },
        Variant {
            name: "job",
            title: "A job with tryLock()",
            query: "workload=cron&lease=9&max-wait=0",
        },
        Variant { name: "watchdog", title: "A job with lock()", query: "workload=cron&lease=9" },
        Variant {
            name: "once",
            title: "A job with one key per period",
            query: "workload=cron&lease=9&once=on",
        },
        Variant {
            name: "bounded-wait",
            title: "tryLock() with a wait time",
            query: "lease=5&renew=off&max-wait=8",
        },
        Variant {
            name: "bounded-wait",
            title: "A job that waits in tryLock()",
            query: "workload=cron&lease=5&renew=off&max-wait=2",
        },
    ],
};
