//! redsync, a Redlock implementation for Go.
//!
//! A waiter makes 32 attempts, 50 to 250 ms apart (`redsync.go`, `NewMutex`). The example client
//! renews from a separate goroutine. If tuned, it retries a failed renewal after 0.5 s. After many failures,
//! go-redis tries to reconnect only once per second (`internal/pool`, `tryDial`).

pub(super) mod caveats;
pub(super) mod syntax;

use locksim_model::protocol::{
    CleanupPolicy, ClientConnection, ClientRules, ExponentialBackoff, KeyClientRules,
    ReconnectBackoff, RenewalRetry, RequestTimeout, Resends, Transport,
};
use locksim_model::{Duration, Service, ServiceKind, Setup, WorkloadKind};

use super::{
    ConnectionProfile, ConnectionSpec, ExampleClient, Field, FieldCondition, Language,
    LibraryGuide, LibraryId, LibraryNote, LibrarySpec, LogMessage, NoteTopic, Remedy, Renewer,
    SymptomId, Unit, Variant,
};
use crate::schema::{ABORT, LEASE, NODES, RENEW, RETRY, TRIES};
use crate::{ConnectionParams, Params, RenewRetry};

/// The options of `NewMutex`, and the number of Redis servers.
struct Settings {
    expiry: Duration,
    /// The maximum number of attempts. `None` means unlimited.
    tries: Option<u32>,
    /// The mean of the random delay between two attempts.
    retry_delay: Duration,
    servers: u8,
}

impl Settings {
    fn from_params(params: &Params) -> Settings {
        Settings {
            expiry: params.lease,
            tries: params.tries,
            retry_delay: params.retry,
            servers: params.nodes,
        }
    }

    fn configure(&self, setup: &mut Setup) {
        if let Service::Redlock(service) = &mut setup.service {
            service.lease = self.expiry;
            service.polling.max_attempts = self.tries;
            service.polling.retry_delay = self.retry_delay;
            service.nodes = self.servers;
        }
        setup.client_rules = ClientRules::Keys(KeyClientRules {
            renewal_delay: Duration::from_millis(100),
            retry_jitter: Some(Duration::from_millis(100)),
            cleanup: CleanupPolicy::Blocking,
            ..KeyClientRules::STANDARD
        });
    }
}

/// What go-redis is certain to resend. A retry opens a new connection, and an error while it does is
/// final, although it dials five times, 0.1 s apart. The context of an attempt to lock ends sooner.
const RESENDS: Resends = Resends {
    after_timeout: 1,
    after_error: 4,
    backoff: ExponentialBackoff::constant(Duration::from_millis(100)),
    includes_acquire: false,
};

/// The defaults of go-redis (`options.go`, `Options.init`). The renewal loop is the user's own.
const CONNECTION: ConnectionSpec = ConnectionSpec {
    defaults: |_| ConnectionParams {
        request_timeout: Some(RequestTimeout::After(Duration::from_secs(5))),
        request_retries: Some(3),
        renew_retry: Some(RenewRetry::Never),
        ..ConnectionParams::AUTO
    },
    adapt: |_, settings, connection| ClientConnection {
        transport: Transport::ReplacedOnTimeout,
        reconnect: ReconnectBackoff::uniform(Duration::ZERO..=Duration::from_secs(1)),
        resends: if settings.request_retries == Some(0) { Resends::NONE } else { RESENDS },
        renewal_retry: match connection.renewal_retry {
            RenewalRetry::OnTimeout => RenewalRetry::After(Duration::from_millis(1_500)),
            other => other,
        },
        ..connection
    },
    tuned: ConnectionParams {
        request_timeout: Some(RequestTimeout::After(Duration::from_millis(500))),
        request_retries: Some(0),
        renew_retry: Some(RenewRetry::Prompt),
        ..ConnectionParams::AUTO
    },
    profiles: &[ConnectionProfile {
        name: "go-redis 9.7",
        defaults: ConnectionParams {
            request_timeout: Some(RequestTimeout::After(Duration::from_secs(3))),
            ..ConnectionParams::AUTO
        },
    }],
};

