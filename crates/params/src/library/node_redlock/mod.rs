//! The `redlock` package for Node.js.
//!
//! `using` extends a lock when only `automaticExtensionThreshold` of its lease remains. It measures
//! the lease from its first attempt (`src/index.ts`). A run does not show that, but the limits allow
//! for it, unless the application makes a separate call for each attempt. `acquire` deletes the keys of failed attempts only after the last one, and does
//! not check how long a grant took. After a pause, Node.js runs the timers of ioredis before it reads
//! the socket, so a reply that has arrived still times out.
//!
//! `using` repeats a failed extension, whatever the reason, and aborts the work only when one fails
//! after the lock's local expiry. An operation succeeds as soon as a majority of the servers agrees
//! (`_attemptOperation`).

pub(super) mod caveats;
pub(super) mod syntax;

use locksim_model::protocol::{
    BackoffJitter, CleanupPolicy, ClientConnection, ClientRules, ExponentialBackoff,
    KeyClientRules, ReconnectBackoff, RenewalRetry, RequestTimeout, StaleGrant, Transport,
};
use locksim_model::{AbortPolicy, Duration, Service, ServiceKind, Setup, WorkloadKind};

use super::settings::{Relation, Rule, abort_on};
use super::{
    ConnectionSpec, ExampleClient, Field, FieldCondition, Language, LibraryGuide, LibraryId,
    LibraryNote, LibrarySpec, LogMessage, NoteTopic, Remedy, Renewer, SymptomId, Unit, Variant,
};
use crate::schema::{LEASE, NODES, RENEW, RENEW_THRESHOLD, RETRY, TRIES, USING};
use crate::{ConnectionParams, Params, RenewRetry, UsingMode, ranges};

/// The default `retryJitter`.
const RETRY_JITTER: Duration = Duration::from_millis(100);

/// The options of `Redlock`, and how the application acquires the lock.
struct Settings {
    duration: Duration,
    /// The number of attempts after the first. `None` means unlimited.
    retry_count: Option<u32>,
    retry_delay: Duration,
    /// How much of the lease remains when `using()` renews the lock.
    automatic_extension_threshold: Duration,
    /// Whether the application calls `using()`, which renews the lock, instead of `acquire()`.
    calls_using: bool,
    using: UsingMode,
    servers: u8,
    command_timeout: Option<Duration>,
}

impl Settings {
    fn from_params(params: &Params) -> Settings {
        Settings {
            duration: params.lease,
            retry_count: params.tries.map(|tries| tries.saturating_sub(1)),
            retry_delay: params.retry,
            automatic_extension_threshold: params.renew_threshold,
            calls_using: params.renews() && params.using != UsingMode::Off,
            using: params.using,
            servers: params.nodes,
            command_timeout: command_timeout(params.effective_connection()),
        }
    }

    fn configure(&self, setup: &mut Setup) {
        if let Service::Redlock(service) = &mut setup.service {
            service.lease = self.duration;
            service.polling.max_attempts =
                self.retry_count.map(|retries| retries.saturating_add(1));
            service.polling.retry_delay = self.retry_delay;
            service.nodes = self.servers;
        }
        // A timeout closes the connection, so the cleanup reaches only the other servers.
        let cleans_up =
            self.servers > 1 && (self.calls_using || setup.workload.kind().is_scheduled());
        let has_own_loop = self.using == UsingMode::Off;
        setup.client_rules = ClientRules::Keys(KeyClientRules {
            renewal_threshold: if has_own_loop {
                None
            } else {
                Some(self.automatic_extension_threshold)
            },
            renewal_delay: Duration::from_millis(50),
            retry_jitter: Some(RETRY_JITTER),
            cleanup: if cleans_up {
                CleanupPolicy::Background
            } else {
                CleanupPolicy::LeaveToExpire
            },
            stale_grant: StaleGrant::Accepted,
            last_retry_overrun: self.last_retry_overrun(),
            awaits_all_servers: false,
            ignores_late_replies: self.command_timeout.is_some(),
            ..KeyClientRules::STANDARD
        });
        if !has_own_loop {
            abort_on(setup, AbortPolicy::OnLockLost);
        }
    }

