//! Laravel's task scheduler, with Redis as the cache. The harness does not run it, so this spec is
//! based only on its source code.
//!
//! `withoutOverlapping` releases the lock without checking the owner (`CacheEventMutex::forget`).
//! `onOneServer` acquires a second lock for each scheduled minute and holds it for an hour
//! (`CacheSchedulingMutex`).

pub(super) mod caveats;
pub(super) mod syntax;

use locksim_model::protocol::{
    CleanupPolicy, ClientConnection, ClientRules, KeyClientRules, StaleGrant, Transport,
};
use locksim_model::{Duration, Service, ServiceKind, Setup, WorkloadKind};

use super::{
    ConnectionSpec, Field, LibraryGuide, LibraryId, LibraryNote, LibrarySpec, NoteTopic, Remedy,
    Renewer, Unit,
};
use crate::Params;
use crate::schema::{LEASE, ONCE, RELEASE, WORKLOAD};

/// The locking options of a scheduled task.
struct Settings {
    /// The argument of `withoutOverlapping()`, which is a duration despite its name.
    expires_at: Duration,
    on_one_server: bool,
}

impl Settings {
    fn from_params(params: &Params) -> Settings {
        Settings { expires_at: params.lease, on_one_server: params.once }
    }

    fn configure(&self, setup: &mut Setup) {
        if let Service::Redis(service) = &mut setup.service {
            service.lease = self.expires_at;
            service.is_once_per_period = self.on_one_server;
        }
        setup.client_rules = ClientRules::Keys(KeyClientRules {
            cleanup: CleanupPolicy::LeaveToExpire,
            stale_grant: StaleGrant::Accepted,
            ..KeyClientRules::STANDARD
        });
    }
}

const CONNECTION: ConnectionSpec = ConnectionSpec {
    adapt: |_, _, connection| ClientConnection {
        transport: Transport::ReplacedOnTimeout,
        ..connection
    },
    ..ConnectionSpec::PLAIN
};

const BEHAVIOR: &str = "withoutOverlapping() skips a task while its lock exists, and the lock is \
    never renewed. A finishing task releases the lock regardless of who holds it, as does \
    schedule:clear-cache. onOneServer() lets only one server start the task in each scheduled \
    minute.";

pub const UNMODELED_OPTIONS: &[&str] =
    &["the arguments of Cache::lock() and block()", "the Redis connection’s timeouts"];

pub static LIBRARY: LibrarySpec = LibrarySpec {
    id: LibraryId::Laravel,
    name: "Laravel",
    aliases: &["withoutOverlapping"],
    version: "13",
    source_url: "https://github.com/laravel/framework/tree/13.x/src/Illuminate/Console/Scheduling",
    service: ServiceKind::Redis,
    workloads: &[WorkloadKind::Cron],
    renewer: Renewer::Application,
    reports_loss: false,
    releases_at_shutdown: true,
    defaults: &[(&WORKLOAD, "cron"), (&LEASE, "24h"), (&RELEASE, "naive")],
    configure: |params, setup| Settings::from_params(params).configure(setup),
    connection: CONNECTION,
    rules: |_| Vec::new(),
    fields: &[
        Field::new("withoutOverlapping", &LEASE, Unit::Minutes),
        Field::new("onOneServer()", &ONCE, Unit::Choice(&[("off", "no"), ("on", "yes")])),
    ],
    adjust: None,
    manages_storage: false,
};

pub static GUIDE: LibraryGuide = LibraryGuide {
    behavior: BEHAVIOR,
    messages: &[],
    remedies: &[
        Remedy {
            name: "Call onOneServer()",
            problem_query: "scenario=late&pause=2",
            change: &[(&ONCE, "on")],
        },
        Remedy {
            name: "Shorten withoutOverlapping",
            problem_query: "scenario=crash&every=10m",
            change: &[(&LEASE, "5m")],
        },
    ],
    outage_remedy: None,
    notes: &[
        LibraryNote {
            topic: NoteTopic::Skew,
            text: "The onOneServer() lock expires after an hour, which is not modeled.",
        },
        LibraryNote {
            topic: NoteTopic::Change(&ONCE),
            text: "All servers must share one cache (cache=shared). Up to at least Laravel 13.31, combining \
                it with withoutOverlapping() occasionally skips a run on every server (issue 50330).",
        },
        LibraryNote {
            topic: NoteTopic::Change(&LEASE),
            text: "The argument of withoutOverlapping() is in minutes.",
        },
        LibraryNote {
            topic: NoteTopic::ManualUnlock,
            text: "Run php artisan schedule:clear-cache, which releases every task’s lock.",
        },
    ],
};
