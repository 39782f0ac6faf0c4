//! ShedLock for Spring, with the lock stored as a row in PostgreSQL.
//!
//! The model's ShedLock service is based on this library, so the timing is implemented in
//! `crates/model/src/service/shedlock.rs`. An exception terminates the renewal task
//! (`KeepAliveLockProvider`). The validation rules come from that class and from
//! `LockConfiguration`. Each statement runs in its own transaction (`JdbcTemplateStorageAccessor`),
//! so it takes effect only if the reply to it arrives and the client commits.

pub(super) mod caveats;
pub(super) mod syntax;

use locksim_model::protocol::{
    ClientConnection, ClientRules, KeyClientRules, RenewalRetry, RequestTimeout, StaleGrant,
    Transport,
};
use locksim_model::{Duration, Service, ServiceKind, Setup, Workload, WorkloadKind};

use super::settings::{Relation, Rule};
use super::{
    ConnectionSpec, ExampleClient, Field, FieldCondition, Language, LibraryGuide, LibraryId,
    LibrarySpec, LogMessage, Remedy, Renewer, SymptomId, Unit, Variant,
};
use crate::schema::{DB_TIME, EVERY, HOLD, LEASE, RENEW, SCHEDULE, TRIES, WORKLOAD};
use crate::{ConnectionParams, Params};

/// The attributes of `@SchedulerLock`, and the configuration of the lock provider.
struct Settings {
    lock_at_most_for: Duration,
    lock_at_least_for: Duration,
    using_db_time: bool,
    /// Whether the provider is wrapped in a `KeepAliveLockProvider`.
    keep_alive: bool,
}

impl Settings {
    fn from_params(params: &Params) -> Settings {
        Settings {
            lock_at_most_for: params.lease,
            lock_at_least_for: params.hold,
            using_db_time: params.db_time,
            keep_alive: params.renews(),
        }
    }

    fn configure(&self, setup: &mut Setup) {
        if let Service::ShedLock(service) = &mut setup.service {
            service.lease = self.lock_at_most_for;
            service.uses_db_time = self.using_db_time;
        }
        if let Workload::Update { release, .. } | Workload::Cron { release, .. } =
            &mut setup.workload
        {
            release.min_hold = self.lock_at_least_for;
        }
        setup.client_rules = ClientRules::Keys(KeyClientRules {
            renewal_delay: Duration::from_millis(100),
            stale_grant: StaleGrant::Accepted,
            ..KeyClientRules::STANDARD
        });
    }

    fn rules(&self) -> Vec<Rule> {
        let renewed_lease = if self.keep_alive { Some(self.lock_at_most_for) } else { None };
        vec![
            Rule::new(&HOLD, self.lock_at_least_for, Relation::AtMost, self.lock_at_most_for)
                .with_bound_name("lockAtMostFor"),
            Rule::new(&LEASE, renewed_lease, Relation::AtLeast, Duration::from_secs(30))
                .with_bound_name("KeepAliveLockProvider’s minimum"),
        ]
    }
}

/// A JDBC driver sets no `socketTimeout` by default.
const CONNECTION: ConnectionSpec = ConnectionSpec {
    defaults: |_| ConnectionParams {
        request_timeout: Some(RequestTimeout::NONE),
        ..ConnectionParams::AUTO
    },
    adapt: |_, _, connection| ClientConnection {
        transport: Transport::PerRequest,
        renewal_retry: RenewalRetry::Never,
        ..connection
    },
    tuned: ConnectionParams {
        request_timeout: Some(RequestTimeout::After(Duration::from_secs(1))),
        ..ConnectionParams::AUTO
    },
    profiles: &[],
};

const BEHAVIOR: &str = "Each instance makes one attempt when its schedule fires. With \
    fixedRate or fixedDelay, the instances fire at unrelated times, so the scheduler skew can be \
    almost a whole period. Only \
    KeepAliveLockProvider renews the lock, and it stops permanently after one failure. Set \
    usingDbTime(). Otherwise, a fast clock can expire the lock early. With it, the first renewal \
    ends lockAtLeastFor, so keep that within half of lockAtMostFor. \
    The expiry is fixed before the statement is sent, so a slow one uses up lockAtMostFor. An \
    instance that stalls between its statement and COMMIT blocks all others, which is not modeled \
    either; limit that with idle_in_transaction_session_timeout.";

