//! How Curator is configured in code.

use crate::library::syntax::Site::{Argument, Call, Named, Positional};
use crate::library::syntax::{
    ConfigSyntax, Dialect, ExternalSetting, LockSyntax, OptionSyntax, Reach, Template, Unmodeled,
    ValueSyntax,
};
use crate::schema::{ABORT, LEASE, MAX_SESSION, TICK, WORKLOAD};

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    locks: &[LockSyntax::new("InterProcessMutex"), LockSyntax::new("LeaderLatch")],
    clients: &["CuratorFrameworkFactory.newClient", "CuratorFrameworkFactory.builder"],
    blocking_calls: &[".acquire()"],
    single_attempts: &[".acquire(0,", ".acquire(0l,", ".hasleadership("],
    timed_calls: &[".acquire", ".await"],
    providers: &["connectionStateErrorPolicy", "simulatedSessionExpirationPercent"],
    options: &[
        OptionSyntax {
            unless: &["(newstandardconnectionstateerrorpolicy("],
            ..OptionSyntax::adding(
                "connectionStateErrorPolicy",
                Unmodeled::ErrorPolicy,
                &[Call(".connectionStateErrorPolicy")],
            )
        },
        OptionSyntax::adding(
            "simulatedSessionExpirationPercent",
            Unmodeled::ErrorPolicy,
            &[Call(".simulatedSessionExpirationPercent")],
        ),
        OptionSyntax::new(
            "LeaderLatch",
            &WORKLOAD,
            ValueSyntax::Fixed("leader"),
            &[Call("LeaderLatch")],
        ),
        OptionSyntax::new(
            "sessionTimeoutMs",
            &LEASE,
            ValueSyntax::MILLIS,
            &[
                Argument(".sessionTimeoutMs"),
                Positional { call: "CuratorFrameworkFactory.newClient", index: 1, count: Some(4) },
                Positional { call: "CuratorFrameworkFactory.newClient", index: 1, count: Some(5) },
            ],
        )
        .reaching(Reach::AllLocks),
        OptionSyntax::new(
            "maxSessionTimeout",
            &MAX_SESSION,
            ValueSyntax::MILLIS,
            &[Named("maxSessionTimeout")],
        )
        .reaching(Reach::AllLocks),
        OptionSyntax::new("tickTime", &TICK, ValueSyntax::MILLIS, &[Named("tickTime")])
            .reaching(Reach::AllLocks),
        OptionSyntax::adding(
            "acquire",
            Unmodeled::Backoff,
            &[Positional { call: ".acquire", index: 0, count: Some(2) }],
        ),
    ],
    external: &[
        ExternalSetting::unless(
            &LEASE,
            &["curatorframeworkfactory.newclient(", "curatorframeworkfactory.builder("],
        )
        .usually_default(),
        ExternalSetting {
            when: &["connectionstatelisten"],
            ..ExternalSetting::unless(&ABORT, &["leaderlatch("]).usually_default()
        },
    ],
    templates: &[
        Template::new(&LEASE, ".sessionTimeoutMs({})"),
        Template::new(&MAX_SESSION, "maxSessionTimeout={}"),
    ],
    ..ConfigSyntax::new(Dialect::Java)
};
