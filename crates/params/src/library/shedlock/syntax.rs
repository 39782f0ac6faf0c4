//! How ShedLock is configured in code.

use crate::library::schedulers;
use crate::library::syntax::Site::{Argument, Call, Keyword, Named, Positional};
use crate::library::syntax::{
    ConfigSyntax, Dialect, ExternalSetting, LockScope, LockSyntax, OptionSyntax, Reach, Site,
    Template, Unmodeled, ValueSyntax,
};
use crate::schema::{DB_TIME, EVERY, HOLD, Key, LEASE, RENEW, REQUEST_TIMEOUT, SCHEDULE};

/// Describes a duration of the lock. As a string, that is in ISO 8601 or one whole number with its unit
/// (`StringToDurationConverter`).
const fn duration(name: &'static str, key: &'static Key, sites: &'static [Site]) -> OptionSyntax {
    OptionSyntax {
        accepts_text: |text| {
            let text = text.trim_start_matches('+');
            let unit = text.trim_start_matches(|letter: char| letter.is_ascii_digit());
            let is_known = |known: &&str| known.eq_ignore_ascii_case(unit);
            text.starts_with('P') || ["", "ns", "us", "ms", "s", "m", "h", "d"].iter().any(is_known)
        },
        ..OptionSyntax::new(name, key, ValueSyntax::MILLIS, sites)
    }
}

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    package: &["shedlock", "schedulerlock", "lockatmostfor"],
    locks: &[
        LockSyntax { scope: LockScope::Annotations, ..LockSyntax::new("SchedulerLock") },
        LockSyntax { arguments: 4..=4, ..LockSyntax::new("LockConfiguration") },
    ],
    providers: &["KeepAliveLockProvider", "the lock provider"],
    default_provider: JDBC_PROVIDER,
    excerpt_markers: &["lockAtMostFor", "lockAtLeastFor", "defaultLockAtMostFor"],
    tuning: &[(
        &REQUEST_TIMEOUT,
        "Give the lock provider’s DataSource a socketTimeout and a connection timeout of 1 s.",
    )],
    options: &[
        OptionSyntax::of_connection(
            "setSocketTimeout()",
            &REQUEST_TIMEOUT,
            ValueSyntax::SECONDS,
            &[Argument(".setSocketTimeout")],
        )
        .requiring(&["pgsimpledatasource"])
        .zero_selects("none"),
        duration(
            "lockAtMostFor",
            &LEASE,
            &[
                Named("lockAtMostFor"),
                Positional { call: "LockConfiguration", index: 2, count: Some(4) },
            ],
        ),
        duration("lockAtMostForString", &LEASE, &[Named("lockAtMostForString")]),
        // A job that needs another lease should set its own.
        OptionSyntax {
            is_editable: |_| false,
            ..duration("defaultLockAtMostFor", &LEASE, &[Named("defaultLockAtMostFor")])
                .reaching(Reach::AllLocks)
        },
        duration(
            "lockAtLeastFor",
            &HOLD,
            &[
                Named("lockAtLeastFor"),
                Positional { call: "LockConfiguration", index: 3, count: Some(4) },
            ],
        ),
        duration("lockAtLeastForString", &HOLD, &[Named("lockAtLeastForString")]),
        duration("defaultLockAtLeastFor", &HOLD, &[Named("defaultLockAtLeastFor")])
            .reaching(Reach::AllLocks),
        OptionSyntax::adding(
            "the lock provider",
            Unmodeled::Provider,
            &[
                Call("RedisLockProvider"),
                Call("ReactiveRedisLockProvider"),
                Call("JedisLockProvider"),
                Call("LettuceLockProvider"),
                Call("MongoLockProvider"),
                Call("ReactiveStreamsMongoLockProvider"),
                Call("DynamoDBLockProvider"),
                Call("ZookeeperCuratorLockProvider"),
                Call("HazelcastLockProvider"),
                Call("CassandraLockProvider"),
                Call("CouchbaseLockProvider"),
                Call("ConsulLockProvider"),
                Call("EtcdLockProvider"),
                Call("ElasticsearchLockProvider"),
                Call("OpenSearchLockProvider"),
                Call("MemcachedLockProvider"),
                Call("S3LockProvider"),
                Call("InMemoryLockProvider"),
            ],
        ),
        OptionSyntax::new(
            "LockExtender",
            &RENEW,
            ValueSyntax::RENEWAL,
            &[Call("extendActiveLock")],
        ),
        OptionSyntax::unmodeled(
            "initialDelay",
            ValueSyntax::SpringDuration,
            &[Keyword { call: "Scheduled", name: "initialDelay" }],
        ),
        OptionSyntax::unmodeled(
            "initialDelayString",
            ValueSyntax::SpringDuration,
            &[Keyword { call: "Scheduled", name: "initialDelayString" }],
        ),
        OptionSyntax::new(
            "usingDbTime",
            &DB_TIME,
            ValueSyntax::Fixed("on"),
            &[Call(".usingDbTime")],
        )
        .reaching(Reach::AllLocks),
        OptionSyntax::new(
            "KeepAliveLockProvider",
            &RENEW,
            ValueSyntax::Fixed("on"),
            &[Call("KeepAliveLockProvider")],
        )
        .reaching(Reach::AllLocks),
    ],
    shared_options: schedulers::SPRING,
    external: &[
        ExternalSetting::unless(&LEASE, &[]),
        ExternalSetting::unless(&EVERY, &[]),
        ExternalSetting::unless(&SCHEDULE, &[]),
        ExternalSetting::unless(&DB_TIME, JDBC_PROVIDER),
    ],
    templates: &[
        Template::new(&LEASE, "lockAtMostFor = \"{}\""),
        Template::new(&HOLD, "lockAtLeastFor = \"{}\""),
    ],
    ..ConfigSyntax::new(Dialect::Java)
};

const JDBC_PROVIDER: &[&str] = &["jdbctemplatelockprovider("];
