//! Leader election in client-go, which controller-runtime also uses.
//!
//! The model's Kubernetes service is based on this library, so the timing is implemented in
//! `crates/model/src/service/kubernetes.rs`. The validation rules come from `NewLeaderElector`.
//!
//! A candidate does not wait for a Lease that names its own identity, and leaves `leaseTransitions`
//! unchanged when it renews one (`leaderelection.go`, `tryAcquireOrRenew`). The application chooses
//! that identity. The model assumes the host name, which survives the restart of a container, unless
//! a controller-runtime manager appends a UUID to it (`pkg/leaderelection`, `NewResourceLock`).

pub(super) mod caveats;
pub(super) mod syntax;

use locksim_model::protocol::{
    ClientConnection, ClientRules, RecordClientRules, RequestTimeout, Transport,
};
use locksim_model::{AbortPolicy, Duration, ServiceKind, Setup, WorkloadKind};

use super::settings::{Relation, Rule, abort_on};
use super::{
    ConnectionProfile, ConnectionSpec, ExampleClient, Field, Language, LibraryGuide, LibraryId,
    LibraryNote, LibrarySpec, LogMessage, NoteTopic, Remedy, Renewer, SymptomId, Unit, Variant,
};
use crate::schema::{DEADLINE, INTERVAL, LEASE, MANAGER, RELEASE, SHUTDOWN, STORAGE, WORKLOAD};
use crate::{ConnectionParams, Params};

/// The fields of `LeaderElectionConfig`. `None` corresponds to `auto` in a URL.
struct Settings {
    lease_duration: Duration,
    renew_deadline: Option<Duration>,
    retry_period: Option<Duration>,
    /// Whether the lock's `Identity` is the same after a restart.
    keeps_identity: bool,
}

impl Settings {
    fn from_params(params: &Params) -> Settings {
        Settings {
            lease_duration: params.lease,
            renew_deadline: params.deadline,
            retry_period: params.interval,
            keeps_identity: !params.manager,
        }
    }

    fn configure(&self, setup: &mut Setup) {
        setup.service = setup.service.with_lease(self.lease_duration);
        setup.deadline = self.renew_deadline;
        setup.interval = self.retry_period;
        setup.client_rules =
            ClientRules::Record(RecordClientRules { keeps_identity: self.keeps_identity });
        abort_on(setup, AbortPolicy::OnLockLost);
    }

    fn rules(&self) -> Vec<Rule> {
        let jittered_period = self.retry_period.unwrap_or_default() * 6 / 5;
        vec![
            Rule::new(&DEADLINE, self.renew_deadline, Relation::Below, self.lease_duration)
                .with_bound_name("LeaseDuration"),
            Rule::new(&DEADLINE, self.renew_deadline, Relation::Above, jittered_period)
                .with_bound_name("1.2 times RetryPeriod"),
        ]
    }
}

/// How long client-go keeps an HTTP/2 connection on which nothing arrives (`ReadIdleTimeout` plus
/// `PingTimeout`, in apimachinery's `pkg/util/net/http.go`).
const HTTP2_SILENCE: Duration = Duration::from_secs(45);

/// Only a manager gives its requests a timeout by default (`pkg/leaderelection`, `NewResourceLock`).
const CONNECTION: ConnectionSpec = ConnectionSpec {
    defaults: |params| ConnectionParams {
        request_timeout: Some(if params.manager && params.library.is_some() {
            RequestTimeout::HalfDeadline
        } else {
            RequestTimeout::NONE
        }),
        silence_timeout: Some(HTTP2_SILENCE),
        ..ConnectionParams::AUTO
    },
    adapt: |_, settings, connection| {
        if settings.silence_timeout == Some(Duration::ZERO) {
            let transport = Transport::ReplacedOnTimeout;
            return ClientConnection { transport, silence_timeout: None, ..connection };
        }
        // The timeout of the dialer in `transport/cache.go`.
        let connect_timeout = Duration::from_secs(30);
        ClientConnection { transport: Transport::LongLived, connect_timeout, ..connection }
    },
    tuned: ConnectionParams {
        request_timeout: Some(RequestTimeout::HalfDeadline),
        silence_timeout: Some(Duration::ZERO),
        ..ConnectionParams::AUTO
    },
    profiles: &[ConnectionProfile {
        name: "controller-runtime before 0.19.3",
        defaults: ConnectionParams {
            request_timeout: Some(RequestTimeout::NONE),
            ..ConnectionParams::AUTO
        },
    }],
};

