//! Apache Curator's `InterProcessMutex` and `LeaderLatch`.
//!
//! The ZooKeeper client sleeps for a second before it retries the same server
//! (`StaticHostProvider`). A latch gives up leadership when the connection is suspended, but keeps
//! its znode (`LeaderLatch`, `handleStateChange`). Curator reports LOST only a full session timeout
//! after SUSPENDED (`ConnectionStateManager`). A mutex reacts to neither, so only a listener of the
//! user's stops its work. With `abort`, that listener stops it on SUSPENDED.
//! The client sleeps for 100 ms after it closes a socket
//! (`ClientCnxnSocketNIO.cleanup`), and in real runs it reports SUSPENDED about 0.2 s after a pause.

pub(super) mod caveats;
pub(super) mod syntax;

use locksim_model::protocol::{
    ClientConnection, ClientRules, ReconnectBackoff, SessionClientRules, Transport,
};
use locksim_model::{
    AbortPolicy, ClientSetup, Duration, Service, ServiceKind, Setup, WorkloadKind,
};

use super::settings::abort_on;
use super::{
    ConnectionSpec, ExampleClient, Field, FieldCondition, Language, LibraryGuide, LibraryId,
    LibraryNote, LibrarySpec, LogMessage, NoteTopic, Remedy, Renewer, SymptomId, Unit, Variant,
};
use crate::schema::{ABORT, LEASE, MAX_SESSION, TICK};
use crate::{ConnectionParams, Params};

/// The client's session timeout, and the settings in `zoo.cfg` that limit it.
struct Settings {
    session_timeout: Duration,
    /// The longest session timeout that the server grants. `None` means 20 ticks.
    max_session_timeout: Option<Duration>,
    tick_time: Duration,
}

impl Settings {
    fn from_params(params: &Params) -> Settings {
        Settings {
            session_timeout: params.lease,
            max_session_timeout: params.max_session,
            tick_time: params.tick_time(),
        }
    }

    fn configure(&self, setup: &mut Setup) {
        if let Service::ZooKeeper(service) = &mut setup.service {
            service.lease = self.session_timeout;
            service.max_session = self.max_session_timeout;
            service.tick = self.tick_time;
        }
        setup.client_rules = ClientRules::Sessions(SessionClientRules {
            renewal_delay: Duration::from_millis(100),
            suspends_leadership: true,
            times_expiry_from_disconnect: true,
            keeps_session: true,
            notification_delay: Duration::from_millis(250),
            ..SessionClientRules::STANDARD
        });
        // A latch has its own rule for a suspended connection, so `abort` applies only to the mutex,
        // and to a leader that keeps its own account of the lease.
        if setup.workload.kind().is_leader() {
            *setup = setup.map_clients(|_, client| {
                let own = if client.checks_lease { client.abort } else { AbortPolicy::Never };
                ClientSetup { abort: own.max(AbortPolicy::OnLockLost), ..client }
            });
            abort_on(setup, AbortPolicy::OnLockLost);
        }
    }
}

/// The second that the client sleeps before it retries a server, and up to one more at random.
const MAX_BACKOFF: Duration = Duration::from_secs(2);

/// The ZooKeeper client replaces a silent connection by itself, after two thirds of the session timeout.
const CONNECTION: ConnectionSpec = ConnectionSpec {
    defaults: |_| ConnectionParams { reconnect: Some(MAX_BACKOFF), ..ConnectionParams::AUTO },
    adapt: |_, settings, connection| ClientConnection {
        transport: Transport::LongLived,
        reconnect: ReconnectBackoff::uniform(Duration::from_secs(1)..=MAX_BACKOFF)
            .capped_at(settings.reconnect.unwrap_or(MAX_BACKOFF)),
        ..connection
    },
    ..ConnectionSpec::PLAIN
};

const BEHAVIOR: &str = "The server caps the session timeout at maxSessionTimeout, which defaults \
    to 20 ticks. isAcquiredInThisProcess() still returns true after the session has expired, so \
    stop the work on SUSPENDED: by the time of LOST, another client holds the lock. \
    A LeaderLatch steps down as soon as its connection drops, and \
    regains leadership if its session survives.";

pub const UNMODELED_OPTIONS: &[&str] = &[
    "acquire()’s wait time",
    "connectionTimeoutMs",
    "retryPolicy",
    "simulatedSessionExpirationPercent",
    "connectionStateErrorPolicy",
    "maxCloseWaitMs",
    "waitForShutdownTimeoutMs",
    "minSessionTimeout",
];

pub static LIBRARY: LibrarySpec = LibrarySpec {
    id: LibraryId::Curator,
    name: "Curator",
    aliases: &["LeaderLatch"],
    version: "5.9.0",
    source_url: "https://github.com/apache/curator",
    service: ServiceKind::ZooKeeper,
    workloads: &[WorkloadKind::Update, WorkloadKind::Leader],
    renewer: Renewer::Library,
    reports_loss: true,
    releases_at_shutdown: false,
    defaults: &[(&LEASE, "60")],
    configure: |params, setup| Settings::from_params(params).configure(setup),
    connection: CONNECTION,
    rules: |_| Vec::new(),
    fields: &[
        Field::new("sessionTimeoutMs", &LEASE, Unit::Millis),
        Field::new("maxSessionTimeout", &MAX_SESSION, Unit::Millis),
        Field::new("tickTime", &TICK, Unit::Millis),
        Field::new(
            "ConnectionStateListener",
            &ABORT,
            Unit::Choice(&[("off", "none"), ("on", "stops the work on SUSPENDED")]),
        )
        .only_when(FieldCondition::NotLeader),
    ],
    adjust: None,
    manages_storage: false,
};

pub static GUIDE: LibraryGuide = LibraryGuide {
    behavior: BEHAVIOR,
    messages: &[
        LogMessage {
            text: "Session timeout has elapsed while SUSPENDED",
            symptom: SymptomId::RenewalFailed,
        },
        LogMessage { text: "Session expired event received", symptom: SymptomId::SessionExpired },
    ],
    remedies: &[
        Remedy {
            name: "Raise sessionTimeoutMs",
            problem_query: "lease=4&work=3&scenario=custom&faults=pause:A:0.5:7",
            change: &[(&LEASE, "16")],
        },
        Remedy {
            name: "Raise maxSessionTimeout",
            problem_query: "lease=16&tick=0.2&work=3&scenario=custom&faults=pause:A:0.5:7",
            change: &[(&MAX_SESSION, "16")],
        },
    ],
    outage_remedy: None,
    notes: &[
        LibraryNote {
            topic: NoteTopic::Change(&ABORT),
            text: "Curator recommends stopping on SUSPENDED, because LOST can come after another client has acquired the lock.",
        },
        LibraryNote {
            topic: NoteTopic::Change(&MAX_SESSION),
            text: "Set maxSessionTimeout in zoo.cfg on every server and restart the servers. \
            Otherwise they cap the session timeout.",
        },
    ],
};

pub static EXAMPLE_CLIENT: ExampleClient = ExampleClient {
    language: Language::Java,
    file: "Main.java",
    template: include_str!("Main.java"),
    variants: &[
        Variant { name: "plain-mutex", title: "InterProcessMutex", query: "lease=9" },
        Variant {
            name: "mutex",
            title: "InterProcessMutex that stops on SUSPENDED",
            query: "lease=9&abort=on",
        },
        Variant { name: "leader", title: "LeaderLatch", query: "workload=leader&lease=9" },
    ],
};