    /// Returns for how long the last extension of `using()` can outlast the lease. Unless they are
    /// turned off, the library's retries also repeat that extension.
    fn last_retry_overrun(&self) -> Duration {
        let Some(timeout) = self.command_timeout else { return Duration::ZERO };
        let last_try =
            if self.automatic_extension_threshold > timeout { timeout } else { Duration::ZERO };
        match self.using {
            UsingMode::Plain => {
                let retries = self.retry_count.unwrap_or(*ranges::TRIES.end());
                last_try + (timeout + self.retry_delay + RETRY_JITTER) * retries.into()
            }
            UsingMode::Retried => last_try,
            UsingMode::Off => Duration::ZERO,
        }
    }

    fn rules(&self) -> Vec<Rule> {
        let renewed_lease = if self.calls_using { Some(self.duration) } else { None };
        let shortest = self.automatic_extension_threshold + Duration::from_millis(100);
        vec![
            Rule::new(&LEASE, renewed_lease, Relation::AtLeast, shortest)
                .with_bound_name("automaticExtensionThreshold + 100 ms"),
        ]
    }
}

/// The default `retryStrategy` of ioredis 6.
const BACKOFF: ExponentialBackoff = ExponentialBackoff {
    first: Duration::from_millis(50),
    growth_percent: 200,
    longest: Duration::from_secs(5),
    jitter: BackoffJitter::Added(Duration::from_millis(200)),
};

/// The longest backoff that is short enough to be left out.
const QUICK_RECONNECT: Duration = Duration::from_millis(100);

/// The defaults of ioredis (`DEFAULT_REDIS_OPTIONS`), which queues commands while it reconnects.
const CONNECTION: ConnectionSpec = ConnectionSpec {
    defaults: |params| ConnectionParams {
        renew_retry: if params.using == UsingMode::Off { Some(RenewRetry::Never) } else { None },
        request_timeout: Some(RequestTimeout::NONE),
        silence_timeout: Some(Duration::FOREVER),
        reconnect: Some(BACKOFF.longest),
        ..ConnectionParams::AUTO
    },
    adapt: |params, settings, mut connection| {
        if params.using != UsingMode::Off {
            connection.renewal_retry = RenewalRetry::UntilExpiry;
        }
        let longest = settings.reconnect.unwrap_or(BACKOFF.longest);
        let timeouts = connection.silence_timeout.zip(command_timeout(settings));
        let is_replaced_at_once = timeouts.is_some_and(|(silence, command)| silence <= command)
            && longest <= QUICK_RECONNECT;
        if is_replaced_at_once {
            let transport = Transport::ReplacedOnTimeout;
            return ClientConnection { transport, silence_timeout: None, ..connection };
        }
        ClientConnection {
            transport: Transport::LongLived,
            connect_timeout: Duration::from_secs(10),
            reconnect: ReconnectBackoff::Exponential(BACKOFF).capped_at(longest),
            ..connection
        }
    },
    tuned: ConnectionParams {
        request_timeout: Some(RequestTimeout::After(Duration::from_millis(500))),
        silence_timeout: Some(Duration::from_millis(500)),
        reconnect: Some(QUICK_RECONNECT),
        renew_retry: Some(RenewRetry::Prompt),
        ..ConnectionParams::AUTO
    },
    profiles: &[],
};

/// Returns the `commandTimeout` of ioredis, if it has one.
fn command_timeout(settings: ConnectionParams) -> Option<Duration> {
    settings.request_timeout?.for_deadline(Duration::ZERO).finite()
}

const BEHAVIOR: &str = "A waiter throws after retryCount retries, which takes about 2 s by \
    default. acquire() does not renew the lock. using() does, but only when \
    automaticExtensionThreshold is left, which is therefore its pause tolerance. It retries a \
    failed renewal, even a denied one, and aborts the work only when one fails after the expiry, \
    which it never does without a commandTimeout. \
    using() also measures the duration from its first attempt, so it aborts after a long wait. Our \
    example code retries outside using().";

pub const UNMODELED_OPTIONS: &[&str] = &[
    "driftFactor",
    "retryJitter",
    "extend()’s duration",
    "ioredis’s connectTimeout",
    "keepAlive",
    "maxRetriesPerRequest",
];