const BEHAVIOR: &str = "controller-runtime has the same settings. The leader renews every \
    RetryPeriod and steps down if renewals fail for RenewDeadline. With ReleaseOnCancel, it first \
    tries to release the Lease and keeps leading in the meantime. Requests have no timeout unless \
    a manager or NewFromKubeconfig sets one, and a silent HTTP/2 connection stays in use for 45 s.";

pub const UNMODELED_OPTIONS: &[&str] =
    &["WatchDog", "Coordinated", "GracefulShutdownTimeout", "QPS", "Burst"];

pub static LIBRARY: LibrarySpec = LibrarySpec {
    id: LibraryId::ClientGo,
    name: "client-go",
    aliases: &["controller-runtime", "kubebuilder", "operator"],
    version: "0.37.2",
    source_url: "https://github.com/kubernetes/client-go/tree/master/tools/leaderelection",
    service: ServiceKind::Kubernetes,
    workloads: &[WorkloadKind::Leader],
    renewer: Renewer::Library,
    reports_loss: true,
    releases_at_shutdown: false,
    // These are the timing defaults of the core Kubernetes components.
    defaults: &[
        (&WORKLOAD, "leader"),
        (&LEASE, "15"),
        (&INTERVAL, "2"),
        (&DEADLINE, "10"),
        (&RELEASE, "naive"),
    ],
    configure: |params, setup| Settings::from_params(params).configure(setup),
    connection: CONNECTION,
    rules: |params| Settings::from_params(params).rules(),
    fields: &[
        Field::new("LeaseDuration", &LEASE, Unit::GoSeconds),
        Field::new("RenewDeadline", &DEADLINE, Unit::GoSeconds),
        Field::new("RetryPeriod", &INTERVAL, Unit::GoSeconds),
        Field::new(
            "ReleaseOnCancel",
            &SHUTDOWN,
            Unit::Choice(&[("auto", "false"), ("release", "true")]),
        ),
        Field::new(
            "API",
            &MANAGER,
            Unit::Choice(&[
                ("off", "leaderelection package"),
                ("on", "controller-runtime manager"),
            ]),
        ),
    ],
    adjust: None,
    manages_storage: false,
};

pub static GUIDE: LibraryGuide = LibraryGuide {
    behavior: BEHAVIOR,
    messages: &[
        LogMessage { text: "Failed to renew lease", symptom: SymptomId::LeaderElectionLost },
        LogMessage { text: "Error retrieving lease lock", symptom: SymptomId::LeaderElectionLost },
    ],
    remedies: &[
        Remedy {
            name: "Raise RenewDeadline and LeaseDuration",
            problem_query: "lease=8&interval=1&deadline=5&scenario=custom&faults=refuse:service:1.5:6",
            change: &[(&LEASE, "18"), (&DEADLINE, "15")],
        },
        Remedy {
            name: "Set ReleaseOnCancel",
            problem_query: "lease=8&interval=1&deadline=5&scenario=custom&faults=stop:A:1.5",
            change: &[(&SHUTDOWN, "release")],
        },
    ],
    outage_remedy: None,
    notes: &[
        LibraryNote {
            topic: NoteTopic::Change(&STORAGE),
            text: "Updates to Kubernetes objects are already conditional on resourceVersion. If \
                you write nothing else, set “Storage checks” to “a version”.",
        },
        LibraryNote {
            topic: NoteTopic::Change(&DEADLINE),
            text: "If you already call NewFromKubeconfig, pass it the new RenewDeadline too.",
        },
        LibraryNote {
            topic: NoteTopic::Change(&LEASE),
            text: "Use the same values on all replicas.",
        },
        LibraryNote {
            topic: NoteTopic::OutageAlternative,
            text: "A leader that steps down loses no data, \
                and it cannot reconcile anything while the API server is down.",
        },
    ],
};

pub static EXAMPLE_CLIENT: ExampleClient = ExampleClient {
    language: Language::Go,
    file: "main.go",
    template: include_str!("main.go"),
    variants: &[
        Variant { name: "leader", title: "A leader", query: "lease=8&interval=1&deadline=5" },
        Variant {
            name: "leader",
            title: "A leader with ReleaseOnCancel",
            query: "lease=8&interval=1&deadline=5&shutdown=release",
        },
        Variant {
            name: "manager",
            title: "A controller-runtime manager",
            query: "lease=8&interval=1&deadline=5&manager=on",
        },
        Variant {
            name: "manager",
            title: "A manager with LeaderElectionReleaseOnCancel",
            query: "lease=8&interval=1&deadline=5&manager=on&shutdown=release",
        },
    ],
};