pub const UNMODELED_OPTIONS: &[&str] = &["initialDelay", "zone", "the pool’s timeouts"];

pub static LIBRARY: LibrarySpec = LibrarySpec {
    id: LibraryId::ShedLock,
    name: "ShedLock",
    aliases: &[],
    version: "7.10.1",
    source_url: "https://github.com/lukas-krecan/ShedLock",
    service: ServiceKind::ShedLock,
    workloads: &[WorkloadKind::Cron],
    renewer: Renewer::Component("KeepAliveLockProvider"),
    reports_loss: false,
    releases_at_shutdown: false,
    defaults: &[(&WORKLOAD, "cron"), (&LEASE, "10m"), (&EVERY, "1h"), (&TRIES, "1")],
    configure: |params, setup| Settings::from_params(params).configure(setup),
    connection: CONNECTION,
    rules: |params| Settings::from_params(params).rules(),
    fields: &[
        Field::new("lockAtMostFor", &LEASE, Unit::Iso8601).without_default(),
        Field::new("lockAtLeastFor", &HOLD, Unit::Iso8601),
        Field::new("usingDbTime", &DB_TIME, Unit::Choice(&[("off", "no"), ("on", "yes")])),
        Field::new("KeepAliveLockProvider", &RENEW, Unit::Choice(&[("auto", "no"), ("on", "yes")]))
            .only_when(FieldCondition::NotLeader),
        Field::new(
            "@Scheduled",
            &SCHEDULE,
            Unit::Choice(&[
                ("cron", "cron"),
                ("fixed-rate", "fixedRate"),
                ("fixed-delay", "fixedDelay"),
            ]),
        ),
    ],
    adjust: None,
    manages_storage: false,
};

pub static GUIDE: LibraryGuide = LibraryGuide {
    behavior: BEHAVIOR,
    messages: &[LogMessage { text: "Can't extend lock", symptom: SymptomId::RenewalFailed }],
    remedies: &[
        Remedy {
            name: "Set lockAtLeastFor",
            problem_query: "lease=5&every=10&work=0.5&starts=0,2&db-time=on&scenario=normal",
            change: &[(&HOLD, "4")],
        },
        Remedy {
            name: "Call usingDbTime()",
            problem_query: "lease=2m&every=10m&work=4&starts=0,2&scenario=custom&faults=jump:B:0:180",
            change: &[(&DB_TIME, "on")],
        },
        Remedy {
            name: "Raise lockAtMostFor",
            problem_query: "lease=3&every=20&work=5&starts=0,4&db-time=on&scenario=normal",
            change: &[(&LEASE, "8")],
        },
        Remedy {
            name: "Use KeepAliveLockProvider",
            problem_query: "lease=30&every=2m&work=36&starts=0,33&db-time=on&scenario=normal",
            change: &[(&RENEW, "on")],
        },
    ],
    outage_remedy: None,
    notes: &[],
};

pub static EXAMPLE_CLIENT: ExampleClient = ExampleClient {
    language: Language::Java,
    file: "Main.java",
    template: include_str!("Main.java"),
    variants: &[
        Variant { name: "job", title: "A job", query: "lease=5&db-time=on" },
        Variant {
            name: "keep-alive",
            title: "A job with KeepAliveLockProvider",
            query: "lease=30&db-time=on&renew=on",
        },
        Variant { name: "client-clock", title: "A job without usingDbTime()", query: "lease=5" },
        Variant {
            name: "fixed-rate",
            title: "A job with fixedRate",
            query: "lease=5&db-time=on&schedule=fixed-rate",
        },
        Variant {
            name: "fixed-delay",
            title: "A job with fixedDelay",
            query: "lease=5&db-time=on&schedule=fixed-delay",
        },
    ],
};