pub static LIBRARY: LibrarySpec = LibrarySpec {
    id: LibraryId::NodeRedlock,
    name: "node-redlock",
    aliases: &[],
    version: "5.0.0-beta.2",
    source_url: "https://github.com/mike-marcacci/node-redlock",
    service: ServiceKind::Redlock,
    workloads: &[WorkloadKind::Update, WorkloadKind::Cron],
    renewer: Renewer::Library,
    reports_loss: true,
    releases_at_shutdown: false,
    // The library has no default for `duration`, so the simulator's default lease is used.
    defaults: &[(&LEASE, "5"), (&TRIES, "11"), (&RETRY, "200"), (&NODES, "1")],
    configure: |params, setup| Settings::from_params(params).configure(setup),
    connection: CONNECTION,
    rules: |params| Settings::from_params(params).rules(),
    fields: &[
        Field::new("duration", &LEASE, Unit::Millis).without_default(),
        Field::new("retryCount", &TRIES, Unit::Retries),
        Field::new("retryDelay", &RETRY, Unit::Millis),
        Field::new("Method", &RENEW, Unit::Choice(&[("auto", "acquire()"), ("on", "using()")]))
            .only_when(FieldCondition::LibraryRenews),
        Field::new(
            "Redis servers",
            &NODES,
            Unit::Choice(&[("1", "1"), ("3", "3"), ("5", "5"), ("7", "7")]),
        ),
        Field::new("automaticExtensionThreshold", &RENEW_THRESHOLD, Unit::Millis),
        Field::KEY_PER_PERIOD,
    ],
    adjust: None,
    manages_storage: false,
};

pub static GUIDE: LibraryGuide = LibraryGuide {
    behavior: BEHAVIOR,
    messages: &[
        LogMessage {
            text: "The operation was unable to achieve a quorum during its retry window",
            symptom: SymptomId::WaiterGivesUp,
        },
        LogMessage {
            text: "Cannot extend an already-expired lock",
            symptom: SymptomId::RenewalFailed,
        },
    ],
    remedies: &[
        Remedy {
            name: "Switch to using()",
            problem_query: "lease=3&work=4&tries=100&scenario=normal",
            change: &[(&RENEW, "on"), (&USING, "retried")],
        },
        Remedy {
            name: "Raise retryCount",
            problem_query: "lease=5&work=3&scenario=normal",
            change: &[(&TRIES, "31")],
        },
        Remedy {
            name: "Raise automaticExtensionThreshold",
            problem_query: "lease=4&renew=on&using=retried&work=5&tries=100&scenario=custom&faults=pause:A:3:2",
            change: &[(&RENEW_THRESHOLD, "3")],
        },
    ],
    outage_remedy: None,
    notes: &[
        LibraryNote {
            topic: NoteTopic::Change(&RENEW_THRESHOLD),
            text: "Your handler must check signal.aborted before each write.",
        },
        LibraryNote {
            topic: NoteTopic::Change(&USING),
            text: "Set retryCount: 0 in the Redlock constructor, whose settings also apply to renewals, \
                and retry around the call, as the complete example does.",
        },
    ],
};

pub static EXAMPLE_CLIENT: ExampleClient = ExampleClient {
    language: Language::JavaScript,
    file: "main.mjs",
    template: include_str!("main.mjs"),
    variants: &[
        Variant { name: "update", title: "acquire() on one server", query: "lease=5&tries=200" },
        Variant {
            name: "update",
            title: "acquire() on five servers",
            query: "lease=5&tries=200&nodes=5",
        },
        Variant {
            name: "renewing",
            title: "using() on one server",
            query: "lease=6&tries=200&renew=on&using=retried",
        },
        Variant {
            name: "renewing",
            title: "using() on five servers",
            query: "lease=6&tries=200&renew=on&using=retried&nodes=5",
        },
        Variant {
            name: "job",
            title: "A job with retryCount: 0",
            query: "workload=cron&lease=5&tries=1",
        },
        Variant { name: "update", title: "A job that retries", query: "workload=cron&lease=5" },
        Variant {
            name: "once",
            title: "A job with one key per period",
            query: "workload=cron&lease=5&once=on",
        },
    ],
};