const BEHAVIOR: &str = "A waiter returns an error when it runs out of attempts, after about 5 s \
    by default. A job that calls Lock() instead of TryLock() waits too. The lock is renewed only \
    when you call Extend(), and nothing stops a holder that has lost it.";

pub const UNMODELED_OPTIONS: &[&str] = &[
    "WithRetryDelay",
    "WithRetryDelayFunc",
    "WithDriftFactor",
    "WithTimeoutFactor",
    "WithFailFast",
    "WithSetNXOnExtend",
    "go-redis’s options other than ReadTimeout and MaxRetries",
    "a deadline on the context",
];

pub static LIBRARY: LibrarySpec = LibrarySpec {
    id: LibraryId::Redsync,
    name: "redsync",
    aliases: &[],
    version: "4.18.1",
    source_url: "https://github.com/go-redsync/redsync",
    service: ServiceKind::Redlock,
    workloads: &[WorkloadKind::Update, WorkloadKind::Cron],
    renewer: Renewer::Application,
    reports_loss: false,
    releases_at_shutdown: false,
    defaults: &[(&LEASE, "8"), (&TRIES, "32"), (&RETRY, "150"), (&NODES, "1")],
    configure: |params, setup| Settings::from_params(params).configure(setup),
    connection: CONNECTION,
    rules: |_| Vec::new(),
    fields: &[
        Field::new("WithExpiry", &LEASE, Unit::GoSeconds),
        Field::new("WithTries", &TRIES, Unit::Tries),
        Field::new(
            "Extend()",
            &RENEW,
            Unit::Choice(&[("auto", "never called"), ("on", "called during the work")]),
        )
        .only_when(FieldCondition::NotLeader),
        Field::new(
            "Redis servers",
            &NODES,
            Unit::Choice(&[("1", "1"), ("3", "3"), ("5", "5"), ("7", "7")]),
        ),
        Field::KEY_PER_PERIOD,
    ],
    adjust: None,
    manages_storage: false,
};

pub static GUIDE: LibraryGuide = LibraryGuide {
    behavior: BEHAVIOR,
    messages: &[
        LogMessage {
            text: "failed to unlock, lock was already expired",
            symptom: SymptomId::LockNotOwned,
        },
        LogMessage { text: "lock already taken, locked nodes", symptom: SymptomId::WaiterGivesUp },
    ],
    remedies: &[
        Remedy {
            name: "Raise WithExpiry",
            problem_query: "lease=3&work=4&tries=100&scenario=normal",
            change: &[(&LEASE, "6")],
        },
        Remedy {
            name: "Call Extend()",
            problem_query: "lease=3&work=4&tries=100&scenario=normal",
            change: &[(&RENEW, "on"), (&ABORT, "on")],
        },
        Remedy {
            name: "Raise WithTries",
            problem_query: "work=7&lease=10&scenario=normal",
            change: &[(&TRIES, "100")],
        },
    ],
    outage_remedy: None,
    notes: &[LibraryNote {
        topic: NoteTopic::Change(&TRIES),
        text: "That applies only to Lock(), because TryLock() always makes one attempt.",
    }],
};

pub static EXAMPLE_CLIENT: ExampleClient = ExampleClient {
    language: Language::Go,
    file: "main.go",
    template: include_str!("main.go"),
    variants: &[
        Variant { name: "update", title: "A mutex on one server", query: "lease=5&tries=200" },
        Variant {
            name: "update",
            title: "A mutex on five servers",
            query: "lease=5&tries=200&nodes=5",
        },
        Variant {
            name: "renewing",
            title: "Extend() on one server",
            query: "lease=6&tries=200&renew=on&abort=on",
        },
        Variant {
            name: "renewing",
            title: "Extend() on five servers",
            query: "lease=6&tries=200&renew=on&abort=on&nodes=5",
        },
        Variant {
            name: "job",
            title: "A job with TryLock()",
            query: "workload=cron&lease=5&tries=1",
        },
        Variant { name: "update", title: "A job with Lock()", query: "workload=cron&lease=5" },
        Variant {
            name: "once",
            title: "A job with one key per period",
            query: "workload=cron&lease=5&once=on",
        },
    ],
};
