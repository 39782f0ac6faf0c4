//! The mutex and the election in etcd's Go client.
//!
//! The client schedules the next renewal a third of the TTL after the last reply. It checks for due
//! renewals only every 500 ms (`client/v3/lease.go`, `sendKeepAliveLoop`). `Election.Campaign` does
//! not check that its own lock key still exists after waiting (`concurrency/election.go`), so the
//! example client makes that check itself.
//!
//! `Session.Close` gives up after one TTL (`concurrency/session.go`). A write that a member forwards
//! to a dead leader waits for the server's 7 s request timeout (`ServerConfig.ReqTimeout`). Without
//! `DialKeepAliveTime`, gRPC never replaces a connection that has gone silent.

pub(super) mod caveats;
pub(super) mod syntax;

use locksim_model::protocol::{
    BackoffJitter, ClientConnection, ClientRules, ExponentialBackoff, ReconnectBackoff,
    ReleaseTimeout, SessionClientRules, Transport,
};
use locksim_model::service::Etcd;
use locksim_model::{AbortPolicy, Duration, Service, ServiceKind, Setup, WorkloadKind};

use super::settings::abort_on;
use super::{
    ConnectionSpec, ExampleClient, Field, FieldCondition, Language, LibraryGuide, LibraryId,
    LibrarySpec, LogMessage, Remedy, Renewer, SymptomId, Unit, Variant,
};
use crate::schema::{LEASE, RECHECK};
use crate::{ConnectionParams, Params};

/// The session options, and how the application campaigns.
struct Settings {
    ttl: Duration,
    /// Whether a waiter checks that its lock key still exists, by calling `Proclaim` after
    /// `Campaign`.
    checks_own_key: bool,
}

impl Settings {
    fn from_params(params: &Params) -> Settings {
        Settings { ttl: params.lease, checks_own_key: params.recheck }
    }

    fn configure(&self, setup: &mut Setup) {
        setup.service = Service::Etcd(Etcd { lease: self.ttl, recheck: self.checks_own_key });
        setup.client_rules = ClientRules::Sessions(SessionClientRules {
            renewal_delay: Duration::from_millis(500),
            times_renewal_from_reply: true,
            may_reuse_session: true,
            election_stall: Duration::from_secs(7),
            release_timeout: ReleaseTimeout::After(self.ttl),
            ..SessionClientRules::STANDARD
        });
        abort_on(setup, AbortPolicy::OnLockLost);
    }
}

/// grpc-go's `backoff.DefaultConfig`.
const BACKOFF: ExponentialBackoff = ExponentialBackoff {
    first: Duration::from_secs(1),
    growth_percent: 160,
    longest: Duration::from_secs(120),
    jitter: BackoffJitter::Percent(20),
};

const CONNECTION: ConnectionSpec = ConnectionSpec {
    defaults: |_| ConnectionParams {
        silence_timeout: Some(Duration::FOREVER),
        reconnect: Some(BACKOFF.longest),
        ..ConnectionParams::AUTO
    },
    adapt: |_, settings, connection| ClientConnection {
        transport: Transport::LongLived,
        // gRPC's `minConnectTimeout`.
        connect_timeout: Duration::from_secs(20),
        reconnect: ReconnectBackoff::Exponential(BACKOFF)
            .capped_at(settings.reconnect.unwrap_or(BACKOFF.longest)),
        ..connection
    },
    tuned: ConnectionParams {
        // gRPC pings after 10 s at the earliest, and the example waits 1 s for the reply.
        silence_timeout: Some(Duration::from_secs(11)),
        reconnect: Some(Duration::from_millis(200)),
        ..ConnectionParams::AUTO
    },
    profiles: &[],
};

const BEHAVIOR: &str = "A session renews its lease every third of the TTL, up to 0.5 s late. \
    Session.Done() can fire a second after the next client has acquired the lock. Mutex.Lock \
    rechecks its own key after waiting, but Election.Campaign does not. By default, gRPC’s \
    reconnect backoff grows to 2 min. Without \
    DialKeepAliveTime, the client never recovers from a connection that goes silent.";

pub const UNMODELED_OPTIONS: &[&str] = &[
    "DialTimeout",
    "AutoSyncInterval",
    "MaxUnaryRetries",
    "BackoffWaitBetween",
    "BackoffJitterFraction",
    "gRPC’s ConnectParams other than MaxDelay",
    "a deadline on the context of a request",
];

pub static LIBRARY: LibrarySpec = LibrarySpec {
    id: LibraryId::Etcd,
    name: "etcd’s Go client",
    aliases: &[],
    version: "3.7.4",
    source_url: "https://github.com/etcd-io/etcd/tree/main/client/v3/concurrency",
    service: ServiceKind::Etcd,
    workloads: &[WorkloadKind::Update, WorkloadKind::Leader],
    renewer: Renewer::Library,
    reports_loss: true,
    releases_at_shutdown: false,
    defaults: &[(&LEASE, "60")],
    configure: |params, setup| Settings::from_params(params).configure(setup),
    connection: CONNECTION,
    rules: |_| Vec::new(),
    fields: &[
        Field::new("WithTTL", &LEASE, Unit::WholeSeconds),
        Field::new(
            "Campaign",
            &RECHECK,
            Unit::Choice(&[("on", "followed by Proclaim"), ("off", "alone")]),
        )
        .only_when(FieldCondition::Leader)
        .without_default(),
    ],
    adjust: None,
    manages_storage: false,
};

pub static GUIDE: LibraryGuide = LibraryGuide {
    behavior: BEHAVIOR,
    messages: &[LogMessage {
        text: "etcdserver: requested lease not found",
        symptom: SymptomId::SessionExpired,
    }],
    remedies: &[Remedy {
        name: "Raise the TTL",
        problem_query: "lease=5&work=3&scenario=custom&faults=pause:A:1:7",
        change: &[(&LEASE, "15")],
    }],
    outage_remedy: None,
    notes: &[],
};

pub static EXAMPLE_CLIENT: ExampleClient = ExampleClient {
    language: Language::Go,
    file: "main.go",
    template: include_str!("main.go"),
    variants: &[
        Variant { name: "mutex", title: "A mutex", query: "lease=5" },
        Variant { name: "election", title: "An election", query: "workload=leader&lease=5" },
    ],
};
